// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/students/owners.h"

#include <algorithm>
#include <array>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "grading/tables/text.h"

namespace grading {
namespace {

struct OwnerKind {
  std::string_view word;
  std::string Student::*field;
};
constexpr std::array<OwnerKind, 7> kOwnerKinds = {{{"name", &Student::student},
                                                   {"id", &Student::id},
                                                   {"participant", &Student::id},
                                                   {"sid", &Student::sis_user_id},
                                                   {"login", &Student::sis_login_id},
                                                   {"email", &Student::email},
                                                   {"submission", &Student::submission}}};

}  // namespace

std::vector<std::string> OwnersOf(const std::vector<Student>& senders) {
  std::vector<std::string> owners;
  for (const Student& sender : senders) {
    const std::string participant = ParticipantNumber(sender.id);
    for (const auto& [word, field] : kOwnerKinds) {
      std::string value = word == "participant" ? participant : sender.*field;
      if (word == "id" && !participant.empty()) value.clear();
      if (value.empty() && (word != "name" || owners.empty())) continue;
      owners.push_back(absl::StrCat(std::string(word), " ", value));
    }
  }
  return owners;
}

std::vector<Student> SendersOf(const std::vector<std::string>& owners) {
  std::vector<Student> senders;
  const auto* last = kOwnerKinds.end();
  for (const std::string& owner : owners) {
    const std::pair<std::string, std::string> parts =
        absl::StrSplit(owner, absl::MaxSplits(' ', 1));
    const auto* kind = std::ranges::find(kOwnerKinds, parts.first, &OwnerKind::word);
    if (kind == kOwnerKinds.end()) continue;
    if (kind <= last) senders.emplace_back();
    senders.back().*kind->field =
        kind->word == "participant" ? ParticipantId(parts.second) : parts.second;
    last = kind;
  }
  return senders;
}

bool IsFromCanvas(const std::vector<std::string>& owners) {
  return std::ranges::any_of(owners, [](const std::string& it) { return it.starts_with("id "); });
}

std::string GradescopesName(const std::string& submission) {
  const size_t at = submission.rfind("_submission_");
  return at == submission.npos ? "" : submission.substr(at + 1);
}

std::string ParticipantNumber(const std::string& id) {
  constexpr size_t kShortestWord = 6;  // bytes; the letter of a student number "s1234" is shorter
  const size_t digits = id.find_last_not_of("0123456789") + 1;  // npos + 1 is 0
  const bool follows_word = digits == id.find_first_of("0123456789") &&
                            KeyOf(id.substr(0, digits)).size() >= kShortestWord;
  return follows_word ? id.substr(digits) : "";
}

std::string ParticipantId(const std::string& number) { return "Participant " + number; }

std::string TeamNameOf(const std::string& submission, const std::vector<Student>& senders) {
  if (senders.size() != 1 || ParticipantNumber(senders[0].id).empty()) return submission;
  // Both names may contain hyphens, so the group ends at the last one before the member's whole name.
  const std::vector<std::string> name = WordsIn(SafeName(senders[0].student));
  for (size_t end = submission.rfind('-'); end != submission.npos && end > 0;
       end = submission.rfind('-', end - 1)) {
    const std::vector<std::string> rest = WordsIn(submission.substr(end));
    const auto is_in_rest = [&](const std::string& it) { return std::ranges::count(rest, it) > 0; };
    if (std::ranges::all_of(name, is_in_rest)) return "group " + submission.substr(0, end);
  }
  return submission;
}

}  // namespace grading
