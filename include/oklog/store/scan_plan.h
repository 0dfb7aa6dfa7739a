// Decides which shortcuts a node uses for one query. See docs/dev/architecture.md, "The query
// engine". A plan is immutable and thread-safe, and all scans of the query share it.
#pragma once

#include <memory>

#include "oklog/query/query.h"
#include "oklog/store/scan.h"

namespace oklog {

class label_classifier;

class scan_plan {
 public:
  // `counts` has the query's time axis and aggregation. It is null if the query lists its matches.
  scan_plan(query asked, const time_histogram* counts, const scan_options& options);
  ~scan_plan();

  const query q;
  const bool counting;
  const time_histogram empty;  // This is only a template, and nothing is ever added to it.
  const env::clock* const clock;
  const bool copies_blocks;  // The receiver of the matches accepts compressed blocks.

  bool uses(shortcut s) const { return planned_.has(s); }
  // This is for shortcuts that depend on the block rather than the query, so no plan lists them.
  bool allows(shortcut s) const { return !disabled_.has(s); }
  bool accepts(batch_kind kind) const { return counting && empty.accepts(kind); }
  label_classifier& labels() const { return *labels_; }
  // Adds the plan to `profile`, with the label sets that were evaluated since the last call.
  void report(query_profile& profile) const;

 private:
  shortcut_set planned_;
  shortcut_set disabled_;
  std::unique_ptr<label_classifier> labels_;
};

inline std::shared_ptr<const scan_plan> make_scan_plan(query q, const time_histogram* counts,
                                                       const scan_options& options) {
  return std::make_shared<const scan_plan>(std::move(q), counts, options);
}

}  // namespace oklog
