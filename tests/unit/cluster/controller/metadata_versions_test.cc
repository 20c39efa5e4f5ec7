// What the controller does only from a certain metadata.version on.
#include <gtest/gtest.h>

#include "cluster/controller/activation.h"
#include "tests/unit/cluster/controller/harness.h"

namespace cluster::controller {
namespace {

using wire::ErrorCode;

ControllerOptions options_of_release(const char* release) {
  auto options = Cluster::default_options();
  options.bootstrap_records =
      bootstrap_records(default_feature_levels(*metadata::metadata_version_level(release)));
  return options;
}

// Of a release that knows no feature.
void register_old_controller(Cluster& cluster, wire::NodeId id) {
  wire::ControllerRegistrationRequest request;
  request.controller_id = id;
  ASSERT_EQ(cluster.call(&Controller::register_controller, request).error_code, ErrorCode::kNone);
}

ErrorCode unregister_controller_id(Cluster& cluster, wire::NodeId id) {
  wire::UnregisterControllerRequest request;
  request.controller_id = id;
  return cluster.call(&Controller::unregister_controller, request).error_code;
}

TEST(UnregisterController, ARemovedControllerNoLongerHoldsFeaturesBack) {
  Cluster cluster;
  cluster.start(1);
  register_old_controller(cluster, 2);
  wire::UpdateFeaturesRequest upgrade;
  upgrade.feature_updates.emplace_back().feature = "kraft.version";
  upgrade.feature_updates[0].max_version_level = 1;
  EXPECT_EQ(cluster.call(&Controller::update_features, upgrade).error_code,
            ErrorCode::kInvalidUpdateVersion);
  EXPECT_EQ(unregister_controller_id(cluster, 2), ErrorCode::kNone);
  EXPECT_FALSE(cluster.image().cluster().controllers.contains(2));
  EXPECT_EQ(cluster.call(&Controller::update_features, upgrade).error_code, ErrorCode::kNone);
  EXPECT_EQ(unregister_controller_id(cluster, 2), ErrorCode::kControllerIdNotRegistered);
  EXPECT_EQ(unregister_controller_id(cluster, FakeMetadataLog::kSelf), ErrorCode::kInvalidRequest);
}

TEST(UnregisterController, NeedsItsMetadataVersion) {
  Cluster cluster(options_of_release("4.4-IV1"));
  cluster.start(1);
  register_old_controller(cluster, 2);
  EXPECT_EQ(unregister_controller_id(cluster, 2), ErrorCode::kUnsupportedVersion);
  EXPECT_TRUE(cluster.image().cluster().controllers.contains(2));
}

ErrorCode create_acl_for_host(const char* release, const std::string& host) {
  Cluster cluster(options_of_release(release));
  cluster.start(1);
  wire::CreateAclsRequest request;
  // User:anna may read the topic.
  request.creations.push_back({.resource_type = 2,
                               .resource_name = "tweets",
                               .resource_pattern_type = 3,
                               .principal = "User:anna",
                               .host = host,
                               .operation = 3,
                               .permission_type = 3});
  const ErrorCode error = cluster.call(&Controller::create_acls, request).results.at(0).error_code;
  EXPECT_EQ(cluster.image().acls().empty(), error != ErrorCode::kNone);
  return error;
}

TEST(AclHosts, ASubnetNeedsItsMetadataVersionAndMustParse) {
  EXPECT_EQ(create_acl_for_host("4.4-IV0", "10.0.0.0/8"), ErrorCode::kUnsupportedVersion);
  EXPECT_EQ(create_acl_for_host("4.4-IV1", "10.0.0.0/8"), ErrorCode::kNone);
  EXPECT_EQ(create_acl_for_host("4.4-IV1", "10.0.0.0/33"), ErrorCode::kInvalidRequest);
  EXPECT_EQ(create_acl_for_host("4.3", ""), ErrorCode::kInvalidRequest);
}

}  // namespace
}  // namespace cluster::controller
