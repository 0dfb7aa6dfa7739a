#include "features/bucket/node/uploader.h"

#include "features/bucket/search/footer.h"
#include "oklog/base/invariant.h"
#include "oklog/env/repeat.h"

namespace oklog::node {
namespace {

constexpr duration upload_look_every_max = std::chrono::seconds(30);

partition_segments segments_of(const store_log& log, const partition& where) {
  partition_segments of{log.sound_members(where), log.damaged()};
  std::erase_if(of.damaged, [&](const segment_ptr& s) { return s->footer.partition != where; });
  return of;
}

}  // namespace

uploader::uploader(const bucket_context& context, copy_ledger& ledger, bucket_watch& watch)
    : context_(context),
      ledger_(ledger),
      watch_(watch),
      plan_(context, ledger),
      uploads_(context.registry.make_counter(
          "oklog_bucket_uploads_total",
          "Partitions that this store has uploaded and verified by reading back the footer.")),
      failures_(context.registry.make_counter(
          "oklog_bucket_upload_failures_total",
          "Failed attempts to upload a partition or to read the footer of the uploaded object.")) {}

duration uploader::look_every() const {
  return std::min(upload_look_every_max, context_.options.timing.listing_every() / 2);
}

env::awaitable<void> uploader::run() {
  return env::repeat(context_.env.loop, [this] { return step(); });
}

env::awaitable<duration> uploader::step() {
  const upload_work work = plan_.next_work();
  backlog_ = work.backlog;
  if (failing_ && !plan_.is_failing(failing_->where)) failing_.reset();
  if (!context_.index.fresh()) co_return look_every();
  const bool all_read = co_await read_footers(work, context_.env.clock.boot() + look_every());
  const bool all_sent = co_await upload_all(work, context_.env.clock.boot() + look_every());
  while (!changed_days_.empty()) {
    const std::uint64_t day = *changed_days_.begin();
    const auto listed = co_await context_.index.refresh_day(day);
    if (!listed) co_return look_every();  // The next step tries again.
    changed_days_.erase(day);
  }
  const bool idle = all_read && all_sent;
  co_return idle ? look_every() : duration::zero();
}

env::awaitable<bool> uploader::read_footers(const upload_work& work, boot_time until) {
  for (const bucket::object_name& name : work.footers) {
    if (context_.env.clock.boot() >= until) co_return false;
    const bucket::contents_ptr known = context_.index.current();
    const bucket::object_ptr object = known ? known->object(name) : nullptr;
    if (!object) continue;
    const auto there = co_await is_there(name, object->bytes);
    if (!there) {
      note_outcome(name.where, there.error());
      if (there.error().code != errc::invalid) break;
    } else if (*there) {
      note_outcome(name.where, {});
    } else {
      REACHED("a store found that a listed object was missing or had a bad footer");
      context_.env.log.warn(
          "an object is missing or has an invalid footer, so it will be uploaded again",
          {{"key", object->key()}});
      ledger_.note_fault(name, object_fault::gone);
    }
  }
  co_return true;
}

env::awaitable<bool> uploader::upload_all(const upload_work& work, boot_time until) {
  for (const catalogue_partition& p : work.uploads) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped || !context_.may_write() || !watch_.writable()) break;
    if (context_.env.clock.boot() >= until) co_return false;
    const auto now_held = context_.store.log().describe(p.where);
    REACHED_IF(!now_held || !now_held->same_as(p), "a partition changed just before its upload");
    if (!now_held || !now_held->same_as(p) || now_held->damaged != p.damaged) continue;
    const auto done = co_await upload(p);
    note_outcome(p.where, done);
    if (!done) continue;
    changed_days_.insert(bucket::day_of(p.where.window));
    INVARIANT(backlog_.partitions > 0 && backlog_.bytes >= p.bytes,
              "an uploaded partition was part of the backlog");
    --backlog_.partitions;
    backlog_.bytes -= p.bytes;
  }
  co_return true;
}

env::awaitable<result<>> uploader::upload(const catalogue_partition& p) {
  partition_segments segments = segments_of(context_.store.log(), p.where);
  segments.erased = context_.erasures.in_force()->listed;  // See rule E6.
  segments.templates = context_.store.log().writes_templates();
  // Check whether another store has uploaded the object, because the listing may be a day old.
  const bucket::object_name expected = ledger_.name_of(p);
  CO_TRY_LET(const bool done_before, co_await is_there(expected, p.bytes));
  REACHED_IF(done_before, "another store had already uploaded a partition");
  if (done_before) co_return result<>{};
  const env::environment& env = context_.env;
  const std::string& dir = context_.store.options().log.path;
  const ulid unique{env.random.next() >> 3, env.random.next()};
  const auto make = [&] { return make_partition_file(env.fs, dir, unique, segments); };
  CO_TRY_LET(partition_file file, co_await env::offload(env.loop, make, env::lane::upkeep));
  if (!file.file) co_return result<>{};
  if (const auto whole = undamaged_object(p.where, file)) {
    ledger_.note_merged(p, *whole, 0);
    co_return result<>{};
  }
  const bucket::object_name name = bucket::name_object(p.where, file.digest, file.labels);
  if (name != copy_ledger::plain_name(p) || file.lost_records > 0) {
    ledger_.note_merged(p, name, file.lost_records);
  }
  if (name != expected) {
    CO_TRY_LET(const bool there, co_await is_there(name, file.bytes));
    if (there) co_return result<>{};
  }
  co_return co_await send(name, std::move(file));
}

// Looks for an intact object that was uploaded before the local partition was damaged.
std::optional<bucket::object_name> uploader::undamaged_object(const partition& where,
                                                              const partition_file& file) const {
  const bucket::contents_ptr known = context_.index.current();
  if (file.lost_records == 0 || !known) return std::nullopt;
  for (const bucket::object_ptr& o : known->objects_of(where)) {
    const bool sound = o->listed && ledger_.fault_of(o->name) == object_fault::none;
    const bool has_all = o->digest == file.with_lost && o->labels.count >= file.labels.count;
    if (sound && has_all && o->lost_records == 0) return o->name;
  }
  return std::nullopt;
}

env::awaitable<result<>> uploader::send(bucket::object_name name, partition_file file) {
  INVARIANT(name == bucket::name_object(name.where, file.digest, file.labels),
            "B1: an object's name is computed from its lines");
  const ulid cluster = context_.index.cluster();
  const std::string key = key_of(cluster, name);
  const auto written = co_await context_.client.put(key, *file.file, file.bytes);
  if (!written) {
    const errc why = written.error().code;
    if (why == errc::unavailable || why == errc::invalid) watch_.doubt();
    co_return written;
  }
  co_await context_.cache.forget(key);
  const auto back =
      co_await bucket::read_footer(context_.env, context_.client, cluster, name, file.bytes);
  if (!back) {
    REACHED("an uploaded object could not be read back");
    ledger_.note_fault(name, object_fault::gone);
    co_return with_context("verifying the footer of the uploaded object", back.error());
  }
  ledger_.note_upload(name);
  plan_.note_upload(name.where);
  uploads_.add();
  if (file.lost_records == 0) {
    context_.env.log.info("uploaded", {{"key", key}, {"bytes", file.bytes}});
  } else {
    context_.env.log.error("uploaded only the readable part of a damaged partition",
                           {{"key", key}, {"lost_records", file.lost_records}});
  }
  co_return result<>{};
}

env::awaitable<result<bool>> uploader::is_there(bucket::object_name name, std::uint64_t bytes) {
  if (ledger_.fault_of(name) == object_fault::damaged) co_return false;
  const auto footer = co_await bucket::read_footer(context_.env, context_.client,
                                                   context_.index.cluster(), name, bytes);
  if (footer) {
    ledger_.note_footer(name);
    co_return true;
  }
  const errc why = footer.error().code;
  if (why == errc::not_found || why == errc::corruption) co_return false;
  if (why == errc::unavailable) watch_.doubt();
  co_return footer.error();
}

void uploader::note_outcome(const partition& where, const result<>& outcome) {
  if (outcome) {
    plan_.note_success(where);
    return;
  }
  if (outcome.error().code == errc::cancelled) return;
  failures_.add();
  if (!plan_.is_failing(where)) {
    context_.env.log.error("cannot upload a partition or verify the uploaded object; retrying",
                           {{"partition", format(where)}, {"err", outcome.error().what}});
  }
  plan_.note_failure(where);
  failing_ = failure{where, outcome.error().what};
}

}  // namespace oklog::node
