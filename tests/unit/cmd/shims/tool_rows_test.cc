// An option that is accepted and ignored is worse than one that is refused.  Each row of a tool's table is read by its name in the
// same file, or says itself that it is refused or holds in any case.
#include <filesystem>
#include <fstream>
#include <regex>
#include <sstream>

#include <gmock/gmock.h>

#include "tests/unit/source_folder.h"

namespace {

// The first names of the rows {"name|alias", Takes::...} that a tool has to read.
std::vector<std::string> names_in(const std::string& source, const std::regex& row) {
  std::vector<std::string> names;
  for (std::sregex_iterator at(source.begin(), source.end(), row), end; at != end; ++at) {
    const std::string text = at->str();
    const bool is_read = text.find("Use::kRefused") == std::string::npos &&
                         text.find("Use::kGiven") == std::string::npos;
    if (is_read) names.push_back((*at)[1]);
  }
  return names;
}

struct Tables {
  std::vector<std::string> names;
  std::string rest;  // the source without the rows
};

Tables tables_in(const std::string& source) {
  static const std::regex kRow(
      R"re(\{"([^"|]+)[^"]*",\s*Takes::\w+(?:[^{}"]|"(?:[^"\\]|\\.)*")*\})re");
  return {names_in(source, kRow), std::regex_replace(source, kRow, "")};
}

// Whether the name stands there as a text of its own.
bool reads(const std::string& rest, const std::string& name) {
  return rest.find('"' + name + '"') != std::string::npos;
}

std::string text_of_file(const std::filesystem::path& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

TEST(ToolRows, AreFoundAndLookedFor) {
  const Tables tables = tables_in(
      R"({"topic|t", Takes::kText, "A topic, {quoted}."}, {"old", Takes::kNothing, "", Use::kRefused, "no"},)"
      R"( {"idle", Takes::kNothing, "Accepted."}; options.has("topic");)");
  EXPECT_THAT(tables.names, testing::ElementsAre("topic", "idle"));
  EXPECT_TRUE(reads(tables.rest, "topic"));
  EXPECT_FALSE(reads(tables.rest, "idle"));
}

TEST(ToolRows, HaveAnEffect) {
  const std::filesystem::path folder = std::filesystem::path(source_folder()) / "cmd/shims";
  // What several tools share is read here.
  std::string shared;
  for (const char* name : {"kafka/config_entities.cc", "rpk/rpk.cc", "tool.cc"}) {
    shared += tables_in(text_of_file(folder / name)).rest;
  }
  size_t count = 0;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
    const std::string extension = entry.path().extension();
    if (extension != ".cc" && extension != ".h") continue;
    const Tables tables = tables_in(text_of_file(entry.path()));
    for (const std::string& name : tables.names) {
      ++count;
      EXPECT_TRUE(reads(tables.rest, name) || reads(shared, name))
          << entry.path().filename() << " takes --" << name << " and never reads it";
    }
  }
  EXPECT_GT(count, 150U);
}

}  // namespace
