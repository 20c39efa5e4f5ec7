// The lines of Apache Kafka's log that test fixtures wait for, for a broker of kafka-server-start.
#pragma once

#include <string>

#include "cluster/config/broker_config.h"
#include "cluster/metadata/image_loader.h"

namespace cli::kafka_home {

// Prints on standard output.  Lives on shard 0.
class LogLines final : private cluster::metadata::ImageListener {
 public:
  explicit LogLines(const cluster::config::BrokerConfig& config);

  // Call when clients are served.  REQUIRES: this outlives the loader, and the caller prints more at once.
  void start(cluster::metadata::ImageLoader& loader);

 private:
  // Names the new SCRAM users.
  void on_image(const cluster::metadata::ImageChanges& changes,
                const cluster::metadata::ImagePtr& previous,
                const cluster::metadata::ImagePtr& image) override;

  const bool has_zookeeper_;
  const std::string start_;
};

}  // namespace cli::kafka_home
