# embed_version(TARGET): defines the functions of cmd/platform/version/version.h.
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

cmake_minimum_required(VERSION 4.4)

# read_head(VARIABLE): what HEAD points to, without git.  A docker build has neither the program nor the rest of .git (.dockerignore).
function(read_head variable)
  file(STRINGS "${ROOT}/.git/HEAD" head)
  if(head MATCHES "^ref: (.+)")
    set(ref "${CMAKE_MATCH_1}")
    if(EXISTS "${ROOT}/.git/${ref}")
      file(STRINGS "${ROOT}/.git/${ref}" head)
    elseif(EXISTS "${ROOT}/.git/packed-refs")
      file(STRINGS "${ROOT}/.git/packed-refs" lines)
      foreach(line IN LISTS lines)
        if(line MATCHES "^([0-9a-f]+) (.+)" AND CMAKE_MATCH_2 STREQUAL ref)
          set(head "${CMAKE_MATCH_1}")
        endif()
      endforeach()
    endif()
  endif()
  set(${variable} "${head}" PARENT_SCOPE)
endfunction()

set(commit "")
if(EXISTS "${ROOT}/.git")
  # With --git-dir, git does not look for a repository above the sources.
  execute_process(COMMAND git --git-dir=.git describe --always --abbrev=40 --exclude=* WORKING_DIRECTORY "${ROOT}"
    OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  # ./dev check writes its results while other checks run the program, which must not be linked again then.
  execute_process(COMMAND git --git-dir=.git diff --name-only HEAD -- :!.ci/release-check.tsv :!compat/results.tsv :!docs
    WORKING_DIRECTORY "${ROOT}" OUTPUT_VARIABLE changes ERROR_QUIET)
  if(commit AND changes)
    string(APPEND commit -dirty)
  elseif(NOT commit AND EXISTS "${ROOT}/.git/HEAD")
    read_head(commit)
  endif()
elseif(EXISTS "${ROOT}/cmake/commit.txt")
  file(STRINGS "${ROOT}/cmake/commit.txt" commit)  # git archive fills it in
endif()
if(commit MATCHES "^([0-9a-f]+)(-dirty)?$")
  string(SUBSTRING "${CMAKE_MATCH_1}" 0 8 digits)
  set(commit "${digits}${CMAKE_MATCH_2}")
else()
  set(commit unknown)
endif()

file(CONFIGURE OUTPUT "${OUTPUT}" @ONLY CONTENT [[
#include "cmd/platform/version/version.h"

const char* version::number() { return "@NUMBER@"; }
const char* version::commit() { return "@commit@"; }
]])
