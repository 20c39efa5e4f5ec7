#include "cluster/groups/streams/layout.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "wire/base/text.h"

namespace cluster::groups::streams {
namespace {

using Indexes = Topology::Indexes;
using TopicInfo = Topology::Value::TopicInfo;

constexpr size_t kIdBytesPerTask = 256;

wire::Error invalid_topology(std::string detail) {
  return {wire::ErrorCode::kStreamsInvalidTopology, std::move(detail)};
}

// Kafka has no error code for these.
wire::Error malformed_topology(std::string detail) {
  return {wire::ErrorCode::kUnknownServerError, std::move(detail)};
}

// Of two partition counts, where 0 is unknown. A client may send a negative count.
int32_t larger_count(int32_t a, int32_t b) {
  return a == 0 || (b != 0 && b > a) ? b : a;
}

void sort_indexes(Indexes& indexes) {
  std::sort(indexes.begin(), indexes.end());
  indexes.erase(std::unique(indexes.begin(), indexes.end()), indexes.end());
}

bool has_duplicates(std::vector<std::string> names) {
  std::sort(names.begin(), names.end());
  return std::adjacent_find(names.begin(), names.end()) != names.end();
}

wire::Status check_copartition_indexes(const Topology::Value::Subtopology& subtopology) {
  const auto are_below = [](const std::vector<int16_t>& indexes, size_t size) {
    for (const int16_t index : indexes) {
      if (index < 0 || static_cast<size_t>(index) >= size) return false;
    }
    return true;
  };
  for (const auto& group : subtopology.copartition_groups) {
    if (!are_below(group.source_topics, subtopology.source_topics.size()) ||
        !are_below(group.repartition_source_topics, subtopology.repartition_source_topics.size()))
      return malformed_topology("A copartition group has an index that is out of range.");
  }
  return {};
}

wire::Status check_internal_topics(const std::vector<TopicInfo>& topics) {
  std::vector<std::string> names;
  for (const TopicInfo& topic : topics) {
    names.push_back(topic.name);
    std::vector<std::string> keys;
    for (const auto& config : topic.topic_configs) keys.push_back(config.key);
    if (topic.partitions < 0 || has_duplicates(std::move(keys)))
      return malformed_topology(topic.name + " has a negative partition count, or a config twice.");
  }
  if (has_duplicates(std::move(names)))
    return malformed_topology("A subtopology has an internal topic twice.");
  return {};
}

// The steps of lay_out(). One that finds a status leaves it in the layout, and the rest is skipped.
class LayoutSteps {
 public:
  LayoutSteps(const Topology& topology, Layout& layout)
      : topology_(topology),
        layout_(layout),
        existing_(layout.partition_counts),
        decided_(existing_.size()),
        kinds_(existing_.size()) {}

  wire::Status run() {
    for (const auto& subtopology : topology_.subtopologies()) {
      if (auto checked = check_copartition_indexes(subtopology); !checked) return checked;
    }
    find_missing_sources();
    if (!layout_.is_ready()) return {};
    if (auto decided = decide_repartition_topics(); !decided) return decided;
    for (const size_t subtopology : topology_.visiting_order()) {
      for (const auto& group : topology_.subtopologies()[subtopology].copartition_groups) {
        copartition(topology_.links(subtopology), group);
        if (!layout_.is_ready()) return {};
      }
    }
    if (auto counted = count_tasks(); !counted) return counted;
    find_missing_internal_topics();
    return {};
  }

 private:
  // Whether the application has chosen the partition count of a repartition topic.
  enum Kind : int32_t { kOther = 0, kFlexible, kFixed };

  int32_t count_of(size_t topic) const {
    return existing_[topic] != 0 ? existing_[topic] : decided_[topic];
  }
  const std::string& name_of(size_t topic) const { return topology_.topics()[topic]; }
  void report(StatusCode status, std::string detail) {
    layout_.status = status;
    layout_.status_detail = std::move(detail);
  }

  std::string summary_of(const Indexes& topics) const {
    constexpr size_t kShown = 3;
    std::vector<std::string> names;
    for (size_t i = 0; i < topics.size() && i < kShown; ++i) names.push_back(name_of(topics[i]));
    std::string summary = wire::join(names, ", ");
    if (topics.size() <= kShown) return summary;
    return summary + " and " + std::to_string(topics.size() - kShown) + " additional topics";
  }

  void find_missing_sources() {
    Indexes missing;
    for (const size_t subtopology : topology_.visiting_order()) {
      for (const size_t topic : topology_.links(subtopology).sources) {
        if (existing_[topic] == 0) missing.push_back(topic);
      }
    }
    if (missing.empty()) return;
    sort_indexes(missing);
    report(StatusCode::kMissingSourceTopics,
           "Source topics " + summary_of(missing) + " are missing.");
  }

  void note_repartition_topics() {
    for (const size_t subtopology : topology_.visiting_order()) {
      const auto& topics = topology_.subtopologies()[subtopology].repartition_source_topics;
      for (size_t i = 0; i < topics.size(); ++i) {
        const size_t topic = topology_.links(subtopology).repartition_sources[i];
        if (kinds_[topic] == kFixed && topics[i].partitions == 0) continue;
        if (kinds_[topic] != kFixed && topics[i].partitions != 0) fixed_.push_back(topic);
        kinds_[topic] = topics[i].partitions != 0 ? kFixed : kFlexible;
        decided_[topic] = topics[i].partitions;
      }
    }
    fixed_ = in_hash_order(topology_.topics(), fixed_);
  }

  // A repartition topic gets the largest count among the inputs of the subtopology that writes it.
  wire::Status decide_repartition_topics() {
    note_repartition_topics();
    for (bool is_open = true; is_open;) {
      is_open = false;
      bool has_decided = false;
      for (const size_t subtopology : topology_.visiting_order()) {
        const Topology::Links& links = topology_.links(subtopology);
        int32_t count = 0;
        for (const size_t topic : links.sources) count = larger_count(count, existing_[topic]);
        for (const size_t topic : links.repartition_sources)
          count = larger_count(count, decided_[topic]);
        for (const size_t sink : links.repartition_sinks) {
          if (decided_[sink] != 0) continue;
          decided_[sink] = count;
          (count == 0 ? is_open : has_decided) = true;
        }
      }
      if (is_open && !has_decided) {
        return invalid_topology(
            "Failed to compute number of partitions for all repartition topics. There may be "
            "loops in the topology that cannot be resolved.");
      }
    }
    for (size_t topic = 0; topic < decided_.size(); ++topic) {
      if (kinds_[topic] == kOther || decided_[topic] != 0) continue;
      return invalid_topology(
          "Failed to compute number of partitions for all repartition topics, because a "
          "repartition source topic is never used as a sink topic.");
    }
    return {};
  }

  void report_unequal(const Indexes& topics) {
    std::vector<std::string> counts;
    for (const size_t topic : topics)
      counts.push_back(name_of(topic) + "=" + std::to_string(count_of(topic)));
    report(StatusCode::kIncorrectlyPartitionedTopics,
           "Following topics do not have the same number of partitions: [{" +
               wire::join(counts, ", ") + "}]");
  }

  // Topics that are joined need equal counts. Flexible repartition topics follow the others.
  void copartition(const Topology::Links& links, const Topology::Value::CopartitionGroup& group) {
    Indexes all;
    for (const int16_t index : group.source_topics)
      all.push_back(links.sources[static_cast<size_t>(index)]);
    for (const int16_t index : group.repartition_source_topics)
      all.push_back(links.repartition_sources[static_cast<size_t>(index)]);
    if (all.empty()) return;
    sort_indexes(all);
    Indexes sources;
    Indexes repartitions;
    int32_t count = 0;
    for (const size_t topic : all) {
      (kinds_[topic] == kOther ? sources : repartitions).push_back(topic);
      count = larger_count(count, count_of(topic));
    }
    // As in Kafka, all fixed topics of the topology count here, not only those of this group.
    const Indexes& leading = sources.empty() ? fixed_ : sources;
    if (!leading.empty()) count = count_of(leading.front());
    for (const size_t topic : leading) {
      if (count_of(topic) != count) return report_unequal(sources.empty() ? repartitions : sources);
    }
    // They are equal, so the first stands for all from now on.
    if (sources.empty() && !fixed_.empty()) fixed_.resize(1);
    for (const size_t topic : in_hash_order(topology_.topics(), repartitions)) {
      if (kinds_[topic] == kFixed && count_of(topic) != count) {
        return report(StatusCode::kIncorrectlyPartitionedTopics,
                      "Number of partitions [" + std::to_string(count_of(topic)) +
                          "] of repartition topic [" + name_of(topic) +
                          "] doesn't match number of partitions [" + std::to_string(count) +
                          "] of the source topic.");
      }
      decided_[topic] = count;
    }
  }

  // A subtopology has a task, and its changelog topics a partition, for each input partition.
  wire::Status count_tasks() {
    layout_.task_counts.resize(topology_.subtopologies().size());
    int64_t total = 0;
    for (const size_t subtopology : topology_.visiting_order()) {
      const Topology::Links& links = topology_.links(subtopology);
      int32_t& count = layout_.task_counts[subtopology];
      for (const size_t topic : links.sources) count = larger_count(count, count_of(topic));
      for (const size_t topic : links.repartition_sources)
        count = larger_count(count, count_of(topic));
      if (count == 0) {
        return invalid_topology("No source topics found for subtopology " +
                                topology_.subtopologies()[subtopology].subtopology_id);
      }
      // Each member's records repeat the id.
      const size_t id_bytes = topology_.subtopologies()[subtopology].subtopology_id.size();
      total += count * static_cast<int64_t>(1 + id_bytes / kIdBytesPerTask);
    }
    for (const size_t index : topology_.visiting_order()) {
      const auto& subtopology = topology_.subtopologies()[index];
      for (const auto* topics :
           {&subtopology.repartition_source_topics, &subtopology.state_changelog_topics}) {
        if (auto checked = check_internal_topics(*topics); !checked) return checked;
      }
      for (const size_t topic : topology_.links(index).changelogs)
        decided_[topic] = layout_.task_counts[index];
    }
    if (total <= kMaxTasks) return {};
    return invalid_topology("A topology may have " + std::to_string(kMaxTasks) +
                            " tasks, or fewer if its subtopologies have long ids.");
  }

  void find_missing_internal_topics() {
    std::vector<const TopicInfo*> infos(existing_.size());
    Indexes internal;
    const auto note = [&](const std::vector<TopicInfo>& topics, const Indexes& indexes) {
      for (size_t i = 0; i < topics.size(); ++i) {
        if (std::exchange(infos[indexes[i]], &topics[i]) == nullptr) internal.push_back(indexes[i]);
      }
    };
    for (size_t index = 0; index < topology_.subtopologies().size(); ++index) {
      const auto& subtopology = topology_.subtopologies()[index];
      note(subtopology.repartition_source_topics, topology_.links(index).repartition_sources);
      note(subtopology.state_changelog_topics, topology_.links(index).changelogs);
    }
    for (const size_t topic : internal) {
      if (infos[topic]->partitions != 0) decided_[topic] = infos[topic]->partitions;
    }
    for (const size_t topic : in_hash_order(topology_.topics(), topology_.required_topics())) {
      if (infos[topic] == nullptr || count_of(topic) == decided_[topic]) continue;
      return report(
          StatusCode::kIncorrectlyPartitionedTopics,
          "Existing topic " + name_of(topic) + " has different number of partitions: expected " +
              std::to_string(decided_[topic]) + ", found " + std::to_string(existing_[topic]));
    }
    Indexes missing;
    for (const size_t topic : in_hash_order(topology_.topics(), internal)) {
      if (existing_[topic] != 0) continue;
      missing.push_back(topic);
      layout_.missing_topics.push_back(*infos[topic]);
      layout_.missing_topics.back().partitions = decided_[topic];
    }
    if (missing.empty()) return;
    report(StatusCode::kMissingInternalTopics,
           "Internal topics are missing: " + summary_of(missing));
  }

  const Topology& topology_;
  Layout& layout_;
  // By topic. A count of 0 is unknown.
  const std::vector<int32_t>& existing_;
  std::vector<int32_t> decided_;
  std::vector<int32_t> kinds_;
  Indexes fixed_;
};

}  // namespace

wire::Result<Layout> lay_out(const Topology& topology, std::vector<int32_t> partition_counts) {
  Layout layout;
  layout.partition_counts = std::move(partition_counts);
  if (auto done = LayoutSteps(topology, layout).run(); !done) return done.error();
  return layout;
}

}  // namespace cluster::groups::streams
