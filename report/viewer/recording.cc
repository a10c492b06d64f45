// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/viewer/recording.h"

#include <algorithm>

#include <nlohmann/json.hpp>

namespace viewer {
namespace {

constexpr size_t kDrawnEntries = 4;  // on a message
constexpr size_t kShownReply = 60;   // bytes, in a sentence

// Bytes that are not UTF-8 are replaced.
std::string Quoted(std::string_view text) {
  using Json = nlohmann::json;
  return Json(text).dump(-1, ' ', true, Json::error_handler_t::replace);
}

}  // namespace

void Recording::Put(std::string_view text) { rows_ += Quoted(text); }

int64_t Recording::Text(const std::string& text) {
  const auto [known, is_new] = texts_.emplace(text, std::ssize(texts_));
  if (is_new) text_list_ += (text_list_.empty() ? "" : ",\n") + Quoted(text);
  return known->second;
}

std::string Recording::NameOf(int machine) const {
  const auto client = clients_.find(machine);
  return client == clients_.end() ? "n" + std::to_string(machine)
                                  : "client " + std::to_string(client->second);
}

// ---- Lines. ----

void Recording::AddLine(int64_t at_ns, int machine, std::string_view topic, std::string_view text) {
  Line line{.machine = machine, .at_ns = at_ns};
  line.fails = topic == "FAIL";
  const bool is_of_log =
      machine >= 0 && steps_.empty() && (topic == "DISK" || topic == "CRSH");  // lab S
  line.is_of_test = (machine < 0 && topic == "TEST") || is_of_log;
  if (topic == "BOOT") BeginOutput(machine, at_ns);
  const bool is_output = next_output_.has_value() && next_output_->first == machine;
  if (is_output) outputs_[*std::exchange(next_output_, std::nullopt)].push_back(last_line() + 1);
  if (line.is_of_test || is_output) line.text = text;
  if (const auto work = working_.find(machine); work != working_.end()) line.step = work->second;
  lines_.push_back(std::move(line));
  Add("line", at_ns, machine, topic, Text(std::string(text)));
}

void Recording::AddClient(int machine, int64_t number) {
  clients_[machine] = number;
  Add("client", machine, number);
}

void Recording::BeginStep(int machine) {
  const int64_t step = std::ssize(steps_);
  steps_.push_back({.machine = machine});
  for (const int64_t input : std::exchange(waiting_[machine], {})) next_[input] = step;
  working_[machine] = step;
  next_output_.reset();  // some outputs have no line
}

std::vector<int64_t> Recording::OutputsAt(int machine, int64_t at_ns) const {
  const auto found = outputs_.find({machine, at_ns});
  return found != outputs_.end() ? found->second : std::vector<int64_t>();
}

void Recording::Changed(int machine, Change change, const std::string& sentence, int64_t number,
                        int64_t term) {
  if (lines_.empty()) return;
  Line& line = lines_.back();
  line.changes |= 1u << static_cast<int>(change);
  last_[{machine, change}] = last_line();
  // What a machine has lost in a power cut says less than its boot.
  if (change == Change::kPower || (change < line.most && line.most != Change::kPower)) {
    line.most = change;
    line.sentence = NameOf(machine) + " " + sentence;
  }
  if (line.step >= 0 && steps_[static_cast<size_t>(line.step)].machine == machine) {
    steps_[static_cast<size_t>(line.step)].changed = true;
  }
  Add("change", machine, kChangeNames[static_cast<size_t>(change)], number, term);
}

// ---- Messages. ----

void Recording::Sent(uint64_t id, int from, int to, const std::string& method,
                     const std::string& place, size_t length) {
  messages_[id] = {.from = from, .to = to, .method = method, .sent = last_line()};
  lines_.back().message = id;
  Add("sent", id, from, to, method, Text(place), length);
}

void Recording::Copied(uint64_t id, uint64_t of) {
  const auto original = messages_.find(of);
  if (original == messages_.end()) return;
  Message copy = original->second;
  copy.arrived = copy.answered = copy.replied = copy.lost = kNoLine;
  copy.is_copy = true;
  messages_[id] = std::move(copy);
  Add("copy", id, of);
}

Recording::Message* Recording::Moved(uint64_t id, int64_t Message::*part) {
  const auto message = messages_.find(id);
  if (message == messages_.end()) return nullptr;
  message->second.*part = last_line();
  lines_.back().message = id;
  return &message->second;
}

void Recording::Enters(int machine) {
  lines_.back().step = -1;  // it comes from outside
  waiting_[machine].push_back(last_line());
}

void Recording::Arrived(uint64_t id) {
  if (const Message* message = Moved(id, &Message::arrived)) Enters(message->to);
  Add("arrived", id);
}

void Recording::Answered(uint64_t id, const std::string& reply) {
  Message* message = Moved(id, &Message::answered);
  if (message != nullptr && message->kind == "other") {
    message->reply = reply.substr(0, kShownReply) + (reply.size() > kShownReply ? "..." : "");
  }
  Add("answered", id, reply.size());
}

void Recording::Replied(uint64_t id) {
  if (const Message* message = Moved(id, &Message::replied)) Enters(message->from);
  Add("replied", id);
}

void Recording::Lost(uint64_t id, const char* why) {
  if (Message* message = Moved(id, &Message::lost)) {
    message->why = why;
    Enters(message->from);
  }
  Add("lost", id, why);
}

void Recording::Request(uint64_t id, const char* kind, int64_t term,
                        const std::vector<int64_t>& terms_of_entries, std::string carried) {
  Message& message = messages_[id];
  message.kind = kind;
  message.term = term;
  message.entries = terms_of_entries.size();
  message.carried = std::move(carried);
  const auto drawn = static_cast<std::ptrdiff_t>(std::min(kDrawnEntries, terms_of_entries.size()));
  Add("request", id, kind, term, terms_of_entries.size(),
      std::vector<int64_t>(terms_of_entries.begin(), terms_of_entries.begin() + drawn));
}

void Recording::Reply(uint64_t id, int64_t term, bool yes) {
  messages_[id].reply_term = term;
  messages_[id].yes = yes;
  Add("reply", id, term, yes);
}

// ---- Clients. ----

void Recording::Began(int machine, const std::string& operation, int64_t number) {
  if (number >= 0) numbered_[number] = operations_.size();
  operations_.push_back({.machine = machine, .began = last_line()});
  Changed(machine, Change::kOperation, "begins " + operation);
  Add("operation", machine, operation, number);
}

void Recording::Returned(int machine, const std::string& operation, const std::string& result) {
  const auto last = std::find_if(operations_.rbegin(), operations_.rend(),
                                 [&](const Operation& it) { return it.machine == machine; });
  if (last != operations_.rend()) last->returned = last_line();
  Changed(machine, Change::kReturned, "is done: " + operation + " " + result);
  Add("returned", machine, result);
}

void Recording::Operands(int machine, const std::string& key, const std::string& value) {
  constexpr size_t kLongestValue = 100;  // a longer one would not fit into the operation's box
  Add("operands", machine, key, value.size() <= kLongestValue ? value : std::string());
}

void Recording::Suspect(int64_t number) { Accuse(-1, {static_cast<size_t>(number)}); }

void Recording::Accuse(int64_t culprit, const std::vector<size_t>& witness) {
  const auto mark = [this](int64_t number) {
    const auto found = numbered_.find(number);
    if (found != numbered_.end()) operations_[found->second].is_accused = true;
  };
  for (const size_t number : witness) mark(static_cast<int64_t>(number));
  mark(culprit);
  Add("break", culprit, witness);
}

// ---- What matters. ----

int64_t Recording::LastChange(int machine, Change change) const {
  const auto last = last_.find({machine, change});
  return last == last_.end() ? kNoLine : last->second;
}

bool Recording::ChangedAt(int64_t number) const {
  if (number < 0) return false;
  if (line(number).changes != 0) return true;
  const auto next = next_.find(number);
  return next != next_.end() && steps_[static_cast<size_t>(next->second)].changed;
}

// Heartbeats and their replies are routine, unless they change something.
bool Recording::IsHot(int64_t number) const {
  const Line& it = line(number);
  if (it.fails || it.changes != 0) return true;
  constexpr int64_t kPrepared = 1'000'000;  // a test of servers first connects them
  if (it.is_of_test) return it.at_ns > kPrepared || steps_.empty();
  if (it.message == 0) return false;
  const Message& about = message(it.message);
  if (number == about.lost) return false;
  if (about.kind == "repeat") return false;
  if (about.kind != "append") return true;
  if (number == about.sent || number == about.arrived) {
    return ChangedAt(about.arrived) || (about.arrived < 0 && about.entries > 0);
  }
  return !about.yes || ChangedAt(about.replied);
}

}  // namespace viewer
