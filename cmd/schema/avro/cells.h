// Reads the cells of CSV by the types of Avro.
#pragma once

#include <string>

#include "cmd/schema/avro/types.h"
#include "cmd/schema/cell.h"

namespace schema::avro {

// Returns an empty text if the field's default shall count.
std::string json_of_cell(const Node& type, Cell cell);

}  // namespace schema::avro
