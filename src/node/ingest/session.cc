// Serves an acknowledged session (see "Sessions" in docs/reference/protocol.md). One task reads and
// validates incoming data and adds it to the inbox. Another task acknowledges the data once it is
// as durable as promised. Many blocks can therefore be in flight, and one sync covers them all.
#include <algorithm>
#include <deque>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "node/ingest/agent_watch.h"
#include "node/ingest/ingester.h"
#include "node/ingest/input_stats.h"
#include "node/ingest/session_terms.h"
#include "node/ingest/session_updates.h"
#include "oklog/ingest/line_source.h"
#include "oklog/record/label_filter.h"
#include "oklog/session/block_check.h"
#include "oklog/session/reply.h"
#include "oklog/session/server.h"

namespace oklog::node {
namespace {

using session::promise;
using session::reason;

constexpr std::size_t turn_bytes_max = 1024ULL * 1024;  // Bytes to read before yielding.
// Smaller blocks are validated on the event loop, because handing them to a thread takes longer.
constexpr std::uint64_t checked_here_bytes_max = 16ULL * 1024;  // In bytes of text.
// Only a stall this long is reported as BUSY, which may send the client to another node.
constexpr duration held_up_after = std::chrono::milliseconds(200);
constexpr duration busy_for = std::chrono::seconds(1);
// The longest time that a fatal error is delayed while earlier data is being acknowledged.
constexpr duration last_answers_max = std::chrono::seconds(10);
constexpr duration stores_heard_within = std::chrono::seconds(30);
constexpr duration held_back_noted_each = std::chrono::seconds(5);
constexpr duration look_again = std::chrono::milliseconds(200);

// The client of a session. It is authorized once, during the greeting, for the whole session.
class session_sender {
 public:
  // `in` and `peer` must outlive this object.
  session_sender(ingester& in, const env::stream& peer, session::promise port);

  // Authorizes the client, and returns the reason if it is rejected. On success, who() is set.
  std::optional<session::refusal> greet(ingester& in, const env::stream& peer,
                                        const session::greeting& g);
  line_sender* who() { return who_ ? &*who_ : nullptr; }
  // The sender's entry in the input statistics.
  tracked_sender& tally() { return noted_; }
  // Counts an error that is reported to the sender, and logs it with rate limiting.
  void note_fault(std::string_view what, reason code, std::string_view why);

  // The following functions require a successful greet(). origin_of() returns the topic, labels and
  // permissions for the session's lines.
  ingest::line_origin origin_of(const session::greeting& g, const env::stream& peer);
  // Returns a NAK if any lines were rejected since the last call.
  std::optional<session::nak> refused_lines(const ingest::line_source& lines);
  bool may_write(const std::string& topic) const { return who_->may_write(topic); }
  // Returns the labels to store for one of the sender's streams.
  const labels_ptr& labels_of(std::uint64_t stream, const labels_ptr& announced);

 private:
  void name_by(const labels_ptr& labels);

  ingester& in_;
  const env::stream& peer_;
  tracked_sender noted_;
  std::optional<line_sender> who_;
  std::unordered_map<std::uint64_t, labels_ptr> changed_labels_;  // Signed and masked.
  std::uint64_t refused_lines_ = 0;
};

session_sender::session_sender(ingester& in, const env::stream& peer, session::promise port)
    : in_(in),
      peer_(peer),
      noted_(in.book(), in.input_name("oklog forward", port), {peer.remote().ip}) {
  noted_.id().port = in.input_name("lines", port);
}

// Identifies the sender by its host label, because many machines may share a token or an address.
void session_sender::name_by(const labels_ptr& labels) {
  const std::string* const host = labels ? labels->find(host_label) : nullptr;
  if (host != nullptr) noted_.id().alias = *host;
}

void session_sender::note_fault(std::string_view what, reason code, std::string_view why) {
  in_.note_fault(peer_.remote(), what, why);
  // Agents handle these by themselves, and they are normal while a cluster starts or is upgraded.
  const bool is_routine =
      code == reason::unavailable || code == reason::not_supported || code == reason::dates;
  // Any edit of a sender's entry ends its sessions. If it has lost access, its next greeting fails.
  const bool must_reconnect = who_ && code == reason::unauthorized;
  noted_.refuse(why, is_routine || must_reconnect ? rejection::unreported : rejection::whole);
}

std::optional<session::refusal> session_sender::greet(ingester& in, const env::stream& peer,
                                                      const session::greeting& g) {
  auto admitted = in.admit(peer, g.token);
  const line_sender* const known = std::get_if<line_sender>(&admitted);
  noted_.id().proof = credential_of(known != nullptr ? &known->client() : nullptr, g.token);
  if (const auto* no = std::get_if<http::refusal>(&admitted)) {
    const reason why = no->status == 403 ? reason::forbidden : reason::unauthorized;
    return session::refusal{static_cast<unsigned>(why), std::string(no->sentence), 0};
  }
  who_.emplace(std::get<line_sender>(std::move(admitted)));
  name_by(g.from.labels);
  const ingest::receiver_options& here = in.receive_options();
  const bool by_line = here.mode == ingest::topic_mode::dynamic && g.from.topic.empty();
  if (g.enc == session::encoding::blocks || by_line) return std::nullopt;
  noted_.id().topic = g.from.topic.empty() ? here.topic : g.from.topic;
  if (may_write(noted_.id().topic)) return std::nullopt;
  return session::refusal{static_cast<unsigned>(reason::forbidden),
                          "you do not have permission to write to this topic", 0};
}

ingest::line_origin session_sender::origin_of(const session::greeting& g, const env::stream& peer) {
  ingest::line_origin from{g.from.topic, g.from.labels, true};
  if (from.labels->find(host_label) == nullptr) {
    std::vector<label> all = from.labels->all();
    all.push_back({std::string(host_label), peer.remote().ip});
    from.labels = std::make_shared<const label_set>(std::move(all), from.labels->cut_names());
  }
  from.labels = who_->sign(filtered_labels(in_.filter(), from.labels));
  noted_.note_cut_labels(from.labels->cut_names());
  if (who_->limited_topics()) {
    from.may_write = [this](std::string_view topic) { return who_->may_write(topic); };
  }
  return from;
}

std::optional<session::nak> session_sender::refused_lines(const ingest::line_source& lines) {
  const std::uint64_t before = std::exchange(refused_lines_, lines.forbidden());
  if (refused_lines_ == before) return std::nullopt;
  return session::nak{
      lines.lines(), static_cast<unsigned>(reason::forbidden),
      std::to_string(refused_lines_ - before) +
          " of the lines sent so far belong to topics that you do not have permission to write to"};
}

const labels_ptr& session_sender::labels_of(std::uint64_t stream, const labels_ptr& announced) {
  name_by(announced);
  const labels_ptr* stored = &announced;
  if (who_->limited_topics() || in_.filter() != nullptr) {
    labels_ptr& own = changed_labels_[stream];
    if (!own) {
      own = filtered_labels(in_.filter(), announced);
      if (who_->limited_topics()) own = who_->sign(own);
    }
    stored = &own;
  }
  if (*stored) noted_.note_cut_labels((*stored)->cut_names());
  return *stored;
}

class open_session {
 public:
  open_session(ingester& in, env::stream& peer, promise port);
  ~open_session() { in_.note_session(-1); }
  open_session(const open_session&) = delete;
  open_session& operator=(const open_session&) = delete;

  // Returns true if all received data got a response, or if a final error was sent to the sender.
  env::awaitable<bool> run(std::string begun);

 private:
  using block = session::server::block;
  // A pending acknowledgement for one block, or for the lines from one read.
  struct owed {
    std::uint64_t n = 0;       // The number of the block, or of the last line.
    std::uint64_t serial = 0;  // 0 if nothing was stored.
    std::uint64_t bytes = 0;
    std::uint64_t oldest_ms = ulid::ms_max;
    boot_time since{};
    std::uint64_t after = 0;  // No batch up to this serial holds any of the data.
  };

  // These functions run in the reader task.
  env::awaitable<void> read_all(std::string begun);
  env::awaitable<bool> until_room();
  void send_busy();
  env::awaitable<result<>> until_more();
  std::vector<block> parse(std::string_view bytes);
  void greet(const session::greeting& g);
  void take_lines(std::string_view text);
  void end_lines();
  using verdict = std::variant<session::checked_block, session::block_fault>;
  env::awaitable<verdict> check(const block& b, session::date_range dates);
  env::awaitable<dates> until_dates_known(bool again);
  env::awaitable<void> take(std::vector<block> blocks);
  bool take_or_refuse(const block& b, verdict found, const dates& may_have);
  void take(const block& b, session::checked_block checked);
  void refuse(const block& b, session::date_range dates, const session::block_fault& fault);
  void refuse_lines();
  void owe(owed what);
  void end_with(reason why, std::string text, std::uint64_t of_block = 0);

  // These functions run in the writer task, which sends the responses.
  env::awaitable<void> answer_all();
  env::awaitable<result<>> settle();
  std::string take_outgoing();
  bool finished() const;
  env::awaitable<void> until_woken();

  boot_time now() const { return in_.environment().clock.boot(); }

  ingester& in_;
  env::stream& peer_;
  promise port_;
  promise promise_ = promise::of_the_port;
  session_sender sender_;
  agent_watch agent_{in_};
  session::server parser_;
  std::optional<ingest::line_source> lines_;
  std::uint64_t owed_lines_ = 0;
  std::uint64_t line_bytes_ = 0;  // The size of the current incomplete line.

  std::deque<owed> owed_;
  std::uint64_t owed_bytes_ = 0;
  std::uint64_t settled_;  // Batches up to this serial number are safely stored.
  session::answers answers_;
  std::string outgoing_;  // Pending messages other than ACKs and NAKs.
  std::optional<session::refusal> final_error_;
  boot_time final_error_since_{};
  bool welcomed_ = false;
  bool ending_ = false;     // True if no more data should be read.
  bool read_done_ = false;  // True once the reader task has ended.
  bool whole_ = false;      // True if the sender closed the connection cleanly.
  bool broken_ = false;     // True if the connection was lost.
  bool idle_ = false;       // True while the writer task is waiting.
  bool bye_sent_ = false;
  std::optional<boot_time> busy_sent_;
  env::event wake_writer_;
  env::event wake_reader_;
  session::greeting greeting_;  // The client's greeting, without its token.
  std::optional<session_updates::subscription> updates_;
};

open_session::open_session(ingester& in, env::stream& peer, promise port)
    : in_(in),
      peer_(peer),
      port_(port),
      sender_(in, peer, port),
      settled_(in.log().inbox().next_serial() - 1),
      wake_writer_(in.environment().loop),
      wake_reader_(in.environment().loop) {
  in_.note_session(1);
}

env::awaitable<bool> open_session::run(std::string begun) {
  auto reading = read_all(std::move(begun));
  auto answering = answer_all();
  co_await env::both(in_.environment().loop, std::move(reading), std::move(answering));
  if (final_error_ && !broken_) {
    const std::string message = format(session::reply(*final_error_));
    co_await graceful_close(in_, peer_, message);
    co_return true;
  }
  co_return !broken_ && owed_.empty();
}

// --- reading -------------------------------------------------------------------------------------

env::awaitable<void> open_session::read_all(std::string begun) {
  std::vector<block> blocks = parse(begun);
  co_await take(std::move(blocks));
  std::string& buffer = in_.read_buffer();
  std::size_t turn = 0;
  while (!ending_) {
    const bool room = co_await until_room();
    if (!room || ending_) break;
    line_sender* const who = sender_.who();
    if (who != nullptr && who->held_back()) {
      agent_.note_held_back();
      auto pacing = env::with_timeout(in_.environment().loop, held_back_noted_each,
                                      "the rate limit", who->until_allowed());
      const auto allowed = co_await std::move(pacing);
      if (!allowed && allowed.error().code == errc::timeout) continue;
      if (!allowed && allowed.error().code == errc::conflict) {
        end_with(reason::unauthorized, allowed.error().what);
      }
      if (!allowed) break;
    }
    const auto n = peer_.read_now(buffer.data(), buffer.size());
    const bool none = !n && n.error().code == errc::busy;
    if (!none && (!n || *n == 0)) {
      whole_ = n.has_value();
      broken_ = !n;
      break;
    }
    if (!none) {
      if (who != nullptr) who->note(*n);
      std::vector<block> came = parse(std::string_view(buffer.data(), *n));
      in_.received();
      co_await take(std::move(came));
      turn += *n;
    }
    if (!none && turn < turn_bytes_max) continue;
    turn = 0;
    auto waiting = none ? until_more() : peer_.wait_readable();
    const auto more = co_await std::move(waiting);
    if (!more) break;
  }
  end_lines();
  read_done_ = true;
  wake_writer_.notify();
}

// Waits until more data can be accepted, and returns false if reading should stop. Sends BUSY
// during a long wait, which also detects senders that have disconnected.
env::awaitable<bool> open_session::until_room() {
  while (!ending_ && owed_bytes_ >= window_of(promise_)) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return false;
    co_await wake_reader_.wait();
  }
  duration patience = held_up_after;
  while (!broken_ && !in_.may_read()) {
    auto waiting = in_.until_may_read();
    auto limited = env::with_timeout(in_.environment().loop, patience, "room", std::move(waiting));
    const auto room = co_await std::move(limited);
    if (room) break;
    if (room.error().code != errc::timeout) co_return false;
    patience = busy_for;
    send_busy();
  }
  const bool stopped = co_await env::is_cancelled();
  co_return !stopped && !broken_;
}

void open_session::send_busy() {
  if (busy_sent_ && now() - *busy_sent_ < busy_for) return;
  busy_sent_ = now();
  in_.sessions().held_up.add();
  outgoing_ += format(session::reply(session::busy{busy_for}));
  wake_writer_.notify();
}

env::awaitable<result<>> open_session::until_more() {
  ingester::idle_sender quiet{[this] { wake_writer_.notify(); },
                              [this] { return idle_ && owed_.empty() && outgoing_.empty(); }};
  const auto place = in_.senders().insert(in_.senders().end(), std::move(quiet));
  if (in_.draining()) wake_writer_.notify();
  std::function<bool()> answered = [this] { return owed_.empty(); };
  auto waiting = in_.places().wait(peer_, std::move(answered));
  result<> ready = co_await std::move(waiting);
  in_.senders().erase(place);
  co_return ready;
}

// Parses all of `bytes` immediately, because they are in a buffer that other connections share.
std::vector<open_session::block> open_session::parse(std::string_view bytes) {
  std::vector<block> blocks;
  while (auto next = parser_.next(bytes)) {
    if (const auto* g = std::get_if<session::greeting>(&*next)) greet(*g);
    if (const auto* l = std::get_if<session::server::lines>(&*next)) take_lines(l->text);
    if (auto* h = std::get_if<session::holdings>(&*next); h && welcomed_)
      agent_.hear(std::move(*h));
    if (auto* l = std::get_if<session::losses>(&*next); l && welcomed_) {
      agent_.hear(std::move(*l), *sender_.who());
    }
    auto* b = std::get_if<block>(&*next);
    if (b != nullptr && welcomed_) blocks.push_back(std::move(*b));
    if (auto* r = std::get_if<session::refusal>(&*next)) {
      end_with(static_cast<reason>(r->code), std::move(r->text));
    }
  }
  return blocks;
}

void open_session::greet(const session::greeting& g) {
  if (auto no = sender_.greet(in_, peer_, g)) {
    end_with(static_cast<reason>(no->code), std::move(no->text));
    return;
  }
  promise_ = g.ack == promise::of_the_port ? port_ : g.ack;
  const session::reply answer = answer_greeting(in_, g, *sender_.who(), port_);
  if (const auto* no = std::get_if<session::refusal>(&answer)) {
    end_with(static_cast<reason>(no->code), no->text);
    return;
  }
  welcomed_ = true;
  outgoing_ += format(answer);
  greeting_ = g;
  greeting_.token.clear();
  if (g.wants_updates) updates_.emplace(in_.updates(), wake_writer_);
  if (in_.members().clock_wrong()) send_busy();
  wake_writer_.notify();
  if (g.enc == session::encoding::blocks) return;
  const auto how =
      promise_ == promise::durable ? ingest::modality::grouped : ingest::modality::fast;
  const std::uint64_t stream_id = in_.environment().random.next() & ulid::stream_max;
  lines_.emplace(in_.log().inbox(), how, stream_id, sender_.origin_of(g, peer_));
}

void open_session::take_lines(std::string_view text) {
  if (!lines_) return;  // The session was rejected.
  lines_->feed(text, in_.environment().clock.now(), now());
  sender_.tally().note_lines(*lines_, text.size());
  line_bytes_ += text.size();
  refuse_lines();
  if (lines_->lines() > owed_lines_) {
    owed_lines_ = lines_->lines();
    owe({owed_lines_, lines_->last_serial(), std::exchange(line_bytes_, 0)});
  }
}

// The NAK must precede the ACK that covers these lines.
void open_session::refuse_lines() {
  const auto no = sender_.refused_lines(*lines_);
  if (!no) return;
  in_.sessions().refused.add();
  in_.note_fault(peer_.remote(), "refused lines from a sender", no->text);
  answers_.refuse(*no);
}

// A final line without a newline is accepted only if the sender closed the connection cleanly.
void open_session::end_lines() {
  if (!lines_) return;
  if (!whole_) {
    lines_->abandon();
    return;
  }
  lines_->finish(in_.environment().clock.now(), now());
  sender_.tally().note_lines(*lines_, 0);
  refuse_lines();
  if (lines_->lines() > owed_lines_) owe({lines_->lines(), lines_->last_serial()});
  in_.received();
}

env::awaitable<open_session::verdict> open_session::check(const block& b,
                                                          session::date_range dates) {
  verdict found;
  const auto look = [&] { found = session::check_block(b.bytes, dates, in_.filter()); };
  if (session::text_bytes(b.bytes) <= checked_here_bytes_max) {
    look();
  } else {
    co_await env::offload(in_.environment().loop, look);
  }
  co_return std::move(found);
}

// Waits for a store to report its retention period, which takes a few seconds after startup.
env::awaitable<dates> open_session::until_dates_known(bool again) {
  const boot_time until = now() + stores_heard_within;
  dates may_have = dates_now(in_, again);
  while (!may_have.known && now() < until) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    co_await in_.environment().loop.sleep(look_again);
    may_have = dates_now(in_, again);
  }
  co_return may_have;
}

env::awaitable<void> open_session::take(std::vector<block> blocks) {
  for (const block& b : blocks) {
    const bool room = co_await until_room();
    if (!room) co_return;
    dates may_have = dates_now(in_, b.again);
    auto checking = check(b, may_have.range);
    verdict found = co_await std::move(checking);
    const auto* dated = std::get_if<session::block_fault>(&found);
    if (dated != nullptr && dated->why == reason::dates && !may_have.known) {
      auto waiting = until_dates_known(b.again);
      may_have = co_await std::move(waiting);
      auto again = check(b, may_have.range);
      found = co_await std::move(again);
    }
    in_.sessions().blocks.add();
    if (b.again) in_.sessions().replays.add();
    if (!take_or_refuse(b, std::move(found), may_have)) co_return;
  }
}

// Returns false if the session must end.
bool open_session::take_or_refuse(const block& b, verdict found, const dates& may_have) {
  if (auto* valid = std::get_if<session::checked_block>(&found)) {
    agent_.note_progress();
    take(b, std::move(*valid));
    return true;
  }
  auto& fault = std::get<session::block_fault>(found);
  if (fault.why == reason::damaged) {
    end_with(fault.why, fault.text, b.n);
    return false;
  }
  if (fault.why == reason::dates && !may_have.known) {
    fault = {reason::unavailable, "no store has reported yet whether it keeps lines that old"};
  }
  refuse(b, may_have.range, fault);
  return true;
}

void open_session::take(const block& b, session::checked_block checked) {
  const auto& topics = checked.records.topics();
  sender_.tally().id().topic = topics.size() == 1 ? topics.front() : "";
  for (const session::checked_block::use& u : checked.streams) {
    const session::origin* from = parser_.find(u.stream);
    if (from == nullptr || from->topic != topics[u.topic]) {
      const char* why = from == nullptr
                            ? "the block uses a stream that was not announced in this session"
                            : "the topic differs from the one announced for its stream";
      refuse(b, {}, {reason::content, why});
      return;
    }
    if (!sender_.may_write(from->topic)) {
      refuse(
          b, {},
          {reason::forbidden, "you do not have permission to write to one of the block's topics"});
      return;
    }
    checked.records.label(from->topic, u.stream, sender_.labels_of(u.stream, from->labels));
  }
  sender_.tally().note(checked.records.records(), checked.records.bytes());
  owed what{b.n, 0, b.bytes.size(), checked.records.min().ms()};
  const auto how =
      promise_ == promise::durable ? ingest::modality::grouped : ingest::modality::fast;
  what.serial = in_.log().inbox().add_block(std::move(checked.records),
                                            std::move(checked.text_frame), how, now(), b.again);
  if (what.serial > 0) what.after = what.serial - 1;
  in_.received();
  owe(what);
}

void open_session::refuse(const block& b, session::date_range dates,
                          const session::block_fault& fault) {
  in_.sessions().refused.add();
  sender_.note_fault("refused a block from a sender", fault.why, fault.text);
  session::nak no{b.n, static_cast<unsigned>(fault.why), fault.text};
  if (fault.why == reason::dates) {
    no.time_ms = static_cast<std::uint64_t>(unix_ms(in_.environment().clock.now()));
    no.since_ms = dates.since_ms;
  }
  answers_.refuse(no);
  owe({b.n, 0, b.bytes.size()});
}

void open_session::owe(owed what) {
  what.since = now();
  if (promise_ == promise::replicated) in_.log().hurry(what.serial);
  owed_bytes_ += what.bytes;
  owed_.push_back(what);
  wake_writer_.notify();
}

void open_session::end_with(reason why, std::string text, std::uint64_t of_block) {
  ending_ = true;
  if (final_error_) return;
  if (text != session::probe_refusal) {
    in_.sessions().broken.add();
    sender_.note_fault("closed a sender's session", why, text);
  }
  final_error_ = session::refusal{static_cast<unsigned>(why), std::move(text), of_block};
  final_error_since_ = now();
}

// --- answering -----------------------------------------------------------------------------------

env::awaitable<void> open_session::answer_all() {
  while (true) {
    const auto settled = co_await settle();
    if (!settled && settled.error().code == errc::cancelled) break;
    if (!settled) {
      end_with(reason::unavailable, settled.error().what);
      break;
    }
    const std::string text = take_outgoing();
    if (!text.empty()) {
      const auto written = co_await peer_.write(text);
      broken_ = broken_ || !written;
      if (!written) break;
      continue;
    }
    const bool stopped = co_await env::is_cancelled();
    if (stopped || broken_ || finished()) break;
    co_await until_woken();
  }
  ending_ = true;
  wake_reader_.notify();
  if (read_done_) co_return;
  // Close the connection to wake the reader task, which would otherwise block for as long as the
  // sender waits for a response.
  if (final_error_ && !broken_) {
    const std::string message = format(session::reply(*final_error_));
    (void)co_await peer_.write(message);
  }
  broken_ = true;
  peer_.close();
}

// Acknowledges all data that has reached the durability level that the session promises.
env::awaitable<result<>> open_session::settle() {
  owed last;
  std::uint64_t oldest_ms = ulid::ms_max;
  const std::uint64_t before = settled_;
  const auto is_kept = [this](const owed& data) {
    return in_.is_kept(std::max(data.after, settled_), data.serial, promise_);
  };
  while (!owed_.empty() && is_kept(owed_.front())) {
    last = owed_.front();
    owed_.pop_front();
    owed_bytes_ -= last.bytes;
    oldest_ms = std::min(oldest_ms, last.oldest_ms);
    settled_ = std::max(settled_, last.serial);
    in_.sessions().answer_seconds.observe(in_seconds(now() - last.since));
  }
  if (last.n == 0) co_return result<>{};
  wake_reader_.notify();
  auto telling = in_.until_told(oldest_ms);  // See rule K27.
  CO_TRY(co_await std::move(telling));
  if (promise_ == promise::replicated && in_.log().fell_short(before, settled_)) {
    co_return fail(errc::unavailable, "some of the lines were stored with too few replicas");
  }
  answers_.keep(last.n);
  co_return result<>{};
}

std::string open_session::take_outgoing() {
  // Send BUSY if the disk is slow, but not for replication, which is expected to take time.
  const bool waits = !owed_.empty() && promise_ != promise::replicated;
  if (waits && now() - owed_.front().since >= busy_for) send_busy();
  std::string text = std::exchange(outgoing_, {});
  text += answers_.take();
  if (updates_ && updates_->take_change()) {
    text += format(welcome_now(in_, greeting_, *sender_.who(), port_));
  }
  if (in_.draining() && !bye_sent_ && welcomed_) {
    bye_sent_ = true;
    text += format(session::reply(session::bye{}));
  }
  return text;
}

bool open_session::finished() const {
  const bool waited = final_error_ && now() - final_error_since_ >= last_answers_max;
  return read_done_ && (owed_.empty() || waited);
}

env::awaitable<void> open_session::until_woken() {
  idle_ = true;
  if (owed_.empty()) {
    co_await wake_writer_.wait();
  } else {
    (void)co_await in_.progress().wait_for(look_again);
  }
  idle_ = false;
}

}  // namespace

env::awaitable<bool> serve_session(ingester& in, env::stream& peer, promise port,
                                   std::string begun) {
  open_session session(in, peer, port);
  const bool in_order = co_await session.run(std::move(begun));
  co_return in_order;
}

}  // namespace oklog::node
