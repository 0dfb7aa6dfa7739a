# A folder's targets are named for its last part; those of features/NAME/node are NAME_node.
function(oklog_name_of folder out)
  string(REGEX REPLACE "/node$" "_node" name ${folder})
  get_filename_component(name ${name} NAME)
  set(${out} ${name} PARENT_SCOPE)
endfunction()

# oklog_module(FOLDER [WITHOUT subfolder] USES modules... LIBS libraries...)
# All of src/FOLDER becomes the library oklog_NAME.
function(oklog_module folder)
  cmake_parse_arguments(M "" "WITHOUT" "USES;LIBS" ${ARGN})
  oklog_name_of(${folder} name)
  list(TRANSFORM M_USES PREPEND oklog_)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/src/${folder}/*.cc)
  if(M_WITHOUT)
    list(FILTER sources EXCLUDE REGEX "/src/${folder}/${M_WITHOUT}/")
  endif()
  add_library(oklog_${name} STATIC ${sources})
  set_property(GLOBAL APPEND PROPERTY OKLOG_MODULES oklog_${name})
  # Asio and Beast are long enough by themselves, and tls_random.cc must be first to include OpenSSL.
  set_source_files_properties(src/env/asio.cc src/http/beast.cc src/testing/sim/tls_random.cc
                              PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON)
  target_include_directories(oklog_${name} PRIVATE ${CMAKE_SOURCE_DIR}/src)
  target_link_libraries(oklog_${name} PUBLIC oklog_flags Boost::headers ${M_USES} ${M_LIBS})
  oklog_precompiled(oklog_${name})
endfunction()

# oklog_test(FOLDER [PARTS n] [COST seconds] LIBS... [ALSO folders...]): tests/FOLDER/*_test.cc in the
# program NAME_test. It is one ctest case, or n of them with every n-th file each, so that a long one
# leaves no processor idle.
function(oklog_test folder)
  cmake_parse_arguments(T "" "PARTS;COST" "ALSO" ${ARGN})
  oklog_name_of(${folder} name)
  set(patterns ${folder} ${T_ALSO})
  list(TRANSFORM patterns REPLACE ".+" "${CMAKE_SOURCE_DIR}/tests/\\0/*_test.cc")
  file(GLOB sources CONFIGURE_DEPENDS ${patterns})
  add_executable(${name}_test ${sources} ${CMAKE_SOURCE_DIR}/tests/enable_checks.cc)
  target_link_libraries(${name}_test PRIVATE Catch2::Catch2WithMain source_path oklog_base ${T_UNPARSED_ARGUMENTS})
  set_target_properties(${name}_test PROPERTIES UNITY_BUILD_BATCH_SIZE 16)  # a test costs more than a source
  oklog_precompiled(${name}_test _tests)
  target_compile_options(${name}_test PRIVATE ${OKLOG_TEST_OPTIONS})
  target_include_directories(${name}_test PRIVATE ${CMAKE_SOURCE_DIR}/tests ${CMAKE_SOURCE_DIR}/src)
  if(NOT T_PARTS)
    add_test(NAME ${name} COMMAND ${name}_test --durations no)
    set(cases ${name})
  else()
    set(part 0)
    foreach(source ${sources})
      math(EXPR part "${part} % ${T_PARTS} + 1")
      get_filename_component(file ${source} NAME_WE)
      list(APPEND files_${part} "[#${file}]~[.]")  # hidden ones stay so
    endforeach()
    foreach(part RANGE 1 ${T_PARTS})
      list(JOIN files_${part} "," files)
      add_test(NAME ${name}.${part} COMMAND ${name}_test --durations no -\# "${files}")
      list(APPEND cases ${name}.${part})
    endforeach()
  endif()
  set_tests_properties(${cases} PROPERTIES PROCESSORS 2)  # of scripts/test's places
  if(T_COST)
    set_tests_properties(${cases} PROPERTIES COST ${T_COST})
  endif()
endfunction()

# oklog_fast_malloc(TARGET): a sixth of a simulation's time goes to malloc, and nothing in it is secret
# or lives long. The sanitizers bring their own.
function(oklog_fast_malloc target)
  find_library(TCMALLOC tcmalloc_minimal)
  if(TCMALLOC AND NOT OKLOG_SANITIZE)
    target_link_libraries(${target} PRIVATE ${TCMALLOC})
  endif()
endfunction()
