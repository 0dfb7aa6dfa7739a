# Sourced by scripts/test and scripts/check, after steps.sh: the tree in which they build and test.
# shellcheck shell=bash
# shellcheck disable=SC2034
jobs=$(nproc)

# shellcheck disable=SC2120
configure_release() { step "configure release" cmake --preset release -DOKLOG_UNIT_TESTS=ON "$@"; }
