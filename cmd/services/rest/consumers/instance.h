// A consumer instance: a consumer on a thread of its own, which serves the instance's requests in turn
// and keeps the consumer in its group between them.
//
// A commit never covers a record that was not returned.  The consumer goes on only when the last
// response has reached its client's connection; if that was closed, the records are read again.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <memory>
#include <mutex>
#include <optional>

#include <pthread.h>

#include "cmd/services/rest/consumers/instance_options.h"
#include "cmd/services/rest/consumers/record_page.h"

namespace rest {

class Instance {
 public:
  using Time = std::chrono::steady_clock::time_point;
  using Handler = Result<Body> (*)(Consumer& consumer, const wire::Json& body);

  struct Task {
    enum class Kind : uint8_t { kHandler, kRead, kClose };

    Kind kind = Kind::kHandler;
    Handler handler = nullptr;
    wire::Json body = {};
    // Of a read.
    Time deadline = {};
    size_t bytes_max = SIZE_MAX;

    std::string_view content_type = kV2Type;
    std::optional<wire::Reply<http::ServerResponse>> reply = {};
  };

  struct Surroundings {
    client::ConnectOptions connect;
    std::optional<registry::RegistryClient>
        registry;                          // REQUIRES: it is there for a format with a schema
    std::chrono::milliseconds idle_limit;  // without a request for so long, it closes
    const std::atomic<bool>& is_stopping;  // then no call waits any more
    ReadMemory memory;
  };

  // Blocks, to connect.
  static wire::Result<std::unique_ptr<Instance>> start(InstanceOptions options,
                                                       Surroundings surroundings);
  // Waits for the thread.  REQUIRES: it is closed, or is_stopping is true.
  ~Instance();

  const InstanceOptions& options() const { return options_; }
  // Any thread may call these.  A closed instance responds that it does not exist.
  void post(Task task);
  bool is_closed() const { return is_closed_; }
  // Its thread has nothing left to do.
  bool has_ended() const { return has_ended_; }
  // Closes it without a commit.
  void abandon();

 private:
  // Shared with the HTTP server, which may outlive this.
  struct Delivery {
    std::mutex mutex;
    std::condition_variable ended;
    std::optional<bool> is_written;
  };

  Instance(InstanceOptions options, Surroundings surroundings);

  void run();
  // Nothing after a while without one.
  std::optional<Task> next_task();
  void serve(Task& task);
  void read(Task& task);
  Result<> fill(RecordPage& page, Task& task, ReadClaim& claim);
  void deliver(RecordPage& page, Task& task, ReadClaim& claim);
  client::Cancellation while_waiting();

  const InstanceOptions options_;
  const Surroundings around_;
  std::optional<pthread_t> thread_;
  std::atomic<bool> is_closed_ = false;
  std::atomic<bool> has_ended_ = false;
  std::atomic<bool> is_abandoned_ = false;
  std::atomic<bool> has_closing_task_ = false;

  std::mutex mutex_;  // guards tasks_
  std::condition_variable has_task_;
  std::deque<Task> tasks_;

  // For the thread alone.
  client::Caller caller_;
  std::unique_ptr<client::Client> client_;
  std::optional<Consumer> consumer_;
  std::optional<registry::RecordDecoder> decoder_;
  Task* joining_read_ = nullptr;
  Time expires_at_;
};

Problem no_instance();

}  // namespace rest
