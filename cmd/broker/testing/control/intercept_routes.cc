#include "cmd/broker/testing/control/intercept_routes.h"

#include <memory>
#include <utility>

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include "cluster/config/broker_config.h"
#include "cluster/config/releases.h"
#include "cluster/metadata/image.h"
#include "cmd/broker/api/api_table.h"
#include "cmd/broker/http/console/json.h"
#include "cmd/broker/http/console/routes.h"
#include "cmd/broker/testing/intercept/faults.h"
#include "cmd/broker/testing/intercept/findings/evidence.h"
#include "cmd/broker/testing/intercept/message_text.h"
#include "cmd/broker/testing/intercept/report/client_recorder.h"
#include "cmd/broker/testing/intercept/report/report_json.h"
#include "cmd/broker/testing/intercept/taps.h"
#include "cmd/platform/os/system_random.h"
#include "storage/fs/posix_file_system.h"
#include "wire/base/log.h"
#include "wire/base/number.h"
#include "wire/base/spelling.h"
#include "wire/base/text.h"
#include "wire/base/uuid.h"

namespace console {
namespace {

constexpr std::string_view kFaultsPath = "/api/v1/faults";
constexpr std::string_view kTapPath = "/api/v1/tap";
constexpr std::string_view kReportPath = "/api/v1/report";
constexpr std::string_view kEvidencePath = "/api/v1/report/evidence";
constexpr size_t kFaultTextBytesMax = 1024;
constexpr size_t kFaultIdBytesMax = 64;
constexpr int64_t kTapWaitMaxMs = 5'000;
constexpr int64_t kTapIdleMaxMs = 3'600'000;
constexpr int kErrorCodesEnd = 256;

// "offset-commit" and "OffsetCommit" are the same.
std::string without_separators(std::string_view name) {
  std::string text = wire::to_lower(name);
  std::erase_if(text, [](char c) { return c == '-' || c == '_'; });
  return text;
}

// Reads the members of a body, and remembers the first mistake.  A null is like an absent member.
class ControlBody {
 public:
  explicit ControlBody(const http::ServerRequest& request) : body_(parse_body(request)) {
    if (!body_.ok()) reject(body_.error().detail);
    if (!request.query.empty()) reject("this path takes its parameters in the body");
  }

  std::string text(const char* name) {
    const auto* const value = take(name);
    const auto* const found = value ? value->get_ptr<const std::string*>() : nullptr;
    if (found != nullptr && !found->empty() && found->size() <= kFaultTextBytesMax) return *found;
    if (value) reject(fmt::format("{} takes a string of 1 to {} bytes", name, kFaultTextBytesMax));
    return {};
  }

  int64_t integer(const char* name, int64_t absent, int64_t min, int64_t max) {
    const auto* const value = take(name);
    if (value == nullptr) return absent;
    const int64_t number = value->is_number_integer() ? value->get<int64_t>() : min - 1;
    if (number >= min && number <= max) return number;
    reject(fmt::format("{} takes a whole number from {} to {}", name, min, max));
    return absent;
  }

  void require(const char* name) {
    if (body_.ok() && (!body_->contains(name) || (*body_)[name].is_null()))
      reject(fmt::format("{} is missing", name));
  }

  bool flag(const char* name) {
    const auto* const value = take(name);
    if (value != nullptr && !value->is_boolean())
      reject(fmt::format("{} takes true or false", name));
    return value != nullptr && value->is_boolean() && value->get<bool>();
  }

  api::tree::Selector selector() {
    return {.topic = text("topic"),
            .partition = static_cast<int32_t>(integer("partition", -1, 0, INT32_MAX)),
            .group = text("group"),
            .transactional_id = text("transactional_id")};
  }

  wire::ApiKey api_key(std::string_view name) {
    std::vector<std::string> names;
    for (const api::ApiRow& row : api::api_table()) {
      names.emplace_back(wire::api_name(row.key));
      if (without_separators(names.back()) == without_separators(name)) return row.key;
    }
    reject_name("API", name, names);
    return {};
  }

  wire::ErrorCode error_code(std::string_view name) {
    std::vector<std::string> names;
    const std::string_view unnamed = wire::error_name(static_cast<wire::ErrorCode>(kErrorCodesEnd));
    for (int number = -1; number < kErrorCodesEnd; ++number) {
      const auto code = static_cast<wire::ErrorCode>(number);
      if (number == 0 || wire::error_name(code) == unnamed) continue;
      names.emplace_back(wire::error_name(code));
      if (without_separators(names.back()) == without_separators(name)) return code;
    }
    reject_name("error", name, names);
    return {};
  }

  void reject(std::string why) {
    if (mistake_.empty()) mistake_ = std::move(why);
  }

  // Call it last: a member that nobody has read is a mistake, too.
  wire::Status status() {
    if (body_.ok() && !body_->empty())
      mistake_ = "there is no member " + api::tree::word(body_->begin().key());
    if (mistake_.empty()) return {};
    return wire::Error{wire::ErrorCode::kInvalidRequest, mistake_};
  }

 private:
  const nlohmann::ordered_json* take(const char* name) {
    if (!body_.ok() || !body_->contains(name)) return nullptr;
    taken_ = std::move((*body_)[name]);
    body_->erase(name);
    return taken_.is_null() ? nullptr : &taken_;
  }

  void reject_name(const char* what, std::string_view name, const std::vector<std::string>& names) {
    std::vector<std::string> folded;
    for (const std::string& each : names) folded.push_back(without_separators(each));
    const auto meant = wire::nearest(without_separators(name), folded);
    std::string why = fmt::format("there is no {} {}", what, api::tree::word(name));
    for (size_t i = 0; i < names.size(); ++i) {
      if (meant == folded[i]) why += ". Did you mean " + names[i] + "?";
    }
    reject(std::move(why));
  }

  wire::Result<nlohmann::ordered_json> body_;
  nlohmann::ordered_json taken_;
  std::string mistake_;
};

void write_fault(const api::Fault& fault, JsonWriter& json) {
  json.object()
      .field("id", fault.id)
      .field("api", fault.api ? wire::api_name(*fault.api) : "any")
      .known("topic", fault.selector.topic)
      .known("partition", fault.selector.partition)
      .known("group", fault.selector.group)
      .known("transactional_id", fault.selector.transactional_id)
      .known("client_id", fault.client_id)
      .known("error", fault.error == wire::ErrorCode::kNone ? "" : wire::error_name(fault.error))
      .known("delay_ms", fault.delay_ms > 0 ? fault.delay_ms : -1)
      .field("drop_connection", fault.drops_connection)
      .field("after_append", fault.is_after_append)
      .known("times", fault.times > 0 ? fault.times : -1)
      .known("skip", fault.skip > 0 ? fault.skip : -1)
      .field("struck", fault.struck)
      .field("active", fault.is_active())
      .field("text", fault.text())
      .end();
}

wire::Status add_fault(api::Faults& faults, const cluster::config::Release* release,
                       const http::ServerRequest& request) {
  ControlBody body(request);
  api::Fault fault{.id = body.text("id"),
                   .client_id = body.text("client_id"),
                   .selector = body.selector(),
                   .skip = body.integer("skip", 0, 0, INT32_MAX),
                   .times = body.integer("times", 0, 1, INT32_MAX),
                   .drops_connection = body.flag("drop_connection"),
                   .is_after_append = body.flag("after_append"),
                   .delay_ms = body.integer("delay_ms", 0, 0, api::Fault::kDelayMaxMs)};
  if (!fault.id.empty() && (fault.id.size() > kFaultIdBytesMax || fault.id[0] == '.' ||
                            api::tree::word(fault.id) != fault.id ||
                            fault.id.find_first_of("/:") != std::string::npos)) {
    body.reject(
        fmt::format("id takes up to {} letters, digits, '.', '_' and '-'", kFaultIdBytesMax));
  }
  const std::string name = body.text("api");
  if (name.empty()) body.reject("api is missing: it takes the name of an API, or any");
  if (name != "any") fault.api = body.api_key(name);
  if (fault.api &&
      api::find_api(static_cast<int16_t>(*fault.api), api::ListenerKind::kBroker) == nullptr)
    body.reject("faults do not strike the requests of controllers");
  // Nodes and Odradek's own commands see all APIs.
  if (fault.api && release != nullptr && !fault.client_id.starts_with("odradek-") &&
      value_in(*release, &cluster::config::Release::apis, wire::api_name(*fault.api)).empty()) {
    body.reject(fmt::format("Kafka {} ({}) has no {}", release->name, cluster::config::kAsVersion,
                            wire::api_name(*fault.api)));
  }
  if (const std::string error = body.text("error"); !error.empty())
    fault.error = body.error_code(error);
  if (auto status = body.status(); !status.ok()) return status;
  return faults.add(std::move(fault));
}

// "3" of /api/v1/faults/3.
std::string_view id_in_path(const http::ServerRequest& request, std::string_view route) {
  return std::string_view(request.path).substr(std::min(request.path.size(), route.size() + 1));
}

constexpr Usage kInterceptUsages[] = {
    {"GET", "/api/v1/faults", "", "the list of `faults`"},
    {"POST", "/api/v1/faults", "`api`, and the options of `odradek fault add`",
     "the new fault, with `id`, `active`, and `struck`: how many requests it has failed"},
    {"DELETE", "/api/v1/faults", "", "removes all faults; `cleared` is their number"},
    {"GET", "/api/v1/faults/*ID", "", "one fault"},
    {"DELETE", "/api/v1/faults/*ID", "", "removes one fault"},
    {"POST", "/api/v1/tap",
     "`client_id`, `api`, `topic`, `partition`, `group`, `transactional_id`, `internal`, `idle_ms` "
     "(a minute)",
     "the `id` of a new tap, which closes if nobody reads it for `idle_ms`"},
    {"GET", "/api/v1/tap/*ID", "`wait_ms` (0)",
     "the `events`, each once, and how many were `dropped`"},
    {"DELETE", "/api/v1/tap/*ID", "", "closes the tap"},
    {"GET", "/api/v1/report", "", "the client report"},
    {"POST", "/api/v1/report", "`recording`",
     "turns recording on or off, keeps what is recorded, and returns the report"},
    {"DELETE", "/api/v1/report", "", "forgets what is recorded, and returns the report"},
    {"GET", "/api/v1/report/evidence", "", "what `odradek report` judges, in an internal format"},
    {"GET", "/api/v1/node", "",
     "`cluster_id`, `node_id`, and the ids of all `brokers`; it is also on with "
     "`odradek.test.control`"},
};

// Lets only the requests of the table above reach a handler.
template <typename Serve>
auto only_listed(Serve serve) {
  return [serve = std::move(serve)](const http::ServerRequest& request,
                                    wire::Reply<http::ServerResponse> reply) {
    const auto match =
        http::find_route(kInterceptUsages, request.method, http::literal_segments(request.path));
    if (!match) return reply(no_route(match.error(), "this path takes " + match.error().allow()));
    serve(request, std::move(reply));
  };
}

http::ServerResponse serve_faults(api::Faults& faults, const api::Services& services,
                                  const http::ServerRequest& request) {
  const std::string_view id = id_in_path(request, kFaultsPath);
  const api::Fault* one = faults.find(id);
  // An empty id must not clear all.
  if (request.path != kFaultsPath && one == nullptr)
    return error_response(404, "NOT_FOUND", "there is no fault " + api::tree::word(id));
  if (request.method == "DELETE" && (!request.query.empty() || !request.body.empty())) {
    return error_response(400, "INVALID_REQUEST",
                          "DELETE takes no parameters: one fault is /api/v1/faults/ID");
  }
  JsonWriter json;
  if (request.method == "DELETE")
    return json_response(json.object().field("cleared", faults.clear(id)).take());
  if (request.method == "POST") {
    const wire::Status added = add_fault(faults, services.config->release(), request);
    if (!added.ok()) {
      http::ServerResponse refusal = error_response(added.error());
      if (added.error().code == wire::ErrorCode::kDuplicateResource) refusal.status = 409;
      return refusal;
    }
    one = &faults.all().back();
  }
  if (one != nullptr) {
    write_fault(*one, json);
  } else {
    json.object().field("node_id", services.node_id).field("next_id", faults.next_id());
    json.array("faults");
    for (const api::Fault& fault : faults.all()) write_fault(fault, json);
  }
  return json_response(json.take());
}

http::ServerResponse open_tap(api::Taps& taps, const http::ServerRequest& request) {
  ControlBody body(request);
  api::TapOptions options{.client_id = body.text("client_id"),
                          .selector = body.selector(),
                          .shows_internal = body.flag("internal")};
  options.idle_ms = body.integer("idle_ms", options.idle_ms, 1000, kTapIdleMaxMs);
  const std::string names = body.text("api");
  for (const std::string_view name : wire::split_words(names, ", "))
    options.api_keys.push_back(static_cast<int32_t>(body.api_key(name)));
  if (auto status = body.status(); !status.ok()) return error_response(status.error());
  const auto id = taps.open(std::move(options));
  return id.ok() ? json_response(JsonWriter().object().field("id", *id).take())
                 : error_response(id.error());
}

// -1 if it is none.
int64_t whole_number_of(std::string_view text) {
  return wire::parse_number<int64_t>(text).value_or(-1);
}

void serve_tap(api::Taps& taps, const http::ServerRequest& request,
               wire::Reply<http::ServerResponse> reply) {
  const std::string_view name = id_in_path(request, kTapPath);
  if (request.method == "POST") return reply(open_tap(taps, request));
  const int64_t id = whole_number_of(name);
  if (!taps.has(id)) {
    return reply(error_response(
        404, "NOT_FOUND", "there is no such tap: one that nobody reads closes after idle_ms"));
  }
  if (request.method == "DELETE") {
    taps.close(id);
    return reply(json_response("{}"));
  }
  const std::string* const wait = request.parameter("wait_ms");
  const int64_t wait_ms = wait == nullptr ? 0 : whole_number_of(*wait);
  if (wait_ms < 0 || wait_ms > kTapWaitMaxMs) {
    return reply(error_response(400, "INVALID_REQUEST",
                                fmt::format("wait_ms takes 0 to {}", kTapWaitMaxMs)));
  }
  taps.read(id, wait_ms, [reply = std::move(reply)](std::string json) mutable {
    reply(json_response(std::move(json)));
  });
}

http::ServerResponse serve_report(api::ClientRecorder& recorder, const api::Services& services,
                                  const http::ServerRequest& request) {
  if (request.path == kEvidencePath)
    return {.content_type = "application/octet-stream", .body = {recorder.evidence().bytes()}};
  if (request.method == "POST") {
    ControlBody body(request);
    body.require("recording");
    const bool records = body.flag("recording");
    if (auto status = body.status(); !status.ok()) return error_response(status.error());
    records ? recorder.start() : recorder.stop();
  } else if (!request.query.empty() || !request.body.empty()) {
    return error_response(400, "INVALID_REQUEST", "GET and DELETE take no parameters");
  } else if (request.method == "DELETE") {
    recorder.clear();
  }
  api::report::Report report = recorder.report();
  // The other brokers count as not read, until a command merges their reports with this one.
  if (services.image != nullptr) {
    for (const auto& broker : services.image->cluster().brokers)
      report.brokers.try_emplace(broker.first);
  }
  using Scope = api::findings::Evidence::Scope;
  api::findings::Evidence evidence;
  evidence.add_log(wire::Bytes::copy(recorder.evidence().bytes()));
  report.findings = std::move(evidence).judge(
      report.brokers.size() > 1 ? Scope::kOneOfSeveralBrokers : Scope::kRunningBrokers);
  return json_response(report_json(report));
}

wire::Status record_if_configured(api::ClientRecorder& recorder,
                                  const cluster::config::BrokerConfig& config) {
  const std::string directory(config.get_string(api::report::kDirectoryConfig));
  if (directory.empty() || !config.is_broker()) return {};
  recorder.start();
  // Not the node's file system, which may be in memory.
  return recorder.save_in(std::make_shared<storage::PosixFileSystem>(), directory);
}

// A broker that cannot be counted still starts.  The run decides whether that is a failure.
void keep_journal_if_configured(api::ClientRecorder& recorder,
                                const cluster::config::BrokerConfig& config) {
  const std::string directory(config.get_string(api::report::kRunDirectoryConfig));
  if (directory.empty() || !config.is_broker()) return;
  // The run's own brokers save their whole report there already.
  const bool takes_all = directory.ends_with(api::report::kRequestsEnding) &&
                         directory != config.get_string(api::report::kDirectoryConfig);
  os::SystemRandom random;
  const std::string path =
      fmt::format("{}/{}{}", directory, wire::Uuid::random(random).to_string(),
                  takes_all ? api::report::kRequestsEnding : api::report::kClientsEnding);
  const auto files = std::make_shared<storage::PosixFileSystem>();
  auto journal = api::report::ReportJournal::create(files, path, config.release());
  wire::Status kept = journal.ok() ? wire::Status() : journal.error();
  if (journal.ok()) recorder.keep_journal(*std::move(journal));
  if (kept.ok() && directory.ends_with(api::report::kRequestsEnding))
    kept = recorder.keep_evidence(files, path + std::string(api::findings::kRunEvidenceEnding));
  if (kept.ok()) return;
  const bool is_marked = api::report::mark_journal_as_missing(path).ok();
  wire::log::warn("`odradek run` cannot count the clients of this broker: {}{}",
                  kept.error().detail, is_marked ? "" : ". The run may have ended");
}

}  // namespace

wire::Status add_intercept_routes(Routes& routes, api::Services& services) {
  using Reply = wire::Reply<http::ServerResponse>;
  constexpr std::string_view kConfig = "odradek.test.faults";
  constexpr std::string_view kOption = "`odradek dev` or `odradek up`";
  routes.add({.path = kFaultsPath,
              .config = kConfig,
              .option = kOption,
              .on_shard = only_listed([&services, faults = std::make_shared<api::Faults>(services)](
                                          const http::ServerRequest& request, Reply reply) {
                reply(serve_faults(*faults, services, request));
              })});
  routes.add({.path = kTapPath,
              .config = kConfig,
              .option = kOption,
              .on_shard = only_listed([taps = std::make_shared<api::Taps>(services)](
                                          const http::ServerRequest& request, Reply reply) {
                serve_tap(*taps, request, std::move(reply));
              })});
  const auto recorder = std::make_shared<api::ClientRecorder>(services);
  routes.add({.path = kReportPath,
              .config = kConfig,
              .option = kOption,
              .on_shard = only_listed(
                  [&services, recorder](const http::ServerRequest& request, Reply reply) {
                    reply(serve_report(*recorder, services, request));
                  })});
  // Only the controls need it.
  constexpr std::string_view kControl = "odradek.test.control";
  routes.add({.path = "/api/v1/node",
              .config = services.config->get_bool(kControl) ? kControl : kConfig,
              .option = "`odradek dev` (for clock and reset: `odradek dev --test`)",
              .need = Need::kNothing,
              .on_shard = only_listed([&services](const http::ServerRequest&, Reply reply) {
                JsonWriter json;
                json.object().field("cluster_id", services.cluster_id);
                json.field("node_id", services.node_id).array("brokers");
                if (services.image != nullptr) {
                  for (const auto& broker : services.image->cluster().brokers)
                    json.value(broker.first);
                }
                reply(json_response(json.take()));
              })});
  for (const Usage& usage : kInterceptUsages) routes.describe(usage);
  keep_journal_if_configured(*recorder, *services.config);
  return record_if_configured(*recorder, *services.config);
}

}  // namespace console
