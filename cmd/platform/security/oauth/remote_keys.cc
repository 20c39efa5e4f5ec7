#include "cmd/platform/security/oauth/remote_keys.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/core.h>
#include <poll.h>

#include "wire/base/log.h"

namespace security {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

wire::DurationMs now_ms() {
  return std::chrono::duration_cast<milliseconds>(steady_clock::now().time_since_epoch()).count();
}

// How long a start waits for the address.
constexpr wire::DurationMs kFirstWaitMsMax = 30'000;

// NETWORK_EXCEPTION: a retry may work.
wire::Result<std::string> fetch_document(const http::Url& url, const http::ClientOptions& options) {
  auto response =
      http::send({.url = url, .headers = {{"Accept", "application/json, */*;q=0.5"}}}, options);
  if (!response.ok()) return response.error();
  const int status = response->status;
  if (status == 200) return std::move(response->body);
  if (status / 100 == 3) {
    return wire::Error{wire::ErrorCode::kInvalidConfig,
                       fmt::format("it redirects (status {}): set the final address", status)};
  }
  const bool is_retriable = status >= 500 || status == 429;
  return wire::Error{
      is_retriable ? wire::ErrorCode::kNetworkException : wire::ErrorCode::kInvalidConfig,
      fmt::format("it responds with status {}", status)};
}

}  // namespace

RemoteKeys::RemoteKeys(http::Url url, std::shared_ptr<const tls::TlsContext> tls,
                       const KeySchedule::Options& options)
    : url_(std::move(url)),
      first_wait_ms_(std::min(options.backoff_max_ms, kFirstWaitMsMax)),
      tls_(std::move(tls)),
      schedule_(options) {}

RemoteKeys::~RemoteKeys() {
  {
    const std::lock_guard lock(mutex_);
    is_closing_ = true;
  }
  changed_.notify_all();
  cancelled_.set();
  if (thread_.joinable()) thread_.join();
}

wire::Status RemoteKeys::open() {
  const wire::DurationMs end_ms = now_ms() + first_wait_ms_;
  wire::Status fetched = fetch();
  // Whoever starts together with this broker may take longer.  A signal ends the wait.
  while (!fetched.ok() && fetched.error().code == wire::ErrorCode::kNetworkException &&
         schedule_.next_ms() < end_ms) {
    const wire::DurationMs wait_ms = std::max<wire::DurationMs>(schedule_.next_ms() - now_ms(), 0);
    if (::poll(nullptr, 0, static_cast<int>(wait_ms)) < 0) break;
    fetched = fetch();
  }
  if (fetched.ok()) thread_ = std::thread([this] { fetch_again_and_again(); });
  return fetched;
}

wire::Status RemoteKeys::fetch() {
  std::shared_ptr<const tls::TlsContext> tls;
  {
    const std::lock_guard lock(mutex_);
    tls = tls_;
  }
  const auto document = fetch_document(url_, {.tls = tls, .cancelled = cancelled_.descriptor()});
  auto keys = document.ok() ? TokenKeys::parse(*document) : document.error();
  const std::lock_guard lock(mutex_);
  if (!keys.ok()) {
    schedule_.note_failure(now_ms());
    return keys.error();
  }
  schedule_.note_success(now_ms());
  keys_ = std::make_shared<const TokenKeys>(*std::move(keys));
  return {};
}

void RemoteKeys::fetch_again_and_again() {
  std::string failure;  // of the last fetch
  std::unique_lock lock(mutex_);
  while (!is_closing_) {
    if (const wire::DurationMs wait_ms = schedule_.next_ms() - now_ms(); wait_ms > 0) {
      changed_.wait_for(lock, milliseconds(wait_ms));
      continue;
    }
    lock.unlock();
    const auto fetched = fetch();
    lock.lock();
    const std::string before = std::exchange(failure, fetched.ok() ? "" : fetched.error().detail);
    if (is_closing_ || failure == before) continue;
    if (failure.empty()) {
      wire::log::info("the keys of OAuth tokens were fetched from {} again", url_.authority());
    } else {
      wire::log::warn("the keys of OAuth tokens stay as they were: {}: {}", url_.authority(),
                      failure);
    }
  }
}

void RemoteKeys::trust(std::shared_ptr<const tls::TlsContext> tls) {
  const std::lock_guard lock(mutex_);
  tls_ = std::move(tls);
}

std::shared_ptr<const TokenKeys> RemoteKeys::newest() const {
  const std::lock_guard lock(mutex_);
  return keys_;
}

void RemoteKeys::ask_for(std::string_view key_id) {
  {
    const std::lock_guard lock(mutex_);
    if (!schedule_.ask_for(key_id, now_ms())) return;
  }
  changed_.notify_all();
}

}  // namespace security
