// How fixtures report the result of a check_invariants() (wire/base/invariant.h).
#pragma once

#include <string>

#include <gtest/gtest.h>

#include "wire/base/result.h"

// A broken state stays broken, so only a test's first failure is reported.
inline void expect_invariants(const wire::Status& checked) {
  if (!checked.ok() && !::testing::Test::HasFailure())
    ADD_FAILURE() << "broken invariant: " << checked.error().detail;
}

// Empty if all hold.
inline std::string broken_invariant(const wire::Status& checked) {
  return checked.ok() ? "" : checked.error().detail;
}
