// The records that set one entry of an image.  Snapshots and the controller both write them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "cluster/metadata/image.h"
#include "cluster/metadata/record.h"

namespace cluster::metadata {

// Without a value, these two delete the entry.
wire::ConfigRecord config_record(const ConfigResource& resource, std::string_view name,
                                 std::optional<std::string> value);
MetadataRecord quota_record(const QuotaEntity& entity, const std::string& key,
                            std::optional<double> value);

MetadataRecord acl_record(const wire::Uuid& id, const AclImage& acl);
MetadataRecord token_record(const DelegationTokensImage::value_type& token,
                            wire::TimestampMs expires_ms);

}  // namespace cluster::metadata
