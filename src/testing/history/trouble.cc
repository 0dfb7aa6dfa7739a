#include "testing/history/trouble.h"

#include <algorithm>

#include "oklog/base/json.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t million = 1'000'000;
constexpr std::uint64_t plenty = 1ULL << 40;

duration milliseconds(std::uint64_t n) {
  return std::chrono::milliseconds(n);
}

}  // namespace

trouble::trouble(sim::world& world, fleet& nodes, agents& followers, disk_judge& disks,
                 const plan& p)
    : world_(world),
      nodes_(nodes),
      agents_(followers),
      disks_(disks),
      plan_(p),
      random_(p.seed ^ 0x7461726e),
      tasks_(world.loop()) {}

env::awaitable<void> trouble::run() {
  set_weather(plan_.loss, plan_.duplication, plan_.reordering);
  const duration begun = world_.elapsed();
  for (const fault_event& e : plan_.events) {
    co_await world_.loop().sleep(begun + e.at - world_.elapsed());
    const bool stopped = co_await env::is_cancelled();
    if (stopped || healed_) break;
    begin(e);
  }
}

void trouble::set_weather(std::uint64_t loss, std::uint64_t duplication, std::uint64_t reordering) {
  world_.net().set_loss(loss, million);
  world_.net().set_duplication(duplication, million);
  world_.net().set_reordering(reordering, million, 200ms);
}

std::string trouble::some_host(std::uint64_t which) const {
  // Now and then it is the client who is cut off.
  const std::uint64_t i = which % (nodes_.size() * 4 + 1);
  return i == nodes_.size() * 4 ? "client" : "n" + std::to_string(i / 4);
}

void trouble::begin(const fault_event& e) {
  const std::size_t i = e.where % nodes_.size();
  world_.trace(describe(e));
  ++happened_[e.what];
  switch (e.what) {
    case fault::latency:
    case fault::cut:
    case fault::partition:
    case fault::reset:
      return make_cut(e);
    case fault::site_cut:
      return cut_site(i, e);
    case fault::site_wipe:
      return tasks_.spawn(wipe_site(i, e));
    case fault::brief_split:
      return tasks_.spawn(split_briefly(i, e));
    case fault::clog:
      return tasks_.spawn(clog_slowly(e));
    case fault::slow_disk:
    case fault::full_disk:
    case fault::sync_errors:
    case fault::io_errors:
    case fault::bad_reads:
      return harm_disk(i, e);
    case fault::kill:
    case fault::crash:
    case fault::torn:
    case fault::stop:
    case fault::pause:
      return die(i, e);
    case fault::wipe:
    case fault::gone:
      return lose_disk(i, e);
    case fault::lost_queue:
      return lose_queue(i, e);
    case fault::join:
      return join(e);
    case fault::jump: {
      const duration by = milliseconds(e.amount % 480'000) - 240s;
      sim::host* h = &nodes_.host(i);
      const auto step = [this, h](duration how_far) {
        (void)disks_.newest_clock();  // it looks
        h->step_wall_clock(how_far);
      };
      step(by);
      // Healing does not correct a clock, but alerts can end only once it is right again.
      const duration lasts = plan_.alerts ? std::min(e.lasts, (plan_.trouble - e.at) / 2) : e.lasts;
      return later(lasts, [step, by] { step(-by); });
    }
    case fault::flip:
      return flip(i, e);
    case fault::flip_queue:
      if (!disks_.flip_queue(i, e.other, e.amount)) --happened_[e.what];
      return;
    case fault::forget:
      return forget(e);
    case fault::drain:
      return drain(i, e);
    case fault::outage:
      return fail_everywhere(e);
    case fault::forwarder_kill:
    case fault::forwarder_crash:
    case fault::forwarder_pause:
      return harm_agent(e);
    default:  // no events, or those of keeping_trouble, erasing_admin and backups
      return;
  }
}

void trouble::harm_agent(const fault_event& e) {
  if (agents_.size() == 0) {
    --happened_[e.what];
  } else if (e.what == fault::forwarder_pause) {
    agents_.pause(e.where % agents_.size(), e.lasts);
  } else {
    agents_.die(e.where % agents_.size(), e.what == fault::forwarder_crash, e.lasts);
  }
}

// The client goes on sending to both sides, and asking both. So may an ingester without a store.
void trouble::cut_site(std::size_t i, const fault_event& e) {
  sim::network* net = &world_.net();
  const auto spared = [&](std::size_t k) {
    return e.amount % 2 == 0 && !has_store(nodes_.role(k));
  };
  const auto inside = [&](std::size_t k) { return nodes_.site(k) == nodes_.site(i); };
  for (std::size_t a = 0; a < nodes_.size(); ++a) {
    for (std::size_t b = 0; b < nodes_.size(); ++b) {
      if (inside(a) == inside(b) || spared(a) || spared(b)) continue;
      net->block(text_of(a), text_of(b));
      later(e.lasts, [net, a, b] { net->unblock(text_of(a), text_of(b)); });
    }
  }
}

// As soon as other sites have all its records. The first node's site is spared, since its machines
// might found a cluster of their own.
env::awaitable<void> trouble::wipe_site(std::size_t i, fault_event e) {
  const std::string site = nodes_.site(nodes_.site(i) == nodes_.site(0) ? plan_.sites - 1 : i);
  --happened_[e.what];
  const auto is_inside = [&](std::size_t k) { return nodes_.site(k) == site; };
  while (site == nodes_.site(0) || !disks_.only_in_site(site).empty() ||
         disks_.has_last_case_file(is_inside)) {
    co_await world_.loop().sleep(500ms);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
  }
  ++happened_[e.what];
  for (std::size_t k = 0; k < nodes_.size(); ++k) {
    if (nodes_.site(k) != site || nodes_.gone(k)) continue;
    nodes_.crash(k);
    note_loss(k);
    nodes_.host(k).lose_disk();
    tasks_.spawn(start_later(k, e.lasts));
  }
}

void trouble::make_cut(const fault_event& e) {
  const std::string a = some_host(e.where);
  const std::string b = some_host(e.other);
  sim::network* net = &world_.net();
  if (e.what == fault::partition) {
    std::set<std::string> inside;
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      if ((e.amount >> i & 1) != 0) inside.insert("n" + std::to_string(i));
    }
    if ((e.amount >> 60) == 0) inside.insert("client");
    return cut_off(inside, e.lasts);
  }
  if (a == b) return;
  if (e.what == fault::reset) return net->reset(a, b);
  if (e.what == fault::latency) {
    net->set_latency(a, b, milliseconds(e.amount % 100), milliseconds(100 + e.amount % 900));
    return later(e.lasts, [net, a, b] { net->set_latency(a, b, 50us, 2ms); });
  }
  net->block(a, b);
  later(e.lasts, [net, a, b] { net->unblock(a, b); });
}

void trouble::cut_off(const std::set<std::string>& inside, duration lasts) {
  std::vector<std::pair<std::string, std::string>> links;
  for (std::size_t i = 0; i <= nodes_.size(); ++i) {
    const std::string a = i == nodes_.size() ? "client" : "n" + std::to_string(i);
    for (const std::string& b : inside) {
      if (inside.contains(a)) continue;
      links.emplace_back(a, b);
      links.emplace_back(b, a);
    }
  }
  sim::network* net = &world_.net();
  for (const auto& [from, to] : links) net->block(from, to);
  later(lasts, [net, links] {
    for (const auto& [from, to] : links) net->unblock(from, to);
  });
}

env::awaitable<std::size_t> trouble::count_down_nodes(std::size_t observer) {
  const reply r = co_await nodes_.ask(http::method::get, nodes_.url(observer, "/-/cluster"), 1s);
  const json body = parse_json(r.body);
  const auto is_down = [](const json& member) { return text_in(member, "state") == "dead"; };
  co_return static_cast<std::size_t>(std::ranges::count_if(list_in(body, "members"), is_down));
}

// After such a split, the nodes still spread rumours of each other's failure, so they briefly skip
// nodes that are reachable. The observer may be on either side.
env::awaitable<void> trouble::split_briefly(std::size_t i, fault_event e) {
  const std::size_t observer = e.other % nodes_.size();
  const std::size_t down_before = co_await count_down_nodes(observer);
  for (std::size_t k = 0; k < nodes_.size(); ++k) {
    if (k == i) continue;
    world_.net().block(text_of(i), text_of(k));
    world_.net().block(text_of(k), text_of(i));
  }
  const duration deadline = world_.elapsed() + e.lasts;
  for (bool declared = false; !declared && world_.elapsed() < deadline;) {
    co_await world_.loop().sleep(200ms);
    const std::size_t down = co_await count_down_nodes(observer);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    declared = down > down_before;
    if (declared) on_declared_down();
  }
  co_await world_.loop().sleep(milliseconds(e.amount % 500));
  for (std::size_t k = 0; k < nodes_.size(); ++k) {
    if (k == i) continue;
    world_.net().unblock(text_of(i), text_of(k));
    world_.net().unblock(text_of(k), text_of(i));
  }
}

// Links of some nodes stop one by one in random order, and are released one by one.
env::awaitable<void> trouble::clog_slowly(fault_event e) {
  std::vector<std::pair<std::string, std::string>> links;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    for (std::size_t j = 0; j < nodes_.size(); ++j) {
      const bool drawn = (e.amount >> ((i * 7 + j) % 63) & 1) != 0;
      if (i != j && drawn) links.emplace_back("n" + std::to_string(i), "n" + std::to_string(j));
    }
  }
  random_.shuffle(links);
  const duration step = e.lasts / static_cast<long>(2 * links.size() + 1);
  for (const auto& [from, to] : links) {
    world_.net().block(from, to);
    co_await world_.loop().sleep(step);
  }
  random_.shuffle(links);
  for (const auto& [from, to] : links) {
    world_.net().unblock(from, to);
    co_await world_.loop().sleep(step);
  }
}

void trouble::die(std::size_t i, const fault_event& e) {
  sim::host& h = nodes_.host(i);
  if (!h.alive() || nodes_.gone(i)) return;
  if (e.what == fault::pause) {
    sim::host* paused = &h;
    h.pause();
    return later(e.lasts, [paused] { paused->resume(); });
  }
  if (e.what == fault::torn) {
    h.crash_before_operation(1 + e.amount % 60);
    return tasks_.spawn(watch_torn(i, e.lasts));
  }
  if (e.what == fault::stop) {
    nodes_.stop(i);
  } else if (e.what == fault::kill) {
    nodes_.kill(i);
    disks_.check_after_death(i, false);
  } else {
    nodes_.crash(i);
    disks_.check_after_death(i, true);
  }
  tasks_.spawn(start_later(i, e.lasts));
}

void trouble::fail_everywhere(const fault_event& e) {
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    fault_event own = e;
    own.what = (e.amount >> i & 1) != 0 ? fault::kill : fault::crash;
    own.lasts += milliseconds((e.other >> i) % 5000);
    die(i, own);
  }
}

env::awaitable<void> trouble::watch_torn(std::size_t i, duration wait) {
  while (true) {
    co_await world_.loop().sleep(10ms);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    if (!nodes_.has_crashed(i)) continue;
    disks_.check_after_death(i, true);
    co_await start_later(i, wait);
    co_return;
  }
}

// Enough must stay for the cluster to be one: as many stores as copies, somebody to send to, and
// two nodes, since one whose peers never come back cannot know whom it lacks, and says so for ever.
bool trouble::may_be_gone(std::size_t i) const {
  // Histories of erasures keep the faults that their recorded seeds had.
  if ((plan_.one_peer || (plan_.erases && plan_.agents > 0)) && i == 0) return false;
  unsigned nodes = 0;
  unsigned stores = 0;
  unsigned ingesters = 0;
  for (std::size_t k = 0; k < nodes_.size(); ++k) {
    if (k == i || nodes_.gone(k)) continue;
    ++nodes;
    stores += cluster::has_store(nodes_.role(k)) ? 1 : 0;
    ingesters += cluster::has_ingest(nodes_.role(k)) ? 1 : 0;
  }
  return nodes >= 2 && stores >= plan_.factor && ingesters > 0;
}

void trouble::lose_disk(std::size_t i, const fault_event& e) {
  const bool for_good = e.what == fault::gone;
  const bool kept = plan_.factors_differ && i == 0;  // what it is set to holds as long as it counts
  const bool possible =
      !kept && !nodes_.gone(i) && disks_.may_lose(i) && (!for_good || may_be_gone(i));
  if (!possible) {
    --happened_[e.what];
    return;
  }
  nodes_.crash(i);
  note_loss(i);
  nodes_.host(i).lose_disk();
  if (for_good) return nodes_.give_up(i);
  tasks_.spawn(start_later(i, e.lasts));
}

void trouble::lose_queue(std::size_t i, const fault_event& e) {
  const std::vector<std::string> ids = disks_.queue_ids(i);  // none: it is lost already
  if (nodes_.gone(i) || nodes_.role(i) != cluster::role::ingeststore || ids.empty()) {
    --happened_[e.what];
    return;
  }
  nodes_.crash(i);
  disks_.check_after_death(i, true);
  lost_.push_back({ids, disks_.lose_queue(i), i, nodes_.starts(i)});
  tasks_.spawn(start_later(i, e.lasts));
}

void trouble::note_loss(std::size_t i) {
  lost_machine all{disks_.member_ids(i), disks_.note_loss(i), i, nodes_.starts(i)};
  // What it had lost before, and never told anybody of, is given up with it.
  std::erase_if(lost_, [&all](const lost_machine& before) {
    const bool untold = before.number == all.number && before.starts == all.starts;
    if (!untold || before.forgotten) return false;
    all.ids.insert(all.ids.end(), before.ids.begin(), before.ids.end());
    all.lines.insert(before.lines.begin(), before.lines.end());
    return true;
  });
  lost_.push_back(std::move(all));
}

std::vector<std::string> trouble::lost_members() const {
  std::vector<std::string> all;
  for (const lost_machine& m : lost_) all.insert(all.end(), m.ids.begin(), m.ids.end());
  return all;
}

// Of one that others may still be about to miss, and hold the last copies of what it held.
void trouble::forget(const fault_event& e) {
  std::vector<lost_machine*> missed;
  for (lost_machine& m : lost_) {
    if (!m.forgotten) missed.push_back(&m);
  }
  const std::size_t to = e.where % nodes_.size();
  if (missed.empty() || !nodes_.serves(to) || !cluster::has_store(nodes_.role(to))) {
    --happened_[e.what];
    return;
  }
  lost_machine& m = *missed[e.other % missed.size()];
  accept_loss(m);
  tasks_.spawn(say_forget(m.ids, to));
}

void trouble::accept_loss_of(const std::string& id) {
  for (lost_machine& m : lost_) {
    if (std::ranges::count(m.ids, id) > 0) accept_loss(m);
  }
}

void trouble::accept_loss(lost_machine& m) {
  m.forgotten = true;
  std::set<std::uint64_t> lines = m.lines;
  for (const lost_machine& other : lost_) {
    if (other.forgotten) continue;
    std::erase_if(lines, [&other](std::uint64_t n) { return other.lines.contains(n); });
  }
  disks_.accept_loss(lines);
}

env::awaitable<void> trouble::say_forget(std::vector<std::string> ids, std::size_t to) {
  for (const std::string& id : ids) {
    const std::string target = "/-/forget?accept-loss&name=" + id;
    (void)co_await nodes_.ask(http::method::post, nodes_.url(to, target), 5s);
  }
}

void trouble::drain(std::size_t i, const fault_event& e) {
  if (!nodes_.serves(i) || !cluster::has_store(nodes_.role(i))) {
    --happened_[e.what];
    return;
  }
  drained_.insert(i);
  tasks_.spawn(say_drain(i, e.lasts));
}

env::awaitable<void> trouble::say_drain(std::size_t i, duration lasts) {
  (void)co_await nodes_.ask(http::method::post, nodes_.url(i, "/-/drain"), 5s);
  co_await world_.loop().sleep(lasts);
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return;
  (void)co_await nodes_.ask(http::method::post, nodes_.url(i, "/-/drain?cancel"), 5s);
}

void trouble::join(const fault_event& e) {
  if (nodes_.size() >= 12) return;
  const cluster::role roles[] = {cluster::role::ingeststore, cluster::role::ingeststore,
                                 cluster::role::store};
  nodes_.start(nodes_.add(roles[e.amount % 3]));
}

void trouble::harm_disk(std::size_t i, const fault_event& e) {
  sim::host* h = &nodes_.host(i);
  if (!h->alive()) return;
  sim::disk* d = &h->disk();  // of this life; it stays as long as the world
  if (e.what == fault::slow_disk) {
    h->set_pool_delay(milliseconds(1 + e.amount % 50), milliseconds(51 + e.other % 2000));
    return later(e.lasts, [h] { h->set_pool_delay(20us, 1ms); });
  }
  if (e.what == fault::full_disk) {
    d->set_capacity(d->used() + e.amount % 65536);
    return later(e.lasts, [h] { h->stored().set_capacity(plenty); });
  }
  if (e.what == fault::sync_errors) {
    d->fail_syncs(true);
    return later(e.lasts, [d] { d->fail_syncs(false); });
  }
  if (e.what == fault::bad_reads) {
    // Far apart: what reads badly is read again, and must then be right.
    const std::uint64_t first = std::max(d->operations() + 1, d->last_spoiled() + 400);
    for (std::uint64_t n = 0; n < 1 + e.amount % 4; ++n) {
      const bool cut = (e.amount >> (n + 8) & 1) != 0;
      d->spoil_operation(first + 400 * n + (e.other >> n) % 100,
                         cut ? sim::spoiled_read::cut : sim::spoiled_read::misplaced);
    }
    return;
  }
  failing_.insert(i);
  for (std::uint64_t n = 0; n < 1 + e.amount % 8; ++n) {
    d->fail_operation(d->operations() + 1 + (e.other >> n) % 200);
  }
}

void trouble::flip(std::size_t i, const fault_event& e) {
  const auto place = disks_.may_flip(i, e.other, e.amount >> 8);
  if (!place) {
    --happened_[e.what];
    return;
  }
  disks_.note_flip(i, place->path);
  nodes_.host(i).stored().bit_flip(place->path, place->offset, e.amount % 8);
}

env::awaitable<void> trouble::start_later(std::size_t i, duration wait) {
  co_await world_.loop().sleep(wait);
  const bool stopped = co_await env::is_cancelled();
  if (!stopped) nodes_.start(i);
}

env::awaitable<void> trouble::undo_later(duration wait, std::function<void()> undo) {
  co_await world_.loop().sleep(wait);
  const bool stopped = co_await env::is_cancelled();
  if (!stopped) undo();
}

void trouble::later(duration wait, std::function<void()> undo) {
  tasks_.spawn(undo_later(wait, std::move(undo)));
}

void trouble::end() {
  healed_ = true;
  tasks_.stop();
  const auto ended = [this] { return tasks_.size() == 0; };
  world_.run_until(ended, 1min);
}

void trouble::heal() {
  end();
  set_weather(0, 0, 0);
  world_.net().heal();
  const auto all = [this](std::size_t i) {
    return i == nodes_.size() ? std::string("client") : "n" + std::to_string(i);
  };
  for (std::size_t i = 0; i <= nodes_.size(); ++i) {
    for (std::size_t j = 0; j <= nodes_.size(); ++j) {
      if (i != j) world_.net().set_latency(all(i), all(j), 50us, 2ms);
    }
  }
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    sim::host& h = nodes_.host(i);
    h.resume();
    h.set_pool_delay(20us, 1ms);
    h.stored().set_capacity(plenty);
    h.stored().fail_syncs(false);
    if (h.alive()) h.disk().on_operation(nullptr);
    if (nodes_.has_crashed(i)) disks_.check_after_death(i, true);
    // A file that could not be read once is passed over until the next start.
    // An older version may be shut out until it is upgraded.
    if ((failing_.contains(i) || nodes_.older(i)) && !nodes_.gone(i)) nodes_.kill(i);
  }
  nodes_.start_all();
}

}  // namespace oklog::history
