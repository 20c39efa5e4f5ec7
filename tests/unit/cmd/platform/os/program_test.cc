#include "cmd/platform/os/program.h"

#include <algorithm>
#include <csignal>
#include <filesystem>

#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

namespace os {
namespace {

TEST(Program, KnowsItsFile) {
  const auto path = program_path();
  ASSERT_TRUE(path.ok());
  EXPECT_EQ(*path, std::filesystem::canonical(testing::internal::GetArgvs().front()).string());
}

TEST(Program, FindsItsOtherProcessesButNotItself) {
  const pid_t child = ::fork();
  ASSERT_GE(child, 0);
  if (child == 0) {
    while (true) ::pause();
  }
  const std::vector<ProgramProcess> others = other_processes_of_program();
  ::kill(child, SIGKILL);
  ::waitpid(child, nullptr, 0);
  const auto find = [&](pid_t pid) { return std::ranges::find(others, pid, &ProgramProcess::pid); };
  EXPECT_TRUE(find(::getpid()) == others.end());
  ASSERT_TRUE(find(child) != others.end());
  EXPECT_EQ(find(child)->words.front(), program_called_as());
  EXPECT_EQ(find(child)->directory, std::filesystem::current_path().string());
}

}  // namespace
}  // namespace os
