# All tests run in the release tree. With scripts/test --all the debug tree runs most of them once more,
# with ASan and UBSan. For the real binary see process/CMakeLists.txt.
# COST, here and elsewhere: seconds, of the long ones, which ctest begins first.
if(OKLOG_UNIT_TESTS)
  add_library(source_path STATIC source_path.cc)
  target_compile_definitions(source_path PRIVATE OKLOG_SOURCE_DIR="${CMAKE_SOURCE_DIR}")

  oklog_test(base oklog_base)
  oklog_test(record oklog_record)
  oklog_test(access oklog_access)
  oklog_test(query oklog_query)
  oklog_test(features/loki/logql oklog_logql)
  oklog_test(erasure oklog_erasure)
  oklog_test(env oklog_env oklog_sim)
  oklog_test(loss oklog_loss oklog_sim)
  oklog_test(columns oklog_store)  # for its rules of fields
  oklog_test(segment oklog_segment oklog_sim)
  oklog_test(ingest COST 30 oklog_ingest oklog_sim)
  oklog_test(store PARTS 2 COST 35 oklog_store oklog_logql oklog_sim)
  oklog_test(grep oklog_grep oklog_sim)
  oklog_test(intake oklog_intake)
  oklog_test(session oklog_session)
  oklog_test(forward oklog_forward oklog_sim)
  oklog_test(input COST 50 oklog_input oklog_sim)
  oklog_test(cluster oklog_cluster oklog_sim)
  oklog_test(document oklog_document)
  oklog_test(features/fleet oklog_fleet oklog_sim)
  oklog_test(features/drop oklog_drop)
  oklog_test(features/changes oklog_changes oklog_sim)
  oklog_test(features/standing oklog_standing)
  oklog_test(http oklog_http oklog_sim)
  oklog_test(features/bucket oklog_bucket oklog_sim)
  oklog_test(output oklog_output oklog_sim)
  oklog_test(features/mcp oklog_mcp oklog_sim)
  oklog_test(api oklog_api oklog_fleet oklog_standing oklog_sim)  # for the bytes of their messages
  oklog_test(testing/sim oklog_sim)
  # All tests of whole nodes are one program, since most of its code is the fixtures that they share.
  oklog_test(node PARTS 18 COST 60 oklog_server oklog_sim ALSO server agent features/*/node)
  oklog_fast_malloc(node_test)
  oklog_test(testing/history oklog_history)
  oklog_test(cmd oklog_cmd oklog_sim)
  add_subdirectory(fuzz)
endif()

# The house rules, and linters on what is new.
if(NOT OKLOG_SANITIZE)
  oklog_add_test(mutations TIER lint COMMAND ${CMAKE_SOURCE_DIR}/scripts/mutation-check --dry-run)
  file(GLOB first_changes ${CMAKE_SOURCE_DIR}/docs/dev/first-change/*.patch)
  oklog_add_test(first_change TIER lint COMMAND git -C ${CMAKE_SOURCE_DIR} apply --check ${first_changes})
  foreach(lint awaits english layers links names paths rules style)
    oklog_add_test(${lint} TIER lint COMMAND python3 ${CMAKE_SOURCE_DIR}/scripts/lint_${lint}.py)
  endforeach()
  oklog_add_test(new_files TIER lint COMMAND ${CMAKE_SOURCE_DIR}/scripts/lint-new-files
                 PROPERTIES PROCESSORS 6 COST 400 TIMEOUT 1500)
endif()

# The web UI is only tested in the release tree. Each file of browser tests is one ctest case.
if(OKLOG_RELEASE)
  find_program(NPM npm REQUIRED)
  set(ui ${CMAKE_SOURCE_DIR}/ui)
  oklog_add_test(page.types TIER lint COMMAND ${NPM} --prefix ${ui} run types PROPERTIES PROCESSORS 2 COST 30)
  oklog_add_test(page.unit COMMAND node ${ui}/test/run.mjs unit PROPERTIES PROCESSORS 2 COST 20)

  # These files use a mock of the API, and are in the full tier. The others use real nodes.
  set(with_mock agents bar bars boards changes cluster drop explain following layout lines live login navigation new_patterns_alert
                panel phone rows scrolling search side standing tabs waiting)
  file(GLOB files CONFIGURE_DEPENDS ${ui}/test/browser/*.test.ts)
  foreach(file ${files})
    get_filename_component(name ${file} NAME_WE)
    set(tier quick)
    if(name IN_LIST with_mock)
      set(tier full)
    endif()
    oklog_add_test(page.browser.${name} TIER ${tier} COMMAND node ${ui}/test/run.mjs browser ${name}.test.ts
                   PROPERTIES PROCESSORS 2 COST 20 ENVIRONMENT OKLOG_BIN=$<TARGET_FILE:oklog>)
  endforeach()
  set_tests_properties(page.browser.jobs PROPERTIES COST 200 TIMEOUT 1500)
  oklog_add_test(page.walk TIER long COMMAND node ${ui}/test/run.mjs walk
                 PROPERTIES PROCESSORS 2 COST 600 TIMEOUT 3600 ENVIRONMENT OKLOG_BIN=$<TARGET_FILE:oklog>)
  oklog_add_test(real.browsers TIER real COMMAND node ${ui}/test/run.mjs engines
                 PROPERTIES RUN_SERIAL ON ENVIRONMENT OKLOG_BIN=$<TARGET_FILE:oklog>)
endif()

add_subdirectory(process)
add_subdirectory(real)
