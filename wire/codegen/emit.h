// Schemas as C++ text.
#pragma once

#include <string>
#include <vector>

#include "wire/codegen/schema.h"

namespace codegen {

// wire/<folder>/<stem>.h and .cc
std::string emit_header(const SchemaFile& file);
std::string emit_source(const SchemaFile& file);

// wire/api_json.cc and record_json.cc: write_json() of these messages, for the tools.
std::string emit_json_source(const std::vector<SchemaFile>& files);

// wire/error_code.h and .cc
std::string emit_error_header(const std::vector<ErrorEntry>& errors);
std::string emit_error_source(const std::vector<ErrorEntry>& errors);

// wire/api_key_values.h: the enumeration; wire/api_table.cc: what is known about each API and its
// fields.
std::string emit_api_key_header(const std::vector<SchemaFile>& files);
std::string emit_api_table(const std::vector<SchemaFile>& files);

// wire/api_declarations.h declares these messages without their fields; wire/api_messages.h includes them all.
std::string emit_declarations(const std::vector<SchemaFile>& files);
std::string emit_includes(const std::vector<SchemaFile>& files);

// wire/<function>.cc: these messages behind one interface.
std::string emit_registry(const std::string& function, const std::vector<SchemaFile>& files);

}  // namespace codegen
