#include "ports/fluent_connection.h"

#include <algorithm>
#include <deque>
#include <utility>

#include "oklog/access/shared_key.h"
#include "oklog/base/size_text.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"
#include "oklog/intake/fluent_pieces.h"
#include "oklog/intake/proxy_header.h"
#include "ports/fluent_greeting.h"

namespace oklog::node {
namespace {

constexpr std::size_t fluent_read_bytes = 64ULL * 1024;
constexpr std::size_t fluent_turn_bytes_max = 1024ULL * 1024;  // The most to read before parsing.
// This is the default limit of Fluentd's file buffer. The tag and the options are in addition.
constexpr std::uint64_t chunk_bytes_max = 256ULL * 1024 * 1024;
constexpr std::uint64_t message_bytes_max = chunk_bytes_max + 64ULL * 1024;
// Only one message at a time may exceed this size, either as it is sent or after decompression.
constexpr std::uint64_t huge_bytes = intake::fluent_whole_bytes_max;
constexpr std::uint64_t json_bytes_max = huge_bytes;  // JSON must be converted as a whole.
constexpr std::size_t stored_chunks_max = 1000;
// To limit memory use, at most `places` messages that are compressed or larger than this are
// processed at the same time.
constexpr std::size_t small_bytes_max = 2ULL * 1024 * 1024;
constexpr unsigned places = 4;
// Smaller input is decoded on the event loop instead of the thread pool.
constexpr std::size_t decoded_here_bytes_max = 32ULL * 1024;
constexpr duration message_wait = std::chrono::minutes(5);  // The time to receive each 64 MiB.
constexpr duration idle_wait = std::chrono::hours(24);      // Some containers log only rarely.
constexpr duration ack_wait = std::chrono::minutes(1);      // The time limit to write an ack.

constexpr std::size_t ping_bytes_max = 16ULL * 1024;
constexpr duration greeting_wait = std::chrono::seconds(10);
// A TLS client starts its handshake immediately, but a plaintext client waits for our HELO.
constexpr duration kind_wait = std::chrono::milliseconds(300);
constexpr duration kind_look_every = std::chrono::milliseconds(50);
constexpr duration silence_reported_after = std::chrono::seconds(5);
constexpr std::string_view may_await_handshake =
    "a client has connected but sent nothing. Unless it is idle, it has a shared key and is "
    "waiting for a handshake. Start the node with -ingest.fluent-key, or remove the client's key";

bool is_packed(const intake::fluent_message& m) {
  return !m.packing.empty();
}

bool needs_own_delivery(const intake::fluent_message& m) {
  return !m.chunk.empty() || is_packed(m) || m.entries.size() > huge_bytes;
}

error with_size_advice(error cause, bool is_json) {
  if (cause.code != errc::no_space) return cause;
  if (is_json) return fail(cause.code, cause.what + ". Send smaller messages, or use MessagePack");
  return fail(cause.code, "the chunk exceeds " + limit_text(chunk_bytes_max) + ". " +
                              std::string(intake::smaller_chunks_advice));
}

}  // namespace

// Messages that are stored as one delivery, or one piece of a message.
struct decoded_messages {
  intake::delivery_options terms;
  std::vector<intake::fluent_message> from;
  intake::fluent_arrival now;
  std::optional<intake::delivery> all;
  std::optional<std::uint64_t> arrival_key = {};
  intake::fluent_decoding outcome = intake::fluent_decoding::complete;  // That of the last message.

  void run(intake::fluent_sender& sender) {
    all.emplace(std::move(terms));
    all->set_key(from.front().chunk);
    for (const auto& m : from) outcome = intake::decode_fluent(m, now, sender, *all);
    arrival_key = all->arrival_key();
  }
  void run(intake::fluent_pieces& pieces) {
    all.emplace(std::move(terms));
    all->set_key(from.front().chunk);
    pieces.decode_next(now, *all);
    arrival_key = all->arrival_key();
  }
  bool is_small() const {
    std::size_t bytes = 0;
    for (const intake::fluent_message& m : from) bytes += m.entries.size();
    return bytes <= decoded_here_bytes_max && std::none_of(from.begin(), from.end(), is_packed);
  }
};

fluent_connection::fluent_connection(fluent_port_state& shared, env::stream& from)
    : shared_(shared),
      from_(from),
      env_(shared.to.environment()),
      noted_(shared.to.book(), shared.input, {from.remote().ip}),
      end_(message_bytes_max) {}

fluent_connection::~fluent_connection() {
  give_place_back();
}

env::awaitable<bool> fluent_connection::run() {
  auto serving = serve();
  const result<> end = co_await std::move(serving);
  const bool stopped = co_await env::is_cancelled();
  if (stopped && who_) {
    read_rest();
    end_.begin();
    if (json_end_) json_end_->begin();
    auto taking = take_messages();
    (void)co_await std::move(taking);  // The client resends any unacknowledged chunk.
  }
  if (who_) put_lines(sender_.parts.take_all());
  if (stopped) co_return false;
  const auto is_fault = [](errc why) {
    return why == errc::invalid || why == errc::no_space || why == errc::timeout;
  };
  if (end || !is_fault(end.error().code)) {
    // JSON messages may be followed by white space.
    if (who_ && trim_right(held_, " \t\r\n").size() > used_) noted_.note_cut_off();
    co_return end.has_value();
  }
  shared_.to.book().note_refused(shared_.input, noted_.id(), end.error().what, rejection::whole,
                                 rejected_lines_);
  if (const auto times = shared_.complaints.note(env_.clock.boot())) {
    env_.log.warn(
        "closed the connection of a Fluent Forward client",
        {{"client", format(from_.remote())}, {"why", end.error().what}, {"times", times}});
  }
  co_return false;
}

env::awaitable<result<>> fluent_connection::serve() {
  if (!shared_.key.empty()) {
    auto greeting = greet();
    CO_TRY(co_await std::move(greeting));
  } else {
    co_await check_for_silence();
  }
  bool any = !held_.empty();  // Bytes may already have arrived after the handshake.
  while (true) {
    if (!any) {
      auto reading = read_more();
      CO_TRY_LET(any, co_await std::move(reading));
      if (!any) co_return result<>{};
    }
    any = false;
    if (!who_) {
      if (intake::find_proxy_signature(held_) == intake::proxy_signature::present) {
        co_return fail(errc::invalid, "only syslog and GELF ports accept the PROXY protocol");
      }
      CO_TRY(admit());
      if (intake::is_fluent_json(held_)) json_end_.emplace(json_bytes_max);
    }
    auto taking = take_messages();
    CO_TRY(co_await std::move(taking));
  }
}

// --- greeting ------------------------------------------------------------------------------------

env::awaitable<void> fluent_connection::until_kind_known() {
  const boot_time until = env_.clock.boot() + (shared_.tls_alone ? greeting_wait : kind_wait);
  while (!from_.secure() && env_.clock.boot() < until) {
    auto waiting = from_.wait_readable();
    const auto ready =
        co_await env::with_timeout(env_.loop, kind_look_every, "a client", std::move(waiting));
    const bool silent = !ready && ready.error().code == errc::timeout;
    if (!silent) co_return;
  }
}

// The connection stays open, because a client that has nothing to send looks the same.
env::awaitable<void> fluent_connection::check_for_silence() {
  auto waiting = shared_.places->wait(from_);
  const auto ready =
      co_await env::with_timeout(env_.loop, silence_reported_after, "a client", std::move(waiting));
  if (ready || ready.error().code != errc::timeout) co_return;
  // Docker opens a connection for every container, however quiet it is.
  if (!shared_.senders.contains(from_.remote().ip)) {
    noted_.refuse(may_await_handshake, rejection::unreported);
  }
  if (const auto times = shared_.silent_clients.note(env_.clock.boot())) {
    env_.log.warn(
        "a Fluent Forward client may be waiting for a shared key handshake",
        {{"client", format(from_.remote())}, {"why", may_await_handshake}, {"times", times}});
  }
}

// The nonce is unpredictable to anyone who does not know the shared key.
std::string fluent_connection::nonce() const {
  constexpr std::size_t digits = 32;
  const std::string number = std::to_string(env_.random.next());
  return access::prove_key({number, "nonce", ""}, shared_.key).substr(0, digits);
}

env::awaitable<result<>> fluent_connection::greet() {
  co_await until_kind_known();
  if (shared_.tls_alone && !from_.secure()) {
    // A failed handshake has already been reported, and a health check sends nothing.
    char first = 0;
    const auto n = from_.read_now(&first, 1);
    if (n ? *n == 0 : n.error().code != errc::busy) {
      co_return fail(errc::closed, "the connection ended before TLS was established");
    }
    co_return fail(errc::invalid, "this port requires TLS. Enable TLS in the client");
  }
  const fluent_greeting greeting(shared_.key, nonce());
  const std::string helo = greeting.helo();
  // A client without a key may already have sent its lines and left, which must be reported.
  (void)co_await from_.write(helo);
  intake::msgpack_end end(ping_bytes_max);
  std::optional<std::size_t> size;
  while (!size) {
    auto reading = read_more();
    auto limited =
        env::with_timeout(env_.loop, greeting_wait, "a PING (shared key)", std::move(reading));
    CO_TRY_LET(const bool more, co_await std::move(limited));
    if (!more) co_return fail(errc::closed, "the client disconnected before its PING");
    const auto found = end.find(held_);
    if (!found) co_return fail(errc::invalid, std::string(no_ping));
    size = *found;
  }
  const fluent_greeting::answer said = greeting.check(std::string_view(held_).substr(0, *size));
  held_.erase(0, *size);
  const result<> sent = co_await from_.write(said.pong);
  if (!said.why.empty()) co_return fail(errc::invalid, said.why);
  co_return sent;
}

result<> fluent_connection::admit() {
  const authorizer::sender who{from_.remote().ip, from_.certified_name(), from_.secure(), {}};
  TRY_LET(admitted_sender found, shared_.to.admit(who, shared_.input, who.ip));
  who_.emplace(std::move(found));
  noted_.id() = who_->by.id();
  return {};
}

// --- reading -------------------------------------------------------------------------------------

env::awaitable<result<bool>> fluent_connection::read_more() {
  const std::size_t before = held_.size();
  while (true) {
    if (who_ && who_->who.held_back()) {
      auto allowed = who_->who.until_allowed();
      CO_TRY(co_await std::move(allowed));
    }
    const std::size_t at = held_.size();
    held_.resize(at + fluent_read_bytes);
    const auto n = from_.read_now(held_.data() + at, fluent_read_bytes);
    held_.resize(at + (n ? *n : 0));
    if (n && at == 0) begun_ = env_.clock.boot();
    if (n && who_) who_->who.note(*n);
    if (n) pace_.note_bytes(*n);
    const bool none = !n && n.error().code == errc::busy;
    const bool any = held_.size() > before;
    if (!n && !none && any) co_return true;  // Keep the bytes that arrived before a reset.
    if (!n && !none) co_return n.error();
    if (n && *n == 0) co_return any;
    if (any && (none || held_.size() - before >= fluent_turn_bytes_max)) co_return true;
    if (!none) continue;
    auto waiting = until_readable();
    CO_TRY(co_await std::move(waiting));
  }
}

env::awaitable<result<>> fluent_connection::until_readable() {
  if (held_.empty()) std::string().swap(held_);  // Thousands may be idle, so free the buffer.
  while (true) {
    duration patience = idle_wait;
    if (!held_.empty()) patience = message_time_left();
    if (!sender_.parts.empty()) patience = std::min(patience, intake::fluent_parts::patience);
    if (has_place_) patience = std::min(patience, pace_.left());
    const boot_time waiting_since = env_.clock.boot();
    auto waiting = shared_.places->wait(from_);
    const auto ready = co_await env::with_timeout(env_.loop, std::max(patience, duration::zero()),
                                                  "the rest of a message", std::move(waiting));
    if (has_place_) pace_.note_wait(env_.clock.boot() - waiting_since);
    const bool late = !ready && ready.error().code == errc::timeout;
    if (!late) co_return ready;
    put_lines(sender_.parts.take_old(env_.clock.boot()));
    const bool begun = !held_.empty() && message_time_left() <= duration::zero();
    if (begun) co_return ready;
    if (pace_.has_expired()) {
      co_return fail(errc::timeout, "a large message stalled or arrived too slowly");
    }
  }
}

duration fluent_connection::message_time_left() const {
  const auto periods = static_cast<int>(1 + held_.size() / huge_bytes);
  return periods * message_wait - (env_.clock.boot() - begun_);
}

// Reads the data left in the kernel's buffer, because the client will not resend it.
void fluent_connection::read_rest() {
  const std::size_t limit = held_.size() + fluent_turn_bytes_max;
  while (held_.size() < limit) {
    const std::size_t at = held_.size();
    held_.resize(at + fluent_read_bytes);
    const auto n = from_.read_now(held_.data() + at, fluent_read_bytes);
    held_.resize(at + (n ? *n : 0));
    if (!n || *n == 0) return;
  }
}

// --- keeping -------------------------------------------------------------------------------------

env::awaitable<result<>> fluent_connection::take_messages() {
  messages together;
  std::deque<std::string> converted;  // The JSON messages as MessagePack.
  result<> fault;
  std::size_t at = used_;
  while (true) {
    const std::string_view rest = std::string_view(held_).substr(at);
    const auto size = json_end_ ? json_end_->find(rest) : end_.find(rest);
    if (!size) fault = with_size_advice(size.error(), json_end_.has_value());
    if (!size || !*size) break;
    end_.begin();
    std::string_view message = rest.substr(0, **size);
    if (json_end_) {
      json_end_->begin();
      result<std::string> packed = std::string();
      const auto convert = [&] { packed = intake::msgpack_of_json(message); };
      if (message.size() <= decoded_here_bytes_max) {
        convert();
      } else {
        co_await env::offload(env_.loop, [&] { convert(); });
      }
      if (!packed) {
        fault = packed.error();
        break;
      }
      message = converted.emplace_back(std::move(*packed));
    }
    const auto m = intake::read_fluent(message);
    if (!m) {
      fault = m.error();
      break;
    }
    if (needs_own_delivery(*m) && !together.empty()) {
      auto keeping = keep(std::exchange(together, {}), at);
      CO_TRY(co_await std::move(keeping));
    }
    together.push_back(*m);
    at += **size;
    if (!needs_own_delivery(*m)) continue;
    auto keeping = keep(std::exchange(together, {}), at);
    CO_TRY(co_await std::move(keeping));
  }
  auto keeping = keep(std::move(together), at);
  CO_TRY(co_await std::move(keeping));
  held_.erase(0, std::exchange(used_, 0));
  if (at > 0) begun_ = env_.clock.boot();
  if (!fault) co_return fault;
  if (at > 0 && has_huge_place_) held_.shrink_to_fit();
  if (held_.size() <= small_bytes_max) {
    give_place_back();
  } else if (std::max<std::uint64_t>(held_.size(), end_.least_size()) <= huge_bytes) {
    auto place = until_place();
    CO_TRY(co_await std::move(place));
  } else {
    auto place = until_huge_place();
    CO_TRY(co_await std::move(place));
    // Growing by reallocation would need twice the memory. Unused pages cost nothing.
    held_.reserve(message_bytes_max + 2 * fluent_turn_bytes_max);
  }
  co_return result<>{};
}

env::awaitable<result<>> fluent_connection::keep(messages all, std::size_t end) {
  if (all.empty()) co_return result<>{};
  if (std::any_of(all.begin(), all.end(), is_packed)) {
    auto place = until_place();
    (void)co_await std::move(place);  // Store the received data even during shutdown.
  }
  auto room = shared_.to.until_may_read();
  (void)co_await std::move(room);  // Cancellation is ignored here as well.
  decoded_messages job = new_job(std::move(all));
  if (job.is_small()) {
    job.run(sender_);
  } else {
    co_await env::offload(env_.loop, [&] { job.run(sender_); });
  }
  used_ = end;
  const intake::fluent_message& first = job.from.front();
  // A sender that wants an ack still has its chunk, and must keep it unless all of it can be read.
  if (job.outcome == intake::fluent_decoding::unreadable && !first.chunk.empty()) {
    rejected_lines_ = first.size;
    co_return fail(errc::invalid, job.all->faults().back().why);
  }
  if (job.outcome == intake::fluent_decoding::needs_pieces) {
    auto storing = keep_in_pieces(first);
    const result<> stored = co_await std::move(storing);
    if (!stored && first.chunk.empty()) noted_.note_cut_off();  // The node is stopping.
    CO_TRY(stored);
  } else {
    auto storing = store(job);
    CO_TRY(co_await std::move(storing));
  }
  if (first.chunk.empty()) co_return result<>{};
  auto saying = acknowledge(first.chunk);
  co_return co_await std::move(saying);
}

decoded_messages fluent_connection::new_job(messages all) {
  return {shared_.to.terms_of(who_->by, who_->who),
          std::move(all),
          {env_.clock.boot(), env_.clock.now()},
          {}};
}

env::awaitable<result<>> fluent_connection::store(decoded_messages& job) {
  if (job.arrival_key) co_await shared_.to.recall_first_arrival(*job.arrival_key, *job.all);
  const bool wants_ack = !job.from.front().chunk.empty();
  const auto as = wants_ack ? session::promise::durable : session::promise::fast;
  const kept_mark mark = shared_.to.put(std::move(*job.all), who_->by, as);
  if (shared_.senders.size() >= input_stats::peers_max) shared_.senders.clear();
  shared_.senders.insert(who_->by.ip);
  if (!wants_ack) co_return result<>{};
  auto safe = shared_.to.until_safe(mark);
  co_return co_await std::move(safe);
}

env::awaitable<result<>> fluent_connection::check_pieces(const intake::fluent_message& message) {
  intake::fluent_pieces pieces(message);
  result<> readable;
  while (!pieces.at_end()) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "stopped");
    co_await env::offload(env_.loop, [&] { readable = pieces.skip_next(); });
  }
  if (!readable) rejected_lines_ = message.size;
  co_return readable;
}

env::awaitable<result<>> fluent_connection::keep_in_pieces(const intake::fluent_message& message) {
  auto place = until_huge_place();
  CO_TRY(co_await std::move(place));
  std::deque<hash128>& stored = shared_.stored_chunks;
  hash128 key;
  if (!message.chunk.empty()) {
    std::string identity = who_->by.name + "\n" + who_->by.ip + "\n" + who_->by.topic + "\n";
    identity.append(message.tag).append("\n").append(message.chunk);
    co_await env::offload(env_.loop, [&] { key = xxh3_128(message.entries, xxh3_64(identity)); });
    if (std::ranges::find(stored, key) != stored.end()) co_return result<>{};
    // Store nothing of a chunk that will be rejected, because its sender may retry it for days.
    auto checking = check_pieces(message);
    CO_TRY(co_await std::move(checking));
  }
  intake::fluent_pieces pieces(message);
  while (!pieces.at_end()) {
    auto room = shared_.to.until_may_read();
    CO_TRY(co_await std::move(room));
    decoded_messages job = new_job(messages(1, message));
    co_await env::offload(env_.loop, [&] { job.run(pieces); });
    auto storing = store(job);
    CO_TRY(co_await std::move(storing));
  }
  if (!message.chunk.empty()) stored.push_back(key);
  if (stored.size() > stored_chunks_max) stored.pop_front();
  co_return result<>{};
}

env::awaitable<result<>> fluent_connection::acknowledge(std::string_view chunk) {
  std::string words = fluent_ack(chunk);
  if (json_end_) words = intake::fluent_json_ack(chunk);
  auto saying = from_.write(words);
  co_return co_await env::with_timeout(env_.loop, ack_wait, "sending an acknowledgement",
                                       std::move(saying));
}

void fluent_connection::put_lines(std::vector<intake::fluent_line> lines) {
  if (lines.empty()) return;
  intake::delivery all(shared_.to.terms_of(who_->by, who_->who));
  intake::add_parts(std::move(lines), all);
  shared_.to.put(std::move(all), who_->by, session::promise::fast);
}

env::awaitable<result<>> fluent_connection::until_place() {
  while (!has_place_ && shared_.large >= places) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "stopped");
    co_await shared_.freed.wait();
  }
  if (!has_place_) ++shared_.large;
  has_place_ = true;
  co_return result<>{};
}

env::awaitable<result<>> fluent_connection::until_huge_place() {
  auto place = until_place();
  CO_TRY(co_await std::move(place));
  while (!has_huge_place_ && shared_.has_huge_message) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "stopped");
    co_await shared_.freed.wait();
    begun_ = env_.clock.boot();  // The sender is not to blame for this wait.
  }
  shared_.has_huge_message = has_huge_place_ = true;
  co_return result<>{};
}

void fluent_connection::give_place_back() {
  if (!has_place_) return;
  if (std::exchange(has_huge_place_, false)) shared_.has_huge_message = false;
  has_place_ = false;
  pace_ = {};
  --shared_.large;
  shared_.freed.notify();
}

}  // namespace oklog::node
