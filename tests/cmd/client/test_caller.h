// The Caller of the clients in tests: it never cancels, and prints the warnings.
#pragma once

#include <cstdio>
#include <memory>
#include <string>

#include "cmd/client/client.h"

namespace client {

inline Caller& test_caller() {
  thread_local Caller caller({
      .cancellation = [] { return Cancellation::kNone; },
      .warn = [](const std::string& text) { std::fprintf(stderr, "WARN %s\n", text.c_str()); },
  });
  return caller;
}

inline wire::Result<std::unique_ptr<Client>> connect_for_test(const std::string& bootstrap) {
  return Client::connect({.bootstrap = bootstrap}, test_caller());
}

}  // namespace client
