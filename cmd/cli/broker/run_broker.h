// The broker itself, as the verbs and the tools that start one run it.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include <sys/types.h>

#include "cluster/config/sources/properties.h"

namespace cli {

// What the start does about the topics of odradek.create.topics that are missing after one attempt.
enum class FirstTopics : uint8_t {
  kBackground,  // nothing: the broker keeps trying
  kAwaited,     // it waits for them for a while
  kRequired,    // it waits, and fails without them
};

struct BrokerRun {
  std::vector<pid_t> parents = {};  // the end of any of these processes stops the node
  FirstTopics first_topics = FirstTopics::kBackground;
  bool is_for_tests = false;  // --test: see test_mark.h
  bool is_service = false;    // its data are meant to last: see container::check_start()
  // The node has its ports and directories.  It may still wait for other nodes.
  std::function<void()> when_open = {};
  std::function<void()> when_ready = {};
};

// Runs a node until it is told to stop, or fails; what it returns is the exit code.  `when_ready` is
// called on the node's shard, once, when clients are served and its own lines are printed.
int run_broker(cluster::config::Properties properties,
               const std::function<void()>& when_ready = {});
int run_broker_as(const BrokerRun& run, cluster::config::Properties properties);

}  // namespace cli
