#include "ports/syslog_connection.h"

#include <algorithm>
#include <utility>

#include "oklog/base/version.h"
#include "oklog/env/task_group.h"
#include "oklog/intake/gelf.h"
#include "oklog/intake/syslog.h"
#include "oklog/intake/wrong_port.h"

namespace oklog::node {
namespace {

using session::promise;

constexpr std::size_t syslog_read_bytes = std::size_t{256} * 1024;
constexpr std::size_t syslog_first_bytes_max = 4096;
// After reading this many bytes from one connection, the port serves the other connections.
constexpr std::size_t syslog_turn_bytes_max = syslog_read_bytes;
// Limits the total size of incomplete messages across all connections to a port.
constexpr std::size_t held_bytes_max = std::size_t{128} * 1024 * 1024;
// Smaller incomplete messages may wait indefinitely, because even 4,096 of them fit in that limit.
constexpr std::size_t unpaced_bytes_max = held_bytes_max / 4096;
constexpr duration relp_answer_wait = std::chrono::minutes(1);  // The time limit for a write.

constexpr std::string_view relp_accepted = "200 OK";
constexpr std::string_view relp_greeting =
    "200 OK\nrelp_version=0\nrelp_software=oklog," OKLOG_VERSION "\ncommands=syslog";
// This frame notifies the sender that the server is closing and that it should reconnect.
constexpr std::string_view relp_server_close = "0 serverclose 0\n";

std::unique_ptr<intake::frame_rule> frames_of(const syslog_port_state& shared) {
  if (shared.relp) return std::make_unique<intake::relp_frames>();
  if (shared.gelf) return std::make_unique<intake::nul_frames>();
  return nullptr;
}

}  // namespace

std::unique_ptr<intake::message_reader> make_message_reader(const syslog_listen& at) {
  if (at.gelf) return std::make_unique<intake::gelf_reader>();
  intake::syslog_parse_options terms;
  terms.node_zone = at.node_zone;
  return std::make_unique<intake::syslog_reader>(std::move(terms));
}

syslog_port_state::syslog_port_state(inlet& t, const syslog_listen& at)
    : to(t), relp(at.by == syslog_way::relp), gelf(at.gelf), reader(make_message_reader(at)) {}

syslog_connection::syslog_connection(syslog_port_state& shared, env::stream& from)
    : shared_(shared),
      from_(from),
      env_(shared.to.environment()),
      peer_(from.remote().ip),
      noted_(shared.to.book(), shared.input, {peer_}),
      rule_(frames_of(shared)) {
  if (rule_) cutter_.emplace(*rule_);
}

syslog_connection::~syslog_connection() {
  shared_.held_bytes -= held_;
}

env::awaitable<bool> syslog_connection::run() {
  auto serving = serve();
  const result<> end = co_await std::move(serving);
  const bool stopped = co_await env::is_cancelled();
  if (!http_refusal_.empty()) {
    co_await shared_.to.close_with(from_, http_refusal_);
    co_return true;
  }
  if (who_ && !shared_.relp) {  // Store the rest, since only RELP senders resend data.
    if (stopped) (void)read_what_is_there();
    take_rest(true);
  }
  if (end || stopped) co_return !stopped;
  if (end.error().code == errc::invalid || end.error().code == errc::no_space) {
    noted_.refuse(end.error().what);
  }
  co_return false;
}

env::awaitable<result<>> syslog_connection::until_readable() {
  std::function<bool()> answered = [this] { return !busy_; };
  auto waiting = shared_.places->wait(from_, std::move(answered));
  const boot_time waiting_since = env_.clock.boot();
  const bool is_paced = held_ > unpaced_bytes_max;
  std::optional<boot_time> deadline = syslog_.deadline();
  if (is_paced) {
    deadline = std::min(deadline.value_or(boot_time::max()), waiting_since + pace_.left());
  }
  if (!deadline) co_return co_await std::move(waiting);
  const duration left = std::max(*deadline - waiting_since, duration(1));
  const auto ready = co_await env::with_timeout(env_.loop, left, "a separator", std::move(waiting));
  if (is_paced) pace_.note_wait(env_.clock.boot() - waiting_since);
  if (ready || ready.error().code != errc::timeout) co_return ready;
  if (!pace_.has_expired()) co_return result<>{};
  // As when the shared buffer is full, run() reports this error and resets the connection.
  co_return fail(errc::no_space, "a large message stalled or arrived too slowly");
}

env::awaitable<result<bool>> syslog_connection::read_first_bytes() {
  while (true) {
    CO_TRY(co_await until_readable());
    first_bytes_.resize(syslog_first_bytes_max);
    const auto n = from_.read_now(first_bytes_.data(), first_bytes_.size());
    first_bytes_.resize(n ? *n : 0);
    if (n || n.error().code != errc::busy) co_return !first_bytes_.empty();
  }
}

env::awaitable<result<>> syslog_connection::serve() {
  // A health check is not a rejected sender, and the listener reports failed TLS handshakes.
  CO_TRY_LET(const bool has_data, co_await read_first_bytes());
  if (!has_data) co_return result<>{};
  CO_TRY(admit());
  while (true) {
    if (who_->who.held_back()) {
      auto allowed = who_->who.until_allowed();
      CO_TRY(co_await std::move(allowed));
    }
    auto room = shared_.to.until_may_read();
    CO_TRY(co_await std::move(room));
    CO_TRY_LET(const turn last, read_what_is_there());
    who_->who.note(last.bytes);
    const std::optional<boot_time> deadline = syslog_.deadline();
    if (last.all && deadline && *deadline <= env_.clock.boot()) take_rest(false);
    if (!answers_.empty()) {
      auto answering = answer(last);
      CO_TRY(co_await std::move(answering));
    }
    if (last.ended || closing_) co_return result<>{};
    CO_TRY(co_await until_readable());
  }
}

result<> syslog_connection::admit() {
  // As with X-Forwarded-For, the address that a proxy reports does not grant any permission.
  const authorizer::sender who{peer_, from_.certified_name(), from_.secure(), {}};
  TRY_LET(admitted_sender found, shared_.to.admit(who, shared_.input, from_.remote().ip));
  who_.emplace(std::move(found));
  noted_.id() = who_->by.id();
  return {};
}

result<std::size_t> syslog_connection::read_into_buffer() {
  std::string& buffer = shared_.buffer;
  if (first_bytes_.empty()) return from_.read_now(buffer.data(), buffer.size());
  return std::exchange(first_bytes_, {}).copy(buffer.data(), buffer.size());
}

// Writes the lines to the ingest log before any co_await, so that cancellation cannot lose them.
result<syslog_connection::turn> syslog_connection::read_what_is_there() {
  turn t;
  std::optional<intake::delivery> all;
  result<> understood;
  shared_.buffer.resize(syslog_read_bytes);
  while (t.bytes < syslog_turn_bytes_max && understood) {
    const auto n = read_into_buffer();
    t.all = !n && n.error().code == errc::busy;
    t.ended = !t.all && (!n || *n == 0);
    if (t.all || t.ended) break;
    const std::string_view bytes(shared_.buffer.data(), *n);
    if (!std::exchange(has_read_, true) && !speaks_our_protocol(bytes)) {
      return fail(errc::conflict, "the sender is using a different protocol");
    }
    t.bytes += *n;
    pace_.note_bytes(*n);
    if (!all) {
      all.emplace(shared_.to.terms_of(who_->by, who_->who));
      if (*n == shared_.buffer.size()) all->reserve(2 * syslog_read_bytes);
      shared_.reader->begin(*all, who_->by.ip, env_.clock.now());
    }
    understood = take(bytes);
  }
  count_held();
  if (all && all->entries() > 0) {
    const promise as = shared_.relp ? promise::durable : promise::fast;
    t.kept = shared_.to.put(std::move(*all), who_->by, as);
  }
  if (!understood) return understood.error();
  if (shared_.held_bytes > held_bytes_max && held_ > syslog_read_bytes) {
    return fail(errc::no_space, "too many long messages are arriving at once");
  }
  return t;
}

bool syslog_connection::speaks_our_protocol(std::string_view first_bytes) {
  const std::string_view why = intake::wrong_stream_protocol(first_bytes, shared_.relp);
  if (why.empty()) return true;
  shared_.to.book().note_refused(shared_.input, {from_.remote().ip}, why);
  if (intake::is_http_request(first_bytes)) {
    http_refusal_ =
        "HTTP/1.1 400 Bad Request\r\nConnection: close\r\n"
        "Content-Type: text/plain; charset=utf-8\r\nContent-Length: " +
        std::to_string(why.size() + 1) + "\r\n\r\n" + std::string(why) + "\n";
  }
  return false;
}

result<> syslog_connection::take(std::string_view bytes) {
  if (!cutter_) {
    return syslog_.take(bytes, env_.clock.boot(),
                        [this](std::string_view message) { shared_.reader->read(message); });
  }
  while (true) {
    TRY_LET(const auto frame, cutter_->next(bytes));
    if (!frame) return {};
    if (shared_.relp) {
      take_relp(intake::read_relp_frame(*frame));
    } else {
      shared_.reader->read(*frame);
    }
  }
}

void syslog_connection::take_relp(const intake::relp_frame& frame) {
  if (frame.command == "syslog") {
    shared_.reader->read(frame.data);
    intake::append_relp_frame(answers_, frame.number, "rsp", relp_accepted);
  } else if (frame.command == "open") {
    intake::append_relp_frame(answers_, frame.number, "rsp", relp_greeting);
  } else if (frame.command == "close") {
    intake::append_relp_frame(answers_, frame.number, "rsp", "");
    answers_ += relp_server_close;
    closing_ = true;
  } else {
    intake::append_relp_frame(answers_, frame.number, "rsp", "500 this command is not known");
  }
}

void syslog_connection::take_rest(bool at_end) {
  if (held().empty()) return;
  intake::delivery all(shared_.to.terms_of(who_->by, who_->who));
  shared_.reader->begin(all, who_->by.ip, env_.clock.now());
  const auto read = [this](std::string_view message) { shared_.reader->read(message); };
  if (cutter_) {
    read(cutter_->held());
  } else if (at_end) {
    syslog_.finish(read);
  } else {
    syslog_.expire(env_.clock.boot(), read);
  }
  count_held();
  if (all.entries() > 0) shared_.to.put(std::move(all), who_->by, promise::fast);
}

void syslog_connection::count_held() {
  const std::size_t now = held().size();
  if (now < held_) pace_ = {};  // The previous message is complete.
  shared_.held_bytes += now - held_;
  held_ = now;
}

env::awaitable<result<>> syslog_connection::answer(const turn& last) {
  busy_ = true;
  if (last.kept) {
    auto safe = shared_.to.until_safe(*last.kept);
    CO_TRY(co_await std::move(safe));
  }
  std::string words = std::exchange(answers_, {});
  if (shared_.leaving && !closing_) words += relp_server_close;
  auto saying = from_.write(words);
  auto limited = env::with_timeout(env_.loop, relp_answer_wait, "sending an acknowledgement",
                                   std::move(saying));
  CO_TRY(co_await std::move(limited));
  busy_ = false;
  if (shared_.leaving) closing_ = true;
  co_return result<>{};
}

void syslog_connection::begin_graceful_close() {
  if (busy_) return;  // answer() will start the close after it has sent the responses.
  if (shared_.relp) (void)from_.write_now(relp_server_close);
  (void)from_.shutdown_send();
}

}  // namespace oklog::node
