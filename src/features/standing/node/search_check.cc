#include "features/standing/node/search_check.h"

#include "oklog/api/saved_question.h"
#include "oklog/base/json.h"
#include "oklog/document/refusals.h"

namespace oklog::node {

document_keeper::check with_search_check(document_keeper::check check, const new_formats& formats) {
  return [check = std::move(check), &formats](std::string_view text) -> result<> {
    TRY(check(text));
    TRY_LET(const query q, api::parse_saved_query(text_in(parse_json(text), "question")));
    const bool needs_upgrade = q.has_search || q.where.asks_patterns() || q.where.asks_derived();
    if (!needs_upgrade || document::is_paused(text)) return {};
    const std::vector<ulid> older = formats.outdated(cluster::search_format);
    if (older.empty()) return {};
    return document::search_needs_upgrade.with({{"node", format(older.front())}});
  };
}

env::awaitable<result<>> check_log_format(std::string text, format_set known,
                                          const new_formats& formats) {
  CO_TRY_LET(query q, api::parse_saved_query(text_in(parse_json(text), "question")));
  if (q.format_name.empty() || document::is_paused(text)) co_return result<>{};
  CO_TRY(bind_formats(q, known));
  const std::vector<ulid> older = formats.outdated(cluster::log_formats_format);
  if (older.empty()) co_return result<>{};
  co_return fail(errc::invalid, "node " + formats.name_of(older.front()) +
                                    " runs an older version that would ignore -format. Upgrade "
                                    "all nodes first");
}

}  // namespace oklog::node
