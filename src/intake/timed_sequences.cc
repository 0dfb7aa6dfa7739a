#include "intake/timed_sequences.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "oklog/intake/delivery.h"

namespace oklog::intake {
namespace {

constexpr std::uint64_t turn_places = ns_per_ms / 4;
constexpr std::uint64_t turn_keys = (std::uint64_t{1} << place_bits) / 4;
constexpr std::uint64_t ns_per_microsecond = 1000;

// Orders requests that have lines in the same millisecond. A request that began in an earlier
// millisecond sorts first, and one that continues into a later millisecond sorts last. `first` and
// `last` each use a quarter of the sequence numbers, and `within` uses the middle half.
enum class request_turn : std::uint8_t { first = 0, within = 1, last = 3 };

struct sent_range {
  std::uint64_t first_ns = std::numeric_limits<std::uint64_t>::max();
  std::uint64_t last_ns = 0;

  void add(std::uint64_t ns) {
    first_ns = std::min(first_ns, ns);
    last_ns = std::max(last_ns, ns);
  }
  bool is_instant() const { return last_ns - first_ns < ns_per_microsecond; }
  request_turn turn_at(std::uint64_t ns) const {
    if (first_ns / ns_per_ms < ns / ns_per_ms) return request_turn::first;
    return ns / ns_per_ms < last_ns / ns_per_ms ? request_turn::last : request_turn::within;
  }
};

class sequence_planner {
 public:
  sequence_planner(std::span<const timed_entry> entries, std::uint64_t key)
      : entries_(entries), key_(key), numbers_(entries.size()) {
    for (const timed_entry& e : entries) {
      if (e.stream >= streams_.size()) streams_.resize(e.stream + 1);
      streams_[e.stream].add(e.ns);
      whole_.add(e.ns);
      records_ += e.records;
      has_fractions_ = has_fractions_ || e.ns % ns_per_ms != 0;
    }
  }

  std::vector<std::uint64_t> plan() && {
    if (records_ >= turn_places) return {};
    if (has_fractions_) {
      number_by_times();
    } else {
      number_by_places();
    }
    return std::move(numbers_);
  }

 private:
  using dated_indexes = std::vector<std::pair<std::uint64_t, std::size_t>>;

  request_turn turn_of(const timed_entry& e) const {
    const request_turn own = streams_[e.stream].turn_at(e.ns);
    return own == request_turn::within ? whole_.turn_at(e.ns) : own;
  }

  std::uint64_t high_bits(const timed_entry& e, std::uint64_t laps) const {
    const request_turn turn = turn_of(e);
    std::uint64_t key = (key_ + laps) % turn_keys;
    if (turn == request_turn::within && !whole_.is_instant()) {
      constexpr std::uint64_t slices = 256;
      constexpr std::uint64_t slice_keys = 2 * turn_keys / slices;
      key = whole_.first_ns % ns_per_ms * slices / ns_per_ms * slice_keys + key_ % slice_keys;
    }
    return (static_cast<std::uint64_t>(turn) * turn_keys + key) << place_bits;
  }

  // Each request starts at an offset derived from its key, so that two requests with the same
  // `request_turn` rarely interleave.
  void number_by_places() {
    std::uint64_t place = (key_ >> place_bits) % (turn_places - records_);
    for (std::size_t i = 0; i < entries_.size(); ++i) {
      const timed_entry& e = entries_[i];
      numbers_[i] = high_bits(e, 0) + static_cast<std::uint64_t>(turn_of(e)) * turn_places + place;
      place += e.records;
    }
  }

  // A stream's lap counter increases whenever its sub-millisecond fraction decreases. This keeps
  // its sequence numbers increasing, as is required within each block that an output sends.
  void number_by_times() {
    std::vector<std::uint64_t> laps(streams_.size());
    std::vector<std::uint64_t> ends(streams_.size());
    for (const auto& [ns, i] : distinct_times()) {
      const timed_entry& e = entries_[i];
      const std::uint64_t fraction = ns % ns_per_ms;
      if (fraction < ends[e.stream]) ++laps[e.stream];
      ends[e.stream] = fraction + e.records;
      numbers_[i] = high_bits(e, laps[e.stream]) + fraction;
    }
  }

  // Returns sorted times in which each record has its own nanosecond but keeps its millisecond.
  dated_indexes distinct_times() const {
    dated_indexes times(entries_.size());
    for (std::size_t i = 0; i < times.size(); ++i) times[i] = {entries_[i].ns, i};
    if (!std::ranges::is_sorted(times)) std::ranges::sort(times);
    // Leave a gap, because the previous request may have ended with lines that have the same time.
    const bool tied = !whole_.is_instant() && times[0].first == times[1].first;
    std::uint64_t next = tied ? whole_.first_ns + ns_per_microsecond / 2 : 0;
    for (auto& [ns, i] : times) {
      ns = std::max(ns, next);
      next = std::min(ns + entries_[i].records, end_of_millisecond(i));
    }
    for (auto at = times.rbegin(); at != times.rend(); ++at) {
      auto& [ns, i] = *at;
      next = ns = std::min(ns, std::min(next, end_of_millisecond(i)) - entries_[i].records);
    }
    return times;
  }

  std::uint64_t end_of_millisecond(std::size_t entry) const {
    return (entries_[entry].ns / ns_per_ms + 1) * ns_per_ms;
  }

  std::span<const timed_entry> entries_;
  std::uint64_t key_;
  std::vector<std::uint64_t> numbers_;
  std::vector<sent_range> streams_;
  sent_range whole_;
  std::uint64_t records_ = 0;
  bool has_fractions_ = false;
};

}  // namespace

std::vector<std::uint64_t> timed_sequences(std::span<const timed_entry> entries,
                                           std::uint64_t key) {
  return sequence_planner(entries, key).plan();
}

}  // namespace oklog::intake
