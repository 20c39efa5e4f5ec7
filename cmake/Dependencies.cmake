# The libraries, as the system ships them: each is found by its own CMake or pkg-config files.
include(Conda)
include(MissingLibraries)

find_package(Threads REQUIRED)
find_package(PkgConfig REQUIRED)

# cmake_library(PACKAGE [arguments of find_package]).  A macro, so that the variables of the package are seen by the caller.
macro(cmake_library package)
  find_package(${package} ${ARGN} QUIET)
  if(NOT ${package}_FOUND)
    list(APPEND missing_libraries ${package})
  endif()
endmacro()

# pkg_config_library(NAME MODULE...): the target deps_NAME.
macro(pkg_config_library name)
  pkg_check_modules(${name} QUIET IMPORTED_TARGET ${ARGN})
  if(${name}_FOUND)
    add_library(deps_${name} ALIAS PkgConfig::${name})
  else()
    list(APPEND missing_libraries ${ARGN})
  endif()
endmacro()

# pkg_config_flags(VARIABLE ARGUMENT...): what pkg-config prints, or nothing if it fails.  For modules that require Abseil: Debian 13's
# pkg-config takes over a second for them, and pkg_check_modules calls it a dozen times.
function(pkg_config_flags variable)
  execute_process(COMMAND "${PKG_CONFIG_EXECUTABLE}" ${ARGN} OUTPUT_VARIABLE output ERROR_QUIET)
  separate_arguments(flags UNIX_COMMAND "${output}")
  set(${variable} "${flags}" PARENT_SCOPE)
endfunction()

cmake_library(absl CONFIG)
cmake_library(Boost CONFIG)
cmake_library(CLI11 CONFIG)
cmake_library(fmt CONFIG)
cmake_library(nlohmann_json CONFIG)
cmake_library(OpenSSL 3)
cmake_library(Snappy CONFIG)
cmake_library(spdlog CONFIG)
pkg_config_library(kerberos krb5-gssapi krb5)
pkg_config_library(lz4 liblz4)
pkg_config_library(pcre2 libpcre2-8)
pkg_config_library(rocksdb rocksdb)
pkg_config_library(uv libuv)
pkg_config_library(xxhash libxxhash)
pkg_config_library(yaml yaml-cpp)
pkg_config_library(zlib zlib)
pkg_config_library(zstd libzstd)
if(ODRADEK_BUILD_TESTS)
  cmake_library(GTest CONFIG)
  cmake_library(benchmark CONFIG)
endif()

# RE2 has CMake files in conda-forge, and only a pkg-config file in Debian.
add_library(deps_re2 INTERFACE)
find_package(re2 CONFIG QUIET)
if(re2_FOUND)
  target_link_libraries(deps_re2 INTERFACE re2::re2)
else()
  pkg_config_flags(re2_flags --cflags-only-I --libs-only-L --libs-only-l re2)
  if(NOT re2_flags)
    list(APPEND missing_libraries re2)
  endif()
  foreach(flag IN LISTS re2_flags)
    if(flag MATCHES "^-I(.+)")
      target_include_directories(deps_re2 SYSTEM INTERFACE "${CMAKE_MATCH_1}")
    else()
      target_link_libraries(deps_re2 INTERFACE "${flag}")
    endif()
  endforeach()
endif()

# Debian has no CMake files of libprotobuf.  Its archive is taken, because the shared library would slow the start of every command.
add_library(deps_protobuf INTERFACE)
find_package(protobuf CONFIG QUIET)
if(protobuf_FOUND)
  target_link_libraries(deps_protobuf INTERFACE protobuf::libprotobuf)
else()
  find_path(protobuf_headers google/protobuf/descriptor.h)
  find_library(protobuf_library NAMES libprotobuf.a protobuf)
  if(protobuf_headers AND protobuf_library)
    target_include_directories(deps_protobuf SYSTEM INTERFACE "${protobuf_headers}")
    target_link_libraries(deps_protobuf INTERFACE "${protobuf_library}")
  else()
    list(APPEND missing_libraries protobuf)
  endif()
endif()

if(missing_libraries)
  list(JOIN missing_libraries ", " names)
  set(problem "These libraries are missing: ${names}.")
  foreach(prefix IN LISTS ignored_environments)
    string(APPEND problem "\nThe conda environment ${prefix} was not searched: the compiler ${CMAKE_CXX_COMPILER} is not its own. "
      "A build folder keeps its first compiler; to change it, delete ${CMAKE_BINARY_DIR}.")
  endforeach()
  fail_with_install_command("${problem}")
endif()

# RocksDB's Makefile writes the options of its own build into rocksdb.pc, such as -Werror and -I./include.
get_property(rocksdb_folders TARGET PkgConfig::rocksdb PROPERTY INTERFACE_INCLUDE_DIRECTORIES)
list(FILTER rocksdb_folders INCLUDE REGEX "^/")
set_target_properties(PkgConfig::rocksdb PROPERTIES INTERFACE_INCLUDE_DIRECTORIES "${rocksdb_folders}" INTERFACE_COMPILE_OPTIONS "")

set(absl_components any_invocable flat_hash_map flat_hash_set function_ref inlined_vector strings time)
list(TRANSFORM absl_components PREPEND absl:: OUTPUT_VARIABLE absl_targets)
add_library(deps_absl INTERFACE)
target_link_libraries(deps_absl INTERFACE ${absl_targets})

# Only the program has it: sanitizers and some tests bring allocators of their own.  The archive must be of the compiler's own C library.
add_library(deps_allocator INTERFACE)
if(ODRADEK_JEMALLOC AND NOT ODRADEK_SANITIZE AND NOT APPLE)
  find_library(jemalloc_library libjemalloc_pic.a PATHS ${CMAKE_CXX_IMPLICIT_LINK_DIRECTORIES} NO_DEFAULT_PATH NO_CMAKE_FIND_ROOT_PATH)
  if(jemalloc_library)
    target_link_libraries(deps_allocator INTERFACE "${jemalloc_library}" ${CMAKE_DL_LIBS})
  else()
    message(STATUS "jemalloc (libjemalloc-dev) is missing: the program gets the C library's slower allocator")
  endif()
endif()

add_library(deps_beast INTERFACE)
target_link_libraries(deps_beast INTERFACE Boost::headers)

add_library(deps_snappy INTERFACE)
target_link_libraries(deps_snappy INTERFACE Snappy::snappy)

# One source uses spdlog, so its header-only form costs little, and serves the static program too.
add_library(deps_spdlog INTERFACE)
target_link_libraries(deps_spdlog INTERFACE spdlog::spdlog_header_only fmt::fmt)
# From fmt 12.2 on, <fmt/core.h> declares fmt::format only with this.  In older versions it is the header that compiles faster.
target_compile_definitions(deps_spdlog INTERFACE FMT_DEPRECATED_HEAVY_CORE)
# Checking each format string while compiling takes about 7 % of the build. Like -Werror, that is for contributors and CI.
# With fmt 10, as on Debian 13, clang cannot check them at all: it rejects the strings of fmt and spdlog themselves.
set(fmt_definitions "")
if(fmt_VERSION VERSION_LESS 11 AND (NOT ODRADEK_WERROR OR (fmt_VERSION VERSION_GREATER_EQUAL 10 AND CMAKE_CXX_COMPILER_ID MATCHES "Clang")))
  set(fmt_definitions FMT_CONSTEVAL=)
endif()
target_compile_definitions(deps_spdlog INTERFACE ${fmt_definitions})
