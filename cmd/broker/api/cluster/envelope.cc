// Envelope (key 58), v0.  KIP-590: a client's request that a broker has sent on to the controller.
#include "wire/api/envelope.h"

#include <memory>
#include <utility>

#include "cmd/broker/api/api_table.h"
#include "cmd/broker/api/cluster/handlers.h"
#include "cmd/broker/api/forwarding.h"
#include "cmd/broker/api/request_charge.h"
#include "cmd/broker/api/response_errors.h"
#include "wire/control/request_header.h"
#include "wire/reader.h"

namespace api {
namespace {

using wire::ErrorCode;

// Where the response to the request inside goes; deletes itself with it.
class EnvelopeSlot final : public ResponseSlot {
 public:
  EnvelopeSlot(ConnectionInfo connection, wire::Reply<wire::EnvelopeResponse> reply)
      : connection_(std::move(connection)), reply_(std::move(reply)) {}
  ~EnvelopeSlot() = default;

  ConnectionInfo& connection() { return connection_; }

  void fill() override {
    wire::EnvelopeResponse response;
    response.response_data = this->response().take_contiguous();
    response.error_code = error_;
    end(std::move(response));
  }
  void fail(std::string_view) override { refuse(ErrorCode::kInvalidRequest); }
  void note_errors(const ErrorCounts& errors) override {
    // The broker asks the next controller then.
    if (errors.has(ErrorCode::kNotController)) error_ = ErrorCode::kNotController;
  }
  void refuse(ErrorCode error) {
    wire::EnvelopeResponse response;
    response.error_code = error;
    end(std::move(response));
  }

 private:
  void end(wire::EnvelopeResponse response) {
    auto reply = std::move(reply_);
    delete this;
    reply(std::move(response));
  }

  ConnectionInfo connection_;
  wire::Reply<wire::EnvelopeResponse> reply_;
  ErrorCode error_ = ErrorCode::kNone;
};

// controller_mutation_rate is enforced where the changes are decided (KIP-599).
void charge_forwarded(RequestContext& context) {
  cluster::quota::ClientQuotas* const quotas = context.services.clients.quotas;
  if (quotas == nullptr || !quotas->any()) return;
  const std::string& principal = context.connection.principal;
  context.slot.set_charge(std::make_shared<RequestCharge>(
      *quotas, *context.services.clock,
      cluster::quota::QuotaClient{.user = principal.substr(principal.find(':') + 1),
                                  .client_id = std::string(context.client_id_or_empty())},
      RequestCharge::Request{.api_key = context.api_key,
                             .api_version = context.api_version,
                             .bytes = 0,
                             .is_forwarded = true}));
}

}  // namespace

void handle_envelope(RequestContext& context, wire::EnvelopeRequest request,
                     wire::Reply<wire::EnvelopeResponse> reply) {
  ConnectionInfo connection;
  connection.id = context.connection.id;
  connection.view = context.connection.view;
  connection.kind = ListenerKind::kController;
  connection.is_envelope = true;
  connection.client_host = address_of_envelope(request.client_host_address);
  if (request.request_principal)
    connection.principal = principal_of_envelope(*request.request_principal);
  const bool is_whole = !connection.client_host.empty() && !connection.principal.empty();
  auto* const slot = new EnvelopeSlot(std::move(connection), std::move(reply));
  if (!is_whole || request.request_data.size() < 4) return slot->refuse(ErrorCode::kInvalidRequest);
  // Until the node has caught up, its authorizer denies every client.  The broker tries again.
  if (context.services.local_image != nullptr) return slot->refuse(ErrorCode::kNotController);

  const auto key = wire::load_big_endian<int16_t>(request.request_data.data());
  const auto version = wire::load_big_endian<int16_t>(request.request_data.data() + 2);
  const ApiRow* const row = find_api(key, ListenerKind::kController);
  if (row == nullptr || row->key == wire::ApiKey::kEnvelope)
    return slot->refuse(ErrorCode::kInvalidRequest);
  if (!row->serves(version)) return slot->refuse(ErrorCode::kUnsupportedVersion);
  wire::Reader reader(std::move(request.request_data));
  wire::RequestHeader header;
  header.decode(reader, wire::request_header_version(row->key, version));
  if (!reader.ok()) return slot->refuse(ErrorCode::kInvalidRequest);
  RequestContext inner{.services = context.services,
                       .connection = slot->connection(),
                       .slot = *slot,
                       .api_key = row->key,
                       .api_version = version,
                       .correlation_id = header.correlation_id,
                       .client_id = std::move(header.client_id)};
  charge_forwarded(inner);
  row->serve(inner, reader);
}

}  // namespace api
