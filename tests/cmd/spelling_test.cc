// Tests the suggestions for unknown names.
#include "cmd/oklog/spelling.h"

#include <catch2/catch.hpp>
#include <cstdlib>

#include "cmd/oklog/flags.h"
#include "cmd/oklog/verbs.h"

using namespace oklog::cmd;

namespace {

using names = std::vector<std::string>;

const names node_flags{"api",
                       "ingest.fast",
                       "ingest.path",
                       "ingest.topic",
                       "ingest.topic-mode",
                       "store.path",
                       "store.segment-retain",
                       "store.segment-retain-size",
                       "store.segment-replication-factor"};

}  // namespace

TEST_CASE("spelling: the correct flag is suggested for a misspelt or abbreviated flag", "[cmd]") {
  CHECK(names_meant("ingest.fats", node_flags) == names{"ingest.fast"});
  CHECK(names_meant("Store_Path", node_flags) == names{"store.path"});
  CHECK(names_meant("retain", node_flags) == names{"store.segment-retain"});
  CHECK(names_meant("topic", node_flags) == names{"ingest.topic"});
  CHECK(names_meant("replication", node_flags) == names{"store.segment-replication-factor"});
  CHECK(names_meant("path", node_flags) == names{"ingest.path", "store.path"});
  CHECK(names_meant("ingest.topic", {"topic", "topic-mode"}) == names{"topic"});
}

TEST_CASE("spelling: a similarly spelt flag is not suggested if it has a different meaning",
          "[cmd]") {
  const names query_flags{"A", "B", "C", "m", "n", "q", "to", "from", "time", "store", "stats"};
  for (const char* typed : {"z", "w", "max", "last", "sort", "start", "node", "name", "text"}) {
    INFO(typed);
    CHECK(names_meant(typed, query_flags).empty());
  }
  CHECK(names_meant("segment", node_flags).empty());  // Too many flags match.
}

TEST_CASE(
    "variables: misspelt environment variables are reported, but variables set by Kubernetes are "
    "ignored",
    "[cmd]") {
  const names known{"OKLOG_INGEST_FAST", "OKLOG_STORE", "OKLOG_N"};
  const auto about = [&known](const char* name, bool misspelt_alone) {
    const names said = about_unknown({name}, known, misspelt_alone);
    return said.empty() ? "" : said.front();
  };
  CHECK(about("OKLOG_STORE", false).empty());
  for (const bool misspelt_alone : {false, true}) {
    CHECK(about("OKLOG_INGST_FAST", misspelt_alone).ends_with("did you mean OKLOG_INGEST_FAST?"));
  }
  CHECK(about("OKLOG_IMAGE", false).ends_with("OKLOG_IMAGE, which is not a setting"));
  CHECK(about("OKLOG_IMAGE", true).empty());

  const char* const theirs[] = {"OKLOG_SERVICE_HOST",       "OKLOG_SERVICE_PORT",
                                "OKLOG_SERVICE_PORT_API",   "OKLOG_PORT",
                                "OKLOG_PORT_7650_TCP",      "OKLOG_PORT_7650_TCP_ADDR",
                                "OKLOG_STORE_SERVICE_HOST", "OKLOG_STORE_PORT_7650_TCP_PROTO"};
  for (const char* name : theirs) ::setenv(name, "tcp://10.0.0.1:7650", 1);
  ::setenv("OKLOG_STROE", "x", 1);
  const names set = oklog_variables();
  for (const char* name : theirs) ::unsetenv(name);
  ::unsetenv("OKLOG_STROE");
  for (const char* name : theirs) CHECK(std::count(set.begin(), set.end(), name) == 0);
  CHECK(std::count(set.begin(), set.end(), "OKLOG_STROE") == 1);
}

TEST_CASE("variables: a command's environment variables can be listed without running the command",
          "[cmd]") {
  const names node = variables_of(run_ingeststore);
  CHECK(std::count(node.begin(), node.end(), "OKLOG_STORE_SEGMENT_RETAIN") == 1);
  CHECK(std::count(node.begin(), node.end(), "OKLOG_API") == 1);
  const names query = variables_of(run_query);
  CHECK(std::count(query.begin(), query.end(), "OKLOG_QUERY_TOPIC") == 1);
  const names grep = variables_of(run_grep);
  CHECK(std::count(grep.begin(), grep.end(), "OKLOG_STORE") == 1);
  CHECK(std::count(grep.begin(), grep.end(), "OKLOG_Q") == 0);
}

TEST_CASE("spelling: for a command or flag from another tool, the oklog equivalent is suggested",
          "[cmd]") {
  CHECK(hint_for_command("send") == "; did you mean \"oklog forward\"?");
  CHECK(hint_for_command("since").empty());
  const auto hint = [](const char* command, const char* typed, const names& has) {
    return hint_for_flag(command, typed, [&has](std::string_view flag) {
      return std::find(has.begin(), has.end(), flag) != has.end();
    });
  };
  CHECK(hint("erase", "since", {"from"}) == "; did you mean -from?");
  CHECK(hint("status", "since", {"store"}).empty());
  CHECK(hint("status", "host", {"store"}) == "; did you mean -store?");
  CHECK(hint("ingest", "host", {"api"}) == "; did you mean -api?");
  CHECK(hint("erase", "pod", {"q", "where"}) == "; did you mean -where pod=NAME?");
  CHECK(hint("labels", "pod", {"where"}).empty());
  CHECK(hint("grep", "pattern", {"q"}).empty());
}
