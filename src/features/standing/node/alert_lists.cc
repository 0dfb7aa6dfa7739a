#include "features/standing/node/alert_lists.h"

#include "features/standing/alert_rule.h"
#include "oklog/base/error_cause.h"
#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

std::set<std::string> lists_of_jobs(const document::document_set& documents) {
  std::set<std::string> names;
  for (const char* kind : {"alert", "transfer"}) {
    for (const auto& [job, is] : documents.all(kind)) {
      std::string name = standing::list_of_job(is->text);
      if (api::is_hashed_name(name)) names.insert(std::move(name));
    }
  }
  return names;
}

}  // namespace

document_keeper::check with_list_check(document_keeper::check check, const list_shelf* lists,
                                       const new_formats& formats, cluster::formats needed) {
  return [check = std::move(check), lists, &formats, needed](std::string_view text) -> result<> {
    TRY(check(text));
    const std::string name = standing::list_of_job(text);
    if (name.empty()) return {};
    if (lists == nullptr)
      return invalid_key("list", "this node does not support searching with lists");
    const std::vector<ulid> older = formats.outdated(needed);
    if (!older.empty() && !document::is_paused(text)) {
      return fail(errc::invalid,
                  "node " + formats.name_of(older.front()) +
                      " runs an older version that would ignore the list. Upgrade all nodes first");
    }
    return lists->check_for_alert(name);
  };
}

env::awaitable<void> keep_alert_lists(env::scheduler& loop, document_keeper& documents,
                                      list_shelf& lists) {
  lists.set_alert_lists(lists_of_jobs(documents.document_set()));
  env::task_group upkeep(loop);
  upkeep.spawn(lists.run());
  while (true) {
    co_await documents.changed().wait();
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    lists.set_alert_lists(lists_of_jobs(documents.document_set()));
  }
  upkeep.stop();
  co_await upkeep.join();
}

}  // namespace oklog::node
