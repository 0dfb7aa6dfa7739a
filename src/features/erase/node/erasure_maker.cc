#include "features/erase/node/erasure_maker.h"

#include "features/erase/node/erasure_search.h"
#include "features/erase/node/erasure_watch.h"
#include "node/access/authorizer.h"
#include "node/cluster/ask_members.h"
#include "node/cluster/new_formats.h"
#include "node/disk/disk_watch.h"
#include "node/documents/document_keeper.h"
#include "node/query/query_services.h"
#include "node/query/saved_formats.h"
#include "node/store/storer.h"
#include "oklog/api/status_api.h"
#include "oklog/base/error_cause.h"
#include "oklog/env/task_group.h"
#include "oklog/erasure/erasure_reading.h"
#include "oklog/query/formats/definitions.h"
#include "oklog/query/lists/inline_list.h"
#include "oklog/query/record_writer.h"

namespace oklog::node {
namespace {

// A line's timestamp may be slightly earlier than its arrival.
constexpr std::uint64_t since_preview_margin_ms = 60'000;
constexpr duration since_preview_patience = std::chrono::seconds(3);
// This is long enough for gossip to detect a node that has just failed. Long lists get more time.
constexpr duration erase_spread_patience = std::chrono::seconds(8);
constexpr duration erase_spread_per_record = std::chrono::microseconds(50);
// Limits the wait for other nodes to save the time of a confirmation, which they also fetch later.
constexpr duration confirmation_spread_patience = std::chrono::seconds(2);
// Limits the total size of the queries' -list files, because every node keeps them in memory.
constexpr std::size_t question_lists_bytes_max = 32 * inline_list_bytes_max;
// A listed line uses 32 bytes on every node, and twice that while the list is being replaced. As
// much again must remain for rewriting the segments.
constexpr std::uint64_t disk_bytes_per_listed_line = 4 * 32;
// A list of this length needs about as much disk space as a closed range does.
constexpr std::uint64_t negligible_list_lines = 100;
constexpr duration free_space_patience = std::chrono::seconds(3);

// Parses a variation of the request, with the same log formats.
result<erasure_request> parse_variation(const erasure_request& what, const parameters& question,
                                        wall_time now) {
  TRY_LET(erasure_request variation, parse_erasure_request(question, now));
  TRY(bind_definitions(variation.asked, what.definitions));
  return variation;
}

// Counts the lines that a variation of the query matches, but that the erasure would keep.
env::awaitable<result<std::optional<api::other_lines>>> count_other_lines(
    erasure_search& search, const erasure_request& what, parameters variation, erased_ptr list,
    wall_time now) {
  std::optional<api::other_lines> others;
  if (variation.empty()) co_return others;
  const auto wider = parse_variation(what, variation, now);
  if (!wider) co_return others;  // The wider query has too many search terms.
  CO_TRY_LET(const std::uint64_t lines, co_await search.count_unlisted(wider->asked, list));
  if (lines > 0) others = api::other_lines{lines, question_flags(variation)};
  co_return others;
}

// Counts escaped or encoded occurrences, excluding the lines that count_other_lines() finds.
env::awaitable<result<>> count_other_spellings(erasure_search& search, const erasure_request& what,
                                               erased_ptr list, wall_time now,
                                               api::erase_preview& preview) {
  const auto as_text = parse_variation(what, question_as_text(what), now);
  const erasure_request* const plain = as_text ? &*as_text : &what;
  const parameters spelled = question_in_any_spelling(*plain);
  if (spelled.empty()) co_return result<>{};
  const auto wider = parse_variation(what, spelled, now);
  if (!wider) {
    preview.beyond_reach.emplace_back(
        "lines that contain the text in another spelling (these were not counted, because the text "
        "is too long or is not UTF-8)");
    co_return result<>{};
  }
  const std::span<const query> counted(&plain->asked, 1);
  CO_TRY_LET(const std::uint64_t lines,
             co_await search.count_unlisted(wider->asked, list, counted));
  if (lines > 0) preview.spelled = api::other_lines{lines, question_flags(spelled)};
  co_return result<>{};
}

// Counts the lines that contain the conditions' values in any other form, such as another field or
// a sentence. Lines that the preview has already counted are left out.
env::awaitable<result<>> count_lines_with_values(erasure_search& search,
                                                 const erasure_request& what, erased_ptr list,
                                                 wall_time now, api::erase_preview& preview) {
  parameters values = question_as_values(what);
  auto wider = parse_variation(what, values, now);
  if (values.empty() || !wider) co_return result<>{};
  const parameters spelled = question_in_any_spelling(*wider);
  if (auto widest = parse_variation(what, spelled, now); !spelled.empty() && widest) {
    wider = std::move(widest);
    values = spelled;
  }
  std::vector<query> counted;
  const auto exclude = [&](const parameters& question) {
    const auto variation = parse_variation(what, question, now);
    if (variation) counted.push_back(variation->asked);
  };
  if (preview.others) exclude(question_as_text(what));
  if (preview.hidden) exclude(question_without_formats(what));
  if (preview.spelled) {
    const auto as_text = parse_variation(what, question_as_text(what), now);
    exclude(question_in_any_spelling(as_text ? *as_text : what));
  }
  CO_TRY_LET(const std::uint64_t lines,
             co_await search.count_unlisted(wider->asked, list, counted));
  if (lines > 0) preview.with_value = api::other_lines{lines, question_flags(values)};
  co_return result<>{};
}

bool takes_late_lines(const erasure_request& what) {
  return !excludes(what.asked) && !what.once;
}

env::awaitable<api::erase_receipt> receipt_now(ulid id, const erasure_receipts& receipts) {
  std::vector<ulid> ids(1, id);
  std::vector<api::erase_receipt> found = co_await receipts.gather(std::move(ids));
  co_return std::move(found.front());
}

cluster::formats format_needed_by(const erasure& e) {
  return e.closes_topics() ? cluster::closed_ranges_format : cluster::erasure_format;
}

cluster::formats reading_needed_by(const parameters& question) {
  if (!definitions_in(question).empty()) {
    return cluster::log_formats_format | cluster::reading_format;
  }
  if (inline_list_bytes(question) > 0) return cluster::more_lists_format;
  return has_reading_mark(question) ? cluster::reading_format : 0;
}

result<> check_room_for_entries(const parameters& question, const erasure_keeper& keeper) {
  std::size_t bytes = inline_list_bytes(question);
  if (bytes == 0) return {};
  for (const auto& [id, e] : keeper.all()) bytes += inline_list_bytes(e->question);
  if (bytes <= question_lists_bytes_max) return {};
  return fail(errc::invalid,
              "the -list files of all erasures must not exceed 32 MiB in total. Run `oklog erase "
              "end ID` to delete the query and lists of a finished erasure");
}

std::string erasing_refused_for(cluster::formats lacking) {
  if (cluster::keeps_up(lacking, cluster::erasure_format)) return "nothing can be erased while ";
  if (cluster::keeps_up(lacking, cluster::more_lists_format)) return "-list cannot be used while ";
  if ((lacking & (cluster::reading_format | cluster::log_formats_format)) != 0) {
    return "different versions of oklog interpret this query differently, so it cannot be used "
           "(unlike a query with only -q and -topic) while ";
  }
  return "there are too many lines to erase individually, and a whole topic cannot be erased "
         "while ";
}

}  // namespace

// Checks every node, because an older node may have joined after the format was enabled (rule E14).
result<> erasure_maker::check_members(cluster::formats what) const {
  what |= of_.formats.in_force() & cluster::closed_ranges_format;
  const std::vector<ulid> older = of_.formats.outdated(what);
  if (older.empty()) return {};
  const std::string refused = erasing_refused_for(what);
  return fail(errc::conflict, refused + of_.receipts.name_of(older.front()) +
                                  " runs an older version. Upgrade that node or, if it is "
                                  "permanently lost, run `oklog forget -accept-loss " +
                                  format(older.front()) + "`");
}

ulid erasure_maker::last_id_now() const {
  return ulid::highest(static_cast<std::uint64_t>(unix_ms(env_.clock.now())));
}

// Without a majority to correct it, this node's clock may be wrong. An erasure whose range ends in
// the future would then keep erasing new lines until that time.
result<> erasure_maker::check_clock(const ulid& until) const {
  peer_clocks& clocks = of_.store.roster().clocks();
  clocks.look(of_.own_clock.now(), of_.own_clock.boot());
  const wall_time theirs = of_.own_clock.now() + clocks.earlier();
  if (static_cast<std::int64_t>(until.ms()) <= unix_ms(theirs + erase_ahead_max)) return {};
  const std::string time = format_whole_seconds(theirs);
  return fail(errc::conflict,
              "this node's clock is ahead of another store's clock, so the erasure could erase "
              "lines that have not been written yet. Correct the clocks, or add -to " +
                  time);
}

env::awaitable<result<>> erasure_maker::find(erasure_request what, bool dry_run,
                                             http::responder& out) {
  CO_TRY(check_members(cluster::erasure_format));
  CO_TRY_LET(what.definitions,
             co_await definitions_to_save(of_.queries, of_.formats, what.asked, std::string()));
  CO_TRY(bind_definitions(what.asked, what.definitions));
  what.may_have_origins = of_.formats.nobody_lacks(cluster::label_rules_format);
  CO_TRY(check_members(reading_needed_by(question_to_save(what))));
  CO_TRY(check_room_for_entries(what.question, of_.keeper));
  if (takes_late_lines(what)) {
    CO_TRY(check_clock(std::min(what.asked.to, last_id_now())));
  }
  const auto pass = co_await of_.queries.slots.admit_query(out);
  if (!pass) co_return result<>{};
  CO_TRY(co_await api::begin_erase_search(out));
  auto preview = co_await make_preview(std::move(what), dry_run, pass->bytes(), out);
  co_return co_await api::end_erase_search(out, std::move(preview));
}

result<> erasure_maker::check_room(std::size_t records) const {
  return of_.keeper.written()->has_room_for(records, oldest_id_taken(of_.store));
}

// Returns false if a node is known to lack the disk space for a list of this many lines.
env::awaitable<bool> erasure_maker::fits_on_disks(std::uint64_t lines) const {
  if (lines <= negligible_list_lines) co_return true;
  const std::uint64_t needed = lines * disk_bytes_per_listed_line;
  const env::disk_space own = of_.disk.space();
  if (own.total_bytes > 0 && own.free_bytes < needed) co_return false;
  member_question<std::string> request = [this](const cluster::member& m) {
    return api::ask_status(env_, format(m.data.api()));
  };
  auto asking = ask_members(env_.loop, of_.members.others(in_service), free_space_patience,
                            std::move(request));
  const auto responses = co_await std::move(asking);
  co_return std::ranges::none_of(responses, [needed](const auto& response) {
    if (!response.answer) return false;
    const auto disks = api::read_status(parse_json(*response.answer)).disks;
    return !disks.empty() && disks.back().total > 0 && disks.back().free < needed;
  });
}

env::awaitable<result<erased_ptr>> erasure_maker::list_lines(erasure_search& search,
                                                             const erasure_tally& tally,
                                                             query q) const {
  CO_TRY(co_await search.find(std::move(q)));
  CO_TRY(check_room(tally.keys().size()));
  const auto sort = [&tally] { return erased_ptr(std::make_shared<erased_records>(tally.keys())); };
  co_return co_await env::offload(env_.loop, sort);
}

// Lists the stored lines that have future timestamps. A closed range (rule E18) cannot cover them,
// because it must end at the confirmation so that it does not discard new lines.
env::awaitable<result<erased_ptr>> erasure_maker::list_future_lines(erasure_search& search,
                                                                    const erasure_tally& tally,
                                                                    query q) const {
  const ulid now = last_id_now();
  if (q.to <= now) co_return erased_ptr(std::make_shared<erased_records>());
  q.from = std::max(q.from, ulid::lowest(now.ms() + 1));
  result<erased_ptr> list = co_await list_lines(search, tally, std::move(q));
  if (list || list.error().code != errc::invalid) co_return list;
  co_return fail(errc::invalid,
                 "nothing was erased, because too many lines have future timestamps, and those "
                 "must be listed one by one. Add -to " +
                     format_ulid_time(now) +
                     " to erase the earlier lines, then repeat the command with later times to "
                     "erase the rest in batches");
}

// Erases lines individually if possible, because closing a time range is permanent (rule E18).
env::awaitable<result<erased_ptr>> erasure_maker::choose_lines(erasure_search& search,
                                                               erasure_tally& tally,
                                                               const erasure_request& what,
                                                               const erasure_facts& facts) const {
  const std::vector<std::string> topics = whole_topics_of(what.asked);
  if (topics.empty()) co_return co_await list_lines(search, tally, what.asked);
  query in_range = what.asked;
  in_range.to = facts.to;
  in_range.ahead_ms = 0;
  CO_TRY_LET(const time_histogram counts, co_await search.count(in_range));
  bool can_list =
      counts.total() < of_.store.options().close_topics_from && check_room(counts.total());
  // The status recommends erasing a topic to free up a full disk, where a long list would not fit.
  if (can_list && !what.once && check_members(cluster::closed_ranges_format)) {
    can_list = co_await fits_on_disks(counts.total());
  }
  if (can_list) {
    result<erased_ptr> list = co_await list_lines(search, tally, what.asked);
    if (list || list.error().code != errc::invalid) co_return list;
  }
  if (what.once) {
    co_return fail(errc::invalid,
                   "there are too many lines to erase individually, so their topic would have to "
                   "be closed permanently for this time range, which -once does not allow. Run the "
                   "command without -once");
  }
  CO_TRY(check_members(cluster::closed_ranges_format));
  CO_TRY(check_room(0));
  CO_TRY(co_await search.find_samples(in_range));
  tally.use_counts(counts);
  CO_TRY_LET(const erased_ptr future, co_await list_future_lines(search, tally, what.asked));
  co_return with_closed_ranges(*future, topics, facts);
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
  e.question = question_to_save(what);
  shown.asked_to = what.asked.to;
  shown.once = what.once;
  // With -once, delete a query with a negation now, because it never runs again, even on the trash.
  e.question_deleted = what.once && excludes(what.asked);
  if (e.question_deleted) e.question.clear();

  erasure_tally tally(of_.documents.document_set(), of_.queries.local.formats());
  erasure_search search(env_, of_.queries.matches, memory, tally, &out);
  if (takes_late_lines(what)) search.cover_late_lines();
  CO_TRY_LET(e.list, co_await choose_lines(search, tally, what, e.facts));
  if (e.closes_topics()) e.question.clear();
  erasure_findings& found = e.facts.found;
  found = tally.findings();
  // Hosts are known only for individually listed lines.
  if (e.closes_topics()) forget_hosts(found);
  found.takes_late_lines = takes_late_lines(what);
  found.searched_everything = search.reached_all();
  found.missing = search.missing();
  found.cases = co_await of_.receipts.cases_with(e.list);

  api::erase_preview preview;
  preview.id = e.facts.id;
  preview.found = found;
  preview.beyond_reach = of_.receipts.beyond_reach(found);
  preview.samples = tally.samples();
  preview.parts = tally.parts();
  preview.once = what.once;
  preview.closed = e.closed_topics();
  // A field condition misses the same text in a URL or a message, so those lines are counted too.
  CO_TRY_LET(preview.others, co_await count_other_lines(search, what, question_as_text(what),
                                                        e.list, env_.clock.now()));
  CO_TRY_LET(preview.hidden,
             co_await count_other_lines(search, what, question_without_formats(what), e.list,
                                        env_.clock.now()));
  CO_TRY(co_await count_other_spellings(search, what, e.list, env_.clock.now(), preview));
  CO_TRY(co_await count_lines_with_values(search, what, e.list, env_.clock.now(), preview));
  if (found.searched_everything && !search.reached_all()) {
    preview.beyond_reach.emplace_back(
        "lines that contain the text elsewhere or in another spelling (their count may be too low, "
        "because some nodes did not respond)");
  }
  shown.since = env_.clock.boot();
  if (!dry_run) previews_.add(std::move(shown));
  co_return preview;
}

// Adds the lines that have arrived since the preview, so that they vanish from results immediately.
// A failure is harmless, because the stores would find them later as late lines.
env::awaitable<void> erasure_maker::add_lines_since_preview(erasure& e, ulid searched_to) {
  const std::uint64_t ms = searched_to.ms() - std::min(searched_to.ms(), since_preview_margin_ms);
  const auto q = erasure_query(e.question, std::max(e.facts.from, ulid::lowest(ms)), e.facts.to);
  if (!q) co_return;
  const document::document_set none;
  erasure_tally tally(none);
  erasure_search search(env_, of_.queries.matches, query_memory_least, tally, nullptr);
  auto searching = search.find(*q);
  (void)co_await env::with_timeout(env_.loop, since_preview_patience, "the search",
                                   std::move(searching));
  if (tally.keys().empty()) co_return;
  const auto unite = [&] {
    const erased_records late(tally.take_keys());
    e.list = std::make_shared<erased_records>(united(*e.list, late));
  };
  co_await env::offload(env_.loop, unite);
}

// Counts the lines that a closed range has gained while the admin was reading the preview. The
// erasure goes ahead even if this fails.
env::awaitable<void> erasure_maker::count_lines_since_preview(erasure& e, ulid searched_to) {
  parameters topics;
  for (const std::string& topic : e.closed_topics()) topics.emplace_back("topic", topic);
  const ulid from = ulid::lowest(searched_to.ms() + 1);
  const auto q = erasure_query(topics, from, e.facts.to);
  if (!q) co_return;
  const document::document_set none;
  erasure_tally tally(none);
  erasure_search search(env_, of_.queries.matches, query_memory_least, tally, nullptr);
  auto counting = search.count(*q);
  const auto counts = co_await env::with_timeout(env_.loop, since_preview_patience, "the count",
                                                 std::move(counting));
  const std::uint64_t listed = e.list->within(from, e.facts.to).size();
  if (!counts || counts->total() <= listed) co_return;
  e.discarded[format(of_.keeper.node())] = counts->total() - listed;
}

env::awaitable<result<>> erasure_maker::write(const http::request& by, waiting_erasure shown) {
  erasure& e = shown.found;
  CO_TRY(check_members(format_needed_by(e)));
  CO_TRY(check_members(reading_needed_by(e.question)));
  CO_TRY(check_room_for_entries(e.question, of_.keeper));
  CO_TRY(check_room(e.list->keys().size()));
  CO_TRY(co_await of_.formats.require(cluster::erasure_format));
  CO_TRY(co_await of_.formats.require(format_needed_by(e)));
  e.facts.who = name_of(by);
  e.facts.confirmed = from_unix_ms(unix_ms(env_.clock.now()));
  const ulid searched_to = e.facts.to;
  const ulid until = std::min(shown.asked_to, last_id_now());
  if (e.facts.found.takes_late_lines && until > searched_to) {
    CO_TRY(check_clock(until));
    e.facts.to = until;
    if (e.closes_topics()) {
      e.list = with_closed_ranges(*e.list, e.closed_topics(), e.facts);
      co_await count_lines_since_preview(e, searched_to);
    } else {
      co_await add_lines_since_preview(e, searched_to);
    }
  }
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return fail(errc::cancelled, "the request was cancelled, and nothing was erased");
  std::vector<erasure> one(1, e);
  CO_TRY(co_await of_.keeper.merge(std::move(one)));

  const std::string id = format(e.facts.id);
  const std::uint64_t lines = e.lines();
  env_.log.info("erased lines", {{"erasure", id}, {"lines", lines}, {"by", e.facts.who}});
  audit(by, "erasure " + id + ": " + std::to_string(lines) + " lines");
  co_return result<>{};
}

std::string erasure_maker::name_of(const http::request& by) const {
  return by.who->name.empty() ? of_.access.ip_of(by) : by.who->name;
}

void erasure_maker::audit(const http::request& by, const std::string& what) {
  if (!of_.access.guards()) return;
  const std::string proof(access::name(by.who->by));
  of_.access.audit().note_each({"erase", what, by.who->name, proof, of_.access.ip_of(by), {}});
}

env::awaitable<result<api::erase_confirmation>> erasure_maker::confirm(const http::request& by,
                                                                       ulid id,
                                                                       bool allow_partial) {
  if (!of_.keeper.written()->find(id)) {
    expire_previews();
    std::optional<waiting_erasure> shown = previews_.find(id);
    if (!shown) {
      co_return fail(errc::not_found,
                     "nothing was erased, because the preview has expired or this node was "
                     "restarted. Run the search again");
    }
    const bool partial = !shown->found.facts.found.searched_everything;
    if (partial && shown->once) {
      co_return fail(errc::conflict,
                     "nothing was erased, because the search was partial and -once cannot search "
                     "the rest later. Try again when `oklog status` reports no problems");
    }
    if (partial && !allow_partial) {
      co_return fail(errc::conflict,
                     "nothing was erased, because the search was partial. Try again when all nodes "
                     "are up, or add -allow-partial to erase anyway");
    }
    if (!confirming_.insert(id).second)
      co_return fail(errc::busy, "this erasure is already being confirmed");
    const auto written = co_await write(by, std::move(*shown));
    confirming_.erase(id);
    if (!written) co_return written.error();
    previews_.remove(id);
  }
  co_return co_await tell_all(id, false);
}

// Checks that all nodes support stopping an erasure (rule K30).
result<> erasure_maker::check_members_can_stop() const {
  const std::vector<ulid> older = of_.formats.outdated(cluster::stopped_erasures_format);
  if (older.empty()) return {};
  return fail(errc::conflict, "this erasure cannot be stopped yet, because " +
                                  of_.receipts.name_of(older.front()) +
                                  " runs an older version and would keep erasing new lines. "
                                  "Upgrade all nodes, then run this command again");
}

// Stops an erasure (rule E13). If the erasure has ever finished, all disks were searched, even if
// late lines were found since. A receipt can show it finished a minute before a store records that.
env::awaitable<result<erasure>> erasure_maker::stop(erasure e) const {
  if (!e.question_deleted && !e.end) {
    const api::erase_receipt receipt = co_await receipt_now(e.facts.id, of_.receipts);
    e.question_deleted = receipt.gone;
  }
  if (e.end) e.question_deleted = true;
  if (e.question_deleted || e.stopped) co_return std::move(e);
  CO_TRY(check_members_can_stop());
  if (e.question.empty()) {
    co_return fail(
        errc::conflict,
        "this node does not have the query of this unfinished erasure. Try another node, "
        "or wait until the erasure is finished");
  }
  e.stopped = from_unix_ms(unix_ms(env_.clock.now()));
  co_return std::move(e);
}

// Shortens a closed range that ends in the future, which only a wrong clock can cause (rule E18).
// The erased lines must already be gone from all files, or else they would reappear.
env::awaitable<result<erasure>> erasure_maker::reopen(erasure e) const {
  if (static_cast<std::int64_t>(e.facts.to.ms()) <= unix_ms(env_.clock.now() + erase_ahead_max)) {
    co_return fail(errc::conflict,
                   "this erasure has no query to delete, because it is stored as a topic and a "
                   "time range that remain closed permanently");
  }
  CO_TRY(check_members_can_stop());
  if (!e.end) {
    const api::erase_receipt r = co_await receipt_now(e.facts.id, of_.receipts);
    if (!r.settled || (r.bucket && !r.bucket->gone())) {
      co_return fail(errc::conflict,
                     "the topic cannot be reopened until its erased lines are gone, because they "
                     "could reappear. To see the progress, run `oklog erase list " +
                         format(e.facts.id) + "`");
    }
  }
  e.facts.to = std::max(e.facts.from, last_id_now());
  e.list = with_closed_ranges(*e.list, e.closed_topics(), e.facts);
  co_return std::move(e);
}

env::awaitable<result<api::erase_confirmation>> erasure_maker::end(const http::request& by,
                                                                   ulid id) {
  const erasure_ptr known = of_.keeper.written()->find(id);
  if (!known) co_return fail(errc::not_found, "this node has no erasure with that ID");
  auto ending = known->closes_topics() ? reopen(*known) : stop(*known);
  CO_TRY_LET(const erasure ended, co_await std::move(ending));
  if (ended.state() != known->state()) {
    std::vector<erasure> one(1, ended);
    CO_TRY(co_await of_.keeper.merge(std::move(one)));
    const char* const what = ended.question_deleted ? "deleted the query of an erasure"
                                                    : "an erasure no longer matches new lines";
    env_.log.info(what, {{"erasure", format(id)}, {"by", name_of(by)}});
    audit(by, "erasure " + format(id) + ": ended");
  }
  CO_TRY_LET(api::erase_confirmation done, co_await tell_all(id, true));
  done.stopped = of_.keeper.written()->find(id)->stopped.has_value();
  done.reopened = known->closes_topics();
  co_return std::move(done);
}

// `peers` holds the other nodes that have saved the erasure.
error erasure_maker::unconfirmed_error(const ulid& id, const erasure_quorum& quorum,
                                       const std::set<ulid>& peers, bool ending) const {
  std::vector<ulid> saved(peers.begin(), peers.end());
  saved.push_back(of_.keeper.node());
  std::string text = "erasure " + format(id) + (ending ? " has been ended, but it" : "") +
                     " is not confirmed yet, because " + quorum.shortfall +
                     ". The lines are already erased on " +
                     first_names(of_.receipts.names_of(saved)) +
                     ", but other nodes may still return them. ";
  if (!quorum.lacking.empty()) {
    text += "The erasure has not reached " + first_names(of_.receipts.names_of(quorum.lacking)) +
            ". ";
  }
  text += "It stays in effect, and will spread to the other nodes as soon as they can save it";
  return with_cause(fail(errc::timeout, std::move(text)), {api::erasure_unconfirmed_cause});
}

// Sends a new or ended erasure to all nodes. Fails unless the erasure is then confirmed.
env::awaitable<result<api::erase_confirmation>> erasure_maker::tell_all(ulid id, bool ending) {
  const erasure_ptr e = of_.keeper.written()->find(id);
  const duration patience =
      erase_spread_patience + erase_spread_per_record * static_cast<std::int64_t>(e->list->size());
  const auto is_confirmed = [this, id](const std::set<ulid>& peers) {
    return erasure_confirmer::is_confirmed(*of_.keeper.written()->find(id)) ||
           of_.confirmer.quorum_of(peers).reached();
  };
  const exchanged_file::spread_outcome outcome = co_await of_.keeper.spread(patience, is_confirmed);
  const erasure_quorum quorum = of_.confirmer.quorum_of(outcome.saved);
  if (!is_confirmed(outcome.saved)) co_return unconfirmed_error(id, quorum, outcome.saved, ending);
  if (ending && !outcome.enough_disks) {
    co_return with_context("erasure " + format(id), outcome.enough_disks.error());
  }
  if (!erasure_confirmer::is_confirmed(*e)) {
    // Share the time now, so that the other receipts agree even if this node fails immediately.
    std::vector<ulid> ids(1, id);
    co_await of_.confirmer.record(std::move(ids));
    co_await of_.keeper.spread_to(outcome.saved, confirmation_spread_patience);
  }
  api::erase_confirmation done;
  done.id = id;
  done.lines = e->lines();
  done.untold = of_.receipts.names_of(quorum.lacking);
  co_return done;
}

}  // namespace oklog::node
