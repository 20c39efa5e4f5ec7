# One interface target carries what every target of ours is compiled with.
add_library(odradek_options INTERFACE)
target_include_directories(odradek_options INTERFACE "${CMAKE_SOURCE_DIR}" "${CMAKE_BINARY_DIR}/generated")
target_compile_options(odradek_options INTERFACE
  -Wall -Wextra -Wconversion -Wsign-conversion -Wshadow -Wnon-virtual-dtor -Woverloaded-virtual
  $<$<BOOL:${ODRADEK_WERROR}>:-Werror>
  -fno-omit-frame-pointer
  # A call into a shared library takes one jump less.  On arm64 every call into another source would go through the GOT.
  $<$<STREQUAL:${CMAKE_SYSTEM_PROCESSOR},x86_64>:-fno-plt>
  # Some libraries ask for it, and a precompiled header serves only sources with the same options.
  -pthread
  # __FILE__ is the path within the repository: in messages, and for ccache, to which clones in other folders are the same then.
  "-fmacro-prefix-map=${CMAKE_SOURCE_DIR}/=")
# Abseil names dozens of shared libraries, and each that is loaded slows the start.
target_link_options(odradek_options INTERFACE -pthread LINKER:$<IF:$<PLATFORM_ID:Darwin>,-dead_strip_dylibs,--as-needed>)

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # These give false reports in the standard library under -O2 and the sanitizers.
  target_compile_options(odradek_options INTERFACE
    -Wno-restrict -Wno-maybe-uninitialized -Wno-stringop-overflow -Wno-array-bounds -Wno-dangling-pointer)
endif()
# Debian's Abseil includes <ciso646>, which has a #warning.
target_compile_options(odradek_options INTERFACE -Wno-cpp)

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # cc1plus collects its garbage from 512 MiB on, not from 128: a tenth of the time of a large source.
  target_compile_options(odradek_options INTERFACE --param=ggc-min-heapsize=524288)
elseif(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  # std::stable_sort of libstdc++ 12 calls a deprecated function.  GCC reports our own such calls.
  target_compile_options(odradek_options INTERFACE -Wno-deprecated-declarations)
  # CMake would also include the header itself, by a path that is another one in each clone: ccache would find nothing of the others.
  set(CMAKE_CXX_COMPILE_OPTIONS_USE_PCH -Xclang -include-pch -Xclang <PCH_FILE>)
endif()

if(ODRADEK_SANITIZE STREQUAL "address")
  target_compile_options(odradek_options INTERFACE -fsanitize=address,undefined -fno-sanitize-recover=undefined)
  target_link_options(odradek_options INTERFACE -fsanitize=address,undefined)
elseif(ODRADEK_SANITIZE STREQUAL "thread")
  # It does not see fences (wire/records/record.cc, wire/base/sole_owner.h): what they order it may report.
  target_compile_options(odradek_options INTERFACE -fsanitize=thread -Wno-tsan)
  target_link_options(odradek_options INTERFACE -fsanitize=thread)
endif()

if(ODRADEK_FUZZ)
  target_compile_options(odradek_options INTERFACE -fsanitize=fuzzer-no-link)
endif()
