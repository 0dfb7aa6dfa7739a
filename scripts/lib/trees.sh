# Sourced by scripts/test and scripts/check, after steps.sh: the two trees in which they build and test.
# shellcheck shell=bash
# shellcheck disable=SC2034
jobs=$(nproc)

configure_debug() { step "configure debug" cmake --preset debug "-DOKLOG_NODES=$1"; } # ON: with whole nodes
configure_release() { step "configure release" cmake --preset release -DOKLOG_UNIT_TESTS=OFF -DOKLOG_NODE_TESTS=ON; }

# The sanitizer remembers less of who allocated what, and of what was freed: a quarter of its tests' time.
export ASAN_OPTIONS=${ASAN_OPTIONS:-quarantine_size_mb=64:malloc_context_size=4}
