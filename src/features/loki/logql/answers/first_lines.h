// The lines of a log answer: keeps the first ones in the asked direction, in whatever order they
// are found. Clients page by time, so lines are ordered by time_ns(), and then by id.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "features/loki/logql/stages/stream.h"
#include "oklog/base/time.h"

namespace oklog::logql {

struct line_position {
  std::int64_t ns = 0;
  ulid id;

  static line_position of(const ulid& id) { return {time_ns(id), id}; }
  friend auto operator<=>(const line_position&, const line_position&) = default;
};

// A line that has passed its pipeline, as JSON (line_json.h).
struct answer_line {
  line_position at;
  std::string stream;
  std::string entry;

  std::size_t bytes() const { return sizeof(answer_line) + stream.size() + entry.size(); }
  friend auto operator<=>(const answer_line&, const answer_line&) = default;
};

class first_lines {
 public:
  struct options {
    std::int64_t start_ns = 0;  // inclusive
    std::int64_t end_ns = 0;    // exclusive
    bool forward = false;       // the oldest first
    std::size_t limit = 1;
    std::size_t bytes_max = 0;  // but one line is always kept
  };
  explicit first_lines(const options& how) : how_(how) {}

  // An empty one that wants only what this one still wants, for another thread to fill.
  first_lines branch() const;
  void merge(first_lines other);

  // False if such a line would be dropped at once.
  bool wants(const line_position& at) const;
  void add(answer_line line);

  // Whether no line of that millisecond, or of one after it in the direction, can be among them.
  bool is_complete_before(std::uint64_t ms) const;
  // There are fewer lines than the limit only because they would take too much memory.
  bool was_cut() const { return last_ && lines_.size() < how_.limit; }
  // In the direction.
  std::vector<answer_line> take();

 private:
  template <class T>
  bool precedes(const T& a, const T& b) const {
    return how_.forward ? a < b : b < a;
  }
  auto order() const {
    return [this](const answer_line& a, const answer_line& b) { return precedes(a, b); };
  }
  void drop_last();

  options how_;
  std::vector<answer_line> lines_;  // a heap, with the last line on top
  std::size_t bytes_ = 0;
  std::optional<line_position> last_;  // no line after it is wanted
};

// Leaves out each line that is closer than `interval` to the previous one that stays.
void thin_out(std::vector<answer_line>& ordered, duration interval);

}  // namespace oklog::logql
