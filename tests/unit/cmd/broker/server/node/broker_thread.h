// A whole broker on a thread of this process, listening on a free port of loopback, for tests over real sockets.
#pragma once

#include <atomic>
#include <cstdlib>
#include <functional>
#include <future>
#include <string>
#include <thread>
#include <utility>

#include "cluster/config/broker_config.h"
#include "cmd/broker/server/node/host_machine.h"
#include "cmd/broker/server/node/node.h"

namespace server {

// REQUIRES: the node runs on a HostMachine, as that of a BrokerThread does.
inline const SocketNetwork& sockets_of(const Node& node) {
  return static_cast<const SocketNetwork&>(node.network());
}

class BrokerThread {
 public:
  explicit BrokerThread(cluster::config::Properties overrides = {}) {
    cluster::config::Properties properties = {
        {"process.roles", "broker,controller"},
        {"node.id", "1"},
        {"listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0"},
        {"advertised.listeners", "PLAINTEXT://127.0.0.1:0"},
        {"controller.listener.names", "CONTROLLER"},
        {"listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT"},
        {"controller.quorum.bootstrap.servers", "127.0.0.1:9093"},
        {"log.dirs", "/odradek"},
        {"odradek.durability", "memory"},
        {"odradek.shards", "1"},
        {"offsets.topic.replication.factor", "1"},
        {"group.initial.rebalance.delay.ms", "0"},
    };
    // `./dev shards` runs the same tests with several.
    if (const char* shards = std::getenv("ODRADEK_TEST_SHARDS"))
      properties.insert_or_assign("odradek.shards", shards);
    for (auto& [key, value] : overrides) properties.insert_or_assign(key, value);
    std::promise<std::string> started;
    auto outcome = started.get_future();
    thread_ = std::thread(
        [this, properties = std::move(properties), started = std::move(started)]() mutable {
          run(std::move(properties), started);
        });
    failure_ = outcome.get();
  }
  ~BrokerThread() { stop(); }
  BrokerThread(const BrokerThread&) = delete;
  BrokerThread& operator=(const BrokerThread&) = delete;

  // Empty if it runs.
  const std::string& failure() const { return failure_; }
  uint16_t port() const { return port_; }
  uint16_t controller_port() const { return controller_port_; }
  // 0: there is none.
  uint16_t http_port() const { return http_port_; }
  std::string bootstrap() const { return "127.0.0.1:" + std::to_string(port_); }

  // What `look` finds in the running node, on the node's own thread.
  template <typename Look>
  auto inspect(const Look& look) {
    std::packaged_task task([&] { return look(std::as_const(*node_)); });
    auto result = task.get_future();
    shard_->post(std::move(task));
    return result.get();
  }

  // Waits until the running broker fails: the error with which its process would end.
  std::string wait_for_failure() { return later_failure_.get_future().get(); }

  // Stops cleanly, unless it has failed.  `when_stopped` runs on the broker's thread.
  void stop(const std::function<void(const Node&)>& when_stopped = nullptr) {
    if (!thread_.joinable()) return;
    if (failure_.empty() && !failed_later_) {
      shard_->post([this, when_stopped] {
        node_->stop([this, when_stopped] {
          if (when_stopped) when_stopped(*node_);
          shard_->stop();
        });
      });
    }
    thread_.join();
  }

 private:
  void run(cluster::config::Properties properties, std::promise<std::string>& started) {
    std::vector<std::string> warnings;
    auto config = cluster::config::BrokerConfig::load(std::move(properties), warnings);
    if (!config.ok()) return started.set_value(config.error().detail);
    Shard shard;
    HostMachine machine(shard, *config);
    Node node(machine, std::move(*config));
    shard_ = &shard;
    node_ = &node;
    bool is_ready = false;
    const auto status = node.start(
        [&] {
          is_ready = true;
          const SocketNetwork& network = machine.network();
          port_ = network.listeners().client_port();
          const Listener* const controller = network.listeners().find("CONTROLLER");
          controller_port_ = controller == nullptr ? 0 : controller->port();
          http_port_ = network.http() == nullptr ? 0 : network.http()->port();
          started.set_value("");
        },
        [&](const wire::Error& error) {
          failed_later_ = is_ready;
          (is_ready ? later_failure_ : started).set_value(error.detail);
          shard.stop();
        });
    if (!status.ok()) return started.set_value(status.error().detail);
    shard.run();
    if (node.state() == Node::State::kStopped) node.close();
  }

  std::thread thread_;
  Shard* shard_ = nullptr;  // on thread_, while it runs
  Node* node_ = nullptr;
  uint16_t port_ = 0;
  uint16_t controller_port_ = 0;
  uint16_t http_port_ = 0;
  std::string failure_;
  std::atomic<bool> failed_later_ = false;
  std::promise<std::string> later_failure_;
};

}  // namespace server
