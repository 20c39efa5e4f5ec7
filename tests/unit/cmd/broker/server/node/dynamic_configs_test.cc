// Every row of the config table that claims a dynamic effect has it in a running node, and after a restart.
#include <filesystem>
#include <fstream>
#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster/groups/cluster_metadata.h"
#include "cluster/groups/group_coordinator.h"
#include "cluster/options/config_validator.h"
#include "cluster/replica/follower/replica_fetchers.h"
#include "cluster/replica/repair/scrub.h"
#include "cluster/replica/replica_set.h"
#include "cluster/telemetry/client_instances.h"
#include "cmd/broker/server/node/node_broker.h"
#include "cmd/broker/testing/seed/seed_state.h"
#include "cmd/client/admin/configs.h"
#include "cmd/client/client.h"
#include "cmd/platform/os/text_file.h"
#include "cmd/platform/security/kerberos/gssapi_server.h"
#include "cmd/platform/tls/new_authority.h"
#include "storage/manager/log_directories.h"
#include "tests/unit/cmd/broker/server/node/broker_thread.h"
#include "tests/unit/cmd/broker/server/node/config_change.h"
#include "tests/unit/cmd/client/test_caller.h"
#include "tests/unit/cmd/eventually.h"
#include "tests/unit/cmd/temporary_folder.h"
#include "tests/unit/source_folder.h"
#include "wire/api/metadata.h"

namespace server {
namespace {

using cluster::config::Properties;
using cluster::config::Scope;

std::string store_path(const char* name) {
  return source_folder() + "/tests/unit/cmd/platform/tls/stores/" + name;
}

bool elects_unclean_leaders(const Node& node) {
  const auto& configs = node.services().image->configs();
  return cluster::options::TableConfigValidator(node.config())
             .effective_topic_config("unclean.leader.election.enable", configs.topic("tweets"),
                                     {configs.cluster_default(), configs.broker(1)}) == "true";
}

// Read from the image for each letter. dead_letters_test.cc has what they do.
Change of_dead_letters(Scope scope, const std::string& suffix, const std::string& value) {
  const std::string name = "errors.deadletterqueue." + suffix;
  return {{{name, value}}, [=](const Node& node) {
            const auto& all = node.services().image->configs();
            if (scope == Scope::kTopic) return all.topic("tweets").contains(name);
            if (scope == Scope::kGroup)
              return all.find({cluster::metadata::ConfigResourceType::kGroup, "readers"})
                  .contains(name);
            return all.cluster_default().contains(name) || all.broker(1).contains(name);
          }};
}

// By the names of topics.  Those with a name for brokers are tried under that name, too.
std::vector<Change> changes_of_topics() {
  using Log = storage::LogOptions;
  using Codec = wire::CompressionType;
  return {
      {{{"segment.bytes", "2000000"}}, log_has(&Log::segment_bytes, 2'000'000)},
      {{{"internal.segment.bytes", "3000"}}, log_has(&Log::segment_bytes, 3000)},
      {{{"segment.ms", "4000"}}, log_has(&Log::segment_ms, 4000)},
      {{{"segment.jitter.ms", "5"}}, log_has(&Log::segment_jitter_ms, 5)},
      {{{"segment.index.bytes", "6000"}}, log_has(&Log::segment_index_bytes, 6000)},
      {{{"index.interval.bytes", "7"}}, log_has(&Log::index_interval_bytes, 7)},
      {{{"retention.ms", "8000"}}, log_has(&Log::retention_ms, 8000)},
      {{{"retention.bytes", "9000"}}, log_has(&Log::retention_bytes, 9000)},
      {{{"cleanup.policy", "compact"}}, log_has(&Log::compact, true)},
      {{{"delete.retention.ms", "10"}}, log_has(&Log::delete_retention_ms, 10)},
      {{{"min.cleanable.dirty.ratio", "0.25"}}, log_has(&Log::min_cleanable_dirty_ratio, 0.25)},
      {{{"min.compaction.lag.ms", "11"}}, log_has(&Log::min_compaction_lag_ms, 11)},
      {{{"max.compaction.lag.ms", "12000"}}, log_has(&Log::max_compaction_lag_ms, 12000)},
      {{{"file.delete.delay.ms", "13"}}, log_has(&Log::file_delete_delay_ms, 13)},
      {{{"max.message.bytes", "1400"}}, log_has(&Log::max_message_bytes, 1400)},
      {{{"message.timestamp.type", "LogAppendTime"}}, log_has(&Log::log_append_time, true)},
      {{{"preallocate", "true"}}, log_has(&Log::preallocate, true)},
      {{{"flush.messages", "15"}}, log_has(&Log::flush_messages, 15)},
      {{{"flush.ms", "1600"}}, log_has(&Log::flush_ms, 1600)},
      {{{"min.insync.replicas", "2"}},
       of_partition([](const auto& options) { return options.min_insync_replicas == 2; })},
      {{{"max.decompressed.message.bytes", "1900"}},
       of_partition([](const auto& options) { return options.max_inflated_record_bytes == 1900; })},
      of_dead_letters(Scope::kTopic, "group.enable", "true"),
      {{{"message.timestamp.before.max.ms", "17"}},
       of_partition([](const auto& options) { return options.timestamp_before_max_ms == 17; })},
      {{{"message.timestamp.after.max.ms", "18"}},
       of_partition([](const auto& options) { return options.timestamp_after_max_ms == 18; })},
      {{{"compression.type", "gzip"}, {"compression.gzip.level", "2"}},
       compresses(Codec::kGzip, 2)},
      {{{"compression.type", "lz4"}, {"compression.lz4.level", "3"}}, compresses(Codec::kLz4, 3)},
      {{{"compression.type", "zstd"}, {"compression.zstd.level", "4"}},
       compresses(Codec::kZstd, 4)},
      {{{"unclean.leader.election.enable", "true"}}, elects_unclean_leaders},
      {{{"leader.replication.throttled.replicas", "0:1"}},
       [](const Node& node) { return tweets_of(node).is_throttled_as_leader(); }},
      {{{"follower.replication.throttled.replicas", "0:1"}},
       [](const Node& node) { return tweets_of(node).is_throttled_as_follower(); }}};
}

std::vector<Change> defaults_of_topics() {
  std::vector<Change> changes;
  for (const Change& change : changes_of_topics()) {
    Properties renamed;
    for (const auto& [name, value] : change.configs) {
      const auto synonyms = cluster::config::find_config(Scope::kTopic, name)->broker_synonyms;
      if (!synonyms.empty()) renamed[cluster::config::split_list(synonyms).front()] = value;
    }
    if (!renamed.empty()) changes.push_back({renamed, change.is_in_force});
  }
  return changes;
}

const cluster::groups::GroupConfig& config_of_readers(const Node& node) {
  return node.services().coordinators.groups->metadata().config_of("readers");
}

// By the names of groups, with "group." in front for brokers.
Change assignment_intervals(const std::string& prefix) {
  return {{{prefix + "consumer.assignment.interval.ms", "1"},
           {prefix + "share.assignment.interval.ms", "2"},
           {prefix + "streams.assignment.interval.ms", "3"}},
          [](const Node& node) {
            const auto& group = config_of_readers(node);
            return group.consumer.assignment_interval_ms == 1 &&
                   group.share.assignment_interval_ms == 2 &&
                   group.streams.assignment_interval_ms == 3;
          }};
}

std::vector<Change> changes_of_groups() {
  return {assignment_intervals(""),
          of_dead_letters(Scope::kGroup, "topic.name", "dlq.tweets"),
          of_dead_letters(Scope::kGroup, "copy.record.enable", "true"),
          {{{"consumer.session.timeout.ms", "50001"},
            {"share.session.timeout.ms", "50002"},
            {"streams.session.timeout.ms", "50003"},
            {"consumer.heartbeat.interval.ms", "6001"},
            {"share.heartbeat.interval.ms", "6002"},
            {"streams.heartbeat.interval.ms", "6003"}},
           [](const Node& node) {
             const auto& group = config_of_readers(node);
             int32_t step = 0;
             for (const auto& member : {group.consumer, group.share, group.streams}) {
               if (member.session_timeout_ms != 50'000 + ++step) return false;
               if (member.heartbeat_interval_ms != 6000 + step) return false;
             }
             return true;
           }},
          {{{"share.auto.offset.reset", "earliest"},
            {"share.delivery.count.limit", "3"},
            {"share.isolation.level", "read_committed"},
            {"share.partition.max.record.locks", "400"},
            {"share.record.lock.duration.ms", "20000"},
            {"share.renew.acknowledge.enable", "false"},
            {"streams.acceptable.recovery.lag", "6"},
            {"streams.assignor.name", "sticky"},  // any other is refused
            {"streams.rack.aware.assignment.tags", "zone"},
            {"streams.task.offset.interval.ms", "15007"},
            {"streams.initial.rebalance.delay.ms", "5"},
            {"streams.num.standby.replicas", "1"}},
           [](const Node& node) {
             const auto& group = config_of_readers(node);
             return group.share_auto_offset_reset == cluster::groups::OffsetReset::kEarliest &&
                    group.share_delivery_count_limit == 3 && group.share_read_committed &&
                    group.share_partition_max_record_locks == 400 &&
                    group.share_record_lock_duration_ms == 20'000 &&
                    !group.share_renew_acknowledge_enable &&
                    group.streams_acceptable_recovery_lag == 6 &&
                    group.streams_rack_aware_assignment_tags == "zone" &&
                    group.streams_task_offset_interval_ms == 15'007 &&
                    group.streams_initial_rebalance_delay_ms == 5 &&
                    group.streams_num_standby_replicas == 1;
           }}};
}

std::vector<Change> changes_of_all_brokers() {
  using Cleaner = storage::CleanerOptions;
  const auto cleaner = [](const char* name, const char* text, auto option, auto value) {
    return Change{{{name, text}}, [=](const Node& node) {
                    return node.services().records.log_directories->cleaner()->options().*option ==
                           value;
                  }};
  };
  const auto limits = [](auto holds) {
    return [holds](const Node& node) { return holds(sockets_of(node).clients().limits()); };
  };
  return {
      assignment_intervals("group."),
      of_dead_letters(Scope::kBroker, "auto.create.topics.enable", "true"),
      of_dead_letters(Scope::kBroker, "topic.name.prefix", "dead."),
      cleaner("log.cleaner.threads", "2", &Cleaner::threads, 2),
      cleaner("log.cleaner.io.max.bytes.per.second", "5000", &Cleaner::io_bytes_per_second, 5000.0),
      cleaner("log.cleaner.dedupe.buffer.size", "4000000", &Cleaner::dedupe_buffer_bytes,
              4'000'000),
      cleaner("log.cleaner.io.buffer.size", "65536", &Cleaner::io_buffer_bytes, 65'536),
      cleaner("log.cleaner.io.buffer.load.factor", "0.5", &Cleaner::load_factor, 0.5),
      cleaner("log.cleaner.backoff.ms", "3", &Cleaner::backoff_ms, 3),
      {{{"max.connections", "50"}}, limits([](auto& all) { return all.connections_max == 50; })},
      {{{"max.connection.creation.rate", "600"}},
       limits([](auto& all) { return all.creation_rate_max == 600; })},
      {{{"max.connections.per.ip", "70"}},
       limits([](auto& all) { return all.connections_per_address_max == 70; })},
      {{{"max.connections.per.ip.overrides", "127.0.0.9:8"}},
       limits([](auto& all) { return all.connections_max_of_address.contains("127.0.0.9"); })},
      {{{"num.replica.fetchers", "2"}},
       [](const Node& node) { return node.broker()->fetchers().options().fetchers == 2; }},
      {{{"odradek.scrub.bytes.per.second", "70000"}, {"odradek.scrub.interval.ms", "80000"}},
       [](const Node& node) {
         return node.broker()->scrubs().at(0)->options() ==
                cluster::replica::ScrubOptions{70'000, 80'000};
       }},
      {{{"num.recovery.threads.per.data.dir", "3"}},
       [](const Node& node) { return node.storage().recovery_threads() == 3; }},
      {{{"producer.id.expiration.ms", "9000"}},
       log_has(&storage::LogOptions::producer_id_expiration_ms, 9000)},
      {{{"transaction.partition.verification.enable", "false"}},
       log_has(&storage::LogOptions::verify_transactions, false)}};
}

// The listener SECURE, which is also that of the brokers.
const security::ListenerSecurity& secure_listener_of(const Node& node) {
  return *sockets_of(node).keys().find("SECURE")->security;
}

// Whether a client with these settings completes a handshake with the listener TLS.
Probe admits(const Properties& client, bool expected = true) {
  return [=](const Node& node) {
    const auto settings = tls::read_tls_settings([&](const std::string& name) {
      return client.contains(name) ? std::optional(client.at(name)) : std::nullopt;
    });
    const auto context = tls::TlsContext::for_client(settings, os::read_bytes);
    const auto& server = sockets_of(node).keys().find("TLS")->security->tls;
    return tls::try_handshake(*context, server).ok() == expected;
  };
}

std::vector<Change> changes_of_tls() {
  const std::string own = "listener.name.tls.ssl.";
  const Properties trusting = {{"ssl.truststore.location", store_path("ca.pem")}};
  const auto and_also = [](Properties properties, const char* name, const std::string& value) {
    properties[name] = value;
    return properties;
  };
  const Properties certified =
      and_also(trusting, "ssl.keystore.location", store_path("client.pem"));
  const tls::NewAuthority other = *tls::make_authority("");
  const Properties other_key = {{own + "keystore.key", other.broker_key},
                                {own + "keystore.certificate.chain", other.broker_chain}};
  const Properties client_key = {{own + "keystore.location", store_path("client.pem")}};
  const Properties trusts_other = {{own + "client.auth", "required"},
                                   {own + "truststore.location", store_path("quick.p12")},
                                   {own + "truststore.password", "secret3"}};
  const Probe shows_broker = [](const Node& node) {
    const auto& listeners = sockets_of(node).keys();
    return tls::check_same_identity(*listeners.find("TLS")->security->tls,
                                    *secure_listener_of(node).tls, {})
        .ok();
  };
  return {
      {{{own + "client.auth", "required"}}, admits(trusting, false)},
      {{{own + "enabled.protocols", "TLSv1.3"}},
       admits(and_also(trusting, "ssl.enabled.protocols", "TLSv1.2"), false)},
      {{{own + "cipher.suites", "TLS_AES_256_GCM_SHA384"}},
       admits(and_also(trusting, "ssl.cipher.suites", "TLS_AES_128_GCM_SHA256"), false)},
      {{{own + "keystore.type", "JKS"},
        {own + "keystore.location", store_path("broker.jks")},
        {own + "keystore.password", "secret1"},
        {own + "key.password", "secret2"}},
       shows_broker,
       client_key},
      {other_key, admits({{"ssl.truststore.certificates", other.authority}})},
      {{{own + "truststore.type", "JKS"},
        {own + "truststore.location", store_path("trust.jks")},
        {own + "truststore.password", "secret1"}},
       admits(certified),
       trusts_other},
      {{{own + "truststore.certificates", *os::read_bytes(store_path("ca.pem"))}},
       admits(certified),
       trusts_other},
      {{{"listener.name.secure.ssl.endpoint.identification.algorithm", ""}}, [](const Node& node) {
         return !(*sockets_of(node).keys().peers.at(cluster::PeerRole::kBroker))
                     ->tls->checks_host();
       }}};
}

// Equal settings share one login, so another login has other settings than the file.
bool logs_in_otherwise_than_by_the_file(const Node& node) {
  SecurityReader reader(node.config());
  const auto login = [](const SecuritySnapshot& snapshot) {
    return (*snapshot.peers.at(cluster::PeerRole::kBroker))->login;
  };
  return login(*reader.open()) != login(sockets_of(node).keys());
}

// With one key of kafka/localhost@A, as MIT Kerberos writes it.
std::string write_keytab(const std::filesystem::path& folder) {
  using namespace std::string_literals;
  const std::string entry =
      "\0\2\0\1A\0\5kafka\0\11localhost\0\0\0\1\0\0\0\0\1\0\21\0\20"s + std::string(16, 'k');
  std::ofstream(folder / "keytab") << "\5\2\0\0\0"s << static_cast<char>(entry.size()) << entry;
  return folder / "keytab";
}

std::vector<Change> changes_of_logins(const std::filesystem::path& folder) {
  const std::string own = "listener.name.secure.";
  const std::string plain =
      "org.apache.kafka.common.security.plain.PlainLoginModule required "
      "username=\"a\" password=\"b\" user_a=";
  const auto has_password = [](const std::string& password) {
    return [password](const Node& node) {
      return *secure_listener_of(node).sasl->find("PLAIN")->login.option("user_a") == password;
    };
  };
  std::ofstream(folder / "secrets") << "a=provided\n";
  const Properties kerberos = {
      {"sasl.enabled.mechanisms", "GSSAPI"},
      {"sasl.mechanism.inter.broker.protocol", "GSSAPI"},
      {"sasl.kerberos.service.name", "kafka"},
      {own + "gssapi.sasl.jaas.config",
       "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true "
       "principal=\"kafka/localhost@A\" keyTab=\"" +
           write_keytab(folder) + "\";"}};
  const std::string oauth = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLogin";
  const Properties tokens = {
      {"sasl.mechanism.inter.broker.protocol", "OAUTHBEARER"},
      {"sasl.oauthbearer.token.endpoint.url", "http://127.0.0.1:1/never-asked"},
      {own + "oauthbearer.sasl.login.callback.handler.class", oauth + "CallbackHandler"},
      {own + "oauthbearer.sasl.jaas.config", oauth + "Module required clientId=a clientSecret=b;"}};
  std::vector<Change> changes = {
      {{{own + "sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-512"}},
       [](const Node& node) { return secure_listener_of(node).sasl->find("SCRAM-SHA-512"); }},
      {{{own + "plain.sasl.jaas.config", plain + "\"c\";"}}, has_password("c")},
      {{{"config.providers", "file"},
        {"config.providers.file.class",
         "org.apache.kafka.common.config.provider.FileConfigProvider"},
        {own + "plain.sasl.jaas.config",
         plain + "\"${file:" + (folder / "secrets").string() + ":a}\";"}},
       has_password("provided")},
      {{{"sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-256"}},
       logs_in_otherwise_than_by_the_file,
       {{"sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256"},
        {own + "scram-sha-256.sasl.jaas.config",
         "org.apache.kafka.common.security.scram.ScramLoginModule required username=a "
         "password=b;"}}},
      {{{"sasl.kerberos.service.name", "other"}}, logs_in_otherwise_than_by_the_file, kerberos},
      {{{"sasl.kerberos.principal.to.local.rules", "RULE:[1:$1]"}},
       [](const Node& node) {
         const auto& login = secure_listener_of(node).sasl->find("GSSAPI")->login;
         return *login.option(security::GssapiServer::kRules) == "RULE:[1:$1]";
       },
       kerberos}};
  for (const auto& renewal : Properties{{"sasl.kerberos.ticket.renew.window.factor", "0.6"},
                                        {"sasl.kerberos.ticket.renew.jitter", "0.1"},
                                        {"sasl.kerberos.min.time.before.relogin", "5000"}}) {
    changes.push_back({{renewal}, logs_in_otherwise_than_by_the_file, kerberos});
  }
  for (const auto& refresh : Properties{{"sasl.login.refresh.window.factor", "0.6"},
                                        {"sasl.login.refresh.window.jitter", "0.1"},
                                        {"sasl.login.refresh.min.period.seconds", "5"},
                                        {"sasl.login.refresh.buffer.seconds", "6"}}) {
    changes.push_back({{refresh}, logs_in_otherwise_than_by_the_file, tokens});
  }
  return changes;
}

constexpr const char* kListeners =
    "PLAINTEXT://127.0.0.1:0,TLS://127.0.0.1:0,SECURE://127.0.0.1:0,CONTROLLER://127.0.0.1:0";
constexpr const char* kProtocols =
    "PLAINTEXT:PLAINTEXT,TLS:SSL,SECURE:SASL_SSL,CONTROLLER:PLAINTEXT";

Change new_listener() {
  return {{{"listeners", std::string(kListeners) + ",NEW://localhost:0"},
           {"listener.security.protocol.map", std::string(kProtocols) + ",NEW:PLAINTEXT"}},
          [](const Node& node) {
            const Listener* const added = sockets_of(node).listeners().find("NEW");
            return added != nullptr && added->is_listening();
          }};
}

std::vector<Change> changes_of_one_broker(const std::filesystem::path& folder) {
  std::vector<Change> changes = changes_of_tls();
  for (Change& change : changes_of_logins(folder)) changes.push_back(std::move(change));
  changes.push_back(new_listener());
  changes.push_back({{{"cordoned.log.dirs", "*"}}, [](const Node& node) {
                       return node.services().records.log_directories->all().front()->cordoned();
                     }});
  return changes;
}

Change change_of_client_metrics() {
  return {{{"metrics", "a., b."}, {"interval.ms", "100"}, {"match", "client_id=app"}},
          [](const Node& node) {
            const auto select = [&node](const char* client_id) {
              cluster::telemetry::ClientIdentity client;
              client.client_id = client_id;
              return node.services().clients.telemetry->subscriptions().select({}, client);
            };
            return select("app").covers("b.c") && select("app").interval_ms == 100 &&
                   select("other").metrics.empty();
          }};
}

// Only as the default of all brokers: a start removes the broker's own state.
Change loaded_seed() {
  return {{{seeding::kSeedStateConfig, seeding::kSeedLoaded}}, [](const Node& node) {
            const auto step = seeding::next_seed_step(node.services().image->configs(), {1}, 1);
            return step.kind == seeding::SeedStep::Kind::kDone;
          }};
}

class DynamicConfigs : public ::testing::Test {
 protected:
  Properties file(Properties properties = {}) const {
    properties.insert({{"log.dirs", folder_ / "logs"},
                       {"odradek.durability", "relaxed"},
                       {"odradek.create.topics", "tweets"}});
    return properties;
  }
  Properties secured_file(Properties properties) const {
    properties.insert({{"listeners", kListeners},
                       {"advertised.listeners", "PLAINTEXT://127.0.0.1:0,SECURE://127.0.0.1:0"},
                       {"listener.security.protocol.map", kProtocols},
                       {"inter.broker.listener.name", "SECURE"},
                       {"ssl.keystore.location", store_path("quick.p12")},
                       {"ssl.keystore.password", "secret3"},
                       {"ssl.truststore.location", store_path("ca.pem")},
                       {"ssl.allow.dn.changes", "true"},
                       {"ssl.allow.san.changes", "true"},
                       {"sasl.enabled.mechanisms", "PLAIN"},
                       {"sasl.mechanism.inter.broker.protocol", "PLAIN"},
                       {"listener.name.secure.plain.sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required "
                        "username=a password=b user_a=b;"}});
    return file(std::move(properties));
  }

  static wire::Status alter(BrokerThread& broker, client::ConfigResourceType type,
                            const std::string& resource, const Properties& configs,
                            client::ConfigChange::Operation operation = {}) {
    const auto client = client::connect_for_test(broker.bootstrap());
    if (!client.ok()) return client.error();
    std::vector<client::ConfigChange> changes;
    for (const auto& [name, value] : configs) changes.push_back({name, operation, value});
    return client::alter_configs(**client, type, resource, changes);
  }

  // Another thread applies some changes, and no request tells when.
  static bool becomes_true(BrokerThread& broker, const Probe& probe) {
    return eventually([&] { return broker.inspect(probe); });
  }

  void expect_effect(const Change& change, const Properties& properties,
                     client::ConfigResourceType type, const std::string& resource) const {
    SCOPED_TRACE(change.configs.begin()->first);
    std::filesystem::remove_all(folder_ / "logs");
    {
      BrokerThread broker(properties);
      ASSERT_EQ(broker.failure(), "");
      EXPECT_FALSE(broker.inspect(change.is_in_force));
      const auto altered = alter(broker, type, resource, change.configs);
      ASSERT_TRUE(altered.ok()) << altered.error().detail;
      EXPECT_TRUE(becomes_true(broker, change.is_in_force));
    }
    BrokerThread restarted(properties);
    ASSERT_EQ(restarted.failure(), "");
    EXPECT_TRUE(restarted.inspect(change.is_in_force));
  }

  const TemporaryFolder temporary_;
  const std::filesystem::path folder_ = temporary_.path;
};

TEST_F(DynamicConfigs, EveryRowThatClaimsAnEffectIsTried) {
  const auto expect_all = [](Scope scope, const std::vector<std::vector<Change>>& lists) {
    std::set<const cluster::config::ConfigDef*> tried;
    for (const auto& changes : lists) {
      for (const Change& change : changes) {
        for (const auto& [name, value] : change.configs)
          tried.insert(cluster::config::find_config(scope, name));
      }
    }
    for (const auto* row : cluster::config::configs(scope)) {
      const bool claims = row->dynamic() && row->effect == cluster::config::Effect::kYes;
      EXPECT_EQ(tried.contains(row), claims) << row->name;
    }
  };
  expect_all(Scope::kTopic, {changes_of_topics()});
  expect_all(Scope::kBroker, {defaults_of_topics(), changes_of_all_brokers(),
                              changes_of_one_broker(folder_), std::vector{loaded_seed()}});
  expect_all(Scope::kGroup, {changes_of_groups()});
  expect_all(Scope::kClientMetrics, {{change_of_client_metrics()}});
}

TEST_F(DynamicConfigs, OfClientMetricsTakeEffect) {
  expect_effect(change_of_client_metrics(), file(), client::ConfigResourceType::kClientMetrics,
                "apps");
}

TEST_F(DynamicConfigs, OfASeedTakeEffect) {
  expect_effect(loaded_seed(), file(), client::ConfigResourceType::kBroker, "");
}

TEST_F(DynamicConfigs, OfATopicTakeEffect) {
  for (const Change& change : changes_of_topics())
    expect_effect(change, file(), client::ConfigResourceType::kTopic, "tweets");
}

TEST_F(DynamicConfigs, OfAGroupTakeEffect) {
  for (const Change& change : changes_of_groups())
    expect_effect(change, file(), client::ConfigResourceType::kGroup, "readers");
}

TEST_F(DynamicConfigs, DefaultsOfTopicsTakeEffect) {
  for (const Change& change : defaults_of_topics())
    expect_effect(change, file(), client::ConfigResourceType::kBroker, "");
}

TEST_F(DynamicConfigs, OfAllBrokersTakeEffectForAllAndForOne) {
  for (const Change& change : changes_of_all_brokers()) {
    for (const char* resource : {"", "1"})
      expect_effect(change, file(change.in_file), client::ConfigResourceType::kBroker, resource);
  }
}

TEST_F(DynamicConfigs, OfOneBrokerTakeEffect) {
  for (const Change& change : changes_of_one_broker(folder_))
    expect_effect(change, secured_file(change.in_file), client::ConfigResourceType::kBroker, "1");
}

TEST_F(DynamicConfigs, AStoreThatDoesNotOpenIsNotStored) {
  BrokerThread broker(secured_file({}));
  const auto altered = alter(broker, client::ConfigResourceType::kBroker, "1",
                             {{"listener.name.tls.ssl.keystore.location", folder_ / "none"}});
  ASSERT_FALSE(altered.ok());
  EXPECT_EQ(altered.error().code, wire::ErrorCode::kInvalidRequest);
  EXPECT_TRUE(broker.inspect(
      [](const Node& node) { return node.services().image->configs().broker(1).empty(); }));
}

TEST_F(DynamicConfigs, AListenerIsNotAddedOnAPortThatIsTaken) {
  BrokerThread broker(secured_file({}));
  Properties configs = new_listener().configs;
  configs["listeners"] = std::string(kListeners) + ",NEW://" + broker.bootstrap();
  const auto altered = alter(broker, client::ConfigResourceType::kBroker, "1", configs);
  ASSERT_FALSE(altered.ok());
  EXPECT_THAT(altered.error().detail, ::testing::HasSubstr("is in use"));
}

TEST_F(DynamicConfigs, ARemovedListenerClosesItsConnections) {
  BrokerThread broker(secured_file({}));
  const Change added = new_listener();
  ASSERT_TRUE(alter(broker, client::ConfigResourceType::kBroker, "1", added.configs).ok());
  ASSERT_TRUE(becomes_true(broker, added.is_in_force));
  const uint16_t port = broker.inspect(
      [](const Node& node) { return sockets_of(node).listeners().find("NEW")->port(); });
  const auto connection =
      client::BrokerConnection::open({"127.0.0.1", port}, {}, client::test_caller());
  ASSERT_TRUE(connection.ok());
  ASSERT_TRUE(alter(broker, client::ConfigResourceType::kBroker, "1", added.configs,
                    client::ConfigChange::Operation::kDelete)
                  .ok());
  ASSERT_TRUE(becomes_true(broker, [](const Node& node) {
    return sockets_of(node).listeners().find("NEW") == nullptr &&
           sockets_of(node).clients().count_by_listener()["NEW"] == 0;
  }));
  EXPECT_FALSE((*connection)->call<wire::MetadataResponse>(wire::MetadataRequest()).ok());
}

}  // namespace
}  // namespace server
