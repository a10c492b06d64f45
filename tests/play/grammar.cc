// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/play/grammar.h"

#include <algorithm>
#include <deque>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"

namespace tests::play {
namespace {

constexpr absl::Duration kLongestRun = absl::Seconds(60);
constexpr int kLargestNumber = 1000;

// The words on the buttons of `./lab play`, where they differ from the steps. `_` stands for any one word.
Words WithoutButtonWords(Words words) {
  constexpr std::pair<const char*, const char*> kLabels[] = {
      {"reconnect", "heal"},
      {"time out", "timeout"},
      {"stand for election", "stand"},
      {"stand _ for election", "stand _"},
      {"learn slot", "learn"},
      {"expect _ applied", "expect applied _"},
      {"expect not _ applied", "expect not applied _"}};
  for (const auto& [label, step] : kLabels) {
    const Words pattern = absl::StrSplit(label, ' ');
    const auto fits = [](const std::string& wanted, const std::string& word) {
      return wanted == "_" || absl::EqualsIgnoreCase(wanted, word);
    };
    const auto [unmatched, rest] = std::ranges::mismatch(pattern, words, fits);
    if (unmatched != pattern.end()) continue;
    Words plain = absl::StrSplit(step, ' ');
    const auto free_place = std::ranges::find(pattern, "_") - pattern.begin();
    if (free_place < std::ssize(pattern)) plain.back() = words[static_cast<size_t>(free_place)];
    plain.insert(plain.end(), rest, words.end());
    return plain;
  }
  return words;
}

std::string WithPlainArrow(const std::string& word) {
  return absl::StrReplaceAll(
      word, {{"-->", ">"}, {"->", ">"}, {"=>", ">"}, {"\u2192", ">"}, {"\u203A", ">"}});
}

// Takes the words of one step from left to right. After a mistake it goes on with harmless values,
// and only the first mistake counts.
class StepParser {
 public:
  StepParser(const Words& words, const Roster& roster)
      : words_(words.begin(), words.end()), roster_(roster) {}

  absl::StatusOr<Instruction> Parse(const Vocabulary& vocabulary) {
    if (Skip("expect")) {
      usage_ = "expect [not] CONDITION";
      step_.kind = Instruction::Kind::kExpect;
      ReadCondition(vocabulary);
    } else if (Skip("stop")) {
      usage_ = "stop if [not] CONDITION \"REASON\"";
      step_.kind = Instruction::Kind::kStopIf;
      Require("if");
      ReadReason();
      ReadCondition(vocabulary);
    } else {
      usage_ = "try STEP";
      if (Skip("try")) step_.kind = Instruction::Kind::kTry;
      ReadVerb(vocabulary);
    }
    if (!words_.empty()) Complain("`" + words_.front() + "` is an extra argument");
    if (!status_.ok()) return status_;
    return step_;
  }

 private:
  // ---- Single words. ----

  void Complain(const std::string& what) {
    status_.Update(absl::InvalidArgumentError(absl::StrCat(what, ". Write `", usage_, "`")));
  }

  bool IsNext(const std::string& keyword) const {
    return !words_.empty() && absl::EqualsIgnoreCase(words_.front(), keyword);
  }

  bool Skip(const std::string& keyword) {
    if (!IsNext(keyword)) return false;
    words_.pop_front();
    return true;
  }

  std::string Take() {
    if (words_.empty()) {
      Complain("a word is missing");
      return "";
    }
    std::string word = std::move(words_.front());
    words_.pop_front();
    return word;
  }

  // People write lists of machines as "n1, n2", "n1,n2" or "n1 and n2".
  std::string TakeName() {
    const Words names = absl::StrSplit(Take(), ',', absl::SkipEmpty());
    if (names.empty()) return "";
    words_.insert(words_.begin(), names.begin() + 1, names.end());
    Skip(",");
    if (words_.size() > 1) Skip("and");
    return names.front();
  }

  void Require(const std::string& keyword) {
    if (!Skip(keyword))
      Complain(absl::StrCat("`", Take(), "` was found instead of `", keyword, "`"));
  }

  template <class Value>
  Value Checked(const absl::StatusOr<Value>& value) {
    status_.Update(value.status());
    return value.value_or(Value());
  }

  NodeId NodeNamed(const std::string& name, const std::string& kind, const Nodes& nodes) {
    for (const NodeId node : nodes) {
      if (absl::EqualsIgnoreCase(name, roster_.NameOf(node))) return node;
    }
    status_.Update(absl::InvalidArgumentError(
        absl::StrCat("there is no ", kind, " `", name, "`. There are: ", roster_.NamesOf(nodes))));
    return 0;
  }

  // ---- Rows of the vocabulary. ----

  // Returns the row that the next word names, after reading its arguments. Otherwise returns null,
  // and adds the names of the rows to `known`.
  template <class Row>
  const Row* ReadOneOf(const std::vector<Row>& rows, Words* known) {
    for (const Row& row : rows) {
      const Words parts = absl::StrSplit(row.usage, ' ');
      known->push_back(parts.front());
      if (!Skip(parts.front())) continue;
      usage_ = row.usage;
      ReadArguments(parts);
      return &row;
    }
    return nullptr;
  }

  void ReadVerb(const Vocabulary& vocabulary) {
    Words known;
    step_.verb = ReadOneOf(vocabulary.steps, &known);
    if (step_.verb == nullptr) step_.verb = ReadOneOf(vocabulary.goals, &known);
    if (step_.verb != nullptr) return;
    if (step_.kind == Instruction::Kind::kDo) {
      known.insert(known.end(), {"expect", "stop", "try"});
      std::ranges::copy(HeaderWords(), std::back_inserter(known));
    }
    status_.Update(UnknownWord("step", Take(), known));
  }

  void ReadCondition(const Vocabulary& vocabulary) {
    step_.is_negated = Skip("not");
    Words known;
    step_.condition = ReadOneOf(vocabulary.conditions, &known);
    if (step_.condition == nullptr) status_.Update(UnknownWord("condition", Take(), known));
  }

  // Without the demand for a sentence, a forgotten reason would swallow the last argument.
  void ReadReason() {
    const bool has_sentence = !words_.empty() && absl::StrContains(words_.back(), ' ');
    if (!has_sentence) return Complain("a sentence in quotes must end the line");
    step_.reason = words_.back();
    words_.pop_back();
  }

  // ---- Arguments. ----

  void ReadArguments(const Words& usage) {
    for (size_t place = 1; place < usage.size(); ++place) {
      absl::string_view part = absl::StripSuffix(usage[place], "]");
      const bool is_optional = absl::ConsumePrefix(&part, "[");
      if (is_optional && words_.empty()) return;
      const bool repeats = absl::ConsumeSuffix(&part, "...");
      do {
        ReadArgument(std::string(part), /*is_subject=*/place == 1 && !repeats);
      } while (repeats && !words_.empty());
    }
  }

  void ReadArgument(const std::string& part, bool is_subject) {
    if (absl::ascii_islower(part.front())) return Require(part);
    if (part == "SERVER") return ReadNode("server", roster_.servers, is_subject);
    if (part == "CLIENT") return ReadNode("client", roster_.clients, is_subject);
    if (part == "MACHINE") return ReadNode("machine", roster_.All(), is_subject);
    if (part == "MESSAGE") return ReadMessage();
    if (part == "LINKS") return ReadLinks();
    if (part == "TIME") {
      std::string time = Take();
      if (!words_.empty() && IsUnitOfTime(words_.front())) time += Take();
      step_.arguments.time = Checked(ParseTime(time, kLongestRun));
    } else if (part == "SLOT" || part == "TERM") {
      step_.arguments.number = Checked(ParseNumber(Take(), part == "SLOT" ? 1 : 0, kLargestNumber));
    } else {
      ReadValue(part);
    }
  }

  void ReadNode(const std::string& kind, const Nodes& nodes, bool is_subject) {
    const NodeId node = NodeNamed(TakeName(), kind, nodes);
    if (is_subject) {
      step_.arguments.subject = node;
    } else {
      step_.arguments.nodes.insert(node);
    }
  }

  // Other values could accuse a correct solution. Its no-op may be the empty command. And the judge
  // looks for each written word in the log, where a service may escape all other characters.
  void ReadValue(const std::string& kind) {
    const std::string& value = step_.arguments.values.emplace_back(Take());
    if (kind == "COMMAND" && value.empty()) Complain("a command cannot be empty");
    const bool is_word = !value.empty() && std::ranges::all_of(value, absl::ascii_isalnum);
    if (kind == "WORD" && !is_word)
      Complain("`" + value + "` must consist of ASCII letters and digits");
  }

  bool IsArrowAt(size_t place) const {
    return place < words_.size() && WithPlainArrow(words_[place]).starts_with('>');
  }

  // The arrow may have spaces around it.
  std::pair<Nodes, Nodes> ReadDirection() {
    std::string word = WithPlainArrow(Take());
    if (IsArrowAt(0)) word += WithPlainArrow(Take());
    if (word.ends_with('>')) word += Take();
    const size_t arrow = word.find('>');
    if (arrow == word.npos) Complain("`" + word + "` is not a direction such as n0>n1");
    const auto end_named = [this](const std::string& name) {
      return name == "*" ? roster_.All() : Nodes{NodeNamed(name, "machine", roster_.All())};
    };
    return {end_named(word.substr(0, arrow)), end_named(word.substr(arrow + 1))};
  }

  void ReadMessage() {
    MessagePattern& pattern = step_.arguments.message;
    if (Skip("all")) {
      pattern = {.senders = roster_.All(), .receivers = roster_.All(), .place = std::nullopt};
      return;
    }
    usage_ = usage_.substr(0, usage_.find(' ')) + " FROM>TO [METHOD] [reply] [@K|all]";
    std::tie(pattern.senders, pattern.receivers) = ReadDirection();
    while (!words_.empty()) {
      if (Skip("reply")) {
        pattern.is_reply = true;
      } else if (Skip("all")) {
        pattern.place.reset();
      } else if (words_.front().starts_with('@')) {
        pattern.place = Checked(ParseNumber(Take().substr(1), 1, kLargestNumber));
      } else if (pattern.method.empty()) {
        const std::string method = Take();  // the log shows it with its service
        pattern.method = method.substr(method.find('.') + 1);
      } else {
        return;
      }
    }
  }

  Nodes ReadSide() {
    Nodes side;
    do {
      side.insert(NodeNamed(TakeName(), "machine", roster_.All()));
    } while (!words_.empty() && !IsNext("|"));
    return side;
  }

  void ReadLinks() {
    usage_ = "cut n0 n1 | n2`, `cut n0` or `cut n0>n1";
    const bool has_arrow =
        !words_.empty() && absl::StrContains(WithPlainArrow(words_.front()), '>');
    if (has_arrow || IsArrowAt(1)) {
      const auto [from, to] = ReadDirection();
      return AddLinks(from, to);
    }
    const Nodes side = ReadSide();
    const bool names_both = Skip("|");
    Nodes others = names_both ? ReadSide() : roster_.All();
    const size_t on_both =
        std::erase_if(others, [&side](NodeId node) { return side.contains(node); });
    if (names_both && on_both > 0) Complain("a machine is on both sides");
    AddLinks(side, others);
    AddLinks(others, side);
  }

  void AddLinks(const Nodes& senders, const Nodes& receivers) {
    for (const NodeId from : senders) {
      for (const NodeId to : receivers) step_.arguments.links.emplace_back(from, to);
    }
  }

  std::deque<std::string> words_;
  const Roster& roster_;
  std::string usage_;  // for complaints
  Instruction step_;
  absl::Status status_;
};

}  // namespace

absl::StatusOr<Instruction> ParseStep(const Words& words, const Vocabulary& vocabulary,
                                      const Roster& roster) {
  absl::StatusOr<Instruction> step = StepParser(words, roster).Parse(vocabulary);
  if (step.ok()) return step;
  // The other spellings come second, so that they can change the meaning of no step.
  absl::StatusOr<Instruction> as_button =
      StepParser(WithoutButtonWords(words), roster).Parse(vocabulary);
  return as_button.ok() ? as_button : step;
}

}  // namespace tests::play
