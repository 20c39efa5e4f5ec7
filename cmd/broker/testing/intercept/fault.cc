#include "cmd/broker/testing/intercept/fault.h"

#include <fmt/core.h>

#include "cmd/broker/api/client_registry.h"
#include "cmd/broker/testing/intercept/interceptor.h"
#include "cmd/broker/testing/intercept/message_text.h"
#include "wire/api_key.h"

namespace api {
namespace {

// The conditions of the selector that no request of this API can meet.
tree::Conditions unmet_conditions(const tree::Selector& selector, wire::ApiKey key) {
  const tree::Conditions possible =
      tree::conditions_of(tree::schema_of(key, tree::Side::kRequest)) |
      (describes_topics(key) ? tree::kOnPartition : 0);
  return selector.wanted() & ~possible;
}

std::string mistake_of(const Fault& fault) {
  const bool has_error = fault.error != wire::ErrorCode::kNone;
  if (!has_error && !fault.drops_connection && fault.delay_ms == 0)
    return "a fault needs an error, a delay, or a connection to drop";
  if (has_error && fault.drops_connection)
    return "a dropped connection gets no error: take one of the two";
  if (fault.selector.partition >= 0 && fault.selector.topic.empty())
    return "a partition needs its topic";
  if (fault.client_id == kControlClientId || fault.client_id == kConsoleClientId)
    return fmt::format("faults spare {}, so that they can be cleared", fault.client_id);
  if (!fault.api) return {};
  if (fault.api == wire::ApiKey::kSaslHandshake || fault.api == wire::ApiKey::kSaslAuthenticate)
    return "faults do not strike logins";
  if (fault.api == wire::ApiKey::kShareFetch && !fault.selector.topic.empty())
    return "most ShareFetch requests name no topic: choose them by group or by client id";
  const tree::Conditions unmet = unmet_conditions(fault.selector, *fault.api);
  if (unmet == 0) return {};
  return fmt::format("{} requests name no {}: choose them by client id", wire::api_name(*fault.api),
                     (unmet & tree::kOnTopic) != 0       ? "topic"
                     : (unmet & tree::kOnPartition) != 0 ? "partition"
                     : (unmet & tree::kOnGroup) != 0     ? "group"
                                                         : "transactional id");
}

}  // namespace

wire::Status Fault::validate() const {
  std::string mistake = mistake_of(*this);
  if (mistake.empty()) return {};
  return wire::Error{wire::ErrorCode::kInvalidRequest, std::move(mistake)};
}

bool Fault::may_strike(const Intercepted& request) const {
  if (!is_active() || (api ? api != request.key : unmet_conditions(selector, request.key) != 0))
    return false;
  if (!client_id.empty()) return client_id == request.client_id;
  // Of the commands, only `odradek produce` and `odradek consume` stand in for an application.
  if (request.is_of_own_command() || request.client_id == "healthcheck")
    return api == wire::ApiKey::kProduce || api == wire::ApiKey::kFetch;
  return !request.is_internal();
}

std::string Fault::text() const {
  std::string text(api ? wire::api_name(*api) : "any request");
  const auto add = [&text](const char* name, const std::string& value) {
    if (!value.empty()) text += fmt::format(", {} {}", name, tree::word(value));
  };
  add("topic", selector.topic);
  add("partition", selector.partition < 0 ? "" : std::to_string(selector.partition));
  add("group", selector.group);
  add("transactional id", selector.transactional_id);
  add("client", client_id);
  text += is_after_append ? ": served, then " : ": ";
  text += drops_connection                  ? "connection dropped"
          : error != wire::ErrorCode::kNone ? wire::error_name(error)
                                            : "response";
  if (delay_ms > 0) text += fmt::format(" after {} ms", delay_ms);
  if (times > 0) text += times == 1 ? ", once" : fmt::format(", {} times", times);
  if (skip > 0) text += fmt::format(", not for the first {}", skip);
  return text;
}

}  // namespace api
