// A long line is stored as several records, which are erased together (rule E1). Pure.
#pragma once

#include <map>
#include <vector>

#include "oklog/query/query.h"
#include "oklog/record/erased_records.h"

namespace oklog {

// Whether a continuation with the id `b` goes on the record `a`.
constexpr bool comes_next_in_stream(const ulid& a, const ulid& b) {
  return a.stream() == b.stream() && a.seq() + 1 == b.seq() && a < b;
}

// Finds the records that belong to the same lines as some matches.
class other_parts {
 public:
  // REQUIRES: there are matches.
  explicit other_parts(std::vector<record_key> matches);

  // Asks for all records that are near enough to the matches.
  result<query> surroundings() const;
  bool may_be_in(const ulid& min, const ulid& max) const;
  // The records of each stream must come in ascending order.
  void look_at(const record_view& r);
  // For a caller that has to sort them first: whether a record matters, and the same by its key.
  bool concerns(const ulid& id) const;
  void look_at(const record_key& key, bool continuation);
  // Appends the parts that are neither matches nor `listed`.
  void append_to(std::vector<record_key>& keys, const erased_records& listed) const;

 private:
  struct open_line {
    ulid last;
    bool matches = false;
    std::vector<record_key> parts;  // as long as none of them matches
  };

  erased_records matches_;
  std::map<std::uint64_t, open_line> by_stream_;
  std::vector<record_key> found_;
};

}  // namespace oklog
