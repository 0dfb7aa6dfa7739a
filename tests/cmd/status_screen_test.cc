// oklog status, drawn.
#include "cmd/oklog/status/status_screen.h"

#include <catch2/catch.hpp>

#include "cmd/oklog/human.h"

using namespace oklog;
using namespace oklog::cmd;

namespace {

seen_member member(const std::string& name, const std::string& state = "alive",
                   std::uint64_t factor = 2) {
  seen_member m;
  m.name = name;
  m.state = state;
  m.role = "ingeststore";
  m.api = "10.0.0.1:7650";
  m.factor = factor;
  return m;
}

member_answer answered(const std::string& name,
                       const ordered_json& attention = ordered_json::array()) {
  member_answer a;
  a.member = member(name);
  a.said = ordered_json::parse(R"({"disks":[
      {"path":"data/ingest","total":1000000000,"free":600000000,"reserve":1,"full_in_s":null},
      {"path":"data/store","total":2000000000,"free":500000000,"reserve":1,"full_in_s":7200}],
    "ingest":{"segments":0,"bytes":0,"pending":0,"oldest":null},
    "answers":{"coverage":"full","missing":[]},
    "store":{"segments":2,"bytes":1500000,"partitions":2,"records":12345,
      "oldest":"2026-11-20T14:00:00Z","newest":"2026-11-20T15:00:00Z","factor":2,
      "factor_in_force":2,"known_partitions":3,"under_replicated":0,
      "oldest_under_replicated":null}})");
  (*a.said)["attention"] = attention;
  return a;
}

cluster_status two_nodes() {
  cluster_status s;
  s.members = {member("01AAAAAAAAAAAAAA"), member("01BBBBBBBBBBBBBB")};
  s.members[0].self = true;
  s.answers = {answered("01AAAAAAAAAAAAAA"), answered("01BBBBBBBBBBBBBB")};
  s.answers[0].member.self = true;
  return s;
}

}  // namespace

TEST_CASE("status: who comes in by the open line, and what is left to do, is said for all nodes",
          "[cmd]") {
  cluster_status s = two_nodes();
  CHECK(access_screen(statuses_of(s)).empty());
  (*s.answers[0].said)["access"] = ordered_json::parse(R"({"open":false,
    "by_open_line":[{"from":"10.0.0.7","does":"write","last_s":90,"times":3},
                    {"from":"10.0.0.8","does":"read","last_s":5,"times":100}],
    "without_proof":["01CCCCCCCCCCCCCC"],
    "tokens_in_clear":[{"name":"agents\u001b[2J","from":"10.0.0.9","last_s":4}],
    "held_back":[{"name":"agents","bytes":1000000}]})");
  (*s.answers[1].said)["access"] = ordered_json::parse(R"({
    "by_open_line":[{"from":"10.0.0.7","does":"write","last_s":30,"times":4}],
    "held_back":[{"name":"agents","bytes":500000}]})");
  const std::string expected =
      "CLIENT WITHOUT A TOKEN  ACTION  REQUESTS  LAST SEEN\n"
      "10.0.0.8                read    100       5s ago\n"
      "10.0.0.7                write   7         30s ago\n"
      "Nodes that cannot authenticate yet: 01CCCCCCCC\n"
      "Tokens sent without encryption: agents\\x1b[2J from 10.0.0.9\n"
      "Sender agents exceeded its rate limit, which delayed 1.5 MB.\n";
  CHECK(access_screen(statuses_of(s)) == expected);
  CHECK(status_screen(s).find(expected) != std::string::npos);
}

TEST_CASE("status: each input is one row for all nodes, and quiet ones share a line", "[cmd]") {
  cluster_status s = two_nodes();
  CHECK(input_screen(statuses_of(s)).empty());
  (*s.answers[0].said)["inputs"] = ordered_json::parse(R"([
    {"name":"lines :7651","connected":0,"senders":0,"lines":0,"refused":0,"lines_a_second":0.0,
     "last_s":null,"peers":[]},
    {"name":"loki","connected":0,"senders":12,"lines":900,"refused":0,"lines_a_second":3.2,
     "last_s":1,"peers":[{"from":"web2","error_s":null},{"from":"web1","error_s":null}]},
    {"name":"fluent :24224","connected":1,"senders":1,"lines":0,"refused":4,"lines_a_second":0.0,
     "last_s":null,"peers":[{"from":"10.0.0.7","refused":4,"error":"a token is needed\u001b[2J",
                             "error_s":90}]}])");
  (*s.answers[1].said)["inputs"] = ordered_json::parse(R"([
    {"name":"syslog udp :5514","senders":1,"lines":3,"refused":0,"lines_a_second":0.0,
     "last_s":7200,"peers":[{"from":"switch1","error_s":null}]},
    {"name":"loki","senders":1,"lines":900,"refused":0,"lines_a_second":1.0,"last_s":7,
     "peers":[{"from":"web1","error_s":null}]}])");
  const std::string expected =
      "INPUT          FROM                    LINES/S  LAST LINE  REJECTED\n"
      "fluent :24224  10.0.0.7                0        never      "
      "4 (last 1m30s ago from 10.0.0.7: a token is needed\\x1b[2J)\n"
      "loki           web1, web2 and 10 more  5        1s ago     0\n"
      "Idle inputs: lines :7651 (no lines yet), syslog udp :5514 (last line 2h0m ago)\n";
  CHECK(input_screen(statuses_of(s)) == expected);
  CHECK(status_screen(s).find(expected) != std::string::npos);
}

TEST_CASE("status: one screen says who is there, what they hold and what their disks have left",
          "[cmd]") {
  const cluster_status s = two_nodes();
  const std::string screen =
      "OK: Both nodes are up and query results are complete.\n"
      "\n"
      "Stored:       12,345 lines (3.0 MB including replicas) since 2026-11-20 14:00 UTC\n"
      "Replication:  2 replicas\n"
      "\n"
      "NODE        STATE  ADDRESS        QUEUED  STORED  DISK USED\n"
      "01AAAAAAAA  up     10.0.0.1:7650  0 B     1.5 MB  75% of 2.0 GB, full in 2h0m\n"
      "01BBBBBBBB  up     10.0.0.1:7650  0 B     1.5 MB  75% of 2.0 GB, full in 2h0m\n"
      "\n"
      "Data is spread evenly across the stores.\n";
  CHECK(status_screen(s) == screen);
  CHECK(attention_of(s).empty());
}

TEST_CASE("status: how evenly stores are filled, and how much each has of its share", "[cmd]") {
  cluster_status s = two_nodes();
  ordered_json& added = *s.answers[1].said;
  added["store"]["bytes"] = 500'000U;
  added["share"] = {{"held_bytes", 500'000U}, {"missing_bytes", 750'000U}};
  const std::string spread =
      "The stores hold between 500 kB and 1.5 MB each. The fullest is 50% above the average.";
  const std::string shares =
      "Store 01AAAAAAAA has just started or runs an older version, so its share is unknown.\n"
      "Store 01BBBBBBBB holds 40% of its share of the data [####......] 500 kB of 1.2 MB.\n";
  CHECK(balance_screen(s, statuses_of(s)) == spread + "\n" + shares);
  CHECK(status_json(s)["balance"]["stores"][0]["percent_of_share"].is_null());
  CHECK(status_json(s)["balance"]["stores"][1]["percent_of_share"] == 40);

  added["share"]["missing_bytes"] = 0U;
  (*s.answers[0].said)["share"]["surplus_bytes"] = 300'000U;
  CHECK(balance_screen(s, statuses_of(s)) ==
        spread + "\nStore 01AAAAAAAA is moving 300 kB to other stores.\n");
  (*s.answers[0].said)["share"]["surplus_bytes"] = 0U;
  CHECK(balance_screen(s, statuses_of(s)) ==
        "The stores hold between 500 kB and 1.5 MB each, because partitions are assigned to stores "
        "whole. No rebalancing is needed.\n");

  added["store"]["draining"] = true;
  CHECK(balance_screen(s, statuses_of(s)).empty());
}

TEST_CASE("status: nodes go by their names, too, beside those of older versions", "[cmd]") {
  cluster_status s = two_nodes();
  s.members[0].node_name = s.answers[0].member.node_name = "n1\x1b[2J";
  (*s.answers[0].said)["attention"] = ordered_json::array({"I see this"});
  const std::string screen = status_screen(s);
  CHECK(screen.find("\nNODE        STATE  ADDRESS ") != screen.npos);
  CHECK(screen.find("\nn1\\x1b[2J   up     10.0.0.1:7650 ") != screen.npos);
  CHECK(screen.find("\n01BBBBBBBB  up     10.0.0.1:7650 ") != screen.npos);
  CHECK(attention_of(s).front() == "n1\\x1b[2J: I see this");
}

TEST_CASE("status: what all say is said once, what one says names it, and who is silent is named",
          "[cmd]") {
  cluster_status s = two_nodes();
  (*s.answers[0].said)["attention"] = ordered_json::array({"all see this", "I see this"});
  (*s.answers[1].said)["attention"] = ordered_json::array({"all see this"});
  s.members.push_back(member("01CCCCCCCCCCCCCC", "alive", 3));
  s.answers.emplace_back();
  s.answers.back().member = s.members.back();
  s.answers.back().failure = "no answer\x1b[2J";
  s.members.push_back(member("01DDDDDDDDDDDDDD", "dead"));
  const std::vector<std::string> expected{
      "node 01CCCCCCCC did not respond: no answer\\x1b[2J. If it is down, restart it",
      "all see this", "01AAAAAAAA: I see this"};
  CHECK(attention_of(s) == expected);
  const std::string screen = status_screen(s);
  CHECK(screen.find("! All see this.\n") != screen.npos);
  CHECK(screen.find("\n01DDDDDDDD  down ") != screen.npos);
  CHECK(screen.find('\x1b') == screen.npos);
  const auto j = status_json(s);
  CHECK(j["nodes"].size() == 2);
  CHECK(j["silent"].size() == 2);
  CHECK(j["attention"].size() == 3);
}

TEST_CASE("status: whom answers miss is said as the node sees it that sees the worst", "[cmd]") {
  cluster_status s = two_nodes();
  (*s.answers[0].said)["answers"] = {{"coverage", "degraded"}, {"missing", {"store A: dead"}}};
  CHECK(attention_of(s) ==
        std::vector<std::string>{"query results are complete without store A: dead"});
  CHECK_THAT(status_screen(s), Catch::Contains(". Query results are complete.\n"));
  CHECK(status_json(s)["verdict"]["coverage"] == "degraded");
  (*s.answers[1].said)["answers"] = {{"coverage", "partial"}, {"missing", {"store\x1b: B", 7}}};
  CHECK(attention_of(s) ==
        std::vector<std::string>{"query results may be incomplete: store\\x1b: B"});
  CHECK_THAT(status_screen(s), Catch::Contains(". Query results may be incomplete.\n"));
}

TEST_CASE("status: with every holder missing nothing passes for all that there is", "[cmd]") {
  cluster_status s = two_nodes();
  s.members.push_back(member("01CCCCCCCCCCCCCC", "dead"));
  s.answers.resize(1);
  s.members[1].state = "dead";
  (*s.answers[0].said)["store"] = ordered_json::parse(
      R"({"segments":0,"bytes":0,"partitions":0,"records":0,"factor_in_force":2})");
  (*s.answers[0].said)["answers"] = {
      {"coverage", "partial"},
      {"missing",
       {"store 01BBBBBBBBBBBBBB at 10.0.0.2:7650: dead since 2026-11-20T14:00:00Z",
        "store 01CCCCCCCCCCCCCC at 10.0.0.3:7650: dead since 2026-11-20T14:00:00Z"}}};
  const std::string screen = status_screen(s);
  CHECK_THAT(screen, Catch::Contains("\nStored:       0 B, not counting 2 missing stores\n"));
  CHECK_THAT(screen, Catch::Contains("cannot be read until they return"));
  CHECK(screen.starts_with("PROBLEM: 2 of 3 nodes are down (01BBBBBBBB, 01CCCCCCCC)."));
  CHECK(screen.find("results are complete") == screen.npos);
}

TEST_CASE("status: a lone store is well; what is worth knowing stands behind that", "[cmd]") {
  cluster_status s = two_nodes();
  s.answers.resize(1);
  s.members.resize(1);
  (*s.answers[0].said)["store"]["lone"] = true;
  (*s.answers[0].said)["notes"] = {"there is one copy of everything"};
  CHECK(attention_of(s).empty());
  const std::string screen = status_screen(s);
  CHECK(screen.starts_with("OK: The node is up and query results are complete.\n"));
  CHECK_THAT(screen,
             Catch::Contains("\nReplication:  1 replica (2 after you add a second node)\n"));
  CHECK(screen.ends_with("\n\nNote: There is one copy of everything.\n"));
}

TEST_CASE("status: a disk's share in use is that of df", "[cmd]") {
  cluster_status s = two_nodes();
  s.answers.resize(1);
  // 50 of 1000 bytes are kept for root: df says 95 %, rounded up, not 90 or 94.
  (*s.answers[0].said)["disks"] = ordered_json::parse(
      R"([{"path":"d","total":1000,"used":900,"free":50,"reserve":1,"full_in_s":null}])");
  CHECK_THAT(status_screen(s), Catch::Contains("  95% of 1.0 kB\n"));
}

TEST_CASE("status: a member that answers nonsense is shown as nothing, and breaks nothing",
          "[cmd]") {
  for (const char* said :
       {"{}", R"({"store":7,"disks":{"a":1},"ingest":[],"attention":"x","answers":[1]})",
        R"({"answers":{"coverage":"splendid","missing":{"a":1}}})",
        R"({"store":{"bytes":"many","oldest":5},"disks":[1,{"total":0},{"total":-1}],
            "attention":[1,{}]})"}) {
    cluster_status s = two_nodes();
    s.answers[0].said = ordered_json::parse(said);
    s.answers[1].said = ordered_json::parse(said);
    CHECK_FALSE(status_screen(s).empty());
    CHECK(attention_of(s).empty());
    (void)status_json(s);
  }
}

TEST_CASE("status: coverage that this version does not know is not taken for complete", "[cmd]") {
  cluster_status s = two_nodes();
  for (member_answer& a : s.answers) (*a.said)["answers"]["coverage"] = "splendid";
  CHECK_THAT(status_screen(s),
             Catch::Contains("It is not known whether query results are complete"));
}

TEST_CASE("status: a port that agents are using is not listed as idle", "[cmd]") {
  cluster_status s = two_nodes();
  (*s.answers[0].said)["inputs"] = ordered_json::parse(R"([
    {"name":"lines :7651"},{"name":"lines :7652"},{"name":"oklog forward :7651","last_s":1}])");
  CHECK(input_screen(statuses_of(s)).ends_with("\nIdle inputs: lines :7652 (no lines yet)\n"));
}

TEST_CASE("status: old pushes to an unknown path are not listed as an idle input", "[cmd]") {
  cluster_status s = two_nodes();
  (*s.answers[0].said)["inputs"] = ordered_json::parse(R"([{"name":"unknown path","refused":3}])");
  CHECK(input_screen(statuses_of(s)).empty());
}

TEST_CASE("status: lines are not counted while the number of their replicas is unknown", "[cmd]") {
  cluster_status s = two_nodes();
  (*s.answers[0].said)["store"]["records"] = 12'344U;
  CHECK_THAT(status_screen(s), Catch::Contains("Stored:       about 12,345 lines (3.0 MB incl"));
  (*s.answers[0].said)["store"]["under_replicated"] = 1U;
  CHECK_THAT(status_screen(s), Catch::Contains("Stored:       3.0 MB including replicas since"));
}

TEST_CASE("status: the clients that different nodes have seen share one warning", "[cmd]") {
  cluster_status s = two_nodes();
  const auto warn = [&s](std::size_t node, const std::string& clients) {
    ordered_json& said = *s.answers[node].said;
    said["attention"] = ordered_json::array({"any wording"});
    said["attention_codes"][0] = {{"code", "open_line_clients"},
                                  {"values", {{"clients", clients}}}};
  };
  warn(0, "a (read), b (write)");
  warn(1, "b (write), c (write) and 2 more");
  CHECK(attention_of(s) ==
        std::vector<std::string>{
            "these clients have access only through the 'open' line of the access file: a (read), "
            "b (write), c (write) and others. Give them tokens (`oklog token`) before you delete "
            "that line"});
  CHECK(status_screen(s).starts_with(
      "PROBLEM: The cluster needs attention because access still depends on the 'open' line. "));
}

namespace {

// Returns a cluster whose first node reports a warning and this coverage about the node C.
cluster_status with_absent_node(const std::string& state, const std::string& code,
                                const char* answers) {
  cluster_status s = two_nodes();
  s.members.push_back(member("C", state));
  ordered_json& said = *s.answers[0].said;
  said["attention"] = ordered_json::array({"any wording"});
  said["attention_codes"] =
      ordered_json::parse(R"([{"values":{"id":"C","api":"c:1","command":"`oklog forget C`"}}])");
  said["attention_codes"][0]["code"] = code;
  said["answers"] = ordered_json::parse(answers);
  return s;
}

}  // namespace

TEST_CASE("status: a crashed node is described once, without a time in the future", "[cmd]") {
  const char* const of_older_node =
      R"({"coverage":"partial","missing":[)"
      R"("ingester C at c:1 has been down since 1970-01-01T08:50:00Z, so lines that it received )"
      R"(between 1970-01-01T08:44:00Z and 1970-01-01T08:55:00Z may be missing",)"
      R"("store C at c:1 has been down since 1970-01-01T08:50:00Z"]})";
  const char* const reworded = R"({"coverage":"partial","missing":["one","two"],"missing_details":[
      {"kind":"node_down","node":"C","address":"c:1","role":"ingester","down_since_ms":31800000,
       "from_ms":31440000,"to_ms":32100000},
      {"kind":"node_down","node":"C","address":"c:1","role":"store","down_since_ms":31800000}]})";
  for (const char* answers : {of_older_node, reworded}) {
    const cluster_status s = with_absent_node("dead", "member_dead", answers);
    CHECK(attention_of(s) ==
          std::vector<std::string>{
              "01AAAAAAAA: node C at c:1 has been down since 1970-01-01T08:50:00Z, so lines that "
              "it received after 1970-01-01T08:44:00Z may be missing. Restart it. If its disk is "
              "permanently lost, run `oklog forget C`"});
  }
}

TEST_CASE("status: a stopped node is described once, and no claim is made about rebalancing",
          "[cmd]") {
  const char* const of_older_node = R"({"coverage":"degraded","missing":[
      "store C at c:1 left the cluster at 1970-01-01T08:50:00Z"]})";
  const char* const reworded = R"({"coverage":"degraded","missing":["one"],"missing_details":[
      {"kind":"node_left","node":"C","address":"c:1","role":"store","down_since_ms":31800000}]})";
  for (const char* answers : {of_older_node, reworded}) {
    cluster_status s = with_absent_node("left", "member_stopped", answers);
    for (member_answer& a : s.answers) {
      (*a.said)["share"] = {{"held_bytes", 1U}, {"missing_bytes", 0U}, {"surplus_bytes", 0U}};
    }
    CHECK(attention_of(s) ==
          std::vector<std::string>{
              "01AAAAAAAA: node C at c:1 was stopped at 1970-01-01T08:50:00Z. Restart it. If it "
              "will not return, run `oklog forget C` to replace its replicas immediately"});
    CHECK_THAT(status_screen(s), Catch::StartsWith("PROBLEM: 1 of 3 nodes is down (C). "));
    CHECK_THAT(status_screen(s), !Catch::Contains("No rebalancing"));
    (*s.answers[0].said)["answers"] = ordered_json::parse(R"({"coverage":"full","missing":[]})");
    CHECK_THAT(status_screen(s), Catch::Contains("No rebalancing"));
  }
}

TEST_CASE("status: a sentence that resembles one about an absent store is not taken for one",
          "[cmd]") {
  const cluster_status s = with_absent_node("left", "other", R"({"coverage":"partial",
      "missing":["store C at c:1 left the cluster at 1970-01-01T08:50:00Z"],
      "missing_details":[{"kind":"unreadable"}]})");
  CHECK_THAT(status_screen(s), Catch::StartsWith("PROBLEM: The cluster needs attention"));
}

TEST_CASE("status: a node's refusal is shown in full, without advice to restart it", "[cmd]") {
  cluster_status s = two_nodes();
  s.answers[1].said.reset();
  s.answers[1].denied = true;
  s.answers[1].failure = std::string(400, 'x') + ". Use another token";
  REQUIRE(attention_of(s).size() == 1);
  CHECK(attention_of(s).front().ends_with(s.answers[1].failure));
}

TEST_CASE("human: numbers at a glance", "[cmd]") {
  CHECK(bytes_text(0) == "0 B");
  CHECK(bytes_text(999) == "999 B");
  CHECK(bytes_text(1000) == "1.0 kB");
  CHECK(bytes_text(123'456'789) == "123 MB");
  CHECK(bytes_text(~0ULL) == "18.4 EB");
  CHECK(count_text(12'345) == "12.3 k");
  CHECK(count_text(7) == "7");
  CHECK(bar(0, 4) == "[....]");
  CHECK(bar(0.01, 4) == "[#...]");
  CHECK(bar(0.5, 4) == "[##..]");
  CHECK(bar(2, 4) == "[####]");
  CHECK(age_text(59) == "59s");
  CHECK(age_text(90'000) == "1d1h");
}
