#include "server/status.h"

#include <algorithm>
#include <utility>

#include "agent/own_agent.h"
#include "node/access/access_report.h"
#include "node/cluster/strangers.h"
#include "node/coverage/accounts.h"
#include "node/coverage/own_gaps.h"
#include "node/coverage/prediction.h"
#include "node/documents/document_keeper.h"
#include "node/ingest/label_gate.h"
#include "node/intake/label_topics.h"
#include "node/notices.h"
#include "node/query/old_hours.h"
#include "oklog/api/loss_notices.h"
#include "oklog/cluster/node_name.h"
#include "oklog/env/repeat.h"
#include "oklog/loss/log.h"
#include "server/attention.h"
#include "server/feature_set.h"
#include "server/full_disk.h"
#include "server/link_watch.h"
#include "server/lost_node_report.h"
#include "server/site_status.h"

namespace oklog::node {

namespace {

constexpr duration shortage_logged_after = std::chrono::minutes(1);  // so that the rate is known
constexpr duration shortage_logged_every = std::chrono::minutes(10);
constexpr duration queue_patience = std::chrono::minutes(1);
// A store holds on to segments for as long as its -store.segment-target-age says.
constexpr duration leased_queue_patience = std::chrono::minutes(15);
constexpr duration status_check_every = std::chrono::seconds(10);
constexpr duration disk_wait_reported_after = std::chrono::seconds(15);
constexpr duration statuses_fresh_for = std::chrono::seconds(2);
// This only lets the callers that waited for a round use its responses.
constexpr duration fresh_statuses_shared_for = std::chrono::milliseconds(10);
constexpr duration status_answer_wait = std::chrono::seconds(4);

wall_time begin_of(std::uint64_t window) {
  return from_unix_ms(static_cast<std::int64_t>(window * window_ms));
}

api::member_counts count_members(const std::vector<cluster::member>& all) {
  api::member_counts n;
  for (const cluster::member& m : all) {
    if (m.state == cluster::state::alive) ++n.alive;
    if (m.state == cluster::state::suspect) ++n.suspect;
    if (m.state == cluster::state::dead) ++n.dead;
    const bool left = m.state == cluster::state::left;
    if (left && m.data.kept_records) ++n.left_with_records;
    const bool missing = m.state != cluster::state::alive && (!left || m.data.kept_records);
    if (missing && n.missing.size() < api::missing_names_max) n.missing.push_back(format(m.id));
  }
  std::sort(n.missing.begin(), n.missing.end());
  return n;
}

// Returns the members, followed by the ID and name of each node that only the roster knows.
std::vector<cluster::member> with_unseen_nodes(const membership& members,
                                               const cluster::roster& known) {
  std::vector<cluster::member> all(members.all().begin(), members.all().end());
  const auto add = [&](const ulid& id) {
    if (members.find(id) != nullptr) return;
    all.emplace_back().id = id;
    cluster::set_node_name(all.back().data, known.node_name(id));
  };
  for (const auto& [id, e] : known.stores()) add(id);
  for (const auto& [id, e] : known.ingesters()) {
    if (known.store(id) == nullptr) add(id);
  }
  return all;
}

}  // namespace

status_reporter::status_reporter(env::environment env, parts of, metrics_registry& registry)
    : env_(env),
      of_(std::move(of)),
      since_(env.clock.boot()),
      coverage_(registry.make_gauge("oklog_answers_coverage",
                                    "Expected coverage of a query over all data, as seen by this "
                                    "node: 0 is full, 1 is degraded (complete, although stores are "
                                    "missing), and 2 is partial (lines may be missing).")),
      registry_(registry),
      queue_moved_(since_),
      round_(env.loop, env.clock, statuses_fresh_for, [this] { return ask_all_members(); }),
      fresh_round_(env.loop, env.clock, fresh_statuses_shared_for,
                   [this] { return ask_all_members(); }) {
  // report_queue_losses() has already reported the damage that was found at startup.
  if (of_.in != nullptr) damaged_in_queue_ = of_.in->log().lost().count();
}

store_shortage status_reporter::shortage() const {
  if (of_.st == nullptr) return shortage_of(of_.members->all());
  const holders& stores = of_.st->stores();
  return {stores.accepting(), stores.factor(), stores.alone()};
}

api::ingest_status status_reporter::ingest_now() const {
  const auto queue = of_.in->log().queue();
  api::ingest_status s;
  s.segments = queue.segments;
  s.bytes = queue.bytes;
  s.pending = queue.pending;
  s.lost = of_.in->log().lost().count();
  s.refused = of_.in->log().refused();
  // Count the open segment too: an operator may remove the machine once the queue is empty.
  const std::uint64_t fresh = of_.in->log().fresh_bytes();
  s.segments += fresh > 0 ? 1 : 0;
  s.bytes += fresh;
  const bool known = queue.oldest != ulid_max;
  const wall_time oldest =
      known ? from_unix_ms(static_cast<std::int64_t>(queue.oldest.ms())) : env_.clock.now();
  if (s.segments > 0) s.oldest = oldest;
  const ingest::ingest_metrics& counts = of_.in->metrics();
  s.senders =
      static_cast<std::uint64_t>(counts.connected_fast.value() + counts.connected_durable.value() +
                                 counts.connected_bulk.value());
  s.sender_errors = static_cast<std::uint64_t>(refused_.all(sender_errors()));
  s.lines_a_second = received_.a_second(counts.records_written.value(), env_.clock.boot());
  return s;
}

double status_reporter::sender_errors() const {
  const session_metrics& sessions = of_.in->sessions();
  return sessions.refused.value() + sessions.broken.value();
}

void status_reporter::note_rates() {
  const boot_time now = env_.clock.boot();
  if (of_.in != nullptr) {
    received_.note(of_.in->metrics().records_written.value(), now);
    refused_.note(sender_errors(), now);
  }
  if (of_.st != nullptr) taken_over_.note(of_.st->metrics().consumed_records.value(), now);
}

api::store_status status_reporter::store_now() const {
  const store_log& log = of_.st->log();
  api::store_status s;
  s.segments = log.segments();
  s.bytes = log.bytes();
  const store_totals totals = log.totals();
  s.partitions = totals.partitions;
  s.records = totals.records;
  if (totals.partitions > 0) {
    s.oldest = begin_of(totals.oldest_window);
    s.newest = begin_of(totals.newest_window);
  }
  s.trash_bytes = totals.trash_bytes;
  s.unreadable = log.unreadable();
  s.quarantined = log.quarantined() - s.unreadable;
  if (log.frozen_for() > duration::zero()) s.retention_frozen = log.frozen_for();
  s.damaged = log.damaged().size();
  s.missing_segments = log.missing().size();
  const store_shortage few = shortage();
  s.factor = of_.factor;
  s.factor_in_force = few.wanted;
  s.stores_alive = few.alive;
  s.lone = few.lone;
  s.consuming = !of_.st->stores().short_of_stores();
  s.draining = of_.st->stores().draining();
  s.lines_a_second =
      taken_over_.a_second(of_.st->metrics().consumed_records.value(), env_.clock.boot());
  if (of_.repair != nullptr) {
    s.known_partitions = of_.repair->partitions();
    if (!of_.repair->is_only_catching_up()) {
      s.under_replicated = of_.repair->under_replicated().size();
      s.verifying = of_.repair->verifying();
    }
    if (s.under_replicated > 0) {
      s.oldest_under_replicated = begin_of(of_.repair->under_replicated().begin()->window);
    }
  }
  return s;
}

api::node_status status_reporter::now() const {
  api::node_status s;
  const cluster::member& self = of_.members->self();
  s.node = format(self.id);
  s.role = std::string(name(self.data.role));
  s.version = self.data.version;
  s.now = env_.clock.now();
  s.up = env_.clock.boot() - since_;
  s.not_ready = of_.not_ready();
  s.members = count_members(of_.members->all());
  for (const disk_watch::data_path& p : of_.disk->paths()) {
    s.disks.push_back({p.path, p.space.total_bytes, p.space.free_bytes, p.reserve,
                       of_.disk->full_in(p.path), p.space.used_bytes, p.trouble});
  }
  if (of_.in != nullptr) {
    s.ingest = ingest_now();
    s.inputs = of_.in->book().now();
  }
  if (of_.st != nullptr) s.store = store_now();
  if (of_.repair != nullptr) s.share = of_.repair->share();
  const accounting who = accounts();
  if (of_.st != nullptr) s.answers = coverage_now(who);
  s.attention = attention_of(s);
  explain_denied_files(of_.denied, s);
  s.notes = notes_of(s);
  if (of_.st != nullptr && !s.disks.empty()) {
    add_size_limit_note(of_.st->options().log.retention.retain_bytes, s.disks.back(), s.notes);
  }
  if (const duration waited = of_.disk->waiting_for(); waited >= disk_wait_reported_after) {
    s.attention.push_back(make_notice("disk_unresponsive", {{"time", in_words(waited)}}));
  }
  add_shortage(s);
  add_stalled_queue(s);
  add_deleted_files(s);
  add_differences(s);
  add_reports_of_parts(s);
  add_notices(s.attention, of_.links->warnings());
  add_notices(s.attention, missing_member_notices(who));
  add_notices(s.attention, absent_factor_notices(who));
  if (of_.st != nullptr && !of_.members->sites().empty()) {
    add_site_status(who.roster, *of_.members, *of_.formats, s);
  }
  for (const auto& f : *of_.features) f->add_status(s);
  explain_store_shortage(who, s.attention);
  const std::string node_name = cluster::with_node_names(s.node, of_.members->all());
  if (auto full = full_disk_notice(s, *of_.disk, node_name)) {
    s.attention.push_back(std::move(*full));
  }
  for (const auto& f : *of_.features) f->refresh_stalls();
  s.losses = env_.losses->entries();
  remove_returned_nodes(who.roster, s.losses);
  api::add_loss_notices(s.losses, s.attention, s.notes);
  const std::vector<cluster::member> remembered = with_unseen_nodes(*of_.members, who.roster);
  for (auto* notices : {&s.attention, &s.notes}) {
    add_older_codes(*notices);
    for (api::notice& n : *notices) {
      // The current members come first, so that a replacement keeps its predecessor's name.
      n.text = cluster::with_node_names(std::move(n.text), of_.members->all());
      n.text = cluster::with_node_names(std::move(n.text), remembered);
      // `oklog status` rewords these notices, and has no other source for such a node's name.
      const auto id = n.values.find("id");
      if (id == n.values.end() || !n.code.starts_with("member_")) continue;
      const std::string name = cluster::with_node_names(id->second, remembered);
      if (name != cluster::with_node_names(id->second, of_.members->all())) {
        n.values.emplace("node_name", name);
      }
    }
  }
  return s;
}

void status_reporter::count_warnings() {
  const api::node_status s = now();
  for (auto& [code, n] : warnings_) n = 0;
  for (const api::notice& n : s.attention) ++warnings_[n.code];
  // The verdict also lists each gap in the coverage as a problem.
  if (s.answers && !s.answers->missing.empty()) ++warnings_["data_unavailable"];
  constexpr const char* help =
      "Number of this node's current warnings with this code. While any node has one, `oklog "
      "status` reports a PROBLEM.";
  for (const auto& [code, n] : warnings_) {
    registry_.make_gauge("oklog_status_warnings", help, {{"code", code}}).set(n);
  }
}

void status_reporter::note_queue() {
  if (of_.in == nullptr) return;
  const ingest::lost_segments& damaged = of_.in->log().lost();
  if (std::exchange(damaged_in_queue_, damaged.count()) < damaged.count()) {
    const wall_time oldest = from_unix_ms(static_cast<std::int64_t>(damaged.begin_ms()));
    loss::report(env_, "queue_lines_lost", {.from = oldest});
  }
  const double committed = of_.in->metrics().committed_segments.value();
  const bool moved = std::exchange(committed_, committed) != committed;
  // Too few stores have a warning of their own.
  if (moved || of_.in->log().queue().segments == 0 || !shortage().consuming()) {
    queue_moved_ = env_.clock.boot();
  }
}

// It does not ask why: whatever keeps the stores from this queue, lines pile up here.
void status_reporter::add_stalled_queue(api::node_status& s) const {
  // The ingester cannot tell this from a store that is deliberately collecting more lines.
  const duration merge_delay = of_.st != nullptr ? of_.st->merge_delay() : duration::zero();
  if (merge_delay >= queue_patience) {
    s.attention.push_back(make_notice("merge_stalled", {{"time", in_words(merge_delay)}}));
  }
  if (of_.in == nullptr || of_.in->metrics().committed_segments.value() != committed_) return;
  const auto queue = of_.in->log().queue();
  const duration waited = env_.clock.boot() - queue_moved_;
  if (queue.segments == 0 || waited < (queue.pending > 0 ? leased_queue_patience : queue_patience))
    return;
  s.attention.push_back(make_notice("queue_stalled", {{"time", in_words(waited)}}));
}

void status_reporter::add_shortage(api::node_status& s) const {
  const store_shortage few = shortage();
  if (few.consuming()) return;
  if (of_.st == nullptr && s.up >= start_patience) {
    s.attention.push_back(too_few_stores(few.alive, few.wanted));
  }
  if (!s.ingest) return;
  const auto room = of_.disk->full_in(of_.ingest_path);
  // A disk that fills up sooner has a warning of its own.
  if (room && *room > full_soon) s.attention.push_back(room_left(s.node, *room));
}

void status_reporter::add_deleted_files(api::node_status& s) const {
  if (of_.deleted == nullptr) return;
  const std::string& path = s.disks.back().path;
  if (const std::size_t n = of_.deleted->found().size(); n > 0) {
    const bool replicated = !s.store->lone && s.store->under_replicated == 0 &&
                            of_.st->roster().roster().proved_copies() > 1;
    s.attention.push_back(make_notice(
        replicated ? notice_code("segments_deleted_replicated") : notice_code("segments_deleted"),
        {{"n", std::to_string(n)}, {"path", path}}));
  }
  if (const auto& restored = of_.deleted->restored(); restored.files > 0) {
    const auto when = std::chrono::floor<std::chrono::seconds>(restored.last);
    s.notes.push_back(make_notice(
        "segments_restored",
        {{"n", std::to_string(restored.files)}, {"path", path}, {"when", format_rfc3339(when)}}));
  }
}

void status_reporter::add_differences(api::node_status& s) const {
  if (of_.members->shares_id(env_.clock.boot())) {
    const ulid unused_id{env_.random.next() >> 3, env_.random.next()};
    s.attention.push_back(
        make_notice("member_duplicated", {{"id", s.node}, {"new_id", format(unused_id)}}));
  }
  if (auto factors = different_factors(of_.members->all()))
    s.attention.push_back(std::move(*factors));
  const auto far = of_.clocks->furthest();
  if (!far || std::chrono::abs(far->second) <= clock_alarm) return;
  // If most stores disagree with this node, it already reports that as the reason for not being
  // ready.
  if (of_.clocks->error() != duration::zero()) return;
  s.attention.push_back(clocks_apart(far->first, far->second, of_.members->self().id));
}

void status_reporter::add_reports_of_parts(api::node_status& s) const {
  if (of_.local != nullptr) {
    s.agent = of_.local->status_json();
    add_notices(s.attention, "local_input_failing", of_.local->attention());
    if (of_.local->keeps_old_defaults()) s.notes.push_back(make_notice("local_old_defaults"));
  }
  if (const std::string file = of_.documents->damaged_file(); !file.empty()) {
    s.attention.push_back(make_notice("documents_damaged", {{"file", file}}));
  }
  if (const std::string file = of_.st ? of_.st->roster().damaged_file() : ""; !file.empty()) {
    s.attention.push_back(make_notice("roster_damaged", {{"file", file}}));
  }
  if (of_.config != nullptr) add_notices(s.attention, config_notices(*of_.config));
  add_notices(s.attention, of_.tls->attention());
  add_notices(s.attention, "foreign_node_refused", refusals_of(*of_.members, env_.clock.boot()));
  if (of_.formats != nullptr) {
    add_notices(s.attention, "old_node_excluded", of_.formats->shut_out());
    add_notices(s.notes, "upgrade_incomplete", of_.formats->holds_up());
    if (of_.topics != nullptr) add_notices(s.attention, of_.topics->attention(*of_.formats));
  }
  if (const std::string wait = of_.in != nullptr ? of_.in->labels().report() : ""; !wait.empty()) {
    auto& list = of_.in->labels().has_affected_senders() ? s.attention : s.notes;
    list.push_back(make_notice("labels_waiting", {{"detail", wait}}));
  }
  if (of_.columns) add_notices(s.notes, of_.columns());
  if (of_.auth != nullptr) {
    s.access = access_now(*of_.auth, env_.clock.boot());
    add_notices(s.attention, access_attention(*s.access));
    add_notices(s.attention, of_.auth->skewed_clocks());
    add_notices(s.attention, of_.auth->ignored_identities());
  }
  if (of_.open_to_others) s.notes.push_back(*of_.open_to_others);
}

accounting status_reporter::accounts() const {
  const auto now_ms = static_cast<std::uint64_t>(unix_ms(env_.clock.now()));
  const cluster::roster none;
  const cluster::roster& known = of_.st != nullptr ? of_.st->roster().roster() : none;
  accounting who = account_now(env_, *of_.members, known, 0, now_ms);
  if (of_.bucket != nullptr) of_.bucket->predict(who);
  return who;
}

coverage status_reporter::coverage_now(const accounting& who) const {
  coverage c = expected_coverage(who, *of_.members, *of_.st, of_.in, of_.links->failures());
  // Queries wait for the documents at first, so a short delay does not affect their results.
  if (checks_without_documents_ > 1 && !of_.documents->caught_up()) {
    c.add_missing(missing_formats_gap(of_.members->self()));
  }
  return c;
}

void status_reporter::log_shortage() const {
  constexpr std::string_view what =
      "lines are staying in the ingesters' queues because too few stores are running";
  const store_shortage few = shortage();
  if (of_.in == nullptr) {
    env_.log.error(what, {{"alive", few.alive}, {"wanted", few.wanted}});
    return;
  }
  std::string full = "not at the current rate";
  const auto left = of_.disk->full_in(of_.ingest_path);
  if (left) full = "in " + format_duration(std::chrono::floor<std::chrono::seconds>(*left));
  env_.log.error(what, {{"alive", few.alive},
                        {"wanted", few.wanted},
                        {"waiting_bytes", of_.in->log().queue().bytes},
                        {"ingest_disk_full", full}});
}

env::awaitable<void> status_reporter::check() {
  note_rates();
  note_queue();
  checks_without_documents_ = of_.documents->caught_up() ? 0 : checks_without_documents_ + 1;
  if (of_.st != nullptr) coverage_.set(static_cast<double>(coverage_now(accounts()).state));
  const bool few = of_.st != nullptr ? of_.st->stores().short_of_stores()
                                     : !shortage_of(of_.members->all()).consuming();
  const boot_time now = env_.clock.boot();
  if (!few) {
    log_shortage_at_.reset();
  } else if (!log_shortage_at_) {
    log_shortage_at_ = now + shortage_logged_after;
  } else if (now >= *log_shortage_at_) {
    log_shortage();
    log_shortage_at_ = now + shortage_logged_every;
  }
  co_return;
}

env::awaitable<void> status_reporter::run() {
  return env::every(env_.loop, status_check_every, [this] { return check(); });
}

env::awaitable<std::vector<api::member_status>> status_reporter::all() {
  co_await round_.refresh();
  co_return of_members_;
}

env::awaitable<std::vector<api::member_status>> status_reporter::all_fresh() {
  co_await fresh_round_.refresh();
  co_return of_members_;
}

env::awaitable<std::vector<loss::entry>> status_reporter::current_losses() {
  co_await ask_all_members();
  std::vector<loss::entry> entries;
  for (const api::member_status& m : of_members_) {
    const api::node_status s = api::read_status(parse_json(m.said));
    entries.insert(entries.end(), s.losses.begin(), s.losses.end());
  }
  co_return loss::merged(std::move(entries));
}

env::awaitable<void> status_reporter::ask_all_members() {
  const boot_time began = env_.clock.boot();
  std::vector<api::member_status> found;
  const auto add = [&found, began](const cluster::member& m) -> api::member_status& {
    return found.emplace_back(
        api::member_status{m, false, std::max(duration::zero(), began - m.since), {}, {}});
  };
  api::member_status& own = add(of_.members->self());
  own.self = true;
  own.said = to_json(now());
  std::vector<cluster::member> running;
  for (const cluster::member& m : of_.members->others()) {
    if (in_service(m)) {
      running.push_back(m);
    } else {
      add(m).failure = "it is " + std::string(name(m.state));
    }
  }
  member_question<std::string> question = [this](const cluster::member& m) {
    return api::ask_status(env_, format(m.data.api()));
  };
  auto asking = ask_members(env_.loop, std::move(running), status_answer_wait, std::move(question));
  auto answers = co_await std::move(asking);
  // An interrupted round would report everybody as silent.
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return;
  for (auto& [member, answer] : answers) {
    if (answer) {
      add(member).said = std::move(*answer);
    } else {
      add(member).failure = answer.error().what;
    }
  }
  std::sort(found.begin(), found.end(),
            [](const auto& a, const auto& b) { return a.member.id < b.member.id; });
  of_members_ = std::move(found);
}

}  // namespace oklog::node
