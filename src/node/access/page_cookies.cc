#include "node/access/page_cookies.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "oklog/access/digest.h"
#include "oklog/base/text.h"
#include "oklog/cluster/identity.h"

namespace oklog::node {
namespace {

constexpr const char* shared_cookie_name = "oklog";       // Nodes before 0.8.0 use only this name.
constexpr std::string_view tls_cookie_prefix = "__Host-";  // Only this host can set such a cookie.

std::string cookie_named_after(const access::bytes32& digest) {
  return "oklog-" + access::to_hex(digest).substr(0, 8);
}

// Returns the names and values of the cookies that have one of `names`, with or without the prefix.
std::vector<std::pair<std::string_view, std::string_view>> cookies_named(
    const http::request& r, const std::vector<std::string>& names) {
  std::vector<std::pair<std::string_view, std::string_view>> found;
  for (const http::header& h : r.headers) {
    if (!http::same_name(h.name, "Cookie")) continue;
    for (std::string_view value : split(h.value, ';')) {
      const std::string_view name = trim(take_until(value, '='));
      const auto skipped = name.starts_with(tls_cookie_prefix) ? tls_cookie_prefix.size() : 0;
      if (std::ranges::count(names, name.substr(skipped)) > 0) found.emplace_back(name, value);
    }
  }
  return found;
}

std::string page_cookie_header(std::string_view name, std::string_view value, duration age) {
  std::string cookie(name);
  cookie.append("=").append(value).append("; Path=/; HttpOnly; SameSite=Strict; Max-Age=");
  cookie += std::to_string(age / std::chrono::seconds(1));
  if (name.starts_with(tls_cookie_prefix)) cookie += "; Secure";
  return cookie;
}

}  // namespace

// The last name is the preferred one. A new cluster has no ID at first, and then uses its key.
std::vector<std::string> page_cookies::names() const {
  std::vector<std::string> all{
      shared_cookie_name,
      cookie_named_after(keys_.pages().signing().sign("cookie name " + config_.page_url))};
  const ulid id = members_.all().empty() ? ulid() : identity_of(members_.self().data).cluster;
  if (id != ulid()) all.push_back(cookie_named_after(access::sha256(format(id))));
  return all;
}

bool page_cookies::has_older_nodes() const {
  return sign_outs_ != nullptr && sign_outs_->has_older_nodes();
}

std::string page_cookies::current_name(bool by_tls) const {
  return std::string(by_tls ? tls_cookie_prefix : "") +
         (has_older_nodes() ? shared_cookie_name : names().back());
}

std::optional<access::page_session> page_cookies::read(std::string_view value) const {
  auto session = access::read_page_session(keys_.pages(), value, env_.clock.now());
  return session ? std::optional(std::move(*session)) : std::nullopt;
}

bool page_cookies::has_ended(const access::page_session& session) const {
  return sign_outs_ != nullptr && sign_outs_->has_ended({session.name, session.id, session.began});
}

// A cookie with the prefix takes precedence, because a service on another port can set the others.
std::optional<access::page_session> page_cookies::session_in(const http::request& r) const {
  if (!r.header("Cookie")) return std::nullopt;
  std::optional<access::page_session> best;
  std::pair<bool, wall_time> best_rank;
  for (const auto& [name, value] : cookies_named(r, names())) {
    auto session = read(value);
    if (!session) continue;
    const std::pair rank(name.starts_with(tls_cookie_prefix), session->began);
    if (best && rank < best_rank) continue;
    best_rank = rank;
    best = std::move(session);
  }
  return best && !has_ended(*best) ? best : std::nullopt;
}

std::vector<std::string> page_cookies::begin(const http::request& r, const access::principal& who,
                                             bool by_tls) const {
  const wall_time now = env_.clock.now();
  std::string value = access::begin_page_session(keys_.pages(), who, now);
  // Older nodes need a cookie without a mark, but that may look like a session that was just ended.
  const auto unmarked = read(value);
  if (!has_older_nodes() || (unmarked && has_ended(*unmarked))) {
    const wall_time began = sign_outs_ != nullptr ? sign_outs_->next_start(who.name) : now;
    value = access::begin_page_session(keys_.pages(), who, now,
                                       access::page_mark{began, env_.random.next()});
  }
  std::vector<std::string> changes = remove_others(r, by_tls);
  changes.push_back(
      page_cookie_header(current_name(by_tls), value, access::page_session_end(who, now) - now));
  return changes;
}

std::vector<std::string> page_cookies::remove(const http::request& r, bool by_tls) const {
  std::vector<std::string> changes = remove_others(r, by_tls);
  changes.push_back(page_cookie_header(current_name(by_tls), "", {}));
  return changes;
}

std::vector<std::string> page_cookies::remove_others(const http::request& r, bool by_tls) const {
  std::vector<std::string> changes;
  for (const auto& [name, value] : cookies_named(r, names())) {
    if (name == current_name(by_tls) || !read(value)) continue;
    changes.push_back(page_cookie_header(name, "", {}));
  }
  return changes;
}

}  // namespace oklog::node
