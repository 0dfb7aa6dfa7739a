#include "oklog/api/elastic_api.h"

#include <algorithm>
#include <array>

#include "api/elastic_replies.h"
#include "api/invalid_push.h"
#include "oklog/api/route_list.h"
#include "oklog/base/ascii.h"
#include "oklog/base/hash.h"
#include "oklog/http/url.h"
#include "oklog/intake/drains.h"
#include "oklog/intake/elastic.h"
#include "oklog/query/json_line.h"

namespace oklog::api {
namespace {

using http::method;

constexpr std::string_view elastic_input = "elasticsearch";
constexpr std::string_view product_header = "X-Elastic-Product";
constexpr std::string_view product = "Elasticsearch";  // Clients reject any other value.

// Fluent Bit reads at most 512,000 bytes of a response by default, including the headers.
constexpr std::size_t fluent_bit_items_bytes_max = 500'000;

using elastic_reply::acknowledged;

constexpr std::string_view only_new_documents =
    "oklog only accepts new documents. Elasticsearch clients cannot search, count, get, update or "
    "delete them";
constexpr std::string_view invalid_index_advice =
    "the index name is not valid. It must not begin with _, - or +, or contain a space or any of "
    "*?\"<>|,#:";
constexpr auto query_endpoints =
    std::to_array<std::string_view>({"_search", "_msearch", "_count", "_mget", "_termvectors",
                                     "_mtermvectors", "_delete_by_query", "_update_by_query"});

struct static_response {
  std::string_view path;
  std::string_view json;
};
constexpr std::array static_responses{
    static_response{"/_license", elastic_reply::license},
    static_response{"/_cluster/health", elastic_reply::health},
    static_response{"/_cluster/health/*", elastic_reply::health},
    static_response{"/_cat/health", "[]"},
};
// Clients configure these resources on startup. oklog reports that they exist and ignores changes.
constexpr std::array settings{
    static_response{"/_index_template/*", R"({"index_templates":[]})"},
    static_response{"/_template/*", "{}"},
    static_response{"/_component_template/*", R"({"component_templates":[]})"},
    static_response{"/_data_stream/*", R"({"data_streams":[],"global_retention":{}})"},
    static_response{"/_ilm/policy/*", "{}"},
    static_response{"/_alias/*", "{}"},
    static_response{"/_ingest/pipeline/*", "{}"},
    static_response{"/_aliases", "{}"},
};

env::awaitable<result<>> say(unsigned status, std::string json, http::responder& out) {
  return out.send_json(status, std::move(json), http::json_headers::plain);
}

std::string error_json(unsigned status, std::string_view type, std::string_view why) {
  std::string reason = "\"type\":\"";
  reason.append(type).append("\",\"reason\":");
  append_json_text(reason, why);
  return R"({"error":{"root_cause":[{)" + reason + "}]," + reason + R"(},"status":)" +
         std::to_string(status) + "}";
}

std::string_view error_type_of(unsigned status) {
  if (status == 401 || status == 403) return "security_exception";
  if (status == 404) return "resource_not_found_exception";
  if (status == 429) return "es_rejected_execution_exception";
  return status < 500 ? "illegal_argument_exception" : "exception";
}

// The official clients get all errors as JSON, because the one for Java cannot decode text.
std::optional<http::error_body> encode_elastic_error(const http::request& r, unsigned status,
                                                     std::string_view why) {
  const bool official =
      r.header("X-Elastic-Client-Meta") ||
      r.header("Accept").value_or("").starts_with("application/vnd.elasticsearch+");
  if (!official) return std::nullopt;
  return http::error_body{"application/json", error_json(status, error_type_of(status), why)};
}

env::awaitable<result<>> say_invalid(std::string_view type, std::string_view why,
                                     http::responder& out) {
  return say(400, error_json(400, type, why), out);
}

// Only permanent errors are JSON for every client, because rsyslog drops its lines after one.
env::awaitable<result<>> refuse_documents(const http::request& r, const push_response& taken,
                                          http::responder& out) {
  if (taken.status != 400) return out.send_error(taken.status, taken.why);
  const std::string_view type = r.body.empty() ? "parse_exception" : "illegal_argument_exception";
  return say_invalid(type, taken.why, out);
}

bool has_user_agent(const http::request& r, std::string_view name) {
  return fold_ascii(r.header("User-Agent").value_or("")).find(name) != std::string::npos;
}

env::awaitable<result<>> take_bulk(intake_service& service, std::string_view index,
                                   const http::request& r, http::responder& out) {
  std::string items;
  intake::decoder decode = [&](std::string_view body, intake::delivery& to) {
    return intake::decode_bulk(body, index, to, items);
  };
  auto taking = take_push(service, r, out, std::string(elastic_input), std::move(decode));
  const push_response taken = co_await std::move(taking);
  if (taken.status != 200) co_return co_await refuse_documents(r, taken, out);
  bool failed = !taken.faults.empty();
  // Fluent Bit resends a batch if the response overflows its buffer, and it needs the items only
  // after an error. An error without items also makes it resend the whole batch, so in that case,
  // only the node's status reports the rejected documents of a batch that was partly stored.
  if (has_user_agent(r, "fluent-bit") && (!failed || items.size() > fluent_bit_items_bytes_max)) {
    items.clear();
    failed = taken.faults.size() == taken.entries;
  }
  // Fluent Bit searches the response for exactly these bytes, in this order.
  const std::string_view errors = failed ? "true" : "false";
  std::string json = R"({"took":0,"errors":)";
  json.reserve(json.size() + items.size() + 32);
  json.append(errors).append(R"(,"items":[)").append(items).append("]}");
  co_return co_await say(200, std::move(json), out);
}

// Rejects requests in other protocols, which arrive here if their path looks like /INDEX/TYPE.
result<> check_meant_as_document(std::string_view index, std::string_view type,
                                 std::string_view body) {
  if (type.starts_with('_')) return {};
  if (index == "services" && type == "collector") {
    return fail(errc::invalid,
                "oklog does not support Splunk's HTTP Event Collector protocol; post JSON or text "
                "to /ingest/lines");
  }
  return intake::check_not_envelope(body);
}

env::awaitable<result<>> take_document(intake_service& service, std::string_view index,
                                       std::string_view type, std::string_view id,
                                       const http::request& r, http::responder& out) {
  // An OTLP exporter arrives here if its endpoint has a wrong prefix.
  const bool is_otlp = type == "v1" && id == "logs";
  intake::decoder decode = [&](std::string_view body, intake::delivery& to) -> result<> {
    if (is_otlp) {
      return fail(errc::invalid,
                  "the path for OTLP logs is /v1/logs. Remove the prefix from the endpoint");
    }
    TRY(check_meant_as_document(index, type, body));
    return intake::decode_document(body, index, id, to);
  };
  // If the document has no ID, the hash of its text is used instead.
  const std::string shown_id = id.empty() ? std::to_string(xxh3_64(r.body)) : std::string(id);
  const std::string_view input = is_otlp ? otlp_input : elastic_input;
  auto taking = take_push(service, r, out, std::string(input), std::move(decode));
  const push_response taken = co_await std::move(taking);
  if (is_otlp && taken.status != 200) co_return co_await out.send_error(taken.status, taken.why);
  if (taken.status != 200) co_return co_await refuse_documents(r, taken, out);
  std::string json = "{\"_index\":";
  append_json_text(json, index);
  json += ",\"_id\":";
  append_json_text(json, shown_id);
  // The response omits "status" because rsyslog would treat that key as an error.
  json += R"(,"_version":1,"result":"created","_shards":{"total":1,"successful":1,"failed":0},)"
          R"("_seq_no":0,"_primary_term":1})";
  co_return co_await say(201, std::move(json), out);
}

// Acknowledges PUT /INDEX, but rejects a body that contains logs, because they would be lost.
env::awaitable<result<>> create_index(intake_service& service, const http::request& r,
                                      http::responder& out) {
  // The service checks large bodies in the thread pool, and records the rejection of invalid ones.
  constexpr std::size_t checked_here_bytes_max = std::size_t{1024} * 1024;
  if (r.body.size() > checked_here_bytes_max || !intake::is_index_definition(r.body)) {
    intake::decoder check = [](std::string_view body, intake::delivery&) -> result<> {
      if (intake::is_index_definition(body)) return {};
      return fail(errc::invalid,
                  "nothing was stored, because PUT /NAME only creates an Elasticsearch index; send "
                  "logs to /ingest/lines or /NAME/_doc, and GELF with POST /gelf");
    };
    auto taking = take_push(service, r, out, std::string(elastic_input), std::move(check));
    const push_response taken = co_await std::move(taking);
    if (taken.status != 200) co_return co_await refuse_documents(r, taken, out);
  }
  std::string json = R"({"acknowledged":true,"shards_acknowledged":true,"index":)";
  append_json_text(json, std::string_view(r.path).substr(1));
  json += '}';
  co_return co_await say(200, std::move(json), out);
}

// Splits a URL path into decoded segments. "/logs/_doc/a%2Fb?refresh" yields logs, _doc and a/b.
std::vector<std::string> words_of(std::string_view target) {
  std::vector<std::string> words;
  std::string_view path = target.substr(0, target.find('?'));
  while (!path.empty()) {
    path.remove_prefix(1);
    const std::string_view word = path.substr(0, path.find('/'));
    const auto decoded = http::percent_decode(word);
    words.push_back(decoded ? *decoded : std::string());
    path.remove_prefix(word.size());
  }
  return words;
}

bool is_index(std::string_view name) {
  constexpr std::string_view not_first = "_-+";
  constexpr std::string_view nowhere = "*?\"<>| ,#:";
  // Date math, such as "<logs-{now/d}>", is kept unevaluated, as in _bulk.
  if (name.starts_with('<') && name.ends_with("}>")) return name.contains('{');
  return !name.empty() && not_first.find(name.front()) == name.npos &&
         name.find_first_of(nowhere) == name.npos;
}

// Returns true if `word` names a query endpoint, as in /INDEX/TYPE/_search, and not a document ID.
bool is_query_endpoint(std::string_view word) {
  return std::ranges::find(query_endpoints, word) != query_endpoints.end();
}

// Handles all requests whose path begins with an index name.
env::awaitable<result<>> take_below_index(intake_service& service, const http::request& r,
                                          http::responder& out) {
  const std::vector<std::string> words = words_of(r.target);
  const std::string_view index = words[0];
  const std::string_view what = words.size() > 1 ? std::string_view(words[1]) : "";
  const std::string_view id = words.size() > 2 ? std::string_view(words[2]) : "";
  if (!is_index(index)) {
    if (words.back() == "_bulk" || what == "_doc" || what == "_create") {
      co_await count_invalid_push(service, r, elastic_input, invalid_index_advice);
    }
    co_return co_await say_invalid("invalid_index_name_exception", "this is not a valid index name",
                                   out);
  }
  if (words.back() == "_bulk") co_return co_await take_bulk(service, index, r, out);
  if (what == "_alias" || what == "_mapping" || what == "_settings" || id == "_mapping") {
    co_return co_await say(200, std::string(acknowledged), out);
  }
  if (words.size() <= 3 && !what.empty() && !is_query_endpoint(id) &&
      (what == "_doc" || what == "_create" || what.front() != '_')) {
    co_return co_await take_document(service, index, what, id, r, out);
  }
  co_return fail(errc::not_found, std::string(only_new_documents));
}

bool is_elastic_client(const http::request& r) {
  constexpr std::array<std::string_view, 8> names{"elastic",    "logstash", "manticore", "beat",
                                                  "opensearch", "vector",   "fluent",    "rsyslog"};
  if (r.header("Accept").value_or("").find("json") != std::string_view::npos) return true;
  const std::string agent = fold_ascii(r.header("User-Agent").value_or(""));
  return std::any_of(names.begin(), names.end(),
                     [&](std::string_view n) { return agent.contains(n); });
}

env::awaitable<result<>> answer_top(top what, const http::request& r, http::responder& out) {
  // Assume that any HEAD request comes from an Elasticsearch client, because Logstash does not
  // identify itself and does not follow redirects.
  if (what.takes_lines && (r.method == method::head || is_elastic_client(r))) {
    out.set(product_header, product);
    co_return co_await say(200, std::string(elastic_reply::greeting), out);
  }
  if (!what.has_page) co_return fail(errc::not_found, "there is nothing at this path");
  out.set("Location", "ui/");  // Relative, because a proxy may add a path prefix.
  co_return co_await out.send(301, "");
}

void add_elastic(http::router& routes, method m, std::string_view path, http::handler handle) {
  http::route& r = add_route(routes, m, path, std::move(handle));
  r.always = {{std::string(product_header), std::string(product)}};
  if (r.needs == http::scope::write) r.body_bytes_max = pushed_bytes_max;
}

http::handler fixed(std::string_view json) {
  return [body = std::string(json)](const http::request&, http::responder& out) {
    return say(200, body, out);
  };
}

// Several clients discard the address that they were given when they receive an empty list of
// nodes, so the list goes only to the Java client, which cannot decode a response without it.
env::awaitable<result<>> list_nodes(const http::request& r, http::responder& out) {
  return say(200, std::string(has_user_agent(r, "elastic-java") ? elastic_reply::no_nodes : "{}"),
             out);
}

env::awaitable<result<>> answer_setting(std::string_view json, const http::request& r,
                                        http::responder& out) {
  if (r.path.contains("/_simulate") || r.path.ends_with("/_stats")) {
    return out.send_error(
        404, "oklog ignores templates, pipelines and data streams, so it cannot report on them");
  }
  return say(200, std::string(json), out);
}

// Lets an index have a name with which oklog's own paths begin, such as "metrics", and explains the
// requests that oklog does not serve.
void share_index_paths(http::router& routes) {
  const auto pattern = [](std::string_view endpoint) { return std::string("*/").append(endpoint); };
  const auto share_and_explain = [&](std::string_view endpoint) {
    routes.share(pattern(endpoint));
    routes.explain(pattern(endpoint), only_new_documents);
  };
  routes.share("*");
  for (const char* endpoint : {"_bulk", "_create", "_refresh", "_alias", "_mapping", "_settings"}) {
    routes.share(pattern(endpoint));
  }
  for (const char* endpoint : {"_doc", "_source", "_update"}) share_and_explain(endpoint);
  for (const std::string_view endpoint : query_endpoints) {
    share_and_explain(endpoint);
    routes.explain(std::string("/").append(endpoint), only_new_documents);
  }
}

}  // namespace

void add_elastic_routes(http::router& routes, intake_service& service) {
  // These paths belong to stores, so /store/query is not /INDEX/TYPE on a node without a store.
  for (const char* word : {"store", "ui"}) routes.reserve(word);
  share_index_paths(routes);
  routes.add_error_encoder(encode_elastic_error);
  for (const static_response& a : static_responses) {
    add_elastic(routes, method::get, a.path, fixed(a.json));
  }
  add_elastic(routes, method::get, "/_xpack", fixed(elastic_reply::xpack()));
  add_elastic(routes, method::get, "/_nodes/http", list_nodes);
  for (const static_response& a : settings) {
    add_elastic(routes, method::get, a.path, std::bind_front(answer_setting, a.json));
    add_elastic(routes, method::put, a.path, std::bind_front(answer_setting, acknowledged));
  }
  for (const std::string_view path : {"/_refresh", "/*/_refresh"}) {
    add_elastic(routes, method::get, path, fixed(elastic_reply::refreshed));
    add_elastic(routes, method::post, path, fixed(elastic_reply::refreshed));
  }
  add_elastic(routes, method::head, "/*", fixed("{}"));
  add_elastic(routes, method::put, "/*", std::bind_front(create_index, std::ref(service)));
  add_elastic(routes, method::post, "/_bulk", std::bind_front(take_bulk, std::ref(service), ""));
  add_elastic(routes, method::post, "/*/*", std::bind_front(take_below_index, std::ref(service)));
}

void add_top_route(http::router& routes, top what) {
  add_route(routes, method::get, "/", answer_top, what);
}

}  // namespace oklog::api
