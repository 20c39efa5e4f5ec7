#include "cluster/groups/streams/tasks.h"

#include <algorithm>

namespace cluster::groups::streams {
namespace {

bool is_before(const Task& a, const Task& b) {
  if (a.role != b.role) return a.role < b.role;
  if (a.subtopology != b.subtopology) return a.subtopology < b.subtopology;
  return a.partition < b.partition;
}

}  // namespace

void sort_tasks(Tasks& tasks) {
  std::sort(tasks.begin(), tasks.end(), is_before);
  size_t kept = 0;
  for (const Task& task : tasks) {
    if (kept == 0 || is_before(tasks[kept - 1], task)) tasks[kept++] = task;
  }
  tasks.resize(kept);
}

const Task* find_task(const Tasks& tasks, const Task& task) {
  const auto found = std::lower_bound(tasks.begin(), tasks.end(), task, is_before);
  return found == tasks.end() || is_before(task, *found) ? nullptr : &*found;
}

bool contains_any(const Tasks& tasks, const Tasks& others) {
  for (const Task& task : others) {
    if (find_task(tasks, task) != nullptr) return true;
  }
  return false;
}

bool contains_all(const Tasks& tasks, const Tasks& others) {
  for (const Task& task : others) {
    if (find_task(tasks, task) == nullptr) return false;
  }
  return true;
}

}  // namespace cluster::groups::streams
