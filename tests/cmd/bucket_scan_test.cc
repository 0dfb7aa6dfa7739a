// Tests that searches of a simulated bucket return the same results as searches of a disk, make few
// requests, and respect their limits.
#include "cmd/oklog/query/bucket_scan.h"

#include <algorithm>

#include "features/bucket/searched_bucket.h"
#include "oklog/query/calc_table.h"
#include "oklog/query/tally.h"

using namespace oklog;
using namespace oklog::test;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

env::awaitable<void> scan_objects(env::environment e, bucket::object_search& search, const query& q,
                                  time_histogram* counts, searched& found) {
  const cmd::answer_taker take{[&found](std::string_view bytes) {
    found.text += bytes;
    return true;
  }};
  cmd::bucket_scan scanning(e, search, q, take, counts);
  const cmd::archive_answer answer = co_await scanning.run();
  found.covered = answer.covered;
  found.stats = answer.stats;
}

struct scanned_bucket : searched_bucket {
  using searched_bucket::searched_bucket;
  searched find(const query& q, time_histogram* counts = nullptr) {
    return run(q, [&](bucket::object_search& search, searched& found) {
      return scan_objects(host.env(), search, q, counts, found);
    });
  }
  searched find(const parameters& asked) { return find(query_for(asked)); }
  void add_hours(std::uint64_t hours, std::size_t lines_each) {
    for (std::uint64_t hour = 0; hour < hours; ++hour) {
      add(hour_of_lines(hour, lines_each), {.block_records = 500});
    }
  }
};

constexpr std::uint64_t random_hours = 5;

// Adds partitions with and without columns. Some partitions have several overlapping objects.
void fill_at_random(scanned_bucket& b, prng& random) {
  const stream_labels labels = hosts_of_streams();
  for (std::uint64_t hour = 0; hour < random_hours; ++hour) {
    if (random.chance(1, 6)) continue;
    plain_records records = hour_of_lines(hour, 1 + random.below(4000));
    for (const auto& [topic, stream] : {std::pair("api", 8U), std::pair("audit", 9U)}) {
      const plain_records more = hour_of_lines(hour, random.below(300), topic, stream);
      records.insert(records.end(), more.begin(), more.end());
    }
    if (random.chance(1, 2)) {
      b.add_columnar(records, labels);
    } else {
      b.add(records, {.block_records = 20 + random.below(400), .labels = labels});
    }
    if (random.chance(1, 2)) continue;
    records.resize(records.size() / 3);
    records.push_back(
        {ulid::make(first_ms + hour * window_ms + 5, 9, 9999), "audit", "late error"});
    b.add(records, {.labels = labels});
  }
  if (!b.objects.empty() && random.chance(1, 2)) b.build_weeks();
  // Some objects are known only from a listing, so only their name and size are available.
  for (bucket::object_ptr& object : b.objects) {
    if (!random.chance(1, 4)) continue;
    auto unlisted = std::make_shared<bucket::stored_object>();
    unlisted->cluster = object->cluster;
    unlisted->name = object->name;
    unlisted->bytes = object->bytes;
    object = std::move(unlisted);
  }
}

parameters ask_at_random(prng& random) {
  const std::string id = id_in_line(random.below(random_hours), 7, random.below(200));
  const std::vector<std::string> words{"", "error", id, id.substr(3, 9), "abc", "nowhere"};
  parameters asked{{"q", words[random.below(words.size())]}};
  const auto sometimes = [&](const char* name, std::string value) {
    if (random.chance(1, 4)) asked.emplace_back(name, std::move(value));
  };
  const std::uint64_t from = first_ms + random.below(random_hours * window_ms);
  sometimes("from", format(ulid::lowest(from)));
  sometimes("to", format(ulid::highest(from + random.below(2 * window_ms))));
  sometimes("topic", "audit");
  sometimes("where", "host=web8");
  sometimes("where", "status=201");
  sometimes("limit", std::to_string(1 + random.below(2000)));
  sometimes("labels", "1");
  const std::vector<parameters> kinds{{},
                                      {{"order", "desc"}},
                                      {{"count", "1"}},
                                      {{"before", "2"}, {"after", "1"}, {"limit", "150"}},
                                      {{"after", "3"}, {"context", "all"}, {"limit", "150"}}};
  const parameters& kind = kinds[random.below(kinds.size())];
  asked.insert(asked.end(), kind.begin(), kind.end());
  return asked;
}

}  // namespace

TEST_CASE("B2: a query returns the same results from the S3 bucket as from segments on disk") {
  const std::uint64_t seed = GENERATE(range(1U, 9U));
  scanned_bucket b(seed);
  prng random(seed);
  fill_at_random(b, random);
  if (seed % 2 == 0) b.use_cache();
  for (int n = 0; n < 16; ++n) {
    b.memory = random.chance(1, 2) ? 20'000 : bucket::search_memory_default;
    const parameters asked = ask_at_random(random);
    CAPTURE(seed, n, asked);
    query q = b.query_for(asked);
    const searched found = b.find(q);
    REQUIRE(found.covered.missing.empty());
    REQUIRE((found.text == b.on_disk(q)));
    if (!q.count_only) continue;
    q.count_only = false;
    time_histogram ours({first_ms, 600'000, 30}, count_question::make({"status"}, {}).value());
    time_histogram theirs = ours.fresh();
    (void)b.find(q, &ours);
    (void)b.on_disk(q, &theirs);
    REQUIRE(to_json(ours, {}, {}) == to_json(theirs, {}, {}));
  }
}

TEST_CASE(
    "B13 history 4: search results are exact even if objects in the bucket are rewritten during "
    "the search") {
  const auto asked = GENERATE(parameters{{"count", "1"}, {"q", "error"}},
                              parameters{{"q", "abc"}, {"before", "2"}, {"after", "2"}});
  const std::size_t before = GENERATE(3U, 4U, 5U, 6U);
  scanned_bucket b;
  b.add_hours(2, 5000);
  b.server.on_request([&](const sim::s3_request&) {
    if (b.server.requests().size() != before) return;
    for (const std::uint64_t hour : {0U, 1U}) (void)b.filled.put(hour_of_lines(hour, 5000));
  });
  const searched found = b.find(asked);
  CHECK(found.covered.state == coverage_state::full);
  CHECK(found.text == b.on_disk(b.query_for(asked)));
}

TEST_CASE_METHOD(scanned_bucket,
                 "bucket scan: finding the first or last 100 lines needs only a few S3 requests") {
  add_hours(3, 40'000);
  server.faults().delay = 50ms;
  const query q = query_for({{"q", "error"}, {"limit", "100"}, {"order", GENERATE("asc", "desc")}});
  const searched found = find(q);
  CHECK(found.text == on_disk(q));
  CHECK(found.covered.state == coverage_state::full);
  CHECK(found.requests <= 5);
  CHECK(found.took < 300ms);
  CHECK(found.stats.bucket_bytes < objects[0]->bytes / 3);
}

TEST_CASE_METHOD(
    scanned_bucket,
    "bucket scan: weekly indexes find an ID in a year of data without reading most objects") {
  for (std::uint64_t week = 0; week < 52; ++week) {
    for (std::uint64_t hour = 0; hour < 3; ++hour) add(hour_of_lines(week * 168 + hour, 100));
  }
  build_weeks();
  server.faults().delay = 50ms;
  const searched found = find(parameters{{"q", id_in_line(30 * 168 + 1, 7, 50)}});
  CHECK(std::ranges::count(found.text, '\n') == 1);
  CHECK(found.requests <= 1100);
  CHECK(found.took < 3s);
  const auto of_an_hour = [](const sim::s3_request& r) {
    return r.key.find("/hours/") != r.key.npos;
  };
  CHECK(std::ranges::count_if(server.requests(), of_an_hour) <= 5);

  const searched last = find(parameters{{"q", "served"}, {"order", "desc"}, {"limit", "100"}});
  CHECK(std::ranges::count(last.text, '\n') == 100);
  CHECK(last.requests <= 10);
  CHECK(last.took < 500ms);
}

TEST_CASE_METHOD(
    scanned_bucket,
    "B13: a bucket search finds every line even if the weekly index is outdated or damaged") {
  add_hours(2, 5000);
  build_weeks();
  SECTION("an object was rewritten with different block boundaries") {
    (void)filled.put(hour_of_lines(1, 5000), {.block_records = 499});
  }
  SECTION("an object was added after the index was built") {
    plain_records late = hour_of_lines(1, 5000);
    late.back().text += " again";
    add(late);
  }
  SECTION("the weekly index is damaged") {
    for (auto& [key, object] : server.objects()) {
      if (key.ends_with("/00")) object.bytes.assign(object.bytes.size(), '\0');
    }
  }
  const query q = query_for({{"q", id_in_line(1, 7, 4999)}});
  const searched found = find(q);
  CHECK(found.text == on_disk(q));
  CHECK(found.covered.state == coverage_state::full);
}

TEST_CASE_METHOD(scanned_bucket,
                 "bucket scan: even a single thread reads many objects concurrently") {
  add_hours(1000, 1);
  server.faults().delay = 50ms;
  const searched found = find(parameters{{"count", "1"}, {"q", "error"}});
  CHECK(found.text == "1000\n");
  CHECK(server.most_at_once() == 64);
  CHECK(found.took < 2s);
}

TEST_CASE_METHOD(
    scanned_bucket,
    "history 36: a search for `e` stops at the read limit and reports where it stopped") {
  add_hours(20, 5000);
  memory = 400'000;
  bytes_max = 5 * objects[0]->bytes;
  const bool down = GENERATE(false, true);
  const query q = query_for({{"q", "e"}, {"order", down ? "desc" : "asc"}});
  const searched found = find(q);
  CHECK(found.stats.bucket_bytes < bytes_max + memory);
  REQUIRE(found.covered.missing.size() == 1);
  const std::string& said = found.covered.missing[0];
  CHECK_THAT(
      said, Contains("-bucket.query-max") && Catch::Matches(".*rest would read about [12].. MB.*"));
  // The result contains all lines up to the reported time.
  const std::size_t at = said.find(") at ") + 5;
  const auto stop = parse_rfc3339(said.substr(at, said.find(',', at) - at));
  const auto stop_ms = static_cast<std::uint64_t>(unix_ms(stop.value()));
  query done = q;
  (down ? done.from : done.to) = down ? ulid::lowest(stop_ms + 1) : ulid::highest(stop_ms - 1);
  const std::string promised = on_disk(done);
  CHECK(found.text.starts_with(promised));
  CHECK(std::ranges::count(promised, '\n') > 15'000);
}

TEST_CASE_METHOD(scanned_bucket,
                 "history 37: 64 concurrent searches share 64 connections to the bucket fairly") {
  add_hours(25, 1);
  server.faults().delay = 50ms;
  struct one_search {
    one_search(scanned_bucket& b, query asked)
        : q(std::move(asked)),
          from(b.host.env().loop, b.client, *b.kept, b.bytes_max),
          search(b.host.env(), from, q, b.objects, {}) {}
    query q;
    bucket::fetcher from;
    bucket::object_search search;
    searched found;
  };
  std::deque<one_search> all;
  env::task_group tasks(world.loop());
  const auto begin = [&](const parameters& asked) {
    one_search& s = all.emplace_back(*this, query_for(asked));
    tasks.spawn(scan_objects(host.env(), s.search, s.q, nullptr, s.found));
  };
  for (int i = 0; i < 64; ++i) begin({{"q", "e"}, {"count", "1"}});
  world.run_for(400ms);
  begin({{"q", "e"}, {"limit", "1"}});
  CHECK(world.run_until([&] { return !all.back().found.text.empty(); }, 300ms));
  CHECK(tasks.size() > 50);
  world.run(tasks.join());
  CHECK(server.most_at_once() == 64);
  all.pop_back();
  for (const one_search& s : all) CHECK(s.found.text == "25\n");
}

TEST_CASE_METHOD(scanned_bucket,
                 "bucket scan: a search can be cancelled at any time and ends immediately") {
  add_hours(3, 5000);
  server.faults().delay = 50ms;
  memory = 200'000;
  const query q = query_for({{"q", "abc"}, {"after", GENERATE("0", "1")}});
  for (duration after = 0ms; after < 600ms; after += 35ms) {
    bucket::fetcher from(host.env().loop, client, *kept, bytes_max);
    bucket::object_search search(host.env(), from, q, objects, {}, memory);
    searched found;
    env::task_group task(world.loop());
    task.spawn(scan_objects(host.env(), search, q, nullptr, found));
    world.run_for(after);
    task.stop();
    REQUIRE(world.run_until([&] { return task.size() == 0; }, 30ms));
  }
}
