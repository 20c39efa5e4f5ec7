// Exceptions that end one of Kafka's tools, as Java would write them.
//
// An error with such a text is a wire::Error whose detail is "CLASS: MESSAGE".
#pragma once

#include <string>
#include <string_view>

#include "wire/base/result.h"

namespace cli::shims {

// Of a class with its package: "org.apache.kafka.tools.AdminOperationException".
wire::Error java_exception(std::string_view type, const std::string& message);
// What Java's futures throw for what a broker has refused.
wire::Error execution_exception(wire::ErrorCode code, const std::string& message);
wire::Error execution_exception(const wire::Error& error);

// Without the class.
std::string message_of(const wire::Error& exception);

}  // namespace cli::shims
