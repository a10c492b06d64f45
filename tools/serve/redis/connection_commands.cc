// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <fnmatch.h>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "serve/redis/commands.h"
#include "serve/redis/reply.h"

namespace serve {
namespace {

constexpr const char* kRedisVersion = "7.0.0";  // the answers follow this version

void ReplyOk(const RequestPtr& request) { request->Reply(SimpleReply("OK")); }

void Echo(const RequestPtr& request) { request->Reply(TextReply(request->words[1])); }

void Ping(const RequestPtr& request) {
  // In a transaction, Redis finds this error only at EXEC.
  if (request->words.size() > 2)
    return request->Reply(ErrorReply("wrong number of arguments for 'ping' command"));
  if (request->words.size() > 1) return Echo(request);
  request->Reply(SimpleReply("PONG"));
}

void Quit(const RequestPtr& request) {
  request->client->quits = true;
  ReplyOk(request);
}

void Select(const RequestPtr& request) {
  const std::optional<int64_t> number = ParseNumber(request->words[1]);
  if (!number.has_value()) return request->Reply(NotANumberReply());
  if (*number != 0) return request->Reply(ErrorReply("DB index is out of range"));
  ReplyOk(request);
}

// Returns the reply for a bad name, or an empty string.
std::string Rename(const std::string& name, Client* client) {
  if (!std::ranges::all_of(name, [](unsigned char byte) { return absl::ascii_isgraph(byte); })) {
    return ErrorReply("Client names cannot contain spaces, newlines or special characters.");
  }
  client->name = name;
  return "";
}

// Takes "AUTH user password" and "SETNAME name". Returns the reply for an error, or an empty string.
std::string TakeHelloOptions(const Words& words, Client* client) {
  std::string name = client->name;
  for (size_t at = 2; at < words.size(); at += 2) {
    if (absl::EqualsIgnoreCase(words[at], "SETNAME") && at + 1 < words.size()) {
      name = words[at + 1];
    } else if (!absl::EqualsIgnoreCase(words[at], "AUTH") || at + 2 >= words.size()) {
      return ErrorReply(absl::StrCat("Syntax error in HELLO option '", words[at], "'"));
    } else if (words[++at] != "default") {  // this user needs no password
      return ErrorReply("invalid username-password pair or user is disabled.", "WRONGPASS");
    }
  }
  return Rename(name, client);
}

void Hello(const RequestPtr& request) {
  Client& client = *request->client;
  const Words& words = request->words;
  const std::optional<int64_t> protocol =
      words.size() > 1 ? ParseNumber(words[1]) : client.protocol;
  if (!protocol.has_value()) {
    return request->Reply(ErrorReply("Protocol version is not an integer or out of range"));
  }
  if (*protocol != 2 && *protocol != 3) {
    return request->Reply(ErrorReply("unsupported protocol version", "NOPROTO"));
  }
  const std::string error = TakeHelloOptions(words, &client);
  if (!error.empty()) return request->Reply(error);
  client.protocol = static_cast<int>(*protocol);
  request->Reply(MapReply(client.protocol, {TextReply("server"), TextReply("raftlab"),         //
                                            TextReply("version"), TextReply(kRedisVersion),    //
                                            TextReply("proto"), NumberReply(client.protocol),  //
                                            TextReply("id"), NumberReply(client.id),           //
                                            TextReply("mode"), TextReply("standalone"),        //
                                            TextReply("role"), TextReply("master"),            //
                                            TextReply("modules"), ListReply({})}));
}

void SetName(const RequestPtr& request) {
  const std::string error = Rename(request->words[2], request->client.get());
  request->Reply(error.empty() ? SimpleReply("OK") : error);
}

void GetName(const RequestPtr& request) {
  const Client& client = *request->client;
  request->Reply(client.name.empty() ? NothingReply(client.protocol) : TextReply(client.name));
}

// redis-benchmark asks for these settings. Each write goes to a log, and no timer makes snapshots.
void GetConfig(const RequestPtr& request) {
  constexpr std::pair<const char*, const char*> kSettings[] = {{"appendonly", "yes"}, {"save", ""}};
  std::vector<std::string> found;
  for (const auto& setting : kSettings) {
    const auto matches = [&](const std::string& pattern) {
      return fnmatch(pattern.c_str(), setting.first, FNM_CASEFOLD) == 0;
    };
    if (std::none_of(request->words.begin() + 2, request->words.end(), matches)) continue;
    found.push_back(TextReply(setting.first));
    found.push_back(TextReply(setting.second));
  }
  request->Reply(MapReply(request->client->protocol, found));
}

// ---- The list of commands. ----

void ListForPeople(const Commands& commands, const RequestPtr& request) {
  std::vector<std::string> lines;
  for (const auto& [name, command] : commands.all()) {
    lines.push_back(SimpleReply(absl::StrFormat("%-32s%s", command.usage, command.summary)));
  }
  request->Reply(ListReply(lines));
}

// The commands of one word that the request names, or all of them. The keys are in lower case.
std::map<std::string, const Command*> NamedCommands(const Commands& commands, const Words& words) {
  std::map<std::string, const Command*> named;
  for (const auto& entry : commands.all()) {
    const Commands::Name& name = entry.first;
    const auto is_it = [&](const std::string& word) {
      return absl::EqualsIgnoreCase(word, name.first);
    };
    if (name.second.empty() &&
        (words.size() <= 2 || std::any_of(words.begin() + 2, words.end(), is_it))) {
      named[absl::AsciiStrToLower(name.first)] = &entry.second;
    }
  }
  return named;
}

// For each command: its name, its number of words, its flags, and the first, last and step of its keys.
void ListForPrograms(const Commands& commands, const RequestPtr& request) {
  std::vector<std::string> entries;
  for (const auto& [name, command] : NamedCommands(commands, request->words)) {
    const auto least = static_cast<int64_t>(command->least_words());
    const bool is_exact = command->least_words() == command->most_words();
    const std::string key = NumberReply(absl::StrContains(command->usage, " key") ? 1 : 0);
    entries.push_back(ListReply(
        {TextReply(name), NumberReply(is_exact ? least : -least), ListReply({}), key, key, key}));
  }
  request->Reply(ListReply(entries));
}

// redis-cli shows these texts for "help set".
void ListDocs(const Commands& commands, const RequestPtr& request) {
  const int protocol = request->client->protocol;
  std::vector<std::string> docs;
  for (const auto& [name, command] : NamedCommands(commands, request->words)) {
    docs.push_back(TextReply(name));
    docs.push_back(MapReply(
        protocol,
        {TextReply("summary"), TextReply(absl::StrCat(command->usage, ": ", command->summary)),
         TextReply("group"), TextReply("raftlab")}));
  }
  request->Reply(MapReply(protocol, docs));
}

}  // namespace

void AddConnectionCommands(Commands* commands) {
  const auto with_table = [commands](void (*list)(const Commands&, const RequestPtr&)) {
    return [commands, list](const RequestPtr& request) { list(*commands, request); };
  };
  commands->Add({"PING [text...]", "answers PONG, or one text", Ping});
  commands->Add({"ECHO text", "answers the text", Echo});
  commands->Add({"QUIT [ignored...]", "closes the connection", Quit});
  commands->Add({"SELECT database", "there is only database 0", Select});
  commands->Add({"HELLO [protocol] [option...]", "chooses RESP 2 or 3", Hello});
  commands->Add({"CLIENT ID", "the number of this connection", [](const RequestPtr& request) {
                   request->Reply(NumberReply(request->client->id));
                 }});
  commands->Add({"CLIENT SETNAME name", "names this connection", SetName});
  commands->Add({"CLIENT GETNAME", "the name of this connection", GetName});
  commands->Add({"CLIENT SETINFO attribute text", "has no effect", ReplyOk});
  commands->Add({"CONFIG GET pattern [pattern...]", "the settings appendonly and save", GetConfig});
  commands->Add({"COMMANDS", "this list", with_table(ListForPeople)});
  commands->Add({"HELP", "the same as COMMANDS", with_table(ListForPeople)});
  commands->Add({"COMMAND", "the commands, for programs", with_table(ListForPrograms)});
  commands->Add({"COMMAND DOCS [name...]", "their summaries, for programs", with_table(ListDocs)});
}

}  // namespace serve
