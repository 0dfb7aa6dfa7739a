# The tsan tree has only the tests that use real threads, because the simulation runs every job on one thread.
# They are all in the long tier.
set(fail_on_races ${CMAKE_CURRENT_SOURCE_DIR}/fail-on-races)

set(unit_tests env/limited_call env/log_queue env/real env/side_thread env/thread_pool env/worlds store/block_building)
list(TRANSFORM unit_tests REPLACE ".+" "${CMAKE_SOURCE_DIR}/tests/\\0_test.cc")
add_executable(threads_test ${unit_tests})
target_link_libraries(threads_test PRIVATE Catch2::Catch2WithMain oklog_store oklog_sim)
target_include_directories(threads_test PRIVATE ${CMAKE_SOURCE_DIR}/tests ${CMAKE_SOURCE_DIR}/src)
set_target_properties(threads_test PROPERTIES UNITY_BUILD OFF)
oklog_add_test(tsan.pools TIER long COMMAND ${fail_on_races} $<TARGET_FILE:threads_test> PROPERTIES PROCESSORS 2)

# This program has a data race. If it passed, the other tests would prove nothing.
add_executable(deliberate_race deliberate_race.cc)
target_link_libraries(deliberate_race PRIVATE Threads::Threads)
oklog_add_test(tsan.detects_races TIER long COMMAND ${fail_on_races} $<TARGET_FILE:deliberate_race>
               PROPERTIES PASS_REGULAR_EXPRESSION "data race.*ThreadSanitizer reported")

set(process_tests ${CMAKE_SOURCE_DIR}/tests/process)
foreach(test nodes/parallel_load pipeline cluster agent/agent_spool retention/erase)
  get_filename_component(name ${test} NAME)
  oklog_add_test(tsan.${name} TIER long COMMAND ${fail_on_races} python3 ${process_tests}/${test}_test.py -v
                 PROPERTIES PROCESSORS 3)
  set_tests_properties(tsan.${name} PROPERTIES
    ENVIRONMENT "OKLOG_BIN=$<TARGET_FILE:oklog>;PYTHONPATH=${process_tests};PYTHONDONTWRITEBYTECODE=1")
endforeach()
