#include "tests/cmd/server/peers/fake_names.h"

#include <map>
#include <mutex>
#include <utility>

#include <dlfcn.h>
#include <netdb.h>

namespace server {
namespace {

struct FakeNames {
  std::mutex mutex;
  std::map<std::string, std::vector<std::string>> addresses;
};

// Never destroyed: the thread of a lookup may outlive main().
FakeNames& fake_names() {
  static auto* const names = new FakeNames;
  return *names;
}

std::vector<std::string> fake_addresses_of(const char* host) {
  const std::lock_guard lock(fake_names().mutex);
  const auto found = fake_names().addresses.find(host == nullptr ? "" : host);
  return found == fake_names().addresses.end() ? std::vector<std::string>() : found->second;
}

}  // namespace

void define_host_name(const std::string& name, std::vector<std::string> addresses) {
  const std::lock_guard lock(fake_names().mutex);
  fake_names().addresses[name] = std::move(addresses);
}

}  // namespace server

// The C library resolves all other names.  Its freeaddrinfo() frees entry by entry, so lists can be joined.
extern "C" int getaddrinfo(const char* host, const char* service, const addrinfo* hints,
                           addrinfo** found) {
  using Function = int (*)(const char*, const char*, const addrinfo*, addrinfo**);
  static const auto next = reinterpret_cast<Function>(dlsym(RTLD_NEXT, "getaddrinfo"));
  const std::vector<std::string> addresses = server::fake_addresses_of(host);
  if (addresses.empty()) return next(host, service, hints, found);
  for (const std::string& address : addresses) {
    if (const int error = next(address.c_str(), service, hints, found); error != 0) return error;
    while (*found != nullptr) found = &(*found)->ai_next;
  }
  return 0;
}
