// The assignors for 1,000 members and 10,000 partitions.
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include <benchmark/benchmark.h>

#include "cluster/groups/assignment/assignors.h"
#include "wire/base/random.h"

namespace assignors_bench {

using cluster::groups::AssignmentSpec;
using cluster::groups::TargetAssignment;

constexpr uint32_t kMembers = 1'000;
constexpr uint32_t kPartitions = 10'000;

// kRandom: each member has its own half of the topics. kNested: member i has the first i + 1
// thousandths. kChain: a member shares topics with its neighbours only.
enum Shape { kEqual, kRandom, kNested, kChain };

AssignmentSpec make_spec(Shape shape, uint32_t topics, const std::vector<std::string>& ids) {
  wire::SeededRandom random(1);
  AssignmentSpec spec;
  for (uint32_t topic = 0; topic < topics; ++topic) {
    spec.topics.push_back({wire::Uuid::random(random), static_cast<int32_t>(kPartitions / topics)});
  }
  for (uint32_t member = 0; member < kMembers; ++member) {
    spec.members.push_back({ids[member], {}, shape == kEqual ? 0 : member});
    if (shape == kEqual && member > 0) continue;
    std::vector<uint32_t>& subscription = spec.subscriptions.emplace_back();
    const uint32_t own = member * topics / kMembers;
    for (uint32_t topic = 0; topic < topics; ++topic) {
      if (shape == kRandom && random.below(2) == 0) continue;
      if (shape == kNested && topic > own) continue;
      if (shape == kChain && (topic < own || topic > own + 1 + topics / kMembers)) continue;
      subscription.push_back(topic);
    }
  }
  return spec;
}

// The last argument is the number of members that have an assignment already.
void BM_Assign(benchmark::State& state, TargetAssignment (*assign)(const AssignmentSpec&)) {
  std::vector<std::string> ids;
  for (uint32_t i = 0; i < kMembers; ++i)
    ids.push_back("member-" + std::to_string(i * 7919 % 1009));
  AssignmentSpec spec =
      make_spec(static_cast<Shape>(state.range(0)), static_cast<uint32_t>(state.range(1)), ids);
  AssignmentSpec before = spec;
  before.members.resize(static_cast<size_t>(state.range(2)));
  const TargetAssignment previous = assign(before);
  for (size_t i = 0; i < previous.size(); ++i) spec.members[i].previous = &previous[i];
  for (auto _ : state) benchmark::DoNotOptimize(assign(spec));
}

void cases(benchmark::internal::Benchmark* bench) {
  bench->Unit(benchmark::kMillisecond)->ArgNames({"shape", "topics", "before"});
  bench->ArgsProduct({{kEqual, kRandom, kNested, kChain}, {10, 1'000}, {1, kMembers - 1}});
}

BENCHMARK_CAPTURE(BM_Assign, uniform, cluster::groups::assign_uniform)->Apply(cases);
BENCHMARK_CAPTURE(BM_Assign, range, cluster::groups::assign_range)->Apply(cases);
BENCHMARK_CAPTURE(BM_Assign, simple, cluster::groups::assign_simple)->Apply(cases);

}  // namespace assignors_bench
