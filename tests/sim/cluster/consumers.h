// Consumers: one that reads partitions from their beginning, and one that commits offsets for a group and looks what is committed.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "sim/cluster/client.h"
#include "wire/api/fetch.h"
#include "wire/api/list_offsets.h"
#include "wire/api/offset_commit.h"
#include "wire/api/offset_fetch.h"

namespace sim {

class Consumer final : public SimClient {
 public:
  Consumer(SimWorld& world, int number, bool read_committed)
      : SimClient(world, number), read_committed_(read_committed) {}

  void next() override;

 private:
  struct Position {
    wire::Offset offset = 0;
    wire::Epoch last_epoch = wire::kNoEpoch;    // of the last batch
    wire::Epoch leader_epoch = wire::kNoEpoch;  // a client asks no earlier leader
    wire::Offset latest = 0;                    // as ListOffsets has told
  };

  void go_to_start(const ChosenPartition& chosen);
  void fetch(const ChosenPartition& chosen, wire::NodeId leader, wire::Epoch leader_epoch);
  void on_fetched(const ChosenPartition& chosen, const wire::FetchResponse::PartitionData& data);
  void take_records(const ChosenPartition& chosen, const wire::FetchResponse::PartitionData& data);
  void ask_for_latest(const ChosenPartition& chosen, wire::NodeId leader, wire::Epoch leader_epoch);

  const bool read_committed_;
  std::map<PartitionKey, Position> positions_;
};

// A later commit would hide the loss of an offset.  So the first offsets go to a group each, and are
// fetched again at the end.
class OffsetCommitter final : public SimClient {
 public:
  using SimClient::SimClient;

  void next() override;

 private:
  std::string group_of(wire::Offset offset) const;
  void commit(wire::NodeId coordinator);
  void fetch(wire::NodeId coordinator, wire::Offset expected);
  void on_fetched(const wire::OffsetFetchResponse::OffsetFetchResponseGroup& group,
                  wire::Offset expected);
  void again() {
    after(pause(), [this] { next(); });
  }

  static constexpr wire::Offset kQuietGroups = 3;

  wire::Offset quiet_checked_ = 0;
  wire::Offset acknowledged_ = -1;
  wire::Offset tried_ = -1;
  bool is_checked_ = false;  // the last commit
};

}  // namespace sim
