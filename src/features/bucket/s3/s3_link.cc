#include "features/bucket/s3/s3_link.h"

#include "features/bucket/s3/aws_hosts.h"
#include "features/bucket/s3/signer.h"
#include "features/bucket/s3/xml_answers.h"
#include "oklog/base/ascii.h"
#include "oklog/base/backoff.h"
#include "oklog/base/text.h"
#include "oklog/base/version.h"
#include "oklog/env/task_group.h"
#include "oklog/http/date.h"

namespace oklog::bucket {
namespace {

constexpr unsigned s3_attempts_max = 6;
constexpr unsigned s3_attempts_while_away = 2;  // A keep-alive connection may have just closed.
constexpr duration s3_retries_within = std::chrono::seconds(20);
constexpr backoff s3_pauses(std::chrono::milliseconds(50), std::chrono::seconds(2));
constexpr std::uint64_t error_body_bytes_max = std::uint64_t{64} * 1024;
constexpr std::string_view sha256_of_nothing =
    "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

http::client_options s3_limits() {
  http::client_options limits;
  limits.body_gap = limits.head_wait;
  limits.kept_max = requests_at_most;
  limits.one_server = true;
  return limits;
}

// Returns the server's URL, whose target is the bucket's path without a trailing slash.
result<http::url> server_of(const client_options& options) {
  const std::string aws = "https://" + aws_host("s3", options.region);
  TRY_LET(http::url server, http::parse_url(options.endpoint.empty() ? aws : options.endpoint));
  server.target = trim_right(server.target, "/");
  if (options.host_style) {
    server.host = options.where.bucket + "." + server.host;
  } else {
    server.target += "/" + options.where.bucket;
  }
  return server;
}

http::method method_of(operation what) {
  if (what == operation::put || what == operation::put_part) return http::method::put;
  if (what == operation::begin_parts || what == operation::join_parts) return http::method::post;
  const bool removes = what == operation::remove || what == operation::remove_version ||
                       what == operation::abort_parts;
  return removes ? http::method::del : http::method::get;
}

env::environment with_caller(env::environment env, env::caller& self) {
  env.self = &self;
  return env;
}

env::environment with_network(env::environment env, env::network& net) {
  return {env.clock, env.fs, net, env.loop, env.random, env.log, env.self, env.losses};
}

void add_encryption(http::header_list& to, const client_options& options) {
  if (!options.sse.empty()) to.push_back({"x-amz-server-side-encryption", options.sse});
  if (!options.sse_key.empty()) {
    to.push_back({"x-amz-server-side-encryption-aws-kms-key-id", options.sse_key});
  }
}

// Returns true for errors that do not mean that the bucket is failing, such as a missing object.
bool is_ordinary_refusal(const s3_call& call, const error& why) {
  return why.code == errc::not_found ||
         (call.what == operation::get_versioning && why.code == errc::invalid);
}

// Runs before the body is read, because a whole object may be far larger than the requested range.
result<> check_size(const s3_call& call, const http::client_response& answer) {
  const auto bytes = parse_number<std::uint64_t>(answer.header("Content-Length").value_or(""));
  if (call.range && answer.status() == 200) {
    if (call.range->offset == 0 && bytes && *bytes <= call.range->size) return {};
    return fail(errc::invalid, "the server, or a proxy in front of it, ignores the Range header");
  }
  if (!bytes || *bytes <= call.answer_bytes_max) return {};
  return fail(errc::corruption, "the response has " + std::to_string(*bytes) +
                                    " bytes, which exceeds the limit of " +
                                    std::to_string(call.answer_bytes_max));
}

}  // namespace

s3_link::s3_link(env::environment env, client_options options)
    : options_(std::move(options)),
      server_(server_of(options_)),
      proxy_(env, {{options_.proxy.host, options_.proxy.port},
                   options_.proxy.login,
                   "set -bucket.proxy to http://USER:PASSWORD@HOST:PORT"}),
      env_(with_caller(env, trust_)),
      http_(options_.proxy.host.empty() ? env_ : with_network(env_, proxy_), s3_limits()),
      keys_(options_.role.is_web_identity() ? http_.environment() : env_, options_),
      turns_(env_),
      silence_(env.loop) {}

std::optional<wall_time> s3_link::clock() const {
  if (!server_time_) return std::nullopt;
  return wall_time(env_.clock.boot().time_since_epoch() + *server_time_);
}

env::awaitable<result<s3_response>> s3_link::send(s3_call call) {
  const bool hurried = call.by != nullptr && call.by->hurried;
  auto sending = hurried ? try_in_a_hurry(call) : keep_trying(call);
  auto answer = co_await std::move(sending);
  const bool reached = answer || is_ordinary_refusal(call, answer.error());
  if (!reached && answer.error().code == errc::cancelled) co_return answer;
  away_ = !reached && answer.error().code == errc::unavailable;
  trouble_ = reached ? "" : answer.error().what;
  co_return answer;
}

env::awaitable<result<s3_response>> s3_link::try_in_a_hurry(const s3_call& call) {
  std::optional<result<s3_response>> first;
  const std::function<env::awaitable<void>()> one_try = [&] { return try_into(call, first); };
  const result<> heard = co_await silence_.run(one_try);
  if (first) co_return std::move(*first);
  if (!heard) co_return unreachable(heard.error());
  co_return fail(errc::cancelled, "stopped");
}

env::awaitable<void> s3_link::try_into(const s3_call& call,
                                       std::optional<result<s3_response>>& first) {
  auto answer = co_await keep_trying(call);
  if (!first && (answer || answer.error().code != errc::cancelled)) first = std::move(answer);
}

// Lists the key to check that it exists, because some servers return 403 instead of 404 if the
// credentials can list only one prefix.
env::awaitable<error> s3_link::look_up(const s3_call& call, error refusal) {
  s3_call listing;
  listing.what = operation::list;
  listing.query = {{"list-type", "2"}, {"max-keys", "1"}, {"prefix", call.key}};
  listing.answer_bytes_max = error_body_bytes_max;
  listing.by = call.by;
  const auto answer = co_await keep_trying(listing);
  if (!answer && answer.error().code != errc::invalid) co_return answer.error();
  const auto page = answer ? parse_listing(answer->body) : answer.error();
  // If the key existed, it would sort first among the keys that start with it.
  const bool missing =
      page &&
      (page->found.objects.empty() ? !page->more : page->found.objects.front().key != call.key);
  if (missing) co_return fail(errc::not_found, "there is no such object");
  ++total_.failures;
  co_return refusal;
}

env::awaitable<result<s3_response>> s3_link::keep_trying(const s3_call& call) {
  if (!server_) co_return with_context("-bucket.endpoint", server_.error());
  if (server_->tls || fold_ascii(options_.role.url).starts_with("https:")) {
    const result<> trusted = co_await trust_.open(env_, options_.ca);
    if (!trusted) co_return with_context(options_.ca_flag, trusted.error());
  }
  backoff pauses = s3_pauses;
  std::optional<boot_time> first_failure;
  for (unsigned attempts = 1;; ++attempts) {
    attempt done = co_await try_in_turn(call);
    if (done.remedy == remedy::none) co_return std::move(done.answer);
    if (done.remedy == remedy::look_it_up) co_return co_await look_up(call, done.answer.error());
    if (done.remedy == remedy::set_clock) signs_with_server_time_ = true;
    if (done.remedy == remedy::new_keys) keys_.doubt();
    const boot_time now = env_.clock.boot();
    first_failure = first_failure.value_or(now);
    const bool hopeful = done.remedy == remedy::try_later && !away_;
    const bool last = attempts >= (hopeful ? s3_attempts_max : s3_attempts_while_away);
    if (last || now - *first_failure >= s3_retries_within) co_return std::move(done.answer);
    co_await env_.loop.sleep(pauses.next(env_.random));
  }
}

env::awaitable<s3_link::attempt> s3_link::try_in_turn(const s3_call& call) {
  auto keys = co_await keys_.get();
  if (!keys) co_return attempt{keys.error()};
  const auto entered = co_await turns_.enter(call.by);
  if (!entered) co_return attempt{entered.error()};
  const boot_time sent = env_.clock.boot();
  attempt done = co_await exchange(call, std::move(*keys));
  if (done.answer) turns_.note_success();
  if (done.remedy == remedy::try_later) turns_.note_overload(sent);
  turns_.leave();
  count(call, done);
  co_return done;
}

env::awaitable<s3_link::attempt> s3_link::exchange(const s3_call& call, access_keys keys) {
  const auto broken = [this](const error& e) -> attempt {
    const bool passing = e.code == errc::unavailable || e.code == errc::timeout ||
                         e.code == errc::closed || e.code == errc::corruption;
    if (!passing) return {e};
    return {unreachable(e), remedy::try_later};
  };
  const boot_time sent = env_.clock.boot();
  auto answer = co_await http_.send(signed_request(call, keys));
  if (!answer) co_return broken(answer.error());
  silence_.note_sign();
  // Ignore slow uploads and listings, because their latency says little about the latency of reads.
  const duration took = env_.clock.boot() - sent;
  if (call.what == operation::get || took < silence_borne / 4) silence_.note_wait(took);
  note_date(answer->headers());
  if (answer->header("x-amz-delete-marker") == "true") saw_delete_marker_ = true;
  const unsigned status = answer->status();
  if (status / 100 != 2) {
    const auto body = co_await answer->read_all(error_body_bytes_max);
    if (!body && body.error().code != errc::invalid) co_return broken(body.error());
    if (status == 416 && call.range) co_return attempt{s3_response{status, answer->headers(), ""}};
    refusal no = read_refusal(call.what, status, answer->headers(), body ? *body : std::string(),
                              options_, keys);
    co_return attempt{std::move(no.why), no.remedy};
  }
  if (const auto fits = check_size(call, *answer); !fits) co_return attempt{fits.error()};
  auto body = co_await read_body(call, *answer);
  if (body && call.what == operation::join_parts && !says_parts_joined(*body)) {
    // S3 sends the status 200 before it joins the parts, so a failure appears only in the body.
    refusal no = read_refusal(call.what, 500, answer->headers(), *body, options_, keys);
    co_return attempt{std::move(no.why), no.remedy};
  }
  if (body) co_return attempt{s3_response{status, answer->headers(), std::move(*body)}};
  if (body.error().code != errc::invalid) co_return broken(body.error());
  co_return attempt{fail(errc::corruption, body.error().what)};
}

// Also fails with `invalid` if the body is too large.
env::awaitable<result<std::string>> s3_link::read_body(const s3_call& call,
                                                       http::client_response& from) {
  std::string body;
  if (call.range) body.reserve(std::min(call.range->size, call.answer_bytes_max));
  for (;;) {
    CO_TRY_LET(const auto piece, co_await from.next());
    if (!piece) co_return body;
    silence_.note_sign();
    if (body.size() + piece->size() > call.answer_bytes_max) {
      co_return fail(errc::invalid, "the response is larger than " +
                                        std::to_string(call.answer_bytes_max) + " bytes");
    }
    body += *piece;
  }
}

error s3_link::unreachable(const error& why) const {
  std::string text = "cannot reach " + server_->origin() + ": " + why.what;
  // Some TLS servers close every unencrypted connection without a response.
  if (why.code == errc::closed && !server_->tls && !server_time_) {
    text += ". If the server expects TLS, begin -bucket.endpoint with https://";
  }
  return fail(errc::unavailable, std::move(text));
}

http::client_request s3_link::signed_request(const s3_call& call, const access_keys& keys) const {
  unsigned_request what;
  what.method = method_of(call.what);
  what.host = server_->authority();
  what.path = server_->target + "/" + percent_encode(call.key, "/");
  what.query = call.query;
  what.body_sha256 = call.body ? call.hashes.sha256 : sha256_of_nothing;
  if (!call.hashes.md5.empty()) what.headers.push_back({"Content-MD5", call.hashes.md5});
  const bool creates = call.what == operation::put || call.what == operation::begin_parts;
  if (creates) add_encryption(what.headers, options_);
  if (call.range) {
    const std::uint64_t last = call.range->offset + call.range->size - 1;
    what.headers.push_back(
        {"Range", "bytes=" + std::to_string(call.range->offset) + "-" + std::to_string(last)});
  }
  const auto server_now = signs_with_server_time_ ? clock() : std::nullopt;
  http::client_request request;
  request.method = what.method;
  request.url = server_->origin() + what.path;
  if (!call.query.empty()) request.url += "?" + canonical_query(call.query);
  request.headers = sign(what, keys, options_.region, server_now.value_or(env_.clock.now()));
  request.headers.push_back({"User-Agent", "oklog/" OKLOG_VERSION});
  request.source = call.body;
  request.anonymous = true;
  return request;
}

void s3_link::note_date(const http::header_list& headers) {
  constexpr std::chrono::sys_days latest = std::chrono::year(2200) / 1 / 1;
  const auto date = http::parse_date(find(headers, "Date").value_or(""));
  if (!date || date->time_since_epoch().count() < 0 || *date > latest) return;
  server_time_ = date->time_since_epoch() - env_.clock.boot().time_since_epoch();
}

void s3_link::count(const s3_call& call, const attempt& done) {
  const bool failed = !done.answer && !is_ordinary_refusal(call, done.answer.error()) &&
                      done.answer.error().code != errc::cancelled &&
                      done.remedy != remedy::look_it_up;
  const auto add_to = [&](traffic& sum) {
    ++sum.requests;
    sum.failures += failed ? 1 : 0;
    if (!done.answer) return;
    sum.bytes_read += done.answer->body.size();
    sum.bytes_written += call.body ? call.body->bytes : 0;
  };
  add_to(total_);
  if (call.by != nullptr) add_to(call.by->used);
}

}  // namespace oklog::bucket
