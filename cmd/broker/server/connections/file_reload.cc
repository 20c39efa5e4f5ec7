#include "cmd/broker/server/connections/file_reload.h"

#include <utility>

namespace server {
namespace {

// About what a socket takes at once.
constexpr size_t kReloadedBytesMax = 1 << 20;

}  // namespace

bool FileReload::prepare(Outgoing& outgoing, storage::DiskExecutor& threads, Done done) {
  // At fixed places, so that the rest of a piece that the socket has not taken needs no second reload.
  outgoing.shorten_file(kReloadedBytesMax -
                        static_cast<size_t>(outgoing.file_position()) % kReloadedBytesMax);
  if (job_ != nullptr) {
    if (job_->done) return false;
    // Without another look, so that the response gets on however little the page cache keeps.
    job_.reset();
    return true;
  }
  const int64_t from = outgoing.file_position();
  const auto size = static_cast<int64_t>(outgoing.size());
  if (outgoing.file().file_place()->is_ready(from, size)) return true;
  job_ = std::make_shared<Job>(Job{std::move(done)});
  const auto failure = std::make_shared<std::string>();
  threads.run(
      [weak = std::weak_ptr(job_), part = outgoing.file(), from, size, failure] {
        if (!weak.expired()) *failure = part.file_place()->reload(from, size);
      },
      [weak = std::weak_ptr(job_), failure] {
        if (const auto job = weak.lock()) std::exchange(job->done, nullptr)(*failure);
      });
  return false;
}

}  // namespace server
