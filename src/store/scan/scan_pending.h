// The matches that wait to be given out: a merge of runs, with a limit in bytes.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "store/scan/scan_run.h"

namespace oklog {

class scan_pending {
 public:
  void add(scan_run run);
  bool empty() const { return heap_.empty(); }
  std::size_t bytes() const { return bytes_; }
  const ulid& lowest() const { return heap_.front().head; }

  // Gives what lies below `bound` (all, where there is none) to the sink, in order and each record
  // once: sink.record(record_view) or sink.wire(bytes, records), until one of them returns false
  // (records of one id are given all the same).
  template <class Sink>
  void give(const std::optional<ulid>& bound, Sink&& sink);

  // Keeps the lowest records, about `bytes_kept` of them, and drops the others; the id from which
  // on they were dropped. None is dropped where all that wait share one id.
  std::optional<ulid> drop_highest(std::size_t bytes_kept);
  void drop_from(const ulid& cut);
  // The n-th lowest of the different keys that wait, from 1; nothing if there are fewer. REQUIRES:
  // no run is formatted.
  std::optional<ulid> nth_key(std::uint64_t n) const;

 private:
  // Small, since the heap changes with each record where many services take turns.
  struct waiting_run {
    ulid head;
    std::unique_ptr<scan_run> run;
  };

  std::optional<ulid> find_cut(std::size_t bytes_kept) const;
  // The lowest head of all runs but the first; null if there is only one.
  const ulid* second_lowest() const;
  void remove_first();
  // After records were taken from the first run.
  void reorder_first();
  std::vector<record_view> equal_keys(const ulid& key) const;
  void skip_key(const ulid& key);

  std::vector<waiting_run> heap_;  // lowest head first
  std::size_t bytes_ = 0;
};

template <class Sink>
void scan_pending::give(const std::optional<ulid>& bound, Sink&& sink) {
  bool more = true;
  while (more && !heap_.empty() && (!bound || lowest() < *bound)) {
    scan_run& run = *heap_.front().run;
    const ulid* stop = second_lowest();
    if (run.formatted()) {
      more = sink.wire(run.wire(), run.records());
      remove_first();
    } else if (stop != nullptr && *stop == lowest()) {
      // Several runs begin with one id: their records of it are put in order and given together.
      const ulid shared = lowest();
      for (const record_view& r : equal_keys(shared)) more = sink.record(r) && more;
      skip_key(shared);
    } else {
      if (bound && (stop == nullptr || *bound < *stop)) stop = &*bound;
      do {
        more = sink.record(run.view(*run.begin()));
        run.pop();
      } while (more && !run.empty() && (stop == nullptr || run.head() < *stop));
      reorder_first();
    }
  }
}

}  // namespace oklog
