// Tests the results and cost of searching objects, and the errors for unreadable objects. See
// tests/cmd/bucket_scan_test.cc for tests with the real driver and with context lines.
#include "features/bucket/search/object_search.h"

#include <algorithm>

#include "features/bucket/search/footer.h"
#include "features/bucket/search/range_plan.h"
#include "features/bucket/searched_bucket.h"
#include "oklog/store/find_costs.h"
#include "oklog/store/find_streams.h"

using namespace oklog;
using namespace oklog::test;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

// Runs one search task at a time, so that an object can change between any two tasks.
env::awaitable<void> search_piecewise(bucket::object_search& search, searched& found) {
  while (true) {
    std::optional<bucket::search_range> span = co_await search.next_span();
    if (!span) break;
    scan s(span->q, std::move(span->blocks));
    while (!s.done()) {
      std::vector<scan_work> work = s.next_work(1);
      for (scan_work& w : work) {
        co_await search.fetch(w.blocks());
        w.run();
      }
      s.absorb(std::move(work));
      while (s.has_output()) found.text += s.take_output();
    }
    found.covered.add(s.covered());
  }
  found.covered.add(search.covered());
  found.stats = search.stats();
}

struct object_bench : searched_bucket {
  searched find(const parameters& asked) { return run(query_for(asked), search_piecewise); }
  // Returns true if the result is complete and equals the result of searching the disk.
  bool finds_all(const parameters& asked) {
    const searched found = find(asked);
    return found.covered.missing.empty() && found.text == on_disk(query_for(asked));
  }
  void add_hours(std::uint64_t hours, std::size_t lines_each) {
    for (std::uint64_t hour = 0; hour < hours; ++hour) add(hour_of_lines(hour, lines_each));
  }
  result<bucket::stored_object> footer_of(const bucket::object_name& name, std::uint64_t bytes) {
    return world.run(bucket::read_footer(host.env(), client, filled_cluster, name, bytes));
  }
  bucket::fetcher new_fetcher() { return {host.env().loop, client, *kept, bytes_max}; }
};

std::size_t count_lines_of(const std::string& text) {
  return static_cast<std::size_t>(std::ranges::count(text, '\n'));
}

}  // namespace

TEST_CASE_METHOD(object_bench,
                 "B3: an object's footer can be read even if the expected object size is wrong") {
  add(hour_of_lines(0, 4000), {.block_records = 1});  // This creates a footer of 160 KB.
  add(hour_of_lines(1, 10));
  for (const bucket::object_ptr& object : objects) {
    for (const std::uint64_t guess : {std::uint64_t{0}, object->bytes - 1, object->bytes * 9}) {
      CHECK(footer_of(object->name, guess).value() == *object);
    }
  }
  CHECK(std::ranges::none_of(server.requests(),
                             [](const auto& r) { return r.range.starts_with("bytes=-"); }));
}

TEST_CASE_METHOD(object_bench,
                 "B1: an object whose footer does not match its name is reported as damaged") {
  add_hours(2, 100);
  stored(objects[0]).bytes = stored(objects[1]).bytes;
  CHECK_THAT(footer_of(objects[0]->name, 0).error().what,
             Contains("content does not match its name"));
  const searched found = find({});
  CHECK(count_lines_of(found.text) == 100);
  CHECK_THAT(found.covered.missing.at(0).text, Contains("is damaged: " + objects[0]->key()));
  for (const std::size_t size : {3000U, 5U, 0U}) {
    stored(objects[0]).bytes.resize(size);
    CHECK(footer_of(objects[0]->name, objects[0]->bytes).error().code == errc::corruption);
  }
}

TEST_CASE_METHOD(
    object_bench,
    "search: objects outside the query's time range or topics are not requested from the bucket") {
  add_hours(3, 100);
  add(hour_of_lines(1, 100, "audit"), {.shard = 1});
  const searched found =
      find({{"topic", "api"}, {"from", format(objects[1]->min)}, {"to", format(objects[1]->max)}});
  CHECK(count_lines_of(found.text) == 100);
  CHECK(found.requests == 1);
}

TEST_CASE_METHOD(
    object_bench,
    "search: a search for an ID needs few requests because it uses the object's filters") {
  add(hour_of_lines(0, 100'000), {.block_records = 500});
  const searched found = find({{"q", id_in_line(0, 7, 54'321)}});
  CHECK(count_lines_of(found.text) == 1);
  CHECK(found.requests <= 20);
  CHECK(found.stats.bucket_requests == found.requests);
  CHECK(found.stats.bucket_bytes < objects[0]->bytes / 10);
  use_cache();
  CHECK(finds_all({{"q", id_in_line(0, 7, 54'321)}}));
  CHECK(find({{"q", id_in_line(0, 7, 54'321)}}).requests == 0);
}

TEST_CASE_METHOD(
    object_bench,
    "search: part of an ID is found in columnar blocks, and the extra cost is reported") {
  add_columnar(hour_of_lines(0, 60'000));
  REQUIRE(segments[0]->footer.has_columnar_blocks());
  const std::string id = id_in_line(0, 7, 12'345);
  const searched whole = find({{"q", id}});
  const searched part = find({{"q", id.substr(4, 12)}});
  CHECK(count_lines_of(whole.text) == 1);
  CHECK(part.text == whole.text);
  CHECK(whole.stats.id_part_blocks == 0);
  CHECK(part.stats.id_part_blocks == objects[0]->blocks);
}

TEST_CASE(
    "search: byte ranges within 256 KiB of each other are combined into one request of at most 8 "
    "MiB") {
  constexpr std::uint64_t gap = std::uint64_t{256} * 1024;
  const auto requests = [](const std::vector<bucket::byte_range>& ranges) {
    return bucket::join_ranges(ranges, bucket::block_join_limits).size();
  };
  CHECK(requests({{10 + gap, 10}, {0, 10}}) == 1);
  CHECK(requests({{11 + gap, 10}, {0, 10}}) == 2);
  CHECK(requests({{0, 4 * MiB}, {4 * MiB, 4 * MiB}}) == 1);
  CHECK(requests({{0, 4 * MiB}, {4 * MiB, 4 * MiB + 1}}) == 2);
  CHECK(requests({{0, 9 * MiB}, {5, 5}}) == 1);
}

TEST_CASE(
    "B13 history 4: a search still works if the object is uploaded again with different block "
    "boundaries") {
  // The data has two topics, and records with the same ID span both old and new block boundaries.
  plain_records records = hour_of_lines(0, 3000);
  const plain_records audit = hour_of_lines(0, 1000, "audit", 8);
  records.insert(records.end(), audit.begin(), audit.end());
  for (std::size_t n = 0; n < 3000; n += 2) records[n].id = records[n + 1].id;
  const auto asked = GENERATE(parameters{}, parameters{{"q", "error"}, {"order", "desc"}});
  for (std::size_t before = 1;; ++before) {
    object_bench b;
    b.add(records, {.block_records = 21});
    b.server.on_request([&](const sim::s3_request&) {
      if (b.server.requests().size() != before) return;
      const auto again = b.filled.put(records, {.block_records = 333});
      REQUIRE(again.front()->name == b.objects.front()->name);
    });
    CAPTURE(before);
    REQUIRE(b.finds_all(asked));
    if (b.server.requests().size() >= before) continue;
    REQUIRE(before > 4);
    break;
  }
}

TEST_CASE_METHOD(
    object_bench,
    "B13: a cached footer is discarded if the object's block boundaries have changed") {
  use_cache();
  add_columnar(hour_of_lines(0, 20'000));
  bucket::fetcher from = new_fetcher();
  REQUIRE(world.run(bucket::open_object(host.env(), from, *objects[0])));
  REQUIRE(filled.put(hour_of_lines(0, 20'000)).front()->name == objects[0]->name);
  CHECK(finds_all(GENERATE(parameters{{"q", id_in_line(0, 7, 777)}},
                           parameters{{"where", "status=201"}}, parameters{})));
  const auto opened = world.run(bucket::open_object(host.env(), from, *objects[0]));
  CHECK(opened.value()->file_bytes == stored(objects[0]).bytes.size());
}

TEST_CASE_METHOD(
    object_bench,
    "B13: a query result is marked as partial if a downloaded block does not match its hash") {
  use_cache();
  add_hours(1, 5000);
  const store_block& block = segments[0]->footer.blocks[20];
  char& byte = stored(objects[0]).bytes[block.offset + GENERATE(40U, 1500U)];
  byte ^= 1;
  const searched found = find({});
  CHECK(count_lines_of(found.text) == 4900);
  CHECK(found.covered.state == coverage_state::partial);
  REQUIRE(found.covered.missing.size() == 1);
  CHECK_THAT(found.covered.missing[0].text,
             Contains("is damaged") && Contains("block at " + std::to_string(block.offset)));
  byte ^= 1;
  CHECK(finds_all({}));  // The cache still holds the damaged block.
}

TEST_CASE_METHOD(
    object_bench,
    "B13: a block is rejected if another valid block of the same size has replaced it") {
  add_hours(1, 20'000);
  std::vector<store_block> blocks = segments[0]->footer.blocks;
  const auto sizes = [](const store_block& b) {
    return std::pair(b.header.header_frame_bytes, b.header.text_frame_bytes);
  };
  std::ranges::stable_sort(blocks, {}, sizes);
  const auto replaced = std::ranges::adjacent_find(blocks, {}, sizes);
  REQUIRE(replaced != blocks.end());
  std::string& bytes = stored(objects[0]).bytes;
  std::string other = bytes.substr(std::next(replaced)->offset, replaced->header.bytes());
  place_block(other, replaced->offset, 0);
  bytes.replace(replaced->offset, other.size(), other);

  const searched found = find({});
  CHECK(count_lines_of(found.text) == 20'000 - replaced->header.records);
  CHECK(found.covered.state == coverage_state::partial);
  CHECK_THAT(found.covered.missing.at(0).text,
             Contains("is damaged") && Contains("the hash in the object's footer"));
}

TEST_CASE_METHOD(object_bench,
                 "search: all matching lines are found even if an object's filters are damaged") {
  add_hours(1, 30'000);
  const store_block& last = segments[0]->footer.blocks.back();
  const std::uint64_t bytes = segments[0]->footer.filters.frame_bytes;
  stored(objects[0]).bytes.replace(last.offset + last.header.bytes(), bytes, bytes, '\0');
  CHECK(finds_all({{"q", id_in_line(0, 7, 99)}}));
  CHECK_THAT(host.log().at(0).text, Contains("cannot read the filters"));
}

TEST_CASE_METHOD(object_bench,
                 "B8: hundreds of missing and archived objects are summarized in two messages") {
  add_hours(400, 2);
  for (std::size_t i = 0; i < 399; ++i) {
    if (i % 2 == 0) server.objects().erase(filled.whole_key(objects[i]->key()));
    if (i % 2 == 1) stored(objects[i]).archived = true;
  }
  server.faults().delay = 50ms;
  const searched found = find({});
  CHECK(count_lines_of(found.text) == 2);
  REQUIRE(found.covered.missing.size() == 2);
  CHECK_THAT(found.covered.missing[0].text, Contains("200 objects") && Contains("are missing"));
  CHECK_THAT(found.covered.missing[1].text, Contains("199 objects") && Contains("archive"));
  CHECK(found.took < 2s);
}

TEST_CASE_METHOD(
    object_bench,
    "B8: a missing object does not make the result partial after excuse() is called for it") {
  add_hours(2, 2);
  server.objects().erase(filled.whole_key(objects[0]->key()));
  bucket::fetcher from = new_fetcher();
  bucket::object_search search(host.env(), from, query_for({}), objects, {});
  searched found;
  world.run(search_piecewise(search, found));
  REQUIRE(search.gone() == std::vector{objects[0]});
  search.excuse(objects[0]);
  CHECK(search.covered().state == coverage_state::full);
}

TEST_CASE_METHOD(object_bench,
                 "B8: if the bucket becomes unreachable, a search waits for it only once") {
  add_hours(400, 2);
  server.faults().away = true;
  const duration begun = world.elapsed();
  REQUIRE(!footer_of(objects[0]->name, 0));
  const duration one_request = world.elapsed() - begun;
  server.faults().away = false;
  server.on_request([this](const auto&) { server.faults().away = server.requests().size() > 100; });
  const searched found = find({});
  REQUIRE(found.covered.missing.size() <= 2);
  CHECK_THAT(found.covered.missing.at(0).text, Contains("the bucket did not respond"));
  CHECK(count_lines_of(found.text) >= 160);
  CHECK(found.took < 3 * one_request);
}

TEST_CASE_METHOD(object_bench,
                 "search: label volumes and stream lists are the same for objects in the bucket as "
                 "for segments on disk") {
  const stream_labels labels = hosts_of_streams();
  for (std::uint64_t hour = 0; hour < 3; ++hour) {
    add(hour_of_lines(hour, 4000), {.labels = labels});
    add(hour_of_lines(hour, 50, "audit", 8), {.shard = 1, .labels = labels});
  }
  const query q = query_for({{"from", format(ulid::lowest(first_ms + 1'234'567))},
                             {"to", format(ulid::highest(first_ms + 3 * window_ms - 7'000))}});
  const histogram_axis axis = histogram_axis::over(q.from, q.to, 7);
  cost_finder costs(q, "host");
  stream_finder streams(q, axis);
  for (const segment_ptr& s : segments) {
    costs.add(*s);
    streams.add(*s);
  }
  bucket::fetcher from = new_fetcher();
  bucket::object_search search(host.env(), from, q, objects, {});
  CHECK(to_json(world.run(search.find_costs("host")), {}) == to_json(costs.costs(), {}));
  CHECK(server.requests().size() == objects.size());
  CHECK(world.run(search.find_streams(axis)).pack() == streams.take().pack());
  CHECK(search.covered().state == coverage_state::full);
}
