// Tests that no result contains an erased line, even while the line is still on disk (rule E5).
#include <catch2/catch.hpp>

#include "features/erase/node/erasure_cluster.h"
#include "node/some_nodes.h"
#include "oklog/api/records_api.h"
#include "oklog/base/percent.h"
#include "oklog/base/prng.h"
#include "oklog/store/archive.h"

namespace oklog::node_test::erased_answers {
namespace {

using namespace std::chrono_literals;

enum class held_as { text, columns, queue };

// A cluster in which the lines to erase contain "secret". One stream and one topic consist entirely
// of such lines.
class site_with_secrets : public erasure_cluster {
 public:
  site_with_secrets(std::size_t nodes, held_as form, bool with_secrets)
      : erasure_cluster(nodes), with_secrets_(with_secrets) {
    for (node::config& c : config) {
      c.st.erase_delay = 1h;
      c.st.cache_bytes = 32 << 20;
      c.st.columns = form == held_as::columns;
      if (form == held_as::queue) c.st.consume.target_age = c.in.log.flush_age = 1h;
    }
    start_cluster();
    world.run_for(20s);
    begin_ms = (hour() - 2) * window_ms;
    send_stream(0, "web", 1, "web1", 1500, 97);
    send_stream(nodes - 1, "web", 2, "web2", 400, 0);
    send_stream(nodes - 1, "web", 3, "secret-host", 20, 1);
    send_stream(0, "secret-topic", 4, "web1", 5, 1);
    send_stream(0, "jobs", 6, "app1", 21, 10);
    send_stream(nodes / 2, "app", 5, "app1", 60, 7);
    batch clone;  // This line has the ID of an erased line, but different text (rule E1).
    clone.add({id_of(5, 14), "app", "a clone says hello"});
    send_batch(0, clone, 5, "app1");
    world.run_for(20s);
  }

  ulid id_of(std::uint64_t stream, std::uint64_t n) const {
    return ulid::make(begin_ms + 60'000 + n * 1000 + stream, stream, n);
  }
  std::string time(std::uint64_t minutes) const {
    return format_rfc3339(from_unix_ms(static_cast<std::int64_t>(begin_ms + minutes * 60'000)));
  }
  std::string url(std::size_t i) { return "http://" + host(i).ip() + ":7650"; }
  held_as form_on_disk() {
    held_as form = held_as::queue;
    for (std::size_t i = 0; i < config.size(); ++i) {
      for (const std::string& name : segments_on_disk(i)) {
        const auto segment = open_store_segment(host(i).stored(), config[i].st.log.path, name);
        if (segment->footer.has_columnar_blocks()) return held_as::columns;
        form = held_as::text;
      }
    }
    return form;
  }

  std::uint64_t begin_ms = 0;

 private:
  static std::string text_of(const std::string& topic, std::uint64_t n, bool secret) {
    const std::string number = std::to_string(n);
    // All lines in this topic share one pattern, and the newest of them is secret.
    if (topic == "jobs") return "job done by " + std::string(secret ? "secret" : "user") + number;
    if (topic != "web") {
      return secret ? "ERROR secret stolen by " + number + "\n  at vault" : "job done " + number;
    }
    prng random(n);
    return R"({"level":")" + std::string(secret || n % 10 == 0 ? "error" : "info") +
           R"(","status":)" + (secret ? "418" : "200") + R"(,"user":")" +
           (secret ? "secret" : "u" + std::to_string(random.below(3))) + R"(","took":)" +
           std::to_string(secret ? 9000 : random.below(100)) + R"(,"n":)" + number +
           R"(,"msg":"the request was )" + (secret ? "refused for good" : "answered") + "\"}";
  }

  // Every `every`th line is secret. If `every` is 0, no line is.
  void send_stream(std::size_t to, const std::string& topic, std::uint64_t stream,
                   const std::string& machine, std::uint64_t count, std::uint64_t every) {
    batch lines;
    for (std::uint64_t n = 0; n < count; ++n) {
      const bool secret = every > 0 && n % every == 0;
      if (!secret || with_secrets_) lines.add({id_of(stream, n), topic, text_of(topic, n, secret)});
    }
    if (!lines.empty()) send_batch(to, lines, stream, machine);
  }
  void send_batch(std::size_t to, const batch& lines, std::uint64_t stream,
                  const std::string& machine) {
    session_peer agent(world, client_env(), {host(to).ip(), 7652});
    REQUIRE(agent.say(std::string(greet_with_blocks) + "STREAM " + std::to_string(stream) +
                      " topic=" + lines.topics().front() + " label.host=" + machine + "\n" +
                      as_block(lines)));
    REQUIRE(agent.hears("ACK 1\n"));
  }

  const bool with_secrets_;
};

// Removes the query statistics, because they differ between otherwise equal responses.
void drop_costs(nlohmann::json& j) {
  if (j.is_object()) {
    for (const char* name : {"answer", "stats"}) j.erase(name);
    if (j.contains("coverage") && j["coverage"].is_object())
      j["coverage"] = j["coverage"]["coverage"];
  }
  if (!j.is_structured()) return;
  for (nlohmann::json& inner : j) drop_costs(inner);
}

std::string comparable(const std::string& body) {
  nlohmann::json j = nlohmann::json::parse(body, nullptr, false);
  if (j.is_discarded()) return body;
  drop_costs(j);
  return j.dump(1);
}

awaitable<std::string> records_as_text(http::client by, std::string node, query q, bool follow) {
  auto asking = follow ? api::follow_records(by, node, q) : api::ask_records(by, node, q);
  auto answer = co_await std::move(asking);
  if (!answer) co_return answer.error().what;
  std::string text;
  while (true) {
    const auto piece = co_await answer->next();
    if (!piece) co_return piece.error().what;
    if (!*piece || (*piece)->past_given) co_return text;
    if (!(*piece)->records) continue;
    (*piece)->records->for_each(
        [&](const record_view& r) { text.append(format(r.id)).append(r.text).push_back('\n'); });
  }
}

awaitable<std::string> posted_json(http::client by, std::string url, std::string body) {
  http::client_request what;
  what.method = http::method::post;
  what.url = std::move(url);
  what.headers.push_back({"Content-Type", "application/json"});
  what.body = std::move(body);
  auto answer = co_await by.send(std::move(what));
  if (!answer) co_return answer.error().what;
  const auto text = co_await answer->read_all(1 << 24);
  co_return text ? *text : text.error().what;
}

// Sends a request and returns the part of the body that arrives within one second.
std::string first_second_of(site_with_secrets& c, std::size_t i, const std::string& request) {
  session_peer client(c.world, c.client_env(), {c.host(i).ip(), 7650});
  REQUIRE(client.say(request + "Host: " + c.host(i).ip() + "\r\n\r\n"));
  c.world.run_for(1s);
  return client.heard().substr(client.heard().find("\r\n\r\n"));
}

struct read_route {
  std::string name;
  std::function<std::string(site_with_secrets&, std::size_t node)> ask;
};

const std::vector<std::string> store_questions = {
    "query?",
    "query?q=request",
    "query?q=secret",
    "query?q=S.CRET%7Cclone&regex&i",
    "query?q=answered&invert",
    "query?format=json&topic=app",
    "query?format=raw&topic=web",
    "query?format=csv&fields=user,status&topic=web",
    "query?labels&where=host%3Dsecret-host",
    "query?where=status%3D418",
    "query?where=level%3Derror",
    "query?search=took>50%20OR%20stolen",
    "query?limit=3",
    "query?topic=web&where=host%3Dweb1&limit=50&order=desc",
    "query?q=%22n%22:98,&before=2&after=1",
    "query?q=job%20done%208&before=3&after=7",
    "query?q=%22n%22:1,&before=9&after=9&context=all",
    "query?count",
    "query?count&topic=web",
    "query?count&q=request",
    "query?count&q=req.est&regex",
    "query?count&where=took>50",
    "query?count&where=host%3Dweb1",
    "histogram?buckets=1",
    "histogram?buckets=60",
    "histogram?buckets=1&by=level",
    "histogram?buckets=7&by=host",
    "fields?sample=5000",
    "fields?name=user",
    "fields?name=status&topic=web",
    "fields?name=host",
    "calc?calc=sum(took),max(took),count()",
    "calc?calc=avg(took)&by=level",
    "patterns?",
    "patterns?topic=jobs",
    "histogram?buckets=1&q=e",
    "patterns?where=level%3Derror",
    "labels?",
    "labels?label=topic",
    "labels?label=host&where=host%3Dsecret-host",
};

const std::vector<std::pair<std::string, std::string>> loki_questions = {
    {"query_range?limit=5000", R"({topic=~".+"})"},
    {"query_range?limit=5", R"({topic="web"} | json | status > 400)"},
    {"query_range?step=600", R"(sum by (host) (count_over_time({topic=~".+"}[10m])))"},
    {"query_range?step=600", R"(sum(bytes_over_time({topic="web"}[10m])))"},
    {"query_range?step=600", R"(sum by (detected_level) (count_over_time({topic="web"}[10m])))"},
    {"query_range?step=600",
     R"(sum by (user) (sum_over_time({topic="web"} | json | unwrap took [10m])))"},
    {"label/host/values?", ""},
    {"label/topic/values?", ""},
    {"series?match[]=%7Btopic%3D~%22.%2B%22%7D", ""},
    {"index/stats?", R"({topic=~".+"})"},
    {"index/volume?targetLabels=host", R"({topic=~".+"})"},
    {"index/volume_range?step=300", R"({topic=~".+"})"},
    {"detected_labels?", R"({topic=~".+"})"},
    {"detected_fields?line_limit=5000", R"({topic="web"})"},
    {"detected_field/user/values?line_limit=5000", R"({topic="web"})"},
    {"patterns?step=600", R"({topic="web"})"},
};

void add_plain_routes(std::vector<read_route>& all) {
  for (const std::string& target : store_questions) {
    all.push_back({target, [target](site_with_secrets& c, std::size_t i) {
                     return comparable(
                         c.get(i, "/store/" + target + "&from=" + c.time(0) + "&to=" + c.time(59)));
                   }});
  }
  for (const auto& question : loki_questions) {
    const std::string target =
        question.first +
        (question.second.empty() ? "" : "&query=" + percent_encode(question.second));
    all.push_back({"Loki's " + question.first + " " + question.second,
                   [target](site_with_secrets& c, std::size_t i) {
                     return comparable(c.get(i, "/loki/api/v1/" + target + "&start=" + c.time(0) +
                                                    "&end=" + c.time(59)));
                   }});
  }
}

std::vector<read_route> read_routes() {
  std::vector<read_route> all;
  add_plain_routes(all);
  all.push_back({"a range that cuts blocks", [](site_with_secrets& c, std::size_t i) {
                   return c.get(i, "/store/query?count&from=" + c.time(2) + "&to=" + c.time(9));
                 }});
  for (const bool follow : {false, true}) {
    all.push_back({follow ? "records/follow" : "records", [=](site_with_secrets& c, std::size_t i) {
                     const parameters range{{"from", c.time(0)}, {"audit", "no"}};
                     query q = parse_query(range, c.client_env().clock.now()).value();
                     return c.world.run(records_as_text(http::client(c.client_env()), c.url(i),
                                                        std::move(q), follow));
                   }});
  }
  all.push_back({"stream", [](site_with_secrets& c, std::size_t i) {
                   return first_second_of(
                       c, i, "GET /store/stream?topic=app&from=" + c.time(0) + " HTTP/1.0\r\n");
                 }});
  all.push_back({"Loki's tail", [](site_with_secrets& c, std::size_t i) {
                   return first_second_of(
                       c, i,
                       "GET /loki/api/v1/tail?query=%7Btopic%3D%22app%22%7D&start=" + c.time(0) +
                           " HTTP/1.1\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                           "Sec-WebSocket-Version: 13\r\n"
                           "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n");
                 }});
  all.push_back({"an assistant", [](site_with_secrets& c, std::size_t i) {
                   const std::string said = c.world.run(posted_json(
                       http::client(c.client_env()), c.url(i) + "/mcp",
                       R"({"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":)"
                       R"("search_lines","arguments":{"search":"stolen OR clone","from":"5h"}}})"));
                   REQUIRE(has(said, "a clone says hello"));
                   return std::string(has(said, "secret") ? "secret" : "");
                 }});
  return all;
}

// A fake source of erasures whose contents the test controls.
class told_erasures final : public node::erasure_source {
 public:
  told_erasures(env::scheduler& loop, std::map<ulid, told_erasures*>& all)
      : all_(all), changed_(loop) {}

  void add_keys(std::span<const record_key> keys) {
    auto next = std::make_shared<erasures_in_force>();
    next->listed = std::make_shared<erased_records>(
        united(*known_->listed, erased_records({keys.begin(), keys.end()})));
    next->each.emplace_back().list = next->listed;
    known_ = std::move(next);
    changed_.notify();
  }
  void erase(const test::plain_record& r) {
    const record_key key = key_of({r.id, r.topic, r.text});
    add_keys({&key, 1});
  }

  erasures_ptr in_force() const override { return known_; }
  env::event& changed() override { return changed_; }
  bool caught_up() const override { return !has_just_started; }
  awaitable<result<>> add(late_records) override { co_return result<>{}; }
  awaitable<result<>> learn_from(ulid peer, std::string) override {
    ++times_learning;
    if (disk_is_full) co_return fail(errc::no_space, "the disk is full");
    add_keys(all_.at(peer)->known_->listed->keys());
    co_return result<>{};
  }

  bool disk_is_full = false;
  bool has_just_started = false;
  int times_learning = 0;

 private:
  std::map<ulid, told_erasures*>& all_;
  erasures_ptr known_ = std::make_shared<erasures_in_force>();
  env::event changed_;
};

// Nodes that exchange erasures only when a query forces them to.
class nodes_out_of_step : public some_nodes {
 public:
  explicit nodes_out_of_step(std::size_t count) : some_nodes(count) {
    for (std::size_t i = 0; i < count; ++i) {
      by_id_[(*this)[i].member.id] = &knows.emplace_back((*this)[i].env.loop, by_id_);
      (*this)[i].queries->local.use_erasures(knows.back());
    }
  }
  // Adds a line to the ingest queue of node `i` and returns its record.
  test::plain_record queue(std::size_t i, const std::string& text) {
    send(i, text + "\n");
    world.run_for(1s);
    return {parse_ulid(query(i, "q=" + text).body.substr(0, ulid::text_size)).value(), "default",
            text};
  }

  std::deque<told_erasures> knows;

 private:
  std::map<ulid, told_erasures*> by_id_;
};

}  // namespace

TEST_CASE("E5 history 10: every route responds as if the erased lines had never existed",
          "[node]") {
  const std::size_t nodes = GENERATE(1U, 3U);
  const held_as form = GENERATE(held_as::text, held_as::columns, held_as::queue);
  CAPTURE(nodes, form);
  const std::vector<read_route> routes = read_routes();
  std::vector<std::string> expected;
  {
    site_with_secrets never(nodes, form, false);
    for (const read_route& route : routes) expected.push_back(route.ask(never, 0));
  }
  site_with_secrets c(nodes, form, true);
  REQUIRE(c.form_on_disk() == form);
  // These queries also fill the caches.
  for (std::size_t r = 0; r < routes.size(); ++r) {
    INFO(routes[r].name << " must show the lines while they are there: " << expected[r]);
    CHECK((routes[r].ask(c, 0) != expected[r]));
  }
  c.erase({{"q", "secret"}});
  for (std::size_t asked = 0; asked < nodes; asked += 2) {
    for (std::size_t r = 0; r < routes.size(); ++r) {
      INFO(routes[r].name << " of node " << asked);
      CHECK(routes[r].ask(c, asked) == expected[r]);
    }
  }
  CHECK_FALSE(c.files_with("refused for good").empty());
}

TEST_CASE("E5: erasures also apply when a data directory is read without a running node",
          "[node]") {
  erasure_cluster c(1);
  c.config[0].st.erase_delay = 1h;
  c.start_cluster();
  c.send_hour(0, c.hour() - 2, 5, "secret");
  const ulid id = c.erase({{"q", "secret"}});
  REQUIRE(c.stop(0) == 0);
  sim::disk& disk = c.host(0).stored();
  const std::string home = c.config[0].st.log.path;
  archive all;
  all.add(open_archive(disk, home).value());
  REQUIRE(all.erased);
  CHECK(all.erased->size() == 5);
  CHECK(all.covered.state == coverage_state::full);
  REQUIRE(env::write_file(disk, home + "/erasures", format(id) + ".erasure", "damaged"));
  CHECK(has(open_archive(disk, home)->covered.missing.at(0).text, "erased lines may appear"));
}

TEST_CASE("E5 history 9: a node that has just restarted does not return the erased lines",
          "[node]") {
  erasure_cluster c(4);
  for (node::config& one : c.config) one.st.replication_factor = 4;
  c.start_cluster();
  c.send_hour(0, c.hour() - 2, 5, "secret");
  c.send_hour(0, c.hour() - 2, 5, "kept");
  c.world.run_for(10s);
  REQUIRE(c.stop(3) == 0);
  c.erase_unconfirmed({{"q", "secret"}});
  REQUIRE(c.start(3));
  CHECK_FALSE(has(c.get(3, "/store/_query?from=5h"), "secret"));
  CHECK(c.lines(3, "topic=web").size() == 5);
}

TEST_CASE(
    "E5 history 9: the coordinating node fetches any erasures that it has missed before it "
    "responds to a query",
    "[node]") {
  const std::string target = GENERATE("query?", "query?count", "query?limit=1", "labels?",
                                      "query?q=line%201&before=1", "histogram?by=topic");
  const bool queued = GENERATE(false, true);
  CAPTURE(target, queued);
  const auto answer_of = [&](bool with_line) {
    nodes_out_of_step c(3);
    test::plain_records lines = old_lines(c, 0, 3);
    test::plain_record secret = lines.front();
    if (queued || !with_line) lines.erase(lines.begin());
    if (queued && with_line) secret = c.queue(0, "secret");
    c.put_into_store(0, lines);
    if (with_line) c.knows[2].erase(secret);
    const answer a = c.get(0, "/store/" + target + "&" + always.substr(1));
    // The third node still lacks the erasure. Its lines can be filtered, but its label totals
    // cannot.
    if (target != "labels?") CHECK(a.header("X-Oklog-Coverage") == "full");
    return target.starts_with("histogram") ? counts_of(a) : comparable(a.body);
  };
  CHECK(answer_of(true) == answer_of(false));
}

TEST_CASE(
    "E5 history 9: the coordinating node removes erased lines sent by a node that has not yet "
    "received the erasure",
    "[node]") {
  nodes_out_of_step c(2);
  const test::plain_records lines = old_lines(c, 0, 4);
  c.put_into_store(1, lines);
  c.knows[0].erase(lines[0]);
  c.knows[0].erase(c.queue(1, "secret"));
  CHECK(lines_in(c.query(0, "").body) == 3);
  CHECK(c.query(0, "count").body == "3\n");
  CHECK(c.query(0, "limit=1").body == format(lines[1].id) + " line 1\n");
  CHECK_FALSE(has(c.query(0, "q=line%201&before=1").body, "line 0"));
  const answer labels = c.get(0, "/store/labels" + always);
  CHECK(labels.header("X-Oklog-Coverage") == "partial");
  CHECK(has(labels.body, "has not synchronized its erasures"));
  CHECK(nlohmann::json::parse(labels.body)["all"]["lines"] == 0);
}

TEST_CASE(
    "E5: a query result is marked as partial if the list of erasures cannot be fetched from "
    "another node",
    "[node]") {
  nodes_out_of_step c(2);
  const test::plain_records lines = old_lines(c, 0, 4);
  c.put_into_store(0, lines);
  c.knows[1].erase(lines[0]);
  c.knows[0].disk_is_full = true;
  for (const char* route : {"/store/histogram", "/store/labels"}) {
    const answer a = c.get(0, route + always);
    CHECK(a.header("X-Oklog-Coverage") == "partial");
    CHECK(has(a.body, "has erasures that this node could not fetch"));
    CHECK(has(a.body, "the disk is full"));
  }
  // A query for a different time range does not try to fetch the erasures.
  const int before = c.knows[0].times_learning;
  CHECK(c.get(0, "/store/query?from=1h").header("X-Oklog-Coverage") == "full");
  CHECK(c.knows[0].times_learning == before);
}

TEST_CASE(
    "E5: a node that has not reached any peer since startup warns that its results may include "
    "erased lines",
    "[node]") {
  nodes_out_of_step c(2);
  for (told_erasures& one : c.knows) one.erase(old_lines(c, 0, 1).front());
  c.knows[0].has_just_started = true;
  const bool alone = GENERATE(false, true);
  if (alone) c.kill(1);
  for (const char* route : {"/store/histogram", "/store/labels"}) {
    CHECK(has(c.get(0, route + always).body, "erased while it was down") == alone);
  }
}

TEST_CASE("E5: lines that are erased while a response is being sent are left out of it", "[node]") {
  const std::size_t nodes = GENERATE(1U, 2U);
  const std::string context = GENERATE("", "&q=line&after=1");
  CAPTURE(nodes, context);
  nodes_out_of_step c(nodes);
  test::plain_records lines = old_lines(c, 0, 4000);
  for (test::plain_record& r : lines) r.text.append(1000, '.');
  c.put_into_store(nodes - 1, lines);
  c.world.net().set_window(std::size_t{16} * 1024);
  c.world.net().set_latency("node0", "client", 20ms, 20ms);
  std::optional<answer> got;
  c.ask_later(0, "/store/query" + always + context, got);
  c.world.run_for(300ms);
  REQUIRE_FALSE(got);
  for (const std::size_t n : {1500U, 3990U}) c.knows[0].erase(lines[n]);
  REQUIRE(c.world.run_until([&] { return got.has_value(); }, 1min));
  CHECK(got->complete);
  CHECK(lines_in(got->body) == 3998);
  CHECK_FALSE(has(got->body, "line 1500."));
  CHECK_FALSE(has(got->body, "line 3990."));
}

TEST_CASE("E5: a live stream does not show an erased line that is sent again", "[node]") {
  const std::size_t nodes = GENERATE(1U, 2U);
  erasure_cluster c(nodes);
  c.start_cluster();
  const auto now = static_cast<std::uint64_t>(unix_ms(c.client_env().clock.now()));
  batch lines;
  lines.add({ulid::make(now, 1, 0), "web", "secret"});
  REQUIRE(c.send_records(0, lines));
  c.world.run_for(3s);
  session_peer client(c.world, c.client_env(), {c.host(0).ip(), 7650});
  REQUIRE(
      client.say("GET /store/stream?topic=web HTTP/1.0\r\nHost: " + c.host(0).ip() + "\r\n\r\n"));
  c.world.run_for(1s);
  c.erase({{"q", "secret"}});
  lines.add({ulid::make(now, 1, 1), "web", "kept"});
  REQUIRE(c.send_records(nodes - 1, lines));
  REQUIRE(client.hears("kept"));
  CHECK_FALSE(has(client.heard(), "secret"));
}

TEST_CASE(
    "E5: a Loki tail does not show a line that was erased while delay_for was holding it back",
    "[node]") {
  erasure_cluster c(1);
  c.start_cluster();
  session_peer client(c.world, c.client_env(), {c.host(0).ip(), 7650});
  REQUIRE(
      client.say("GET /loki/api/v1/tail?query=%7Btopic%3D%22default%22%7D&delay_for=5 HTTP/1.1"
                 "\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13"
                 "\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nHost: " +
                 c.host(0).ip() + "\r\n\r\n"));
  c.world.run_for(1s);
  REQUIRE(c.send(0, "secret\nkept\n"));
  c.world.run_for(1s);
  c.erase({{"q", "secret"}});
  REQUIRE_FALSE(has(client.heard(), "kept"));
  REQUIRE(client.hears("kept"));
  CHECK_FALSE(has(client.heard(), "secret"));
}

}  // namespace oklog::node_test::erased_answers
