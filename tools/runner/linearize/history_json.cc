// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/linearize/history_json.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>

#include <nlohmann/json.hpp>

#include "absl/status/status.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "labgob/json.h"
#include "runner/linearize/history_fields.h"
#include "runner/system/status_macros.h"

namespace runner {
namespace {

namespace lin = linearizability;
using ParsedJson = nlohmann::json;

using Kind = lin::TransactionStep::Kind;

constexpr char kSchema[] = "raftlab-history-1";

class LineWriter {
 public:
  using Json = nlohmann::ordered_json;

  template <typename Enum>
  void Name(const char* key, Enum value) {
    json_[key] = *(kNamesOf<Enum>.begin() + static_cast<int>(value));
  }
  template <typename T>
  void Field(const char* key, const T& value) {
    json_[key] = labgob::ToJson(value);
  }
  void Field(const char* key, const std::vector<lin::TransactionStep>& steps) {
    Json& list = json_[key] = Json::array();
    for (const lin::TransactionStep& step : steps) {
      const char* name = *(kNamesOf<Kind>.begin() + static_cast<int>(step.kind));
      list.push_back({name, labgob::ToJson(step.key)});
      if (step.kind != Kind::kGet) list.back().push_back(labgob::ToJson(step.value));
    }
  }
  template <typename T>
  void Optional(const char* key, const std::optional<T>& value) {
    json_[key] = value ? Json(*value) : Json(nullptr);
  }
  std::string Line() const { return json_.dump() + "\n"; }

 private:
  Json json_ = Json::object();
};

class LineReader : public FieldReader {
 public:
  explicit LineReader(const ParsedJson& json) : json_(json) {}

  template <typename Enum>
  void Name(const char* key, Enum& value) {
    std::string name;
    Field(key, name);
    TakeName(key, name, value);
  }
  template <typename T>
  void Field(const char* key, T& value) {
    used_.insert(key);
    const auto found = json_.find(key);
    if (found == json_.end()) return Wrong(key, "is missing");
    Take(key, *found, value);
  }
  template <typename T>
  void Optional(const char* key, std::optional<T>& value) {
    used_.insert(key);
    const auto found = json_.find(key);
    if (found == json_.end() || found->is_null()) return;
    Take(key, *found, value.emplace());
  }

  // The first error in the line, or empty. Call this last, because it also finds unknown fields.
  std::string Complaint() {
    for (const auto& [key, value] : json_.items()) {
      if (used_.count(key) == 0) Wrong(key, "does not belong here");
    }
    return wrong_;
  }

 private:
  void Take(const char* key, const ParsedJson& json, std::string& value) {
    const auto base64 = json.is_object() ? json.find("base64") : json.end();
    if (json.is_string()) {
      value = json.get<std::string>();
    } else if (!json.is_object() || json.size() != 1 || base64 == json.end() ||
               !base64->is_string() ||
               !absl::Base64Unescape(base64->get_ref<const std::string&>(), &value)) {
      Wrong(key, "is not a string");
    }
  }
  void Take(const char* key, const ParsedJson& json, bool& value) {
    if (!json.is_boolean()) return Wrong(key, "is neither true nor false");
    value = json.get<bool>();
  }
  template <typename T>
  void Take(const char* key, const ParsedJson& json, std::vector<T>& values) {
    if (!json.is_array()) return Wrong(key, "is not a list");
    for (const ParsedJson& value : json) Take(key, value, values.emplace_back());
  }
  // ["append", "x", "1 7;"]
  void Take(const char* key, const ParsedJson& json, lin::TransactionStep& step) {
    const bool is_named = json.is_array() && !json.empty() && json[0].is_string();
    if (is_named) TakeName(key, json[0].get<std::string>(), step.kind);
    if (!is_named || json.size() != (step.kind == Kind::kGet ? 2 : 3)) {
      return Wrong(key,
                   "has a step that is not like [\"get\", \"x\"] or [\"append\", \"x\", \"1;\"]");
    }
    Take(key, json[1], step.key);
    if (step.kind != Kind::kGet) Take(key, json[2], step.value);
  }
  template <typename Number>
  void Take(const char* key, const ParsedJson& json, Number& value) {
    const bool fits = json.is_number_unsigned()
                          ? std::in_range<Number>(json.get<uint64_t>())
                          : json.is_number_integer() && std::in_range<Number>(json.get<int64_t>());
    if (!fits) return Wrong(key, "is not an integer in the allowed range");
    value = json.get<Number>();
  }

  const ParsedJson& json_;
  std::set<std::string> used_;
};

// The name of the model in the first line, or nothing if the line names no model.
std::optional<std::string> ModelOf(const ParsedJson& json) {
  const auto schema = json.find("schema");
  if (schema == json.end() || *schema != kSchema) return std::nullopt;
  const auto model = json.find("model");
  if (json.size() != 2 || model == json.end() || !model->is_string()) return std::nullopt;
  return model->get<std::string>();
}

}  // namespace

template <typename M>
absl::StatusOr<HistoryFile<M>> ParseHistory(std::string_view text) {
  HistoryFile<M> file;
  bool is_first = true;
  for (const auto& [line, content] : NonBlankLines(text)) {
    const ParsedJson json = ParsedJson::parse(content, nullptr, /*allow_exceptions=*/false);
    if (!json.is_object()) return WrongLine(line, "is not a JSON object");
    if (std::exchange(is_first, false) && json.contains("schema")) {
      if (ModelOf(json) == kModelName<M>) continue;
      return WrongLine(line, absl::StrCat("is not {\"schema\": \"", kSchema, "\", \"model\": \"",
                                          kModelName<M>, "\"}"));
    }
    RETURN_IF_ERROR(json.contains("band") ? TakeBand(line, LineReader(json), "band", &file.bands)
                                          : TakeOperation(line, LineReader(json), &file));
  }
  return file;
}

template <typename M>
std::string FormatHistory(const lin::History<M>& history, const std::vector<Band>& bands) {
  std::string text =
      absl::StrCat("{\"schema\":\"", kSchema, "\",\"model\":\"", kModelName<M>, "\"}\n");
  for (const lin::OperationOf<M>& op : history) {
    LineWriter writer;
    FieldsOf<M>(writer, op);
    text += writer.Line();
  }
  for (const Band& band : bands) {
    LineWriter writer;
    writer.Field("band", band.name);
    writer.Field("begin", band.begin_ns);
    writer.Optional("end", band.end_ns);
    text += writer.Line();
  }
  return text;
}

std::optional<std::string> ModelOfHistory(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  const ParsedJson json = ParsedJson::parse(text.substr(0, text.find('\n')), nullptr,
                                            /*allow_exceptions=*/false);
  return json.is_object() ? ModelOf(json) : std::nullopt;
}

#define RAFTLAB_HISTORY_OF(M)                                                               \
  template absl::StatusOr<HistoryFile<lin::M>> ParseHistory<lin::M>(std::string_view text); \
  template std::string FormatHistory<lin::M>(const lin::History<lin::M>& history,           \
                                             const std::vector<Band>& bands)
RAFTLAB_HISTORY_OF(KvModel);
RAFTLAB_HISTORY_OF(VersionedKvModel);
RAFTLAB_HISTORY_OF(RegisterModel);
RAFTLAB_HISTORY_OF(CounterModel);
RAFTLAB_HISTORY_OF(QueueModel);
RAFTLAB_HISTORY_OF(LockModel);
RAFTLAB_HISTORY_OF(TransactionModel);
#undef RAFTLAB_HISTORY_OF

}  // namespace runner
