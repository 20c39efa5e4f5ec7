// A script that fixes the shape of a cluster, and which operations act when. The seed decides the rest.
// See "Scenarios" in docs/internals/simulation.md for the format.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "sim/cluster/world.h"
#include "wire/base/result.h"

namespace sim {

inline constexpr wire::DurationMs kFaultPhaseMs = 12'000;

class Scenario {
 public:
  // Since the start of the fault phase. If it is empty, the operation chooses its own moments.
  using Times = std::vector<wire::DurationMs>;

  static wire::Result<Scenario> read(const std::string& path);

  void apply(SimSettings& settings) const;
  // Null if the script does not name the operation.
  const Times* times_of(const std::string& operation) const;

 private:
  // These return what is wrong with the line, or nothing.
  std::string add_setting(const std::vector<std::string>& words);
  std::string add_operation(const std::vector<std::string>& words);

  std::vector<std::function<void(SimSettings&)>> changes_;
  std::map<std::string, Times> operations_;
};

}  // namespace sim
