#include "tests/unit/cmd/broker/server/peers/fake_names.h"

#include <map>
#include <mutex>
#include <utility>

#include <dlfcn.h>
#include <netdb.h>

namespace server {
namespace {

struct FakeName {
  std::vector<std::string> addresses = {};
  std::function<int()> error = nullptr;
};

struct FakeNames {
  std::mutex mutex;
  std::map<std::string, FakeName> by_name;
};

// Never destroyed: the thread of a lookup may outlive main().
FakeNames& fake_names() {
  static auto* const names = new FakeNames;
  return *names;
}

FakeName fake_name_of(const char* host) {
  const std::lock_guard lock(fake_names().mutex);
  const auto found = fake_names().by_name.find(host == nullptr ? "" : host);
  return found == fake_names().by_name.end() ? FakeName() : found->second;
}

}  // namespace

void define_host_name(const std::string& name, std::vector<std::string> addresses) {
  const std::lock_guard lock(fake_names().mutex);
  fake_names().by_name[name] = {.addresses = std::move(addresses)};
}

void fail_host_name(const std::string& name, std::function<int()> error) {
  const std::lock_guard lock(fake_names().mutex);
  fake_names().by_name[name] = {.error = std::move(error)};
}

}  // namespace server

// The C library resolves all other names.  Its freeaddrinfo() frees entry by entry, so lists can be joined.
extern "C" int getaddrinfo(const char* host, const char* service, const addrinfo* hints,
                           addrinfo** found) {
  using Function = int (*)(const char*, const char*, const addrinfo*, addrinfo**);
  static const auto next = reinterpret_cast<Function>(dlsym(RTLD_NEXT, "getaddrinfo"));
  const server::FakeName fake = server::fake_name_of(host);
  if (fake.error) return fake.error();
  if (fake.addresses.empty()) return next(host, service, hints, found);
  for (const std::string& address : fake.addresses) {
    if (const int error = next(address.c_str(), service, hints, found); error != 0) return error;
    while (*found != nullptr) found = &(*found)->ai_next;
  }
  return 0;
}
