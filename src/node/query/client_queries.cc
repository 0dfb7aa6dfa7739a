#include "node/query/client_queries.h"

#include <algorithm>
#include <utility>

#include "node/query/cost_round.h"
#include "node/query/look_back.h"
#include "node/query/send_matches.h"
#include "node/query/sorted_answer.h"
#include "oklog/base/json.h"
#include "oklog/cluster/abilities.h"
#include "oklog/cluster/node_name.h"
#include "oklog/query/field_sample.h"
#include "oklog/query/record_writer.h"

namespace oklog::node {

client_queries::client_queries(env::environment env, local_data& local,
                               const match_sources& matches, live_streams& streams,
                               admission& slots, membership& members)
    : env_(env),
      local_(local),
      matches_(matches),
      streams_(streams),
      slots_(slots),
      members_(members),
      hours_(env, members, local) {}

env::awaitable<void> client_queries::answer_query(query q, api::breadth b, http::responder& out) {
  const auto to = make_lines_writer(out, q, answer_writer::length::whole, env_.clock);
  co_await answer(q, b, *to);
}

result<> client_queries::check_sorting_support(std::string_view feature) const {
  for (const cluster::member& m : members_.others()) {
    if (m.state == cluster::state::left) continue;
    if (cluster::keeps_up(cluster::abilities_of(m.data).reads, cluster::sorting_format)) continue;
    return fail(errc::conflict, "node " + describe_member(m) +
                                    " runs an older version that does not support " +
                                    std::string(feature) + ". Upgrade all nodes first");
  }
  return {};
}

env::awaitable<void> client_queries::answer_sorted(query q, sort_request sorting,
                                                   http::responder& out) {
  const auto pass = co_await slots_.admit_query(out);
  if (!pass) co_return;
  const auto to = make_lines_writer(out, q, answer_writer::length::whole, env_.clock);
  sorted_answer sorted(env_.clock, matches_, slots_.tables(), pass->bytes(), *to);
  const auto sorts_naturally = [](const cluster::member& m) {
    return m.state == cluster::state::left ||
           cluster::keeps_up(cluster::abilities_of(m.data).reads, cluster::natural_sort_format);
  };
  const bool may_use_natural_order = std::ranges::all_of(members_.others(), sorts_naturally);
  co_await sorted.send(std::move(q), std::move(sorting), may_use_natural_order);
}

env::awaitable<void> client_queries::answer_records(query q, http::responder& out) {
  q.labels = true;
  const auto to = make_blocks_writer(out, q);
  co_await answer(q, api::breadth::cluster, *to);
}

env::awaitable<void> client_queries::answer(const query& q, api::breadth b, answer_writer& to) {
  const auto pass = co_await slots_.admit_query(to.out());
  if (!pass) co_return;
  const boot_time begun = env_.clock.boot();
  time_histogram counts;
  match_form form;
  if (q.count_only) {
    form.counts = &counts;
  } else {
    form.packer = to.packer();
  }
  const auto matches = matches_.read(q, std::move(form), pass->bytes(), b);
  co_await matches->open();
  const query_stats estimate = co_await matches->estimate();
  const coverage expected = matches->covered();
  result<> sent = co_await to.begin(expected, estimate, env_.clock.boot() - begun);
  const bool has_body = sent.has_value();  // A response to HEAD has no body.
  const match_source::taker take = [&] { return matches->take_output(); };
  if (sent) sent = co_await send_all(*matches, take, to);
  co_await matches->finish();
  if (!has_body) co_return;
  if (sent && q.count_only) {
    sent = co_await to.write(std::to_string(std::min(counts.total(), q.limit)) + "\n");
  }
  const coverage covered = matches->covered();
  const query_stats stats = matches->stats();
  co_await to.end(covered, stats, std::move(sent));
}

namespace {

constexpr duration count_progress_every = std::chrono::milliseconds(200);
constexpr std::string_view lines_of_json = "application/x-ndjson; charset=utf-8";

// Formats the sum of `counts` and the pending counts of `matches` as one line.
env::awaitable<std::string> render_counts(env::scheduler& loop, const query& q,
                                          const api::count_ask& how, const time_histogram& counts,
                                          const match_source& matches, bool done,
                                          const new_patterns* only_new = nullptr) {
  const coverage covered = matches.covered();
  const query_stats stats = shown_stats(q, matches.stats());
  const time_histogram* const pending = matches.pending_counts();
  const std::optional<bool> state = how.progress ? std::optional(done) : std::nullopt;
  count_report report{how.values_max, how.over_time, state, how.patterns.order, only_new};
  report.min_lines = how.min_lines;
  const auto line_of = [&](const time_histogram& all) {
    return to_json(all, covered, stats, report) + "\n";
  };
  const auto render = [&] {
    if (pending == nullptr) return line_of(counts);
    time_histogram all = counts.fresh();
    all.add(counts);
    all.add(*pending);
    return line_of(all);
  };
  co_return co_await env::offload(loop, render);
}

// Starts the range at the first line that matches `new_since`. Returns false if it sent an error.
env::awaitable<bool> find_start(look_back& earlier, query& q, api::count_ask& how,
                                http::responder& out) {
  if (how.patterns.since_condition.empty()) co_return true;
  const auto first = co_await earlier.first_line(q, how.patterns.since_condition);
  if (!first) {
    (void)co_await out.send_error(400, first.error().what);
    co_return false;
  }
  // Lines within one millisecond are not ordered by time.
  q.from = ulid::lowest(first->ms());
  how.axis = histogram_axis::over(q.from, q.asked_to(), q.buckets);
  co_return true;
}

env::awaitable<std::string> render_new_patterns(env::scheduler& loop, look_back& earlier,
                                                const query& q, const api::count_ask& how,
                                                const time_histogram& counts,
                                                const match_source& matches) {
  std::optional<new_patterns> patterns;
  const auto merge = [&] { patterns.emplace(q, *counts.table_as<shape_table>()); };
  co_await env::offload(loop, merge);
  const bool disks_only = q.disks_only || !matches.covered().on_disks_since;
  co_await earlier.drop_old(*patterns, disks_only);
  co_return co_await render_counts(loop, q, how, counts, matches, true, &*patterns);
}

void set_count_headers(const query& q, const api::count_ask& how, http::responder& out) {
  out.set("Content-Type", how.progress ? lines_of_json : "application/json");
  out.set("Cache-Control", "no-store");
  for (const auto& [name, value] : echo_headers(q)) out.set(name, value);
  set_statistics_header(q, out);
}

env::awaitable<void> send_counts(http::responder& out, std::string_view body, bool too_many,
                                 coverage_state covered) {
  if (!out.begun()) {
    out.set("X-Oklog-Coverage", name(covered));
    const unsigned status = too_many ? 400 : 200;
    (void)co_await out.send(status, body);
    co_return;
  }
  const result<> sent = co_await out.write(body);
  if (sent) (void)co_await out.end();
}

}  // namespace

struct client_queries::counting {
  const query& q;
  const api::count_ask& how;
  std::size_t memory;  // The limit for pending matches.
  query_reservation& room;
  look_back& earlier;
};

env::awaitable<void> client_queries::answer_histogram(query q, api::count_ask how,
                                                      http::responder& out) {
  q.count_only = false;
  q.context = {};
  if (how.asked.fields) q.labels = true;
  const auto pass = co_await slots_.admit_query(out);
  if (!pass) co_return;
  query_reservation room(slots_.tables());
  const look_back::reader read = [&](const query& asked, match_form as) {
    return matches_.read(asked, std::move(as), pass->bytes(), api::breadth::cluster);
  };
  look_back earlier(env_, read, room);
  const bool has_start = co_await find_start(earlier, q, how, out);
  if (!has_start) co_return;
  if (q.summary_line || how.progress) {
    set_count_headers(q, how, out);
    // JSON allows leading empty lines.
    out.say_while_silent("\n");
    const result<> begun = co_await out.begin(200);
    if (!begun) co_return;
  }
  const counting what{q, how, pass->bytes(), room, earlier};
  bool may_start = true;
  if (how.asked.fields) may_start = co_await room.start();
  bool answered = false;
  if (may_start) answered = co_await count(what, out);
  if (answered) co_return;
  const result<> waited = co_await room.wait();
  if (waited) {
    (void)co_await count(what, out);  // The tables now always fit.
  } else if (waited.error().code == errc::busy) {
    co_await refuse_count(out, waited.error().what);
  } else {
    out.abort();
  }
}

// Returns false if the tables did not fit in memory, in which case only progress has been sent.
env::awaitable<bool> client_queries::count(const counting& what, http::responder& out) {
  const query& q = what.q;
  const api::count_ask& how = what.how;
  time_histogram counts(how.axis, what.room.charged(how.asked));
  match_form form;
  form.counts = &counts;
  const auto matches = matches_.read(q, std::move(form), what.memory, api::breadth::cluster);
  boot_time reported = env_.clock.boot();
  co_await matches->open();
  const match_source::taker take = [&] { return matches->take_output(); };
  result<> sent;
  bool fits = true;
  while (sent && fits && !matches->done() && !is_full(counts, *matches)) {
    sent = co_await send_next(*matches, take, out);
    fits = what.room.fits(counts, matches->pending_counts());
    if (!fits || how.patterns.only_new) continue;
    if (!sent || !how.progress || env_.clock.boot() - reported < count_progress_every) continue;
    const std::string line = co_await render_counts(env_.loop, q, how, counts, *matches, false);
    sent = co_await out.write(line);
    reported = env_.clock.boot();
  }
  co_await matches->finish();
  if (!sent || out.cancelled()) {
    out.abort();
    co_return true;
  }
  if (!fits) co_return false;
  std::string body;
  if (how.patterns.only_new) {
    body = co_await render_new_patterns(env_.loop, what.earlier, q, how, counts, *matches);
  } else {
    body = co_await render_counts(env_.loop, q, how, counts, *matches, true);
  }
  if (!out.begun()) set_count_headers(q, how, out);
  co_await send_counts(out, body, counts.full(), matches->covered().state);
  co_return true;
}

// If the response has begun, this writes the error as a line and then aborts. Older clients do not
// check for "error" in counts by value, and would otherwise treat the line as an empty result.
env::awaitable<void> client_queries::refuse_count(http::responder& out, std::string why) {
  if (!out.begun()) {
    co_await slots_.refuse(out, why);
    co_return;
  }
  slots_.note_refusal();
  const std::string line = json_text(ordered_json{{"error", why}}) + "\n";
  (void)co_await out.write(line);
  out.abort();
}

env::awaitable<void> client_queries::answer_fields(query q, std::uint64_t sample,
                                                   std::size_t values_max, http::responder& out) {
  q.count_only = false;
  q.context = {};
  q.order = output_order::descending;
  q.limit = sample;
  q.labels = true;
  const auto pass = co_await slots_.admit_query(out);
  if (!pass) co_return;
  set_count_headers(q, api::count_ask(), out);
  if (q.summary_line) {
    out.say_while_silent("\n");
    const result<> begun = co_await out.begin(200);
    if (!begun) co_return;
  }
  const auto matches = matches_.read(q, match_form(), pass->bytes());
  co_await matches->open();
  field_sample fields(q.extracted.formats(), q.internal_labels);
  const match_source::taker take = [&] {
    matches->take_records([&](const record_view& r) {
      fields.add(r);
      return true;
    });
    return std::string();
  };
  const result<> taken = co_await send_all(*matches, take, out, env::lane::search);
  co_await matches->finish();
  if (!taken) {
    out.abort();
    co_return;
  }
  const coverage covered = matches->covered();
  const auto render = [&] { return fields.to_json(covered, sample, values_max); };
  const std::string body = co_await env::offload(env_.loop, render);
  co_await send_counts(out, body, false, covered.state);
}

env::awaitable<result<env::zone_ptr>> client_queries::find_zone(std::string name) {
  const auto load = [&] { return env::time_zones(env_.fs).named(name); };
  co_return co_await env::offload(env_.loop, load);
}

env::awaitable<void> client_queries::answer_labels(query q, std::string name,
                                                   http::responder& out) {
  q.context = {};
  // The indexes record costs only for whole hours.
  q.from = ulid::lowest(window_of(q.from) * window_ms);
  q.to = ulid::highest(std::min((window_of(q.to) + 1) * window_ms - 1, ulid::ms_max));
  const auto pass = co_await slots_.admit_query(out);
  if (!pass) co_return;
  std::optional<match_sources> timed = matches_.as_one_query("labels", &q);
  const said_costs said =
      co_await gather_costs(env_, members_, local_, q, std::move(name), pass->bytes() / 2);
  timed.reset();
  if (out.cancelled()) {
    out.abort();
    co_return;
  }
  out.set("Content-Type", "application/json");
  out.set("Cache-Control", "no-store");
  if (q.has_search) out.set(search_header, "1");
  out.set("X-Oklog-From", format_ulid_time(q.from));
  out.set("X-Oklog-To", format_ulid_time(q.to));
  out.set("X-Oklog-Coverage", oklog::name(said.covered.state));
  std::string body;
  const auto render = [&] { body = to_json(said.costs, said.covered); };
  co_await env::offload(env_.loop, render);
  (void)co_await out.send(200, body);
}

env::awaitable<result<api::hour_digests>> client_queries::digests_of(std::uint64_t first,
                                                                     std::uint64_t last) {
  return hours_.get(first, last);
}

env::awaitable<void> client_queries::answer_stream(query q, api::breadth b, http::responder& out) {
  q = endless(std::move(q));
  const auto to = make_lines_writer(out, q, answer_writer::length::stream, env_.clock);
  co_await streams_.follow(q, b, *to);
}

env::awaitable<void> client_queries::follow_records(query q, http::responder& out) {
  q = endless(std::move(q));
  q.labels = true;
  const auto to = make_blocks_writer(out, q);
  co_await streams_.follow(q, api::breadth::cluster, *to);
}

}  // namespace oklog::node
