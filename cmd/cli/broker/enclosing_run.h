// How a broker finds the `odradek run` whose command has started it.
#pragma once

#include <string>
#include <string_view>

namespace cli {

// Names the folder in which the run collects the journals of its brokers.
inline constexpr const char* kRunDirectoryVariable = "ODRADEK_RUN_DIR";
// That folder is within a temporary directory whose name begins so.
inline constexpr std::string_view kRunDirectoryPrefix = "odradek-run-";

// The folder of the innermost run; empty outside of one.  Tools such as tox drop the variable, so it
// also looks among the ancestors of this process for a run, which keeps its folder open.
std::string find_enclosing_run();
bool is_within_chaos_run();

}  // namespace cli
