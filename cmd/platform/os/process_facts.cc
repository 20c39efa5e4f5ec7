#include "cmd/platform/os/process_facts.h"

#include <vector>

#include "wire/base/number.h"
#include "wire/base/text.h"

namespace os {
namespace {

uint64_t number(std::string_view word) {
  return wire::leading_number<uint64_t>(word).value_or(0);
}

// proc(5): the fields behind the program's name, which may hold spaces and parentheses itself.
enum Field : size_t {
  kUserTicks = 11,
  kSystemTicks = 12,
  kThreads = 17,
  kStartTicks = 19,
  kVirtualBytes = 20,
  kResidentPages = 21
};

}  // namespace

std::optional<ProcessFacts> parse_process_stat(std::string_view stat, std::string_view system_stat,
                                               int64_t ticks_per_second, uint64_t page_bytes) {
  const size_t name_end = stat.rfind(") ");
  if (name_end == std::string_view::npos || ticks_per_second <= 0) return std::nullopt;
  const std::vector<std::string_view> fields = wire::split_words(stat.substr(name_end + 2), " \n");
  if (fields.size() <= kResidentPages) return std::nullopt;
  const auto ticks = static_cast<double>(ticks_per_second);
  ProcessFacts facts;
  facts.cpu_seconds =
      static_cast<double>(number(fields[kUserTicks]) + number(fields[kSystemTicks])) / ticks;
  facts.threads = number(fields[kThreads]);
  facts.virtual_bytes = number(fields[kVirtualBytes]);
  facts.resident_bytes = number(fields[kResidentPages]) * page_bytes;
  constexpr std::string_view kBootTime = "btime ";
  const size_t boot = system_stat.find(kBootTime);
  if (boot == std::string_view::npos) return std::nullopt;
  const std::string_view boot_text = system_stat.substr(boot + kBootTime.size());
  facts.start_seconds = static_cast<double>(number(boot_text)) +
                        static_cast<double>(number(fields[kStartTicks])) / ticks;
  return facts;
}

}  // namespace os
