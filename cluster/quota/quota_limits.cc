#include "cluster/quota/quota_limits.h"

#include <algorithm>

#include "cluster/quota/quota_address.h"

namespace cluster::quota {
namespace {

enum class Part : uint8_t { kAbsent, kDefault, kNamed };

struct Level {
  Part user;
  Part client_id;

  bool operator==(const Level&) const = default;
};

constexpr std::array<Level, 8> kByPrecedence = {{
    {Part::kNamed, Part::kNamed},
    {Part::kNamed, Part::kDefault},
    {Part::kNamed, Part::kAbsent},
    {Part::kDefault, Part::kNamed},
    {Part::kDefault, Part::kDefault},
    {Part::kDefault, Part::kAbsent},
    {Part::kAbsent, Part::kNamed},
    {Part::kAbsent, Part::kDefault},
}};

// Both may hold any character: the length of the first tells them apart.
std::string joined(std::string_view user, std::string_view client_id) {
  std::string both = std::to_string(user.size()) + ' ';
  return both.append(user).append(client_id);
}

std::string key_of(size_t level, const QuotaClient& client) {
  const Level& parts = kByPrecedence[level];
  return std::to_string(level) + ' ' +
         joined(parts.user == Part::kNamed ? client.user : "",
                parts.client_id == Part::kNamed ? client.client_id : "");
}

std::optional<double> positive_value(const metadata::QuotaValues& values, const char* key) {
  const auto found = values.find(key);
  return found != values.end() && found->second > 0 ? std::optional(found->second) : std::nullopt;
}

}  // namespace

void QuotaLimits::set(const metadata::QuotaEntity& entity, const metadata::QuotaValues& values) {
  Level parts{Part::kAbsent, Part::kAbsent};
  QuotaClient names;
  for (const auto& [type, name] : entity) {
    const Part part = name ? Part::kNamed : Part::kDefault;
    if (type == "user") {
      parts.user = part;
      names.user = name.value_or("");
    } else if (type == "client-id") {
      parts.client_id = part;
      names.client_id = name.value_or("");
    }
  }
  const auto level =
      static_cast<size_t>(std::ranges::find(kByPrecedence, parts) - kByPrecedence.begin());
  if (level == kLevels) return;
  const std::string key = key_of(level, names);
  count_of_level_[level] -= values_.erase(key);
  if (const auto value = positive_value(values, key_)) {
    values_[key] = *value;
    ++count_of_level_[level];
  }
}

std::optional<QuotaLimit> QuotaLimits::find(const QuotaClient& client) const {
  for (size_t i = 0; i < kLevels; ++i) {
    if (count_of_level_[i] == 0) continue;
    const auto found = values_.find(key_of(i, client));
    if (found == values_.end()) continue;
    const Level& parts = kByPrecedence[i];
    return QuotaLimit{
        .value = found->second,
        .shared_by = joined(parts.user == Part::kAbsent ? "" : client.user,
                            parts.client_id == Part::kAbsent ? "" : client.client_id)};
  }
  return std::nullopt;
}

void AddressLimits::set(const metadata::QuotaEntity& entity, const metadata::QuotaValues& values) {
  if (entity.size() != 1 || entity.front().first != "ip") return;
  const auto value = positive_value(values, "connection_creation_rate");
  const std::optional<std::string>& spelling = entity.front().second;
  if (!spelling) {
    default_ = value;
    return;
  }
  const std::string address = quota_address(*spelling).value_or(*spelling);
  auto& by_spelling = values_[address];
  by_spelling.erase(*spelling);
  if (value) by_spelling.emplace(*spelling, *value);
  if (by_spelling.empty()) values_.erase(address);
}

std::optional<double> AddressLimits::find(const std::string& address) const {
  const auto found = values_.find(address);
  return found == values_.end() ? default_ : found->second.rbegin()->second;
}

}  // namespace cluster::quota
