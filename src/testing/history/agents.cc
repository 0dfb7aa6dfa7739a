#include "testing/history/agents.h"

#include <algorithm>

#include "forward/spool_entry.h"
#include "oklog/base/json.h"
#include "oklog/forward/spool.h"
#include "oklog/input/config.h"
#include "oklog/input/files.h"
#include "testing/history/load.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

const std::string log_dir = "/var/log";
const std::string log_name = log_dir + "/app.log";
// This file's input is reconfigured arbitrarily, so its lines may be missing but never duplicated.
const std::string extra_name = log_dir + "/extra.log";
const std::string spool_dir = "/var/lib/oklog-agent";
constexpr duration reply_patience = 5s;
// Without change notifications, an agent confirms a truncation only after it has lasted a minute.
constexpr duration truncation_stands = 70s;
constexpr duration cut_off_for = 10s;
constexpr duration end_patience = 3min;

void must(const result<>& done) {
  ASSERT(done.has_value(), done ? "" : done.error().what);
}

// Appends and syncs the bytes. The file input's own tests cover the effects of a power failure on
// files that were not synced.
void append(sim::disk& d, const std::string& path, const std::string& bytes) {
  auto file = d.open_append(path);
  if (!file) {
    file = d.create(path);
    ASSERT(file.has_value(), "a log file can be made");
    must(d.sync_dir(log_dir));
  }
  must((*file)->append(bytes));
  must((*file)->sync());
}

// Adds an entry whose field `user` can be found only if the agent has recognised its format. Some
// entries have two lines, which the agent must join. The colon shows the checker that the entry
// continues (answers.h).
std::uint64_t add_postgresql_entry(ledger& book, const std::string& topic, const std::string& words,
                                   prng& random) {
  const std::string prefix = "2026-01-02 03:04:05.678 UTC [42] u-" + load::word(random.next()) +
                             "@shop LOG:  statement: select line=n";
  return book.add(0, topic, prefix, " " + words + (random.chance(1, 8) ? ":\n\tfrom carts" : "."));
}

// Returns true if every store may lose its disk, in which case a new cluster may replace the old.
bool may_lose_every_store(const plan& p) {
  const auto loses_disk = [](const fault_event& e) {
    return e.what == fault::wipe || e.what == fault::gone;
  };
  return std::ranges::count_if(p.events, loses_disk) >=
         std::ranges::count_if(p.roles, cluster::has_store);
}

}  // namespace

agents::agents(sim::world& world, fleet& nodes, const plan& p, ledger& book)
    : world_(world),
      nodes_(nodes),
      plan_(p),
      book_(book),
      living_(world.loop()),
      tasks_(world.loop()) {
  for (unsigned i = 0; i < p.agents; ++i) {
    sim::host& h = world.add_host("a" + std::to_string(i));
    h.step_wall_clock(p.wall_begins);
    must(h.disk().make_dirs(log_dir));
    machines_.push_back({&h, nullptr});
  }
  if (machines_.empty()) why_not_.clear();
}

std::string agents::log_pattern(const std::string& program) {
  return log_dir + "/" + program + ".log*";
}

std::vector<std::string> agents::tags(std::size_t i) const {
  prng random(plan_.seed * 37 + i);
  std::vector<std::string> some;
  for (const char* const tag : some_tags) {
    if (random.chance(1, 2)) some.emplace_back(tag);
  }
  return some;
}

env::awaitable<void> agents::live(std::shared_ptr<life> l) {
  l->code = co_await l->process->run();
}

// The agent is given one or two ingesters, and discovers the others.
void agents::start_process(machine& m) {
  node::forward_config config;
  prng random(plan_.seed * 31 + static_cast<std::uint64_t>(&m - machines_.data()));
  const std::uint64_t told = 1 + random.below(2);
  for (std::size_t i = 0; i < nodes_.size() && config.targets.size() < told; ++i) {
    if (!cluster::has_ingest(nodes_.role(i))) continue;
    if (m.redirected && nodes_.gone(i)) continue;
    const std::string name = m.redirected ? nodes_.host(i).ip() : "n" + std::to_string(i);
    config.targets.push_back({name, 7652, env::lookup_kind::system});
  }
  config.api = env::endpoint{"0.0.0.0", port};
  config.spool = spool_dir;
  config.host = m.host->name();
  if (plan_.managed) return start_managed(m, std::move(config));
  input::file_rule rule;
  rule.paths = {log_dir + "/app.log"};
  rule.time = input::line_time::now;
  rule.topic = plan_.topics ? "t0" : "";
  const std::vector<std::string> own{config.spool};
  const env::environment env = node::with_loss_log(m.host->env(), config);
  begin_life(m, std::move(config),
             std::make_unique<input::file_input>(env, std::vector{rule}, own));
}

// Starts a managed agent, which is given only the nodes' addresses and no inputs.
void agents::start_managed(machine& m, node::forward_config config) {
  const auto i = static_cast<std::size_t>(&m - machines_.data());
  for (const env::address& a : std::exchange(config.targets, {})) {
    config.fleet.nodes.push_back({a.host, 7650, a.lookup});
  }
  config.fleet.tags = tags(i);
  config.fleet.host = m.host->name();
  if (i % 2 == 0) config.fleet.id = m.host->name();
  input::agent_inputs_options options;
  options.own = {config.spool};
  auto inputs =
      input::make_agent_inputs(node::with_loss_log(m.host->env(), config), std::move(options));
  ASSERT(inputs.has_value(), "an agent begins without inputs");
  config.fleet.inputs = inputs->get();
  begin_life(m, std::move(config), std::move(*inputs));
}

void agents::begin_life(machine& m, node::forward_config config,
                        std::unique_ptr<input::input> from) {
  std::vector<std::unique_ptr<input::input>> inputs;
  inputs.push_back(std::move(from));
  m.now = std::make_shared<life>();
  m.now->process = std::make_unique<node::forwarder>(nodes_.person(*m.host), std::move(config),
                                                     std::move(inputs));
  living_.spawn(live(m.now));
}

void agents::end_process(machine& m) {
  if (m.now) m.now->process->stop();
  m.now = nullptr;  // live() keeps the process alive until it has exited.
}

void agents::start() {
  for (std::size_t i = 0; i < machines_.size(); ++i) {
    start_process(machines_[i]);
    tasks_.spawn(write_for_ever(i));
    if (plan_.damages_spools) tasks_.spawn(damage_spool_later(i));
  }
}

// The agent is cut off first, so that its spool has the only copy of some lines that it has read.
// It is also restarted, because an open connection would still deliver those lines later.
env::awaitable<void> agents::damage_spool_later(std::size_t i) {
  machine& m = machines_[i];
  co_await world_.loop().sleep(plan_.trouble / 3);
  for (std::size_t n = 0; n < nodes_.size(); ++n) {
    world_.net().clog(m.host->name(), nodes_.host(n).name(), cut_off_for);
  }
  die(i, false, 1s);
  co_await world_.loop().sleep(cut_off_for - 1s);
  const bool stopped = co_await env::is_cancelled();
  if (stopped || healed_ || !m.host->alive()) co_return;
  die(i, false, 1s);
  damage_spool(m);
}

// Spares the newest block, because the agent would read its lines from the file again.
void agents::damage_spool(machine& m) {
  sim::disk& d = m.host->stored();
  const std::unique_ptr<sim::disk> copy = d.kill_process();
  const auto opened = spool::open(*copy, spool_dir);
  if (!opened) return;
  const auto& blocks = (*opened)->blocks();
  for (const auto& [number, b] : blocks) {
    const auto bytes = (*opened)->load(b);
    if (!bytes || b.aside || number == blocks.rbegin()->first) continue;
    decode_block(**bytes)->for_each(
        [&](const record_view& r) { m.damaged.insert(book_.identify(r.text).value()); });
    d.bit_flip(spool_path(spool_dir, b.file), b.offset);
  }
  m.written.clear();  // A result cannot be expected to have the lost lines.
}

void agents::die(std::size_t i, bool power_lost, duration lasts) {
  machine& m = machines_[i];
  if (healed_ || !m.host->alive()) return;
  m.off = power_lost;
  if (power_lost) {
    m.host->crash();
  } else {
    m.host->kill();
  }
  end_process(m);
  tasks_.spawn(start_later(i, lasts));
}

void agents::pause(std::size_t i, duration lasts) {
  if (healed_ || !machines_[i].host->alive()) return;
  machines_[i].host->pause();
  tasks_.spawn(resume_later(i, lasts));
}

env::awaitable<void> agents::resume_later(std::size_t i, duration wait) {
  co_await world_.loop().sleep(wait);
  if (machines_[i].host->paused()) machines_[i].host->resume();
}

env::awaitable<void> agents::start_later(std::size_t i, duration wait) {
  co_await world_.loop().sleep(wait);
  const bool stopped = co_await env::is_cancelled();
  machine& m = machines_[i];
  if (stopped || m.host->alive()) co_return;
  start_machine(m);
}

void agents::start_machine(machine& m) {
  m.host->start();
  m.off = false;
  start_process(m);
  if (plan_.managed) tasks_.spawn(check_inputs_after_start(m));
}

env::awaitable<void> agents::check_inputs_after_start(machine& m) {
  co_await world_.loop().sleep(std::chrono::milliseconds(500));
  (void)is_followed(m);
}

void agents::heal() {
  healed_ = true;
  for (machine& m : machines_) {
    if (m.host->paused()) m.host->resume();
    if (!m.host->alive()) start_machine(m);
  }
}

env::awaitable<void> agents::write_for_ever(std::size_t i) {
  prng random(plan_.seed * 104'729 + i);
  const std::uint64_t pause_ms = 50 + random.below(1000);
  while (writing_) {
    co_await world_.loop().sleep(std::chrono::milliseconds(1 + random.below(2 * pause_ms)));
    const bool stopped = co_await env::is_cancelled();
    if (stopped || !writing_) break;
    machine& m = machines_[i];
    if (m.off) continue;  // If only the agent has died, the program keeps writing.
    write_some(m, random);
    if (random.chance(1, 20) && world_.elapsed() >= m.rotates_from) rotate(m, random);
  }
}

void agents::write_some(machine& m, prng& random) {
  append(m.host->stored(), log_name, some_lines(m, random, true));
  if (!plan_.managed || random.chance(1, 2)) return;
  append(m.host->stored(), extra_name, some_lines(m, random, false));
}

// An agent makes no completeness claims about files that it is not configured to read. It also
// stops reading a new input, and reports this, if it dies several times during that input's trial.
bool agents::is_followed(machine& m) {
  if (!plan_.managed) return true;
  const std::string memory = m.host->stored().contents(memory_path).value_or("");
  const auto says = [&memory](const char* text) { return memory.find(text) != std::string::npos; };
  if (says("the agent crashed") || says("\"alone\": true")) {
    m.written.clear();
    return false;
  }
  m.told = m.told || memory.find(log_name) != std::string::npos;
  return m.told;
}

std::string agents::some_lines(machine& m, prng& random, bool owed) {
  std::string bytes;
  for (std::uint64_t n = 1 + random.below(8); n > 0; --n) {
    std::string text;
    for (std::uint64_t w = 1 + random.below(12); w > 0; --w)
      text += load::word(random.next()) + " ";
    const std::string topic = plan_.topics ? "t0" : "default";
    const std::uint64_t line = plan_.log_formats ? add_postgresql_entry(book_, topic, text, random)
                                                 : book_.add(0, topic, text + ".");
    book_.sent(line, by_agent, 0);
    book_.label(line, m.host->name());
    if (owed) lines_.push_back(line);
    // After the faults, the nodes' clocks are set forward, so this clock is far behind them.
    if (owed && !healed_ && is_followed(m)) {
      m.written.push_back({line, unix_ms(m.host->env().clock.now())});
    }
    bytes += book_[line].text + "\n";
  }
  return bytes;
}

// Rotates the log by renaming it, or by copying and truncating it. Managed agents always get a
// rename, because they also read rotated files and would ingest a copy twice.
void agents::rotate(machine& m, prng& random) {
  sim::disk& d = m.host->stored();
  const std::string old = log_name + "." + std::to_string(++m.rotations);
  if (plan_.managed || random.chance(1, 2)) {
    must(d.rename(log_name, old));
    must(d.sync_dir(log_dir));
    return;
  }
  append(d, old, *d.contents(log_name));
  auto file = d.open_append(log_name);
  ASSERT(file.has_value(), "what was written is there");
  m.rotates_from = world_.elapsed() + truncation_stands;
  must((*file)->truncate(0));
  must((*file)->sync());
}

// Returns an empty string if all written lines are acknowledged, and otherwise the reason why not.
env::awaitable<std::string> agents::look(machine& m) {
  const std::string place = m.host->ip() + ":" + std::to_string(port);
  std::string url = http::url_of(place, "/-/status");
  const reply r = co_await nodes_.ask(http::method::get, std::move(url), reply_patience);
  const auto status = parse_json(r.body);
  if (r.status != 200 || !status.is_object()) co_return m.host->name() + " does not answer";
  const std::uint64_t waiting = status["spool"].value("lines", std::uint64_t{0});
  const bool foreign =
      text_in(status["spool"], "warning").find("another cluster") != std::string::npos;
  if (foreign && may_lose_every_store(plan_) && !std::exchange(m.redirected, true)) {
    m.host->kill();
    end_process(m);
    start_machine(m);
  }
  std::uint64_t reported = 0;
  for (const json& e : list_in(status, "losses")) {
    if (text_in(e, "code") == "spool_damaged") reported += count_in(e, "lines");
  }
  m.covers_damage = reported >= m.damaged.size();
  if (waiting > 0) co_return m.host->name() + " holds " + std::to_string(waiting) + " lines";
  for (const auto& source : status["inputs"]) {
    const std::uint64_t behind = source.value("behind", std::uint64_t{0});
    if (behind > 0) co_return m.host->name() + " has not read " + std::to_string(behind) + " bytes";
  }
  co_return "";
}

env::awaitable<void> agents::look_for_ever(duration every) {
  if (machines_.empty()) co_return;
  // Agents discover new files only periodically, so the check must pass twice in a row.
  for (unsigned well = 0; well < 2;) {
    co_await world_.loop().sleep(every);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    if (writing_ || !healed_) continue;
    std::string found;
    for (machine& m : machines_) {
      if (found.empty()) found = co_await look(m);
    }
    well = found.empty() ? well + 1 : 0;
    if (!found.empty()) why_not_ = std::move(found);
  }
  for (const machine& m : machines_) {
    if (!m.covers_damage) continue;
    reported_lost_ += std::erase_if(lines_, [&m](auto n) { return m.damaged.contains(n); });
  }
  for (const std::uint64_t n : lines_) book_.kept(n, promise::on_disk, world_.elapsed());
  why_not_.clear();
}

bool agents::stop_all() {
  tasks_.stop();
  for (machine& m : machines_) end_process(m);
  return world_.run_until([this] { return living_.size() + tasks_.size() == 0; }, end_patience);
}

}  // namespace oklog::history
