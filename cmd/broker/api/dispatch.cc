#include "cmd/broker/api/dispatch.h"

#include <utility>

#include <fmt/core.h>

#include "cmd/broker/api/address_watch.h"
#include "cmd/broker/api/api_dispatch.h"
#include "cmd/broker/api/api_table.h"
#include "cmd/broker/api/client_registry.h"
#include "cmd/broker/api/discovery/api_versions.h"
#include "cmd/broker/api/request_charge.h"
#include "cmd/broker/api/security/login.h"
#include "cmd/broker/api/zookeeper_listener.h"
#include "wire/control/request_header.h"
#include "wire/control/response_header.h"

namespace api {

std::optional<std::string> refuse_header(int16_t key, int16_t version, ListenerKind kind) {
  const ApiRow* row = find_api(key, kind);
  if (row != nullptr && row->serves(version)) return std::nullopt;
  if (row != nullptr && row->key == wire::ApiKey::kApiVersions) return std::nullopt;
  // These depend on the listener's name, which dispatch_to_handler() knows.
  if (find_zookeeper_api(key, version) != nullptr) return std::nullopt;
  const wire::ApiInfo* info = wire::api_info(key);
  if (info == nullptr)
    return fmt::format("it asked for API key {}, which Kafka does not have", key);
  if (row == nullptr)
    return fmt::format("it asked for {} (key {}), which is not served on this listener", info->name,
                       key);
  return fmt::format("it asked for {} version {}, and versions {} to {} are served", info->name,
                     version, row->min_version, row->max_version);
}

namespace {

// Until the client makes a request that it would make only of a node that it has reached.
void update_address_watch(const RequestContext& context) {
  if (context.services.clients.registry != nullptr) ClientRegistry::note_client_id(context);
  AddressWatch* const watch = context.services.clients.address_watch;
  context.connection.reached_advertised_address = AddressWatch::shows_reached(context.api_key);
  if (watch == nullptr) return;
  if (context.connection.reached_advertised_address) {
    watch->note_reached(watched_client(context));
  } else {
    watch->note_request(context.connection.id, watched_client(context));
  }
}

bool is_charged(const RequestContext& context) {
  const cluster::quota::ClientQuotas* const quotas = context.services.clients.quotas;
  if (quotas == nullptr || !quotas->any()) return false;
  // Requests between brokers and controllers are not charged.
  return context.connection.kind == ListenerKind::kBroker &&
         context.api_key != wire::ApiKey::kWriteTxnMarkers;
}

void serve_charged(const ApiRow& row, RequestContext& context, wire::Reader& reader,
                   size_t request_bytes) {
  const std::string& principal = context.connection.principal;  // "User:name"
  const auto charge = std::make_shared<RequestCharge>(
      *context.services.clients.quotas, *context.services.clock,
      cluster::quota::QuotaClient{.user = principal.substr(principal.find(':') + 1),
                                  .client_id = std::string(context.client_id_or_empty())},
      RequestCharge::Request{
          .api_key = context.api_key, .api_version = context.api_version, .bytes = request_bytes});
  context.slot.set_charge(charge);
  row.serve(context, reader);
  charge->stop_clock();
}

// Whether the request is one for its handler: the client has logged in, or needs not.
bool is_admitted(RequestContext& context, wire::Reader& reader) {
  Login* const login = context.connection.login.get();
  if (login == nullptr) return true;
  if (login->takes(context.api_key)) {
    login->take_request(context, reader);
    return false;
  }
  if (!login->has_expired(*context.services.clock)) return true;
  context.slot.fail("its session is over, and it has not logged in again");
  return false;
}

// For a key that this kind of listener lacks.  Fails the slot if it returns null.
[[gnu::noinline]] const ApiRow* find_other_api(const ConnectionInfo& connection, int16_t key,
                                               int16_t version, ResponseSlot& slot) {
  const ApiRow* const row = find_zookeeper_api(key, version);
  if (row != nullptr && is_zookeeper_listener(connection)) return row;
  slot.fail(fmt::format("it asked for {} (key {}), which is not served on this listener",
                        row != nullptr ? wire::api_name(row->key) : "an API", key));
  return nullptr;
}

}  // namespace

int32_t settle_charge(ResponseSlot& slot) {
  const int32_t throttle_ms = slot.charge()->settle(slot.suppressed());
  slot.set_throttle_ms(throttle_ms);
  return throttle_ms;
}

// Every request passes here.  Without flatten, the handlers use up what the compiler inlines in this
// batch.
[[gnu::flatten]] void dispatch_to_handler(Services& services, ConnectionInfo& connection,
                                          wire::Bytes&& frame, ResponseSlot& slot) {
  if (connection.login != nullptr && connection.login->awaits_token(frame))
    return connection.login->take_token(services, connection, frame, slot);
  const auto key = static_cast<int16_t>(frame[0] << 8 | frame[1]);
  const auto version = static_cast<int16_t>(frame[2] << 8 | frame[3]);
  const ApiRow* row = find_api(key, connection.kind);
  if (row == nullptr) [[unlikely]] {
    row = find_other_api(connection, key, version, slot);
    if (row == nullptr) return;
  }
  if (!row->serves(version)) {
    // Judged before: this is ApiVersions.  Only the correlation id can be trusted in a header of an
    // unknown version.
    const auto correlation_id = static_cast<int32_t>(
        static_cast<uint32_t>(frame[4]) << 24 | static_cast<uint32_t>(frame[5]) << 16 |
        static_cast<uint32_t>(frame[6]) << 8 | frame[7]);
    return refuse_api_versions(connection, correlation_id, slot);
  }
  const size_t request_bytes = frame.size();
  wire::Reader reader(std::move(frame));
  wire::RequestHeader header;
  header.decode(reader, wire::request_header_version(row->key, version));
  if (!reader.ok()) return slot.fail("its request header does not parse");
  RequestContext context{.services = services,
                         .connection = connection,
                         .slot = slot,
                         .api_key = row->key,
                         .api_version = version,
                         .correlation_id = header.correlation_id,
                         .client_id = std::move(header.client_id)};
  if (!is_admitted(context, reader)) return;
  if (!connection.reached_advertised_address) update_address_watch(context);
  if (is_charged(context)) return serve_charged(*row, context, reader, request_bytes);
  row->serve(context, reader);
}

void dispatch(Services& services, ConnectionInfo& connection, wire::Bytes frame,
              ResponseSlot& slot) {
  if (services.clients.hook != nullptr) [[unlikely]]
    return services.clients.hook(services, connection, std::move(frame), slot);
  dispatch_to_handler(services, connection, std::move(frame), slot);
}

void encode_response_header(wire::Writer& writer, wire::ApiKey key, int16_t version,
                            int32_t correlation_id) {
  wire::ResponseHeader header;
  header.correlation_id = correlation_id;
  header.encode(writer, wire::response_header_version(key, version));
}

}  // namespace api
