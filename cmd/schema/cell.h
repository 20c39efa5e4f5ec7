// The readings of a cell of CSV, between which a schema chooses.  Each returns JSON.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"

namespace schema {

// Nothing stands for NULL, which is an empty cell without quotes.
using Cell = std::optional<std::string_view>;

// A JSON string.  REQUIRES: UTF-8, also for the others.
std::string cell_as_string(std::string_view cell);
// The number, boolean, array or object that the cell spells.  Any other cell is a string.
std::string cell_as_literal(std::string_view cell);
// As cell_as_literal(), but PostgreSQL's t and f, and 1 and 0, are booleans.
std::string cell_as_boolean(std::string_view cell);
// As cell_as_literal(), but PostgreSQL's {a,"b c",NULL} is an array, whose items `read_item` reads.
std::string cell_as_array(std::string_view cell,
                          absl::FunctionRef<std::string(std::string_view)> read_item);

// Returns the bytes of PostgreSQL's \x48690a, or nothing for any other cell.
std::optional<std::string> bytes_in_cell(std::string_view cell);

}  // namespace schema
