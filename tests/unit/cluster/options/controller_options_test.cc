#include "cluster/options/controller_options.h"

#include <gtest/gtest.h>

#include "tests/unit/cluster/options/single_node_config.h"

namespace cluster::options {
namespace {

TEST(ControllerOptions, FastFencingIsOnUnlessTurnedOff) {
  EXPECT_TRUE(controller_options(single_node_config()).fast_fencing);
  EXPECT_FALSE(controller_options(single_node_config({{"odradek.fast.fencing.enable", "false"}}))
                   .fast_fencing);
}

}  // namespace
}  // namespace cluster::options
