// Part of Raftlab, under the MIT License (see LICENSE).
//
// Replies in Redis's protocol, RESP. `protocol` is its version: 2 or 3.

#ifndef RAFTLAB_SERVE_REDIS_REPLY_H_
#define RAFTLAB_SERVE_REDIS_REPLY_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace serve {

std::string SimpleReply(std::string_view line);  // "OK"
// An error promises that the command has changed nothing. The sentence may contain any byte.
std::string ErrorReply(std::string_view sentence, std::string_view code = "ERR");
std::string NotANumberReply();
std::string NumberReply(int64_t number);
std::string TextReply(std::string_view bytes);
std::string NothingReply(int protocol);
std::string ListReply(const std::vector<std::string>& replies);
// The replies are a key, its value, the next key, and so on.
std::string MapReply(int protocol, const std::vector<std::string>& replies);

}  // namespace serve

#endif  // RAFTLAB_SERVE_REDIS_REPLY_H_
