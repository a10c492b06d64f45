// Part of Raftlab, under the MIT License (see LICENSE).
//
// Chooses fields and changes by the names of --var. A name matches any part of a path, in any case.

#ifndef RAFTLAB_SIM_VARIABLES_NAME_FILTER_H_
#define RAFTLAB_SIM_VARIABLES_NAME_FILTER_H_

#include <map>
#include <string>
#include <vector>

#include "sim/variables/type.h"

namespace sim::variables {

class NameFilter {
 public:
  explicit NameFilter(const std::vector<std::string>& names);

  // Without names, all paths match. A value also matches if one of its parts would: a new `followers_`
  // changes each `followers_[].next_index`, and `followers_[2]`.
  bool Matches(const std::string& path, const Type& type);
  // A name that nothing has matched so far, or "".
  std::string UnknownName() const;

 private:
  struct Name {
    std::string typed;
    std::string lower_case;
    bool has_matched = false;
  };

  std::vector<Name> names_;
  std::map<const Type*, std::vector<std::string>> inner_paths_;  // such as "[].next_index"
};

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLES_NAME_FILTER_H_
