// Part of Raftlab, under the MIT License (see LICENSE).

#include "mapreduce/functions.h"

#include "mapreduce/host.h"

namespace mapreduce {

std::vector<KeyValue> Functions::Map(const std::string& name, const std::string& contents) {
  return host_->Ask({.action = Action::kMap, .name = name, .text = contents}).pairs;
}

std::string Functions::Reduce(const std::string& key, const std::vector<std::string>& values) {
  return host_->Ask({.action = Action::kReduce, .name = key, .values = values}).text;
}

}  // namespace mapreduce
