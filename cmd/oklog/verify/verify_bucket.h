// The part of `oklog verify` that is about the bucket. One store checks it for all.
#pragma once

#include "cmd/oklog/verify/verify_report.h"

namespace oklog::cmd {

// What reading so many objects costs, as a sentence.
std::string price_of_reading(std::uint64_t objects, std::uint64_t bytes);

// Sets `in.bucket`, if a store has one.
env::awaitable<void> compare_bucket(env::environment env, verify_input& in);
// Names the price, then has every object read. REQUIRES: `in.bucket` is set.
env::awaitable<void> read_bucket(env::environment env, verify_input& in, std::uint64_t rate);
// Tells the other stores about damaged objects: one that has their lines uploads them again.
env::awaitable<void> mend_bucket(env::environment env, verify_input& in);

}  // namespace oklog::cmd
