#include "store/scan/series/series_counter.h"

#include <algorithm>

#include "oklog/base/text.h"

namespace oklog {

series_counter::learned::learned(series_counts& counts)
    : classes(counts.question()), outlines(counts.question().reading()), samples(counts) {}

series_counter::series_counter(series_counts& counts)
    : counts_(counts),
      question_(counts.question()),
      learned_(std::make_unique<learned>(counts)),
      runs_(question_.axis()) {}

bool series_counter::choose_streams(const block_choice& choice) {
  constexpr std::size_t learned_bytes_max = std::size_t{4} * 1024 * 1024;
  const learned& l = *learned_;
  if (l.classes.bytes() + l.outlines.bytes() + l.samples.bytes() > learned_bytes_max) {
    learned_ = std::make_unique<learned>(counts_);
  }
  levels_.clear();
  return runs_.keep_chosen(choice, learned_->classes);
}

bool series_counter::needs_levels() const {
  const auto lacks_level = [](const wanted_runs::stream& s) {
    return s.kind && !s.kind->has_level;
  };
  return question_.reading().level && std::ranges::any_of(runs_.streams(), lacks_level);
}

result<bool> series_counter::count(column_search* columns) {
  const std::uint64_t stream_codes = std::uint64_t{learned_->classes.size()} * line_levels;
  block_outlines* const outlines = question_.reading().reads_text() ? &learned_->outlines : nullptr;
  if (outlines != nullptr) {
    TRY_LET(columns::reader* const reader, columns->block().open());
    TRY_LET(const bool read, outlines->read(*reader, block_outlines::no_outline / stream_codes));
    if (!read) return false;
  }
  find_samples(outlines, stream_codes);
  if (!singles_.empty()) {
    // The search of the whole text skips lines faster than the question does.
    if (columns == nullptr || singles_.size() > by_line_.size() / 2) return false;
    TRY_LET(const std::string_view text, columns->assemble(single_numbers_, {}));
    add_single_lines(text);
  }
  add_samples();
  counts_.charge();
  return true;
}

void series_counter::find_samples(block_outlines* outlines, std::uint64_t stream_codes) {
  using kind = outline_sample::kind;
  by_line_.resize(runs_.lines());
  codes_.clear();
  by_code_.clear();
  singles_.clear();
  single_numbers_.clear();
  outline_sample* out = by_line_.data();
  for (const wanted_runs::run& run : runs_.runs()) {
    const std::uint32_t stream = runs_.streams()[run.stream].kind->number;
    for (std::uint32_t offset = 0; offset < run.ids->count; ++offset, ++out) {
      const std::uint32_t line = run.first_line + offset;
      const std::uint64_t outline = outlines != nullptr ? outlines->move_to(line) : 0;
      *out = {kind::needs_text};
      if (outline != block_outlines::no_outline) {
        const line_level level = levels_.empty() ? line_level::none : levels_[line];
        const std::uint32_t code = codes_.add(outline * stream_codes + stream * line_levels +
                                              static_cast<std::size_t>(level));
        if (code == by_code_.size()) {
          const record_view record = runs_.record_of(run, offset, {});
          by_code_.push_back(learned_->samples.of(record, stream, level, outlines));
        }
        *out = by_code_[code];
      }
      if (out->is == kind::number) out->value = *outlines->passed_number();
      if (out->is != kind::needs_text) continue;
      singles_.push_back({&run, offset});
      single_numbers_.push_back(line);
    }
  }
}

void series_counter::add_samples() {
  series_table& table = counts_.table();
  const bool timed = table.needs().ends || table.needs().times;
  const outline_sample* sample = by_line_.data();
  for (const wanted_runs::run& run : runs_.runs()) {
    for (std::uint32_t offset = 0; offset < run.ids->count; ++offset, ++sample) {
      if (sample->is == outline_sample::kind::none) continue;
      if (sample->is == outline_sample::kind::needs_text) continue;
      if (runs_.streams()[run.stream].labels == nullptr) counts_.note_unlabelled();
      const std::int64_t time_ns =
          timed ? question_.time_ns(runs_.record_of(run, offset, {}).id) : 0;
      table.add(sample->series, run.span, time_ns, sample->value);
    }
  }
}

void series_counter::add_single_lines(std::string_view text) {
  for (const single_line& single : singles_) {
    const record_view record = runs_.record_of(*single.run, single.offset, take_until(text, '\n'));
    const std::uint32_t line = single.run->first_line + single.offset;
    counts_.add(record, levels_.empty() ? std::nullopt : std::optional(levels_[line]));
  }
}

}  // namespace oklog
