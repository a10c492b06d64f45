// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/viewer/story.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

#include "report/viewer/last_inputs.h"

namespace viewer {
namespace {

constexpr size_t kLongestChain = 12;
constexpr size_t kLongestStory = 29;     // and the end of the run
constexpr size_t kShortestStory = 9;     // a shorter one gets the events just before the failure
constexpr size_t kMostRequests = 4;      // of an operation
constexpr size_t kMostRoles = 6;         // the last changes of a role, and data races
constexpr size_t kMostCauses = 3;        // of each kind
constexpr int64_t kLate = 100'000'000;   // a message that travels longer is told twice
constexpr size_t kLongestSummary = 300;  // of a run that passed

std::string ContentOf(const Recording::Message& request) {
  if (request.kind == "snapshot") return "a snapshot";
  if (request.kind != "append") return request.method;
  if (request.entries == 0) return "a heartbeat";
  if (!request.carried.empty()) return request.carried;
  return request.entries == 1 ? "an entry" : std::to_string(request.entries) + " entries";
}

class Teller {
 public:
  explicit Teller(const Recording& recording, const std::vector<int64_t>& marks)
      : recording_(recording), marks_(marks.begin(), marks.end()) {}

  Story Failure(int64_t fail, int64_t also) {
    also_ = also;
    if (also >= 0) chain_.insert(also);
    for (const int64_t mark : marks_) {
      AddChain(mark);
      if (recording_.line(mark).applied > 0) AddChain(ArrivalOf(mark));
    }
    bool accuses = false;
    for (const Recording::Operation& operation : recording_.operations()) {
      if (!operation.is_accused) continue;
      accuses = true;
      AddOperation(operation);
    }
    // A history is often checked long after its wrong result. What came later explains nothing.
    const int64_t end = accuses ? *chain_.rbegin() : fail;
    AddReigns(end);
    AddRolesAndRaces(end);
    if (marks_.empty() && !accuses) AddLastSteps(fail);
    AddCauses(end);
    const std::set<int64_t> before_answer = LinesBeforeAnswer(recording_);
    causes_.insert(before_answer.begin(), before_answer.end());
    chain_.insert(before_answer.begin(), before_answer.end());
    const size_t shortest = recording_.steps().empty() ? kLongestStory : kShortestStory;
    for (int64_t i = end - 1; i >= 0 && chain_.size() < shortest; --i) {
      if (recording_.IsHot(i) && !IsArrival(i)) chain_.insert(i);
    }
    Story story{.lines = chain_, .before_answer = before_answer};
    for (const int64_t line : chain_) {
      AddOtherEnd(line, &story.lines);
      AddDeliveredTwins(line, &story.lines);
    }
    story.lines.insert(fail);
    story.told = Tell(chain_);
    Shorten([this](int64_t line) { return detours_.contains(line); }, &story.told);
    Shorten(
        [this](int64_t line) {
          const Recording::Line& event = recording_.line(line);
          return !event.Has(Change::kOperation) && !event.Has(Change::kReturned);
        },
        &story.told);
    Shorten([](int64_t) { return true; }, &story.told);
    return story;
  }

  std::vector<Told> Between(int64_t from_ns, int64_t until_ns) const {
    std::vector<std::pair<int, int64_t>> found;  // by how telling they are
    for (int64_t i = 0; i <= recording_.last_line(); ++i) {
      const Recording::Line& line = recording_.line(i);
      if (line.at_ns < from_ns || line.at_ns > until_ns) continue;
      const Recording::Message* message = MessageOf(i);
      const bool is_lost = message != nullptr && i == message->lost;
      if (!line.text.empty()) found.emplace_back(0, i);
      if (is_lost) found.emplace_back(1, i);
      if (!is_lost && line.text.empty() && recording_.IsHot(i)) found.emplace_back(2, i);
    }
    std::ranges::sort(found);
    std::vector<Told> told;
    for (const auto& [rank, line] : found) told.emplace_back(line, Sentence(line));
    return told;
  }

  Story Summary() {
    std::set<int64_t> lines;
    for (int64_t i = 0; i <= recording_.last_line() && lines.size() < kLongestSummary; ++i) {
      const Recording::Line& line = recording_.line(i);
      const bool tells = line.Has(Change::kLeads) || line.Has(Change::kPower) ||
                         line.Has(Change::kOperation) || line.Has(Change::kRole) ||
                         line.Has(Change::kRace) ||
                         (line.Has(Change::kStands) && line.message != 0);
      if (tells || (!line.text.empty() && recording_.IsHot(i))) lines.insert(i);
    }
    return {.lines = {}, .told = Tell(lines)};
  }

 private:
  // Removes such lines from the beginning on, until the story is short enough.
  void Shorten(const std::function<bool(int64_t)>& may_go, std::vector<Told>* told) const {
    for (auto it = told->begin(); told->size() > kLongestStory && it != told->end();) {
      const int64_t line = std::get<0>(*it);
      const bool goes =
          may_go(line) && line != also_ && !marks_.contains(line) && !causes_.contains(line);
      it = goes ? told->erase(it) : std::next(it);
    }
  }

  const Recording::Message* MessageOf(int64_t i) const {
    const uint64_t id = recording_.line(i).message;
    return id == 0 ? nullptr : &recording_.message(id);
  }
  bool IsArrival(int64_t i) const {
    const Recording::Message* message = MessageOf(i);
    return message != nullptr && (i == message->arrived || i == message->replied);
  }

  // The earlier line that made this one happen; kNoLine if it was a timer or the test.
  int64_t CauseOf(int64_t i) const {
    const Recording::Line& line = recording_.line(i);
    if (const Recording::Message* message = MessageOf(i)) {
      if (i == message->arrived) return message->sent;
      if (i == message->replied) return message->answered;
      if (i == message->answered) return message->arrived;
    }
    if (line.step < 0) return Recording::kNoLine;
    const std::vector<int64_t>& inputs = recording_.steps()[static_cast<size_t>(line.step)].inputs;
    const auto last = std::find_if(inputs.rbegin(), inputs.rend(),
                                   [this](int64_t input) { return recording_.IsHot(input); });
    return last == inputs.rend() ? Recording::kNoLine : *last;
  }

  void AddRolesAndRaces(int64_t fail) {
    size_t left = kMostRoles;
    for (int64_t i = fail - 1; i >= 0 && left > 0; --i) {
      const Recording::Line& line = recording_.line(i);
      if (!line.Has(Change::kRole) && !line.Has(Change::kRace)) continue;
      chain_.insert(i);
      --left;
    }
  }

  // Adds the line and its causes, at most back to the candidate that asked for a vote.
  void AddChain(int64_t i) {
    for (size_t length = 0; i >= 0 && length < kLongestChain; ++length) {
      chain_.insert(i);
      const Recording::Message* message = MessageOf(i);
      if (message != nullptr && message->kind == "vote" && i == message->sent) {
        const int64_t step = recording_.line(i).step;
        for (int64_t k = i; k >= 0 && recording_.line(k).step == step; --k) {
          if (recording_.line(k).Has(Change::kStands)) chain_.insert(k);
        }
        return;
      }
      i = CauseOf(i);
    }
  }

  // When the entry that this line applies came into the machine's log.
  int64_t ArrivalOf(int64_t i) const {
    const auto [machine, index] = std::pair(recording_.line(i).machine, recording_.line(i).applied);
    for (--i; i >= 0; --i) {
      const Recording::Line& line = recording_.line(i);
      if (line.machine == machine && line.took_from <= index && index <= line.took_to) return i;
    }
    return Recording::kNoLine;
  }

  void AddOperation(const Recording::Operation& operation) {
    chain_.insert(operation.began);
    if (operation.returned < 0) return;
    chain_.insert(operation.returned);
    // Its last requests, and all whose answers were lost.
    size_t requests = 0;
    for (int64_t i = operation.returned; i > operation.began; --i) {
      const Recording::Message* message = MessageOf(i);
      if (message == nullptr || i != message->sent || message->from != operation.machine) continue;
      const bool is_done_in_vain = message->answered >= 0 && message->lost >= 0;
      if (requests >= kMostRequests && !is_done_in_vain) continue;
      for (const int64_t part : {message->sent, message->answered, message->lost}) {
        if (part < 0 || part > operation.returned) continue;
        chain_.insert(part);
        if (requests > 0 && !is_done_in_vain) detours_.insert(part);
      }
      ++requests;
    }
  }

  // Adds who led when the story began, and the elections and power cuts since then.
  void AddReigns(int64_t fail) {
    const int64_t opening = chain_.empty() ? fail : *chain_.begin();
    int64_t reign = Recording::kNoLine;
    std::vector<int64_t> since;
    for (int64_t i = 0; i <= fail; ++i) {
      const Recording::Line& line = recording_.line(i);
      if (i < opening && line.Has(Change::kLeads)) reign = i;
      if (i >= opening && (line.Has(Change::kLeads) || line.Has(Change::kPower)))
        since.push_back(i);
    }
    if (reign >= 0) chain_.insert(reign);
    for (auto i = since.rbegin(); i != since.rend() && chain_.size() < kLongestStory; ++i) {
      chain_.insert(*i);
    }
  }

  // Adds the faults that the story's events may rest on: the late copies of its messages, and the last
  // pauses and power cuts of its machines.
  void AddCauses(int64_t fail) {
    std::set<int> machines;
    for (const int64_t line : chain_) {
      machines.insert(recording_.line(line).machine);
      if (const Recording::Message* message = MessageOf(line)) machines.insert(message->to);
    }
    const int64_t opening = chain_.empty() ? fail : *chain_.begin();
    const auto is_accused = [this](const Recording::Message& message) {
      return std::ranges::any_of(recording_.operations(), [&](const Recording::Operation& it) {
        return it.is_accused && it.machine == message.from && it.began < message.sent &&
               (it.returned < 0 || message.sent < it.returned);
      });
    };
    size_t copies = 0;
    size_t stops = 0;
    std::set<int> resumed;  // their pauses may have begun before the story
    for (int64_t i = fail - 1; i >= 0; --i) {
      const Recording::Line& line = recording_.line(i);
      const Recording::Message* message = MessageOf(i);
      const bool is_copy = message != nullptr && message->is_copy && i == message->arrived &&
                           (chain_.contains(i) || is_accused(*message));
      const bool is_stop = (line.Has(Change::kPause) || line.Has(Change::kPower)) &&
                           machines.contains(line.machine) &&
                           (i >= opening || resumed.contains(line.machine));
      if (is_stop && resumed.erase(line.machine) == 0) resumed.insert(line.machine);
      if ((is_copy && ++copies <= kMostCauses) || (is_stop && ++stops <= 2 * kMostCauses))
        causes_.insert(i);
    }
    chain_.insert(causes_.begin(), causes_.end());
  }

  // If nothing was wrong but something was missing, each machine's last step shows where it stopped,
  // and its last new entries where they came from.
  void AddLastSteps(int64_t fail) {
    std::set<int> stepped, took;
    for (int64_t i = fail - 1; i >= 0 && chain_.size() < kLongestStory; --i) {
      const Recording::Line& line = recording_.line(i);
      const bool is_last = line.changes != 0 && stepped.insert(line.machine).second;
      const bool is_new = line.Has(Change::kTook) && took.insert(line.machine).second;
      if (is_last || is_new) chain_.insert(i);
    }
  }

  // A message has two ends.
  void AddOtherEnd(int64_t i, std::set<int64_t>* lines) const {
    const Recording::Message* message = MessageOf(i);
    if (message == nullptr || i == message->lost) return;
    const bool is_request = i == message->sent || i == message->arrived;
    const int64_t leaves = is_request ? message->sent : message->answered;
    const int64_t arrives = is_request ? message->arrived : message->replied;
    if (leaves >= 0) lines->insert(leaves);
    if (arrives >= 0) lines->insert(arrives);
  }

  // A lost message alone would suggest that nobody got its entries. So the picture also shows the
  // messages with the same entries that left with it, and arrived.
  void AddDeliveredTwins(int64_t i, std::set<int64_t>* lines) const {
    const Recording::Message* lost = MessageOf(i);
    if (lost == nullptr || lost->entries == 0) return;
    if (i != lost->sent || lost->arrived >= 0) return;
    for (const Recording::Line& line : recording_.lines()) {
      if (line.message == 0 || line.step != recording_.line(i).step) continue;
      const Recording::Message& other = recording_.message(line.message);
      const bool is_twin = other.from == lost->from && other.carried == lost->carried;
      if (!is_twin || other.arrived < 0) continue;
      lines->insert({other.sent, other.arrived});
      if (other.answered >= 0) lines->insert(other.answered);  // there the log takes the entries
    }
  }

  // Did the message of this arrival travel so long that other things happened in the meantime?
  bool IsLate(int64_t i) const {
    const Recording::Message& message = *MessageOf(i);
    const int64_t left = i == message.arrived ? message.sent : message.answered;
    return left >= 0 && recording_.line(i).at_ns - recording_.line(left).at_ns > kLate;
  }

  // Tells each event once, and of a message only how it leaves, unless its arrival is late or marked.
  std::vector<Told> Tell(const std::set<int64_t>& lines) const {
    std::vector<Told> told;
    std::set<std::string> said;
    for (const int64_t i : lines) {
      const Recording::Line& line = recording_.line(i);
      const bool is_routine = IsArrival(i) && !marks_.contains(i) && line.changes == 0 &&
                              !IsLate(i) && !causes_.contains(i);
      if (line.fails || (is_routine && i != also_)) continue;
      std::string sentence = Sentence(i);
      const Recording::Message* message = MessageOf(i);
      const bool may_repeat = i == also_ || marks_.contains(i) || causes_.contains(i) ||
                              recording_.steps().empty() ||
                              (message != nullptr && message->kind == "other");  // a client's retry
      // Two accused Gets of one client begin with the same sentence, and may end with the same one.
      const bool is_of_operation = line.Has(Change::kOperation) || line.Has(Change::kReturned);
      const bool is_new = said.insert(sentence).second || is_of_operation;
      if (is_new || may_repeat) told.emplace_back(i, std::move(sentence));
    }
    return told;
  }

  std::string Sentence(int64_t i) const {
    const Recording::Line& line = recording_.line(i);
    const Recording::Message* message = MessageOf(i);
    // Of a contradiction, the message itself says more than most of its effects.
    const bool shows_message =
        message != nullptr && marks_.contains(i) && line.most != Change::kLeads;
    if (!line.sentence.empty() && !shows_message) return line.sentence;
    if (!line.new_state.empty()) return line.new_state;
    if (message != nullptr && !line.content.empty()) return SentenceWithContent(*message, i);
    if (message != nullptr) return SentenceOf(*message, i);
    return (line.machine < 0 ? "the test" : recording_.NameOf(line.machine)) + ": " + line.text;
  }

  // The fields come last, because a report cuts long lines.
  std::string SentenceWithContent(const Recording::Message& message, int64_t i) const {
    const bool is_request = i == message.arrived;
    std::string sentence = is_request
                               ? SentenceOf(message, i)
                               : recording_.NameOf(message.from) + " receives the reply to " +
                                     message.method + " from " + recording_.NameOf(message.to);
    if (IsLate(i)) {
      const int64_t left_ns = recording_.line(is_request ? message.sent : message.answered).at_ns;
      sentence +=
          ", " + std::to_string((recording_.line(i).at_ns - left_ns) / 1'000'000) + " ms old";
    }
    return sentence + ": " + recording_.line(i).content;
  }

  std::string SentenceOf(const Recording::Message& message, int64_t i) const {
    const std::string from = recording_.NameOf(message.from);
    const std::string to = recording_.NameOf(message.to);
    const std::string in_term = " in term " + std::to_string(message.term);
    if (i == message.lost) return from + "'s " + message.method + " to " + to + ": " + message.why;
    if (i == message.sent || i == message.arrived) {
      const bool arrives = i != message.sent;
      if (message.kind == "vote") {
        return arrives ? to + " hears that " + from + " asks for votes" + in_term
                       : from + " asks " + to + " for its vote" + in_term;
      }
      // The sender's term stands apart, because the entries may be of older terms (Figure 8).
      const std::string when = message.term == 0 ? "" : "," + in_term;
      const std::string what = ContentOf(message);
      if (!arrives) return from + " sends " + to + " " + what + when;
      return to + " receives " + (message.is_copy ? "a copy of " : "") + what + " from " + from +
             when;
    }
    if (message.kind == "vote" && message.yes && i != message.answered) {
      return from + " receives " + to + "'s vote in term " + std::to_string(message.reply_term);
    }
    if (message.kind == "other" && i == message.answered) {
      return to + " answers " + from + " with " + message.reply;
    }
    std::string answer = message.kind == "other" ? message.reply
                         : message.yes           ? "success"
                                                 : "a refusal";
    if (message.kind == "vote") {
      answer = message.yes ? "its vote in term " + std::to_string(message.reply_term) : "no vote";
    }
    return i == message.answered ? to + " gives " + from + " " + answer
                                 : from + " receives " + answer + " from " + to;
  }

  const Recording& recording_;
  const std::set<int64_t> marks_;
  std::set<int64_t> chain_;    // the lines that the story tells
  std::set<int64_t> causes_;   // those that stay in a short story
  std::set<int64_t> detours_;  // those of a client's requests that say least
  int64_t also_ = Recording::kNoLine;
};

}  // namespace

Story FindStory(const Recording& recording, const std::vector<int64_t>& marks, int64_t also) {
  const auto fail = std::find_if(recording.lines().rbegin(), recording.lines().rend(),
                                 [](const Recording::Line& line) { return line.fails; });
  Teller teller(recording, marks);
  if (fail == recording.lines().rend()) return teller.Summary();
  return teller.Failure(std::distance(fail, recording.lines().rend()) - 1, also);
}

std::vector<Told> EventsBetween(const Recording& recording, int64_t from_ns, int64_t until_ns) {
  if (until_ns <= from_ns) return {};
  return Teller(recording, {}).Between(from_ns, until_ns);
}

void AddStory(const Story& story, const std::vector<int64_t>& marks, Recording* recording) {
  std::vector<int64_t> hot;
  for (int64_t line = 0; line <= recording->last_line(); ++line) {
    if (recording->IsHot(line)) hot.push_back(line);
  }
  recording->Add("hot", hot);
  recording->Add("story", std::vector<int64_t>(story.lines.begin(), story.lines.end()), story.told);
  recording->Add("marks", marks);
}

}  // namespace viewer
