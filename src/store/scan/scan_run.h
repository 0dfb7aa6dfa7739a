// The matches of one block: in the scan's order, each once. What the scan merges. Either as
// entries, or, where no other block's matches come between them, already as the wire has them.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/query.h"
#include "oklog/query/record_packer.h"
#include "oklog/segment/block.h"

namespace oklog {

// The direction of a scan. Every id is turned into a key, so that all else works upwards: the
// newest record has the lowest key where the newest come first.
class scan_order {
 public:
  scan_order() = default;
  explicit scan_order(output_order order) : flip_(order == output_order::descending ? ~0ULL : 0) {}

  bool descending() const { return flip_ != 0; }
  ulid key(const ulid& id) const { return {id.hi ^ flip_, id.lo ^ flip_}; }
  ulid id(const ulid& key) const { return {key.hi ^ flip_, key.lo ^ flip_}; }

 private:
  std::uint64_t flip_ = 0;
};

// Keys, both ends inclusive.
struct key_range {
  ulid first;
  ulid last;
  bool holds(const ulid& key) const { return first <= key && key <= last; }
};

struct scan_entry {
  ulid key;
  std::uint32_t begin;  // in the run's text
  std::uint32_t size;
  std::uint32_t topic;  // in the run's topics
  bool continuation : 1;
  std::uint32_t added : 31;  // in the run's added parts, from 1; 0: none
};

class scan_run {
 public:
  scan_run() = default;
  scan_run(scan_order order, std::vector<std::string> topics)
      : order_(order), topics_(std::move(topics)) {}

  // Formatted already, by somebody else. `first`: its lowest key.
  scan_run(const ulid& first, std::uint64_t records, std::string wire)
      : text_(std::move(wire)), first_(first), formatted_records_(records) {}

  // Building: each record, in any order; its text is copied, or lies in the text that finish() is
  // given.
  void add_copy(const ulid& id, std::uint32_t topic, std::string_view text, bool continuation,
                const added_part& added = {});
  void add_borrowed(const ulid& id, std::uint32_t topic, std::uint32_t begin, std::uint32_t size,
                    bool continuation, const added_part& added = {});
  // For counting: a hash stands for the text. It is compared, never shown.
  void add_hash(const ulid& id, std::uint32_t topic, std::string_view text);
  // Puts the entries in order and drops equal ones (rule K1) and those beyond `limit`.
  void finish(std::uint64_t limit);
  void finish(std::uint64_t limit, std::string text);
  // What its records are shown with. Null: nothing.
  void label(std::shared_ptr<const stream_labels> labels) { labels_ = std::move(labels); }
  // Turns the entries into the wire's bytes. REQUIRES: finished, not empty.
  void format(record_packer& packer);

  bool empty() const { return next_ == entries_.size() && formatted_records_ == 0; }
  bool formatted() const { return formatted_records_ > 0; }
  std::size_t bytes() const;
  // The entries that are left; 0 if it is formatted.
  std::size_t size() const { return entries_.size() - next_; }
  // The lowest key left. REQUIRES: not empty.
  const ulid& head() const { return formatted() ? first_ : entries_[next_].key; }

  // Entries. REQUIRES: not formatted.
  void pop() { ++next_; }
  record_view view(const scan_entry& e) const;
  const scan_entry* begin() const { return entries_.data() + next_; }
  const scan_entry* end() const { return entries_.data() + entries_.size(); }

  // REQUIRES: formatted.
  std::string_view wire() const { return text_; }
  std::uint64_t records() const { return formatted_records_; }

  // Drops what lies from `cut` on, and gives memory back where that is worth a copy. A formatted
  // run is dropped whole: REQUIRES: `cut` is not inside of it.
  void drop_from(const ulid& cut);

 private:
  void add(const scan_entry& e);
  void sort();
  void compact();

  scan_order order_;
  std::vector<scan_entry> entries_;
  std::size_t next_ = 0;
  bool ascending_ = true;  // by key, no two equal
  bool descending_ = true;
  std::string text_;
  std::vector<added_part> added_;
  std::vector<std::string> topics_;
  std::shared_ptr<const stream_labels> labels_;
  ulid first_;  // of a formatted run
  std::uint64_t formatted_records_ = 0;
};

// Order of records: id, text, topic. Equal where all are (rule K1).
std::strong_ordering compare_records(const record_view& a, const record_view& b);

}  // namespace oklog
