#include "cmd/broker/server/net/name_lookup.h"

#include <algorithm>
#include <mutex>
#include <utility>

#include "cmd/platform/os/resolve.h"
#include "cmd/platform/os/worker_thread.h"

namespace server {

NameLookup::Result look_up_name(std::string host) {
  NameLookup::Result result{.host = std::move(host), .addresses = {}, .failure = {}};
  const os::Resolution found = os::resolve(result.host);
  if (found.error != 0) {
    result.failure = os::resolve_error_text(found.error);
    result.is_temporary = os::is_temporary_resolve_error(found.error);
  }
  for (const os::Endpoint& endpoint : found.endpoints) result.addresses.push_back(endpoint.ip());
  return result;
}

// Between the thread and the shard: whichever goes first, the other notices.
struct NameLookup::Mailbox {
  std::mutex mutex;
  Shard* shard = nullptr;  // null: nobody is interested any more; guarded by mutex
  wire::Callback<void(std::vector<Result>)> done;  // the shard's, untouched by the thread
};

NameLookup::NameLookup(Shard& shard, std::vector<std::string> hosts,
                       wire::Callback<void(std::vector<Result>)> done)
    : mailbox_(std::make_shared<Mailbox>()) {
  mailbox_->shard = &shard;
  mailbox_->done = std::move(done);
  const auto finish = [mailbox = mailbox_](std::vector<Result> results) {
    const std::lock_guard lock(mailbox->mutex);
    if (mailbox->shard == nullptr) return;
    mailbox->shard->post([mailbox, results = std::move(results)]() mutable {
      if (mailbox->done) mailbox->done(std::move(results));
    });
  };
  const auto thread = os::start_worker_thread("name lookup", [finish, hosts] {
    std::vector<Result> results;
    results.reserve(hosts.size());
    for (const std::string& host : hosts) results.push_back(look_up_name(host));
    finish(std::move(results));
  });
  if (thread) {
    pthread_detach(*thread);
    return;
  }
  std::vector<Result> failures(hosts.size());
  for (size_t i = 0; i < hosts.size(); ++i) {
    failures[i].host = std::move(hosts[i]);
    failures[i].failure = thread.error().detail;
    failures[i].is_temporary = true;
  }
  finish(std::move(failures));
}

NameLookup::~NameLookup() {
  const std::lock_guard lock(mailbox_->mutex);
  mailbox_->shard = nullptr;
  mailbox_->done = nullptr;
}

}  // namespace server
