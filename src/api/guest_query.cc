#include "api/guest_query.h"

#include <algorithm>

#include "api/forbidden_topics.h"
#include "oklog/api/list_api.h"
#include "oklog/record/topic.h"

namespace oklog::api {

namespace {

// Admins see the audit topic only if their query names it, because every query would otherwise
// match its own audit entry. This applies even without an access file, as other nodes may have one.
bool sees_audit(const access::principal& who, const query& q) {
  if (who.role == access::role::node) return true;
  const bool named = std::binary_search(q.topics.begin(), q.topics.end(), audit_topic);
  return who.role == access::role::admin && named;
}

void restrict_and_warn(const http::request& r, query& q) {
  const std::string warning = forbidden_topics_warning(*r.who, q);
  if (!warning.empty() && r.warn) r.warn(warning);
  restrict_query(*r.who, q);
}

}  // namespace

parameters with_own_parameters(const http::request& r, parameters before) {
  before.reserve(before.size() + r.query.size());
  for (const http::parameter& p : r.query) before.emplace_back(p.name, p.value);
  return before;
}

void restrict_query(const access::principal& who, query& q) {
  q.without_audit = q.without_audit || !sees_audit(who, q);
  if (who.topics.every()) return;
  q.without_totals = true;
  std::vector<std::string> asked = std::move(q.topics);
  if (asked.empty()) asked = who.topics.names();
  std::erase_if(asked, [&](const std::string& topic) { return !who.topics.allows(topic); });
  // An empty list would select all topics, so use a topic that has no lines.
  if (asked.empty()) asked.emplace_back(nobodys_topic);
  q.topics = std::move(asked);
}

result<query> read_query(const http::request& r, const env::clock& clock, parameters before) {
  TRY_LET(query q, parse_query(with_own_parameters(r, std::move(before)), clock.now()));
  restrict_and_warn(r, q);
  return q;
}

env::awaitable<result<list_ptr>> list_named_in(const parameters& params, list_service* lists) {
  const auto named = std::ranges::find(params, "list", &parameters::value_type::first);
  if (named == params.end() || lists == nullptr) co_return list_ptr();
  co_return co_await lists->find(named->second, list_use::search, std::nullopt);
}

env::awaitable<result<query>> read_listed_query(const http::request& r, question_setting with,
                                                parameters before) {
  const parameters params = with_own_parameters(r, std::move(before));
  CO_TRY_LET(list_ptr list, co_await list_named_in(params, with.lists));
  CO_TRY_LET(query q, parse_query(params, with.clock.now(), std::move(list)));
  CO_TRY(bind_formats(q, with.formats));
  restrict_and_warn(r, q);
  co_return std::move(q);
}

env::awaitable<result<query>> read_listed_query(const http::request& r, question_setting with) {
  return read_listed_query(r, with, parameters());
}

bool sees_totals(const access::principal& who) {
  const auto watches = [](const auto& grant) { return grant->role == access::role::watch; };
  return who.topics.every() || watches(&who) || std::ranges::any_of(who.grants, watches);
}

}  // namespace oklog::api
