// kafka-storage: StorageTool of Apache Kafka, whose options the verb `storage` has.
#include "cmd/cli/program/cli.h"
#include "cmd/shims/shims.h"

namespace cli::shims {
namespace {

// StorageTool's short options that take a value.
constexpr std::string_view kLettersWithValue = "cfIrSt";

// argparse4j reads -t=ID as -t ID, which lets an id begin with a dash.  CLI11 would take "=ID".
Words split_at_equals_signs(const Words& words) {
  Words split;
  for (const std::string& word : words) {
    if (word.size() > 2 && word[0] == '-' && word[2] == '=' &&
        kLettersWithValue.find(word[1]) != std::string_view::npos) {
      split.insert(split.end(), {word.substr(0, 2), word.substr(3)});
    } else {
      split.push_back(word);
    }
  }
  return split;
}

}  // namespace

int kafka_storage(const Words& words) {
  const SingleCommand storage{
      .program = "kafka-storage", .description = "Formats log directories.", .command = "storage"};
  return run_single_command(storage, split_at_equals_signs(words)) == 0 ? 0 : 1;
}

}  // namespace cli::shims
