// The variables of Confluent's REST proxy and schema registry, in a container of this image.
#pragma once

#include "cmd/cli/container/container.h"
#include "cmd/cli/container/plan.h"

namespace cli::container {

// For a container without a broker's variables.  An error if it is meant to be the registry or the
// proxy of another container: a second broker would leave its fixture waiting.
wire::Status check_is_no_companion(const Container& container);

// As in confluent-local, the variables of Confluent's REST proxy start one beside the broker.
void plan_rest_proxy(const Container& container, Plan& plan);

}  // namespace cli::container
