#include <algorithm>

#include "features/loki/logql/stages/compiled_pipeline.h"
#include "features/loki/logql/stages/detected_level.h"
#include "features/loki/logql/stages/otlp_names.h"
#include "features/loki/logql/stages/parsed_text.h"
#include "features/loki/logql/stages/pipeline.h"
#include "features/loki/logql/stages/stream_cache.h"
#include "oklog/query/fields.h"

namespace oklog::logql {

struct pipeline_run::state {
  explicit state(pipeline given)
      : source(std::move(given)),
        steps(*source.steps_),
        current{.labels = line_labels(steps.needed, [this] { return read_level(); }),
                .now_ns = steps.now_ns} {}

  std::string_view read_level() {
    if (!stream->level.empty()) return stream->level;
    const std::string_view named = detected_level_of_metadata(metadata);
    if (!named.empty()) return named;
    const log_format* const format = steps.formats.format_of(stream->source.get());
    if (format != nullptr && format->has_field("level") && format->read(text, entry, "level") &&
        entry.level != line_level::none) {
      return detected_level_of(entry.level);
    }
    return detected_level_of(known_level ? *known_level : levels.level(text));
  }

  void add_metadata(const record_view& r) {
    metadata = r.added.empty() ? std::span<const added_field>() : added.of(r);
    for (const added_field& field : metadata) {
      const std::string_view name = name_of_key(field.name, current.scratch);
      const std::string_view value =
          name == detected_level_label ? normal_level(field.value) : field.value;
      current.labels.add_metadata(current.labels.texts().copied(name), value);
    }
    if (stream->staged.may_be_otlp) add_otlp_names();
    current.labels.add_level();
  }

  void add_otlp_names() {
    line_labels& labels = current.labels;
    for (const label& l : stream->staged.metadata) labels.add_derived(l.name, l.value);
    if (metadata.empty() && stream->staged.metadata.empty()) return;
    if (steps.needed.has(severity_text_field) || steps.needed.has(severity_number_field)) {
      const otlp_severity severity = severity_in(metadata);
      labels.add_derived(severity_text_field, severity.text);
      labels.add_derived(severity_number_field, severity.number);
    }
    // The observed time is added only if the query names it, because it makes each line a series.
    if (steps.needed.lists(observed_time_field)) {
      labels.add_derived(observed_time_field,
                         labels.texts().copied(std::to_string(current.time_ns)));
    }
  }

  bool apply(const std::vector<step_ptr>& all) {
    for (const step_ptr& one : all) {
      if (!one->apply(current)) return false;
    }
    return true;
  }

  pipeline source;
  const pipeline::steps& steps;
  stream_cache streams;
  added_fields added;
  field_reader levels;
  format_entry entry;
  std::string bare;
  std::vector<line_label> listed;

  // The following members describe the current record.
  line_state current;
  const stream_cache::stream* stream = nullptr;
  std::string_view text;
  std::span<const added_field> metadata;
  std::optional<line_level> known_level;
};

pipeline_run::pipeline_run(pipeline p) : state_(std::make_unique<state>(std::move(p))) {}
pipeline_run::~pipeline_run() = default;
pipeline_run::pipeline_run(pipeline_run&&) noexcept = default;

bool pipeline_run::run(const record_view& r, std::optional<line_level> level) {
  state& s = *state_;
  s.stream = &s.streams.of(r, s.source);
  if (!s.stream->selected) return false;
  s.current.labels.reset(s.stream->staged.labels, s.stream->staged.added);
  s.current.line = bare_line(r, s.bare);
  if (!s.apply(s.steps.leading_filters)) return false;
  s.current.time_ns = time_ns(r.id);
  s.text = r.text;
  s.known_level = level;
  if (!s.steps.needed.none()) s.add_metadata(r);
  return s.apply(s.steps.rest);
}

std::string_view pipeline_run::line() const {
  return state_->current.line;
}

std::span<const line_label> pipeline_run::labels() {
  std::vector<line_label>& listed = state_->listed;
  line_labels& labels = state_->current.labels;
  listed.clear();
  if (!state_->steps.shown || labels.has_error()) {
    labels.list(listed);
    std::ranges::sort(listed, {}, &line_label::name);
    return listed;
  }
  for (const std::string& name : *state_->steps.shown) {
    if (const std::optional<line_label> l = labels.find(name)) listed.push_back(*l);
  }
  return listed;
}

std::span<const line_label> pipeline_run::typed_labels() {
  (void)labels();
  line_labels& all = state_->current.labels;
  for (line_label& l : state_->listed) {
    if (l.type == label_type::stream) continue;
    const std::optional<std::string_view> overridden = all.overridden_value(l.name);
    if (overridden && all.find(all.texts().joined(l.name, extracted_suffix))) {
      l = {l.name, *overridden, label_type::stream};
    }
  }
  return state_->listed;
}

double pipeline_run::value() const {
  return state_->current.value;
}

bool pipeline_run::fails() const {
  const line_labels& labels = state_->current.labels;
  return labels.has_error() && !(state_->steps.expects_parser_errors && labels.had_parser_error());
}

}  // namespace oklog::logql
