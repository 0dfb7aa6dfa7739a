// Tracks the stored lines that a stream could not read completely, and decides when to read them
// again (rule K45). The stream reports the range until a query of all of it is complete.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>

#include "oklog/base/backoff.h"
#include "oklog/base/ulid.h"
#include "oklog/query/coverage.h"
#include "oklog/query/record_writer.h"

namespace oklog::node {

class unread_range {
 public:
  const ulid& from() const { return from_; }
  const ulid& to() const { return to_; }

  // Adds a range whose query may lack lines. `expected` is the coverage that this node predicts.
  void add(const ulid& from, const ulid& to, const coverage& found, const coverage& expected,
           boot_time now) {
    from_ = std::min(from_, from);
    to_ = std::max(to_, to);
    causes_ = found.missing;
    is_partial_ |= found.state == coverage_state::partial;
    expected_gaps_ = expected.missing.size();
    const backoff waits(std::chrono::seconds(2), std::chrono::hours(1));
    retry_at_ = now + waits.after(failures_++);
  }

  // Returns true if another query may find more lines. If the only cause is a node that is known
  // to be down, the range is not read again until a node returns.
  bool is_due(const coverage& expected, boot_time now) {
    if (expected.missing.size() < expected_gaps_) {
      failures_ = 0;
      return true;
    }
    expected_gaps_ = expected.missing.size();
    if (now < retry_at_ || has_cause(gap_kind::bucket_limit)) return false;
    if (!is_partial_) return !expected.may_lack_lines();
    return expected.state != coverage_state::partial || has_cause(gap_kind::node_failed) ||
           has_cause(gap_kind::erasure);
  }

  void report(coverage& covered) const {
    coverage gaps;
    gaps.missing = causes_;
    if (!is_partial_) {
      gaps.missing = gaps.unreachable_ingesters();
      if (covered.unreachable_ingesters().empty()) covered.add(gaps);
      return;
    }
    gaps.add_missing({.kind = gap_kind::node_failed,
                      .text = "the stream has not been able to read all stored lines since " +
                              format_ulid_time(from_),
                      .from_ms = std::max<std::uint64_t>(from_.ms(), 1),
                      .to_ms = to_.ms()});
    covered.add(gaps);
  }

 private:
  bool has_cause(gap_kind kind) const {
    return std::ranges::count(causes_, kind, &coverage_gap::kind) > 0;
  }

  ulid from_ = ulid_max;
  ulid to_ = ulid_min;
  coverage_gaps causes_;     // These come from the last query.
  bool is_partial_ = false;  // False if the only cause is an unreachable ingester.
  std::size_t expected_gaps_ = 0;
  unsigned failures_ = 0;
  boot_time retry_at_{};
};

}  // namespace oklog::node
