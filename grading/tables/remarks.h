// Part of Raftlab, under the MIT License (see LICENSE).
//
// Sentences for the staff about input that was not used, or that was read in a doubtful way. Students
// never see them. The class page lists all of them, and a command prints only those that need action.

#ifndef RAFTLAB_GRADING_TABLES_REMARKS_H_
#define RAFTLAB_GRADING_TABLES_REMARKS_H_

#include <compare>
#include <string>
#include <utility>
#include <vector>

namespace grading {

struct Remark {
  enum class Printing {
    kUntilFixed,
    kOnce,   // it may be intended, so only the first command that stores it prints it
    kNever,  // nobody has to act on it
  };

  // Implicit, because most remarks are plain sentences about a whole table.
  // NOLINTNEXTLINE(google-explicit-constructor)
  Remark(std::string sentence, std::vector<std::string> about = {},
         Printing when = Printing::kUntilFixed)
      : text(std::move(sentence)), stages(std::move(about)), printing(when) {}

  auto operator<=>(const Remark&) const = default;

  std::string text;
  std::vector<std::string> stages;  // that it concerns; empty for the whole semester
  Printing printing;
};
using Remarks = std::vector<Remark>;

Remark PrintedOnce(Remark remark);
Remark NeverPrinted(Remark remark);

// Each text once, in their order.
std::vector<std::string> TextsOf(const Remarks& remarks);

}  // namespace grading

#endif  // RAFTLAB_GRADING_TABLES_REMARKS_H_
