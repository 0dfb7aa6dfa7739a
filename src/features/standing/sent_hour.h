// The ids that a standing query has sent for one hour.
//
// Most streams are counting: they number their records from 1 and never repeat a number, so a run
// of them needs only its first and last date. Lines from third-party shippers have sequences made
// from a hash (intake/delivery.h), which can recur at another time, so those ids are kept with
// their milliseconds. A counting stream is recognised because it starts below 2^20, or crosses from
// one multiple of that to the next.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "features/standing/id_rows.h"
#include "features/standing/spans.h"
#include "oklog/base/bytes.h"
#include "oklog/base/hash.h"

namespace oklog::standing {

inline constexpr unsigned key_shift = 20;  // position of a pushed request's key in a sequence

// The position of a stream, carried over to the next hour.
struct stream_place {
  std::uint64_t last = 0;  // sequence
  bool seen = false;
  bool counts = false;  // known to be a counting stream
};

class sent_hour {
 public:
  explicit sent_hour(std::uint64_t hour) : hour_(hour) {}

  // Returns how many were new. `before` gives a stream's position in earlier hours, and is called
  // once per stream.
  template <class Before>
  std::uint32_t add_run(const ulid& first, std::uint32_t count, Before&& before) {
    const auto [at, fresh] = streams_.try_emplace(first.stream());
    if (fresh) at->second.place = before(first.stream());
    return add_to(at->second, first, count);
  }
  bool has(const ulid& id) const;
  std::uint32_t missing(const ulid& first, std::uint32_t count) const;
  void merge(const sent_hour& other);

  void note_looked_at(const hash128& digest);
  bool looked_at(const hash128& digest) const;

  // May be too high for streams that repeat sequences.
  std::uint64_t size() const { return size_; }
  std::size_t memory() const;
  std::optional<stream_place> place(std::uint64_t stream) const;
  // Calls fn(stream, place) for each counting stream.
  template <class Fn>
  void for_each_place(Fn&& fn) const {
    for (const auto& [stream, s] : streams_) {
      if (s.place.counts) fn(stream, s.place);
    }
  }

  std::string encode();
  // Nothing if the bytes are damaged.
  static std::optional<sent_hour> decode(std::uint64_t hour, std::string_view bytes);

 private:
  struct stream_ids {
    spans counted;
    stream_place place;
    // A sequence occurred at two different times, so it is no longer treated as counting. This
    // happens if two streams share an id, as when a queue's topic is recreated within the hour.
    bool repeats = false;
    std::vector<spans> others;  // from other sets, in conflict with `counted`

    bool has(std::uint64_t sequence, std::uint32_t ms) const;
    void merge(const spans& theirs);
  };

  std::uint32_t offset(const ulid& id) const;
  ulid id_of(std::uint64_t stream, std::uint64_t sequence, std::uint64_t ms) const;
  std::uint32_t add_to(stream_ids& s, ulid first, std::uint32_t count);
  bool add_one(stream_ids& s, const ulid& id);
  bool go_on(stream_ids& s, const ulid& first, std::uint32_t count);
  void add_rows(std::uint64_t stream, const std::vector<span>& from, std::vector<id_row>& to) const;
  void set_dated(std::vector<id_row> rows);
  void settle();
  void encode_counted(std::string& to) const;
  void encode_dated(std::string& to) const;
  bool decode_counted(bytes_reader& from);
  bool decode_dated(bytes_reader& from);

  std::uint64_t hour_;
  std::unordered_map<std::uint64_t, stream_ids> streams_;
  id_rows dated_;  // ids that are kept with their milliseconds
  std::uint64_t size_ = 0;
  bool settled_ = true;             // nothing was added since settle()
  std::vector<hash128> looked_at_;  // newest last
};

}  // namespace oklog::standing
