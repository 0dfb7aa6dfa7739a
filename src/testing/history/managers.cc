#include "testing/history/managers.h"

#include <algorithm>
#include <utility>

#include "oklog/base/json.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;
using oklog::fleet::agent_document;
using oklog::fleet::agent_kind;
using oklog::fleet::input_document;
using oklog::fleet::input_kind;
using oklog::fleet::order;
using oklog::fleet::orders;
using oklog::fleet::selection;
using input_state = oklog::fleet::wanted;

// All machines always read the first input, while the second is reconfigured arbitrarily.
const std::string steady_input = "app";
const std::string restless_input = "extra";
constexpr duration status_patience = 5s;

std::string some_tag(prng& random) {
  return agents::some_tags[random.below(std::size(agents::some_tags))];
}

// Returns the name that agents report for this state.
std::string_view word_of(input_state w) {
  return w == input_state::paused ? "paused" : "running";
}

}  // namespace

managers::managers(sim::world& world, fleet& nodes, agents& followers, const plan& p,
                   std::function<void(std::string)> wrong)
    : world_(world),
      nodes_(nodes),
      agents_(followers),
      plan_(p),
      wrong_(std::move(wrong)),
      random_(p.seed ^ 0x626f7373) {
  if (!p.managed) why_not_.clear();
}

std::optional<std::size_t> managers::some_node() {
  std::vector<std::size_t> all;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_.serves(i)) all.push_back(i);
  }
  if (all.empty()) return std::nullopt;
  return all[random_.below(all.size())];
}

void managers::change_text(const std::string& name, input_document& d) {
  ordered_json text{{"path", agents::log_pattern(name)}, {"start", "beginning"}, {"time", "now"}};
  if (plan_.topics) text["topic"] = "t0";
  text["labels"] = {{"draft", std::to_string(++drafts_)}};
  d.input = text.dump();
}

input_document managers::fresh(const std::string& name) {
  input_document d;
  change_text(name, d);
  return d;
}

void managers::change_for_some(input_document& d) {
  const selection some{{some_tag(random_)}, {}};
  switch (random_.below(6)) {
    case 0:
      d.paused = !d.paused;
      d.switched.clear();
      return;
    case 1:
      d.switched.push_back({random_.chance(1, 2), some});
      return;
    case 2:
      d.on = random_.chance(1, 2) ? selection{} : some;
      return;
    case 3:
      d.except = random_.chance(1, 2) ? selection{} : some;
      return;
    default:
      d.percent = random_.chance(1, 2) ? 100 : static_cast<unsigned>(random_.below(100));
      return change_text(restless_input, d);
  }
}

env::awaitable<std::optional<managers::seen>> managers::read(document::title of) {
  const auto node = some_node();
  if (!node) co_return std::nullopt;
  seen there{nodes_.url(*node, ""), {}};
  auto reading = api::read_document(http::client(nodes_.person()), there.node, std::move(of));
  auto now = co_await std::move(reading);
  if (!now && now.error().code != errc::not_found) co_return std::nullopt;
  if (now) there.now = std::move(*now);
  co_return there;
}

env::awaitable<bool> managers::write(document::title of, seen from, std::string text) {
  const document::version before = from.now ? from.now->is.at : document::version{};
  auto writing = api::write_document(http::client(nodes_.person()), from.node, std::move(of),
                                     std::move(text), before);
  const auto done = co_await std::move(writing);
  if (done) ++figures_.written;
  co_return done.has_value();
}

env::awaitable<bool> managers::rewrite(std::string name, change how) {
  const document::title of{std::string(input_kind), name};
  auto reading = read(of);
  auto was = co_await std::move(reading);
  if (!was) co_return false;
  input_document next = fresh(name);
  if (was->now) {
    auto parsed = oklog::fleet::parse_input_document(was->now->is.text);
    if (!parsed) {
      wrong_("a node has a document that nobody could write: " + parsed.error().what);
      co_return false;
    }
    next = std::move(*parsed);
    how(next);
  }
  texts_[name].insert(next.input);
  auto writing = write(of, std::move(*was), oklog::fleet::to_json(next));
  co_return co_await std::move(writing);
}

env::awaitable<bool> managers::remove(std::string name) {
  const document::title of{std::string(input_kind), name};
  auto reading = read(of);
  const auto was = co_await std::move(reading);
  if (!was || !was->now) co_return false;
  auto deleting =
      api::delete_document(http::client(nodes_.person()), was->node, of, was->now->is.at);
  const auto done = co_await std::move(deleting);
  if (done) ++figures_.written;
  co_return done.has_value();
}

env::awaitable<bool> managers::tag(std::string id) {
  const document::title of{std::string(agent_kind), id};
  auto reading = read(of);
  auto was = co_await std::move(reading);
  if (!was) co_return false;
  const agent_document next{{some_tag(random_)}, {some_tag(random_)}};
  auto writing = write(of, std::move(*was), oklog::fleet::to_json(next));
  co_return co_await std::move(writing);
}

env::awaitable<void> managers::change_something() {
  const std::uint64_t what = random_.below(10);
  if (what < 4) {
    const change how = [this](input_document& d) {
      change_text(steady_input, d);
      d.percent = random_.chance(1, 2) ? 100 : static_cast<unsigned>(random_.below(100));
    };
    (void)co_await rewrite(steady_input, how);
  } else if (what < 8) {
    const change how = [this](input_document& d) { change_for_some(d); };
    (void)co_await rewrite(restless_input, how);
  } else if (what < 9) {
    (void)co_await remove(restless_input);
  } else {
    const auto agent = read_memory(random_.below(agents_.size()));
    if (agent) (void)co_await tag(agent->id);
  }
}

env::awaitable<void> managers::write_for_ever() {
  const change same = [](input_document&) {};
  for (bool begun = false; !healed_;) {
    if (begun) co_await world_.loop().sleep(std::chrono::milliseconds(500 + random_.below(9000)));
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    if (healed_) break;
    if (begun) {
      co_await change_something();
    } else {
      begun = co_await rewrite(steady_input, same);
      if (!begun) co_await world_.loop().sleep(1s);
    }
  }
  co_await finish();
}

// An agent may still use a document version that was lost with the only disk that held it. Call
// this function repeatedly to write new versions until the cluster's version exceeds the agent's.
env::awaitable<bool> managers::outdo(document::title of, document::version known) {
  document::document_set all;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (const auto some = read_documents(i)) all.merge(*some);
  }
  const document::edition* const newest = all.newest(of);
  const document::version last = newest == nullptr ? document::version{} : newest->at;
  if (last >= known) co_return true;
  if (!disks_lost_) {
    wrong_("an agent follows " + of.name + " " + format(known) + ", which no node has any more");
  }
  if (of.kind == agent_kind) {
    (void)co_await tag(of.name);
  } else {
    const change same = [](input_document&) {};
    (void)co_await rewrite(of.name, same);
  }
  co_return false;
}

// Writes new input text, because an agent rejects any version during which it crashed twice. One
// version is for all agents, since those outside a partial rollout would keep the rejected text.
env::awaitable<void> managers::finish() {
  for (const std::string& name : {steady_input, restless_input}) {
    unsigned last_percent = 100;
    for (const bool is_last : {false, true}) {
      const change how = [this, &name, &last_percent, is_last](input_document& d) {
        change_text(name, d);
        if (is_last) d.percent = last_percent;
        if (!is_last && name == restless_input) last_percent = std::exchange(d.percent, 100);
      };
      for (bool done = false; !done;) {
        done = co_await rewrite(name, how);
        const bool stopped = co_await env::is_cancelled();
        if (stopped) co_return;
        if (!done) co_await world_.loop().sleep(1s);
      }
    }
  }
  for (std::size_t i = 0; i < agents_.size(); ++i) {
    const auto agent = read_memory(i);
    if (!agent) continue;
    std::map<document::title, document::version> all;
    all[{std::string(agent_kind), agent->id}] = agent->known.tagged_by;
    for (const order& o : agent->known.inputs)
      all[{std::string(input_kind), o.name}] = o.decided_by;
    for (const auto& [of, known] : all) {
      for (bool done = false; !done;) {
        done = co_await outdo(of, known);
        const bool stopped = co_await env::is_cancelled();
        if (stopped) co_return;
        if (!done) co_await world_.loop().sleep(1s);
      }
    }
  }
  finished_ = true;
}

void managers::heal(bool disks_lost) {
  healed_ = true;
  disks_lost_ = disks_lost;
}

std::optional<managers::known_agent> managers::read_memory(std::size_t i) const {
  const auto text = agents_.host(i).stored().contents(agents::memory_path);
  const auto j = parse_ordered_json(text.value_or(""));
  if (!j.is_object() || !j.contains("orders")) return std::nullopt;
  auto known = oklog::fleet::parse_orders(j["orders"].dump());
  if (!known) return std::nullopt;
  return known_agent{j.value("id", ""), std::move(*known)};
}

std::optional<document::document_set> managers::read_documents(std::size_t node) const {
  const node::config& c = plan_.settings;
  const bool stores = cluster::has_store(nodes_.role(node));
  const std::string path = (stores ? c.st.log.path : c.in.path) + "/documents.json";
  const auto text = nodes_.host(node).stored().contents(path);
  if (!text) return document::document_set();
  auto all = document::document_set::parse(*text);
  if (!all) return std::nullopt;
  return std::move(*all);
}

void managers::judge_texts(const known_agent& a) {
  for (const order& o : a.known.inputs) {
    if (o.state == input_state::gone) continue;
    if (followed_.emplace(o.name, o.version).second) ++figures_.followed;
    if (!texts_[o.name].contains(o.input)) {
      wrong_("agent " + a.id + " reads " + o.name + " by " + o.input + ", which nobody wrote");
    }
  }
}

env::awaitable<std::string> managers::look_at(std::size_t i, const document::document_set& all) {
  sim::host& host = agents_.host(i);
  const auto memory = read_memory(i);
  if (!memory) co_return host.name() + " has heard nothing";
  std::string url = http::url_of(host.ip() + ":" + std::to_string(agents::port), "/-/status");
  const reply r = co_await nodes_.ask(http::method::get, std::move(url), status_patience);
  const auto status = parse_json(r.body);
  if (r.status != 200 || !status.is_object()) co_return host.name() + " does not answer";
  std::map<std::string, std::string> does;
  for (const auto& in : status["fleet"]["inputs"]) {
    does[in.value("name", "")] = in.value("state", "") + " " + in.value("version", "");
  }
  std::map<std::string, std::string> should;
  std::vector<std::string> has;
  has.reserve(does.size());
  for (const auto& [name, how] : does) has.push_back(name);
  const orders told = oklog::fleet::orders_for(all, memory->id, host.name(), agents_.tags(i), has);
  for (const order& o : told.inputs) {
    if (o.state == input_state::gone) continue;
    should[o.name] = std::string(word_of(o.state)) + " " + format(o.version);
  }
  if (does == should) co_return "";
  std::string what = host.name() + " does";
  for (const auto& [name, how] : does) what.append(" ").append(name).append(" ").append(how);
  what += ", and should do";
  for (const auto& [name, how] : should) what.append(" ").append(name).append(" ").append(how);
  co_return what;
}

env::awaitable<std::string> managers::look() {
  std::optional<document::document_set> first;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_.gone(i)) continue;
    const auto all = read_documents(i);
    if (!all) co_return "n" + std::to_string(i) + " has damaged documents";
    if (first && first->digest() != all->digest()) {
      co_return "n" + std::to_string(i) + " has other documents than the first node";
    }
    if (!first) first = all;
  }
  for (std::size_t i = 0; i < agents_.size(); ++i) {
    std::string found = co_await look_at(i, *first);
    if (!found.empty()) co_return found;
  }
  co_return "";
}

env::awaitable<void> managers::watch_for_ever(duration every) {
  while (true) {
    co_await world_.loop().sleep(every);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    for (std::size_t i = 0; i < agents_.size(); ++i) {
      const auto agent = read_memory(i);
      if (agent) judge_texts(*agent);
    }
    if (finished_ && !settled()) why_not_ = co_await look();
  }
}

}  // namespace oklog::history
