#include "store/summary/level_formats.h"

#include <algorithm>

#include "oklog/query/formats/format_set.h"
#include "oklog/query/integer_cache.h"

namespace oklog {
namespace {

// Lines that fit a format in the same way share the result. Only a digit in a timestamp can make
// one line of a group fit and another not, so a group is settled by its first line that fits.
bool changes_level(const log_format& format, std::span<const grouped_line> lines,
                   std::span<const line_level> levels) {
  thread_local format_entry entry;
  std::vector<bool> is_settled(lines.size());
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const auto& [text, group] = lines[i];
    const bool has_group = group != grouped_line::no_group;
    if ((has_group && is_settled[group]) || !format.read(text, entry, "level")) continue;
    if (entry.level != line_level::none && entry.level != levels[i]) return true;
    if (has_group) is_settled[group] = true;
  }
  return false;
}

}  // namespace

const level_formats& all_level_formats() {
  static const level_formats formats = format_choice().with_field("level");
  return formats;
}

level_formats level_formats_of(const batch& records, const stream_labels& labels) {
  const level_formats& all = all_level_formats();
  level_formats found;
  const auto add = [&](const label_set& set) {
    const std::string* const name = format_label_of(&set);
    if (name == nullptr) return false;
    const auto format = std::ranges::find(all, *name, &log_format::name);
    if (format != all.end() && std::ranges::count(found, *format) == 0) found.push_back(*format);
    return false;
  };
  constexpr std::size_t streams_expected = 256;
  integer_cache is_known;
  is_known.reserve(streams_expected);
  for (const id_run& run : records.runs()) {
    const auto look_up = [&] {
      const std::string& topic = records.topics()[run.topic];
      labels.any_of(topic, run.stream, add);
      return labels.find(topic, run.stream) != nullptr ? 1U : 0U;
    };
    if (is_known.get(run.topic, static_cast<std::int64_t>(run.stream), look_up) == 0) return all;
  }
  return found;
}

bool changes_any_level(const level_formats& formats, std::span<const grouped_line> lines,
                       std::span<const line_level> levels) {
  return std::ranges::any_of(
      formats, [&](const log_format* format) { return changes_level(*format, lines, levels); });
}

}  // namespace oklog
