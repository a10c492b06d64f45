// Part of Raftlab, under the MIT License (see LICENSE).

#include "wordcount/link.h"

#include <array>
#include <cerrno>
#include <cstring>
#include <sys/socket.h>
#include <unistd.h>
#include <utility>

#include "labgob/labgob.h"
#include "sim/check.h"

namespace wordcount {

Link::~Link() { close(socket_); }

pollfd Link::Interest() const {
  return {.fd = is_open_ ? socket_ : -1,
          .events = static_cast<short>(unsent_.empty() ? POLLIN : POLLIN | POLLOUT)};
}

void Link::Send(const Letter& letter) {
  const std::string bytes = labgob::Encode(letter);
  const size_t size = bytes.size();
  unsent_.append(reinterpret_cast<const char*>(&size), sizeof size).append(bytes);
  Flush();
}

void Link::Flush() {
  if (unsent_.empty()) return;
  const ssize_t sent = send(socket_, unsent_.data(), unsent_.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  if (sent > 0) unsent_.erase(0, static_cast<size_t>(sent));
}

std::vector<Letter> Link::Exchange() {
  Flush();
  std::array<char, 1 << 12> buffer{};
  ssize_t count = 0;
  while ((count = recv(socket_, buffer.data(), buffer.size(), MSG_DONTWAIT)) > 0) {
    received_.append(buffer.data(), static_cast<size_t>(count));
  }
  if (count == 0 || (errno != EAGAIN && errno != EINTR)) is_open_ = false;

  std::vector<Letter> letters;
  size_t size = 0;
  while (received_.size() >= sizeof size) {
    std::memcpy(&size, received_.data(), sizeof size);
    if (received_.size() - sizeof size < size) break;
    auto letter = labgob::Decode<Letter>(std::string_view(received_).substr(sizeof size, size));
    SIM_CHECK(letter.ok(), "a message between two processes cannot be read");
    letters.push_back(*std::move(letter));
    received_.erase(0, sizeof size + size);
  }
  return letters;
}

}  // namespace wordcount
