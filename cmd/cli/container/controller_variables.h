// With ZooKeeper one of the brokers was the controller, and decided by these variables.
#pragma once

#include <array>

namespace cli::container {

// Without their prefix, KAFKA_.
inline constexpr std::array kControllerVariables = {"NUM_PARTITIONS",
                                                    "DEFAULT_REPLICATION_FACTOR",
                                                    "MIN_INSYNC_REPLICAS",
                                                    "DELETE_TOPIC_ENABLE",
                                                    "UNCLEAN_LEADER_ELECTION_ENABLE",
                                                    "AUTO_LEADER_REBALANCE_ENABLE",
                                                    "DELEGATION_TOKEN_SECRET_KEY",
                                                    "DELEGATION_TOKEN_MASTER_KEY",
                                                    "DELEGATION_TOKEN_MAX_LIFETIME_MS",
                                                    "DELEGATION_TOKEN_EXPIRY_TIME_MS",
                                                    "ODRADEK_AS_VERSION"};

}  // namespace cli::container
