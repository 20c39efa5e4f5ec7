// One kind of quota as the cluster has it: what is allowed to which users and client ids.
//
// Of all that fit a client the most specific one counts (KIP-55): an entry for its user before one
// for its client id, a name before the default.
#pragma once

#include <array>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "cluster/coordinator/string_map.h"
#include "cluster/metadata/security.h"

namespace cluster::quota {

// Whom a quota is about: the user of a connection, and the client id of a request.
struct QuotaClient {
  std::string user;
  std::string client_id;
};

struct QuotaLimit {
  double value;
  // The same for all who use it up together: every client of that user, of that client id, or of both.
  std::string shared_by;
};

class QuotaLimits {
 public:
  // `key`: producer_byte_rate and the like; a literal.
  explicit QuotaLimits(const char* key) : key_(key) {}

  // Replaces the quotas of `entity`.
  void set(const metadata::QuotaEntity& entity, const metadata::QuotaValues& values);

  bool empty() const { return values_.empty(); }
  std::optional<QuotaLimit> find(const QuotaClient& client) const;

 private:
  static constexpr size_t kLevels = 8;

  const char* key_;
  coordinator::StringMap<double> values_;
  std::array<size_t, kLevels> count_of_level_{};
};

// connection_creation_rate, of addresses.
class AddressLimits {
 public:
  // Replaces the quotas of `entity`.
  void set(const metadata::QuotaEntity& entity, const metadata::QuotaValues& values);

  // `address`: as the system writes it.
  std::optional<double> find(const std::string& address) const;

 private:
  // An address has several spellings.  The last in their order counts.
  coordinator::StringMap<std::map<std::string, double>> values_;
  std::optional<double> default_;
};

}  // namespace cluster::quota
