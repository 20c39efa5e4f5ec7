#include "cluster/groups/streams/sticky_assignor.h"

#include <algorithm>
#include <ctime>
#include <map>
#include <random>
#include <set>
#include <utility>
#include <vector>

#include "gtest/gtest.h"

namespace cluster::groups::streams {
namespace {

using TaskId = std::pair<int32_t, int32_t>;

int32_t active_count(const Tasks& tasks) {
  int32_t count = 0;
  for (const Task& task : tasks) count += task.role == Role::kActive ? 1 : 0;
  return count;
}

int32_t task_total(const AssignorInput& input) {
  int32_t total = 0;
  for (const auto& subtopology : input.subtopologies) total += subtopology.task_count;
  return total;
}

void expect_complete_and_balanced(const AssignorInput& input, const std::vector<Tasks>& assigned) {
  ASSERT_EQ(assigned.size(), input.processes.size());
  const int32_t share = task_total(input) / static_cast<int32_t>(assigned.size());
  const int32_t process_count =
      *std::max_element(input.processes.begin(), input.processes.end()) + 1;
  std::map<TaskId, std::set<int32_t>> processes;
  std::set<TaskId> active;
  for (size_t member = 0; member < assigned.size(); ++member) {
    Tasks sorted = assigned[member];
    sort_tasks(sorted);
    ASSERT_TRUE(sorted == assigned[member]);
    ASSERT_TRUE(active_count(sorted) == share || active_count(sorted) == share + 1);
    for (const Task& task : sorted) {
      const TaskId id{task.subtopology, task.partition};
      ASSERT_TRUE(processes[id].insert(input.processes[member]).second);
      ASSERT_TRUE(task.role == Role::kStandby || active.insert(id).second);
    }
  }
  ASSERT_EQ(std::ssize(active), task_total(input));
  for (const auto& [id, holders] : processes) {
    const auto& subtopology = input.subtopologies.at(static_cast<size_t>(id.first));
    ASSERT_LT(id.second, subtopology.task_count);
    ASSERT_EQ(std::ssize(holders),
              subtopology.is_stateful ? std::min(input.standby_replicas + 1, process_count) : 1);
  }
  for (size_t from = 0; from < assigned.size(); ++from) {
    for (size_t to = 0; to < assigned.size(); ++to) {
      if (assigned[to].size() + 1 >= assigned[from].size()) continue;
      for (const Task& task : assigned[from]) {
        const std::set<int32_t>& holders = processes[{task.subtopology, task.partition}];
        const int32_t process = input.processes[to];
        ASSERT_TRUE(task.role == Role::kActive ||
                    (process != input.processes[from] && holders.contains(process)));
      }
    }
  }
}

void expect_sticky(const AssignorInput& input, const std::vector<Tasks>& assigned) {
  const auto members = static_cast<int32_t>(assigned.size());
  const int32_t share = task_total(input) / members;
  int32_t larger_shares = task_total(input) % members;
  int32_t possible = 0;
  int32_t kept = 0;
  for (size_t member = 0; member < assigned.size(); ++member) {
    int32_t had = 0;
    for (const Task& task : input.previous[member]) {
      if (task.role != Role::kActive ||
          task.partition >= input.subtopologies[static_cast<size_t>(task.subtopology)].task_count)
        continue;
      ++had;
      if (find_task(assigned[member], task) != nullptr) ++kept;
    }
    possible += std::min(had, share) + (had > share && larger_shares-- > 0 ? 1 : 0);
  }
  EXPECT_EQ(kept, possible);
}

TEST(StreamsStickyAssignor, IsCompleteBalancedAndStickyWhileTheGroupChanges) {
  for (uint32_t seed = 0; seed < 100; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 random(seed);
    const auto below = [&](size_t limit) { return static_cast<int32_t>(random() % limit); };
    AssignorInput input;
    for (int32_t i = below(4); i >= 0; --i)
      input.subtopologies.push_back({below(12) + 1, below(3) != 0});
    std::vector<int32_t> hosts;
    for (int step = 0; step < 20 && !HasFailure(); ++step) {
      if (hosts.size() > 1 && below(3) == 0) {
        const int32_t member = below(hosts.size());
        hosts.erase(hosts.begin() + member);
        input.previous.erase(input.previous.begin() + member);
      } else {
        hosts.push_back(below(5));
        input.previous.emplace_back();
      }
      if (below(5) == 0) input.standby_replicas = below(4);
      if (below(8) == 0) input.subtopologies.front().task_count = below(12) + 1;
      const std::set<int32_t> distinct(hosts.begin(), hosts.end());
      input.processes.clear();
      for (const int32_t host : hosts) {
        input.processes.push_back(
            static_cast<int32_t>(std::distance(distinct.begin(), distinct.find(host))));
      }

      const std::vector<Tasks> assigned = assign_sticky(input);
      expect_complete_and_balanced(input, assigned);
      expect_sticky(input, assigned);
      input.previous = assigned;
      EXPECT_TRUE(assign_sticky(input) == assigned);
    }
  }
}

TEST(StreamsStickyAssignor, MovesAnActiveTaskToItsStandby) {
  const AssignorInput input{
      {{2, true}}, 0, {0, 1, 2}, {{}, {{Role::kStandby, 0, 1}}, {{Role::kStandby, 0, 0}}}};
  const std::vector<Tasks> expected{{}, {{Role::kActive, 0, 1}}, {{Role::kActive, 0, 0}}};
  EXPECT_TRUE(assign_sticky(input) == expected);
}

TEST(StreamsStickyAssignor, PrefersStandbysAndThenTheHighestOffset) {
  const Tasks standby{{Role::kStandby, 0, 0}};
  AssignorInput input{{{1, true}}, 0, {0, 1, 2, 3}, {{}, standby, standby, {}}};
  input.stored = {{0, 0, 0, 8}, {1, 0, 0, 1},  {2, 0, 0, 2},
                  {3, 0, 0, 9}, {0, -1, 0, 0}, {0, 0, 1, 0}};
  EXPECT_EQ(assign_sticky(input).at(2).size(), 1U);
  input.previous = {{}, {}, {}, {}};
  EXPECT_EQ(assign_sticky(input).at(3).size(), 1U);
}

TEST(StreamsStickyAssignor, SpreadsFewTasksOverProcesses) {
  const auto assigned = assign_sticky({{{2, false}}, 0, {0, 0, 1, 1}, {{}, {}, {}, {}}});
  EXPECT_EQ(assigned[0].size() + assigned[1].size(), 1U);
  EXPECT_EQ(assigned[2].size() + assigned[3].size(), 1U);
}

TEST(StreamsStickyAssignor, AssignsTenThousandTasksToAThousandMembersIn50Ms) {
#if !defined(NDEBUG) || defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
  constexpr double kLimitMs = 2'000;
#else
  constexpr double kLimitMs = 50;
#endif
  for (const int32_t threads : {1, 4, 500}) {
    AssignorInput input{std::vector<AssignorInput::Subtopology>(10, {1'000, true}), 2, {}, {}};
    // First from nothing, then with twice the members.
    for (const int32_t members : {500, 1'000}) {
      while (std::ssize(input.processes) < members)
        input.processes.push_back(static_cast<int32_t>(input.processes.size()) / threads);
      input.previous.resize(input.processes.size());
      std::vector<Tasks> assigned;
      double fastest_ms = 1e9;  // processor time, which a busy machine changes little
      for (int run = 0; run < 5 && fastest_ms > kLimitMs; ++run) {
        const std::clock_t start = std::clock();
        assigned = assign_sticky(input);
        fastest_ms = 1e3 * static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC;
      }
      EXPECT_LE(fastest_ms, kLimitMs) << threads << " threads, " << members << " members";
      EXPECT_EQ(active_count(assigned.back()), 10'000 / members);
      input.previous = std::move(assigned);
    }
  }
}

}  // namespace
}  // namespace cluster::groups::streams
