#include "bench/load/process.h"

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <string>

#include <dirent.h>
#include <fcntl.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

namespace load {

namespace {

double seconds_on(clockid_t clock) {
  timespec time{};
  ::clock_gettime(clock, &time);
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) * 1e-9;
}

double cpu_seconds_of(int pid) {
  clockid_t clock{};
  return ::clock_getcpuclockid(pid, &clock) == 0 ? seconds_on(clock) : 0;
}

int64_t resident_bytes_of(int pid) {
  std::ifstream statm("/proc/" + std::to_string(pid) + "/statm");
  int64_t total = 0;
  int64_t resident = 0;
  statm >> total >> resident;
  return resident * ::sysconf(_SC_PAGESIZE);
}

}  // namespace

double cpu_seconds_of(const std::vector<int>& pids) {
  double seconds = 0;
  for (const int pid : pids) seconds += cpu_seconds_of(pid);
  return seconds;
}

int64_t resident_bytes_of(const std::vector<int>& pids) {
  int64_t bytes = 0;
  for (const int pid : pids) bytes += resident_bytes_of(pid);
  return bytes;
}

double own_cpu_seconds() {
  return seconds_on(CLOCK_PROCESS_CPUTIME_ID);
}

MachineTime MachineTime::now() {
  MachineTime time;
  std::ifstream stat("/proc/stat");
  std::string skipped;
  double idle = 0;
  double waiting = 0;
  stat >> skipped >> skipped >> skipped >> skipped >> idle >> waiting;
  time.not_idle_seconds =
      seconds_on(CLOCK_MONOTONIC) * static_cast<double>(::sysconf(_SC_NPROCESSORS_ONLN)) -
      (idle + waiting) / static_cast<double>(::sysconf(_SC_CLK_TCK));
  if (DIR* const processes = ::opendir("/proc")) {
    while (const dirent* entry = ::readdir(processes)) {
      const auto pid = static_cast<int>(std::strtol(entry->d_name, nullptr, 10));
      if (pid > 0) time.process_seconds += cpu_seconds_of(pid);
    }
    ::closedir(processes);
  }
  return time;
}

double MachineTime::seconds_since(const MachineTime& before) const {
  return std::max(not_idle_seconds - before.not_idle_seconds,
                  process_seconds - before.process_seconds);
}

bool evict_from_page_cache(const std::string& path, int64_t bytes) {
  const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return false;
  const bool evicted = ::posix_fadvise(fd, 0, bytes, POSIX_FADV_DONTNEED) == 0;
  ::close(fd);
  return evicted;
}

void allow_many_files() {
  rlimit limit{};
  ::getrlimit(RLIMIT_NOFILE, &limit);
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

}  // namespace load
