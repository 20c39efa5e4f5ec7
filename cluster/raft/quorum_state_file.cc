#include "cluster/raft/quorum_state_file.h"

#include <fmt/core.h>

#include "wire/base/text.h"
#include "wire/base/uuid.h"
#include "wire/json/json_object.h"

namespace cluster::raft {

std::string quorum_state_text(const Election& election, int16_t kraft_version,
                              const VoterSet& voters) {
  const std::string vote = fmt::format(R"("leaderId":{},"leaderEpoch":{},"votedId":{})",
                                       election.leader.value_or(wire::kNoNode), election.epoch,
                                       election.voted ? election.voted->id : wire::kNoNode);
  if (kraft_version >= 1) {
    const wire::Uuid directory = election.voted ? election.voted->directory_id : wire::kZeroUuid;
    return fmt::format(R"({{{},"votedDirectoryId":"{}","data_version":1}})", vote,
                       directory.to_string());
  }
  std::vector<std::string> entries;
  for (const Voter& voter : voters)
    entries.push_back(fmt::format(R"({{"voterId":{}}})", voter.key.id));
  return fmt::format(
      R"({{"clusterId":"",{},"appliedOffset":0,"currentVoters":[{}],"data_version":0}})", vote,
      wire::join(entries, ","));
}

wire::Result<Election> parse_quorum_state(std::string_view text, const std::string& path) {
  const auto json = wire::JsonObject::parse(text);
  auto broken = [&path](const std::string& why) {
    return wire::Error{wire::ErrorCode::kKafkaStorageError, path + ": " + why};
  };
  if (!json) return broken("is not a JSON object");
  const auto version = json->integer("data_version");
  if (!version || *version < 0 || *version > 1) return broken("has an unknown data_version");
  const auto epoch = json->integer("leaderEpoch");
  const auto leader = json->integer("leaderId");
  if (!epoch || *epoch < 0 || *epoch > INT32_MAX) return broken("has no valid leaderEpoch");
  if (!leader || *leader < -1 || *leader > INT32_MAX) return broken("has no valid leaderId");
  Election election;
  election.epoch = static_cast<wire::Epoch>(*epoch);
  if (*leader >= 0) election.leader = static_cast<wire::NodeId>(*leader);
  const auto voted = json->integer("votedId").value_or(-1);
  if (voted < -1 || voted > INT32_MAX) return broken("has no valid votedId");
  if (voted >= 0) {
    ReplicaKey key{static_cast<wire::NodeId>(voted), {}};
    const auto directory = json->string("votedDirectoryId");
    if (*version >= 1 && directory) {
      const auto id = wire::Uuid::parse(*directory);
      if (!id) return broken("has no valid votedDirectoryId");
      key.directory_id = *id;
    }
    election.voted = key;
  }
  return election;
}

std::optional<std::vector<wire::NodeId>> parse_quorum_voters(std::string_view text) {
  const auto json = wire::JsonObject::parse(text);
  if (!json) return std::nullopt;
  const auto voters = json->objects("currentVoters");
  if (!voters) return std::nullopt;
  std::vector<wire::NodeId> ids;
  for (const wire::JsonObject& voter : *voters) {
    const auto id = voter.integer("voterId");
    if (!id) return std::nullopt;
    ids.push_back(static_cast<wire::NodeId>(*id));
  }
  return ids;
}

}  // namespace cluster::raft
