// A broker has a log from an old cluster, and replicas are added to it. It begins with messages of
// Kafka 0.10, or is compacted so far that its offsets are more than 2^31 apart.
#include <algorithm>
#include <utility>

#include <zlib.h>

#include "sim/cluster/operations/kinds.h"
#include "storage/manager/log_directories.h"
#include "wire/records/record_batch_builder.h"
#include "wire/writer.h"

namespace sim {
namespace {

class OldLog final : public Operation {
 public:
  using Operation::Operation;

  void configure() override {
    topic_ = random_.chance(50) ? "archive" : fmt::format("{}-archive", kCompactedTopic);
    world_.reserved_topic = topic_;
  }

  void act() override {
    const auto image = metadata();
    if (image == nullptr) return;
    const auto topic = image->topic(topic_);
    if (topic == nullptr) return create_topic(topic_, 1, 1, [](bool) {});
    const ChosenPartition chosen{{topic->id, 0}, topic_};
    const cluster::metadata::PartitionImage& partition = *topic->partition(0);
    if (!world_.reserved_topic.empty())
      return plant(*world_.node(partition.replicas.front()), chosen);
    if (partition.is_reassigning() || has_added_) return;
    std::vector<wire::NodeId> replicas = partition.replicas;
    for (const auto& [id, broker] : image->cluster().brokers) {
      if (std::ssize(replicas) < std::max(2, world_.settings.replicas_max) &&
          !partition.has_replica(id))
        replicas.push_back(id);
    }
    has_added_ = true;
    reassign(chosen, std::move(replicas), [this](bool succeeded) { has_added_ = succeeded; });
  }

 private:
  static constexpr wire::Offset kFarOffset = 3'000'000'000;

  void plant(SimNode& broker, const ChosenPartition& chosen) {
    const storage::Log* const log = online_log(broker, chosen.key);
    if (log == nullptr || supervisor_.hides_data_loss() || disks_.has_fault(broker)) return;
    if (supervisor_.has_failed_write_back(broker)) return;   // its folder may be lost
    if (log->directory().write_queue()->size() > 0) return;  // its files may not be there yet
    const std::string path = log->path();
    const wire::Epoch epoch = broker.services().image->topic(topic_)->partition(0)->leader_epoch;
    world_.trace("{} of node {} gets an old log", chosen.name(), broker.id());
    supervisor_.stop(broker, SimNode::Stop::kKill);
    const SimDisks::Inspection inspection(disks_);
    if (is_compacted(topic_)) {
      ++gaps_;
      write_segment(broker, chosen, path, batch(chosen, 0, epoch));
      write_segment(broker, chosen, path, batch(chosen, kFarOffset, epoch));
    } else {
      ++old_formats_;
      write_segment(broker, chosen, path,
                    old_message(0) + old_message(1) + batch(chosen, 2, epoch));
    }
    sync_all(broker.files(), path);
    world_.reserved_topic.clear();
    supervisor_.start_within(broker, 100);
  }

  std::string batch(const ChosenPartition& chosen, wire::Offset offset, wire::Epoch epoch) {
    wire::BatchOptions options;
    options.base_offset = offset;
    options.partition_leader_epoch = epoch;
    wire::RecordBatchBuilder builder(options);
    builder.append(1'700'000'000'000, fmt::format("old-{}", offset),
                   std::to_string(world_.history.records.size()));
    world_.history.records.push_back(
        {.partition = chosen.key, .producer = number_, .acknowledged = offset});
    return std::string(builder.build().view());
  }

  // Format 1 (wire/records/message_set.h).
  static std::string old_message(wire::Offset offset) {
    wire::Writer body;
    body.write(int8_t{1});  // magic
    body.write(int8_t{0});  // attributes
    body.write(int64_t{1'490'000'000'000});
    body.write(int32_t{-1});  // no key
    body.write(int32_t{0});   // an empty value
    const wire::Bytes covered = body.take_contiguous();
    wire::Writer head;
    head.write(offset);
    head.write(static_cast<int32_t>(sizeof(uint32_t) + covered.size()));
    head.write(static_cast<uint32_t>(crc32_z(0, covered.data(), covered.size())));
    return std::string(head.take_contiguous().view()).append(covered.view());
  }

  void write_segment(SimNode& broker, const ChosenPartition& chosen, const std::string& path,
                     std::string content) {
    const wire::Bytes bytes = wire::Bytes::adopt(std::move(content));
    const std::vector<LogEntry> entries = parse_entries(bytes);
    for (const LogEntry& entry : entries)
      world_.history.log(chosen).append(entry, world_.scheduler.now());
    const std::string file = fmt::format("{}/{:020}.log", path, entries.front().base);
    CHECK(storage::replace_file(broker.files(), file, bytes).ok());
  }

  // The broker may not have synced the new log yet.
  static void sync_all(storage::FileSystem& files, const std::string& path) {
    const auto entries = files.list(path);
    for (const storage::DirectoryEntry& entry : *entries) {
      const auto file =
          *files.open(storage::join_path(path, entry.name), storage::OpenMode::kUpdate);
      CHECK(file->sync().ok());
    }
    CHECK(files.sync_directory(storage::parent_path(path)).ok());
  }

  std::string topic_;
  bool has_added_ = false;
  uint64_t& old_formats_ = counter("bring in a log of an old message format");
  uint64_t& gaps_ = counter("bring in a log with a gap above 2^31");
};

}  // namespace

std::unique_ptr<Operation> make_old_log(const OperationContext& context) {
  return std::make_unique<OldLog>(context);
}

}  // namespace sim
