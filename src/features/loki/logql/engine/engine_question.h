// A sample_question as the engine asks it of lines, on this node and on others.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "features/loki/logql/metrics/sample_question.h"
#include "features/loki/logql/template/line_template.h"
#include "oklog/base/result.h"
#include "oklog/query/series_question.h"

namespace oklog::logql {

// What the request says beside the query.
struct question_context {
  std::vector<std::string> tenants = {};  // as in pipeline_options; without '|' or line feeds
  std::int64_t now_ns = 0;
  bool may_cut = false;
};

using series_question_ptr = std::shared_ptr<const series_question>;

// Error: invalid, as sampler::make() words it.
result<series_question_ptr> make_series_question(const sample_question& q, question_context context,
                                                 const zone_finder& zones = {});
// Reads series_question::text(). Null if only the node that asks can find its samples: it has other
// rules, or a template needs its time zones. Error: invalid.
result<series_question_ptr> parse_series_question(std::string_view text);

}  // namespace oklog::logql
