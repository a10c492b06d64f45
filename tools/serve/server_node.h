// Part of Raftlab, under the MIT License (see LICENSE).
//
// The machine of the student's server, with its disk and its clock. It takes one step at a time, and
// the event loop goes on meanwhile. The inputs that arrive in this time make the next step, so they
// share one write to the disk.

#ifndef RAFTLAB_SERVE_SERVER_NODE_H_
#define RAFTLAB_SERVE_SERVER_NODE_H_

#include <functional>
#include <memory>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>

#include "serve/disk_thread.h"
#include "serve/node/node.h"
#include "serve/node/server_clock.h"

namespace serve {

// If the student's code fails, the process says why, and ends.
class ServerNode {
 public:
  struct Handlers {
    // Receives the outputs in order. All saves before an output are safe by then.
    std::function<void(sim::Output output)> take;
    // Called at each tick while this server leads, and a long step keeps its heartbeats back.
    std::function<void()> on_busy;
    // Asked at each tick: true if a long message is arriving, which heartbeats cannot overtake.
    std::function<bool()> is_receiving;
  };

  // Boots it from the disk.
  ServerNode(boost::asio::io_context* io, Nodes* nodes, DiskThread* disk, sim::BootImage image,
             Handlers handlers);

  void Deliver(sim::Input input);
  // The leader is alive, but busy.
  void HoldClock() { clock_.Hold(RealNow()); }

 private:
  void Tick();
  // Begins a step soon, or when the next timer is due.
  void Schedule();
  void BeginStep();
  void FinishStep();
  void TakeFrom(size_t first);

  DiskThread* const disk_;
  const Handlers handlers_;
  const std::unique_ptr<Node> node_;
  boost::asio::posix::stream_descriptor reports_;
  boost::asio::steady_timer timer_;
  boost::asio::steady_timer ticker_;
  ServerClock clock_;
  std::vector<sim::Input> inbox_;
  sim::StepResult result_ = {.next_timer = 0};  // of the last step
  sim::Nanos busy_since_ = sim::kNever;         // real time; the step and its save are under way
  bool is_scheduled_ = false;
  bool asks_for_role_ = false;
};

}  // namespace serve

#endif  // RAFTLAB_SERVE_SERVER_NODE_H_
