// No sequence of requests aborts the group coordinator or breaks its invariants, which the fixture checks.

#include <optional>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "cluster/groups/member_status.h"
#include "tests/unit/cluster/groups/consumer/consumer_fixture.h"
#include "tests/unit/cluster/groups/streams/streams_fixture.h"
#include "tests/unit/cluster/invariants/choices.h"

namespace cluster::groups {
namespace {

// What happens to a coordinator between its requests.
template <typename Fixture>
class ArbitraryRequests : public Fixture, public ::testing::WithParamInterface<int> {
 protected:
  void run() {
    for (int left = 600; left > 0 && !this->HasFailure(); --left)
      choose_.one_in(5) ? disturb() : send_any();
  }
  virtual void send_any() = 0;

  // Mostly the one that belongs to the member id.
  std::optional<std::string> instance_of(const std::string& member_id) {
    if (choose_.one_in(8)) return choose_.of({"a", "b"});
    return member_id == "a" || member_id == "b" ? std::optional(member_id) : std::nullopt;
  }

  Choices choose_{GetParam()};

 private:
  void disturb() {
    auto& log = this->partitions_;
    const int kind = choose_.below(16);
    if (kind < 6) return this->timers_.advance(choose_.of({0, 1'000, 3'000, 11'000}));
    log.refuse_appends.reset();
    log.commit_at_once = kind != 6;
    if (kind == 7) log.refuse_appends = wire::Error{ErrorCode::kNotEnoughReplicas, ""};
    if (kind > 7) log.commit_all();
    if (kind == 8) this->restart(++leader_epoch_);
    if (kind == 9) this->remove_group();
    this->check_invariants();
  }

  wire::Epoch leader_epoch_ = 1;
};

// Classic members and those of KIP-848 in one group, which is upgraded and downgraded.
class ArbitraryConsumers : public ArbitraryRequests<consumer::ConsumerFixture> {
 protected:
  void send_any() override {
    // With every second seed the group stays a classic one.
    if (GetParam() % 2 == 0 && choose_.one_in(2)) return send_heartbeat();
    const std::string id = any_classic_id();
    const int kind = choose_.below(8);
    if (kind < 4) return send_join(kind < 2 ? "" : id);
    if (kind < 7) {
      sync(id, generation(), {{id, ""}});
    } else {
      leave({{.member_id = id, .group_instance_id = std::nullopt, .reason = std::nullopt}});
    }
  }

 private:
  std::string any_classic_id() {
    const std::vector<MemberStatus> members = coordinator_->member_statuses("group");
    if (members.empty()) return "a";
    return members.begin()[choose_.below(static_cast<int>(members.size()))].id;
  }

  int32_t generation() const {
    for (auto each = joins_.rbegin(); each != joins_.rend(); ++each) {
      if (each->answered() && (*each)->error_code == ErrorCode::kNone)
        return (*each)->generation_id;
    }
    return 0;
  }

  void send_join(const std::string& id) {
    auto request =
        join_request(id, id.empty() ? instance_of(choose_.of({"a", "b", "c"})) : std::nullopt);
    request.rebalance_timeout_ms = 5'000;
    if (choose_.one_in(3)) request.protocols.push_back({"sticky", subscription({"topic"})});
    if (choose_.one_in(6)) request.protocols.erase(request.protocols.begin());
    joins_.push_back(join(std::move(request), choose_.of<int16_t>({3, kJoinVersion})));
  }

  void send_heartbeat() {
    Consumer& known = consumers_.begin()[choose_.below(3)];
    Consumer sender = known;
    sender.instance_id = instance_of(known.id);
    if (choose_.one_in(3)) sender.epoch = choose_.of({kJoinEpoch, kLeaveEpoch, kStaticLeaveEpoch});
    if (sender.epoch == kJoinEpoch) sender.owned = {};
    Request request = request_of(sender);
    if (choose_.one_in(4) && sender.epoch != kJoinEpoch) request.topic_partitions.reset();
    if (choose_.one_in(8)) request.subscribed_topic_names.emplace();
    if (choose_.one_in(8)) request.subscribed_topic_regex = choose_.of({"", "top.*", "none"});
    if (!consumer::validate_heartbeat(request, 1, options_).ok()) return;

    const Pending<Response> response = send(std::move(request));
    if (!response.answered()) return;
    known.epoch =
        response->error_code == ErrorCode::kNone ? std::max(response->member_epoch, 0) : 0;
    if (response->assignment)
      known.owned = PartitionSet::from_topics(response->assignment->topic_partitions);
  }

  std::vector<Consumer> consumers_ = {{"a"}, {"b"}, {"c"}};
  std::vector<Pending<wire::JoinGroupResponse>> joins_;
};

TEST_P(ArbitraryConsumers, KeepTheInvariants) {
  run();
}

INSTANTIATE_TEST_SUITE_P(Seeds, ArbitraryConsumers, ::testing::Range(0, 8));

class ArbitraryStreamsMembers : public ArbitraryRequests<streams::StreamsGroups> {
 protected:
  ArbitraryStreamsMembers() {
    set_partitions(4);
    set_group_config("group", "streams.num.standby.replicas", "1");
  }

  void send_any() override {
    Client& known = clients_.begin()[choose_.below(3)];
    Client sender = known;
    sender.instance_id = instance_of(known.id);
    if (choose_.one_in(4)) sender.epoch = choose_.of({kJoinEpoch, kLeaveEpoch, kStaticLeaveEpoch});
    if (choose_.one_in(4)) sender.process = "a";
    if (sender.epoch == kJoinEpoch) sender.active = sender.standby = {};
    const streams::HeartbeatRequest request = request_of(sender);
    if (!streams::check_request(request).ok()) return;

    const auto response = submit(request);
    if (!response.answered()) return;
    known.epoch =
        response->error_code == ErrorCode::kNone ? std::max(response->member_epoch, 0) : 0;
    // Now and then it keeps the tasks that it should revoke.
    if (!response->active_tasks || choose_.one_in(3)) return;
    const auto& active = *response->active_tasks;
    known.active = active.empty() ? Partitions() : active.front().partitions;
  }

 private:
  std::vector<Client> clients_ = {Client("a"), Client("b"), Client("c")};
};

TEST_P(ArbitraryStreamsMembers, KeepTheInvariants) {
  run();
}

INSTANTIATE_TEST_SUITE_P(Seeds, ArbitraryStreamsMembers, ::testing::Range(0, 8));

}  // namespace
}  // namespace cluster::groups
