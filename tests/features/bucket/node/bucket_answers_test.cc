// Tests query results for partitions that have moved to the bucket.
#include <sstream>

#include "features/bucket/filled_bucket.h"
#include "features/bucket/node/bucket_cluster.h"
#include "oklog/api/verify_api.h"
#include "oklog/base/prng.h"
#include "oklog/env/task_group.h"

using namespace oklog;
using namespace oklog::node_test;

namespace {

constexpr const char* from_ever = "from=1970-01-01T00:00:00Z";

struct old_answer {
  std::vector<std::string> lines;  // The lines, without their IDs.
  nlohmann::json summary;
  duration took{};
  std::size_t keep_alives = 0;

  std::string coverage() const { return summary.value("coverage", ""); }
  std::string missing() const { return summary.value("missing", nlohmann::json()).dump(); }
  std::string field(const char* name) const { return summary.value(name, ""); }
};

std::string time_of_window(std::uint64_t window) {
  return format_rfc3339(bucket::start_of_window(window));
}

class aging_cluster : public bucket_cluster {
 public:
  explicit aging_cluster(std::size_t count, std::uint64_t seed = 1) : bucket_cluster(count, seed) {
    for (node::config& c : config) c.st.bucket.cache_bytes = 0;
  }

  // Starts the cluster with 100 lines "early N" and 50 lines "later N" that are only in the bucket,
  // and 20 lines "recent N" on disk.
  void start_with_old_hours() {
    start_cluster();
    send_hour(0, first, 100, "early");
    send_hour(0, first + 2, 50, "later");
    upload(2);
    leave_disks();
    send_hour(0, hour() - 1, 20, "recent");
  }
  void upload(std::size_t objects) {
    REQUIRE(soon([&] { return keys("hours/").size() >= objects && !keys("days/").empty(); }));
  }
  void leave_disks() {
    skip(std::chrono::hours(20));
    REQUIRE(soon([&] { return !any_disk_has_old_hours(); }));
  }
  bool any_disk_has_old_hours() {
    for (std::size_t i = 0; i < config.size(); ++i) {
      const auto held = hours_on_disk(i);
      if (!held.empty() && *held.begin() < first + 10) return true;
    }
    return false;
  }

  old_answer ask(std::size_t i, const std::string& parameters) {
    old_answer a;
    const duration begun = world.elapsed();
    std::istringstream body(get(i, "/store/query?summary=1&" + parameters));
    a.took = world.elapsed() - begun;
    for (std::string line; std::getline(body, line);) {
      if (line.starts_with("{\"coverage\"")) {
        a.summary = nlohmann::json::parse(line);
      } else if (line.empty()) {
        ++a.keep_alives;
      } else {
        a.lines.push_back(line.substr(line.find(' ') + 1));
      }
    }
    INFO(body.str());
    REQUIRE(a.summary.is_object());
    return a;
  }
  old_answer ask_all(std::size_t i, const std::string& more = "") {
    return ask(i, from_ever + more);
  }
  nlohmann::json ask_json(std::size_t i, const std::string& target) {
    return nlohmann::json::parse(get(i, target));
  }
  std::string head(std::size_t i, const std::string& target, const std::string& header) {
    return world.run(heading("http://" + host(i).ip() + ":7650" + target, header));
  }
  // Returns everything that a streaming request receives within `d`.
  std::string listen(std::size_t i, const std::string& target, duration d) {
    std::string heard;
    auto reading = listening("http://" + host(i).ip() + ":7650" + target, heard);
    (void)world.run(env::with_timeout(world.loop(), d, "the stream", std::move(reading)));
    return heard;
  }

  std::size_t object_reads() { return requests("GET", "hours/") + requests("GET", "weeks/"); }
  ulid cluster_id() { return parse_ulid(keys("days/").front().substr(5, ulid::text_size)).value(); }

  const std::uint64_t first = hour() - 40;

 private:
  awaitable<std::string> heading(std::string url, std::string header) {
    http::client client(client_env());
    const auto answer = co_await client.head(url);
    co_return answer ? std::string(answer->header(header).value_or("")) : answer.error().what;
  }
  awaitable<result<>> listening(std::string url, std::string& heard) {
    http::client client(client_env());
    CO_TRY_LET(auto answer, co_await client.get(url));
    while (true) {
      CO_TRY_LET(const auto piece, co_await answer.next());
      if (!piece) co_return result<>{};
      heard += *piece;
    }
  }
};

batch random_old_lines(prng& random, std::uint64_t window, std::uint64_t stream) {
  batch b;
  const std::uint32_t topic = b.topic_index(stream % 2 == 0 ? "web" : "db");
  std::uint64_t ms = window * window_ms;
  for (std::uint64_t i = 0, n = 20 + random.next() % 200; i < n; ++i) {
    ms += random.next() % 15'000;
    std::string text = random.next() % 9 == 0 ? "level=error failed" : "level=info served";
    text += " status=" + std::to_string(200 + random.next() % 4 * 100);
    text += " ms=" + std::to_string(random.next() % 1000);
    b.add(ulid::make(ms, stream, i), topic, text);
  }
  return b;
}

// Checks that the coverage is full, and returns the body without its cost and coverage fields.
std::string essence_of(const std::string& body) {
  nlohmann::json j = nlohmann::json::parse(body, nullptr, false);
  if (!j.is_object()) return body;
  for (const char* name : {"answer", "coverage"}) {
    if (j.contains(name)) CHECK(j[name]["coverage"] == "full");
  }
  CHECK(j.value("warnings", nlohmann::json()).dump().find("partial") == std::string::npos);
  for (const char* name : {"answer", "coverage", "warnings"}) j.erase(name);
  if (j.contains("data") && j["data"].is_object()) j["data"].erase("stats");
  return j.dump();
}

std::vector<std::string> questions_of_all_kinds(std::uint64_t first) {
  const std::string begin = time_of_window(first);
  const std::string end = time_of_window(first + 6);
  std::vector<std::string> all{"query?",
                               "query?order=desc&",
                               "query?limit=17&q=failed&",
                               "query?order=desc&limit=33&",
                               "query?topic=db&format=json&",
                               "query?where=status%3E%3D400&where=host%3Dweb1&",
                               "query?q=failed&before=2&after=3&",
                               "query?q=failed&after=1&context=all&",
                               "query?count=1&",
                               "query?count=1&q=status%3D500&",
                               "histogram?buckets=12&",
                               "histogram?by=status&",
                               "fields?name=level&",
                               "fields?sample=100&",
                               "calc?calc=sum(ms),count&by=status&",
                               "patterns?",
                               "labels?",
                               "labels?label=topic&"};
  for (std::string& one : all)
    one.insert(0, "/store/").append("from=" + begin).append("&to=" + end);
  const std::string selector = "%7Bhost%3D%22web1%22%7D";
  for (const std::string& one :
       {"query_range?limit=40&query=" + selector,
        "query_range?step=1800&query=sum(count_over_time(" + selector + "%5B30m%5D))",
        "series?match%5B%5D=" + selector, std::string("labels?")}) {
    all.push_back("/loki/api/v1/" + one);
    all.back().append("&start=" + begin).append("&end=" + end);
  }
  return all;
}

}  // namespace

TEST_CASE(
    "B2: all kinds of queries return the same results after the data has moved from disk to the "
    "bucket",
    "[node]") {
  const std::size_t nodes = GENERATE(as<std::size_t>(), 1, 3);
  aging_cluster c(nodes, nodes);
  c.start_cluster();
  prng random(nodes);
  // Blocks uploads, because overlapping objects would inflate label counts.
  c.s3.faults().read_only = true;
  for (std::uint64_t stream = 1; stream <= 8; ++stream) {
    const batch lines = random_old_lines(random, c.first + stream % 5, stream);
    REQUIRE(c.send_records(stream % nodes, lines));
  }
  c.world.run_for(std::chrono::seconds(5));
  c.s3.faults().read_only = false;
  c.upload(5);
  const std::vector<std::string> questions = questions_of_all_kinds(c.first);
  std::vector<std::string> before;
  before.reserve(questions.size());
  for (const std::string& q : questions) before.push_back(essence_of(c.get(0, q)));
  c.leave_disks();
  for (std::size_t i = 0; i < questions.size(); ++i) {
    INFO(questions[i]);
    const std::size_t reads = c.object_reads();
    CHECK(essence_of(c.get(i % nodes, questions[i])) == before[i]);
    CHECK(c.object_reads() > reads);
  }
}

TEST_CASE("B2: lines that are in two objects and also on a disk are counted only once", "[node]") {
  aging_cluster c(1);
  c.start_cluster();
  const batch lines = c.lines_of_hour(c.first, 100);
  REQUIRE(c.send_records(0, lines));
  c.upload(1);
  test::plain_records some;
  lines.for_each([&](const record_view& r) {
    if (r.id.seq() < 60) some.push_back({r.id, "web", std::string(r.text)});
  });
  some.push_back({ulid::make(c.first * window_ms, 99, 0), "web", "only here"});
  // Simulates the upload of an incomplete replica, in the same or a different retention class.
  const std::uint32_t shard = GENERATE(0U, 0x21U << class_shift);
  test::filled_bucket(c.s3, c.cluster_id()).put(some, {.shard = shard});
  c.leave_disks();
  const auto check_all = [&c] {
    CHECK(c.ask_all(0).lines.size() == 101);
    CHECK(c.ask_all(0, "&count=1").lines == std::vector<std::string>{"101"});
    CHECK(c.ask_all(0, "&count=1&q=line").lines == std::vector<std::string>{"100"});
  };
  check_all();
  REQUIRE(c.send_records(0, lines));  // An agent sends the lines again.
  check_all();
  REQUIRE(c.soon([&] { return c.any_disk_has_old_hours(); }));
  check_all();
}

TEST_CASE(
    "B2 history 9: a search finds both late lines and the rest of their partition in the bucket",
    "[node]") {
  aging_cluster c(2);
  c.start_with_old_hours();
  c.send_hour(1, c.first, 5, "late");
  const auto complete = [&c] {
    const old_answer a = c.ask_all(0, "&count=1");
    CHECK(a.coverage() == "full");
    REQUIRE(a.lines == std::vector<std::string>{"175"});
  };
  REQUIRE(c.soon([&] { return complete(), c.any_disk_has_old_hours(); }));
  REQUIRE(c.soon([&] { return complete(), !c.any_disk_has_old_hours(); }));
  complete();
  CHECK(c.ask_all(1, "&q=late+").lines.size() == 5);
}

TEST_CASE("B6 history 19: a partition that moves to the bucket during queries is always found",
          "[node]") {
  aging_cluster c(3);
  c.start_cluster();
  c.send_hour(0, c.first, 30);
  c.upload(1);
  c.skip(std::chrono::hours(20));
  c.world.net().set_latency(std::chrono::milliseconds(1), std::chrono::milliseconds(60));
  std::size_t turn = 0;
  const auto found_and_moved = [&] {
    const bool moved = !c.any_disk_has_old_hours();
    const old_answer a = c.ask_all(++turn % 3);
    INFO(a.summary);
    REQUIRE(a.lines.size() == 30);
    return moved && a.coverage() == "full";
  };
  CHECK(c.soon(found_and_moved));
  CHECK(turn > 1);
}

TEST_CASE(
    "B6 history 20: a node with an outdated bucket listing marks results for old data as partial",
    "[node]") {
  aging_cluster c(2);
  c.start_with_old_hours();
  c.world.net().block("n1", "bucket");
  c.world.run_for(bucket_cluster::hold);
  // This hour has no object, and only a fresh listing can confirm that.
  const std::string quiet_hour =
      "from=" + time_of_window(c.first - 2) + "&to=" + time_of_window(c.first - 1);
  const old_answer a = c.ask(1, quiet_hour);
  CHECK(a.coverage() == "partial");
  CHECK_THAT(a.missing(), Catch::Contains("has been unable to list the bucket"));
  CHECK(c.status(1)["answers"]["coverage"] == "partial");
  CHECK(c.ask(0, quiet_hour).coverage() == "full");
  CHECK(c.status(0)["answers"]["coverage"] == "full");
  c.world.net().heal();
  CHECK(c.soon([&] { return c.ask(1, quiet_hour).coverage() == "full"; }));
}

TEST_CASE("B6: after startup, only queries for old data wait until the bucket has been listed",
          "[node]") {
  aging_cluster c(1);
  c.start_with_old_hours();
  c.stop(0);
  c.s3.faults().delay = std::chrono::milliseconds(200);
  REQUIRE(c.start(0));
  CHECK(c.ask(0, "from=24h").took < std::chrono::milliseconds(100));
  const old_answer old = c.ask_all(0);
  CHECK(old.coverage() == "full");
  CHECK(old.lines.size() == 170);

  c.stop(0);
  c.s3.faults().delay = std::chrono::hours(1);
  REQUIRE(c.start(0));
  const old_answer without = c.ask_all(0);
  CHECK_THAT(without.missing(), Catch::Contains("has not listed the bucket since it started"));
  CHECK(without.lines.size() == 20);
  CHECK(without.took < std::chrono::seconds(4));
  CHECK(c.ask_all(0).took < std::chrono::milliseconds(100));
}

TEST_CASE(
    "B7: queries for the last day do not read from the bucket, so an unresponsive bucket does not "
    "slow them down",
    "[node]") {
  aging_cluster c(GENERATE(as<std::size_t>(), 1, 2));
  c.start_with_old_hours();
  c.world.net().set_latency(std::chrono::milliseconds(1), std::chrono::milliseconds(1));
  const std::vector<std::string> questions{"from=24h", "from=24h&count=1", "from=24h&q=7&before=3",
                                           from_ever + std::string("&order=desc&limit=20"),
                                           from_ever + std::string("&bucket=no")};
  std::vector<old_answer> before;
  before.reserve(questions.size());
  for (const std::string& q : questions) before.push_back(c.ask(0, q));
  c.s3.faults().delay = std::chrono::hours(1);
  // The listing is still fresh in the first round, and stale in the second.
  for (int round = 0; round < 2; ++round) {
    c.s3.requests().clear();
    for (std::size_t i = 0; i < questions.size(); ++i) {
      INFO(questions[i]);
      const old_answer a = c.ask(0, questions[i]);
      CHECK(a.coverage() == "full");
      CHECK(a.lines == before[i].lines);
      // A new connection to the other node takes 2 ms, and the pool's delays are random.
      CHECK(a.took <= before[i].took + std::chrono::milliseconds(6));
    }
    CHECK(c.ask_json(0, "/store/labels?from=24h")["answer"]["coverage"] == "full");
    const nlohmann::json patterns = c.ask_json(0, "/store/patterns?new_since=3h");
    CHECK(patterns["new"]["reason"] == "disks_only");
    CHECK(patterns["new"]["checked_from_ms"] > (c.first + 2) * window_ms);
    const std::string streamed = c.listen(0, "/store/stream?from=24h&summary=1", c.hold / 5);
    CHECK_THAT(streamed, Catch::Contains("recent 19") && !Catch::Contains("partial"));
    CHECK(c.object_reads() == 0);
    c.world.run_for(c.hold);
  }
  CHECK(c.ask_all(0, "&order=desc&limit=21").coverage() == "partial");
}

TEST_CASE("B7 history 21: stores with different retention cutoffs leave no gap in results",
          "[node]") {
  aging_cluster c(2);
  c.config[1].st.log.retention.retain = std::chrono::hours(58);
  c.start_cluster();
  c.send_hour(0, c.first, 10);
  c.send_hour(0, c.first + 2, 10);
  c.upload(2);
  c.skip(std::chrono::hours(20));
  REQUIRE(c.soon([&] { return c.hours_on_disk(0).empty() && c.hours_on_disk(1).size() == 1; }));
  c.s3.requests().clear();
  CHECK(c.ask_all(0).lines.size() == 20);
  const std::string later = c.keys("hours/").back().substr(5);
  CHECK(c.requests("GET", later) == 0);

  c.stop(1);
  const old_answer a = c.ask_all(0);
  CHECK(a.lines.size() == 20);
  CHECK(a.coverage() == "degraded");
  CHECK(c.requests("GET", later) > 0);
}

TEST_CASE("B7: a partition is read from the bucket if its last replica on disk is damaged",
          "[node]") {
  aging_cluster c(2);
  c.config[1].st.log.retention.retain = std::chrono::hours(100);
  c.start_cluster();
  c.send_hour(0, c.first, 10);
  c.upload(1);
  c.skip(std::chrono::hours(20));
  REQUIRE(c.soon([&] { return c.hours_on_disk(0).empty(); }));
  const std::string file = c.config[1].st.log.path + "/" + c.segments_on_disk(1).at(0);
  c.host(1).disk().bit_flip(file, 150);
  c.s3.requests().clear();
  const std::string parameters = GENERATE("", "&order=desc&limit=10");
  const old_answer a = c.ask_all(0, parameters);
  CHECK(a.lines.size() == 10);
  CHECK(a.coverage() == "degraded");
  CHECK(c.object_reads() > 0);
}

TEST_CASE(
    "B7: partitions adopted from another cluster are read from the bucket, however recent they are",
    "[node]") {
  aging_cluster c(1);
  test::filled_bucket burned(c.s3);
  burned.put({{ulid::make(c.first * window_ms, 1, 0), "web", "before the fire"}});
  burned.write_manifests();
  c.start_cluster();
  CHECK(c.ask_all(0).lines.empty());
  REQUIRE(c.soon([&] { return c.keys("/alive").size() == 1; }));
  const std::string id = c.keys("/alive").front().substr(5, ulid::text_size);
  test::filled_bucket(c.s3, parse_ulid(id).value()).adopt(test::filled_cluster);
  c.stop(0);
  REQUIRE(c.start(0));
  CHECK(c.ask_all(0).lines == std::vector<std::string>{"before the fire"});

  // The adoption is recorded only in the bucket. A node that cannot list the bucket therefore
  // reports a later time in `since`, the start of the range that has complete results.
  c.stop(0);
  c.s3.faults().away = true;
  REQUIRE(c.start(0));
  CHECK(c.ask_all(0).field("since") == time_of_window(c.hour()));
}

TEST_CASE(
    "B8: a query result reports the earliest time covered by the bucket and by the local disks",
    "[node]") {
  aging_cluster c(GENERATE(as<std::size_t>(), 1, 2));
  c.start_with_old_hours();
  const old_answer all = c.ask_all(0);
  const std::string floor = all.field("on_disks_since");
  CHECK(all.coverage() == "full");
  CHECK(all.lines.size() == 170);
  CHECK(all.field("since") == time_of_window(c.first / 24 * 24));
  CHECK(floor > time_of_window(c.first + 2));
  CHECK(all.summary["nodes"] == c.config.size());

  c.s3.requests().clear();
  const old_answer few = c.ask_all(0, "&order=desc&limit=21");
  CHECK(few.lines.back() == "later 49");
  CHECK(few.summary["bucket"]["requests"] == c.object_reads());
  CHECK(few.summary["bucket"]["bytes"] > 0);

  c.s3.requests().clear();
  const old_answer disks = c.ask_all(0, "&bucket=no");
  CHECK(disks.lines.size() == 20);
  CHECK(disks.field("since") == floor);
  CHECK(disks.field("on_disks_since") == floor);
  const std::string target = std::string("/store/query?") + from_ever;
  CHECK(c.head(0, target, "X-Oklog-On-Disks-Since") == floor);
  CHECK(c.head(0, target, "X-Oklog-Segments-Queried") == "3");
  CHECK(c.object_reads() == 0);
  CHECK(!c.ask(0, "from=" + floor).summary.contains("on_disks_since"));
}

TEST_CASE("B8: if an object is lost, only queries that need that object return partial results",
          "[node]") {
  aging_cluster c(1);
  c.start_with_old_hours();
  const std::string lost = c.keys("hours/").front();
  c.s3.objects().erase(lost);
  for (int round = 0; round < 2; ++round) {  // Runs before and after a listing shows the loss.
    const old_answer a = c.ask_all(0);
    CHECK(a.coverage() == "partial");
    CHECK_THAT(a.missing(), Catch::Contains(lost.substr(5)));
    CHECK(a.lines.size() == 70);
    CHECK(c.ask_all(0, "&limit=1").coverage() == "partial");
    CHECK(c.ask_all(0, "&count=1").coverage() == "partial");
    CHECK(c.ask_all(0, "&order=desc&limit=71").coverage() == "partial");
    CHECK(c.ask_json(0, "/store/labels?from=100h")["answer"]["coverage"] == "partial");
    CHECK(c.ask_all(0, "&order=desc&limit=20").coverage() == "full");
    CHECK(c.ask(0, "from=" + time_of_window(c.first + 1)).coverage() == "full");
    CHECK_THAT(c.listen(0, "/store/stream?from=100h&summary=1", std::chrono::seconds(7)),
               Catch::Contains("later 49") && Catch::Contains("partial"));
  }
}

TEST_CASE("B8 history 22: an object that expires while it is being read is not reported as lost",
          "[node]") {
  aging_cluster c(1);
  c.start_with_old_hours();
  const std::string object = c.keys("hours/").front();
  const std::string key = c.keys("days/" + bucket::format_day(c.first / 24)).back();
  const auto name = bucket::parse_manifest_key(key.substr(5)).value();
  auto list = bucket::unpack_manifest(c.cluster_id(), name, c.s3.objects().at(key).bytes).value();
  list.entries.front().state = bucket::object_state::expired;
  list.replaces = {name.hash};
  test::filled_bucket others(c.s3, c.cluster_id());
  c.s3.on_request([&](const sim::s3_request& r) {
    if (r.key == object && c.s3.objects().erase(object) > 0) others.write_manifest(list);
  });
  const old_answer a = c.ask_all(0);
  c.s3.on_request([](const sim::s3_request&) {});
  INFO(a.summary);
  CHECK(a.coverage() == "full");
  CHECK(a.lines.size() == 70);
  CHECK(a.field("since") == time_of_window(c.first + 1));
}

TEST_CASE(
    "B8 history 15: a store without a bucket reports the earliest time covered by the local disks",
    "[node]") {
  aging_cluster c(2);
  c.start_with_old_hours();
  c.stop(1);
  c.config[1].st.bucket = {};
  REQUIRE(c.start(1));
  REQUIRE(c.soon([&] { return c.ask_all(1).coverage() == "full"; }));
  const old_answer without = c.ask_all(1);
  CHECK(without.lines.size() == 20);
  CHECK(without.field("since") > time_of_window(c.first + 2));
  CHECK(!without.summary.contains("on_disks_since"));
  CHECK(c.ask_all(0).lines.size() == 170);
}

TEST_CASE(
    "B8 history 38: a user who may read only one topic learns nothing about other topics in the "
    "bucket",
    "[node]") {
  aging_cluster c(1);
  c.start_cluster();
  c.send_hour(0, c.first, 10, "open", "web");
  c.send_hour(0, c.first, 10, "secret", "db");
  c.send_hour(0, c.first + 1, 10, "secret", "db");
  c.upload(2);
  c.leave_disks();
  c.stop(0);
  c.host(0).disk().plant_file("access", "guest read web from:10.0.0.0/8\n");
  c.config[0].access.file = "access";
  REQUIRE(c.start(0));
  c.s3.objects().erase(c.keys("hours/").back());
  const old_answer a = c.ask_all(0, "&after=5&context=all");
  CHECK(a.coverage() == "full");
  CHECK(a.lines.size() == 10);
  CHECK(!a.summary.contains("bucket"));
  CHECK(c.ask_all(0, "&topic=db").lines.empty());
  CHECK_THAT(c.get(0, "/store/labels?label=topic&from=100h"),
             Catch::Contains("web") && !Catch::Contains("db"));

  c.s3.objects().erase(c.keys("hours/").front());
  const old_answer lacking = c.ask_all(0);
  CHECK(lacking.coverage() == "partial");
  CHECK_THAT(lacking.missing(), Catch::Contains("bucket") && !Catch::Contains("hours/"));
}

TEST_CASE("R11: the status reports a damaged object that a search has found", "[node]") {
  aging_cluster c(1);
  c.start_with_old_hours();
  c.s3.objects().at(c.keys("hours/").front()).bytes[150] ^= 1;
  REQUIRE(c.ask_all(0).coverage() == "partial");
  CHECK(c.says(0, c.keys("hours/").front().substr(c.keys("hours/").front().rfind('/'))));
  CHECK_THAT(c.get(0, "/-/status?nodes=1"), Catch::Contains("Query results may be incomplete."));
}

TEST_CASE("bucket: an unresponsive bucket delays only the first search, and by at most 5 seconds",
          "[node]") {
  aging_cluster c(GENERATE(as<std::size_t>(), 1, 3));
  for (node::config& one : c.config) one.st.bucket.timing.hold = std::chrono::minutes(2);
  c.start_with_old_hours();
  c.s3.faults().silent = true;
  const old_answer first = c.ask_all(0);
  CHECK(first.took <= std::chrono::seconds(5));
  CHECK(first.coverage() == "partial");
  CHECK(first.lines.size() == 20);
  CHECK(c.says(0, "searches cannot read from the bucket s3://logs/prod"));
  CHECK(c.says(0, "has sent nothing for 4s"));
  CHECK_THAT(c.get(0, "/-/status?nodes=1"), Catch::Contains("Query results may be incomplete."));
  for (int round = 0; round < 12; ++round) {
    const old_answer later = c.ask_all(0);
    CHECK(later.took < std::chrono::milliseconds(200));
    CHECK(later.coverage() == "partial");
    CHECK(later.lines.size() == 20);
    c.world.run_for(std::chrono::seconds(10));
    CHECK(c.metric(0, "oklog_bucket_usable") == "0");
  }
  c.s3.faults().silent = false;
  CHECK(c.soon([&] { return !c.says(0, "the bucket s3://"); }, std::chrono::minutes(1)));
  CHECK(c.ask_all(0).lines.size() == 170);
}

TEST_CASE(
    "bucket: a search returns the newest lines from disk without waiting for an unresponsive "
    "bucket",
    "[node]") {
  aging_cluster c(1);
  c.start_with_old_hours();
  c.s3.faults().silent = true;
  const std::string target = "/store/query?order=desc&" + std::string(from_ever);
  CHECK_THAT(c.listen(0, target, std::chrono::seconds(1)), Catch::Contains("recent 0\n"));
}

TEST_CASE("bucket: a query result is still complete if a single request to the bucket hangs",
          "[node]") {
  aging_cluster c(1);
  for (node::config& one : c.config) one.st.bucket.timing.hold = std::chrono::minutes(2);
  c.start_with_old_hours();
  int reads = 0;
  c.s3.on_request(
      [&](const sim::s3_request& r) { c.s3.faults().silent = r.method == "GET" && ++reads == 1; });
  const old_answer a = c.ask_all(0);
  CHECK(a.coverage() == "full");
  CHECK(a.took < std::chrono::seconds(5));
  c.s3.on_request({});
}

TEST_CASE("bucket: the status reports objects in an archive storage class until they are restored",
          "[node]") {
  aging_cluster c(1);
  c.start_with_old_hours();
  for (const std::string& key : c.keys("/hours/")) c.s3.objects().at(key).archived = true;
  CHECK(c.ask_all(0).coverage() == "partial");
  CHECK(c.says(0, "an archive "));
  c.skip(24 * c.hold);
  CHECK(c.soon([&] { return c.says(0, "objects in the bucket are in an archive class"); }));
  CHECK_FALSE(c.says(0, "searches cannot read"));
  for (const bool read : {false, true}) {
    api::verify_answer said;
    const api::bucket_check what{read};
    const std::string node = c.host(0).ip() + ":7650";
    CHECK_FALSE(c.world.run(api::ask_bucket_verify(c.client_env(), node, what, said, [] {})));
    CHECK_THAT(said.error, Catch::Contains("in an archive storage class"));
    CHECK(said.damaged.empty());
  }
  for (const std::string& key : c.keys("/hours/")) c.s3.objects().at(key).archived = false;
  c.skip(24 * c.hold);
  CHECK(c.soon([&] { return !c.says(0, "an archive "); }));
}

TEST_CASE("bucket: a search waits for a slow bucket and sends keep-alives to the client",
          "[node]") {
  aging_cluster c(2);
  for (node::config& one : c.config) one.st.bucket.timing.hold = std::chrono::minutes(2);
  c.start_with_old_hours();
  c.s3.faults().delay = std::chrono::seconds(8);
  // Until the first slow response arrives, a slow bucket looks the same as a hanging one.
  CHECK(c.ask_all(0, "&q=early").coverage() == "partial");
  REQUIRE(c.soon([&] { return !c.says(0, "searches cannot read"); }, std::chrono::seconds(12)));
  const old_answer a = c.ask_all(0, "&q=early");
  CHECK(a.coverage() == "full");
  CHECK(a.lines.size() == 100);
  CHECK(a.keep_alives > 0);
  // Label queries cannot send keep-alives, so they return a partial result instead of waiting.
  const nlohmann::json labels = c.ask_json(0, "/store/labels?from=100h");
  CHECK(labels["answer"]["coverage"] == "partial");
  CHECK(labels["all"]["lines"] == 20);
}

TEST_CASE(
    "bucket: a count that reaches the -bucket.query-max limit is marked as partial but still "
    "includes the lines on disk",
    "[node]") {
  aging_cluster c(1);
  c.config[0].st.bucket.query_bytes_max = 1;
  c.start_with_old_hours();
  const old_answer a = c.ask_all(0, "&count=1&q=e");
  CHECK(a.coverage() == "partial");
  CHECK_THAT(a.missing(), Catch::Contains("-bucket.query-max"));
  CHECK(std::stoi(a.lines.at(0)) >= 20);
}

TEST_CASE("K67: a sorted result includes the lines in the bucket", "[node]") {
  aging_cluster c(GENERATE(as<std::size_t>(), 1, 3));
  c.start_with_old_hours();
  const std::string sorted =
      std::string("/store/sorted?format=raw&extract=%20(%3FP%3Cn%3E%5Cd%2B)&") + from_ever;
  CHECK(c.get(0, sorted + "&sort=n&limit=2") == "early 99\nearly 98\n");
  CHECK(c.get(0, sorted + "&sort=n:asc&limit=4") == "early 0\nlater 0\nrecent 0\nearly 1\n");
}
