#include "cmd/shims/kafka/java_exception.h"

#include <fmt/core.h>

#include "cmd/shims/tool.h"

namespace cli::shims {

wire::Error java_exception(std::string_view type, const std::string& message) {
  return {wire::ErrorCode::kInvalidRequest, fmt::format("{}: {}", type, message)};
}

wire::Error execution_exception(wire::ErrorCode code, const std::string& message) {
  return java_exception("java.util.concurrent.ExecutionException",
                        fmt::format("{}: {}", java_class(code), message));
}

wire::Error execution_exception(const wire::Error& error) {
  return execution_exception(error.code, plain_detail(error));
}

std::string message_of(const wire::Error& exception) {
  return exception.detail.substr(exception.detail.find(": ") + 2);
}

}  // namespace cli::shims
