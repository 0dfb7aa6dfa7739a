// Tests /store/records, /store/records/follow and /store/hours, which programs use to read lines.
#include "oklog/api/records_api.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <map>

#include "node/some_nodes.h"

using namespace oklog;
using namespace oklog::node_test;
using namespace std::chrono_literals;
using cluster::role;

namespace {

struct read_records {
  std::string lines;                         // In the text format of /store/query.
  std::map<std::string, std::string> hosts;  // Maps each line's text to its host label.
  std::vector<coverage> said;
  std::vector<duration> said_at;
  std::size_t past = no_limit;  // The number of lines received when the history ended.
  std::optional<error> failed;
  bool ended = false;
};

query asked(const parameters& params, wall_time now) {
  return parse_query(params, now).value();
}

awaitable<void> read_all(env::environment env, sim::world& world, std::string node, query q,
                         bool follow, std::shared_ptr<read_records> into) {
  http::client by(env);
  auto asking = follow ? api::follow_records(by, node, q) : api::ask_records(by, node, q);
  auto answer = co_await std::move(asking);
  if (!answer) into->failed = answer.error();
  while (!into->failed && !into->ended) {
    auto piece = co_await answer->next();
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    if (!piece) {
      into->failed = piece.error();
    } else if (!*piece) {
      into->ended = true;
    } else if ((*piece)->records) {
      (*piece)->records->for_each([&](const record_view& r) {
        into->lines += format(r.id) + " " + std::string(r.text) + "\n";
        const std::string* host = r.labels != nullptr ? (*r.labels)->find(host_label) : nullptr;
        if (host != nullptr) into->hosts[std::string(r.text)] = *host;
      });
    } else if ((*piece)->said) {
      into->said.push_back((*piece)->said->covered);
      into->said_at.push_back(world.elapsed());
      if ((*piece)->past_given && into->past == no_limit) into->past = lines_in(into->lines);
    }
  }
}

using reading = std::shared_ptr<read_records>;

reading ask(some_nodes& c, std::size_t from, const parameters& params, bool follow = false) {
  auto got = std::make_shared<read_records>();
  const env::environment env = c.client.env();
  c.tasks.spawn(read_all(env, c.world, c.url(from), asked(params, env.clock.now()), follow, got));
  return got;
}

// Reads /store/records until the response ends.
read_records records(some_nodes& c, std::size_t from, parameters params = {}) {
  params.insert(params.end(), {{"from", format(ulid_min)}, {"to", format(ulid_max)}});
  const reading got = ask(c, from, params);
  REQUIRE(c.world.run_until([&] { return got->ended || got->failed; }, 2min));
  return *got;
}

std::size_t times(const std::string& lines, const std::string& text) {
  std::size_t n = 0;
  for (auto at = lines.find(text); at != lines.npos; at = lines.find(text, at + 1)) ++n;
  return n;
}

api::hour_digests hours_now(some_nodes& c, std::size_t from) {
  c.world.run_for(node::hour_digests_fresh_for);
  const auto now = static_cast<std::uint64_t>(unix_ms(c.client.env().clock.now())) / window_ms;
  const auto got =
      c.world.run(api::ask_hours(http::client(c.client.env()), c.url(from), now - 48, now));
  REQUIRE(got);
  return *got;
}

// Returns the number of catalogue requests that store `i` has received.
double catalogues_asked(some_nodes& c, std::size_t i) {
  const std::string text = c[i].registry.text();
  double all = 0;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = text.find('\n', at);
    const std::string line = text.substr(at, end - at);
    if (has(line, "_seconds_count{") && has(line, "/store/_catalogue")) {
      all += std::stod(line.substr(line.rfind(' ')));
    }
    at = end + 1;
  }
  return all;
}

}  // namespace

TEST_CASE(
    "records: on every node, the records API returns the same lines as a query, whether they are "
    "queued or stored",
    "[node][cluster]") {
  some_nodes c(3);
  for (std::size_t i = 0; i < 3; ++i) {
    c.send(i, numbered(0, 200, "from " + std::to_string(i)));
  }
  const std::vector<parameters> questions = {
      {},
      {{"q", "7"}},
      {{"q", "from 1"}, {"not", "8"}, {"limit", "5"}},
      {{"q", "^from [02].*9$"}, {"regex", "1"}},
      {{"limit", "10"}},
      {{"q", "nothing"}},
  };
  const auto check = [&] {
    for (const parameters& q : questions) {
      std::vector<http::parameter> form;
      for (const auto& [name, value] : q) form.push_back({name, value});
      const std::string text = c.same(http::format_query(form));
      for (std::size_t i = 0; i < 3; ++i) {
        const read_records got = records(c, i, q);
        CHECK(got.ended);
        CHECK(got.lines == text);
        REQUIRE_FALSE(got.said.empty());
        CHECK(got.said.back().state == coverage_state::full);
      }
    }
  };
  check();
  c.consume();
  REQUIRE(c.consume_everything());
  check();
}

TEST_CASE(
    "records: on a single node, the records API returns the same lines as a query, including "
    "queued lines",
    "[node]") {
  some_nodes c(1);
  c.send(0, numbered(0, 3000));
  c.world.run_for(4s);
  c.consume();
  REQUIRE(c.consume_everything());
  c.send(0, numbered(3000, 4000));
  const read_records got = records(c, 0);
  CHECK(got.lines == c.same(""));
  CHECK(lines_in(got.lines) == 4000);
}

TEST_CASE("records: only the requested part of a stored block is returned", "[node]") {
  some_nodes c(1);
  test::plain_records all = old_lines(c, 0, 5000);
  stream_labels known;
  known.add(all.front().id.stream(),
            std::make_shared<const label_set>(std::vector<label>{{"host", "web1"}}));
  c.put_into_store(0, all, known);
  const read_records whole = records(c, 0);
  CHECK(whole.lines == c.same(""));
  CHECK(lines_in(whole.lines) == 5000);
  REQUIRE(!whole.hosts.empty());
  CHECK(whole.hosts.begin()->second == "web1");
  const std::string from = format(all[1234].id);
  const std::string to = format(all[4321].id);
  const read_records some = records(c, 0, {{"from", from}, {"to", to}});
  CHECK(lines_in(some.lines) == 4321 - 1234 + 1);
  CHECK(some.lines.starts_with(from));
  CHECK(whole.lines.find(some.lines) != whole.lines.npos);
  CHECK(records(c, 0, {{"topic", "nosuch"}}).lines.empty());
  CHECK(lines_in(records(c, 0, {{"topic", all.front().topic}}).lines) == 5000);
}

TEST_CASE(
    "records: if stores fail, the records API returns the same lines and completeness status as a "
    "query",
    "[node][cluster]") {
  some_nodes c(3);
  want_copies(c, 2);
  c.consume();
  c.send(0, numbered(0, 500));
  REQUIRE(c.consume_everything());
  for (std::size_t dead = 2; dead > 0; --dead) {
    die(c, dead);
    const read_records got = records(c, 0);
    const answer query = c.get(0, "/store/query" + always);
    CHECK(got.ended);
    CHECK(got.lines == query.body);
    CHECK(name(got.said.back().state) == query.trailer("X-Oklog-Coverage"));
    CHECK(got.said.back().state != coverage_state::full);
    if (dead == 2) CHECK(lines_in(got.lines) == 500);
  }
}

TEST_CASE(
    "records: a live stream returns the stored lines first, and then each new line from any node "
    "exactly once",
    "[node][cluster]") {
  some_nodes c(3);
  c.consume();
  c.send(0, numbered(0, 20, "old"));
  c.world.run_for(5s);
  const reading all = ask(c, 1, {{"from", "1h"}}, true);
  const reading fresh = ask(c, 2, {{"q", "new"}}, true);
  c.world.run_for(2s);
  CHECK(lines_in(all->lines) == 20);
  CHECK(all->past == 20);
  CHECK(fresh->lines.empty());
  c.send(0, numbered(0, 10, "new"));
  c.send(1, numbered(10, 20, "new"));
  c.world.run_for(200ms);
  CHECK(lines_in(all->lines) == 40);
  CHECK(lines_in(fresh->lines) == 20);
  for (int i = 0; i < 20; ++i) CHECK(times(fresh->lines, "new " + std::to_string(i) + "\n") == 1);
  c.world.run_for(1min);
  CHECK(lines_in(all->lines) == 40);
  CHECK_FALSE(all->failed);
}

TEST_CASE("records: a live stream periodically reports whether its results are complete",
          "[node][cluster]") {
  some_nodes c({role::ingeststore, role::ingest});
  const reading s = ask(c, 0, {}, true);
  c.world.run_for(30s);
  CHECK(s->said.size() >= 6);
  for (std::size_t i = 1; i < s->said.size(); ++i) {
    CHECK(s->said_at[i] - s->said_at[i - 1] < 7s);
    CHECK(s->said[i].state == coverage_state::full);
  }
  die(c, 1);
  c.world.run_for(10s);
  CHECK(s->said.back().state == coverage_state::partial);
  CHECK(has(s->said.back().missing.front().text, "cannot be reached"));
}

TEST_CASE(
    "records: if a live stream skips a line because it arrived too late, it reports this exactly "
    "once",
    "[node][cluster]") {
  some_nodes c(2);
  const reading s = ask(c, 0, {}, true);
  c.world.run_for(6s);
  for (std::size_t i = 0; i < 2; ++i) {
    for (int round = 0; round < 2; ++round) {
      INFO(i << " " << round);
      const std::size_t before = s->said.size();
      batch late;
      const auto now = static_cast<std::uint64_t>(unix_ms(c.client.env().clock.now()));
      late.add(ulid::make(now - 1'200'000, 7, s->said.size()), late.topic_index("t"), "late");
      c[i].live.publish(std::make_shared<const batch>(std::move(late)), c[i].env.clock.now(),
                        c[i].env.clock.boot());
      c.world.run_for(30s);
      std::size_t partial = 0;
      for (std::size_t n = before; n < s->said.size(); ++n) {
        if (s->said[n].state == coverage_state::partial) ++partial;
      }
      CHECK(partial == 1);
      CHECK(s->said.back().state == coverage_state::full);
    }
  }
  CHECK(s->lines.empty());
}

TEST_CASE("K45: after a broken connection, a stream of records finds lines with older timestamps",
          "[node][cluster]") {
  some_nodes c({role::store, role::ingest});
  const reading s = ask(c, 0, {}, true);
  c.world.run_for(8min);
  const auto written = static_cast<std::uint64_t>(unix_ms(c.client.env().clock.now() - 5min));
  c.put_into_store(0, test::lines(written, 1, 3));
  c.world.net().reset("node0", "node1");
  c.world.run_for(30s);
  CHECK(lines_in(s->lines) == 3);
}

TEST_CASE("records: unsupported parameters are refused both in a form and in a URL", "[node]") {
  some_nodes c(1);
  for (const char* wrong : {"count", "order=desc", "before=1", "after=2", "q=(&regex", "limit=0"}) {
    INFO(wrong);
    CHECK(c.get(0, "/store/records?" + std::string(wrong)).status == 400);
  }
  CHECK(c.get(0, "/store/records/follow?limit=3").status == 400);
  CHECK(c.get(0, "/store/hours?from=now&to=1h").status == 400);
  const auto refused = ask(c, 0, {{"limit", "3"}}, true);
  c.world.run_for(1s);
  REQUIRE(refused->failed);
  CHECK(refused->failed->code == errc::invalid);
  CHECK(has(refused->failed->what, "'limit'"));
}

TEST_CASE("records: a query may be too long to fit in a URL", "[node]") {
  some_nodes c(1);
  c.send(0, "short\n" + std::string(20'000, 'x') + "\n");
  const read_records got = records(c, 0, {{"q", std::string(20'000, 'x')}});
  CHECK(lines_in(got.lines) == 1);
}

TEST_CASE("records: a node without a store responds with a not-found error", "[node][cluster]") {
  some_nodes c({role::ingest, role::store});
  const read_records got = records(c, 0);
  REQUIRE(got.failed);
  CHECK(got.failed->code == errc::not_found);
}

TEST_CASE(
    "hours: all nodes return the same digest for an hour of data, and the digest changes if a late "
    "line arrives",
    "[node][cluster]") {
  some_nodes c(3);
  c.put_into_store(0, old_lines(c, 0, 10));
  c.put_into_store(1, old_lines(c, 100, 10));
  const api::hour_digests before = hours_now(c, 0);
  REQUIRE(before.hours.size() == 1);
  CHECK(before.covered.state == coverage_state::full);
  for (std::size_t i = 1; i < 3; ++i) CHECK(hours_now(c, i).hours == before.hours);
  c.put_into_store(2, old_lines(c, 200, 1));
  const api::hour_digests after = hours_now(c, 0);
  REQUIRE(after.hours.size() == 1);
  CHECK(after.hours[0].hour == before.hours[0].hour);
  CHECK(after.hours[0].digest != before.hours[0].digest);
}

TEST_CASE(
    "hours: the digest of an hour of data does not change if a redundant replica is added or lost",
    "[node][cluster]") {
  some_nodes c(3);
  want_copies(c, 2);
  c.put_into_store(0, old_lines(c, 0, 10));
  const api::hour_digests before = hours_now(c, 0);
  c.put_into_store(1, old_lines(c, 0, 10));
  CHECK(hours_now(c, 0).hours == before.hours);
  die(c, 1);
  CHECK(hours_now(c, 0).hours == before.hours);
}

TEST_CASE("hours: the digest of an hour of data changes if labels are added to its lines later",
          "[node]") {
  some_nodes c(1);
  c.put_into_store(0, old_lines(c, 0, 10));
  const api::hour_digests before = hours_now(c, 0);
  stream_labels known;
  known.add(old_lines(c, 0, 1).front().id.stream(),
            std::make_shared<const label_set>(std::vector<label>{{"host", "web1"}}));
  c.put_into_store(0, old_lines(c, 0, 10), known);
  const api::hour_digests after = hours_now(c, 0);
  REQUIRE(after.hours.size() == 1);
  CHECK(after.hours != before.hours);
  CHECK(records(c, 0, {{"where", "host=web1"}}).hosts.size() == 10);
}

TEST_CASE("hours: the list of hourly digests is marked as partial if a store does not respond",
          "[node][cluster]") {
  some_nodes c(3);
  c.put_into_store(0, old_lines(c, 0, 10));
  die(c, 1);
  CHECK(hours_now(c, 0).covered.state == coverage_state::partial);
}

TEST_CASE("hours: the list of hourly digests is still complete if an ingester is down",
          "[node][cluster]") {
  some_nodes c({role::store, role::ingest, role::store});
  c.put_into_store(0, old_lines(c, 0, 10));
  c.send(1, "kept\n");
  c.world.run_for(1s);
  die(c, 1);
  CHECK(records(c, 0).said.back().state == coverage_state::partial);
  CHECK(hours_now(c, 0).covered.state == coverage_state::full);
}

TEST_CASE("hours: concurrent requests for hourly digests share a single request to each store",
          "[node][cluster]") {
  some_nodes c(2);
  c.put_into_store(1, old_lines(c, 0, 10));
  const auto now = static_cast<std::uint64_t>(unix_ms(c.client.env().clock.now())) / window_ms;
  std::vector<std::optional<answer>> got(100);
  const double before = catalogues_asked(c, 1);
  for (std::size_t i = 0; i < got.size(); ++i) {
    const std::uint64_t from = now - 10 - i % 3;
    c.ask_later(0, "/store/hours?from=" + format(ulid::lowest(from * window_ms)), got[i]);
  }
  c.world.run_for(5s);
  for (const auto& a : got) {
    REQUIRE(a);
    CHECK(has(a->body, "\"digest\""));
  }
  const double rounds = catalogues_asked(c, 1) - before;
  CHECK(rounds >= 1);
  CHECK(rounds <= 6);
}
