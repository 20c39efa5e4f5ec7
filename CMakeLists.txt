cmake_minimum_required(VERSION 4.4)
# An optimised build unless told otherwise; -O2 where CMake's own default is -O3, which is slower to build and no faster to run.
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "Release or Debug")
endif()
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -DNDEBUG" CACHE STRING "")
set(CMAKE_CXX_FLAGS_DEBUG "-O0 -g" CACHE STRING "")

project(odradek VERSION 0.5.0 LANGUAGES CXX)

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
  message(FATAL_ERROR "${CMAKE_CXX_COMPILER} is GCC ${CMAKE_CXX_COMPILER_VERSION}, and the build needs GCC 16 or clang 22. "
    "Delete ${CMAKE_BINARY_DIR}, and name another compiler in CXX or let ./dev install one.")
endif()

# The sources are found by patterns, in which brackets have a meaning.
if(CMAKE_SOURCE_DIR MATCHES "[][]")
  message(FATAL_ERROR "The path ${CMAKE_SOURCE_DIR} has a square bracket. Move the sources to a path without one.")
endif()

# How to build is said once, here and in cmake/: a level's own CMakeLists.txt only names its sources and libraries.
list(APPEND CMAKE_MODULE_PATH "${CMAKE_SOURCE_DIR}/cmake")
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # There are no modules, and sources that are scanned cannot be batched.
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}")
set(CMAKE_INSTALL_RPATH_USE_LINK_PATH ON)  # an installed program finds libraries outside the system's folders, too

set(ODRADEK_SANITIZE "" CACHE STRING "address (with undefined) or thread; empty for none")
option(ODRADEK_FUZZ "Build the libFuzzer targets, and everything with what they need (clang only; with ODRADEK_SANITIZE=address)" OFF)
option(ODRADEK_BATCHES "Compile the sources of a folder as one: a first build is much faster, one after an edit slower" ON)
option(ODRADEK_JEMALLOC "Link the program with jemalloc, if the compiler finds its archive" ON)
option(ODRADEK_POSIX "Use plain POSIX in place of Linux's extensions, as every build on macOS does" OFF)
option(ODRADEK_BUILD_TESTS "Also build the tests and the benchmarks, which need GoogleTest and Google Benchmark" OFF)
# The default comes from the environment, which also reaches the builds that pip and the test scripts start.
option(ODRADEK_WERROR "Treat warnings as errors" $ENV{ODRADEK_WERROR})

include(CompilerOptions)
include(Dependencies)
include(Batches)
include(ParallelJobs)
include(Version)

# wire <- storage <- cluster <- cmd: each level links only those to its left.
add_subdirectory(wire)
add_subdirectory(storage)
add_subdirectory(cluster)
add_subdirectory(cmd)
include(StaticProgram)

# cmake --install BUILD_DIR [--prefix DIR]
include(GNUInstallDirs)
install(TARGETS odradek odradek_kerberos RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}")

if(ODRADEK_BUILD_TESTS)
  enable_testing()
  add_subdirectory(tests)
  add_subdirectory(bench)
endif()
