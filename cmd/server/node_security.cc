#include "cmd/server/node_security.h"

#include <algorithm>
#include <utility>

#include "wire/base/log.h"

namespace server {
namespace {

constexpr wire::DurationMs kWatchIntervalMs = 5'000;

bool uses_files(const SecuritySnapshot& snapshot) {
  const auto is_secured = [](const SecuredListener& listener) {
    return listener.security != nullptr || listener.is_closed;
  };
  const auto logs_in = [](const auto& peer) {
    return !peer.second.ok() || *peer.second != nullptr;
  };
  return std::any_of(snapshot.listeners.begin(), snapshot.listeners.end(), is_secured) ||
         std::any_of(snapshot.peers.begin(), snapshot.peers.end(), logs_in);
}

}  // namespace

NodeSecurity::NodeSecurity(Shard& shard, const cluster::config::BrokerConfig& config,
                           wire::Callback<void()> on_change)
    : shard_(shard),
      config_(config),
      on_change_(std::move(on_change)),
      reader_(config),
      thread_(shard, "key files", 1) {}

wire::Status NodeSecurity::open() {
  auto snapshot = reader_.open();
  if (!snapshot.ok()) return snapshot.error();
  snapshot_ = *std::move(snapshot);
  watch_files();
  return {};
}

void NodeSecurity::stop() {
  is_stopped_ = true;
  shard_.cancel(std::exchange(watch_timer_, cluster::kNoTimer));
  thread_.stop();
}

void NodeSecurity::watch_files() {
  if (watch_timer_ != cluster::kNoTimer || !uses_files(snapshot_)) return;
  watch_timer_ = shard_.schedule(kWatchIntervalMs, [this] {
    watch_timer_ = cluster::kNoTimer;
    read();
  });
}

void NodeSecurity::update(const cluster::config::Layers& layers) {
  DynamicSecurity dynamic = DynamicSecurity::of(layers);
  if (dynamic == dynamic_) return;
  dynamic_ = std::move(dynamic);
  read();
}

void NodeSecurity::read() {
  if (is_stopped_) return;
  must_read_again_ = is_reading_;
  if (std::exchange(is_reading_, true)) return;
  auto result = std::make_shared<std::optional<SecuritySnapshot>>();
  thread_.run([this, result, dynamic = dynamic_,
               stage = stage_] { *result = reader_.update(dynamic, stage); },
              [this, result] { on_read(std::move(*result)); });
}

void NodeSecurity::on_read(std::optional<SecuritySnapshot> snapshot) {
  is_reading_ = false;
  if (is_stopped_) return;
  if (snapshot) {
    snapshot_ = *std::move(snapshot);
    on_change_();
  }
  if (must_read_again_) return read();
  watch_files();
  if (serve_) before_serving(std::exchange(serve_, nullptr));
}

void NodeSecurity::before_serving(wire::Callback<void()> serve) {
  if (is_reading_) {
    serve_ = std::move(serve);
    return;
  }
  stage_ = SecurityReader::Stage::kServing;
  serve();
}

void NodeSecurity::check(cluster::metadata::ConfigMap configs,
                         wire::Callback<void(wire::Status)> done) {
  DynamicSecurity after = DynamicSecurity::of({config_, configs, dynamic_.all_brokers});
  if (after == dynamic_) return done({});
  auto result = std::make_shared<wire::Status>();
  thread_.run([this, result, before = dynamic_,
               after = std::move(after)] { *result = reader_.check(before, after); },
              [result, done = std::move(done)]() mutable { done(std::move(*result)); });
}

std::shared_ptr<const security::ClientSecurity> NodeSecurity::towards(cluster::PeerRole role) {
  const SecuritySnapshot::Client& client = snapshot_.peers.at(role);
  if (client.ok()) return *client;
  if (lacks_logged_.insert(role).second) {
    wire::log::error("this node cannot connect to other {}: {}",
                     role == cluster::PeerRole::kBroker ? "brokers" : "controllers",
                     client.error().detail);
  }
  return nullptr;
}

}  // namespace server
