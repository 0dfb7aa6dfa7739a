// Stores the IDs of the records from one hour that a managed output has sent.
//
// Most streams are "counting streams", which number their records from 1 and never repeat a number,
// so a range of their IDs is stored with only its first and last timestamp. Lines from third-party
// shippers get hash-based sequence numbers (intake/delivery.h) that can recur, so each of those IDs
// is kept with its timestamp. A stream is recognised as a counting stream if its sequence numbers
// start below 2^20 or cross a multiple of 2^20.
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

inline constexpr unsigned key_shift = 20;  // Higher sequence bits identify a push request.

// A stream's last sequence number and its kind, which are carried over to the next hour.
struct stream_position {
  std::uint64_t last = 0;  // sequence
  bool seen = false;
  bool counts = false;  // True if this is known to be a counting stream.
};

class sent_hour {
 public:
  explicit sent_hour(std::uint64_t hour) : hour_(hour) {}

  // Adds `count` consecutive IDs and returns how many were new. `before` is called once per stream,
  // and must return the stream's position in earlier hours.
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
  const std::vector<hash128>& digests() const { return looked_at_; }

  // Returns the number of IDs, which may be too high if streams repeat sequence numbers.
  std::uint64_t size() const { return size_; }
  std::size_t memory() const;
  std::optional<stream_position> place(std::uint64_t stream) const;
  // Calls fn(stream, place) for each counting stream.
  template <class Fn>
  void for_each_place(Fn&& fn) const {
    for (const auto& [stream, s] : streams_) {
      if (s.place.counts) fn(stream, s.place);
    }
  }

  std::string encode();
  // Returns nullopt if the bytes are damaged.
  static std::optional<sent_hour> decode(std::uint64_t hour, std::string_view bytes);

 private:
  struct stream_ids {
    spans counted;
    stream_position place;
    // True if a sequence number occurred at two different times, so this is not a counting stream.
    // That happens if two streams share an ID, as when a queue's topic is recreated within an hour.
    bool repeats = false;
    std::vector<spans> others;  // Ranges from merged sets that conflict with `counted`.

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
  id_rows dated_;  // The IDs that are stored with their exact timestamps.
  std::uint64_t size_ = 0;
  bool settled_ = true;             // True if no IDs were added since the last settle().
  std::vector<hash128> looked_at_;  // Ordered from oldest to newest.
};

}  // namespace oklog::standing
