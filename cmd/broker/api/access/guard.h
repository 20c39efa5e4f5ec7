// What stands before the handler of each API where the cluster has ACLs.
//
// A guard looks at a decoded request.  It refuses the whole of it, or takes out what the client may not do
// and says afterwards what became of that, or hides a part of the response.  So handlers see only what is
// allowed, and know nothing of ACLs; Produce, Fetch, ShareFetch and ShareAcknowledge ask for themselves.
#pragma once

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cluster/controller/refusals.h"
#include "cmd/broker/api/access/access.h"
#include "wire/base/callback.h"

namespace api {

template <typename Response>
struct Ruling {
  // The whole response: the handler is not called.
  std::optional<Response> refusal;
  // Changes the handler's response; may be empty.
  wire::Callback<void(Response&)> amend;
};

template <typename Response>
Ruling<Response> allow() {
  return {};
}
template <typename Response>
Ruling<Response> refuse(Response response) {
  return {std::move(response), nullptr};
}
template <typename Response>
Ruling<Response> amend(wire::Callback<void(Response&)> change) {
  return {std::nullopt, std::move(change)};
}

// Takes those out of the list for which `may` is false.
template <typename Entry, typename May>
std::vector<Entry> take_out(std::vector<Entry>& entries, May may) {
  std::vector<Entry> taken;
  auto kept_end = entries.begin();
  for (auto entry = entries.begin(); entry != entries.end(); ++entry) {
    if (!may(*entry)) {
      taken.push_back(std::move(*entry));
      continue;
    }
    if (kept_end != entry) *kept_end = std::move(*entry);
    ++kept_end;
  }
  entries.erase(kept_end, entries.end());
  return taken;
}

// Whether another entry has the same key: that is refused before anybody asks for rights.
template <typename Entries, typename KeyOf>
auto is_repeated_in(const Entries& entries, KeyOf key_of) {
  std::map<decltype(key_of(*entries.begin())), int> counts;
  for (const auto& entry : entries) ++counts[key_of(entry)];
  return [counts = std::move(counts), key_of](const auto& entry) {
    const auto found = counts.find(key_of(entry));
    return found != counts.end() && found->second > 1;
  };
}

// What an API needs, as the table of all APIs says it.

// Nothing: whoever is connected may ask; or its handler asks for itself.
struct Nothing {};

// What the function guard() for its messages says.
struct Guarded {
  template <typename Request, typename Response>
  static Ruling<Response> rule(const Access& access, Request& request) {
    return guard(access, request);
  }
};

// One operation on the cluster as a whole.
template <Operation kOperation>
struct OnCluster {
  template <typename Request, typename Response>
  static Ruling<Response> rule(const Access& access, Request& request) {
    if (access.may(kOperation)) return {};
    constexpr wire::ErrorCode kError = wire::ErrorCode::kClusterAuthorizationFailed;
    if constexpr (requires { cluster::controller::refused(request, kError); }) {
      return refuse(cluster::controller::refused(request, kError));
    } else {
      Response response;
      response.error_code = kError;
      if constexpr (requires { response.error_message = std::string(); })
        response.error_message = std::string(wire::error_message(kError));
      return refuse(std::move(response));
    }
  }
};

// READ on the group, as its members have it.
struct OnOwnGroup {
  template <typename Request, typename Response>
  static Ruling<Response> rule(const Access& access, Request& request) {
    if (access.may(Operation::kRead, ResourceType::kGroup, request.group_id)) return {};
    Response response;
    response.error_code = wire::ErrorCode::kGroupAuthorizationFailed;
    if constexpr (requires { response.protocol_name.reset(); }) response.protocol_name.reset();
    return refuse(std::move(response));
  }
};

}  // namespace api
