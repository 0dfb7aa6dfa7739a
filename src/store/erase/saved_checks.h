// Encodes the `erasure-checks` file. See docs/dev/format.md, "What a store has checked".
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "oklog/store/erasure_checks.h"

namespace oklog {

struct saved_check {
  // The digest of the erasure list, in the file's ID range, when the file was last found clean.
  set_digest without;
  asked_ptr asked;  // The erasures whose queries were run on the file. Never null.
};
using saved_checks = std::map<hash128, saved_check>;  // Keyed by store_footer::piece_hash().

std::string encode_checks(const saved_checks& checks);
// Fails with `errc::corruption`.
result<saved_checks> decode_checks(std::string_view bytes);

}  // namespace oklog
