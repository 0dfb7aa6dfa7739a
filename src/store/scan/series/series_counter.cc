#include "store/scan/series/series_counter.h"

#include <algorithm>

#include "oklog/base/text.h"

namespace oklog {
namespace {

// Returns the IDs of lines, which must be requested in ascending order.
class line_id_cursor {
 public:
  explicit line_id_cursor(const id_run* first) : run_(first) {}

  ulid id_of(std::uint32_t line) {
    while (line - begin_ >= run_->count) begin_ += (run_++)->count;
    return ulid::make(run_->ms, run_->stream, run_->seq + (line - begin_));
  }

 private:
  const id_run* run_;
  std::uint32_t begin_ = 0;  // The first line of run_.
};

}  // namespace

series_counter::learned::learned(const series_question& question)
    : classes(question), outlines(question.reading()), samples(question) {}

series_counter::series_counter(const series_question& question)
    : question_(question), learned_(std::make_unique<learned>(question)), runs_(question.axis()) {}

void series_counter::turn_to(std::string_view head, std::optional<block_columns> ids) {
  head_ = head;
  ids_ = std::move(ids);
  const bool has_added = !head.empty() && has_added_parts(head);
  needs_outlines_ = question_.reading().reads_text() || (has_added && metadata_matters());
}

bool series_counter::metadata_matters() const {
  const read_names& read = learned_->outlines.names();
  const auto names = decode_added_names(head_);
  if (!names) return !read.ignores_metadata();
  return std::ranges::any_of(*names, [&read](std::string_view name) {
    return read.has_metadata(name) || read.may_be_passed(name);
  });
}

result<const block_columns*> series_counter::ids() {
  if (!ids_) {
    TRY_LET(ids_, decode_columns(head_));
  }
  return &*ids_;
}

result<bool> series_counter::choose_streams(const block_choice& choice) {
  constexpr std::size_t learned_bytes_max = std::size_t{4} * 1024 * 1024;
  const learned& l = *learned_;
  if (l.classes.bytes() + l.outlines.bytes() + l.samples.bytes() > learned_bytes_max) {
    learned_ = std::make_unique<learned>(question_);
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

result<std::optional<sample_batch>> series_counter::count(column_search* columns) {
  samples_.clear();
  counts_.clear();
  lines_.clear();
  unlabelled_ = false;
  stream_codes_ = std::uint64_t{learned_->classes.size()} * line_levels;
  if (needs_outlines_) {
    TRY_LET(const bool read, read_outlines(*columns, block_outlines::no_outline / stream_codes_));
    if (!read) return std::nullopt;
  }
  codes_.clear();
  codes_.add(block_outlines::no_outline);
  by_code_.assign(1, {outline_sample::kind::needs_text});
  if (!needs_outlines_ && question_.needs().only_counts() && count_groups()) return batch();
  find_samples();
  if (!singles_.empty()) {
    // Scanning the whole text skips non-matching lines faster than sampling them individually.
    if (columns == nullptr || singles_.size() > by_line_.size() / 2) return std::nullopt;
    TRY_LET(const block_columns* const all, ids());
    TRY_LET(const std::string_view text, columns->assemble(single_numbers_, {}));
    add_single_lines(text, *all);
  }
  const block_columns* timed = nullptr;
  if (question_.needs().ends || question_.needs().times) {
    TRY_LET(timed, ids());
  }
  add_samples(timed);
  return batch();
}

sample_batch series_counter::batch() {
  keys_.clear();
  for (const outline_sample& sample : by_code_) keys_.push_back(learned_->samples.key_of(sample));
  return {keys_, samples_, counts_, lines_, unlabelled_};
}

result<bool> series_counter::read_outlines(column_search& columns, std::uint64_t code_limit) {
  TRY_LET(columns::reader* const reader, columns.block().open());
  if (ids_) return learned_->outlines.read(*reader, ids_->added, code_limit);
  TRY_LET(const added_parts added, decode_added_parts(head_));
  return learned_->outlines.read(*reader, added, code_limit);
}

// Returns an index into by_code_.
inline std::uint32_t series_counter::sample_number(const wanted_runs::run& run, line_level level,
                                                   std::uint64_t outline) {
  const std::uint32_t stream = runs_.streams()[run.stream].kind->number;
  const std::uint32_t number =
      codes_.add(outline * stream_codes_ + stream * line_levels + static_cast<std::size_t>(level));
  if (number == by_code_.size()) {
    block_outlines* const outlines = needs_outlines_ ? &learned_->outlines : nullptr;
    by_code_.push_back(learned_->samples.of(runs_.record_of(run), stream, level, outlines));
  }
  return number;
}

void series_counter::find_groups() {
  struct open_group {
    std::uint32_t span = interval_cursor::no_span;
    std::uint32_t number = 0;
  };
  std::vector<open_group> open(runs_.streams().size() * line_levels);
  groups_.clear();
  for (const wanted_runs::run& run : runs_.runs()) {
    const std::uint32_t step = levels_.empty() ? run.count : 1;
    const std::uint32_t end = run.first_line + run.count;
    open_group* const by_level = &open[run.stream * line_levels];
    for (std::uint32_t line = run.first_line; line < end; line += step) {
      open_group& group = by_level[static_cast<std::size_t>(level_of(line))];
      if (group.span != run.span) [[unlikely]] {
        group = {run.span, static_cast<std::uint32_t>(groups_.size())};
        groups_.push_back({&run, sample_number(run, level_of(line), 0)});
      }
      groups_[group.number].lines += step;
    }
  }
}

// Returns false, and counts nothing, if some lines have to be sampled one by one.
bool series_counter::count_groups() {
  using kind = outline_sample::kind;
  find_groups();
  if (std::ranges::count(by_code_, kind::needs_text, &outline_sample::is) > 1) return false;
  for (const line_group& group : groups_) {
    if (by_code_[group.sample].is == kind::none) continue;
    unlabelled_ = unlabelled_ || runs_.streams()[group.run->stream].labels == nullptr;
    counts_.push_back({group.sample, group.run->span, group.lines});
  }
  return true;
}

void series_counter::find_samples() {
  using kind = outline_sample::kind;
  by_line_.resize(runs_.lines());
  const std::uint32_t single = codes_.add(block_outlines::no_outline);
  numbers_.clear();
  singles_.clear();
  single_numbers_.clear();
  std::uint32_t* out = by_line_.data();
  for (const wanted_runs::run& run : runs_.runs()) {
    for (std::uint32_t line = run.first_line; line < run.first_line + run.count; ++line) {
      const std::uint64_t outline = needs_outlines_ ? learned_->outlines.move_to(line) : 0;
      *out = outline == block_outlines::no_outline ? single
                                                   : sample_number(run, level_of(line), outline);
      const kind is = by_code_[*out++].is;
      if (is == kind::number) numbers_.push_back(*learned_->outlines.passed_number());
      if (is != kind::needs_text) continue;
      singles_.push_back(&run);
      single_numbers_.push_back(line);
    }
  }
}

// `timed` holds the block's IDs if the table needs the time of each sample, and is otherwise null.
void series_counter::add_samples(const block_columns* timed) {
  using kind = outline_sample::kind;
  line_id_cursor cursor(timed != nullptr ? timed->runs.data() : nullptr);
  const std::uint32_t* code = by_line_.data();
  const double* number = numbers_.data();
  for (const wanted_runs::run& run : runs_.runs()) {
    for (std::uint32_t line = run.first_line; line < run.first_line + run.count; ++line) {
      const std::uint32_t key = *code++;
      const outline_sample& sample = by_code_[key];
      if (sample.is == kind::none || sample.is == kind::needs_text) continue;
      unlabelled_ = unlabelled_ || runs_.streams()[run.stream].labels == nullptr;
      const std::int64_t time_ns = timed != nullptr ? question_.time_ns(cursor.id_of(line)) : 0;
      samples_.push_back(
          {key, run.span, time_ns, sample.is == kind::number ? *number++ : sample.value});
    }
  }
}

void series_counter::add_single_lines(std::string_view text, const block_columns& all) {
  line_id_cursor cursor(all.runs.data());
  for (std::size_t i = 0; i < singles_.size(); ++i) {
    const std::uint32_t line = single_numbers_[i];
    record_view record = runs_.record_of(*singles_[i], cursor.id_of(line));
    record.text = take_until(text, '\n');
    record.added = all.added.of(line, record.text.size());
    lines_.push_back({record, levels_.empty() ? std::nullopt : std::optional(levels_[line])});
  }
}

}  // namespace oklog
