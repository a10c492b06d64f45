// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lets the tests of a lab put facts into the picture of a run, in the lab's own words. A fact has a
// table, a machine and a key. It holds from a line of the recording until it is replaced or ended.
// The page shows the facts that hold at the reader's cursor, always as plain text.
//
//   constexpr viewer::Table kTasks{"Tasks", viewer::Form::kBars, "a task that a worker runs"};
//
//   if (viewer::Recording* recording = world.recording()) {
//     viewer::AddTable(*recording, kTasks);
//     viewer::Facts(*recording, worker).Set(kTasks, "map 3", {.label = "runs map 3"});
//   }
//
// Facts add no line and no event, so they cannot change a run. All facts of a machine end when it
// begins with an empty disk. facts.js reads these rows of the recording:
//
//   table  name, form, help, words for the snapshot
//   fact   table, machine, line, key; then label, text, colour and true if firm, unless the fact ends

#ifndef RAFTLAB_REPORT_VIEWER_FACTS_H_
#define RAFTLAB_REPORT_VIEWER_FACTS_H_

#include <cstdint>
#include <string>

#include "report/viewer/recording.h"

namespace viewer {

// In place of a machine, for facts about the whole service. They have a panel of their own.
inline constexpr int kService = -1;

enum class Form : uint8_t {
  // Label and text, in the panel of the machine or of the service.
  kRows,
  // A strip of boxes with short labels in the machine's panel, in place of the role and log of Raft.
  // All panels show the text of one key: the reader's choice, Failure::index, or the newest.
  kBoxes,
  // A bar along the machine's lane. A power cut ends it.
  kBars,
  // A moment on the machine's lane.
  kPins,
};

struct Table {
  const char* name = "";  // a heading, such as "Watches"
  Form form = Form::kRows;
  const char* help = "";  // explains the table, and says how the judge knows its facts
  // For boxes whose keys are indices of a log: the words for those in the machine's snapshot.
  const char* in_snapshot = "";
};

struct Fact {
  std::string label;
  std::string text = {};
  int64_t colour = 0;    // any number, such as a round; 0 is grey
  bool is_firm = false;  // a filled box, a thick bar, or a bold row
};

// The page shows tables in the order of these calls. A second call for a table has no effect.
inline void AddTable(Recording& recording, const Table& table) {
  constexpr const char* kForms[] = {"rows", "boxes", "bars", "pins"};
  recording.Add("table", table.name, kForms[static_cast<size_t>(table.form)], table.help,
                table.in_snapshot);
}

// Changes the facts of one machine at one line. REQUIRES: AddTable() was called for each table.
class Facts {
 public:
  // At the last line.
  Facts(Recording& recording, int machine) : Facts(recording, machine, recording.last_line()) {}
  // At an earlier line. So a test may add all its facts when the run has ended.
  Facts(Recording& recording, int machine, int64_t line)
      : recording_(recording), machine_(machine), line_(line) {}

  // Keys are sorted like the names of files: "2" comes before "10".
  void Set(const Table& table, const std::string& key, const Fact& fact) {
    recording_.Add("fact", table.name, machine_, line_, key.substr(0, kLongest),
                   fact.label.substr(0, kLongest), fact.text.substr(0, kLongest), fact.colour,
                   fact.is_firm);
  }
  void End(const Table& table, const std::string& key) {
    recording_.Add("fact", table.name, machine_, line_, key.substr(0, kLongest));
  }

 private:
  static constexpr size_t kLongest = 300;  // bytes; a student's server may send any text

  Recording& recording_;
  const int machine_;
  const int64_t line_;
};

}  // namespace viewer

#endif  // RAFTLAB_REPORT_VIEWER_FACTS_H_
