#include "cmd/broker/testing/intercept/report/software_guess.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "cmd/broker/testing/intercept/report/verdict.h"
#include "wire/api/api_versions.h"

namespace api::report {
namespace {

using SoftwareSource = ConnectionSoftware::Source;

bool names_itself_once(const std::string& name, const std::string& version) {
  return name == "kafka-python" && version.starts_with("2.");
}

// KIP-511 came with Kafka 2.4.
bool refuses_software_names(const cluster::config::Release* emulated) {
  return emulated != nullptr && is_before(*emulated, "2.4");
}

bool has_sent_api_versions(const Client& client) {
  return std::ranges::any_of(client.requests, [](const auto& entry) {
    return entry.first.api == wire::ApiKey::kApiVersions;
  });
}

// Whether the row may hold only further connections of a client that another broker knows by name.
bool may_have_owner(const Report& report, const ClientKey& key, const Client& client) {
  const auto* const emulated = report.release_of(key);
  return key.software_name.empty() && !client.ids.all().empty() &&
         (!has_sent_api_versions(client) || refuses_software_names(emulated)) &&
         judge_client(client, emulated).verdict != Verdict::kRefused;
}

bool has_ids_of(const Client& owner, const Client& other) {
  return owner.ids.all().size() == IdSample::kSizeMax ||
         std::ranges::includes(owner.ids.all(), other.ids.all());
}

// The row that takes the connections of `unnamed`: that of `key` itself, unless just one other fits.
ClientKey find_owner(const Report& merged, const ClientKey& key, const Client& unnamed) {
  // The bootstrap connection of a client with a fixed api_version looks like any other.
  if (!has_worked(unnamed) && merged.clients().contains(key)) return key;
  const bool has_fallen_back = has_sent_api_versions(unnamed);
  std::vector<ClientKey> idle;
  std::vector<ClientKey> busy;
  for (const auto& [named, client] : merged.clients()) {
    if (named.software_name.empty() || named.id_pattern != key.id_pattern ||
        named.other_release != key.other_release || !has_ids_of(client, unnamed)) {
      continue;
    }
    const bool is_named_once = names_itself_once(named.software_name, named.software_version);
    if (has_fallen_back && is_named_once) continue;
    if (!has_worked(client)) {
      idle.push_back(named);
    } else if (has_fallen_back || is_named_once) {
      busy.push_back(named);
    }
  }
  const std::vector<ClientKey>& owners = idle.empty() ? busy : idle;
  return owners.size() == 1 ? owners.front() : key;
}

}  // namespace

void SoftwareGuesser::NamedClient::note(RequestKind request) {
  if (request.api == wire::ApiKey::kMetadata) metadata_version = request.version;
  has_worked |= is_work(request.api);
}

bool SoftwareGuesser::NamedClient::contradicts(const Request& request) const {
  if (request.kind.api == wire::ApiKey::kApiVersions)
    return !falls_back || names_itself_once(name, version);
  // kafka-python up to 2.0 bootstraps with Metadata v0 or v1, whatever the broker offers.
  if (request.kind.api == wire::ApiKey::kMetadata && request.kind.version <= 1)
    return metadata_version > 1;
  return request.is_refused;
}

bool SoftwareGuesser::NamedClient::owns_new_connection(RequestKind first) const {
  if (first.api == wire::ApiKey::kApiVersions || !has_worked) return true;
  return names_itself_once(name, version) && !has_rival;
}

void SoftwareGuesser::note_named(const Request& request, const ConnectionSoftware& connection) {
  const auto known = by_client_id_.find(request.client_id);
  const bool is_known = known != by_client_id_.end() && known->second.name == connection.name &&
                        known->second.version == connection.version;
  if (request.kind.api != wire::ApiKey::kApiVersions) {
    if (is_known) known->second.note(request.kind);
    return;
  }
  if (is_known && !names_itself_once(connection.name, connection.version)) return;
  if (by_client_id_.size() == kClientIdsMax) clear();
  by_client_id_[request.client_id] = {
      .name = connection.name,
      .version = connection.version,
      .falls_back = refuses_software_names(emulated_) ||
                    request.kind.version > wire::ApiVersionsRequest::kMaxVersion};
}

bool SoftwareGuesser::update(const Request& request, ConnectionSoftware& connection) {
  if (connection.source == SoftwareSource::kUnknown) return false;
  if (connection.source == SoftwareSource::kNamed) {
    note_named(request, connection);
    return false;
  }
  const bool was_guessed = connection.source == SoftwareSource::kGuessed;
  if (const auto known = by_client_id_.find(request.client_id); known != by_client_id_.end()) {
    NamedClient& client = known->second;
    if (client.contradicts(request)) {
      client.has_rival = true;
    } else if (was_guessed || client.owns_new_connection(request.kind)) {
      client.note(request.kind);
      if (!was_guessed) connection = {SoftwareSource::kGuessed, client.name, client.version};
      return !was_guessed;
    }
  }
  connection = {.source = SoftwareSource::kUnknown};
  return was_guessed;
}

Report merge_reports(std::span<const Report> parts) {
  Report merged;
  std::vector<std::pair<const ClientKey*, const Client*>> unnamed;
  for (const Report& part : parts) {
    merged.merge_brokers(part);
    for (const auto& [key, client] : part.clients()) {
      if (parts.size() > 1 && may_have_owner(part, key, client)) {
        unnamed.emplace_back(&key, &client);
      } else {
        merged.merge(key, client);
      }
    }
  }
  // All owners are chosen before the first gets its connections, so the brokers' order does not matter.
  std::vector<ClientKey> owners;
  owners.reserve(unnamed.size());
  for (const auto& [key, client] : unnamed) owners.push_back(find_owner(merged, *key, *client));
  for (size_t i = 0; i < unnamed.size(); ++i) merged.merge(owners[i], *unnamed[i].second);
  return merged;
}

}  // namespace api::report
