// `produce` writes lines unless it is told otherwise.  This notices input that is not meant as lines.
#pragma once

#include <string>
#include <string_view>

namespace cli {

// A warning with the option that reads such input; empty if it looks like lines.  `path` may be empty.
std::string doubt_about_lines(std::string_view path, std::string_view first_line);

}  // namespace cli
