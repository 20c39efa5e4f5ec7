# The generator runs at build time: schema/*.json -> generated/wire/.
# A library, so that its tests link it.
add_library(wire_codegen STATIC)
target_link_libraries(wire_codegen PRIVATE odradek_options deps_absl nlohmann_json::nlohmann_json)
add_batch(wire_codegen catching codegen)
add_executable(kafka_codegen codegen/main.cc)
target_link_libraries(kafka_codegen PRIVATE tier_catching wire_codegen)
target_precompile_headers(kafka_codegen REUSE_FROM tier_catching)

include(generated.cmake)

add_library(wire STATIC)
target_link_libraries(wire PUBLIC odradek_options wire_generated_headers deps_spdlog deps_absl nlohmann_json::nlohmann_json
  PRIVATE deps_zlib deps_snappy deps_lz4 deps_zstd deps_xxhash)
add_batch(wire catching log json)
add_batch(wire hot .)
add_batch_of_sources(wire hot hot_messages ${generated_hot_apis} ${generated_records} ${generated_tables})
add_batch_of_sources(wire cold cold_messages ${generated_apis} ${generated_tools})

# Every message behind one interface, for the tests.
add_library(wire_registry STATIC EXCLUDE_FROM_ALL)
target_link_libraries(wire_registry PUBLIC wire)
add_batch_of_sources(wire_registry cold messages ${generated_registry})
