#include "cluster/config/release_values.h"

#include <gtest/gtest.h>

#include "cluster/config/image_release.h"
#include "wire/base/text.h"

namespace cluster::config {
namespace {

const ConfigDef* topic_or_broker_row(std::string_view name) {
  const ConfigDef* const row = find_config(Scope::kTopic, name);
  return row != nullptr ? row : find_config(Scope::kBroker, name);
}

TEST(ReleaseValues, AreAcceptedUntilTheReleaseThatNarrowedThem) {
  const struct {
    const char* name;
    const char* value;
    const char* last_release;
    const char* in_force;
  } cases[] = {{"segment.bytes", "14", "4.0", "14"},
               {"log.segment.bytes", "200", "3.9", "200"},
               {"segment.ms", "0", "1.1", "1"},
               {"retention.ms", "-9223372036854775808", "2.1", "-1"},
               {"flush.messages", "0", "3.2", "1"},
               {"log.cleaner.min.cleanable.ratio", "1.5", "3.2", "1.0"},
               {"security.inter.broker.protocol", "ssl", "3.2", "SSL"},
               {"log.dirs", "/a, ,/b,", "4.1", "/a,/b"}};
  for (const auto& each : cases) {
    const ConfigDef& row = *topic_or_broker_row(each.name);
    const Release* const last = find_release(each.last_release).value();
    EXPECT_EQ(parse_value_in(last, row, each.value).value(), each.in_force) << each.name;
    EXPECT_EQ(parse_stored_value(row, each.value).value(), each.in_force) << each.name;
    EXPECT_FALSE(parse_value_in(last + 1, row, each.value).ok()) << each.name;
    EXPECT_FALSE(parse_value_in(nullptr, row, each.value).ok()) << each.name;
  }
}

TEST(ReleaseValues, EachLimitBelongsToOneRowWithARange) {
  for (const Release& release : releases()) {
    for (const std::string_view word : wire::split_words(release.limits, " ")) {
      const std::string_view name = word.substr(0, word.find('='));
      ASSERT_NE(find_config(Scope::kTopic, name) == nullptr,
                find_config(Scope::kBroker, name) == nullptr)
          << word;
      EXPECT_EQ(topic_or_broker_row(name)->valid.kind, Valid::Kind::kRange) << word;
      EXPECT_FALSE(parse_value_in(&release, *topic_or_broker_row(name), "many").ok()) << word;
    }
  }
}

TEST(ImageRelease, FollowsFromTheTag) {
  const std::pair<const char*, std::string_view> cases[] = {
      {"apache/kafka:3.7.2", "3.7"},
      {"mirror:5000/apache/kafka-native:4.1.0-rc1@sha256:00", "4.1"},
      {"apache/kafka:latest", releases().back().name},
      {"bitnami/kafka:3", "3.9"},
      {"bitnamilegacy/kafka:2.1.1-debian-9-r3", "2.1"},
      {"wurstmeister/kafka:2.11-0.10.2.2", "0.10.2"},
      {"wurstmeister/kafka:latest", "2.8"},
      {"ubuntu/kafka:3.1-22.04_beta", "3.1"},
      {"confluentinc/cp-kafka:3.3.1", "0.11.0"},
      {"confluentinc/cp-kafka:6.2.0", "2.8"},
      {"confluentinc/cp-server:7.4.0.arm64", "3.4"},
      {"confluentinc/cp-kafka:8.99.0", ""},
      {"apache/kafka:trunk", ""},
      {"debezium/kafka:2.5", ""}};
  for (const auto& [image, name] : cases) {
    const Release* const release = release_of_image(image);
    EXPECT_EQ(release == nullptr ? "" : release->name, name) << image;
  }
}

}  // namespace
}  // namespace cluster::config
