// Decodes a request, calls its guard and its handler, and encodes the response.  One instance for each row of
// the table.
#pragma once

#include <optional>
#include <type_traits>
#include <utility>

#include "cmd/broker/api/access/guard.h"
#include "cmd/broker/api/request_context.h"
#include "cmd/broker/api/response_errors.h"
#include "wire/api/create_acls.h"
#include "wire/api/delete_acls.h"
#include "wire/api/describe_acls.h"
#include "wire/api/produce.h"
#include "wire/base/reply.h"
#include "wire/reader.h"
#include "wire/writer.h"

namespace api {

// Whether the response to a request that expects none (acks=0) has an error, which closes the
// connection.
template <typename Response>
bool closes_silent_connection(const Response&) {
  return false;
}
bool closes_silent_connection(const wire::ProduceResponse& response);

// Why Apache's request classes refuse to parse a request that is well-formed; null if they parse
// it.
template <typename Request>
const char* unreadable(const Request&) {
  return nullptr;
}
const char* unreadable(const wire::DescribeAclsRequest& request);
const char* unreadable(const wire::CreateAclsRequest& request);
const char* unreadable(const wire::DeleteAclsRequest& request);

// The response header for a request's version.
void encode_response_header(wire::Writer& writer, wire::ApiKey key, int16_t version,
                            int32_t correlation_id);

// Charges what a request has cost; returns for how long its client is throttled.
int32_t settle_charge(ResponseSlot& slot);

// Encodes the response of a request into its slot.  Small enough for a Reply to hold without an
// allocation.
struct ResponseDelivery {
  ResponseSlot* slot;
  int32_t correlation_id;
  int16_t version;

  template <typename Response>
  void deliver(Response& response) const {
    if (slot->charge() != nullptr) {
      const int32_t throttle_ms = settle_charge(*slot);
      if constexpr (requires { response.throttle_time_ms; })
        response.throttle_time_ms = throttle_ms;
    }
    if (slot->suppressed()) {
      if (closes_silent_connection(response)) return slot->fail("a produce with acks=0 failed");
      return slot->fill();
    }
    encode_response_header(slot->response(), Response::kApiKey, version, correlation_id);
    response.encode(slot->response(), version);
    ErrorCounts errors;
    add_errors(response, errors);
    if (!errors.empty()) slot->note_errors(errors);
    slot->fill();
  }
  void fail() const { slot->fail("its handler gave no response (a bug of this broker)"); }
};

inline ResponseDelivery delivery_to(RequestContext& context) {
  return {&context.slot, context.correlation_id, context.api_version};
}

template <typename Request, typename Response>
using Handler = void (*)(RequestContext&, Request, wire::Reply<Response>);

template <typename Request, typename Response>
wire::Reply<Response> reply_to(RequestContext& context) {
  return wire::Reply<Response>(
      [delivery = delivery_to(context)](std::optional<Response>&& response) {
        response ? delivery.deliver(*response) : delivery.fail();
      });
}

// Where the cluster has ACLs: what the API needs comes first.
template <typename Needs, typename Request, typename Response>
void serve_guarded(Handler<Request, Response> handle, RequestContext& context, Request request) {
  Ruling<Response> ruling = Needs::template rule<Request, Response>(Access(context), request);
  const ResponseDelivery delivery = delivery_to(context);
  if (ruling.refusal) return delivery.deliver(*ruling.refusal);
  if (!ruling.amend)
    return handle(context, std::move(request), reply_to<Request, Response>(context));
  handle(context, std::move(request),
         wire::Reply<Response>([delivery, amend = std::move(ruling.amend)](
                                   std::optional<Response>&& response) mutable {
           if (!response) return delivery.fail();
           amend(*response);
           delivery.deliver(*response);
         }));
}

template <typename Needs, typename Request, typename Response>
void serve_with(Handler<Request, Response> handle, RequestContext& context, wire::Reader& reader) {
  Request request;
  request.decode(reader, context.api_version);
  if (!reader.ok()) return context.slot.fail("its body does not parse");
  if (const char* why = unreadable(request)) return context.slot.fail(why);
  if constexpr (!std::is_same_v<Needs, Nothing>) {
    if (context.services.clients.access_control != nullptr)
      return serve_guarded<Needs>(handle, context, std::move(request));
  }
  handle(context, std::move(request), reply_to<Request, Response>(context));
}

template <auto kHandler, typename Needs>
void serve(RequestContext& context, wire::Reader& reader) {
  serve_with<Needs>(kHandler, context, reader);
}

}  // namespace api
