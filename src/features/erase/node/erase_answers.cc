#include "features/erase/node/erase_answers.h"

#include "node/notices.h"
#include "node/store/storer.h"
#include "oklog/env/repeat.h"
#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

constexpr duration erasures_look_every = std::chrono::seconds(5);

}  // namespace

erase_answers::erase_answers(env::environment env, const parts& of, metrics_registry& registry)
    : env_(env), keeper_(of.keeper) {
  if (of.store == nullptr) return;
  receipts_ = std::make_unique<erasure_receipts>(env, of.members, of.store->roster(), keeper_,
                                                 of.store->options().bucket.on());
  const erasure_maker::parts making{keeper_,   of.formats, of.queries, of.documents,
                                    of.access, *receipts_, *of.store};
  maker_ = std::make_unique<erasure_maker>(env, making);
  watch_ = std::make_unique<erasure_watch>(env, keeper_, *receipts_, *of.store, registry);
}

void erase_answers::on_cases(case_finder find) {
  if (receipts_) receipts_->on_cases(std::move(find));
}

void erase_answers::on_other_clusters(cluster_finder find) {
  if (receipts_) receipts_->on_other_clusters(std::move(find));
}

void erase_answers::add_routes(http::router& routes) {
  api::add_erasure_exchange_routes(routes, keeper_, env_.loop);
  api::add_erase_remains_route(routes, *this);
  if (maker_) api::add_erase_routes(routes, *this, env_.clock);
}

void erase_answers::add_status(api::node_status& s) const {
  for (const std::string& path : keeper_.damaged_files()) {
    s.attention.push_back(make_notice("erasure_damaged", {{"file", path}}));
  }
  if (!watch_) return;
  for (api::notice& n : watch_->attention()) s.attention.push_back(std::move(n));
}

env::awaitable<void> erase_answers::run() {
  if (!watch_) return keeper_.run();
  return env::both(env_.loop, keeper_.run(),
                   env::every(env_.loop, erasures_look_every, [this] { return look(); }));
}

env::awaitable<void> erase_answers::look() {
  maker_->expire_previews();
  return watch_->look();
}

env::awaitable<result<>> erase_answers::find(erasure_request what, bool dry_run,
                                             http::responder& out) {
  return maker_->find(std::move(what), dry_run, out);
}

env::awaitable<result<api::erase_confirmation>> erase_answers::confirm(const http::request& by,
                                                                       ulid id,
                                                                       bool allow_partial) {
  return maker_->confirm(by, id, allow_partial);
}

env::awaitable<result<api::erase_confirmation>> erase_answers::end(const http::request& by,
                                                                   ulid id) {
  return maker_->end(by, id);
}

env::awaitable<result<std::vector<api::erase_receipt>>> erase_answers::receipts(
    std::optional<ulid> id) {
  std::vector<ulid> ids;
  for (const auto& [known, e] : keeper_.all()) {
    if (!id || known == *id) ids.push_back(known);
  }
  if (id && ids.empty()) co_return fail(errc::not_found, "this node has no erasure with that id");
  std::vector<api::erase_receipt> all = co_await receipts_->gather(std::move(ids));
  if (id) {
    // Cases may have been closed or added since.
    erased_ptr list = keeper_.all().at(*id)->list;
    all.front().facts.found.cases = co_await receipts_->cases_with(std::move(list));
    co_return all;
  }
  for (api::erase_receipt& r : all) {
    r.facts.found.more_days += std::exchange(r.facts.found.days, {}).size();
    std::erase_if(r.nodes, [](const api::place_receipt& p) { return p.gone(); });
  }
  co_return all;
}

api::node_remains erase_answers::remains(const std::vector<ulid>& ids) const {
  return remains_here(keeper_, ids);
}

}  // namespace oklog::node
