// Keeps a shard from waiting for the disk when it sends a part of a file to a slow client.
//
// The part was in the page cache when the fetch was served, but may have left it since.  A thread then
// reads the next piece again, and repeats the check for damage.  One object for each connection.
#pragma once

#include <memory>
#include <string>

#include "cmd/broker/server/net/outgoing.h"
#include "storage/disk_executor.h"
#include "wire/base/callback.h"

namespace server {

class FileReload {
 public:
  // Gets why the piece must not be sent, or an empty text.  Not called after cancel().
  using Done = wire::Callback<void(const std::string& failure)>;

  // Shortens `outgoing` to a piece, and returns whether that can be sent now.  If not, `done` follows, once
  // for all calls until then.  REQUIRES: outgoing.is_file().
  bool prepare(Outgoing& outgoing, storage::DiskExecutor& threads, Done done);
  void cancel() { job_.reset(); }

 private:
  struct Job {
    Done done;  // empty once the piece is read
  };

  std::shared_ptr<Job> job_;
};

}  // namespace server
