#include <string>

#include "tests/unit/cmd/services/registry/registry_fixture.h"

namespace registry {
namespace {

class KnownIds : public RegistryFixture {
 protected:
  bool is_known(const std::string& target) const {
    http::ServerRequest sent;
    sent.set_target(target);
    return asks_for_known_id(store_, sent);
  }
};

TEST_F(KnownIds, AreThoseThatNoLaterRecordCanGiveToAnotherSchema) {
  ASSERT_EQ(add("orders-value", text(1)), "1/1");
  EXPECT_TRUE(is_known("/schemas/ids/1"));
  EXPECT_TRUE(is_known("/schemas/ids/1?fetchMaxId=false&subject=orders-value"));
  EXPECT_FALSE(is_known("/schemas/ids/2"));
  EXPECT_FALSE(is_known("/schemas/ids/1?subject=invoices-value"));
  EXPECT_FALSE(is_known("/schemas/ids/1?fetchMaxId=true"));
  EXPECT_FALSE(is_known("/schemas/ids/1/versions"));
}

}  // namespace
}  // namespace registry
