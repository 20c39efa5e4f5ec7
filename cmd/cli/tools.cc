#include "cmd/cli/tools.h"

#include <algorithm>

namespace cli {
namespace {

std::string_view plain_name(std::string_view name) {
  name.remove_prefix(std::min(name.rfind('/') + 1, name.size()));
  if (name.ends_with(".sh")) name.remove_suffix(3);
  return name;
}

}  // namespace

const Tool* find_tool(Tools tools, std::string_view name) {
  const std::string_view plain = plain_name(name);
  const auto found = std::find_if(tools.begin(), tools.end(),
                                  [&](const Tool& tool) { return tool.name == plain; });
  return found == tools.end() ? nullptr : &*found;
}

}  // namespace cli
