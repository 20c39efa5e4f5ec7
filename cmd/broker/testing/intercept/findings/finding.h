// A bug of an application that its requests show, such as records that it has lost
// (docs/develop/report.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "wire/base/types.h"

namespace api::report {

struct Finding {
  // The gravest first.
  enum class Kind : uint8_t {
    kNotSentAgain,
    kWrittenTwice,
    kStartedAtEnd,
    kCommitBeyondFetched,
    kCommitTooLow,
    kOpenTransaction,
    kMemberNotLeft,
  };
  // Makes a name that a client has chosen safe for some output.
  using Quote = absl::FunctionRef<std::string(std::string_view)>;

  Kind kind = Kind::kNotSentAgain;
  bool is_certain_loss = false;  // otherwise it is a hint: a correct application can cause it
  // Each is empty, or -1, if it does not apply.
  std::string client_id = {};
  std::string group_id = {};
  std::string transactional_id = {};
  std::string topic = {};
  wire::PartitionIndex partition = -1;
  // Refused records have no offsets.  For them both are the end of the partition at that time.
  wire::Offset first_offset = wire::kNoOffset;
  wire::Offset last_offset = wire::kNoOffset;
  int64_t record_count = -1;
  std::string error = {};       // that the client has got
  std::string_view doubt = {};  // a constant: why records that were not sent again may be no loss

  // "not_sent_again", as in JSON.
  std::string_view kind_name() const;
  // One sentence each.
  std::string description(Quote quote) const;
  std::string_view remedy() const;
  // Both sentences, escaped for a terminal.
  std::string text() const;

  bool operator==(const Finding&) const = default;
};

struct Findings {
  std::vector<Finding> all;        // the certain losses first, then by kind
  std::vector<std::string> notes;  // the limits that were hit, and the evidence that is missing
};

}  // namespace api::report
