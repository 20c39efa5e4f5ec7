// Property files with variables, whose providers read the file itself.
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "cluster/config/sources/config_providers.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace cluster::config;
  const std::string text(reinterpret_cast<const char*>(data), size);
  auto properties = parse_properties(text);
  if (!properties.ok()) return 0;
  const std::string package = "org.apache.kafka.common.config.provider.";
  properties->insert({{"config.providers", "e,f,d"},
                      {"config.providers.e.class", package + "EnvVarConfigProvider"},
                      {"config.providers.f.class", package + "FileConfigProvider"},
                      {"config.providers.d.class", package + "DirectoryConfigProvider"}});
  const Environment environment = {{"A", "${e:A}"}};
  std::vector<std::string> notes;
  (void)replace_variables(
      *properties,
      {environment, [&text](const std::string&) { return wire::Result<std::string>(text); },
       [](const std::string& path) {
         return path.ends_with('d') ? PathKind::kDirectory : PathKind::kFile;
       }},
      notes);
  return 0;
}
