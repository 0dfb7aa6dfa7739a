#include "features/cases/node/cases_feature.h"

#include <algorithm>

#include "features/cases/node/case_reader.h"
#include "features/cases/node/case_search.h"
#include "node/erasures/erasure_keeper.h"
#include "node/lists/list_shelf.h"
#include "oklog/base/size_text.h"
#include "oklog/base/utf8.h"

namespace oklog::node {
namespace {

constexpr const char* cases_folder = "cases";
constexpr duration case_addition_time_max = std::chrono::minutes(30);
constexpr std::size_t case_searches_opening_max = 4;  // Each search loads a whole file.
constexpr std::size_t case_missing_kept = 10;
constexpr std::size_t case_missing_bytes_max = 300;

error no_such_case(const std::string& name, const std::vector<std::string>& unheard) {
  std::string why = "there is no open case named " + name;
  if (!unheard.empty()) why += " on the stores that responded (" + unheard.front() + ")";
  return fail(errc::not_found, std::move(why));
}

void describe_coverage(const coverage& covered, api::case_addition& to) {
  // Lines that reach the stores later are not added to the case.
  to.coverage = name(covered.may_lack_lines() ? coverage_state::partial : covered.state);
  to.since = covered.since;
  coverage_gaps all = covered.missing;
  all.insert(all.end(), covered.given_up.begin(), covered.given_up.end());
  for (const std::string& why : all) {
    if (to.missing.size() == case_missing_kept) {
      to.missing.push_back(std::to_string(all.size() - case_missing_kept) + " more");
      break;
    }
    to.missing.push_back(with_replacements(why.substr(0, case_missing_bytes_max)));
  }
}

error nothing_for_case(const coverage& covered) {
  std::string why = "no lines match in that time range, so nothing was added";
  if (!covered.may_lack_lines()) return fail(errc::not_found, std::move(why));
  why += ". However, the search result was partial";
  if (!covered.missing.empty()) why += ": " + covered.missing.front().text;
  return fail(errc::unavailable, std::move(why));
}

// Marks the result as partial if every replica of an addition may be on an unreachable store (K19).
coverage coverage_without(const std::vector<std::string>& unheard, unsigned copies) {
  coverage covered;
  covered.missing = gaps_of_kind(gap_kind::node_failed, unheard);
  if (!unheard.empty()) covered.state = coverage_state::degraded;
  if (unheard.size() >= copies)
    covered.add_missing(gap_kind::node_failed,
                        "the case may contain more lines that only the unavailable stores have");
  return covered;
}

// Blocking.
result<std::size_t> count_listed_in_case(const std::vector<segment_ptr>& segments,
                                         const erased_records& list) {
  std::set<record_key> held;
  for (const segment_ptr& segment : segments) {
    for (const block_ref& ref : segment->blocks(ulid_min, ulid_max)) {
      if (!list.meets(ref.min, ref.max, ref.topic)) continue;
      TRY_LET(const batch block, load_block(ref));
      block.for_each([&](const record_view& r) {
        if (list.has(r)) held.insert(key_of(r));
      });
    }
  }
  return held.size();
}

std::string case_touched(const open_case& c, std::size_t held, bool all_read) {
  const std::string& opener = c.additions.front().by;
  std::string text = "the case " + c.name;
  if (held == 0) {
    text += " may hold some of these lines (not all of its files could be read)";
  } else {
    text += std::string(all_read ? " holds " : " holds at least ") + with_commas(held) +
            " of these lines";
  }
  return text + ", and erasures do not apply to cases. Ask " + opener +
         ", who opened the case on " + format_rfc3339(c.additions.front().at).substr(0, 10) +
         ", whether to keep it or close it (`oklog case close " + c.name + "`)";
}

}  // namespace

cases_feature::cases_feature(const node_core& core)
    : env_(core.common_time),
      core_(core),
      files_(env_, core_.members, file_options()),
      book_(env_, core_.members, core_.store->roster(), core_.documents),
      copies_(env_, {core_.members, *core_.store, core_.documents, book_, files_}),
      fresh_for_erasures_(env_.loop, env_.clock, case_peer_wait, [this] { return catch_up(); }) {}

env::awaitable<void> cases_feature::catch_up() {
  (void)co_await book_.catch_up();
}

hashed_files::options cases_feature::file_options() {
  // Allow twice the size limit, because both sides of a network split may have reached the limit.
  const std::uint64_t limit = core_.store->options().cases_bytes_max;
  return {cases_folder, case_file_suffix, case_file_bytes_max, std::max(limit, 2 * limit),
          [this] { return before_write(); }};
}

env::awaitable<result<>> cases_feature::before_write() {
  if (core_.disk.store_full()) co_return fail(errc::no_space, "the store's disk is nearly full");
  co_return co_await core_.formats.follow(cluster::cases_format);
}

std::string cases_feature::work_dir() const {
  return core_.store->options().log.path + "/" + cases_folder + "/work";
}

env::awaitable<result<>> cases_feature::open() {
  const std::string dir = work_dir() + "/";
  const auto clear = [&]() -> result<> {
    TRY_LET(const auto left_over, env_.fs.list(work_dir()));
    for (const env::dir_entry& e : left_over) {
      TRY(env_.fs.remove(dir + e.name));
    }
    return {};
  };
  const auto cleared = co_await env::offload(env_.loop, clear);
  if (!cleared && cleared.error().code != errc::not_found) {
    env_.log.warn("cannot delete the files of an interrupted addition to a case",
                  {{"path", dir}, {"err", cleared.error().what}});
  }
  co_return co_await files_.open(core_.store->options().log.path);
}

void cases_feature::add_routes(http::router& routes) {
  api::add_case_routes(routes, *this, {env_.clock, core_.lists, core_.queries.local.formats()});
  files_.add_routes(routes);
}

std::string cases_feature::name_of(const http::request& by) const {
  return by.who->name.empty() ? core_.auth.ip_of(by) : by.who->name;
}

void cases_feature::audit(const http::request& by, const std::string& name,
                          const std::string& what) {
  core_.auth.audit().note_each({"case",
                                "case " + name + ": " + what,
                                by.who->name,
                                std::string(access::name(by.who->by)),
                                core_.auth.ip_of(by),
                                {}});
}

env::awaitable<api::case_list> cases_feature::list() {
  co_await catch_up();  // The survey reports any unreachable stores.
  const case_inventory found = co_await copies_.survey();
  const auto ledger = book_.ledger();
  api::case_list all;
  all.cases.reserve(ledger->open.size());
  for (const auto& each : ledger->open) {
    all.cases.push_back(copies_.view_of(each.second, found));
    all.cases.back().unheard.clear();
  }
  all.bytes = ledger->bytes;
  all.bytes_max = core_.store->options().cases_bytes_max;
  all.unheard = found.unheard;
  co_return all;
}

env::awaitable<result<api::case_view>> cases_feature::show(std::string name) {
  const std::vector<std::string> unheard = co_await book_.catch_up();
  const auto ledger = book_.ledger();
  const open_case* const c = ledger->find(name);
  if (c == nullptr) co_return no_such_case(name, unheard);
  const case_inventory found = co_await copies_.survey();
  co_return copies_.view_of(*c, found);
}

env::awaitable<case_collector::order> cases_feature::order_for(std::string name) {
  co_await catch_up();  // If an addition is missed, its lines are stored twice but shown once.
  const auto ledger = book_.ledger();
  const auto ms = static_cast<std::uint64_t>(unix_ms(env_.clock.now()));
  case_collector::order order;
  order.id = {ulid::lowest(ms).hi | (env_.random.next() & 0xffff), env_.random.next()};
  order.work_dir = work_dir();
  order.bytes_used = ledger->bytes;
  order.bytes_max = core_.store->options().cases_bytes_max;
  order.files_used = ledger->needed.size();
  if (const open_case* const c = ledger->find(name)) order.known = c->files;
  pinned_data had = co_await open_case_files(env_, files_, order.known);
  order.opened = std::move(had.stored.segments);
  co_return order;
}

env::awaitable<result<api::case_added>> cases_feature::add(const http::request& by,
                                                           api::case_request what,
                                                           http::responder& out) {
  if (adding_ > 0) {
    co_return fail(errc::busy,
                   "this node is already adding lines to a case. Try again when it has finished");
  }
  const scoped_count counted(adding_);
  CO_TRY(co_await core_.formats.require(cluster::cases_format));
  const auto pass = co_await core_.queries.slots.admit_query(out);
  if (!pass) co_return fail(errc::busy, std::string(too_many_queries));
  case_collector::order order = co_await order_for(what.name);
  const ulid id = order.id;
  case_collector collector(env_, files_, core_.erasures, std::move(order));
  auto adding = add_with(collector, id, by, what, pass->bytes());
  auto added = co_await env::with_timeout(env_.loop, case_addition_time_max, "the addition",
                                          std::move(adding));
  if (added) co_return added;
  audit(by, what.name, "an addition failed (" + std::string(name(added.error().code)) + ")");
  copies_.abandon(collector.written());
  co_await copies_.sweep();
  co_return added;
}

// Replicates the files to enough stores before writing any document that refers to them.
env::awaitable<result<api::case_added>> cases_feature::add_with(case_collector& collector, ulid id,
                                                                const http::request& by,
                                                                const api::case_request& what,
                                                                std::size_t memory) {
  CO_TRY(co_await collector.collect(core_.queries.matches, what.q, memory));
  if (collector.found() == 0) co_return nothing_for_case(collector.covered());
  api::case_added outcome;
  api::case_addition& a = outcome.addition;
  a.id = id;
  a.by = name_of(by);
  a.at = from_unix_ms(static_cast<std::int64_t>(id.ms()));
  a.note = what.note;
  a.question = what.question;
  a.found = collector.found();
  a.added = collector.added();
  describe_coverage(collector.covered(), a);
  co_await copies_.spread(what.name, collector.files(), outcome);
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return fail(errc::cancelled, "adding lines to the case was cancelled");
  for (const auto& each : collector.files()) {
    if (collector.written().contains(each.first) || book_.ledger()->needed.contains(each.first)) {
      continue;
    }
    co_return fail(errc::conflict,
                   "nothing was added, because the case was closed in the meantime");
  }
  auto documents = addition_documents(what.name, a, collector.files());
  CO_TRY_LET(std::string warning, co_await book_.write(by, std::move(documents)));
  if (!warning.empty()) outcome.warnings.push_back(std::move(warning));
  const auto ledger = book_.ledger();
  if (const open_case* const c = ledger->find(what.name)) outcome.lines = c->lines();
  audit(by, what.name,
        "addition " + format(id) + " found " + std::to_string(a.found) + " lines and added " +
            std::to_string(a.added) + ", coverage " + a.coverage);
  co_return outcome;
}

env::awaitable<result<api::case_view>> cases_feature::close(const http::request& by,
                                                            std::string name,
                                                            std::uint64_t additions) {
  CO_TRY_LET(api::case_view was, co_await show(name));
  const auto ledger = book_.ledger();
  const open_case* const c = ledger->find(name);
  if (c == nullptr || c->additions.size() != additions) {
    co_return fail(
        errc::conflict,
        "the case was not closed, because it changed in the meantime. Review it and try again");
  }
  const result<> closed = co_await book_.close(by, c->documents);
  audit(
      by, name,
      (closed ? "closed with " : "closed in part; it had ") + std::to_string(was.lines) + " lines");
  if (!closed) co_return closed.error();
  co_await copies_.sweep();
  co_return was;
}

env::awaitable<result<>> cases_feature::search(const http::request& r, std::string name,
                                               std::string route, http::responder& out) {
  const std::vector<std::string> unheard = co_await book_.catch_up();
  const auto ledger = book_.ledger();
  const open_case* const c = ledger->find(name);
  if (c == nullptr) co_return no_such_case(name, unheard);
  if (opening_ >= case_searches_opening_max) {
    co_return fail(errc::busy, std::string(too_many_queries));
  }
  // With an access file, the request has already been recorded in the audit topic.
  if (!core_.auth.guards()) audit(r, name, "searched");
  pinned_data data;
  {
    const scoped_count counted(opening_);
    data = co_await open_case_files(env_, files_, c->files);
  }
  for (const std::string& gap : c->gaps) data.covered.add_missing(gap_kind::unreadable, gap);
  data.covered.add(coverage_without(unheard, copies_.wanted()));
  const ulid first = ulid::lowest(c->first().ms());
  co_return co_await search_case_data(env_, core_.queries, core_.lists, std::move(data), first,
                                      std::move(route), r, out);
}

result<api::export_noted> cases_feature::note_export(const http::request& by,
                                                     const std::string& name,
                                                     const api::export_note& what) {
  std::string text = "exported, manifest sha256 " + what.manifest;
  if (!what.signer.empty()) text += ", public key sha256 " + what.signer;
  if (!what.timestamp.empty()) text += ", timestamp " + what.timestamp;
  audit(by, name, text);
  return api::export_noted{name_of(by), core_.settings.ingest};
}

env::awaitable<std::vector<std::string>> cases_feature::touched_by(erased_ptr list) {
  co_await fresh_for_erasures_.refresh();
  const auto ledger = book_.ledger();
  std::vector<std::string> sentences;
  for (const auto& each : ledger->open) {
    const open_case& c = each.second;
    case_file_map near = c.files;
    std::erase_if(near,
                  [&list](const auto& f) { return !list->meets(f.second.first, f.second.last); });
    if (near.empty() && c.gaps.empty()) continue;
    const pinned_data data = co_await open_case_files(env_, files_, near);
    const auto count = [&] { return count_listed_in_case(data.stored.segments, *list); };
    const result<std::size_t> held = co_await env::offload(env_.loop, count, env::lane::search);
    const bool all_read = held && c.gaps.empty() && data.covered.state == coverage_state::full;
    if (all_read && *held == 0) continue;
    sentences.push_back(case_touched(c, held ? *held : 0, all_read));
  }
  co_return sentences;
}

}  // namespace oklog::node
