// This file is part of every unit test program, so a broken invariant aborts any test.
#include "oklog/base/invariant.h"

namespace {

[[gnu::constructor]] void enable_checks_for_tests() {
  oklog::checks_enabled = true;
}

}  // namespace
