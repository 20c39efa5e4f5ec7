// A report as JSON, in the form that docs/reference/http-api.md promises.  The HTTP port, the
// commands and a broker's saved file all use it.
#pragma once

#include <string>
#include <string_view>

#include "cmd/broker/testing/intercept/report/report.h"
#include "wire/base/result.h"

namespace api::report {

// One line, with the verdicts.
std::string report_json(const Report& report);
// Ignores verdicts and totals, which follow from the rest, and findings, which cannot be merged.
wire::Result<Report> parse_report(std::string_view text);

}  // namespace api::report
