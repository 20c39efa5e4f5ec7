// What kcat is configured with beside its options: files, the environment, -X.
#include <algorithm>
#include <cstdio>
#include <cstdlib>

#include <fmt/core.h>

#include "cmd/cli/records/record_properties.h"
#include "cmd/cli/surface.h"
#include "cmd/cli/terminal/warnings.h"
#include "cmd/platform/os/text_file.h"
#include "cmd/shims/kcat/kcat.h"
#include "cmd/shims/kcat/kcat_avro.h"
#include "cmd/shims/tool.h"
#include "wire/base/text.h"

namespace cli::shims {
namespace {

using cluster::config::Properties;

// What would make other records, or others see them.
constexpr std::string_view kRefusedByKcat[] = {"transactional.id", "plugin.library.paths"};

void replace_escape(std::string& line, char escaped) {
  const std::string from = {'\\', escaped};
  for (size_t at = line.find(from); at != std::string::npos; at = line.find(from, at)) {
    line.erase(at, 1);
  }
}

// A later source overrides an earlier one, by whichever name it has for a property.
void add_kcat_source(const Properties& source, Properties& configs) {
  constexpr std::string_view kOfTopics = "topic.";
  Properties named;
  for (const auto& [name, value] : source) {
    const std::string_view plain = wire::trim(name);
    named.insert_or_assign(
        std::string(plain.substr(plain.starts_with(kOfTopics) ? kOfTopics.size() : 0)), value);
  }
  client::overlay_properties(configs, named);
}

wire::Status add_kcat_file(const std::string& path, Properties& configs) {
  const auto text = os::read_value(path);
  if (!text.ok()) return text.error();
  const auto read = parse_kcat_file(path, *text);
  if (!read.ok()) return read.error();
  add_kcat_source(*read, configs);
  return {};
}

std::string variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

// The files that are read if no -F names one: the first that is there.
wire::Status add_default_files(Properties& configs) {
  for (const char* name : {"KCAT_CONFIG", "KAFKACAT_CONFIG"}) {
    if (const std::string path = variable(name); !path.empty()) return add_kcat_file(path, configs);
  }
  const std::string home = variable("HOME");
  for (const char* name : {"/.config/kcat.conf", "/.config/kafkacat.conf"}) {
    if (!home.empty() && os::read_bytes(home + name).ok())
      return add_kcat_file(home + name, configs);
  }
  return {};
}

wire::Status check_kcat_configs(const Properties& configs, const KcatOptions& options) {
  for (const std::string_view name : kRefusedByKcat) {
    if (const auto found = configs.find(name); found != configs.end() && !found->second.empty())
      return client::wrong(fmt::format("{} is not part of this tool; kcat itself has it", name));
  }
  if (options.quiet()) return {};
  client::PropertyNames read;
  if (options.mode == 'P') read = kProducerProperties;
  if (options.mode == 'C' || options.mode == 'G') read = kConsumerProperties;
  Properties of_kafka = configs;
  of_kafka.erase(kKcatRegistryUrl);
  for (const std::string& sentence : client::unread_properties(of_kafka, read))
    std::fprintf(stderr, "%% WARN: %s\n", sentence.c_str());
  if (!options.brokers.empty()) warn_of_other_bootstrap(configs, options.brokers);
  return {};
}

}  // namespace

wire::Result<Properties> parse_kcat_file(const std::string& path, const std::string& text) {
  Properties configs;
  int number = 0;
  for (const std::string& raw : os::split_lines(text)) {
    ++number;
    std::string line(wire::trim(raw));
    if (line.empty() || line.front() == '#') continue;
    replace_escape(line, ':');
    replace_escape(line, '=');
    const size_t equals = line.find('=');
    if (equals == std::string::npos || equals == 0) {
      return client::wrong(fmt::format("{}:{}: expected property=value", path, number));
    }
    configs.insert_or_assign(line.substr(0, equals), line.substr(equals + 1));
  }
  return configs;
}

wire::Result<Properties> kcat_configs(const KcatOptions& options) {
  Properties configs;
  if (std::none_of(options.configs.begin(), options.configs.end(),
                   [](const KcatOptions::Config& config) { return config.is_file; })) {
    if (auto added = add_default_files(configs); !added.ok()) return added.error();
  }
  for (const KcatOptions::Config& config : options.configs) {
    if (config.is_file) {
      if (config.text == "-" || config.text == "none") continue;
      if (auto added = add_kcat_file(config.text, configs); !added.ok()) return added.error();
      continue;
    }
    if (config.text.find('=') == std::string::npos) {
      return client::wrong("Expected -X property=value, not " + config.text);
    }
    add_kcat_source(parse_pairs({config.text}), configs);
  }
  if (auto checked = check_kcat_configs(configs, options); !checked.ok()) return checked.error();
  if (!options.brokers.empty()) configs.insert_or_assign("bootstrap.servers", options.brokers);
  return configs;
}

}  // namespace cli::shims
