#include "features/bucket/node/bucket_services.h"

#include "features/bucket/node/bucket_orders.h"
#include "features/bucket/node/bucket_remains.h"
#include "features/bucket/node/bucket_report.h"
#include "features/bucket/node/bucket_verifier.h"
#include "features/bucket/node/cache_cleaner.h"
#include "features/bucket/node/list_keeper.h"
#include "features/bucket/node/turns.h"
#include "features/bucket/node/week_keeper.h"
#include "oklog/env/repeat.h"

namespace oklog::node {
namespace {

constexpr duration bucket_metrics_every = std::chrono::seconds(5);

// The store's disk is the last one.
std::uint64_t store_reserve(const disk_watch& disk) {
  return disk.paths().empty() ? 0 : disk.paths().back().reserve;
}

std::string cache_dir_of(const storer& store) {
  return store.options().log.path + "/bucket-cache";
}

}  // namespace

class bucket_services::impl {
 public:
  impl(env::environment env, storer& store, const membership& members, erasure_keeper& erasures,
       new_formats& formats, const disk_watch& disk, metrics_registry& registry)
      : options_(store.options().bucket),
        formats_(formats),
        client_(env, options_.client),
        cache_(env, cache_dir_of(store), options_.cache_bytes, store_reserve(disk)),
        index_(env, client_, cache_, options_.timing),
        ledger_(env.clock, index_, options_.timing),
        parts_{env,
               options_,
               client_,
               cache_,
               index_,
               store,
               members,
               erasures,
               registry,
               [this] { return may_write(); },
               [this](const std::string& job) { return turn_for(job); },
               [this] { return ledger_.lost_records(); }},
        verifier_(parts_, ledger_, archive_),
        watch_(parts_),
        uploader_(parts_, ledger_, watch_),
        report_(parts_, watch_, uploader_, formats, disk),
        weeks_(parts_, disk, cache_dir_of(store)),
        eraser_(parts_, erased_, lists_, disk, {cache_dir_of(store), store.options().log.path}) {
    erasures.add_place(remains_);
    erasures.add_place(cleaner_);
    store.log().set_bucket(&ledger_, options_.keep);
    formats.want(cluster::bucket_format);
  }
  ~impl() { parts_.store.log().set_bucket(nullptr); }

  const bucket_parts& parts() const { return parts_; }
  api::bucket_admin& admin() { return orders_; }
  bucket_verifier& verifier() { return verifier_; }

  void start(env::task_group& tasks) {
    tasks.spawn(watch_.run());
    tasks.spawn(uploader_.run());
    tasks.spawn(lists_.run());
    tasks.spawn(weeks_.run());
    tasks.spawn(archive_.run());
    tasks.spawn(eraser_.run());
    tasks.spawn(versions_.run());
    tasks.spawn(env::every(parts_.env.loop, bucket_metrics_every, [this] { return tidy(); }));
  }

  void add_status(api::node_status& s) const {
    report_.add_status(s);
    lists_.add_status(s);
    versions_.add_status(s);
    if (auto notice = weeks_.attention()) s.attention.push_back(std::move(*notice));
  }

 private:
  bool may_write() const {
    const ulid cluster = identity_of(parts_.members.self().data).cluster;
    return cluster != ulid{} && cluster == index_.cluster() &&
           parts_.store.roster().self().admitted && formats_.enabled(cluster::bucket_format);
  }

  duration turn_for(const std::string& job) const {
    return options_.timing.turn() * rank_for_job(parts_.members, job);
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
  bucket_parts parts_;
  erasure_archive archive_{parts_};
  bucket_verifier verifier_;
  bucket_watch watch_;
  uploader uploader_;
  bucket_report report_;
  week_keeper weeks_;
  erasure_ledger erased_{parts_};
  list_keeper lists_{parts_, erased_};
  bucket_eraser eraser_;
  cache_cleaner cleaner_{parts_, erased_};
  version_eraser versions_{parts_, erased_, lists_, watch_};
  bucket_remains remains_{parts_, erased_, eraser_, archive_, lists_, versions_};
  bucket_orders orders_{parts_, watch_, lists_, versions_};
};

bucket_services::bucket_services(env::environment env, storer& store, const membership& members,
                                 erasure_keeper& erasures, new_formats& formats,
                                 const disk_watch& disk, metrics_registry& registry)
    : impl_(std::make_unique<impl>(env, store, members, erasures, formats, disk, registry)) {}

bucket_services::~bucket_services() = default;

const bucket_parts& bucket_services::parts() const {
  return impl_->parts();
}

api::bucket_admin& bucket_services::admin() {
  return impl_->admin();
}

api::bucket_verify_service& bucket_services::verifier() {
  return impl_->verifier();
}

void bucket_services::describe(cluster::member_data& self) const {
  set_bucket_choice(self, choice_of(parts().options));
}

void bucket_services::start(env::task_group& tasks) {
  impl_->start(tasks);
}

void bucket_services::add_status(api::node_status& s) const {
  impl_->add_status(s);
}

}  // namespace oklog::node
