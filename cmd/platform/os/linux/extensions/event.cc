#include "cmd/platform/os/event.h"

#include <sys/eventfd.h>
#include <unistd.h>

namespace os {

Event::Event() : descriptor_(::eventfd(0, EFD_CLOEXEC)) {}

Event::~Event() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

void Event::set() const {
  ::eventfd_write(descriptor_, 1);
}

}  // namespace os
