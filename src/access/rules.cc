#include "oklog/access/rules.h"

#include <algorithm>
#include <optional>
#include <set>
#include <tuple>

#include "access/access_line.h"
#include "oklog/access/digest.h"
#include "oklog/access/group_digest.h"
#include "oklog/access/page_session.h"
#include "oklog/access/token.h"
#include "oklog/base/ascii.h"

namespace oklog::access {
namespace {

// The client's credentials, preprocessed so that they can be compared with every line.
struct shown {
  bytes32 token;
  bool is_token;
  std::string certificate;
  std::optional<ip_bytes> ip;
};

// Only tokens in oklog's own format can match, because an ordinary password could be guessed.
shown read_attempt(const attempt& a) {
  return {sha256(a.token), is_token(a.token), fold_ascii(a.certificate), parse_ip(a.ip)};
}

bool fits(const access_line& line, const shown& s) {
  switch (line.who->by) {
    case auth_method::token:
      return same(line.token, s.token) && s.is_token;
    case auth_method::certificate:
      return !s.certificate.empty() && line.certificate == s.certificate;
    case auth_method::address:
      return s.ip && line.from.contains(*s.ip);
    case auth_method::open_line:
      return true;
    default:
      return false;
  }
}

constexpr unsigned own_proof = 1000;  // Higher than the weight of any network.

// Returns a higher weight for credentials that identify the client more precisely.
unsigned weight(const access_line& line) {
  switch (line.who->by) {
    case auth_method::token:
      return own_proof + 1;
    case auth_method::certificate:
      return own_proof;
    case auth_method::address:
      return 1 + line.from.bits;
    default:
      return 0;
  }
}

// Combines the unexpired group lines that match `theirs`. Returns nullopt if there are none.
template <class Predicate>
std::optional<principal> of_person(const std::vector<access_line>& lines, Predicate theirs,
                                   scope needs, wall_time now) {
  principal who;
  who.by = auth_method::sign_on;
  for (const access_line& line : lines) {
    if (!line.group.empty() && !line.is_over(now) && theirs(line)) who.grants.push_back(line.who);
  }
  const auto rank = [needs](const principal_ptr& grant) {
    return std::tuple(grant->may(needs), std::ranges::find(line_roles, grant->role));
  };
  if (who.grants.empty()) return std::nullopt;
  who.role = std::ranges::max(who.grants, {}, rank)->role;
  who.topics = who.topics_for(needs);
  return who;
}

// Returns the principal of a single sign-on user, or null if none of their groups has a line.
principal_ptr by_groups(const std::vector<access_line>& lines, const attempt& a, wall_time now) {
  if (a.signed_on == nullptr) return nullptr;
  const std::set<std::string_view> groups(a.signed_on->groups.begin(), a.signed_on->groups.end());
  const auto theirs = [&groups](const access_line& line) {
    return groups.contains(line.group) || groups.contains(group_digest(line.group));
  };
  auto who = of_person(lines, theirs, a.needs, now);
  if (!who) return nullptr;
  who->name = a.signed_on->name;
  who->until = a.signed_on->until;
  return std::make_shared<const principal>(std::move(*who));
}

principal_ptr as_page(principal who) {
  who.by = auth_method::page;
  who.read_only = true;
  return std::make_shared<const principal>(std::move(who));
}

}  // namespace

rules::rules(std::vector<access_line> lines)
    : lines_(std::make_shared<const std::vector<access_line>>(std::move(lines))) {}

result<rules> rules::parse(std::string_view text) {
  TRY_LET(std::vector<access_line> lines, read_access_lines(text));
  return rules(std::move(lines));
}

std::variant<principal_ptr, rules::denial> rules::who(const attempt& a, wall_time now) const {
  const principal_ptr member = by_groups(*lines_, a, now);
  if (member && member->may(a.needs)) return member;
  const shown s = read_attempt(a);
  const access_line* best = nullptr;
  bool expired = false;
  const auto rank = [&a](const access_line& line) {
    return std::tuple(line.who->may(a.needs), weight(line));
  };
  for (const access_line& line : *lines_) {
    if (!fits(line, s)) continue;
    if (line.is_over(now)) {
      expired = true;
    } else if (best == nullptr || rank(line) > rank(*best)) {
      best = &line;
    }
  }
  // If only a `from:` or `open` line matches and it lacks the permission, treat the client as
  // unauthenticated rather than forbidden, because a token might grant access.
  const bool own_line = best != nullptr && weight(*best) >= own_proof;
  if (own_line || (best != nullptr && best->who->may(a.needs))) return best->who;
  if (member) return member;
  if (a.signed_on != nullptr) return denial::no_group;
  if (expired) return denial::expired;
  if (a.token.empty()) return denial::no_proof;
  return s.is_token ? denial::unknown_token : denial::not_a_token;
}

std::variant<principal_ptr, rules::denial> rules::reader(const page_session& s,
                                                         wall_time now) const {
  const auto theirs = [&s](const access_line& line) { return s.grants.contains(line.who->line); };
  if (auto who = of_person(*lines_, theirs, scope::watch, now)) {
    who->name = s.name;
    who->until = s.until;
    return as_page(std::move(*who));
  }
  const auto at = std::find_if(lines_->begin(), lines_->end(), [&s](const access_line& line) {
    return line.who->line == s.line && line.who->name == s.name;
  });
  if (at == lines_->end()) return denial::no_proof;
  if (at->is_over(now)) return denial::expired;
  return as_page(*at->who);
}

bool rules::still(const principal& g, wall_time now) const {
  const auto is_valid = [this, now](const auto& who) {
    return std::ranges::any_of(*lines_, [&who, now](const access_line& line) {
      return line.who->line == who->line && !line.is_over(now);
    });
  };
  return g.grants.empty() ? is_valid(&g) : now < g.until && std::ranges::all_of(g.grants, is_valid);
}

bool rules::has_open_line(wall_time now) const {
  return std::any_of(lines_->begin(), lines_->end(), [now](const access_line& line) {
    const principal& who = *line.who;
    return who.by == auth_method::open_line && who.role == role::admin && !line.is_over(now);
  });
}

bool rules::has_groups() const {
  return std::ranges::any_of(*lines_, [](const access_line& line) { return !line.group.empty(); });
}

bool rules::has_role(role r) const {
  return std::ranges::any_of(*lines_, [r](const access_line& line) { return line.who->role == r; });
}

std::size_t rules::size() const {
  return lines_->size();
}

}  // namespace oklog::access
