// Part of Raftlab, under the MIT License (see LICENSE).
//
// The files that the coordinator and all workers share. They survive every crash, and a machine
// always reaches them. A job begins with only its input files, whose names begin with "in-". Do not
// change those. There are no folders: a name is any text.
//
// Each function waits for a short time, and other fibers run in the meantime. Several fibers may
// call at the same time.
//
// Write() and Append() are not atomic. They add the bytes in pieces, each to the file that has the
// name at that moment. Another machine may see only some pieces, and a crash loses the other ones.
// Each other function takes effect at one moment.

#ifndef RAFTLAB_MAPREDUCE_FILES_H_
#define RAFTLAB_MAPREDUCE_FILES_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace mapreduce {

class Host;

class Files {
 public:
  explicit Files(Host* host) : host_(host) {}

  // Returns the contents, or nullopt if there is no such file.
  std::optional<std::string> Read(const std::string& name);
  // Returns all names that begin with `prefix`, in ascending order.
  std::vector<std::string> List(const std::string& prefix);

  // Creates the file or makes it empty, and then adds the contents.
  void Write(const std::string& name, std::string_view contents);
  // Adds bytes at the end of the file. Creates the file if it is missing.
  void Append(const std::string& name, std::string_view bytes);

  // Gives the file another name, and replaces any file of that name. Returns false and changes
  // nothing if there is no file `from`.
  bool Rename(const std::string& from, const std::string& to);
  // Returns false if there is no such file.
  bool Remove(const std::string& name);

 private:
  Host* const host_;
};

}  // namespace mapreduce

#endif  // RAFTLAB_MAPREDUCE_FILES_H_
