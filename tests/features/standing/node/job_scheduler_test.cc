// Tests which node runs each alert or managed output as nodes join, leave and lose contact.
#include <algorithm>

#include "features/standing/node/job_nodes.h"
#include "oklog/api/saved_question.h"
#include "oklog/base/json.h"
#include "oklog/store/placement.h"

using namespace oklog;
using namespace oklog::node_test;
using namespace std::chrono_literals;

namespace oklog::node_test {
namespace {

class numbers_journal final : public node::state_journal {
 public:
  env::awaitable<result<std::vector<std::string>>> read() override {
    co_return std::vector<std::string>();
  }
  env::awaitable<result<>> add(std::string) override { co_return result<>(); }
  env::awaitable<result<>> replace(std::string) override { co_return result<>(); }
  std::size_t loose_bytes() const override { return 0; }
};

// Outputs a number every 100 ms, and saves its progress 10 ms later.
class numbers_job final : public node::standing_job {
 public:
  numbers_job(env::environment env, std::size_t node, std::string name, ulid born,
              numbers_given& to)
      : env_(env), node_(node), name_(std::move(name)), born_(born), to_(to) {}

  env::awaitable<void> run() override {
    to_.busy[name_].insert(node_);
    int& noted = to_.noted[{name_, born_}];
    bool cancelled = false;
    while (!stopping_ && !cancelled) {
      const int next = noted + 1;
      to_.out[name_].push_back({node_, next});
      ++given_;
      co_await env_.loop.sleep(10ms);
      cancelled = co_await env::is_cancelled();
      if (!cancelled) noted = std::max(noted, next);
      if (!stopping_) co_await env_.loop.sleep(90ms);
    }
    if (!cancelled) co_await env_.loop.sleep(to_.end_takes);
    to_.busy[name_].erase(to_.busy[name_].find(node_));
  }
  void stop() override { stopping_ = true; }
  api::standing_status status() const override {
    api::standing_status s;
    s.state = to_.error.empty() ? "running" : "retrying";
    s.error = to_.error;
    s.given = to_.error.empty() ? given_ : 0;
    s.behind = to_.error.empty() ? 0s : 100s;
    return s;
  }

 private:
  env::environment env_;
  std::size_t node_;
  std::string name_;
  ulid born_;
  numbers_given& to_;
  std::uint64_t given_ = 0;
  bool stopping_ = false;
};

}  // namespace

int numbers_given::doubles(const std::string& name) const {
  std::set<int> seen;
  int twice = 0;
  for (const one& o : out.at(name)) twice += seen.insert(o.number).second ? 0 : 1;
  return twice;
}

bool numbers_given::has_gap(const std::string& name) const {
  std::set<int> seen;
  for (const one& o : out.at(name)) seen.insert(o.number);
  return *seen.begin() != 1 || *seen.rbegin() != static_cast<int>(seen.size());
}

job_nodes::part::part(sim::host& at, std::size_t number, numbers_given& numbers, std::uint8_t knows)
    : env(at.env()),
      members(env.loop),
      auth(env, config, keys, members, registry),
      documents(env, members, auth, registry),
      scheduler(env, members, documents, registry),
      standing(env, members, documents, scheduler),
      http_metrics(registry),
      tasks(env.loop) {
  member.id = ulid::make(1000, number + 1, 1);
  member.data.gossip = *cluster::make_address(at.ip(), 7659);
  member.data.api_port = 7650;
  set_documents_known(member.data, knows);
  members.set({member});
  documents.add_kind("transfer", [](std::string_view text) -> result<> {
    if (text.find("wrong") == text.npos) return {};
    return fail(errc::invalid, "\"to\" is wrong");
  });
  const auto remembers = [](const document::title&, const ulid&) {
    return std::make_unique<numbers_journal>();
  };
  scheduler.set_journals(remembers);
  scheduler.add_kind("transfer",
                     [this, number, &numbers](const std::string& name, const document::edition& is,
                                              node::state_journal&) {
                       return std::make_unique<numbers_job>(env, number, name, is.born, numbers);
                     });
  if (knows > 0) {
    api::add_document_routes(routes, documents);
    api::add_document_exchange_routes(routes, documents);
    api::add_standing_routes(routes, standing, documents);
  }
  api = env.net.listen({"0.0.0.0", 7650}).value();
  server = std::make_unique<http::server>(env, *api, routes, limits, http_metrics);
}

job_nodes::job_nodes(std::size_t count, std::uint64_t seed)
    : world(seed), client(world.add_host("client")) {
  for (std::size_t i = 0; i < count; ++i) join();
  tell();
}

job_nodes::~job_nodes() {
  for (const auto& p : parts_) p->tasks.stop();
  const auto ended = [](const auto& p) { return p->tasks.size() == 0; };
  CHECK(until([&] { return std::all_of(parts_.begin(), parts_.end(), ended); }));
  parts_.clear();
}

std::size_t job_nodes::join(std::uint8_t knows) {
  const std::size_t number = parts_.size();
  hosts_.push_back(&world.add_host("n" + std::to_string(number)));
  parts_.push_back(std::make_unique<part>(*hosts_.back(), number, numbers, knows));
  part& p = *parts_.back();
  REQUIRE(p.env.fs.make_dirs("data"));
  REQUIRE(world.run(p.auth.open()));
  REQUIRE(world.run(p.documents.open("data", p.member.id)));
  p.tasks.spawn(p.server->run());
  if (knows > 0) {
    p.tasks.spawn(p.documents.run());
    p.tasks.spawn(p.scheduler.run());
  }
  return number;
}

void job_nodes::tell() {
  for (std::size_t i = 0; i < parts_.size(); ++i) {
    if (gone_.contains(i)) continue;
    std::vector<cluster::member> all{parts_[i]->member};
    for (std::size_t k = 0; k < parts_.size(); ++k) {
      if (k == i) continue;
      all.push_back(parts_[k]->member);
      if (apart_.contains(i) != apart_.contains(k)) all.back().state = cluster::state::dead;
    }
    parts_[i]->members.set(std::move(all));
  }
}

void job_nodes::cut(const std::set<std::size_t>& these) {
  apart_ = these;
  for (const std::size_t a : these) {
    for (std::size_t b = 0; b < parts_.size(); ++b) {
      if (these.contains(b)) continue;
      world.net().block(hosts_[a]->name(), hosts_[b]->name());
      world.net().block(hosts_[b]->name(), hosts_[a]->name());
    }
  }
  tell();
}

void job_nodes::heal() {
  apart_.clear();
  world.net().heal();
  tell();
}

void job_nodes::die(std::size_t i) {
  hosts_[i]->kill();
  gone_.insert(i);
  parts_[i]->tasks.stop();
  parts_[i]->member.state = cluster::state::dead;
  tell();
}

void job_nodes::leave(std::size_t i) {
  world.run(parts_[i]->scheduler.drain(10s));
  gone_.insert(i);
  parts_[i]->tasks.stop();
  parts_[i]->member.state = cluster::state::left;
  tell();
}

document::version job_nodes::write(std::size_t i, const std::string& name,
                                   const std::string& text) {
  const document::title of{"transfer", name};
  const document::edition* const now = parts_[i]->documents.document_set().find(of);
  const document::version before = now == nullptr ? document::version{} : now->at;
  const auto done =
      world.run(api::write_document(http::client(client.env()), url(i), of, text, before));
  INFO(done);
  REQUIRE(done.has_value());
  return done->is.at;
}

void job_nodes::remove(std::size_t i, const std::string& name) {
  const document::title of{"transfer", name};
  const document::version at = parts_[i]->documents.document_set().find(of)->at;
  const auto done = world.run(api::delete_document(http::client(client.env()), url(i), of, at));
  REQUIRE(done.has_value());
}

api::standing_report job_nodes::report(std::size_t i) {
  const auto said = world.run(api::ask_standing(http::client(client.env()), url(i)));
  REQUIRE(said.has_value());
  return *said;
}

std::vector<std::size_t> job_nodes::runners(const std::string& name) const {
  const auto at = numbers.busy.find(name);
  if (at == numbers.busy.end()) return {};
  return {at->second.begin(), at->second.end()};
}

}  // namespace oklog::node_test

namespace {

std::size_t first_of(job_nodes& c, std::size_t nodes, const std::string& name) {
  std::size_t first = 0;
  for (std::size_t i = 1; i < nodes; ++i) {
    if (node::comes_before({"transfer", name}, c[i].member.id, c[first].member.id)) first = i;
  }
  return first;
}

// Returns a job name that will be assigned to the next node that joins.
std::string name_for_next(job_nodes& c, std::size_t nodes) {
  const ulid next = ulid::make(1000, nodes + 1, 1);
  for (int i = 0;; ++i) {
    std::string name = "q" + std::to_string(i);
    const std::size_t first = first_of(c, nodes, name);
    if (node::comes_before({"transfer", name}, next, c[first].member.id)) return name;
  }
}

}  // namespace

TEST_CASE("job scheduler: each job runs on one node, and jobs are spread across the nodes") {
  job_nodes c(3);
  std::set<std::size_t> busy;
  for (int i = 0; i < 12; ++i) {
    const std::string name = "q" + std::to_string(i);
    c.write(static_cast<std::size_t>(i) % 3, name, "{}");
    REQUIRE(c.until([&] { return c.runners(name).size() == 1; }, 3s));
    CHECK(c.runners(name).front() == first_of(c, 3, name));
    busy.insert(c.runners(name).front());
  }
  CHECK(busy.size() == 3);
  c.world.run_for(1min);
  for (int i = 0; i < 12; ++i) {
    const std::string name = "q" + std::to_string(i);
    CHECK(c.runners(name).size() == 1);
    CHECK(c.numbers.doubles(name) == 0);
  }
  const auto all = c.report(1);
  CHECK(all.missing.empty());
  REQUIRE(all.standing.size() == 12);
  for (const auto& s : all.standing) {
    CHECK(s.state == "running");
    CHECK(s.given > 500);
    CHECK(s.node == format(c[first_of(c, 3, s.name)].member.id));
  }
}

TEST_CASE("job scheduler: a job can be paused, changed, deleted and created again") {
  job_nodes c(3);
  c.write(0, "errors", "{\"paused\": true}");
  c.world.run_for(10s);
  CHECK(c.runners("errors").empty());
  CHECK(c.report(2).standing.at(0).state == "paused");
  const auto at = c.write(1, "errors", "{\"paused\": false}");
  REQUIRE(c.until([&] { return c.runners("errors").size() == 1; }, 3s));
  c.world.run_for(5s);
  c.write(2, "errors", "{\"more\": 1}");
  c.world.run_for(10s);
  CHECK(c.runners("errors").size() == 1);
  CHECK(c.report(0).standing.at(0).version != format(at));
  CHECK(c.numbers.doubles("errors") == 0);
  CHECK_FALSE(c.numbers.has_gap("errors"));
  c.remove(0, "errors");
  REQUIRE(c.until([&] { return c.runners("errors").empty(); }, 5s));
  CHECK(c.report(1).standing.empty());
  // The new job inherits no state from the deleted job.
  const std::size_t before = c.numbers.out["errors"].size();
  c.write(1, "errors", "{}");
  c.world.run_for(3s);
  REQUIRE(c.numbers.out["errors"].size() > before);
  CHECK(c.numbers.out["errors"][before].number == 1);
}

TEST_CASE(
    "job scheduler: a job that moves gracefully to another node neither repeats nor skips any "
    "output") {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    job_nodes c(3, seed);
    const std::string name = name_for_next(c, 3);
    c.write(0, name, "{}");
    c.world.run_for(5s);
    const std::size_t old = first_of(c, 3, name);
    CHECK(c.runners(name) == std::vector{old});
    const std::size_t next = c.join();
    REQUIRE(next == 3);
    c.tell();
    REQUIRE(c.until([&] { return c.runners(name) == std::vector{next}; }, 10s));
    c.world.run_for(5s);
    c.leave(next);
    REQUIRE(c.until([&] { return c.runners(name) == std::vector{old}; }, 10s));
    c.world.run_for(5s);
    CHECK(c.numbers.doubles(name) == 0);
    CHECK_FALSE(c.numbers.has_gap(name));
    CHECK(c.numbers.out[name].size() > 120);
  }
}

TEST_CASE(
    "job scheduler: if a node fails, its jobs resume elsewhere within seconds from their last "
    "saved progress") {
  job_nodes c(3);
  c.write(0, "errors", "{}");
  c.world.run_for(5s);
  const std::size_t first = first_of(c, 3, "errors");
  c.die(first);
  REQUIRE(c.until(
      [&] {
        const auto& out = c.numbers.out["errors"];
        return out.back().by != first;
      },
      3s));
  c.world.run_for(10s);
  CHECK(c.numbers.doubles("errors") <= 1);
  CHECK_FALSE(c.numbers.has_gap("errors"));
}

TEST_CASE(
    "job scheduler: a job runs on both sides of a network split, and one instance stops when the "
    "split ends") {
  job_nodes c(4);
  c.write(0, "errors", "{}");
  c.world.run_for(5s);
  const std::size_t first = first_of(c, 4, "errors");
  c.cut({first, (first + 1) % 4});
  REQUIRE(c.until([&] { return c.runners("errors").size() == 2; }, 10s));
  c.world.run_for(20s);
  c.heal();
  REQUIRE(c.until([&] { return c.runners("errors").size() == 1; }, 10s));
  CHECK(c.runners("errors") == std::vector{first});
  CHECK_FALSE(c.numbers.has_gap("errors"));
}

TEST_CASE("job scheduler: a node of an older version gets no jobs and does not block the others") {
  job_nodes c(2);
  const std::size_t old = c.join(0);
  c.tell();
  std::vector<std::string> names;
  for (int i = 0; i < 8; ++i) {
    names.push_back("q" + std::to_string(i));
    c.write(0, names.back(), "{}");
  }
  c.world.run_for(5s);
  for (const std::string& name : names) {
    REQUIRE(c.runners(name).size() == 1);
    CHECK(c.runners(name).front() != old);
  }
  CHECK(c.report(1).missing.empty());
  // The node now claims to support documents, but responds to every request with 404.
  set_documents_known(c[old].member.data, 1);
  c.tell();
  c.world.run_for(1min);
  c.write(1, "late", "{}");
  CHECK(c[0].documents.document_set().digest() == c[1].documents.document_set().digest());
}

TEST_CASE("K30: a job that uses search= never moves to an older node, and keeps its state") {
  job_nodes c(0);
  const std::size_t newest = c.join(2);
  const std::size_t released = c.join(1);  // as 11d3a88d
  for (const std::size_t i : {newest, released}) {
    set_abilities(c[i].member.data, {cluster::all_formats, 0});
  }
  c.tell();
  const std::string text = R"({"question":"search=a:b"})";
  std::vector<document::title> all;
  for (int i = 0; i < 12; ++i) {
    all.push_back({"transfer", "t" + std::to_string(i)});
    c.write(newest, all.back().name, text);
  }
  c.write(newest, "plain", R"({"question":"q=a"})");
  c.world.run_for(30s);
  const document::document_set before = c[newest].documents.document_set();
  std::set<std::size_t> runners;
  for (const document::title& of : all) {
    CHECK(before.find(of)->text == text);
    for (const std::size_t i : c.runners(of.name)) runners.insert(i);
  }
  CHECK(runners == std::set{newest, released});

  // The old node requests the jobs both before and after gossip has reported that node.
  const std::size_t old = c.join(1);  // Behaves like commit d87743d.
  CHECK(c.world.run(c[newest].scheduler.hand_over(c[old].member.id, all)).empty());
  c.tell();
  c.world.run_for(1min);
  CHECK(c.world.run(c[newest].scheduler.hand_over(c[old].member.id, all)).empty());
  for (const document::title& of : all) {
    const document::edition& is = *c[old].documents.document_set().find(of);
    CHECK(api::is_marked(text_in(parse_json(is.text), "question")));
    CHECK(is.at.number == 2);
    CHECK(is.born == before.find(of)->born);
    CHECK(c.runners(of.name) == std::vector{newest});
    CHECK_FALSE(c.numbers.has_gap(of.name));
  }
  CHECK(c[old].documents.document_set().find({"transfer", "plain"})->at.number == 1);
}

TEST_CASE("job scheduler: the status reports a stalled job together with its error") {
  job_nodes c(1);
  c.write(0, "errors", "{}");
  c.world.run_for(5s);
  CHECK(c[0].scheduler.attention().empty());
  c.numbers.error = "connection refused";
  c.world.run_for(50s);
  CHECK(c[0].scheduler.attention().empty());
  c.world.run_for(75s);
  REQUIRE(c[0].scheduler.attention().size() == 1);
  CHECK(c[0].scheduler.attention().front() ==
        "the managed output errors has made no progress for 2 minutes: connection refused");
  CHECK(c[0].registry.text().find("oklog_standing_behind_seconds{kind=\"transfer\","
                                  "name=\"errors\"} 100") != std::string::npos);
  c.numbers.error.clear();
  c.world.run_for(3s);
  CHECK(c[0].scheduler.attention().empty());
}

TEST_CASE("job scheduler: a job is reported as waiting if its node does not respond") {
  job_nodes c(2);
  c.write(0, "errors", "{}");
  c.world.run_for(3s);
  const std::size_t first = first_of(c, 2, "errors");
  const std::size_t other = 1 - first;
  // Gossip has not yet detected that this node is paused.
  c.host(first).pause();
  const auto said = c.report(other);
  REQUIRE(said.missing.size() == 1);
  CHECK(said.missing.front().find(format(c[first].member.id)) != std::string::npos);
  REQUIRE(said.standing.size() == 1);
  CHECK(said.standing.front().state == "waiting");
  CHECK(said.standing.front().error.find("did not respond") != std::string::npos);
  c.host(first).resume();
}
