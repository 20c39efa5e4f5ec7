#include "cmd/client/admin/scram.h"

#include <openssl/rand.h>

#include "cmd/client/response_error.h"
#include "wire/api/alter_user_scram_credentials.h"
#include "wire/api/describe_user_scram_credentials.h"

namespace client {
namespace {

constexpr size_t kSaltBytes = 32;

wire::Status add_upsert(const ScramUpsert& upsert,
                        wire::AlterUserScramCredentialsRequest& request) {
  std::string salt(kSaltBytes, '\0');
  if (RAND_bytes(reinterpret_cast<unsigned char*>(salt.data()), static_cast<int>(salt.size())) != 1)
    return wire::Error{wire::ErrorCode::kUnknownServerError, "the password cannot be salted"};
  auto& upsertion = request.upsertions.emplace_back();
  upsertion.name = upsert.user;
  upsertion.mechanism = static_cast<int8_t>(upsert.mechanism);
  upsertion.iterations = upsert.iterations;
  upsertion.salted_password = wire::Bytes::adopt(cluster::security::scram_salted_password(
      upsert.mechanism, upsert.password, salt, upsert.iterations));
  upsertion.salt = wire::Bytes::adopt(std::move(salt));
  return {};
}

}  // namespace

wire::Status alter_credentials(Client& client, const std::vector<ScramUpsert>& upserts,
                               const std::vector<ScramDeletion>& deletions) {
  wire::AlterUserScramCredentialsRequest request;
  for (const ScramUpsert& upsert : upserts) {
    if (auto added = add_upsert(upsert, request); !added.ok()) return added;
  }
  for (const ScramDeletion& deletion : deletions) {
    auto& deleted = request.deletions.emplace_back();
    deleted.name = deletion.user;
    deleted.mechanism = static_cast<int8_t>(deletion.mechanism);
  }
  auto response = client.call_controller<wire::AlterUserScramCredentialsResponse>(
      request, [](const auto& each) { return first_error_code(each.results); });
  if (!response.ok()) return response.error();
  for (const auto& result : response->results) {
    if (result.error_code != wire::ErrorCode::kNone) return error_in(result);
  }
  return {};
}

wire::Result<std::vector<ScramUser>> describe_credentials(Client& client,
                                                          const std::vector<std::string>& users) {
  wire::DescribeUserScramCredentialsRequest request;
  if (users.empty()) request.users = std::nullopt;
  for (const std::string& user : users) request.users->emplace_back().name = user;
  auto response = checked(client.call<wire::DescribeUserScramCredentialsResponse>(request));
  if (!response.ok()) return response.error();
  std::vector<ScramUser> found;
  for (const auto& result : response->results) {
    // That a user has none is no news.
    if (result.error_code == wire::ErrorCode::kResourceNotFound) continue;
    if (result.error_code != wire::ErrorCode::kNone) return error_in(result);
    ScramUser& user = found.emplace_back();
    user.name = result.user;
    for (const auto& info : result.credential_infos) {
      const auto mechanism = static_cast<ScramMechanism>(info.mechanism);
      if (mechanism != ScramMechanism::kSha256 && mechanism != ScramMechanism::kSha512) continue;
      user.credentials.push_back({mechanism, info.iterations});
    }
  }
  return found;
}

wire::Result<std::vector<ScramMechanism>> mechanisms_of(Client& client, const std::string& user) {
  const auto users = describe_credentials(client, {user});
  if (!users.ok()) return users.error();
  std::vector<ScramMechanism> mechanisms;
  for (const ScramUser& found : *users) {
    for (const ScramCredential& credential : found.credentials)
      mechanisms.push_back(credential.mechanism);
  }
  return mechanisms;
}

// Here and below, each mechanism has a request of its own: a broker refuses one that names a user twice.
wire::Status change_password(Client& client, ScramUpsert upsert,
                             const std::vector<ScramMechanism>& others) {
  if (auto altered = alter_credentials(client, {upsert}, {}); !altered.ok()) return altered;
  const ScramMechanism first = upsert.mechanism;
  for (const ScramMechanism mechanism : others) {
    if (mechanism == first) continue;
    upsert.mechanism = mechanism;
    if (auto altered = alter_credentials(client, {upsert}, {}); !altered.ok()) return altered;
  }
  return {};
}

wire::Status delete_credentials(Client& client, const std::string& user,
                                const std::vector<ScramMechanism>& mechanisms) {
  for (const ScramMechanism mechanism : mechanisms) {
    if (auto altered = alter_credentials(client, {}, {{user, mechanism}}); !altered.ok())
      return altered;
  }
  return {};
}

}  // namespace client
