#include "cmd/shims/shims.h"

#include <gmock/gmock.h>

#include "cmd/shims/kafka/config_entities.h"
#include "cmd/shims/kafka/java_order.h"
#include "cmd/shims/kafka/line_message.h"
#include "cmd/shims/kafka/message_formatter.h"
#include "cmd/shims/kafka/topic_pattern.h"
#include "cmd/shims/server_processes.h"
#include "cmd/shims/tool.h"
#include "cmd/shims/tool_options.h"

namespace cli::shims {
namespace {

using testing::ElementsAre;
using testing::Pair;

constexpr OptionRow kRows[] = {
    {"bootstrap-server|broker-list", Takes::kText, ""},
    {"topic", Takes::kText, ""},
    {"partitions", Takes::kInteger, ""},
    {"shift-by", Takes::kLong, ""},
    {"list", Takes::kNothing, ""},
    {"state", Takes::kOptionalText, ""},
};

std::string complaint(const Words& words) {
  const auto parsed = ToolOptions::parse(kRows, words);
  return parsed.ok() ? "" : parsed.error().detail;
}

TEST(ToolOptions, TakesValuesInEveryWayThatJavaDoes) {
  const auto parsed = ToolOptions::parse(
      kRows, {"--broker-list", "b:1", "--topic=t", "-partitions", "3", "--shift-by", "-5", "rest"});
  ASSERT_TRUE(parsed.ok());
  EXPECT_EQ(parsed->value("bootstrap-server"), "b:1");
  EXPECT_TRUE(parsed->given_as("broker-list"));
  EXPECT_FALSE(parsed->given_as("bootstrap-server"));
  EXPECT_EQ(parsed->value("topic"), "t");
  EXPECT_EQ(parsed->number("partitions"), 3);
  EXPECT_EQ(parsed->number("shift-by"), -5);
  EXPECT_THAT(parsed->rest(), ElementsAre("rest"));
}

TEST(ToolOptions, MayHaveAnOptionWithoutItsValue) {
  const auto alone = ToolOptions::parse(kRows, {"--state", "--list"});
  ASSERT_TRUE(alone.ok());
  EXPECT_TRUE(alone->has("state"));
  EXPECT_EQ(alone->value("state"), std::nullopt);
  EXPECT_TRUE(alone->has("list"));
  EXPECT_EQ(ToolOptions::parse(kRows, {"--state", "Stable"})->value("state"), "Stable");
}

TEST(ToolOptions, RefusesInKafkasWords) {
  EXPECT_EQ(complaint({"--tpoic", "t"}), "tpoic is not a recognized option");
  EXPECT_EQ(complaint({"--topic"}), "Option topic requires an argument");
  EXPECT_EQ(complaint({"--topic", "--list"}), "Option topic requires an argument");
  EXPECT_EQ(complaint({"--partitions", "three"}),
            "Cannot parse argument 'three' of option partitions");
  const auto parsed = ToolOptions::parse(kRows, {"--list", "--topic", "t"});
  ASSERT_TRUE(parsed.ok());
  EXPECT_EQ(require_option(*parsed, "partitions").error().detail,
            "Missing required argument \"[partitions]\"");
  EXPECT_EQ(forbid_with(*parsed, "topic", {"list"}).error().detail,
            "Option \"[topic]\" can't be used with option \"[list]\"");
}

constexpr OptionRow kPosixRows[] = {
    {"partitions|p", Takes::kInteger, ""},
    {"replicas|r", Takes::kInteger, ""},
    {"exit|e", Takes::kNothing, ""},
    {"quiet|q", Takes::kNothing, "", Use::kRead, "", "list"},
    {"secure", Takes::kNothing, "", Use::kRefused, "ask a port without TLS"},
};

TEST(ToolOptions, MayHaveGluedLetters) {
  const auto parsed = ToolOptions::parse(
      kPosixRows, {"create", "t", "-p4", "-r=1", "-eq", "--exit=false"}, Style::kPosix);
  ASSERT_TRUE(parsed.ok());
  EXPECT_EQ(parsed->number("partitions"), 4);
  EXPECT_EQ(parsed->number("replicas"), 1);
  EXPECT_TRUE(parsed->has("exit"));
  EXPECT_TRUE(parsed->has("quiet"));
  EXPECT_THAT(parsed->rest(), ElementsAre("create", "t"));
  EXPECT_FALSE(ToolOptions::parse(kPosixRows, {"-ex"}, Style::kPosix).ok());
  EXPECT_FALSE(ToolOptions::parse(kPosixRows, {"-p"}, Style::kPosix).ok());
}

TEST(ToolOptions, SaysWhatToDoInsteadOfARefusedOption) {
  EXPECT_EQ(ToolOptions::parse(kPosixRows, {"--secure"}, Style::kPosix).error().detail,
            "--secure: ask a port without TLS");
  const auto parsed = ToolOptions::parse(kPosixRows, {"create", "-q"}, Style::kPosix);
  ASSERT_TRUE(parsed.ok());
  EXPECT_FALSE(parsed->check_verb(kPosixRows, "create").ok());
  EXPECT_TRUE(parsed->check_verb(kPosixRows, "list").ok());
}

TEST(ServerProcesses, AreKnownByTheirCommandLine) {
  const auto is_broker = [](const Words& words) {
    return starts_server(words, ServerKind::kBroker);
  };
  EXPECT_TRUE(is_broker({"/opt/kafka/bin/kafka-server-start.sh", "server.properties"}));
  EXPECT_TRUE(is_broker({"odradek", "kafka-server-start", "-daemon", "server.properties"}));
  EXPECT_TRUE(is_broker({"/usr/bin/odradek", "serve", "-c", "server.properties"}));
  EXPECT_TRUE(is_broker({"kafka-run-class.sh", "-daemon", "kafka.Kafka", "server.properties"}));
  EXPECT_FALSE(is_broker({"odradek", "topic", "create", "serve"}));
  EXPECT_FALSE(is_broker({"kafka-run-class.sh", "kafka.admin.TopicCommand", "--list"}));
  EXPECT_FALSE(is_broker({"zookeeper-server-start"}));
  EXPECT_TRUE(starts_server({"odradek", "zookeeper-server-start"}, ServerKind::kZookeeper));
}

TEST(FindTool, IgnoresFoldersAndSh) {
  ASSERT_NE(find_tool(tools(), "/opt/kafka/bin/kafka-topics.sh"), nullptr);
  EXPECT_EQ(find_tool(tools(), "/opt/kafka/bin/kafka-topics.sh"),
            find_tool(tools(), "kafka-topics"));
  EXPECT_EQ(find_tool(tools(), "odradek"), nullptr);
  EXPECT_EQ(find_tool(tools(), ""), nullptr);
}

TEST(JavaOrder, IsThatOfAHashMap) {
  EXPECT_EQ(java_hash("retention.ms"), 0xb02d1e76u);
  EXPECT_EQ(java_hash("\xC3\xA9"), 0xE9u);
  EXPECT_EQ(wire::hash_map_buckets(12, 16), 16u);
  EXPECT_EQ(wire::hash_map_buckets(13, 16), 32u);
  EXPECT_EQ(wire::hash_map_buckets(3, 1), 4u);
  std::vector<std::string> names = {"a", "b", "c", "tweets"};
  sort_as_java(names, [](const std::string& name) { return std::string_view(name); });
  EXPECT_THAT(names, ElementsAre("a", "b", "c", "tweets"));
}

TEST(JavaErrors, NamesClassesAndStripsTheCode) {
  EXPECT_EQ(java_class(wire::ErrorCode::kTopicAlreadyExists),
            "org.apache.kafka.common.errors.TopicExistsException");
  EXPECT_EQ(java_class(wire::ErrorCode::kGroupIdNotFound),
            "org.apache.kafka.common.errors.GroupIdNotFoundException");
  EXPECT_EQ(java_class(wire::ErrorCode::kNetworkException),
            "org.apache.kafka.common.errors.TimeoutException");
  EXPECT_EQ(plain_detail({wire::ErrorCode::kTopicAlreadyExists, "TOPIC_ALREADY_EXISTS: Topic 't'"}),
            "Topic 't'");
  const auto code = wire::ErrorCode::kNonEmptyGroup;
  EXPECT_EQ(plain_detail({code, "NON_EMPTY_GROUP: " + std::string(wire::error_message(code))}),
            "The group is not empty.");
}

bool matches(const std::string& pattern, const std::string& topic) {
  const auto made = TopicPattern::create(pattern);
  EXPECT_TRUE(made.ok()) << pattern;
  return made.ok() && made->matches(topic).value();
}

TEST(TopicPattern, HasCommasForAlternativesAndMeansTheWholeName) {
  EXPECT_TRUE(matches("\"tweets, user.*\"", "tweets"));
  EXPECT_TRUE(matches("\"tweets, user.*\"", "users"));
  EXPECT_FALSE(matches("\"tweets, user.*\"", "tweets2"));
}

TEST(TopicPattern, IsJavas) {
  EXPECT_TRUE(matches("(?!letters).*", "prices"));
  EXPECT_FALSE(matches("(?!letters).*", "letters-2"));
  EXPECT_TRUE(matches("(.)o\\1o", "toto"));
  EXPECT_TRUE(matches("(?i)TWEETS", "tweets"));
}

TEST(TopicPattern, TellsWhatIsWrong) {
  EXPECT_EQ(TopicPattern::create("(").error().detail, "( is an invalid regex.");
  EXPECT_FALSE(TopicPattern::create("[a-z&&[^b]").ok());
  // One that would take for ever.
  const auto endless = TopicPattern::create("(a+)+[bc]");
  ASSERT_TRUE(endless.ok());
  EXPECT_THAT(endless->matches(std::string(60, 'a')).error().detail,
              testing::HasSubstr("cannot be matched"));
}

TEST(ConfigList, KeepsWhatIsInBracketsTogether) {
  const auto configs = parse_config_list("a=1, b=[2,3],c=");
  ASSERT_TRUE(configs.ok());
  EXPECT_THAT(*configs, ElementsAre(Pair("a", "1"), Pair("b", "2,3"), Pair("c", "")));
  EXPECT_FALSE(parse_config_list("a").ok());
  EXPECT_FALSE(parse_config_list("a=1=2").ok());
}

TEST(LineMessage, CutsHeadersKeyAndValue) {
  const auto format = LineMessageFormat::create({{"parse.key", "true"},
                                                 {"parse.headers", "true"},
                                                 {"key.separator", ":"},
                                                 {"headers.key.separator", "="},
                                                 {"null.marker", "NULL"}});
  ASSERT_TRUE(format.ok());
  const auto record = format->parse("a=1,b=NULL\tk:v:w", 1);
  ASSERT_TRUE(record.ok());
  EXPECT_EQ(record->key, "k");
  EXPECT_EQ(record->value, "v:w");
  EXPECT_THAT(record->headers, ElementsAre(Pair("a", "1"), Pair("b", std::nullopt)));
  EXPECT_EQ(format->parse("a=1\tNULL:NULL", 2)->key, std::nullopt);
  EXPECT_EQ(format->parse("a=1\tk", 3).error().detail,
            "No key separator found on line number 3: 'a=1\tk'");
}

TEST(LineMessage, RefusesSeparatorsThatAreTheSame) {
  EXPECT_EQ(LineMessageFormat::create({{"headers.separator", ":"}}).error().detail,
            "headers.separator and headers.key.separator may not be equal");
  EXPECT_EQ(LineMessageFormat::create({{"null.marker", "\t"}}).error().detail,
            "null.marker and key.separator may not be equal");
}

TEST(MessageFormatter, PrintsColumnsInKafkasOrder) {
  const auto formatter = MessageFormatter::create(
      "", {{"print.key", "true"},
           {"print.timestamp", "true"},
           {"print.partition", "true"},
           {"print.offset", "true"},
           {"print.headers", "true"},
           {"key.separator", "|"},
           {"value.deserializer", "org.apache.kafka.common.serialization.LongDeserializer"}});
  ASSERT_TRUE(formatter.ok());
  wire::RecordView record;
  record.offset = 7;
  record.timestamp = 1234;
  record.value = std::string_view("\0\0\0\0\0\0\0\x2a", 8);
  record.headers = {{"a", "1"}, {"b", std::nullopt}};
  const client::TopicPartition partition{"t", 2};
  std::string line;
  ASSERT_TRUE(formatter->append({partition, record}, line).ok());
  EXPECT_EQ(line, "CreateTime:1234|Partition:2|Offset:7|a:1,b:null|null|42\n");
  EXPECT_FALSE(MessageFormatter::create("com.example.Mine", {}).ok());
}

}  // namespace
}  // namespace cli::shims
