// What a scan does with one record: it tests the filters, and writes the record's JSON.
#pragma once

#include <cstddef>
#include <string>

#include "cmd/broker/http/console/api/record_scan.h"

namespace console {

bool matches_filters(const client::FetchedRecord& fetched, const ScanOptions& options);

// Returns one JSON object.
std::string record_json(const client::FetchedRecord& fetched, const ScanOptions& options);
// Returns the most bytes that record_json() can have, without writing it.
size_t record_json_bytes_max(const wire::RecordView& record, const ScanOptions& options);

}  // namespace console
