// Runs many tasks that wait for the bucket, as many at a time as connections and memory allow.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "oklog/env/scheduler.h"

namespace oklog::bucket {

inline constexpr std::size_t tasks_at_once_max = 64;

// Starts task i. It calls a coroutine, and must not be one.
using numbered_task = std::function<env::awaitable<void>(std::size_t i)>;

// One task for each of `bytes`, which is the memory that it needs. They begin in order; one that
// needs more than `bytes_max` runs alone. When the caller is cancelled, the rest never begin.
env::awaitable<void> run_at_once(env::scheduler& loop, const std::vector<std::uint64_t>& bytes,
                                 std::uint64_t bytes_max, const numbered_task& task);

}  // namespace oklog::bucket
