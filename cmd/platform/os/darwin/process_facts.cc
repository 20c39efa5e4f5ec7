#include "cmd/platform/os/process_facts.h"

#include <ctime>

#include <sys/resource.h>
#include <unistd.h>

#include "cmd/platform/os/darwin/process_info.h"

namespace os {

std::optional<ProcessFacts> read_process_facts() {
  const auto info = process_info<proc_taskallinfo>(::getpid(), PROC_PIDTASKALLINFO);
  rlimit limit{};
  if (!info || ::getrlimit(RLIMIT_NOFILE, &limit) != 0) return std::nullopt;
  // The unit of the times in `info` depends on the processor.
  return ProcessFacts{.cpu_seconds = static_cast<double>(std::clock()) / CLOCKS_PER_SEC,
                      .resident_bytes = info->ptinfo.pti_resident_size,
                      .virtual_bytes = info->ptinfo.pti_virtual_size,
                      .threads = static_cast<uint64_t>(info->ptinfo.pti_threadnum),
                      .start_seconds = static_cast<double>(info->pbsd.pbi_start_tvsec),
                      .open_descriptors = descriptors_of(::getpid()).size(),
                      .descriptors_max = limit.rlim_cur};
}

}  // namespace os
