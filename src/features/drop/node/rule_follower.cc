#include "features/drop/node/rule_follower.h"

#include <algorithm>

#include "node/cluster/new_formats.h"
#include "node/documents/document_keeper.h"
#include "node/ingest/ingester.h"
#include "node/notices.h"
#include "oklog/base/size_text.h"
#include "oklog/loss/report.h"

namespace oklog::node {
namespace {

// Each ingester reports drops under an outdated rule in its own document, so writes never conflict.
constexpr const char* drop_trace_kind = "drop-trace";
constexpr std::size_t reported_traces_max = 4;  // Further drops extend the last trace.
constexpr const char* takings_name = "dropped.json";
constexpr std::uint64_t takings_bytes_max = 64ULL * 1024 * 1024;
constexpr duration takings_saved_every = std::chrono::seconds(5);
constexpr duration markers_every = std::chrono::seconds(1);
constexpr duration cap_shown_for = std::chrono::minutes(5);
constexpr std::size_t topics_in_metrics = 200;

std::string trace_prefix(std::string_view rule) {
  return to_hex(xxh3_128(rule)) + ".";
}

std::vector<drop::period> traces_in(const document::edition* report) {
  auto read = drop::parse_rule(report != nullptr ? report->text : "");
  return read ? std::move(read->traces) : std::vector<drop::period>();
}

std::string versions_of_kind(const document::document_set& all, std::string_view kind) {
  std::string versions;
  for (const auto& [name, is] : all.all(kind)) versions += format(is->at);
  return to_hex(xxh3_128(versions));
}

void list_name(std::string& list, const std::string& name) {
  list.append(list.empty() ? "" : ", ").append(name);
}

}  // namespace

rule_follower::rule_follower(const node_core& core)
    : core_(core), dropper_(book_, core.env.random.next()) {
  core.documents.add_private_kind(std::string(drop::drop_kind));
  core.documents.add_private_kind(drop_trace_kind);
}

rule_follower::~rule_follower() {
  if (core_.in != nullptr) core_.in->log().inbox().set_screen(nullptr);
}

env::awaitable<result<>> rule_follower::open() {
  if (core_.in == nullptr) co_return result<>{};
  const std::string path = core_.in->log().directory().path() + "/" + takings_name;
  const auto read = [&]() -> result<drop::takings> {
    TRY_LET(const std::string text, env::read_file(core_.env.fs, path, takings_bytes_max));
    return drop::takings::parse(text);
  };
  auto found = co_await env::offload(core_.env.loop, read);
  if (found) {
    book_ = std::move(*found);
  } else if (found.error().code != errc::not_found) {
    core_.env.log.warn("cannot read the saved counts of dropped lines, so they restart from 0",
                       {{"path", path}, {"err", found.error().what}});
  }
  reported_ = counts();
  add_metrics();
  core_.in->log().inbox().set_screen(this);
  co_return result<>{};
}

void rule_follower::add_metrics() {
  const auto by_rule = [this](std::uint64_t drop::taken::*what) {
    return [this, what] {
      metrics_registry::counts all;
      for (const auto& [name, r] : rules()) {
        if (r.current() != nullptr) all[name] = 0;
      }
      for (const auto& [name, its] : book_.by_rule) all[name] = its.sum.*what;
      return all;
    };
  };
  metrics_registry& r = core_.registry;
  r.add_counters("oklog_drop_lines_total",
                 "Number of lines that each drop rule has dropped on this node.", "rule",
                 by_rule(&drop::taken::lines));
  r.add_counters("oklog_drop_bytes_total",
                 "Number of bytes that each drop rule has dropped on this node.", "rule",
                 by_rule(&drop::taken::bytes));
  r.add_counters(
      "oklog_topic_bytes_total",
      "Bytes of log lines that were received and not dropped, for the 200 largest topics.", "topic",
      [this] { return topics_.largest(topics_in_metrics); });
}

void rule_follower::start(env::task_group& tasks) {
  if (core_.in != nullptr) tasks.spawn(run());
}

const drop::rules& rule_follower::rules() {
  refresh();
  return rules_;
}

std::map<std::string, drop::taken> rule_follower::counts() const {
  std::map<std::string, drop::taken> all;
  for (const auto& [name, its] : book_.by_rule) all[name] = its.sum;
  return all;
}

bool rule_follower::concerns(const ulid& id) {
  refresh();
  return dropper_.concerns(id);
}

std::optional<batch> rule_follower::apply(const batch& records, bool again) {
  refresh();
  return marking_ || core_.members.hold().on ? std::nullopt : dropper_.apply(records, again);
}

void rule_follower::refresh() {
  const document_keeper& documents = core_.documents;
  if (std::exchange(documents_version_, documents.version()) == documents.version()) return;
  const std::string of_rules = versions_of_kind(documents.document_set(), drop::drop_kind);
  if (std::exchange(book_.versions, of_rules) != of_rules) {
    book_.informed.clear();
    book_.agreed_ms = drop::open_end;
  }
  const std::string of_all = of_rules + versions_of_kind(documents.document_set(), drop_trace_kind);
  if (std::exchange(read_versions_, of_all) != of_all) read_rules();
}

void rule_follower::read_rules() {
  rules_.clear();
  unreadable_.clear();
  const auto reports = core_.documents.document_set().all(drop_trace_kind);
  for (const auto& [name, is] : core_.documents.document_set().all(drop::drop_kind)) {
    auto read = drop::parse_rule(is->text);
    if (!read) {
      unreadable_.push_back(name);
      continue;
    }
    const std::string prefix = trace_prefix(name);
    for (auto at = reports.lower_bound(prefix);
         at != reports.end() && at->first.starts_with(prefix); ++at) {
      std::ranges::move(traces_in(at->second), std::back_inserter(read->traces));
    }
    rules_[name] = std::move(*read);
  }
  follow_rules();
  traces_due_ = true;
}

// A rule that was removed through a node whose clock was far ahead must not go on dropping lines
// until that time (rule K36).
void rule_follower::follow_rules() {
  const std::uint64_t now = now_ms();
  drop::rules followed = rules_;
  last_end_ms_ = 0;
  for (auto& [name, r] : followed) {
    std::erase_if(r.periods, [now](const drop::period& p) {
      return p.to_ms != drop::open_end && p.is_dated_ahead(now);
    });
    for (const drop::period& p : r.periods) {
      if (p.to_ms != drop::open_end) last_end_ms_ = std::max(last_end_ms_, p.to_ms);
    }
  }
  dropper_.follow(followed);
}

std::uint64_t rule_follower::now_ms() const {
  return static_cast<std::uint64_t>(unix_ms(core_.common_time.clock.now()));
}

env::awaitable<void> rule_follower::run() {
  boot_time save_at{};
  bool stopped = co_await env::is_cancelled();
  while (!stopped) {
    if (rules().empty()) {
      co_await core_.documents.changed().wait();
    } else {
      co_await core_.env.loop.sleep(markers_every);
    }
    stopped = co_await env::is_cancelled();
    if (rules().empty()) continue;
    if (!stopped) {
      // This node's own clock may have been the wrong one.
      if (last_end_ms_ > now_ms() + drop::clock_error_max_ms) follow_rules();
      note_informed();
      write_markers();
      co_await report_traces();
    }
    if (!stopped && core_.env.clock.boot() < save_at) continue;
    save_at = core_.env.clock.boot() + takings_saved_every;
    report_drops();
    co_await save();
  }
}

// Tracks the time since which all ingesters, even those that seem down, have had the same rules.
void rule_follower::note_informed() {
  std::vector<ulid>& informed = book_.informed;
  bool all = core_.members.doubt().empty();
  for (const cluster::member& m : core_.members.others()) {
    if (!has_ingest(m.data.role) || m.state == cluster::state::left) continue;
    const bool able = keeps_up(m, cluster::drop_format);
    if (able && std::ranges::count(informed, m.id) > 0) continue;
    book_.agreed_ms = drop::open_end;
    if (able && core_.documents.shared_with(m.id)) {
      informed.push_back(m.id);
    } else {
      all = false;
    }
  }
  if (all && book_.agreed_ms == drop::open_end) book_.agreed_ms = now_ms();
}

void rule_follower::write_markers() {
  ingest::receiver& inbox = core_.in->log().inbox();
  const boot_time now = core_.env.clock.boot();
  marking_ = true;
  for (auto& [name, markers] : dropper_.take_markers()) {
    capped_at_[name] = now;
    for (batch& one : markers) inbox.add_block(std::move(one), {}, ingest::modality::fast, now);
    core_.in->received();
  }
  marking_ = false;
}

void rule_follower::drain() {
  dropper_.end_caps();
  if (core_.in != nullptr) write_markers();
}

// Reports lines that this node dropped under outdated rules, as during a network split, so that
// query results can mention them.
env::awaitable<void> rule_follower::report_traces() {
  if (!std::exchange(traces_due_, false)) co_return;
  std::map<document::title, std::string> reports;
  for (const auto& [name, r] : rules_) {
    const std::vector<drop::period> untold = book_.untold(name, r);
    if (untold.empty()) continue;
    const document::title own{drop_trace_kind, trace_prefix(name) + format(core_.documents.node())};
    std::vector<drop::period> traces = traces_in(core_.documents.document_set().find(own));
    for (const drop::period& p : untold) {
      if (traces.size() < reported_traces_max) traces.push_back(p);
      drop::widen(traces.back(), p);
    }
    reports[own] = drop::rule_text({{}, std::move(traces)});
  }
  for (const auto& report : reports) {
    auto writing = core_.documents.write_own(report.first, report.second);
    const result<> written = co_await std::move(writing);
    if (written) continue;
    traces_due_ = true;
    log_failure(written.error());
  }
}

void rule_follower::report_drops() {
  for (const auto& [name, its] : book_.by_rule) {
    const std::uint64_t lines = its.sum.lines - std::exchange(reported_[name], its.sum).lines;
    if (lines == 0 || its.spans.empty()) continue;
    const drop::period& latest = its.spans.back().lines;
    loss::report(core_.env, "lines_dropped_by_rule",
                 {.subject = name,
                  .lines = lines,
                  .topic = latest.what.topics.size() == 1 ? latest.what.topics.front() : "",
                  .from = from_unix_ms(static_cast<std::int64_t>(latest.from_ms)),
                  .to = from_unix_ms(static_cast<std::int64_t>(latest.to_ms))});
  }
}

env::awaitable<void> rule_follower::save() {
  const std::string text = book_.text();
  if (text == saved_) co_return;
  const std::string dir = core_.in->log().directory().path();
  const auto write = [&] { return env::write_file(core_.env.fs, dir, takings_name, text); };
  const result<> written = co_await env::offload(core_.env.loop, write);
  if (written) {
    saved_ = text;
  } else {
    log_failure(written.error());
  }
}

void rule_follower::log_failure(const error& why) {
  if (const auto times = save_failures_.note(core_.env.clock.boot())) {
    core_.env.log.warn("cannot save the counts of dropped lines; will try again",
                       {{"err", why.what}, {"times", times}});
  }
}

void rule_follower::add_status(api::node_status& s) {
  std::string names;
  for (const auto& [name, r] : rules()) {
    const drop::period* const now = r.current();
    if (now == nullptr) continue;
    list_name(names, name);
    const auto capped = capped_at_.find(name);
    if (now->what.above > 0 && capped != capped_at_.end() &&
        core_.env.clock.boot() - capped->second < cap_shown_for) {
      s.attention.push_back(make_notice(
          "drop_cap_reached", {{"name", name}, {"rate", bytes_text(now->what.above) + "/s"}}));
    }
  }
  for (const std::string& name : unreadable_) {
    s.attention.push_back(make_notice("drop_rule_unreadable", {{"name", name}}));
  }
  if (names.empty() || core_.members.hold().on) return;
  s.notes.push_back(make_notice("drop_rules_in_force", {{"names", names}}));
  std::string older;
  for (const ulid& id : core_.formats.outdated(cluster::drop_format)) {
    list_name(older, core_.formats.name_of(id));
  }
  if (!older.empty()) s.attention.push_back(make_notice("drop_needs_upgrade", {{"nodes", older}}));
}

}  // namespace oklog::node
