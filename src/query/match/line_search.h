// The lines of one text that match, in order.
#pragma once

#include <cstddef>
#include <cstring>
#include <string_view>
#include <vector>

#include "query/match/line_plan.h"

namespace oklog {

// The start of the line that holds the byte `at`. REQUIRES: some line begins at `from`, and from <=
// at.
inline std::size_t line_begin(std::string_view text, std::size_t from, std::size_t at) {
  const void* feed = memrchr(text.data() + from, '\n', at - from);
  return feed == nullptr
             ? from
             : static_cast<std::size_t>(static_cast<const char*>(feed) - text.data()) + 1;
}

// The position of its LF. REQUIRES: `at` lies in the text.
inline std::size_t line_end(std::string_view text, std::size_t at) {
  return text.find('\n', at);
}

class line_search {
 public:
  // REQUIRES: `text` is empty or ends with LF. Both outlive the search.
  line_search(const line_plan& plan, std::string_view text);

  // A byte of the first line at or behind `from` that matches (a line's LF belongs to it); npos
  // where none does. REQUIRES: `from` begins a line or is the text's end, and never goes back.
  std::size_t next(std::size_t from);

 private:
  struct proposal {
    std::size_t at = std::string_view::npos;
    bool exact = false;
  };
  // One of what is searched for at the same time: where it stands next.
  struct source {
    enum class kind { finder, odd_end, regex };
    kind is;
    const line_finder* finder;  // of the first two
    std::size_t number;         // of a regex
    std::size_t at;
    bool exact;
  };
  void search_by_finders();
  void search_by_regexes();
  proposal propose(std::size_t from);
  bool exact_before(std::size_t end) const;
  void note_proposed(std::size_t begin, std::size_t end);
  std::size_t search(const source& s, std::size_t from) const;

  const line_plan& plan_;
  std::string_view text_;
  bool ascii_;
  // Where a byte is next that is no UTF-8: its line is not searched rightly together with others.
  bool find_invalid_;
  std::size_t invalid_ = 0;
  // Regexes propose each line: faster than their search where much of the text is proposed anyway.
  bool each_line_ = false;
  std::size_t proposals_ = 0;
  std::size_t proposed_bytes_ = 0;
  std::vector<source> sources_;
};

}  // namespace oklog
