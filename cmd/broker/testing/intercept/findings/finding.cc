#include "cmd/broker/testing/intercept/findings/finding.h"

#include <array>
#include <cstddef>

#include <fmt/core.h>

#include "wire/base/utf8.h"

namespace api::report {
namespace {

struct KindOfFinding {
  std::string_view name;
  std::string_view remedy;
};

// By Finding::Kind.
constexpr std::array<KindOfFinding, 7> kKindsOfFinding = {{
    {"not_sent_again", "Turn on retries, and check the result of each send before you go on."},
    {"written_twice",
     "Turn on enable.idempotence and leave retries to the client, or let the consumers drop "
     "duplicates."},
    {"started_at_end",
     "Set auto.offset.reset=earliest, or produce only after the consumer has its position."},
    {"commit_beyond_fetched",
     "Commit the offset of the last processed record plus 1, and no more."},
    {"commit_too_low", "Commit the offset of the last processed record plus 1."},
    {"open_transaction", "Commit or abort the transaction before the producer ends."},
    {"member_not_left", "Close the consumer before its process ends."},
}};

std::string describe_offsets(const Finding& finding) {
  if (finding.first_offset == finding.last_offset)
    return fmt::format("offset {}", finding.first_offset);
  return fmt::format("offsets {} to {}", finding.first_offset, finding.last_offset);
}

// "offsets 3 to 5 of orders-0"
std::string describe_place(const Finding& finding, Finding::Quote quote) {
  std::string partition = quote(fmt::format("{}-{}", finding.topic, finding.partition));
  if (finding.first_offset < 0) return partition;
  return fmt::format("{} of {}", describe_offsets(finding), partition);
}

}  // namespace

std::string_view Finding::kind_name() const {
  return kKindsOfFinding[static_cast<size_t>(kind)].name;
}

std::string_view Finding::remedy() const {
  // This consumer had its position before the records came.
  if (kind == Kind::kStartedAtEnd && !doubt.empty())
    return "Set auto.offset.reset=earliest, or commit the first position before records come.";
  return kKindsOfFinding[static_cast<size_t>(kind)].remedy;
}

std::string Finding::description(Quote quote) const {
  const std::string client =
      client_id.empty() ? "A client without an id" : "Client " + quote(client_id);
  const std::string group = quote(group_id);
  const std::string place = describe_place(*this, quote);
  const std::string records =
      fmt::format("{} record{}", record_count, record_count == 1 ? "" : "s");
  const std::string_view them = record_count == 1 ? "it" : "them";
  switch (kind) {
    case Kind::kNotSentAgain: {
      const std::string refusal =
          fmt::format("{} got {} for {} at {}", client, error, records, place);
      if (!is_certain_loss)
        return fmt::format("{}, and has not sent {} again; {}.", refusal, them, doubt);
      const std::string sequel =
          transactional_id.empty() ? "went on" : "committed transaction " + quote(transactional_id);
      return fmt::format("{}, and {} without sending {} again.", refusal, sequel, them);
    }
    case Kind::kWrittenTwice:
      return fmt::format("{} got {} in place of the acknowledgement of {}, and wrote {} twice.",
                         client, error, place, records);
    case Kind::kStartedAtEnd:
      if (!doubt.empty()) {
        return fmt::format(
            "{} of group {} had no committed offset because its commit had failed, started at the "
            "end, and may have skipped {}; {}.",
            client, group, place, doubt);
      }
      return fmt::format(
          "{} of group {} had no committed offset, started at the end, and skipped {}, which this "
          "run had written.",
          client, group, place);
    case Kind::kCommitBeyondFetched:
      return fmt::format("{} of group {} committed offset {}, but never fetched {}.", client, group,
                         last_offset + 1, place);
    case Kind::kCommitTooLow:
      return fmt::format(
          "{} of group {} last committed {}, the offset of the last record that it had fetched, so "
          "the group will read that record again.",
          client, group, place);
    case Kind::kOpenTransaction:
      if (!group_id.empty()) {
        return fmt::format("{} left transaction {} open, which holds back group {} at {}.", client,
                           quote(transactional_id), group, place);
      }
      return fmt::format("{} left transaction {} open at {}, where read_committed consumers wait.",
                         client, quote(transactional_id), place);
    case Kind::kMemberNotLeft:
      break;
  }
  return fmt::format(
      "{} disconnected without leaving group {}, so its partitions wait for the session timeout.",
      client, group);
}

std::string Finding::text() const {
  return fmt::format("{} {}", description(wire::escape_controls), remedy());
}

}  // namespace api::report
