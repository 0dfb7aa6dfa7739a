// Docker and podman split a container's long line into several journal entries. This joins them. No
// I/O.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "input/journal/journal_entry.h"
#include "oklog/record/line_parts.h"

namespace oklog::input {

class journal_parts {
 public:
  // False: more of the line is to come, and the entry is kept here. Else it is whole.
  // `before`: the cursor of the entry before it.
  bool join(journal_entry& entry, std::string_view before, boot_time now);
  // Lines whose next part has not come.
  std::vector<journal_entry> take_old(boot_time now);

  bool empty() const { return lines_.empty(); }
  // The cursor from which a restart must continue for this machine, so that the parts held here are
  // not lost; `last` if there are none.
  std::string safe_cursor(std::string_view machine, const std::string& last) const;

 private:
  struct line {
    std::string text;
    journal_entry first;
    std::string before;
  };
  line_parts<line> lines_;
};

}  // namespace oklog::input
