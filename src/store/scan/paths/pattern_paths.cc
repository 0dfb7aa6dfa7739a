// These access paths compute the patterns of a block's lines without parsing each line.
#include <numeric>

#include "oklog/base/text.h"
#include "oklog/columns/encoder.h"
#include "store/scan/block_pattern_counts.h"
#include "store/scan/columns/column_shapes.h"
#include "store/scan/paths/access_path.h"

namespace oklog {
namespace {

// Returns nullopt if the text is needed.
result<std::optional<std::string>> shapes_from_columns(block_view& view,
                                                       std::span<const std::uint32_t> lines) {
  const scan_timer timed = view.time(&query_stats::search_time);
  TRY_LET(columns::reader* const reader, view.open_for_patterns());
  if (reader == nullptr) return std::optional<std::string>();
  if (reader->rules() == columns::template_rules)
    view.stats.profile.note(shortcut::template_patterns, 1);
  return encode_column_shapes(*reader, lines);
}

// Computes the patterns of all lines once, and keeps them in the file's cache for later queries.
class cached_patterns final : public access_path {
 public:
  static bool suits(const scan_plan& plan) {
    const bool counts_by_pattern = !plan.empty.reads_lines() && plan.q.where.asks_patterns();
    return plan.counting && plan.q.match->everything() &&
           (plan.accepts(batch_kind::patterns) || counts_by_pattern);
  }
  explicit cached_patterns(const scan_plan& plan) {
    if (plan.empty.by_fields()) reader_.emplace(*plan.empty.fields());
  }
  bool is_eligible(const block_view& view) const override {
    return view.is_unique() && !view.ref().memory && view.ref().file->texts &&
           view.is_wanted_whole();
  }

  result<path_outcome> run(block_view& view) override {
    const block_ref& ref = view.ref();
    const where_clause& where = view.q.where;
    TRY_LET(const chosen_runs* const streams, view.streams());
    const auto open = streams->open_for_all();
    if (!open) return decline(decline_reason::mixed_streams);
    if (streams->choice.has_format_levels || !block_pattern_counts::can_decide(where, *open))
      return decline(decline_reason::needs_text);
    cached_ = ref.file->texts->find_shapes(ref.offset);
    if (cached_) {
      ++view.stats.blocks_cached;
    } else {
      // A condition on the level leaves few lines, and only those need a pattern.
      for (std::size_t i = 0; i < where.size(); ++i) {
        if ((*open >> i & 1) != 0 && where[i].name().is_level())
          return decline(decline_reason::not_cached);
      }
      TRY_LET(fresh_, find_shapes(view));
      ref.file->texts->keep_shapes(ref.offset, fresh_);
    }
    TRY_LET(const std::string_view head, view.header());
    const scan_timer timed = view.time(&query_stats::merge_time);
    block_pattern_counts shapes(cached_ ? cached_->text : fresh_);
    if (!shapes.keep_meeting(where, *open)) return decline(decline_reason::needs_text);
    if (!shapes.leave_out(view.erased())) return decline(decline_reason::erased_lines);
    TRY_LET(ids_, decode_columns(head));
    found_ = shapes.count(ids_, streams->choice.labels.get(), view.axis(),
                          reader_ ? &*reader_ : nullptr);
    return path_outcome{found_.batch(), streams->choice.unlabelled};
  }

 private:
  static result<std::string> find_shapes(block_view& view) {
    view.stats.text_bytes += view.ref().raw_bytes;
    if (view.ref().columnar) {
      std::vector<std::uint32_t> lines(view.ref().records);
      std::iota(lines.begin(), lines.end(), 0U);
      TRY_LET(std::optional<std::string> found, shapes_from_columns(view, lines));
      if (found) return std::move(*found);
    }
    TRY_LET(std::string_view text, view.text());
    const scan_timer timed = view.time(&query_stats::search_time);
    if (!view.records_are_lines()) {
      TRY_LET(const batch records, view.records());
      return block_pattern_counts::encode(records);
    }
    // Splitting the text avoids copying it and decoding the IDs.
    block_pattern_counts::encoder shapes;
    std::vector<std::uint32_t> kinds;
    while (!text.empty()) kinds.push_back(shapes.kind_of(take_until(text, '\n'), false));
    if (kinds.size() != view.ref().records)
      return fail(errc::corruption, "a block's number of lines differs from its number of records");
    return shapes.finish(kinds);
  }

  std::optional<group_reader> reader_;
  // The batch points into the next three members.
  std::shared_ptr<const block_text> cached_;
  std::string fresh_;
  block_columns ids_;
  pattern_counts found_;
};

class column_patterns final : public access_path {
 public:
  static bool suits(const scan_plan& plan) { return plan.accepts(batch_kind::patterns); }
  explicit column_patterns(const scan_plan& plan) : reader_(*plan.empty.fields()) {}
  bool is_eligible(const block_view& view) const override {
    return view.is_unique() && view.prefers_columns();
  }

  result<path_outcome> run(block_view& view) override {
    TRY_LET(const line_selection* const selected, view.selection());
    if (!selected->is_final()) return decline(decline_reason::needs_text);
    if (selected->is_sparse()) return decline(decline_reason::few_lines);
    TRY_LET(const chosen_runs* const all, view.runs());
    if (all->ids.topics.size() != 1) return decline(decline_reason::mixed_streams);
    if (all->choice.has_csv_columns) return decline(decline_reason::csv_columns);
    if (all->choice.has_format_levels) return decline(decline_reason::needs_text);
    TRY_LET(encoded_, shapes_from_columns(view, selected->lines));
    if (!encoded_) return decline(decline_reason::needs_text);
    found_ = block_pattern_counts(*encoded_).count(all->ids, all->choice.labels.get(), view.axis(),
                                                   &reader_);
    return path_outcome{found_.batch(), all->choice.unlabelled || !selected->unknown.empty()};
  }

 private:
  group_reader reader_;
  std::optional<std::string> encoded_;
  pattern_counts found_;
};

}  // namespace

const path_type cached_patterns_path = type_of_path<cached_patterns>(shortcut::cached_patterns);
const path_type column_patterns_path = type_of_path<column_patterns>(shortcut::column_patterns);

}  // namespace oklog
