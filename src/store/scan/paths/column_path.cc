// This access path gives an aggregation the columns of its fields, so that no text is assembled.
#include <algorithm>
#include <unordered_map>
#include <utility>

#include "oklog/query/calculation.h"
#include "store/scan/columns/column_field.h"
#include "store/scan/columns/column_values.h"
#include "store/scan/paths/access_path.h"
#include "store/scan/scan_ids.h"

namespace oklog {
namespace {

// The view's runs may be coarse, so this decodes the header again.
result<std::vector<ulid>> exact_line_ids(block_view& view) {
  TRY_LET(const std::string_view head, view.header());
  TRY_LET(const block_columns decoded, decode_columns(head));
  std::vector<ulid> ids;
  ids.reserve(view.ref().records);
  for_all(decoded, "", [&](const id_run&, const ulid& id, const text_hit&) { ids.push_back(id); });
  return ids;
}

class aggregate_columns final : public access_path {
 public:
  static bool suits(const scan_plan& plan) { return plan.accepts(batch_kind::columns); }
  explicit aggregate_columns(const scan_plan& plan);
  bool is_eligible(const block_view& view) const override {
    return view.block().alone_in_topic && view.prefers_columns();
  }
  result<path_outcome> run(block_view& view) override;
  std::size_t bytes() const override;

 private:
  // These describe consecutive lines of one stream, and of one topic and time bucket.
  struct stream_lines {
    std::uint32_t begin;
    std::uint32_t end;
    std::size_t origin;  // An index into `origins_`.
  };
  struct interval_lines {
    std::uint32_t end;
    std::uint32_t topic;
    std::uint32_t span;
  };

  void divide(const block_columns& ids, const stream_labels* labels, const histogram_axis& axis);
  result<bool> read_field(std::size_t name, columnar_block& block, const block_choice& choice,
                          const line_selection& selected);

  const grouping* by_;
  const bool only_counts_;
  std::vector<column_values> fields_;
  std::vector<stream_lines> streams_;
  std::vector<interval_lines> spans_;
  field_reader reader_;
  std::vector<record_origin> origins_;
  std::vector<match_total> totals_;
  std::vector<coded_field> coded_;
};

aggregate_columns::aggregate_columns(const scan_plan& plan)
    : by_(plan.empty.fields().get()), only_counts_(!plan.empty.question().calc) {
  if (by_ == nullptr) return;
  fields_.reserve(by_->asked().size());
  for (std::size_t i = 0; i < by_->first_field(by_->names().size()); ++i)
    fields_.emplace_back(*by_, i, false);
  if (by_->sorting()) fields_.emplace_back(*by_, 0, !by_->sorting()->is_natural());
  if (only_counts_) return;
  for (const calc_field& measured : plan.empty.question().calc->fields()) {
    const bool needs_values = measured.distinct || !measured.condition.empty() || by_->combines();
    fields_.emplace_back(*by_, fields_.size(), !needs_values);
  }
}

result<path_outcome> aggregate_columns::run(block_view& view) {
  TRY_LET(const line_selection* const selected, view.selection());
  if (!selected->is_final()) return decline(decline_reason::needs_text);
  TRY_LET(const bool unique, view.can_count_in_place());
  if (!unique) return decline(decline_reason::duplicates);
  TRY_LET(const chosen_runs* const all, view.runs());
  const bool unlabelled = all->choice.unlabelled || !selected->unknown.empty();
  if (selected->lines.empty()) return no_matches(unlabelled);
  const scan_timer timed = view.time(&query_stats::merge_time);
  divide(all->ids, all->choice.labels.get(), view.axis());
  std::uint32_t arrays = 0;
  coded_.clear();
  for (std::size_t name = 0; name < fields_.size(); ++name) {
    TRY_LET(const bool read, read_field(name, view.columns().block(), all->choice, *selected));
    if (!read) return decline(decline_reason::needs_text);
    if (fields_[name].any_cut()) return decline(decline_reason::too_many_values);
    if (fields_[name].any_array()) arrays |= 1U << name;
    coded_.push_back(fields_[name].coded());
  }
  // Columns do not record which element of an array a value comes from.
  if (arrays != 0 && by_->needs_places(arrays)) return decline(decline_reason::needs_text);
  totals_.clear();
  auto next = selected->lines.begin();
  for (const interval_lines& some : spans_) {
    const auto begin = std::exchange(next, std::lower_bound(next, selected->lines.end(), some.end));
    totals_.push_back(
        {all->ids.topics[some.topic], some.span, static_cast<std::uint64_t>(next - begin)});
  }
  const block_ids ids{view.ref().min, [&view] { return exact_line_ids(view); }};
  return path_outcome{scan_batch{totals_, column_batch{coded_, selected->lines, ids}}, unlabelled};
}

void aggregate_columns::divide(const block_columns& ids, const stream_labels* labels,
                               const histogram_axis& axis) {
  streams_.clear();
  spans_.clear();
  origins_.clear();
  std::unordered_map<std::uint64_t, std::size_t> numbers;
  std::uint32_t span = 0;
  std::uint64_t span_begin = axis.begin_ms;
  std::uint64_t span_width = axis.width_of(0);
  const id_run* before = nullptr;
  std::uint32_t end = 0;
  for (const id_run& run : ids.runs) {
    const std::uint32_t begin = std::exchange(end, end + run.count);
    const bool new_topic = before == nullptr || before->topic != run.topic;
    if (run.ms - span_begin >= span_width) {  // This saves a division for most runs.
      span = axis.bucket_of(run.ms);
      span_begin = axis.begin_of(span);
      span_width = axis.width_of(span);
    }
    if (new_topic || spans_.back().span != span) spans_.push_back({end, run.topic, span});
    spans_.back().end = end;
    if (new_topic || (!fields_.empty() && before->stream != run.stream)) {
      const auto [at, fresh] = numbers.try_emplace(origin_key(run), origins_.size());
      if (fresh) {
        const labels_ptr* const known =
            labels != nullptr ? labels->find(ids.topics[run.topic], run.stream) : nullptr;
        origins_.push_back({ids.topics[run.topic], known != nullptr ? known->get() : nullptr});
      }
      streams_.push_back({begin, end, at->second});
    }
    streams_.back().end = end;
    before = &run;
  }
}

// As in field_reader::find(), the topic and labels take precedence. Returns false if text is
// needed.
result<bool> aggregate_columns::read_field(std::size_t name, columnar_block& block,
                                           const block_choice& choice,
                                           const line_selection& selected) {
  const field_name& asked = by_->asked()[name];
  const auto is_decided = [&](const field_values& found) {
    return found.there != truth::unknown || !asked.asks_text();
  };
  std::size_t decided = 0;
  for (const record_origin& origin : origins_) {
    if (is_decided(reader_.find(asked, origin))) {
      ++decided;
    } else if (needs_text(asked, origin.labels, choice)) {
      return false;
    }
  }
  const bool falls_back = std::ranges::any_of(
      origins_, [&asked](const record_origin& o) { return asked.has_fallback(o.labels); });
  column_values& field = fields_[name];
  field.clear(static_cast<std::uint32_t>(selected.verdicts.size()));
  if (decided < origins_.size()) {
    TRY_LET(columns::reader* const reader, block.open_fields());
    if (reader == nullptr) return false;
    if (asked.is_service_alias()) {
      TRY_LET(const bool needs_names, column_field().needs_service_names(*reader, asked));
      if (needs_names) return false;
    }
    const bool any_order = fields_.size() == 1 && spans_.size() == 1 && decided == 0 &&
                           !falls_back && !by_->sorting() &&
                           selected.lines.size() == selected.verdicts.size();
    TRY(field.read(*reader, selected, any_order, only_counts_));
  }
  if (decided == 0 && !falls_back) return true;
  struct known_value {
    bool overrides = false;  // If false, only lines without a value get it.
    std::uint32_t number = coded_field::none;
  };
  std::vector<known_value> values(origins_.size());
  for (std::size_t i = 0; i < values.size(); ++i) {
    const field_values found = reader_.find(asked, origins_[i]);
    if (is_decided(found)) {
      values[i] = {true, field.number_of(found.values)};
    } else if (const auto service = asked.fallback(origins_[i])) {
      values[i].number = field.number_of({&*service, 1});
    }
  }
  for (const stream_lines& some : streams_) {
    const known_value& value = values[some.origin];
    if (value.overrides) {
      field.set(some.begin, some.end, value.number);
    } else {
      field.set_missing(some.begin, some.end, value.number);
    }
  }
  return true;
}

std::size_t aggregate_columns::bytes() const {
  std::size_t all = 0;
  for (const column_values& field : fields_) all += field.coded().encoded->bytes();
  return all;
}

}  // namespace

const path_type aggregate_columns_path =
    type_of_path<aggregate_columns>(shortcut::aggregate_columns);

}  // namespace oklog
