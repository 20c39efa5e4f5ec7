// Host names that a test defines.  fake_names.cc replaces getaddrinfo() in the whole test program.
#pragma once

#include <functional>
#include <string>
#include <vector>

namespace server {

// From now on `name` resolves to these numeric addresses, in this order.
void define_host_name(const std::string& name, std::vector<std::string> addresses);
// From now on a lookup of `name` calls `error` on its thread, and fails with the result: EAI_AGAIN, for example.
void fail_host_name(const std::string& name, std::function<int()> error);

}  // namespace server
