#include "cluster/config/image_release.h"

#include <string>
#include <utility>

#include <re2/re2.h>

namespace cluster::config {
namespace {

// The newest that `version` or its beginning names: "3" is 3.9, and "3.7.2" is 3.7.
const Release* newest_release_of(const std::string& version) {
  const std::string wanted = version + ".";
  const Release* newest = nullptr;
  for (const Release& release : releases()) {
    const std::string name = std::string(release.name) + ".";
    if (name.starts_with(wanted) || wanted.starts_with(name)) newest = &release;
  }
  return newest;
}

// Each minor release of Confluent Platform has the next one of Apache Kafka.
const Release* release_of_confluent(const std::string& tag) {
  constexpr std::pair<unsigned, const char*> kFirstOfMajor[] = {
      {3, "0.10.0"}, {4, "1.0"}, {5, "2.0"}, {6, "2.6"}, {7, "3.0"}, {8, "4.0"}};
  unsigned major = 0;
  unsigned minor = 0;
  if (!re2::RE2::PartialMatch(tag, R"(^(\d+)\.(\d+))", &major, &minor)) return nullptr;
  for (const auto& [number, version] : kFirstOfMajor) {
    const Release* const first = newest_release_of(version);
    if (number == major && std::cmp_less_equal(minor, &releases().back() - first))
      return first + minor;
  }
  return nullptr;
}

}  // namespace

const Release* release_of_image(std::string_view image) {
  std::string maker;
  std::string tag;
  if (!re2::RE2::FullMatch(
          std::string(image),
          R"((?:.*/)?(apache|bitnami|bitnamilegacy|confluentinc|ubuntu|wurstmeister))"
          R"(/[\w-]+(?::([\w.-]*))?(?:@.*)?)",
          &maker, &tag)) {
    return nullptr;
  }
  if (tag.empty() || tag.starts_with("latest")) {
    // That image has ended with 2.8.1, and its users' clients may be too old for Kafka 4.
    return maker == "wurstmeister" ? newest_release_of("2.8") : &releases().back();
  }
  if (maker == "confluentinc") return release_of_confluent(tag);
  // wurstmeister's tags begin with the version of Scala: 2.13-2.8.1.
  std::string version;
  if (!re2::RE2::PartialMatch(tag, R"(^(?:2\.1\d-)?(\d+(?:\.\d+)*))", &version)) return nullptr;
  return newest_release_of(version);
}

}  // namespace cluster::config
