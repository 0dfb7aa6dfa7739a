#include "node/access/sign_out_list.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "oklog/access/digest.h"
#include "oklog/access/page_session.h"
#include "oklog/base/ascii.h"
#include "oklog/base/json.h"

namespace oklog::node {
namespace {

constexpr std::size_t user_key_digits = 12;
constexpr std::size_t session_key_digits = 8;
constexpr std::uint64_t sign_out_ms_max = 9'000'000'000'000;  // wall_time overflows in 2262.
// The extra hour allows for a node whose clock is behind.
constexpr duration sign_out_remembered = access::page_session_age + std::chrono::hours(1);

// Case is ignored, because an admin may not know how the provider spells an email address.
access::bytes32 user_digest(std::string_view user) {
  return access::sha256(fold_ascii(user));
}

std::string user_key(std::string_view user) {
  return access::to_hex(user_digest(user)).substr(0, user_key_digits);
}

std::string session_key(const session_identity& session) {
  return user_key(session.user) + "." +
         access::to_hex(access::sha256(session.id)).substr(0, session_key_digits);
}

std::string_view broader_key(std::string_view key) {
  return key.substr(0, key.size() > user_key_digits ? user_key_digits : 0);
}

}  // namespace

std::size_t sign_out_list::shard_of(std::string_view user) {
  return user_digest(user).back() % shards;
}

sign_out_list sign_out_list::parse(std::string_view text) {
  sign_out_list list;
  const json document = parse_json(text);
  const json& entries = member_in(document, "ended");
  if (!entries.is_object()) return list;
  for (auto entry = entries.begin(); entry != entries.end(); ++entry) {
    const std::uint64_t ms = count_in(entries, entry.key());
    if (ms <= sign_out_ms_max) list.raise(entry.key(), static_cast<std::int64_t>(ms));
  }
  return list;
}

std::string sign_out_list::to_json() const {
  json entries = json::object();
  for (const auto& [key, ms] : entries_) entries[key] = ms;
  return json_text(json{{"ended", std::move(entries)}});
}

// Returns the latest time of the entries for this key and the broader keys, or 0 if there are none.
std::int64_t sign_out_list::cutoff(std::string_view key) const {
  const auto entry = entries_.find(key);
  const std::int64_t own = entry != entries_.end() ? entry->second : 0;
  return key.empty() ? own : std::max(own, cutoff(broader_key(key)));
}

void sign_out_list::raise(const std::string& key, std::int64_t began_ms) {
  if (began_ms > cutoff(key)) entries_[key] = began_ms;
}

bool sign_out_list::has_ended(const session_identity& session) const {
  return !entries_.empty() && unix_ms(session.began) <= cutoff(session_key(session));
}

// Without this, a node whose clock is behind would issue sessions that have already ended.
wall_time sign_out_list::next_start(std::string_view user, wall_time now) const {
  return std::max(now, from_unix_ms(cutoff(user_key(user)) + 1));
}

bool sign_out_list::includes(const sign_out_list& other) const {
  return std::ranges::all_of(
      other.entries_, [this](const auto& entry) { return entry.second <= cutoff(entry.first); });
}

bool sign_out_list::end(const session_identity& session, wall_time now) {
  raise(session_key(session), unix_ms(session.began));
  prune(now);
  const std::string user = user_key(session.user);
  const auto is_theirs = [&user](const auto& entry) { return broader_key(entry.first) == user; };
  if (std::cmp_less(std::ranges::count_if(entries_, is_theirs), user_entries_max)) return false;
  end_all(session.user, std::max(now, session.began));
  return true;
}

void sign_out_list::end_all(std::string_view user, wall_time now) {
  raise(user_key(user), unix_ms(next_start(user, now)));
  prune(now);
}

void sign_out_list::merge(const sign_out_list& other) {
  for (const auto& [key, ms] : other.entries_) raise(key, ms);
}

void sign_out_list::remove_redundant() {
  std::erase_if(entries_, [this](const auto& entry) {
    return !entry.first.empty() && entry.second <= cutoff(broader_key(entry.first));
  });
}

void sign_out_list::prune(wall_time now) {
  const std::int64_t oldest = unix_ms(now - sign_out_remembered);
  std::erase_if(entries_, [oldest](const auto& entry) { return entry.second < oldest; });
  remove_redundant();
}

// Users who signed out most often lose their older sessions first. Other users are affected only if
// every entry belongs to a different user.
bool sign_out_list::shrink() {
  const bool is_too_long = entries_.size() > entries_max;
  while (entries_.size() > entries_max) {
    std::map<std::string, std::pair<std::size_t, std::int64_t>> count_and_latest;
    for (const auto& [key, ms] : entries_) {
      if (key.empty()) continue;
      auto& [count, latest] = count_and_latest[key.substr(0, user_key_digits)];
      ++count;
      latest = std::max(latest, ms);
    }
    const auto [oldest, busiest] =
        std::ranges::minmax_element(count_and_latest, {}, [](const auto& u) { return u.second; });
    if (busiest->second.first > 1) {
      raise(busiest->first, busiest->second.second);
    } else {
      raise("", oldest->second.second);
    }
    remove_redundant();
  }
  return is_too_long;
}

}  // namespace oklog::node
