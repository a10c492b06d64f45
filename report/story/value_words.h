// Part of Raftlab, under the MIT License (see LICENSE).
//
// Writes changed values and the fields of messages as a person would, within a given width.

#ifndef RAFTLAB_REPORT_STORY_VALUE_WORDS_H_
#define RAFTLAB_REPORT_STORY_VALUE_WORDS_H_

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/variable_events.h"
#include "sim/world/evidence.h"

namespace sim::variables {

// `next_index_ = [0, 0, 0]`, or `term: 3 -> 4`. Both details have the same path, and a loop may have
// written it in between. `old_bytes` is the whole string before the first one, if that is known.
std::string ChangeWords(const Detail& first, const Detail& last, std::string_view old_bytes = {});

// The value of a field after this write. Of a container, that is only its size: "3 items".
std::string ValueAfter(const Write& write);

// Drops the outer structs of a long path: `config_.number` for `server.state_.config_.number`.
std::string_view ShortPath(std::string_view path);

// Long random numbers, such as a client's id, with the name of the machine that has chosen each.
using Aliases = std::map<std::string, std::string>;
Aliases FindAliases(const Stream& stream, const Evidence& names);

// `lead: term=1 entries=[2 items]`, in as many rows as it needs. Any number or flag may be the deciding
// one, so only long strings and containers shrink. `lead` may be empty.
std::vector<std::string> FieldRows(const std::string& lead, std::string_view bytes, size_t width,
                                   const Aliases& aliases = {});

// "a, b, 3 more". The first `whole` texts, up to three, get further rows if they need them.
// REQUIRES: there is a text.
std::vector<std::string> JoinedRows(const std::vector<std::string>& texts, size_t width,
                                    size_t whole);

}  // namespace sim::variables

#endif  // RAFTLAB_REPORT_STORY_VALUE_WORDS_H_
