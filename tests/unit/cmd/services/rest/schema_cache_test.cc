#include "cmd/services/rest/schema_cache.h"

#include <fmt/core.h>
#include <gtest/gtest.h>

namespace rest {
namespace {

class RestSchemaCache : public testing::Test {
 protected:
  // Returns the id, or 0 after a failure.
  int32_t find(const std::string& subject, std::chrono::seconds later = {},
               const std::string& user = "") {
    SchemaChoice choice;
    choice.subject = subject;
    choice.version = 1;
    const auto found =
        cache_.find({registry_, false, user}, choice, std::chrono::steady_clock::now() + later);
    return found ? (*found)->id : 0;
  }

  int status_ = 200;
  int id_ = 1;
  int requests_ = 0;
  registry::RegistryClient registry_{[this](const registry::RegistryClient::Request&) {
    ++requests_;
    return http::Response{
        status_, fmt::format(R"({{"id":{},"version":1,"schema":"\"int\"","message":"no"}})", id_)};
  }};
  SchemaCache cache_;
};

TEST_F(RestSchemaCache, AsksAnotherRegistryAgainAfterAWhile) {
  EXPECT_EQ(find("a"), 1);
  id_ = 2;
  EXPECT_EQ(find("a"), 1);
  EXPECT_EQ(find("a", {}, "anna"), 2);
  EXPECT_EQ(find("a", SchemaCache::kTrustedAge), 2);
}

TEST_F(RestSchemaCache, KeepsASchemaWhileTheRegistryIsAwayButNotAfterItsDeletion) {
  EXPECT_EQ(find("a"), 1);
  status_ = 503;
  EXPECT_EQ(find("a", SchemaCache::kTrustedAge), 1);
  status_ = 404;
  EXPECT_EQ(find("a", 2 * SchemaCache::kTrustedAge), 0);
}

TEST_F(RestSchemaCache, ForgetsTheSchemaThatWasUsedLongestAgo) {
  const std::string third(SchemaCache::kBytesMax / 3, 'x');
  for (const char* const name : {"a", "b", "a", "c", "a"}) find(name + third);
  EXPECT_EQ(requests_, 3);
  find("b" + third);
  EXPECT_EQ(requests_, 4);
}

}  // namespace
}  // namespace rest
