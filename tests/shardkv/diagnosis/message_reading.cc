// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/diagnosis/message_reading.h"

#include <algorithm>
#include <set>
#include <vector>

#include <boost/describe.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "labgob/labgob.h"
#include "tests/cluster/clerk_watch.h"

namespace tests {
namespace {

// labgob matches fields by name, and keeps the initial value of a field that the bytes lack.
struct ConfigField {
  shardkv::Config config = {.number = -1};
};
BOOST_DESCRIBE_STRUCT(ConfigField, (), (config))
struct NumberFields {
  int64_t shard = INT64_MIN;
  int64_t number = INT64_MIN;
};
BOOST_DESCRIBE_STRUCT(NumberFields, (), (shard, number))
struct ClientField {
  int64_t client_id = INT64_MIN;
};
BOOST_DESCRIBE_STRUCT(ClientField, (), (client_id))
shardkv::Groups AbsentGroups() { return {{INT64_MIN, {}}}; }
struct ChangeFields {
  // With lists in braces here, GCC crashes in Boost.PFR.
  shardkv::Groups groups = AbsentGroups();
  std::vector<shardkv::Gid> gids = std::vector<shardkv::Gid>(1, INT64_MIN);
  int64_t shard = INT64_MIN;
  shardkv::Gid gid = INT64_MIN;
};
BOOST_DESCRIBE_STRUCT(ChangeFields, (), (groups, gids, shard, gid))
template <bool kInitial>
struct FlagFields {
  bool ok = kInitial;
  bool done = kInitial;
  bool ready = kInitial;
  BOOST_DESCRIBE_CLASS(FlagFields, (), (ok, done, ready), (), ())
};

template <class Fields>
Fields Read(std::string_view bytes) {
  return labgob::Decode<Fields>(bytes).value_or(Fields{});
}

// Shortens the text of labgob::Describe.
class Shortener {
 public:
  // An entry often has a struct for each kind of command. The unused ones have only enum values.
  Shortener(std::string_view text, bool keeps_enums) : rest_(text), keeps_enums_(keeps_enums) {}

  struct Piece {
    std::string text;
    bool is_empty = true;  // it has only zeros, empty texts, and names
  };

  // Reads up to the next comma or closing bracket.
  Piece ReadItem() {
    Piece item;
    while (!rest_.empty() && !absl::StrContains(",}])", rest_[0])) {
      const char letter = Take();
      item.text += letter;
      if (letter == '"') ReadString(item);
      if (absl::StrContains("{[(", letter)) ReadList(item);
      item.is_empty &= letter < '1' || letter > '9';
    }
    item.is_empty &=
        !item.text.ends_with("true") && !(keeps_enums_ && absl::StrContains(item.text, ": k"));
    // The end of a long number is enough to tell it from others.
    const size_t digits = item.text.find_last_not_of("0123456789") + 1;
    if (item.text.size() > digits + 9)
      item.text.replace(digits, item.text.size() - digits - 4, "...");
    return item;
  }

 private:
  char Take() {
    const char letter = rest_[0];
    rest_.remove_prefix(1);
    return letter;
  }

  void ReadString(Piece& item) {
    for (bool is_escaped = false; !rest_.empty();) {
      const char letter = Take();
      item.text += letter;
      if (letter == '"' && !is_escaped) return;
      is_escaped = letter == '\\' && !is_escaped;
      item.is_empty = false;
    }
  }

  void ReadList(Piece& item) {
    std::vector<std::string> kept;
    char end = ',';
    while (end == ',' && !rest_.empty()) {
      const Piece part = ReadItem();
      const std::string text(absl::StripLeadingAsciiWhitespace(part.text));
      const bool is_nested = !text.empty() && absl::StrContains("\"}]", text.back());
      if (!part.is_empty || !(is_nested || text.ends_with("none"))) kept.emplace_back(text);
      item.is_empty &= part.is_empty;
      if (!rest_.empty()) end = Take();
    }
    absl::StrAppend(&item.text, absl::StrJoin(kept, ", "), std::string(end != ',', end));
  }

  std::string_view rest_;
  const bool keeps_enums_;
};

std::string ShowText(std::string_view text, size_t most) {
  std::string shown(text.substr(0, most));
  std::ranges::replace_if(
      shown, [](char letter) { return letter < ' ' || letter > '~'; }, '?');
  return text.size() > most ? shown + "..." : shown;
}

std::string Described(std::string_view bytes) {
  constexpr size_t kMostChars = 3000;  // it also limits the depth of the Shortener
  return labgob::Describe(bytes, kMostChars).value_or("unreadable bytes");
}

std::vector<std::string> EnumValuesIn(const std::string& text) {
  std::vector<std::string> values;
  for (const absl::string_view word : absl::StrSplit(text, absl::ByAnyChar(" ,{}[]()"))) {
    if (word.size() > 1 && word[0] == 'k' && absl::ascii_isupper(word[1]))
      values.emplace_back(word);
  }
  return values;
}

// Deep values belong to the data that a message carries. They count only if there are no others,
// because a design may wrap each command in further structs.
std::vector<std::string> OuterEnumValuesIn(const std::string& text) {
  constexpr int kDeepest = 4;
  std::vector<std::string> values;
  for (int most = 2; most <= kDeepest && values.empty(); ++most) {
    std::string outer;
    int depth = 0;
    for (const char c : text) {
      depth += static_cast<int>(c == '{') - static_cast<int>(c == '}');
      if (depth <= most) outer += c;
    }
    values = EnumValuesIn(outer);
  }
  return values;
}

}  // namespace

std::optional<shardkv::Config> ConfigIn(std::string_view bytes) {
  shardkv::Config config = Read<ConfigField>(bytes).config;
  if (config.number < 0 || config.shards.empty()) return std::nullopt;
  return config;
}

std::optional<int64_t> ShardIn(std::string_view bytes) {
  const int64_t shard = Read<NumberFields>(bytes).shard;
  return shard == INT64_MIN ? std::nullopt : std::optional(shard);
}

std::optional<int64_t> NumberIn(std::string_view bytes) {
  const int64_t number = Read<NumberFields>(bytes).number;
  return number == INT64_MIN ? std::nullopt : std::optional(number);
}

std::optional<int64_t> ClientIn(std::string_view bytes) {
  const int64_t client = Read<ClientField>(bytes).client_id;
  return client != INT64_MIN ? std::optional(client) : std::nullopt;
}

bool DiffersFromChange(std::string_view request, std::string_view change) {
  const std::string verb = VerbOf(change);
  for (const char* other : {"kJoin", "kLeave", "kMove", "kQuery"}) {
    if (other != verb && VerbOf(request) == other) return true;
  }
  const ChangeFields absent;
  const auto sent = Read<ChangeFields>(request);
  const auto given = Read<ChangeFields>(change);
  const auto differs = [&](auto field) {
    return sent.*field != absent.*field && sent.*field != given.*field;
  };
  if (verb == "kJoin") return differs(&ChangeFields::groups);
  if (verb == "kMove") return differs(&ChangeFields::shard) || differs(&ChangeFields::gid);
  return differs(&ChangeFields::gids) && std::set(sent.gids.begin(), sent.gids.end()) !=
                                             std::set(given.gids.begin(), given.gids.end());
}

std::optional<bool> Agrees(std::string_view reply) {
  if (const auto no = Read<FlagFields<true>>(reply); !no.ok || !no.done || !no.ready) return false;
  if (const auto yes = Read<FlagFields<false>>(reply); yes.ok || yes.done || yes.ready) return true;
  if (SaysOk(reply)) return true;
  return HasValueLike(reply, "kWrong") ? std::optional(false) : std::nullopt;
}

bool HasValueLike(std::string_view bytes, std::string_view part) {
  return std::ranges::any_of(EnumValuesIn(Described(bytes)), [part](const std::string& value) {
    return value.find(part) != std::string::npos;
  });
}

std::string ShowMessage(std::string_view bytes) {
  return ShowText(Shortener(Described(bytes), true).ReadItem().text, 300);
}

std::string KindOfMessage(std::string_view bytes) {
  const std::string text = Shortener(Described(bytes), false).ReadItem().text;
  std::vector<std::string> values = OuterEnumValuesIn(text);
  if (values.size() > 2) values.resize(2);
  return ShowText(values.empty() ? text.substr(0, text.find('{')) : absl::StrJoin(values, " "), 40);
}

std::string VerbOf(std::string_view request) {
  const std::vector<std::string> values = OuterEnumValuesIn(Described(request));
  if (values.empty()) return "";
  const bool is_operation = values[0] == "kGet" || values[0] == "kPut" || values[0] == "kAppend";
  return is_operation ? "" : values[0];
}

}  // namespace tests
