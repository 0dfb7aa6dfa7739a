#include "node/intake/inlet.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "node/ingest/label_gate.h"
#include "node/ingest/session_terms.h"
#include "node/ingest/session_updates.h"
#include "node/ingest/shortage.h"
#include "oklog/access/token.h"
#include "oklog/intake/unpack.h"
#include "oklog/loss/report.h"

namespace oklog::node {
namespace {

using session::promise;

// Respond within this time, because clients time out after 10 s and then resend the request.
constexpr duration answer_within = std::chrono::seconds(8);
constexpr duration ready_within = std::chrono::seconds(2);
constexpr duration labels_within = std::chrono::seconds(5);
constexpr duration cutoff_within = std::chrono::seconds(5);
constexpr duration cutoff_look_every = std::chrono::milliseconds(20);

constexpr std::string_view busy = "this node is busy; try again";
constexpr std::string_view disk_too_slow = "the disk is too slow; try again";
constexpr std::string_view replicas_too_slow = "the stores did not replicate the lines in time";
constexpr std::string_view left_before_replicas =
    "the client disconnected before its lines were replicated; increase its timeout";
constexpr std::string_view store_not_responding =
    "a store has stopped responding, which briefly delays lines with old timestamps; try again";
// This message does not mention tokens, because the protocols on these ports cannot carry one.
constexpr std::string_view no_way_in =
    "the access file does not admit this client. Clients of this port need an entry with from: or "
    "cert:";

std::string ambiguous_date_warning(std::uint64_t lines) {
  if (lines == 0) return {};
  return std::to_string(lines) + (lines == 1 ? " line" : " lines") +
         " received the arrival time as the timestamp, because a date such as 03/04/2026 is "
         "ambiguous. To fix this, write the year first, as in 2026-12-21T14:03:01Z";
}

unsigned status_of(errc code) {
  if (code == errc::not_found) return 415;
  if (code == errc::no_space) return 413;
  return code == errc::invalid ? 400 : 503;
}

std::string tenant_named_by(const http::request& r) {
  return std::string(r.header(api::tenant_header).value_or(""));
}

// Returns a hash that is the same for a request and its retries.
hash128 key_of(const http::request& r, const push_source& by) {
  const std::string head = by.name + "\n" + by.ip + "\n" + r.target + "\n" + tenant_named_by(r);
  return xxh3_128(r.body, xxh3_64(head));
}

// If the sender may write to only one topic, that topic is its default.
std::string topic_for(const access::principal& who, const std::string& otherwise) {
  const std::vector<std::string>& own = who.topics.names();
  return own.size() == 1 ? own.front() : otherwise;
}

promise promise_of(const http::request& r) {
  const auto wanted = r.param("ack");
  if (wanted == "replicated") return promise::replicated;
  return wanted == "fast" ? promise::fast : promise::durable;
}

// Returns the reason why the stores cannot make all replicas now, or an empty string if they can.
std::string store_shortage_text(const membership& members) {
  const store_shortage stores = shortage_of(members.all());
  if (stores.alive >= stores.wanted) return {};
  if (stores.alive == 0) return "no store is up";
  return "only " + std::to_string(stores.alive) +
         (stores.alive == 1 ? " store is" : " stores are") + " up, but the replication factor is " +
         std::to_string(stores.wanted);
}

}  // namespace

// A decoded request body. It is created and destroyed on the event loop, but used in the pool.
struct inlet::decoded {
  decoded(intake::delivery_options t, std::atomic<std::uint64_t>& all_texts, std::uint64_t most)
      : terms(std::move(t)), room(all_texts, most) {}

  intake::delivery_options terms;
  intake::memory_reservation room;
  std::optional<intake::delivery> all;
  std::optional<std::uint64_t> arrival_key;
  result<> outcome;

  void run(const http::request& r, const intake::decoder& decode) { outcome = read(r, decode); }
  // The caller must call this after run() if topics are derived from labels or if `arrival_key` is
  // set.
  void finish() {
    all->finish();
    std::string().swap(unpacked_);
  }

 private:
  result<> read(const http::request& r, const intake::decoder& decode) {
    std::string_view body = r.body;
    const std::string packing =
        intake::packing_of(r.header("Content-Encoding").value_or(""), r.body);
    if (!packing.empty()) {
      TRY_LET(unpacked_, intake::unpack(packing, body, intake::unpacked_bytes_max, &room));
      body = unpacked_;
    }
    if (!room.grow_to(body.size())) return fail(errc::busy, std::string(busy));
    const bool one_topic = !terms.topics;
    all.emplace(std::move(terms), body);
    TRY(decode(body, *all));
    if (all->too_many_faults()) {
      return fail(errc::invalid, "more than " + std::to_string(intake::faults_max) +
                                     " entries cannot be parsed: " + all->faults().front().why);
    }
    if (!room.grow_to(all->bytes())) return fail(errc::busy, std::string(busy));
    arrival_key = all->arrival_key();
    if (one_topic && !arrival_key) finish();
    return {};
  }

  std::string unpacked_;
};

inlet::inlet(ingester& in, authorizer& auth, std::size_t text_max, const ingest_options& options)
    : in_(in),
      authorizer_(auth),
      min_ack_(options.min_ack),
      salt_(in.environment().random.next()),
      text_bytes_max_(text_max),
      arrivals_(in.environment()),
      origins_(in.environment()),
      topics_(in, options.topic_template) {}

env::awaitable<void> inlet::open() {
  std::string directory = in_.log().directory().path();
  co_await arrivals_.open(std::move(directory));
  co_await origins_.open(in_.log().directory());
}

env::awaitable<void> inlet::recall_first_arrival(std::uint64_t key, intake::delivery& all) {
  const std::uint64_t first_ms = co_await arrivals_.note(key, all.now_ms());
  all.set_first_arrival(first_ms);
}

intake::delivery_options inlet::terms_of(const push_source& by, const line_sender& who) {
  const dates may_have = dates_now(in_, false);
  intake::delivery_options t;
  t.topic = by.topic;
  t.topics = by.topics;
  t.sender = by.name + "\n" + by.ip;
  t.labels = {{std::string(host_label), by.ip}};
  t.signature = who.signature();
  t.now_ms =
      static_cast<std::uint64_t>(std::max<std::int64_t>(0, unix_ms(in_.environment().clock.now())));
  t.since_ms = may_have.range.since_ms;
  t.latest_ms = may_have.range.latest_ms;
  t.topic_since_ms = topic_cutoffs(in_);
  t.line_bytes_max = in_.receive_options().line_bytes_max;
  t.origins_since_ms = origins_.update();
  t.filter = in_.filter();
  t.salt = salt_;
  t.numbered = &numbered_;
  return t;
}

push_source inlet::source_of(const http::request& r, std::string input) const {
  const std::string token = access::token_of(r.header("Authorization").value_or("")).value_or("");
  push_source by{std::move(input), r.who->name, authorizer_.ip_of(r), {}};
  by.proof = credential_of(&*r.who, token);
  by.port = r.port_name;
  return by;
}

std::variant<push_source, inlet::refusal> inlet::admit(const http::request& r,
                                                       const line_sender& who,
                                                       std::string input) const {
  push_source by = source_of(r, std::move(input));
  by.topic = topic_for(*r.who, in_.receive_options().topic);
  const bool has_streams = by.input == api::loki_input || by.input == api::otlp_input;
  if (has_streams && !topics_.usual().empty()) by.topic = topics_.usual();
  const auto asked = r.param("topic");
  if (asked) by.topic = *asked;
  auto parsed = topic_template::parse(by.topic);
  if (!parsed) return refusal{400, "topic: " + parsed.error().what};
  if (is_topic_template(by.topic)) {
    if (!has_streams)
      return refusal{400, "topic: {LABEL} is supported only on the Loki and OTLP routes"};
    by.topics = std::move(*parsed);
    by.topic = asked ? "" : topic_for(*r.who, "");
    return by;
  }
  if (!who.may_write(by.topic)) {
    const bool is_grpc = r.header("Content-Type").value_or("").starts_with("application/grpc");
    const char* const advice = is_grpc
                                   ? ". A gRPC call cannot choose its topic, so use a token for "
                                     "only one topic, or set -ingest.topic on the node"
                                   : ". Use ?topic= to choose another topic";
    return refusal{403, "you do not have permission to write to topic " + by.topic + advice};
  }
  return by;
}

result<admitted_sender> inlet::admit(const authorizer::sender& from, std::string input,
                                     std::string client) {
  push_source by{std::move(input), {}, std::move(client), {}};
  const auto found = authorizer_.admit(from);
  if (const auto* no = std::get_if<http::refusal>(&found)) {
    const std::string_view why = no->status == 401 ? no_way_in : no->sentence;
    book().note_refused(by.input, by.id(), why);
    return fail(errc::conflict, std::string(why));
  }
  const access::principal_ptr& client_principal = std::get<access::principal_ptr>(found);
  by.name = client_principal->name;
  by.topic = topic_for(*client_principal, in_.receive_options().topic);
  line_sender who(in_.environment(), &authorizer_, client_principal);
  if (who.may_write(by.topic)) return admitted_sender{std::move(by), std::move(who)};
  constexpr std::string_view why = "you do not have permission to write to this port's topic";
  book().note_refused(by.input, by.id(), why);
  return fail(errc::conflict, std::string(why));
}

// A request that exceeds the sender's rate limit is rejected entirely, so that it can be retried.
env::awaitable<std::optional<inlet::refusal>> inlet::until_ready(line_sender& who) {
  if (in_.draining()) co_return refusal{503, "this node is stopping; send to another node"};
  const env::environment& env = in_.environment();
  auto allowed = who.until_allowed();
  const auto may = co_await env::with_timeout(env.loop, ready_within, "", std::move(allowed));
  if (!may && may.error().code == errc::conflict) co_return refusal{403, may.error().what};
  if (!may) {
    co_return refusal{429,
                      "you have exceeded the rate limit that is set for you in the access file",
                      rejection::unreported};
  }
  const auto labelled = co_await in_.labels().until_open(labels_within);
  if (!labelled) co_return refusal{503, labelled.error().what, rejection::unreported};
  co_await until_cutoff_known();
  auto room = in_.until_may_read();
  const auto ready = co_await env::with_timeout(env.loop, ready_within, "", std::move(room));
  if (!ready) co_return refusal{503, "the disk is full or too slow; try again"};
  co_return std::nullopt;
}

env::awaitable<void> inlet::until_cutoff_known() {
  const env::environment& env = in_.environment();
  while (!in_.members().since_ms() || !in_.updates().retention()->is_settled) {
    if (!cutoff_wait_ends_) cutoff_wait_ends_ = env.clock.boot() + cutoff_within;
    const bool stopped = co_await env::is_cancelled();
    if (stopped || env.clock.boot() >= *cutoff_wait_ends_) co_return;
    co_await env.loop.sleep(cutoff_look_every);
  }
}

env::awaitable<result<>> inlet::until_may_read() {
  CO_TRY(co_await in_.labels().until_open());
  co_await until_cutoff_known();
  co_return co_await in_.until_may_read();
}

env::awaitable<result<>> inlet::until_may_receive() {
  co_await in_.labels().wait_briefly();
  co_return co_await in_.until_may_read();
}

api::push_response inlet::refuse(const push_source& by, refusal why) {
  book().note_refused(by.input, by.id(), why.why, why.how);
  api::push_response answer;
  answer.status = why.status;
  answer.received_ms = static_cast<std::uint64_t>(unix_ms(in_.environment().clock.now()));
  answer.why = std::move(why.why);
  return answer;
}

env::awaitable<api::push_response> inlet::take(const http::request& r, std::string input,
                                               intake::decoder decode, api::body_release release) {
  line_sender who(in_.environment(), &authorizer_, r.who);
  auto admitted = admit(r, who, input);
  if (auto* no = std::get_if<refusal>(&admitted)) {
    co_return refuse(source_of(r, std::move(input)), std::move(*no));
  }
  const push_source& by = std::get<push_source>(admitted);
  const boot_time until = in_.environment().clock.boot() + answer_within;
  auto waiting = until_ready(who);
  auto no = co_await std::move(waiting);
  if (no) {
    api::push_response refused = refuse(by, std::move(*no));
    if (refused.status == 429) {
      refused.retry_after = authorizer_.pace_of(by.name).wait(in_.environment().clock.boot());
    }
    co_return refused;
  }
  auto taking = take_from(r, who, by, decode, release, until);
  ++open_pushes_;
  api::push_response answer = co_await std::move(taking);
  --open_pushes_;
  co_return answer;
}

env::awaitable<api::push_response> inlet::take_from(const http::request& r, line_sender& who,
                                                    const push_source& by,
                                                    const intake::decoder& decode,
                                                    const api::body_release& release,
                                                    boot_time until) {
  const env::environment& env = in_.environment();
  auto body = std::make_unique<decoded>(terms_of(by, who), text_bytes_, text_bytes_max_);
  const api::body_release release_all = [&body, &release] {
    body.reset();
    if (release) release();
  };
  body->terms.exact = exact_ && exact_();
  body->terms.tenant = tenant_named_by(r);
  hash128 key;
  co_await env::offload(env.loop, [&] {
    key = key_of(r, by);
    body->run(r, decode);
  });
  const promise as = std::max(promise_of(r), min_ack_);
  if (body->outcome && as == promise::replicated && body->all->accepted() > 0) {
    std::string shortage = store_shortage_text(in_.members());
    if (!shortage.empty()) co_return refuse_unreplicated(by, std::move(shortage));
  }
  // A retry is decoded too, because the decoder may produce a part of the response.
  if (body->outcome) {
    if (auto before = unanswered_.take(key, env.clock.boot())) {
      auto waiting = answer_once_safe(key, by, std::move(*before), release_all, until);
      api::push_response again = co_await std::move(waiting);
      co_return again;
    }
  }
  who.note(body->all ? body->all->bytes() : r.body.size());
  if (!body->outcome) {
    const error& why = body->outcome.error();
    co_return refuse(by, {status_of(why.code), why.what});
  }
  api::push_response answer;
  if (by.topics) {
    answer = topics_.screen(*body->all, who, by.id().shown());
    if (!answer.why.empty()) {
      book().note_refused(by.input, by.id(), answer.why, rejection::unreported, answer.forbidden);
    }
  }
  if (body->all->has_origin_streams()) co_await origins_.save();
  if (body->arrival_key) co_await recall_first_arrival(*body->arrival_key, *body->all);
  if (by.topics || body->arrival_key) co_await env::offload(env.loop, [&] { body->finish(); });
  answer.entries = body->all->entries();
  answer.received_ms = body->all->now_ms();
  answer.faults = body->all->faults();
  answer.warning = ambiguous_date_warning(body->all->unusable_dates());
  if (env.clock.boot() >= until) co_return refuse(by, {503, std::string(busy)});
  // Write all lines at once, so that a request that is rejected for lack of space stores nothing.
  stored what{put(std::move(*body->all), by, as), std::move(answer)};
  auto waiting = answer_once_safe(key, by, std::move(what), release_all, until);
  answer = co_await std::move(waiting);
  co_return answer;
}

env::awaitable<api::push_response> inlet::answer_once_safe(hash128 key, const push_source& by,
                                                           stored what,
                                                           const api::body_release& release,
                                                           boot_time until) {
  const env::environment& env = in_.environment();
  const kept_mark mark = what.mark;
  const bool needs_replicas = mark.as == promise::replicated && mark.serial != mark.before;
  if (mark.as == promise::fast && mark.serial == in_.log().inbox().next_serial()) {
    in_.log().inbox().seal_soon(env.clock.boot());
    in_.received();
  }
  auto keeping = needs_replicas ? release_until_safe(mark, release) : until_safe(mark);
  const duration left = std::max(until - env.clock.boot(), duration(1));
  const auto kept = co_await env::with_timeout(env.loop, left, "the disk", std::move(keeping));
  if (kept) {
    if (needs_replicas && std::exchange(reported_unreplicated_, false)) {
      loss::report_end(env, "pushes_not_replicated", "");
    }
    co_return std::move(what.answer);
  }
  // These lines will never get more replicas from this queue, so a retry must write them again.
  if (kept.error().code == errc::unavailable) co_return refuse_unreplicated(by, kept.error().what);
  unanswered_.note(key, std::move(what), env.clock.boot());
  // If the lines are already safe, the request was waiting for a store instead (rule K27).
  const bool is_safe = in_.is_kept(mark.before, mark.serial, mark.as);
  if (needs_replicas && !is_safe && in_.is_kept(mark.before, mark.serial, promise::fast)) {
    // A client that leaves early does not show that anything is wrong with the stores.
    const bool is_overdue = until - env.clock.boot() < answer_within / 2;
    if (is_overdue) co_return refuse_unreplicated(by, std::string(replicas_too_slow));
    co_return refuse(by, {503, std::string(left_before_replicas), rejection::unreported});
  }
  const std::string_view why = is_safe ? store_not_responding : disk_too_slow;
  co_return refuse(by, {503, std::string(why), rejection::unreported});  // No line is lost.
}

// The memory stays reserved until the lines are in a file, because it also limits the inbox.
env::awaitable<result<>> inlet::release_until_safe(kept_mark mark,
                                                   const api::body_release& release) {
  in_.log().hurry(mark.serial);
  CO_TRY(co_await in_.until_kept(mark.before, mark.serial, promise::fast));
  release();
  co_return co_await until_safe(mark);
}

api::push_response inlet::refuse_unreplicated(const push_source& by, std::string reason) {
  reported_unreplicated_ = true;
  loss::report(in_.environment(), "pushes_not_replicated", {.values = {{"reason", reason}}});
  return refuse(by, {503, std::move(reason) + "; try again", rejection::unreported});
}

kept_mark inlet::mark_now(promise as) const {
  const std::uint64_t last = in_.log().inbox().next_serial() - 1;
  return {last, last, ulid::ms_max, as};
}

void inlet::add(batch records, kept_mark& to) {
  const bool durable = to.as == promise::durable;
  const auto how = durable ? ingest::modality::grouped : ingest::modality::fast;
  to.oldest_ms = std::min(to.oldest_ms, records.min().ms());
  const boot_time now = in_.environment().clock.boot();
  to.serial = std::max(to.serial, in_.log().inbox().add_block(std::move(records), {}, how, now));
  in_.received();
}

kept_mark inlet::put(intake::delivery all, const push_source& by, promise as) {
  kept_mark mark = mark_now(as);
  const sender_id from = by.id();
  book().note(by.input, from, all.accepted(), all.bytes());
  if (!all.faults().empty()) {
    const rejection how = all.accepted() > 0 ? rejection::partial : rejection::whole;
    book().note_refused(by.input, from, all.faults().back().why, how, all.refused());
  }
  book().note_cut_labels(by.input, from, all.cut_labels());
  const auto report = [&](loss::kind_code code, std::uint64_t lines) {
    if (lines > 0) book().report(code, by.input, from, lines);
  };
  report("timestamps_replaced", all.redated());
  report("timestamps_invalid", all.unusable_dates());
  if (all.doubtful_dates() > 0) {
    // Many devices can share one name in the access file, so the address is needed too.
    const std::string device = by.name.empty() ? by.ip : by.name + " at " + by.ip;
    book().report("timestamps_doubtful", by.input, from, all.doubtful_dates(),
                  {{"sender", device}});
  }
  report("lines_split", all.split());
  for (batch& b : all.take_records()) add(std::move(b), mark);
  return mark;
}

env::awaitable<result<>> inlet::until_safe(kept_mark mark) {
  if (mark.serial == mark.before) co_return result<>{};
  CO_TRY(co_await in_.until_kept(mark.before, mark.serial, mark.as));
  co_return co_await in_.until_told(mark.oldest_ms);
}

}  // namespace oklog::node
