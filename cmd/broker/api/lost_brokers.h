// Brokers that were up a moment ago and have not said that they go: clients are told of them a while longer.
//
// Apache Kafka lists a broker whose process was killed until its session is over, and most are back by then.  Here it is fenced at once.
// librdkafka from 2.10 on gives up a broker that is not listed, and what waits for the connection to it waits for ever, though the broker
// comes back: the offsets of a transaction, for one, on their way to the coordinator of the group.
//
// Lives on shard 0.
#pragma once

#include <map>

#include "cluster/metadata/image.h"
#include "wire/base/clock.h"

namespace api {

class LostBrokers {
 public:
  // `listed_ms`: broker.session.timeout.ms.  REQUIRES: clock outlives this.
  LostBrokers(const wire::Clock& clock, wire::DurationMs listed_ms)
      : clock_(clock), listed_ms_(listed_ms) {}

  // Of each image that is published.  `previous`: null for the first.
  void on_image(const cluster::metadata::ImagePtr& previous,
                const cluster::metadata::ImagePtr& image);

  // Whether a fenced broker is to be listed.
  bool contains(wire::NodeId broker) const;

 private:
  const wire::Clock& clock_;
  const wire::DurationMs listed_ms_;
  std::map<wire::NodeId, wire::DurationMs> lost_;  // since when, monotonic
};

}  // namespace api
