#include "cmd/platform/os/machine_memory.h"

#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>
#include <unistd.h>

#include "cmd/platform/os/processors.h"

namespace os {
namespace {

class MachineMemoryTest : public testing::Test {
 protected:
  MachineMemoryTest() { std::filesystem::create_directories(root_); }
  ~MachineMemoryTest() override { std::filesystem::remove_all(root_); }

  void limit(const std::string& file, const std::string& text) {
    const std::filesystem::path path = root_ + file;
    std::filesystem::create_directories(path.parent_path());
    std::ofstream(path) << text << '\n';
  }

  const std::string root_ = testing::TempDir() + "machine_memory_" + std::to_string(::getpid());
};

TEST_F(MachineMemoryTest, TheSmallestLimitOfAllGroupsAroundTheProcessCounts) {
  limit("/app/memory.max", "268435456");
  limit("/app/broker/memory.max", "max");
  EXPECT_EQ(memory_limit_of_groups("0::/app/broker\n", root_), 268435456U);
  EXPECT_EQ(memory_limit_of_groups("0::/other\n", root_), SIZE_MAX);
}

TEST_F(MachineMemoryTest, InAContainerTheGroupIsTheRoot) {
  limit("/memory.max", "134217728");
  EXPECT_EQ(memory_limit_of_groups("0::/\n", root_), 134217728U);
}

TEST_F(MachineMemoryTest, TheFirstVersionOfGroupsHasItsOwnFiles) {
  limit("/memory/docker/1/memory.limit_in_bytes", "536870912");
  EXPECT_EQ(memory_limit_of_groups("5:cpu:/docker/1\n4:memory:/docker/1\n0::/\n", root_),
            536870912U);
}

using ProcessorsTest = MachineMemoryTest;

TEST_F(ProcessorsTest, AQuotaCountsInWholeProcessors) {
  limit("/pod/cpu.max", "450000 100000");
  limit("/pod/broker/cpu.max", "max 100000");
  limit("/small/cpu.max", "10000 100000");
  EXPECT_EQ(processor_limit_of_groups("0::/pod/broker\n", root_), 4U);
  EXPECT_EQ(processor_limit_of_groups("0::/small\n", root_), 1U);
  EXPECT_EQ(processor_limit_of_groups("0::/other\n", root_), SIZE_MAX);
  EXPECT_GE(processors_of_process(), 1U);
}

TEST_F(ProcessorsTest, TheFirstVersionOfGroupsHasItsOwnFiles) {
  limit("/cpu/cpu.cfs_quota_us", "-1");
  limit("/cpu/cpu.cfs_period_us", "100000");
  limit("/cpu/docker/cpu.cfs_quota_us", "300000");
  limit("/cpu/docker/cpu.cfs_period_us", "100000");
  EXPECT_EQ(processor_limit_of_groups("3:cpu,cpuacct:/docker\n", root_), 3U);
  EXPECT_EQ(processor_limit_of_groups("3:cpuset:/docker\n2:cpu:/\n", root_), SIZE_MAX);
}

TEST_F(MachineMemoryTest, ThisProcessHasSome) {
  EXPECT_GT(memory_of_process(), 64U * 1024 * 1024);
}

}  // namespace
}  // namespace os
