include("${PROJECT_SOURCE_DIR}/cmake/EmbeddedFiles.cmake")

# Everything but the entry points is a library, so that tests link it.
add_library(cmd STATIC)
target_link_libraries(cmd PUBLIC cluster
  PRIVATE deps_beast deps_protobuf deps_uv deps_re2 deps_pcre2 deps_yaml deps_zlib OpenSSL::SSL CLI11::CLI11 nlohmann_json::nlohmann_json
    $<$<PLATFORM_ID:Linux>:resolv>)

# Ninja starts the batches in this order.  The long ones come first, so that no core waits at the end.
add_batch(cmd node broker/api/records broker/api/groups broker/api/discovery broker/api/transactions broker/api/access)
add_batch(cmd small broker/testing/intercept/findings)
add_batch(cmd small broker/api/cluster broker/api/configs broker/api/hints broker/api/quorum broker/api/security broker/api/telemetry
  broker/api/races broker/api/topics broker/testing/intercept)
add_batch(cmd node broker/api)
add_batch(cmd small broker/server/node broker/server/listeners)
add_batch(cmd node broker/server)
add_batch(cmd commands cli/admin cli/broker cli/control cli/data cli/records cli/perf)
add_batch(cmd commands shims/kafka shims/kcat)
add_batch(cmd commands shims cli/compose cli/redpanda)
add_batch(cmd commands cli)
add_batch(cmd commands schema/protobuf EXCLUDE "/(cost|json_reader|layout|wire_format)\\.cc$")
# The registry parses all its records before it serves, which takes much longer with -Os.
add_batch(cmd node services/registry/state)
# The validator and the rest of Protobuf run for each record of `produce` and `import`.
add_batch(cmd node schema/json_schema schema/protobuf)
add_batch(cmd small_catching schema)
add_batch(cmd small services/registry)
add_batch(cmd small client)
add_batch(cmd node dataset/files dataset/encoding dataset/import)
add_batch(cmd small dataset)
add_batch(cmd small services/rest)
add_batch(cmd small_catching broker/testing/chaos broker/testing/events)
add_batch(cmd small_catching broker/http broker/metrics broker/testing)
add_batch(cmd small_catching platform/http)
add_batch(cmd small platform/security)
add_batch(cmd node platform/tls platform/os)
add_system_batch(cmd node platform/os)
embed_files(cmd odradek_web_files broker/http/console/web *.html *.css *.js *.mjs *.svg)
embed_files(cmd odradek_image_files "${PROJECT_SOURCE_DIR}/docker" *)
embed_version(cmd)

add_executable(odradek main.cc)
target_link_libraries(odradek PRIVATE deps_allocator cmd)
link_optimized_first(odradek cmd)

# What odradek starts for Kerberos, which Debian has as shared libraries only: the one program that needs them.
find_system_sources(memory_file platform/os/memory_file ${system_folders})
add_executable(odradek_kerberos platform/kerberos/main.cc ${memory_file})
target_link_libraries(odradek_kerberos PRIVATE odradek_options deps_kerberos)
set_target_properties(odradek_kerberos PROPERTIES OUTPUT_NAME odradek-kerberos)
add_dependencies(odradek odradek_kerberos)
