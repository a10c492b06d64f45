// Part of Raftlab, under the MIT License (see LICENSE).
//
// The objects that earlier builds have left in a folder. The name of an object is a fingerprint of its
// command and its sources, so no object is ever overwritten by another version. A record beside it lists
// all files that the compiler has read, and the places at which a new header would shadow one of them.

#ifndef RAFTLAB_RUNNER_SOLUTION_OBJECT_CACHE_H_
#define RAFTLAB_RUNNER_SOLUTION_OBJECT_CACHE_H_

#include <map>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "absl/status/status.h"
#include "runner/solution/plan.h"

namespace runner {

// The result of one run of the compiler.
struct CompiledObject {
  Part part;
  std::string stem;  // the path of its files, without ".o" or another suffix
  Compilation compilation;

  const std::string& first_source() const { return part.begin()->first; }
};

// The file beside an object.
struct ObjectRecord {
  std::vector<std::string> inputs;           // the files that the compiler has read
  std::string stamp;                         // OfPlaces(inputs)
  std::vector<std::string> present, absent;  // where it may have looked for a header
  std::string solution;                      // of_all(), if the name of a header is computed
  std::vector<std::vector<std::string>>
      part;                              // each source, followed by the headers that it borrows
  std::string failure, output, symbols;  // as in Compilation
};
BOOST_DESCRIBE_STRUCT(ObjectRecord, (),
                      (inputs, stamp, present, absent, solution, part, failure, output, symbols))

// Says whether the inputs of a compilation have changed.
class InputStamps {
 public:
  // REQUIRES: the arguments outlive this object.
  InputStamps(const Texts& texts, const DiskTree& tree);

  // Changes with the source and its headers.
  std::string OfSource(const std::string& source) const;
  // Changes with any file of the student.
  const std::string& of_all() const { return of_all_; }
  // A student's file counts by its text, and any other file by its date and size.
  const std::string& OfPlace(const std::string& place);
  std::string OfPlaces(const std::vector<std::string>& places);

  // Describes the files that a compiler has read or looked for. It has searched `labs` for headers.
  ObjectRecord RecordOf(const std::vector<std::string>& inputs,
                        const std::vector<std::string>& labs);

  // As Compilation::read names the file.
  std::string NameOf(const std::string& place) const { return tree_.PathAt(place).value_or(place); }
  const Outlines& outlines() const { return outlines_; }

 private:
  void RecordLookups(const std::string& place, const std::vector<std::string>& labs,
                     ObjectRecord* record) const;

  const Texts& texts_;
  const DiskTree& tree_;
  Outlines outlines_;
  std::string of_all_;
  std::map<std::string, std::string> of_places_;
};

class ObjectCache {
 public:
  // Reads the folder, and deletes each object that is out of date. `command` is a fingerprint of the
  // compiler and its options.
  ObjectCache(std::string folder, std::string command, InputStamps* stamps);

  // Returns null if the cache has no object of exactly this part.
  const CompiledObject* Find(const Part& part) const;
  const std::map<Part, CompiledObject>& objects() const { return objects_; }

  std::string StemFor(const Part& part) const;

  // `record` comes from InputStamps::RecordOf().
  absl::Status Add(CompiledObject object, ObjectRecord record);

 private:
  bool Load(const std::string& stem);

  const std::string folder_;
  const std::string command_;
  InputStamps* const stamps_;
  std::map<Part, CompiledObject> objects_;
};

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SOLUTION_OBJECT_CACHE_H_
