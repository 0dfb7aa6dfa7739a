// Records that arrive in any order, held in memory until they become store segments that belong to
// no store's log: those of a case. One thread at a time.
#pragma once

#include <string>
#include <vector>

#include "oklog/record/batch.h"
#include "oklog/store/compact.h"

namespace oklog {

// A whole store segment, in memory.
struct loose_segment {
  std::string bytes;
  std::uint64_t records = 0;
  ulid min;
  ulid max;
};

struct drained_records {
  std::vector<loose_segment> segments;  // with the records that were new
  std::vector<segment_ptr> had_some;    // the known segments that hold the others
  std::uint64_t records = 0;            // new or not, each once
};

class record_buffer {
 public:
  // Copies the record, with its labels and its added part.
  void add(const record_view& r);
  bool empty() const { return records_.empty(); }
  // About the memory that it takes. The segments are smaller.
  std::size_t bytes() const;

  // Empties the buffer. Blocking. Records that one of `known` holds are left out. The segments pass
  // through temporary files in `dir`; `owner` is written into them in place of their stores, so
  // equal records of two owners make different files. Errors: io, no_space, corruption.
  result<drained_records> drain(env::filesystem& fs, const std::string& dir, const ulid& owner,
                                const std::vector<segment_ptr>& known);

 private:
  batch records_;
  std::size_t label_bytes_ = 0;
};

}  // namespace oklog
