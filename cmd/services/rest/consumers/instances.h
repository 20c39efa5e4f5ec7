// The consumer instances of one proxy.  Each belongs to the user who has created it.  Thread-safe.
#pragma once

#include <atomic>
#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include "cmd/services/rest/call.h"
#include "cmd/services/rest/consumers/instance.h"

namespace rest {

class Instances {
 public:
  struct Limits {
    size_t count_max = 500;
    std::string_view way_to_more = "raise odradek.rest.proxy.max.consumers";
    std::chrono::milliseconds idle_limit{300'000};  // odradek.rest.proxy.consumer.timeout.ms
  };

  // REQUIRES: `is_stopping` outlives this, and is true when this is destroyed.
  Instances(Limits limits, ReadMemory memory, const std::atomic<bool>& is_stopping)
      : limits_(limits), memory_(std::move(memory)), is_stopping_(is_stopping) {}

  // Reads without an instance take from it, too.
  const ReadMemory& memory() const { return memory_; }

  // POST /consumers/GROUP.
  Result<Body> create(const Call& call);
  // A request to /consumers/GROUP/instances/NAME or below.  The instance's thread responds.
  void serve(const http::ServerRequest& request, std::span<const std::string> path,
             const std::string& user, wire::Reply<http::ServerResponse> reply);
  // Closes all of them, without a commit.  It does not wait.
  void abandon_all();

 private:
  using Key = std::tuple<std::string, std::string, std::string>;  // user, group, name

  // Takes the name.  The instance is null while it starts.
  Result<> reserve(const Key& key);

  const Limits limits_;
  const ReadMemory memory_;
  const std::atomic<bool>& is_stopping_;
  std::mutex mutex_;
  std::map<Key, std::unique_ptr<Instance>> instances_;  // guarded by mutex_
  // The same.  Their last commit may take as long as a rebalance, and no request waits for that.
  std::vector<std::unique_ptr<Instance>> closing_;
};

}  // namespace rest
