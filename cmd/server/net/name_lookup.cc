#include "cmd/server/net/name_lookup.h"

#include <algorithm>
#include <mutex>
#include <thread>
#include <utility>

#include "cmd/os/resolve.h"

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
  std::thread([mailbox = mailbox_, hosts = std::move(hosts)]() mutable {
    std::vector<Result> results;
    for (std::string& host : hosts) results.push_back(look_up_name(std::move(host)));
    const std::lock_guard lock(mailbox->mutex);
    if (mailbox->shard == nullptr) return;
    mailbox->shard->post([mailbox, results = std::move(results)]() mutable {
      if (mailbox->done) mailbox->done(std::move(results));
    });
  }).detach();
}

NameLookup::~NameLookup() {
  const std::lock_guard lock(mailbox_->mutex);
  mailbox_->shard = nullptr;
  mailbox_->done = nullptr;
}

}  // namespace server
