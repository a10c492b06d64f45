// Part of Raftlab, under the MIT License (see LICENSE).

#include "wordcount/machine_process.h"

#include <algorithm>
#include <chrono>
#include <dlfcn.h>
#include <map>
#include <random>
#include <unistd.h>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "mapreduce/host.h"
#include "mapreduce/program.h"
#include "sim/clock.h"
#include "sim/failure.h"
#include "sim/isolation/node_process.h"
#include "sim/machine.h"
#include "sim/world/call_sites.h"
#include "sim/world/symbolize.h"
#include "wordcount/link.h"
#include "wordcount/words.h"

namespace wordcount {
namespace {

using mapreduce::Action;
using sim::Input;
using sim::Nanos;
using sim::Output;

// A machine takes a fiber that waits too often in a second for an endless loop. A reduce task with
// many keys does that, so each call of the host moves the machine's clock by this much more.
constexpr Nanos kCallCost = 20'000;

[[noreturn]] void Stop(sim::NodeId node, const std::string& why) {
  absl::FPrintF(stderr, "wordcount: %s has failed: %s\n", NameOf(node), why);
  _exit(1);
}

sim::Choices RealChance() {
  std::random_device device;
  const auto word = [&device] { return uint64_t{device()} << 32 | device(); };
  return sim::Choices(sim::StreamSeed{.words = {word(), word()}});
}

// Moves a result into a field of the answer.
template <class T>
absl::Status Keep(absl::StatusOr<T> result, T* field) {
  if (!result.ok()) return result.status();
  *field = *std::move(result);
  return absl::OkStatus();
}

absl::Status Execute(const Folder& folder, const mapreduce::Request& request,
                     mapreduce::Answer* answer) {
  std::optional<std::string> text;
  absl::Status status;
  switch (request.action) {
    case Action::kRead:
      status = Keep(folder.Read(request.name), &text);
      answer->is_found = text.has_value();
      answer->text = std::move(text).value_or("");
      break;
    case Action::kList:
      return Keep(folder.List(request.name), &answer->names);
    case Action::kCreate:
      return folder.Write(request.name, "");
    case Action::kAppend:
    case Action::kExtend:
      return folder.Append(request.name, request.text);
    case Action::kRename:
      return Keep(folder.Rename(request.name, request.text), &answer->is_found);
    case Action::kRemove:
      return Keep(folder.Remove(request.name), &answer->is_found);
    case Action::kMap:
      answer->pairs = MapWords(request.text);
      break;
    case Action::kReduce:
      answer->text = ReduceCounts(request.values);
      break;
    case Action::kReturn:
      break;
  }
  return status;
}

class RealMachine {
 public:
  RealMachine(const MachineSetup& setup, const Folder& folder, int socket)
      : setup_(setup),
        folder_(folder),
        link_(socket),
        machine_(setup.image.node, sim::Strategy(sim::StrategyKind::kFifo, RealChance()),
                 RealChance()) {}

  void Run(const sim::Machine::Program& program) {
    machine_.Boot(program, setup_.image);
    while (link_.is_open()) {
      const Nanos next_timer = Step();
      WaitUntil(std::min(next_timer, inbox_.empty() ? sim::kNever : inbox_.begin()->first));
      for (Letter& letter : link_.Exchange()) {
        const Input::Kind kind = letter.kind == Letter::Kind::kRequest ? Input::Kind::kRequest
                                 : letter.kind == Letter::Kind::kReply ? Input::Kind::kReply
                                                                       : Input::Kind::kLost;
        inbox_.emplace(Now(), Input{kind, letter.id, letter.method, std::move(letter.bytes)});
      }
    }
  }

 private:
  Nanos Now() const {
    return lead_ + std::chrono::nanoseconds(std::chrono::steady_clock::now() - booted_).count();
  }

  // Returns the time of the next step, unless an input arrives earlier.
  Nanos Step() {
    const Nanos now = Now();
    std::vector<Input> inputs;
    while (!inbox_.empty() && inbox_.begin()->first <= now) {
      inputs.push_back(std::move(inbox_.extract(inbox_.begin()).mapped()));
    }
    // Inside the world, the clocks of the C library show the machine's time.
    sim::EnterWorld();
    sim::SetWorldTime(now);
    sim::StepResult result = machine_.Step(now, std::move(inputs));
    sim::LeaveWorld();
    for (Output& output : result.outputs) Handle(std::move(output));
    return result.next_timer;
  }

  void WaitUntil(Nanos when) {
    constexpr Nanos kMillisecond = 1'000'000;
    const Nanos left = std::min(when - Now(), 1000 * kMillisecond);
    pollfd interest = link_.Interest();
    if (left > 0) poll(&interest, 1, static_cast<int>((left + kMillisecond - 1) / kMillisecond));
  }

  void Handle(Output output) {
    if (output.kind == Output::Kind::kSend) {
      link_.Send(
          {Letter::Kind::kRequest, output.id, output.to, output.method, std::move(output.bytes)});
    } else if (output.kind == Output::Kind::kReply && output.id != 0) {
      link_.Send({.kind = Letter::Kind::kReply, .id = output.id, .bytes = std::move(output.bytes)});
    } else if (output.kind == Output::Kind::kEvent) {
      const auto request = labgob::Decode<mapreduce::Request>(output.bytes);
      if (!request.ok())
        Stop(machine_.id(), "it has sent an event that is not a request to its host");
      Answer(*request);
    }
  }

  void Answer(const mapreduce::Request& request) {
    if (request.action == Action::kReturn) return link_.Send({.kind = Letter::Kind::kReturned});
    mapreduce::Answer answer{.id = request.id};
    const absl::Status status = Execute(folder_, request, &answer);
    if (!status.ok()) Stop(machine_.id(), std::string(status.message()));
    const Nanos delay =
        request.action == Action::kMap ? absl::ToInt64Nanoseconds(setup_.map_delay) : 0;
    if (delay > 0) {
      absl::FPrintF(stderr, "wordcount: %s, process %d, maps %s\n", NameOf(machine_.id()), getpid(),
                    request.name);
    }
    lead_ += kCallCost;
    // The id 0 marks a request whose reply nobody needs.
    inbox_.emplace(Now() + delay, Input{Input::Kind::kRequest, 0, mapreduce::kAnswerMethod,
                                        labgob::Encode(answer)});
  }

  const MachineSetup& setup_;
  const Folder& folder_;
  Link link_;
  sim::Machine machine_;
  const std::chrono::steady_clock::time_point booted_ = std::chrono::steady_clock::now();
  Nanos lead_ = 0;                     // of the machine's clock
  std::multimap<Nanos, Input> inbox_;  // by the time of their delivery
};

}  // namespace

std::string NameOf(sim::NodeId node) {
  return node == mapreduce::kCoordinatorNode ? "the coordinator"
                                             : absl::StrCat("worker ", node - 1);
}

void RunMachine(const MachineSetup& setup, const Folder& folder, int socket) {
  const sim::NodeId node = setup.image.node;
  sim::SetFailureHandler([node](const sim::Failure& failure) {
    Stop(node, sim::WithResolvedCallSites(failure.WholeMessage()));
  });
  sim::SetSymbolSource({.modules = {setup.library}, .ask = {}});
  void* const library = dlopen(setup.library.c_str(), RTLD_NOW | RTLD_LOCAL);
  void* const program = library != nullptr ? dlsym(library, sim::kProgramName) : nullptr;
  if (program == nullptr) Stop(node, absl::StrCat("its program cannot be loaded: ", dlerror()));
  RealMachine machine(setup, folder, socket);
  machine.Run(reinterpret_cast<void (*)(const sim::BootImage&)>(program));
  _exit(0);
}

}  // namespace wordcount
