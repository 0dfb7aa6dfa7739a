#include "cmd/oklog/config/cluster.h"

#include <algorithm>
#include <array>

#include "cmd/oklog/local_node.h"
#include "features/drop/drop_api.h"
#include "oklog/api/call.h"
#include "oklog/api/document_api.h"
#include "oklog/base/error_cause.h"
#include "oklog/query/older_sentences.h"

namespace oklog::cmd {
namespace {

constexpr std::uint64_t config_response_bytes_max = std::uint64_t{64} << 20;
// The timeout is long because previewing a drop rule searches the last hour of logs.
constexpr duration config_response_wait = std::chrono::seconds(60);
constexpr std::array<api::refusal_rule, 2> config_refusals{
    {{400, errc::invalid}, {404, errc::invalid}}};

}  // namespace

env::awaitable<result<std::string>> config_cluster::ask(http::client_request what) const {
  const api::call_terms terms{.bytes_max = config_response_bytes_max,
                              .also = 409,
                              .rules = config_refusals,
                              .unknown_route = errc::unavailable,
                              .feature = "this `oklog config` request",
                              .unanswered = about_usual_node};
  auto calling =
      api::call(by.with(api::peer_timeouts(config_response_wait)), std::move(what), terms);
  result<std::string> body = co_await std::move(calling);
  if (body || body.error().code != errc::invalid) co_return body;
  co_return with_older_key(with_position_from_values(body.error()));
}

env::awaitable<result<std::string>> config_cluster::ask(http::method how, std::string target,
                                                        std::string body) const {
  http::client_request what;
  what.method = how;
  what.url = node + std::move(target);
  if (!body.empty()) what.headers.push_back({"Content-Type", "application/json"});
  what.body = std::move(body);
  return ask(std::move(what));
}

env::awaitable<result<>> config_cluster::identify() {
  CO_TRY_LET(const std::string body, co_await ask(http::method::get, "/-/login"));
  const json who = parse_json(body);
  role = text_in(who, "may");
  topics = access::topic_limit(texts_in(who, "topics"));
  if (text_in(who, "topics") == "*") topics = access::topic_limit::all();
  co_return result<>{};
}

env::awaitable<result<std::vector<config_object>>> config_cluster::read(
    const config_kind& kind) const {
  std::vector<config_object> all;
  const bool for_alerts = kind.document == "alert" || kind.document == "receiver";
  const bool for_team = document::is_saved_kind(kind.document) || (for_alerts && role != "read");
  if (!topics.every() && !for_team) co_return all;
  if (kind.document == drop::drop_kind) {
    CO_TRY_LET(const std::string body, co_await ask(http::method::get, "/-/drop?entries=1"));
    CO_TRY_LET(const drop::rule_list list, drop::parse_rule_list(body));
    for (const drop::listed_rule& rule : list.rules) {
      all.push_back({&kind, rule.name, drop_document(rule.what)});
    }
    co_return all;
  }
  const std::string documents(kind.document);
  const auto editions = co_await api::list_documents(by, node, documents);
  // An older node does not know log formats, and it refuses to check or save one.
  if (!editions && editions.error().code == errc::not_found && documents == "format") co_return all;
  if (!editions) co_return editions.error();
  for (const api::named_edition& one : *editions) {
    all.push_back({&kind, one.name, parse_ordered_json(one.is.text), one.is.at});
    if (kind.name_key() == "topic") all.back().name = text_in(all.back().document, "topic");
  }
  co_return all;
}

void add_if_receiver(standing::receivers& all, const config_object& object) {
  if (object.kind->document != "receiver") return;
  auto read = standing::parse_receiver(json_text(object.document));
  if (read) all[object.name] = std::move(*read);
}

}  // namespace oklog::cmd
