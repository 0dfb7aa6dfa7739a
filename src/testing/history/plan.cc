#include "testing/history/plan.h"

#include <algorithm>
#include <cstdio>

#include "oklog/base/prng.h"
#include "testing/history/aimed_faults.h"
#include "testing/history/takeover_history.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

duration between(prng& random, duration low, duration high) {
  return low + duration(random.below(static_cast<std::uint64_t>((high - low).count()) + 1));
}

std::uint64_t one_of(prng& random, std::initializer_list<std::uint64_t> values) {
  return *(values.begin() + random.below(values.size()));
}

// How a kind of fault is drawn: in which share of the histories (of 100) it happens at all, how
// often in these, and for how long.
struct habit {
  fault what;
  std::uint64_t percent;
  std::uint64_t most;
  duration shortest;
  duration longest;
};
constexpr habit habits[] = {
    {fault::latency, 40, 4, 1s, 20s},
    {fault::cut, 40, 4, 1s, 25s},
    {fault::partition, 40, 3, 1s, 25s},
    {fault::clog, 25, 2, 2s, 20s},
    {fault::reset, 30, 5, 0s, 0s},
    {fault::slow_disk, 30, 3, 1s, 20s},
    {fault::full_disk, 20, 2, 2s, 20s},
    {fault::sync_errors, 20, 2, 0s, 8s},
    {fault::io_errors, 20, 3, 0s, 0s},
    {fault::kill, 50, 4, 100ms, 15s},
    {fault::crash, 50, 4, 500ms, 25s},
    {fault::torn, 40, 4, 500ms, 15s},
    {fault::stop, 30, 2, 100ms, 10s},
    {fault::pause, 30, 3, 500ms, 20s},
    {fault::wipe, 25, 2, 500ms, 15s},
    {fault::gone, 25, 2, 0s, 0s},
    {fault::join, 25, 2, 0s, 0s},
    {fault::jump, 20, 3, 1s, 2min},
    {fault::flip, 25, 4, 0s, 0s},
    {fault::bad_reads, 20, 3, 0s, 0s},
    {fault::forget, 50, 3, 0s, 0s},
    {fault::outage, 20, 1, 500ms, 20s},
    {fault::lost_queue, 20, 2, 500ms, 15s},
    {fault::flip_queue, 20, 4, 0s, 0s},
    {fault::drain, 25, 2, 5s, 60s},
    {fault::forwarder_kill, 60, 6, 10ms, 10s},
    {fault::forwarder_crash, 40, 3, 1s, 20s},
    {fault::forwarder_pause, 40, 3, 1s, 40s},
    {fault::leap, 90, 4, 0s, 0s},
    {fault::rules, 50, 3, 0s, 0s},
    {fault::clock_ahead, 15, 1, 5s, 3min},
    {fault::bucket_away, 40, 3, 1s, 90s},
    {fault::bucket_slow, 30, 2, 5s, 60s},
    {fault::bucket_throttled, 30, 2, 5s, 60s},
    {fault::bucket_loses, 30, 4, 0s, 0s},
    {fault::bucket_clock, 20, 1, 10s, 3min},
    {fault::bucket_deaf, 20, 1, 30s, 3min},
    {fault::bucket_mute, 25, 2, 5s, 60s},
    {fault::bucket_halves, 20, 2, 5s, 60s},
    {fault::bucket_lags, 20, 1, 30s, 3min},
};

prng prng_for(std::uint64_t seed, std::uint64_t what) {
  return prng(seed * 1000003 + what);
}

void draw_cluster(prng& random, plan& p, const plan_options& o) {
  const bool small = p.keeps || p.erases || p.sites > 0 || p.demanding || p.alerts || p.combined;
  const std::uint64_t drawn =
      small ? one_of(random, {3, 3, 3, 3, 4, 5}) : one_of(random, {3, 3, 3, 4, 5, 5, 6, 7, 9});
  const std::uint64_t fewest = p.sites > 0 ? p.sites + 2 + random.below(2) : 0;
  const std::uint64_t nodes = o.nodes != 0 ? o.nodes : std::max(drawn, fewest);
  const auto factor = static_cast<unsigned>(one_of(random, {1, 2, 2, 2, 2, 2, 3, 3}));
  const bool needs_replicas = p.sites > 0 || (p.demanding && p.erases);
  p.factor = o.factor != 0 ? o.factor : std::max(factor, needs_replicas ? 2U : 1U);
  const bool mixed = nodes > 3 && random.chance(1, 3);
  for (std::uint64_t i = 0; i < nodes; ++i) {
    // Enough stores, and never without an ingester.
    cluster::role role = cluster::role::ingeststore;
    if (mixed && i > p.factor) {
      const cluster::role roles[] = {cluster::role::ingest, cluster::role::store,
                                     cluster::role::ingeststore};
      role = roles[random.below(3)];
    }
    p.roles.push_back(role);
  }
}

// Everything that takes minutes or hours in earnest takes seconds here.
void draw_settings(prng& random, plan& p) {
  node::config& c = p.settings;
  c.api = {"0.0.0.0", 7650};
  c.gossip.listen = {"0.0.0.0", 7659};
  c.in.fast = {"0.0.0.0", 7651};
  c.in.durable = {"0.0.0.0", 7652};
  c.in.path = "/data/ingest";
  c.st.log.path = "/data/store";
  c.drain_timeout = between(random, 1s, 10s);
  c.in.log.flush_age = between(random, 300ms, 3s);
  c.in.log.flush_bytes = one_of(random, {2, 4, 16, 64}) * 1024;
  c.in.log.pending_timeout = between(random, 2s, 10s);
  c.in.log.receive.mode = p.topics ? ingest::topic_mode::dynamic : ingest::topic_mode::fixed;
  c.st.replication_factor = static_cast<std::uint8_t>(p.factor);
  c.st.consume.target_age = between(random, 100ms, 3s);
  c.st.repair_every = between(random, 2s, 6s);
  c.st.repair_after = between(random, 5s, 25s);
  c.st.log.compact.target_bytes = one_of(random, {8, 32, 128, 4096}) * 1024;
  c.st.log.compact.seam = between(random, 0s, 10s);
  c.st.log.compact.quiet = between(random, 2s, 8s);
  c.st.log.retention.purge = between(random, 5s, 30s);
  c.st.scrub_every = between(random, 15s, 60s);
  c.st.release_hold = between(random, 16s, 30s);
}

void draw_weather(plan& p) {
  if (p.faults.contains(fault::loss)) {
    prng random = prng_for(p.seed, 1);
    p.loss = one_of(random, {0, 10'000, 50'000, 100'000, 300'000});
    p.duplication = one_of(random, {0, 10'000, 100'000, 300'000});
    p.reordering = one_of(random, {0, 10'000, 200'000});
  }
  if (p.faults.contains(fault::skew)) {
    prng random = prng_for(p.seed, 2);
    std::uint64_t most = one_of(random, {0, 1, 20, 120});
    // Skew never ends, and a larger one makes all recent results partial, so alerts could not end.
    if (p.alerts) most = std::min<std::uint64_t>(most, 20);
    for (int i = 0; i < 12; ++i) {
      p.skews.push_back(between(random, -1s * most, 1s * most));
    }
  }
  prng clock = prng_for(p.seed, 3);
  const duration hour_ends_in = between(clock, 5s, p.trouble);
  p.wall_begins = clock.chance(1, 2) ? 1h - hour_ends_in : between(clock, 10min, 50min);
  if (p.faults.contains(fault::retention) && !p.keeps && !p.erases) {
    prng random = prng_for(p.seed, 4);
    // The hour ends soon, and a little later what was written in it is too old.
    if (random.chance(1, 4)) {
      p.wall_begins = 1h - hour_ends_in;
      p.settings.st.log.retention.retain = between(random, 10s, 60s);
    }
  }
}

void draw_factors(plan& p) {
  prng random = prng_for(p.seed, 5);
  p.factors_differ = p.faults.contains(fault::factors) && p.factor > 1 && random.chance(1, 4);
}

void draw_peers(plan& p) {
  prng random = prng_for(p.seed, 6);
  p.one_peer = random.chance(1, 3);
}

// Seeds below it are kept for what they found in open clusters.
constexpr std::uint64_t first_closed = 3'000'000;

void draw_access(plan& p) {
  prng random = prng_for(p.seed, 9);
  const bool is_slow = p.keeps || p.erases || p.demanding || p.alerts;
  p.closed = p.seed >= first_closed && random.chance(1, is_slow ? 8 : 2);
  // Standing queries ask so often that TLS takes most of a history's time.
  p.tls = p.closed && p.sites == 0 && !is_slow && random.chance(1, p.standing > 0 ? 8 : 2);
}

// From this seed up to `first_closed`, agents lose lines because their spools are damaged.
constexpr std::uint64_t first_damaging = 2'990'000;

// From this seed on there are standing queries.
constexpr std::uint64_t first_standing = 4'000'000;

// From this seed up to `first_alerts + alert_seeds`, there are alert rules instead of outputs.
constexpr std::uint64_t first_alerts = 4'500'000;
constexpr std::uint64_t alert_seeds = 250'000;

// From this one on agents are managed by documents, in place of standing queries.
constexpr std::uint64_t first_managed = 5'000'000;

// From this one on stores switch between text and columns, in place of that.
constexpr std::uint64_t first_columns = 6'000'000;

// From this one on topics have rules, and most clusters have a bucket, in place of that.
constexpr std::uint64_t first_keeping = 7'000'000;

// From this one on the bucket loses an object with the last copy of some lines.
constexpr std::uint64_t first_losing = 7'500'000;

// From this one on lines are erased, in a fifth of the histories with rules or a bucket.
constexpr std::uint64_t first_erasing = 8'000'000;

// From this one on whole topics are erased too, as closed ranges.
constexpr std::uint64_t first_closing = 8'500'000;

// From this one on two of three clusters cut their hours into slices (rule L9).
constexpr std::uint64_t first_sliced = 8'750'000;

// Nobody dies or is taken for dead of these.
constexpr fault harmless[] = {fault::stop,           fault::join,    fault::skew,
                              fault::forwarder_kill, fault::factors, fault::forwarder_crash,
                              fault::forwarder_pause};

// A node that stops in order hands its queries over: in a third of the histories nothing worse
// happens, and then nothing is given twice.
void draw_standing(plan& p) {
  if (p.seed < first_standing || p.seed >= first_managed) return;
  prng random = prng_for(p.seed, 10);
  p.standing = static_cast<unsigned>(2 + random.below(2));
  p.calm = random.chance(1, 3);
  p.alerts = p.seed >= first_alerts && p.seed < first_alerts + alert_seeds;
  if (p.alerts) {
    p.standing = 0;
    p.records_per_second = 3;
    p.faults.erase(fault::retention);  // Lines would expire within the rules' windows.
    if (random.chance(2, 3)) p.faults.erase(fault::skew);  // Skew leaves few lines on time.
  }
  if (!p.calm) return;
  std::erase_if(p.faults, [](fault f) {
    return std::find(std::begin(harmless), std::end(harmless), f) == std::end(harmless);
  });
}

// Versions and flags change at a start, so nodes are restarted.
void add_restart(prng& random, plan& p, std::size_t node, duration latest) {
  fault_event e{fault::stop, between(random, 1s, latest), between(random, 100ms, 3s)};
  e.where = node;
  if (p.faults.contains(fault::stop)) p.events.push_back(e);
}

// They are upgraded early. The first node is among them, since all others meet it before they take
// the cluster for a new one.
void draw_older(prng& random, plan& p) {
  for (std::size_t i = 0; i < p.roles.size(); ++i) {
    if (i > 0 && random.chance(1, 2)) continue;
    p.older.insert(i);
    add_restart(random, p, i, p.trouble / 3);
  }
}

// From this seed on many services write, and half of the histories have erasures.
constexpr std::uint64_t first_services = 9'000'000;

// From this seed up to `first_dropping`, free text is stored as templates.
constexpr std::uint64_t first_templates = 9'400'000;

// With these seeds rules drop lines, in place of services, retention and erasures.
constexpr std::uint64_t first_dropping = 9'500'000;
constexpr std::uint64_t dropping_seeds = 250'000;

void draw_dropping(plan& p) {
  p.drops = p.seed >= first_dropping && p.seed < first_dropping + dropping_seeds;
  if (p.drops) p.services = p.erases = p.keeps = false;
}

void draw_columns(plan& p) {
  p.templates = p.seed >= first_templates && p.seed < first_dropping;
  if (!p.services) p.settings.reads &= ~cluster::services_format;
  if (p.keeps || p.demanding || p.alerts || (p.erases && !p.services && p.seed % 4 != 0)) return;
  p.columns = p.seed >= first_columns;
  if (!p.columns) {
    p.settings.reads = cluster::labels_format;  // earlier seeds keep their histories
    return;
  }
  prng random = prng_for(p.seed, 11);
  if (random.chance(1, 2)) draw_older(random, p);
  for (int i = 0; i < 3; ++i) add_restart(random, p, random.below(p.roles.size()), p.trouble);
}

// Hours and days keep their length, so times of keeping are a few days; only waiting is shortened.
void draw_keeping(plan& p) {
  if (!p.keeps) return;
  prng random = prng_for(p.seed, 12);
  p.bucket = random.chance(5, 6) || p.grows;
  if (p.combined) p.bucket = p.features.contains(feature::bucket);
  p.bucket_returns_last = random.chance(1, 4) && p.bucket && p.faults.contains(fault::bucket_away);
  p.fire = random.chance(1, 5) && p.bucket;
  p.columns = random.chance(1, 8) || p.services;
  p.late = true;
  p.agents = 0;
  p.senders = 2;
  p.records_per_second = 3;
  p.ask_every += 2s;
  p.wall_begins += 1h * static_cast<int>(random.below(168));
  node::store_options& store = p.settings.st;
  store.log.retention.retain = 1h * static_cast<int>(30 + random.below(43));
  store.keep_delay = between(random, 20s, 60s);
  store.bucket.keep = 24h * static_cast<int>(7 + random.below(9));
  store.bucket.timing.hold = between(random, 12s, 24s);
  store.bucket.cache_bytes = one_of(random, {0, 20'000, 1'000'000'000});
  const bool ruled = random.chance(3, 4) || !p.bucket;
  for (std::uint64_t topic = 0; topic < 2; ++topic) {
    const fault_event e{fault::rules, 0s, 0s, topic, 0, random.next()};
    if (ruled && p.faults.contains(fault::rules)) p.events.push_back(e);
  }
  if (random.chance(1, 5) && !p.grows && !p.combined) draw_older(random, p);
}

void add_event(plan& p, const fault_event& e) {
  if (p.faults.contains(e.what)) p.events.push_back(e);
}

// Most erasures meet a fault that is aimed at them. Some come in pairs, at two nodes.
void add_erasure(prng& random, plan& p) {
  const duration at = between(random, p.trouble / 4, p.trouble - 5s);
  const std::uint64_t node = random.below(p.roles.size());
  const std::uint64_t other = (node + 1 + random.below(p.roles.size() - 1)) % p.roles.size();
  add_event(p, {fault::erase, at, 0s, node, random.next(), random.next()});
  const fault_event second{fault::erase, at + between(random, 0s, 1s), 0s, other, random.next(),
                           random.next()};
  const duration before = at - between(random, 0s, 14s);
  const duration after = at + between(random, 0s, p.settings.st.erase_delay + 2s);
  const duration briefly = between(random, 500ms, 10s);
  switch (random.below(8)) {
    case 0:
      return add_event(p, second);
    case 1:
    case 2:
      add_event(p, second);
      return add_event(p, {fault::partition, before, 30s, 0, 0, 1ULL << 60 | 1ULL << node});
    case 3:  // it stays away until all is healed
      return add_event(p, {fault::crash, before, p.trouble, other});
    case 4:
      return add_event(p, {fault::torn, after, briefly, random.next(), 0, random.next()});
    case 5:
      return add_event(p, {fault::wipe, after, briefly, node});
    case 6:
      return add_event(p, {fault::forwarder_pause, before, 25s, random.next()});
    default:
      return;
  }
}

// A backup is restored `lasts` after it was made; in a third of the cases on an empty disk.
void add_restore(prng& random, plan& p) {
  const duration made = between(random, p.trouble / 6, p.trouble / 2);
  const duration lasts = between(random, p.trouble / 4, p.trouble - made);
  const std::uint64_t node = random.below(p.roles.size());
  add_event(p, {fault::restore, made, lasts, node});
  if (random.chance(1, 3)) add_event(p, {fault::wipe, made + lasts - 2s, 500ms, node});
}

void draw_erasing(plan& p) {
  if (!p.erases && !p.alerts && !p.combined) {
    // The nodes of earlier seeds stay without these, and exchange nothing about them.
    p.settings.reads &= ~(cluster::erasure_format | cluster::lists_format | cluster::cases_format |
                          cluster::closed_ranges_format);
  }
  if (!p.erases) return;
  prng random = prng_for(p.seed, 13);
  p.late = true;
  if (p.seed >= first_closing && !p.combined) p.settings.st.close_topics_from = 0;
  if (!p.keeps) p.records_per_second = 8;
  p.settings.st.erase_delay = between(random, 1s, 12s);
  // Only an erasure removes lines from such a trash.
  if (random.chance(2, 3)) p.settings.st.log.retention.purge = 24h;
  for (std::uint64_t n = 1 + random.below(3); n > 0; --n) add_erasure(random, p);
  for (std::uint64_t n = random.below(3); n > 0; --n) add_restore(random, p);
}

// From this seed on stores have sites, in place of services, rules and erasures.
constexpr std::uint64_t first_sites = 9'750'000;

void draw_sites(plan& p) {
  if (p.seed < first_sites || p.demanding) return;
  p.sites = p.seed % 3 == 0 ? 2 : 3;
  p.services = p.erases = p.keeps = false;
  p.records_per_second = 8;
  // Amid all other faults, stores seldom get to prove anything.
  if (p.seed % 2 == 0)
    std::erase_if(p.faults, [](fault f) {
      return f < fault::site_cut && f != fault::stop && f != fault::forget && f != fault::drain;
    });
}

void add_site_faults(plan& p) {
  if (p.sites == 0) return;
  prng random = prng_for(p.seed, 20);
  for (const fault what :
       {fault::site_cut, random.chance(2, 3) ? fault::site_wipe : fault::site_cut}) {
    add_event(p, {what, between(random, 10s, p.trouble + 10s) * 3 / 4, between(random, 5s, 50s),
                  random.next(), 0, random.next()});
  }
}

// From this seed on, clients are demanding. The seeds take turns in having erasures, a lone node
// that grows, and (twice) many services.
constexpr std::uint64_t first_demanding = 10'000'000;

void draw_demanding(plan& p) {
  if (p.seed < first_demanding) return;
  p.demanding = true;
  p.erases = p.seed % 4 == 0;
  p.keeps = p.grows = p.seed % 4 == 1;
  p.services = p.seed % 4 >= 2;
  p.sites = p.seed % 16 == 8 ? 2 : 0;
  p.records_per_second = 8;
  p.faults.erase(fault::retention);
  // Amid all other faults, few results are complete, so half of the histories omit most of them.
  constexpr fault kept[] = {fault::stop,  fault::pause, fault::partition,
                            fault::reset, fault::erase, fault::brief_split};
  if (p.seed / 4 % 2 == 0) {
    std::erase_if(p.faults, [&kept](fault f) { return std::ranges::count(kept, f) == 0; });
  }
}

// An admin erases lines on a store that is cut off. Because that node has no ingester, the other
// nodes can still return complete results.
void add_isolated_erasure(prng& random, plan& p) {
  const std::uint64_t node = p.roles.size() - 1;
  if (node > 0) p.roles[node] = cluster::role::store;
  const duration at = std::max<duration>(p.trouble - 40s, 1s);
  add_event(p, {fault::partition, at, 38s, 0, 0, 1ULL << 60 | 1ULL << node});
  add_event(p, {fault::erase, at + 12s, 0s, node, random.next(), random.next()});
}

// Adds the faults during which incomplete results are most likely to be reported as complete.
void add_demanding_faults(plan& p) {
  if (!p.demanding) return;
  prng random = prng_for(p.seed, 21);
  const std::uint64_t nodes = p.roles.size();
  const duration latest = p.erases ? p.trouble / 4 : p.trouble * 3 / 4;  // An erasure comes last.
  const auto some_time = [&] { return between(random, p.trouble / 8, latest); };
  p.late = true;
  if (!p.combined) {
    p.settings.st.context_blocks_max = one_of(random, {1, 1, 2, 4, context_blocks_max});
    if (random.chance(1, 2)) p.settings.stream_memory_max = one_of(random, {32, 128, 512});
  }
  if (p.grows) p.settings.gossip.alone_after = between(random, 1s, 10s);
  // So many stores stop together that some lines have no replica left.
  duration at = some_time();
  std::uint64_t first = random.below(nodes);
  for (std::uint64_t i = 0; i < std::min<std::uint64_t>(p.factor, nodes - 1); ++i) {
    add_event(p, {fault::stop, at, between(random, 12s, 18s), (first + i) % nodes});
  }
  // A rolling restart leaves each replica with lines that the others lack.
  at = some_time();
  first = random.below(nodes);
  for (std::uint64_t i = 0; i < nodes; ++i, at += 7s) {
    add_event(p, {fault::stop, at, 6s, (first + i) % nodes});
  }
  add_event(p, {fault::pause, some_time(), between(random, 10s, 25s), random.next()});
  for (int i = 0; i < 2; ++i) {
    const duration start = some_time();
    add_event(p, {fault::brief_split, start, 30s, random.next(), random.next(), random.next()});
  }
  if (p.erases) add_isolated_erasure(random, p);
}

// Adds faults that last longer than a rule's window, so that other nodes take the rules over.
void add_alert_faults(plan& p) {
  if (!p.alerts) return;
  prng random = prng_for(p.seed, 22);
  for (const fault kind : {fault::partition, fault::pause, fault::outage, fault::crash}) {
    const duration at = between(random, 1s, p.trouble - 20s);
    const std::uint64_t node = random.below(p.roles.size());
    const fault_event event{kind, at, between(random, 15s, 45s),
                            node, 0,  1ULL << 60 | 1ULL << node};
    if (random.chance(1, 3)) add_event(p, event);
  }
}

// Half of the nodes with a damaged file restart while they are cut off, so that their peers cannot
// replace the file at once.
void add_rule_faults(plan& p) {
  if (!p.changes_rules) return;
  prng random = prng_for(p.seed, 40);
  for (std::uint64_t n = random.below(5); n > 0; --n) {
    const duration at = between(random, p.trouble / 8, p.trouble);
    const std::uint64_t node = random.below(p.roles.size());
    const duration down = between(random, 100ms, 5s);
    add_event(p, {fault::state_file, at, down, node, random.next(), random.next()});
    if (random.chance(1, 2)) continue;
    add_event(p, {fault::partition, at, down + 12s, 0, 0, 1ULL << 60 | 1ULL << node});
  }
  for (std::uint64_t n = random.below(4); n > 0; --n) {
    const duration at = between(random, p.trouble / 8, p.trouble);
    add_event(p, {fault::backup, at, 0s, random.next(), random.next(), random.next()});
  }
}

void draw_events(plan& p) {
  for (const habit& h : habits) {
    if ((is_of_keeping(h.what) && !p.keeps) || (h.what >= fault::bucket_away && !p.bucket))
      continue;
    prng random = prng_for(p.seed, 100 + static_cast<std::uint64_t>(h.what));
    if (!p.faults.contains(h.what) || !random.chance(h.percent, 100)) continue;
    const std::uint64_t times = 1 + random.below(h.most);
    for (std::uint64_t i = 0; i < times; ++i) {
      fault_event e{h.what, between(random, 1s, p.trouble), between(random, h.shortest, h.longest)};
      e.where = random.next();
      e.other = random.next();
      e.amount = random.next();
      p.events.push_back(e);
    }
  }
  std::stable_sort(p.events.begin(), p.events.end(),
                   [](const fault_event& a, const fault_event& b) { return a.at < b.at; });
}

void number_events(plan& p, const plan_options& o) {
  std::vector<fault_event> kept;
  for (std::size_t i = 0; i < p.events.size(); ++i) {
    const bool left_out = std::find(o.without.begin(), o.without.end(), i) != o.without.end();
    p.events[i].number = i;
    if (!left_out) kept.push_back(p.events[i]);
  }
  p.events = std::move(kept);
}

prng prng_for(const plan& p, feature f) {
  return prng_for(p.seed, 2000 + static_cast<std::uint64_t>(f));
}

// Sets the switches that the rest of the plan depends on.
void switch_features_on(plan& p) {
  const auto uses = [&p](feature f) { return p.features.contains(f); };
  p.drops = uses(feature::drops);
  p.keeps = uses(feature::retention) || uses(feature::bucket);
  p.erases = uses(feature::erasures);
  p.cases = uses(feature::cases);
  p.log_formats = uses(feature::log_formats);
  p.templates = uses(feature::templates);
  p.services = uses(feature::services);
  p.alerts = uses(feature::alerts);
  p.managed = uses(feature::fleet);
  p.closed = uses(feature::access);
  p.demanding = uses(feature::clients);
  p.runs_remedies = uses(feature::remedies);
  p.changes_rules = uses(feature::rules);
  if (uses(feature::sites)) p.sites = prng_for(p, feature::sites).chance(1, 2) ? 2 : 3;
  if (uses(feature::outputs)) p.standing = 2;
  // TLS takes most of a history's time if alerts or outputs send their many requests.
  p.tls = p.closed && !p.alerts && p.standing == 0 && prng_for(p, feature::access).chance(1, 4);
  // A lone node must be able to use its bucket from the start.
  p.grows = p.demanding && uses(feature::bucket) && !uses(feature::upgrades) &&
            prng_for(p, feature::clients).chance(1, 3);
}

void select_combined_faults(plan& p) {
  if (!p.features.contains(feature::retention)) p.faults.erase(fault::rules);
  // This fault keeps lines for less than a minute, which is less than a rule or a reader needs.
  if (p.alerts || p.demanding) p.faults.erase(fault::retention);
  if (p.alerts && prng_for(p, feature::alerts).chance(2, 3)) p.faults.erase(fault::skew);
  // Amid all faults, few results are complete, so half of the histories omit most general faults.
  prng random = prng_for(p.seed, 23);
  if (random.chance(1, 2)) return;
  for (const fault f : all_faults) {
    if (random.chance(2, 3) && f < fault::leap && f != fault::stop) p.faults.erase(f);
  }
}

// This runs after draw_keeping(), and replaces that function's choice of agents and columns.
void draw_combined_load(plan& p) {
  const auto uses = [&p](feature f) { return p.features.contains(f); };
  p.records_per_second = p.keeps || p.alerts ? 3 : 8;
  p.agents = 0;
  if (uses(feature::agents) || p.log_formats) p.agents = 1;
  if (p.managed) p.agents = 2;
  p.columns = uses(feature::columns) || p.templates;
  prng restarts = prng_for(p, feature::columns);
  for (int i = 0; p.columns && i < 3; ++i) {
    add_restart(restarts, p, restarts.below(p.roles.size()), p.trouble);
  }
  prng upgrades = prng_for(p, feature::upgrades);
  if (uses(feature::upgrades)) draw_older(upgrades, p);
  if (uses(feature::slices)) {
    p.settings.st.first_slice_bits = prng_for(p, feature::slices).chance(1, 2) ? 2 : 8;
  }
}

// Shrinks a limit so far that a history reaches it. Real clusters reach these only at scale.
void shrink_limit(plan& p, feature limit) {
  prng random = prng_for(p, limit);
  node::config& c = p.settings;
  switch (limit) {
    case feature::small_context:
      c.st.context_blocks_max = one_of(random, {1, 2, 4});
      return;
    case feature::small_streams:
      c.stream_memory_max = one_of(random, {32, 128, 512});
      return;
    case feature::small_searches:
      c.st.search_blocks_max = one_of(random, {1, 3});
      return;
    case feature::small_queues:
      c.in.log.pack_waiting = one_of(random, {0, 2});
      c.in.log.flush_raw_bytes = one_of(random, {2048, 8192});
      return;
    case feature::small_writes:
      c.in.log.write_bytes_max = one_of(random, {256, 2048});
      c.in.log.sync_bytes = one_of(random, {512, 4096});
      return;
    case feature::small_claims:
      c.st.consume.target_raw_bytes = one_of(random, {512, 4096});
      return;
    case feature::small_merges:
      // A merge of two files can produce two files again. The planner merges only two of this many
      // files if their sizes grow exponentially, so a much lower limit would never stop merging.
      c.st.log.compact.inputs_max = one_of(random, {24, 32});
      return;
    case feature::small_caches:
      c.st.cache_bytes = one_of(random, {0, 8192, 65'536});
      c.st.bucket.cache_bytes = one_of(random, {0, 20'000});
      return;
    case feature::small_slices:
      c.st.slice_bytes = static_cast<std::uint32_t>(one_of(random, {8192, 32'768}));
      return;
    case feature::small_repairs:
      c.st.repair_bytes_per_second = one_of(random, {16'384, 65'536});
      return;
    case feature::small_erasures:
      c.st.close_topics_from = 0;
      return;
    case feature::small_cases:
      c.st.cases_bytes_max = one_of(random, {4096, 16'384});
      return;
    default:
      return;
  }
}

// Each part has its own generator, so that removing a feature changes little about the others.
plan draw_combined_plan(const plan_options& o) {
  plan p;
  p.seed = o.seed;
  p.faults = o.faults;
  p.combined = true;
  p.features = chosen_features(o);
  switch_features_on(p);
  select_combined_faults(p);
  prng nodes = prng_for(p.seed, 24);
  draw_cluster(nodes, p, o);
  prng random = prng_for(p.seed, 0);
  p.trouble = between(random, 70s, 100s);
  if (o.trouble > 0s) p.trouble = o.trouble;
  p.senders = static_cast<unsigned>(2 + random.below(2));
  p.topics = random.chance(2, 3) || p.keeps;
  p.late = random.chance(1, 2);
  p.ask_every = between(random, 1s, 4s);
  draw_settings(random, p);
  draw_weather(p);
  draw_factors(p);
  draw_peers(p);
  add_site_faults(p);
  draw_keeping(p);
  p.settings.st.bucket.cache_bytes = bucket::options().cache_bytes;
  draw_erasing(p);
  draw_combined_load(p);
  for (const feature f : p.features) shrink_limit(p, f);
  add_demanding_faults(p);
  add_alert_faults(p);
  add_rule_faults(p);
  add_aimed_faults(p);
  draw_events(p);
  number_events(p, o);
  return p;
}

// These histories choose their own faults (output_history.h).
plan draw_output_plan(const plan_options& o) {
  plan p;
  p.seed = o.seed;
  p.outputs = true;
  prng random = prng_for(o.seed, 0);
  const std::uint64_t nodes = one_of(random, {3, 3, 3, 4, 5, 7});
  p.roles.assign(o.nodes != 0 ? o.nodes : nodes, cluster::role::ingeststore);
  p.factor = o.factor != 0 ? o.factor : 2;
  p.trouble = p.ask_every = {};
  p.wall_begins = between(random, 0s, 1h);
  draw_settings(random, p);
  p.settings.drain_timeout = 20s;  // A shorter time would interrupt an output's last request.
  p.settings.st.keep_delay = 1s;
  p.settings.st.scrub_every = 10min;
  return p;
}

// These histories choose their own clusters and faults (takeover_history.h).
plan draw_takeover_plan(const plan_options& o) {
  plan p;
  p.seed = o.seed;
  p.trouble = p.ask_every = {};
  prng random = prng_for(o.seed, 0);
  draw_settings(random, p);
  return p;
}

void add_line(std::string& out, const std::string& what, const std::string& value) {
  out += "  " + what + ": " + value + "\n";
}

void add_disabled_shortcuts(std::string& out, const plan& p) {
  for (std::size_t node = 0; node < p.roles.size(); ++node) {
    const shortcut_set off = p.disabled_shortcuts(node);
    if (off.empty()) continue;
    std::string names;
    for (const shortcut s : off.list()) names.append(names.empty() ? "" : ",").append(name(s));
    add_line(out, "shortcuts disabled on n" + std::to_string(node),
             off == shortcut_set::all() ? "all" : names);
  }
}

void add_demanding_clients(std::string& out, const plan& p) {
  if (!p.demanding) return;
  add_line(out, "clients", "pause, and keep streams open");
  add_line(out, "blocks searched for context", std::to_string(p.settings.st.context_blocks_max));
  add_line(out, "lines that a stream remembers", std::to_string(p.settings.stream_memory_max));
  if (p.grows) add_line(out, "at first", "n0 runs alone");
}

}  // namespace

bool plan::has(fault f) const {
  return std::ranges::any_of(events, [f](const fault_event& e) { return e.what == f; });
}

// Half of the nodes use every shortcut, as real nodes do. Each node has its own generator, so that
// these choices do not affect the rest of the plan.
shortcut_set plan::disabled_shortcuts(std::size_t node) const {
  prng random = prng_for(seed, 1000 + node);
  if (random.chance(1, 2)) return {};
  if (random.chance(1, 4)) return shortcut_set::all();
  const std::uint64_t one_in = one_of(random, {2, 8});
  shortcut_set some;
  for (const shortcut s : shortcut_set::all().list()) {
    if (random.chance(1, one_in)) some.add(s);
  }
  return some;
}

feature_set chosen_features(const plan_options& o) {
  if (o.seed < first_combined_seed) return {};
  feature_set chosen = o.features ? *o.features : draw_features(o.seed);
  for (const feature f : o.without_features) chosen.erase(f);
  return chosen;
}

plan draw_plan(const plan_options& o) {
  if (o.seed >= first_combined_seed) return draw_combined_plan(o);
  if (is_takeover_seed(o.seed)) return draw_takeover_plan(o);
  if (o.seed >= first_alerts + alert_seeds && o.seed < first_managed) return draw_output_plan(o);
  plan p;
  p.seed = o.seed;
  p.faults = o.faults;
  p.services = p.seed >= first_services;
  p.erases = p.services ? p.seed % 2 == 0 : p.seed >= first_erasing;
  p.keeps = p.seed >= first_erasing ? p.seed % 5 == 0 : p.seed >= first_keeping;
  draw_dropping(p);
  p.loses_last_copy = p.seed >= first_losing && p.seed < first_erasing;
  draw_standing(p);
  draw_demanding(p);
  draw_sites(p);
  prng random = prng_for(o.seed, 0);
  draw_cluster(random, p, o);
  p.trouble = between(random, 60s, 120s) + (p.keeps ? 30s : 0s);
  if (p.erases && !p.keeps) p.trouble = p.demanding ? p.trouble + 20s : p.trouble * 3 / 4;
  if (o.trouble > 0s) p.trouble = o.trouble;
  p.senders = static_cast<unsigned>(2 + random.below(4));
  p.topics = random.chance(1, 2) || p.keeps;
  p.ask_every = between(random, 500ms, 4s);
  draw_settings(random, p);
  prng search = prng_for(o.seed, 7);
  p.settings.st.search_blocks_max = one_of(search, {1, 3, 100'000});
  p.settings.in.log.pack_waiting = one_of(search, {0, 2, 64});
  prng agents = prng_for(o.seed, 8);
  p.agents = static_cast<unsigned>(one_of(agents, {0, 0, 0, 1, 1, 2}));
  p.late = agents.chance(1, 3) || p.drops;
  if (p.drops) p.agents = std::max(p.agents, 1U);
  if (!p.drops) p.settings.reads &= ~cluster::drop_format;  // other seeds keep their histories
  p.damages_spools = p.seed >= first_damaging && p.seed < first_closed;
  if (p.damages_spools) p.agents = std::max(p.agents, 1U);
  p.managed = p.seed >= first_managed && p.seed < first_columns;
  if (p.managed) p.agents = static_cast<unsigned>(2 + agents.below(3));
  if (p.seed >= first_sliced) {
    p.settings.st.first_slice_bits = static_cast<std::uint8_t>(one_of(search, {0, 2, 8}));
  }
  draw_weather(p);
  draw_factors(p);
  draw_peers(p);
  draw_access(p);
  add_site_faults(p);
  draw_columns(p);
  draw_keeping(p);
  draw_erasing(p);
  add_demanding_faults(p);
  add_alert_faults(p);
  draw_events(p);
  number_events(p, o);
  return p;
}

std::string describe(const plan& p) {
  std::string out = "seed " + std::to_string(p.seed) + "\n";
  if (is_takeover_seed(p.seed)) return out + "  unrelated clusters take over addresses\n";
  std::string roles;
  for (const cluster::role r : p.roles) roles += (roles.empty() ? "" : " ") + std::string(name(r));
  if (p.combined) add_line(out, "features and shrunk limits", feature_names(p.features));
  add_line(out, "nodes", roles);
  const std::string others = p.factors_differ ? ", some nodes are set to fewer" : "";
  add_line(out, "copies", std::to_string(p.factor) + others);
  if (p.outputs) return out + "  managed outputs: are checked against an oracle\n";
  if (p.sites > 0) add_line(out, "sites", std::to_string(p.sites));
  add_line(out, "peers", p.one_peer ? "n0" : "all");
  const std::string how = p.tls ? "by keyring and tokens, over TLS" : "by keyring and tokens";
  add_line(out, "access", p.closed ? how : "open");
  add_line(out, "trouble", format_duration(p.trouble));
  add_line(out, "senders", std::to_string(p.senders));
  add_line(out, "forwarders that follow files", std::to_string(p.agents));
  if (p.managed) add_line(out, "what they follow", "stands in documents");
  std::string older;
  for (const std::size_t i : p.older) older += " n" + std::to_string(i);
  if (!older.empty()) add_line(out, "of an older version at first", older.substr(1));
  if (p.services) add_line(out, "services", "many, with stack traces");
  if (p.drops) add_line(out, "rules that drop lines", "come and go");
  if (p.columns) add_line(out, "columns", "switched on and off");
  if (p.templates) add_line(out, "templates", "switched on and off");
  if (p.bucket) {
    const bucket::options& b = p.settings.st.bucket;
    add_line(out, "bucket keeps", format_duration(b.keep));
    add_line(out, "bucket hold", format_duration(b.timing.hold));
  }
  if (p.bucket_returns_last) add_line(out, "after the trouble", "the bucket is away");
  if (p.erases) add_line(out, "erase delay", format_duration(p.settings.st.erase_delay));
  const unsigned slices = 1U << p.settings.st.first_slice_bits;
  if (slices > 1) add_line(out, "slices of an hour", std::to_string(slices));
  add_demanding_clients(out, p);
  if (p.fire) add_line(out, "in the end", "all nodes burn");
  add_line(out, "lines of days ago", p.late ? "some" : "none");
  add_line(out, "standing queries", std::to_string(p.standing) + (p.calm ? ", calm" : ""));
  if (p.alerts) add_line(out, "alert rules", "are checked against an oracle");
  add_line(out, "flush after", format_duration(p.settings.in.log.flush_age));
  add_line(out, "leases", format_duration(p.settings.in.log.pending_timeout));
  add_line(out, "repair after", format_duration(p.settings.st.repair_after));
  add_line(out, "retention", format_duration(p.settings.st.log.retention.retain));
  add_line(out, "wall clock begins at", format_duration(p.wall_begins));
  add_line(out, "lost datagrams of a million", std::to_string(p.loss));
  add_disabled_shortcuts(out, p);
  for (const fault_event& e : p.events) {
    out += "  event " + std::to_string(e.number) + ": " + describe(e) + "\n";
  }
  return out;
}

}  // namespace oklog::history
