// Reads which topics a data folder has (docs/reference/data-folder.md).
//
//   odradek.json          topics, groups and schemas; optional
//   TOPIC.json, .csv ...  plain values
//   records/TOPIC.jsonl   whole records
//   schemas/              the texts of schemas
#pragma once

#include <map>
#include <string>

#include "cmd/client/dataset/files/record_file.h"
#include "cmd/client/dataset/manifest.h"

namespace dataset {

inline constexpr const char* kManifestFile = "odradek.json";
inline constexpr const char* kRecordsFolder = "records";
inline constexpr const char* kSchemasFolder = "schemas";

struct DataFile {
  std::string path;
  FileFormat format = FileFormat::kJson;
};

struct Folder {
  Manifest manifest;                      // with the texts of its schemas
  std::map<std::string, DataFile> files;  // by topic, which the manifest may lack
};

// `warn` hears of each file that is left out, unless it is such as README.md or .DS_Store.
wire::Result<Folder> read_folder(const std::string& path, const Warn& warn);

// For a file or a folder that cannot be used.
wire::Error file_error(std::string detail);

}  // namespace dataset
