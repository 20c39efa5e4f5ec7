// Any bytes as a broker's evidence, and as produced records: the observations that decode are written
// and read back, and no finding passes on a terminal's escape.
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "cmd/broker/testing/intercept/findings/evidence.h"
#include "wire/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const wire::Bytes bytes = wire::Bytes::unowned({data, size});
  api::findings::fingerprints_of(bytes);

  const auto decoded = api::findings::decode_observations(bytes);
  if (!decoded.ok()) return 0;
  for (const api::findings::Observation& observation : decoded->observations) {
    const wire::Bytes encoded = encode_observation(observation);
    const auto again = api::findings::decode_observations(encoded);
    CHECK(again.ok());
    CHECK(again->size == encoded.size());
  }
  api::findings::Evidence evidence;
  evidence.add_log(bytes);
  const auto findings = std::move(evidence).judge(api::findings::Evidence::Scope::kEndedBrokers);
  for (const api::report::Finding& finding : findings.all)
    CHECK(finding.text().find('\x1b') == std::string::npos);
  return 0;
}
