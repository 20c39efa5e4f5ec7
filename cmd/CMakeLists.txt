include("${PROJECT_SOURCE_DIR}/cmake/WebFiles.cmake")

# Everything but the entry points is a library, so that tests link it.
add_library(cmd STATIC)
target_link_libraries(cmd PUBLIC cluster
  PRIVATE deps_beast deps_uv deps_re2 deps_pcre2 deps_yaml OpenSSL::SSL CLI11::CLI11 nlohmann_json::nlohmann_json)

# Ninja starts the batches in this order.  The long ones come first, so that no core waits at the end.
add_batch(cmd cold server/node server/listeners)
add_batch(cmd cold api/table api/cluster api/configs api/intercept api/quorum api/security api/share api/streams api/telemetry api/topics)
add_batch(cmd hot server api/share_fetch)
add_batch(cmd hot api)
add_batch(cmd catching cli/shims/rpk cli/compose cli/admin cli/doctor)
add_batch(cmd cold cli/shims/kafka cli/shims/kcat)
add_batch(cmd warm cli/records security)
add_batch(cmd cold cli/container)
add_batch(cmd catching cli)  # the only batch with CLI11
add_batch(cmd catching console)
add_batch(cmd catching .)
embed_web_files(cmd console/web)

add_executable(odradek main.cc)
target_link_libraries(odradek PRIVATE cmd)
link_optimized_first(odradek cmd)

# What odradek starts for Kerberos, which Debian has as shared libraries only: the one program that needs them.
add_executable(odradek_kerberos kerberos/main.cc)
target_link_libraries(odradek_kerberos PRIVATE odradek_options deps_kerberos)
set_target_properties(odradek_kerberos PROPERTIES OUTPUT_NAME odradek-kerberos)
add_dependencies(odradek odradek_kerberos)
