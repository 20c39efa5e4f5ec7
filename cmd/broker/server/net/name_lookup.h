// Asks name servers what host names resolve to.
//
// On a thread that nobody waits for: a name server that does not answer holds up neither the start
// nor the end of this process.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "cmd/broker/server/runtime/shard.h"
#include "cmd/platform/os/ip_address.h"
#include "wire/base/callback.h"

namespace server {

class NameLookup {
 public:
  struct Result {
    std::string host;
    std::vector<os::IpAddress> addresses;  // none: it does not resolve
    std::string failure;                   // why not
    bool is_temporary = false;             // the name servers have failed: the name may well exist
  };

  // REQUIRES: shard outlives this.  `done` is called on it, with a result for each host in its
  // order.
  NameLookup(Shard& shard, std::vector<std::string> hosts,
             wire::Callback<void(std::vector<Result>)> done);
  // `done` is not called any more.
  ~NameLookup();
  NameLookup(const NameLookup&) = delete;
  NameLookup& operator=(const NameLookup&) = delete;

 private:
  struct Mailbox;
  const std::shared_ptr<Mailbox> mailbox_;
};

// One name, on the calling thread.  Blocks.
NameLookup::Result look_up_name(std::string host);

}  // namespace server
