// Part of Raftlab, under the MIT License (see LICENSE).
//
// The section of the class page that lists the entries of the log.

#ifndef RAFTLAB_GRADING_GRADEBOOK_STORE_LOG_HTML_H_
#define RAFTLAB_GRADING_GRADEBOOK_STORE_LOG_HTML_H_

#include <string>

#include "grading/gradebook/store/grading_log.h"

namespace grading {

// Empty for an empty log.
std::string LogHtml(const GradingLog& log, const std::string& out_dir);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_STORE_LOG_HTML_H_
