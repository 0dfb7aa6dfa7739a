# Precompiles the library headers that nearly every unity batch includes (see docs/dev/decisions.md).
# Builds without unity batches use no precompiled headers, so that they detect missing includes.
function(oklog_headers kind)
  add_library(oklog_headers_${kind} OBJECT EXCLUDE_FROM_ALL ${CMAKE_BINARY_DIR}/empty.cc)
  target_link_libraries(oklog_headers_${kind} PRIVATE oklog_flags)
  target_precompile_headers(oklog_headers_${kind} PRIVATE
    <algorithm> <array> <charconv> <chrono> <deque> <functional> <map> <memory> <optional> <set> <string>
    <unordered_map> <variant> <vector> <boost/system/result.hpp> <nlohmann/json.hpp> ${ARGN})
endfunction()

if(CMAKE_UNITY_BUILD AND CMAKE_CXX_COMPILER_ID STREQUAL GNU AND NOT CMAKE_DISABLE_PRECOMPILE_HEADERS)
  # A precompiled header can be used only by sources that are compiled with the same macros.
  target_link_libraries(oklog_flags INTERFACE oklog_asio)
  target_compile_options(oklog_flags INTERFACE -pthread)
  file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/empty.cc CONTENT "")
  set(asio_headers <boost/asio/any_io_executor.hpp> <boost/asio/awaitable.hpp>)
  oklog_headers(plain)
  oklog_headers(asio ${asio_headers})
  oklog_headers(plain_tests <catch2/catch.hpp>)
  oklog_headers(asio_tests ${asio_headers} <catch2/catch.hpp>)
  target_compile_options(oklog_headers_plain_tests PRIVATE ${OKLOG_TEST_OPTIONS})
  target_compile_options(oklog_headers_asio_tests PRIVATE ${OKLOG_TEST_OPTIONS})
endif()

# oklog_precompiled(TARGET [_tests]) must be called after target_link_libraries(). Asio's headers need
# code from the env module, so they are precompiled only for targets that link to env.
function(oklog_precompiled target)
  if(NOT TARGET oklog_headers_plain)
    return()
  endif()
  set(kind plain)
  get_target_property(libraries ${target} LINK_LIBRARIES)
  get_property(with_env GLOBAL PROPERTY OKLOG_WITH_ENV)
  foreach(library ${target} ${libraries})
    if(library STREQUAL oklog_env OR library IN_LIST with_env)
      set(kind asio)
      set_property(GLOBAL APPEND PROPERTY OKLOG_WITH_ENV ${target})
    endif()
  endforeach()
  target_precompile_headers(${target} REUSE_FROM oklog_headers_${kind}${ARGN})
endfunction()
