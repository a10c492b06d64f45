// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/node/node.h"

#include <chrono>
#include <csignal>
#include <fcntl.h>
#include <map>
#include <random>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

#include "absl/status/status.h"
#include "labgob/labgob.h"
#include "serve/node/machines.h"
#include "serve/node/orders.h"
#include "sim/check.h"

namespace serve {
namespace {

constexpr int kPipeBytes = 1 << 20;
// A machine never frees its memory. So later clerks get a new process, and the old one ends with its
// last clerk.
constexpr size_t kMostClerksInProcess = 256;

std::vector<uint64_t> RandomSeeds() {
  std::random_device random;
  std::vector<uint64_t> seeds(4);
  for (uint64_t& seed : seeds) seed = uint64_t{random()} << 32 | random();
  return seeds;
}

}  // namespace

// Collects orders, and sends them when somebody needs a result.
class NodeProcess {
 public:
  explicit NodeProcess(const std::string& library) {
    int to[2];
    int from[2];
    SIM_CHECK(pipe2(to, O_CLOEXEC) == 0 && pipe2(from, O_CLOEXEC) == 0, "no more open files");
    fcntl(to[1], F_SETPIPE_SZ, kPipeBytes);
    fcntl(from[1], F_SETPIPE_SZ, kPipeBytes);
    process_ = fork();
    SIM_CHECK(process_ >= 0, "no more processes");
    if (process_ == 0) RunMachines(library, to[0], from[1]);
    close(to[0]);
    close(from[1]);
    to_ = to[1];
    from_ = from[0];
  }
  NodeProcess(const NodeProcess&) = delete;
  NodeProcess& operator=(const NodeProcess&) = delete;
  ~NodeProcess() {
    close(to_);
    close(from_);
    kill(process_, SIGKILL);
    waitpid(process_, nullptr, 0);
  }

  size_t boots() const { return boots_; }
  int reports() const { return from_; }

  size_t Boot(sim::BootImage image) {
    orders_.push_back(
        {.kind = Order::Kind::kBoot, .image = std::move(image), .seeds = RandomSeeds()});
    return boots_++;
  }

  void Step(size_t machine, sim::Nanos now, std::vector<sim::Input> inputs) {
    orders_.push_back({.machine = machine, .now = now, .inputs = std::move(inputs)});
  }

  void End(size_t machine) {
    results_.erase(machine);
    std::erase_if(orders_, [machine](const Order& order) {
      return order.kind == Order::Kind::kStep && order.machine == machine;
    });
    orders_.push_back({.kind = Order::Kind::kEnd, .machine = machine});
  }

  // If the process has failed, its report is still there.
  void SendOrders() {
    for (const Order& order : orders_) {
      if (order.kind == Order::Kind::kStep) stepping_.push_back(order.machine);
    }
    WriteToPipe(to_, labgob::Encode(std::exchange(orders_, {})));
  }

  absl::StatusOr<sim::StepResult> ResultOf(size_t machine) {
    if (status_.ok() && !results_.contains(machine)) {
      if (stepping_.empty()) SendOrders();
      status_ = ReadReport();
    }
    if (!status_.ok()) return status_;
    return std::move(results_.extract(machine).mapped());
  }

 private:
  absl::Status ReadReport() {
    auto report = labgob::Decode<Report>(ReadFromPipe(from_).value_or(""));
    if (!report.ok()) return absl::UnavailableError("its process has ended");
    if (report->failure) return absl::AbortedError(*report->failure);
    for (size_t i = 0; i < stepping_.size(); ++i)
      results_[stepping_[i]] = std::move(report->steps.at(i));
    stepping_.clear();
    return absl::OkStatus();
  }

  pid_t process_ = -1;
  int to_ = -1;
  int from_ = -1;
  size_t boots_ = 0;
  std::vector<Order> orders_;     // not sent yet
  std::vector<size_t> stepping_;  // the machines of the next report
  std::map<size_t, sim::StepResult> results_;
  absl::Status status_;
};

sim::Nanos RealNow() {
  using Clock = std::chrono::steady_clock;
  static const Clock::time_point began = Clock::now();
  return std::chrono::nanoseconds(Clock::now() - began).count();
}

Node::Node(std::shared_ptr<NodeProcess> process, sim::BootImage image)
    : process_(std::move(process)), machine_(process_->Boot(std::move(image))) {}

Node::~Node() { process_->End(machine_); }

void Node::BeginStep(sim::Nanos now, std::vector<sim::Input> inputs) {
  SIM_CHECK(!std::exchange(is_in_step_, true), "a node takes one step at a time");
  process_->Step(machine_, now, std::move(inputs));
}

void Node::SendOrders() { process_->SendOrders(); }

int Node::reports() const { return process_->reports(); }

absl::StatusOr<sim::StepResult> Node::FinishStep() {
  SIM_CHECK(std::exchange(is_in_step_, false), "FinishStep() was called with no step in progress");
  return process_->ResultOf(machine_);
}

std::unique_ptr<Node> Nodes::Boot(sim::BootImage image, Process process) {
  if (process == Process::kOwn) {
    return std::make_unique<Node>(std::make_shared<NodeProcess>(library_), std::move(image));
  }
  if (shared_ == nullptr || shared_->boots() == kMostClerksInProcess) {
    shared_ = std::make_shared<NodeProcess>(library_);
  }
  return std::make_unique<Node>(shared_, std::move(image));
}

}  // namespace serve
