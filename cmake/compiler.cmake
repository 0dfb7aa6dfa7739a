# One language level and one set of warnings for every target.
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # oklog has no C++ modules, and the scan would disable unity builds.
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

# Cross builds are exempt, because Debian 12's cross compiler for arm64 is g++ 12.
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16 AND NOT CMAKE_CROSSCOMPILING)
  message(FATAL_ERROR "oklog needs GCC 16 or newer, but ${CMAKE_CXX_COMPILER} is version ${CMAKE_CXX_COMPILER_VERSION}. "
                      "Install it (see scripts/install-toolchain), and delete ${CMAKE_BINARY_DIR}.")
endif()

# Files of a target are compiled some at a time: half of what most of them cost is headers. With OFF
# each stands for itself (docs/dev/decisions.md).
set(CMAKE_UNITY_BUILD ON CACHE BOOL "compile several files as one")
set(CMAKE_UNITY_BUILD_BATCH_SIZE 32 CACHE STRING "how many: more build faster as a whole, and slower after an edit")

# With huge pages, the compiler runs about a tenth faster.
set(CMAKE_CXX_COMPILER_LAUNCHER env GLIBC_TUNABLES=glibc.malloc.hugetlb=1)
find_program(CCACHE ccache)
if(CCACHE)
  # Without these two ccache refuses whatever uses a precompiled header.
  list(APPEND CMAKE_CXX_COMPILER_LAUNCHER CCACHE_SLOPPINESS=pch_defines,time_macros)
  # With a base directory, a second checkout reuses the first one's object files. ccache shares the
  # precompiled headers, on which those depend, only if it knows that the program named c++ is GCC.
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    list(APPEND CMAKE_CXX_COMPILER_LAUNCHER CCACHE_BASEDIR=${CMAKE_SOURCE_DIR} CCACHE_COMPILERTYPE=gcc)
  endif()
  list(APPEND CMAKE_CXX_COMPILER_LAUNCHER ${CCACHE})
endif()
find_program(MOLD mold)
if(MOLD)
  add_link_options(-fuse-ld=mold)
endif()

# g++ collects its garbage from 128 MiB on, and spends a tenth of its time on that.
add_compile_options($<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=600000>)

# Nodes of both processors must compute the same: as on amd64, char is signed and a * b + c rounds twice.
if(CMAKE_SYSTEM_PROCESSOR STREQUAL aarch64)
  add_compile_options(-fsigned-char -ffp-contract=off -Wno-psabi)
endif()

set(OKLOG_SANITIZE "" CACHE STRING "sanitizers, as -fsanitize takes them")
if(OKLOG_SANITIZE)
  add_compile_options(-fsanitize=${OKLOG_SANITIZE} -fno-omit-frame-pointer)
  add_link_options(-fsanitize=${OKLOG_SANITIZE})
  if(OKLOG_SANITIZE MATCHES undefined)
    add_compile_options(-fno-sanitize-recover=undefined)
    # Of these three g++ makes a third of all code. ASan sees the first two's faults, and the fuzz
    # preset, which is clang's, keeps the third on everything that reads bytes.
    add_compile_options($<$<CXX_COMPILER_ID:GNU>:-fno-sanitize=null,vptr,alignment>)
  endif()
endif()

# Optimising tests takes longer than it saves.
set(OKLOG_TEST_OPTIONS $<$<CONFIG:Release>:-Og> $<$<CONFIG:Release>:-DXXH_NO_INLINE_HINTS=1>)

# A tree keeps its first choice, so adding the tests later does not compile everything again.
option(OKLOG_WERROR "treat warnings as errors" ${OKLOG_UNIT_TESTS})
set(shadow_warnings -Wshadow)
if(CMAKE_UNITY_BUILD AND CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # A local name may be that of something in another file, and unnamed namespaces are included.
  set(shadow_warnings -Wshadow=local -Wno-subobject-linkage)
endif()
add_library(oklog_flags INTERFACE)
target_compile_options(oklog_flags INTERFACE
  -Wall -Wextra -Wconversion -Wnon-virtual-dtor $<$<BOOL:${OKLOG_WERROR}>:-Werror>
  ${shadow_warnings}
  # g++ 12 reports false positives of these three from inlined library code
  $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized -Wno-restrict -Wno-stringop-overflow>
  # clang builds the fuzzers only; g++ is the judge of warnings
  $<$<CXX_COMPILER_ID:Clang>:-Wno-error>)
configure_file(${CMAKE_CURRENT_LIST_DIR}/version.h.in ${CMAKE_BINARY_DIR}/include/oklog/base/version.h @ONLY)
target_include_directories(oklog_flags INTERFACE ${CMAKE_SOURCE_DIR}/include ${CMAKE_BINARY_DIR}/include)
