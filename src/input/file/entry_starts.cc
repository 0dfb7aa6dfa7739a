#include "input/file/entry_starts.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "input/file/line_signs.h"
#include "oklog/base/find_bytes.h"
#include "oklog/base/text.h"
#include "oklog/query/formats/format_recognizer.h"

namespace oklog::input {
namespace {

// Applies the general rules to the undecided lines between two lines that begin an entry of a
// format. The rules see only that range, so the result is the same wherever a read begins.
class undecided_lines {
 public:
  undecided_lines(std::string_view lines, std::vector<std::uint32_t>& starts)
      : lines_(lines), starts_(starts) {}

  void add(std::size_t offset) { offsets_.push_back(static_cast<std::uint32_t>(offset)); }

  // Ends the current range. Returns the offset from which further lines could change its entries.
  std::size_t end_range(std::size_t end) {
    const std::size_t begin = std::exchange(begin_, end);
    if (offsets_.empty()) return end;
    found_.clear();
    const std::size_t unsettled = automatic_.find(lines_.substr(begin, end - begin), found_);
    for (std::uint32_t& start : found_) start += static_cast<std::uint32_t>(begin);
    std::ranges::set_intersection(found_, offsets_, std::back_inserter(starts_));
    offsets_.clear();
    return begin + unsettled;
  }

 private:
  std::string_view lines_;
  std::vector<std::uint32_t>& starts_;
  record_starts automatic_;
  std::size_t begin_ = 0;
  std::vector<std::uint32_t> offsets_;
  std::vector<std::uint32_t> found_;
};

// Returns true if a program has printed a stack trace or an error below an unrelated, harmless
// message. As in the general rules, it must not inherit that message's level.
bool is_unlogged_failure(const log_format& format, std::string_view entry, std::string_view line) {
  if (line.empty() || !is_letter(line.front())) return false;
  const bool is_failure = line_signs::names_exception(line) || line_signs::begins_traceback(line) ||
                          line_signs::begins_crash_report(line) ||
                          line_signs::leading_level(line) >= line_level::warn;
  if (!is_failure) return false;
  constexpr std::size_t heading_bytes_max = 1024;
  entry = entry.substr(0, heading_bytes_max);
  thread_local format_entry parts;
  thread_local field_reader reader;
  format.read(entry, parts, "level");
  const line_level level = parts.level != line_level::none ? parts.level : reader.level(entry);
  return level != line_level::none && level < line_level::warn;
}

}  // namespace

std::size_t entry_starts::find(std::string_view lines, std::vector<std::uint32_t>& starts) const {
  using verdict = entry_splitter::verdict;
  if (format == nullptr) return general->find(lines, starts);
  entry_splitter splitter(*format);
  undecided_lines undecided(lines, starts);
  std::size_t entry_begin = 0;
  for (std::size_t at = 0; at < lines.size();) {
    const std::size_t feed = std::min(lines.find('\n', at), lines.size());
    verdict role = general != nullptr ? verdict::undecided : verdict::begins_entry;
    const std::string_view line = lines.substr(at, feed - at);
    if (at >= format_begin) role = splitter.next(line);
    if (role == verdict::continues_entry &&
        is_unlogged_failure(*format, lines.substr(entry_begin, at - entry_begin), line)) {
      role = verdict::begins_entry;
      splitter = entry_splitter(*format);
    }
    if (role == verdict::begins_entry) {
      entry_begin = at;
      undecided.end_range(at);
      starts.push_back(static_cast<std::uint32_t>(at));
    } else if (role == verdict::undecided) {
      undecided.add(at);
    }
    at = feed + 1;
  }
  return undecided.end_range(lines.size());
}

std::vector<std::uint32_t> entry_starts::complete_entries(std::string_view lines,
                                                          bool is_final) const {
  std::vector<std::uint32_t> ends;
  if (lines.empty()) return ends;
  const std::size_t unsettled = find(lines, ends);
  std::erase(ends, 0U);
  if (is_final) {
    ends.push_back(static_cast<std::uint32_t>(lines.size()));
    return ends;
  }
  // Each entry begins at the previous end, and is complete only if that is before `unsettled`.
  while (!ends.empty() && (ends.size() > 1 ? ends[ends.size() - 2] : 0) >= unsettled) {
    ends.pop_back();
  }
  return ends;
}

void entry_joiner::add(std::string_view line) {
  lines_ += line;
  lines_ += '\n';
}

std::vector<std::size_t> entry_joiner::take(const log_format* format, bool is_final) {
  const record_starts automatic;
  const entry_starts rule{general_ != nullptr ? general_ : &automatic, format};
  std::vector<std::size_t> sizes;
  std::size_t begin = 0;
  for (const std::size_t end : rule.complete_entries(lines_, is_final)) {
    sizes.push_back(count_line_feeds(std::string_view(lines_).substr(begin, end - begin)));
    begin = end;
  }
  lines_.erase(0, begin);
  return sizes;
}

}  // namespace oklog::input
