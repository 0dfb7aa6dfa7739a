#include "features/keep/node/keep_feature.h"

#include "features/keep/node/session_briefing.h"
#include "node/query/query_services.h"

namespace oklog::node {

keep_feature::keep_feature(const node_core& core, const bucket_feature& bucket,
                           api::standing_service& jobs)
    : core_(core),
      bucket_(bucket),
      growth_(core.env, core.disk, core.in, core.store, core.settings.in.log) {
  if (core.store != nullptr) {
    rules_ = std::make_unique<retention_rule_manager>(core.env, core.members, core.formats,
                                                      core.documents, *core.store);
  }
  if (!core.knows(cluster::classes_format)) return;
  const auto hosts_with = [this](std::string topic) {
    return core_.queries.local.holdings().hosts_with(std::move(topic));
  };
  retention_handlers::parts parts{core.members, core.documents, jobs,       bucket,
                                  hosts_with,   rules_.get(),   core.store, &core.disk};
  answers_ = std::make_unique<retention_handlers>(core.common_time, std::move(parts));
}

env::awaitable<result<>> keep_feature::open() {
  if (rules_) co_await rules_->open();
  co_return result<>{};
}

void keep_feature::start(env::task_group& tasks) {
  if (rules_) {
    rules_->refresh();
    tasks.spawn(rules_->run());
  }
  if (core_.in != nullptr) {
    tasks.spawn(brief_sessions(core_.env, core_.members, core_.documents, core_.store,
                               core_.in->updates()));
  }
  tasks.spawn(growth_.run());
}

void keep_feature::add_routes(http::router& routes) {
  if (answers_) api::add_keep_routes(routes, *answers_);
}

void keep_feature::add_status(api::node_status& s) const {
  if (rules_) rules_->add_status(s, bucket_.contents());
  growth_.add_status(s);
}

}  // namespace oklog::node
