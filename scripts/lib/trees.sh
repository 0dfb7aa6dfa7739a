# Sourced by scripts/test and scripts/check, after steps.sh: the tree in which they build and test.
# shellcheck shell=bash
# shellcheck disable=SC2034
jobs=$(nproc)

# shellcheck disable=SC2120
configure_release() { step "configure release" cmake --preset release -DOKLOG_UNIT_TESTS=ON "$@"; }

# repeat_failures LOG: prints the last lines of each test that failed in ctest's log, since people read the end of a run.
repeat_failures() {
  [ -f "$1" ] || return 0
  awk '/^[0-9]+\/[0-9]+ Test: / { name = substr($0, index($0, ": ") + 2); n = 0 }
       { line[++n] = $0 }
       /^Test Fail(ed\.| Reason:)$/ { print "\n" name " failed:"; for (i = (n > 50 ? n - 50 : 1); i < n - 3; i++) print "  " substr(line[i], 1, 300) }' "$1"
}
