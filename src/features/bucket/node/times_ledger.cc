#include "features/bucket/node/times_ledger.h"

#include <algorithm>

namespace oklog::node {
namespace {

constexpr std::string_view ends_suffix = ".ends";
constexpr std::uint64_t times_bytes_max = std::uint64_t{4} * 1024 * 1024;

}  // namespace

env::awaitable<result<times_ledger::records>> times_ledger::read(ulid cluster, records before) {
  bucket::list_request request{bucket::folder_of(cluster) + "keep/"};
  CO_TRY_LET(const bucket::listing listed, co_await context_.client.list(std::move(request)));
  records found;
  for (const bucket::entry& e : listed.objects) {
    if (e.key.ends_with(ends_suffix)) {
      found[e.key.substr(0, e.key.size() - ends_suffix.size())].ends_since = e.modified;
      continue;
    }
    record& one = found[e.key];
    one.written = e.modified;
    if (const auto old = before.find(e.key);
        old != before.end() && old->second.written == e.modified) {
      one.times = old->second.times;
      continue;
    }
    const auto text = co_await context_.client.get(e.key, times_bytes_max);
    if (!text && text.error().code == errc::not_found) {
      one.written.reset();  // Another store has just deleted the record.
    } else if (text || text.error().code == errc::corruption) {
      one.times = bucket::parse_times(text ? *text : std::string());
    } else {
      co_return with_context(e.key, text.error());
    }
  }
  co_return found;
}

env::awaitable<result<>> times_ledger::read_restored(bucket::contents_ptr known) {
  std::erase_if(restored_, [&](const auto& old) { return known->cluster(old.first) == nullptr; });
  for (const bucket::stored_cluster& cluster : known->clusters()) {
    for (const bucket::adopted_cluster& life : cluster.lives) {
      if (life.cluster == known->clusters().front().id) continue;
      on_record_since_[life.cluster] = life.adopted;
      if (!life.restored || restored_.contains(life.cluster)) continue;
      CO_TRY_LET(const records theirs, co_await read(life.cluster, records()));
      std::vector<bucket::object_times>& times = restored_[life.cluster];
      for (const auto& [key, one] : theirs) {
        if (one.written) times.push_back(one.times);
      }
    }
  }
  // If a restored cluster had an earlier ID before a merge, that ID gets the same periods.
  for (const bucket::stored_cluster& cluster : known->clusters()) {
    for (const bucket::adopted_cluster& life : cluster.lives) {
      if (!life.restored && restored_.contains(cluster.id)) {
        restored_[life.cluster] = restored_[cluster.id];
      }
    }
  }
  co_return result<>();
}

// A timestamp in the future means that the bucket's clock has been corrected since the write.
bool times_ledger::is_in_future(wall_time written) const {
  return written > context_.client.clock().value_or(written) + context_.options.timing.day();
}

env::awaitable<result<>> times_ledger::keep_own(std::string key, std::string text) {
  record& own = ours_[key];
  if (own.ends_since) {
    CO_TRY(co_await context_.client.remove(key + std::string(ends_suffix)));
    own.ends_since.reset();
  }
  const bucket::object_times times = bucket::parse_times(text);
  if (own.written && !is_in_future(*own.written) && own.times == times) co_return result<>();
  CO_TRY(co_await context_.client.put(key, std::move(text)));
  own.times = times;
  own.written = context_.client.clock();
  co_return result<>();
}

env::awaitable<result<>> times_ledger::retire(std::string key) {
  record& old = ours_[key];
  const std::string mark = key + std::string(ends_suffix);
  const wall_time now = context_.client.clock().value_or(wall_time());
  if (old.written && (!old.ends_since || is_in_future(*old.ends_since))) {
    CO_TRY(co_await context_.client.put(mark, "a store has other times\n"));
    old.ends_since = now;
    co_return result<>();
  }
  if (!old.ends_since || now - *old.ends_since < context_.options.timing.day())
    co_return result<>();
  // The old retention periods stop applying even if the bucket refuses to delete their record.
  old.written.reset();
  result<> removed = co_await context_.client.remove(key);
  if (removed) removed = co_await context_.client.remove(mark);
  co_return !removed && removed.error().code == errc::invalid ? result<>() : removed;
}

env::awaitable<result<>> times_ledger::update(bucket::contents_ptr known) {
  const ulid cluster = known->clusters().front().id;
  rules_ = context_.store.log().rules();
  const bucket::object_times own = bucket::times_of(rules_);
  const std::string text = bucket::times_text(own);
  const std::string own_key =
      bucket::folder_of(cluster) + "keep/" + format(bucket::name_hash(text));
  in_force_.reset();
  // While retention is on hold, the store may not have received the retention rules yet.
  if (context_.store.log().retention_held()) co_return result<>();
  CO_TRY_LET(ours_, co_await read(cluster, ours_));
  CO_TRY(co_await keep_own(own_key, text));
  CO_TRY(co_await read_restored(known));
  std::vector<bucket::object_times> all;
  wall_time oldest = wall_time::max();
  std::optional<wall_time> last_mark;
  for (auto& [key, one] : ours_) {
    if (key != own_key) {
      CO_TRY(co_await retire(key));
    }
    if (!one.written) continue;
    all.push_back(one.times);
    oldest = std::min(oldest, *one.written);
    last_mark = std::max(last_mark, one.ends_since);
  }
  all.push_back(own);
  on_record_since_[cluster] = oldest;
  in_force_.emplace(std::move(all), restored_);
  coming_.reset();
  if (last_mark) coming_ = change{{{own}, restored_}, *last_mark + context_.options.timing.day()};
  co_return result<>();
}

bool times_ledger::settled(const ulid& cluster) const {
  const wall_time before =
      context_.client.clock().value_or(wall_time()) - context_.options.timing.day();
  const auto old_enough = [&](const ulid& id) {
    const auto at = on_record_since_.find(id);
    return at != on_record_since_.end() && at->second <= before;
  };
  return in_force_ && old_enough(cluster) && old_enough(context_.index.cluster());
}

}  // namespace oklog::node
