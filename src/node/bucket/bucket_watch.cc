#include "node/bucket/bucket_watch.h"

#include "oklog/env/repeat.h"

namespace oklog::node {
namespace {

constexpr duration bucket_watch_every = std::chrono::seconds(1);
constexpr const char* probes_folder = "probes/";

backoff retry_within(duration longest) {
  return {longest / 32, longest};
}

}  // namespace

bucket_watch::bucket_watch(const bucket_parts& parts)
    : parts_(parts),
      listing_{retry_within(parts.options.timing.listing_every() / 2)},
      writing_{retry_within(parts.options.timing.listing_every())} {}

env::awaitable<void> bucket_watch::run() {
  const duration pause = std::min(bucket_watch_every, parts_.options.timing.listing_every() / 4);
  return env::every(parts_.env.loop, pause, [this] { return look(); });
}

void bucket_watch::doubt() {
  writable_ = false;
  listing_.next = writing_.next = {};
}

env::awaitable<void> bucket_watch::look() {
  const ulid cluster = identity_of(parts_.members.self().data).cluster;
  if (cluster != parts_.index.cluster()) {
    parts_.index.set_cluster(cluster);
    listed_at_.reset();
    doubt();
  }
  if (parts_.env.clock.boot() >= listing_.next) co_await list();
  const bool unchecked = !writable_ && parts_.env.clock.boot() >= writing_.next;
  if (unchecked && parts_.may_write()) co_await try_writing();
}

env::awaitable<void> bucket_watch::list() {
  const boot_time began = parts_.env.clock.boot();
  result<> outcome;
  if (parts_.index.cluster() == ulid{}) {
    // There is nothing to list yet, but wrong flags should be reported at once.
    bucket::list_request nothing{probes_folder};
    const auto listed = co_await parts_.client.list(std::move(nothing));
    if (!listed) outcome = listed.error();
  } else {
    outcome = co_await parts_.index.refresh();
    if (outcome) listed_at_ = began;
  }
  // The key may have lost all its rights, or only that to list.
  const bool refused = !outcome && outcome.error().code == errc::invalid;
  if (refused && (!listing_.failure || listing_.failure->what != outcome.error().what)) doubt();
  listing_.next = began + parts_.options.timing.listing_every();
  note(listing_, outcome, "list the bucket");
}

env::awaitable<void> bucket_watch::try_writing() {
  const std::string key =
      bucket::folder_of(parts_.index.cluster()) + probes_folder + parts_.store.log().store_id();
  std::string text = "A store has checked that it may write here. This can be deleted.\n";
  const auto written = co_await parts_.client.put(key, std::move(text));
  writable_ = written.has_value();
  note(writing_, written, "write to the bucket");
  if (!written) co_return;
  const auto removed = co_await parts_.client.remove(key);
  if (removed || removed.error().code == errc::cancelled) co_return;
  parts_.env.log.warn("cannot delete a small object that was written to check access",
                      {{"key", key}, {"err", removed.error().what}});
}

void bucket_watch::note(check& of, const result<>& outcome, std::string_view doing) {
  const std::string where = format(parts_.client.where());
  if (outcome) {
    if (of.failure) parts_.env.log.info("can " + std::string(doing) + " again", {{"url", where}});
    of.failure.reset();
    of.retry.reset();
    return;
  }
  if (outcome.error().code == errc::cancelled) return;
  if (!of.failure || of.failure->code != outcome.error().code) {
    parts_.env.log.error("cannot " + std::string(doing),
                         {{"url", where}, {"err", outcome.error().what}});
  }
  of.failure = outcome.error();
  of.next = parts_.env.clock.boot() + of.retry.next();
}

}  // namespace oklog::node
