// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/command/server_process.h"

#include <csignal>
#include <utility>

#include "absl/strings/str_cat.h"
#include "serve/redis/port.h"
#include "serve/say.h"
#include "serve/server.h"

namespace serve {

int RunServer(const Options& options, const Lab& lab, const DataFolder& data, ServerStart start) {
  SetSpeaker(ServerName(start.server));
  auto disk = data.Open(start.server);
  if (!disk.ok()) {
    Say(std::string(disk.status().message()));
    return kFault;
  }
  Server::Options given = {
      .library = absl::StrCat(options.build, "/", lab.folder, "/lib", lab.folder, "_server.so"),
      .self = start.server,
      .group_size = options.servers,
      .interface = options.interface(),
      .server_config = lab.server_configs[static_cast<size_t>(start.server)],
      .page = start.page,
      .on_event = lab.on_event};
  for (int i = 0; i < std::ssize(lab.server_configs); ++i) {
    given.servers.push_back(options.ForServers(i));
  }
  const Address clients = options.ForClients(start.server);
  signal(SIGPIPE, SIG_IGN);  // a student's process that has ended is reported
  try {
    boost::asio::io_context io(1);
    Server server(&io, std::move(given), *std::move(disk));
    Commands commands;
    AddCommands(lab, &server, &commands);
    const RedisPort port(Listen(&io, clients), &commands);
    if (start.comes_back) Say("comes back from its disk.");  // not sooner: clients can connect now
    io.run();
  } catch (const boost::system::system_error& error) {
    const bool is_taken = error.code() == boost::asio::error::address_in_use;
    Say(absl::StrCat(
        "cannot open port ", clients.port, " or ", clients.port + kPeerPorts, " at ", clients.host,
        ": ", error.code().message(),
        is_taken ? ". Another cluster may be using it: stop that cluster, or choose another --port."
                 : ". Check --self, or give an address of this machine with --listen."));
    return kFault;
  }
  return 0;
}

}  // namespace serve
