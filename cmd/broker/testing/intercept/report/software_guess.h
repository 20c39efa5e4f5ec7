// Finds the software of connections that do not name it, so that a client has one row in the report.
//
// kafka-python 2.1 to 2.3 send ApiVersions only on their bootstrap connection.  A broker that emulates
// a release before 2.4 makes kafka-python 3 leave its name out from the second connection on.  Only the
// client id links such connections, and old clients have the same ids, such as
// "kafka-python-producer-1".  So a request that Kafka 4 refuses never goes to a guessed software.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>

#include "cmd/broker/testing/intercept/report/report.h"
#include "wire/base/hash_map.h"

namespace api::report {

struct ConnectionSoftware {
  enum class Source : uint8_t { kUndecided, kNamed, kGuessed, kUnknown };

  Source source = Source::kUndecided;
  std::string name = {};
  std::string version = {};
};

// Guesses among the connections of one broker.
class SoftwareGuesser {
 public:
  struct Request {
    const std::string& client_id;
    RequestKind kind;
    bool is_refused = false;  // by Kafka 4
  };

  // `emulated` is null without odradek.as.version.
  explicit SoftwareGuesser(const cluster::config::Release* emulated) : emulated_(emulated) {}

  // Call it for each request.  Returns whether it has changed the connection's software.
  bool update(const Request& request, ConnectionSoftware& connection);
  void clear() { by_client_id_ = {}; }

 private:
  static constexpr size_t kClientIdsMax = 10'000;

  // The last client that has named its software with some client id.
  struct NamedClient {
    std::string name;
    std::string version;
    bool falls_back = false;  // to an ApiVersions without software
    int16_t metadata_version = -1;
    bool has_worked = false;
    bool has_rival = false;  // another client has used the id since

    void note(RequestKind request);
    bool contradicts(const Request& request) const;
    bool owns_new_connection(RequestKind first) const;
  };

  void note_named(const Request& request, const ConnectionSoftware& connection);

  const cluster::config::Release* const emulated_;
  wire::HashMap<std::string, NamedClient> by_client_id_;
};

// Merges the reports of several brokers, of which only some may know the software of a client.
Report merge_reports(std::span<const Report> parts);

}  // namespace api::report
