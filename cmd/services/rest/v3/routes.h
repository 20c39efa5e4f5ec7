// The routes of v3.  The first argument of a call is the id of the cluster; proxy.cc has the paths.
//
// A get_ function serves a list and its elements: the last arguments choose one if they are there.
#pragma once

#include <optional>
#include <string_view>

#include "cmd/services/rest/call.h"
#include "cmd/services/rest/serializer.h"

namespace rest::v3 {

Result<Body> get_clusters(Call& call);
Result<Body> get_brokers(Call& call);
Result<Body> get_broker_replicas(Call& call);

Result<Body> get_topics(Call& call);
Result<Body> create_topic(Call& call);
Result<Body> add_partitions(Call& call);
Result<Body> delete_topic(Call& call);
Result<Body> get_partitions(Call& call);
Result<Body> get_partition_offsets(Call& call);
Result<Body> get_replicas(Call& call);
Result<Body> get_reassignments(Call& call);

// Of a topic, a broker or all brokers, as the path says.
Result<Body> get_configs(Call& call);
// PUT and DELETE of one.
Result<Body> change_config(Call& call);
Result<Body> alter_configs(Call& call);

Result<Body> get_groups(Call& call);
Result<Body> get_consumers(Call& call);
Result<Body> get_assignments(Call& call);
Result<Body> get_lags(Call& call);
Result<Body> get_lag_summary(Call& call);

Result<Body> produce(Call& call);

// A record of a produce request, whose key and value are still JSON in its text.
struct RecordBody {
  struct Data {
    bool is_given = false;
    std::string_view json;
    std::optional<Format> format;  // nothing: that of the schema
    SchemaChoice schema;
    bool names_topic = true;  // The strategy begins the subject with the topic.
  };

  client::OutgoingRecord record;
  Data key;
  Data value;
};
// REQUIRES: valid JSON.
Result<RecordBody> parse_record(std::string_view json);

}  // namespace rest::v3
