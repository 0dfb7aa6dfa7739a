#include "features/loki/logql/engine/engine_question.h"

#include <utility>

#include "features/loki/logql/engine/reading_finder.h"
#include "features/loki/logql/metrics/sampler.h"
#include "oklog/base/text.h"

namespace oklog::logql {

namespace {

// Increase this number whenever the result of a stage changes. A node that has a different number
// returns its lines instead of samples, and the requesting node runs the stages (rule K32).
constexpr int stage_rules = 1;

std::string rules_text() {
  return std::to_string(series_rules) + "." + std::to_string(stage_rules);
}

class engine_sampler final : public series_sampler {
 public:
  explicit engine_sampler(sampler s) : run_(std::move(s)) {}

  std::optional<series_sample> sample_of(const record_view& r,
                                         std::optional<line_level> level) override {
    const std::optional<sample> found = run_.sample_of(r, level);
    if (!found) return std::nullopt;
    return series_sample{found->key, found->value, found->fails};
  }

 private:
  sampler_run run_;
};

class engine_question final : public series_question {
 public:
  engine_question(sampler s, request_context context)
      : sampler_(std::move(s)), context_(std::move(context)), reading_(reading_of(sampler_)) {}

  std::string text() const override {
    std::string text =
        rules_text() + "," + std::to_string(context_.now_ns) + (context_.may_cut ? ",1\n" : ",0\n");
    for (const std::string& tenant : context_.tenants) text.append(tenant).append("|");
    return text + "\n" + to_text(sampler_.question());
  }
  const series_axis& axis() const override { return sampler_.question().axis; }
  cell_needs needs() const override { return sampler_.question().needs; }
  bool may_cut() const override { return context_.may_cut; }

  std::unique_ptr<series_sampler> make_sampler() const override {
    return std::make_unique<engine_sampler>(sampler_);
  }
  std::int64_t time_ns(const ulid& id) const override { return logql::time_ns(id); }
  const line_reading& reading() const override { return reading_; }

  std::optional<stream_traits> traits_of(const record_origin& origin) const override {
    label_list all = stream_of(origin.topic, origin.labels);
    const std::string_view former = former_service_name(origin.topic, origin.labels);
    if (!sampler_.stages().selects(all, former)) return std::nullopt;
    const staged_stream stream = stage_stream(std::move(all), origin.labels);
    stream_traits traits;
    const std::string_view level = reading_.level ? detected_level_of_stream(stream.labels) : "";
    traits.has_level = !level.empty();
    traits.needs_text =
        reading_.level && !traits.has_level && context_.formats.has_field(origin.labels, "level");
    put_text(traits.signature, level);
    traits.signature += stream.may_be_otlp ? 'o' : 'l';
    for (const auto* labels : {&stream.labels, &stream.metadata}) {
      for (const label& l : *labels) {
        if (!matters(l.name)) continue;
        put_text(traits.signature, l.name);
        put_text(traits.signature, l.value);
        traits.signature += std::ranges::count(stream.added, l.name) > 0 ? 'a' : 's';
      }
      put_text(traits.signature, "");
    }
    return traits;
  }

 private:
  bool matters(const std::string& name) const {
    return !sampler_.key_names() || name == reading_.passed || name.starts_with("__") ||
           std::ranges::find(reading_.names, name) != reading_.names.end();
  }

  const sampler sampler_;
  const request_context context_;
  const line_reading reading_;
};

}  // namespace

result<series_question_ptr> make_series_question(const sample_request& q, request_context context,
                                                 const zone_finder& zones) {
  TRY_LET(sampler s, sampler::make(q, context.tenants, context.now_ns, zones, context.formats));
  return series_question_ptr(std::make_shared<engine_question>(std::move(s), std::move(context)));
}

result<series_question_ptr> parse_series_question(std::string_view text,
                                                  const format_choice& formats) {
  std::string_view head = take_until(text, '\n');
  if (take_until(head, ',') != rules_text()) return series_question_ptr();
  const auto now_ns = parse_number<std::int64_t>(take_until(head, ','));
  if (!now_ns || (head != "0" && head != "1")) {
    return fail(errc::invalid, "the first line of the query must be RULES,NOW_NS,MAY_CUT");
  }
  request_context context{.now_ns = *now_ns, .may_cut = head == "1", .formats = formats};
  for (std::string_view tenants = take_until(text, '\n'); !tenants.empty();) {
    context.tenants.emplace_back(take_until(tenants, '|'));
  }
  TRY_LET(const sample_request q, parse_saved_query(text));
  auto made = make_series_question(q, std::move(context));
  return made ? *made : nullptr;
}

}  // namespace oklog::logql
