// Part of Raftlab, under the MIT License (see LICENSE).
//
// Knows which contents a log may return after a crash. It sees only the calls and their results, so
// any format on the disk will do.

#ifndef RAFTLAB_TESTS_STORAGE_LOG_MODEL_H_
#define RAFTLAB_TESTS_STORAGE_LOG_MODEL_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "storage/contents.h"
#include "storage/program.h"

namespace tests {

class LogModel {
 public:
  // A successful Flush() or Open() promises that all earlier changes are durable.
  struct Promise {
    storage::LogCall::Kind function = storage::LogCall::Kind::kFlush;
    int64_t operations = 0;  // of the disk, so far
    std::string error;       // the operation that had failed since the start, if any
  };
  struct Change {
    storage::LogCall call;
    int64_t index = 0;  // of an appended entry
    Promise promise;
  };
  // The reason why some contents are wrong.
  struct Mistake {
    enum class Kind { kLost, kReturned, kApart, kInvented };
    Kind kind = Kind::kInvented;
    std::string words;             // continue "Open() has"
    const Change* lost = nullptr;  // for kLost
  };

  // REQUIRES: the call changes the contents, and fits the interface.
  void Add(const storage::LogCall& call);
  void Keep(const Promise& promise);
  // If a crash may have left these contents, forgets all later changes and returns true.
  bool GoBackTo(const storage::Contents& contents);
  // REQUIRES: GoBackTo() has refused the contents.
  Mistake FindMistake(const storage::Contents& contents) const;

  // After all calls; and after the promised calls.
  const storage::Contents& newest() const { return newest_; }
  const storage::Contents& promised() const { return promised_; }
  size_t promised_changes() const { return promised_changes_; }

 private:
  std::optional<Mistake> FindOlderState(const storage::Contents& contents) const;
  std::optional<Mistake> FindWrongField(const storage::Contents& contents,
                                        storage::LogCall::Kind kind) const;
  std::optional<Mistake> FindWrongEntry(int64_t index, const std::string& entry) const;
  static Mistake Lost(const Change& change);

  std::vector<Change> changes_;
  size_t promised_changes_ = 0;
  std::vector<Change> abandoned_;  // an Open() has returned without them
  storage::Contents promised_;
  storage::Contents newest_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_STORAGE_LOG_MODEL_H_
