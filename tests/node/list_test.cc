// Tests lists on complete clusters, including queries, storage limits, alerts and older nodes.
#include "features/erase/node/erasure_cluster.h"
#include "features/standing/alert_rule.h"
#include "features/standing/node/job_scheduler.h"
#include "features/standing/standing_api.h"
#include "node/lists/list_shelf.h"
#include "oklog/api/document_api.h"
#include "oklog/query/list_file.h"

using namespace oklog;
using namespace oklog::node_test;
using namespace std::chrono_literals;

namespace {

constexpr cluster::formats before_lists = cluster::all_formats & ~cluster::lists_format;

list_ptr list_of_lines(const std::string& file) {
  return api::named_list(read_list_file(file, {}).value().text).value();
}

// Returns a list of just under 16 MiB that has few, long entries.
list_ptr largest_list(char letter) {
  std::string text = "oklog list 1 exact\n";
  for (int i = 1000; i < 5000; ++i) text.append(std::to_string(i)).append(4000, letter) += '\n';
  return api::named_list(std::move(text)).value();
}

class list_cluster : public erasure_cluster {
 public:
  using erasure_cluster::erasure_cluster;

  std::string url(std::size_t i) { return "http://" + host(i).ip() + ":7650"; }
  result<> put(std::size_t i, const list_ptr& list, api::list_use use = api::list_use::search) {
    return world.run(api::send_list(http::client(client_env()), url(i), list, use));
  }
  // Returns "entry:lines:hosts " for each row, followed by the coverage.
  std::string sightings(std::size_t i, const list_ptr& list, const std::string& more = "") {
    std::string body =
        get(i, "/store/sightings?from=1970-01-01T00:00:00Z&list=" + list->name() + more);
    const auto said = nlohmann::json::parse(body, nullptr, false);
    if (!said.is_object()) return body;
    std::string all;
    for (const auto& row : said["rows"]) {
      all.append(row["entry"].get<std::string>()).append(":").append(row["lines"].dump());
      all.append(":").append(std::to_string(row["hosts"].size())) += ' ';
    }
    return all + said["coverage"]["coverage"].get<std::string>();
  }
  bool has_file(std::size_t i, const list_ptr& list) {
    const auto named = [&](const std::string& path) {
      return path.ends_with(list->name() + ".list");
    };
    return std::ranges::any_of(files_of(i), named);
  }
  result<api::named_edition> write(const document::title& of, const std::string& text) {
    return world.run(api::write_document(http::client(client_env()), url(0), of, text, {}));
  }
  result<api::named_edition> add_alert(const std::string& name, const list_ptr& list) {
    TRY(put(0, list, api::list_use::alert));
    return write({"alert", name},
                 R"({"question":"","each_more_than":0,"list":")" + list->name() + "\"}");
  }
  // Returns the node that runs the only alert, and the list entries for which the alert is firing.
  std::pair<std::string, std::set<std::string>> firing(std::size_t i) {
    const auto all = world.run(api::ask_standing(http::client(client_env()), url(i)));
    if (!all || all->standing.empty() || all->standing.front().state != "running") return {};
    std::set<std::string> entries;
    for (const api::alert_status& a : all->standing.front().alerts) entries.insert(a.by);
    return {all->standing.front().node, entries};
  }
};

}  // namespace

TEST_CASE(
    "list: a query with a list of values counts each line once, whether the line is replicated or "
    "still queued",
    "[node]") {
  list_cluster c(3);
  c.start_cluster();
  c.send_hour(0, c.hour() - 3, 10, "from 1.2.3.4 to 11.2.3.45");
  c.send_hour(1, c.hour() - 2, 5, "www.EVIL.com asks 1.2.3.4", "dns");
  c.world.run_for(5s);
  const list_ptr list = list_of_lines("1.2.3[.]4\nevil.com\n1.2.3.45\nabsent\n");
  REQUIRE(c.put(2, list));
  REQUIRE(c.send(1, "evil.com\nnothing\n"));
  for (std::size_t i = 0; i < 3; ++i)
    CHECK(c.sightings(i, list) == "1.2.3.4:15:1 evil.com:6:2 full");
  CHECK(c.sightings(0, list, "&topic=web&q=7") == "1.2.3.4:1:1 full");
  CHECK(c.lines(0, "list=" + list->name()).size() == 16);
  CHECK(c.lines(0, "limit=1&order=desc&list=" + list->name()) ==
        std::vector<std::string>{"evil.com"});
  CHECK_THAT(c.sightings(0, list_of_lines("unsent")),
             Catch::Contains("no running node has the list"));
}

TEST_CASE("list: a node logs the disk error if it cannot save a list of values", "[node]") {
  list_cluster c(1);
  c.start_cluster();
  c.host(0).stored().fail_syncs(true);
  const list_ptr list = list_of_lines("alpha\n");
  CHECK_FALSE(c.put(0, list));
  CHECK(std::ranges::any_of(c.host(0).log(), [](const auto& line) {
    return line.text.find("cannot write a file") != std::string::npos &&
           line.text.find("injected failure") != std::string::npos;
  }));
}

TEST_CASE("E5: a query with a list of values does not count erased lines", "[node]") {
  list_cluster c(2);
  c.start_cluster();
  c.send_hour(0, c.hour() - 2, 10, "alice");
  c.send_hour(1, c.hour() - 2, 3, "bob");
  const list_ptr list = list_of_lines("alice\nbob\n");
  REQUIRE(c.put(0, list));
  REQUIRE(c.sightings(0, list) == "alice:10:1 bob:3:1 full");
  c.erase({{"q", "alice"}});
  CHECK(c.sightings(1, list) == "bob:3:1 full");
}

TEST_CASE(
    "list: a query with a list of hashes finds them in the ID columns of every block in the bucket",
    "[node]") {
  list_cluster c(1, 1, true);
  c.config[0].st.columns = true;
  c.start_cluster();
  const auto trace = [](std::uint64_t n) { return to_hex(xxh3_128(std::to_string(n))); };
  const std::string padding(400, 'x');
  for (std::uint64_t first = 0; first < 6000; first += 500) {
    batch b;
    const std::uint32_t topic = b.topic_index("web");
    for (std::uint64_t n = first; n < first + 500; ++n) {
      b.add(ulid::make((c.hour() - 40) * window_ms + n, 9, n), topic,
            std::string(R"({"trace":")").append(trace(n)).append(R"(","msg":")").append(padding) +
                "\"}");
    }
    REQUIRE(c.send_records(0, b));
  }
  REQUIRE(c.soon([&] { return !c.keys("hours/").empty(); }));
  c.skip(10h);
  REQUIRE(c.soon([&] { return c.hours_on_disk(0).empty(); }));
  std::string file = trace(1) + "\n" + trace(5999);
  for (std::uint64_t n = 10'000; n < 10'200; ++n) file.append("\n").append(trace(n));
  const list_ptr list = list_of_lines(file);
  REQUIRE(c.put(0, list));
  CHECK(c.sightings(0, list) == trace(1) + ":1:1 " + trace(5999) + ":1:1 full");
}

TEST_CASE(
    "K32: the coordinating node filters the lines from a node that cannot search for a list of "
    "values",
    "[node]") {
  list_cluster c(2);
  c.config[1].reads = before_lists;
  for (node::config& each : c.config) each.st.replication_factor = 1;
  c.start_cluster();
  for (std::uint64_t ago = 2; ago < 8; ++ago) {
    c.send_hour(ago % 2, c.hour() - ago, 4, "other");
    c.send_hour(ago % 2, c.hour() - ago, 2, "alice");
  }
  REQUIRE_FALSE(c.hours_on_disk(1).empty());
  const list_ptr list = list_of_lines("alice\nbob\n");
  CHECK(c.put(1, list).error().code == errc::not_found);
  REQUIRE(c.put(0, list));
  REQUIRE(c.send(1, "other\nbob\n"));
  CHECK(c.sightings(0, list) == "alice:12:1 bob:1:1 full");
  CHECK(c.lines(0, "limit=11&list=" + list->name()).size() == 11);
  CHECK_THAT(c.add_alert("feed", list).error().what, Catch::Contains("older version"));
}

TEST_CASE(
    "list: unused value lists are deleted, but a list that an alert uses is never evicted by "
    "users' queries",
    "[node]") {
  list_cluster c(1);
  c.start_cluster();
  const list_ptr watched = list_of_lines("alice\n");
  const auto alert = c.add_alert("feed", watched);
  REQUIRE(alert);
  const list_ptr first = largest_list('a');
  const list_ptr second = largest_list('b');
  const list_ptr third = largest_list('c');
  REQUIRE(c.put(0, first));
  c.world.run_for(1s);
  REQUIRE(c.put(0, second));
  CHECK(c.put(0, third).error().code == errc::busy);
  CHECK(c.put(0, third, api::list_use::alert));
  CHECK(c.has_file(0, first));
  c.world.run_for(15s);
  REQUIRE(c.put(0, largest_list('d')));
  CHECK_FALSE(c.has_file(0, first));
  CHECK(c.has_file(0, second));
  CHECK(c.put(0, second, api::list_use::alert));
  CHECK_THAT(c.put(0, first, api::list_use::alert).error().what,
             Catch::Contains("Remove an alert"));
  c.skip(node::list_unused_max);
  CHECK(c.soon([&] { return !c.has_file(0, second) && !c.has_file(0, third); }, 1min));
  CHECK(c.has_file(0, watched));
  const document::title title{"alert", "feed"};
  REQUIRE(c.world.run(
      api::delete_document(http::client(c.client_env()), c.url(0), title, alert->is.at)));
  c.world.run_for(5s);
  c.skip(node::list_unused_max);
  CHECK(c.soon([&] { return !c.has_file(0, watched); }, 1min));
}

TEST_CASE(
    "list: a node that joins later fetches the value list that an alert uses, and can take over "
    "the alert",
    "[node]") {
  list_cluster c(3);
  REQUIRE((c.start(0) && c.start(1) && c.all_see(2)));
  c.world.run_for(10s);
  const list_ptr list = list_of_lines("alice\nbob\ncarol\n");
  REQUIRE(c.add_alert("feed", list));
  REQUIRE(c.send(1, "Alice and malice\nnobody\n"));
  CHECK(c.soon([&] { return c.firing(0).second == std::set<std::string>{"alice"}; }, 1min));
  REQUIRE(c.start(2));
  REQUIRE(c.soon([&] { return c.has_file(2, list); }, 1min));
  c.stop(0);
  c.stop(1);
  c.stop(2);
  REQUIRE(c.start(2));
  REQUIRE(c.send(2, "bob\n"));
  CHECK(c.soon([&] { return c.firing(2).second.contains("bob"); }, 3min));
}

TEST_CASE(
    "K30: an alert that uses a list of values is not assigned to a node that joins with an older "
    "version",
    "[node]") {
  list_cluster c(2);
  c.config[1].reads = before_lists;
  c.config[1].gossip.peers.clear();
  c.config[1].gossip.alone_after = 1h;
  c.config[0].gossip.alone_after = 1s;
  c.config[0].st.replication_factor = 1;
  REQUIRE(c.start(1));
  const ulid older = parse_ulid(c.id(1)).value();
  c.stop(1);
  REQUIRE(c.start(0));
  c.world.run_for(10s);
  const ulid newer = parse_ulid(c.id(0)).value();
  document::title title{"alert", "f"};
  while (!node::comes_before(title, older, newer)) title.name += 'f';
  REQUIRE(c.add_alert(title.name, list_of_lines("alice\n")));
  c.config[1].gossip.peers.push_back({"n0", 7659, env::lookup_kind::system});
  REQUIRE((c.start(1) && c.all_see(2)));
  c.world.run_for(30s);
  // Send the request that an older version would send, because it considers itself the owner.
  api::standing_peer_client asking(c.host(1).env());
  const std::vector<document::title> which{title};
  CHECK(c.world.run(asking.end(c.host(0).ip() + ":7650", newer, older, which)));
  REQUIRE(c.send(1, "alice\nnobody\n"));
  c.world.run_for(5s);
  CHECK(c.firing(0) == std::pair(format(newer), std::set<std::string>{"alice"}));
}

TEST_CASE("K30: a document that uses a list of values cannot be mistaken for one that does not",
          "[node]") {
  list_cluster c(1);
  c.start_cluster();
  const list_ptr list = list_of_lines("alice\n");
  const std::string named = R"("list":")" + list->name() + '"';
  const auto refusal = [&](const char* kind, const std::string& members) {
    const auto written = c.write({kind, "x"}, "{" + members + "}");
    return written ? std::string() : written.error().what;
  };
  CHECK_THAT(refusal("alert", named + R"(,"each_more_than":0)"),
             Catch::Contains("does not have the list"));
  REQUIRE(c.put(0, list, api::list_use::alert));
  CHECK_THAT(refusal("alert", named + R"(,"more_than":0)"), Catch::Contains("each_more_than"));
  CHECK_THAT(refusal("alert", named + R"(,"fewer_than":1)"), Catch::Contains("with a list"));
  const std::string asked = R"("question":"list=)" + list->name() + '"';
  CHECK_THAT(refusal("alert", asked + R"(,"more_than":0)"), Catch::Contains("'list'"));
  CHECK_THAT(refusal("transfer", asked + R"(,"to":"http://hook/")"), Catch::Contains("'list'"));
  CHECK_THAT(refusal("transfer", R"("list":"","question":"","to":"http://hook/")"),
             Catch::Contains("list"));
  // An older version ignores JSON keys that it does not know.
  const auto rule = standing::parse_alert("{" + named + R"(,"each_more_than":0})");
  auto as_older = nlohmann::json::parse(standing::to_json(rule.value()));
  as_older.erase("list");
  as_older.erase("each_more_than");
  CHECK_FALSE(standing::parse_alert(as_older.dump()));
}
