// Who may do what, and how much: ACLs (cluster/security/authorizer.h), SCRAM credentials, delegation
// tokens and client quotas (cluster/quota).
//
// They are accepted from a log that has them and kept for snapshots, also where this node does not use
// them: a user's cluster comes back whole.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cluster/metadata/acls.h"
#include "cluster/metadata/persistent_map.h"
#include "wire/base/bytes.h"
#include "wire/base/types.h"
#include "wire/base/uuid.h"

namespace cluster::metadata {

struct ScramCredentialImage {
  wire::Bytes salt;
  wire::Bytes stored_key;
  wire::Bytes server_key;
  int32_t iterations = 0;

  bool operator==(const ScramCredentialImage&) const = default;
};
// By mechanism (1: SHA-256, 2: SHA-512), then user, which is the order of a snapshot.
using ScramKey = std::pair<int8_t, std::string>;
struct ScramKeyHash {
  size_t operator()(const ScramKey& key) const;
};
using ScramImage = PersistentMap<ScramKey, ScramCredentialImage, ScramKeyHash>;

struct DelegationTokenImage {
  std::string owner;
  std::string requester;
  std::vector<std::string> renewers;
  wire::TimestampMs issue_timestamp = 0;
  wire::TimestampMs max_timestamp = 0;
  wire::TimestampMs expiration_timestamp = 0;

  bool operator==(const DelegationTokenImage&) const = default;
};
using DelegationTokensImage = std::map<std::string, DelegationTokenImage>;  // by token id

// Sorted by entity type; no name: the default entity.
using QuotaEntity = std::vector<std::pair<std::string, std::optional<std::string>>>;
struct QuotaEntityHash {
  size_t operator()(const QuotaEntity& entity) const;
};
using QuotaValues = std::map<std::string, double>;
using ClientQuotasImage = PersistentMap<QuotaEntity, QuotaValues, QuotaEntityHash>;

// Without a value it removes the quota, and the entity with its last one.
void set_quota(ClientQuotasImage& quotas, const QuotaEntity& entity, const std::string& key,
               std::optional<double> value);

}  // namespace cluster::metadata
