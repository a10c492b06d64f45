// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/object_cache.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <string_view>
#include <sys/stat.h>
#include <unistd.h>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "runner/system/files.h"

namespace grading {
namespace {

bool Exists(const std::string& place) { return access(place.c_str(), F_OK) == 0; }

}  // namespace

InputStamps::InputStamps(const Texts& texts, const DiskTree& tree) : texts_(texts), tree_(tree) {
  std::string all;
  for (const auto& [path, text] : texts) {
    outlines_[path] = OutlineOf(text);
    absl::StrAppend(&all, path, "\n", FingerprintOf(text), "\n");
  }
  of_all_ = FingerprintOf(all);
}

std::string InputStamps::OfSource(const std::string& source) const {
  if (!texts_.contains(source)) return source;  // a given one
  std::string all = absl::StrCat(source, "\n", texts_.at(source));
  std::map<std::string_view, std::set<time_t>> dates;  // by text
  for (const std::string& header : HeadersOf(source, outlines_)) {
    absl::StrAppend(&all, "\n", header, "\n", texts_.at(header));
    // g++ takes `#pragma once` headers with equal texts and dates for one file.
    struct stat found = {};
    stat(tree_.PlaceOf(header).c_str(), &found);
    if (!dates[texts_.at(header)].insert(found.st_mtime).second) all += "\ntwin";
  }
  return FingerprintOf(all);
}

const std::string& InputStamps::OfPlace(const std::string& place) {
  const auto [stamp, is_new] = of_places_.try_emplace(place, "missing");
  if (!is_new) return stamp->second;
  struct stat found = {};
  if (const auto text = texts_.find(NameOf(place)); text != texts_.end()) {
    stamp->second = FingerprintOf(text->second);
  } else if (stat(place.c_str(), &found) == 0) {
    stamp->second =
        absl::StrCat(found.st_mtim.tv_sec, ".", found.st_mtim.tv_nsec, ":", found.st_size);
  }
  return stamp->second;
}

Fields InputStamps::RecordOf(const std::vector<std::string>& inputs,
                             const std::vector<std::string>& labs) {
  Fields record;
  for (const std::string& place : inputs) {
    record.Add("input", absl::StrCat(OfPlace(place), " ", place));
    RecordLookups(place, labs, &record);
  }
  return record;
}

void InputStamps::RecordLookups(const std::string& place, const std::vector<std::string>& labs,
                                Fields* record) const {
  const std::optional<std::string> path = tree_.PathAt(place);
  if (!path.has_value()) return;
  const Outline outline =
      outlines_.contains(*path) ? outlines_.at(*path) : OutlineOf(ReadTextFile(place).value_or(""));
  if (outline.has_computed_include) record->Add("solution", of_all_);
  std::vector<std::filesystem::path> starts = {std::filesystem::path(*path).parent_path(), ""};
  starts.insert(starts.end(), labs.begin(), labs.end());
  for (const auto* names : {&outline.includes, &outline.probes}) {
    for (const std::string& name : *names) {
      for (const std::filesystem::path& start : starts) {
        const std::string header = tree_.PlaceOf((start / name).lexically_normal());
        record->Add(Exists(header) ? "present" : "absent", header);
      }
    }
  }
}

ObjectCache::ObjectCache(std::string folder, std::string command, InputStamps* stamps)
    : folder_(std::move(folder)), command_(std::move(command)), stamps_(stamps) {
  namespace fs = std::filesystem;
  std::error_code ignored;  // the compiler reports a folder that cannot be written
  fs::create_directories(folder_, ignored);
  std::map<std::string, std::vector<fs::path>> files;  // by stem
  for (const auto& entry : fs::directory_iterator(folder_, ignored)) {
    const std::string name = entry.path().filename();
    files[absl::StrCat(folder_, "/", name.substr(0, name.find('.')))].push_back(entry.path());
  }
  for (const auto& [stem, paths] : files) {
    if (Load(stem)) continue;
    for (const fs::path& path : paths) fs::remove(path, ignored);
  }
}

bool ObjectCache::Load(const std::string& stem) {
  const Fields record = Fields::Read(stem + ".record");
  CompiledObject object = {.stem = stem};
  for (const std::string& source : record.All("source")) {
    object.part.emplace(source, record.All(absl::StrCat("borrowed", object.part.size())));
  }
  if (object.part.empty() || StemFor(object.part) != stem) return false;
  if (std::ranges::any_of(record.All("absent"), Exists)) return false;
  if (!std::ranges::all_of(record.All("present"), Exists)) return false;
  const std::string solution = record.One("solution");
  if (!solution.empty() && solution != stamps_->of_all()) return false;
  for (const std::string& input : record.All("input")) {
    const size_t space = input.find(' ');
    const std::string place = input.substr(space + 1);
    if (stamps_->OfPlace(place) != input.substr(0, space)) return false;
    object.compilation.read.insert(stamps_->NameOf(place));
  }
  object.compilation.failure = record.One("failure");
  if (object.compilation.ok() && !Exists(stem + ".o")) return false;
  absl::StatusOr<std::string> symbols = ReadTextFile(stem + ".symbols");
  absl::StatusOr<std::string> output = ReadTextFile(stem + ".output");
  if (!symbols.ok() || !output.ok()) return false;
  object.compilation.symbols = *std::move(symbols);
  object.compilation.output = *std::move(output);
  CompiledObject& loaded = objects_[object.part];
  loaded = std::move(object);
  return true;
}

const CompiledObject* ObjectCache::Find(const Part& part) const {
  const auto found = objects_.find(part);
  return found == objects_.end() ? nullptr : &found->second;
}

std::string ObjectCache::StemFor(const Part& part) const {
  constexpr size_t kLongestName = 40;
  std::string all = command_;
  for (const auto& [source, borrowed] : part) {
    absl::StrAppend(&all, "\n", stamps_->OfSource(source), absl::StrJoin(borrowed, "\n"));
  }
  std::string name =
      std::filesystem::path(part.begin()->first).stem().string().substr(0, kLongestName);
  std::ranges::replace_if(
      name, [](char letter) { return !absl::ascii_isalnum(letter); }, '_');
  return absl::StrCat(folder_, "/", name, "-", FingerprintOf(all));
}

absl::Status ObjectCache::Add(CompiledObject object, Fields record) {
  CompiledObject& added = objects_[object.part];
  added = std::move(object);
  const Compilation& compiled = added.compilation;
  // After a fatal error, such as a missing header or a crash, the machine may be repaired.
  const bool is_lasting = !compiled.read.empty() &&
                          absl::StrContains(compiled.output, ": error: ") &&
                          !absl::StrContains(compiled.output, "fatal error: ");
  if (!compiled.ok() && !is_lasting) return absl::OkStatus();
  record.Add("failure", compiled.failure);
  for (int index = 0; const auto& [source, borrowed] : added.part) {
    record.Add("source", source);
    for (const std::string& name : borrowed) record.Add(absl::StrCat("borrowed", index), name);
    ++index;
  }
  absl::Status status = WriteIfChanged(added.stem + ".symbols", compiled.symbols);
  status.Update(WriteIfChanged(added.stem + ".output", compiled.output));
  return status.ok() ? record.Write(added.stem + ".record") : status;
}

}  // namespace grading
