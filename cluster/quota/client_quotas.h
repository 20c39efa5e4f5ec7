// How much clients have sent, read and asked for lately, and whether that is within their quotas.
//
// Counts what one node serves, as Apache does: a quota is of each broker.  Lives on the broker's
// shard.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <list>
#include <optional>
#include <string>

#include "cluster/coordinator/string_map.h"
#include "cluster/metadata/security.h"
#include "cluster/quota/quota_limits.h"
#include "cluster/quota/sampled_rate.h"
#include "cluster/quota/token_bucket.h"
#include "wire/base/clock.h"
#include "wire/base/types.h"

namespace cluster::quota {

// What those who share a quota have used of it.  Remembers so many of them: then who was not heard
// of for longest starts anew.
template <typename Meter>
class Usage {
 public:
  Usage(const Windows& windows, size_t remembered_max)
      : windows_(windows), remembered_max_(remembered_max) {}

  Meter& of(const std::string& sharers);
  size_t size() const { return meters_.size(); }

 private:
  struct Entry {
    std::string sharers;
    Meter meter;
  };

  Windows windows_;
  size_t remembered_max_;
  std::list<Entry> meters_;  // the last that was asked for first
  coordinator::StringMap<typename std::list<Entry>::iterator> by_sharers_;
};

class ClientQuotas {
 public:
  // Rates that are held against a quota, in its unit.
  enum class Rate : uint8_t {
    kProducedBytes,  // producer_byte_rate
    kFetchedBytes,   // consumer_byte_rate
    kRequestTime,    // request_percentage: hundredths of one thread's time
  };
  // Changes of partitions beyond controller_mutation_rate: refused, or let through to be paid off
  // later.
  enum class Beyond : uint8_t { kRefused, kAllowed };

  struct Options {
    Windows clients;                // quota.window.*
    Windows controller = {};        // controller.quota.window.*
    size_t remembered_max = 20000;  // odradek.quota.max.clients
  };
  // REQUIRES: clock outlives this.
  ClientQuotas(const Options& options, const wire::Clock& clock);

  void update(const metadata::ClientQuotasImage& quotas);
  // Whether anybody has a quota: else there is nothing to count.
  bool any() const { return any_; }

  // Counts, and says for how long the client must be silent to be back within its quota.
  wire::DurationMs count(Rate rate, const QuotaClient& client, double amount);
  // What was counted just now did not happen.
  void take_back(Rate rate, const QuotaClient& client, double amount);
  // More than this at once is beyond the quota, whatever there was before.
  double most_at_once(Rate rate, const QuotaClient& client) const;

  // The same of changes to topics: one for each partition that is made or deleted.
  wire::DurationMs change_partitions(const QuotaClient& client, int32_t partitions, Beyond beyond);

  // A new connection from an address (KIP-612): how long it is to be kept and then closed; 0: it is
  // welcome.
  wire::DurationMs connect(const std::string& address);

 private:
  static constexpr size_t kRates = 3;

  void set(const metadata::QuotaEntity& entity, const metadata::QuotaValues& values);

  Options options_;
  const wire::Clock& clock_;
  metadata::ClientQuotasImage image_;  // of the last update()
  bool any_ = false;
  std::array<QuotaLimits, kRates> rate_limits_{QuotaLimits("producer_byte_rate"),
                                               QuotaLimits("consumer_byte_rate"),
                                               QuotaLimits("request_percentage")};
  std::array<Usage<SampledRate>, kRates> rates_;
  QuotaLimits change_limits_{"controller_mutation_rate"};
  Usage<TokenBucket> changes_;
  AddressLimits connection_limits_;
  Usage<SampledRate> connections_;
};

}  // namespace cluster::quota
