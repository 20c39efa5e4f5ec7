// Reads what the nodes log, and checks that none of them floods its log.
#pragma once

#include <cstdint>
#include <cstdio>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "sim/cluster/world.h"

namespace sim {

class LogWatch {
 public:
  // Takes the place of standard error for the rest of the process. `shows`: log lines go into the
  // trace. REQUIRES: the process has logged nothing yet; world outlives this.
  LogWatch(SimWorld& world, bool shows);
  ~LogWatch();
  LogWatch(const LogWatch&) = delete;
  LogWatch& operator=(const LogWatch&) = delete;

  // The lines since the last call are of this node; null: of nodes that the simulation starts or stops.
  void charge(const SimNode* node);
  // Counts the lines with this text from now on. The reference stays valid.
  const uint64_t& mentions(const std::string& text) { return mentions_[text]; }
  // Since the node's last start, and for any reason.
  bool has_logged_failed_read(const SimNode& node, const std::string& partition) const;

 private:
  struct Window {
    wire::DurationMs begin_ms = 0;
    uint64_t lines = 0;
    uint64_t incarnation = 0;
  };

  static ssize_t write(void* cookie, const char* data, size_t size);
  void on_line(std::string_view line);

  SimWorld& world_;
  const bool shows_;
  uint64_t uncharged_ = 0;
  std::string last_line_;
  std::map<wire::NodeId, Window> windows_;
  std::map<std::string, uint64_t> mentions_;
  std::vector<std::string> uncharged_failed_reads_;  // partitions
  std::set<std::tuple<wire::NodeId, uint64_t, std::string>>
      failed_reads_;  // node, incarnation, partition
};

}  // namespace sim
