// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/object_cache.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <sys/stat.h>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "runner/solution/fields.h"
#include "runner/system/files.h"

namespace grading {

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
  for (const std::string& header : HeadersOf(source, outlines_)) {
    absl::StrAppend(&all, "\n", header, "\n", texts_.at(header));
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

bool InputStamps::WasSavedMeanwhile(const std::string& place) const {
  const auto text = texts_.find(NameOf(place));
  return text != texts_.end() && ReadTextFile(place).value_or("") != text->second;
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
  CompiledObject object = {.sources = record.All("source"), .stem = stem};
  if (object.sources.empty() || StemFor(object.sources) != stem) return false;
  for (const std::string& input : record.All("input")) {
    const size_t space = input.find(' ');
    const std::string place = input.substr(space + 1);
    if (stamps_->OfPlace(place) != input.substr(0, space)) return false;
    object.compilation.read.insert(stamps_->NameOf(place));
  }
  object.compilation.failure = record.One("failure");
  const absl::StatusOr<std::string> text =
      ReadTextFile(stem + (object.compilation.ok() ? ".symbols" : ".errors"));
  if (!text.ok()) return false;
  if (object.compilation.ok()) {
    if (!std::filesystem::exists(stem + ".o")) return false;
    object.compilation.symbols = *text;
    object.compilation.output = ReadTextFile(stem + ".warnings").value_or("");
  } else {
    // A failure lists no inputs, and the stem of a given source does not cover the student's headers.
    const bool is_given = !stamps_->IsStudents(object.sources[0]);
    if (is_given && record.One("solution") != stamps_->of_all()) return false;
    object.compilation.output = *text;
  }
  objects_[record.All("source")] = std::move(object);
  return true;
}

const CompiledObject* ObjectCache::Find(const Unit& sources) const {
  const auto found = objects_.find(sources);
  return found == objects_.end() ? nullptr : &found->second;
}

std::string ObjectCache::StemFor(const Unit& sources) const {
  constexpr size_t kLongestName = 40;
  std::string all = command_;
  for (const std::string& source : sources) absl::StrAppend(&all, "\n", stamps_->OfSource(source));
  std::string name = std::filesystem::path(sources[0]).stem().string().substr(0, kLongestName);
  std::ranges::replace_if(
      name, [](char letter) { return !absl::ascii_isalnum(letter); }, '_');
  return absl::StrCat(folder_, "/", name, "-", FingerprintOf(all));
}

absl::Status ObjectCache::Add(CompiledObject object, const std::vector<std::string>& inputs) {
  Fields record;
  for (const std::string& source : object.sources) record.Add("source", source);
  for (const std::string& place : inputs) {
    record.Add("input", absl::StrCat(stamps_->OfPlace(place), " ", place));
    object.compilation.read.insert(stamps_->NameOf(place));
  }
  const Unit sources = object.sources;
  const CompiledObject& added = objects_[sources] = std::move(object);
  // Nobody knows which version of a saved file the compiler has seen.
  const auto was_saved = [&](const auto& place) { return stamps_->WasSavedMeanwhile(place); };
  if (!added.compilation.ok() || std::ranges::any_of(inputs, was_saved)) return absl::OkStatus();
  absl::Status status = WriteIfChanged(added.stem + ".symbols", added.compilation.symbols);
  status.Update(WriteIfChanged(added.stem + ".warnings", added.compilation.output));
  return status.ok() ? record.Write(added.stem + ".record") : status;
}

absl::Status ObjectCache::KeepFailures() {
  absl::Status status;
  for (const auto& [sources, object] : objects_) {
    const Compilation& compiled = object.compilation;
    // After a fatal error, such as a missing header or a killed compiler, the machine may be repaired.
    const bool is_lasting = absl::StrContains(compiled.output, ": error: ") &&
                            !absl::StrContains(compiled.output, "fatal error: ");
    if (compiled.ok() || !is_lasting) continue;
    Fields record;
    for (const std::string& source : sources) record.Add("source", source);
    record.Add("failure", compiled.failure);
    record.Add("solution", stamps_->of_all());
    status.Update(WriteIfChanged(object.stem + ".errors", compiled.output));
    if (status.ok()) status = record.Write(object.stem + ".record");
  }
  return status;
}

}  // namespace grading
