#include "cmd/broker/testing/control/test_control.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include "cluster/config/broker_config.h"
#include "cluster/controller/controller.h"
#include "cluster/groups/group_coordinator.h"
#include "cluster/metadata/image.h"
#include "cluster/raft/driver.h"
#include "cluster/replica/replica_set.h"
#include "cluster/share/share_sessions.h"
#include "cluster/transactions/transaction_coordinator.h"
#include "cmd/broker/api/client_registry.h"
#include "cmd/broker/api/races/races.h"
#include "cmd/broker/api/test_clock.h"
#include "cmd/broker/api/topics/topic_creator.h"
#include "cmd/broker/http/console/json.h"
#include "cmd/broker/http/console/routes.h"
#include "cmd/broker/http/registry_port.h"
#include "cmd/broker/http/rest_port.h"
#include "cmd/broker/testing/control/fixture_check.h"
#include "cmd/broker/testing/control/reset_request.h"
#include "cmd/broker/testing/control/topic_emptying.h"
#include "cmd/broker/testing/intercept/faults.h"
#include "cmd/broker/testing/seed/seeder.h"
#include "storage/manager/log_directories.h"
#include "wire/base/log.h"

namespace console {
namespace {

class TestControl : public std::enable_shared_from_this<TestControl> {
 public:
  using Reply = wire::Reply<http::ServerResponse>;

  TestControl(api::Services& services, FindSeeder seeder)
      : services_(services), seeder_(std::move(seeder)) {}
  TestControl(const TestControl&) = delete;
  TestControl& operator=(const TestControl&) = delete;

  using Action = void (TestControl::*)(const http::ServerRequest&, Reply);
  struct Row {
    std::string_view method;
    std::string_view pattern;
    Action handler;
    std::string_view parameters;
    std::string_view response;
  };

  static std::span<const Row> rows() {
    static constexpr Row kRows[] = {
        {"GET", "/api/v1/clock", &TestControl::read_clock, "",
         "the skipped time, as `advanced_ms`"},
        {"POST", "/api/v1/clock", &TestControl::advance_clock, "`advance_ms`",
         "skips time on this broker"},
        {"POST", "/api/v1/empty", &TestControl::empty, "",
         "deletes all records on this broker, and removes its faults"},
        {"POST", "/api/v1/reset", &TestControl::reset,
         "`topics`, `keep_schemas`, `fixture`; or `offset`",
         "resets the cluster, and returns an `offset`. With that `offset`, another broker waits "
         "until it has applied the reset"},
        {"GET", "/api/v1/reset/topics", &TestControl::list_topics, "",
         "the body of a reset that keeps the present topics"},
    };
    return kRows;
  }

  void serve(const http::ServerRequest& request, Reply reply) {
    const auto match =
        http::find_route(rows(), request.method, http::literal_segments(request.path));
    if (!match) {
      const auto& methods = match.error().methods;
      return reply(
          no_route(match.error(), methods.empty() ? "" : fmt::format("use {}", methods.back())));
    }
    const Action action = match->route->handler;
    if (!request.query.empty() && action != &TestControl::read_clock)
      return reply(invalid("this path takes no query"));
    (this->*action)(request, std::move(reply));
  }

 private:
  void read_clock(const http::ServerRequest& /*request*/, Reply reply) { reply(clock_response()); }

  void advance_clock(const http::ServerRequest& request, Reply reply) {
    std::optional<int64_t> duration_ms;
    if (auto refusal = check(request, "advance_ms", duration_ms)) return reply(*std::move(refusal));
    const api::TestClock& clock = *services_.test_clock;
    if (!duration_ms) return reply(invalid(R"(say how far: {"advance_ms": 60000})"));
    if (*duration_ms > kSkippedMsMax - clock.skipped_ms() || clock.skip_count() >= kSkipsMax) {
      return reply(
          invalid("between two resets the clock advances by 1,000 years at most, in up to "
                  "100,000 steps"));
    }
    wire::log::info("the clock advances by {} ms", *duration_ms);
    left_ms_ = *duration_ms;
    // Sessions and transactions end within the first hour, and what they leave expires from then on.
    step_ms_ = std::min(left_ms_, kFirstStepMs);
    begin(std::move(reply));
    wait_for(&TestControl::is_ready_to_skip, "the coordinators are still loading or writing");
  }

  void reset(const http::ServerRequest& request, Reply reply) {
    auto asked = parse_reset_request(request.body);
    if (!asked.ok()) return reply(error_response(asked.error()));
    if (auto refusal = check_idle()) return reply(*std::move(refusal));
    const std::optional<wire::Offset> offset = asked->offset;
    if (!offset && !is_active_controller()) return reply(refuse_reset());
    if (const auto taken = take_fixture(*asked); !taken.ok())
      return reply(error_response(taken.error()));
    wire::log::info("reset: everything is as at the start");
    begin(std::move(reply));
    if (services_.clients.faults != nullptr) services_.clients.faults->clear();
    if (services_.clients.rest_proxy != nullptr) services_.clients.rest_proxy->abandon_consumers();
    services_.test_clock->forget_skips();
    api::close_topic_windows(services_);
    reset_offset_ = offset.value_or(INT64_MAX);
    has_schemas_ = false;
    const uint64_t operation = operations_;
    wait_for(&TestControl::is_reset, "this broker has not got the metadata from the quorum");
    if (offset) return;
    // The registry empties its topic by records, so that all brokers know which ids were given out.
    has_schemas_ = services_.clients.schema_registry != nullptr && !asked->keeps_schemas;
    services_.quorum.controller->reset(
        with_first_topics(std::move(asked->topics)),
        has_schemas_ || asked->keeps_schemas ? registry::kSchemasTopic : "",
        [weak = weak_from_this(), operation](const wire::Result<wire::Offset>& result) {
          const auto self = weak.lock();
          if (self == nullptr || !self->reply_ || self->operations_ != operation) return;
          if (!result.ok()) return self->finish(error_response(result.error()));
          self->reset_offset_ = *result;
          self->poll_after(0);
        });
  }

  void empty(const http::ServerRequest& request, Reply reply) {
    std::optional<int64_t> none;
    if (auto refusal = check(request, "", none)) return reply(*std::move(refusal));
    auto emptying = TopicEmptying::begin(services_, kTimeoutMs);
    if (!emptying.ok()) return reply(error_response(emptying.error()));
    wire::log::info("reset: all records are deleted");
    emptying_ = *std::move(emptying);
    begin(std::move(reply));
    if (services_.clients.faults != nullptr) services_.clients.faults->clear();
    wait_for(&TestControl::is_emptied, "a leader has moved, or its followers are behind");
  }

  // True if it has responded or begun the next wait; otherwise it is called again.
  using Check = bool (TestControl::*)();

  static constexpr wire::DurationMs kTimeoutMs = 10'000;
  static constexpr wire::DurationMs kFirstStepMs = 3'600'000;
  static constexpr wire::DurationMs kSkippedMsMax = wire::DurationMs{1000} * 365 * 24 * 3'600'000;
  static constexpr size_t kSkipsMax = 200'000;  // two for each advance
  // The kernel stamps files with a clock that is up to one tick behind.
  static constexpr wire::DurationMs kFileClockLagMs = 11;

  static http::ServerResponse invalid(std::string_view why) {
    return error_response(400, "INVALID_REQUEST", why);
  }

  // A body whose only member, if any, is `name`: a number that is not negative.
  std::optional<http::ServerResponse> check(const http::ServerRequest& request,
                                            std::string_view name,
                                            std::optional<int64_t>& number) const {
    const auto body = parse_body(request);
    if (!body.ok()) return error_response(body.error());
    for (auto member = body->begin(); member != body->end(); ++member) {
      if (name.empty()) return invalid("this path takes no members");
      if (member.key() != name) return invalid(fmt::format("the only member is {}", name));
      number = member->is_number_integer() ? member->get<int64_t>() : -1;
      if (*number < 0) return invalid(fmt::format("{} is a whole number, 0 or more", name));
    }
    return check_idle();
  }

  std::optional<http::ServerResponse> check_idle() const {
    if (services_.coordinators.groups == nullptr)
      return error_response(503, "BROKER_NOT_AVAILABLE", "this node is not a running broker");
    if (reply_) return error_response(409, "BUSY", "another advance or reset is under way");
    if (seeder_() != nullptr && seeder_()->is_loading())
      return error_response(409, "BUSY", "the seed is still being loaded");
    return std::nullopt;
  }

  void begin(Reply reply) {
    reply_ = std::move(reply);
    ++operations_;
    deadline_ms_ = services_.clock->monotonic_ms() + kTimeoutMs;
  }

  bool wait_for(Check next, const char* if_late) {
    check_ = next;
    if_late_ = if_late;
    poll_after(0);
    return true;
  }

  void poll_after(wire::DurationMs delay_ms) {
    timer_.set(*services_.timers, delay_ms, [this] {
      if ((this->*check_)()) return;
      if (services_.clock->monotonic_ms() < deadline_ms_) return poll_after(1);
      std::string why = fmt::format("not done after {} s: {}", kTimeoutMs / 1000, if_late_);
      if (left_ms_ > 0) why += fmt::format(". {} ms have not been skipped", left_ms_);
      finish(error_response(503, "REQUEST_TIMED_OUT", why));
    });
  }

  void finish(http::ServerResponse response) {
    timer_.cancel();
    left_ms_ = 0;
    (*std::exchange(reply_, std::nullopt))(std::move(response));
  }

  // --- The clock

  http::ServerResponse clock_response() const {
    JsonWriter json;
    json.object().field("node_id", services_.node_id);
    return json_response(json.field("advanced_ms", services_.test_clock->skipped_ms()).take());
  }

  bool coordinators_are_settled() const {
    return services_.coordinators.groups->is_settled() &&
           services_.coordinators.transactions->is_settled();
  }

  // For example, the markers of a transaction that was committed just now are still on their way.
  bool is_ready_to_skip() {
    if (!coordinators_are_settled()) return false;
    // No timestamp equals this one, so each is clearly before or after the skip.
    skip_at_ms_ = services_.clock->wall_ms() + 1;
    return wait_for(&TestControl::has_skipped, "the system's clock has gone back");
  }

  bool has_skipped() {
    if (services_.clock->wall_ms() <= skip_at_ms_) return false;
    services_.test_clock->skip(skip_at_ms_, step_ms_);
    left_ms_ -= step_ms_;
    services_.coordinators.groups->on_time_skipped(step_ms_);
    services_.coordinators.transactions->on_time_skipped();
    services_.records.share_sessions->on_time_skipped();
    services_.records.log_directories->on_time_skipped();
    return wait_for(&TestControl::have_timeouts_ended,
                    "the end of a session or a transaction cannot be written");
  }

  bool have_timeouts_ended() {
    return coordinators_are_settled() &&
           wait_for(&TestControl::have_logs_caught_up, "logs are still being compacted");
  }

  bool have_logs_caught_up() {
    if (!services_.records.log_directories->catch_up()) return false;
    if (left_ms_ > 0) {
      step_ms_ = left_ms_;
      return wait_for(&TestControl::is_ready_to_skip, "the coordinators are still writing");
    }
    if (services_.clock->wall_ms() < skip_at_ms_ + kFileClockLagMs) return false;
    finish(clock_response());
    return true;
  }

  // --- The reset

  bool is_active_controller() const {
    return services_.quorum.controller != nullptr && services_.quorum.controller->is_active();
  }

  void list_topics(const http::ServerRequest& /*request*/, Reply reply) {
    if (auto refusal = check_idle()) return reply(*std::move(refusal));
    // Another broker may not know yet of a topic that was created just now.
    if (!is_active_controller()) return reply(refuse_reset());
    reply(json_response(reset_request_with_topics_of(*services_.image)));
  }

  http::ServerResponse refuse_reset() const {
    const wire::NodeId leader = services_.quorum.raft->leader().leader_id;
    if (leader != wire::kNoNode && services_.image->cluster().broker(leader) == nullptr) {
      return error_response(
          409, "SEPARATE_CONTROLLER",
          fmt::format("the active controller, node {}, is not a broker, and only a broker can "
                      "reset. For tests that reset, let every controller be a broker, too",
                      leader));
    }
    return error_response(
        409, "NOT_CONTROLLER",
        "reset the broker that is the active controller first, and then send the offset of its "
        "response to this one. `odradek reset` does both");
  }

  // Adds the fixture's topics, if this broker can stand in for its own.
  wire::Status take_fixture(ResetRequest& request) const {
    const auto topics = check_fixture(request.fixture, *services_.config,
                                      services_.image->cluster().brokers.size());
    if (!topics.ok()) return topics.error();
    add_missing(*topics, request.topics);
    return {};
  }

  void add_missing(const std::vector<cluster::config::FirstTopic>& wanted,
                   std::vector<ResetRequest::Topic>& topics) const {
    std::set<std::string> names;
    for (const ResetRequest::Topic& topic : topics) names.insert(topic.name);
    for (const auto& first : wanted) {
      if (names.insert(first.name).second)
        topics.push_back(services_.topic_creator->first_topic(first));
    }
  }

  wire::CreateTopicsRequest with_first_topics(std::vector<ResetRequest::Topic> topics) const {
    const auto own = cluster::config::parse_first_topics(
        services_.config->get_string("odradek.test.reset.topics"));
    wire::CreateTopicsRequest request;
    request.topics = std::move(topics);
    add_missing(own.ok() && !own->empty() ? *own : services_.config->first_topics(),
                request.topics);
    return request;
  }

  bool is_reset() {
    if (services_.image->provenance().last_offset < reset_offset_ ||
        services_.records.replicas->is_behind())
      return false;
    if (has_schemas_) return empty_registry();
    services_.records.log_directories->remove_deleted_now();
    services_.quorum.raft->roll_if_large();
    if (services_.clients.registry != nullptr) services_.clients.registry->forget_missing();
    if (seeder_() == nullptr) {
      finish_reset({});
      return true;
    }
    // A large seed takes longer than kTimeoutMs.  Each of its steps has its own limit.
    seeder_()->load(seeding::Seeder::Occasion::kReset,
                    [weak = weak_from_this()](const wire::Status& loaded) {
                      if (const auto self = weak.lock()) self->finish_reset(loaded);
                    });
    return true;
  }

  void finish_reset(const wire::Status& seeded) {
    if (!seeded.ok()) return finish(error_response(seeded.error()));
    JsonWriter json;
    json.object().field("node_id", services_.node_id);
    // The other brokers wait for this offset, so they know the topics of the seed, too.
    finish(json_response(json.field("offset", services_.image->provenance().last_offset).take()));
  }

  bool empty_registry() {
    wait_for(&TestControl::is_registry_empty, "the topic _schemas cannot be written");
    services_.clients.schema_registry->make_empty(
        [weak = weak_from_this(), operation = operations_](const wire::Status& status) {
          const auto self = weak.lock();
          if (self == nullptr || !self->reply_ || self->operations_ != operation) return;
          if (!status.ok()) return self->finish(error_response(status.error()));
          self->has_schemas_ = false;
          self->poll_after(0);
        });
    return true;
  }

  bool is_registry_empty() { return !has_schemas_ && is_reset(); }

  bool is_emptied() {
    const wire::Result<bool> is_done = emptying_->advance();
    if (is_done.ok() && !*is_done) return false;
    JsonWriter json;
    finish(is_done.ok() ? json_response(json.object().field("node_id", services_.node_id).take())
                        : error_response(is_done.error()));
    return true;
  }

  api::Services& services_;
  const FindSeeder seeder_;
  // Of the operation under way.
  std::optional<Reply> reply_;
  uint64_t operations_ = 0;
  Check check_ = nullptr;
  const char* if_late_ = "";
  wire::DurationMs deadline_ms_ = 0;
  cluster::Timer timer_;

  wire::DurationMs left_ms_ = 0;
  wire::DurationMs step_ms_ = 0;
  wire::TimestampMs skip_at_ms_ = 0;
  wire::Offset reset_offset_ = 0;
  bool has_schemas_ = false;  // that this reset has yet to delete
  std::optional<TopicEmptying> emptying_;
};

}  // namespace

void add_test_control(Routes& routes, api::Services& services, FindSeeder seeder) {
  const auto control = std::make_shared<TestControl>(services, std::move(seeder));
  for (const std::string_view path : {"/api/v1/clock", "/api/v1/empty", "/api/v1/reset"}) {
    routes.add({.path = path,
                .config = "odradek.test.control",
                .option = "`odradek dev --test` or `odradek up --test`",
                .on_shard = std::bind_front(&TestControl::serve, control)});
  }
  for (const TestControl::Row& row : TestControl::rows())
    routes.describe({row.method, row.pattern, row.parameters, row.response});
}

}  // namespace console
