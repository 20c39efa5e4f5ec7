#include "cmd/cli/records/input_guess.h"

#include <fmt/core.h>

#include "cmd/client/dataset/files/json_scan.h"
#include "cmd/client/dataset/files/record_file.h"
#include "wire/base/text.h"

namespace cli {

std::string doubt_about_lines(std::string_view path, std::string_view first_line) {
  using dataset::FileFormat;
  using State = dataset::JsonScan::State;
  const auto doubt = [](const char* what, const char* advice) {
    return fmt::format("the input looks like {}, but each line is written as it is. {}", what,
                       advice);
  };
  const auto name = dataset::parse_file_name(path);
  if (first_line.starts_with(dataset::kGzipMark))
    return doubt("gzip", "--format json, csv or text unpacks it");
  if (first_line.starts_with("PK\x03\x04"))
    return doubt("a workbook or a ZIP archive", "Save it as CSV, and give --format csv");
  if ((name && dataset::is_table(name->format)) || first_line.starts_with("sep="))
    return doubt("CSV", "--format csv makes an object of each row");
  const std::string line = std::string(wire::trim(first_line)) + '\n';
  if (!line.starts_with('{') && !line.starts_with('[')) return {};
  const dataset::JsonScan scan = dataset::scan_json(line);
  if (scan.state == State::kInvalid) return {};
  const std::string_view json = std::string_view(line).substr(0, scan.size);
  const std::string_view rest = wire::trim(std::string_view(line).substr(scan.size));
  if (scan.state == State::kIncomplete || rest.starts_with(',') || rest.starts_with('{'))
    return doubt("JSON that has not one value a line", "--format json writes whole values");
  if (!rest.empty()) return {};
  if (json.starts_with('[') &&
      (name ? name->format == FileFormat::kJson : dataset::JsonItems(json).next().starts_with('{')))
    return doubt("one JSON array", "--format json writes its elements");
  if (dataset::seems_to_be_whole_record(json))
    return doubt("records with their keys and headers", "--json reads them");
  return {};
}

}  // namespace cli
