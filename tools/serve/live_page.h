// Part of Raftlab, under the MIT License (see LICENSE).
//
// The picture of a real cluster, while it runs: the page of report/viewer/page.h, which asks for the last
// seconds again and again. Its buttons cut links, and pause, kill and restart servers.

#ifndef RAFTLAB_SERVE_LIVE_PAGE_H_
#define RAFTLAB_SERVE_LIVE_PAGE_H_

#include <functional>
#include <string>
#include <vector>

namespace serve {

struct LivePage {
  int port = 0;       // on this machine only
  int events = 0;     // the socket at which the servers' events arrive (events.h)
  std::string token;  // each request must have it, which stops other users of this machine
  std::vector<std::string> server_groups;  // Lab::server_groups
  // Gives a command to a server, and does not wait for its reply. Throws if the server is down.
  std::function<void(int server, const std::string& command)> command;
  std::function<void(int server)> restart;
};

std::string MakePageToken();
// Returns the address for the user's browser.
std::string PageAddress(int port, const std::string& token);

// Serves the page until the process ends. An exception says why the port cannot be opened.
void ServePage(const LivePage& page);

}  // namespace serve

#endif  // RAFTLAB_SERVE_LIVE_PAGE_H_
