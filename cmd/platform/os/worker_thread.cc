#include "cmd/platform/os/worker_thread.h"

#include <cstring>
#include <memory>
#include <utility>

#include <fmt/core.h>
#include <signal.h>

namespace os {
namespace {

// The usual size on Linux.  Darwin's is 512 KiB.
constexpr size_t kStackBytesMin = size_t{8} << 20;

int create_thread(pthread_t& thread, void* (*run)(void*), void* argument) {
  pthread_attr_t attributes;
  if (const int error = pthread_attr_init(&attributes); error != 0) return error;
  size_t bytes = 0;
  pthread_attr_getstacksize(&attributes, &bytes);
  if (bytes < kStackBytesMin) pthread_attr_setstacksize(&attributes, kStackBytesMin);
  const int error = pthread_create(&thread, &attributes, run, argument);
  pthread_attr_destroy(&attributes);
  return error;
}

}  // namespace

void begin_worker_thread(const char* name) {
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, nullptr);
  name_this_thread(name);
}

wire::Result<pthread_t> start_worker_thread(std::string name, wire::Callback<void()> body) {
  struct Start {
    std::string name;
    wire::Callback<void()> body;
  };
  const auto run = [](void* argument) -> void* {
    const std::unique_ptr<Start> start(static_cast<Start*>(argument));
    begin_worker_thread(start->name.c_str());
    start->body();
    return nullptr;
  };
  auto* const start = new Start{std::move(name), std::move(body)};
  pthread_t thread{};
  const int error = create_thread(thread, run, start);
  if (error == 0) return thread;
  const std::unique_ptr<Start> unused(start);
  return wire::Error{
      wire::ErrorCode::kUnknownServerError,
      fmt::format("the thread '{}' cannot be started: {}. Raise `ulimit -u` or pids.max",
                  unused->name, std::strerror(error))};
}

}  // namespace os
