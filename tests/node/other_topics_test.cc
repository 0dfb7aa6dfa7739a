// Calls every route with tokens for one topic, and checks that no response reveals another topic.
#include <map>
#include <set>

#include "features/bucket/node/bucket_cluster.h"
#include "node/raw_request.h"
#include "node/rights.h"
#include "oklog/api/route_list.h"
#include "oklog/http/url.h"

namespace oklog::node_test {
namespace {

// This marker appears in the other topic's name, lines, fields and documents, and in the bucket's
// address.
constexpr std::string_view secret_mark = "zzmark";
constexpr std::uint8_t full_admin = 1, web_reader = 2, web_writer = 3, web_team = 4;

struct marked_cluster : bucket_cluster {
  marked_cluster() : bucket_cluster(2) {
    const std::string rights =
        by_token("ops admin *", full_admin) + by_token("ana read web", web_reader) +
        by_token("team alert web", web_team) + by_token("agents write web", web_writer) + open_line;
    for (std::size_t i = 0; i < config.size(); ++i) {
      config[i].access.file = "access";
      config[i].st.bucket.client.where.prefix = secret_mark;
      host(i).disk().plant_file("access", rights);
    }
    start_cluster();
    make("PUT /-/keep?topic=zzmark&disk=3d&bucket=30d");
    make("PUT /documents/search/by-topic", R"({"title":"zzmark","query":"?topic=zzmark"})");
    make("PUT /documents/search/by-label",
         R"({"title":"zzmark","query":"?where=label.topic%3Dzzmark"})");
    make("PUT /documents/board/one",
         R"({"title":"zzmark","panels":[{"kind":"list","query":"?topic=zzmark"}]})");
    make("PUT /documents/alert/zzmark",
         R"({"question":"topic=zzmark","over":"1m","more_than":0,"notify":[]})");
    make("PUT /documents/alert/one", R"({"question":"topic=web&topic=zzmark","more_than":0})");
    make("PUT /documents/receiver/zzmark", R"({"notify":["http://client/"],"topics":["zzmark"]})");
    make("PUT /documents/receiver/one",
         R"({"notify":["http://client/"],"topics":["web","zzmark"]})");
    make("PUT /documents/input/zzmark",
         R"({"path":["/var/log/zzmark.log"],"topic":"zzmark","tags":["web"]})");
    make("POST /agents/zzmark", report_of("zzmark"));
    world.run_for(std::chrono::seconds(20));
    for (const std::uint64_t window : {hour() - 40, hour()}) {
      send_hour(0, window, 3, "zzmark=zzmark shared", "zzmark");
      send_hour(1, window, 3, "user=ana shared", "web");
    }
    REQUIRE(soon([this] { return keys("/hours/").size() == 2; }));
    make("POST /-/cases/zzmark", "topic=zzmark");
  }

  static std::string report_of(const std::string& id) {
    return R"({"id":")" + id + R"(","host":")" + id + R"(","version":"0.4.0","tags":["web"]})";
  }
  void make(const std::string& line, const std::string& body = "") {
    http::header_list headers = bearer(full_admin);
    headers.push_back({"If-None-Match", "*"});
    const std::string answer = raw_request(*this, 0, line, headers, body).whole();
    CAPTURE(line, answer);
    REQUIRE(status_in(answer) == 200);
  }
};

struct route_probe {
  std::string line;
  std::string body = {};
};

// Returns the paths to try for a route, with sample values in place of a trailing "*".
std::vector<std::string> paths_of(std::string_view route) {
  static const std::map<std::string_view, std::vector<std::string>> endings = {
      {"/documents/*", {"alert", "transfer", "input", "agent", "keep", "search", "board"}},
      {"/documents/search/*", {"by-topic", "by-label"}},
      {"/documents/board/*", {"one"}},
      {"/documents/alert/*", {"one"}},
      {"/agents/*", {"web1"}},
      {"/store/lists/*", {std::string(64, '0')}}};
  if (!route.ends_with("*")) return {std::string(route)};
  const auto known = endings.find(route);
  std::vector<std::string> paths =
      known != endings.end() ? known->second
                             : std::vector<std::string>{"topic/values", "service_name/values"};
  for (std::string& path : paths) path.insert(0, route.substr(0, route.size() - 1));
  return paths;
}

// No probe contains the marker, so any response that contains it has leaked it.
std::vector<std::string> questions_for(const api::route_entry& route) {
  const std::string all = R"({topic=~".+"})";
  const std::vector<std::vector<http::parameter>> choices = {
      {{"from", "7d"}},
      {{"from", "7d"}, {"q", "shared"}, {"before", "5"}, {"after", "5"}, {"context", "all"}},
      {{"from", "7d"}, {"format", "json"}, {"labels", "1"}, {"summary", "1"}},
      {{"from", "7d"}, {"by", "topic"}},
      {{"from", "7d"}, {"name", "topic"}},
      {{"from", "7d"}, {"label", "topic"}},
      {{"from", "7d"}, {"calc", "count"}, {"by", "topic"}},
      {{"from", "7d"}, {"sort", "topic"}, {"format", "json"}, {"limit", "10000"}},
      {{"search", "shared"}},
      {{"topic", "web"}, {"disk", "3d"}},
      {{"nodes", "1"}},
      {{"history", "1"}},
      {{"query", all}},
      {{"query", all}, {"since", "168h"}},
      {{"query", "count_over_time(" + all + "[1h])"}},
      {{"match[]", all}}};
  const std::vector<std::string_view> names = split(route.parameters, ' ');
  const auto is_taken = [&](const http::parameter& p) {
    return std::ranges::count(names, p.name) > 0;
  };
  std::vector<std::string> questions{""};
  for (const auto& choice : choices) {
    if (std::ranges::all_of(choice, is_taken)) questions.push_back(http::format_query(choice));
  }
  return questions;
}

std::vector<std::string> bodies_for(std::string_view route) {
  if (route == "/agents/*") return {marked_cluster::report_of("web1")};
  if (route == "/-/config/check") {
    return {R"({"kind":"search","name":"unused"})",
            R"({"kind":"search","name":"by-topic","document":{}})",
            R"({"kind":"board","name":"one","document":{}})",
            R"({"kind":"alert","name":"one","document":{"question":"q=a","more_than":1}})"};
  }
  if (route != "/mcp") return {""};
  std::vector<std::string> calls;
  for (const std::string tool : {"search_lines", "count_lines", "find_patterns", "find_changes",
                                 "list_fields", "cluster_status"}) {
    calls.push_back(R"({"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":")" + tool +
                    R"(","arguments":{}}})");
  }
  return calls;
}

std::vector<route_probe> probes_of(const api::route_entry& route) {
  using enum http::method;
  http::method how = get;
  for (const http::method m : {head, del, put, post, get}) {
    if (route.methods.has(m)) how = m;
  }
  std::vector<route_probe> probes;
  for (const std::string& path : paths_of(route.path)) {
    for (const std::string& question : questions_for(route)) {
      std::string line(http::name(how));
      line.append(" ").append(path).append("?").append(question);
      for (const std::string& body : bodies_for(route.path)) probes.push_back({line, body});
    }
  }
  return probes;
}

struct route_findings {
  std::string revealed;     // The first response that contained the marker.
  bool understood = false;  // True if at least one probe was a valid request.
};

route_findings probe_route(marked_cluster& c, const api::route_entry& route, std::uint8_t token) {
  http::header_list headers = bearer(token);
  headers.push_back({"Content-Type", "application/json"});
  if (route.path.ends_with("/tail")) {
    headers.insert(headers.end(), websocket_upgrade.begin(), websocket_upgrade.end());
  }
  route_findings found;
  for (const route_probe& probe : probes_of(route)) {
    const std::string answer = raw_request(c, 0, probe.line, headers, probe.body).whole();
    if (found.revealed.empty() && answer_has(answer, secret_mark)) {
      found.revealed = probe.line + "\n" + answer;
    }
    found.understood = found.understood || (status_in(answer) != 0 && status_in(answer) != 400);
  }
  return found;
}

}  // namespace

TEST_CASE(
    "access: a token that is limited to one topic cannot learn about other topics through any "
    "route",
    "[node]") {
  marked_cluster c;
  std::set<std::string_view> tell_an_admin;
  for (const api::route_chapter& chapter : api::route_list()) {
    for (const api::route_entry& route : chapter.routes) {
      CAPTURE(route.path);
      // Skip the routes for admins and nodes, because both may see all topics.
      if (route.needs == http::scope::admin || route.needs == http::scope::internal) continue;
      const bool writes = route.needs == http::scope::write;
      const route_findings found = probe_route(c, route, writes ? web_writer : web_reader);
      CHECK(found.revealed.empty());
      if (!found.revealed.empty()) WARN(found.revealed);
      if (route.path.starts_with("/documents") || route.path.starts_with("/standing") ||
          route.path.starts_with("/-/config")) {
        CHECK(probe_route(c, route, web_team).revealed.empty());
      }
      // If this fails for a new route, add the route's required parameters to questions_for().
      const bool needs_list = route.path == "/store/sightings" || route.path == "/store/lists/*";
      if (route.needs == http::scope::read && !needs_list) CHECK(found.understood);
      if (!probe_route(c, route, full_admin).revealed.empty()) tell_an_admin.insert(route.path);
    }
  }
  // As a control, check that the probes do find the marker with an admin's token.
  for (const std::string_view path : {"/store/query",
                                      "/store/stream",
                                      "/store/histogram",
                                      "/store/fields",
                                      "/store/calc",
                                      "/store/sorted",
                                      "/store/patterns",
                                      "/store/labels",
                                      "/store/records",
                                      "/store/hours",
                                      "/mcp",
                                      "/loki/api/v1/query_range",
                                      "/loki/api/v1/query",
                                      "/loki/api/v1/tail",
                                      "/loki/api/v1/label/*",
                                      "/loki/api/v1/series",
                                      "/loki/api/v1/index/volume",
                                      "/loki/api/v1/detected_fields",
                                      "/documents/*",
                                      "/documents/search/*",
                                      "/documents/board/*",
                                      "/documents/alert",
                                      "/documents/alert/*",
                                      "/documents/receiver",
                                      "/documents/_reach",
                                      "/standing",
                                      "/agents",
                                      "/agents/*",
                                      "/-/status",
                                      "/-/keep",
                                      "/-/bucket"}) {
    CAPTURE(path);
    CHECK(tell_an_admin.contains(path));
  }
}

TEST_CASE(
    "access: the status reports when an agent's token does not allow writing to the topic of one "
    "of its inputs",
    "[node]") {
  marked_cluster c;
  const std::string report = marked_cluster::report_of("web1");
  const std::string told =
      raw_request(c, 0, "POST /agents/web1", bearer(web_writer), report).whole();
  CHECK(status_in(told) == 200);
  const std::string warning = "the agent web1 does not receive the input zzmark";
  CHECK(answer_has(c.get(0, "/-/status"), warning));
  c.world.run_for(std::chrono::minutes(3));
  CHECK_FALSE(answer_has(c.get(0, "/-/status"), warning));
}

}  // namespace oklog::node_test
