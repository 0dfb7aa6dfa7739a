#include "features/bucket/node/bucket_report.h"

#include "features/bucket/node/turns.h"
#include "node/notices.h"
#include "oklog/base/error_cause.h"

namespace oklog::node {
namespace {

constexpr duration bucket_clock_alarm = std::chrono::minutes(10);

void raise_counter(counter& c, std::uint64_t total) {
  c.add(static_cast<double>(total) - c.value());
}

}  // namespace

bucket_report::bucket_report(const bucket_context& context, const bucket_watch& watch,
                             const uploader& uploads, const new_formats& formats,
                             const disk_watch& disk)
    : context_(context),
      watch_(watch),
      uploads_(uploads),
      formats_(formats),
      disk_(disk),
      started_(context.env.clock.boot()) {
  metrics_registry& r = context.registry;
  requests_ =
      r.make_counter("oklog_bucket_requests_total", "Requests to the bucket, including retries.");
  failures_ =
      r.make_counter("oklog_bucket_request_failures_total", "Requests to the bucket that failed.");
  read_bytes_ = r.make_counter("oklog_bucket_read_bytes_total", "Bytes read from the bucket.");
  written_bytes_ = r.make_counter("oklog_bucket_written_bytes_total", "Bytes sent to the bucket.");
  cache_failures_ = r.make_counter("oklog_bucket_cache_failures_total",
                                   "Failed reads and writes of the bucket's cache on disk.");
  usable_ = r.make_gauge("oklog_bucket_usable",
                         "Whether this store can list, read and write the bucket (1) or not (0).");
  listing_age_ = r.make_gauge("oklog_bucket_listing_age_seconds",
                              "Seconds since this store last listed the bucket, or since it "
                              "started if it has not listed the bucket yet.");
  objects_ = r.make_gauge("oklog_bucket_objects",
                          "Number of objects in the bucket that contain log lines.");
  bytes_ =
      r.make_gauge("oklog_bucket_bytes", "Total size of this cluster's objects in the bucket.");
  waiting_ = r.make_gauge("oklog_bucket_waiting_partitions",
                          "Partitions on this store that are waiting to be uploaded.");
  waiting_bytes_ =
      r.make_gauge("oklog_bucket_waiting_bytes",
                   "Total size of the partitions on this store that are waiting to be uploaded.");
  cache_bytes_ = r.make_gauge("oklog_bucket_cache_bytes", "Size of the bucket's cache on disk.");
}

void bucket_report::update_metrics() {
  const bucket::traffic& total = context_.client.total();
  raise_counter(requests_, total.requests);
  raise_counter(failures_, total.failures);
  raise_counter(read_bytes_, total.bytes_read);
  raise_counter(written_bytes_, total.bytes_written);
  raise_counter(cache_failures_, context_.cache.failures());
  const api::bucket_status now = figures();
  usable_.set(now.problem.empty() && !context_.client.unreadable() ? 1 : 0);
  const duration age = now.listed_ago.value_or(context_.env.clock.boot() - started_);
  listing_age_.set(std::chrono::duration<double>(age).count());
  objects_.set(static_cast<double>(now.objects));
  bytes_.set(static_cast<double>(now.bytes));
  waiting_.set(static_cast<double>(now.waiting_partitions));
  waiting_bytes_.set(static_cast<double>(now.waiting_bytes));
  cache_bytes_.set(static_cast<double>(context_.cache.bytes()));
}

api::bucket_status bucket_report::figures() const {
  api::bucket_status s;
  s.where = url();
  const auto& problem = watch_.listing_error() ? watch_.listing_error() : watch_.writing_error();
  if (problem) s.problem = problem->what;
  const upload_backlog& backlog = uploads_.backlog();
  s.waiting_partitions = backlog.partitions;
  s.waiting_bytes = backlog.bytes;
  if (backlog.partitions > 0) s.waiting_since = bucket::start_of_window(backlog.oldest_window);
  const bucket::contents_ptr known = context_.index.current();
  if (!known || !watch_.listed_at()) return s;
  s.listed_ago = context_.env.clock.boot() - *watch_.listed_at();
  const bucket::content_totals totals = known->totals();
  s.objects = totals.objects;
  s.bytes = totals.bytes;
  if (totals.oldest_window) s.oldest = bucket::start_of_window(*totals.oldest_window);
  if (totals.newest_window) s.newest = bucket::start_of_window(*totals.newest_window);
  s.dollars_a_month = static_cast<double>(totals.bytes) / 1e9 * bucket::price_of_gb_month;
  return s;
}

// Servers respond with 403 to both wrong credentials and missing permissions, so this function
// tells the causes apart by checking which operations still work.
std::optional<api::notice> bucket_report::access_problem() const {
  const std::optional<error>& listing = watch_.listing_error();
  const std::optional<error>& failure = listing ? listing : watch_.writing_error();
  if (!failure) return std::nullopt;
  api::notice::value_map values{{"url", url()}, {"reason", failure->what}};
  // The bucket was never contacted, so advice about its address or permissions would mislead.
  if (has_cause(*failure, causes::no_access_keys))
    return make_notice("bucket_refuses", std::move(values));
  if (failure->code != errc::invalid) return make_notice("bucket_away", std::move(values));
  if (!listing) return make_notice("bucket_read_only", std::move(values));
  const bool denied = has_cause(*failure, causes::bucket_forbidden);
  if (denied && watch_.writable()) return make_notice("bucket_not_listable", std::move(values));
  return make_notice("bucket_refuses", std::move(values));
}

void bucket_report::add_status(api::node_status& s) const {
  s.bucket = figures();
  if (auto problem = access_problem()) {
    s.attention.push_back(std::move(*problem));
    const std::string& path = context_.store.options().log.path;
    if (const auto room = disk_.full_in(path)) {
      s.attention.push_back(
          make_notice("bucket_room_left", {{"path", path}, {"time", in_words(*room)}}));
    }
  }
  const wall_time now = context_.env.clock.now();
  const duration apart = std::chrono::abs(context_.client.clock().value_or(now) - now);
  if (apart > bucket_clock_alarm) {
    s.attention.push_back(make_notice("bucket_clock_differs", {{"time", in_words(apart)}}));
  }
  add_objects(s);
  add_waiting(s);
  add_uploads(s);
  add_other_stores(s);
}

void bucket_report::add_objects(api::node_status& s) const {
  const bucket::contents_ptr known = context_.index.current();
  std::optional<bucket::failed_read> failed = context_.client.unreadable();
  if (!failed) failed = context_.client.recent_damage();
  if (failed && !watch_.listing_error() && !(known && known->is_archived(failed->key))) {
    s.attention.push_back(
        make_notice("bucket_reads_failing",
                    {{"url", url()}, {"key", failed->key}, {"reason", failed->why.what}}));
  }
  if (const std::uint64_t archived = known ? known->totals().archived : 0; archived > 0) {
    s.attention.push_back(
        make_notice("bucket_objects_archived", {{"n", std::to_string(archived)}}));
  }
  if (context_.client.keeps_versions()) {
    s.notes.push_back(make_notice("bucket_keeps_versions", {{"url", url()}}));
  }
}

void bucket_report::add_waiting(api::node_status& s) const {
  if (context_.may_write() || context_.members.hold().on) return;
  std::string nodes;
  for (const ulid& id : formats_.outdated(cluster::bucket_format)) {
    nodes += nodes.empty() ? "" : ", ";
    nodes += formats_.name_of(id);
  }
  if (nodes.empty()) {
    s.notes.push_back(make_notice("bucket_waits_for_cluster"));
  } else {
    s.attention.push_back(make_notice("bucket_waits_for_upgrade", {{"nodes", nodes}}));
  }
}

void bucket_report::add_uploads(api::node_status& s) const {
  const auto& failing = uploads_.failing();
  if (failing && s.bucket->problem.empty()) {
    s.attention.push_back(
        make_notice("bucket_upload_failing",
                    {{"partition", format(failing->where)}, {"reason", failing->why}}));
  }
  const upload_backlog& backlog = uploads_.backlog();
  if (backlog.partitions == 0) return;
  const std::string oldest = format_rfc3339(bucket::start_of_window(backlog.oldest_window));
  if (backlog.overdue > 0) {
    s.attention.push_back(make_notice(
        "bucket_uploads_behind", {{"n", std::to_string(backlog.overdue)}, {"oldest", oldest}}));
  }
  const std::uint64_t mb = (backlog.bytes + 999'999) / 1'000'000;
  s.notes.push_back(make_notice(
      "bucket_uploading",
      {{"n", std::to_string(backlog.partitions)}, {"mb", std::to_string(mb)}, {"oldest", oldest}}));
}

void bucket_report::add_other_stores(api::node_status& s) const {
  const cluster::bucket_choice ours = choice_of(context_.options);
  for (const cluster::member& m : context_.members.others()) {
    const bool counts = in_service(m) && has_store(m.data.role);
    if (!counts || !keeps_up(m, cluster::bucket_format)) continue;
    const auto theirs = bucket_choice_of(m.data);
    api::notice::value_map values{
        {"id", format(m.id)}, {"api", format(m.data.api())}, {"url", url()}};
    if (!theirs) {
      s.attention.push_back(make_notice("bucket_missing_on_store", std::move(values)));
    } else if (theirs->place != ours.place) {
      s.attention.push_back(make_notice("bucket_differs_on_store", std::move(values)));
    } else if (theirs->times != ours.times) {
      s.attention.push_back(make_notice("bucket_times_differ", std::move(values)));
    }
  }
}

}  // namespace oklog::node
