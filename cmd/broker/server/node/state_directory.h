// Where the coordinators' RocksDB lives: a copy of what the logs hold, which a start makes anew if it is
// missing.
#pragma once

#include <string>

#include "cluster/config/broker_config.h"
#include "storage/fs/file_system.h"

namespace server {

//   odradek.state.dir                                  if it is set
//   <first of log.dirs>.odradek                        if version 1 has left one: it wrote beside the
//                                                      log directory, where not everybody may write
//   <metadata.log.dir>/__cluster_metadata-0/coordinators   else
//
// The last is the one folder of a log directory in which Apache Kafka tolerates others.
std::string state_directory(storage::FileSystem& files,
                            const cluster::config::BrokerConfig& config);

}  // namespace server
