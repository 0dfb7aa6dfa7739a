# For those who work on oklog: not installed.
file(GLOB sources CONFIGURE_DEPENDS *.cc)
add_executable(simulate ${sources})
target_include_directories(simulate PRIVATE ${CMAKE_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/src)
oklog_hot_libraries(hot oklog_history)
target_link_libraries(simulate PRIVATE ${hot} oklog_history CLI11::CLI11)
oklog_precompiled(simulate)
oklog_fast_malloc(simulate)

# oklog_histories(NAME TIER COST [FAIL_ON regex] flags...) runs `simulate cluster` on two CPUs. FAIL_ON matches the
# line of the summary which shows that the feature under test was never used.
function(oklog_histories name tier cost)
  cmake_parse_arguments(H "" FAIL_ON "" ${ARGN})
  oklog_add_test(cluster.${name} TIER ${tier}
                 COMMAND $<TARGET_FILE:simulate> cluster --no-progress --jobs 2 ${H_UNPARSED_ARGUMENTS}
                 PROPERTIES PROCESSORS 6 COST ${cost} TIMEOUT 1500)
  if(H_FAIL_ON)
    set_tests_properties(cluster.${name} PROPERTIES FAIL_REGULAR_EXPRESSION "${H_FAIL_ON}")
  endif()
endfunction()

# In the debug tree, the sanitizers watch a few histories.
if(NOT OKLOG_RELEASE)
  oklog_histories(histories full 100 --seed 100001 --count 15 --minutes 1)
  oklog_histories(histories.more long 300 --seed 100016 --count 35 --minutes 3)
  return()
endif()

# Each range of seeds brings in another part of the product (see docs/dev/simulation.md).
# The quick tier runs two short histories from the start of every range.
foreach(seed 1 2990001 3000001 4000001 4500001 4750001 4990001 5000001 6000001 7000001 7500001 8000001 8500001 8750001 9000001 9400001 9500001 9750001)
  oklog_add_test(cluster.short.${seed}
                 COMMAND simulate cluster --no-progress --seed ${seed} --count 2 --nodes 3 --seconds 30
                 PROPERTIES PROCESSORS 2)
endforeach()

# In this range, four consecutive seeds are needed to cover erasures, a lone node that grows, and many services.
oklog_add_test(cluster.short.10000001
               COMMAND simulate cluster --no-progress --seed 10000001 --count 4 --nodes 3 --seconds 30
               PROPERTIES PROCESSORS 2)

# Each of these seeds has other features.
foreach(seed 11000001 11500001)
  oklog_add_test(cluster.short.${seed} COMMAND simulate cluster --no-progress --seed ${seed} --count 3 --nodes 3 --seconds 30
                 PROPERTIES PROCESSORS 2)
endforeach()

# The full tier runs a fixed number of histories, so that its result does not depend on the machine's speed.
# The long tier continues each range for as many histories as fit into --minutes, and prints how many those were.
oklog_histories(histories      full 60  --seed 1 --count 60 --seconds 60)
oklog_histories(histories.more long 300 --seed 61 --count 940 --seconds 60 --minutes 5)
oklog_histories(losses         full 10  --seed 2990001 --count 8 --nodes 3 --seconds 60)
set_tests_properties(cluster.losses PROPERTIES PASS_REGULAR_EXPRESSION "agents reported as lost" FAIL_REGULAR_EXPRESSION FAILED)
oklog_histories(closed         full 30  --seed 3000001 --count 40 --seconds 60)
oklog_histories(standing       full 30  --seed 4000001 --count 40 --seconds 60)
oklog_histories(alerts         full 50  --seed 4500001 --count 20 FAIL_ON "firing notifications[a-z ]*: 0")
oklog_histories(alerts.more    long 450 --seed 4500021 --count 480 --minutes 10)
oklog_histories(outputs        full 50  --seed 4750001 --count 20 FAIL_ON "episodes [a-z ]*: 0")
oklog_histories(outputs.more   long 450 --seed 4750021 --count 480 --minutes 10)
oklog_histories(takeovers      full 30  --seed 4990003 --count 12 FAIL_ON "addresses [a-z ]*: 0")
oklog_histories(takeovers.more long 200 --seed 4990015 --count 486 --minutes 5)
oklog_histories(fleet          full 25  --seed 5000013 --count 12 --nodes 3 --seconds 30)
oklog_histories(columns        full 20  --seed 6000001 --count 12 --nodes 3 --seconds 60
                FAIL_ON "columnar blocks on the disks: 0")
oklog_histories(bucket         full 50  --seed 7000001 --count 40 FAIL_ON "never happened")
oklog_histories(bucket.more    long 600 --seed 7000041 --count 960 --minutes 20 FAIL_ON "never happened")
oklog_histories(erasure        full 50  --seed 8000001 --count 40 FAIL_ON "never happened")
oklog_histories(erasure.more   long 600 --seed 8000041 --count 960 --minutes 20 FAIL_ON "never happened")
oklog_histories(topics         full 25  --seed 8500001 --count 24)
oklog_histories(topics.more    long 450 --seed 8500025 --count 476 --minutes 10)
oklog_histories(slices         full 25  --seed 8750001 --count 20)
oklog_histories(services       full 40  --seed 9000001 --count 20 FAIL_ON "with overlapping blocks: 0")
oklog_histories(services.more  long 600 --seed 9000021 --count 480 --minutes 15 FAIL_ON "with overlapping blocks: 0")
oklog_histories(templates      full 40  --seed 9400001 --count 20 FAIL_ON "template blocks[a-z ]*: 0")
oklog_histories(templates.more long 450 --seed 9400021 --count 480 --minutes 10 FAIL_ON "template blocks[a-z ]*: 0")
oklog_histories(drops          full 15  --seed 9500001 --count 8 --nodes 3 --seconds 60 FAIL_ON "dropped by rules: 0")
oklog_histories(drops.more     long 300 --seed 9500009 --count 200 --minutes 10 FAIL_ON "dropped by rules: 0")
oklog_histories(sites          full 20  --seed 9750001 --count 8 FAIL_ON "site-wipe 0")
oklog_histories(sites.more     long 450 --seed 9750009 --count 492 --minutes 10)
oklog_histories(clients        full 40  --seed 10000001 --count 16 FAIL_ON "checked [a-z ]*: 0")
oklog_histories(clients.more   long 450 --seed 10000017 --count 484 --minutes 10 FAIL_ON "checked [a-z ]*: 0")
oklog_histories(combined       full 60  --seed 11000001 --count 20)
oklog_histories(combined.more  long 600 --seed 11000021 --count 980 --minutes 15)
oklog_histories(aimed          full 40  --seed 11500001 --count 12)
oklog_histories(rules          full 20  --seed 11000001 --count 12 --features rules,remedies)
set_tests_properties(cluster.rules PROPERTIES PASS_REGULAR_EXPRESSION "restored backups: [1-9]" FAIL_REGULAR_EXPRESSION FAILED)

# Within ten minutes, seeds from all ranges must reach nine in ten of the branches that are marked with REACHED.
oklog_histories(branches long 600 --mix --count 100000 --minutes 10 --branches 90)

# These histories failed once. They run first within their tier, so that CI is least likely to skip them.
file(STRINGS ${CMAKE_SOURCE_DIR}/tests/testing/history/seeds.txt lines REGEX "^[0-9]")
list(TRANSFORM lines REPLACE " .*" "")
list(JOIN lines "," seeds)
oklog_histories(regressions full 300 --seeds ${seeds})

oklog_add_test(gossip.goals TIER full COMMAND $<TARGET_FILE:simulate> gossip-check PROPERTIES PROCESSORS 2)
