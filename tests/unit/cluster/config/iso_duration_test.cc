#include "cluster/config/iso_duration.h"

#include <gtest/gtest.h>

namespace cluster::config {
namespace {

TEST(IsoDuration, ReadsWhatJavaReads) {
  EXPECT_EQ(iso_duration_ms("PT1H"), 3'600'000);
  EXPECT_EQ(iso_duration_ms("P1DT1M0.5S"), 86'460'500);
  EXPECT_EQ(iso_duration_ms("pt1,5s"), 1'500);
  EXPECT_EQ(iso_duration_ms("-PT1M"), -60'000);
  EXPECT_EQ(iso_duration_ms("PT1M-1.5S"), 58'500);
}

TEST(IsoDuration, RefusesWhatJavaRefuses) {
  for (const char* text : {"", "P", "1H", "PT", "P1DT", "P1H", "PT1D", "PTH", "PT1S1H", "PT1.5H",
                           "PT1e3S", "P999999999999999D"}) {
    EXPECT_EQ(iso_duration_ms(text), std::nullopt) << text;
  }
}

TEST(IsoDuration, OfAnOffsetResetIsNotNegative) {
  EXPECT_EQ(offset_reset_duration_ms("by_duration:PT0S"), 0);
  EXPECT_EQ(offset_reset_duration_ms("by_duration:PT-1S"), std::nullopt);
  EXPECT_EQ(offset_reset_duration_ms("by_duration:1S"), std::nullopt);
  EXPECT_EQ(offset_reset_duration_ms("PT1S"), std::nullopt);
}

}  // namespace
}  // namespace cluster::config
