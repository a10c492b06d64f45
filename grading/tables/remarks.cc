// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/tables/remarks.h"

#include <set>

namespace grading {

Remark PrintedOnce(Remark remark) {
  remark.printing = Remark::Printing::kOnce;
  return remark;
}

Remark NeverPrinted(Remark remark) {
  remark.printing = Remark::Printing::kNever;
  return remark;
}

std::vector<std::string> TextsOf(const Remarks& remarks) {
  std::vector<std::string> texts;
  std::set<std::string> seen;
  for (const Remark& remark : remarks) {
    if (seen.insert(remark.text).second) texts.push_back(remark.text);
  }
  return texts;
}

}  // namespace grading
