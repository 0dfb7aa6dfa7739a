# Compiles the YAML files of the built-in log formats into the library oklog_query, as a header.
file(GLOB format_files CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/src/query/formats/builtin/*.yaml)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${format_files})
set(BUILTIN_FORMAT_TEXTS "")
foreach(format_file ${format_files})
  file(READ ${format_file} format_text)
  string(APPEND BUILTIN_FORMAT_TEXTS "    R\"yaml(${format_text})yaml\",\n")
endforeach()
configure_file(${CMAKE_CURRENT_LIST_DIR}/builtin_formats.h.in
               ${CMAKE_BINARY_DIR}/include/oklog/query/formats/builtin_texts.h @ONLY)
