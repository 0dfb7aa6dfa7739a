#include "oklog/api/saved_documents.h"

#include <catch2/catch.hpp>

#include "oklog/base/json.h"
#include "oklog/base/percent.h"
#include "oklog/base/prng.h"
#include "oklog/document/refusals.h"

namespace oklog::api::saved_test {
namespace {

const access::topic_limit has_all = access::topic_limit::all();
const access::topic_limit has_web(std::vector<std::string>{"web"});
const access::topic_limit has_two(std::vector<std::string>{"web", "db"});

std::string search_text(const std::string& query_string, const std::string& title = "x") {
  return json_text(json{{"title", title}, {"query", query_string}});
}

std::string board_text(const std::vector<std::string>& queries) {
  json panels = json::array();
  for (const std::string& one : queries) panels.push_back({{"kind", "bars"}, {"query", one}});
  return json_text(json{{"title", "x"}, {"panels", panels}});
}

// Returns the error's code, or its message if it has no code, or "" on success.
template <class T>
std::string refusal_in(const result<T>& outcome) {
  if (outcome) return "";
  const auto coded = document::identify_refusal(outcome.error());
  return coded ? std::string(coded->code) : outcome.error().what;
}

struct one_saved {
  // Writes the document, or deletes it if `body` is empty.
  std::string write(const access::topic_limit& author, const std::string& body) {
    document::edition next;
    if (const document::edition* now = all.find(of)) next.before = now->at;
    next.text = body;
    next.deleted = body.empty();
    return refusal_in(write_saved(all, of, next, ulid::make(++writes, 1, 1), author));
  }
  // Returns one letter for a user of the topic web and one for a user of web and db: "-" for
  // hidden, "r" for readable and "w" for writable.
  std::string rights() const {
    const std::string& body = all.find(of)->text;
    std::string both;
    for (const access::topic_limit* who : {&has_web, &has_two}) {
      both += may_change_saved(*who, body) ? 'w' : may_see_saved(*who, body) ? 'r' : '-';
    }
    return both;
  }

  document::document_set all;
  document::title of{"search", "x"};
  std::uint64_t writes = 0;
};

std::string rights_to(const access::topic_limit& author, const std::string& body) {
  one_saved saved;
  const std::string refused = saved.write(author, body);
  return refused.empty() ? saved.rights() : refused;
}

std::string with_parameter(const std::string& name, const std::string& value) {
  return search_text("?q=&" + name + "=" + percent_encode(value));
}

}  // namespace

TEST_CASE("saved: a saved search is rejected if it is invalid or too large") {
  const auto search = [](const std::string& t) { return refusal_in(check_saved("search", t)); };
  const auto dashboard_error = [](const std::string& t) {
    return refusal_in(check_saved("board", t));
  };
  std::string longest;
  for (int i = 0; i < 200; ++i) longest += "错";
  CHECK(search(search_text("?q=a+b%20c", longest)).empty());
  for (const std::string& title : std::vector<std::string>{"", "  ", "a\nb", longest + "x"}) {
    CHECK(search(search_text("?q=", title)) == "invalid_title");
  }
  CHECK(search(R"({"title":1,"query":"?"})") == "invalid_title");
  CHECK(search(search_text("?" + std::string(8192, 'x'))) == "query_too_long");
  for (const char* wrong : {"", "q=x", "https://elsewhere/?q=x", "?q=%zz", "?q=\n"}) {
    CHECK(search(search_text(wrong)).starts_with("query: "));
  }
  CHECK(search(board_text({})) == "unknown member \"panels\"");
  CHECK(dashboard_error(board_text(std::vector<std::string>(24, "?q="))).empty());
  CHECK(dashboard_error(board_text(std::vector<std::string>(25, "?q="))) == "too_many_panels");
  CHECK(dashboard_error(board_text({"?q=", "x"})).starts_with("panel 2: query: "));
  CHECK(dashboard_error(R"({"title":"x"})") == "panels: expected a list");
  CHECK(dashboard_error(R"({"title":"x","panels":[1]})") == "panel 1: expected an object");
  CHECK(dashboard_error(R"({"title":"x","panels":[{"kind":"pie","query":"?"}]})")
            .starts_with("panel 1: kind"));
}

TEST_CASE("saved: access to a saved search depends on the topics that it queries") {
  CHECK(rights_to(has_all, search_text("?q=topic%3Dbilling&by=topic")) == "rr");
  CHECK(rights_to(has_all, with_parameter("where", "kafka_topic=billing")) == "rr");
  CHECK(rights_to(has_all, with_parameter("topic", "web")) == "ww");
  CHECK(rights_to(has_all, with_parameter("where", "topic=db")) == "-w");
  CHECK(rights_to(has_all, with_parameter("search", "error topic=\"web\"")) == "ww");
  CHECK(rights_to(has_all, with_parameter("search", "topic=web,db")) == "-w");
  CHECK(rights_to(has_all, with_parameter("search", "topic=web OR error")) == "rr");
  CHECK(rights_to(has_all, with_parameter("off", "where topic=db")) == "-r");
  for (const char* condition :
       {"topic=billing", "topic!=billing", "-topic=billing", "topic ~ ^b", "topic=bill*",
        "topic:billing", "\"topic\"=billing", "label.topic=billing", "text.topic=billing"}) {
    INFO(condition);
    CHECK(rights_to(has_all, with_parameter("search", condition)) == "--");
  }
  CHECK(rights_to(has_all, board_text({"?topic=web", "?topic=db"})) == "-w");
  CHECK(rights_to(has_all, board_text({"?topic=db", "?q="})) == "-r");
  CHECK(rights_to(has_two, search_text("?q=")) == "-w");
  CHECK(rights_to(has_two, search_text("?topic=web")) == "ww");
  CHECK(rights_to(has_web, search_text("?topic=db")) == "topic_not_allowed");
  CHECK(rights_to(has_two, R"({"title":"x","query":"?","topics":[],"all_topics":true})") == "-w");
}

TEST_CASE(
    "saved: users cannot overwrite or delete a saved search that covers topics they cannot "
    "access") {
  one_saved saved;
  REQUIRE(saved.write(has_all, search_text("?q=")).empty());
  CHECK(saved.write(has_web, search_text("?topic=web")) == "saved_read_only");
  CHECK(saved.write(has_web, "") == "saved_read_only");
  REQUIRE(saved.write(has_all, search_text("?topic=db")).empty());
  CHECK(saved.write(has_web, search_text("?topic=web")) == "name_taken");
  CHECK(saved.write(has_web, "") == "there is no such document");
  CHECK(saved.write(has_two, "").empty());
}

TEST_CASE(
    "saved: permissions on a saved search do not change when a more privileged user edits it") {
  one_saved saved;
  REQUIRE(saved.write(has_two, search_text("?q=secret")).empty());
  REQUIRE(saved.write(has_all, search_text("?q=secret", "renamed")).empty());
  CHECK(saved.rights() == "-w");
}

TEST_CASE("saved: users can always edit a saved search that they created") {
  const std::vector<std::string> parts{"topic", "=", "%3D", "web", "db", ",",      "&",      "+",
                                       "%22",   "(", "OR",  "-",   "%",  "where=", "search="};
  prng random(1);
  std::size_t written = 0;
  for (int round = 0; round < 3000; ++round) {
    std::string query_string = "?";
    for (int i = 0; i < 7; ++i) query_string += parts[random.next() % parts.size()];
    INFO(query_string);
    one_saved saved;
    const std::string body = search_text(query_string);
    if (!check_saved("search", body) || !saved.write(has_web, body).empty()) continue;
    ++written;
    const std::string& kept = saved.all.find(saved.of)->text;
    REQUIRE(check_saved("search", kept));
    REQUIRE(may_change_saved(has_web, kept));
    REQUIRE_FALSE(may_see_saved(access::topic_limit(), kept));
  }
  CHECK(written > 1000);
}

}  // namespace oklog::api::saved_test
