#include "features/backup/node/backup_feature.h"

#include <algorithm>
#include <array>

#include "features/backup/restored_gaps.h"
#include "node/cluster/ask_members.h"
#include "node/cluster/new_formats.h"
#include "node/coverage/accounts.h"
#include "node/coverage/declared_losses.h"
#include "node/coverage/own_gaps.h"
#include "node/documents/document_keeper.h"
#include "node/erasures/erasure_keeper.h"
#include "node/query/old_hours.h"
#include "node/query/query_services.h"
#include "oklog/api/call.h"
#include "oklog/api/route_list.h"
#include "oklog/base/text.h"
#include "oklog/cluster/node_name.h"

namespace oklog::node {
namespace {

constexpr duration backup_queue_wait = std::chrono::seconds(15);
constexpr duration backup_peer_wait = std::chrono::seconds(10);
constexpr duration backup_queue_poll = std::chrono::milliseconds(200);
constexpr std::uint64_t backup_report_bytes_max = std::uint64_t{16} << 20;

// Only these routes are relayed, and all of them are read-only.
constexpr std::string_view relayed_journal_route = "/standing/_notes/read";
constexpr std::array<std::string_view, 6> relayed_routes{
    "/store/_catalogue", "/store/_piece",   "/-/cases/_files",
    "/-/lists/_files",   backup::own_route, relayed_journal_route};
constexpr std::array<api::refusal_rule, 1> relayed_refusals{{{404, errc::not_found}}};

// Returns the creation times of the ingest queue's files in ascending order. When a file is
// rewritten, its ID changes but this time stays the same.
std::vector<std::uint64_t> queued_file_times(ingester& in) {
  std::vector<std::uint64_t> times;
  for (const auto& file : in.log().files(ulid_min, ulid_max)) {
    if (const auto id = parse_ulid(file.id)) times.push_back(id->ms());
  }
  std::ranges::sort(times);
  return times;
}

// Waits until the currently queued lines have moved to the stores. On timeout, returns a time such
// that all earlier lines have left the queue.
env::awaitable<std::optional<wall_time>> wait_for_queue(env::environment env, ingester& in) {
  const boot_time deadline = env.clock.boot() + backup_queue_wait;
  co_await env.loop.sleep(backup_queue_poll);  // Give buffered lines time to reach a file.
  in.log().hurry(in.log().written_through());
  std::vector<std::uint64_t> times = queued_file_times(in);
  const std::uint64_t newest = times.empty() ? 0 : times.back();
  while (!times.empty() && times.front() <= newest) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped || env.clock.boot() >= deadline) {
      co_return from_unix_ms(static_cast<std::int64_t>(times.front())) - std::chrono::seconds(1);
    }
    co_await env.loop.sleep(backup_queue_poll);
    times = queued_file_times(in);
  }
  co_return std::nullopt;
}

// Returns the latest time up to which query results are complete even though some nodes are down.
// An ingester that is down holds no lines older than the oldest queued line that it last reported.
wall_time last_complete_time(const response_tally& tally, accounting who) {
  std::uint64_t complete = 0;
  std::uint64_t partial = who.to_ms + 1;
  while (partial - complete > 1) {
    const bool is_partial = verdict(tally, who).state == coverage_state::partial;
    (is_partial ? partial : complete) = who.to_ms;
    who.to_ms = complete + (partial - complete) / 2;
  }
  return from_unix_ms(static_cast<std::int64_t>(complete));
}

void tally_report(const member_answer<backup::node_report>& one, response_tally& tally) {
  const std::string id = format(one.member.id);
  const std::string who = "node " + cluster::describe_member(one.member);
  const std::vector<std::string> failure{one.answer ? "" : one.answer.error().what};
  if (has_store(one.member.data.role)) {
    tally.expect_store(id, who);
    for (const auto& why : one.answer ? one.answer->store_gaps : failure) {
      tally.store_failed(id, why);
    }
  }
  if (has_ingest(one.member.data.role)) {
    tally.expect_ingester(id, who);
    for (const auto& why : one.answer ? one.answer->ingester_gaps : failure) {
      tally.ingester_failed(id, why);
    }
  }
}

backup::gap_list gaps_of_lost_nodes(const cluster::roster& known) {
  backup::gap_list gaps;
  for (const declared_loss& loss : declared_losses(known)) {
    backup::gap lost{from_unix_ms(static_cast<std::int64_t>(loss.from_ms)),
                     from_unix_ms(static_cast<std::int64_t>(loss.to_ms)),
                     backup::gap_cause::lost_node, format(loss.id)};
    lost.source.append("/").append(std::to_string(loss.to_ms));  // A node can be lost twice.
    lost.accepted = true;
    gaps.push_back(std::move(lost));
  }
  return gaps;
}

}  // namespace

backup_feature::backup_feature(const node_core& core)
    : core_(core),
      client_(core.env,
              api::peer_timeouts(backup_queue_wait + backup_peer_wait, 2 * backup_peer_wait)) {
  core.documents.add_private_kind(backup::restored_gaps_kind);
}

backup::gap_list backup_feature::retained_gaps() const {
  backup::gap_list gaps = backup::restored_gaps(core_.documents.document_set());
  if (gaps.empty() || core_.store == nullptr) return {};
  topic_floors cutoffs = core_.store->roster().roster().floors().discarded;
  cutoffs.raise(core_.store->log().promised());
  return backup::unexpired(std::move(gaps), cutoffs);
}

std::vector<std::string> backup_feature::notes_for(const query& q) const {
  return backup::restored_gap_notes(backup::overlapping(retained_gaps(), q.from.ms(), q.to.ms()));
}

// The entry is held, so that it lasts as long as the gaps are retained and cannot be dismissed.
void backup_feature::refresh_stalls() {
  const backup::gap_list gaps = retained_gaps();
  if (gaps.empty()) return gaps_.end();
  gaps_.begin({.from = std::ranges::min(gaps, {}, &backup::gap::from).from,
               .to = std::ranges::max(gaps, {}, &backup::gap::to).to,
               .values = {{"detail", backup::restored_gap_notes(gaps).front()}}});
}

void backup_feature::add_routes(http::router& routes) {
  using http::method;
  api::add_route(routes, method::get, backup::own_route, &backup_feature::send_own, this);
  if (core_.store == nullptr) return;
  api::add_route(routes, method::get, "/-/backup", &backup_feature::send_survey, this);
  api::add_route(routes, method::post, "/-/backup/read", &backup_feature::relay, this);
}

env::awaitable<backup::node_report> backup_feature::own_report(bool wait) {
  backup::node_report report;
  if (core_.in != nullptr) {
    if (wait) report.queued_since = co_await wait_for_queue(core_.env, *core_.in);
    coverage gaps;
    add_gaps(*core_.in, core_.store, 0, ulid::ms_max, gaps);
    if (core_.in->log().refused())
      gaps.add_missing(gap_kind::node_failed, "the node cannot write incoming lines to its disk");
    report.ingester_gaps = gap_sentences(gaps.missing);
  }
  if (core_.store != nullptr) {
    coverage gaps;
    add_gaps(*core_.store, gaps);
    add_twin(core_.members, core_.env.clock.boot(), gaps);
    report.store_gaps = gap_sentences(gaps.missing);
  }
  report.id = core_.members.self().id;
  report.name = cluster::describe_member(core_.members.self());
  report.has_store = core_.store != nullptr;
  report.formats = core_.formats.in_force();
  report.documents = to_hex(core_.documents.written()->digest);
  const auto erasures = core_.erasures.written();
  for (const auto& [id, state] : erasures->index()) report.erasures[format(id)] = to_hex(state);
  co_return report;
}

env::awaitable<result<std::string>> backup_feature::own_file(std::string path) {
  const auto documents = core_.documents.written();
  const auto erasures = core_.erasures.written();
  const auto read = [&]() -> result<std::string> {
    if (path == documents_name) return documents->all.to_json();
    if (path == "keep.json" || path == "columns.json") {
      return env::read_file(core_.env.fs, core_.home + "/" + path, backup_report_bytes_max);
    }
    for (const auto& [id, e] : erasures->all()) {
      if (path == "erasures/" + format(id) + ".erasure") return encode_erasure(*e);
    }
    return fail(errc::not_found, "there is no such file");
  };
  co_return co_await env::offload(core_.env.loop, read);
}

env::awaitable<result<>> backup_feature::send_own(const http::request& r, http::responder& out) {
  out.set(api::node_header, format(core_.members.self().id));
  if (const auto path = r.param("file")) {
    CO_TRY_LET(const std::string bytes, co_await own_file(std::string(*path)));
    out.set("Content-Type", "application/octet-stream");
    co_return co_await out.send(200, bytes);
  }
  const backup::node_report report = co_await own_report(r.param("wait") == "1");
  co_return co_await out.send_json(200, backup::to_json(report), http::json_headers::plain);
}

env::awaitable<result<backup::node_report>> backup_feature::ask(cluster::member whom, bool wait) {
  if (whom.id == core_.members.self().id) co_return co_await own_report(wait);
  const std::string target = std::string(backup::own_route) + (wait ? "?wait=1" : "");
  auto request = api::get_request(http::url_of(format(whom.data.api()), target));
  CO_TRY_LET(const std::string text, co_await api::call_node(client_, std::move(request), whom.id,
                                                             backup_report_bytes_max));
  co_return backup::parse_node_report(text);
}

void backup_feature::add_bucket(backup::survey& found) const {
  const old_hours* const bucket = core_.queries.local.bucket();
  if (bucket == nullptr) return;
  accounting who = account_now(core_.common_time, core_.members, core_.store->roster().roster(), 0,
                               ulid::ms_max);
  for (const copy_digest& object : bucket->beyond({}, who)) {
    found.bucket.push_back({object.where.window, object.where.shard, object.records.count});
  }
  found.bucket_has_gaps = who.of_bucket.state == coverage_state::partial;
}

env::awaitable<result<>> backup_feature::send_survey(const http::request& r, http::responder& out) {
  if (const auto older = core_.formats.outdated(cluster::backup_format); !older.empty()) {
    co_return fail(
        errc::conflict,
        "node " + core_.formats.name_of(older.front()) +
            " runs an older version that does not support backups. Upgrade all nodes first");
  }
  backup::survey found;
  found.begun = core_.common_time.clock.now();
  const bool wait = r.param("wait") == "1";
  std::vector<cluster::member> members = core_.members.others(in_service);
  members.insert(members.begin(), core_.members.self());
  const member_question<backup::node_report> question = [this, wait](const cluster::member& m) {
    return ask(m, wait);
  };
  const duration limit = backup_peer_wait + (wait ? backup_queue_wait : duration::zero());
  auto answers = co_await ask_members(core_.env.loop, std::move(members), limit, question);

  response_tally tally;
  if (!core_.members.doubt().empty()) tally.doubt(gap_kind::unknown_nodes, core_.members.doubt());
  for (auto& one : answers) {
    tally_report(one, tally);
    if (one.answer) found.nodes.push_back(std::move(*one.answer));
  }
  const accounting who =
      account_now(core_.common_time, core_.members, core_.store->roster().roster(), 0,
                  static_cast<std::uint64_t>(unix_ms(found.begun)));
  found.cluster = cluster::identity_of(core_.members.self().data).cluster;
  coverage_gaps gaps = verdict(tally, who).missing;
  // A later run copies the lines of an unreachable ingester, like any other late lines.
  std::erase_if(gaps, [](const auto& gap) { return gap.kind == gap_kind::ingester_unreachable; });
  found.missing = gap_sentences(gaps);
  found.complete_to = last_complete_time(tally, who);
  for (const backup::node_report& report : found.nodes) {
    if (report.queued_since) found.complete_to = std::min(found.complete_to, *report.queued_since);
  }
  found.cutoffs = who.roster.floors().off_disk;
  found.cutoffs.raise(core_.store->log().removed().off_disk);  // The roster may not have this yet.
  found.lost_nodes = gaps_of_lost_nodes(who.roster);
  add_bucket(found);
  co_return co_await out.send_json(200, backup::to_json(found), http::json_headers::plain);
}

// The URL to relay is in the body, so that the audit log groups a backup's requests as one event.
env::awaitable<result<>> backup_feature::relay(const http::request& r, http::responder& out) {
  std::string_view rest = r.body;
  const auto id = parse_ulid(take_until(rest, ' '));
  const std::string target(take_until(rest, '\n'));
  const std::string_view route = std::string_view(target).substr(0, target.find('?'));
  const bool plain = std::ranges::all_of(target, [](char c) { return c > ' ' && c <= '~'; });
  if (!id || !plain || std::ranges::count(relayed_routes, route) == 0) {
    co_return fail(errc::invalid,
                   "the request body must name a node and one of the routes that backups use");
  }
  const cluster::member* const node = core_.members.find(*id);
  if (node == nullptr || !in_service(*node)) co_return fail(errc::unavailable, "the node is down");
  const std::string url = node->id == core_.members.self().id
                              ? core_.own_url() + target
                              : http::url_of(format(node->data.api()), target);
  auto request = route == relayed_journal_route ? api::question(url, std::string(rest))
                                                : api::get_request(url);
  const api::call_terms terms{.rules = relayed_refusals, .unknown_route = errc::unavailable};
  CO_TRY_LET(auto response, co_await api::open_call(client_, std::move(request), terms));
  out.set("Content-Type", "application/octet-stream");
  CO_TRY(co_await out.begin(200));
  while (true) {
    CO_TRY_LET(const auto piece, co_await response.next());
    if (!piece) co_return co_await out.end();
    CO_TRY(co_await out.write(*piece));
  }
}

}  // namespace oklog::node
