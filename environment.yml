# The compiler and the libraries from conda-forge, for Linux systems other than Debian.  See README.md.
name: odradek
channels:
  - conda-forge
  - nodefaults
dependencies:
  - binutils  # ar, for a system that has none
  - cmake
  - cxx-compiler
  - make
  - ninja
  - pkg-config

  - cli11
  - fmt
  - krb5
  - libabseil
  - libboost-devel
  - libprotobuf
  - libuv
  - lz4-c
  - nlohmann_json
  - openssl
  - pcre2
  - re2
  - rocksdb
  - snappy
  - spdlog >=1.15  # older packages carry a copy of fmt of their own
  - xxhash
  - yaml-cpp
  - zlib
  - zstd
variables:
  CMAKE_GENERATOR: Ninja  # it builds in parallel, with as many jobs as fit into the memory
