// What the clients of one or more brokers have sent and got, as counts (docs/develop/report.md).
//
// A plain value of bounded size.  Its texts come from clients: escape them for output.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/config/releases.h"
#include "cmd/broker/testing/intercept/findings/finding.h"
#include "wire/api_key.h"
#include "wire/base/types.h"

namespace api::report {

// Counts saturate here, so that JavaScript reads them exactly.
inline constexpr int64_t kCountMax = (int64_t{1} << 53) - 1;
// Stands for the names beyond a limit.
inline constexpr std::string_view kOthers = "(others)";
// The name of the error that has no code.
inline constexpr std::string_view kConnectionClosed = "CONNECTION_CLOSED";

// Valid UTF-8 of at most 128 bytes.
std::string bounded_name(std::string_view name);

struct ClientKey {
  std::string software_name = {};  // KIP-511; empty if the client sends none
  std::string software_version = {};
  std::string id_pattern = {};
  // What the client's brokers have emulated, if that is not the report's release.  Null: no release.
  std::optional<const cluster::config::Release*> other_release = {};

  std::strong_ordering operator<=>(const ClientKey&) const = default;
};

struct RequestKind {
  wire::ApiKey api{};
  int16_t version = 0;

  std::strong_ordering operator<=>(const RequestKind&) const = default;
};

struct ErrorKind {
  std::optional<wire::ApiKey> api;  // nothing: the broker has not read the request
  std::string name;
  std::string detail = {};

  std::strong_ordering operator<=>(const ErrorKind&) const = default;
};

// The first few client ids.
class IdSample {
 public:
  static constexpr size_t kSizeMax = 5;

  void add(const std::string& id) {
    if (ids_.size() < kSizeMax) ids_.insert(id);
  }
  const std::set<std::string>& all() const { return ids_; }

 private:
  std::set<std::string> ids_;
};

struct Client {
  IdSample ids;
  IdSample legacy_ids;  // of those that sent something that Kafka 4 has removed
  std::map<RequestKind, int64_t> requests;
  std::map<ErrorKind, int64_t> errors;
  int64_t dropped_requests = 0;
  int64_t dropped_errors = 0;
  bool was_served = false;  // a request that uses_records_or_group() has got no error
  bool skips_sasl_handshake = false;
  bool sends_old_message_format = false;  // in a version of Produce that takes only format v2

  // Both include the dropped ones.
  int64_t request_count() const;
  int64_t error_count() const;
};

struct Broker {
  // In a merge the later state wins.
  enum class State : uint8_t { kNotRead, kOff, kRecording };

  State state = State::kNotRead;
  int64_t unclean_stops = 0;
};

class Report {
 public:
  // Further clients are counted together, as kOthers.
  static constexpr size_t kClientsMax = 1'000;
  static constexpr size_t kClientsPerSoftwareMax = 250;
  // Further kinds are counted as dropped.
  static constexpr size_t kRequestKindsMax = 30'000;
  static constexpr size_t kErrorKindsMax = 5'000;
  static constexpr size_t kKindsPerClientMax = 500;

  // Finds or adds the client.  The reference is valid until clear().
  Client& client(ClientKey key);
  // Both return whether the kind is new.  REQUIRES: the client is one of this report.
  bool add_requests(Client& client, RequestKind kind, int64_t count);
  bool add_errors(Client& client, ErrorKind kind, int64_t count);

  void merge(const ClientKey& key, const Client& other);
  void merge(const Report& other);
  // All but the clients.
  void merge_brokers(const Report& other);
  void clear();

  const std::map<ClientKey, Client>& clients() const { return clients_; }

  // What the client's brokers have emulated; null if they have not.
  const cluster::config::Release* release_of(const ClientKey& key) const {
    return key.other_release.value_or(release);
  }
  // The key in this report for a client of brokers that have emulated that release.
  ClientKey key_for(ClientKey key, const cluster::config::Release* emulated) const;

  // The oldest release that a broker has emulated; null if none has.
  const cluster::config::Release* release = nullptr;
  std::map<wire::NodeId, Broker> brokers;
  // What `odradek run` knows beyond that.  Neither is merged or parsed.
  std::vector<std::string> notes;
  bool is_partial = false;  // the verdict cannot be "ok"
  // They follow from the evidence of all brokers, so they are not merged or parsed either.
  std::optional<Findings> findings;

 private:
  size_t clients_with_software_of(const ClientKey& key) const;

  std::map<ClientKey, Client> clients_;
  size_t request_kinds_ = 0;
  size_t error_kinds_ = 0;
};

}  // namespace api::report
