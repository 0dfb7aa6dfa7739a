# Every test belongs to one tier, which decides when it runs (see docs/dev/developing.md):
#   quick   scripts/test. This is the default, also for a plain add_test().
#   lint    scripts/test --full: the linters and type checkers.
#   full    scripts/test --full: the slower tests, which CI skips once it runs out of time.
#   long    scripts/test --all only.
#   real    scripts/test --only real, and --all: tests against real servers, senders and browsers.
#
# oklog_add_test(NAME [TIER tier] COMMAND words... [PROPERTIES name value...])
function(oklog_add_test name)
  cmake_parse_arguments(PARSE_ARGV 1 T "" TIER "COMMAND;PROPERTIES")
  if(NOT T_TIER)
    set(T_TIER quick)
  elseif(NOT T_TIER MATCHES "^(quick|lint|full|long|real)$")
    message(FATAL_ERROR "The tier of the test ${name} must be quick, lint, full, long or real, not \"${T_TIER}\".")
  endif()
  if(T_TIER STREQUAL full)
    list(PREPEND T_COMMAND ${CMAKE_SOURCE_DIR}/scripts/lib/before_deadline)
    list(APPEND T_PROPERTIES SKIP_RETURN_CODE 77)
  endif()
  add_test(NAME ${name} COMMAND ${T_COMMAND})
  set_tests_properties(${name} PROPERTIES LABELS ${T_TIER} ${T_PROPERTIES})
endfunction()
