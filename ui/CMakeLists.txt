# The page: npm and Vite build ui/dist, one generated source holds its bytes (oklog/ui/assets.h).
# ui/dist and ui/node_modules are shared by all build directories and made again only when a source
# has changed: see cmake/build_ui.cmake.
find_program(NPM npm)

file(GLOB_RECURSE ui_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/src/*)
list(APPEND ui_sources
  ${CMAKE_CURRENT_SOURCE_DIR}/index.html
  ${CMAKE_CURRENT_SOURCE_DIR}/package.json ${CMAKE_CURRENT_SOURCE_DIR}/package-lock.json
  ${CMAKE_CURRENT_SOURCE_DIR}/vite.config.ts ${CMAKE_CURRENT_SOURCE_DIR}/tsconfig.json)
set(ui_script ${CMAKE_CURRENT_SOURCE_DIR}/cmake/build_ui.cmake)
set(ui_assets ${CMAKE_CURRENT_BINARY_DIR}/assets.cc)

add_custom_command(
  OUTPUT ${ui_assets}
  COMMAND ${CMAKE_COMMAND} -DNPM=${NPM} "-DSOURCES=${ui_sources}"
          -DUI=${CMAKE_CURRENT_SOURCE_DIR} -DOUT=${CMAKE_CURRENT_BINARY_DIR} -P ${ui_script}
  DEPENDS ${ui_sources} ${ui_script}
  COMMENT "Building the page" VERBATIM)

add_library(oklog_ui STATIC ${ui_assets})
target_link_libraries(oklog_ui PUBLIC oklog_flags)

if(OKLOG_UNIT_TESTS AND NOT OKLOG_SANITIZE STREQUAL thread)
  oklog_test(ui oklog_ui)
  target_compile_definitions(ui_test PRIVATE OKLOG_UI_DIST="${CMAKE_CURRENT_SOURCE_DIR}/dist")
endif()
