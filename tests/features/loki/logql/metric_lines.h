// Holds lines in memory, and evaluates metric queries on them as a two-node cluster would.
#pragma once

#include <catch2/catch.hpp>
#include <string>
#include <vector>

#include "features/loki/logql/metrics/metric_plan.h"
#include "features/loki/logql/metrics/sampler.h"
#include "features/loki/logql/syntax/parser.h"
#include "features/loki/logql/syntax/quantities.h"

namespace oklog::logql::testing {

inline result<metric_plan> plan_metric(std::string_view query, const evaluation_times& times) {
  TRY_LET(const expression parsed, parse(query));
  return metric_plan::make(std::get<metric>(parsed), times);
}

// Formats a result as `{a="x"} 1 2; {a="y"} 3`. In a matrix, each value is prefixed with its time
// in seconds, as in `60:1`.
inline std::string metric_text(const result<metric_result>& r) {
  if (!r) return r.error().what;
  std::string text;
  for (const series& s : r->all) {
    if (!text.empty()) text += "; ";
    text += to_text(s.labels);
    for (const point& p : s.points) {
      text += ' ';
      if (r->is == metric_result::kind::matrix) {
        text += number_text(static_cast<double>(p.ms) / 1000);
        text += ':';
      }
      text += number_text(p.value);
    }
  }
  return text;
}

class metric_lines {
 public:
  void add(std::int64_t ms, std::vector<label> labels, std::string text) {
    const ulid id = ulid::make(static_cast<std::uint64_t>(ms), 1, lines_.size() * 2);
    lines_.push_back({id, std::make_shared<const label_set>(std::move(labels)), std::move(text)});
  }

  result<metric_result> evaluate(std::string_view query, const evaluation_times& times,
                                 bool may_cut = false) const {
    TRY_LET(const metric_plan plan, plan_metric(query, times));
    std::vector<series_table> tables;
    std::vector<const series_table*> pointers;
    tables.reserve(plan.questions().size());
    pointers.reserve(plan.questions().size());
    for (const sample_request& q : plan.questions()) {
      TRY_LET(series_table table, answer(q));
      pointers.push_back(&tables.emplace_back(std::move(table)));
    }
    return plan.evaluate(pointers, may_cut);
  }

  std::string at(std::int64_t second, std::string_view query) const {
    return metric_text(evaluate(query, {second * 1000, second * 1000, 0}));
  }
  std::string over(std::int64_t first, std::int64_t last, std::int64_t step,
                   std::string_view query) const {
    return metric_text(evaluate(query, {first * 1000, last * 1000, step * 1000}));
  }

 private:
  struct line {
    ulid id;
    labels_ptr labels;
    std::string text;
  };

  result<series_table> answer(const sample_request& q) const {
    TRY_LET(series_table table, sample_half(q, 0));
    TRY_LET(const sample_request received, parse_saved_query(to_text(q)));
    TRY_LET(const series_table remote, sample_half(received, 1));
    std::string packed;
    remote.pack(packed);
    bytes_reader in(packed);
    series_table unpacked(q.needs);
    REQUIRE(unpacked.unpack(in, q.axis.spans()));
    table.add(unpacked);
    return table;
  }

  result<series_table> sample_half(const sample_request& q, std::size_t first) const {
    TRY_LET(sampler made, sampler::make(q, {}, 0));
    sampler_run run(std::move(made));
    series_table table(q.needs);
    for (std::size_t i = first; i < lines_.size(); i += 2) {
      const line& l = lines_[i];
      run.add({.id = l.id, .topic = "t", .text = l.text, .labels = &l.labels}, table);
    }
    return table;
  }

  std::vector<line> lines_;
};

}  // namespace oklog::logql::testing
