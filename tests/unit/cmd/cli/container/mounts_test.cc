#include "cmd/cli/container/mounts.h"

#include <gmock/gmock.h>

namespace cli::container {
namespace {

Storage storage_of_source(const std::string& source, const std::string& type = "ext4") {
  return parse_mounts("36 35 98:0 " + source + " /data rw master:1 - " + type + " /dev/vda rw\n")
      .at(0)
      .storage;
}

TEST(Mounts, TellVolumesOfUsersFromThoseOfEngines) {
  const std::string id(64, 'a');
  EXPECT_EQ(storage_of_source("/var/lib/docker/volumes/shop_kafka/_data"), Storage::kVolume);
  EXPECT_EQ(storage_of_source("/srv/kafka"), Storage::kVolume);
  EXPECT_EQ(storage_of_source("/"), Storage::kVolume);
  EXPECT_EQ(storage_of_source("/var/lib/docker/volumes/" + id + "/_data"), Storage::kAnonymous);
  EXPECT_EQ(storage_of_source("/" + id + "/_data"), Storage::kAnonymous);
  EXPECT_EQ(storage_of_source("/containers/" + id + "/volumes/" + id), Storage::kAnonymous);
  EXPECT_EQ(storage_of_source("/pods/1/volumes/kubernetes.io~empty-dir/tmp"), Storage::kPod);
  EXPECT_EQ(storage_of_source("/", "tmpfs"), Storage::kMemory);
}

TEST(Mounts, SkipTheRootAndLinesOfAnotherForm) {
  EXPECT_THAT(parse_mounts("1 0 0:1 / / rw - overlay overlay rw\n\nnonsense\n2 1 0:2 / /a rw -\n"
                           "3 1 8:1 /x /my\\040data\\1 rw - ext4 /dev/sda rw"),
              testing::ElementsAre(Mount{"/my data\\1", Storage::kVolume}));
}

TEST(Mounts, TheNearestAndLatestHoldsAPath) {
  const std::vector<Mount> mounts = {{"/kafka/data", Storage::kAnonymous},
                                     {"/kafka", Storage::kPod},
                                     {"/kafka/data", Storage::kVolume}};
  EXPECT_EQ(mount_of(mounts, "/kafka/data/1"), mounts[2]);
  EXPECT_EQ(mount_of(mounts, "/kafka/database"), mounts[1]);
  EXPECT_EQ(mount_of(mounts, "/kafka-logs"), Mount());
}

}  // namespace
}  // namespace cli::container
