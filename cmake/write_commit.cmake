# cmake -DTOP= -DOUT= -P write_commit.cmake
# Generates a source file that contains the commit ID for `oklog version`. This script runs in every
# build, but rewrites the file only if the commit has changed.
cmake_minimum_required(VERSION 4.4)

set(commit "")
if(EXISTS ${TOP}/.git)  # An unpacked tarball could be inside an unrelated repository.
  execute_process(COMMAND git describe --always --dirty --abbrev=8 --exclude *
    WORKING_DIRECTORY ${TOP} OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
endif()
if(commit STREQUAL "")
  set(commit unknown)
endif()
file(CONFIGURE OUTPUT ${OUT} CONTENT "extern const char* const built_from = \"${commit}\";\n")
