// Any bytes as a client id, as a journal and as a saved report: one that parses is written and read
// back unchanged, and no format passes on a terminal's escape or a command of a CI system.
#include <cstddef>
#include <cstdint>
#include <string>

#include "cmd/broker/testing/intercept/report/client_id_pattern.h"
#include "cmd/broker/testing/intercept/report/report_journal.h"
#include "cmd/broker/testing/intercept/report/report_json.h"
#include "cmd/cli/control/report_text.h"
#include "wire/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const std::string id = api::report::bounded_name(text);
  CHECK(api::report::client_id_pattern(id).size() <= id.size());

  if (const auto sum = api::report::parse_journal(text); sum.ok())
    CHECK(api::report::parse_report(report_json(*sum)).ok());

  const auto report = api::report::parse_report(text);
  if (!report.ok()) return 0;
  const std::string json = report_json(*report);
  const auto again = api::report::parse_report(json);
  CHECK(again.ok());
  CHECK(report_json(*again) == json);
  for (const char* format : {"text", "json", "markdown"}) {
    const std::string rendered = cli::render_report(*report, format);
    for (const char* obeyed : {"\x1b", "\n::", "##[", "##vso[", "##teamcity["})
      CHECK(rendered.find(obeyed) == std::string::npos);
  }
  return 0;
}
