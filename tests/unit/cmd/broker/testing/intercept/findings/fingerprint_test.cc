#include "cmd/broker/testing/intercept/findings/fingerprint.h"

#include <gmock/gmock.h>

#include "wire/records/message_set_builder.h"
#include "wire/records/record_batch_builder.h"

namespace api::findings {
namespace {

TEST(Fingerprint, IsTheSameInAnyFormatAndWithAnyTimestampOrHeader) {
  const wire::Compression gzip{.type = wire::CompressionType::kGzip, .level = {}};
  wire::BatchOptions options;
  options.compression = gzip;
  wire::RecordBatchBuilder batch(options);
  batch.append(1, "key", "value", std::vector<wire::RecordHeader>{{"trace", "7"}});
  wire::MessageSetBuilder messages({});
  messages.append(0, 2, "key", "value");
  const wire::Bytes built = batch.build();
  EXPECT_THAT(fingerprints_of(built), testing::ElementsAre(fingerprint_of("key", "value")));
  EXPECT_EQ(fingerprints_of(messages.build()), fingerprints_of(built));
  EXPECT_THAT(fingerprints_of(built.slice(0, built.size() - 1)), testing::IsEmpty());
  EXPECT_THAT(fingerprints_of({}), testing::IsEmpty());
  EXPECT_NE(fingerprint_of("keyv", "alue").exact, fingerprint_of("key", "value").exact);
}

TEST(Fingerprint, RecordsAreSimilarIfOnlyTheirCountOfAttemptsDiffers) {
  const auto similar = [](std::string_view value) { return fingerprint_of({}, value).similar; };
  for (const char* retry : {R"({"order":5,"attempt":2})", R"({"retry_count":1,"order":5})",
                            R"({"order":5,"isRetry":true})"})
    EXPECT_EQ(similar(R"({"order":5})"), similar(retry)) << retry;
  EXPECT_EQ(similar("order 5"), similar("order 5 (retry 1)"));
  EXPECT_NE(similar(R"({"attempt":1,"order":5})"), similar(R"({"attempt":1,"order":6})"));
  EXPECT_NE(similar("retrieved 17"), similar("retrieved 18"));
  EXPECT_NE(similar("retry-1"), similar("retry-2"));
  EXPECT_NE(similar("1 23"), similar("12 3"));
}

TEST(Fingerprint, RecordsAreSimilarIfOnlyIdsAndTimesDiffer) {
  const auto similar = [](std::string_view value) { return fingerprint_of({}, value).similar; };
  EXPECT_EQ(similar("7 at 1767679184.5 id 0f8fad5b-d9cb-469f-a165-70867728950e"),
            similar("7 at 1767679185.25 id 7c9e6679-7425-40de-944b-e07fc1f90ae7"));
  EXPECT_NE(similar("order-17"), similar("order-18"));
  EXPECT_EQ(similar("\x08\x01"), similar("\x08\x02"));
  EXPECT_NE(fingerprint_of("\x01", "a").similar, fingerprint_of("\x02", "a").similar);
  EXPECT_NE(fingerprint_of("anna", "1").similar, fingerprint_of("anna", "2").similar);
  EXPECT_EQ(fingerprint_of("anna", "1").key, fingerprint_of("anna", "2").key);
  EXPECT_EQ(fingerprint_of("anna", "\x01").similar, fingerprint_of("anna", "\x02").similar);
}

}  // namespace
}  // namespace api::findings
