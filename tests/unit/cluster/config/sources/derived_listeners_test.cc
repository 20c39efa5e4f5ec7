#include "cluster/config/sources/derived_listeners.h"

#include <gtest/gtest.h>

#include "cluster/config/sources/config_sources.h"

namespace cluster::config {
namespace {

std::string derived(std::string_view advertised, AdvertisedBy by = AdvertisedBy::kEnvironment) {
  Properties properties = {{"advertised.listeners", std::string(advertised)}};
  std::vector<std::string> notes;
  derive_listeners(properties, by, notes);
  EXPECT_EQ(notes.size(), properties.contains("listeners") ? 1U : 0U);
  return properties["listeners"];
}

TEST(DerivedListeners, AreOnTheAdvertisedPorts) {
  EXPECT_EQ(derived("inside://kafka:29092,OUTSIDE://localhost:9092"),
            "INSIDE://:29092,OUTSIDE://:9092");
  EXPECT_EQ(derived("INSIDE://[::1]:1, OUTSIDE://localhost:2,", AdvertisedBy::kFile),
            "INSIDE://:1,OUTSIDE://:2");
  EXPECT_EQ(derived("PLAINTEXT://localhost:29092"), "PLAINTEXT://:29092");
  EXPECT_EQ(derived("INSIDE://${env:HOST}:1,OUTSIDE://a"), "INSIDE://:1,OUTSIDE://:9092");
}

TEST(DerivedListeners, OfAutoAddresses) {
  EXPECT_EQ(derived("INSIDE://auto:1,OUTSIDE://:2"), "INSIDE://:1,OUTSIDE://:2");
  EXPECT_EQ(derived("auto,INSIDE://kafka:1"), "PLAINTEXT://:9092,INSIDE://:1");
  // These say where port 9092 is published.
  EXPECT_EQ(derived("PLAINTEXT://auto:29092"), "");
  EXPECT_EQ(derived("auto"), "");
}

TEST(DerivedListeners, LeaveApachesDefaultToAFile) {
  EXPECT_EQ(derived("PLAINTEXT://localhost:29092", AdvertisedBy::kFile), "");
}

TEST(DerivedListeners, AreForWhoHasNone) {
  for (const char* said : {"listeners", "host.name", "port"}) {
    Properties properties = {{"advertised.listeners", "A://a:1,B://b:2"}, {said, "x"}};
    const Properties before = properties;
    std::vector<std::string> notes;
    derive_listeners(properties, AdvertisedBy::kEnvironment, notes);
    EXPECT_EQ(properties, before);
  }
}

TEST(DerivedListeners, OfConfluentsVariables) {
  const auto reading = read_environment(
      {{"KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://localhost:29092"}, {"KAFKA_BROKER_ID", "1"}},
      {});
  ConfigSources sources;
  sources.add_environment(*reading);
  sources.bring_up_to_date();
  EXPECT_EQ(sources.properties().find("listeners")->second,
            "PLAINTEXT://:29092,CONTROLLER://127.0.0.1:0");
}

}  // namespace
}  // namespace cluster::config
