#include "features/hold/node/resume_preview.h"

#include <set>

#include "features/keep/node/rule_document.h"
#include "features/keep/node/topic_usage.h"
#include "features/standing/node/journal_service.h"
#include "features/standing/node/matches.h"
#include "features/standing/sent_set.h"
#include "features/standing/transfer_rule.h"
#include "node/cluster/ask_members.h"
#include "node/documents/document_keeper.h"
#include "node/lists/list_shelf.h"
#include "node/store/storer.h"
#include "oklog/api/call.h"
#include "oklog/api/records_api.h"
#include "oklog/api/saved_question.h"
#include "oklog/cluster/node_name.h"
#include "oklog/http/url.h"
#include "oklog/output/output.h"

namespace oklog::node {
namespace {

constexpr duration deletions_wait = std::chrono::seconds(10);
constexpr std::uint64_t deletions_bytes_max = std::uint64_t{16} << 20;
constexpr duration all_positions_wait = std::chrono::seconds(60);

wall_time time_at(std::uint64_t ms) {
  return from_unix_ms(static_cast<std::int64_t>(ms));
}

// Describes the store's partitions as retention will see them once `rules` apply.
std::vector<held_partition> partitions_under(const keep_rules& rules, const store_log& log,
                                             wall_time now) {
  std::map<partition, std::vector<segment_ptr>> segments;
  for (const segment_ptr& s : log.live()) segments[s->footer.partition].push_back(s);
  std::vector<held_partition> all;
  for (const auto& [where, members] : segments) {
    held_partition& p = all.emplace_back(held_partition{where, 0, {{}, false}});
    for (const segment_ptr& s : members) p.bytes += s->file_bytes;
    for (const api::topic_usage& usage : measure_topics(members, {}, now)) {
      if (rules.topics().contains(usage.topic)) {
        p.topics.named.push_back(usage.topic);
        p.named_bytes.push_back(usage.disk_bytes);
      } else {
        p.topics.others = true;
      }
    }
  }
  return all;
}

env::awaitable<result<restore_hold::store_deletions>> ask_deletions(env::environment env,
                                                                    const cluster::member& m) {
  if (!in_service(m)) co_return fail(errc::unavailable, "it is down");
  const http::client client(env, api::peer_timeouts(deletions_wait));
  const std::string url = http::url_of(format(m.data.api()), "/-/hold/_own");
  CO_TRY_LET(const std::string body,
             co_await api::call_node(client, api::get_request(url), m.id, deletions_bytes_max));
  restore_hold::store_deletions theirs;
  if (restore_hold::deletions_json.read(parse_json(body), theirs)) co_return theirs;
  co_return fail(errc::corruption, "its response is not valid");
}

env::awaitable<result<standing::sent_set>> read_sent(env::scheduler& loop, state_journal& journal) {
  CO_TRY_LET(const std::vector<std::string> pieces, co_await journal.read());
  const auto decode = [&pieces]() -> result<standing::sent_set> {
    standing::sent_set sent;
    for (const std::string& piece : pieces) {
      TRY_LET(const standing::sent_set some, standing::sent_set::decode(piece));
      sent.merge(some);
    }
    return sent;
  };
  co_return co_await env::offload(loop, decode);
}

// Returns true if `q` matches a line that is not in `sent`. `position` is updated as the search
// proceeds, so it is still useful after a timeout.
env::awaitable<result<bool>> find_unsent(http::client client, std::string node, query q,
                                         const standing::sent_set& sent,
                                         restore_hold::output_position& position) {
  CO_TRY_LET(api::records_response answer,
             co_await api::ask_records(client, std::move(node), std::move(q)));
  bool found = false;
  while (!found) {
    CO_TRY_LET(const auto piece, co_await answer.next());
    if (!piece) break;
    if (!piece->records) continue;
    piece->records->for_each([&](const record_view& r) {
      if (found) return;
      position.continues_at = time_at(r.id.ms());
      found = !sent.has(r.id);
    });
  }
  co_return found;
}

// Like the output itself, this skips partitions that have not changed since they were sent.
env::awaitable<result<>> find_position(const node_core& core, state_journal& journal,
                                       standing::transfer_rule rule,
                                       restore_hold::output_position& position) {
  position.continues_at = rule.from;
  CO_TRY_LET(const standing::sent_set sent, co_await read_sent(core.env.loop, journal));
  list_ptr list;
  if (!rule.list.empty() && core.lists != nullptr) {
    CO_TRY_LET(list, co_await core.lists->find(rule.list, api::list_use::alert, std::nullopt));
  }
  CO_TRY_LET(query q, api::parse_saved_query(rule.question, list));
  const std::string name = api::format_saved_query(q);
  q = standing::without_own_audit(std::move(q));
  q.from_given = true;
  const http::client client(core.env);
  const std::string node = core.own_url();
  const auto from_ms = static_cast<std::uint64_t>(std::max<std::int64_t>(0, unix_ms(rule.from)));
  const auto now_ms = static_cast<std::uint64_t>(unix_ms(core.common_time.clock.now()));
  CO_TRY_LET(const api::hour_digests all,
             co_await api::ask_hours(client, node, from_ms / window_ms,
                                     std::max(from_ms, now_ms) / window_ms));
  for (const api::hour_digest& h : all.hours) {
    const std::uint64_t first = std::max(from_ms, h.hour * window_ms);
    const std::uint64_t last = (h.hour + 1) * window_ms - 1;
    if (sent.looked_at(h.hour, seal_of_part(h.digest, first, last, name))) continue;
    q.from = ulid::lowest(first);
    q.to = ulid::highest(last);
    CO_TRY_LET(const bool found, co_await find_unsent(client, node, q, sent, position));
    if (found) co_return result<>{};
  }
  position.continues_at.reset();
  co_return result<>{};
}

env::awaitable<void> add_positions(const node_core& core, journal_service& journals,
                                   restore_hold::resume_plan& plan) {
  const api::written_documents_ptr documents = core.documents.written();
  const auto outputs = documents->all.all("transfer");
  for (const auto& named : outputs) {
    restore_hold::output_position& position = plan.outputs.emplace_back();
    position.name = named.first;
    const auto rule = standing::parse_transfer(named.second->text);
    if (!rule) {
      position.error = rule.error().what;
      continue;
    }
    position.to = output::shown(rule->to);
    position.paused = rule->paused;
    const auto journal = journals.open({"transfer", named.first}, named.second->born);
    const duration share = all_positions_wait / std::ssize(outputs);
    auto finding = find_position(core, *journal, *rule, position);
    const result<> found =
        co_await env::with_timeout(core.env.loop, share, "the search", std::move(finding));
    if (!found) position.error = found.error().what;
  }
}

}  // namespace

restore_hold::store_deletions own_deletions(const node_core& core) {
  const store_log& log = core.store->log();
  // Include shorter retention periods that are still pending, because they will soon delete lines.
  const keep_rules rules(log.rules().others(), written_rules(core.documents.document_set()));
  const wall_time now = core.common_time.clock.now();
  const removal_terms terms{rules, log.has_bucket(),
                            core.store->options().log.retention.retain_bytes, now, now};
  std::map<partition, bool> goes_to_bucket;
  for (const held_partition& p : due_partitions(partitions_under(rules, log, now), terms)) {
    goes_to_bucket[p.where] = terms.for_bucket(p.where.window, p.topics);
  }
  restore_hold::store_deletions d;
  d.store = cluster::describe_member(core.members.self());
  std::set<std::string> topics;
  for (const segment_ptr& segment : log.live()) {
    const store_footer& footer = segment->footer;
    d.stored_lines += footer.digest.count;
    const auto due = goes_to_bucket.find(footer.partition);
    if (due == goes_to_bucket.end()) continue;
    (due->second ? d.lines_to_bucket : d.lines) += footer.digest.count;
    if (due->second) continue;
    d.bytes += segment->file_bytes;
    d.from = std::min(d.from.value_or(wall_time::max()), time_at(footer.min.ms()));
    d.to = std::max(d.to.value_or(wall_time()), time_at(footer.max.ms()));
    topics.insert(footer.topics.begin(), footer.topics.end());
  }
  d.topics.assign(topics.begin(), topics.end());
  return d;
}

env::awaitable<void> preview_resuming(const node_core& core, journal_service& journals,
                                      restore_hold::resume_plan& plan) {
  plan.retention.push_back(own_deletions(core));
  std::vector<cluster::member> stores = core.members.others([](const cluster::member& m) {
    return has_store(m.data.role) && keeps_up(m, cluster::hold_format);
  });
  member_question<restore_hold::store_deletions> question = [&core](const cluster::member& m) {
    return ask_deletions(core.env, m);
  };
  auto asking = ask_members(core.env.loop, std::move(stores), deletions_wait, std::move(question));
  const auto answers = co_await std::move(asking);
  for (const auto& [member, answer] : answers) {
    if (answer) {
      plan.retention.push_back(*answer);
    } else {
      plan.missing.push_back("The store " + cluster::describe_member(member) +
                             " did not report what it will delete: " + answer.error().what);
    }
  }
  co_await add_positions(core, journals, plan);
}

}  // namespace oklog::node
