#include "cluster/config/sources/config_providers.h"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include <fmt/core.h>
#include <re2/re2.h>

#include "cluster/config/config_def.h"
#include "cluster/config/config_text.h"
#include "cluster/config/sources/java_options.h"

namespace cluster::config {
namespace {

using wire::Result;
using wire::Status;

constexpr std::string_view kProviders = "config.providers";
constexpr std::string_view kPackage = "org.apache.kafka.common.config.provider.";
constexpr std::string_view kAutomatic = "org.apache.kafka.automatic.config.providers";

// ${provider:path:key}
struct Variable {
  std::string_view text;  // all of it
  std::string_view provider;
  std::string_view path;  // may be empty
  std::string_view key;
};

// The first variable of `text`; nothing if there is none.
std::optional<Variable> find_variable(std::string_view text) {
  for (size_t begin = text.find("${"); begin != std::string_view::npos;
       begin = text.find("${", begin + 1)) {
    const size_t end = text.find('}', begin);
    if (end == std::string_view::npos) return std::nullopt;
    const std::string_view inside = text.substr(begin + 2, end - begin - 2);
    const size_t colon = inside.find(':');
    if (colon == std::string_view::npos) continue;
    Variable variable{
        text.substr(begin, end + 1 - begin), inside.substr(0, colon), {}, inside.substr(colon + 1)};
    if (const size_t second = variable.key.find(':'); second != std::string_view::npos) {
      variable.path = variable.key.substr(0, second);
      variable.key.remove_prefix(second + 1);
    }
    return variable;
  }
  return std::nullopt;
}

// A value, or why there is none.
struct Lookup {
  std::optional<std::string> value;
  std::string reason;
};

class ConfigProvider {
 public:
  virtual ~ConfigProvider() = default;
  virtual Result<Lookup> get(std::string_view path, std::string_view key) = 0;
};

class EnvVarProvider final : public ConfigProvider {
 public:
  EnvVarProvider(const Environment& environment, const std::string& allowed)
      : environment_(environment), allowed_(allowed, re2::RE2::Quiet) {}
  const re2::RE2& allowed() const { return allowed_; }

  Result<Lookup> get(std::string_view path, std::string_view key) override {
    if (!path.empty()) {
      return invalid_config(
          fmt::format("Path is not supported for EnvVarConfigProvider, invalid value '{}'", path));
    }
    const std::string name(key);
    if (!re2::RE2::FullMatch(name, allowed_)) {
      return Lookup{std::nullopt, fmt::format("allowlist.pattern does not match {}", key)};
    }
    const auto found = environment_.find(name);
    if (found == environment_.end()) {
      return Lookup{std::nullopt, fmt::format("the environment has no {}", key)};
    }
    return Lookup{found->second, {}};
  }

 private:
  const Environment& environment_;
  re2::RE2 allowed_;
};

std::filesystem::path normal(std::string_view path) {
  std::filesystem::path normal = std::filesystem::path(path).lexically_normal();
  return normal.has_filename() ? normal : normal.parent_path();
}

// The folders of `allowed.paths`.
class AllowedPaths {
 public:
  static Result<AllowedPaths> parse(const std::string& text, const ProviderInputs& inputs) {
    AllowedPaths allowed;
    for (const std::string& path : split_list(text)) {
      if (path.empty()) continue;
      const std::filesystem::path folder = normal(path);
      if (!folder.is_absolute()) {
        return invalid_config(fmt::format("Path {} is not absolute", folder.string()));
      }
      if (inputs.kind_of(folder.string()) == PathKind::kMissing) {
        return invalid_config(fmt::format("Path {} does not exist", folder.string()));
      }
      allowed.folders_.push_back(folder);
    }
    return allowed;
  }

  bool contain(std::string_view path) const {
    if (folders_.empty()) return true;
    const std::filesystem::path wanted = normal(path);
    return std::any_of(folders_.begin(), folders_.end(), [&](const std::filesystem::path& folder) {
      return std::mismatch(folder.begin(), folder.end(), wanted.begin(), wanted.end()).first ==
             folder.end();
    });
  }

 private:
  std::vector<std::filesystem::path> folders_;
};

// What FileConfigProvider and DirectoryConfigProvider have in common.
class PathProvider : public ConfigProvider {
 public:
  PathProvider(const ProviderInputs& inputs, AllowedPaths allowed)
      : inputs_(inputs), allowed_(std::move(allowed)) {}

  Result<Lookup> get(std::string_view path, std::string_view key) final {
    if (path.empty()) return Lookup{std::nullopt, "it names no path"};
    if (!allowed_.contain(path)) {
      return Lookup{std::nullopt, fmt::format("allowed.paths does not have {}", path)};
    }
    return read(std::string(path), std::string(key));
  }

 protected:
  virtual Result<Lookup> read(const std::string& path, const std::string& key) = 0;
  const ProviderInputs& inputs() const { return inputs_; }

 private:
  const ProviderInputs& inputs_;
  AllowedPaths allowed_;
};

class FileProvider final : public PathProvider {
 public:
  using PathProvider::PathProvider;

 private:
  Result<Lookup> read(const std::string& path, const std::string& key) override {
    auto known = files_.find(path);
    if (known == files_.end()) {
      const auto text = inputs().read_file(path);
      if (!text.ok() || inputs().kind_of(path) == PathKind::kDirectory) {
        return invalid_config(fmt::format("Could not read properties from file {}", path));
      }
      auto properties = parse_properties(*text);
      if (!properties.ok()) {
        return invalid_config(fmt::format("{}: {}", path, properties.error().detail));
      }
      known = files_.emplace(path, *std::move(properties)).first;
    }
    const auto found = known->second.find(key);
    if (found != known->second.end()) return Lookup{found->second, {}};
    return Lookup{std::nullopt, fmt::format("{} has no {}", path, key)};
  }

  std::map<std::string, Properties> files_;
};

class DirectoryProvider final : public PathProvider {
 public:
  using PathProvider::PathProvider;

 private:
  Result<Lookup> read(const std::string& path, const std::string& key) override {
    if (inputs().kind_of(path) != PathKind::kDirectory) {
      return Lookup{std::nullopt, fmt::format("{} is not a directory", path)};
    }
    const std::string file = path + "/" + key;
    // Only the files of the directory itself are keys.
    if (key.find('/') != std::string::npos || inputs().kind_of(file) != PathKind::kFile) {
      return Lookup{std::nullopt, fmt::format("{} has no file {}", path, key)};
    }
    auto text = inputs().read_file(file);
    if (!text.ok()) {
      return invalid_config(fmt::format("Could not read file {} for property {}", file, key));
    }
    return Lookup{*std::move(text), {}};
  }
};

// The parts of a list that nobody has checked yet.
std::vector<std::string> names_in(std::string_view list) {
  std::vector<std::string> names;
  for (std::string name : split_list(list)) {
    std::erase_if(name, [](unsigned char c) { return std::isspace(c) != 0; });
    if (!name.empty()) names.push_back(std::move(name));
  }
  return names;
}

using Providers = std::map<std::string, std::unique_ptr<ConfigProvider>, std::less<>>;

std::string text_or_empty(const Properties& properties, const std::string& name) {
  const auto found = properties.find(name);
  return found == properties.end() ? std::string() : found->second;
}

Result<std::unique_ptr<ConfigProvider>> make_provider(const Properties& properties,
                                                      const std::string& name,
                                                      const std::string& class_name,
                                                      const ProviderInputs& inputs) {
  const std::string prefix = fmt::format("{}.{}.", kProviders, name);
  const std::string_view kind =
      std::string_view(class_name).substr(class_name.starts_with(kPackage) ? kPackage.size() : 0);
  if (!class_name.starts_with(kPackage) ||
      (kind != "EnvVarConfigProvider" && kind != "FileConfigProvider" &&
       kind != "DirectoryConfigProvider")) {
    return invalid_config(fmt::format(
        "Invalid value {} for configuration {}class: Could not load config provider class or one "
        "of its dependencies (this broker has EnvVarConfigProvider, FileConfigProvider and "
        "DirectoryConfigProvider of {})",
        class_name, prefix, kPackage.substr(0, kPackage.size() - 1)));
  }
  if (kind == "EnvVarConfigProvider") {
    const std::string parameter = prefix + "param.allowlist.pattern";
    const std::string pattern =
        properties.contains(parameter) ? text_or_empty(properties, parameter) : ".*";
    auto provider = std::make_unique<EnvVarProvider>(inputs.environment, pattern);
    if (!provider->allowed().ok()) {
      return invalid_config(
          fmt::format("{}={}: {}", parameter, pattern, provider->allowed().error()));
    }
    return std::unique_ptr<ConfigProvider>(std::move(provider));
  }
  auto allowed =
      AllowedPaths::parse(text_or_empty(properties, prefix + "param.allowed.paths"), inputs);
  if (!allowed.ok()) return allowed.error();
  if (kind == "FileConfigProvider") {
    return std::unique_ptr<ConfigProvider>(
        std::make_unique<FileProvider>(inputs, *std::move(allowed)));
  }
  return std::unique_ptr<ConfigProvider>(
      std::make_unique<DirectoryProvider>(inputs, *std::move(allowed)));
}

// The classes that may be made; nothing if all may.  In Java a system property.
std::optional<std::vector<std::string>> automatic_providers(const Properties& properties,
                                                            const Environment& environment) {
  if (const auto set = properties.find(kAutomatic); set != properties.end()) {
    return names_in(set->second);
  }
  const Properties system_properties = java_system_properties(environment);
  const auto set = system_properties.find(kAutomatic);
  if (set == system_properties.end()) return std::nullopt;
  return names_in(set->second);
}

Result<Providers> make_providers(const Properties& properties, const ProviderInputs& inputs,
                                 std::vector<std::string>& notes) {
  Providers providers;
  const auto allowed = automatic_providers(properties, inputs.environment);
  for (const std::string& name : names_in(text_or_empty(properties, std::string(kProviders)))) {
    const std::string property = fmt::format("{}.{}.class", kProviders, name);
    const auto class_name = properties.find(property);
    if (class_name == properties.end()) {
      notes.push_back(fmt::format("{} names {}, and {} is not set", kProviders, name, property));
      continue;
    }
    if (allowed &&
        std::find(allowed->begin(), allowed->end(), class_name->second) == allowed->end()) {
      return invalid_config(
          fmt::format("{} is not allowed. Update System property '{}' to allow {}",
                      class_name->second, kAutomatic, class_name->second));
    }
    auto provider = make_provider(properties, name, class_name->second, inputs);
    if (!provider.ok()) return provider.error();
    providers[name] = *std::move(provider);
  }
  return providers;
}

Result<std::string> replace_in(std::string_view property, std::string_view value,
                               const Providers& providers, std::vector<std::string>& notes) {
  std::string replaced;
  while (const std::optional<Variable> variable = find_variable(value)) {
    const size_t begin = static_cast<size_t>(variable->text.data() - value.data());
    replaced += value.substr(0, begin);
    value.remove_prefix(begin + variable->text.size());
    Lookup lookup{std::nullopt,
                  fmt::format("{} names no provider {}", kProviders, variable->provider)};
    if (const auto provider = providers.find(variable->provider); provider != providers.end()) {
      auto found = provider->second->get(variable->path, variable->key);
      if (!found.ok()) {
        return invalid_config(fmt::format("{}: {}", property, found.error().detail));
      }
      lookup = *std::move(found);
    }
    if (!lookup.value) {
      notes.push_back(
          fmt::format("{} keeps {} as it is: {}", property, variable->text, lookup.reason));
    }
    replaced += lookup.value ? *lookup.value : std::string(variable->text);
  }
  replaced += value;
  return replaced;
}

}  // namespace

Status replace_variables(Properties& properties, const ProviderInputs& inputs,
                         std::vector<std::string>& notes) {
  const auto providers = make_providers(properties, inputs, notes);
  if (!providers.ok()) return providers.error();
  for (auto& [property, value] : properties) {
    auto replaced = replace_in(property, value, *providers, notes);
    if (!replaced.ok()) return replaced.error();
    value = *std::move(replaced);
  }
  return {};
}

}  // namespace cluster::config
