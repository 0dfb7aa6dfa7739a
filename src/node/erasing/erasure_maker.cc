#include "node/erasing/erasure_maker.h"

#include "node/access/authorizer.h"
#include "node/cluster/new_formats.h"
#include "node/documents/document_keeper.h"
#include "node/erasing/erasure_tally.h"
#include "node/query/query_services.h"
#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

constexpr duration erase_progress_every = std::chrono::milliseconds(500);
constexpr std::size_t erase_missing_max = 20;  // sentences
// Lines may be dated a little before they arrive.
constexpr std::uint64_t since_preview_margin_ms = 60'000;
constexpr duration since_preview_patience = std::chrono::seconds(3);
// Long enough for gossip to notice a node that has just died; a long list gets more time.
constexpr duration erase_spread_patience = std::chrono::seconds(8);
constexpr duration erase_spread_per_record = std::chrono::microseconds(50);

}  // namespace

// Rule E14. An older node may also have joined after the format was enabled.
result<> erasure_maker::check_members() const {
  const std::vector<ulid> older = of_.formats.outdated(cluster::erasure_format);
  if (older.empty()) return {};
  return fail(errc::conflict, "nothing can be erased while " + of_.receipts.name_of(older.front()) +
                                  " has an older version: upgrade it, or, if it is gone for good, "
                                  "run `oklog forget -accept-loss " +
                                  format(older.front()) + "`");
}

ulid erasure_maker::last_id_now() const {
  return ulid::highest(static_cast<std::uint64_t>(unix_ms(env_.clock.now())));
}

env::awaitable<result<>> erasure_maker::find(erasure_request what, bool dry_run,
                                             http::responder& out) {
  CO_TRY(check_members());
  const auto pass = co_await of_.queries.slots.admit_query(out);
  if (!pass) co_return result<>{};
  CO_TRY(co_await api::begin_erase_search(out));
  auto preview = co_await make_preview(std::move(what), dry_run, pass->bytes(), out);
  co_return co_await api::end_erase_search(out, std::move(preview));
}

env::awaitable<result<coverage>> erasure_maker::search(const query& q, std::size_t memory,
                                                       erasure_tally& tally, http::responder* out) {
  const auto matches = of_.queries.matches.read(q, match_form(), memory);
  const match_source::taker take = [&] {
    matches->take_records([&tally](const record_view& r) { return tally.add(r); });
    return std::string();
  };
  co_await matches->open();
  boot_time next_progress = env_.clock.boot() + erase_progress_every;
  bool stopped = co_await env::is_cancelled();
  while (!stopped && !matches->done() && !tally.overflows()) {
    const auto stepped = co_await matches->step(take, env::lane::search);
    result<> told;
    if (stepped && out != nullptr && env_.clock.boot() >= next_progress) {
      const api::erase_progress now{tally.keys().size(), matches->stats().text_bytes};
      told = co_await api::send_erase_progress(*out, now);
      next_progress = env_.clock.boot() + erase_progress_every;
    }
    stopped = co_await env::is_cancelled();
    stopped = stopped || !stepped || !told;
  }
  co_await matches->finish();
  if (stopped) co_return fail(errc::cancelled, "the search was stopped");
  co_return matches->covered();
}

env::awaitable<result<api::erase_preview>> erasure_maker::make_preview(erasure_request what,
                                                                       bool dry_run,
                                                                       std::size_t memory,
                                                                       http::responder& out) {
  waiting_erasure shown;
  erasure& e = shown.found;
  const ulid now = last_id_now();
  e.facts.id = {ulid::lowest(now.ms()).hi | (env_.random.next() & 0xffff), env_.random.next()};
  e.facts.from = what.asked.from;
  e.facts.to = std::max(e.facts.from, std::min(what.asked.to, now));
  e.question = std::move(what.question);
  shown.asked_to = what.asked.to;

  what.asked.labels = true;  // for the hosts
  erasure_tally tally(of_.documents.shelf());
  CO_TRY_LET(coverage covered, co_await search(what.asked, memory, tally, &out));
  CO_TRY(of_.keeper.written()->has_room_for(tally.keys().size()));
  erasure_findings& found = e.facts.found;
  const auto sum_up = [&] {
    found = tally.findings();
    e.list = std::make_shared<erased_records>(tally.take_keys());
  };
  co_await env::offload(env_.loop, sum_up);
  found.takes_late_lines = !excludes(what.asked);
  found.searched_everything = covered.state != coverage_state::partial;
  if (covered.missing.size() > erase_missing_max) covered.missing.resize(erase_missing_max);
  if (!found.searched_everything) found.missing = std::move(covered.missing);
  found.cases = co_await of_.receipts.cases_with(e.list);

  api::erase_preview preview{e.facts.id, found, of_.receipts.beyond_reach(found)};
  shown.since = env_.clock.boot();
  if (!dry_run) previews_.add(std::move(shown));
  co_return preview;
}

// The stores would find them as late lines, but until then they would be in answers. For the same
// reason a failure does no harm.
env::awaitable<void> erasure_maker::add_lines_since_preview(erasure& e, ulid searched_to) {
  const std::uint64_t ms = searched_to.ms() - std::min(searched_to.ms(), since_preview_margin_ms);
  const auto q = erasure_query(e.question, std::max(e.facts.from, ulid::lowest(ms)), e.facts.to);
  if (!q) co_return;
  const document::shelf none;
  erasure_tally tally(none);
  auto searching = search(*q, query_memory_least, tally, nullptr);
  (void)co_await env::with_timeout(env_.loop, since_preview_patience, "the search",
                                   std::move(searching));
  if (tally.keys().empty()) co_return;
  const auto unite = [&] {
    const erased_records late(tally.take_keys());
    e.list = std::make_shared<erased_records>(united(e.list->keys(), late.keys()));
  };
  co_await env::offload(env_.loop, unite);
}

env::awaitable<result<>> erasure_maker::write(const http::request& by, waiting_erasure shown) {
  erasure& e = shown.found;
  CO_TRY(check_members());
  CO_TRY(of_.keeper.written()->has_room_for(e.list->size()));
  CO_TRY(co_await of_.formats.require(cluster::erasure_format));
  const std::string ip = of_.access.ip_of(by);
  e.facts.who = by.who->name.empty() ? ip : by.who->name;
  e.facts.confirmed = from_unix_ms(unix_ms(env_.clock.now()));
  const ulid searched_to = e.facts.to;
  const ulid until = std::min(shown.asked_to, last_id_now());
  if (e.facts.found.takes_late_lines && until > searched_to) {
    e.facts.to = until;
    co_await add_lines_since_preview(e, searched_to);
  }
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return fail(errc::cancelled, "the request was stopped, and nothing was erased");
  std::vector<erasure> one(1, e);
  CO_TRY(co_await of_.keeper.merge(std::move(one)));

  const std::string id = format(e.facts.id);
  const std::uint64_t lines = e.list->size();
  env_.log.info("lines are erased", {{"erasure", id}, {"lines", lines}, {"by", e.facts.who}});
  if (of_.access.guards()) {
    const std::string what = "erasure " + id + ": " + std::to_string(lines) + " lines";
    const std::string proof(access::name(by.who->by));
    of_.access.audit().note_each({"erase", what, by.who->name, proof, ip, {}});
  }
  co_return result<>{};
}

env::awaitable<result<api::erase_confirmation>> erasure_maker::confirm(const http::request& by,
                                                                       ulid id,
                                                                       bool allow_partial) {
  if (!of_.keeper.written()->find(id)) {
    expire_previews();
    std::optional<waiting_erasure> shown = previews_.find(id);
    if (!shown) {
      co_return fail(errc::not_found,
                     "this node has no such preview: it has expired, or the node was restarted; "
                     "nothing was erased, so search again");
    }
    if (!shown->found.facts.found.searched_everything && !allow_partial) {
      co_return fail(errc::conflict,
                     "the search was partial, so nothing was erased: try again when all nodes are "
                     "back, or go ahead with -allow-partial");
    }
    if (!confirming_.insert(id).second) co_return fail(errc::busy, "it is being confirmed");
    const auto written = co_await write(by, std::move(*shown));
    confirming_.erase(id);
    if (!written) co_return written.error();
    previews_.remove(id);
  }
  api::erase_confirmation done;
  done.id = id;
  done.lines = of_.keeper.written()->find(id)->list->size();
  const duration patience =
      erase_spread_patience + erase_spread_per_record * static_cast<std::int64_t>(done.lines);
  const auto untold = co_await of_.keeper.spread(patience);
  if (!untold) co_return with_context("erasure " + format(id), untold.error());
  done.untold.reserve(untold->size());
  for (const ulid& node : *untold) done.untold.push_back(of_.receipts.name_of(node));
  co_return done;
}

}  // namespace oklog::node
