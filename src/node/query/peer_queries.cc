#include "node/query/peer_queries.h"

#include <algorithm>

#include "node/query/data_searcher.h"
#include "node/query/late_filter.h"
#include "oklog/env/event.h"
#include "oklog/env/task_group.h"
#include "oklog/query/batch_prefilter.h"
#include "oklog/query/series_question.h"
#include "oklog/query/shape.h"
#include "oklog/store/context.h"

namespace oklog::node {

namespace {

constexpr std::string_view frames_type = "application/octet-stream";
constexpr duration costs_alive_every = std::chrono::seconds(1);

// Writes a response in frames (api/part_frames.h), with a keep-alive after `alive_every` of silence
// as long as the search makes progress. After begin(), the last call must be end() or give_up().
class part_writer final : public batch_sink {
 public:
  part_writer(env::environment env, http::responder& out, duration alive_every);

  env::awaitable<result<>> begin(const answer_summary& pinned);
  env::awaitable<result<>> put(batch records) override {
    return put_block(std::move(records), api::part_kind::block);
  }
  env::awaitable<result<>> put_block(batch records, api::part_kind kind);
  env::awaitable<result<>> put_tally(const api::late_tally& tally) {
    return write(api::part_kind::late_tally, api::pack_late_tally(tally));
  }
  env::awaitable<result<>> unread(api::unread_part part) override;
  env::awaitable<result<>> put_sums(std::string packed) override {
    return write(api::part_kind::sums, std::move(packed));
  }
  env::awaitable<result<>> put_stops(const std::vector<neighbour_stop>& stops) {
    return write(api::part_kind::alive, api::pack_stops(stops));
  }
  void note_progress() override { progress_ = env_.clock.boot(); }
  void note_reached(const ulid& id) override { given_ = api::pack_reached(id); }
  // Notes that a stream has sent all older lines. The next keep-alive or say_given() reports this.
  void note_given(std::uint64_t before_ms) { given_ = api::pack_given(before_ms); }
  env::awaitable<result<>> say_given() { return write(api::part_kind::alive, given_); }
  env::awaitable<void> end(const answer_summary& all);
  env::awaitable<void> give_up();  // Aborts, so the other node sees a broken connection.

 private:
  env::awaitable<result<>> write(api::part_kind kind, std::string bytes);
  env::awaitable<result<>> write_frame(std::string frame);
  env::awaitable<void> say_alive();
  env::awaitable<void> stop_saying();

  env::environment env_;
  http::responder& out_;
  duration alive_every_;
  boot_time written_;
  boot_time progress_;
  std::string given_;
  bool writing_ = false;
  env::event written_one_;
  env::task_group saying_;
};

part_writer::part_writer(env::environment env, http::responder& out, duration alive_every)
    : env_(env),
      out_(out),
      alive_every_(alive_every),
      written_(env.clock.boot()),
      progress_(env.clock.boot()),
      written_one_(env.loop),
      saying_(env.loop) {}

env::awaitable<result<>> part_writer::begin(const answer_summary& pinned) {
  out_.set("Content-Type", frames_type);
  out_.set("Cache-Control", "no-store");
  saying_.spawn(say_alive());
  writing_ = true;
  result<> sent = co_await out_.begin(200);
  writing_ = false;
  if (sent) sent = co_await write(api::part_kind::begun, to_json(pinned));
  co_return sent;
}

env::awaitable<result<>> part_writer::put_block(batch records, api::part_kind kind) {
  const auto pack = [&] { return api::block_frame(records, kind); };
  std::string frame = co_await env::offload(env_.loop, pack);
  co_return co_await write_frame(std::move(frame));
}

env::awaitable<result<>> part_writer::unread(api::unread_part part) {
  co_return co_await write(api::part_kind::unread, api::pack_unread(part));
}

env::awaitable<result<>> part_writer::write(api::part_kind kind, std::string bytes) {
  std::string frame;
  api::append_frame(frame, kind, bytes);
  co_return co_await write_frame(std::move(frame));
}

// Keep-alives and records must not interleave.
env::awaitable<result<>> part_writer::write_frame(std::string frame) {
  while (writing_) {
    co_await written_one_.wait();
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "the client has disconnected");
  }
  writing_ = true;
  const result<> sent = co_await out_.write(frame);
  writing_ = false;
  written_ = env_.clock.boot();
  written_one_.notify();
  co_return sent;
}

env::awaitable<void> part_writer::say_alive() {
  while (true) {
    co_await env_.loop.sleep(alive_every_);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    const boot_time now = env_.clock.boot();
    const bool said = writing_ || now - written_ < alive_every_ / 2;
    if (said || now - progress_ >= api::part_stall) continue;
    const auto sent = co_await write(api::part_kind::alive, given_);
    if (!sent) co_return;
  }
}

// Stops the keep-alives, but never in the middle of a frame.
env::awaitable<void> part_writer::stop_saying() {
  while (writing_) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    co_await written_one_.wait();
  }
  saying_.stop();
  co_await saying_.join();
}

env::awaitable<void> part_writer::end(const answer_summary& all) {
  co_await stop_saying();
  const auto sent = co_await write(api::part_kind::end, to_json(all));
  if (sent) (void)co_await out_.end();
}

env::awaitable<void> part_writer::give_up() {
  co_await stop_saying();
  out_.abort();
}

batch matching(const query& q, const batch& records, const batch_candidates& among,
               late_filter& ages) {
  batch found;
  (void)for_matches(q, q.erased, records, among, [&](record_view r) {
    if (!ages.admit(r.id)) return;
    if (!q.labels) r.labels = nullptr;  // Labels are sent only on request.
    found.add(r);
  });
  return found;
}

// Reports that lines arrived too late to be shown, and repeats the report when there are more.
class late_notes {
 public:
  env::awaitable<result<>> say(part_writer& to, const live_watcher& watcher, boot_time now) {
    const bool due = said_ == 0 || now - said_at_ >= api::stream_alive_every;
    if (watcher.late() == said_ || !due) co_return result<>{};
    said_ = watcher.late();
    said_at_ = now;
    api::unread_part late;
    late.kind = gap_kind::late_lines;
    late.why = api::late_lines;
    co_return co_await to.unread(std::move(late));
  }

 private:
  std::uint64_t said_ = 0;
  boot_time said_at_{};
};

// Sends late matches and their tally to a stream that has requested them. The rate is limited, so
// that a large import is not copied to every rule. Skipped matches are reported as unchecked.
class late_sender {
 public:
  late_sender(part_writer& to, live_watcher& watcher) : to_(to), watcher_(watcher) {}

  env::awaitable<result<>> send(batch matches, boot_time now) {
    busy_until_ = std::max(busy_until_, now);
    if (busy_until_ - now > burst) {
      watcher_.note_unchecked(matches.max().ms());
      co_return result<>{};
    }
    busy_until_ += time_per_byte * static_cast<std::int64_t>(matches.bytes());
    co_return co_await to_.put_block(std::move(matches), api::part_kind::late_block);
  }

  env::awaitable<result<>> send_tally(boot_time now) {
    if (now < next_tally_) co_return result<>{};
    const api::late_tally tally = watcher_.take_tally();
    if (tally.empty()) co_return result<>{};
    next_tally_ = now + tally_interval;
    co_return co_await to_.put_tally(tally);
  }

 private:
  // These allow 1 MB a second after the first 30 MB.
  static constexpr duration time_per_byte = std::chrono::microseconds(1);
  static constexpr duration burst = std::chrono::seconds(30);
  static constexpr duration tally_interval = std::chrono::seconds(1);

  part_writer& to_;
  live_watcher& watcher_;
  boot_time busy_until_{};
  boot_time next_tally_{};
};

// Sends the matches of new batches until the other node disconnects or cannot keep up.
env::awaitable<void> send_new_matches(env::environment env, local_data& local, query& q,
                                      live_watcher& watcher, part_writer& to,
                                      const http::responder& out) {
  late_notes notes;
  late_sender late(to, watcher);
  result<> sent;
  while (sent && !out.cancelled()) {
    to.note_progress();
    const auto records = co_await watcher.next_within(api::stream_alive_every);
    const bool stopped = co_await env::is_cancelled();
    if (stopped || watcher.overrun()) break;
    const bool is_late = records && watcher.is_late();
    late_filter ages(watcher.late_request(), is_late, env.clock.now());
    batch found;
    if (records && ages.needs_search(*records)) {
      q.erased = local.erasures().listed();
      const auto match = [&] { found = matching(q, *records, watcher.candidates(), ages); };
      co_await env::offload(env.loop, match);
      watcher.add_tally(ages.too_old());
    }
    if (!found.empty() && is_late) {
      sent = co_await late.send(std::move(found), env.clock.boot());
    } else if (!found.empty()) {
      sent = co_await to.put(std::move(found));
    }
    if (sent) sent = co_await notes.say(to, watcher, env.clock.boot());
    if (sent) sent = co_await late.send_tally(env.clock.boot());
    if (records && !is_late) {
      to.note_given(records->min().ms());
    } else if (watcher.is_idle()) {
      to.note_given(watcher.looked_before_ms(env.clock.now(), env.clock.boot()));
    }
  }
}

}  // namespace

env::awaitable<std::optional<peer_queries::accepted>> peer_queries::accept(api::part_ask& what,
                                                                           api::half h,
                                                                           http::responder& out) {
  auto pass = co_await slots_.admit_peer_query(out);
  if (!pass) co_return std::nullopt;
  // A node that has lost its disk gets a new ID, and lacks its predecessor's records (rule K19).
  if (!what.node.empty() && what.node != format(members_.self().id)) {
    (void)co_await out.send_error(409, "this request was meant for another node");
    co_return std::nullopt;
  }
  what.q.erased = local_.erasures().listed();
  if (h == api::half::ingest) {
    const auto range = context_range(what.q);
    co_return accepted{std::move(*pass), nullptr, local_.pin_ingester(range.first, range.second)};
  }
  pins::snapshot pin = pins_.find(what.pin);
  if (!pin) {
    (void)co_await out.send_error(410, "the snapshot for this query has expired");
    co_return std::nullopt;
  }
  pinned_data held{{}, what.partitions.empty() ? *pin : pin->only(what.partitions), {}};
  co_return accepted{std::move(*pass), std::move(pin), std::move(held)};
}

env::awaitable<void> peer_queries::answer_part(api::part_ask what, api::half h,
                                               http::responder& out) {
  what.q.context = {};
  const auto asked = co_await accept(what, h, out);
  if (!asked) co_return;
  const pinned_data& held = asked->held;
  part_writer to(env_, out, api::part_alive_every);
  answer_summary first = first_word(what.q, held.covered);
  first.erased = erased_mark(what.q.erased, what.q.from, what.q.to);
  if (what.by) {
    first.field_rules = field_rules;
    first.label_rules = what.q.extracted.label_rules();
    first.shape_rules = shape_rules;
    first.measured = what.by->measured().size() + what.by->condition_count();
  }
  if (what.counted().series) {
    first.field_rules = field_rules;
    first.series_rules = series_rules;
  } else if (what.table) {
    out.set(api::table_header, "1");
  }
  if (local_.disabled().has(shortcut::store_totals)) what.sums.reset();
  if (local_.disabled().has(shortcut::deferred_requests)) what.estimate_only = false;
  if (what.estimate_only) out.set(api::estimate_header, "1");
  what.memory = slots_.tables().memory();
  first.now_ms = static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(env_.clock.now()), 0));
  if (h == api::half::ingest) first.holds_from_ms = held.unconsumed_from_ms();
  if (h == api::half::ingest && what.hashes) {
    const id_stretches queued = co_await local_.searcher().queued(what.q, held);
    out.set(api::queued_header, format_stretches(queued));
  }
  first.stats = co_await local_.searcher().estimate(what.q, held);
  const auto begun = co_await to.begin(first);
  auto all = result<answer_summary>(first);
  if (begun && !what.estimate_only) {
    all = co_await local_.searcher().send_matches(what, h, held, asked->pass.bytes(), to);
  }
  if (!begun || !all) {
    co_await to.give_up();
    co_return;
  }
  co_await to.end(*all);
}

env::awaitable<void> peer_queries::answer_near(api::part_ask what, api::half h,
                                               std::vector<neighbour_ask> asks,
                                               http::responder& out) {
  const auto asked = co_await accept(what, h, out);
  if (!asked) co_return;
  part_writer to(env_, out, api::part_alive_every);
  const answer_summary first{asked->held.covered, {}};
  result<> sent = co_await to.begin(first);
  api::near_answer got;
  if (sent) got = co_await local_.searcher().find_near(what.q, asked->held, asks);
  for (batch& b : got.records) {
    if (sent) sent = co_await to.put(std::move(b));
  }
  if (sent && !got.stops.empty()) sent = co_await to.put_stops(got.stops);
  if (!sent) {
    co_await to.give_up();
    co_return;
  }
  const answer_summary all{got.covered, {}};
  co_await to.end(all);
}

env::awaitable<void> peer_queries::answer_costs(api::part_ask what, api::half h, std::string name,
                                                http::responder& out) {
  const auto asked = co_await accept(what, h, out);
  if (!asked) co_return;
  out.set("Content-Type", "application/json");
  for (const auto& [header, value] : echo_headers(what.q)) out.set(header, value);
  result<> sent = co_await out.begin(200);
  // White space before the JSON lets the other node tell a slow node from a frozen one.
  std::optional<std::string> body;
  env::event finished(env_.loop);
  env::task_group counting(env_.loop);
  counting.spawn(count_costs(what, asked->held, std::move(name), body, finished));
  while (sent && !body) {
    const bool notified = co_await finished.wait_for(costs_alive_every);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    if (!notified) sent = co_await out.write("\n");
  }
  counting.stop();
  co_await counting.join();
  if (sent && body) sent = co_await out.write(*body);
  if (!sent || !body) {
    out.abort();
    co_return;
  }
  (void)co_await out.end();
}

env::awaitable<void> peer_queries::count_costs(const api::part_ask& request,
                                               const pinned_data& held, std::string name,
                                               std::optional<std::string>& body,
                                               env::event& finished) {
  const said_costs said = co_await local_.searcher().find_costs(request, held, std::move(name));
  const std::string mark = erased_mark(request.q.erased, request.q.from, request.q.to);
  const auto pack = [&] { return pack_costs(said.costs, said.covered, said.streams.get(), mark); };
  body = co_await env::offload(env_.loop, pack);
  finished.notify();
}

// The connection is the pin's lease: the pin is dropped when it closes, or after long disuse.
env::awaitable<void> peer_queries::answer_pin(api::pin_ask what, http::responder& out) {
  const bool stands_alone = what.beside.empty();
  if (!stands_alone && !pins_.find(what.beside)) {
    (void)co_await out.send_error(410, "the snapshot given in 'beside' has expired");
    co_return;
  }
  storer& store = local_.store();
  api::store_pin said;
  {
    pinned_data p = local_.pin_store(what.from, what.to);
    if (local_.disabled().has(shortcut::cached_catalogs)) what.known_days.reset();
    if (what.known_days) {
      said.held.store_id = store.log().store_id();
      said.days = store.log().catalogue_by_day(window_of(what.from), window_of(what.to));
    } else {
      said.held = store.log().catalogue(window_of(what.from), window_of(what.to));
      said.extents = extents_of(store.log(), said.held);
    }
    said.said.covered = p.covered;
    said.said.erased = erased_mark(local_.erasures().listed(), what.from, what.to);
    said.token = stands_alone ? pins_.add(std::move(p.stored))
                              : pins_.add_beside(what.beside, std::move(p.stored));
  }
  if (said.token.empty()) {
    co_await slots_.refuse(out, too_many_queries);
    co_return;
  }
  const auto roster = store.roster().on_disk();
  const bool told = roster && store.roster().queue_told();
  const cluster::roster untold = told ? cluster::roster() : store.roster().roster();
  const auto render = [&] {
    if (!told) return api::to_text(said, api::to_json(untold), what.known_days);
    return api::to_text(said, roster->hash == what.known ? "" : *roster->json, what.known_days);
  };
  std::string text = co_await env::offload(env_.loop, render);
  out.set("Content-Type", "application/x-ndjson");
  out.set("Cache-Control", "no-store");
  if (!stands_alone) {
    (void)co_await out.send(200, text);
    co_return;
  }
  result<> sent = co_await out.begin(200);
  if (sent) sent = co_await out.write(text);
  // Free the catalogue, because it may be large and the pin may live for a long time.
  text = std::string();
  what.known_days.reset();
  const std::string token = std::exchange(said, api::store_pin()).token;
  boot_time used = env_.clock.boot();
  while (sent) {
    co_await env_.loop.sleep(api::pin_alive_every);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    const boot_time now = env_.clock.boot();
    if (pins_.in_use(token)) used = now;
    if (now - used >= api::pin_unused_max) break;
    sent = co_await out.write("\n");
  }
  pins_.drop(token);
  out.abort();
}

// The watcher starts in the same loop iteration in which the history is pinned. The batch that is
// open at that time is sent again when it is sealed, and the other node deduplicates it by ID.
env::awaitable<void> peer_queries::answer_live(query q, api::late_request late,
                                               http::responder& out) {
  if (streams_ >= stream_parts_max) {
    co_await slots_.refuse(out, too_many_streams);
    co_return;
  }
  api::part_ask what;
  what.q = q;
  what.q.context = {};
  what.q.to = ulid_max;
  what.q.order = output_order::ascending;
  what.q.limit = no_limit;
  admission::pass pass;
  if (q.from_given) {
    auto admitted = co_await slots_.admit_peer_query(out);
    if (!admitted) co_return;
    pass.emplace(std::move(*admitted));
  }
  const scoped_count streaming(streams_);
  live_watcher watcher(live_, env_.loop, slots_.limits().stream_queue);
  watcher.ask_only(what.q);
  watcher.request_late(late);
  watcher.on_overrun([&out] { out.abort(); });
  what.q.erased = local_.erasures().listed();
  pinned_data p;
  if (q.from_given) p = local_.pin_ingester(q.from, ulid_max);
  const std::int64_t pinned_at = std::max<std::int64_t>(unix_ms(env_.clock.now()), 0);
  part_writer to(env_, out, api::stream_alive_every);
  const answer_summary first = first_word(q, p.covered);
  result<> sent = co_await to.begin(first);
  if (sent && q.from_given) {
    watcher.miss_when_full(true);
    const auto history =
        co_await local_.searcher().send_matches(what, api::half::ingest, p, pass->bytes(), to);
    if (!history) sent = history.error();
    watcher.miss_when_full(false);
  }
  p = {};
  pass.reset();
  // Lines that overflowed the queue may be in the stores by now, so the other node queries the
  // stores and then reconnects to this node.
  const auto missed = watcher.take_missed();
  to.note_given(missed ? missed->ms() : static_cast<std::uint64_t>(pinned_at));
  if (sent) sent = co_await to.say_given();
  if (missed) sent = fail(errc::unavailable, "lines arrived faster than the client read them");
  if (sent) co_await send_new_matches(env_, local_, what.q, watcher, to, out);
  co_await to.give_up();
}

}  // namespace oklog::node
