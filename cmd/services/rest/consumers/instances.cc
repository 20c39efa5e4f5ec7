#include "cmd/services/rest/consumers/instances.h"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/core.h>

#include "cmd/platform/os/system_random.h"
#include "cmd/services/rest/consumers/routes.h"
#include "cmd/services/rest/schema_choice.h"
#include "wire/base/percent_encoding.h"
#include "wire/base/uuid.h"

namespace rest {
namespace {

using Kind = Instance::Task::Kind;

struct Action {
  Kind kind = Kind::kHandler;
  Instance::Handler handler = nullptr;
};

constexpr Action by(Instance::Handler handler) {
  return {Kind::kHandler, handler};
}

constexpr size_t kPartsOfInstance = 4;  // consumers/GROUP/instances/NAME
constexpr http::Route<Action> kInstanceRoutes[] = {
    {"GET", "records", {Kind::kRead}},
    {"DELETE", "", {Kind::kClose}},
    {"POST", "subscription", by(consumers::subscribe)},
    {"GET", "subscription", by(consumers::get_subscription)},
    {"DELETE", "subscription", by(consumers::unsubscribe)},
    {"POST", "assignments", by(consumers::assign)},
    {"GET", "assignments", by(consumers::get_assignment)},
    {"POST", "offsets", by(consumers::commit)},
    {"GET", "offsets", by(consumers::get_committed)},
    {"POST", "positions", by(consumers::seek)},
    {"POST", "positions/beginning", by(consumers::seek_to_beginning)},
    {"POST", "positions/end", by(consumers::seek_to_end)},
};

Result<> plan_read(const http::ServerRequest& request, const InstanceOptions& options,
                   Instance::Task& task) {
  if (!accepts_records(request.accept, options.format)) {
    return Problem{Code::kWrongFormat,
                   fmt::format("this consumer has the format {}: send Accept: {}",
                               name_of(options.format), media_type_of(options.format))};
  }
  const auto timeout_ms = limit_of(request, "timeout");
  if (!timeout_ms) return timeout_ms.error();
  const auto bytes_max = limit_of(request, "max_bytes");
  if (!bytes_max) return bytes_max.error();
  task.content_type = media_type_of(options.format);
  task.deadline =
      std::chrono::steady_clock::now() +
      std::chrono::milliseconds(std::min(timeout_ms->value_or(INT64_MAX), options.read_timeout_ms));
  task.bytes_max = static_cast<size_t>(bytes_max->value_or(INT64_MAX));
  return {};
}

}  // namespace

Result<> Instances::reserve(const Key& key) {
  const std::lock_guard lock(mutex_);
  for (auto each = instances_.begin(); each != instances_.end();) {
    const bool is_closed = each->second != nullptr && each->second->is_closed();
    if (is_closed) closing_.push_back(std::move(each->second));
    each = is_closed ? instances_.erase(each) : std::next(each);
  }
  std::erase_if(closing_, [](const auto& instance) { return instance->has_ended(); });
  if (instances_.contains(key)) {
    return Problem{Code::kConsumerExists,
                   "this group has a consumer of that name: DELETE it, or choose another name"};
  }
  if (instances_.size() >= limits_.count_max) {
    return Problem{Code::kTooManyConsumers,
                   fmt::format("this proxy has {} consumers. DELETE those that are done, or {}",
                               instances_.size(), limits_.way_to_more)};
  }
  instances_[key];
  return {};
}

Result<Body> Instances::create(const Call& call) {
  const auto body = parse_object(call.request);
  if (!body) return body.error();
  const std::string& group = call.arguments[0];
  auto options = read_instance_options(group, *body);
  if (!options) return options.error();
  if (schema_type_of(options->format) && !call.access.registry) return no_registry();
  if (call.access.reads_committed) options->consumer.isolation = client::Isolation::kReadCommitted;
  if (options->name.empty()) {
    os::SystemRandom random;
    options->name = "rest-consumer-" + wire::Uuid::random(random).to_string();
  }
  options->consumer.fetch_bytes = memory_.page_bytes();
  const std::string name = options->name;
  const Key key{call.access.user, group, name};
  if (auto reserved = reserve(key); !reserved) return reserved.error();
  auto instance =
      Instance::start(std::move(*options), {call.access.client.options(), call.access.registry,
                                            limits_.idle_limit, is_stopping_, memory_});
  const std::lock_guard lock(mutex_);
  if (!instance.ok()) {
    instances_.erase(key);
    return instance.error();
  }
  instances_[key] = *std::move(instance);
  wire::JsonWriter json;
  json.object().field("instance_id", name);
  json.field("base_uri", fmt::format("{}/consumers/{}/instances/{}", base_url(call.request),
                                     wire::percent_encoded(group), wire::percent_encoded(name)));
  return Body{json.take()};
}

void Instances::serve(const http::ServerRequest& request, std::span<const std::string> path,
                      const std::string& user, wire::Reply<http::ServerResponse> reply) {
  const std::string_view type = choose_response_type(request.accept).value_or(kV2Type);
  const auto match =
      http::find_route(kInstanceRoutes, request.method, path.subspan(kPartsOfInstance));
  if (!match) return reply(response_of(no_route(request, match.error()), type));
  const Action& action = match->route->handler;
  auto body = parse_object(request);
  if (!body) return reply(response_of(body.error(), type));
  Instance::Task task{.kind = action.kind,
                      .handler = action.handler,
                      .body = std::move(*body),
                      .content_type = type};
  const std::lock_guard lock(mutex_);
  const auto found = instances_.find({user, path[1], path[3]});
  if (found == instances_.end() || found->second == nullptr)
    return reply(response_of(no_instance(), type));
  if (task.kind == Kind::kRead) {
    if (auto planned = plan_read(request, found->second->options(), task); !planned)
      return reply(response_of(planned.error(), type));
  }
  task.reply = std::move(reply);
  found->second->post(std::move(task));
}

void Instances::abandon_all() {
  const std::lock_guard lock(mutex_);
  for (const auto& [key, instance] : instances_) {
    if (instance != nullptr) instance->abandon();
  }
}

}  // namespace rest
