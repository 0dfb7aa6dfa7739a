#include "features/loki/logql/stages/pipeline.h"

#include <algorithm>

#include "features/loki/logql/stages/compiled_pipeline.h"
#include "features/loki/logql/syntax/parser.h"

namespace oklog::logql {
namespace {

// Counts the parts of a pipeline that need a lot of memory or time per line.
struct pipeline_size {
  std::size_t stages = 0;
  std::size_t regexes = 0;
  std::size_t templates = 0;

  void add_op(match_op op) {
    regexes += op == match_op::regex || op == match_op::not_regex ? 1 : 0;
  }
  void add(const std::vector<label_matcher>& matchers) {
    stages += matchers.size();
    for (const label_matcher& m : matchers) add_op(m.op);
  }
  void add(const line_filter& f) {
    stages += f.any_of.size();
    regexes += f.is == line_filter::kind::regex ? f.any_of.size() : 0;
  }
  void add(const condition& c) {
    ++stages;
    add_op(c.match);
    for (const condition& part : c.parts) add(part);
  }
  void add(const label_format_stage& s) {
    stages += s.assignments.size();
    for (const auto& a : s.assignments) templates += a.renames ? 0 : 1;
  }
  template <class Stage>
  void add(const Stage& s) {
    ++stages;
    regexes += std::is_same_v<Stage, regexp_stage> ? 1 : 0;
    templates += std::is_same_v<Stage, line_format_stage> ? 1 : 0;
    if constexpr (requires { s.picks; }) stages += s.picks.size();
    if constexpr (requires { s.matchers; }) add(s.matchers);
  }
};

result<> check_pipeline_size(const log_query& q, const pipeline_options& options) {
  pipeline_size size;
  size.add(q.selector);
  for (const stage& s : q.stages) std::visit([&size](const auto& one) { size.add(one); }, s);
  if (options.unwrap) {
    for (const condition& c : options.unwrap->conditions) size.add(c);
  }
  const auto too_many = [](std::size_t max, const char* what) {
    return query_error("a log query may have at most " + std::to_string(max) + what);
  };
  if (size.stages > stages_max) return too_many(stages_max, " matchers, filters and stages");
  if (size.regexes > regexes_max) return too_many(regexes_max, " regular expressions");
  if (size.templates > templates_max) return too_many(templates_max, " templates");
  return {};
}

bool reads_the_line(const stage& s) {
  if (const auto* const format = std::get_if<label_format_stage>(&s)) {
    return std::ranges::any_of(format->assignments, [](const auto& a) {
      return !a.renames && a.source.contains("__line__");
    });
  }
  return is_stage_of<line_filter>(s) || is_parser(s);
}

// Returns the index from which no stage reads the line's text. Later edits to it can be skipped.
std::size_t end_of_line_use(const log_query& q, const pipeline_options& options) {
  std::size_t end = q.stages.size();
  while (!options.reads_line && end > 0 && !reads_the_line(q.stages[end - 1])) --end;
  return end;
}

result<step_ptr> compile_stage(const stage& s, const zone_finder& zones) {
  const auto compile = [&zones](const auto& one) {
    if constexpr (requires { make_step(one, zones); }) {
      return make_step(one, zones);
    } else {
      return make_step(one);
    }
  };
  return std::visit(compile, s);
}

result<> compile_stages(const log_query& q, const pipeline_options& options,
                        std::vector<step_ptr>& leading_filters, std::vector<step_ptr>& rest) {
  const std::size_t line_used_until = end_of_line_use(q, options);
  bool line_changed = false;
  for (std::size_t i = 0; i < q.stages.size(); ++i) {
    const stage& s = q.stages[i];
    auto made = compile_stage(s, options.zones);
    if (!made && is_stage_of<regexp_stage, pattern_stage>(s)) return query_error(made.error().what);
    if (!made) return stage_error(s, made.error().what);
    if (i >= line_used_until && is_stage_of<line_format_stage, decolorize_stage>(s)) continue;
    line_changed = line_changed || changes_line(s);
    const bool leads = !line_changed && is_stage_of<line_filter>(s);
    (leads ? leading_filters : rest).push_back(std::move(*made));
  }
  if (!options.unwrap) return {};
  rest.push_back(make_unwrap_step(*options.unwrap));
  for (const condition& c : options.unwrap->conditions) {
    auto made = make_step(c);
    if (!made) return stage_error(c, made.error().what);
    rest.push_back(std::move(*made));
  }
  return {};
}

}  // namespace

result<pipeline> pipeline::make(const log_query& q, const pipeline_options& options) {
  auto made = std::make_shared<steps>();
  TRY(check_pipeline_size(q, options));
  auto selector = value_matcher::make_all(with_tenants(q.selector, options.tenants));
  if (!selector) return query_error(selector.error().what);
  made->selector = std::move(*selector);
  TRY(compile_stages(q, options, made->leading_filters, made->rest));
  for (const step_ptr& s : made->rest) s->add_needs(made->needed);
  made->shown = options.labels;
  if (made->shown) {
    std::vector<std::string>& names = *made->shown;
    std::ranges::sort(names);
    names.erase(std::unique(names.begin(), names.end()), names.end());
    for (const std::string& name : names) made->needed.add(name);
    made->expects_parser_errors = made->needed.lists(error_label);
  } else {
    made->needed.add_all();
  }
  made->now_ns = options.now_ns;
  made->formats = options.formats;
  pipeline p;
  p.steps_ = std::move(made);
  return p;
}

bool pipeline::selects(const label_list& stream, std::string_view former_service) const {
  return std::ranges::all_of(steps_->selector, [&](const value_matcher& m) {
    const std::string_view value = value_in(stream, m.name());
    if (former_service.empty() || m.name() != service_name_label) return m.accepts(value);
    return m.accepts_either(value, former_service);
  });
}

}  // namespace oklog::logql
