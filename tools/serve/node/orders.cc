// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/node/orders.h"

#include <cerrno>
#include <poll.h>
#include <sys/uio.h>
#include <unistd.h>

namespace serve {
namespace {

bool ReadAll(int pipe, void* into, size_t bytes) {
  for (size_t done = 0; done < bytes;) {
    const ssize_t got = read(pipe, static_cast<char*>(into) + done, bytes - done);
    if (got < 0 &&
        (errno == EINTR || errno == EAGAIN)) {  // an event loop makes a pipe non-blocking
      pollfd readable = {.fd = pipe, .events = POLLIN};
      poll(&readable, 1, -1);
      continue;
    }
    if (got <= 0) return false;
    done += static_cast<size_t>(got);
  }
  return true;
}

}  // namespace

bool WriteToPipe(int pipe, const std::string& bytes) {
  uint64_t size = bytes.size();
  iovec parts[] = {{&size, sizeof(size)}, {const_cast<char*>(bytes.data()), bytes.size()}};
  while (parts[0].iov_len + parts[1].iov_len > 0) {
    const ssize_t sent = writev(pipe, parts, 2);
    if (sent < 0 && errno == EINTR) continue;
    if (sent <= 0) return false;
    auto left = static_cast<size_t>(sent);
    for (iovec& part : parts) {
      const size_t taken = std::min(left, part.iov_len);
      part = {static_cast<char*>(part.iov_base) + taken, part.iov_len - taken};
      left -= taken;
    }
  }
  return true;
}

std::optional<std::string> ReadFromPipe(int pipe) {
  uint64_t size = 0;
  if (!ReadAll(pipe, &size, sizeof(size))) return std::nullopt;
  std::string bytes(size, '\0');
  if (!ReadAll(pipe, bytes.data(), bytes.size())) return std::nullopt;
  return bytes;
}

}  // namespace serve
