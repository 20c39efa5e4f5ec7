// What a container is given: any text as its mounts, as its variables and as each of its files.
// Also the ports and arguments of a fixture.
#include <cstdint>
#include <string>

#include "cmd/cli/container/written_file.h"
#include "cmd/cli/container/zookeeper.h"
#include "cmd/cli/fixture/launch.h"
#include "tests/unit/cmd/cli/container/fake_container.h"
#include "wire/base/check.h"
#include "wire/base/text.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string text(reinterpret_cast<const char*>(data), size);
  cli::fixture::HostPaths paths("/root");
  (void)cli::fixture::parse_published_ports(text);
  for (const char* start : {"dev\n--set\n", "up\n"})
    (void)cli::fixture::plan_launch(wire::split(start + text, '\n'), {{1, 2}, {3, 4}}, paths);
  CHECK((paths.copy_of(text) + "/").find("/../") == std::string::npos);
  cli::container::FakeContainer container;
  container.mounts = cli::container::parse_mounts(text);
  (void)cli::container::parse_ensemble(text);
  for (const std::string_view line : wire::split_words(text, "\n")) {
    const std::vector<std::string> pair = wire::split(line, '=', 2);
    if (pair.size() < 2) continue;
    if (pair[0].starts_with('/')) {
      container.files[pair[0]] += pair[1] + "\n";
    } else {
      container.environment[pair[0]] = pair[1];
    }
  }
  const auto plan = container.plan();
  if (!plan.ok()) return 0;
  // The next start must know this file as its own.
  const auto& properties = plan->config.properties();
  const std::string written = cli::container::written_text(properties, plan->decisions, properties);
  CHECK(cli::container::unknown_to(written, properties).empty());
  container.mounts.clear();
  CHECK(!cli::container::is_users_file(container, cli::container::kDefaultFile, written));
  return 0;
}
