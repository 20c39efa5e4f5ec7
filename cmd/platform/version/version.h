// Which build of the program this is.  cmake/Version.cmake writes the definitions.
#pragma once

namespace version {

// "0.2.0", from the project() line of CMakeLists.txt.
const char* number();
// Eight digits of the git commit, and "-dirty" if tracked files were changed.  "unknown" if the sources do not say.
const char* commit();

}  // namespace version
