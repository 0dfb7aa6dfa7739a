#include "oklog/http/client.h"

#include <algorithm>
#include <utility>

#include "http/append_now.h"
#include "http/codec.h"
#include "http/kept_connections.h"
#include "oklog/base/text.h"
#include "oklog/env/connect.h"
#include "oklog/env/renewing_caller.h"
#include "oklog/env/task_group.h"

namespace oklog::http {
struct client_response::exchange {
  exchange(env::environment e, std::unique_ptr<env::stream> s, bool no_body)
      : env(e), stream(std::move(s)), decoder(no_body) {}

  // As append_now, and waits for it. `wait` 0: for ever.
  env::awaitable<result<std::size_t>> fill(duration wait);

  env::environment env;
  std::unique_ptr<env::stream> stream;
  response_decoder decoder;
  std::string in;  // read and not used yet
  response_head head;
  bool only_status = false;  // the rest of the head is not valid
  duration body_gap{};
  std::string origin;
  std::shared_ptr<kept_connections> kept;
};

// Looks are counted, not time: while this machine slept the server was not silent.
env::awaitable<result<std::size_t>> client_response::exchange::fill(duration wait) {
  constexpr int looks = 4;
  for (int silent = 0; silent < looks;) {
    auto got = append_now(*stream, in);
    if (got || got.error().code != errc::busy) co_return got;
    auto op = stream->wait_readable();
    result<> ready;
    if (wait > duration::zero()) {
      ready = co_await env::with_timeout(env.loop, wait / looks, "no response", std::move(op));
    } else {
      ready = co_await std::move(op);
    }
    if (!ready && ready.error().code != errc::timeout) co_return ready.error();
    if (!ready) ++silent;
  }
  co_return fail(errc::timeout, "the server has sent nothing for " + format_duration(wait));
}

namespace {

using exchange = client_response::exchange;

// What proves to one server who asks is not another's to know.
void make_anonymous(client_request& what) {
  what.anonymous = true;
  std::erase_if(what.headers, [](const header& h) {
    return same_name(h.name, "Authorization") || same_name(h.name, "Cookie");
  });
}

env::address address_of(const url& where) {
  env::address to;
  to.host = where.host;
  to.port = where.port;
  to.tls = where.tls;
  return to;
}

std::string format_head(const client_request& what, const url& where,
                        const std::optional<env::proof_header>& proof) {
  std::string out(name(what.method));
  out += " " + (what.to_proxy ? where.origin() : "") + where.target + " HTTP/1.1\r\n";
  if (!find(what.headers, "Host")) out += "Host: " + where.authority() + "\r\n";
  for (const auto& h : what.headers) out += h.name + ": " + h.value + "\r\n";
  if (proof) out += proof->name + ": " + proof->value + "\r\n";
  if (!what.body.empty() || what.method == method::post || what.method == method::put) {
    const std::uint64_t bytes = what.source ? what.source->bytes : what.body.size();
    out += "Content-Length: " + std::to_string(bytes) + "\r\n";
  }
  return out + "\r\n";
}

result<> check_headers(const header_list& headers) {
  for (const auto& h : headers) {
    const auto control = [](char c) { return static_cast<unsigned char>(c) < 0x20; };
    const bool bad = h.name.empty() || std::any_of(h.name.begin(), h.name.end(), control) ||
                     std::any_of(h.value.begin(), h.value.end(), control);
    if (bad) return fail(errc::invalid, "a request header contains a control character");
  }
  return {};
}

constexpr const char* not_valid = "the response is not valid HTTP";

// "HTTP/1.1 200" and a line end, of whatever kind; 0: it says no status.
unsigned status_in(std::string_view answer) {
  constexpr std::string_view begin = "HTTP/1.";
  constexpr std::size_t at = begin.size() + 2;
  const std::string_view line = answer.substr(0, answer.find_first_of("\r\n"));
  if (!line.starts_with(begin) || line.size() < at + 3 || line[at - 1] != ' ') return 0;
  const bool ends = line.size() == at + 3 || line[at + 3] == ' ';
  return ends ? parse_number<unsigned>(line.substr(at, 3)).value_or(0) : 0;
}

// Small servers write heads that are not valid and mean one thing. Who wants no more than the
// status gets it; the body stays an error.
result<> take_status_alone(exchange& x) {
  x.head.status = status_in(x.in);
  if (x.head.status < 200) return fail(errc::corruption, not_valid);
  x.only_status = true;
  return {};
}

// One head, also an interim one.
env::awaitable<result<>> read_one_head(exchange& x, std::size_t bytes_max, bool no_body) {
  head_scan scan(bytes_max);
  for (;;) {
    const auto verdict = scan.look(x.in);
    if (verdict == head_scan::verdict::complete) break;
    if (verdict != head_scan::verdict::more) co_return take_status_alone(x);
    CO_TRY_LET(const std::size_t got, co_await x.fill(duration::zero()));
    if (got == 0)
      co_return fail(errc::closed, "the connection was closed before a response arrived");
  }
  x.decoder = response_decoder(no_body);
  const auto valid = x.decoder.head(std::string_view(x.in).substr(0, scan.size()), x.head);
  if (!valid) co_return take_status_alone(x);
  x.in.erase(0, scan.size());
  co_return result<>();
}

env::awaitable<result<>> talk(exchange& x, std::string request, std::size_t head_bytes_max,
                              bool no_body) {
  if (!request.empty()) {
    CO_TRY(co_await x.stream->write(request));
  }
  do {
    CO_TRY(co_await read_one_head(x, head_bytes_max, no_body));
  } while (x.head.status < 200);
  co_return result<>();
}

// A server that refuses the request may answer before it has the whole body, and close. Then
// sending stops, and its answer is what counts.
env::awaitable<result<>> send_in_pieces(exchange& x, std::string head, const body_source& body,
                                        duration wait) {
  std::string piece = std::move(head);
  for (std::uint64_t sent = 0;; sent += piece.size()) {
    auto writing = x.stream->write(piece);
    const auto written =
        co_await env::with_timeout(x.env.loop, wait, "sending to " + x.origin, std::move(writing));
    if (written && sent == body.bytes) co_return result<>();
    const auto early = append_now(*x.stream, x.in);
    if (early && *early > 0) {
      x.kept = nullptr;
      co_return result<>();
    }
    if (!written) co_return written;
    CO_TRY_LET(piece, co_await body.read(sent));
  }
}

}  // namespace

client_response::client_response(std::unique_ptr<exchange> x)
    : exchange_(std::move(x)), head_(std::move(exchange_->head)) {
  if (exchange_->only_status) {
    failed_ = fail(errc::corruption, not_valid);
    exchange_->stream->close();
    exchange_.reset();
  } else if (exchange_->decoder.done()) {
    finish();
  }
}
client_response::~client_response() = default;
client_response::client_response(client_response&&) noexcept = default;
client_response& client_response::operator=(client_response&&) noexcept = default;

void client_response::finish() {
  exchange& x = *exchange_;
  trailers_ = x.decoder.trailers();
  if (x.in.empty() && x.decoder.keep_alive() && x.kept) {
    x.kept->keep(std::move(x.origin), std::move(x.stream));
  } else {
    x.stream->close();
  }
  exchange_.reset();
}

void client_response::expect_within(duration gap) {
  if (exchange_) exchange_->body_gap = gap;
}

env::awaitable<result<std::optional<std::string>>> client_response::next() {
  for (;;) {
    auto got = co_await next_unfiltered();
    if (!got || !filter_) co_return std::move(got);
    if (*got) {
      filter_->pass(**got);
      if ((*got)->empty()) continue;
      co_return std::move(got);
    }
    const auto filter = std::move(filter_);
    std::string rest;
    const result<> whole = filter->end(rest, trailers_);
    if (!whole) failed_ = whole.error();
    if (!whole) co_return *failed_;
    if (!rest.empty()) *got = std::move(rest);
    co_return std::move(got);
  }
}

env::awaitable<result<std::optional<std::string>>> client_response::next_unfiltered() {
  using piece = std::optional<std::string>;
  if (failed_) co_return *failed_;
  std::string out;
  while (exchange_) {
    exchange& x = *exchange_;
    std::size_t taken = 0;
    result<> ok = x.decoder.body(x.in, taken, out);
    x.in.erase(0, taken);
    if (ok && x.decoder.done()) finish();
    if (ok && !out.empty()) co_return piece(std::move(out));
    if (ok && !exchange_) break;
    if (ok) {
      const auto got = co_await x.fill(x.body_gap);
      if (!got) ok = got.error();
      if (got && *got == 0) {
        ok = x.decoder.end_of_stream();
        if (ok) finish();
      }
    }
    if (!ok) {
      failed_ = ok.error();
      exchange_.reset();
      co_return *failed_;
    }
  }
  co_return piece();
}

env::awaitable<result<std::string>> client_response::read_all(std::uint64_t bytes_max,
                                                              std::uint64_t expected) {
  std::string out;
  out.reserve(std::min(bytes_max, expected));
  for (;;) {
    CO_TRY_LET(auto piece, co_await next());
    if (!piece) co_return out;
    if (out.size() + piece->size() > bytes_max) {
      exchange_.reset();
      failed_ = fail(errc::invalid,
                     "the response is larger than " + std::to_string(bytes_max) + " bytes");
      co_return *failed_;
    }
    out += *piece;
  }
}

client::client(env::environment env, client_options options)
    : env_(env),
      options_(options),
      kept_(std::make_shared<kept_connections>(env.clock, options.kept_max, options.one_server)) {}
client::~client() = default;
client::client(const client&) = default;
client::client(client&&) noexcept = default;

client client::with(client_options options) const {
  client copy = *this;
  copy.options_ = options;
  return copy;
}

env::awaitable<result<client_response>> client::attempt(const client_request& what,
                                                        const url& where,
                                                        std::unique_ptr<env::stream> stream) {
  const bool no_body = what.method == method::head;
  auto x = std::make_unique<exchange>(env_, std::move(stream), no_body);
  x->body_gap = options_.body_gap;
  x->origin = where.origin();
  x->kept = kept_;
  std::optional<env::proof_header> proof;
  if (env_.self != nullptr && !what.anonymous && !what.source) {
    const env::outgoing_request said{name(what.method), where.target, what.body};
    proof = env_.self->prove(address_of(where), *x->stream, said);
  }
  std::string request = format_head(what, where, proof) + what.body;
  if (what.source) {
    auto sending = send_in_pieces(*x, std::exchange(request, ""), *what.source, options_.head_wait);
    CO_TRY(co_await std::move(sending));
  }
  auto talking = talk(*x, std::move(request), options_.head_bytes_max, no_body);
  CO_TRY(co_await env::with_timeout(env_.loop, options_.head_wait, where.authority(),
                                    std::move(talking)));
  co_return client_response(std::move(x));
}

env::awaitable<result<client_response>> client::send_once(const client_request& what,
                                                          const url& where) {
  std::unique_ptr<env::stream> old = kept_->take(where.origin());
  if (old) {
    auto again = co_await attempt(what, where, std::move(old));
    // The server may have closed while our request was on its way. Only what changes nothing is
    // sent a second time.
    const bool safe = what.method == method::get || what.method == method::head || what.only_asks;
    if (again || again.error().code != errc::closed || !safe) co_return std::move(again);
  }
  auto connecting = env::open_connection(env_, address_of(where), options_.connect_wait);
  CO_TRY_LET(auto stream, co_await std::move(connecting));
  co_return co_await attempt(what, where, std::move(stream));
}

env::awaitable<result<client_response>> client::send(client_request what) {
  CO_TRY(check_headers(what.headers));
  CO_TRY_LET(url where, parse_url(what.url));
  env::renewing_caller* const user = env::signed_in_caller(env_);
  if (user != nullptr && !what.anonymous && user->needs_renewal()) {
    CO_TRY(co_await user->renew());
  }
  for (unsigned followed = 0;; ++followed) {
    auto answer = co_await send_once(what, where);
    if (answer && env_.self != nullptr && !what.anonymous) {
      if (const auto warning = answer->header(warning_header)) env_.self->show_warning(*warning);
    }
    const bool redirects = answer && answer->status() >= 301 && answer->status() <= 308 &&
                           answer->status() != 304 && answer->header("Location");
    const bool safe = what.method == method::get || what.method == method::head;
    if (!redirects || !safe || followed == options_.redirects_max) co_return std::move(answer);
    const std::string before = where.origin();
    CO_TRY_LET(where, parse_location(where, *answer->header("Location")));
    if (where.origin() != before) make_anonymous(what);
  }
}

env::awaitable<result<client_response>> client::get(std::string url) {
  client_request what;
  what.url = std::move(url);
  co_return co_await send(std::move(what));
}

env::awaitable<result<client_response>> client::head(std::string url) {
  client_request what;
  what.method = method::head;
  what.url = std::move(url);
  co_return co_await send(std::move(what));
}

env::awaitable<result<client_response>> client::post(std::string url, std::string body) {
  client_request what;
  what.method = method::post;
  what.url = std::move(url);
  what.body = std::move(body);
  co_return co_await send(std::move(what));
}

}  // namespace oklog::http
