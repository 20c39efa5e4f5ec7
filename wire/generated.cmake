# schema/*.json -> ${CMAKE_BINARY_DIR}/generated/wire/: one header and one source per API or record, and a few tables.
# Sets the lists of sources generated_*; the target wire_generated stands for the files being there and up to date.
set(schema_dir "${CMAKE_CURRENT_SOURCE_DIR}/schema")
set(generated_dir "${CMAKE_BINARY_DIR}/generated")

file(GLOB api_schemas CONFIGURE_DEPENDS schema/[0-9]*.json)
file(GLOB record_schemas CONFIGURE_DEPENDS schema/*/*.json)

# What the generator writes: 12_heartbeat.json -> api/heartbeat, metadata/topic_record.json -> metadata/topic_record.
set(api_name "^.*/[0-9]+_([^/]*)\\.json$")
list(TRANSFORM api_schemas REPLACE "${api_name}" "api/\\1" OUTPUT_VARIABLE apis)
list(TRANSFORM record_schemas REPLACE "^.*/([^/]*/[^/]*)\\.json$" "\\1" OUTPUT_VARIABLE records)
set(tables api_table error_code)
set(tools record_json record_registry)
set(registry api_json message_registry)
set(headers ${apis} ${records} api_declarations api_key_values api_messages error_code)
list(TRANSFORM headers REPLACE ".+" "${generated_dir}/wire/\\0.h")
foreach(kind apis records tables tools registry)
  list(TRANSFORM ${kind} REPLACE ".+" "${generated_dir}/wire/\\0.cc" OUTPUT_VARIABLE generated_${kind})
endforeach()

# The files are byproducts of a stamp, and written only when their text changes: a schema rebuilds only what uses it.
add_custom_command(
  OUTPUT "${generated_dir}/codegen.stamp"
  BYPRODUCTS ${headers} ${generated_apis} ${generated_records} ${generated_tables} ${generated_tools}
    ${generated_registry}
  COMMAND kafka_codegen "${schema_dir}" "${generated_dir}"
  COMMAND ${CMAKE_COMMAND} -E touch "${generated_dir}/codegen.stamp"
  DEPENDS kafka_codegen ${api_schemas} ${record_schemas} "${schema_dir}/errors.json"
  COMMENT "Generating the messages of the protocol"
  VERBATIM)
add_custom_target(wire_generated DEPENDS "${generated_dir}/codegen.stamp")

# A target that links this is compiled after the generator has run.
add_library(wire_generated_headers INTERFACE)
add_dependencies(wire_generated_headers wire_generated)
