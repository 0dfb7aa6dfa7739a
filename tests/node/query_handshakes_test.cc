// Tests that a query which sends many requests to other nodes reuses a few connections, because
// each TLS connection costs a handshake.
#include "node/some_nodes.h"
#include "node/whole_nodes.h"
#include "oklog/env/tls_authority.h"

namespace oklog::node_test {
namespace {

env::tls_subject subject(std::string name) {
  env::tls_subject who;
  who.name = std::move(name);
  who.begins = parse_rfc3339("2025-01-01T00:00:00Z").value();
  who.expires = parse_rfc3339("2035-01-01T00:00:00Z").value();
  return who;
}

void certify(whole_nodes& c, std::size_t nodes) {
  const env::tls_pair authority = env::make_authority(subject("authority")).value();
  for (std::size_t i = 0; i < nodes; ++i) {
    const env::tls_pair own = env::issue_certificate(authority, subject("node")).value();
    c.host(i).disk().plant_file("own.crt", own.cert);
    c.host(i).disk().plant_file("own.key", own.key);
    c.host(i).disk().plant_file("ca.crt", authority.cert);
    c.config[i].tls.cert = "own.crt";
    c.config[i].tls.key = "own.key";
    c.config[i].tls.ca = "ca.crt";
  }
}

}  // namespace

TEST_CASE(
    "query: fetching the context lines around thousands of matches needs only a few TLS handshakes",
    "[node]") {
  constexpr std::size_t nodes = 3;
  whole_nodes c(nodes);
  certify(c, nodes);
  c.start_all();
  REQUIRE(c.all_see(nodes));
  // A first query waits for the exchange of documents, whose handshakes are not the query's.
  (void)c.get(1, query_target("q=match"));
  std::string lines;
  for (int i = 0; i < 8000; ++i) lines += (i % 4 == 0 ? "match\n" : "other\n");
  REQUIRE(c.send(0, lines));
  const auto sum = [&](const std::string& metric) {
    int all = 0;
    for (std::size_t i = 0; i < nodes; ++i) {
      const std::string said = c.metric(i, metric);
      all += said.empty() ? 0 : std::stoi(said);
    }
    return all;
  };
  const int before = sum("oklog_tls_handshakes_total");
  const std::string answer = c.get(1, query_target("q=match&before=1&after=1&format=raw"));
  CHECK(lines_in(answer) >= 6000);
  const int questions =
      sum("oklog_api_request_duration_seconds_count{method=\"POST\","
          "path=\"/ingest/_context\",status_code=\"200\"}");
  CHECK(questions >= 10);
  CHECK(sum("oklog_tls_handshakes_total") - before < 10);
}

}  // namespace oklog::node_test
