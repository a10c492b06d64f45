// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/play/script.h"

#include <algorithm>
#include <fstream>
#include <iomanip>
#include <sstream>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sim/rules.h"
#include "tests/harness/nearest.h"
#include "tests/harness/utf16.h"

namespace tests::play {
namespace {

using absl::AsciiStrToLower;
using absl::InvalidArgumentError;

// Returns the text with plain line ends and spaces, however an editor has saved it.
absl::StatusOr<std::string> ReadText(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  if (!file) return InvalidArgumentError("the file cannot be opened");
  std::string bytes(kMostFileBytes + 1, '\0');
  file.read(bytes.data(), std::ssize(bytes));
  bytes.resize(static_cast<size_t>(file.gcount()));
  if (bytes.size() > kMostFileBytes) {
    return InvalidArgumentError(
        absl::StrCat("a scenario has at most ", kMostFileBytes >> 10, " KiB"));
  }
  const std::optional<std::string> text = Utf8OfFile(bytes);
  if (!text) return InvalidArgumentError("its UTF-16 cannot be decoded; save it as UTF-8");
  return absl::StrReplaceAll(
      *text, {{"\uFEFF", ""}, {"\r\n", "\n"}, {"\r", "\n"}, {"\t", " "}, {"\u00A0", " "}});
}

// The mark of another language's comment in this word, or "".
std::string ForeignCommentIn(const std::string& word) {
  if (word.find("//") != word.npos) return "//";
  for (const char* mark : {"/*", "--", ";"}) {
    if (word.starts_with(mark)) return mark;
  }
  return "";
}

// Abseil's name for a unit as people write it, or "" for any other word.
std::string UnitNamed(std::string word) {
  constexpr std::pair<const char*, const char*> kUnits[] = {
      {"ns", "ns"},   {"us", "us"},          {"ms", "ms"},           {"s", "s"},
      {"msec", "ms"}, {"millisecond", "ms"}, {"milliseconds", "ms"}, {"sec", "s"},
      {"secs", "s"},  {"second", "s"},       {"seconds", "s"}};
  absl::AsciiStrToLower(&word);
  for (const auto& [name, unit] : kUnits) {
    if (word == name) return unit;
  }
  return "";
}

// Fills in the text and the words. A bar is a word even without spaces around it.
absl::Status SplitWords(const std::string& line, Step* step) {
  size_t at = line.find_first_not_of(' ');
  while (at < line.size() && line[at] != '#') {
    std::string& word = step->words.emplace_back();
    const bool is_quoted = line[at] == '"';
    if (is_quoted) {
      std::istringstream rest(line.substr(at));
      if (!(rest >> std::quoted(word))) return InvalidArgumentError("a closing quote is missing");
      at += static_cast<size_t>(rest.tellg());
    } else {
      word = line[at] == '|' ? "|" : line.substr(at, line.find_first_of(" |#", at) - at);
      at += word.size();
      if (step->foreign_comment.empty()) step->foreign_comment = ForeignCommentIn(word);
    }
    const size_t end = at;
    at = line.find_first_not_of(' ', at);
    // The sentence of `stop if` is true only if the scenario stops, so it is no part of the step's name.
    const bool is_last = at >= line.size() || line[at] == '#';
    const bool is_stop = step->words.size() > 1 && absl::EqualsIgnoreCase(step->words[0], "stop");
    if (!(is_stop && is_quoted && is_last)) step->text = line.substr(0, end);
  }
  return absl::OkStatus();
}

absl::Status ReadSeed(const std::string& word, FixedSeed* fixed) {
  if (absl::SimpleAtoi(word, &fixed->seed)) return absl::OkStatus();
  return InvalidArgumentError(word + " is not a seed");
}

absl::Status ReadStrategy(const std::string& word, FixedSeed* fixed) {
  const auto strategy = sim::StrategyFromName(AsciiStrToLower(word));
  if (!strategy.has_value()) return UnknownWord("strategy", word, {"mix", "random", "pct", "fifo"});
  fixed->strategy = *strategy;
  return absl::OkStatus();
}

absl::Status ReadTakeoverField(const std::string& key, const std::string& value, Takeover* takeover,
                               FixedSeed* fixed) {
  if (key == "seed") return ReadSeed(value, fixed);
  if (key == "strategy") return ReadStrategy(value, fixed);
  if (key == "at") {
    const auto time = ParseTime(value, absl::Seconds(sim::run_rules::kLength.count()));
    if (!time.ok()) return time.status();
    takeover->at = *time;
  } else if (key == "deviate") {
    takeover->deviations = value;
  } else if (key == "stop-at") {
    takeover->stop_at = value;
  } else {
    return UnknownWord("word", key, {"seed", "at", "strategy", "deviate", "stop-at"});
  }
  return absl::OkStatus();
}

class ScriptReader {
 public:
  ScriptReader(const Dialect& dialect, Script* script) : dialect_(dialect), script_(*script) {}

  absl::Status ReadLine(int number, std::string line) {
    absl::StripAsciiWhitespace(&line);
    if (line.empty() || line.starts_with('#')) return absl::OkStatus();
    if (std::ranges::any_of(line, absl::ascii_iscntrl)) {
      return InvalidArgumentError("the line has a control character; a scenario is plain text");
    }
    if (line.size() > kMostLineBytes) {
      return InvalidArgumentError(absl::StrCat("a line has at most ", kMostLineBytes, " bytes"));
    }
    const std::string keyword = AsciiStrToLower(line.substr(0, line.find(' ')));
    if (keyword == "say" || keyword == "title") {  // prose may have quotes and a #
      std::string& prose = keyword == "say" ? phase_ : script_.title;
      prose = line.substr(keyword.size());
      absl::StripAsciiWhitespace(&prose);
      return absl::OkStatus();
    }
    Step step{.line = number, .phase = phase_};
    if (absl::Status status = SplitWords(line, &step); !status.ok()) return status;
    if (std::ranges::count(HeaderWords(), keyword) > 0)
      return WithHintOnComments(ReadHeader(keyword, step), step);
    if (script_.steps.size() == kMostSteps) {
      return InvalidArgumentError(absl::StrCat("a scenario has at most ", kMostSteps, " steps"));
    }
    script_.steps.push_back(std::move(step));
    return absl::OkStatus();
  }

 private:
  absl::Status ReadHeader(const std::string& keyword, const Step& line) {
    if (absl::Status status = CheckPlace(keyword); !status.ok()) return status;
    if (keyword == "from") return ReadTakeover(line);
    if (keyword == "seed") return ReadFixedSeed(line.words);
    if (line.words.size() != 2) return InvalidArgumentError("`" + keyword + "` takes one word");
    const std::string& value = line.words[1];
    if (keyword == "play") return CheckVersion(value);
    if (keyword == "lab") return ReadLab(absl::AsciiStrToUpper(value));
    if (keyword == "option") return ReadOption(AsciiStrToLower(value));
    if (keyword == "servers") return ReadCount(value, kMostServers, &script_.servers);
    if (!dialect_.has_clients)
      return InvalidArgumentError("lab " + dialect_.lab + " has no clients");
    return ReadCount(value, kMostClients, &script_.clients);
  }

  absl::Status CheckPlace(const std::string& keyword) {
    if (!script_.steps.empty()) {
      return InvalidArgumentError("`" + keyword + "` belongs before the first step");
    }
    const bool is_repeated = !seen_.insert(keyword).second;
    if (is_repeated && keyword != "option") {
      return InvalidArgumentError("the header has `" + keyword + "` twice");
    }
    for (const std::string setting : {"servers", "clients", "option", "seed"}) {
      if (seen_.contains("from") && seen_.contains(setting)) {
        return InvalidArgumentError("with `from`, the test makes the cluster; delete `" + setting +
                                    "`");
      }
    }
    return absl::OkStatus();
  }

  static absl::Status CheckVersion(const std::string& version) {
    if (version == absl::StrCat(kFormatVersion)) return absl::OkStatus();
    return InvalidArgumentError(
        absl::StrFormat("the file has version %s of the format, and this Raftlab reads version %d",
                        version, kFormatVersion));
  }

  static absl::Status ReadCount(const std::string& word, int most, int* count) {
    const absl::StatusOr<int> number = ParseNumber(word, 1, most);
    if (number.ok()) *count = *number;
    return number.status();
  }

  absl::Status ReadLab(const std::string& name) {
    const bool is_stage = name.size() == 2 && absl::ascii_isupper(name[1]);
    if ((is_stage ? name.substr(0, 1) : name) != dialect_.lab) {
      return InvalidArgumentError("there is no lab " + name +
                                  " with scenarios here; docs/scenarios.md names the labs");
    }
    if (!is_stage) return absl::OkStatus();
    if (std::ranges::count(dialect_.stages, name) == 0) {
      return InvalidArgumentError(absl::StrCat("there is no stage ", name, "; lab ", dialect_.lab,
                                               " has ", absl::StrJoin(dialect_.stages, " ")));
    }
    script_.stage = name;
    return absl::OkStatus();
  }

  absl::Status ReadOption(const std::string& option) {
    if (std::ranges::count(dialect_.options, option) == 0) {
      return UnknownWord("option", option, dialect_.options);
    }
    script_.options.insert(option);
    return absl::OkStatus();
  }

  absl::Status ReadFixedSeed(const Words& words) {
    const bool has_strategy = words.size() == 4 && absl::EqualsIgnoreCase(words[2], "strategy");
    if (words.size() != 2 && !has_strategy)
      return InvalidArgumentError("write it like `seed 17` or `seed 17 strategy pct`");
    FixedSeed& fixed = script_.fixed_seed.emplace();
    absl::Status status = ReadSeed(words[1], &fixed);
    if (has_strategy) status.Update(ReadStrategy(words[3], &fixed));
    return status;
  }

  absl::Status ReadTakeover(const Step& line) {
    Words words;
    for (const std::string& word : line.words) {
      const bool ends_time = words.size() > 2 && AsciiStrToLower(words[words.size() - 2]) == "at";
      if (ends_time && IsUnitOfTime(word)) {
        words.back() += word;
      } else {
        words.push_back(word);
      }
    }
    Takeover takeover{.line = line.line};
    FixedSeed fixed;
    std::set<std::string> missing = {"seed", "at"};
    for (size_t i = 2; i + 1 < words.size(); i += 2) {
      const std::string key = AsciiStrToLower(words[i]);
      absl::Status status = ReadTakeoverField(key, words[i + 1], &takeover, &fixed);
      if (!status.ok()) return status;
      missing.erase(key);
    }
    if (!missing.empty() || words.size() % 2 != 0) {
      return InvalidArgumentError("write it like `from Raft2B.Backup seed 17 at 3.5s`");
    }
    takeover.test = words[1];
    script_.takeover = std::move(takeover);
    script_.fixed_seed = fixed;
    return absl::OkStatus();
  }

  const Dialect& dialect_;
  Script& script_;
  std::string phase_;
  std::set<std::string> seen_;  // keywords of the header
};

}  // namespace

Script ReadScript(const std::string& path, const Dialect& dialect) {
  const absl::StatusOr<std::string> text = ReadText(path);
  if (!text.ok()) return {.mistake = text.status()};
  return ParseScript(*text, dialect);
}

Script ParseScript(const std::string& text, const Dialect& dialect) {
  Script script;
  ScriptReader reader(dialect, &script);
  int number = 0;
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    script.mistake = reader.ReadLine(++number, std::string(line));
    if (script.mistake.ok()) continue;
    script.line_of_mistake = number;
    break;
  }
  return script;
}

absl::StatusOr<int> ParseNumber(const std::string& word, int least, int most) {
  int number = 0;
  if (absl::SimpleAtoi(word, &number) && std::clamp(number, least, most) == number) return number;
  return InvalidArgumentError(
      absl::StrFormat("`%s` is not a number from %d to %d", word, least, most));
}

absl::StatusOr<absl::Duration> ParseTime(const std::string& word, absl::Duration most) {
  absl::Duration time;
  const size_t digits = std::min(word.find_first_not_of("0123456789."), word.size());
  const std::string unit = UnitNamed(word.substr(digits));
  const std::string plain = unit.empty() ? AsciiStrToLower(word) : word.substr(0, digits) + unit;
  const bool is_time = absl::ParseDuration(plain, &time);
  if (is_time && std::clamp(time, absl::ZeroDuration(), most) == time) return time;
  return InvalidArgumentError(
      absl::StrFormat("`%s` is not a duration such as 200ms or 1.5s, of at most %ds", word,
                      absl::ToInt64Seconds(most)));
}

bool IsUnitOfTime(const std::string& word) { return !UnitNamed(word).empty(); }

absl::Status UnknownWord(const std::string& kind, const std::string& word, const Words& known) {
  const std::string nearest = NearestWord(word, known);
  const std::string hint = nearest.empty() ? "There are: " + absl::StrJoin(known, ", ")
                                           : "Did you mean `" + nearest + "`?";
  return InvalidArgumentError(absl::StrFormat("there is no %s `%s`. %s", kind, word, hint));
}

absl::Status WithHintOnComments(const absl::Status& status, const Step& step) {
  if (status.ok() || step.foreign_comment.empty()) return status;
  return InvalidArgumentError(
      absl::StrCat("a comment begins with #, and not with ", step.foreign_comment));
}

Words HeaderWords() {
  return {"play", "lab", "title", "servers", "clients", "option", "seed", "from", "say"};
}

}  // namespace tests::play
