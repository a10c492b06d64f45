// Part of Raftlab, under the MIT License (see LICENSE).

#include "mapreduce/mail.h"

#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "labgob/labgob.h"
#include "sim/sim.h"

namespace mapreduce {
namespace {

constexpr char kNotes[] = "note/";

std::string AnswerName(const std::string& note_name) { return "answer/" + note_name; }

// The reader must not see a part of the letter.
void Post(Files* files, const std::string& name, const std::string& letter) {
  const std::string draft = "draft/" + name;
  files->Write(draft, letter);
  files->Rename(draft, name);
}

}  // namespace

Order AskByMail(Files* files, absl::Duration pause, const Note& note) {
  const std::string name = absl::StrCat(kNotes, sim::Random()());
  Post(files, name, labgob::Encode(note));
  while (true) {
    sim::SleepFor(pause);
    const std::optional<std::string> answer = files->Read(AnswerName(name));
    if (!answer.has_value()) continue;
    files->Remove(AnswerName(name));
    return labgob::Decode<Order>(*answer).value();
  }
}

void AnswerMail(Files* files, absl::Duration pause,
                const std::function<Order(const Note&)>& answer) {
  while (true) {
    for (const std::string& name : files->List(kNotes)) {
      const Note note = labgob::Decode<Note>(files->Read(name).value()).value();
      files->Remove(name);
      sim::Go("letter", [=] { Post(files, AnswerName(name), labgob::Encode(answer(note))); });
    }
    sim::SleepFor(pause);
  }
}

}  // namespace mapreduce
