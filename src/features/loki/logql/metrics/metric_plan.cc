#include "features/loki/logql/metrics/metric_plan.h"

#include <algorithm>
#include <map>

#include "features/loki/logql/metrics/aggregation_source.h"
#include "features/loki/logql/metrics/arithmetic.h"
#include "features/loki/logql/metrics/metric_subquery.h"
#include "features/loki/logql/metrics/operator_source.h"
#include "features/loki/logql/metrics/range_source.h"
#include "features/loki/logql/metrics/replacement_source.h"
#include "features/loki/logql/metrics/result_collector.h"
#include "features/loki/logql/metrics/windows.h"
#include "features/loki/logql/syntax/parser.h"
#include "oklog/base/assert.h"

namespace oklog::logql {

namespace {

// The facts that one pass over the syntax tree collects.
struct query_outline {
  std::vector<metric_subquery> parts;
  bool sorts = false;

  void add(const metric& m) {
    if (const std::optional<metric_subquery> part = as_question_part(m)) {
      parts.push_back(*part);
    } else if (const auto* aggregation = std::get_if<vector_aggregation>(&m.is)) {
      sorts =
          sorts || aggregation->op == vector_op::sort || aggregation->op == vector_op::sort_desc;
      add(*aggregation->of);
    } else if (const auto* operation = std::get_if<binary_operation>(&m.is)) {
      add(*operation->left);
      add(*operation->right);
    } else if (const auto* replacement = std::get_if<label_replacement>(&m.is)) {
      add(*replacement->of);
    }
  }
};

class constant_source final : public vector_source {
 public:
  constant_source(evaluation& e, double value) : vector_source(e), value_(value) {}

 private:
  result<> fill(std::uint32_t /*step*/, instant_vector& out) override {
    out.push_back({evaluation::unlabelled, value_});
    return {};
  }

  double value_;
};

using subquery_numbers = std::map<const range_aggregation*, std::size_t>;

// Builds a `vector_source` for each node of the syntax tree.
struct source_builder {
  evaluation& e;
  const std::vector<sample_request>& questions;
  const subquery_numbers& numbers;
  std::span<const series_table* const> tables;

  result<source_ptr> build(const metric& m) const {
    if (const std::optional<metric_subquery> part = as_question_part(m))
      return (*this)(*part->range);
    if (const std::optional<double> value = constant_of(m)) return (*this)(number_literal{*value});
    return std::visit(*this, m.is);
  }

  result<source_ptr> operator()(const range_aggregation& range) const {
    const std::size_t number = numbers.at(&range);
    return make_range_source(e, range, questions[number], *tables[number]);
  }

  result<source_ptr> operator()(const vector_aggregation& aggregation) const {
    TRY_LET(source_ptr of, build(*aggregation.of));
    return make_aggregation_source(e, aggregation, std::move(of));
  }

  result<source_ptr> operator()(const binary_operation& operation) const {
    TRY_LET(source_ptr left, build(*operation.left));
    TRY_LET(source_ptr right, build(*operation.right));
    if (!is_set_operator(operation.op)) {
      if (const std::optional<double> number = constant_of(*operation.right)) {
        return make_operator_source(e, operation, std::move(left), *number);
      }
      if (const std::optional<double> number = constant_of(*operation.left)) {
        return make_operator_source(e, operation, *number, std::move(right));
      }
    }
    return make_operator_source(e, operation, std::move(left), std::move(right));
  }

  result<source_ptr> operator()(const number_literal& number) const {
    return source_ptr(std::make_unique<constant_source>(e, number.value));
  }

  result<source_ptr> operator()(const vector_literal& vector) const {
    return (*this)(number_literal{vector.value});
  }

  result<source_ptr> operator()(const label_replacement& replacement) const {
    TRY_LET(source_ptr of, build(*replacement.of));
    return make_replacement_source(e, replacement, std::move(of));
  }
};

metric_result::kind kind_of_result(const metric& m, const evaluation_times& times) {
  if (times.step_ms > 0) return metric_result::kind::matrix;
  return constant_of(m) ? metric_result::kind::scalar : metric_result::kind::vector;
}

}  // namespace

struct metric_plan::parts {
  metric root;
  evaluation_times times;
  bool sorts = false;
  std::vector<sample_request> questions;
  subquery_numbers numbers;  // Maps each range aggregation in `root` to its index in `questions`.
};

result<metric_plan> metric_plan::make(const metric& m, const evaluation_times& times) {
  auto made = std::make_shared<parts>();
  made->root = m;
  TRY_LET(made->times, rounded_to_steps(times, points_max));
  query_outline outline;
  outline.add(made->root);
  if (outline.parts.size() > range_aggregations_max) {
    return query_error("a query may have at most " + std::to_string(range_aggregations_max) +
                       " range aggregations");
  }
  made->sorts = outline.sorts;

  std::map<std::string, std::size_t> known;
  for (const metric_subquery& part : outline.parts) {
    sample_request q = question_for(part, made->times);
    const auto [at, is_new] = known.try_emplace(query_text(q), made->questions.size());
    if (is_new) made->questions.push_back(std::move(q));
    made->numbers[part.range] = at->second;
  }
  // If the table's series go straight into the result, it need not keep more than can be returned.
  if (as_question_part(made->root)) made->questions[0].needs.series_kept = candidate_series_max;

  metric_plan plan;
  plan.parts_ = std::move(made);
  return plan;
}

const std::vector<sample_request>& metric_plan::questions() const {
  return parts_->questions;
}

result<metric_result> metric_plan::evaluate(std::span<const series_table* const> tables,
                                            bool may_cut,
                                            const std::atomic<bool>* cancelled) const {
  const parts& p = *parts_;
  ASSERT(tables.size() == p.questions.size(), "one table for each question");
  evaluation e(cancelled);
  const source_builder builder{e, p.questions, p.numbers, tables};
  TRY_LET(const source_ptr source, builder.build(p.root));

  const metric_result::kind kind = kind_of_result(p.root, p.times);
  const bool keeps_order = p.sorts && kind == metric_result::kind::vector;
  result_collector collector(e, {.is = kind, .keeps_order = keeps_order, .may_cut = may_cut});
  instant_vector values;
  for (std::uint32_t step = 0; step < count_steps(p.times); ++step) {
    TRY(source->at(step, values));
    TRY(collector.add(time_of_step(p.times, step), values));
  }
  return std::move(collector).finish();
}

}  // namespace oklog::logql
