# cmake -DTOP= -DOUT= -P write_commit.cmake
# Writes a source that names the commit for `oklog version`. It runs in every build, and leaves the
# file alone unless the commit has changed.
cmake_minimum_required(VERSION 3.25)

set(commit "")
if(EXISTS ${TOP}/.git)  # an unpacked archive may lie inside another repository
  execute_process(COMMAND git describe --always --dirty --abbrev=8 --exclude *
    WORKING_DIRECTORY ${TOP} OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
endif()
if(commit STREQUAL "")
  set(commit unknown)
endif()
file(CONFIGURE OUTPUT ${OUT} CONTENT "extern const char* const built_from = \"${commit}\";\n")
