#include "features/bucket/node/bucket_feature.h"

#include "features/bucket/node/bucket_commands.h"
#include "features/bucket/node/bucket_holder.h"
#include "features/bucket/node/bucket_remains.h"
#include "features/bucket/node/bucket_report.h"
#include "features/bucket/node/bucket_verifier.h"
#include "features/bucket/node/cache_cleaner.h"
#include "features/bucket/node/manifest_keeper.h"
#include "features/bucket/node/turns.h"
#include "features/bucket/node/weekly_indexer.h"
#include "node/cluster/new_formats.h"
#include "node/query/query_services.h"
#include "oklog/env/repeat.h"

namespace oklog::node {
namespace {

constexpr duration bucket_metrics_every = std::chrono::seconds(5);

// The store's disk is the last entry in `disk.paths()`.
std::uint64_t store_reserve(const disk_watch& disk) {
  return disk.paths().empty() ? 0 : disk.paths().back().reserve;
}

std::string cache_dir_of(const storer& store) {
  return store.options().log.path + "/bucket-cache";
}

}  // namespace

class bucket_feature::impl {
 public:
  explicit impl(const node_core& core)
      : options_(core.store->options().bucket),
        formats_(core.formats),
        client_(core.env, options_.client),
        cache_(core.env, cache_dir_of(*core.store), options_.cache_bytes, store_reserve(core.disk)),
        index_(core.env, client_, cache_, options_.timing),
        ledger_(core.env.clock, index_, options_.timing),
        context_{core.env,
                 options_,
                 client_,
                 cache_,
                 index_,
                 *core.store,
                 core.members,
                 core.erasures,
                 core.registry,
                 [this] { return may_write(); },
                 [this](const std::string& job) { return turn_for(job); },
                 [this] { return ledger_.lost_records(); }},
        former_ids_(context_, core.documents),
        verifier_(context_, ledger_, archive_),
        watch_(context_),
        uploader_(context_, ledger_, watch_),
        report_(context_, watch_, uploader_, core.formats, core.disk),
        weeks_(context_, core.disk, cache_dir_of(*core.store)),
        eraser_(context_, erased_, manifests_, core.disk,
                {cache_dir_of(*core.store), core.store->options().log.path}) {
    core.erasures.add_place(remains_);
    core.erasures.add_place(cleaner_);
    core.store->log().set_bucket(&ledger_, options_.keep);
    core.formats.want(cluster::bucket_format);
  }
  ~impl() { context_.store.log().set_bucket(nullptr); }

  const bucket_context& context() const { return context_; }
  const former_ids& former() const { return former_ids_; }
  api::bucket_admin& admin() { return orders_; }
  bucket_verifier& verifier() { return verifier_; }

  void start(env::task_group& tasks) {
    tasks.spawn(watch_.run());
    tasks.spawn(former_ids_.run());
    tasks.spawn(uploader_.run());
    tasks.spawn(manifests_.run());
    tasks.spawn(weeks_.run());
    tasks.spawn(archive_.run());
    tasks.spawn(eraser_.run());
    tasks.spawn(versions_.run());
    tasks.spawn(env::every(context_.env.loop, bucket_metrics_every, [this] { return tidy(); }));
  }

  void add_status(api::node_status& s) const {
    report_.add_status(s);
    manifests_.add_status(s);
    versions_.add_status(s);
    if (auto notice = weeks_.attention()) s.attention.push_back(std::move(*notice));
  }

 private:
  bool may_write() const {
    const ulid cluster = identity_of(context_.members.self().data).cluster;
    return !context_.members.hold().on && cluster != ulid{} && cluster == index_.cluster() &&
           context_.store.roster().self().admitted && formats_.enabled(cluster::bucket_format);
  }

  duration turn_for(const std::string& job) const {
    return options_.timing.turn() * rank_for_job(context_.members, job);
  }

  env::awaitable<void> tidy() {
    co_await cache_.give_way();
    co_await cleaner_.clean();
    report_.update_metrics();
  }

  const bucket::options& options_;
  const new_formats& formats_;
  bucket::client client_;
  bucket::cache cache_;
  bucket::index index_;
  copy_ledger ledger_;
  bucket_context context_;
  former_ids former_ids_;
  erasure_archive archive_{context_};
  bucket_verifier verifier_;
  bucket_watch watch_;
  uploader uploader_;
  bucket_report report_;
  weekly_indexer weeks_;
  erasure_ledger erased_{context_};
  manifest_keeper manifests_{context_, erased_, former_ids_};
  bucket_eraser eraser_;
  cache_cleaner cleaner_{context_, erased_};
  version_eraser versions_{context_, erased_, manifests_};
  bucket_remains remains_{context_, erased_, eraser_, archive_, manifests_, versions_};
  bucket_commands orders_{context_, watch_, manifests_, versions_, former_ids_};
};

bucket_feature::bucket_feature(const node_core& core) : core_(core) {
  core.documents.add_private_kind(bucket::id_record_kind);
  if (core.store == nullptr || !core.settings.st.bucket.on()) return;
  impl_ = std::make_unique<impl>(core);
  core.queries.local.use_bucket(std::make_shared<bucket_holder>(impl_->context(), impl_->former()));
}

bucket_feature::~bucket_feature() {
  core_.queries.local.use_bucket(nullptr);
}

// Saves the ID before the node can join another cluster. This happens even without -bucket, because
// the flag may have been left out by mistake. The documents log a failure, which is retried later.
env::awaitable<result<>> bucket_feature::open() {
  (void)co_await record_cluster_id(core_.documents, core_.members.lone_id());
  co_return result<>();
}

void bucket_feature::describe(cluster::member_data& self) const {
  if (impl_) set_bucket_choice(self, choice_of(impl_->context().options));
}

void bucket_feature::start(env::task_group& tasks) {
  if (impl_) impl_->start(tasks);
}

void bucket_feature::add_routes(http::router& routes) {
  if (core_.store == nullptr) return;
  api::add_bucket_verify_route(routes, impl_ ? &impl_->verifier() : nullptr);
  api::add_bucket_routes(routes, impl_ ? &impl_->admin() : nullptr);
}

void bucket_feature::add_status(api::node_status& s) const {
  if (impl_) impl_->add_status(s);
}

const bucket_context* bucket_feature::context() const {
  return impl_ ? &impl_->context() : nullptr;
}

bucket::contents_ptr bucket_feature::contents() const {
  return impl_ ? impl_->context().index.current() : nullptr;
}

}  // namespace oklog::node
