#include "cluster/raft/static_voters.h"

#include <algorithm>

#include <fmt/core.h>
#include <fmt/format.h>

#include "wire/base/text.h"

namespace cluster::raft {

wire::Status check_static_voters(const std::vector<wire::NodeId>& previous,
                                 const VoterSet& configured) {
  std::vector<wire::NodeId> added;
  for (const Voter& voter : configured) {
    if (std::find(previous.begin(), previous.end(), voter.key.id) == previous.end())
      added.push_back(voter.key.id);
  }
  if (previous.empty() || added.size() <= configured.size() / 2) return {};
  return wire::Error{
      wire::ErrorCode::kInvalidConfig,
      fmt::format("controller.quorum.voters adds the voters {} to a quorum of {}. The new ones are "
                  "a majority without the metadata, so all topics would be lost. Stop them, undo "
                  "the edit, and see docs/operate/change-a-cluster.md, \"Add controllers\"",
                  wire::join(added, ","), wire::join(previous, ","))};
}

}  // namespace cluster::raft
