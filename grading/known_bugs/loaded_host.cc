// Part of Raftlab, under the MIT License (see LICENSE).
//
// Runs the servers in the run's own process, like local_host.cc, but loads them from a shared
// object at the program's start. So one test program can test many Rafts (`./lab mutants`).

#include <algorithm>
#include <dlfcn.h>

#include "absl/strings/str_cat.h"
#include "sim/isolation/node_process.h"
#include "sim/system_random.h"
#include "sim/world/symbolize.h"
#include "tests/harness/host.h"

namespace tests {
namespace {

using ProgramFunction = void(const sim::BootImage&);

ProgramFunction* g_program = nullptr;

}  // namespace

std::unique_ptr<sim::Host> MakeHost(sim::World& world) {
  return std::make_unique<sim::LocalHost>(world.host_options(), g_program);
}

std::string PrepareHosts(std::vector<std::string>* arguments) {
  const auto flag = std::find(arguments->begin(), arguments->end(), "--server");
  if (flag == arguments->end() || flag + 1 == arguments->end()) {
    return "the servers are missing: pass their shared object with --server";
  }
  sim::BeginLoading({});
  void* const library = dlopen((flag + 1)->c_str(), RTLD_NOW | RTLD_LOCAL);
  sim::EndLoading();
  void* const program = library != nullptr ? dlsym(library, sim::kProgramName) : nullptr;
  if (program == nullptr) return absl::StrCat("the servers cannot be loaded: ", dlerror());
  g_program = reinterpret_cast<ProgramFunction*>(program);
  sim::SetSymbolSource({.modules = {*(flag + 1)}, .ask = {}});
  arguments->erase(flag, flag + 2);
  return "";
}

void ReleaseHosts() {}

std::string HostFlag() { return ""; }

}  // namespace tests
