// What is known of the requests of one shard since the process began: how many, of which versions,
// how long they took, which errors their responses had.
//
// Plain numbers, written by the shard's connections and read by it when metrics are asked for: a
// request costs a few additions, no lock, no allocation, no clock (only an error that an API had
// never before allocates its counter).
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "cmd/broker/api/response_errors.h"
#include "wire/api_key.h"
#include "wire/base/latency_histogram.h"
#include "wire/error_code.h"

namespace api {

class RequestMetrics {
 public:
  static constexpr int16_t kVersionsMax = 32;

  struct Api {
    wire::ApiKey key{};
    std::array<uint64_t, kVersionsMax> of_version{};
    uint64_t request_bytes = 0;
    uint64_t response_bytes = 0;
    // From the read that brought the request's last byte to the write that took the response's.
    wire::LatencyHistogram total;
    std::map<wire::ErrorCode, uint64_t> errors;  // NONE is not among them
  };

  RequestMetrics();

  // Numbers that are no API, or no version, are not counted: such a request is refused elsewhere.
  void received(int16_t key, int16_t version, size_t bytes);
  // `bytes`: with its size prefix; 0: the client expects none.
  void responded(int16_t key, uint64_t micros, size_t bytes);
  void failed(int16_t key, const ErrorCounts& errors);

  // One for each API of the protocol, by ascending key.
  std::span<const Api> apis() const { return apis_; }

 private:
  Api* find(int16_t key);

  std::vector<Api> apis_;
  std::vector<int16_t> index_of_key_;  // -1: no such API
};

}  // namespace api
