// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_REPORT_VIEWER_HEADLINE_H_
#define RAFTLAB_REPORT_VIEWER_HEADLINE_H_

#include <string>

#include <boost/describe.hpp>

namespace viewer {

// The first lines of a picture or a story about a failure.
struct Headline {
  std::string event;  // what happened
  // The broken rule (sim/rule.h). All three are empty if the failure names no rule.
  std::string rule_id;
  std::string rule;
  std::string source;
  std::string more;  // all other sentences of the message
};
BOOST_DESCRIBE_STRUCT(Headline, (), (event, rule_id, rule, source, more))

}  // namespace viewer

#endif  // RAFTLAB_REPORT_VIEWER_HEADLINE_H_
