add_library(storage STATIC)
target_link_libraries(storage PUBLIC wire
  PRIVATE deps_rocksdb deps_xxhash)
add_batch(storage hot kv fs)
allow_exceptions(storage_kv)  # RocksDB 11 throws in its headers
add_batch(storage hot .)
