#include "oklog/query/histogram.h"

#include <algorithm>
#include <map>
#include <numeric>

#include "oklog/base/json.h"
#include "oklog/query/calc_table.h"
#include "oklog/query/record_writer.h"
#include "oklog/query/series_counts.h"
#include "oklog/query/shape_table.h"
#include "oklog/query/sort/sort_table.h"
#include "oklog/query/tally.h"
#include "oklog/record/topic.h"
#include "query/counts/packed_counts.h"
#include "query/lists/sightings.h"

namespace oklog {

// A tally as answers show it.
// Over time: {"name":"level","values":{"info":[...],"error":[...]},"others":[...],"none":[...],
// "exact":true}, the `values_max` most frequent first; `others` where there are any.
ordered_json over_time_json(const time_histogram& h, std::size_t values_max);

// In all: {"name":"status","values":[{"value":"502","lines":N},...],"none":N,"others":N,
// "exact":true}. With a second name, each value has "by":[{"value":...,"lines":N},...], "none" and
// "others" of it.
ordered_json in_all_json(const time_histogram& h, std::size_t values_max);

result<count_question> count_question::make(const std::vector<std::string>& by,
                                            const extraction& extracted,
                                            std::optional<std::string_view> calc,
                                            bool ignore_case) {
  count_question asked;
  std::vector<std::string> measured;
  if (calc) {
    if (by.size() > 1)
      return fail(errc::invalid, "a calculation can be grouped by at most one name");
    auto parsed = calculation::parse(*calc);
    if (!parsed) return with_context("parsing 'calc'", parsed.error());
    measured = parsed->field_names();
    asked.calc = std::make_shared<const calculation>(std::move(*parsed));
  }
  if (by.empty() && measured.empty()) return asked;
  TRY_LET(grouping fields, grouping::make(by, extracted, measured));
  if (asked.calc) {
    TRY(fields.set_conditions(asked.calc->conditions(), ignore_case, extracted));
  }
  asked.fields = std::make_shared<const grouping>(std::move(fields));
  return asked;
}

time_histogram::time_histogram(histogram_axis axis, count_question asked)
    : axis_(std::move(axis)), asked_(std::move(asked)) {
  if (by_fields()) reader_ = std::make_unique<group_reader>(*asked_.fields);
  table_ = choose_table();
}
time_histogram::~time_histogram() = default;
time_histogram::time_histogram(time_histogram&&) noexcept = default;
time_histogram& time_histogram::operator=(time_histogram&&) noexcept = default;

std::unique_ptr<aggregate> time_histogram::choose_table() const {
  const auto& fields = asked_.fields;
  const std::uint32_t spans = axis_.buckets;
  if (asked_.make_table) return asked_.make_table(axis_);
  if (asked_.series) return std::make_unique<series_counts>(asked_.series, asked_.memory);
  if (fields && fields->is_by_shapes()) return std::make_unique<shape_table>(spans);
  if (fields && fields->list()) return std::make_unique<sightings>(fields->list());
  if (fields && fields->sorting()) return std::make_unique<sort_table>(*fields->sorting());
  if (asked_.calc) return std::make_unique<calc_table>(asked_.calc, fields, spans);
  return fields ? std::make_unique<tally>(fields, spans) : nullptr;
}

bool time_histogram::accepts(batch_kind kind) const {
  return table_ ? table_->accepts(kind) : kind == batch_kind::groups || kind == batch_kind::columns;
}

result<> time_histogram::add(const scan_batch& matches) {
  const auto& details = matches.details;
  if (const auto* const groups = std::get_if<group_batch>(&details)) {
    for (const group_lines& g : *groups)
      table_->add_alike(reader_->split(g.groups), g.span, g.lines);
  } else if (const auto* const columns = std::get_if<column_batch>(&details)) {
    TRY(add_columns(matches.totals, *columns));
  } else if (const auto* const patterns = std::get_if<pattern_batch>(&details)) {
    if (table_) table_->add_patterns(*patterns);
  } else if (const auto* const samples = std::get_if<sample_batch>(&details)) {
    table_->add_samples(*samples);
  } else {
    TRY(table_->add_block(*std::get<const shaped_lines*>(details)));
  }
  for (const match_total& t : matches.totals) add(t.topic, t.span, t.lines);
  return {};
}

result<> time_histogram::add_columns(std::span<const match_total> totals,
                                     const column_batch& columns) {
  if (columns.fields.empty()) return {};
  if (!columns_) columns_ = table_->open_columns(*reader_);
  columns_->begin_block(columns.ids);
  std::span<const std::uint32_t> rest = columns.lines;
  for (const match_total& t : totals) {
    if (t.lines > 0) columns_->add(columns.fields, rest.first(t.lines), t.span);
    rest = rest.subspan(t.lines);
  }
  return columns_->end_block();
}

void time_histogram::flush_columns() {
  if (columns_) std::exchange(columns_, nullptr)->flush();
}

std::size_t time_histogram::bytes() const {
  return (table_ ? table_->bytes() : 0) + (columns_ ? columns_->bytes() : 0);
}

void time_histogram::add(const record_view& r) {
  const std::uint32_t bucket = axis_.bucket_of(r.id.ms());
  add(r.topic, bucket, 1);
  if (reads_lines()) table_->add_line({r, bucket, reader_.get()});
}

std::string_view time_histogram::stand_in(const record_view& r) {
  return reader_ ? reader_->stand_in(r.text, origin_of(r)) : table_->stand_in(r);
}

void time_histogram::add_stand_in(const record_view& r) {
  const std::uint32_t bucket = axis_.bucket_of(r.id.ms());
  add(r.topic, bucket, 1);
  table_->add_stand_in({r, bucket, reader_.get()});
}

void time_histogram::add(std::string_view topic, std::uint32_t bucket, std::uint64_t matches) {
  count(topic, bucket, matches);
  if (table_ && !reads_lines() && matches > 0) table_->add_alike({}, bucket, matches);
}

void time_histogram::count(std::string_view topic, std::uint32_t bucket, std::uint64_t matches) {
  if (matches == 0) return;
  auto at = topics_.find(topic);
  if (at == topics_.end()) {
    if ((topics_.size() + 1) * axis_.buckets > histogram_counts_max) topic = other_topics;
    at = topics_.find(topic);
  }
  if (at == topics_.end()) {
    at = topics_.emplace(topic, std::vector<std::uint64_t>(axis_.buckets)).first;
  }
  at->second[bucket] += matches;
  total_ += matches;
}

void time_histogram::add(const time_histogram& other) {
  for (const auto& [topic, counts] : other.topics_) {
    for (std::uint32_t i = 0; i < counts.size(); ++i) count(topic, i, counts[i]);
  }
  if (table_) table_->merge(*other.table_);
}

void time_histogram::add(time_histogram&& other) {
  if (total_ == 0) {
    *this = std::move(other);
  } else {
    add(other);
  }
}

std::string time_histogram::pack() const {
  std::string out;
  put_varint(out, topics_.size());
  for (const auto& [topic, counts] : topics_) {
    put_text(out, topic);
    pack_counts(out, counts);
  }
  if (table_) table_->pack(out);
  return out;
}

result<> time_histogram::add_packed(std::string_view bytes) {
  bytes_reader in(bytes);
  time_histogram other = fresh();
  if (!other.unpack(in) || !in.ok() || !in.at_end())
    return fail(errc::corruption, "the aggregated values in the response are invalid");
  add(std::move(other));
  return {};
}

bool time_histogram::unpack(bytes_reader& in) {
  std::vector<std::uint64_t> counts(axis_.buckets);
  for (std::uint64_t left = in.take_varint(); left > 0; --left) {
    const std::string_view topic = take_text(in);
    if (!unpack_counts(in, counts) || (topic != other_topics && !valid_topic(topic))) return false;
    for (std::uint32_t i = 0; i < counts.size(); ++i) count(topic, i, counts[i]);
  }
  return !table_ || table_->unpack(in);
}

namespace {

// `by` is left out if it is null.
std::string histogram_json(const time_histogram& h, const coverage& c, const query_stats& s,
                           std::optional<bool> done, ordered_json by = nullptr) {
  ordered_json j;
  if (done) j["done"] = *done;
  j["from"] = format_ulid_time(ulid::lowest(h.axis().begin_ms));
  j["from_ms"] = h.axis().begin_ms;
  j["width_ms"] = h.axis().width_ms;
  if (h.axis().edges_ms) j["edges_ms"] = *h.axis().edges_ms;
  j["total"] = h.total();
  std::vector<std::uint64_t> all(h.axis().buckets);
  for (const auto& [topic, counts] : h.by_topic()) {
    for (std::size_t i = 0; i < counts.size(); ++i) all[i] += counts[i];
  }
  j["counts"] = all;
  j["topics"] = h.by_topic();
  if (!by.is_null()) j["by"] = std::move(by);
  j["answer"] = parse_ordered_json(to_json(c, s));
  return json_text(j);
}

}  // namespace

std::string to_json(const time_histogram& h, const coverage& c, const query_stats& s,
                    const count_report& report) {
  const aggregate* const table = h.table();
  return table != nullptr ? table->to_json(h, c, s, report) : histogram_json(h, c, s, report.done);
}

std::string aggregate::to_json(const time_histogram& h, const coverage& c, const query_stats& s,
                               const count_report& report) const {
  return histogram_json(h, c, s, report.done);
}

std::string tally::to_json(const time_histogram& h, const coverage& c, const query_stats& s,
                           const count_report& report) const {
  if (report.over_time) {
    return histogram_json(h, c, s, report.done, over_time_json(h, report.shown_max));
  }
  ordered_json j = in_all_json(h, report.shown_max);
  if (report.done) j["done"] = *report.done;
  j["total"] = h.total();
  j["coverage"] = parse_ordered_json(oklog::to_json(c, s));
  return json_text(j);
}

namespace {

using spans = std::vector<std::uint64_t>;

std::uint64_t sum(const spans& of) {
  return std::accumulate(of.begin(), of.end(), std::uint64_t{0});
}

// Where values were counted together, each of those that are left may have lost some lines.
void add_exactness(ordered_json& j, const tally& t, std::uint64_t short_by) {
  j["exact"] = short_by == 0 && t.lines_in_part() == 0;
  if (t.lines_in_part() > 0) j["lines_in_part"] = t.lines_in_part();
  if (short_by > 0) j["short_by"] = short_by;
}

// What the values that are not shown come to.
spans others_of(const value_counts& all, const std::vector<value_counts::entry>& shown) {
  spans others = all.all();
  for (const value_counts::entry& e : shown) {
    for (std::size_t i = 0; i < others.size(); ++i) others[i] -= e.lines[i];
  }
  return others;
}

// What stands under one value of the first name.
struct second_counts {
  ordered_json values = ordered_json::array();
  std::uint64_t none = 0;
  std::uint64_t others = 0;
};

std::map<std::string_view, second_counts> second_values(
    const tally& t, const std::vector<value_counts::entry>& shown, std::size_t values_max) {
  std::map<std::string_view, second_counts> by_first;
  for (const value_counts::entry& e : shown) by_first.try_emplace(e.value);
  for (const value_counts::entry& e : t.pairs().top(t.pairs().size())) {
    const tally::pair p = tally::split_pair(e.value);
    const auto at = by_first.find(p.first);
    if (at == by_first.end()) continue;
    if (!p.has_second) {
      at->second.none = e.total;
    } else if (at->second.values.size() < values_max) {
      at->second.values.push_back({{"value", p.second}, {"lines", e.total}});
    } else {
      at->second.others += e.total;
    }
  }
  return by_first;
}

}  // namespace

ordered_json over_time_json(const time_histogram& h, std::size_t values_max) {
  const tally& t = *h.table_as<tally>();
  const auto shown = t.values().top(values_max);
  ordered_json j;
  j["name"] = h.fields()->names().front();
  if (h.fields()->combines()) j["combined"] = true;
  j["values"] = ordered_json::object();
  for (const value_counts::entry& e : shown)
    j["values"][std::string(e.value)] = spans(e.lines.begin(), e.lines.end());
  const spans others = others_of(t.values(), shown);
  if (sum(others) > 0) j["others"] = others;
  j["none"] = t.none();
  add_exactness(j, t, t.values().short_by());
  return j;
}

ordered_json in_all_json(const time_histogram& h, std::size_t values_max) {
  const tally& t = *h.table_as<tally>();
  const auto shown = t.values().top(values_max);
  const bool two = h.fields()->names().size() > 1;
  auto seconds =
      two ? second_values(t, shown, values_max) : std::map<std::string_view, second_counts>();
  ordered_json j;
  j["name"] = h.fields()->names().front();
  if (two) j["by"] = h.fields()->names().back();
  if (h.fields()->combines()) j["combined"] = true;
  j["values"] = ordered_json::array();
  for (const value_counts::entry& e : shown) {
    ordered_json one{{"value", e.value}, {"lines", e.total}};
    if (two) {
      second_counts& under = seconds[e.value];
      one["by"] = std::move(under.values);
      one["none"] = under.none;
      one["others"] = under.others;
    }
    j["values"].push_back(std::move(one));
  }
  j["none"] = sum(t.none());
  j["others"] = sum(others_of(t.values(), shown));
  add_exactness(j, t, t.values().short_by() + t.pairs().short_by());
  return j;
}

}  // namespace oklog
