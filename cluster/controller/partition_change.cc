#include "cluster/controller/partition_change.h"

#include <algorithm>
#include <set>

#include "cluster/metadata/delta.h"
#include "cluster/metadata/formerly_eligible.h"

namespace cluster::controller {

using metadata::kNoLeaderChange;
using metadata::LeaderRecoveryState;
using wire::NodeId;

namespace {

bool contains(const std::vector<NodeId>& nodes, NodeId id) {
  return std::find(nodes.begin(), nodes.end(), id) != nodes.end();
}

bool contains_all(const std::vector<NodeId>& nodes, const std::vector<NodeId>& wanted) {
  return std::all_of(wanted.begin(), wanted.end(), [&](NodeId id) { return contains(nodes, id); });
}

bool changes_nothing(const wire::PartitionChangeRecord& record) {
  return !record.isr && record.leader == kNoLeaderChange && !record.replicas &&
         !record.removing_replicas && !record.adding_replicas && record.leader_recovery_state < 0 &&
         !record.directories && !record.eligible_leader_replicas && !record.last_known_elr;
}

}  // namespace

std::vector<NodeId> without(const std::vector<NodeId>& nodes, const std::vector<NodeId>& gone) {
  std::vector<NodeId> rest;
  std::copy_if(nodes.begin(), nodes.end(), std::back_inserter(rest),
               [&](NodeId id) { return !contains(gone, id); });
  return rest;
}

PartitionChange::PartitionChange(const ControllerState& state, const metadata::TopicImage& topic,
                                 wire::PartitionIndex index, AcceptableLeader acceptable)
    : state_(state),
      topic_(topic),
      partition_(*topic.partition(index)),
      acceptable_(std::move(acceptable)),
      min_isr_(state.min_isr(topic)),
      elr_enabled_(state.features().elr_enabled()),
      isr_(partition_.isr),
      replicas_(partition_.replicas),
      removing_(partition_.removing_replicas),
      adding_(partition_.adding_replicas),
      elr_(partition_.elr),
      last_known_elr_(partition_.last_known_elr),
      recovery_state_(partition_.leader_recovery_state) {
  record_.topic_id = topic.id;
  record_.partition_id = index;
  for (size_t i = 0; i < partition_.replicas.size(); ++i) {
    directories_[partition_.replicas[i]] = partition_.directories[i];
  }
}

// Apache Kafka would elect the empty log. Here the other replica takes its place. Of several others
// nobody knows which has the most, so an operator chooses with an unclean election.
PartitionChange& PartitionChange::lost_replica(NodeId broker) {
  // Without ELR, the last leader stays in the ISR.
  const std::vector<NodeId> alone = {broker};
  const bool led_last =
      elr_enabled_ ? partition_.leader == broker || last_known_elr_ == alone : isr_ == alone;
  std::erase(isr_, broker);
  unclean_shutdown_ = broker;
  if (replicas_.size() == 1 || !led_last) return *this;
  is_last_leader_lost_ = true;
  // Those that a reassignment adds have not been in sync.
  std::vector<NodeId> successors = without(without(replicas_, adding_), alone);
  if (successors.size() > 1) successors.clear();
  (elr_enabled_ ? last_known_elr_ : isr_) = std::move(successors);
  return *this;
}

bool PartitionChange::acceptable(NodeId replica) const {
  const metadata::BrokerImage* broker = state_.cluster().broker(replica);
  if (broker == nullptr) return false;
  if (acceptable_ ? !acceptable_(replica) : !broker->active()) return false;
  const auto known = directories_.find(replica);
  return known == directories_.end() || broker->has_online_dir(known->second);
}

// A member of the ISR or, when that is empty, of the ELR.  That one must live: once it leads, the others
// may cease to be eligible.
bool PartitionChange::valid_leader(NodeId replica) const {
  const bool eligible =
      contains(isr_, replica) ||
      (isr_.empty() && contains(elr_, replica) && state_.sessions.is_heard(replica, state_.now_ms));
  return eligible && acceptable(replica);
}

// Fewer than min.insync.replicas replicas are damaged at a time.  So if that many formerly eligible ones
// run, one of them has all committed records, and the elected broker copies what it lacks.
NodeId PartitionChange::formerly_eligible_leader() const {
  if (!isr_.empty() || min_isr_ < 2) return wire::kNoNode;
  std::vector<NodeId> running;
  for (const NodeId replica : replicas_) {
    if (!metadata::has_synced_committed_records(*state_.image, topic_.name, partition_, replica))
      continue;
    // On a new disk it begins empty.
    const wire::Uuid directory = partition_.directory(replica);
    const bool keeps_log = directory.is_reserved() || directories_.at(replica) == directory;
    if (keeps_log && acceptable(replica)) running.push_back(replica);
  }
  // With unclean elections a broker does not wait for the others.
  const bool are_enough =
      std::ssize(running) >= min_isr_ && !state_.unclean_election_enabled(topic_.name);
  return are_enough ? running.front() : wire::kNoNode;
}

// A cancelled reassignment may have taken its replica away.
bool PartitionChange::can_elect_last_known_leader() const {
  return elr_enabled_ && elr_.empty() && isr_.empty() && last_known_elr_.size() == 1 &&
         contains(replicas_, last_known_elr_.front()) && acceptable(last_known_elr_.front());
}

PartitionChange::Elected PartitionChange::elect_leader() const {
  if (election_ == Election::kPreferred && valid_leader(replicas_.front())) {
    return {replicas_.front(), false};
  }
  if (election_ == Election::kRotation) {
    std::vector<NodeId> order = replicas_;
    std::ranges::rotate(order, std::ranges::find(order, partition_.leader));
    for (const NodeId replica : without(order, {partition_.leader})) {
      if (valid_leader(replica)) return {replica, false};
    }
  }
  // The present leader stays if it can.
  if (valid_leader(partition_.leader)) return {partition_.leader, false};
  for (NodeId replica : replicas_) {
    if (valid_leader(replica)) return {replica, false};
  }
  if (const NodeId replica = formerly_eligible_leader(); replica != wire::kNoNode)
    return {replica, false};
  if (can_elect_last_known_leader()) return {last_known_elr_.front(), true};
  if (election_ == Election::kUnclean) {
    // Also if it has not been heard yet: it has all committed records.
    for (NodeId replica : elr_) {
      if (isr_.empty() && acceptable(replica)) return {replica, false};
    }
    for (NodeId replica : replicas_) {
      if (acceptable(replica)) return {replica, true};
    }
  }
  return {wire::kNoNode, false};
}

// A broker that has failed stays in sync until its session ends, and Apache Kafka would leave it the
// only copy.  So each remaining replica must join the ISR in this change, or its broker must have
// reported in a heartbeat that it has read of the move.
bool PartitionChange::may_delete_removed_replicas(const std::vector<NodeId>& remaining_isr) const {
  // Replicas that an earlier move was still adding have nothing that the others lack.
  if (contains_all(without(adding_, isr_), removing_)) return true;
  const auto move = state_.removals.find({topic_.id, record_.partition_id});
  const bool is_recorded =
      move != state_.removals.end() && removing_ == partition_.removing_replicas;
  return std::ranges::all_of(remaining_isr, [&](NodeId id) {
    const BrokerSessions::Broker* const broker = state_.sessions.find(id);
    return !partition_.is_in_sync(id) ||
           (is_recorded && broker != nullptr && broker->metadata_offset >= move->second);
  });
}

void PartitionChange::complete_reassignment() {
  if (removing_.empty() && adding_.empty()) return;
  const std::vector<NodeId> isr = without(isr_, removing_);
  const std::vector<NodeId> replicas = without(replicas_, removing_);
  if (!removing_.empty() && (isr.empty() || replicas.empty())) return;
  // All the new replicas must have caught up, as a new broker could be unhealthy.
  if (!contains_all(isr, without(adding_, removing_))) return;
  // When replicas get fewer, all that stay must be in sync, or completing would cost more in-sync
  // replicas than needed.
  if (adding_.size() < removing_.size() && !contains_all(isr, replicas)) return;
  if (!may_delete_removed_replicas(isr)) return;
  isr_ = isr;
  replicas_ = replicas;
  removing_.clear();
  adding_.clear();
}

// The ELR is whoever was in ISR or ELR and is no longer in the ISR, as long as the ISR is below its
// minimum: high watermark and min.insync.replicas say that these have every committed record.  Unlike
// with Apache, no replica that is taken away stays in it: it would come back empty, and lead.
void PartitionChange::populate_elr() {
  if (!elr_enabled_) return;
  if (static_cast<int32_t>(isr_.size()) >= min_isr_) {
    elr_.clear();
    return;
  }
  // An election by Apache Kafka's controller may have left some, and the high watermark has passed them.
  if (std::ssize(partition_.isr) >= min_isr_) elr_.clear();
  std::set<NodeId> candidates(elr_.begin(), elr_.end());
  candidates.insert(partition_.isr.begin(), partition_.isr.end());
  elr_.clear();
  for (NodeId candidate : candidates) {
    const bool is_eligible = contains(replicas_, candidate) && candidate != unclean_shutdown_;
    if (is_eligible && !contains(isr_, candidate)) elr_.push_back(candidate);
  }
}

void PartitionChange::try_election(wire::PartitionChangeRecord& record) {
  const Elected elected = elect_leader();
  if (elected.leader == partition_.leader && election_ != Election::kRotation) return;
  if (contains(elr_, elected.leader)) {
    isr_ = {elected.leader};
    std::erase(elr_, elected.leader);
    // It commits without the others.
    if (min_isr_ <= 1) elr_.clear();
  } else if (!elected.unclean && elected.leader != wire::kNoNode && isr_.empty()) {
    // It was formerly eligible.  In a recovering partition it would take itself for an operator's choice.
    isr_ = {elected.leader};
    recovery_state_ = LeaderRecoveryState::kRecovered;
  }
  record.leader = elected.leader;
  if (!elected.unclean) return;
  // The log of the new leader is the truth now, whatever the others have.
  record.isr = {elected.leader};
  if (partition_.leader_recovery_state != LeaderRecoveryState::kRecovering) {
    record.leader_recovery_state = static_cast<int8_t>(LeaderRecoveryState::kRecovering);
  }
}

void PartitionChange::bump_epoch_if_replica_removed(wire::PartitionChangeRecord& record) const {
  if (record.leader != kNoLeaderChange) return;
  if (!contains_all(replicas_, partition_.replicas)) record.leader = partition_.leader;
}

void PartitionChange::bump_epoch_if_isr_shrank(wire::PartitionChangeRecord& record) const {
  if (!state_.version().leader_epoch_bump_on_isr_shrink()) return;
  if (record.leader != kNoLeaderChange || !record.isr) return;
  if (!contains_all(*record.isr, partition_.isr)) record.leader = partition_.leader;
}

void PartitionChange::write_elr(wire::PartitionChangeRecord& record) {
  const bool clean = !record.isr;
  if (!clean || !elr_enabled_) elr_.clear();
  if (elr_ != partition_.elr) record.eligible_leader_replicas = elr_;
}

// last_known_elr holds the last leader of a partition that has none now.
void PartitionChange::write_last_known_leader(wire::PartitionChangeRecord& record) const {
  if (!elr_enabled_) return;
  std::vector<NodeId> last_known = last_known_elr_;
  if (record.leader >= 0) last_known.clear();
  if (record.leader == wire::kNoNode && last_known.empty() && !is_last_leader_lost_)
    last_known = {partition_.leader};
  if (last_known != partition_.last_known_elr) record.last_known_elr = std::move(last_known);
}

void PartitionChange::write_assignment(wire::PartitionChangeRecord& record) const {
  if (!replicas_.empty()) {
    if (state_.version().directory_assignment_supported()) {
      std::vector<wire::Uuid> directories;
      for (NodeId replica : replicas_) {
        const auto known = directories_.find(replica);
        directories.push_back(known == directories_.end() ? state_.default_dir(replica)
                                                          : known->second);
      }
      if (directories != partition_.directories) record.directories = std::move(directories);
    }
    if (replicas_ != partition_.replicas) record.replicas = replicas_;
  }
  if (removing_ != partition_.removing_replicas) record.removing_replicas = removing_;
  if (adding_ != partition_.adding_replicas) record.adding_replicas = adding_;
}

std::optional<metadata::MetadataRecord> PartitionChange::build() {
  wire::PartitionChangeRecord record = record_;
  complete_reassignment();
  populate_elr();
  try_election(record);
  bump_epoch_if_replica_removed(record);
  write_elr(record);
  const bool may_empty_isr = elr_enabled_ || is_last_leader_lost_;
  if (!record.isr && (!isr_.empty() || may_empty_isr) && isr_ != partition_.isr) record.isr = isr_;
  bump_epoch_if_isr_shrank(record);
  write_last_known_leader(record);
  write_assignment(record);
  if (recovery_state_ != partition_.leader_recovery_state) {
    record.leader_recovery_state = static_cast<int8_t>(recovery_state_);
  }
  if (changes_nothing(record)) return std::nullopt;
  return metadata::MetadataRecord{std::move(record), state_.version().partition_record_version()};
}

}  // namespace cluster::controller
