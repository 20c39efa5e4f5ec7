#include "cmd/broker/testing/intercept/strike.h"

#include <fmt/core.h>

#include "cmd/broker/api/api_dispatch.h"
#include "cmd/broker/api/records/produce.h"
#include "wire/base/clock.h"

namespace api {
namespace {

tree::Value empty_response(wire::ApiKey key, int16_t version) {
  return tree::make_struct(tree::schema_of(key, tree::Side::kResponse), version);
}

bool is_about_partitions(wire::ErrorCode code) {
  using enum wire::ErrorCode;
  return code == kUnstableOffsetCommit || code == kUnknownTopicOrPartition ||
         code == kUnknownTopicId || code == kTopicAuthorizationFailed ||
         code == kGroupSubscribedToTopic || code == kNotLeaderOrFollower ||
         code == kFencedLeaderEpoch || code == kUnknownLeaderEpoch;
}

// Clients expect an error only where a broker puts it.
tree::ErrorLevel level_of(wire::ApiKey key, wire::ErrorCode code) {
  using enum tree::ErrorLevel;
  switch (key) {
    case wire::ApiKey::kMetadata:
      return code == wire::ErrorCode::kRebootstrapRequired ? kOutermost : kBelowTop;
    case wire::ApiKey::kFetch:
      return wire::error_name(code).find("FETCH_SESSION") == std::string_view::npos ? kBelowTop
                                                                                    : kOutermost;
    case wire::ApiKey::kOffsetFetch:
    case wire::ApiKey::kOffsetDelete:
    case wire::ApiKey::kDescribeShareGroupOffsets:
    case wire::ApiKey::kAlterShareGroupOffsets:
      return is_about_partitions(code) ? kInnermost : kOutermost;
    default:
      return kOutermost;
  }
}

bool asks_for_all_topics(const Intercepted& request, const tree::Value& body) {
  if (!describes_topics(request.key)) return false;
  const tree::Value& topics = *body.find("topics");
  const bool has_null = request.key == wire::ApiKey::kMetadata && request.version > 0;
  return has_null ? topics.is_null : topics.items.empty();
}

}  // namespace

bool Strike::plan(const Fault& fault, const Intercepted& request, const tree::Value& body) {
  key_ = request.key;
  correlation_id_ = request.correlation_id;
  tree::Selector selector = fault.selector;
  selector.look_up_topic(request.services);
  error_ = {.code = fault.error,
            .message = fmt::format("{} (injected by fault {})", wire::error_message(fault.error),
                                   fault.id),
            .version = request.version,
            .selector = selector,
            .met_by_request = selector.met_by(body),
            .level = level_of(key_, fault.error)};
  if (describes_topics(key_)) selector.partition = -1;
  const bool is_for_all = asks_for_all_topics(request, body);
  if (!is_for_all && !selector.is_in(body)) return false;

  served_ = fault.is_after_append || !fault.drops_connection ? Served::kAll : Served::kNothing;
  if (fault.drops_connection) closing_reason_ = "fault " + fault.id + " drops its connection";
  if (fault.error == wire::ErrorCode::kNone || is_for_all) return true;
  // A producer with acks=0 learns of an error only by the end of its connection.
  if (key_ == wire::ApiKey::kProduce && body.find("acks")->number == 0)
    closing_reason_ = "fault " + fault.id + " fails its produce with acks=0";
  rest_ = body;
  tree::Share share = selector.take(rest_, failed_);
  if (describes_topics(key_))
    return error_.level == tree::ErrorLevel::kOutermost || !failed_.find("topics")->items.empty();
  // A share session remembers its partitions, so none can be left out of a ShareFetch.
  if (key_ == wire::ApiKey::kShareFetch || !has_place_for_error()) {
    error_.selector = {};
    error_.met_by_request = 0;
    failed_ = body;
    share = tree::Share::kAll;
    if (!has_place_for_error()) return false;
  }
  // The epoch of a share session advances unless the whole request fails.
  const bool has_rest = share == tree::Share::kPart ||
                        (key_ == wire::ApiKey::kShareAcknowledge && !selector.topic.empty());
  if (!fault.is_after_append) served_ = has_rest ? Served::kRest : Served::kNothing;
  return true;
}

bool Strike::has_place_for_error() const {
  tree::Value response = empty_response(key_, error_.version);
  tree::add_entries(failed_, error_.version, response);
  return error_.put_into(response) > 0;
}

void Strike::carry_out(Intercepted& request, ResponseSlot& slot,
                       wire::Callback<void(Outcome)> done) && {
  change_request(request);
  if (key_ == wire::ApiKey::kProduce && served_ != Served::kAll)
    note_refused_batches(request.services);
  const bool is_passed_on = is_served();
  ResponseSlot& inner = catch_outcome(
      slot, [strike = std::move(*this), done = std::move(done)](Outcome outcome) mutable {
        strike.change_outcome(outcome);
        done(std::move(outcome));
      });
  is_passed_on ? request.pass_on(inner) : inner.fill();
}

// As after a refusal of the handler's, the next batches of an idempotent producer must not overtake
// these (refused_batches.h).
void Strike::note_refused_batches(Services& services) const {
  if (error_.code != wire::ErrorCode::kNotLeaderOrFollower) return;
  for (const tree::Value& topic : failed_.find("topic_data")->items) {
    const tree::Value* const name = topic.find("name");
    RefusedBatches::Target target;
    if (name != nullptr) {
      target.topic = name->bytes.view();
    } else {
      target.topic_id = topic.find("topic_id")->uuid();
    }
    for (const tree::Value& partition : topic.find("partition_data")->items) {
      const RefusedBatches::Batch batch =
          RefusedBatches::batch_of(partition.find("records")->bytes);
      if (batch.producer_id <= wire::kNoProducerId) continue;
      target.partition = static_cast<wire::PartitionIndex>(partition.find("index")->number);
      produce_memory_of(services).refused().note(target, batch, error_.code,
                                                 services.clock->monotonic_ms());
    }
  }
}

void Strike::change_request(Intercepted& request) const {
  if (served_ == Served::kRest) request.replace_body(rest_);
}

void Strike::change_outcome(Outcome& outcome) const {
  if (outcome.has_failed) return;
  outcome.has_failed = !closing_reason_.empty();
  outcome.failure = closing_reason_;
  if (outcome.has_failed || error_.code == wire::ErrorCode::kNone) return;
  const int16_t version = error_.version;
  tree::Value response = empty_response(key_, version);
  if (is_served() && !tree::decode_response(key_, version, outcome.message.chunks(), response)) {
    outcome.has_failed = true;
    outcome.failure = "its response has too many values for a fault to change it";
    return;
  }
  if (served_ != Served::kAll) tree::add_entries(failed_, version, response);
  error_.put_into(response);
  outcome.errors = tree::count_errors(response);
  outcome.replace_body(key_, version, correlation_id_, response);
}

bool leave_fetch_session(Intercepted& request, tree::Value& body, ResponseSlot& slot) {
  tree::Value* const epoch = body.find("session_epoch");
  if (epoch == nullptr || epoch->number < 0) return true;
  if (epoch->number == 0) {
    epoch->number = -1;
    request.replace_body(body);
    return true;
  }
  tree::Value response = empty_response(request.key, request.version);
  response.find("error_code")->number =
      static_cast<int16_t>(wire::ErrorCode::kInvalidFetchSessionEpoch);
  encode_response_header(slot.response(), request.key, request.version, request.correlation_id);
  tree::encode(request.key, request.version, response, slot.response());
  ErrorCounts errors;
  errors.add(wire::ErrorCode::kInvalidFetchSessionEpoch);
  slot.note_errors(errors);
  slot.fill();
  return false;
}

}  // namespace api
