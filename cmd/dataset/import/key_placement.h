// Puts each record with a key into the partition to which producers will send that key.
//
// A record stays in the partition that its line names, unless its key was edited after the export,
// or the topic has another number of partitions than its source.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "cmd/dataset/files/record_json.h"
#include "cmd/dataset/import/purpose.h"
#include "cmd/dataset/manifest.h"
#include "cmd/dataset/partitioning.h"

namespace dataset {

// What the user has said about keys that do not belong in the partition of their line.
enum class MisplacedKeys : uint8_t { kUnsaid, kRepartition, kKeep };

class KeyPlacement {
 public:
  struct Options {
    std::optional<Partitioning> source = {};
    std::string source_path = {};    // for messages
    int32_t stated_partitions = -1;  // in odradek.json; -1: none
    int32_t partitions = -1;         // of the target; -1: the cluster's default
    bool has_groups = false;
    MisplacedKeys misplaced = MisplacedKeys::kUnsaid;
    Purpose purpose = Purpose::kImport;
    // That of the target's producers, if odradek.json names it or the target's keys show it.
    std::optional<Partitioner> partitioner = {};
  };

  explicit KeyPlacement(Options options) : options_(std::move(options)) {}

  // Returns whether the record leaves the partition of its line.  An error names the way out.
  wire::Result<bool> place(FileRecord& next) const;
  // Returns that of the target, or else that of the source, or else Java's.
  Partitioner partitioner() const;
  // Uses partitioner().  Returns -1 if the producer chooses.
  wire::PartitionIndex likely_partition(std::string_view key) const;

 private:
  int32_t source_partitions() const;
  bool is_resized() const;
  // The topic then lacks the partitions of some lines.
  bool is_shrunk() const { return is_resized() && options_.partitions < source_partitions(); }
  wire::Status check_resizing() const;
  wire::Result<wire::PartitionIndex> own_partition(std::string_view key) const;

  Options options_;
};

}  // namespace dataset
