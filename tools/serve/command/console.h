// Part of Raftlab, under the MIT License (see LICENSE).
//
// Gives a command to a server, as a person would type it. Neither function waits for ever.

#ifndef RAFTLAB_SERVE_COMMAND_CONSOLE_H_
#define RAFTLAB_SERVE_COMMAND_CONSOLE_H_

#include <string>

#include "serve/net/address.h"

namespace serve {

// Returns the reply. It is empty if the server is not there, or does not answer in time.
std::string AskServer(const Address& address, const std::string& command);
// Does not wait for the reply. A server that is not there misses the command.
void TellServer(const Address& address, const std::string& command);

}  // namespace serve

#endif  // RAFTLAB_SERVE_COMMAND_CONSOLE_H_
