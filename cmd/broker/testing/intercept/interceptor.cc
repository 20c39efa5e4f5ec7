#include "cmd/broker/testing/intercept/interceptor.h"

#include <iterator>
#include <utility>

#include "cmd/broker/api/api_dispatch.h"
#include "cmd/broker/api/api_table.h"
#include "cmd/broker/api/dispatch.h"
#include "cmd/broker/api/security/login.h"
#include "cmd/broker/testing/intercept/message_tree.h"
#include "cmd/broker/testing/intercept/report/client_recorder.h"
#include "wire/control/request_header.h"

namespace api {
namespace {

// Deletes itself when it is filled or failed.
class CatchingSlot final : public ResponseSlot {
 public:
  CatchingSlot(ResponseSlot& outer, wire::Callback<void(Outcome)> done)
      : outer_(outer), done_(std::move(done)) {}

  void fill() override { finish(false, {}); }
  void fail(std::string_view reason) override { finish(true, reason); }
  void note_errors(const ErrorCounts& errors) override { errors_ = errors; }

 private:
  void finish(bool has_failed, std::string_view reason) {
    if (suppressed_) outer_.suppress_response();
    if (sends_empty_) outer_.send_if_empty();
    outer_.set_throttle_ms(throttle_ms_);
    outer_.set_reservation(std::move(reservation_));
    outer_.set_login_step(login_step_, std::move(login_failure_));
    done_({outer_, std::move(response_), has_failed, std::string(reason), std::move(errors_)});
    delete this;
  }

  ResponseSlot& outer_;
  wire::Callback<void(Outcome)> done_;
  ErrorCounts errors_;
};

}  // namespace

bool Intercepted::is_of_admitted_client() const {
  if (connection.kind != ListenerKind::kBroker || body_position == 0) return false;
  const Login* const login = connection.login.get();
  return login == nullptr ||
         (login->is_done() && !login->takes(key) && !login->has_expired(*services.clock));
}

void Intercepted::replace_body(const tree::Value& changed) {
  wire::Writer writer;
  writer.write_raw(frame.view().substr(0, body_position));
  tree::encode(key, version, changed, writer);
  frame = writer.take_contiguous();
}

void Intercepted::pass_on(ResponseSlot& slot) {
  while (next_stage < std::size(services.clients.interceptors)) {
    if (Interceptor* const next = services.clients.interceptors[next_stage++])
      return next->take(*this, slot);
  }
  dispatch_to_handler(services, connection, std::move(frame), slot);
}

void set_interceptor(Services& services, Interceptor::Stage stage, Interceptor* interceptor) {
  Services::Clients& clients = services.clients;
  clients.interceptors[stage] = interceptor;
  clients.hook = nullptr;
  for (const Interceptor* const each : clients.interceptors) {
    if (each != nullptr) clients.hook = intercept;
  }
}

void Outcome::replace_body(wire::ApiKey key, int16_t version, int32_t correlation_id,
                           const tree::Value& changed) {
  message = wire::Writer();
  encode_response_header(message, key, version, correlation_id);
  tree::encode(key, version, changed, message);
}

void Outcome::deliver() {
  if (has_failed) return slot.fail(failure);
  if (!errors.empty()) slot.note_errors(errors);
  for (const wire::Bytes& chunk : message.chunks()) slot.response().write_raw(chunk);
  slot.fill();
}

ResponseSlot& catch_outcome(ResponseSlot& slot, wire::Callback<void(Outcome)> done) {
  return *new CatchingSlot(slot, std::move(done));
}

void intercept(Services& services, ConnectionInfo& connection, wire::Bytes&& frame,
               ResponseSlot& slot) {
  // A bare token is no request.  What has no valid header, dispatch_to_handler() refuses.
  const bool is_token = connection.login != nullptr && connection.login->awaits_token(frame);
  if (is_token && !connection.login->has_begun() && services.clients.recorder != nullptr)
    services.clients.recorder->on_token_without_handshake(connection);
  const ApiRow* const row =
      is_token ? nullptr : find_api(wire::load_big_endian<int16_t>(frame.data()), connection.kind);
  if (row == nullptr) return dispatch_to_handler(services, connection, std::move(frame), slot);
  const auto version = wire::load_big_endian<int16_t>(frame.data() + 2);
  wire::Reader reader(frame);
  wire::RequestHeader header;
  if (row->serves(version)) header.decode(reader, wire::request_header_version(row->key, version));
  if (!reader.ok()) return dispatch_to_handler(services, connection, std::move(frame), slot);
  const auto correlation_id = wire::load_big_endian<int32_t>(frame.data() + 4);
  Intercepted request{.services = services,
                      .connection = connection,
                      .frame = std::move(frame),
                      .body_position = reader.position(),
                      .key = row->key,
                      .version = version,
                      .correlation_id = correlation_id,
                      .client_id = header.client_id.value_or(""),
                      .fault = {}};
  request.pass_on(slot);
}

}  // namespace api
