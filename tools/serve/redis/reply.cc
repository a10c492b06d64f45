// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/redis/reply.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace serve {
namespace {

// A line break inside the text would begin a reply that nobody has asked for.
std::string ReplyLine(char type, std::string text) {
  std::ranges::replace(text, '\r', ' ');
  std::ranges::replace(text, '\n', ' ');
  return type + text + "\r\n";
}

}  // namespace

std::string SimpleReply(std::string_view line) { return ReplyLine('+', std::string(line)); }

std::string ErrorReply(std::string_view sentence, std::string_view code) {
  return ReplyLine('-', absl::StrCat(std::string(code), " ", std::string(sentence)));
}

std::string NotANumberReply() { return ErrorReply("value is not an integer or out of range"); }

std::string NumberReply(int64_t number) { return absl::StrCat(":", number, "\r\n"); }

std::string TextReply(std::string_view bytes) {
  return absl::StrCat("$", bytes.size(), "\r\n", absl::string_view(bytes.data(), bytes.size()),
                      "\r\n");
}

std::string NothingReply(int protocol) { return protocol == 2 ? "$-1\r\n" : "_\r\n"; }

std::string ListReply(const std::vector<std::string>& replies) {
  return absl::StrCat("*", replies.size(), "\r\n", absl::StrJoin(replies, ""));
}

std::string MapReply(int protocol, const std::vector<std::string>& replies) {
  if (protocol == 2) return ListReply(replies);
  return absl::StrCat("%", replies.size() / 2, "\r\n", absl::StrJoin(replies, ""));
}

}  // namespace serve
