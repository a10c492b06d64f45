// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/node/machines.h"

#include <csignal>
#include <cstdio>
#include <dlfcn.h>
#include <fcntl.h>
#include <iterator>
#include <malloc.h>
#include <sys/prctl.h>
#include <unistd.h>
#include <utility>

#include "absl/strings/str_cat.h"
#include "labgob/labgob.h"
#include "labgob/spare_buffer.h"
#include "serve/node/orders.h"
#include "serve/node/outlet.h"
#include "sim/check.h"
#include "sim/clock.h"
#include "sim/failure.h"
#include "sim/isolation/node_process.h"
#include "sim/isolation/old_systems.h"
#include "sim/machine.h"
#include "sim/memory.h"
#include "sim/saves.h"
#include "sim/world/call_sites.h"
#include "sim/world/signals.h"
#include "sim/world/symbolize.h"

namespace serve {
namespace {

constexpr int kOrdersIn = 3;
constexpr int kReportsOut = 4;

bool g_waits_for_server = false;

struct HostedMachine {
  sim::Machine machine;
  Outlet outlet;
};

// Closes all other files, so that no port and no lock outlives the server.
void KeepOnly(int orders, int reports) {
  const int in = fcntl(orders, F_DUPFD, kReportsOut + 1);
  const int out = fcntl(reports, F_DUPFD, kReportsOut + 1);
  dup2(in, kOrdersIn);
  dup2(out, kReportsOut);
  sim::CloseFrom(kReportsOut + 1);
}

// Each save is a large block with a short life. A pattern in it, or fresh pages for it, would cost
// more than all other work.
void TuneHeap() {
  sim::GuardMemory();
  mallopt(M_PERTURB, 0);
  mallopt(M_MMAP_THRESHOLD, 32 << 20);
  mallopt(M_TRIM_THRESHOLD, 128 << 20);
  labgob::SetLargestSpareBuffer(64 << 20);
}

[[noreturn]] void ReportFailure(const sim::Failure& failure) {
  sim::SetFailureHandler([](const sim::Failure&) { _exit(1); });
  std::fflush(stdout);
  WriteToPipe(
      kReportsOut,
      labgob::Encode(Report{.failure = sim::WithResolvedCallSites(failure.WholeMessage())}));
  _exit(1);
}

sim::Machine::Program Load(const std::string& library) {
  sim::SetSymbolSource({.modules = {library}, .ask = {}});
  void* handle = dlopen(library.c_str(), RTLD_NOW | RTLD_LOCAL);
  void* program = handle != nullptr ? dlsym(handle, sim::kProgramName) : nullptr;
  if (program == nullptr) {
    const char* why = dlerror();
    ReportFailure({.message = absl::StrCat("the program cannot be loaded: ",
                                           why != nullptr ? why : "it is empty")});
  }
  return reinterpret_cast<void (*)(const sim::BootImage&)>(program);
}

std::unique_ptr<HostedMachine> Boot(const sim::Machine::Program& program, Order order) {
  const sim::Choices schedule(sim::StreamSeed{.words = {order.seeds[0], order.seeds[1]}});
  const sim::Choices random(sim::StreamSeed{.words = {order.seeds[2], order.seeds[3]}});
  std::unique_ptr<HostedMachine> hosted(new HostedMachine{
      {order.image->node, sim::Strategy(sim::StrategyKind::kFifo, schedule), random},
      {order.image->state, order.image->snapshot}});
  hosted->machine.Boot(program, *std::move(order.image));
  return hosted;
}

// Replies come first, in a step of their own. Then the answers that they allow do not wait for the
// saves of new requests.
sim::StepResult Step(HostedMachine* hosted, Order order) {
  sim::SetWorldTime(order.now);
  hosted->outlet.BeforeStep(&order.inputs);
  std::vector<sim::Input> replies;
  std::vector<sim::Input> requests;
  for (sim::Input& input : order.inputs) {
    (input.kind == sim::Input::Kind::kRequest ? requests : replies).push_back(std::move(input));
  }
  std::vector<sim::Output> first;
  if (!replies.empty()) first = hosted->machine.Step(order.now, std::move(replies)).outputs;
  sim::StepResult result = hosted->machine.Step(order.now, std::move(requests));
  result.outputs.insert(result.outputs.begin(), std::make_move_iterator(first.begin()),
                        std::make_move_iterator(first.end()));
  for (sim::Output& output : result.outputs) {
    if (output.kind == sim::Output::Kind::kWarning) sim::ResolveCallSites({&output.bytes});
  }
  sim::CompleteDeferredSave(&result.outputs);
  hosted->outlet.AfterStep(&result);
  return result;
}

std::vector<Order> AwaitOrders() {
  g_waits_for_server = true;
  const std::optional<std::string> bytes = ReadFromPipe(kOrdersIn);
  if (!bytes) _exit(0);
  g_waits_for_server = false;
  auto orders = labgob::Decode<std::vector<Order>>(*bytes);
  SIM_CHECK(orders.ok(), "the server's orders cannot be read");
  return *std::move(orders);
}

}  // namespace

void RunMachines(const std::string& library, int orders, int reports) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  signal(SIGINT, SIG_IGN);  // its parent decides when it ends
  KeepOnly(orders, reports);
  TuneHeap();
  sim::KeepOnlyLastSaves();
  sim::InstallSignalHandlers();
  sim::SetNodeProcess(&g_waits_for_server);
  sim::SetFailureHandler(ReportFailure);
  sim::EnterWorld();
  const sim::Machine::Program program = Load(library);
  std::vector<std::unique_ptr<HostedMachine>> machines;
  while (true) {
    Report report;
    for (Order& order : AwaitOrders()) {
      if (order.kind == Order::Kind::kBoot) {
        machines.push_back(Boot(program, std::move(order)));
      } else if (HostedMachine* hosted = machines[order.machine].get();
                 order.kind == Order::Kind::kEnd) {
        hosted->machine.PowerOff();
      } else {
        report.steps.push_back(Step(hosted, std::move(order)));
      }
    }
    std::fflush(stdout);
    g_waits_for_server = true;
    if (!WriteToPipe(kReportsOut, labgob::Encode(report))) _exit(0);
  }
}

}  // namespace serve
