// What a process has used so far, from /proc.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace load {

// User and system time of all; a process that is not there has used none.
double cpu_seconds_of(const std::vector<int>& pids);
double own_cpu_seconds();
// The CPU time of the whole machine, kernel threads included. Only differences have a meaning.
struct MachineTime {
  double not_idle_seconds = 0;  // to 10 ms; can be too low when threads run in short bursts
  double process_seconds = 0;   // lacks processes that have ended or are outside a container

  static MachineTime now();
  // The larger of the two differences.
  double seconds_since(const MachineTime& before) const;
};
// The first `bytes` of the file; 0: all of it. Pages that are not on the disk yet stay.
bool evict_from_page_cache(const std::string& path, int64_t bytes);
int64_t resident_bytes_of(const std::vector<int>& pids);
// As many files as the system lets us open: a connection is one.
void allow_many_files();

}  // namespace load
