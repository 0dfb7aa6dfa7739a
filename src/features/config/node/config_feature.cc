#include "features/config/node/config_feature.h"

#include "features/config/node/config_sets.h"
#include "features/standing/alert_zone.h"
#include "features/standing/team_alerts.h"
#include "node/documents/document_keeper.h"
#include "node/lists/list_shelf.h"
#include "node/query/query_services.h"
#include "oklog/api/route_list.h"
#include "oklog/api/saved_documents.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/json.h"
#include "oklog/query/terminal.h"

namespace oklog::node {
namespace {

constexpr std::uint64_t config_body_bytes_max = std::uint64_t{1} << 20;
constexpr int claim_tries_max = 5;  // A concurrent `config apply` can cause a conflict.

access::scope scope_to_change(std::string_view kind) {
  if (document::is_saved_kind(kind)) return access::scope::save;
  return kind == "alert" ? access::scope::alert : access::scope::admin;
}

// Also returns false if the object does not exist.
bool may_change_object(const access::principal& who, const document::document_set& all,
                       const document::title& of) {
  const document::edition* const now = find_config_object(all, of);
  const access::topic_limit topics = who.topics_for(scope_to_change(of.kind));
  if (now == nullptr || topics.none()) return false;
  if (topics.every()) return true;
  if (document::is_saved_kind(of.kind)) return api::may_change_saved(topics, now->text);
  return of.kind == "alert" && standing::alert_shown_to(topics, {}, now->text).has_value();
}

// Runs the same checks as a write, and returns the text that the write would save.
result<std::string> check_config_document(const node_core& core, const http::request& r,
                                          const document::title& of, const ordered_json& asked) {
  const document::document_set& all = core.documents.document_set();
  document::edition next;
  next.text = json_text(member_in(asked, "document"));
  TRY(document::check_object(next.text));
  if (const document::edition* const now = all.find(of)) next.before = now->at;
  if (of.kind == "alert") {
    TRY_LET(next.text, standing::complete_alert(*r.who, all, next.text));
  }
  if (of.kind == "alert" && !r.who->may(access::scope::admin)) {
    TRY(standing::check_team_change(r.who->topics_for(access::scope::alert), all, of, next,
                                    core.queries.slots.limits().rules));
  }
  if (const result<> valid = core.documents.check_text(of.kind, next.text); !valid) {
    // The list is checked last, so an error about the list means that the rest is valid.
    const bool follows = flag_in(asked, "list_follows") && core.lists != nullptr;
    const result<> has_list =
        follows ? core.lists->check_for_alert(standing::list_of_job(next.text)) : result<>();
    if (has_list || has_list.error().what != valid.error().what) return valid.error();
  }
  // Try the write on a partial copy of the documents, to check size and a saved search's topics.
  document::document_set trial = all.only(document::slice_set().set(document::slice_of(of)));
  if (document::is_saved_kind(of.kind)) {
    TRY(api::write_saved(trial, of, next, ulid(), r.who->topics_for(access::scope::save)));
    return next.text;
  }
  TRY(trial.write(of, next, ulid()));
  if (of.kind != "input" && of.kind != "format") {
    TRY(core.documents.may_reach_machine(r, of, next.text));
  }
  return next.text;
}

result<std::string> check_config_change(const node_core& core, const http::request& r) {
  TRY(document::check_object(r.body));
  const ordered_json asked = parse_ordered_json(r.body);
  const document::title of{text_in(asked, "kind"), text_in(asked, "name")};
  if (!is_config_kind(of.kind) || !document::valid_name(of.name)) {
    return fail(errc::invalid, "expected the kind and the name of an object");
  }
  const access::scope needed = scope_to_change(of.kind);
  if (!r.who->may(needed)) {
    return fail(errc::invalid, "changing this object requires a token with the `" +
                                   std::string(access::name(needed)) + "` permission");
  }
  const document::document_set& all = core.documents.document_set();
  if (find_config_object(all, of) != nullptr && !may_change_object(*r.who, all, of)) {
    return invalid_key("name",
                       "this name is used by an object that this token is not allowed to change");
  }
  // Retention and drop rules are previewed through their own routes.
  if (!asked.contains("document") || of.kind == "keep" || of.kind == "drop")
    return std::string("{}\n");
  if (!core.documents.knows(of.kind))
    return fail(errc::invalid, "this node must be upgraded first");
  TRY_LET(const std::string text, check_config_document(core, r, of, asked));
  return "{\"document\":" + text + "}\n";
}

env::awaitable<result<>> handle_config_check(const node_core& core, const http::request& r,
                                             http::responder& out) {
  const result<std::string> body = check_config_change(core, r);
  if (!body) {
    error refusal = body.error();
    refusal.code = errc::invalid;
    co_return with_position_in_values(std::move(refusal));
  }
  if (text_in(parse_json(r.body), "kind") == "alert") {
    const std::string rule = json_text(member_in(parse_json(*body), "document"));
    const result<> has_zone = co_await standing::check_alert_zone(core.env, rule);
    if (!has_zone) co_return with_position_in_values(has_zone.error());
  }
  co_return co_await out.send_json(200, *body, http::json_headers::utf8_no_store);
}

env::awaitable<result<>> handle_read_sets(const node_core& core, const http::request& r,
                                          http::responder& out) {
  const document::document_set& all = core.documents.document_set();
  json sets = json::object();
  for (const auto& [object, set] : config_owners(all)) {
    const document::title of = title_of_config_object(object);
    if (r.who->topics.every() || may_change_object(*r.who, all, of)) sets[object] = set;
  }
  const std::string body = "{\"sets\":" + json_text(sets) + "}\n";
  co_return co_await out.send_json(200, body, http::json_headers::utf8_no_store);
}

env::awaitable<result<>> write_owner_record(document_keeper& documents, const http::request& r,
                                            const document::title& record,
                                            const std::vector<std::string>& objects,
                                            const std::string& set) {
  for (int tries = 1;; ++tries) {
    document::edition next;
    if (const document::edition* const now = documents.document_set().find(record))
      next.before = now->at;
    next.text = with_config_owner(documents.document_set(), record, objects, set);
    const auto written = co_await documents.write(r, record, std::move(next));
    if (written) co_return result<>{};
    if (written.error().code != errc::conflict || tries == claim_tries_max) {
      co_return fail(errc::unavailable, written.error().what);
    }
  }
}

env::awaitable<result<>> handle_claim(const node_core& core, const http::request& r,
                                      http::responder& out) {
  const std::string set(r.param("set").value_or(""));
  const std::vector<std::string> objects = texts_in(parse_json(r.body), "objects");
  if (!document::valid_name(set) || objects.empty()) {
    co_return fail(errc::invalid, "expected the name of a set, and a list of objects in the body");
  }
  std::map<document::title, std::vector<std::string>> by_record;
  for (const std::string& object : objects) {
    if (!may_change_object(*r.who, core.documents.document_set(), title_of_config_object(object))) {
      co_return fail(
          errc::invalid,
          excerpt(object) + " does not exist, or this token is not allowed to change it");
    }
    by_record[owner_record_of(object)].push_back(object);
  }
  for (const auto& one : by_record) {
    CO_TRY(co_await write_owner_record(core.documents, r, one.first, one.second, set));
  }
  co_return co_await out.send_json(200, "{}\n", http::json_headers::utf8_no_store);
}

}  // namespace

config_feature::config_feature(const node_core& core) : core_(core) {
  core.documents.add_private_kind(std::string(config_sets_kind));
}

void config_feature::add_routes(http::router& routes) {
  using http::method;
  api::add_route(routes, method::get, "/-/config/sets", handle_read_sets, std::cref(core_));
  api::add_route(routes, method::put, "/-/config/sets", handle_claim, std::cref(core_))
      .body_bytes_max = config_body_bytes_max;
  api::add_route(routes, method::post, "/-/config/check", handle_config_check, std::cref(core_))
      .body_bytes_max = config_body_bytes_max;
}

}  // namespace oklog::node
