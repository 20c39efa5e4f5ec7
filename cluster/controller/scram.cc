#include "cluster/controller/scram.h"

#include <map>
#include <string>
#include <utility>

#include "cluster/controller/api_error.h"
#include "cluster/security/scram.h"

namespace cluster::controller {

using metadata::MetadataRecord;
using security::ScramMechanism;
using wire::ErrorCode;

namespace {

using Deletion = wire::AlterUserScramCredentialsRequest::ScramCredentialDeletion;
using Upsertion = wire::AlterUserScramCredentialsRequest::ScramCredentialUpsertion;

ApiError check_name(const std::string& user, int8_t mechanism) {
  if (user.empty()) return {ErrorCode::kUnacceptableCredential, "Username must not be empty"};
  const bool is_known = mechanism == static_cast<int8_t>(ScramMechanism::kSha256) ||
                        mechanism == static_cast<int8_t>(ScramMechanism::kSha512);
  if (!is_known) return {ErrorCode::kUnsupportedSaslMechanism, "Unknown SCRAM mechanism"};
  return {};
}

ApiError check(const ControllerState& state, const Deletion& deletion) {
  if (ApiError error = check_name(deletion.name, deletion.mechanism); !error.ok()) return error;
  if (!state.image->scram().contains(metadata::ScramKey{deletion.mechanism, deletion.name})) {
    return {ErrorCode::kResourceNotFound,
            "Attempt to delete a user credential that does not exist"};
  }
  return {};
}

ApiError check(const ControllerState&, const Upsertion& upsertion) {
  if (ApiError error = check_name(upsertion.name, upsertion.mechanism); !error.ok()) return error;
  if (upsertion.iterations < security::kScramIterationsMin)
    return {ErrorCode::kUnacceptableCredential, "Too few iterations"};
  if (upsertion.iterations > security::kScramIterationsMax)
    return {ErrorCode::kUnacceptableCredential, "Too many iterations"};
  return {};
}

MetadataRecord record_of(const Deletion& deletion) {
  wire::RemoveUserScramCredentialRecord record;
  record.name = deletion.name;
  record.mechanism = deletion.mechanism;
  return {std::move(record), 0};
}

MetadataRecord record_of(const Upsertion& upsertion) {
  const auto mechanism = static_cast<ScramMechanism>(upsertion.mechanism);
  return security::credential_record(
      upsertion.name, mechanism,
      security::scram_credential(mechanism, upsertion.salt.view(), upsertion.salted_password.view(),
                                 upsertion.iterations));
}

struct Change {
  ApiError error;
  std::vector<MetadataRecord> records;
};

template <typename Entry>
void add(const ControllerState& state, const Entry& entry, std::map<std::string, Change>& changes) {
  const auto [at, is_new] = changes.try_emplace(entry.name);
  if (!is_new) {
    if (at->second.error.ok()) {
      at->second = {{ErrorCode::kDuplicateResource,
                     "A user credential cannot be altered twice in the same request"},
                    {}};
    }
    return;
  }
  at->second.error = check(state, entry);
  if (at->second.error.ok()) at->second.records.push_back(record_of(entry));
}

}  // namespace

Decision<wire::AlterUserScramCredentialsResponse> alter_user_scram_credentials(
    const ControllerState& state, const OperationContext&,
    const wire::AlterUserScramCredentialsRequest& request) {
  std::map<std::string, Change> changes;
  for (const Deletion& deletion : request.deletions) add(state, deletion, changes);
  for (const Upsertion& upsertion : request.upsertions) add(state, upsertion, changes);
  Decision<wire::AlterUserScramCredentialsResponse> decision;
  for (auto& [user, change] : changes) {
    auto& result = decision.response.results.emplace_back();
    result.user = user;
    result.error_code = change.error.code;
    result.error_message = change.error.message;
    for (MetadataRecord& record : change.records) decision.records.push_back(std::move(record));
  }
  return decision;
}

}  // namespace cluster::controller
