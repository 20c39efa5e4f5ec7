// The image that a service of a compose file runs.
#pragma once

#include <set>
#include <string>

#include <yaml-cpp/yaml.h>

#include "cmd/cli/compose/interpolation.h"
#include "cmd/cli/compose/written_out.h"

namespace cli::compose {

struct ImageSource {
  // With its variables replaced; of a service that is built, what its Dockerfile begins with, if that
  // can be read.
  std::string image;
  std::set<std::string> missing;  // variables in it without a value
  // The same with its ${VARIABLES}, if one of them chooses the tag; else empty.
  std::string with_variable_tag;
};
ImageSource image_source(const YAML::Node& service, const Variables& variables,
                         const ReadNear& read);

// The last FROM of a Dockerfile; `arguments` are over its own ARGs.
std::string base_image(std::string_view dockerfile, const Variables& arguments);

}  // namespace cli::compose
