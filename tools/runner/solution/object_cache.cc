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
#include "runner/solution/records.h"
#include "runner/system/files.h"

namespace runner {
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

std::string InputStamps::OfPlaces(const std::vector<std::string>& places) {
  std::string all;
  for (const std::string& place : places) absl::StrAppend(&all, place, " ", OfPlace(place), "\n");
  return FingerprintOf(all);
}

ObjectRecord InputStamps::RecordOf(const std::vector<std::string>& inputs,
                                   const std::vector<std::string>& labs) {
  ObjectRecord record = {.inputs = inputs, .stamp = OfPlaces(inputs)};
  for (const std::string& place : inputs) RecordLookups(place, labs, &record);
  return record;
}

void InputStamps::RecordLookups(const std::string& place, const std::vector<std::string>& labs,
                                ObjectRecord* record) const {
  const std::optional<std::string> path = tree_.PathAt(place);
  if (!path.has_value()) return;
  const Outline outline =
      outlines_.contains(*path) ? outlines_.at(*path) : OutlineOf(ReadTextFile(place).value_or(""));
  if (outline.has_computed_include) record->solution = of_all_;
  std::vector<std::filesystem::path> starts = {std::filesystem::path(*path).parent_path(), ""};
  starts.insert(starts.end(), labs.begin(), labs.end());
  for (const auto* names : {&outline.includes, &outline.probes}) {
    for (const std::string& name : *names) {
      for (const std::filesystem::path& start : starts) {
        const std::string header = tree_.PlaceOf((start / name).lexically_normal());
        (Exists(header) ? record->present : record->absent).push_back(header);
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
    for (const fs::path& path : paths) fs::remove_all(path, ignored);
  }
}

bool ObjectCache::Load(const std::string& stem) {
  const auto record = ReadRecord<ObjectRecord>(stem + ".record");
  Part part;
  for (const std::vector<std::string>& names : record.part) {
    if (!names.empty()) part[names.front()].assign(names.begin() + 1, names.end());
  }
  if (part.empty() || StemFor(part) != stem) return false;
  if (std::ranges::any_of(record.absent, Exists)) return false;
  if (!std::ranges::all_of(record.present, Exists)) return false;
  if (!record.solution.empty() && record.solution != stamps_->of_all()) return false;
  if (record.stamp != stamps_->OfPlaces(record.inputs)) return false;
  Compilation compiled = {
      .failure = record.failure, .output = record.output, .symbols = record.symbols};
  if (compiled.ok() && !Exists(stem + ".o")) return false;
  for (const std::string& place : record.inputs) compiled.read.insert(stamps_->NameOf(place));
  objects_[part] = {part, stem, std::move(compiled)};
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

absl::Status ObjectCache::Add(CompiledObject object, ObjectRecord record) {
  CompiledObject& added = objects_[object.part];
  added = std::move(object);
  const Compilation& compiled = added.compilation;
  // After a fatal error, such as a missing header or a crash, the machine may be repaired.
  const bool is_lasting = !compiled.read.empty() &&
                          absl::StrContains(compiled.output, ": error: ") &&
                          !absl::StrContains(compiled.output, "fatal error: ");
  if (!compiled.ok() && !is_lasting) return absl::OkStatus();
  record.failure = compiled.failure;
  record.output = compiled.output;
  record.symbols = compiled.symbols;
  for (const auto& [source, borrowed] : added.part) {
    std::vector<std::string>& names = record.part.emplace_back(borrowed);
    names.insert(names.begin(), source);
  }
  return WriteRecord(added.stem + ".record", record);
}

}  // namespace runner
