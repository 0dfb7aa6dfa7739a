#include "features/erase/node/erase_feature.h"

#include "features/bucket/node/bucket_feature.h"
#include "features/cases/node/cases_feature.h"
#include "features/erase/node/directory_sweeper.h"
#include "features/erase/node/queue_sweeper.h"
#include "features/erase/node/refused_sweeper.h"
#include "features/standing/node/standing_feature.h"
#include "node/ingest/ingester.h"
#include "node/notices.h"
#include "node/store/storer.h"
#include "oklog/env/repeat.h"

namespace oklog::node {
namespace {

constexpr duration erasures_look_every = std::chrono::seconds(5);

}  // namespace

erase_feature::erase_feature(const node_core& core, const bucket_feature& bucket,
                             standing_feature& standing, cases_feature* cases)
    : core_(core),
      discards_(core.env, core.erasures),
      stopped_(core.env, core.erasures, core.store != nullptr ? &core.store->log() : nullptr,
               core.in != nullptr ? &core.in->log() : nullptr) {
  core.erasures.add_place(stopped_);
  if (core.store != nullptr) {
    confirmer_ = std::make_unique<erasure_confirmer>(
        core.common_time.clock, core.members, core.store->roster(), core.formats, core.erasures);
    make_receipts(bucket, cases);
    const erasure_maker::parts making{core.erasures,  core.formats, core.queries,
                                      core.documents, core.auth,    *confirmer_,
                                      *receipts_,     *core.store,  core.env.clock,
                                      core.members,   core.disk};
    maker_ = std::make_unique<erasure_maker>(core.common_time, making);
    watch_ = std::make_unique<erasure_watch>(core.common_time, core.erasures, *receipts_,
                                             *core.store, core.registry);
    const auto searching = [this] { return !core_.queries.slots.idle(); };
    eraser_ = std::make_unique<segment_eraser>(core.env, *core.store, core.erasures, core.disk,
                                               searching, core.registry);
    core.erasures.add_place(*eraser_);
  }
  make_sweepers(standing);
  if (core.in != nullptr) core.in->on_batch([this](const batch& b) { discards_.count(b); });
}

void erase_feature::make_receipts(const bucket_feature& bucket, cases_feature* cases) {
  receipts_ = std::make_unique<erasure_receipts>(core_.common_time, core_.members,
                                                 core_.store->roster(), core_.erasures, *confirmer_,
                                                 core_.lists, core_.settings.st.bucket.on());
  receipts_->on_other_clusters([&bucket] {
    const auto known = bucket.contents();
    return known ? known->strangers() : std::vector<ulid>();
  });
  if (cases == nullptr) return;
  receipts_->on_cases([cases](erased_ptr list) { return cases->touched_by(std::move(list)); });
}

void erase_feature::make_sweepers(standing_feature& standing) {
  const auto add = [this](std::unique_ptr<swept_location> sweeper) {
    core_.erasures.add_place(*sweeper);
    sweepers_.push_back(std::move(sweeper));
  };
  const duration delay = core_.settings.st.erase_delay;
  if (core_.store != nullptr) {
    const auto drop = [&standing](refused_sweeper::questions all) {
      return standing.refused().drop_matching(std::move(all));
    };
    add(std::make_unique<directory_sweeper>(core_.env, core_.erasures, delay, core_.store->log()));
    add(std::make_unique<refused_sweeper>(core_.env, core_.erasures, drop));
  }
  if (core_.in != nullptr) {
    add(std::make_unique<queue_sweeper>(core_.env, core_.erasures, delay, *core_.in));
    add(std::make_unique<directory_sweeper>(core_.env, core_.erasures, delay, core_.in->log()));
  }
}

void erase_feature::start(env::task_group& tasks) {
  for (const auto& sweeper : sweepers_) tasks.spawn(sweeper->run());
  if (eraser_) eraser_->start(tasks);
  if (!core_.knows(cluster::erasure_format)) return;
  tasks.spawn(stopped_.run());
  tasks.spawn(core_.erasures.run());
  tasks.spawn(discards_.run());
  if (!watch_) return;
  tasks.spawn(env::every(core_.env.loop, erasures_look_every, [this] { return look(); }));
}

env::awaitable<void> erase_feature::look() {
  maker_->expire_previews();
  return watch_->look();
}

void erase_feature::add_routes(http::router& routes) {
  if (!core_.knows(cluster::erasure_format)) return;
  api::add_erasure_exchange_routes(routes, core_.erasures, core_.env.loop);
  api::add_erase_remains_route(routes, core_.erasures.node(), [this](const std::vector<ulid>& ids) {
    return remains_here(core_.erasures, core_.lists, ids);
  });
  if (maker_) api::add_erase_routes(routes, *maker_, *receipts_, core_.common_time.clock);
}

void erase_feature::add_status(api::node_status& s) const {
  for (const std::string& path : core_.erasures.damaged_files()) {
    s.attention.push_back(make_notice("erasure_damaged", {{"file", path}}));
  }
  if (!watch_) return;
  for (api::notice& n : watch_->attention()) s.attention.push_back(std::move(n));
}

}  // namespace oklog::node
