// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/live_page.h"

#include <csignal>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <set>
#include <utility>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/datagram_protocol.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/http.hpp>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "labgob/labgob.h"
#include "report/viewer/page.h"
#include "report/viewer/recording.h"
#include "report/viewer/story.h"
#include "serve/events.h"
#include "serve/live_drawer.h"
#include "serve/net/address.h"
#include "sim/world/world.h"

namespace serve {
namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using HttpRequest = http::request<http::string_body>;

constexpr int64_t kShownNanos = 12'000'000'000;
constexpr size_t kMostShown = 6'000;  // events
constexpr size_t kMostEventBytes = 1 << 18;
constexpr size_t kMostActionBytes = 1 << 10;
constexpr size_t kMostSessions = 100;
constexpr char kBeforeToken[] = "?token=";

// The duration of the comparison does not reveal how much of the guess is right.
bool IsToken(const std::string& guess, const std::string& token) {
  if (guess.size() != token.size()) return false;
  int difference = 0;
  for (size_t i = 0; i < token.size(); ++i) difference |= guess[i] ^ token[i];
  return difference == 0;
}

class Page {
 public:
  Page(asio::io_context* io, const LivePage& options)
      : options_(options),
        world_({.verbose = true}),
        past_(&world_, options.server_groups, began_),
        events_from_(*io, asio::local::datagram_protocol(), options.events),
        acceptor_(Listen(io, {"127.0.0.1", options.port})) {
    Receive();
    Accept();
  }

 private:
  using Kind = Event::Kind;
  struct Session {
    explicit Session(asio::ip::tcp::socket accepted) : socket(std::move(accepted)) {}
    void Close() {
      boost::system::error_code ignored;
      socket.close(ignored);
    }
    asio::ip::tcp::socket socket;
    boost::beast::flat_buffer buffer;
    std::optional<http::request_parser<http::string_body>> parser;
    http::response<http::string_body> response;
  };

  // ---- The events. ----

  void Receive() {
    events_from_.async_receive(
        asio::buffer(buffer_), [this](const boost::system::error_code& error, size_t bytes) {
          if (error) return;
          const auto event = labgob::Decode<Event>(std::string_view(buffer_).substr(0, bytes));
          if (event.ok()) Take(*event);
          Receive();
        });
  }

  void Take(const Event& event) {
    if (event.kind == Kind::kBoots) processes_[event.server] = static_cast<pid_t>(event.call);
    if (event.kind == Kind::kEnded) processes_.erase(event.server);
    if (event.kind == Kind::kCut) cut_[event.server].insert(event.peer);
    if (event.kind == Kind::kHealed || event.kind == Kind::kBoots) cut_[event.server].clear();
    events_.push_back(event);
    if (events_.size() > 2 * kMostShown) Forget();
  }

  // Old events become a part of the past.
  void Forget() {
    past_.Begin();
    const int64_t from = SteadyNow() - kShownNanos;
    while (!events_.empty() && (events_.size() > kMostShown || events_.front().at < from)) {
      past_.Add(events_.front());
      events_.pop_front();
    }
  }

  // ---- The page. ----

  std::string Answer(const std::string& path) {
    Forget();
    Drawer drawer = past_;
    drawer.Begin();
    for (const Event& event : events_) drawer.Add(event);
    viewer::Recording& recording = drawer.recording();
    viewer::AddStory({}, &recording);
    const viewer::About about = {
        .test = "a cluster of your servers", .verdict = "live", .is_live = true};
    const std::string rows = recording.Take();
    return path == "/run" ? viewer::PageData(about, rows) : viewer::MakePage(about, rows);
  }

  // "cut 0 1", "kill 2".
  void Act(const std::string& text) {
    const std::vector<std::string> words = absl::StrSplit(text, ' ');
    std::vector<int> servers(words.size() - 1);
    for (size_t i = 0; i < servers.size(); ++i) {
      const auto count = static_cast<int>(options_.server_groups.size());
      if (!absl::SimpleAtoi(words[i + 1], &servers[i]) || servers[i] < 0 || servers[i] >= count)
        return;
    }
    if (servers.empty()) return;
    const int server = servers[0];
    const auto process = processes_.find(server);
    const auto tell = [&](int signal) {
      return process != processes_.end() && kill(process->second, signal) == 0;
    };
    const auto note = [&](Kind kind) { Take({.kind = kind, .server = server, .at = SteadyNow()}); };
    if (words[0] == "kill") tell(SIGKILL);
    if (words[0] == "pause" && tell(SIGSTOP)) note(Kind::kStopped);
    if (words[0] == "continue" && tell(SIGCONT)) note(Kind::kGoesOn);
    if (words[0] == "restart") options_.restart(server);
    if (servers.size() < 2) return;
    // One end is enough to cut a link, so a server that is down leaves that to the other one.
    const bool is_up = process != processes_.end();
    if (words[0] == "cut")
      Command(servers[is_up ? 0 : 1], absl::StrCat("CUT ", servers[is_up ? 1 : 0]));
    if (words[0] == "mend") {
      Mend(server, servers[1]);
      Mend(servers[1], server);
    }
  }

  // The server's other links stay cut.
  void Mend(int server, int other) {
    std::set<int> still = cut_[server];
    if (still.erase(other) == 0) return;
    std::string commands = "HEAL";  // on one connection, so that they keep their order
    for (const int cut : still) absl::StrAppend(&commands, "\r\nCUT ", cut);
    Command(server, commands);
  }

  void Command(int server, const std::string& command) const {
    try {
      options_.command(server, command);
    } catch (
        const boost::system::system_error&) {  // the server is down, and comes back without cuts
    }
  }

  // ---- HTTP. ----

  void Accept() {
    acceptor_.async_accept(
        [this](const boost::system::error_code& error, asio::ip::tcp::socket socket) {
          if (error == asio::error::operation_aborted) return;
          std::erase_if(sessions_,
                        [](const std::weak_ptr<Session>& session) { return session.expired(); });
          if (sessions_.size() >= kMostSessions) {  // a browser connects again by itself
            sessions_.front().lock()->Close();
            sessions_.pop_front();
          }
          const auto session = std::make_shared<Session>(std::move(socket));
          sessions_.push_back(session);
          if (!error) Read(session);
          Accept();
        });
  }

  void Read(const std::shared_ptr<Session>& session) {
    session->parser.emplace();
    session->parser->body_limit(kMostActionBytes);
    http::async_read(session->socket, session->buffer, *session->parser,
                     [this, session](const boost::system::error_code& error, size_t) {
                       if (!error) Reply(session);
                     });
  }

  void Reply(const std::shared_ptr<Session>& session) {
    const HttpRequest& request = session->parser->get();
    auto& response = session->response;
    response = {http::status::ok, request.version()};
    response.set("X-Frame-Options", "DENY");  // another page could trick the user into a click
    const std::string target(request.target());
    const std::pair<std::string, std::string> parts = absl::StrSplit(target, kBeforeToken);
    const auto& [path, token] = parts;
    if (!IsForThisPage(request) || !IsToken(token, options_.token)) {
      response.result(http::status::forbidden);
      response.set(http::field::content_type, "text/plain");
      response.body() = "Open the full URL that `serve --page` has printed, with its token.";
    } else if (request.method() == http::verb::post) {
      Act(request.body());
    } else {
      response.set(http::field::content_type, path == "/run" ? "text/plain" : "text/html");
      response.body() = Answer(path);
    }
    response.keep_alive(request.keep_alive());
    response.prepare_payload();
    http::async_write(session->socket, response,
                      [this, session](const boost::system::error_code& error, size_t) {
                        if (!error && session->response.keep_alive()) Read(session);
                      });
  }

  // Other pages must neither see values nor kill servers. Their name stands in `Origin`, or in `Host`
  // if it points to this machine.
  bool IsForThisPage(const HttpRequest& request) const {
    const std::string host(request[http::field::host]);
    const auto origin = request.find(http::field::origin);
    // A forwarded port may speak https to the browser, as in Codespaces.
    const std::string site = origin == request.end() ? "" : std::string(origin->value());
    return (host == absl::StrCat("127.0.0.1:", options_.port) ||
            host == absl::StrCat("localhost:", options_.port)) &&
           (origin == request.end() || site == "http://" + host || site == "https://" + host);
  }

  const LivePage options_;
  const int64_t began_ = SteadyNow();
  sim::World world_;
  Drawer past_;  // before the first of events_
  std::deque<Event> events_;
  std::map<int, pid_t> processes_;
  std::map<int, std::set<int>> cut_;
  std::string buffer_ = std::string(kMostEventBytes, '\0');
  asio::local::datagram_protocol::socket events_from_;
  asio::ip::tcp::acceptor acceptor_;
  std::deque<std::weak_ptr<Session>> sessions_;  // the oldest comes first
};

}  // namespace

std::string MakePageToken() {
  std::random_device random;
  return absl::StrFormat("%08x%08x%08x%08x", random(), random(), random(), random());
}

std::string PageAddress(int port, const std::string& token) {
  return absl::StrCat("http://127.0.0.1:", port, "/", kBeforeToken, token);
}

void ServePage(const LivePage& page) {
  asio::io_context io(1);
  const Page served(&io, page);
  io.run();
}

}  // namespace serve
