#include "features/bucket/weeks/key_sorter.h"

#include <algorithm>
#include <boost/sort/spreadsort/integer_sort.hpp>
#include <numeric>

#include "oklog/base/assert.h"

namespace oklog::bucket {

key_sorter::key_sorter(env::file& file, std::size_t memory_bytes)
    : file_(file), keys_max_(std::max<std::size_t>(memory_bytes / 8, 1)) {
  keys_.reserve(keys_max_);
}

// The file is read only by this process, so the byte order does not matter.
result<> key_sorter::write_run() {
  if (keys_.empty()) return {};
  boost::sort::spreadsort::integer_sort(keys_.begin(), keys_.end());
  keys_.erase(std::unique(keys_.begin(), keys_.end()), keys_.end());
  for (const std::uint64_t key : keys_) ++counts_[key >> (64 - week_log2_parts_max)];
  TRY(file_.append({reinterpret_cast<const char*>(keys_.data()), keys_.size() * 8}));
  runs_.push_back({written_, written_ + keys_.size()});
  runs_.back().sum = std::accumulate(keys_.begin(), keys_.end(), std::uint64_t{0});
  written_ += keys_.size();
  keys_.clear();
  return {};
}

result<> key_sorter::finish() {
  TRY(write_run());
  keys_.shrink_to_fit();
  for (std::size_t index = 0; index < runs_.size(); ++index) {
    TRY(advance(index));
  }
  return {};
}

result<> key_sorter::advance(std::size_t index) {
  run& r = runs_[index];
  if (r.taken == r.loaded.size()) {
    if (r.next == r.end) return {};
    const std::uint64_t share = std::max<std::uint64_t>(keys_max_ / runs_.size(), 1);
    r.loaded.resize(std::min(share, r.end - r.next));
    const std::size_t bytes = r.loaded.size() * 8;
    TRY_LET(const std::size_t got,
            file_.read_at(r.next * 8, reinterpret_cast<char*>(r.loaded.data()), bytes));
    r.next += r.loaded.size();
    r.sum -= std::accumulate(r.loaded.begin(), r.loaded.end(), std::uint64_t{0});
    if (got != bytes || (r.next == r.end && r.sum != 0)) {
      return fail(errc::io, "a temporary file was damaged");
    }
    r.taken = 0;
  }
  heads_.emplace(r.loaded[r.taken++], index);
  return {};
}

result<std::uint64_t> key_sorter::take() {
  ASSERT(!heads_.empty(), "no more keys are taken than were counted");
  const run_head lowest = heads_.top();
  heads_.pop();
  TRY(advance(lowest.second));
  return lowest.first;
}

}  // namespace oklog::bucket
