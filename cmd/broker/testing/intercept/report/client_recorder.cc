#include "cmd/broker/testing/intercept/report/client_recorder.h"

#include <utility>
#include <vector>

#include <fmt/core.h>

#include "cluster/config/broker_config.h"
#include "cmd/broker/testing/intercept/report/client_id_pattern.h"
#include "cmd/broker/testing/intercept/report/verdict.h"
#include "storage/fs/file_system.h"
#include "wire/api/produce.h"
#include "wire/control/request_header.h"
#include "wire/reader.h"

namespace api {
namespace {

constexpr int16_t kFirstVersionWithSoftware = 3;  // of ApiVersions (KIP-511)

bool has_old_message_format(const Intercepted& request) {
  constexpr size_t kMagicPosition = 16;  // in all formats
  wire::Reader reader(request.body());
  wire::ProduceRequest produce;
  produce.decode(reader, request.version);
  if (!reader.ok()) return false;
  for (const auto& topic : produce.topic_data) {
    for (const auto& partition : topic.partition_data) {
      const auto& records = partition.records;
      if (records && records->size() > kMagicPosition && (*records)[kMagicPosition] < 2)
        return true;
    }
  }
  return false;
}

// Every version of the response to ApiVersions begins with the correlation id and the error code.
bool refuses_version_probe(wire::Writer& response) {
  wire::Reader reader(response.chunks().front());
  int32_t correlation_id = 0;
  int16_t code = 0;
  reader.read(correlation_id);
  reader.read(code);
  return reader.ok() && wire::ErrorCode{code} == wire::ErrorCode::kUnsupportedVersion;
}

}  // namespace

report::ClientKey ClientRecorder::Session::key() const {
  return {software.name, software.version, report::client_id_pattern(client_id)};
}

bool ClientRecorder::Session::advance(wire::ApiKey api) {
  const bool was_connecting = !has_worked;
  has_worked |= report::is_work(api);
  return (report::uses_records_or_group(api) && !std::exchange(has_used_records_or_group, true)) ||
         was_connecting;
}

ClientRecorder::ClientRecorder(Services& services)
    : services_(services), guesser_(services.config->release()), observer_(services) {
  report_.release = services.config->release();
  report_.brokers[services.node_id].state = report::Broker::State::kOff;
}

ClientRecorder::~ClientRecorder() {
  if (services_.clients.recorder == this) attach(nullptr);
}

wire::Status ClientRecorder::save_in(std::shared_ptr<storage::FileSystem> files,
                                     const std::string& directory) {
  auto file = std::make_unique<report::ReportFile>(services_, report_, files, directory);
  if (auto opened = file->open(); !opened.ok()) return opened;
  file_ = std::move(file);
  const std::string name =
      fmt::format("broker-{}{}", services_.node_id, findings::kReportEvidenceEnding);
  return evidence_.save_in(std::move(files), storage::join_path(directory, name));
}

void ClientRecorder::attach(ClientRecorder* recorder) {
  services_.clients.recorder = recorder;
  set_interceptor(services_, kRecorder, recorder);
}

void ClientRecorder::keep_journal(std::unique_ptr<report::ReportJournal> journal) {
  journal_ = std::move(journal);
  attach(this);
}

wire::Status ClientRecorder::keep_evidence(std::shared_ptr<storage::FileSystem> files,
                                           const std::string& path) {
  auto log = std::make_unique<findings::EvidenceLog>(findings::EvidenceLog::Memory::kNone);
  if (auto saved = log->save_in(std::move(files), path); !saved.ok()) return saved;
  run_evidence_ = std::move(log);
  direct_observer();
  return {};
}

void ClientRecorder::direct_observer() {
  std::vector<findings::EvidenceLog*> logs;
  if (is_recording_) logs.push_back(&evidence_);
  if (run_evidence_ != nullptr) logs.push_back(run_evidence_.get());
  observer_.write_to(std::move(logs));
}

void ClientRecorder::start() {
  if (!std::exchange(is_recording_, true) && evidence_.has_requests())
    evidence_.add({.event = findings::Gap()});
  direct_observer();
  attach(this);
  report_.brokers[services_.node_id].state = report::Broker::State::kRecording;
  save_soon();
}

void ClientRecorder::stop() {
  is_recording_ = false;
  direct_observer();
  forget_report_rows();
  if (journal_ == nullptr) {
    attach(nullptr);
    sessions_ = {};
    guesser_.clear();
  }
  report_.brokers[services_.node_id].state = report::Broker::State::kOff;
  save_soon();
}

void ClientRecorder::forget_report_rows() {
  for (const auto& entry : sessions_.in_any_order()) sessions_.at(entry.first).client = nullptr;
  rows_lifetime_.renew();
}

void ClientRecorder::clear() {
  forget_report_rows();
  report_.clear();
  evidence_.clear();
  direct_observer();
  report_.release = services_.config->release();
  save_soon();
}

void ClientRecorder::identify(const Intercepted& request, Session& session) {
  const auto update = [&session](std::string& known, const std::string& sent) {
    if (known == sent) return;
    std::string name = report::bounded_name(sent);
    if (known != name) session.client = nullptr;
    known = std::move(name);
  };
  using Source = report::ConnectionSoftware::Source;
  const auto name_software = [&](const std::string& name, const std::string& version) {
    if (name.empty()) return;
    session.software.source = Source::kNamed;
    update(session.software.name, name);
    update(session.software.version, version);
  };
  if (request.key != wire::ApiKey::kApiVersions || request.version < kFirstVersionWithSoftware) {
    update(session.client_id, request.client_id);
    // The connection may be older than the recording.
    if (session.software.source == Source::kNamed) return;
    return name_software(request.connection.client_software_name,
                         request.connection.client_software_version);
  }
  // No handler reads a version that the broker or the emulated release lacks, and the client's next
  // attempt may be too old to name its software.  All versions so far begin with these fields.
  wire::Reader reader(request.frame);
  wire::RequestHeader header;
  header.decode(reader, wire::request_header_version(request.key, kFirstVersionWithSoftware));
  update(session.client_id, header.client_id.value_or(""));
  std::string name;
  std::string version;
  reader.set_flexible(true);
  reader.read(name);
  reader.read(version);
  if (reader.ok()) name_software(name, version);
}

report::Client& ClientRecorder::client_of(Session& session) {
  if (session.client != nullptr) return *session.client;
  session.client = &report_.client(session.key());
  session.client->ids.add(session.client_id);
  return *session.client;
}

ClientRecorder::OutcomeTarget ClientRecorder::target_of(Session& session) {
  const bool is_in_journal = journal_takes_all() || (journal_ != nullptr && !session.was_served);
  return {.client = is_recording_ ? &client_of(session) : nullptr,
          .journal_key = is_in_journal ? std::optional(session.key()) : std::nullopt,
          .journals_errors = journal_takes_all()};
}

void ClientRecorder::take(Intercepted& request, ResponseSlot& slot) {
  // With several shards, a request may be served after its connection has closed.
  Session of_closed;
  Session& session = request.connection.is_closed ? of_closed : sessions_[request.connection.id];
  const bool counts_all = is_recording_ || journal_takes_all();
  if (session.was_served && !counts_all) return pass_on(request, slot);
  session.is_ignored = request.is_internal() || request.is_of_own_command();
  if (request.is_internal()) return pass_on(request, slot);
  if (session.is_ignored) return take_own_command(request, session, slot);
  identify(request, session);
  count_request(request, session);
  if (!counts_all && !report::uses_records_or_group(request.key)) return pass_on(request, slot);
  pass_on_and_count(request, slot, target_of(session));
}

// Only the journal has Odradek's own commands.  No release is emulated for them, so they cannot test one.
void ClientRecorder::take_own_command(Intercepted& request, Session& session, ResponseSlot& slot) {
  if (journal_ == nullptr || services_.config->release() != nullptr || session.was_served)
    return pass_on(request, slot);
  const report::ClientKey key{.id_pattern = request.client_id};
  if (report::is_work(request.key) && session.advance(request.key)) {
    report::Client change;
    change.requests[{request.key, request.version}] = 1;
    journal_->add(key, change);
  }
  if (!report::uses_records_or_group(request.key)) return pass_on(request, slot);
  pass_on_and_count(request, slot, {.journal_key = key});
}

void ClientRecorder::pass_on(Intercepted& request, ResponseSlot& slot) {
  if (!observer_.is_observing()) return request.pass_on(slot);
  const auto session = sessions_.find(request.connection.id);
  observer_.pass_on(
      request, slot,
      session == sessions_.end() ? std::string_view() : session->second.software.name);
}

void ClientRecorder::pass_on_and_count(Intercepted& request, ResponseSlot& slot,
                                       OutcomeTarget target) {
  pass_on(request,
          catch_outcome(slot, [this, rows = rows_lifetime_.watch(), target = std::move(target),
                               key = request.key, id = request.connection.id](Outcome outcome) {
            if (!rows.has_ended()) count_outcome(target, key, id, outcome);
            outcome.deliver();
          }));
}

void ClientRecorder::count_served(const OutcomeTarget& target, uint64_t connection_id) {
  if (target.client != nullptr && !std::exchange(target.client->was_served, true)) save_soon();
  const auto session = sessions_.find(connection_id);
  if (!target.journal_key ||
      (session != sessions_.end() && std::exchange(session->second.was_served, true)))
    return;
  report::Client change;
  change.was_served = true;
  journal_->add(*target.journal_key, change);
}

void ClientRecorder::count_request(const Intercepted& request, Session& session) {
  const report::RequestKind kind{request.key, request.version};
  if (session.client == nullptr && is_recording_) session.has_produced = false;
  const bool is_removed = report::is_removed_in_kafka4(kind);
  const bool has_old_format = !is_removed && request.key == wire::ApiKey::kProduce &&
                              !std::exchange(session.has_produced, true) &&
                              has_old_message_format(request);
  const bool is_refused = has_old_format || session.skips_sasl_handshake ||
                          judge_request(kind, report_.release) == report::Verdict::kRefused;
  if (guesser_.update({session.client_id, kind, is_refused}, session.software))
    session.client = nullptr;
  const auto note_legacy = [&](report::Client& client) {
    client.sends_old_message_format |= has_old_format;
    client.skips_sasl_handshake |= session.skips_sasl_handshake;
    if (is_removed || is_refused) client.legacy_ids.add(session.client_id);
  };
  if (journal_ != nullptr && (session.advance(request.key) || journal_takes_all())) {
    report::Client change;
    change.ids.add(session.client_id);
    change.requests[kind] = 1;
    note_legacy(change);
    journal_->add(session.key(), change);
  }
  if (!is_recording_) return;
  report::Client& client = client_of(session);
  note_legacy(client);
  report_.add_requests(client, kind, 1) ? save_soon() : save_later();
}

void ClientRecorder::count_outcome(const OutcomeTarget& target, wire::ApiKey key,
                                   uint64_t connection_id, Outcome& outcome) {
  if (outcome.has_failed) {
    // A connection closes once, however many of its requests fail.
    const auto session = sessions_.find(connection_id);
    if (session == sessions_.end() || std::exchange(session->second.has_failed, true)) return;
    return count_errors(target, {key, std::string(report::kConnectionClosed), outcome.failure}, 1);
  }
  if (key == wire::ApiKey::kApiVersions && refuses_version_probe(outcome.message)) {
    return count_errors(target,
                        {key, "UNSUPPORTED_VERSION", "a normal step of version negotiation"}, 1);
  }
  if (outcome.errors.empty() && report::uses_records_or_group(key))
    count_served(target, connection_id);
  for (const ErrorCount& error : outcome.errors.all())
    count_errors(target, {key, std::string(wire::error_name(error.code))}, error.count);
}

void ClientRecorder::count_errors(const OutcomeTarget& target, report::ErrorKind kind,
                                  int64_t count) {
  if (target.journal_key && target.journals_errors) {
    report::Client change;
    change.errors[kind] = count;
    journal_->add(*target.journal_key, change);
  }
  if (target.client == nullptr) return;
  report_.add_errors(*target.client, std::move(kind), count) ? save_soon() : save_later();
}

void ClientRecorder::on_token_without_handshake(const ConnectionInfo& connection) {
  if (connection.is_closed) return;
  sessions_[connection.id].skips_sasl_handshake = true;
}

void ClientRecorder::on_connection_closed(const ConnectionInfo& connection) {
  observer_.on_connection_closed(connection);
  auto entry = sessions_.extract(connection.id);
  if (connection.close_reason.empty() || connection.kind != ListenerKind::kBroker) return;
  Session session = entry.empty() ? Session() : std::move(entry.mapped());
  if (session.is_ignored || session.has_failed) return;
  const OutcomeTarget target = target_of(session);
  if (target.client != nullptr) target.client->skips_sasl_handshake |= session.skips_sasl_handshake;
  count_errors(target,
               {std::nullopt, std::string(report::kConnectionClosed), connection.close_reason}, 1);
}

void ClientRecorder::save_soon() {
  if (file_ != nullptr) file_->save_soon();
}

void ClientRecorder::save_later() {
  if (file_ != nullptr) file_->save_later();
}

}  // namespace api
