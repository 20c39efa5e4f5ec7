#include "cluster/metadata/security.h"

#include <algorithm>

#include "cluster/metadata/delta.h"
#include "cluster/metadata/entry_records.h"
#include "cluster/metadata/snapshot.h"

namespace cluster::metadata {

size_t ScramKeyHash::operator()(const ScramKey& key) const {
  return std::hash<std::string>{}(key.second) * 31 + static_cast<uint8_t>(key.first);
}

size_t QuotaEntityHash::operator()(const QuotaEntity& entity) const {
  const std::hash<std::string> hash_of;
  size_t hash = 0;
  for (const auto& [type, name] : entity)
    hash = (hash * 31 + hash_of(type)) * 31 + (name ? hash_of(*name) : 0);
  return hash;
}

void set_quota(ClientQuotasImage& quotas, const QuotaEntity& entity, const std::string& key,
               std::optional<double> value) {
  const QuotaValues* const present = quotas.find(entity);
  QuotaValues values = present != nullptr ? *present : QuotaValues();
  if (value) {
    values[key] = *value;
  } else {
    values.erase(key);
  }
  if (values.empty()) {
    quotas.erase(entity);
  } else {
    quotas.insert_or_assign(entity, std::move(values));
  }
}

wire::Status MetadataDelta::apply(const wire::AccessControlEntryRecord& record, wire::Offset) {
  acls().put(record.id, {record.resource_type, record.resource_name, record.pattern_type,
                         record.principal, record.host, record.operation, record.permission_type});
  changes_.security = true;
  return {};
}

wire::Status MetadataDelta::apply(const wire::RemoveAccessControlEntryRecord& record,
                                  wire::Offset) {
  if (!acls().erase(record.id)) {
    return wire::Error{wire::ErrorCode::kUnknownServerError,
                       "RemoveAccessControlEntryRecord: no entry " + record.id.to_string()};
  }
  changes_.security = true;
  return {};
}

wire::Status MetadataDelta::apply(const wire::UserScramCredentialRecord& record, wire::Offset) {
  scram().insert_or_assign(
      {record.mechanism, record.name},
      {wire::Bytes::copy(record.salt.span()), wire::Bytes::copy(record.stored_key.span()),
       wire::Bytes::copy(record.server_key.span()), record.iterations});
  changes_.security = true;
  return {};
}

wire::Status MetadataDelta::apply(const wire::RemoveUserScramCredentialRecord& record,
                                  wire::Offset) {
  if (!scram().erase({record.mechanism, record.name})) {
    return wire::Error{wire::ErrorCode::kUnknownServerError,
                       "RemoveUserScramCredentialRecord: no credential of " + record.name};
  }
  changes_.security = true;
  return {};
}

wire::Status MetadataDelta::apply(const wire::DelegationTokenRecord& record, wire::Offset) {
  delegation_tokens()[record.token_id] = {record.owner,         record.requester,
                                          record.renewers,      record.issue_timestamp,
                                          record.max_timestamp, record.expiration_timestamp};
  changes_.security = true;
  return {};
}

wire::Status MetadataDelta::apply(const wire::RemoveDelegationTokenRecord& record, wire::Offset) {
  delegation_tokens().erase(record.token_id);
  changes_.security = true;
  return {};
}

wire::Status MetadataDelta::apply(const wire::ClientQuotaRecord& record, wire::Offset) {
  QuotaEntity entity;
  for (const auto& part : record.entity) entity.emplace_back(part.entity_type, part.entity_name);
  std::sort(entity.begin(), entity.end());
  set_quota(client_quotas(), entity, record.key,
            record.remove ? std::nullopt : std::optional(record.value));
  changes_.security = true;
  return {};
}

MetadataRecord quota_record(const QuotaEntity& entity, const std::string& key,
                            std::optional<double> value) {
  wire::ClientQuotaRecord record;
  for (const auto& [type, name] : entity) record.entity.push_back({type, name});
  record.key = key;
  record.value = value.value_or(0);
  record.remove = !value.has_value();
  return {std::move(record), 0};
}

void write_client_quotas(const MetadataImage& image, std::vector<MetadataRecord>& records) {
  for (const auto& [entity, quotas] : image.client_quotas()) {
    for (const auto& [key, value] : quotas) records.push_back(quota_record(entity, key, value));
  }
}

MetadataRecord acl_record(const wire::Uuid& id, const AclImage& acl) {
  wire::AccessControlEntryRecord record;
  record.id = id;
  record.resource_type = acl.resource_type;
  record.resource_name = acl.resource_name;
  record.pattern_type = acl.pattern_type;
  record.principal = acl.principal;
  record.host = acl.host;
  record.operation = acl.operation;
  record.permission_type = acl.permission_type;
  return {std::move(record), 0};
}

void write_acls(const MetadataImage& image, std::vector<MetadataRecord>& records) {
  for (const auto& [id, acl] : image.acls()) records.push_back(acl_record(id, acl));
}

void write_scram(const MetadataImage& image, std::vector<MetadataRecord>& records) {
  for (const auto& [key, credential] : image.scram()) {
    wire::UserScramCredentialRecord record;
    record.name = key.second;
    record.mechanism = key.first;
    record.salt = credential.salt;
    record.stored_key = credential.stored_key;
    record.server_key = credential.server_key;
    record.iterations = credential.iterations;
    records.push_back({std::move(record), 0});
  }
}

MetadataRecord token_record(const DelegationTokensImage::value_type& token,
                            wire::TimestampMs expires_ms) {
  wire::DelegationTokenRecord record;
  record.token_id = token.first;
  record.owner = token.second.owner;
  record.requester = token.second.requester;
  record.renewers = token.second.renewers;
  record.issue_timestamp = token.second.issue_timestamp;
  record.max_timestamp = token.second.max_timestamp;
  record.expiration_timestamp = expires_ms;
  return {std::move(record), 0};
}

void write_delegation_tokens(const MetadataImage& image, std::vector<MetadataRecord>& records) {
  for (const auto& token : image.delegation_tokens())
    records.push_back(token_record(token, token.second.expiration_timestamp));
}

}  // namespace cluster::metadata
