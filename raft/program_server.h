// Part of Raftlab, under the MIT License (see LICENSE).
//
// The part of a server (server.h) that does not depend on its Raft. It is slow to compile. So it has a source
// of its own, which no edit of a Raft's header compiles again.

#ifndef RAFTLAB_RAFT_PROGRAM_SERVER_H_
#define RAFTLAB_RAFT_PROGRAM_SERVER_H_

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "labrpc/labrpc.h"
#include "raft/apply.h"
#include "raft/options.h"
#include "raft/persister.h"
#include "raft/program.h"
#include "sim/border.h"
#include "sim/fiber.h"

// A namespace of its own, because a student's Raft may have the same names.
namespace raft::program_internal {

ServerConfig ServerConfigOf(const sim::BootImage& image);

// For replicated.h: from now on, the judge's call GetState arrives at the handler.
void ServeGetState(std::function<GetStateReply(const GetStateArgs&)> handler);

class ServerBase {
 protected:
  ServerBase(const sim::BootImage& image, const ServerConfig& config);
  ~ServerBase();

  // From now on, the judge's calls (program.h) arrive at the functions below.
  void ServeJudge();
  virtual StartReply Start(const StartArgs& args) = 0;
  virtual GetStateReply GetState() = 0;
  virtual TransferReply Transfer(const TransferArgs& args) = 0;
  virtual StartReply Change(const ChangeArgs& args) = 0;
  virtual StartReply Replace(const ReplaceArgs& args) = 0;
  virtual bool Read(const std::string& id) = 0;
  virtual void Snapshot(SnapshotArgs args) = 0;

  SnapshotArgs AwaitSnapshot();

  // The arguments of a Raft's constructor.
  Options options() const;
  static std::vector<labrpc::ClientEnd> PeersOf(const sim::BootImage& image);

  const ServerConfig config_;
  Persister persister_;
  ApplyChannel apply_channel_;

 private:
  std::optional<SnapshotArgs> snapshot_;
  sim::WaitQueue snapshot_came_;
};

}  // namespace raft::program_internal

#endif  // RAFTLAB_RAFT_PROGRAM_SERVER_H_
