// Counts the requests and errors of a broker's clients, for `odradek report`.
//
// It intercepts only while it records or keeps a journal for `odradek run`.  It then decodes only
// ApiVersions and a connection's first Produce, unless its observer collects evidence for findings.
// Lives on the handlers' shard.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "cmd/broker/testing/intercept/findings/evidence_log.h"
#include "cmd/broker/testing/intercept/findings/observer.h"
#include "cmd/broker/testing/intercept/interceptor.h"
#include "cmd/broker/testing/intercept/report/report.h"
#include "cmd/broker/testing/intercept/report/report_file.h"
#include "cmd/broker/testing/intercept/report/report_journal.h"
#include "cmd/broker/testing/intercept/report/software_guess.h"
#include "wire/base/hash_map.h"
#include "wire/base/lifetime.h"
#include "wire/base/result.h"

namespace api {

class ClientRecorder final : public Interceptor {
 public:
  // REQUIRES: services outlives this.
  explicit ClientRecorder(Services& services);
  ~ClientRecorder();
  ClientRecorder(const ClientRecorder&) = delete;
  ClientRecorder& operator=(const ClientRecorder&) = delete;

  // Continues the report that this broker has saved in the directory, and keeps saving it there.
  wire::Status save_in(std::shared_ptr<storage::FileSystem> files, const std::string& directory);

  // Also tells the journal of the clients, whatever start(), stop() and clear() do to the report.
  void keep_journal(std::unique_ptr<report::ReportJournal> journal);
  // The same for the evidence, in a new file.  REQUIRES: it keeps a journal.
  wire::Status keep_evidence(std::shared_ptr<storage::FileSystem> files, const std::string& path);

  void start();
  // Keeps the report.
  void stop();
  void clear();
  const report::Report& report() const { return report_; }
  // For the findings of the report.
  const findings::EvidenceLog& evidence() const { return evidence_; }

  void take(Intercepted& request, ResponseSlot& slot) override;
  // The client begins its login with a Kerberos token, as those of Kafka 0.9 do.
  void on_token_without_handshake(const ConnectionInfo& connection);
  void on_connection_closed(const ConnectionInfo& connection);

 private:
  // What the recorder knows of an open connection.
  struct Session {
    std::string client_id;
    report::ConnectionSoftware software;
    report::Client* client = nullptr;  // null: it must be looked up
    bool is_ignored = false;
    // How far the journal has seen the connection come.
    bool has_worked = false;
    bool has_used_records_or_group = false;
    bool was_served = false;
    bool has_produced = false;
    bool has_failed = false;
    bool skips_sasl_handshake = false;

    report::ClientKey key() const;
    // Returns whether the request takes the connection further than any before it.
    bool advance(wire::ApiKey api);
  };

  // Where the outcome of a request is counted.
  struct OutcomeTarget {
    report::Client* client = nullptr;  // null: not in the report
    std::optional<report::ClientKey> journal_key = {};
    bool journals_errors = false;
  };

  static void identify(const Intercepted& request, Session& session);
  bool journal_takes_all() const { return journal_ != nullptr && journal_->takes_all_requests(); }
  report::Client& client_of(Session& session);
  OutcomeTarget target_of(Session& session);
  void take_own_command(Intercepted& request, Session& session, ResponseSlot& slot);
  void pass_on(Intercepted& request, ResponseSlot& slot);
  void pass_on_and_count(Intercepted& request, ResponseSlot& slot, OutcomeTarget target);
  void count_served(const OutcomeTarget& target, uint64_t connection_id);
  void count_request(const Intercepted& request, Session& session);
  void count_outcome(const OutcomeTarget& target, wire::ApiKey key, uint64_t connection_id,
                     Outcome& outcome);
  void count_errors(const OutcomeTarget& target, report::ErrorKind kind, int64_t count);
  void forget_report_rows();
  void attach(ClientRecorder* recorder);
  void direct_observer();
  void save_soon();
  void save_later();

  Services& services_;
  report::Report report_;
  // By connection id.  The limits of connections bound it.
  wire::HashMap<uint64_t, Session> sessions_;
  report::SoftwareGuesser guesser_;
  bool is_recording_ = false;
  // Pending requests point into the report.  Renewing this makes them forget it.
  wire::Lifetime rows_lifetime_;
  std::unique_ptr<report::ReportFile> file_;        // null: the report is in memory only
  std::unique_ptr<report::ReportJournal> journal_;  // null outside of `odradek run`
  findings::EvidenceLog evidence_{findings::EvidenceLog::Memory::kCopy};
  std::unique_ptr<findings::EvidenceLog> run_evidence_;  // null unless a run wants findings
  findings::Observer observer_;
};

}  // namespace api
