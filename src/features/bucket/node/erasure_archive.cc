#include "features/bucket/node/erasure_archive.h"

#include <algorithm>

#include "oklog/env/repeat.h"

namespace oklog::node {
namespace {

constexpr duration archive_look_every_max = std::chrono::seconds(10);

// An erasure finishes only after its list is verified, so startup need not read that list again.
bool is_finished_manifest(const erasure_keeper& erasures, const bucket::erasure_name& name) {
  const auto at = erasures.all().find(name.id);
  if (at == erasures.all().end()) return false;
  const erasure& e = *at->second;
  return e.finished() && !e.list->empty() && bucket::name_erasure(name.id, *e.list) == name;
}

// Returns true if a stored list of `bytes` bytes has the size expected of `e` without host names.
bool has_size_without_hosts(erasure e, std::uint64_t bytes) {
  if (e.closes_topics()) return true;  // Such lists never had host names.
  const std::uint64_t list_bytes = e.list->size() * sizeof(record_key);
  e.list = std::make_shared<erased_records>();
  const auto fits = [&] { return encode_erasure(e, false).size() + list_bytes == bytes; };
  if (fits()) return true;
  e.end.reset();
  e.question_deleted = false;
  if (fits()) return true;
  e.discarded.clear();  // The list may have been uploaded before the erasure was confirmed.
  return fits();
}

}  // namespace

erasure_archive::erasure_archive(const bucket_context& context) : context_(context) {
  context_.index.before_use([this](ulid cluster) { return learn(cluster); });
}

erasure_archive::~erasure_archive() {
  context_.index.before_use({});
}

env::awaitable<void> erasure_archive::run() {
  const duration pause =
      std::min(archive_look_every_max, context_.options.timing.listing_every() / 2);
  return env::every(context_.env.loop, pause, [this] { return round(); });
}

bool erasure_archive::has(const erasure_in_force& e) const {
  return e.list->empty() || (cluster_ == context_.index.cluster() &&
                             stored_.contains(bucket::name_erasure(e.id, *e.list)));
}

// Every store uploads immediately, because the lists are small and nodes can be lost at any time.
env::awaitable<void> erasure_archive::round() {
  const erasures_ptr all = context_.erasures.in_force();
  const bool complete =
      std::ranges::all_of(all->each, [this](const erasure_in_force& e) { return has(e); });
  if (complete && (stored_.empty() || without_hosts_ == cluster_)) {
    failure_.clear();
    co_return;
  }
  if (!context_.index.fresh() || !context_.may_write()) co_return;
  result<> written;
  if (complete) {
    written = co_await remove_hosts(cluster_);
  } else {
    written = co_await write_missing();
  }
  if (written || written.error().code == errc::cancelled) co_return;
  if (failure_.empty()) {
    context_.env.log.error("cannot write a list of erased lines to the bucket; retrying",
                           {{"err", written.error().what}});
  }
  failure_ = written.error().what;
  co_await context_.env.loop.sleep(context_.options.timing.listing_every() / 2);
}

env::awaitable<result<>> erasure_archive::write_missing() {
  const ulid cluster = context_.index.cluster();
  CO_TRY(co_await learn(cluster));
  const erasures_ptr all = context_.erasures.in_force();
  for (const erasure_in_force& e : all->each) {
    const auto whole = context_.erasures.all().find(e.id);
    if (has(e) || whole == context_.erasures.all().end()) continue;
    CO_TRY(co_await write(cluster, whole->second));
  }
  co_return result<>();
}

// Removes the host names that older versions wrote into the lists (rule E13). Reads only lists that
// have an unexpected size.
env::awaitable<result<>> erasure_archive::remove_hosts(ulid cluster) {
  bucket::list_request request{bucket::erasures_folder_of(cluster)};
  CO_TRY_LET(const bucket::listing found, co_await context_.client.list(std::move(request)));
  for (const bucket::entry& object : found.objects) {
    const auto name = bucket::parse_erasure_key(object.key);
    if (!name) continue;
    const erasure_ptr known = context_.erasures.written()->find(name->id);
    if (known && has_size_without_hosts(*known, object.bytes)) continue;
    CO_TRY_LET(std::optional<erasure> stored, co_await read(cluster, *name));
    if (!stored || stored->facts.found.hosts.empty()) continue;
    const erasure_ptr again = std::make_shared<const erasure>(std::move(*stored));
    CO_TRY(co_await bucket::write_erasure(context_.env, context_.client, cluster, again));
  }
  without_hosts_ = cluster;
  co_return result<>();
}

// Uploads the list, then deletes only older lists whose records it includes, so that two stores
// cannot undo each other's writes (rule B12).
env::awaitable<result<>> erasure_archive::write(ulid cluster, erasure_ptr what) {
  const bucket::erasure_name name = bucket::name_erasure(what->facts.id, *what->list);
  std::vector<bucket::erasure_name> shorter;
  for (auto at = stored_.lower_bound({what->facts.id, 0, 0, {}});
       at != stored_.end() && at->id == what->facts.id; ++at) {
    if (*at != name) shorter.push_back(*at);
  }
  CO_TRY(co_await bucket::write_erasure(context_.env, context_.client, cluster, what));
  if (cluster != cluster_) co_return result<>();
  stored_.insert(name);
  for (const bucket::erasure_name& old : shorter) {
    const std::string key = bucket::key_of(cluster, old);
    const result<> removed = co_await context_.client.remove(key);
    if (removed) {
      stored_.erase(old);
    } else if (removed.error().code != errc::cancelled) {
      context_.env.log.warn("cannot delete an outdated list of erased lines; no action is needed",
                            {{"key", key}, {"err", removed.error().what}});
    }
  }
  co_return result<>();
}

env::awaitable<result<std::vector<std::string>>> erasure_archive::mend() {
  const ulid cluster = context_.index.cluster();
  CO_TRY_LET(const auto names, co_await bucket::list_erasures(context_.client, cluster));
  std::vector<std::string> damaged;
  for (const bucket::erasure_name& name : names) {
    const result<erasure> got =
        co_await bucket::read_erasure(context_.env, context_.client, cluster, name);
    if (got || got.error().code == errc::not_found) continue;
    if (got.error().code != errc::corruption) co_return got.error();
    damaged.push_back(bucket::key_of(cluster, name));
    const auto whole = context_.erasures.all().find(name.id);
    if (whole == context_.erasures.all().end() || whole->second->list->empty() ||
        !context_.may_write())
      continue;
    CO_TRY(co_await write(cluster, whole->second));
  }
  co_return damaged;
}

env::awaitable<result<std::optional<erasure>>> erasure_archive::read(ulid cluster,
                                                                     bucket::erasure_name name) {
  result<erasure> got = co_await bucket::read_erasure(context_.env, context_.client, cluster, name);
  if (got) co_return std::optional<erasure>(std::move(*got));
  if (got.error().code != errc::corruption) co_return got.error();
  context_.env.log.error(
      "a list of erased lines in the bucket is damaged; repeat the erasure unless a node still has "
      "the list",
      {{"err", got.error().what}});
  co_return std::optional<erasure>();
}

env::awaitable<result<>> erasure_archive::learn(ulid cluster) {
  CO_TRY_LET(const auto names, co_await bucket::list_erasures(context_.client, cluster));
  std::set<bucket::erasure_name> included;
  std::vector<erasure> news;
  for (const bucket::erasure_name& name : names) {
    const bool known = (cluster == cluster_ && stored_.contains(name)) ||
                       is_finished_manifest(context_.erasures, name);
    if (!known) {
      CO_TRY_LET(std::optional<erasure> got, co_await read(cluster, name));
      if (!got) continue;
      news.push_back(std::move(*got));
    }
    included.insert(name);
  }
  if (!news.empty()) {
    const result<> merged = co_await context_.erasures.merge(std::move(news));
    if (!merged) co_return with_context("loading erasures from the bucket", merged.error());
  }
  if (cluster != context_.index.cluster()) co_return result<>();
  cluster_ = cluster;
  stored_ = std::move(included);
  co_return result<>();
}

}  // namespace oklog::node
