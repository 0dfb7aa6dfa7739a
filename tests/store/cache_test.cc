// Tests how searches of a store use the cache of decoded blocks.
#include "oklog/segment/text_cache.h"

#include "oklog/store/select.h"
#include "store/scan_world.h"
#include "store/store_world.h"

using namespace oklog;
using namespace oklog::test;

namespace {

store_config with_cache(std::size_t bytes = 64 * MiB) {
  store_config config;
  config.cache_bytes = bytes;
  return config;
}

// Returns records of which some contain line feeds, as stack traces do.
plain_records mixed_lines(std::uint64_t seq, std::size_t count) {
  plain_records r = lines(first_ms + seq, seq, count);
  for (std::size_t i = 0; i < r.size(); ++i) {
    r[i].text += i % 7 == 0 ? " error\n  at main" : " all is well";
  }
  return r;
}

struct cached_store {
  sim::disk disk;
  store_world world{with_cache()};
  cached_store() { REQUIRE(world.open(disk)); }

  scan_world::answered ask(parameters what) {
    const query q = scan_world::make_query(std::move(what));
    const auto segments = world.log().snapshot(ulid_min, ulid_max).segments;
    return scan_world::answer(scan(q, select_blocks(q, needed::of(*q.match), segments).blocks));
  }
  std::size_t held() { return world.log().cache()->bytes(); }
};

}  // namespace

TEST_CASE("cache: a block's text is cached by the second search, and not by the first", "[store]") {
  cached_store store;
  REQUIRE(store.world.consume(mixed_lines(1, 1000)));
  const std::vector<parameters> questions = {
      {{"q", "error"}},
      {{"q", "error"}, {"count", "1"}},
      {{"q", "E.r"}, {"regex", "1"}, {"i", "1"}, {"order", "desc"}, {"limit", "7"}},
      {{"q", "line 9"}, {"invert", "1"}},
      {{"q", ""}}};
  for (const parameters& what : questions) {
    store.world.log().cache()->limit(0);
    store.world.log().cache()->limit(64 * MiB);
    const auto first = store.ask(what);
    CHECK(first.stats.bytes_read > 0);
    CHECK(first.stats.blocks_cached == 0);
    const std::size_t notes = store.held();
    CHECK(store.ask(what).text == first.text);
    CHECK(store.held() > 10 * notes);
    const auto again = store.ask(what);
    CHECK(again.text == first.text);
    CHECK(again.stats.bytes_read == 0);
    CHECK(again.stats.blocks_cached == first.stats.blocks_read);
  }
}

TEST_CASE("cache: a segment's blocks are evicted after the segment is merged into another",
          "[store]") {
  cached_store store;
  REQUIRE(store.world.consume(mixed_lines(1, 500)));
  REQUIRE(store.world.consume(mixed_lines(400, 500)));
  CHECK_FALSE(store.ask({{"q", "error"}}).text.empty());
  CHECK(store.held() > 0);
  // A search that has already started keeps reading, but does not refill the cache.
  const auto before = store.world.log().snapshot(ulid_min, ulid_max);
  store.world.clock.pass(std::chrono::hours(2));
  CHECK(store.world.compact_all() > 0);
  CHECK(store.held() == 0);
  const query q = scan_world::make_query({{"q", "error"}});
  CHECK_FALSE(scan_world::answer(scan(q, before.blocks(ulid_min, ulid_max))).text.empty());
  CHECK(store.held() == 0);
}

TEST_CASE("cache: a damaged segment is not cached until it is readable again", "[store]") {
  cached_store store;
  REQUIRE(store.world.consume(mixed_lines(1, 1000)));
  store.ask({{"q", "error"}});
  CHECK(store.held() > 0);
  const std::string name = store.world.log().live().front()->name;
  store.world.log().note_damage(name, "a test says so");
  CHECK(store.held() == 0);
  CHECK(store.ask({{"q", "error"}}).stats.bytes_read > 0);
  CHECK(store.held() == 0);
  store.world.log().note_sound(name);
  store.ask({{"q", "error"}});
  CHECK(store.held() > 0);
}
