file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cc)
list(REMOVE_ITEM sources ${CMAKE_CURRENT_SOURCE_DIR}/main.cc)
add_library(oklog_cmd STATIC ${sources})
target_include_directories(oklog_cmd PUBLIC ${CMAKE_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/src)
target_link_libraries(oklog_cmd PUBLIC oklog_server oklog_grep CLI11::CLI11)
oklog_precompiled(oklog_cmd)

set(commit_source ${CMAKE_CURRENT_BINARY_DIR}/commit.cc)
add_custom_target(oklog_commit BYPRODUCTS ${commit_source}
  COMMAND ${CMAKE_COMMAND} -DTOP=${CMAKE_SOURCE_DIR} -DOUT=${commit_source}
          -P ${CMAKE_SOURCE_DIR}/cmake/write_commit.cmake)
set_source_files_properties(${commit_source} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

add_executable(oklog main.cc ${commit_source})
target_link_libraries(oklog PRIVATE oklog_cmd)
install(TARGETS oklog RUNTIME DESTINATION bin)
