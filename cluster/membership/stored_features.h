// Refuses directories in which Apache Kafka has used a feature that this version would lose data of.
//
//   tiered storage (KIP-405)   Loading a log raises its start to the first local segment.  Apache Kafka
//                              then deletes the remote segments below that start.
//   migration from ZooKeeper   A controller would neither copy the metadata from ZooKeeper nor write
//   (KIP-866)                  changes back, so a rollback would lose them.
#pragma once

#include "cluster/config/broker_config.h"
#include "storage/fs/file_system.h"
#include "wire/base/result.h"

namespace cluster {

// INVALID_CONFIG with the way out, or KAFKA_STORAGE_ERROR if the metadata log cannot be read.  Blocks,
// and writes nothing.
wire::Status check_stored_features(storage::FileSystem& files, const config::BrokerConfig& config);

}  // namespace cluster
