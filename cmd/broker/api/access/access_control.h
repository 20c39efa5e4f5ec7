// The ACLs of the cluster as the handlers of requests ask them, with a line in the log for each denial.
#pragma once

#include <cstdint>
#include <string_view>
#include <utility>

#include "cluster/metadata/security.h"
#include "cluster/security/authorizer.h"
#include "wire/api_key.h"
#include "wire/base/clock.h"
#include "wire/base/limited_log.h"

namespace api {

// Whether a denial is told: not where a client only sees less than there is.
enum class Audit : bool { kSilent, kLogged };

class AccessControl {
 public:
  struct Question {
    cluster::security::Subject subject;
    cluster::security::Operation operation;
    cluster::security::ResourceType type;
    std::string_view name;
    wire::ApiKey api;
  };

  // REQUIRES: clock outlives this.
  AccessControl(cluster::security::Authorizer::Options options, const wire::Clock& clock)
      : authorizer_(std::move(options)), clock_(clock) {}

  void update(const cluster::metadata::AclsImage& acls) { authorizer_.update(acls); }
  // Until the next update(): of a node that has not caught up with the quorum.
  void start_with(const cluster::metadata::AclsImage& acls) {
    authorizer_.update(acls, cluster::security::Authorizer::Freshness::kUnconfirmed);
  }
  bool allows(const Question& question, Audit audit);
  const cluster::security::Authorizer& authorizer() const { return authorizer_; }

 private:
  void log_denial(const Question& question);

  cluster::security::Authorizer authorizer_;
  const wire::Clock& clock_;
  wire::DurationMs second_ms_ = 0;
  int lines_ = 0;
  uint64_t unsaid_ = 0;
  wire::log::LineLimit hint_limit_{"denied requests"};
};

}  // namespace api
