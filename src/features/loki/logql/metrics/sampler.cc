#include "features/loki/logql/metrics/sampler.h"

#include "features/loki/logql/metrics/series_key.h"

namespace oklog::logql {

namespace {

sample_source source_of_samples(const range_aggregation& range) {
  if (range.unwrap) return sample_source::unwrapped;
  const bool bytes = range.op == range_op::bytes || range.op == range_op::bytes_rate;
  return bytes ? sample_source::line_bytes : sample_source::one;
}

// Returns the grouping that selects which labels of a line identify its series.
label_grouping key_grouping(const sample_request& q) {
  if (q.range.op == range_op::absent) return {};
  label_grouping grouping =
      q.summed_by.value_or(q.range.grouping.value_or(label_grouping{.without = true}));
  if (grouping.without && q.range.unwrap) grouping.names.push_back(q.range.unwrap->name);
  return sorted_grouping(std::move(grouping));
}

}  // namespace

struct sampler::rules {
  sample_request question;
  pipeline_options options;
  pipeline stages;
  sample_source source;
  label_grouping grouping;
  bool removes_empty;  // Removes empty labels, as `sum without` does.
};

result<sampler> sampler::make(const sample_request& q, std::vector<std::string> tenants,
                              std::int64_t now_ns, const zone_finder& zones,
                              const format_choice& formats) {
  const sample_source source = source_of_samples(q.range);
  const label_grouping grouping = key_grouping(q);
  pipeline_options options;
  if (!grouping.without) options.labels = grouping.names;
  options.reads_line = source == sample_source::line_bytes;
  options.unwrap = q.range.unwrap;
  options.tenants = std::move(tenants);
  options.now_ns = now_ns;
  options.zones = zones;
  options.formats = formats;
  TRY_LET(pipeline stages, pipeline::make(q.range.lines, options));
  options.zones = {};  // The zone finder may become invalid after this call.

  sampler made;
  made.rules_ =
      std::make_shared<const rules>(rules{.question = q,
                                          .options = std::move(options),
                                          .stages = std::move(stages),
                                          .source = source,
                                          .grouping = grouping,
                                          .removes_empty = q.summed_by && q.summed_by->without});
  return made;
}

const sample_request& sampler::question() const {
  return rules_->question;
}

const pipeline& sampler::stages() const {
  return rules_->stages;
}

const pipeline_options& sampler::options() const {
  return rules_->options;
}

sample_source sampler::source() const {
  return rules_->source;
}

const std::optional<std::vector<std::string>>& sampler::key_names() const {
  return rules_->options.labels;
}

sampler_run::sampler_run(sampler s) : sampler_(std::move(s)), run_(sampler_.stages()) {}

std::optional<sample> sampler_run::sample_of(const record_view& r,
                                             std::optional<line_level> level) {
  if (!run_.run(r, level)) return std::nullopt;
  const sampler::rules& rules = *sampler_.rules_;
  const std::span<const line_label> labels = run_.labels();
  key_.clear();

  if (run_.fails()) {
    for (const line_label& l : labels) append_to_key(key_, l.name, l.value);
    return sample{.key = key_, .fails = true};
  }
  for (const line_label& l : labels) {
    if (rules.removes_empty && l.value.empty()) continue;
    if (grouping_keeps(rules.grouping, l.name)) append_to_key(key_, l.name, l.value);
  }
  if (rules.source == sample_source::one) return sample{key_, 1};
  if (rules.source == sample_source::unwrapped) return sample{key_, run_.value()};
  return sample{key_, static_cast<double>(run_.line().size())};
}

bool sampler_run::add(const record_view& r, series_table& table) {
  const std::optional<std::uint32_t> span = span_of(sampler_.question().axis.counted_ms(r.id));
  if (!span) return false;
  const std::optional<sample> found = sample_of(r);
  if (!found) return false;
  if (found->fails) {
    table.add_failure(time_ns(r.id), found->key);
  } else {
    table.add(table.series_of(found->key), *span, time_ns(r.id), found->value);
  }
  return true;
}

std::optional<std::uint32_t> sampler_run::span_of(std::int64_t ms) {
  const series_axis& axis = sampler_.question().axis;
  if (!recent_span_ || ms < axis.edges[*recent_span_] || ms >= axis.edges[*recent_span_ + 1]) {
    recent_span_ = axis.span_of(ms);
  }
  return recent_span_;
}

}  // namespace oklog::logql
