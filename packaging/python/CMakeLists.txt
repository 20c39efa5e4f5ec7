# The program in the wheel: ODRADEK_PROGRAM, or else the one that the sources two folders above give.  Only Linux reads this file.
cmake_minimum_required(VERSION 4.4)
project(odradek_wheel LANGUAGES NONE)
set(ODRADEK_PROGRAM "" CACHE FILEPATH "A statically linked odradek; empty: build it")

if(ODRADEK_PROGRAM)
  install(PROGRAMS "${ODRADEK_PROGRAM}" DESTINATION odradek/bin RENAME odradek)
  # Beside it is what it starts for GSSAPI.
  get_filename_component(folder "${ODRADEK_PROGRAM}" DIRECTORY)
  install(PROGRAMS "${folder}/odradek-kerberos" DESTINATION odradek/bin OPTIONAL)
  return()
endif()

if("$ENV{ODRADEK_FIXTURES}" MATCHES "^(container|attach)$")
  message(STATUS "ODRADEK_FIXTURES is $ENV{ODRADEK_FIXTURES}, so the package gets no program")
  return()
endif()
execute_process(COMMAND getconf GNU_LIBC_VERSION OUTPUT_VARIABLE libc ERROR_QUIET)
if(NOT libc MATCHES "glibc ([0-9.]+)" OR CMAKE_MATCH_1 VERSION_LESS 2.28)
  message(WARNING "The build needs glibc 2.28 or later, so the package gets no program. Its fixtures will start the container image.")
  return()
endif()

get_filename_component(repository "${CMAKE_CURRENT_SOURCE_DIR}/../.." ABSOLUTE)
if(NOT EXISTS "${repository}/wire/CMakeLists.txt")
  message(FATAL_ERROR "${repository} is not Odradek's repository: install from its git URL, or set ODRADEK_PROGRAM to an odradek program")
endif()

# pip's own cmake and ninja are not always in PATH.
cmake_path(GET CMAKE_COMMAND PARENT_PATH cmake_folder)
cmake_path(GET CMAKE_MAKE_PROGRAM PARENT_PATH ninja_folder)
add_custom_target(program ALL
  COMMAND "${CMAKE_COMMAND}" -E env --modify "PATH=path_list_append:${ninja_folder}"
    bash "${CMAKE_CURRENT_SOURCE_DIR}/build_program.sh" "${CMAKE_BINARY_DIR}/package" "${cmake_folder}"
  USES_TERMINAL VERBATIM)
install(DIRECTORY "${CMAKE_BINARY_DIR}/package/" DESTINATION odradek USE_SOURCE_PERMISSIONS)
