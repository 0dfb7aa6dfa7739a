#include "oklog/http/responder.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "http/grpc.h"
#include "oklog/base/assert.h"
#include "oklog/base/date_text.h"
#include "oklog/base/time.h"
#include "oklog/env/task_group.h"

namespace oklog::http {

// The reason phrases of the status codes that we send.
std::string_view reason(unsigned status);

// The Date header: "Sun, 06 Nov 1994 08:49:37 GMT".
std::string format_date(wall_time t);

namespace {

constexpr std::size_t buffer_kept_max = 64 << 10;  // between writes
constexpr std::size_t copied_max = buffer_kept_max;
constexpr const char* head_alone = "only the response headers were requested";
constexpr std::string_view retry_after = "1";  // seconds

// Nothing that a value holds may become a line of its own.
std::string clean(std::string_view text) {
  std::string out(text);
  std::replace_if(
      out.begin(), out.end(),
      [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; }, '?');
  return out;
}

bool is_framing(std::string_view name) {
  constexpr std::array<std::string_view, 4> ours{"Content-Length", "Transfer-Encoding",
                                                 "Connection", "Date"};
  return std::any_of(ours.begin(), ours.end(),
                     [&](std::string_view n) { return same_name(n, name); });
}

void append_line(std::string& out, std::string_view name, std::string_view value) {
  out.append(clean(name)).append(": ").append(clean(value)).append("\r\n");
}

void append_hex(std::string& out, std::size_t n) {
  char digits[2 * sizeof(n)];
  std::size_t at = sizeof(digits);
  do {
    digits[--at] = "0123456789abcdef"[n & 15];
    n >>= 4;
  } while (n != 0);
  out.append(digits + at, sizeof(digits) - at);
}

void append_chunk(std::string& out, std::string_view bytes) {
  append_hex(out, bytes.size());
  out.append("\r\n").append(bytes).append("\r\n");
}

void append_last_chunk(std::string& out, const header_list& trailers) {
  out += "0\r\n";
  for (const auto& t : trailers) {
    if (!is_framing(t.name)) append_line(out, t.name, t.value);
  }
  out += "\r\n";
}

bool bodyless(unsigned status) {
  return status == 204 || status == 304;
}

std::uint64_t retry_seconds_in(const header_list& headers) {
  const std::string_view text = find(headers, "Retry-After").value_or(retry_after);
  std::uint64_t seconds = 1;
  std::from_chars(text.data(), text.data() + text.size(), seconds);
  return seconds;
}

env::awaitable<result<>> send_owned(responder& out, unsigned status, std::string body) {
  co_return co_await out.send(status, body);
}

}  // namespace

responder::responder(env::environment env, env::stream& to, const options& how)
    : env_(env), to_(to), how_(how) {
  if (how_.http10) how_.keep_alive = false;
}

void responder::set(std::string_view name, std::string_view value) {
  if (is_framing(name)) return;
  headers_.push_back({std::string(name), std::string(value)});
}

header_list responder::all_headers(unsigned status) const {
  header_list all{{"Date", format_date(env_.clock.now())}};
  all.insert(all.end(), headers_.begin(), headers_.end());
  const auto add_default = [&all](std::string_view name, std::string_view value) {
    if (!find(all, name)) all.push_back({std::string(name), std::string(value)});
  };
  add_default("X-Content-Type-Options", "nosniff");
  add_default("Referrer-Policy", "no-referrer");
  if (status == 429 || status == 503) add_default("Retry-After", retry_after);
  return all;
}

std::string responder::head(unsigned status) const {
  std::string out = "HTTP/1.1 " + std::to_string(status) + " ";
  out.append(reason(status)).append("\r\n");
  for (const auto& h : all_headers(status)) append_line(out, h.name, h.value);
  if (upgraded_) append_line(out, "Connection", "Upgrade");
  if (!upgraded_ && !how_.keep_alive) append_line(out, "Connection", "close");
  return out + framing_ + "\r\n";
}

env::awaitable<result<>> responder::put(std::string_view bytes) {
  const std::string owed = std::exchange(owed_, {});
  result<> done;
  if (!owed.empty()) done = co_await put_all(owed);
  if (done) done = co_await put_all(bytes);
  said_at_ = env_.clock.boot();
  co_return done;
}

env::awaitable<result<>> responder::put_all(std::string_view bytes) {
  if (state_ == state::broken) co_return fail(errc::closed, "the connection was lost");
  const bool stopped = co_await env::is_cancelled();
  result<> done;
  if (stopped || cancelled()) done = fail(errc::cancelled, "the client has disconnected");
  // Most of what is sent is taken at once; only the rest has to wait, and so needs a limit.
  while (done && !bytes.empty()) {
    const auto taken = to_.write_now(bytes);
    if (taken) {
      bytes.remove_prefix(*taken);
      continue;
    }
    done = taken.error();
    if (taken.error().code != errc::busy) break;
    auto rest = to_.write(bytes);
    stalled_since_ = env_.clock.boot();
    done = co_await env::with_timeout(env_.loop, how_.send_stall, "sending", std::move(rest));
    stalled_since_.reset();
    break;
  }
  if (!done) abort();
  co_return done;
}

env::awaitable<result<>> responder::send(unsigned status, std::string_view body) {
  ASSERT(state_ == state::fresh, "one answer to a request");
  status_ = status;
  if (how_.grpc && status == 200) return send_whole(grpc_success(body));
  if (how_.grpc) return send_whole(grpc_error(status, body, retry_seconds_in(headers_)));
  if (!how_.hand_over) return send_http1(status, body);
  whole_response whole{status, all_headers(status), {}, {}};
  for (header& h : whole.headers) h.value = clean(h.value);
  if (!bodyless(status)) whole.headers.push_back({"Content-Length", std::to_string(body.size())});
  if (!how_.head_only && !bodyless(status)) whole.body = body;
  return send_whole(std::move(whole));
}

env::awaitable<result<>> responder::send_whole(whole_response whole) {
  if (how_.hand_over) {
    state_ = state::complete;
    how_.hand_over(std::move(whole));
    co_return result<>();
  }
  // A gRPC client behind a proxy needs the status in the trailers. Java's exporter looks in the
  // headers first, which also works through a proxy that drops trailers.
  repeat_grpc_status(whole);
  headers_ = std::move(whole.headers);
  if (how_.http10 || how_.head_only) co_return co_await send_http1(whole.status, whole.body);
  // There is no Trailer header, because Go's proxies would then send each value twice.
  state_ = state::streaming;
  framing_ = "Transfer-Encoding: chunked\r\n";
  buffer_ = head(whole.status);
  if (!whole.body.empty()) append_chunk(buffer_, whole.body);
  append_last_chunk(buffer_, whole.trailers);
  result<> done = co_await put(buffer_);
  if (done) state_ = state::complete;
  co_return done;
}

env::awaitable<result<>> responder::send_http1(unsigned status, std::string_view body) {
  state_ = state::streaming;
  if (!bodyless(status)) framing_ = "Content-Length: " + std::to_string(body.size()) + "\r\n";
  buffer_ = head(status);
  if (!how_.head_only && !bodyless(status)) buffer_.append(body);
  result<> done = co_await put(buffer_);
  if (done) state_ = state::complete;
  co_return done;
}

env::awaitable<result<>> responder::send(unsigned status, header_list headers,
                                         std::string_view body) {
  for (const auto& h : headers) set(h.name, h.value);
  return send(status, body);
}

env::awaitable<result<>> responder::send_text(unsigned status, std::string body) {
  set("Content-Type", plain_text);
  co_return co_await send(status, body);
}

env::awaitable<result<>> responder::send_json(unsigned status, std::string body,
                                              json_headers headers) {
  const bool plain = headers == json_headers::plain;
  set("Content-Type", plain ? "application/json" : "application/json; charset=utf-8");
  if (headers == json_headers::utf8_no_store) set("Cache-Control", "no-store");
  co_return co_await send(status, body);
}

env::awaitable<result<>> responder::send_error(unsigned status, std::string_view sentence) {
  if (how_.grpc) return send(status, sentence);
  auto encoded = how_.encode ? how_.encode(status, sentence) : std::nullopt;
  if (!encoded) return send_text(status, std::string(sentence) + "\n");
  set("Content-Type", encoded->content_type);
  return send_owned(*this, encoded->status.value_or(status), std::move(encoded->bytes));
}

env::awaitable<result<>> responder::begin(unsigned status) {
  ASSERT(!how_.hand_over, "a route that allows HTTP/2 does not stream its response");
  ASSERT(state_ == state::fresh, "one answer to a request");
  status_ = status;
  state_ = state::streaming;
  if (!how_.http10) framing_ = "Transfer-Encoding: chunked\r\n";
  set("X-Accel-Buffering", "no");  // nginx passes on at once what comes
  buffer_ = head(status);
  result<> sent = co_await put(buffer_);
  if (sent && how_.head_only) {
    state_ = state::complete;
    sent = fail(errc::cancelled, head_alone);
  }
  co_return sent;
}

env::awaitable<result<>> responder::begin(unsigned status, header_list headers) {
  for (const auto& h : headers) set(h.name, h.value);
  return begin(status);
}

env::awaitable<result<>> responder::upgrade(std::string_view protocol, receiver receive) {
  ASSERT(state_ == state::fresh, "one answer to a request");
  status_ = 101;
  state_ = state::streaming;
  upgraded_ = true;
  receive_ = std::move(receive);
  how_.keep_alive = false;
  set("Upgrade", protocol);
  buffer_ = head(status_);
  return put(buffer_);
}

void responder::deliver(std::string& in) {
  if (!upgraded_ || in.empty()) return;
  if (receive_ && state_ == state::streaming) receive_(in);
  in.clear();
}

env::awaitable<result<>> responder::write(std::string_view bytes) {
  if (how_.head_only && state_ == state::complete) co_return fail(errc::cancelled, head_alone);
  ASSERT(state_ == state::streaming || state_ == state::broken, "write() follows begin()");
  // An empty chunk would end the answer.
  if (bytes.empty() && state_ == state::streaming && !cancelled()) co_return result<>();
  if (how_.http10 || upgraded_) co_return co_await put(bytes);
  buffer_.clear();
  if (bytes.size() <= copied_max) {
    append_chunk(buffer_, bytes);
    co_return co_await put(buffer_);
  }
  // Hundreds of clients may not read: no second copy waits for them.
  append_hex(buffer_, bytes.size());
  buffer_.append("\r\n");
  result<> done = co_await put(buffer_);
  if (done) done = co_await put(bytes);
  if (done) done = co_await put("\r\n");
  co_return done;
}

env::awaitable<result<>> responder::end() {
  return end(header_list());
}

// Only what is taken at once, since the handler may write at any moment; the rest goes before what
// comes next. A client that has no room has not read what it was sent before.
void responder::note_silence(duration every) {
  const boot_time now = env_.clock.boot();
  const bool silent = state_ == state::streaming && !stalled_since_ && now - said_at_ >= every;
  if (sign_.empty() || !silent) return;
  if (owed_.empty() && how_.http10) owed_ = sign_;
  if (owed_.empty()) append_chunk(owed_, sign_);
  while (!owed_.empty()) {
    const auto taken = to_.write_now(owed_);
    if (!taken) break;
    owed_.erase(0, *taken);
    said_at_ = now;
  }
}

env::awaitable<result<>> responder::end(header_list trailers) {
  if (how_.head_only && state_ == state::complete) co_return fail(errc::cancelled, head_alone);
  ASSERT(state_ == state::streaming || state_ == state::broken, "end() follows begin()");
  result<> done;
  buffer_.clear();
  if (!how_.http10 && !upgraded_) append_last_chunk(buffer_, trailers);
  const bool more = !buffer_.empty() || !owed_.empty();
  if (more || state_ == state::broken || cancelled()) done = co_await put(buffer_);
  if (done) state_ = state::complete;
  co_return done;
}

responder* longest_stalled(const std::list<responder*>& all, boot_time before) {
  responder* slowest = nullptr;
  for (responder* r : all) {
    const auto since = r->stalled_since();
    if (!since || *since > before) continue;
    if (slowest == nullptr || *since < *slowest->stalled_since()) slowest = r;
  }
  return slowest;
}

void responder::abort() {
  if ((how_.head_only || upgraded_) && state_ == state::complete) return;  // all was said
  // Another protocol has its own way to mark a clean end, and its clients expect no reset.
  const bool reset = !upgraded_ || stalled_since_.has_value();
  state_ = state::broken;
  stalled_since_.reset();
  to_.close(reset);
}

namespace {

std::string two(unsigned n) {
  std::string out = std::to_string(n);
  return out.size() < 2 ? "0" + out : out;
}

}  // namespace

std::string format_date(wall_time t) {
  const auto day = std::chrono::floor<std::chrono::days>(t);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss clock(std::chrono::floor<std::chrono::seconds>(t - day));
  std::string out(weekday_abbreviations[std::chrono::weekday(day).c_encoding()]);
  out += ", " + two(static_cast<unsigned>(date.day())) + " ";
  out += month_abbreviations[static_cast<unsigned>(date.month()) - 1];
  out += " " + std::to_string(static_cast<int>(date.year())) + " ";
  out += two(static_cast<unsigned>(clock.hours().count())) + ":";
  out += two(static_cast<unsigned>(clock.minutes().count())) + ":";
  return out + two(static_cast<unsigned>(clock.seconds().count())) + " GMT";
}

std::string_view reason(unsigned status) {
  static constexpr std::array<std::pair<unsigned, std::string_view>, 34> phrases{{
      {100, "Continue"},
      {101, "Switching Protocols"},
      {200, "OK"},
      {201, "Created"},
      {202, "Accepted"},
      {204, "No Content"},
      {301, "Moved Permanently"},
      {302, "Found"},
      {304, "Not Modified"},
      {307, "Temporary Redirect"},
      {308, "Permanent Redirect"},
      {400, "Bad Request"},
      {401, "Unauthorized"},
      {403, "Forbidden"},
      {404, "Not Found"},
      {405, "Method Not Allowed"},
      {406, "Not Acceptable"},
      {408, "Request Timeout"},
      {409, "Conflict"},
      {412, "Precondition Failed"},
      {413, "Content Too Large"},
      {414, "URI Too Long"},
      {415, "Unsupported Media Type"},
      {417, "Expectation Failed"},
      {421, "Misdirected Request"},
      {428, "Precondition Required"},
      {429, "Too Many Requests"},
      {431, "Request Header Fields Too Large"},
      {500, "Internal Server Error"},
      {501, "Not Implemented"},
      {503, "Service Unavailable"},
      {504, "Gateway Timeout"},
      {505, "HTTP Version Not Supported"},
      {507, "Insufficient Storage"},
  }};
  for (const auto& [code, phrase] : phrases) {
    if (code == status) return phrase;
  }
  return "Unknown";
}

}  // namespace oklog::http
