// A report of what clients did, for a terminal, a program or a CI summary.
#pragma once

#include <string>
#include <string_view>

#include "cmd/broker/testing/intercept/report/report.h"

namespace cli {

// `format` is "json", "markdown", or anything else for text.  No name that a client has chosen can
// steer a terminal or a CI system, or become markup.
std::string render_report(const api::report::Report& report, std::string_view format);

}  // namespace cli
