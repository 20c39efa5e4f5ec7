# How the sources are compiled: in batches by folder, or each alone.  See "Build time" in README.md.

# add_tier(NAME OPTIONS [HEADER...]): the target tier_NAME, with a list of compiler options and the headers precompiled for them.
# The headers are those that nearly every batch includes.  Project headers are not among them: they would wait for the generator.
function(add_tier name options)
  file(CONFIGURE OUTPUT "${CMAKE_BINARY_DIR}/empty.cc" CONTENT "")
  add_library(tier_${name} OBJECT EXCLUDE_FROM_ALL "${CMAKE_BINARY_DIR}/empty.cc")
  target_link_libraries(tier_${name} PUBLIC odradek_options deps_absl deps_spdlog)
  target_compile_options(tier_${name} PUBLIC ${options})
  target_precompile_headers(tier_${name} PRIVATE
    <algorithm> <array> <charconv> <chrono> <cstdint> <cstring> <deque> <functional> <map> <memory> <mutex> <optional> <set> <span>
    <string> <string_view> <unordered_map> <utility> <variant> <vector>
    <absl/container/flat_hash_map.h> <absl/functional/any_invocable.h> <fmt/core.h> ${ARGN})
endfunction()

# The command line, which calls CLI11 and yaml-cpp, and the generator.  -O2 would make them no faster: they wait for brokers and files.
# It comes first, because all else waits for the generator.
add_tier(commands $<IF:$<CONFIG:Debug>,-O0,-O1> <nlohmann/json.hpp>)
target_link_libraries(tier_commands PUBLIC nlohmann_json::nlohmann_json)

# What serves records and groups has the build type's level.  GCC stops inlining when a unit has grown by 40 %, which a batch reaches
# before its hot calls.  Processors reorder instructions themselves, and identical functions are rare: these two passes only cost time.
set(node_options "$<$<CXX_COMPILER_ID:GNU>:--param=inline-unit-growth=100;-fno-schedule-insns2;-fno-ipa-icf>")
# Our code returns its errors, so it needs no code that cleans up after an exception.  That code is slow to compile.
add_tier(node "-fno-exceptions;${node_options}")
# The same for the callers of libraries that throw: RocksDB, Beast and nlohmann/json.
add_tier(catching "${node_options}")

# Code that no produce, fetch, commit or heartbeat of a client runs.  -Os inlines little, so it compiles sooner, and to half the size.
set(small_options "$<$<NOT:$<CONFIG:Debug>>:-Os>;$<$<CXX_COMPILER_ID:GNU>:-fno-schedule-insns2;-fno-ipa-icf>")
add_tier(small "-fno-exceptions;${small_options}")
add_tier(small_catching "${small_options}" <nlohmann/json.hpp>)
target_link_libraries(tier_small_catching PUBLIC nlohmann_json::nlohmann_json)

# add_batch(TARGET TIER FOLDER... [EXCLUDE REGEX]): adds to TARGET the sources in and below the folders, except entry points, the
# sources of one system, and those of earlier batches.  So a subfolder comes before its parent.  TARGET must have its libraries already.
function(add_batch target tier)
  cmake_parse_arguments(PARSE_ARGV 2 arg "" EXCLUDE "")
  set(sources "")
  foreach(folder IN LISTS arg_UNPARSED_ARGUMENTS)
    cmake_path(ABSOLUTE_PATH folder NORMALIZE OUTPUT_VARIABLE path)
    cmake_path(APPEND path *.cc)
    file(GLOB_RECURSE found CONFIGURE_DEPENDS "${path}")
    if(NOT found)
      message(FATAL_ERROR "add_batch(${target}): the folder ${folder} has no sources")
    endif()
    list(APPEND sources ${found})
  endforeach()
  list(FILTER sources EXCLUDE REGEX "[/_]main\\.cc$")
  list(FILTER sources EXCLUDE REGEX "/(linux|linux/extensions|posix|darwin)/[^/]+$")
  if(arg_EXCLUDE)
    list(FILTER sources EXCLUDE REGEX "${arg_EXCLUDE}")
  endif()
  get_property(taken GLOBAL PROPERTY batched_sources)
  list(REMOVE_ITEM sources ${taken})
  set_property(GLOBAL APPEND PROPERTY batched_sources ${sources})

  list(GET arg_UNPARSED_ARGUMENTS 0 name)
  string(REGEX REPLACE "^\\.$" rest name "${name}")
  string(MAKE_C_IDENTIFIER "${name}" name)
  if(sources)
    add_batch_of_sources(${target} ${tier} ${name} ${sources})
  endif()
endfunction()

# The folders with the sources of this system.  See docs/internals/porting.md.
if(APPLE)
  set(system_folders darwin posix)
elseif(ODRADEK_POSIX)
  set(system_folders linux posix)
else()
  set(system_folders linux linux/extensions)
endif()

# find_system_sources(VARIABLE FOLDER SYSTEM_FOLDER...): the sources in the folders of these names, anywhere below FOLDER.
function(find_system_sources variable folder)
  cmake_path(ABSOLUTE_PATH folder)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS "${folder}/*.cc")
  list(JOIN ARGN "|" names)
  list(FILTER sources INCLUDE REGEX "/(${names})/[^/]+$")
  set(${variable} ${sources} PARENT_SCOPE)
endfunction()

# add_system_batch(TARGET TIER FOLDER): adds this system's sources below FOLDER, except those of earlier batches.  They are a
# batch of their own, so that ODRADEK_POSIX changes no other object.
function(add_system_batch target tier folder)
  find_system_sources(sources ${folder} ${system_folders})
  get_property(taken GLOBAL PROPERTY batched_sources)
  list(REMOVE_ITEM sources ${taken})
  set_property(GLOBAL APPEND PROPERTY batched_sources ${sources})
  if(sources)
    add_batch_of_sources(${target} ${tier} system ${sources})
  endif()
  find_system_sources(sources ${folder} posix)
  if(sources AND NOT ODRADEK_BATCHES AND NOT "posix" IN_LIST system_folders)
    # For their compile commands, which clang-tidy and clangd read.
    add_library(${target}_posix OBJECT EXCLUDE_FROM_ALL ${sources})
    get_property(libraries TARGET ${target} PROPERTY LINK_LIBRARIES)
    target_link_libraries(${target}_posix PRIVATE tier_${tier} ${libraries})
  endif()
endfunction()

# add_batch_of_sources(TARGET TIER NAME SOURCE...): compiles the sources as one, so that each template is instantiated once for all.
# Without ODRADEK_BATCHES each source is compiled alone.
function(add_batch_of_sources target tier name)
  set(batch ${target}_${name})
  add_library(${batch} OBJECT EXCLUDE_FROM_ALL ${ARGN})
  get_property(libraries TARGET ${target} PROPERTY LINK_LIBRARIES)
  target_link_libraries(${batch} PRIVATE tier_${tier} ${libraries})
  if(NOT CMAKE_DISABLE_PRECOMPILE_HEADERS)
    target_precompile_headers(${batch} REUSE_FROM tier_${tier})
  endif()
  if(ODRADEK_BATCHES)
    set_target_properties(${batch} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)
  endif()
  target_sources(${target} PRIVATE $<TARGET_OBJECTS:${batch}>)
  set_property(TARGET ${target} APPEND PROPERTY ${tier}_objects $<TARGET_OBJECTS:${batch}>)
endfunction()

# link_optimized_first(PROGRAM LEVEL): of the copies of an inline function or a template, the linker keeps the first that it sees.
# This puts the most optimised objects first, of LEVEL and the levels below it.  Call it before add_batch(PROGRAM).
function(link_optimized_first program top_level)
  foreach(tier node catching small small_catching)
    foreach(level wire storage cluster cmd)
      get_property(objects TARGET ${level} PROPERTY ${tier}_objects)
      target_sources(${program} PRIVATE ${objects})
      if(level STREQUAL top_level)
        break()
      endif()
    endforeach()
  endforeach()
endfunction()
