# Everything here is a Debian package; scripts/install-dependencies names them.
find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)
find_package(Boost 1.81 REQUIRED)  # or newer
find_package(spdlog REQUIRED)
find_package(CLI11 REQUIRED)
find_package(prometheus-cpp REQUIRED COMPONENTS core)
find_package(nlohmann_json REQUIRED)
find_package(yaml-cpp REQUIRED)
if(OKLOG_UNIT_TESTS)
  find_package(Catch2 2.13 REQUIRED)
endif()
find_package(ZLIB REQUIRED)
find_package(EXPAT REQUIRED)
find_package(OpenSSL 3.0 REQUIRED COMPONENTS Crypto SSL)
# Newer versions of RE2 need Abseil. pkgconf 1.8 takes minutes to walk all of its parts, and its
# -DNOMINMAX, which is for Windows, would not fit the precompiled headers.
set(ENV{PKG_CONFIG_MAXIMUM_TRAVERSE_DEPTH} 3)
pkg_check_modules(re2 REQUIRED IMPORTED_TARGET re2)
unset(ENV{PKG_CONFIG_MAXIMUM_TRAVERSE_DEPTH})
list(REMOVE_ITEM re2_CFLAGS_OTHER -DNOMINMAX)
set_property(TARGET PkgConfig::re2 PROPERTY INTERFACE_COMPILE_OPTIONS ${re2_CFLAGS_OTHER})
pkg_check_modules(snappy REQUIRED IMPORTED_TARGET snappy)
pkg_check_modules(lz4 REQUIRED IMPORTED_TARGET liblz4)
pkg_check_modules(nghttp2 REQUIRED IMPORTED_TARGET libnghttp2)
pkg_check_modules(zstd REQUIRED IMPORTED_TARGET libzstd)
pkg_check_modules(xxhash REQUIRED IMPORTED_TARGET libxxhash)
# Its headers alone: the library is loaded when an agent reads a queue.
find_path(LIBRABBITMQ_HEADERS amqp.h REQUIRED)
# Nothing but headers.
find_path(PROTOZERO_HEADERS protozero/pbf_reader.hpp REQUIRED)
option(OKLOG_JOURNAL "read the systemd journal; needs the headers of libsystemd" ON)
if(OKLOG_JOURNAL)
  find_path(LIBSYSTEMD_HEADERS systemd/sd-journal.h REQUIRED)
endif()
option(OKLOG_KAFKA "read Kafka topics; needs the headers of librdkafka" ON)
if(OKLOG_KAFKA)
  find_path(LIBRDKAFKA_HEADERS librdkafka/rdkafka.h REQUIRED)
endif()

# Asio is compiled once, in src/env/asio.cc; everybody else only declares it.
add_library(oklog_asio INTERFACE)
target_link_libraries(oklog_asio INTERFACE Boost::headers Threads::Threads)
target_compile_definitions(oklog_asio INTERFACE
  BOOST_ASIO_SEPARATE_COMPILATION BOOST_ASIO_NO_DEPRECATED BOOST_BEAST_SEPARATE_COMPILATION)
if(OKLOG_SANITIZE STREQUAL thread)
  # TSan knows no fences (g++ says so and stops); Asio's queues have locks besides.
  target_compile_definitions(oklog_asio INTERFACE BOOST_ASIO_DISABLE_FENCED_BLOCK)
endif()
# g++ 12 takes the frames of coroutines, which Asio allocates, for mismatched.
target_compile_options(oklog_asio INTERFACE
  $<$<CXX_COMPILER_ID:GNU>:-Wno-mismatched-new-delete>)
