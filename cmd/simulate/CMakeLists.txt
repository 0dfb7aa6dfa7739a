# For those who work on oklog: not installed.
file(GLOB sources CONFIGURE_DEPENDS *.cc)
add_executable(simulate ${sources})
target_include_directories(simulate PRIVATE ${CMAKE_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/src)
oklog_hot_libraries(hot oklog_history)
target_link_libraries(simulate PRIVATE ${hot} oklog_history CLI11::CLI11)
oklog_precompiled(simulate)
oklog_fast_malloc(simulate)

# In the release tree: the goals for membership, and whole clusters, over fixed seeds and those that
# failed once. In the debug tree the sanitizers watch some more. As many as fit into the minutes: a
# slow machine does fewer, and says how many. The larger part is long: scripts/test --all.
if(NOT OKLOG_RELEASE)
  set(histories --seed 100001 --count 15 --minutes 1)
  set(more --seed 100016 --count 35 --minutes 3)
else()
  set(histories --seed 1 --count 60 --seconds 60 --minutes 1)
  set(more --seed 61 --count 940 --seconds 60 --minutes 5)
  # From this seed on half of the clusters are closed, and half of those speak TLS.
  add_test(NAME cluster.closed
           COMMAND simulate cluster --no-progress --jobs 2 --seed 3000001 --count 40 --seconds 60 --minutes 1)
  set_tests_properties(cluster.closed PROPERTIES PROCESSORS 4 COST 30)
  # From this one on there are standing queries.
  add_test(NAME cluster.standing
           COMMAND simulate cluster --no-progress --jobs 2 --seed 4000001 --count 40 --seconds 60 --minutes 1)
  set_tests_properties(cluster.standing PROPERTIES PROCESSORS 4 COST 30)
  # From this one on agents are managed by documents.
  add_test(NAME cluster.fleet
           COMMAND simulate cluster --no-progress --jobs 2 --seed 5000013 --count 12 --nodes 3 --seconds 30 --minutes 1)
  set_tests_properties(cluster.fleet PROPERTIES PROCESSORS 4 COST 25)
  # From this one on stores switch between text and columns.
  add_test(NAME cluster.columns
           COMMAND simulate cluster --no-progress --jobs 2 --seed 6000001 --count 12 --nodes 3 --seconds 60 --minutes 1)
  set_tests_properties(cluster.columns PROPERTIES PROCESSORS 4 COST 20
                       FAIL_REGULAR_EXPRESSION "columnar blocks on the disks: 0")
  # From this one on many services write into one topic.
  add_test(NAME cluster.services
           COMMAND simulate cluster --no-progress --jobs 2 --seed 9000001 --count 20 --minutes 1)
  add_test(NAME cluster.services.more
           COMMAND simulate cluster --no-progress --jobs 2 --seed 9000021 --count 480 --minutes 15)
  set_tests_properties(cluster.services cluster.services.more PROPERTIES PROCESSORS 4 COST 40 TIMEOUT 1500
                       FAIL_REGULAR_EXPRESSION "with overlapping blocks: 0")
  set_tests_properties(cluster.services.more PROPERTIES COST 600 LABELS long)
  # From this one on rules drop lines.
  add_test(NAME cluster.drops
           COMMAND simulate cluster --no-progress --jobs 2 --seed 9500001 --count 8 --nodes 3 --seconds 60 --minutes 1)
  add_test(NAME cluster.drops.more
           COMMAND simulate cluster --no-progress --jobs 2 --seed 9500009 --count 200 --minutes 10)
  set_tests_properties(cluster.drops cluster.drops.more PROPERTIES PROCESSORS 4 COST 15 TIMEOUT 1500
                       FAIL_REGULAR_EXPRESSION "dropped by rules: 0")
  set_tests_properties(cluster.drops.more PROPERTIES COST 300 LABELS long)
  # From this one on topics have rules, and most clusters have a bucket.
  add_test(NAME cluster.bucket
           COMMAND simulate cluster --no-progress --jobs 2 --seed 7000001 --count 40 --minutes 3)
  add_test(NAME cluster.bucket.more
           COMMAND simulate cluster --no-progress --jobs 2 --seed 7000041 --count 960 --minutes 20)
  # From this one on lines are erased.
  add_test(NAME cluster.erasure
           COMMAND simulate cluster --no-progress --jobs 2 --seed 8000001 --count 40 --minutes 3)
  add_test(NAME cluster.erasure.more
           COMMAND simulate cluster --no-progress --jobs 2 --seed 8000041 --count 960 --minutes 20)
  set_tests_properties(cluster.bucket cluster.bucket.more cluster.erasure cluster.erasure.more
                       PROPERTIES PROCESSORS 4 COST 50 TIMEOUT 1500 FAIL_REGULAR_EXPRESSION "never happened")
  set_tests_properties(cluster.bucket.more cluster.erasure.more PROPERTIES COST 600 LABELS long)
  # From this one on whole topics are erased, too.
  add_test(NAME cluster.topics
           COMMAND simulate cluster --no-progress --jobs 2 --seed 8500001 --count 24 --minutes 1)
  add_test(NAME cluster.topics.more
           COMMAND simulate cluster --no-progress --jobs 2 --seed 8500025 --count 476 --minutes 10)
  set_tests_properties(cluster.topics PROPERTIES PROCESSORS 4 COST 25)
  set_tests_properties(cluster.topics.more PROPERTIES PROCESSORS 4 COST 450 TIMEOUT 1500 LABELS long)
  # From this one on hours are cut into slices.
  add_test(NAME cluster.slices
           COMMAND simulate cluster --no-progress --jobs 2 --seed 8750001 --count 20 --minutes 1)
  set_tests_properties(cluster.slices PROPERTIES PROCESSORS 4 COST 25)
  # From this one on stores have sites.
  add_test(NAME cluster.sites
           COMMAND simulate cluster --no-progress --jobs 2 --seed 9750001 --count 8 --minutes 1)
  add_test(NAME cluster.sites.more
           COMMAND simulate cluster --no-progress --jobs 2 --seed 9750009 --count 492 --minutes 10)
  set_tests_properties(cluster.sites PROPERTIES PROCESSORS 4 COST 20 FAIL_REGULAR_EXPRESSION "site-wipe 0")
  set_tests_properties(cluster.sites.more PROPERTIES PROCESSORS 4 COST 450 TIMEOUT 1500 LABELS long)
  add_test(NAME gossip.goals COMMAND simulate gossip-check)
  file(STRINGS ${CMAKE_SOURCE_DIR}/tests/testing/history/seeds.txt lines REGEX "^[0-9]")
  list(TRANSFORM lines REPLACE " .*" "")
  list(JOIN lines "," seeds)
  add_test(NAME cluster.regressions
           COMMAND simulate cluster --no-progress --jobs 2 --seeds ${seeds})
  set_tests_properties(cluster.regressions PROPERTIES PROCESSORS 4 COST 150)
endif()
add_test(NAME cluster.histories COMMAND simulate cluster --no-progress --jobs 2 ${histories})
# Each takes two processors (scripts/test counts halves).
add_test(NAME cluster.histories.more COMMAND simulate cluster --no-progress --jobs 2 ${more})
set_tests_properties(cluster.histories cluster.histories.more PROPERTIES PROCESSORS 4 COST 100 TIMEOUT 1500)
set_tests_properties(cluster.histories.more PROPERTIES COST 300 LABELS long)
