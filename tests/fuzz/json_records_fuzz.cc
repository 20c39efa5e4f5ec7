// The lines of `produce --json`: any input is read or refused, and any bytes survive `consume -f json`.
#include <cstdint>
#include <string>
#include <string_view>

#include "cmd/cli/records/format.h"
#include "cmd/cli/records/json_records.h"
#include "wire/base/check.h"
#include "wire/base/text.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  cli::JsonRecords records;
  for (const std::string& line : wire::split(input, '\n')) {
    const auto read = records.add_line(line);
    CHECK(read.ok() || !read.error().detail.empty());
  }
  wire::RecordView record;
  record.value = input;
  record.headers = {{input, input}};
  const client::TopicPartition partition{"tweets", 2};
  std::string line;
  cli::append_json({partition, record}, line);
  const auto copy = cli::JsonRecords().add_line(line);
  CHECK(copy.ok() && copy->has_value());
  CHECK(!(*copy)->key && (*copy)->value == input);
  CHECK((*copy)->headers.size() == 1 && (*copy)->headers[0].first == input);
  return 0;
}
