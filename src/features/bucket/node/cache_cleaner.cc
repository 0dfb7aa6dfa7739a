#include "features/bucket/node/cache_cleaner.h"

#include <algorithm>

#include "features/bucket/weeks/week_builder.h"
#include "oklog/erasure/erasure_set.h"

namespace oklog::node {
namespace {

std::set<hash128> harmless_keys(const erasure_inventory& survey) {
  std::set<hash128> keys;
  if (!survey.contents) return keys;
  for (const bucket::stored_cluster& cluster : survey.contents->clusters()) {
    for (const auto& [number, day] : cluster.days) {
      for (const bucket::seen_object& object : day->objects) {
        keys.insert(xxh3_128(bucket::key_of(cluster.id, object.name)));
      }
      for (const bucket::seen_manifest& manifest : day->manifests) {
        keys.insert(
            xxh3_128(bucket::key_of(cluster.id, bucket::manifest_name{number, manifest.hash})));
      }
    }
  }
  for (const bucket::stored_week& week : survey.contents->weeks()) {
    for (const std::string& key : bucket::keys_of_week(week)) keys.insert(xxh3_128(key));
  }
  for (const suspect_object& suspect : survey.objects) keys.erase(xxh3_128(suspect.object->key()));
  for (const suspect_week& suspect : survey.weeks) {
    if (!suspect.outdated) continue;
    for (const std::string& key : bucket::keys_of_week(suspect.week)) keys.erase(xxh3_128(key));
  }
  return keys;
}

}  // namespace

cache_cleaner::cache_cleaner(const bucket_context& context, const erasure_ledger& ledger)
    : context_(context), ledger_(ledger), started_(context.env.clock.boot()) {}

env::awaitable<void> cache_cleaner::clean() {
  const survey_ptr survey = ledger_.survey();
  if (survey->erasures->each.empty()) co_return;
  // Without a listing, the whole cache would be cleared, so wait a while for the first listing.
  const duration running = context_.env.clock.boot() - started_;
  if (!survey->contents && running < context_.options.timing.listing_every()) co_return;
  if (survey != survey_) {
    const auto collect = [&] { return harmless_keys(*survey); };
    harmless_ = co_await env::offload(context_.env.loop, collect, env::lane::upkeep);
    survey_ = survey;
  }
  const result<> cleaned = co_await context_.cache.keep_only(harmless_);
  failure_ = cleaned ? "" : cleaned.error().what;
  cleaned_for_ = survey->erasures;
}

erasure_remains cache_cleaner::remains_of(const erasure_in_force& e) const {
  erasure_remains left;
  if (!failure_.empty())
    left.obstacles.push_back("erased lines cannot be removed from bucket-cache/: " + failure_);
  const erasure_in_force* cleaned = cleaned_for_ ? find_erasure(*cleaned_for_, e.id) : nullptr;
  if (cleaned == nullptr || cleaned->list->size() < e.list->size()) left.unchecked = 1;
  const survey_ptr survey = ledger_.survey();
  for (const suspect_object& suspect : survey->objects) {
    if (suspect.concerns(e) && context_.cache.has(suspect.object->key())) ++left.holding;
  }
  return left;
}

}  // namespace oklog::node
