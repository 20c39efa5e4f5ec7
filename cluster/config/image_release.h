// Which release of Apache Kafka a container image has.
#pragma once

#include <string_view>

#include "cluster/config/releases.h"

namespace cluster::config {

// By the tag of Apache's, Bitnami's, Confluent's, Ubuntu's or wurstmeister's image; `latest` is the
// newest release.  Null for any other image, and for a tag that names no release.
const Release* release_of_image(std::string_view image);

}  // namespace cluster::config
