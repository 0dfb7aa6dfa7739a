#include "input/etcd/etcd_gateway.h"

#include <array>

#include "oklog/base/base64.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"

namespace oklog::input {
namespace {

// This is ample, because etcd limits a value to 1.5 MB by default and base64 adds a third.
constexpr std::uint64_t answer_bytes_max = std::uint64_t{16} * 1024 * 1024;
constexpr duration quiet_max = std::chrono::minutes(1);
// A longer line in a watch response must contain events, so it counts as a change.
constexpr std::size_t watch_line_bytes_max = 4096;

constexpr http::client_options patience{.connect_wait = std::chrono::seconds(2),
                                        .head_wait = std::chrono::seconds(5),
                                        .body_gap = std::chrono::seconds(5),
                                        .kept_max = 1};

// The gateway's root paths in etcd 3.4 and later, in 3.3, and in earlier versions.
constexpr std::array<const char*, 3> gateway_roots{"/v3", "/v3beta", "/v3alpha"};

std::string base64_of(std::string_view bytes) {
  std::string out;
  append_base64(out, bytes);
  return out;
}

// The JSON mapping of gRPC writes 64-bit numbers as strings.
std::uint64_t revision_in(const json& object, const char* name) {
  return parse_number<std::uint64_t>(text_in(object, name)).value_or(count_in(object, name));
}

// Parses a body such as {"error":"etcdserver: permission denied"}. Proxies may send other formats.
error refusal_of(unsigned status, const std::string& body) {
  const json said = parse_json(body);
  std::string why = text_in(said, "message");
  if (why.empty()) why = text_in(said, "error");
  if (why.empty()) why = "etcd returned HTTP status " + std::to_string(status);
  if (why.find("user name is empty") != why.npos)
    why = "etcd requires a user name. Use etcd://user@host/...";
  return fail(errc::invalid, why);
}

result<etcd_value> value_in(const std::string& answer) {
  const json said = parse_json(answer);
  if (!member_in(said, "header").is_object()) {
    return fail(errc::corruption, "the server's response is not an etcd response");
  }
  etcd_value out;
  out.revision = revision_in(said["header"], "revision");
  const json& found = list_in(said, "kvs");
  if (found.empty()) return out;
  if (!found.front().is_object()) return fail(errc::corruption, "etcd returned an invalid value");
  out.text = from_base64(text_in(found.front(), "value"));
  if (!out.text) return fail(errc::corruption, "the value is not valid base64");
  return out;
}

// Parses a line of a watch. Returns true if the key may have changed, or fails if the watch ended.
result<bool> read_watch_line(std::string_view line) {
  const json said = parse_json(line);
  if (!said.is_object())
    return fail(errc::corruption, "the server's response is not an etcd response");
  const auto wrong = said.find("error");
  if (wrong != said.end()) {
    const std::string why = text_in(*wrong, "message");
    return fail(errc::unavailable, why.empty() ? "etcd closed the watch" : why);
  }
  const json& about = member_in(said, "result");
  if (!member_in(about, "events").empty()) return true;
  if (!flag_in(about, "canceled")) return false;
  // If the revision was compacted, intermediate changes are lost, but the value can be reread.
  if (revision_in(about, "compact_revision") > 0) return true;
  const std::string why = text_in(about, "cancel_reason");
  return fail(errc::unavailable, why.empty() ? "etcd closed the watch" : why);
}

}  // namespace

etcd_gateway::etcd_gateway(const env::environment& env, etcd_endpoint at,
                           std::function<result<std::string>()> password)
    : env_(env),
      client_(env, patience),
      at_(std::move(at)),
      password_(std::move(password)),
      member_(env.random.below(at_.members.size())) {}

std::string etcd_gateway::here() const {
  const env::address& m = at_.members[member_];
  return format(env::endpoint{m.host, m.port});
}

void etcd_gateway::leave_member() {
  member_ = (member_ + 1) % at_.members.size();
  token_.reset();  // The token may have expired, or been lost when a member restarted.
}

env::awaitable<result<http::client_response>> etcd_gateway::post(std::string path,
                                                                 std::string body) {
  for (std::size_t tries = 0; tries < gateway_roots.size(); ++tries) {
    std::string below = gateway_roots[root_] + path;
    auto answer = co_await post_to(std::move(below), body);
    if (!answer || answer->status() != 404) co_return answer;
    root_ = (root_ + 1) % gateway_roots.size();
  }
  // Before version 3.5, etcd disables the gateway by default if it is started with a config file.
  co_return fail(errc::invalid,
                 "etcd's gRPC gateway is disabled. Add \"enable-grpc-gateway: true\" to etcd's "
                 "config file and restart etcd");
}

env::awaitable<result<http::client_response>> etcd_gateway::post_to(std::string path,
                                                                    std::string body) {
  http::client_request what;
  what.method = http::method::post;
  what.url = (at_.members[member_].tls ? "https://" : "http://") + here() + path;
  what.body = std::move(body);
  what.anonymous = true;
  what.only_asks = true;
  what.headers.push_back({"Content-Type", "application/json"});
  // With this header, a member that has lost its leader returns an error instead of hanging.
  what.headers.push_back({"Grpc-Metadata-hasleader", "true"});
  if (token_ && !token_->empty()) what.headers.push_back({"Authorization", *token_});
  co_return co_await client_.send(std::move(what));
}

env::awaitable<result<std::string>> etcd_gateway::ask(std::string path, std::string body) {
  CO_TRY_LET(auto answer, co_await post(std::move(path), std::move(body)));
  CO_TRY_LET(std::string text, co_await answer.read_all(answer_bytes_max));
  if (answer.status() != 200) co_return refusal_of(answer.status(), text);
  co_return text;
}

env::awaitable<result<>> etcd_gateway::log_in() {
  if (token_) co_return result<>();
  if (at_.user.empty()) {
    token_ = "";
    co_return result<>();
  }
  auto password = co_await env::offload(env_.loop, password_);
  if (!password) co_return password.error();
  const json who{{"name", at_.user}, {"password", *password}};
  std::string body = json_text(who);
  const auto answer = co_await ask("/auth/authenticate", std::move(body));
  // If etcd has authentication disabled, ignore the password, as etcd's own clients do.
  const bool open = !answer && answer.error().what.find("not enabled") != std::string::npos;
  if (!answer && !open) co_return answer.error();
  const json said = open ? json::object() : parse_json(*answer);
  token_ = text_in(said, "token");
  co_return result<>();
}

env::awaitable<result<etcd_value>> etcd_gateway::read_here(const std::string& key) {
  CO_TRY(co_await log_in());
  std::string body = json{{"key", base64_of(key)}}.dump();
  CO_TRY_LET(const std::string answer, co_await ask("/kv/range", std::move(body)));
  co_return value_in(answer);
}

env::awaitable<result<etcd_value>> etcd_gateway::read(std::string key) {
  std::optional<error> refusal;  // A rejection is more informative than a connection error.
  // Try one extra time, because the token may have expired and a new login would fix that.
  error why;
  for (std::size_t tries = 0; tries <= at_.members.size(); ++tries) {
    auto got = co_await read_here(key);
    if (got || got.error().code == errc::cancelled) co_return got;
    why = with_context(here(), got.error());
    if (why.code == errc::invalid) refusal = why;
    leave_member();
  }
  co_return refusal ? *refusal : why;
}

env::awaitable<result<>> etcd_gateway::watch_here(const std::string& key, std::uint64_t revision) {
  json wanted{{"key", base64_of(key)},
              {"start_revision", std::to_string(revision + 1)},
              {"progress_notify", true}};
  std::string body = json{{"create_request", std::move(wanted)}}.dump();
  CO_TRY_LET(auto answer, co_await post("/watch", std::move(body)));
  if (answer.status() != 200) {
    CO_TRY_LET(const std::string why, co_await answer.read_all(answer_bytes_max));
    co_return refusal_of(answer.status(), why);
  }
  answer.expect_within(quiet_max);
  std::string line;
  for (;;) {
    const auto piece = co_await answer.next();
    if (!piece && piece.error().code == errc::timeout) co_return result<>();
    if (!piece) co_return piece.error();
    if (!*piece) co_return fail(errc::closed, "etcd closed the watch");
    line += **piece;
    for (std::size_t end = line.find('\n'); end != line.npos; end = line.find('\n')) {
      CO_TRY_LET(const bool news, read_watch_line(std::string_view(line).substr(0, end)));
      if (news) co_return result<>();
      line.erase(0, end + 1);
    }
    if (line.size() > watch_line_bytes_max) co_return result<>();
  }
}

env::awaitable<result<>> etcd_gateway::until_news(std::string key, std::uint64_t revision) {
  const auto told = co_await watch_here(key, revision);
  if (told || told.error().code == errc::cancelled) co_return told;
  const error why = with_context(here(), told.error());
  leave_member();
  co_return why;
}

}  // namespace oklog::input
