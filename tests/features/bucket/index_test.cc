// Tests how nodes and standalone readers find objects through listings and manifests.
#include "features/bucket/manifests/index.h"

#include <catch2/catch.hpp>

#include "features/bucket/filled_bucket.h"
#include "features/bucket/search/contained.h"
#include "features/bucket/sim_bucket.h"

namespace oklog::test {
namespace {

using namespace std::chrono_literals;

struct indexed_bucket {
  static constexpr std::uint64_t day0 = first_ms / window_ms / 24;

  indexed_bucket() { restart(); }
  void restart() {
    index.emplace(host.env(), client, cache, times);
    index->set_cluster(filled_cluster);
  }
  static std::uint64_t ms_of(std::uint64_t day) { return first_ms + day * 24 * window_ms; }
  // Stores one object for each of `days` days, and writes their manifests.
  void fill(std::uint64_t days) {
    for (std::uint64_t day = 0; day < days; ++day) objects.push_back(put(day));
    filled.write_manifests();
  }
  bucket::object_ptr put(std::uint64_t day, std::size_t count = 3,
                         const std::string& topic = "web") {
    return filled.put(lines(ms_of(day), 1, count, topic)).front();
  }
  // Refreshes the index, and returns the number of requests that this needed.
  std::size_t refresh() {
    server.requests().clear();
    REQUIRE(world.run(index->refresh()));
    return server.requests().size();
  }
  std::size_t gets() const {
    return static_cast<std::size_t>(std::ranges::count(asked, "GET", &sim::s3_request::method));
  }
  bucket::found_objects find(std::uint64_t listed_days, bucket::wanted_hours what = {.to = ~0ULL}) {
    what.listed_before = (day0 + listed_days) * 24;
    return index->current()->find(what);
  }
  bucket::found_objects read(std::uint64_t from_day, std::uint64_t to_day,
                             std::optional<ulid> only = {}) {
    const bucket::wanted_hours what{(day0 + from_day) * 24, (day0 + to_day) * 24 + 23};
    server.requests().clear();
    bucket::caller by;
    return world.run(read_contents(host.env(), client, what.from, what.to, by, only))
        .value()
        ->find(what);
  }
  void erase(const std::string& part) {
    REQUIRE(std::erase_if(server.objects(), [&](const auto& o) {
              return o.first.find(part) != std::string::npos;
            }) > 0);
  }
  static std::string list_of(std::uint64_t day) { return "days/" + bucket::format_day(day0 + day); }
  static wall_time start_of(std::uint64_t day) {
    return bucket::start_of_window((day0 + day) * 24);
  }
  env::awaitable<void> refresh_into(int& done) {
    const result<> listed = co_await index->refresh();
    if (listed) ++done;
  }

  sim::world world{1};
  sim::s3_server server{world};
  const std::vector<sim::s3_request>& asked = server.requests();
  sim::host& host = world.add_host("node");
  bucket::timing times;
  bucket::client client{host.env(), options_for(server)};
  bucket::cache cache{host.env(), "/cache", 10'000'000};
  std::optional<bucket::index> index;
  filled_bucket filled{server};
  std::vector<bucket::object_ptr> objects;
};

}  // namespace

TEST_CASE_METHOD(
    indexed_bucket,
    "index: the first load of a year takes seconds, and each refresh needs four requests") {
  fill(365);
  server.faults().delay = 50ms;
  refresh();
  CHECK(gets() == 365);
  CHECK(world.elapsed() < 3s);
  CHECK(find(365).objects.size() == 365);
  CHECK(find(365).covered.state == coverage_state::full);
  CHECK(*find(365).objects[7] == *objects[7]);
  CHECK(refresh() == 4);
  restart();
  refresh();
  CHECK(gets() == 0);
}

TEST_CASE_METHOD(indexed_bucket,
                 "B6: a bucket listing becomes stale after half of the -bucket.hold period, "
                 "measured from its start") {
  CHECK_FALSE(index->fresh());
  fill(1);
  server.faults().delay = 2s;
  refresh();
  world.run_for(30min - world.elapsed() - 1s);
  CHECK(index->fresh());
  server.faults().away = true;
  CHECK_FALSE(world.run(index->refresh()));
  world.run_for(1s);
  CHECK_FALSE(index->fresh());
  CHECK(index->current());
  index->set_cluster(ulid_max);
  CHECK_FALSE(index->current());
}

TEST_CASE_METHOD(indexed_bucket,
                 "index: concurrent refreshes of the index list the bucket only once") {
  fill(2);
  refresh();
  server.requests().clear();
  int done = 0;
  std::vector<env::awaitable<void>> calls;
  calls.reserve(5);
  for (int i = 0; i < 5; ++i) calls.push_back(refresh_into(done));
  world.run(env::all(world.loop(), std::move(calls)));
  CHECK(done == 5);
  CHECK(asked.size() == 4);
}

TEST_CASE_METHOD(
    indexed_bucket,
    "B2: a late object for an old day is found through its manifest or the daily listing") {
  fill(10);
  refresh();
  const bucket::object_ptr late = put(2, 5);
  put(3, 5);
  put(10);
  refresh();
  CHECK(find(10).objects.size() == 11);
  filled.write_manifest(filled.list_of(day0 + 2));
  refresh();
  CHECK(gets() == 1);
  CHECK(index->current()->objects_of(late->name.where).size() == 2);
  CHECK(index->current()->object(late->name)->listed);
  world.run_for(24h);
  refresh();
  CHECK(find(10).objects.size() == 13);
}

TEST_CASE_METHOD(indexed_bucket,
                 "B8: a search reports a lost object as missing unless it can read the same lines "
                 "from a store's disk") {
  fill(3);
  erase(objects[1]->key());
  refresh();
  CHECK(gap_sentences(find(3).covered.missing) ==
        std::vector<std::string>{"the bucket has lost " + objects[1]->key()});
  CHECK(find(3, {.to = day0 * 24 + 23}).covered.missing.empty());
  CHECK(find(3, {.to = ~0ULL, .topic = [](std::string_view t) { return t == "db"; }})
            .covered.missing.empty());
  const auto on_disk = [&](const bucket::stored_object& o) { return o.name >= objects[1]->name; };
  CHECK(find(3, {.to = ~0ULL, .on_disk = on_disk}).covered.missing.empty());
  CHECK(find(3, {.to = ~0ULL, .on_disk = on_disk}).objects.size() == 1);
}

TEST_CASE_METHOD(
    indexed_bucket,
    "B8: any day without a readable manifest is reported as missing, even the first day") {
  fill(4);
  const std::uint64_t day = GENERATE(0U, 2U, 3U);
  const bool damaged = GENERATE(false, true);
  if (damaged)
    server.objects()
        .lower_bound(filled.whole_key(bucket::folder_of(filled_cluster) + list_of(day)))
        ->second.bytes += "x";
  if (!damaged) erase(list_of(day));
  refresh();
  CHECK_THAT(find(4).covered.missing.at(0).text, Catch::Contains(bucket::format_day(day0 + day)));
  CHECK(find(4).covered.since == start_of(0));
  CHECK(find(day).covered.missing.empty());
  CHECK(find(4).objects.size() == 4);
  CHECK_FALSE(index->current()->object(objects[day]->name)->listed);
}

TEST_CASE_METHOD(
    indexed_bucket,
    "B8: without manifests, results are complete only back to the disk retention cutoff") {
  refresh();
  CHECK(find(4).covered.since == start_of(4));
}

TEST_CASE_METHOD(
    indexed_bucket,
    "B8: if the newest manifest was deleted, an older manifest is not used in its place") {
  fill(1);
  const bucket::object_ptr late = put(0, 5);
  world.run_for(1h);
  const std::string newer = filled.write_manifest(filled.list_of(day0));
  refresh();
  CHECK(gets() == 1);
  erase(newer);
  erase(late->key());
  for (int i = 0; i < 2; ++i) {
    refresh();
    CHECK_FALSE(index->current()->has_manifest(day0));
    CHECK(find(1).covered.missing.size() == 2);
  }
}

TEST_CASE_METHOD(
    indexed_bucket,
    "B8: the time since which a result is complete depends only on the queried topics") {
  put(0, 3, "audit");
  put(0, 3, "web");
  bucket::day_manifest list = filled.list_of(day0);
  list.origin.since = topic_floors(day0 * 24 + 9, {{"audit", day0 * 24 + 2}});
  filled.write_manifest(list);
  refresh();
  const auto since = [&](std::function<bool(std::string_view)> topic) {
    return find(1, {.to = ~0ULL, .topic = std::move(topic)}).covered.since.value() - start_of(0);
  };
  CHECK(since(nullptr) == 9h);
  CHECK(since([](std::string_view t) { return t == "audit"; }) == 2h);
  CHECK(since([](std::string_view t) { return t == "web"; }) == 9h);
  CHECK(since([](std::string_view t) { return t != "db"; }) == 9h);
}

TEST_CASE_METHOD(
    indexed_bucket,
    "B11: a node reads another cluster's objects only if its own cluster has adopted them") {
  const ulid father{5, 1};
  const ulid grandfather{4, 1};
  const ulid neighbour{6, 1};
  std::uint64_t day = 0;
  for (const ulid& id : {grandfather, father, neighbour}) {
    filled_bucket theirs(server, id);
    theirs.put(lines(ms_of(day++), 1, 3));
    theirs.write_manifests();
    if (id == father) theirs.adopt(grandfather);
    if (id == grandfather) theirs.adopt(father);  // An adoption cycle is harmless.
  }
  refresh();
  CHECK(index->current()->strangers().size() == 3);
  CHECK(find(0).objects.empty());
  filled.adopt(father);
  refresh();
  CHECK(index->current()->strangers() == std::vector<ulid>{neighbour});
  CHECK(find(5).objects.size() == 2);
  CHECK(find(5).covered.since == start_of(0));
  CHECK(index->current()->adopted_before() == (day0 + 2) * 24);
  CHECK(read(0, 5).objects.size() == 3);
  CHECK(read(0, 5, filled_cluster).objects.size() == 2);
}

TEST_CASE_METHOD(indexed_bucket,
                 "index: a weekly index is used only after its head object has been uploaded") {
  const std::string folder =
      filled.whole_key(bucket::folder_of(filled_cluster, {2857, 90, {1, 2}}));
  server.objects()[folder + "00"].bytes = "12345";
  refresh();
  CHECK(index->current()->weeks().empty());
  server.objects()[folder + "head"].bytes = "123";
  refresh();
  REQUIRE(index->current()->weeks().size() == 1);
  CHECK(index->current()->weeks().front().bytes == 8);
  CHECK(refresh() == 4);
  erase("weeks/");
  refresh();
  CHECK(index->current()->weeks().empty());
}

TEST_CASE_METHOD(
    indexed_bucket,
    "reader: only the requested days are read, and reading a whole year takes seconds") {
  fill(365);
  const bucket::week_name week{bucket::week_of(day0 + 101), 0, {1, 2}};
  server.objects()[filled.whole_key(bucket::folder_of(filled_cluster, week)) + "head"].bytes = "1";
  server.faults().delay = 50ms;
  CHECK(read(0, 364).objects.size() == 365);
  CHECK(asked.size() < 400);
  CHECK(world.elapsed() < 2s);
  const bucket::found_objects some = read(100, 102);
  CHECK(some.objects.size() == 3);
  CHECK(gets() == 5);
  CHECK(some.covered.missing.empty());
  CHECK_FALSE(some.covered.since);
  CHECK_FALSE(some.until);
  bucket::caller by;
  CHECK(world.run(read_contents(host.env(), client, 0, ~0ULL, by)).value()->weeks().size() == 1);
}

TEST_CASE_METHOD(
    indexed_bucket,
    "B8: a reader includes objects that no manifest lists, and reports where manifests end") {
  fill(3);
  put(3);
  CHECK(read(0, 9).objects.size() == 4);
  CHECK(read(0, 9).covered.missing.empty());
  CHECK(read(0, 9).until == start_of(3));
  erase(list_of(1));
  CHECK(read(0, 9).covered.state == coverage_state::partial);
  CHECK(read(2, 9).covered.state == coverage_state::full);
}

TEST_CASE_METHOD(
    indexed_bucket,
    "reader: a bucket address may include a cluster ID, and a cluster must exist there") {
  bucket::caller by;
  CHECK(world.run(read_contents(host.env(), client, 0, 1, by)).error().code == errc::not_found);
  bucket::location where{"logs", "a/b/" + format(filled_cluster)};
  CHECK(take_cluster(where) == filled_cluster);
  CHECK_FALSE(take_cluster(where));
  CHECK(where.prefix == "a/b");
}

TEST_CASE_METHOD(
    indexed_bucket,
    "B9: an object is considered to have a local copy only if all of its records are on disk") {
  plain_records records = lines(first_ms, 1, 3000, "web");
  for (plain_record& r : records) {
    for (int i = 0; i < 20; ++i) r.text += to_hex({world.random().next(), world.random().next()});
  }
  const bucket::object_ptr object = filled.put(records).front();
  REQUIRE(object->bytes > MiB);
  sim::disk disk;
  store_world store;
  REQUIRE(store.open(disk));
  const auto contained = [&] {
    return world.run(is_contained(host.env(), client, *object, store.log().live()));
  };
  REQUIRE(store.consume(plain_records(records.begin(), records.end() - 1)));
  REQUIRE(store.consume(lines(first_ms, 1, 50, "web", 8)));
  CHECK_FALSE(contained().value());
  REQUIRE(store.consume(plain_records{records.back()}));
  CHECK(contained().value());
  server.objects().at(filled.whole_key(object->key())).bytes[5000] ^= 1;
  CHECK(contained().error().code == errc::corruption);
}

}  // namespace oklog::test
