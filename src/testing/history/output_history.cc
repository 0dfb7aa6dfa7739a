#include "testing/history/output_history.h"

#include <algorithm>
#include <array>

#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/http/server.h"
#include "testing/history/fleet.h"
#include "testing/history/output_oracle.h"
#include "testing/history/violation_watch.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

constexpr duration output_reply_patience = 20s;
constexpr duration delivery_patience = 10min;
constexpr duration output_timeout = 1min;  // An output abandons a request after this long.
constexpr duration long_isolation = 12min;
constexpr std::size_t replaced_nodes_max = 4;
constexpr std::array<const char*, 2> output_words{"tea", "coffee"};

class output_history {
 public:
  output_history(const plan& p, bool print_logs)
      : plan_(p),
        world_(p.seed),
        nodes_(world_, p),
        hook_(world_.add_host("hook")),
        random_(p.seed ^ 0x6f757470),
        tasks_(world_.loop()) {
    world_.print_logs(print_logs);
    const auto handler = [this](const http::request& r, http::responder& out) {
      return receive(r, out);
    };
    routes_.add(http::route(http::method::post, "/*", http::scope::open, handler));
  }
  ~output_history() {
    tasks_.stop();
    world_.run_until([this] { return tasks_.size() == 0; }, 5min);
    nodes_.shut_down();
  }

  outcome run();

 private:
  bool well() const { return out_.failure.empty(); }
  void wrong(const std::string& failure);
  void wait(duration time) {
    world_.run_until([this] { return !well(); }, time);
  }
  // Calls `done` every two seconds. It may send requests.
  bool poll(const std::function<bool()>& done, duration limit);
  duration random_time(duration longest) {
    return duration(random_.below(static_cast<std::uint64_t>(longest.count())));
  }
  std::vector<std::size_t> serving() const;
  std::size_t some_node();
  reply ask(http::method method, std::size_t node, const std::string& target);
  json status_of(std::size_t node) {
    return parse_json(ask(http::method::get, node, "/-/status").body);
  }
  bool reports_gap(std::size_t node);

  env::awaitable<void> serve();
  env::awaitable<result<>> receive(const http::request& r, http::responder& out);
  env::awaitable<void> send_live_lines();
  env::awaitable<bool> push(std::size_t node, std::vector<std::string> lines, bool replicated);
  void load(duration age, unsigned count);
  void save_output(const std::string& name, bool paused);
  std::string add_output();
  void set_paused(bool paused);
  void set_retention(const std::string& period);
  void settle();

  void pause_and_restart();
  void crash_one_node();
  void raise_retention();
  void slow_down_destination();
  void isolate_store();
  void check_isolated_store(std::size_t node, const std::string& name);
  void replace_nodes();
  void retire(std::size_t node);

  const plan& plan_;
  outcome out_;
  sim::world world_;
  fleet nodes_;
  sim::host& hook_;
  prng random_;
  output_oracle oracle_;
  std::map<std::string, std::string> words_;  // The word that each output selects, by name.
  std::string episode_ = "start";
  duration time_per_line_{};  // How long the destination needs for each line.
  metrics_registry registry_;
  http::server_metrics metrics_{registry_};
  http::server_limits limits_;
  http::router routes_;
  env::task_group tasks_;
};

void output_history::wrong(const std::string& failure) {
  if (!well()) return;
  out_.failure = failure + " (episode: " + episode_ + ")";
  out_.failed_at = world_.elapsed();
}

bool output_history::poll(const std::function<bool()>& done, duration limit) {
  for (const duration end = world_.elapsed() + limit; well() && world_.elapsed() < end; wait(2s)) {
    if (done()) return true;
  }
  return false;
}

std::vector<std::size_t> output_history::serving() const {
  std::vector<std::size_t> all;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_.serves(i) && !nodes_.stopping(i)) all.push_back(i);
  }
  return all;
}

std::size_t output_history::some_node() {
  const std::vector<std::size_t> all = serving();
  return all.empty() ? 0 : all[random_.below(all.size())];
}

reply output_history::ask(http::method method, std::size_t node, const std::string& target) {
  return world_.run(nodes_.ask(method, nodes_.url(node, target), output_reply_patience));
}

bool output_history::reports_gap(std::size_t node) {
  const json status = status_of(node);
  return std::ranges::any_of(list_in(status, "losses"), [](const json& entry) {
    return text_in(entry, "code") == "output_position_missing";
  });
}

env::awaitable<void> output_history::serve() {
  auto listener = hook_.env().net.listen({"0.0.0.0", 80});
  ASSERT(listener.has_value(), "the webhook has a port");
  http::server server(hook_.env(), **listener, routes_, limits_, metrics_);
  co_await server.run();
}

env::awaitable<result<>> output_history::receive(const http::request& r, http::responder& out) {
  if (random_.chance(1, 25)) co_return fail(errc::unavailable, "not now");
  const duration time = time_per_line_ * std::ranges::count(r.body, '\n');
  for (std::string_view rest = r.body; !rest.empty();) {
    const json record = parse_json(take_until(rest, '\n'));
    const result<ulid> id = parse_ulid(text_in(record, "ulid"));
    if (!id) co_return id.error();
    const result<> noted = oracle_.note_delivery(r.path.substr(1), *id, text_in(record, "line"),
                                                 time < output_timeout - 1s, nodes_.now() + time);
    if (!noted) wrong(noted.error().what);
  }
  co_await world_.loop().sleep(time);
  co_return co_await out.send(200, "");
}

env::awaitable<bool> output_history::push(std::size_t node, std::vector<std::string> lines,
                                          bool replicated) {
  http::client_request request;
  request.method = http::method::post;
  request.url = nodes_.url(node, "/ingest/lines?time=line&topic=web");
  if (replicated) request.url += "&ack=replicated";
  for (const std::string& line : lines) request.body += line + "\n";
  const reply response = co_await nodes_.ask(std::move(request), output_reply_patience);
  if (response.status / 100 != 2) co_return false;
  for (const std::string& line : lines) oracle_.note_acknowledged(line);
  co_return true;
}

env::awaitable<void> output_history::send_live_lines() {
  while (true) {
    co_await world_.loop().sleep(random_time(20s));
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    nodes_.tend();
    std::vector<std::string> lines(1,
                                   oracle_.new_line(nodes_.now(), output_words[random_.below(2)]));
    const std::size_t node = some_node();
    (void)co_await push(node, std::move(lines), true);
  }
}

// Loads old lines, as when somebody imports a file.
void output_history::load(duration age, unsigned count) {
  std::vector<std::string> lines;
  for (unsigned i = 0; i < count; ++i) {
    lines.push_back(oracle_.new_line(nodes_.now() - age + 1s * i, output_words[i % 2]));
  }
  if (!poll([&] { return world_.run(push(some_node(), lines, true)); }, 3min))
    wrong("a healthy cluster did not acknowledge lines");
}

void output_history::save_output(const std::string& name, bool paused) {
  const std::string target = "/documents/transfer/" + name;
  const auto save = [&] {
    const std::size_t node = some_node();
    const reply current = ask(http::method::get, node, target);
    const auto version = http::find(current.headers, "ETag");
    http::client_request request;
    request.method = http::method::put;
    request.url = nodes_.url(node, target);
    request.headers.push_back(
        {version ? "If-Match" : "If-None-Match", std::string(version.value_or("*"))});
    request.body = json{
        {"question", "topic=web&q=" + words_.at(name)},
        {"from", "1970-01-01T00:00:00Z"},
        {"to", "http://hook/" + name},
        {"paused",
         paused}}.dump();
    return world_.run(nodes_.ask(std::move(request), output_reply_patience)).status == 200;
  };
  if (!poll(save, 1min)) wrong("the output " + name + " cannot be saved");
}

std::string output_history::add_output() {
  std::string name = "out" + std::to_string(words_.size());
  words_[name] = output_words[random_.below(2)];
  oracle_.add_output(name, words_[name]);
  save_output(name, false);
  return name;
}

void output_history::set_paused(bool paused) {
  for (const auto& [name, word] : words_) save_output(name, paused);
  wait(10s);
}

void output_history::set_retention(const std::string& period) {
  const auto save = [&] {
    const std::string target = "/-/keep?anyway&topic=web&disk=" + period;
    return ask(http::method::put, some_node(), target).status / 100 == 2;
  };
  if (!poll(save, 2min)) wrong("the retention period cannot be changed");
  wait(20s);
}

// Waits until all nodes run, the outputs have sent every line, and no node reports a gap.
void output_history::settle() {
  const auto is_up = [this] {
    nodes_.tend();
    nodes_.start_all();
    const auto is_connected = [this](std::size_t node) {
      const json cluster = parse_json(ask(http::method::get, node, "/-/cluster").body);
      const auto is_alive = [](const json& member) { return text_in(member, "state") == "alive"; };
      return std::ranges::count_if(list_in(cluster, "members"), is_alive) == std::ssize(serving());
    };
    return serving().size() == plan_.roles.size() && std::ranges::all_of(serving(), is_connected);
  };
  if (!poll(is_up, 5min)) wrong("the nodes did not find each other");
  oracle_.end_fault(nodes_.now());
  if (!poll([this] { return oracle_.missing().empty(); }, delivery_patience))
    wrong("A5: " + oracle_.missing());
  const auto has_no_gap = [this] {
    return std::ranges::none_of(serving(), [this](std::size_t i) { return reports_gap(i); });
  };
  if (!poll(has_no_gap, 1min)) wrong("A5: an output still reports a gap that has been filled");
}

void output_history::pause_and_restart() {
  episode_ = "pause";
  set_paused(true);
  load(1h + random_time(30h), 10);
  const std::size_t node = some_node();
  nodes_.stop(node);
  wait(random_time(1min));
  if (random_.chance(1, 2)) nodes_.leap(random_time(3h));
  set_paused(false);
}

void output_history::crash_one_node() {
  episode_ = "crash";
  load(1h + random_time(30h), 10);
  wait(random_time(15s));
  oracle_.begin_fault(nodes_.now());
  nodes_.crash(some_node());
  wait(random_time(1min));
}

// Lets old lines expire, extends the retention period, and loads lines from before the cutoff.
void output_history::raise_retention() {
  episode_ = "raised retention";
  set_retention("7d");
  load(100h, 10);
  settle();
  oracle_.note_expired(nodes_.now() - 48h);
  set_retention("2d");
  const auto has_expired = [this] {
    const reply old =
        ask(http::method::get, some_node(), "/store/query?from=101h&to=98h&topic=web");
    return old.status == 200 && old.body.empty();
  };
  if (poll(has_expired, 3min)) ++out_.outputs.raised_cutoffs;
  set_retention("30d");
  const bool pauses = random_.chance(1, 3);
  if (pauses) set_paused(true);
  for (int i = 0; i < 2; ++i) load(105h + random_time(400h), 10);
  if (pauses) set_paused(false);
}

// The destination needs longer for a whole backlog than an output waits for a response.
void output_history::slow_down_destination() {
  episode_ = "slow destination";
  time_per_line_ = 500ms + random_time(500ms);
  load(1h + random_time(30h), 300);
  settle();
  time_per_line_ = {};
  wait(output_timeout);
  ++out_.outputs.slow_backlogs;
}

// Leaves one store alone soon after an output was added, so that it may lack the output's position.
void output_history::isolate_store() {
  episode_ = "isolated store";
  const std::string name = add_output();
  wait(5s + random_time(80s));
  std::vector<std::size_t> others = serving();
  random_.shuffle(others);
  const auto lacks_position = [&](std::size_t node) {
    return std::ranges::none_of(nodes_.host(node).disk().files(), [&](const std::string& path) {
      return path.find("transfer." + name + ".") != path.npos;
    });
  };
  std::stable_partition(others.begin(), others.end(), lacks_position);
  const std::size_t lone = others.front();
  out_.outputs.missing_positions += lacks_position(lone) ? 1 : 0;
  others.erase(others.begin());
  oracle_.begin_fault(nodes_.now());
  const std::uint64_t kind = random_.below(3);
  for (const std::size_t other : others) {
    if (kind > 0) nodes_.kill(other);
    if (kind > 0) continue;
    world_.net().block(nodes_.host(lone).name(), nodes_.host(other).name());
    world_.net().block(nodes_.host(other).name(), nodes_.host(lone).name());
  }
  if (kind == 2) {  // The whole cluster fails, and this store is the first to return.
    nodes_.kill(lone);
    wait(5s);
    nodes_.start(lone);
  }
  check_isolated_store(lone, name);
  world_.net().heal();
}

void output_history::check_isolated_store(std::size_t node, const std::string& name) {
  wait(90s);
  const auto sends_new_line = [&] {
    const std::string line = oracle_.new_line(nodes_.now(), words_.at(name));
    if (!world_.run(push(node, {line}, false))) wrong("a lone node did not acknowledge a line");
    return poll([&] { return oracle_.has_received(name, line); }, 30s);
  };
  if (sends_new_line()) return;
  if (!reports_gap(node)) wrong("A5: the output " + name + " is waiting without reporting it");
  if (random_.chance(1, 2)) return;
  wait(long_isolation - 2min);
  if (!sends_new_line()) wrong("A5: the output " + name + " has waited for over ten minutes");
  if (!reports_gap(node)) wrong("A5: the output " + name + " does not report its gap");
  ++out_.outputs.expired_waits;
}

// New nodes can only join through the first ones, so they all join before any node leaves.
void output_history::replace_nodes() {
  episode_ = "replaced nodes";
  const bool pauses = random_.chance(3, 4);
  if (pauses) set_paused(true);
  const std::vector<std::size_t> old = serving();
  for (std::size_t i = 0; i < old.size(); ++i) nodes_.start(nodes_.add(cluster::role::ingeststore));
  wait(10s + random_time(30s));
  for (const std::size_t node : old) (void)ask(http::method::post, node, "/-/drain");
  for (const std::size_t node : old) retire(node);
  if (pauses) set_paused(false);
  ++out_.outputs.replaced_clusters;
}

// Does what an operator does with `oklog drain` and `oklog forget`.
void output_history::retire(std::size_t node) {
  const auto is_drained = [&] {
    const json store = status_of(node).value("store", json::object());
    return store.value("draining", false) &&
           count_in(store, "segments") + count_in(store, "pending_journals") == 0;
  };
  for (int hours = 0; well() && !poll(is_drained, 90s); ++hours) {
    if (hours == 5) wrong("A6: n" + std::to_string(node) + " cannot be drained");
    nodes_.leap(70min);  // The current hour is moved only after it has ended.
  }
  const std::string id = text_in(status_of(node), "node");
  nodes_.stop(node);
  (void)poll(
      [&] {
        nodes_.tend();
        return !nodes_.stopping(node);
      },
      1min);
  nodes_.kill(node);
  nodes_.give_up(node);
  (void)ask(http::method::post, some_node(), "/-/forget?name=" + id);
}

outcome output_history::run() {
  const violation_watch violations(plan_.seed, [this](const std::string& text) { wrong(text); });
  tasks_.spawn(serve());
  settle();
  wait(20s);  // The stores need to learn that they can replicate to each other.
  tasks_.spawn(send_live_lines());
  for (int i = 0; i < 4; ++i) load(1h + random_time(30h), 10);
  add_output();
  std::vector<void (output_history::*)()> episodes{
      &output_history::pause_and_restart, &output_history::crash_one_node,
      &output_history::raise_retention, &output_history::slow_down_destination,
      &output_history::isolate_store};
  random_.shuffle(episodes);
  episodes.resize(3);
  if (plan_.roles.size() <= replaced_nodes_max && random_.chance(1, 2))
    episodes.push_back(&output_history::replace_nodes);
  settle();
  for (const auto episode : episodes) {
    if (!well()) break;
    (this->*episode)();
    settle();
    wait(70s);  // Any repeats would arrive in this time.
  }
  out_.hash = world_.trace_hash();
  out_.events = world_.events();
  out_.simulated = world_.elapsed();
  out_.lines_sent = oracle_.lines();
  out_.given = oracle_.deliveries();
  out_.given_again = oracle_.repeats();
  out_.outputs.histories = 1;
  return out_;
}

}  // namespace

outcome run_output_history(const plan& p, bool print_logs) {
  return output_history(p, print_logs).run();
}

}  // namespace oklog::history
