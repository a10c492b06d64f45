// Part of Raftlab, under the MIT License (see LICENSE).
//
// The table of a server's commands. It checks the name and the number of words of each request, and
// it has MULTI, EXEC and DISCARD.

#ifndef RAFTLAB_SERVE_REDIS_COMMANDS_H_
#define RAFTLAB_SERVE_REDIS_COMMANDS_H_

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include "serve/redis/request.h"

namespace serve {

struct Command {
  // "SET key value", "CLIENT ID", or "HELLO [protocol] [option...]". The words in capitals are the
  // name. The others say how many words a request has.
  std::string usage;
  std::string summary;
  // Ends the request, now or later.
  std::function<void(const RequestPtr& request)> execute;
  // The error for more words, if Redis would accept them.
  std::string if_more_words = {};

  size_t least_words() const;
  size_t most_words() const;
};

class Commands {
 public:
  using Name = std::pair<std::string, std::string>;  // {"CLIENT", "ID"} or {"GET", ""}

  Commands();
  Commands(const Commands&) = delete;
  Commands& operator=(const Commands&) = delete;

  void Add(Command command);
  void Execute(const RequestPtr& request) const;
  // Answers with an error. The client's transaction fails, too.
  static void Refuse(const RequestPtr& request, const std::string& sentence);

  const std::map<Name, Command>& all() const { return commands_; }

 private:
  // Returns null and sets the error if no command fits these words.
  const Command* Find(const Words& words, std::string* error) const;
  void ExecuteTransaction(const RequestPtr& request) const;

  std::map<Name, Command> commands_;
};

// Adds the commands that need no service, such as HELLO and PING.
void AddConnectionCommands(Commands* commands);

}  // namespace serve

#endif  // RAFTLAB_SERVE_REDIS_COMMANDS_H_
