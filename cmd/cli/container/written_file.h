// The configuration files that the image writes, and how they are told from those of users.
//
//   # Written by Odradek's image. Checksums: 1a2b3c4d 5e6f7a8b     of properties; the others are edits
//   # data directory: ...                                          the decisions of the plan
//   listeners=...
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cluster/config/sources/properties.h"
#include "cmd/cli/container/container.h"
#include "cmd/cli/container/plan.h"

namespace cli::container {

// The header has the checksums of `known`.
std::string written_text(const cluster::config::Properties& properties,
                         const std::vector<Decision>& decisions,
                         const cluster::config::Properties& known);
// Of the files that the image has from the beginning.
std::string stock_text(const cluster::config::Properties& properties);
bool is_stock_text(std::string_view text);

// Whether it began as one of these two, edited or not.
bool has_header(std::string_view text);
// Those of `properties` whose checksum is not in the header of `text`.
cluster::config::Properties unknown_to(std::string_view text,
                                       cluster::config::Properties properties);

// Images up to format 3 wrote no header, but always the same properties, sorted and without comments.
bool is_of_earlier_image(std::string_view text);

// Whether the file at `path`, which has this text, is a user's: it is read, and never overwritten.  In one
// of the image's own, only the edits are.
bool is_users_file(const Container& container, const std::string& path, std::string_view text);

}  // namespace cli::container
