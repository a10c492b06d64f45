// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/redis/commands.h"

#include <algorithm>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "serve/redis/limits.h"
#include "serve/redis/reply.h"

namespace serve {
namespace {

constexpr size_t kMostQuotedBytes = 128;

// The beginning of a word, as Redis repeats it in an error.
std::string Quoted(const std::string& word, size_t most = kMostQuotedBytes) {
  return absl::StrCat("'", word.substr(0, std::min(most, word.find('\0'))), "'");
}

std::string UnknownCommand(const Words& words) {
  std::string args;
  for (size_t i = 1; i < words.size() && args.size() < kMostQuotedBytes; ++i) {
    absl::StrAppend(&args, Quoted(words[i], kMostQuotedBytes - args.size()), " ");
  }
  return absl::StrCat("unknown command ", Quoted(words[0]), ", with args beginning with: ", args);
}

std::string WrongWordCount(const Commands::Name& name) {
  const std::string both = absl::StrCat(name.first, name.second.empty() ? "" : "|", name.second);
  return absl::StrCat("wrong number of arguments for '", absl::AsciiStrToLower(both), "' command");
}

void BeginTransaction(const RequestPtr& request) {
  std::optional<Client::Transaction>& transaction = request->client->transaction;
  if (transaction.has_value()) return request->Reply(ErrorReply("MULTI calls can not be nested"));
  transaction = Client::Transaction();
  request->Reply(SimpleReply("OK"));
}

void DiscardTransaction(const RequestPtr& request) {
  const bool has_begun = std::exchange(request->client->transaction, std::nullopt).has_value();
  request->Reply(has_begun ? SimpleReply("OK") : ErrorReply("DISCARD without MULTI"));
}

// A clerk cannot execute two commands at one moment.
void QueueCommand(const RequestPtr& request) {
  Words& queued = request->client->transaction->queued;
  if (!queued.empty())
    return Commands::Refuse(request, "a transaction takes only one command here");
  queued = request->words;
  request->Reply(SimpleReply("QUEUED"));
}

}  // namespace

size_t Command::least_words() const {
  return static_cast<size_t>(1 + std::ranges::count(usage, ' ') - std::ranges::count(usage, '['));
}

size_t Command::most_words() const {
  if (usage.ends_with("...]")) return kMostRequestWords;
  return static_cast<size_t>(1 + std::ranges::count(usage, ' '));
}

Commands::Commands() {
  Add({"MULTI", "begins a transaction of one command", BeginTransaction});
  Add({"DISCARD", "forgets the transaction", DiscardTransaction});
  Add({"EXEC", "executes the transaction",
       [this](const RequestPtr& request) { ExecuteTransaction(request); }});
}

void Commands::Add(Command command) {
  const Words words = absl::StrSplit(command.usage, ' ');
  const bool has_two =
      words.size() > 1 && absl::ascii_isupper(static_cast<unsigned char>(words[1][0]));
  commands_[{words[0], has_two ? words[1] : ""}] = std::move(command);
}

void Commands::Execute(const RequestPtr& request) const {
  const std::string name = absl::AsciiStrToUpper(request->words[0]);
  // Any web page can make a browser send HTTP to this port, with commands in the body.
  if (name == "POST" || name == "HOST:") return request->HangUp();
  std::string error;
  const Command* command = Find(request->words, &error);
  if (command == nullptr && name == "EXEC") {
    request->client->transaction.reset();
    return request->Reply(ErrorReply("Transaction discarded because of: " + error, "EXECABORT"));
  }
  if (command == nullptr) return Refuse(request, error);
  const bool is_at_once = name == "MULTI" || name == "EXEC" || name == "DISCARD" || name == "QUIT";
  if (request->client->transaction.has_value() && !is_at_once) return QueueCommand(request);
  command->execute(request);
}

void Commands::Refuse(const RequestPtr& request, const std::string& sentence) {
  std::optional<Client::Transaction>& transaction = request->client->transaction;
  if (transaction.has_value()) transaction->has_failed = true;
  request->Reply(ErrorReply(sentence));
}

const Command* Commands::Find(const Words& words, std::string* error) const {
  const auto fail = [error](std::string sentence) {
    *error = std::move(sentence);
    return nullptr;
  };
  Name name = {absl::AsciiStrToUpper(words[0]), ""};
  const auto longer = commands_.upper_bound(name);
  const bool has_two = longer != commands_.end() && longer->first.first == name.first;
  if (has_two && words.size() > 1) {
    name.second = absl::AsciiStrToUpper(words[1]);
    if (name.second.empty() || !commands_.contains(name)) {
      return fail(absl::StrCat("unknown subcommand ", Quoted(words[1]), ". Try COMMANDS."));
    }
  }
  const auto found = commands_.find(name);
  if (found == commands_.end()) return fail(has_two ? WrongWordCount(name) : UnknownCommand(words));
  const Command& command = found->second;
  const bool has_more = words.size() > command.most_words();
  if (has_more && !command.if_more_words.empty()) return fail(command.if_more_words);
  if (has_more || words.size() < command.least_words()) return fail(WrongWordCount(name));
  return &command;
}

void Commands::ExecuteTransaction(const RequestPtr& request) const {
  std::optional<Client::Transaction> transaction =
      std::exchange(request->client->transaction, std::nullopt);
  if (!transaction.has_value()) return request->Reply(ErrorReply("EXEC without MULTI"));
  if (transaction->has_failed) {
    return request->Reply(
        ErrorReply("Transaction discarded because of previous errors.", "EXECABORT"));
  }
  if (transaction->queued.empty()) return request->Reply(ListReply({}));
  request->words = std::move(transaction->queued);
  request->reply_head = ListReply({""});
  Execute(request);
}

}  // namespace serve
