// The file `for-tests` in a log directory: its data have last run with --test, and a reset may delete them.
//
// It is inside the directory, so that it is found under every path that the directory is mounted at.
#pragma once

#include <string>

#include "wire/base/result.h"

namespace cli {

// Marks a directory without data.  Fails if it has data, and no mark.
wire::Status claim_for_tests(const std::string& directory);
wire::Status remove_test_mark(const std::string& directory);

}  // namespace cli
