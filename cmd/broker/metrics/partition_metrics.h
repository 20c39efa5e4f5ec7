// The families of topics and partitions, gathered a few partitions at a time.
#pragma once

#include <string>
#include <vector>

#include "cluster/metadata/image.h"
#include "cluster/replica/partition.h"
#include "cluster/replica/traffic.h"
#include "cmd/broker/metrics/exposition.h"

namespace metrics {

// How many series an answer may still hold, and how many it went without.
class SeriesBudget {
 public:
  explicit SeriesBudget(size_t left) : left_(left) {}
  // False: they are left out.
  bool take(size_t series) {
    if (series > left_) {
      left_ = 0;
      omitted_ += series;
      return false;
    }
    left_ -= series;
    return true;
  }
  size_t omitted() const { return omitted_; }

 private:
  size_t left_;
  size_t omitted_ = 0;
};

class PartitionMetrics {
 public:
  PartitionMetrics(wire::NodeId node_id, SeriesBudget& budget)
      : node_id_(node_id), budget_(budget) {}

  // One partition of the cluster, and its replica here if there is one.
  void add(const cluster::metadata::TopicImage& topic, wire::PartitionIndex index,
           const cluster::replica::Partition* replica);
  // Its partitions were all added.  `traffic`: see ReplicaSet::traffic_of().
  void end_topic(const cluster::metadata::TopicImage& topic,
                 const cluster::replica::Traffic& traffic);
  // The figures that a node without replicas has, too.
  void write_cluster_counts(std::vector<std::string>& page) const;
  // `total`: of all partitions that this broker ever had.
  void finish(const cluster::replica::Traffic& total, std::vector<std::string>& page);

 private:
  // Of the cluster, and of this broker.
  struct Counts {
    uint64_t topics = 0;
    uint64_t partitions = 0;
    uint64_t without_leader = 0;
    uint64_t not_preferred = 0;
    uint64_t replicas_here = 0;
    uint64_t offline_here = 0;
    uint64_t led_here = 0;
    uint64_t under_replicated = 0;
    uint64_t under_min_insync = 0;
    uint64_t at_min_insync = 0;
    uint64_t reassigning = 0;
    uint64_t producer_ids = 0;
  };
  // BrokerTopicMetrics: one family for each number of Traffic.
  struct TrafficFamilies {
    void add(Labels labels, const cluster::replica::Traffic& traffic);

    Family messages_in{"kafka_server_brokertopicmetrics_messagesin_total", MetricType::kCounter,
                       "Records appended. The series without a topic is the sum of all topics."};
    Family bytes_in{
        "kafka_server_brokertopicmetrics_bytesin_total", MetricType::kCounter,
        "Bytes of records appended. The series without a topic is the sum of all topics."};
    Family bytes_out{
        "kafka_server_brokertopicmetrics_bytesout_total", MetricType::kCounter,
        "Bytes of records sent to consumers. The series without a topic is the sum of all topics."};
    Family produces{"kafka_server_brokertopicmetrics_totalproducerequests_total",
                    MetricType::kCounter,
                    "Produce requests, counted once for each of their partitions."};
    Family failed_produces{"kafka_server_brokertopicmetrics_failedproducerequests_total",
                           MetricType::kCounter, "Produce requests that have failed."};
    Family fetches{"kafka_server_brokertopicmetrics_totalfetchrequests_total", MetricType::kCounter,
                   "Fetch requests of consumers, counted once for each of their partitions."};
    Family failed_fetches{"kafka_server_brokertopicmetrics_failedfetchrequests_total",
                          MetricType::kCounter, "Fetch requests of consumers that have failed."};
  };

  void add_log(std::string_view topic, const std::string& partition,
               const cluster::replica::Partition& replica);
  void write_counts(std::vector<std::string>& page) const;

  const wire::NodeId node_id_;
  SeriesBudget& budget_;
  Counts counts_;
  bool topic_is_here_ = false;
  TrafficFamilies traffic_;
  Family size_{"kafka_log_log_size", MetricType::kGauge, "Bytes of the partition's log."};
  Family start_{"kafka_log_log_logstartoffset", MetricType::kGauge, "The first offset of the log."};
  Family end_{"kafka_log_log_logendoffset", MetricType::kGauge, "The offset of the next record."};
  Family segments_{"kafka_log_log_numlogsegments", MetricType::kGauge, "Segments of the log."};
  Family high_watermark_{"kafka_topic_partition_current_offset", MetricType::kGauge,
                         "The high watermark of a partition that this broker leads."};
  Family under_replicated_{"kafka_cluster_partition_underreplicated", MetricType::kGauge,
                           "1 if this broker leads the partition, and a replica is not in sync."};
};

}  // namespace metrics
