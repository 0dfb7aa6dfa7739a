#include "node/query/saved_formats.h"

#include "oklog/base/text.h"
#include "oklog/query/formats/definitions.h"

namespace oklog::node {
namespace {

env::awaitable<result<bool>> has_lines_with_formats(const match_sources& sources, const query& q) {
  const parameters labelled{{"search", "label." + join_with(format_labels, "=* OR label.") + "=*"},
                            {"limit", "1"}};
  CO_TRY_LET(query probe, parse_query(labelled, wall_time(std::chrono::hours(1))));
  probe.from = q.from;
  probe.to = q.to;
  probe.ahead_ms = q.ahead_ms;
  probe.topics = q.topics;
  probe.disks_only = true;
  const auto matches = sources.read(probe, match_form(), query_memory_least);
  bool found = false;
  const match_source::taker take = [&] {
    matches->take_records([&found](const record_view&) { return found = true; });
    return std::string();
  };
  CO_TRY(co_await read_matches(*matches, take, env::lane::search, nullptr));
  co_return found;
}

}  // namespace

env::awaitable<result<std::vector<std::string>>> definitions_to_save(const query_services& queries,
                                                                     const new_formats& nodes,
                                                                     query q,
                                                                     std::string grouping_field) {
  CO_TRY(bind_formats(q, queries.local.formats()));
  std::vector<std::string> definitions = definitions_used_by(q, grouping_field);
  const std::vector<ulid> older = nodes.outdated(cluster::log_formats_format);
  if (definitions.empty() || older.empty()) co_return definitions;
  if (q.format_name.empty()) {
    CO_TRY_LET(const bool affected, co_await has_lines_with_formats(queries.matches, q));
    if (!affected) co_return std::vector<std::string>();
  }
  co_return fail(errc::invalid, "this search depends on log formats, which node " +
                                    nodes.name_of(older.front()) +
                                    " does not support because it runs an older version. Upgrade "
                                    "all nodes first, or add -format none");
}

}  // namespace oklog::node
