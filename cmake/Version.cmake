# embed_version(TARGET): defines the functions of cmd/version/version.h.
#
# The commit changes without CMake's knowledge, so each build runs this file as a script.  It writes the source only if the text differs.
if(NOT CMAKE_SCRIPT_MODE_FILE)
  function(embed_version target)
    set(source "${CMAKE_BINARY_DIR}/generated/version.cc")
    add_custom_target(version_source
      COMMAND "${CMAKE_COMMAND}" "-DROOT=${PROJECT_SOURCE_DIR}" "-DNUMBER=${PROJECT_VERSION}" "-DOUTPUT=${source}"
        -P "${CMAKE_CURRENT_FUNCTION_LIST_FILE}"
      BYPRODUCTS "${source}"
      COMMENT "Looking up the commit"
      VERBATIM)
    add_library(version OBJECT "${source}")
    target_link_libraries(version PRIVATE odradek_options)
    add_dependencies(version version_source)
    target_sources(${target} PRIVATE $<TARGET_OBJECTS:version>)
  endfunction()
  return()
endif()

cmake_minimum_required(VERSION 3.25)

# The environment names the commit where the sources come without .git, as in a docker build.  git archive fills in commit.txt.
set(commit "$ENV{ODRADEK_COMMIT}")
if(commit AND NOT commit MATCHES "^[0-9a-f]+(-dirty)?$")
  message(FATAL_ERROR "ODRADEK_COMMIT is '${commit}'. It must be a commit's hexadecimal name: git rev-parse HEAD")
endif()
if(NOT commit AND EXISTS "${ROOT}/.git")
  execute_process(COMMAND git -C "${ROOT}" describe --always --dirty --abbrev=40 --exclude=*
    OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
endif()
if(NOT commit AND EXISTS "${ROOT}/cmake/commit.txt")
  file(STRINGS "${ROOT}/cmake/commit.txt" commit REGEX "^[0-9a-f]+$")
endif()
if(commit MATCHES "^([0-9a-f]+)(-dirty)?$")
  string(SUBSTRING "${CMAKE_MATCH_1}" 0 8 digits)
  set(commit "${digits}${CMAKE_MATCH_2}")
else()
  set(commit unknown)
endif()

file(CONFIGURE OUTPUT "${OUTPUT}" @ONLY CONTENT [[
#include "cmd/version/version.h"

const char* version::number() { return "@NUMBER@"; }
const char* version::commit() { return "@commit@"; }
]])
