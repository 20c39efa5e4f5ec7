# The compiler and the libraries from conda-forge.  ./dev and pip install them where the system's will not do: see docs/develop/install.md.
#
# Each bound ends at the series that was tested, so that a new release cannot break the build.  After raising one, run ./dev platforms conda.
name: odradek
channels:
  - conda-forge
  - nodefaults
dependencies:
  - binutils >=2.44,<2.47  # [linux] ar, for a system that has none
  - cmake 4.4.*
  - gxx 16.*  # [linux] ./dev takes clang on macOS
  - make 4.*
  - ninja >=1.11,<1.14
  - pkg-config 0.29.*

  - cli11 >=2.4,<2.8
  - fmt >=11,<12.2
  - krb5 >=1.21,<1.23
  - libabseil >=20250127,<20260527
  - libboost-devel >=1.86,<1.92
  - libprotobuf >=6,<7.36
  - libuv >=1.44,<2
  - lz4-c >=1.9,<2
  - nlohmann_json >=3.11,<3.13
  - openssl >=3,<3.7
  - pcre2 >=10.42,<11
  - re2 >=2024,<2026
  - rocksdb >=9,<11.9
  - snappy 1.2.*
  - spdlog >=1.15,<1.18  # older packages carry a copy of fmt of their own
  - xxhash 0.8.*
  - yaml-cpp 0.8.*
  - zlib >=1.2,<2
  - zstd >=1.5,<2

  # For ./dev test.  Added later, they could change a library, and the program would be compiled twice.
  - benchmark 1.9.*
  - clang-format-14 14.0.6
  - gmock >=1.15,<1.18
  - gtest >=1.15,<1.18
  - python 3.15.*
variables:
  CMAKE_GENERATOR: Ninja  # it builds in parallel, with as many jobs as fit into the memory
