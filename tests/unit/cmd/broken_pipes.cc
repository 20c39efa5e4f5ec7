// The tests run parts of the broker, which ignores SIGPIPE (cmd/broker/server/runtime/signals.h): a lost client is seen by the write.
#include <csignal>

namespace {

[[maybe_unused]] const auto kBefore = std::signal(SIGPIPE, SIG_IGN);

}  // namespace
