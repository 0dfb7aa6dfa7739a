#include "features/loki/routes/loki_question.h"

#include <algorithm>

#include "api/forbidden_topics.h"
#include "api/guest_query.h"
#include "features/loki/logql/stages/lowering.h"
#include "oklog/query/label_rules.h"
#include "oklog/record/topic.h"

namespace oklog::api::loki {
namespace {

bool names_audit_topic(const logql::label_matcher& m) {
  return m.name == "topic" && m.op == logql::match_op::equal && m.value == audit_topic;
}

std::uint64_t ms_of_id(std::int64_t ms) {
  return std::min(static_cast<std::uint64_t>(std::max<std::int64_t>(ms, 0)), ulid::ms_max);
}

result<query> parse_between(parameters asked, const ulid& from, const ulid& to, wall_time now) {
  asked.insert(asked.begin(), {{"from", format(from)}, {"to", format(to)}, {"labels", "1"}});
  asked.push_back(label_rules_mark(first_label_rules));  // LogQL sees labels as they were sent.
  return parse_query(asked, now);
}

}  // namespace

result<engine_query> to_engine_query(const asker& by, const logql::log_query& lines,
                                     std::int64_t first_ms, std::int64_t last_ms,
                                     const parameters& also) {
  const ulid from = ulid::lowest(ms_of_id(first_ms));
  // No record has the sequence number 0, so the range from `from` to `from` is empty.
  const ulid to = last_ms < 0 ? from : std::max(from, ulid::highest(ms_of_id(last_ms)));
  logql::lowered_query lowered = logql::lower(lines, by.tenants);
  lowered.asked.insert(lowered.asked.end(), also.begin(), also.end());
  result<query> q = parse_between(std::move(lowered.asked), from, to, by.now);
  // If the filters exceed the engine's limits, fetch all lines and let the pipeline filter them.
  const bool exact = lowered.exact && q.has_value();
  if (!q) q = parse_between({}, from, to, by.now);
  if (!q) return q.error();
  if (std::ranges::any_of(lines.selector, names_audit_topic) && q->wants_topic(audit_topic)) {
    q->topics = {std::string(audit_topic)};
  }
  q->bare = true;
  std::string warning = forbidden_topics_warning(*by.who, *q);
  restrict_query(*by.who, *q);
  return engine_query{std::move(*q), exact, std::move(warning)};
}

result<engine_query> to_engine_query(const asker& by, const logql::log_query& lines,
                                     const time_range& range, const parameters& also) {
  return to_engine_query(by, lines, unix_ms(range.start), unix_ms(range.end - duration(1)), also);
}

}  // namespace oklog::api::loki
