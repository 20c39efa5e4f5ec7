#include "cluster/telemetry/pushed_samples.h"

#include <cmath>

#include <gtest/gtest.h>

#include "cluster/telemetry/otlp_reader.h"
#include "tests/unit/cluster/telemetry/otlp_payloads.h"

namespace cluster::telemetry::payloads {
namespace {

std::optional<PushedSamples> samples_of(const std::string& payload, const char* prefix = "*") {
  return read_samples(payload, {0, 2}, {1, "app", "java", "4.4", "10.0.0.1", 5},
                      {.metrics = {prefix}});
}

// The series of the only point, with IDS for the broker's labels.
std::string only_series(const std::string& payload) {
  const std::string ids = R"(client_id="app",client_instance_id="AAAAAAAAAAAAAAAAAAAAAg")";
  const auto pushed = samples_of(payload);
  if (!pushed || pushed->samples.size() != 2) return "not one";
  std::string series = pushed->samples[1].series;
  const size_t at = series.find(ids);
  return at == std::string::npos ? series : series.replace(at, ids.size(), "IDS");
}

TEST(PushedSamples, HaveTheClientsValuesAndResource) {
  const std::string integer = field(1, "\x31\xFE\xFF\xFF\xFF\xFF\xFF\xFF\xFF");
  const auto pushed = samples_of(resource("group.id", "g") + gauge("a", point(1.5) + integer) +
                                 delta_counter("b", point(3) + point(NAN) + point(-1)));
  ASSERT_TRUE(pushed);
  ASSERT_EQ(pushed->samples.size(), 6u);
  EXPECT_EQ(pushed->samples[0].series,
            R"(odradek_telemetry_client_info{client_id="app",)"
            R"(client_instance_id="AAAAAAAAAAAAAAAAAAAAAg",client_software_name="java",)"
            R"(client_software_version="4.4",client_source_address="10.0.0.1",group_id="g"})");
  const double values[] = {1, 1.5, -2, 3, 0, 0};
  for (size_t i = 0; i < 6; ++i) {
    EXPECT_EQ(pushed->samples[i].value, values[i]) << i;
    EXPECT_EQ(pushed->samples[i].is_delta, i >= 3) << i;
  }
}

TEST(PushedSamples, HaveNamesThatTellTheirType) {
  EXPECT_EQ(only_series(delta_counter("org.apache.kafka.producer.send.total", point(1))),
            "kafka_client_producer_send_total{IDS}");
  EXPECT_EQ(only_series(delta_counter("sent", point(1))), "kafka_client_sent_total{IDS}");
  EXPECT_EQ(only_series(gauge("sent.total", point(1))), "kafka_client_sent_total_value{IDS}");
  EXPECT_EQ(only_series(gauge("Up{} 1\nup", point(1))), "kafka_client_up_1_up{IDS}");
}

TEST(PushedSamples, HaveLabelsThatForgeNothing) {
  const auto labelled = [](const std::string& labels) {
    return only_series(gauge("m", point(1, labels))).substr(sizeof("kafka_client_m") - 1);
  };
  EXPECT_EQ(labelled(label("x", "\"\\\n\xFF")), "{IDS,x=\"\\\"\\\\ \xEF\xBF\xBD\"}");
  EXPECT_EQ(labelled(label("client.id", "other")), R"({IDS,exported_client_id="other"})");
  EXPECT_EQ(labelled(label("client_id", "app") + label("empty", "")), "{IDS}");
  EXPECT_EQ(labelled(label("__name__", "a") + label("1", "b")), R"({IDS,exported_1="b",name="a"})");
  EXPECT_EQ(labelled(label("x_y", "2") + label("x.y", "1")), R"({IDS,exported_x_y="2",x_y="1"})");
  EXPECT_EQ(labelled(field(7, field(1, "node") + field(2, "\x18\x07"))), R"({IDS,node="7"})");
}

TEST(PushedSamples, CountWhatTheyDrop) {
  std::string labels;
  for (size_t i = 0; i <= kAttributesMax; ++i) labels += label(std::to_string(i), "x");
  std::string points;
  for (size_t i = 0; i < kPointsPerPushMax; ++i) points += point(1);
  const auto pushed = samples_of(
      gauge("a", point(1, labels) + point(1, label("x", std::string(kSeriesBytesMax, 'x')))) +
          metric("a", 9, point(1)) + gauge("a", point(1)) + gauge("b", points),
      "a");
  ASSERT_TRUE(pushed);
  EXPECT_EQ(pushed->samples.size(), 2u);
  EXPECT_EQ(pushed->dropped, (DropCounts{2, 2, kPointsPerPushMax - 2, 1}));
}

TEST(PushedSamples, AreNotMadeOfAPayloadThatEndsEarly) {
  const std::string payload = gauge("a", point(1, label("k", "v")));
  for (size_t size = 1; size < payload.size(); ++size)
    EXPECT_FALSE(samples_of(payload.substr(0, size))) << size;
  EXPECT_FALSE(samples_of(gauge("a", field(1, "\x21\x01"))));
  EXPECT_FALSE(samples_of(std::string(11, '\x88')));
}

}  // namespace
}  // namespace cluster::telemetry::payloads
