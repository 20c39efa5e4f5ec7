# odradek_static: the program without any shared library, for packages and images.  It is linked from the objects of odradek.
# glibc's own resolver is in it, so that host names of /etc/hosts and DNS work; other name services of /etc/nsswitch.conf do not.
list(TRANSFORM absl_components PREPEND absl_ OUTPUT_VARIABLE absl_modules)
pkg_config_flags(library_flags --static --libs-only-L --libs-only-l
  ${absl_modules} liblz4 libpcre2-8 libuv-static libxxhash libzstd openssl protobuf re2 rocksdb snappy yaml-cpp zlib)
set(can_link OFF)
if(APPLE)
  # macOS has no static C library.
elseif(library_flags AND CMAKE_CROSSCOMPILING)
  set(can_link ON)  # the sysroot is Debian's
elseif(library_flags)
  # Some systems have the pkg-config files without the archives.  The linker would say so only at the end of the build.
  file(CONFIGURE OUTPUT static_link.cc CONTENT "int main() {}\n")
  try_compile(can_link SOURCES "${CMAKE_BINARY_DIR}/static_link.cc" LINK_OPTIONS -static LINK_LIBRARIES ${library_flags} NO_CACHE)
endif()
set(ODRADEK_HAS_STATIC_LIBRARIES ${can_link} CACHE INTERNAL "Read by packaging/python")
if(NOT can_link)
  add_custom_target(odradek_static
    COMMAND "${CMAKE_COMMAND}" -E echo "odradek_static needs static libraries, such as Debian's. With these, build the target odradek."
    COMMAND "${CMAKE_COMMAND}" -E false
    VERBATIM)
  return()
endif()

# Debian has no archive of fmt.  Its header-only form becomes one when the compiler keeps the inline functions.
# clang has no option for that when it optimises.  It keeps all that fmt would export by an attribute, and each form of a destructor by an option.
file(CONFIGURE OUTPUT fmt_archive.cc CONTENT "#include <fmt/format.h>\n")
add_library(fmt_archive STATIC EXCLUDE_FROM_ALL "${CMAKE_BINARY_DIR}/fmt_archive.cc")
target_link_libraries(fmt_archive PRIVATE fmt::fmt-header-only)
target_compile_definitions(fmt_archive PRIVATE ${fmt_definitions})
target_compile_options(fmt_archive PRIVATE -ffunction-sections)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  target_compile_options(fmt_archive PRIVATE -fkeep-inline-functions)
else()
  target_compile_definitions(fmt_archive PRIVATE "FMT_API=__attribute__((used))")
  target_compile_options(fmt_archive PRIVATE -Xclang -mno-constructor-aliases -Wno-ignored-attributes)
endif()

# The levels are named by their files: their targets would bring the shared libraries with them.
set(archives $<TARGET_FILE:cmd> $<TARGET_FILE:cluster> $<TARGET_FILE:storage> $<TARGET_FILE:wire> fmt_archive)
list(APPEND archives ${library_flags} -lbz2)  # rocksdb.pc does not name what its archive needs
list(APPEND archives -lresolv)

add_executable(odradek_static EXCLUDE_FROM_ALL $<TARGET_OBJECTS:odradek>)
set_target_properties(odradek_static PROPERTIES OUTPUT_NAME odradek-static LINKER_LANGUAGE CXX)
target_link_libraries(odradek_static PRIVATE deps_allocator "$<LINK_GROUP:RESCAN,${archives}>")
link_optimized_first(odradek_static cmd)
target_link_options(odradek_static PRIVATE -static -pthread -Wl,--gc-sections -s)
add_dependencies(odradek_static odradek)

# The usual program takes the archives too, because loading some thirty shared libraries would be most of the time of a short command.
# The C library and OpenSSL stay shared, so that it gets the system's name services and security updates.
if(NOT ODRADEK_SANITIZE)
  list(FILTER archives EXCLUDE REGEX "^-l(atomic|crypto|dl|m|pthread|resolv|rt|ssl)$")
  list(REMOVE_DUPLICATES archives)
  # Debian 13's libuv already names its archive, as -l:libuv.a.
  list(TRANSFORM archives REPLACE "^-l([^:].*)" "-l:lib\\1.a")
  target_link_libraries(odradek PRIVATE "$<LINK_GROUP:RESCAN,${archives}>")
  target_link_options(odradek PRIVATE -static-libgcc -static-libstdc++)
endif()

# It goes into the same packages, and needs only the C library and Kerberos there.
target_link_options(odradek_kerberos PRIVATE -static-libgcc -static-libstdc++ -s)
