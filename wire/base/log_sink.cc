#include "wire/base/log_sink.h"

#include <memory>

#define SPDLOG_NO_EXCEPTIONS  // in its headers; the library catches what its sinks throw
#include <spdlog/logger.h>
#include <spdlog/sinks/stdout_color_sinks.h>

namespace wire::log {
namespace {

spdlog::level::level_enum to_spdlog(Level level) {
  switch (level) {
    case Level::kTrace:
      return spdlog::level::trace;
    case Level::kDebug:
      return spdlog::level::debug;
    case Level::kInfo:
      return spdlog::level::info;
    case Level::kWarn:
      return spdlog::level::warn;
    case Level::kError:
      return spdlog::level::err;
    case Level::kOff:
      return spdlog::level::off;
  }
  return spdlog::level::off;
}

spdlog::logger& logger() {
  static const std::shared_ptr<spdlog::logger> instance = [] {
    auto made = std::make_shared<spdlog::logger>(
        "odradek", std::make_shared<spdlog::sinks::stderr_color_sink_mt>());
    made->set_pattern("[%Y-%m-%d %H:%M:%S,%e] %^%l%$ %v");
    made->set_level(spdlog::level::trace);  // filtered before it gets here
    made->flush_on(spdlog::level::info);
    return made;
  }();
  return *instance;
}

}  // namespace

void write_line(Level level, const std::string& text) {
  logger().log(to_spdlog(level), text);
}

}  // namespace wire::log
