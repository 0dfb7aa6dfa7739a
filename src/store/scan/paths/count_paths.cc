// These access paths count a block's matches without producing the lines.
#include <algorithm>
#include <array>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "store/scan/group_counter.h"
#include "store/scan/paths/row_finder.h"
#include "store/scan/value_summary.h"
#include "store/summary/summary_judge.h"

namespace oklog {
namespace {

struct level_lines {
  std::size_t run = 0;  // One of the stream's runs.
  std::array<std::uint32_t, line_levels> lines = {};
};

void add_lines_of(const id_run& run, const key_range& ids, std::span<const line_level> levels,
                  level_lines& to) {
  const auto is_wanted = [&](std::uint32_t i) {
    return ids.holds(ulid::make(run.ms, run.stream, run.seq + i));
  };
  const bool whole = is_wanted(0) && is_wanted(run.count - 1);
  if (whole && levels.empty()) {
    to.lines[0] += run.count;
    return;
  }
  for (std::uint32_t i = 0; i < run.count; ++i) {
    if (whole || is_wanted(i)) ++to.lines[levels.empty() ? 0 : static_cast<std::size_t>(levels[i])];
  }
}

// Counts lines by their stream, their time and perhaps their level. The block's summary may show
// that they lack the query's other fields.
class count_streams final : public access_path {
 public:
  static bool suits(const scan_plan& plan) {
    if (plan.empty.by_fields() && plan.empty.fields()->sorting()) return false;  // It needs IDs.
    return plan.accepts(batch_kind::groups) && plan.q.match->everything();
  }
  explicit count_streams(const scan_plan& plan)
      : where_(plan.q.where), by_(plan.empty.fields().get()) {}
  bool is_eligible(const block_view& view) const override {
    return view.block().alone_in_topic && !view.ref().memory;
  }

  result<path_outcome> run(block_view& view) override {
    TRY_LET(const bool unique, view.can_count_in_place());
    if (!unique) return decline(decline_reason::duplicates);
    TRY_LET(runs_, view.runs());
    const needs needed = needs_of_block(view.ref());
    if (needed == needs::text) return decline(decline_reason::needs_text);
    levels_.clear();
    if (needed == needs::levels) {
      if (!view.ref().streams && !is_worth_computing_levels(view)) {
        return decline(decline_reason::needs_text);
      }
      TRY_LET(const bool in_columns, view.has_field_columns());
      if (in_columns) return decline(decline_reason::needs_text);
      TRY_LET(const bool complete, view.read_levels(levels_));
      if (!complete) return decline(decline_reason::needs_text);
    }
    const scan_timer timed = view.time(&query_stats::merge_time);
    count(view.wanted, view.axis());
    return path_outcome{found_.batch(), runs_->choice.unlabelled};
  }

 private:
  enum class needs : std::uint8_t { streams, levels, text };

  // Returns true if the block may have templates, and a scan would parse all of its lines anyway.
  bool is_worth_computing_levels(const block_view& view) const {
    return view.ref().columnar && view.plan.uses(shortcut::template_fields) &&
           view.is_wanted_whole() && std::ranges::count(runs_->choice.runs, false) == 0;
  }

  needs needs_of_block(const block_ref& ref) {
    const auto& [ids, choice] = *runs_;
    needs most = needs::streams;
    if (choice.asked.empty() && by_ == nullptr) return most;
    std::unordered_set<std::uint64_t> seen;
    for (std::size_t i = 0; i < ids.runs.size() && most != needs::text; ++i) {
      if (choice.runs[i] && seen.insert(origin_key(ids.runs[i])).second)
        most = std::max(most, needs_of_run(ref, i));
    }
    return most;
  }

  needs needs_of_run(const block_ref& ref, std::size_t run) {
    const auto& [ids, choice] = *runs_;
    const where_clause::choice of =
        choice.asked.empty() ? where_clause::choice() : choice.asked[run];
    if (of.is != wanted::yes || where_.leaves_search_open(of)) return needs::text;
    needs most = needs::streams;
    for (std::size_t i = 0; i < where_.size(); ++i) {
      if ((of.open >> i & 1) != 0) most = std::max(most, needs_of(ref, where_[i].name(), of.by));
    }
    if (by_ == nullptr) return most;
    const record_origin origin = choice.origin_of(ids, run);
    for (const field_name& name : by_->asked()) {
      if (reader_.find(name, origin).there == truth::unknown)
        most = std::max(most, needs_of(ref, name, origin.labels));
    }
    return most;
  }

  // This is for a field that the topic and labels have not decided.
  needs needs_of(const block_ref& ref, const field_name& name, const label_set* labels) {
    if (!name.asks_text() || has_csv_columns(labels)) return needs::text;
    if (runs_->choice.needs_format(name, labels)) return needs::text;
    if (reader_.find(name, {{}, labels}).there != truth::unknown) return needs::text;
    if (name.is_level()) return needs::levels;
    const bool lacking = labels != nullptr && !name.has_fallback(labels) && lacks_field(ref, name);
    return lacking ? needs::streams : needs::text;
  }

  void count(const key_range& wanted_ids, const histogram_axis& axis) {
    found_.clear();
    std::unordered_map<std::uint64_t, level_lines> streams;  // The counts in the current bucket.
    std::uint32_t span = 0;
    const auto flush = [&] {
      for (const auto& [key, some] : streams) {
        for (std::size_t l = 0; l < line_levels; ++l)
          add(some.run, span, static_cast<line_level>(l), some.lines[l]);
      }
      streams.clear();
    };
    const std::span<const line_level> levels = levels_;
    std::uint32_t end = 0;
    for (std::size_t i = 0; i < runs_->ids.runs.size(); ++i) {
      const id_run& run = runs_->ids.runs[i];
      const std::uint32_t begin = std::exchange(end, end + run.count);
      if (!runs_->choice.runs[i] || run.ms < wanted_ids.first.ms()) continue;
      const std::uint32_t now = axis.bucket_of(run.ms);
      if (now != span) flush();
      span = now;
      level_lines& some = streams[origin_key(run)];
      some.run = i;
      add_lines_of(run, wanted_ids, levels.empty() ? levels : levels.subspan(begin), some);
    }
    flush();
  }

  // Either all of these lines match or none of them does.
  void add(std::size_t run, std::uint32_t span, line_level level, std::uint64_t lines) {
    if (lines == 0) return;
    const auto& [ids, choice] = *runs_;
    const std::string_view word = name(level);
    const auto of_lines = [&word](const field_name& asked) {
      return word.empty() || !asked.is_level() ? field_values()
                                               : field_values{truth::yes, {&word, 1}};
    };
    for (std::size_t i = 0; i < where_.size() && !choice.asked.empty(); ++i) {
      const bool open = (choice.asked[run].open >> i & 1) != 0;
      if (open && where_[i].holds(of_lines(where_[i].name())) != truth::yes) return;
    }
    const record_origin origin = choice.origin_of(ids, run);
    found_.add_total(origin.topic, span, lines);
    if (by_ == nullptr) return;
    groups_.clear();
    for (std::size_t i = 0; i < by_->asked().size(); ++i) {
      field_values found = reader_.find(by_->asked()[i], origin);
      if (found.there == truth::unknown) found = of_lines(by_->asked()[i]);
      append_values(groups_, by_->encoded_values(i, found.values));
    }
    found_.add_group(groups_, span, lines);
  }

  const where_clause& where_;
  const grouping* by_;
  const chosen_runs* runs_ = nullptr;
  field_reader reader_;
  std::vector<line_level> levels_;  // This is empty if the levels do not matter.
  std::string groups_;
  group_counter found_;
};

// Counts a block's lines by one field of their text, and caches the counts for later queries. It
// runs after aggregate_columns, which is faster for blocks that have a column for each field.
class count_values final : public access_path {
 public:
  static bool suits(const scan_plan& plan) {
    const count_question& asked = plan.empty.question();
    if (!count_streams::suits(plan) || plan.q.where.asks_records()) return false;
    if (asked.calc || !asked.fields || asked.fields->asked().size() != 1) return false;
    return asked.fields->asked()[0].asks_text() && !asked.fields->asked()[0].is_computed();
  }
  bool is_eligible(const block_view& view) const override {
    return view.is_unique() && !view.ref().memory;
  }

  result<path_outcome> run(block_view& view) override {
    const block_ref& ref = view.ref();
    if (!view.erased().empty()) return decline(decline_reason::erased_lines);
    if (!view.is_wanted_whole()) return decline(decline_reason::partly_selected);
    if (!lies_in_one_bucket(view.block(), view.wanted, view.axis()))
      return decline(decline_reason::several_buckets);
    TRY_LET(const chosen_runs* const all, view.runs());
    const field_name& asked = view.plan.empty.fields()->asked().front();
    bool falls_back = false;
    // The cached counts depend only on the text, so labels must not affect the field.
    for (std::size_t i = 0; i < all->ids.runs.size(); ++i) {
      const record_origin origin = all->choice.origin_of(all->ids, i);
      if (has_csv_columns(origin.labels)) return decline(decline_reason::csv_columns);
      if (all->choice.needs_format(asked, origin.labels))
        return decline(decline_reason::needs_text);
      if (reader_.find(asked, origin).there == truth::yes)
        return decline(decline_reason::mixed_streams);
      falls_back = falls_back || asked.has_fallback(origin.labels);
    }
    TRY_LET(const std::string_view head, view.header());
    const scan_timer timed = view.time(&query_stats::merge_time);
    // Its buffers hold a whole block, so they are not kept.
    value_summaries summaries;
    const name_values* const values = summaries.make(ref, head, asked.name());
    if (values == nullptr) return decline(decline_reason::no_statistics);
    if (values->lines > 0 && values->values.empty())
      return decline(decline_reason::too_many_values);
    const std::uint64_t lacking = ref.records - values->lines;
    // The counts do not show which streams the lines without the field belong to.
    if (falls_back && lacking > 0 && values->lines > 0)
      return decline(decline_reason::mixed_streams);
    if (lacking > 0 && asked.is_service_alias()) {
      value_summaries others;
      const name_values* const stated = others.make(ref, head, service_name_label);
      if (stated == nullptr || stated->lines > 0) return decline(decline_reason::needs_text);
    }
    const std::uint32_t span = view.axis().bucket_of(ref.min.ms());
    found_.clear();
    found_.add_total(ref.topic, span, ref.records);
    for (const value_lines& v : values->values) add(v.value, span, v.lines);
    if (!falls_back) add(std::nullopt, span, lacking);
    for (std::size_t i = 0; falls_back && lacking > 0 && i < all->ids.runs.size(); ++i)
      add(asked.fallback(all->choice.origin_of(all->ids, i)), span, all->ids.runs[i].count);
    return path_outcome{found_.batch(), all->choice.unlabelled};
  }

 private:
  void add(std::optional<std::string_view> value, std::uint32_t span, std::uint64_t lines) {
    groups_.clear();
    append_values(groups_, value ? std::span(&*value, 1) : std::span<std::string_view>());
    found_.add_group(groups_, span, lines);
  }

  field_reader reader_;
  std::string groups_;
  group_counter found_;
};

// Counts the matches in the text without decoding their IDs.
class count_text final : public access_path {
 public:
  static bool suits(const scan_plan& plan) {
    return plan.counting && !plan.empty.reads_lines() && !plan.q.match->everything() &&
           !plan.q.where.asks_records();
  }
  bool is_eligible(const block_view& view) const override { return view.is_unique(); }

  result<path_outcome> run(block_view& view) override {
    if (!view.is_wanted_whole()) return decline(decline_reason::partly_selected);
    if (!lies_in_one_bucket(view.block(), view.wanted, view.axis()))
      return decline(decline_reason::several_buckets);
    const matcher& match = *view.q.match;
    TRY_LET(const std::string_view text, view.text());
    total_ = {view.ref().topic, view.axis().bucket_of(view.ref().min.ms()), 0};
    if (!view.q.regex && view.records_are_lines()) {
      const scan_timer timed = view.time(&query_stats::search_time);
      view.stats.text_bytes += text.size();
      total_.lines = match.count_in_lines(text) - count_erased(match, text, view.erased());
    } else if (view.erased().empty()) {
      TRY_LET(total_.lines, finder_.find_in_block(view, match));
    } else {
      return decline(decline_reason::erased_lines);
    }
    return path_outcome{scan_batch{{&total_, 1}}};
  }

 private:
  static std::uint64_t count_erased(const matcher& match, std::string_view text,
                                    const erased_lines& erased) {
    std::uint64_t matches = 0;
    std::uint32_t number = 0;
    for (const erased_line& line : erased) {
      for (; number < line.number; ++number) text.remove_prefix(text.find('\n') + 1);
      matches += match.count_in_lines(text.substr(0, text.find('\n') + 1));
    }
    return matches;
  }

  row_finder finder_;
  match_total total_{};
};

}  // namespace

const path_type count_streams_path = type_of_path<count_streams>(shortcut::count_streams);
const path_type count_values_path = type_of_path<count_values>(shortcut::count_values);
const path_type count_text_path = type_of_path<count_text>(shortcut::count_text);

}  // namespace oklog
