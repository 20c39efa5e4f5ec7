// What a handler knows about the request beyond its message: who sent it, where, at which version.
//
// Valid during the handler's call only: a handler that responds later copies what it needs, or
// keeps the Services, which stay.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "cmd/broker/api/advertised_view.h"
#include "cmd/broker/api/response_slot.h"
#include "cmd/broker/api/services.h"
#include "wire/api_key.h"

namespace api {

class Login;
class ResponseMemoryLimit;

// Which listener a request may come from.
enum class ListenerKind : uint8_t { kBroker = 1, kController = 2 };

// A client's connection, as handlers see it.  Lives as long as the connection.
struct ConnectionInfo {
  uint64_t id = 0;  // unique in this process
  AdvertisedViewPtr view = no_advertised_view();
  // "172.18.0.2:9092", this end of the connection, if the client may not reach what is advertised.
  std::string dialled_address;
  // Of the connection's shard; null: no connection waits for the response.
  ResponseMemoryLimit* client_memory = nullptr;
  ResponseMemoryLimit* follower_memory = nullptr;
  // Whether the connection can send parts of files as they lie there.
  bool sends_files = false;
  // Whether the client has made a request that it makes only of a node that it has found.
  bool reached_advertised_address = false;
  ListenerKind kind = ListenerKind::kBroker;
  bool is_envelope = false;  // a broker has forwarded the request (KIP-590)
  // Set on the handlers' shard.  With odradek.shards > 1 a request may be served after that.
  mutable bool is_closed = false;
  uint16_t client_port = 0;
  std::string client_host;  // "127.0.0.1"; Apache shows it as "/127.0.0.1" in group descriptions
  // Until the client has proved who it is, and for as long as it may do so again; null: nobody logs in
  // at this listener.
  std::shared_ptr<Login> login;
  std::string principal = "User:ANONYMOUS";
  std::string client_software_name;  // from ApiVersions v3+ (KIP-511)
  std::string client_software_version;
  std::string first_client_id;  // for the console; empty without it
  // Why the broker has closed the connection.  The connection's shard writes it before it reports
  // the close, so read it only if is_closed.
  std::string close_reason = {};
};

struct RequestContext {
  Services& services;
  ConnectionInfo& connection;
  ResponseSlot& slot;

  wire::ApiKey api_key;
  int16_t api_version;
  int32_t correlation_id;
  std::optional<std::string> client_id;

  std::string_view client_id_or_empty() const {
    return client_id ? std::string_view(*client_id) : std::string_view();
  }

  // Produce with acks=0: the client reads no response.  Call before the Reply.  If the response has
  // an error, the connection is closed, which is how such a client learns of it.
  void expect_no_response() { slot.suppress_response(); }
};

}  // namespace api
