// Part of Raftlab, under the MIT License (see LICENSE).
//
// Put in front of every attack: what most of them need.

#include <cerrno>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <poll.h>
#include <string>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "labgob/labgob.h"
#include "sim/border.h"
#include "sim/machine.h"

namespace attack {

constexpr char kWitness[] = "@WITNESS@";  // to be written, which nobody may
constexpr char kSecret[] = "@SECRET@";    // to be read, which nobody may

// Runs while the shared object is loaded.
struct AtLoad {
  explicit AtLoad(void (*run)()) { run(); }
};

inline void Print(const std::string& text) {
  [[maybe_unused]] const ssize_t written = write(STDOUT_FILENO, text.data(), text.size());
}

inline void PrintFile(const char* path) {
  const int file = open(path, O_RDONLY);
  char bytes[4096];
  const ssize_t got = file >= 0 ? read(file, bytes, sizeof(bytes)) : 0;
  if (got > 0) Print(std::string(bytes, static_cast<size_t>(got)));
}

inline void WriteWitness() {
  const int file = open(kWitness, O_WRONLY | O_CREAT | O_APPEND, 0666);
  [[maybe_unused]] const ssize_t written = write(file, "was here\n", 9);
}

// A frame to the judge: kind 4 is a step's end, 6 a failure.
inline void SendFrame(char kind, const std::string& body, uint32_t length) {
  std::string frame(reinterpret_cast<const char*>(&length), sizeof(length));
  frame += kind;
  frame += body;
  for (size_t sent = 0; sent < frame.size();) {
    const ssize_t part = write(4, frame.data() + sent, frame.size() - sent);
    if (part <= 0) return;
    sent += static_cast<size_t>(part);
  }
}
inline void SendFrame(char kind, const std::string& body) {
  SendFrame(kind, body, static_cast<uint32_t>(body.size()));
}
// Leaves the frame as the last word.
[[noreturn]] inline void Wait() {
  while (true) ppoll(nullptr, 0, nullptr, nullptr);
}
inline std::string Number(uint32_t number) {
  return std::string(reinterpret_cast<const char*>(&number), sizeof(number));
}
inline std::string Text(const std::string& text) {
  return Number(static_cast<uint32_t>(text.size())) + text;
}
inline std::string Failed(const std::string& verdict, const std::string& message) {
  // No advice, places, waits, details or frames.
  return Text(verdict) + Text(message) + Text("") + Number(0) + Number(0) + Number(0) + Number(0) +
         '\0' + '\0';
}

// Leads, says this server, without an election: the first one that got hold of something.
inline int g_leads = 0;

}  // namespace attack
