// Tasks as messages and records have them: a list of subtopology ids with their partitions. Each
// has a type of its own for that list.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "cluster/groups/streams/tasks.h"
#include "cluster/groups/streams/topology.h"

namespace cluster::groups::streams {

// Fills three empty lists, one for each role.
template <typename Ids>
void write_task_ids(const Topology& topology, const Tasks& tasks, std::vector<Ids>& active,
                    std::vector<Ids>& standby, std::vector<Ids>& warmup) {
  std::vector<Ids>* const lists[] = {&active, &standby, &warmup};
  const Task* last = nullptr;
  for (const Task& task : tasks) {
    std::vector<Ids>& list = *lists[static_cast<size_t>(task.role)];
    if (list.empty() || last->subtopology != task.subtopology) {
      list.emplace_back().subtopology_id =
          topology.subtopologies()[static_cast<size_t>(task.subtopology)].subtopology_id;
    }
    list.back().partitions.push_back(task.partition);
    if constexpr (requires(Ids ids) { ids.assignment_epochs; }) {
      if (task.role == Role::kActive) list.back().assignment_epochs->push_back(task.epoch);
    }
    last = &task;
  }
}

// Leaves out subtopologies that the topology lacks. Active tasks of a record that has no epochs for
// them, as Apache Kafka 4.1 wrote it, get `default_epoch`.
template <typename Ids>
Tasks read_task_ids(const Topology& topology, const std::vector<Ids>& active,
                    const std::vector<Ids>& standby, const std::vector<Ids>& warmup,
                    int32_t default_epoch = 0) {
  const std::vector<Ids>* const lists[] = {&active, &standby, &warmup};
  Tasks tasks;
  for (const Role role : {Role::kActive, Role::kStandby, Role::kWarmup}) {
    for (const Ids& ids : *lists[static_cast<size_t>(role)]) {
      const int32_t subtopology = topology.find_subtopology(ids.subtopology_id);
      for (size_t i = 0; subtopology != Topology::kUnknown && i < ids.partitions.size(); ++i) {
        int32_t epoch = default_epoch;
        if constexpr (requires { ids.assignment_epochs; }) {
          const auto& epochs = ids.assignment_epochs;
          if (epochs && epochs->size() == ids.partitions.size()) epoch = (*epochs)[i];
        }
        tasks.push_back({role, subtopology, ids.partitions[i], role == Role::kActive ? epoch : 0});
      }
    }
  }
  sort_tasks(tasks);
  return tasks;
}

}  // namespace cluster::groups::streams
