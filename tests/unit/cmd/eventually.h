// How a test waits for another thread or for the kernel.
#pragma once

#include <chrono>
#include <functional>
#include <thread>

// Only a test that fails waits this long, so the limit can be far beyond the delays of a busy machine.
inline constexpr int kPatienceOfTestMs = 60'000;

// Calls `holds` until it returns true.  False if it has not within kPatienceOfTestMs.
[[nodiscard]] inline bool eventually(const std::function<bool()>& holds) {
  constexpr int kAttemptsWithoutPause = 20;
  const auto deadline =
      std::chrono::steady_clock::now() + std::chrono::milliseconds(kPatienceOfTestMs);
  for (int attempts = 1; !holds(); ++attempts) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    // The awaited thread may need this processor.
    if (attempts > kAttemptsWithoutPause)
      std::this_thread::sleep_for(std::chrono::microseconds(100));
  }
  return true;
}
