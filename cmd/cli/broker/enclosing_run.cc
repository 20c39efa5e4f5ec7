#include "cmd/cli/broker/enclosing_run.h"

#include <cstdlib>
#include <filesystem>

#include <unistd.h>

#include "cmd/broker/testing/chaos/run_files.h"
#include "cmd/broker/testing/intercept/report/report_journal.h"
#include "cmd/platform/os/processes.h"

namespace cli {
namespace {

constexpr int kRunAncestorsMax = 64;

bool is_folder_of_run(const std::filesystem::path& path) {
  const std::string name = path.filename();
  return path.parent_path().filename().string().starts_with(kRunDirectoryPrefix) &&
         (name.ends_with(api::report::kClientsEnding) ||
          name.ends_with(api::report::kRequestsEnding));
}

}  // namespace

std::string find_enclosing_run() {
  // A daemon may still have the variable of a run that has ended.
  const char* const named = std::getenv(kRunDirectoryVariable);
  if (named != nullptr && ::access(named, F_OK) == 0) return named;
  pid_t ancestor = ::getppid();
  for (int i = 0; i < kRunAncestorsMax && ancestor > 0; ++i) {
    if (os::program_name_of(ancestor).starts_with("odradek")) {
      for (const std::string& path : os::open_files_of(ancestor)) {
        if (is_folder_of_run(path)) return path;
      }
    }
    ancestor = os::parent_of(ancestor).value_or(0);
  }
  return {};
}

bool is_within_chaos_run() {
  const std::string folder = find_enclosing_run();
  return !folder.empty() &&
         ::access((std::filesystem::path(folder) / api::chaos::kPlanFile).c_str(), F_OK) == 0;
}

}  // namespace cli
