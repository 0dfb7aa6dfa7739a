#include "features/signon/node/cookie_jar.h"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "features/signon/cookie_cipher.h"
#include "oklog/access/digest.h"
#include "oklog/access/group_digest.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"

namespace oklog::signon {
namespace {

// By default, nginx rejects a Cookie header of more than 8 KiB.
constexpr std::size_t attempts_bytes_max = 4000;

using cookies_by_name = std::map<std::string_view, std::string_view, std::less<>>;

cookies_by_name cookies_in(const http::request& r) {
  cookies_by_name cookies;
  for (const http::header& h : r.headers) {
    if (!http::same_name(h.name, "Cookie")) continue;
    for (std::string_view pair : split(h.value, ';')) {
      const std::string_view name = trim(take_until(pair, '='));
      cookies.emplace(name, pair);
    }
  }
  return cookies;
}

wall_time time_in(const json& object, std::string_view name) {
  return from_unix_ms(static_cast<std::int64_t>(count_in(object, name)));
}

}  // namespace

// Browsers accept a cookie with the prefix __Host- only from this exact host, over TLS.
cookie_jar::cookie_jar(const std::vector<access::bytes32>& cluster_keys, std::string client,
                       std::string_view base_url)
    : keys_(cluster_keys),
      client_(std::move(client)),
      secure_(base_url.starts_with("https:")),
      prefix_(secure_ ? "__Host-oklog-" : "oklog-"),
      own_prefix_(prefix_ + access::to_hex(access::sha256(base_url)).substr(0, 8) + "-") {}

// An attempt's cookie must accompany the redirect from the provider, which is another site.
std::string cookie_jar::set_cookie(std::string_view name, std::string_view value,
                                   duration age) const {
  std::string cookie(name);
  cookie.append("=").append(value).append("; Path=/; HttpOnly; SameSite=");
  cookie += name.starts_with(attempt_cookie("")) ? "Lax" : "Strict";
  cookie += "; Max-Age=";
  cookie += std::to_string(value.empty() ? 0 : age / std::chrono::seconds(1));
  if (secure_) cookie += "; Secure";
  return cookie;
}

// Each attempt has its own cookie, so that several tabs can sign in at the same time.
std::string cookie_jar::attempt_cookie(std::string_view state) const {
  return prefix_ + "attempt-" + std::string(state.substr(0, 8));
}

cookie_changes cookie_jar::save(const sign_in_attempt& attempt, const http::request& r,
                                wall_time now) const {
  const json fields{{"state", attempt.state},
                    {"nonce", attempt.nonce},
                    {"verifier", attempt.verifier},
                    {"consent", attempt.asks_consent},
                    {"until", unix_ms(attempt.until)}};
  const std::string value =
      encrypt_cookie(keys_, "attempt " + client_, json_text(fields) + "\n" + attempt.return_link);
  cookie_changes changes{set_cookie(attempt_cookie(attempt.state), value, attempt.until - now)};
  std::multimap<wall_time, std::pair<sign_in_attempt, std::size_t>, std::greater<>> newest_first;
  for (const auto& [name, text] : cookies_in(r)) {
    const auto other =
        name.starts_with(attempt_cookie("")) ? read_attempt(text, now) : std::nullopt;
    if (other) newest_first.emplace(other->until, std::pair(*other, name.size() + text.size()));
  }
  std::size_t bytes = value.size();
  for (const auto& [until, other] : newest_first) {
    bytes += other.second;
    if (bytes > attempts_bytes_max) changes.push_back(remove(other.first));
  }
  return changes;
}

std::optional<sign_in_attempt> cookie_jar::read_attempt(std::string_view value,
                                                        wall_time now) const {
  const auto text = decrypt_cookie(keys_, "attempt " + client_, value);
  if (!text) return std::nullopt;
  std::string_view rest = *text;
  const json fields = parse_json(take_until(rest, '\n'));
  if (now >= time_in(fields, "until")) return std::nullopt;
  return sign_in_attempt{text_in(fields, "state"),    text_in(fields, "nonce"),
                         text_in(fields, "verifier"), std::string(rest),
                         flag_in(fields, "consent"),  time_in(fields, "until")};
}

std::optional<sign_in_attempt> cookie_jar::attempt_in(const http::request& r,
                                                      std::string_view state, wall_time now) const {
  const std::string name = attempt_cookie(state);
  auto attempt = read_attempt(cookies_in(r)[name], now);
  if (!attempt || !access::same(access::sha256(attempt->state), access::sha256(state))) {
    return std::nullopt;
  }
  return attempt;
}

std::string cookie_jar::remove(const sign_in_attempt& attempt) const {
  return set_cookie(attempt_cookie(attempt.state), "", {});
}

// The refresh token has its own cookie, because some providers' tokens almost fill one. Its key
// depends on the nonce, so it cannot be combined with the cookie of another session.
cookie_changes cookie_jar::save(const web_session& session, const http::request& r, wall_time now,
                                bool shared_names) const {
  const json fields{{"nonce", session.nonce},
                    {"subject", session.subject},
                    {"renew", unix_ms(session.renew_at)},
                    {"until", unix_ms(session.until)},
                    {"ends", unix_ms(session.ends)}};
  std::string text = json_text(fields) + "\n" + session.name + "\n";
  for (const std::string& group : session.groups) text += group;
  std::string refresh;
  if (!session.refresh_token.empty()) {
    refresh = encrypt_cookie(keys_, "refresh " + session.nonce, session.refresh_token);
  }
  const duration age = session.ends - now;
  const std::string& prefix = shared_names ? prefix_ : own_prefix_;
  cookie_changes changes{
      set_cookie(prefix + "session", encrypt_cookie(keys_, "session " + client_, text), age),
      set_cookie(prefix + "refresh", refresh, age)};
  remove_if_ours(r, shared_names ? own_prefix_ : prefix_, now, changes);
  return changes;
}

// A browser has both pairs of cookies if it signed in again during an upgrade.
std::optional<web_session> cookie_jar::session_in(const http::request& r, wall_time now) const {
  auto own = read_session(r, own_prefix_, now);
  auto shared = read_session(r, prefix_, now);
  return !own || (shared && shared->ends > own->ends) ? shared : own;
}

std::optional<web_session> cookie_jar::read_session(const http::request& r,
                                                    const std::string& prefix,
                                                    wall_time now) const {
  const cookies_by_name cookies = cookies_in(r);
  const auto decrypt = [&](const char* name, const std::string& purpose) {
    const auto cookie = cookies.find(prefix + name);
    return cookie != cookies.end() ? decrypt_cookie(keys_, purpose, cookie->second) : std::nullopt;
  };
  const auto text = decrypt("session", "session " + client_);
  if (!text) return std::nullopt;
  std::string_view rest = *text;
  const json fields = parse_json(take_until(rest, '\n'));
  web_session session;
  session.nonce = text_in(fields, "nonce");
  session.subject = text_in(fields, "subject");
  session.renew_at = time_in(fields, "renew");
  session.until = time_in(fields, "until");
  session.ends = time_in(fields, "ends");
  if (now >= session.ends) return std::nullopt;
  session.name = take_until(rest, '\n');
  for (std::size_t at = 0; at < rest.size(); at += access::group_digest_bytes) {
    session.groups.emplace_back(rest.substr(at, access::group_digest_bytes));
  }
  session.refresh_token = decrypt("refresh", "refresh " + session.nonce).value_or("");
  return session;
}

void cookie_jar::remove_if_ours(const http::request& r, const std::string& prefix, wall_time now,
                                cookie_changes& changes) const {
  if (!read_session(r, prefix, now)) return;
  for (const char* name : {"session", "refresh"}) {
    changes.push_back(set_cookie(prefix + name, "", {}));
  }
}

cookie_changes cookie_jar::remove_session(const http::request& r, wall_time now) const {
  cookie_changes changes;
  for (const std::string& prefix : {prefix_, own_prefix_}) remove_if_ours(r, prefix, now, changes);
  return changes;
}

}  // namespace oklog::signon
