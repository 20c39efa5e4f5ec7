// Sends requests to the nodes as a client does: through api::dispatch, over a network that may lose
// them.
//
// After a timeout the connection is closed: a request that has not been read by then is never read.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "cmd/broker/api/request_context.h"
#include "sim/cluster/sim_node.h"
#include "sim/cluster/topics.h"
#include "sim/cluster/world.h"
#include "wire/base/callback.h"

namespace sim {

// Clients and operations log in as this super user.
inline constexpr char kAdmin[] = "User:admin";

struct CallOptions {
  std::optional<int16_t> version = {};  // nothing: the highest
  std::string principal = kAdmin;
  api::ListenerKind listener = api::ListenerKind::kBroker;
};

class Requester {
 public:
  // `number`: its own among the requesters.  REQUIRES: world outlives this.
  Requester(SimWorld& world, int number)
      : Requester(world, number, world.streams.of("client", number)) {}
  Requester(SimWorld& world, int number, RandomStream& random)
      : world_(world), number_(number), random_(random) {}
  virtual ~Requester() = default;
  Requester(const Requester&) = delete;
  Requester& operator=(const Requester&) = delete;

 protected:
  template <typename Response>
  using Done = wire::Callback<void(std::optional<Response>)>;

  wire::NodeId address() const { return 1'000 + number_; }
  uint64_t connection_id() const;
  void after(wire::DurationMs delay_ms, wire::Callback<void()> action) {
    world_.scheduler.after(delay_ms, std::move(action));
  }

  // The metadata as some broker has it; null if none can be reached.
  cluster::metadata::ImagePtr metadata() const;
  // A running broker; kNoNode if there is none.
  wire::NodeId any_broker() const;
  // kNoNode if there is no leader, or the metadata is older than what this client has seen (KIP-320).
  wire::NodeId leader_of(const cluster::metadata::MetadataImage& image, const PartitionKey& key);
  // Of the partition of an internal topic that a group or a transactional id belongs to.
  wire::NodeId coordinator_of(const cluster::metadata::MetadataImage& image, std::string_view topic,
                              std::string_view id);
  // A partition of a topic that `accepts`, often of the favourite; nothing if there is none.
  std::optional<ChosenPartition> choose_partition(const cluster::metadata::MetadataImage* image,
                                                  bool (*accepts)(std::string_view topic),
                                                  uint64_t favourite_percent);

  // `done` gets nothing if there is no response in time, or the connection breaks.
  template <typename Response, typename Request>
  void call(wire::NodeId to, Request request, Done<Response> done, CallOptions options = {}) {
    const auto pending = std::make_shared<Pending<Response>>(std::move(done));
    const api::ListenerKind listener = options.listener;
    send(to, listener, pending,
         [this, to, pending, request = std::move(request), options = std::move(options)] {
           world_.node(to)->request<Response>(
               {connection_id(), options.principal, options.listener}, request,
               options.version.value_or(Request::kMaxVersion),
               Done<Response>([this, to, pending](std::optional<Response> response) {
                 pending->response = std::move(response);
                 send_response(to, pending);
               }));
         });
  }

  SimWorld& world_;
  const int number_;
  RandomStream& random_;

 private:
  struct PendingCall {
    virtual ~PendingCall() = default;
    // Only the first call has an effect.
    virtual void finish(bool with_response) = 0;
    bool is_finished = false;
  };
  template <typename Response>
  struct Pending final : PendingCall {
    explicit Pending(Done<Response> callback) : done(std::move(callback)) {}
    void finish(bool with_response) override {
      if (std::exchange(is_finished, true)) return;
      std::exchange(done, nullptr)(with_response ? std::move(response) : std::nullopt);
    }

    Done<Response> done;
    std::optional<Response> response;
  };

  void send(wire::NodeId to, api::ListenerKind listener, std::shared_ptr<PendingCall> pending,
            wire::Callback<void()> serve);
  void send_response(wire::NodeId from, std::shared_ptr<PendingCall> pending);

  std::map<PartitionKey, wire::Epoch> leader_epochs_;
  uint64_t connections_ = 0;  // that it has closed
};

}  // namespace sim
