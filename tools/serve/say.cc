// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/say.h"

#include <cstdio>

#include "command_line/typed_name.h"

namespace serve {
namespace {

std::string& Speaker() {
  static auto* name = new std::string("lab");
  return *name;
}

}  // namespace

void SetSpeaker(const std::string& name) { Speaker() = name; }
void Say(const std::string& line) {
  std::fprintf(stderr, "%s: %s\n", Speaker().c_str(), command_line::WithTypedName(line).c_str());
}

}  // namespace serve
