// A flag that one thread sets and others wait for with poll(), beside their sockets.  It stays set.
#pragma once

namespace os {

class Event {
 public:
  Event();
  ~Event();
  Event(const Event&) = delete;
  Event& operator=(const Event&) = delete;

  // Thread-safe.
  void set() const;
  // Readable once it is set.  -1 if the constructor got none, and has left errno: poll() ignores that.
  int descriptor() const { return descriptor_; }

 private:
  const int descriptor_;
};

}  // namespace os
