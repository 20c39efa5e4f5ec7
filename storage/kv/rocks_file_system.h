// RocksDB's files, with checksums (file_checksums.h) and without syncs.
//
// What it holds is a cache of the logs, and the mark of its folder (boot_mark.h) tells whether a stop of
// the machine may have taken some of it.  So RocksDB never waits for the disk, which a starting broker
// needs for its own logs; RocksStore syncs the folder once, when it closes.
//
// The program lets RocksDB go its own way to the disk (docs/internals/decisions/0006); the crash matrix sends
// it through the file-system port, so that a faulty file system stops, tears and forgets its writes
// like all others.  Directories and names pass through unchanged.
#pragma once

#include <memory>

#include "storage/fs/file_system.h"
#include "storage/kv/file_checksums.h"

namespace rocksdb {
class Env;
}

namespace storage {

// Environments with RocksDB's own clock and threads.  The first has its own files, too.
// REQUIRES: `checksums` and `files` outlive the result.
std::unique_ptr<rocksdb::Env> make_rocks_environment(FileChecksums& checksums);
std::unique_ptr<rocksdb::Env> make_rocks_environment(FileChecksums& checksums, FileSystem& files);

}  // namespace storage
