#include "features/changes/wording/sentences.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "features/changes/wording/line_summary.h"
#include "oklog/base/size_text.h"

namespace oklog::changes {
namespace {

std::string rounded_figure(double n) {
  if (n >= 10 && n < 1e15) return with_commas(static_cast<std::uint64_t>(std::llround(n)));
  std::array<char, 32> text{};
  return {text.begin(),
          std::to_chars(text.begin(), text.end(), n, std::chars_format::general, 2).ptr};
}

std::string duration_figure(double n, bool has_unit) {
  if (!has_unit) return rounded_figure(n);
  return n < 1 ? rounded_figure(n * 1000) + " ms" : rounded_figure(n) + " s";
}

std::string lines_figure(std::uint64_t lines) {
  if (lines == 0) return "no lines";
  return with_commas(lines) + (lines == 1 ? " line" : " lines");
}

std::string noun_of_level(line_level level) {
  if (level >= line_level::error) return "error";
  return level == line_level::warn ? "warning" : "line";
}

std::string silence_title(const finding& f) {
  const bool still_logs = f.lines > 0;
  if (!f.name.empty()) {
    const std::string value = f.name + "=" + f.value;
    return still_logs ? "far fewer lines with " + value : value + " fell silent";
  }
  if (!f.pattern.empty()) {
    return still_logs ? "far fewer lines of one kind" : "a recurring line is missing";
  }
  const bool has_company =
      !f.service.empty() && std::ranges::any_of(f.symptoms, [&](const finding& s) {
        return s.kind == finding_kind::silent && s.service != f.service;
      });
  return std::string(still_logs ? "far fewer lines" : "fell silent") +
         (has_company ? " along with other services" : "");
}

}  // namespace

std::string title_text(const finding& f) {
  const std::string noun = noun_of_level(f.level);
  const std::string one = noun == "line" ? "kind of line" : noun;
  const std::string value = f.name + "=" + f.value;
  const std::string with = f.name.empty() ? "" : " with " + value;
  switch (f.kind) {
    case finding_kind::new_lines:
      return (f.pattern.empty() ? "new " + noun + "s" : "a new " + one) + with;
    case finding_kind::more:
      return (f.pattern.empty() ? "more " + noun + "s" : "a more frequent " + one) + with;
    case finding_kind::silent:
      return silence_title(f);
    case finding_kind::slower:
      return f.name.empty() || f.name == "_pattern" ? "slower" : "slower for " + value;
    case finding_kind::failed:
      return f.level == line_level::fatal ? "crashed" : "failed";
    case finding_kind::place:
      break;
  }
  return "errors are concentrated at " + value;
}

std::string title_text(const earlier_event& e) {
  if (!e.name.empty()) return e.name + "=" + e.value + " first appeared";
  const std::string how_rare = e.similar_lines <= 1
                                   ? "the only such line"
                                   : "one of " + with_commas(e.similar_lines) + " such lines";
  return summarize_line(e.example) + " (" + how_rare + ")";
}

std::string figures_text(const finding& f) {
  if (const auto& s = f.slower) {
    const std::string field = f.choice.extract.empty() ? "field `" + s->field + "`" : "duration";
    return "p" + std::to_string(s->percentile) + " of the " + field + " is " +
           duration_figure(s->seconds, s->has_unit) + ", usually " +
           duration_figure(s->usual_seconds, s->has_unit);
  }
  const std::string text = lines_figure(f.lines) + ", usually ";
  if (f.usual_lines < 1) return text + (f.usual_lines > 0 ? "under 1" : "none");
  return text + rounded_figure(std::round(f.usual_lines));
}

std::vector<std::string> report_notes(const report& r) {
  std::vector<std::string> notes;
  if (r.history == history_state::too_little) {
    notes.emplace_back(
        "there is too little history, because the baseline period contains too few matching lines");
  } else if (r.history == history_state::shortened) {
    notes.push_back(
        "the baseline is shorter than usual, because matching lines are available only since " +
        format_whole_seconds(r.usual_from));
  }
  if (r.omits_new_errors) {
    notes.emplace_back(
        "there are more new errors than can be listed. Narrow the search or the time range to see "
        "the others");
  }
  if (r.coarse) {
    notes.emplace_back(
        "the result is less detailed than usual, because there are too many distinct patterns or "
        "values to count separately. Narrow the search to see more");
  }
  if (r.sampled)
    notes.emplace_back(
        "durations and percentages for busy services are estimated from a sample, so small changes "
        "may be missed");
  return notes;
}

}  // namespace oklog::changes
