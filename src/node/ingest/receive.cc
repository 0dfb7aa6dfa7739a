// Receiving: accept, read, cut into lines, and hold the sender back when we cannot keep up.
//
// All connections share one read buffer: bytes are read only when they are there, and are in the
// inbox before anything is awaited. On the durable port nothing more is read from a connection
// until what came is on disk; meanwhile others may bring theirs, so one sync serves all who wait.
#include <algorithm>
#include <optional>

#include "node/ingest/ingester.h"
#include "node/ingest/input_stats.h"
#include "node/ingest/label_gate.h"
#include "oklog/ingest/line_source.h"
#include "oklog/intake/wrong_port.h"
#include "oklog/loss/kind_table.h"
#include "oklog/session/reply.h"

namespace oklog::node {

namespace {

constexpr duration linger_max = std::chrono::seconds(1);
constexpr duration read_within = std::chrono::milliseconds(200);

env::awaitable<result<>> discard_input(ingester& in, env::stream& from) {
  std::string& buffer = in.read_buffer();
  while (true) {
    CO_TRY(co_await from.wait_readable());
    const auto n = from.read_now(buffer.data(), buffer.size());
    const bool more = n ? *n > 0 : n.error().code == errc::busy;
    if (!more) co_return result<>{};
  }
}

env::awaitable<void> linger(ingester& in, env::stream& to) {
  auto dropping = discard_input(in, to);
  auto ending =
      env::with_timeout(in.environment().loop, linger_max, "the end", std::move(dropping));
  (void)co_await std::move(ending);
}

// graceful_close() without the half-close, for senders that would take it as an acknowledgement.
env::awaitable<void> send_before_reset(ingester& in, env::stream& to, std::string_view message) {
  const auto sent = co_await to.write(message);
  if (!sent) co_return;
  co_await linger(in, to);
  co_await in.environment().loop.sleep(read_within);  // a reset may overtake the message
}

}  // namespace

env::awaitable<void> graceful_close(ingester& in, env::stream& to, std::string_view message) {
  const auto sent = co_await to.write(message);
  if (!sent || !to.shutdown_send()) co_return;
  co_await linger(in, to);
}

namespace {

using session::promise;

constexpr std::size_t read_turn_bytes_max = 1024 * 1024;  // before others have their turn
constexpr std::string_view lines_input = "lines";
// Of a connection, before anything is known of it.
constexpr std::size_t beginning_bytes_max = 8 * 1024;
// Browsers limit URLs to 2 MiB, and send their headers without a pause.
constexpr std::size_t browser_head_bytes_max = std::size_t{2112} * 1024;
constexpr duration browser_headers_wait = std::chrono::seconds(1);
constexpr duration accept_rest = std::chrono::milliseconds(100);

static_assert(ingest::session_greeting == session::greeting_begin);

constexpr std::string_view not_for_requests =
    "HTTP/1.1 400 Bad Request\r\n"
    "Connection: close\r\n"
    "Content-Length: 77\r\n"
    "Content-Type: text/plain; charset=utf-8\r\n"
    "\r\n"
    "this port accepts only log lines; send HTTP requests to the -api port (default 7650)\n";

struct read_turn {
  bool ended = false;   // nothing more will come
  bool broken = false;  // nor did all that was sent
  bool request = false;
  bool session = false;
  bool forbidden = false;  // they may no longer send
  std::string begun;       // of the session
  bool any = false;
  bool all = false;       // nothing more is there now
  std::size_t bytes = 0;  // of lines
};

// `who` is null if the sender was not admitted.
sender_id plain_sender(const ingester& in, const env::stream& from, const line_sender* who) {
  const ingest::receiver_options& lines = in.receive_options();
  return {.ip = from.remote().ip,
          .alias = who != nullptr ? who->signature().value_or("") : "",
          .topic = lines.mode == ingest::topic_mode::dynamic ? "" : lines.topic};
}

// What is there now, into the inbox.
read_turn read_what_is_there(ingester& in, env::stream& from, ingest::line_source& lines) {
  using verdict = ingest::line_source::verdict;
  read_turn turn;
  std::string& buffer = in.read_buffer();
  const env::environment& env = in.environment();
  for (std::size_t total = 0; total < read_turn_bytes_max && in.log().inbox().may_read();) {
    const auto n = from.read_now(buffer.data(), buffer.size());
    if (!n && n.error().code == errc::busy) {
      turn.all = true;
      break;
    }
    if (!n || *n == 0) {
      turn.ended = true;
      turn.broken = !n;
      break;
    }
    total += *n;
    turn.bytes = total;
    turn.any = true;
    const std::string_view bytes(buffer.data(), *n);
    const verdict what = lines.feed(bytes, env.clock.now(), env.clock.boot());
    turn.request = what == verdict::request;
    turn.session = what == verdict::session;
    if (turn.session) turn.begun = std::string(lines.held()).append(bytes);
    if (what != verdict::lines) break;
  }
  return turn;
}

// A stopping node may half-close only here, when all received bytes have been read: a sender that
// has half-closed itself takes that as our close, which is the acknowledgement.
env::awaitable<result<>> wait_for_more(ingester& in, env::stream& from) {
  if (in.draining()) (void)from.shutdown_send();
  ingester::idle_sender quiet{[&from] { (void)from.shutdown_send(); }, [] { return true; }};
  const auto place = in.senders().insert(in.senders().end(), std::move(quiet));
  auto waiting = in.places().wait(from);
  result<> ready = co_await std::move(waiting);
  in.senders().erase(place);
  co_return ready;
}

// What a connection begins with says what it is. It is read also while nothing is taken in: a
// session is told so, and may leave.
env::awaitable<read_turn> read_beginning(ingester& in, env::stream& from) {
  using intake::browser_verdict;
  const env::environment& env = in.environment();
  read_turn turn;
  std::optional<boot_time> headers_deadline;
  while (true) {
    auto wait = headers_deadline ? env::with_timeout(env.loop, *headers_deadline - env.clock.boot(),
                                                     "HTTP headers", wait_for_more(in, from))
                                 : wait_for_more(in, from);
    const auto ready = co_await std::move(wait);
    if (!ready) co_return turn;
    std::string& buffer = in.read_buffer();
    const std::size_t wanted = std::clamp(turn.begun.size(), beginning_bytes_max, buffer.size());
    const auto n = from.read_now(buffer.data(), wanted);
    if (!n && n.error().code == errc::busy) continue;
    turn.ended = !n || *n == 0;
    turn.broken = !n;
    if (turn.ended) co_return turn;
    turn.begun.append(buffer, 0, *n);
    turn.session = turn.begun.starts_with(session::greeting_begin);
    const bool may_become_one = session::greeting_begin.starts_with(turn.begun);
    if (turn.session) co_return turn;
    if (may_become_one) continue;
    const browser_verdict browser = intake::check_for_browser(turn.begun);
    if (browser == browser_verdict::no) co_return turn;
    const bool full = turn.begun.size() > browser_head_bytes_max;
    const bool endless_url = full && turn.begun.find('\n') > beginning_bytes_max;
    turn.request = browser == browser_verdict::yes || endless_url;
    if (turn.request || full) co_return turn;
    if (browser == browser_verdict::unfinished_headers && !headers_deadline) {
      headers_deadline = env.clock.boot() + browser_headers_wait;
    }
  }
}

void end_lines(ingester& in, ingest::line_source& lines, const read_turn& last,
               tracked_sender& tally) {
  if (last.broken) {
    if (lines.held_bytes() > 0) tally.note_cut_off();
    lines.abandon();
  } else {
    lines.finish(in.environment().clock.now(), in.environment().clock.boot());
  }
  tally.note_lines(lines, 0);
  in.received();
}

// Returns what the last turn has found: the end, or something else than lines.
env::awaitable<read_turn> read_lines(ingester& in, env::stream& from, ingest::line_source& lines,
                                     line_sender& who, promise port, tracked_sender& tally) {
  read_turn turn;
  while (true) {
    if (who.held_back()) {
      const auto allowed = co_await who.until_allowed();
      turn.forbidden = !allowed && allowed.error().code == errc::conflict;
      turn.broken = turn.forbidden;
      if (!allowed) break;
    }
    const auto done = co_await in.until_may_read();
    if (!done) break;
    turn = read_what_is_there(in, from, lines);
    if (turn.request || turn.session) co_return turn;
    who.note(turn.bytes);
    tally.note_lines(lines, turn.bytes);
    if (turn.any) in.received();
    if (turn.ended) break;
    if (port == promise::durable && turn.any) {
      const auto synced = co_await in.until_kept(0, lines.last_serial(), port);
      if (!synced) break;
      continue;  // more may have come meanwhile
    }
    auto wait = turn.all ? wait_for_more(in, from) : from.wait_readable();
    const auto ready = co_await std::move(wait);
    if (!ready) break;
  }
  // Stopped while bytes may still lie in the kernel: they were received, so they are ours to keep.
  if (in.draining() && !turn.ended) turn = read_what_is_there(in, from, lines);
  if (in.draining() && !turn.ended && turn.any) {
    in.book().report("sender_disconnected", in.input_name(lines_input, port), tally.id(), 0);
  }
  end_lines(in, lines, turn, tally);
  co_return turn;
}

gauge& connected(ingester& in, promise port) {
  auto& metrics = in.metrics();
  if (port == promise::fast) return metrics.connected_fast;
  return port == promise::durable ? metrics.connected_durable : metrics.connected_bulk;
}

ingest::line_origin plain_origin(const env::stream& from, const line_sender& who) {
  ingest::line_origin origin;
  if (who.limited_topics()) {
    origin.may_write = [&who](std::string_view topic) { return who.may_write(topic); };
  }
  std::vector<label> labels{{std::string(host_label), from.remote().ip}};
  origin.labels = who.sign(std::make_shared<const label_set>(std::move(labels)));
  return origin;
}

// What came of lines, and then the rest of them.
env::awaitable<read_turn> read_lines_from(ingester& in, env::stream& from,
                                          ingest::line_source& lines, line_sender& who,
                                          promise port, read_turn first) {
  if (first.request) co_return first;
  if (!first.begun.empty()) co_await in.labels().wait_briefly();
  (void)co_await in.until_may_read();  // what was received is kept, though we are stopping
  const env::environment& env = in.environment();
  const auto what = lines.feed(first.begun, env.clock.now(), env.clock.boot());
  first.request = what == ingest::line_source::verdict::request;
  if (first.request) co_return first;
  who.note(first.begun.size());
  tracked_sender tally(in.book(), in.input_name(lines_input, port), plain_sender(in, from, &who));
  tally.note_lines(lines, first.begun.size());
  in.received();
  if (first.ended) {
    end_lines(in, lines, first, tally);
    co_return first;
  }
  auto rest = read_lines(in, from, lines, who, port, tally);
  read_turn last = co_await std::move(rest);
  co_return last;
}

// A sender of plain lines takes an orderly close as an acknowledgement, so a reset follows the
// message.
env::awaitable<void> refuse_lines(ingester& in, env::stream& from, const http::refusal& why) {
  const std::string words =
      format(session::reply(session::refusal{why.status, std::string(why.sentence), 0}));
  co_await send_before_reset(in, from, words);
}

// Of a port where all lines go to one topic.
bool may_write_here(const ingester& in, const line_sender& who) {
  const ingest::receiver_options& lines = in.receive_options();
  return lines.mode == ingest::topic_mode::dynamic || who.may_write(lines.topic);
}

// True: the close in order is the acknowledgement.
env::awaitable<bool> serve_lines(ingester& in, env::stream& from, promise port) {
  read_turn first = co_await read_beginning(in, from);
  if (first.session) {
    auto serving = serve_session(in, from, port, std::move(first.begun));
    const bool answered = co_await std::move(serving);
    co_return answered;
  }
  auto admitted = in.admit(from, {});
  const line_sender* const known = std::get_if<line_sender>(&admitted);
  const sender_id sender = plain_sender(in, from, known);
  if (known != nullptr && !may_write_here(in, *known)) {
    constexpr std::string_view why = "you do not have permission to write to this port's topic";
    in.note_fault(from.remote(), "refused lines from a sender", why);
    admitted = http::refusal{403, why};
  }
  if (const auto* no = std::get_if<http::refusal>(&admitted)) {
    if (first.ended && first.begun.empty()) co_return true;  // a probe
    in.book().note_refused(in.input_name(lines_input, port), sender, no->sentence);
    co_await refuse_lines(in, from, *no);
    co_return false;
  }
  line_sender& who = std::get<line_sender>(admitted);
  const std::uint64_t stream_id = in.environment().random.next() & ulid::stream_max;
  const auto how = port == promise::durable ? ingest::modality::durable : ingest::modality::fast;
  ingest::line_source lines(in.log().inbox(), how, stream_id, plain_origin(from, who));
  const std::uint64_t before = in.log().inbox().next_serial() - 1;
  auto reading = read_lines_from(in, from, lines, who, port, std::move(first));
  read_turn end = co_await std::move(reading);
  if (end.session) {
    auto serving = serve_session(in, from, port, std::move(end.begun));
    const bool in_order = co_await std::move(serving);
    co_return in_order;
  }
  if (end.request) {
    in.book().note_refused(in.input_name(lines_input, port), sender,
                           "this is an HTTP request, which must be sent to the -api port (7650)");
    co_await graceful_close(in, from, not_for_requests);
    co_return true;
  }
  if (end.forbidden) co_return false;
  // It comes when everything is where the port promises it.
  const result<> kept = co_await in.until_kept(before, lines.last_serial(), port);
  co_return kept.has_value();
}

env::awaitable<void> serve_sender(ingester& in, std::unique_ptr<env::stream> from,
                                  std::unique_ptr<connection_slots::place> slot, promise port) {
  gauge& count = connected(in, port);
  count.add(1);
  from->reset_unless_closed();  // kill -9 must not look like an acknowledgement
  const auto here = std::move(slot);
  const bool in_order = co_await serve_lines(in, *from, port);
  count.add(-1);
  from->close(!in_order);
}

}  // namespace

env::awaitable<void> accept_senders(ingester& in, env::listener& from, promise port,
                                    env::task_group& connections) {
  const env::environment& env = in.environment();
  while (true) {
    auto accepted = co_await from.accept();
    const auto stopped = co_await env::is_cancelled();
    if (stopped) {
      // Its close in order would say that all was kept.
      if (accepted) (*accepted)->close(true);
      co_return;
    }
    if (!accepted) {
      if (accepted.error().code == errc::cancelled) co_return;
      env.log.warn("cannot accept a connection", {{"err", accepted.error().what}});
      co_await env.loop.sleep(accept_rest);
    } else if (auto slot = in.places().admit(**accepted)) {
      connections.spawn(serve_sender(in, std::move(*accepted), std::move(slot), port));
    } else {
      in.note_refused((*accepted)->remote(), port);
      (*accepted)->close(true);
    }
  }
}

}  // namespace oklog::node
