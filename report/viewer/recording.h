// Part of Raftlab, under the MIT License (see LICENSE).
//
// A run as data, for its picture (page.h) and its story (story.h). The picture gets a list of rows in
// the order of events. Each row is a JSON list: a word for its kind, and values. It belongs to the
// last `line` before it. run.js reads them all. Long texts stand in a second list, and the rows name
// them by their numbers, from 0 on: the picture is drawn before a browser has read them.
//
//   about the run
//     line       time in ns, machine (-1: the test), topic, number of its text
//     group      name, first machine, number of machines: the servers of a cluster
//     client     machine, number
//     band       name, true or false: a condition such as "partition" begins or ends
//   about a machine
//     saved      machine, number of a text: the state on its disk, bytes of the snapshot
//     fibers     machine, numbers of texts: the fibers that wait after its work
//     link       from, to, true or false
//     state      machine, role, term, vote (-1: none), commit index
//     log        machine, number of entries that stay, number of unknown entries after them, the others
//                as [term, number of a text, lost]; `lost` is the term of an applied entry whose place
//                it took, or 0
//     empty      machine: it begins with an empty disk
//     adopted    machine, number of its new configuration, the group of each shard
//     change     machine, kind of the change (see Change), a number (the last index, or 0 or 1), and
//                the term of the entry
//   about a message
//     sent       id, from, to, method, number of a text: the place in the student's code, length of
//                the arguments, which end the line
//     copy       id, id of the original
//     arrived    id
//     answered   id, length of the reply, which ends the line
//     replied    id; the reply arrives
//     lost       id, why
//     request    id, kind, term, number of entries, terms of the first ones
//     reply      id, term, true for a vote or a success
//     words      id, a number for the colour, text: what the request, or the reply if there is one, says in
//                a lab without terms
//   about the clients of a service; each has one operation at a time
//     operation  machine, text, number in the history (-1: none)
//     returned   machine, text
//     operands   machine, key, value: what its last operation wrote or read, if that uses a single key
//     order      numbers of operations in a legal order
//     break      number of the operation that no legal order explains (or -1), numbers of the witness
//   at the end
//     hot        the lines that changed something, or that led to a change
//     story      the lines that keep their room in the picture, and the list as [line, sentence]
//     marks      the lines that contradict each other

#ifndef RAFTLAB_REPORT_VIEWER_RECORDING_H_
#define RAFTLAB_REPORT_VIEWER_RECORDING_H_

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <unordered_map>
#include <utility>
#include <vector>

namespace viewer {

// The kinds of changes. Of several changes in one line, the first in this list tells most.
enum class Change {
  kLeads,
  kStands,
  kVote,
  kTerm,
  kTook,     // entries into its log
  kDropped,  // entries from its log
  kApplied,
  kCommit,
  kSnapshot,
  kPower,  // 1: boots, 0: loses power
  kPause,
  kOperation,
  kReturned,
  kAdopted,
  kRole,  // of a protocol that uses the library
  kRace,
  kNone,
};
inline constexpr const char* kChangeNames[] = {
    "leads",    "stands", "vote",  "term",      "took",     "dropped", "applied", "commit",
    "snapshot", "power",  "pause", "operation", "returned", "adopted", "role",    "race"};

class Recording {
 public:
  static constexpr int64_t kNoLine = -1;

  struct Line {
    int machine = -1;
    int64_t at_ns = 0;
    bool is_of_test = false;  // or of a log that the test calls
    std::string text;         // only of those lines, and of outputs
    int64_t step = -1;        // the work that it belongs to
    uint64_t message = 0;     // 0: none
    uint32_t changes = 0;     // a bit for each Change
    Change most = Change::kNone;
    std::string sentence;  // tells this change
    bool fails = false;

    bool Has(Change change) const { return (changes >> static_cast<int>(change) & 1) != 0; }
  };
  struct Message {
    int from = 0;
    int to = 0;
    std::string method;
    int64_t sent = kNoLine;
    int64_t arrived = kNoLine;
    int64_t answered = kNoLine;
    int64_t replied = kNoLine;
    int64_t lost = kNoLine;
    std::string why;
    std::string kind = "other";  // or vote, append, snapshot
    int64_t term = 0;
    size_t entries = 0;
    int64_t reply_term = 0;
    bool yes = false;
    bool is_copy = false;
    std::string reply;    // its text, if the kind is other
    std::string carried;  // its entries: "entry 2 of term 1"
  };
  // The work of a machine at one moment.
  struct Step {
    int machine = -1;
    bool changed = false;
  };
  struct Operation {
    int machine = -1;
    int64_t began = kNoLine;
    int64_t returned = kNoLine;
    bool is_accused = false;  // belongs to the witness of an illegal history
  };

  void AddLine(int64_t at_ns, int machine, std::string_view topic, std::string_view text);
  void AddClient(int machine, int64_t number);
  // The following lines of the machine are its work, up to its next input.
  void BeginStep(int machine);
  // The machine's next line tells an output that it has made at this time of its own clock.
  void BeginOutput(int machine, int64_t at_ns) { next_output_ = {machine, at_ns}; }
  // The last line changed this. `sentence` continues the machine's name: "leads term 2".
  void Changed(int machine, Change change, const std::string& sentence, int64_t number = 0,
               int64_t term = 0);

  // The last line is about this message.
  void Sent(uint64_t id, int from, int to, const std::string& method, const std::string& place,
            size_t length);
  void Copied(uint64_t id, uint64_t of);
  void Arrived(uint64_t id);
  void Answered(uint64_t id, const std::string& reply);
  void Replied(uint64_t id);
  void Lost(uint64_t id, const char* why);
  // Its meaning for Raft. `carried` describes its entries, for the story.
  void Request(uint64_t id, const char* kind, int64_t term,
               const std::vector<int64_t>& terms_of_entries = {}, std::string carried = "");
  void Reply(uint64_t id, int64_t term, bool yes);

  void Began(int machine, const std::string& operation, int64_t number);
  void Returned(int machine, const std::string& operation, const std::string& result);
  // Follows Began or Returned. An empty value leaves the earlier one.
  void Operands(int machine, const std::string& key, const std::string& value);
  // The story must tell this operation.
  void Suspect(int64_t number);
  // No legal order explains these operations.
  void Accuse(int64_t culprit, const std::vector<size_t>& witness);

  // The number of this text, for rows that name it.
  int64_t Text(const std::string& text);
  // Any other row.
  template <class... Values>
  void Add(std::string_view kind, const Values&... values) {
    rows_ += rows_.empty() ? "[" : ",\n[";
    Put(kind);
    ((rows_ += ',', Put(values)), ...);
    rows_ += ']';
  }

  // The number of the last line, from 0 on.
  int64_t last_line() const { return std::ssize(lines_) - 1; }
  const std::vector<Line>& lines() const { return lines_; }
  const Line& line(int64_t number) const { return lines_[static_cast<size_t>(number)]; }
  const Message& message(uint64_t id) const { return messages_.at(id); }
  bool HasMessage(uint64_t id) const { return messages_.contains(id); }
  // REQUIRES: the line is about a message.
  const Message& MessageAt(int64_t number) const { return message(line(number).message); }
  std::vector<int64_t> OutputsAt(int machine, int64_t at_ns) const;
  const std::vector<Operation>& operations() const { return operations_; }
  // "n2", or "client 0".
  std::string NameOf(int machine) const;
  // The last line that changed this for the machine, or kNoLine.
  int64_t LastChange(int machine, Change change) const;
  // True if the line changed something, or if its message led to a change.
  bool IsHot(int64_t line) const;

  // All rows as one JSON list, an empty line, and all texts as another list. Ends the recording.
  std::string Take() { return "[" + std::move(rows_) + "]\n\n[" + std::move(text_list_) + "]"; }

 private:
  // The message has moved at the last line. Null if it is unknown.
  Message* Moved(uint64_t id, int64_t Message::*part);
  // The last line is an input of this machine's next step.
  void Enters(int machine);
  bool ChangedAt(int64_t line) const;

  void Put(std::string_view text);
  void Put(const std::string& text) { Put(std::string_view(text)); }
  void Put(const char* text) { Put(std::string_view(text)); }
  void Put(bool value) { rows_ += value ? "true" : "false"; }
  template <class Number>
  requires std::is_integral_v<Number>
  void Put(Number value) { rows_ += std::to_string(value); }
  template <class... Parts>
  void Put(const std::tuple<Parts...>& tuple) {
    rows_ += '[';
    std::apply(
        [this](const auto& first, const auto&... others) {
          Put(first);
          ((rows_ += ',', Put(others)), ...);
        },
        tuple);
    rows_ += ']';
  }
  template <class Value>
  void Put(const std::vector<Value>& list) {
    rows_ += '[';
    for (size_t i = 0; i < list.size(); ++i) {
      if (i > 0) rows_ += ',';
      Put(list[i]);
    }
    rows_ += ']';
  }

  std::string rows_;
  std::string text_list_;
  std::unordered_map<std::string, int64_t> texts_;  // their numbers; never iterated
  std::vector<Line> lines_;
  std::unordered_map<uint64_t, Message> messages_;  // never iterated
  std::vector<Step> steps_;
  std::unordered_map<int64_t, int64_t> next_;       // the step that handles an input, by its line
  std::map<int, int64_t> working_;                  // the last step of each machine
  std::map<int, std::vector<int64_t>> waiting_;     // inputs for each machine's next step
  std::map<std::pair<int, Change>, int64_t> last_;  // the last line with this change of a machine
  std::map<int, int64_t> clients_;                  // number of the client on a machine
  std::map<std::pair<int, int64_t>, std::vector<int64_t>> outputs_;  // lines, by machine and time
  std::optional<std::pair<int, int64_t>> next_output_;
  std::vector<Operation> operations_;
  std::map<int64_t, size_t> numbered_;  // in operations_, by number in the history
};

}  // namespace viewer

#endif  // RAFTLAB_REPORT_VIEWER_RECORDING_H_
