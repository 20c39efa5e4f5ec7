// Reads the lines of `produce --json`: those of `consume -f json`, of `kcat -J` and of `rpk topic consume`.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "cmd/client/records/producer.h"
#include "wire/base/result.h"

namespace cli {

class JsonRecords {
 public:
  // The record that ends with this line. Nothing for a blank line, and inside an object that is printed
  // over several lines, as jq prints it. INVALID_REQUEST says what is wrong.
  wire::Result<std::optional<client::OutgoingRecord>> add_line(std::string_view line);
  // At the end of the input. INVALID_REQUEST if an object is still open.
  wire::Status finish() const;

 private:
  wire::Result<client::OutgoingRecord> parse(std::string_view text);

  std::string open_object_;
  std::set<std::string> reported_members_;
};

}  // namespace cli
