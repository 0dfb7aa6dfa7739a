#include "oklog/query/formats/format_recognizer.h"

#include <algorithm>
#include <optional>
#include <tuple>

#include "oklog/base/text.h"
#include "oklog/query/field_heads.h"
#include "query/formats/format_pattern.h"

namespace oklog {

bool begins_some_message(std::string_view line) {
  if (line.empty() || line.front() == ' ' || line.front() == '\t') return false;
  for (const std::string_view start : {"{\"", "time=", "ts=", "level="}) {
    if (line.starts_with(start)) return true;
  }
  const std::string_view rest = line.substr(line.front() == '[' ? 1 : 0);
  // A bare number could be a Unix time, but it is more often a value.
  const std::string_view time = rest.substr(0, timestamp_size(rest));
  return time.find(':') != time.npos || web_server_line_of(line).has_value();
}

format_recognizer::format_recognizer(const format_set& formats, std::string_view source) {
  for (const format_ptr& format : formats.all()) {
    const bool custom = candidates_.size() < formats.custom().size();
    candidates_.push_back({format, format->is_hinted_by(source), custom});
  }
}

const format_ptr& format_recognizer::add(std::string_view line) {
  std::tuple<bool, bool, bool, std::size_t> best;
  std::optional<bool> is_message;
  for (candidate& one : candidates_) {
    const line_fit fit = one.format->fit(line);
    if (fit.fits == line_fit::role::begins_entry && (one.hinted || !fit.common)) {
      const std::tuple rank(one.hinted, fit.strength > 0, one.custom, fit.strength);
      if (!format_ || rank > best) std::tie(format_, best) = std::pair(one.format, rank);
    } else if (fit.fits == line_fit::role::begins_entry) {
      one.lines = 0;
    } else if (!one.hinted) {
      ++one.lines;
      if (fit.fits == line_fit::role::continues_entry) continue;
      if (!is_message) is_message = begins_some_message(line);
      one.misfits += *is_message ? 1U : 0U;
    }
  }
  std::erase_if(candidates_, [&](const candidate& one) {
    return format_ || one.lines >= recognition_lines_max || one.misfits >= recognition_misfits_max;
  });
  return format_;
}

format_ptr recognize_format(const format_set& formats, std::string_view source,
                            std::string_view text) {
  format_recognizer recognizer(formats, source);
  while (!text.empty() && !recognizer.is_finished()) recognizer.add(take_until(text, '\n'));
  return recognizer.format();
}

bool entry_splitter::begin_entry(const line_fit& fit) {
  if (fit.fits != line_fit::role::begins_entry) return false;
  in_entry_ = true;
  following_ = fit.following;
  return true;
}

entry_splitter::verdict entry_splitter::next(std::string_view line) {
  if (following_ > 0) {
    --following_;
    return verdict::continues_entry;
  }
  const line_fit fit = format_->fit(line);
  if (begin_entry(fit)) return verdict::begins_entry;
  if (!in_entry_) return verdict::undecided;
  if (fit.fits == line_fit::role::continues_entry) return verdict::continues_entry;
  return format_->is_multiline() ? verdict::may_continue : verdict::undecided;
}

}  // namespace oklog
