// Takes the requests under /api/ to their routes, if they may go there.
//
// In this order: no foreign web page has sent it (own_names.h has checked Host and Origin); its route is
// on; the person has logged in to a listener of this broker; none of their ACLs names a host; the
// broker's ACLs allow what the route needs.
// There are no cookies, so a browser adds no login to a request by itself.
//
// Lives on shard 0.  The HTTP server's limit of connections bounds the work that waits.
#pragma once

#include <atomic>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include "cluster/timers.h"
#include "cmd/broker/api/services.h"
#include "cmd/broker/http/client_pool.h"
#include "cmd/broker/http/console/route.h"
#include "cmd/broker/http/host.h"
#include "cmd/platform/http/memory_share.h"

namespace console {

// Whether the client's user has the operation on the cluster.  REQUIRES: need is one about the cluster.
wire::Status check_cluster_right(client::Client& client, Need need);

class Router {
 public:
  // REQUIRES: services outlives this.
  explicit Router(api::Services& services) : services_(services) {}
  ~Router();

  // REQUIRES: no request has come yet.
  void add(Route route);
  // Lists a request. REQUIRES: the route of its path is added, and no request has come yet.
  void describe(const Usage& usage);
  // Returns each listed request with the guards of its route, as JSON. Any thread may call it.
  std::string usages_json() const;
  void open(std::unique_ptr<http_ports::Host> host);
  void serve(const http::ServerRequest& request, wire::Reply<http::ServerResponse> reply);

  // Runs `work` on a worker thread, with a client that has this broker's own rights, or with null if there
  // is none now.
  void run_as_broker(std::function<void(client::Client*)> work);
  // On a worker thread.  See Call::on_shard().
  bool wait_for_shard(const std::function<void(api::Services&)>& task);

  api::Services& services() const { return services_; }
  const http_ports::Host& host() const { return *host_; }
  // The requests that read records share this.
  const std::shared_ptr<http::MemoryShare>& record_memory() const { return record_memory_; }

 private:
  // A route guards all methods and all paths below its own, before its handler tells them apart.
  struct Mount {
    std::string_view method = {};
    std::string pattern;
    Route route;
  };

  // Nothing: the request goes on to the route's handler on the shard.  `acls` is null if none
  // concern the person.
  std::optional<http::ServerResponse> work(const Route& route, const http::ServerRequest& request,
                                           const http_ports::OwnListener& listener,
                                           const http_ports::Credentials& person,
                                           const cluster::metadata::MetadataImage* acls);
  void run(wire::Callback<void()> job);

  api::Services& services_;
  std::vector<Mount> mounts_;  // the longest pattern first
  std::vector<Usage> usages_;
  std::unique_ptr<http_ports::Host> host_;
  std::shared_ptr<http::MemoryShare> record_memory_;
  cluster::Timer expiry_timer_;
  // Shared with the tasks that are posted to the shard, which may outlive this.
  const std::shared_ptr<std::atomic<bool>> is_stopping_ = std::make_shared<std::atomic<bool>>();
  http_ports::ClientPool clients_{*is_stopping_};
  std::mutex mutex_;
  std::condition_variable shard_done_;
};

}  // namespace console
