// Loads a data folder into any Kafka cluster.  It reads each file twice: check() finds what is wrong
// before write() changes anything.  It blocks.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cmd/dataset/folder.h"
#include "cmd/dataset/import/key_placement.h"
#include "cmd/dataset/import/next_records.h"
#include "cmd/dataset/import/schema_import.h"
#include "cmd/dataset/import/target_topic.h"
#include "cmd/dataset/import/topic_encoder.h"
#include "cmd/dataset/import/topic_file.h"
#include "cmd/dataset/progress.h"

namespace dataset {

struct ImportOptions {
  std::string folder;
  Purpose purpose = Purpose::kImport;
  std::vector<std::string> topics;               // names or patterns (topic_choice.h); none: all
  std::map<std::string, std::string> new_names;  // by the names in the folder
  bool has_groups = true;
  bool has_schemas = true;
  // This also decides about a key whose schema gets another id.
  MisplacedKeys misplaced_keys = MisplacedKeys::kUnsaid;
  TargetTopic::HarmfulConfigs harmful_configs = TargetTopic::HarmfulConfigs::kRefuse;
  // The user has named a registry, so its subjects encode files of values, too.
  bool names_registry = false;
  // Asked for each topic that has records already.  An error refuses the import.
  std::function<wire::Status(const std::string& topic)> check_append;
  // Asked only if the import needs it.
  std::function<wire::Result<registry::RegistryClient>()> find_registry;
};

class Import {
 public:
  // REQUIRES: client and progress outlive this.
  Import(client::Client& client, ImportOptions options, Progress& progress);

  wire::Status check();
  // REQUIRES: check() has passed, for these two.
  std::vector<TouchedTopic> topics() const;
  wire::Result<Summary> write();
  // After a failure.  Warns of records that stay, in topics that are not its own.
  wire::Status undo();

 private:
  struct Topic {
    std::string name;  // in the folder
    TopicEntry entry;
    TargetTopic target;
    NextRecords next_records;
    TopicEncoder encoder;
    std::optional<TopicFile> file = {};
    std::optional<Partitioning> partitioning = {};
    std::optional<KeyPlacement> placement = {};  // from check_records() on
    int64_t moved_records = 0;                   // by the last reading of its file
    std::string misfit = {};  // why the folder's subject does not encode its file
    // The schemas and the ids of the keys that are bound to a partition.
    std::set<std::pair<std::string, int32_t>> key_ids = {};
    std::set<Part> encoded_parts = {};  // of the records that the target has already
    bool is_begun = false;
    bool is_checked = false;
  };
  using Offsets = std::map<client::TopicPartition, wire::Offset>;

  wire::Status choose(Folder folder);
  wire::Status add_topic(const std::string& name, const std::string& target, Folder& folder);
  wire::Status find_subjects(const std::string& name, Topic& topic);
  wire::Status use_named_subject(const std::string& subject, Topic& topic, Part part);
  // TOPIC-key or TOPIC-value, which odradek.json does not name.
  wire::Status use_own_subject(const std::string& name, Topic& topic, Part part);
  // If the folder lacks the subject, `asks_registry` looks for it there.  False if it is not found.
  wire::Result<bool> use_subject(const std::string& subject, Topic& topic, Part part,
                                 bool asks_registry);
  // Loads the file without the topic's own subject, and warns of that.
  void load_plain(Topic& topic, Part part, const std::string& misfit);
  // Fails for a line by hand in records/ that would stay plain, although its topic has a schema.
  wire::Status check_plain_line(const Topic& topic, FileRecord& next) const;
  // Fails for a record that would stay plain among the encoded ones of its target.
  wire::Status check_plain_record(const Topic& topic, FileRecord& next) const;
  // Why a record cannot be encoded; empty if all can.
  wire::Result<std::string> find_misfit(Topic& topic);
  wire::Status connect_registry();
  std::string partitioning_path(const std::string& name) const;
  wire::Status examine_cluster();
  wire::Status check_records(Topic& topic);
  wire::Status check_schemas();
  wire::Status check_groups();
  wire::Status check_key_ids(const Topic& topic) const;
  wire::Status for_each_record(Topic& topic, TopicFile::Visit visit);
  wire::Status rewrite_ids(const Topic& topic, FileRecord& record) const;
  wire::Status write_topic(Topic& topic);
  // `offsets` has the numbers of some records in the file, and gets their offsets.
  wire::Status write_records(Topic& topic, const client::ProducerOptions& options,
                             std::map<int64_t, wire::Offset>& offsets);
  wire::Status commit(const std::string& group, const Offsets& offsets);

  client::Client& client_;
  const ImportOptions options_;
  Progress& progress_;
  const Warn warn_;
  std::optional<FolderSchemas> folder_schemas_;
  int64_t stated_format_ = 0;
  EncodingMemo memo_;  // of all topics, which check() and write() read in one order
  std::list<Topic> topics_;
  std::optional<registry::RegistryClient> registry_;
  std::optional<SchemaImport> schemas_;     // none: records keep their ids
  std::map<std::string, Offsets> commits_;  // by group
  Summary summary_;
};

}  // namespace dataset
