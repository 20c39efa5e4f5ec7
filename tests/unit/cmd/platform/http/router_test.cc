#include "cmd/platform/http/router.h"

#include <gmock/gmock.h>

namespace http {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::Optional;

TEST(HttpRouter, SplitsAPathLiterallyOrAsJavaDoes) {
  EXPECT_THAT(literal_segments("/a//%62/"), ElementsAre("a", "", "%62", ""));
  EXPECT_THAT(decoded_segments("/a//%62%2Fc/"), ElementsAre("a", "b/c"));
}

TEST(HttpRouter, GivesTheTextOfEachPlaceholder) {
  const auto match = [](const char* pattern, const char* path) {
    return match_path(pattern, literal_segments(path));
  };
  EXPECT_THAT(match("/a/*name/#", "/a/b/7"), Optional(ElementsAre("b", "7")));
  EXPECT_THAT(match("/a/...", "/a/b/c"), Optional(ElementsAre("b/c")));
  EXPECT_THAT(match("/a/...", "/a"), Optional(ElementsAre("")));
  for (const char* path : {"/a", "/a/#", "/a/-1", "/a/2147483648", "/a/1/", "/ab/1"})
    EXPECT_EQ(match("/a/#", path), std::nullopt) << path;
}

TEST(HttpRouter, TellsAWrongMethodFromAWrongPath) {
  constexpr Route<int> kTable[] = {{"GET", "a/*", 1}, {"PUT", "a/b", 2}, {"PUT", "a/*", 3}};
  EXPECT_EQ(find_route(kTable, "PUT", Segments{"a", "b"})->route->handler, 2);
  EXPECT_THAT(find_route(kTable, "POST", Segments{"a", "c"}).error().methods,
              ElementsAre("GET", "PUT"));
  EXPECT_THAT(find_route(kTable, "GET", Segments{"a"}).error().methods, IsEmpty());
  EXPECT_EQ(find_route(kTable, "POST", Segments{"a", "b"}).error().allow(), "GET, HEAD, PUT");
}

}  // namespace
}  // namespace http
