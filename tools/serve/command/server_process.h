// Part of Raftlab, under the MIT License (see LICENSE).
//
// The process of one server: its disk, its port for clients, and its event loop.

#ifndef RAFTLAB_SERVE_COMMAND_SERVER_PROCESS_H_
#define RAFTLAB_SERVE_COMMAND_SERVER_PROCESS_H_

#include "serve/command/options.h"
#include "serve/disk/data_folder.h"
#include "serve/lab.h"

namespace serve {

struct ServerStart {
  int server = 0;
  int page = -1;  // the socket of the live page, if any
  bool comes_back = false;
};

// Returns an exit code if the server cannot begin, and has said why.
int RunServer(const Options& options, const Lab& lab, const DataFolder& data, ServerStart start);

}  // namespace serve

#endif  // RAFTLAB_SERVE_COMMAND_SERVER_PROCESS_H_
