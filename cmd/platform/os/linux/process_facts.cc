#include "cmd/platform/os/process_facts.h"

#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <system_error>

#include <sys/resource.h>
#include <unistd.h>

namespace os {
namespace {

std::string read_all(const char* path) {
  const std::ifstream file(path, std::ios::binary);
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

uint64_t count_open_descriptors() {
  uint64_t count = 0;
  std::error_code error;
  std::filesystem::directory_iterator descriptors("/proc/self/fd", error);
  for (; !error && descriptors != std::filesystem::directory_iterator();
       descriptors.increment(error))
    ++count;
  return count;
}

}  // namespace

std::optional<ProcessFacts> read_process_facts() {
  auto facts = parse_process_stat(read_all("/proc/self/stat"), read_all("/proc/stat"),
                                  sysconf(_SC_CLK_TCK), static_cast<uint64_t>(getpagesize()));
  if (!facts) return std::nullopt;
  facts->open_descriptors = count_open_descriptors();
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) == 0) facts->descriptors_max = limit.rlim_cur;
  return facts;
}

}  // namespace os
