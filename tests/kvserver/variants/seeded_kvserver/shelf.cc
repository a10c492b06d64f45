// Part of Raftlab, under the MIT License (see LICENSE).

#include "kvserver/shelf.h"

namespace kvserver {

GetReply Shelf::Read(const std::string& key) {
  sim::MutexLock lock(&mu_);
  const auto found = values_.find(key);
  if (found == values_.end()) return {.error = Error::kNoKey};
  return {.value = found->second.back(), .version = std::ssize(found->second)};
}

Error Shelf::Write(const PutArgs& args) {
  sim::MutexLock lock(&mu_);
  if (args.stamp.clerk == 0) return WriteIfCurrent(args);
  auto& [number, answer] = answers_[args.stamp.clerk];
  if (args.stamp.number > number) {
    number = args.stamp.number;
    answer = WriteIfCurrent(args);
  }
  return answer;
}

Error Shelf::WriteIfCurrent(const PutArgs& args) {
  if (args.version != 0 && !values_.contains(args.key)) return Error::kNoKey;
  std::vector<std::string>& values = values_[args.key];
  if (args.version != std::ssize(values)) return Error::kVersion;
  values.push_back(args.value);
  return Error::kOk;
}

}  // namespace kvserver
