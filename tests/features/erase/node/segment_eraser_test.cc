// Tests that running nodes remove erased lines from segments and never store late matching lines.
#include "features/erase/node/erasure_cluster.h"

using namespace oklog;
using namespace oklog::node_test;
using namespace std::chrono_literals;

namespace {

const std::string rewrites_metric = "oklog_store_erasure_rewrites_total";
const std::string checks_metric = "oklog_store_erasure_checks_total";

// Returns one stream with `each` lines "WORD N" for every word.
batch lines_with_words(erasure_cluster& c, std::uint64_t window, std::uint64_t each,
                       const std::vector<std::string>& words) {
  std::uint64_t n = 0;
  batch all;
  c.lines_of_hour(window, each * words.size()).for_each([&](record_view r) {
    std::string text = words[n % words.size()];
    text += " " + std::to_string(n++);
    r.text = text;
    all.add(r);
  });
  return all;
}

void store_lines(erasure_cluster& c, std::size_t to, const batch& lines) {
  REQUIRE(c.send_records(to, lines));
  c.world.run_for(8s);
}

// Returns true if any segment contains `text` at any time during the next five seconds.
bool reaches_a_segment(erasure_cluster& c, const std::string& text) {
  for (int look = 0; look < 50; ++look) {
    c.world.run_for(100ms);
    for (const std::string& file : c.files_with(text)) {
      if (file.find("Z-s") != std::string::npos) return true;
    }
  }
  return false;
}

std::string receipt_of_node(erasure_cluster& c, const ulid& id, std::size_t i) {
  std::string obstacles;
  for (const api::location_receipt& place : c.receipt(id).nodes) {
    if (format(place.node) != c.id(i)) continue;
    for (const std::string& obstacle : place.obstacles) obstacles += obstacle;
  }
  return obstacles;
}

}  // namespace

TEST_CASE(
    "E2 history 3: matching lines from an agent that was offline during an erasure are never "
    "stored",
    "[node]") {
  erasure_cluster c(2);
  c.start_cluster();
  const std::uint64_t then = c.hour() - 20;
  store_lines(c, 0, lines_with_words(c, then, 5, {"secret", "other"}));
  const ulid id = c.erase({{"q", "secret"}});
  REQUIRE(c.soon_gone(id));

  REQUIRE(c.send_records(1, lines_with_words(c, then - 1, 7, {"secret", "other"})));
  CHECK_FALSE(reaches_a_segment(c, "secret"));
  CHECK(c.soon_gone(id));
  CHECK(c.files_with("secret").empty());
  CHECK(c.lines(0).size() == 12);
  CHECK(c.receipt(id, 0).late_lines == 7);
  CHECK(c.receipt(id, 1).late_lines == 7);
}

TEST_CASE(
    "E2 history 4: erased lines that are resent with new IDs are erased again, but newer lines are "
    "kept",
    "[node]") {
  erasure_cluster c(1);
  c.start_cluster();
  const std::uint64_t then = c.hour() - 2;
  store_lines(c, 0, c.lines_of_hour(then, 4, "secret"));
  const ulid id = c.erase({{"q", "secret"}});
  store_lines(c, 0, c.lines_of_hour(then, 4, "secret"));
  CHECK(c.receipt(id).lines == 8);
  CHECK(c.soon_gone(id));
  CHECK(c.files_with("secret").empty());
  REQUIRE(c.send(0, "secret of today\n"));
  c.world.run_for(5s);
  CHECK(c.lines(0) == std::vector<std::string>{"secret of today"});
}

TEST_CASE(
    "E2: matching lines that arrive late are recorded in the erasure list before the ingester "
    "deletes them",
    "[node]") {
  erasure_cluster c(1);
  c.start_cluster();
  store_lines(c, 0, c.lines_of_hour(c.hour() - 2, 4, "secret"));
  REQUIRE(c.soon_gone(c.erase({{"q", "secret"}})));
  sim::disk& disk = c.host(0).stored();
  std::vector<std::size_t> listed_then;
  disk.watch_names([&](const std::string& from, const std::string& to) {
    const auto bytes = to.empty() ? disk.contents(from) : std::nullopt;
    if (!bytes || !erasure_cluster::has_text(*bytes, "secret again")) return;
    const std::string dir = c.config[0].st.log.path + "/erasures";
    for (const std::string& name : disk.synced_names(dir)) {
      std::string path = dir + "/";
      path += name;
      const auto kept = decode_erasure(disk.synced_contents(path).value_or(""));
      if (kept) listed_then.push_back(kept->list->size());
    }
  });
  store_lines(c, 0, c.lines_of_hour(c.hour() - 2, 3, "secret again"));
  disk.watch_names({});
  CHECK(listed_then == std::vector<std::size_t>{7});
}

TEST_CASE("E2 history 5: an erasure with a negated query does not erase lines that arrive later",
          "[node]") {
  erasure_cluster c(1);
  c.start_cluster();
  const std::uint64_t then = c.hour() - 2;
  store_lines(c, 0, c.lines_of_hour(then, 3, "kept", "web"));
  store_lines(c, 0, c.lines_of_hour(then, 4, "shown", "mail"));
  const ulid id = c.erase({{"where", "topic!=web"}});
  store_lines(c, 0, c.lines_of_hour(then, 5, "late", "mail"));
  CHECK(c.soon_gone(id));
  CHECK(c.lines(0, "q=shown").empty());
  CHECK(c.lines(0, "q=late").size() == 5);
  CHECK(c.lines(0, "q=kept").size() == 3);
}

TEST_CASE("E2: lines held only by a store that is down are erased when it returns", "[node]") {
  erasure_cluster c(3);
  for (node::config& config : c.config) config.st.replication_factor = 1;
  c.start_cluster();
  for (std::uint64_t back = 1; back <= 12; ++back) {
    REQUIRE(c.send_records(0, lines_with_words(c, c.hour() - back, 2, {"secret", "other"})));
  }
  c.world.run_for(8s);
  REQUIRE_FALSE(c.segments_on_disk(2).empty());
  c.kill(2);
  c.world.run_for(20s);
  const ulid id = c.erase({{"q", "secret"}}, 0, true);
  REQUIRE(c.receipt(id).lines < 24);
  REQUIRE(c.start(2));
  CHECK(c.soon_gone(id));
  CHECK(c.receipt(id).lines == 24);
  CHECK(c.files_with("secret").empty());
  CHECK(c.lines(0).size() == 24);
}

TEST_CASE(
    "E6 history 12: erased lines that are resent with the same IDs are accepted but not stored",
    "[node]") {
  erasure_cluster c(2);
  c.start_cluster();
  const batch lines = c.lines_of_hour(c.hour() - 2, 6, "secret");
  store_lines(c, 0, lines);
  // A negated query is not run on later lines, so only the list of erased records applies.
  const ulid id = c.erase({{"q", "secret"}, {"not", "nothing"}});
  REQUIRE(c.soon_gone(id));
  REQUIRE(c.send_records(1, lines));
  CHECK_FALSE(reaches_a_segment(c, "secret"));
  CHECK(c.files_with("secret").empty());
  CHECK(c.segments_on_disk(0).empty());
}

TEST_CASE("E6 history 14: a new store loads the erasure lists before it copies any segments",
          "[node]") {
  erasure_cluster c(2);
  c.config[0].st.erase_delay = 9min;
  c.config[0].gossip.alone_after = 1s;
  REQUIRE(c.start(0));
  c.world.run_for(15s);
  store_lines(c, 0, lines_with_words(c, c.hour() - 2, 5, {"secret", "other"}));
  c.erase({{"q", "secret"}});
  REQUIRE(c.start(1));
  REQUIRE(c.soon([&] { return !c.segments_on_disk(1).empty(); }));
  c.world.run_for(5s);
  const std::vector<std::string> files = c.files_with("secret");
  REQUIRE(files.size() == 1);
  CHECK(files[0].starts_with("n0:"));
  CHECK(c.metric(1, rewrites_metric) == "0");
  CHECK(c.files_with("other").size() == 2);
}

TEST_CASE("E9: each store rewrites a file only once for all pending erasures", "[node]") {
  erasure_cluster c(2);
  for (node::config& config : c.config) config.st.erase_delay = 20s;
  c.start_cluster();
  store_lines(c, 0, lines_with_words(c, c.hour() - 2, 5, {"anna", "bert", "cleo", "other"}));
  store_lines(c, 0, c.lines_of_hour(c.hour() - 3, 5, "other"));
  ulid last;
  for (const char* name : {"anna", "bert", "cleo"}) {
    last = c.erase({{"q", name}});
    c.world.run_for(15s);
    CHECK(c.files_with("anna").size() == 2);
    CHECK_FALSE(c.receipt(last).gone);
  }
  CHECK(c.soon_gone(last, 0, 15s));
  for (const char* name : {"anna", "bert", "cleo"}) CHECK(c.files_with(name).empty());
  CHECK(c.metric(0, rewrites_metric) == "1");
  CHECK(c.metric(1, rewrites_metric) == "1");
  CHECK(c.lines(1).size() == 10);
}

TEST_CASE(
    "E9: a continuous series of new erasures delays the rewriting of a file by at most ten minutes",
    "[node]") {
  erasure_cluster c(1);
  c.config[0].st.erase_delay = 5min;
  c.start_cluster();
  store_lines(c, 0, lines_with_words(c, c.hour() - 2, 2, {"anna", "bert", "cleo", "other"}));
  for (const char* name : {"anna", "bert", "cleo"}) {
    CHECK_FALSE(c.files_with("anna").empty());
    c.erase({{"q", name}});
    c.world.run_for(3s);
    c.skip(205s);
  }
  CHECK(c.files_with("anna").empty());
  CHECK(c.metric(0, rewrites_metric) == "1");
}

TEST_CASE(
    "E9, C10: an erasure waits for free disk space before rewriting a file, and its receipt "
    "reports the wait",
    "[node]") {
  erasure_cluster c(1);
  c.config[0].st.erase_delay = 10s;
  c.start_cluster();
  store_lines(c, 0, lines_with_words(c, c.hour() - 2, 50, {"secret", "other"}));
  const ulid id = c.erase({{"q", "secret"}});
  c.host(0).stored().set_capacity(c.host(0).stored().used() + 100);
  c.world.run_for(15s);
  CHECK_THAT(receipt_of_node(c, id, 0), Catch::Contains("free disk space"));
  c.host(0).stored().set_capacity(std::uint64_t{1} << 40);
  CHECK(c.soon_gone(id));
  CHECK(c.files_with("secret").empty());
  CHECK(c.lines(0).size() == 50);
}

TEST_CASE(
    "E11 history 23, E8 history 19: after a restart, only files that were added by hand are "
    "checked for erased lines",
    "[node]") {
  erasure_cluster c(1);
  c.start_cluster();
  store_lines(c, 0, lines_with_words(c, c.hour() - 2, 5, {"secret", "other"}));
  store_lines(c, 0, c.lines_of_hour(c.hour() - 3, 5, "other"));
  const std::string path = c.files_with("secret").at(0).substr(3);
  const std::string backup = env::read_file(c.host(0).stored(), path, 1 << 20).value();
  const ulid id = c.erase({{"q", "secret"}});
  REQUIRE(c.soon_gone(id));
  c.stop(0);
  REQUIRE(c.start(0));
  c.world.run_for(5s);
  CHECK(c.metric(0, checks_metric) == "0");
  CHECK(c.metric(0, "oklog_store_missing_segments") == "0");

  c.stop(0);
  c.host(0).stored().plant_file(path, backup);
  REQUIRE(c.start(0));
  CHECK(c.lines(0, "q=secret").empty());
  CHECK(c.soon([&] { return c.files_with("secret").empty(); }));
  CHECK(c.metric(0, checks_metric) == "2");  // Checked against the list and the query.
  CHECK(c.lines(0).size() == 10);
}
