#include "cmd/shims/zookeeper/stand_in.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <utility>
#include <vector>

#include <fmt/core.h>
#include <poll.h>
#include <unistd.h>

#include "cluster/config/config_text.h"
#include "cluster/config/listeners.h"
#include "cmd/cli/container/zookeeper.h"
#include "cmd/cli/terminal/warnings.h"
#include "cmd/platform/os/listen.h"
#include "cmd/platform/os/resolve.h"
#include "cmd/platform/os/signal_queue.h"
#include "cmd/platform/os/text_file.h"
#include "cmd/platform/version/version.h"
#include "cmd/shims/zookeeper/chroots.h"
#include "wire/base/log.h"
#include "wire/base/text.h"

namespace cli::shims::zookeeper {
namespace {

using cluster::config::invalid_config;

constexpr int kRequestMs = 1'000;
constexpr int kAcceptPauseMs = 100;
constexpr int kBacklog = 128;

wire::Status read_ensemble(const Message& properties, const std::string& data_dir,
                           StandInOptions& options) {
  std::string servers;
  for (const auto& [name, value] : properties) {
    if (name.starts_with("server.")) servers += fmt::format("{}={} ", name, value);
  }
  const std::vector<container::Member> members = container::parse_ensemble(servers);
  if (members.size() < 2) return {};
  const auto id = os::read_text(data_dir + "/myid");
  if (!id.ok())
    return invalid_config("a member of an ensemble needs its number in " + id.error().detail);
  const auto first =
      std::min_element(members.begin(), members.end(),
                       [](const auto& a, const auto& b) { return a.number < b.number; });
  const auto address = parse_connect_string(first->host + ":" + first->port);
  if (!address.ok()) return address.error();
  options.first_member = address->servers.front();
  options.is_first_member = wire::trim(*id) == std::to_string(first->number);
  return {};
}

// Java prefers IPv4, too.
std::optional<os::Endpoint> endpoint_of(const std::string& host) {
  const std::vector<os::Endpoint> all = os::resolve(host).endpoints;
  if (all.empty()) return std::nullopt;
  const auto v4 =
      std::find_if(all.begin(), all.end(), [](auto& each) { return each.ip().is_v4(); });
  return v4 != all.end() ? *v4 : all.front();
}

// A ConnectRequest has its size, and then the protocol version 0.
bool is_of_zookeeper_client(std::string_view request) {
  return request.size() > 8 && request.substr(4, 4) == std::string_view("\0\0\0\0", 4);
}

class StandIn {
 public:
  StandIn(const StandInOptions& options, const os::Endpoint& bound)
      : options_(options),
        bound_(bound),
        chroots_({.directory = options.directory,
                  .host = bound.ip().is_any() ? "127.0.0.1" : bound.ip().text(),
                  .in_child = [this] { close_all(); }}) {}
  ~StandIn() { close_all(); }
  StandIn(const StandIn&) = delete;
  StandIn& operator=(const StandIn&) = delete;

  wire::Status open() {
    sigset_t signals;
    sigemptyset(&signals);
    for (const int signal : {SIGINT, SIGTERM, SIGCHLD}) sigaddset(&signals, signal);
    sigprocmask(SIG_BLOCK, &signals, nullptr);
    signals_ = os::open_signal_queue(signals);
    if (signals_ < 0)
      return invalid_config(fmt::format("cannot wait for signals: {}", std::strerror(errno)));
    wire::Status opened = listen(bound_.with_port(options_.port), client_port_);
    if (options_.directory.empty()) {
      if (!opened.ok()) wire::log::warn("{}", opened.error().detail);
      return {};
    }
    if (!opened.ok() || !options_.is_first_member) return opened;
    if (options_.first_member) {
      opened = listen(bound_.with_port(static_cast<uint16_t>(options_.first_member->port)),
                      quorum_port_);
    }
    return opened.ok() ? chroots_.load() : opened;
  }

  wire::Status run() {
    std::array<pollfd, 3> awaited{
        {{signals_, POLLIN, 0}, {client_port_, POLLIN, 0}, {quorum_port_, POLLIN, 0}}};
    while (::poll(awaited.data(), awaited.size(), -1) >= 0 || errno == EINTR) {
      while (const auto signal = os::next_signal(signals_)) {
        if (*signal != SIGCHLD) return {};
        if (auto checked = chroots_.check_controllers(); !checked.ok()) return checked;
      }
      for (const pollfd& port : awaited) {
        if (port.fd != signals_ && port.revents != 0) serve_next(port.fd);
      }
    }
    return invalid_config(fmt::format("cannot wait for clients: {}", std::strerror(errno)));
  }

 private:
  static wire::Status listen(const os::Endpoint& where, int& socket) {
    socket = os::listen_on(where, kBacklog);
    if (socket >= 0) return {};
    const char* const reason = std::strerror(errno);
    return invalid_config(
        fmt::format("cannot listen on port {}: {}. Choose another one in ZooKeeper's properties",
                    where.port(), reason));
  }

  void close_all() {
    for (int* descriptor : {&signals_, &client_port_, &quorum_port_, &connection_}) {
      if (*descriptor >= 0) ::close(std::exchange(*descriptor, -1));
    }
  }

  void serve_next(int listener) {
    connection_ = os::accept_client(listener);
    if (connection_ < 0) {
      // Without a descriptor the connection stays in the backlog, and poll() would spin.
      ::poll(nullptr, 0, kAcceptPauseMs);
      return;
    }
    const std::string bytes = receive_bytes(connection_, kRequestMs);
    if (is_of_zookeeper_client(bytes)) {
      warn_once(
          "a ZooKeeper client is refused: this port serves only Odradek's brokers and tools. Give "
          "the client a broker's address");
    }
    const auto request = options_.directory.empty() ? std::nullopt : decode_message(bytes);
    send_bytes(connection_,
               request ? encode_message(respond(*request)) : four_letter_response(bytes, options_),
               kRequestMs);
    ::close(std::exchange(connection_, -1));
  }

  Message respond(const Message& request) {
    if (options_.first_member && !options_.is_first_member)
      return {{"redirect", options_.first_member->text()}};
    const os::IpAddress peer = os::peer_address(connection_).ip;
    const os::IpAddress own = os::local_address(connection_).ip;
    if (bound_.ip().is_any() && !peer.is_loopback() && peer != own) {
      return {{"error", fmt::format("the controllers in ZooKeeper's place have no logins, so they "
                                    "serve only their own machine. To open them to others, set "
                                    "clientPortAddress={} in ZooKeeper's properties",
                                    own.text())}};
    }
    auto response = chroots_.handle(request);
    if (!response.ok()) return {{"error", response.error().detail}};
    return *std::move(response);
  }

  const StandInOptions& options_;
  const os::Endpoint bound_;
  Chroots chroots_;
  int signals_ = -1;
  int client_port_ = -1;
  int quorum_port_ = -1;
  int connection_ = -1;
};

}  // namespace

wire::Result<StandInOptions> stand_in_options(const cluster::config::Properties& properties) {
  const auto value = [&](std::string_view name) {
    return std::string(wire::trim(field(properties, name)));
  };
  StandInOptions options{.host = value("clientPortAddress")};
  if (const std::string port = value("clientPort"); !port.empty()) {
    const auto parsed = cluster::config::parse_host_and_port(":" + port);
    if (!parsed) {
      return invalid_config(fmt::format("clientPort is \"{}\"; it must be a number up to 65535",
                                        wire::log::printable(port)));
    }
    options.port = parsed->port;
  }
  const std::string data_dir = value("dataDir");
  if (data_dir.empty()) return options;
  options.directory = data_dir + "/odradek";
  if (auto read = read_ensemble(properties, data_dir, options); !read.ok()) return read.error();
  return options;
}

std::string four_letter_response(std::string_view request, const StandInOptions& options) {
  if (request.starts_with("ruok")) return "imok";
  // The image's scripts tell a real ZooKeeper from their own idle ones by `srvr`.
  if (options.directory.empty()) return {};
  if (request.starts_with("isro")) return "rw";
  const char* const role = options.is_first_member ? "leader" : "follower";
  const char* const mode = options.first_member ? role : "standalone";
  if (request.starts_with("srvr") || request.starts_with("stat"))
    return fmt::format("Zookeeper version: odradek-{}\nMode: {}\n", version::number(), mode);
  if (request.starts_with("mntr"))
    return fmt::format("zk_version\todradek-{}\nzk_server_state\t{}\n", version::number(), mode);
  return {};
}

wire::Status run_stand_in(const StandInOptions& options) {
  const auto bound = options.host.empty() ? os::every_address(0) : endpoint_of(options.host);
  if (!bound) {
    return invalid_config(fmt::format("clientPortAddress is \"{}\", which has no address",
                                      wire::log::printable(options.host)));
  }
  StandIn stand_in(options, *bound);
  if (auto opened = stand_in.open(); !opened.ok()) return opened;
  // Fixtures wait for these words of ZooKeeper, and some see only the first line.
  // Java prints NAME/ADDRESS, and an address that was given in numbers has no name.
  const std::string name = options.host == bound->host() ? "" : options.host;
  const std::string address = options.host.empty() ? "0.0.0.0/0.0.0.0" : name + "/" + bound->host();
  std::printf("INFO binding to port %s:%d (Odradek stands in for ZooKeeper)\n", address.c_str(),
              options.port);
  std::fflush(stdout);
  return stand_in.run();
}

}  // namespace cli::shims::zookeeper
