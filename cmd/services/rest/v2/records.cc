// v2: GET /topics/T/partitions/N/records?offset=N, which reads without a consumer instance.
#include <algorithm>

#include "cmd/client/wait.h"
#include "cmd/services/rest/consumers/instances.h"
#include "cmd/services/rest/consumers/record_page.h"
#include "cmd/services/rest/v2/routes.h"
#include "wire/base/number.h"

namespace rest::v2 {
namespace {

constexpr int64_t kUsualReadWaitMs = 1'000;
constexpr int64_t kReadWaitMsMax = 30'000;
constexpr int64_t kPollMs = 250;

Result<> fill_page(Call& call, const client::Positions& start, wire::DurationMs timeout_ms,
                   RecordPage& page, ReadClaim& claim) {
  client::RecordReader reader(
      call.access.client,
      {.partition_fetch_bytes = std::min(call.instances.memory().page_bytes(), 1 << 20),
       .may_reset = false,
       .is_bounded = true});
  reader.assign(start);
  WaitPermit permit(call.wait_slots.of_reads, 0);
  const client::Wait wait(call.access.client.caller(), timeout_ms);
  for (reader.set_max_wait(0);;) {
    const wire::Status polled =
        reader.poll([&page](const client::FetchedRecord& record) { return page.add(record); });
    if (!polled.ok() && polled.error().code == wire::ErrorCode::kOffsetOutOfRange)
      return Problem{Code::kRefusedByKafka, "the partition has no such offset. GET its offsets"};
    if (!polled.ok()) return claim.problem_of(polled.error());
    const wire::DurationMs waited_ms = wait.waited_ms();
    if (page.count() > 0 || !page.left_out().empty() || waited_ms >= timeout_ms ||
        !permit.allows(waited_ms))
      return {};
    claim.release();
    reader.set_max_wait(static_cast<int32_t>(std::min(timeout_ms - waited_ms, kPollMs)));
  }
}

}  // namespace

Result<Body> get_records(Call& call) {
  const std::string* const text = call.request.parameter("offset");
  const auto offset = wire::parse_number<wire::Offset>(text == nullptr ? "" : *text);
  if (!(offset >= 0)) return Problem{Code::kBadRequest, "the query needs offset, 0 or more"};
  const auto timeout_ms = limit_of(call.request, "timeout");
  if (!timeout_ms) return timeout_ms.error();
  const auto bytes_max = limit_of(call.request, "max_bytes");
  if (!bytes_max) return bytes_max.error();
  const Format format =
      format_of_body(call.request.accept) == Format::kJson ? Format::kJson : Format::kBinary;
  if (!accepts_records(call.request.accept, format))
    return Problem{Code::kWrongFormat, "this route has only the formats binary and json"};
  const client::TopicPartition partition{call.arguments[0], call.number(1)};
  const auto found =
      find_partition(call.access.client, partition.topic, partition.partition, Code::kNoSuchTopic);
  if (!found) return found.error();
  const ReadMemory& memory = call.instances.memory();
  ReadClaim claim(memory, call.access.client.caller());
  RecordPage page(format, nullptr, static_cast<size_t>(bytes_max->value_or(INT64_MAX)), memory);
  const auto filled =
      fill_page(call, {{partition, *offset}},
                std::min(timeout_ms->value_or(kUsualReadWaitMs), kReadWaitMsMax), page, claim);
  Result<Body> body = filled ? page.take() : filled.error();
  if (body) body->receipt = claim.receipt_for(*body, [](bool /*is_written*/) {});
  return body;
}

}  // namespace rest::v2
