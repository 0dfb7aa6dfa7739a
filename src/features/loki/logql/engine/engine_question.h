// Adapts a `sample_request` so that the query engine can run it on this node and on other nodes.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "features/loki/logql/metrics/sample_request.h"
#include "features/loki/logql/template/line_template.h"
#include "oklog/base/result.h"
#include "oklog/query/series_question.h"

namespace oklog::logql {

// The request's parameters other than the query itself.
struct request_context {
  std::vector<std::string> tenants = {};  // See pipeline_options. No '|' or newlines are allowed.
  std::int64_t now_ns = 0;
  bool may_cut = false;
  format_choice formats = {};
};

using series_question_ptr = std::shared_ptr<const series_question>;

// Fails with errc::invalid and the message from sampler::make().
result<series_question_ptr> make_series_question(const sample_request& q, request_context context,
                                                 const zone_finder& zones = {});
// Parses series_question::text(), or fails with errc::invalid. Returns null if the requesting node
// must compute the samples, because its rules differ or a template needs its time zones.
result<series_question_ptr> parse_series_question(std::string_view text,
                                                  const format_choice& formats = {});

}  // namespace oklog::logql
