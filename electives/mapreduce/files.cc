// Part of Raftlab, under the MIT License (see LICENSE).

#include "mapreduce/files.h"

#include <utility>

#include "mapreduce/host.h"

namespace mapreduce {
namespace {

void AddInPieces(Host* host, Action first, const std::string& name, std::string_view bytes) {
  const std::string_view rest = bytes.substr((bytes.size() + 1) / 2);
  bytes.remove_suffix(rest.size());
  host->Ask({.action = first, .name = name, .text = std::string(bytes), .has_more = !rest.empty()});
  if (rest.empty()) return;
  host->Ask({.action = Action::kExtend, .name = name, .text = std::string(rest)});
}

}  // namespace

std::optional<std::string> Files::Read(const std::string& name) {
  Answer answer = host_->Ask({.action = Action::kRead, .name = name});
  if (!answer.is_found) return std::nullopt;
  return std::move(answer.text);
}

std::vector<std::string> Files::List(const std::string& prefix) {
  return host_->Ask({.action = Action::kList, .name = prefix}).names;
}

void Files::Write(const std::string& name, std::string_view contents) {
  host_->Ask({.action = Action::kCreate, .name = name, .has_more = !contents.empty()});
  if (!contents.empty()) AddInPieces(host_, Action::kExtend, name, contents);
}

void Files::Append(const std::string& name, std::string_view bytes) {
  AddInPieces(host_, Action::kAppend, name, bytes);
}

bool Files::Rename(const std::string& from, const std::string& to) {
  return host_->Ask({.action = Action::kRename, .name = from, .text = to}).is_found;
}

bool Files::Remove(const std::string& name) {
  return host_->Ask({.action = Action::kRemove, .name = name}).is_found;
}

}  // namespace mapreduce
