#include "oklog/api/peer_compatibility.h"

#include <algorithm>

#include "oklog/query/fields.h"
#include "oklog/query/other_reading.h"
#include "oklog/query/series_question.h"
#include "oklog/query/shape.h"

namespace oklog::api {
namespace {

bool counts_by_other_rules(const part_ask& asked, const answer_summary& said, bool knows_table) {
  const bool same_fields = said.field_rules == field_rules;
  if (asked.by) {
    const std::size_t measured = asked.by->measured().size() + asked.by->condition_count();
    if (!same_fields || said.measured != measured) return true;
    const auto is_misread = [&said](const field_name& name) {
      return name.depends_on_label_rules() && name.label_rules() > first_label_rules &&
             name.label_rules() != said.label_rules;
    };
    if (std::ranges::any_of(asked.by->asked(), is_misread)) return true;
    if (asked.by->asks_patterns() && said.shape_rules != shape_rules) return true;
  }
  return asked.table && !knows_table && !(same_fields && said.series_rules == series_rules);
}

}  // namespace

result<peer_compatibility> negotiate(const part_ask& asked, const answer_summary& said,
                                     bool knows_table, std::string_view erased) {
  const bool other_erasures = said.erased != erased;
  const bool other_reading = reads_differently(said, asked.q);
  peer_compatibility terms;
  terms.lacks_added = asked.q.bare && said.bare == 0;
  terms.outdated = !understands(said, asked.q) || counts_by_other_rules(asked, said, knows_table);
  terms.must_filter = terms.outdated || other_erasures || other_reading;
  // Filtering needs the text of the records, and erased records must not use up the limit.
  const bool lifts_limit = other_erasures && asked.q.limit != no_limit;
  if (!terms.must_filter || !(asked.hashes || lifts_limit || other_reading)) return terms;
  part_ask& retry = terms.retry.emplace(asked);
  if (other_reading) {
    TRY_LET(retry.q, for_any_reading(asked.q));
  }
  retry.hashes = false;
  if (lifts_limit) retry.q.limit = no_limit;
  return terms;
}

}  // namespace oklog::api
