// Keeps the data of `dev`, `up` and `run` out of the repository of the project that they lie in.
#pragma once

#include <string>

namespace cli {

// Creates the directory, with a .gitignore for all of it. Leaves alone the working directory, and one
// that has a .gitignore or anything else that is not a broker's.
void keep_out_of_git(const std::string& directory);

}  // namespace cli
