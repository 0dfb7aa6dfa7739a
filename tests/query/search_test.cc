// Tests the search syntax with realistic searches and the lines that they should match.
#include "oklog/query/search.h"

#include <catch2/catch.hpp>

#include "oklog/base/json.h"
#include "oklog/base/prng.h"
#include "oklog/query/needed.h"
#include "query/search_promises.h"

using namespace oklog;

namespace {

struct typed_search {
  const char* typed;
  std::vector<const char*> finds;
  std::vector<const char*> misses;
  const char* note = "";
  const char* offer = "";  // The first suggestion.
};

// These searches use the syntax of Google, Kibana, Datadog, Grafana, Papertrail and Gmail, or were
// copied from logs.
const std::vector<typed_search> sixty_searches{
    {"connection timeout", {"Timeout of a reconnection"}, {"connection", "timeout"}},
    {R"("connection refused")", {"x connection refused"}, {"refused connection"}},
    {"timeout -health", {"timeout"}, {"timeout /Healthz", "ok"}},
    {"timeout OR refused", {"timeout", "refused"}, {"OR"}},
    {"ERROR", {"error", "an Error"}, {"err"}},
    {"error payment OR bank", {"payment error", "bank"}, {"error", "payment"}},
    {"+timeout bank", {"bank timeout"}, {"+timeout"}},
    {"time*out", {"timeout", "Time ran OUT"}, {"out of time"}},
    {"site:web1", {"site=web1", "at site:web1."}, {"host=web1", "site:web12"}, "", "host=web1"},
    {"exit code -1", {"exit code: -1"}, {"exit code 1", "exit code"}},
    {"why is checkout slow", {"checkout is slow, why?"}, {"checkout is slow"}},
    {"level:error", {R"({"level":"ERR"})", "level=error"}, {"level=info msg=error"}},
    {"level: error", {"level=error", "x level: error"}, {"level=info msg=error"}},
    {"status >= 500", {"status=500", "status=503"}, {"status=499", "status >= 500"}},
    {"status:502 and not path:/health",
     {"status=502 path=/health msg=cannot-stand"},
     {"status=502 path=/api"},
     "",
     "status:502 -path:/health"},
    {R"(message:"bank gateway")", {R"({"message":"the bank gateway is down"})"}, {"message=bank"}},
    {"user:*", {"user=ann"}, {"the user left"}},
    {"_exists_:user", {R"({"user":7})"}, {"_exists_:user"}},
    {"response:(200 OR 404)", {"response=200", "response=404"}, {"response=2000", "404"}},
    {"status:[400 TO 499]", {"status=400", "status=499"}, {"status=399", "status=500"}},
    {"host.name:web*", {R"({"host":{"name":"web7"}})"}, {"host.name=aweb"}, "", "host=web*"},
    {"NOT level:info", {"level=warn", "plain"}, {"level=info"}},
    {"/time[- ]?out/", {"time out", "timeout"}, {"time_out", "TIMEOUT"}, "", "/(?i)time[- ]?out/"},
    {"error AND bank", {"bank error"}, {"error AND"}},
    {"service:web status:error",
     {"service=web status=error"},
     {"service=web level=error"},
     "",
     "level=error"},
    {"@http.status_code:500", {R"({"http":{"status_code":500}})"}, {"status_code=500"}},
    {"@duration:>100", {"duration=101"}, {"duration=100", "duration:>100"}},
    {"-service:db", {"service=web", "plain"}, {"service=db", "x service:db"}},
    {"host:web-1*", {"host=web-1", "host=web-17"}, {"host=web-2"}},
    {"status:(error OR warn)",
     {"status=warn", "status=error"},
     {"status=ok"},
     "",
     "level=error,warn"},
    {R"({app="shop"} |= "timeout")",
     {R"(ran {app="shop"} |= "timeout")"},
     {"app=shop msg=timeout"},
     "logql",
     "app=shop timeout"},
    {R"(level=~"err.*")", {"level=error"}, {"level=info"}},
    {R"(level!="info")", {"level=warn"}, {"level=info"}},
    {"path~^/api/ status=500,502",
     {"path=/api/a status=502", "path=/api/ status=500"},
     {"path=/api/a status=501", "path=/x/api/ status=500"}},
    {"sshd -session", {"sshd: failed"}, {"sshd: session opened"}},
    {R"("access denied" 1.2.3.4 -sshd)",
     {"1.2.3.4: access denied"},
     {"sshd 1.2.3.4 access denied", "1x2x3x4 access denied"}},
    {"program:sshd", {"program=sshd"}, {"app=sshd"}, "", "app=sshd"},
    {"(www OR db) error", {"www error", "db error"}, {"www", "error"}},
    {"severity:warning", {"severity=warning"}, {"level=warn"}, "", "level=warning"},
    {"from:ann after:2026/12/20", {"x from:ann after:2026/12/20"}, {"from=ann"}, "", "2026-12-20"},
    {"{error fatal}", {"a {error fatal}"}, {"error", "error fatal"}, "braces"},
    {R"(-"bank gateway")", {"gateway bank"}, {"the bank gateway"}},
    {"10:15:03", {"T10:15:03Z"}, {"10=15:03"}},
    {"2026-12-22T14:33:20", {"2026-12-22T14:33:20Z"}, {"2026-12-22T14=33:20"}},
    {"http://x/a?b=1", {"GET http://x/a?b=12"}, {"b=1"}},
    {"/var/log", {"in /var/logs"}, {"var/log"}},
    {"/var/log/", {"/var/log/x"}, {"var/log"}},
    {"GET /api/v1/users/", {"/api/v1/users/7 GET"}, {"GET api/v1/users"}},
    {"a=b", {"a=b"}, {"GET /x?a=b"}, "", R"("a=b")"},
    {"C++", {"in c++20"}, {"CC"}},
    {"std::vector", {"std::vectors"}, {"std=:vector"}},
    {"localhost:8080", {"to localhost:8080/x", "localhost=8080"}, {"localhost:80800"}},
    {"NullPointerException: null",
     {"java.lang.NullPointerException: null", "NullPointerException=null"},
     {"null NullPointerException:"}},
    {"--verbose", {"run --verbose"}, {"run", "verbose"}},
    {"4bf92f35-77b3-4da6", {"id 4bf92f35-77b3-4da6-a"}, {"4bf92f35"}},
    {"支付失败", {"订单支付失败了"}, {"支付 失败"}},
    {"支付　失败", {"失败的支付"}, {"支付"}},
    {"level：error", {"level=error", "x level:error"}, {"level=info"}},
    {"“bank gateway”", {"a bank gateway"}, {"gateway bank"}},
    {R"("bank gate)", {"bank gateway"}, {"gate bank"}, "open_quote"},
};

const std::vector<typed_search> further_searches{
    {R"("status=50" "OR" "-Xmx")", {"status=502 or -Xmx4g"}, {"status=50 or"}},
    {R"(user="a,b*")", {R"({"user":"a,b*"})"}, {"user=a", "user=bc"}},
    {R"("say \"hi\"" "C:\dir\\")", {R"(say "hi" in C:\dir\)"}, {R"(say hi in C:\dir\)"}},
    {R"("user name"=Ann)", {R"({"user name":"Ann"})"}, {R"({"user name":"ann"})"}},
    {"-(a OR b)", {"c"}, {"a", "b"}},
    {"-(a b)", {"a", "c"}, {"b a"}},
    {"-status>=500", {"status=499", "none"}, {"status=500"}},
    {"(a OR b) (c OR d)", {"A d"}, {"a b", "c d"}},
    {"status=500 OR fatal", {"status=500", "FATAL"}, {"500"}},
    {"topic=web OR x", {"anything"}, {}},
    {"topic=db OR x", {"x"}, {"topic=db"}},
    {"level=warning,err", {"level=WARN", "level=error"}, {"level=info"}},
    {"n:{1 TO 3] m:[* TO 2]", {"n=3 m=-4"}, {"n=1 m=0", "n=2 m=3"}},
    {"Kiosk", {"KIOSK"}, {"\u212aiosk", "kio\u017fk"}},
    {"kä*s", {"KÄ S"}, {"\u212aä s", "kä \u017f"}},
    {"ОШИБКАk", {"ошибкаK"}, {"ошибка\u212a"}},
    {"/health path=/api/", {"path=/api/ x=/health"}, {"/health path=/api/x"}},
    {"/GET /api/.*/", {"GET /api/x"}, {"/api/ /GET"}},
    {"main(int, char) a->b", {"a->b main(int, char)"}, {"char) a->b main(int,"}},
    {"*", {"", "x"}, {}},
    {"a OR", {"a or"}, {"a"}, "lone_operator"},
    {"(a OR b", {"(a", "b"}, {"a"}, "open_bracket"},
    {"status>=", {"status>=1"}, {"status=1"}, "no_value"},
    {"status>abc", {"status>abc"}, {"status=b"}, "bad_value"},
    {"/a(/", {"/a(/"}, {"a("}, "bad_regex"},
};

bool search_finds(const parameters& asked, const char* line) {
  const auto q = parse_query(asked, wall_time());
  REQUIRE(q);
  const labels_ptr none = std::make_shared<const label_set>();
  record_view r{{}, "web", line};
  r.labels = &none;
  return q->match->matches(line) && q->where.decide(r) == wanted::yes;
}

json described_search(const std::string& typed, bool exact_case = false) {
  const auto text = describe_search(typed, exact_case);
  REQUIRE(text);
  return parse_json(*text);
}

void check_typed_search(const typed_search& s) {
  INFO(s.typed);
  const json said = described_search(s.typed);
  std::string notes;
  std::vector<std::string> offers;
  const auto collect = [&offers](const json& list) {
    for (const json& one : list) offers.push_back(text_in(one, "text") + text_in(one, "from"));
  };
  collect(said["offers"]);
  for (const json& term : said["terms"]) {
    notes += text_in(term, "note");
    collect(term["offers"]);
  }
  CHECK(notes == s.note);
  CHECK(parse_search(s.typed).has_value() == notes.empty());
  if (*s.offer != '\0') CHECK_THAT(offers, Catch::VectorContains(std::string(s.offer)));
  CHECK(test::broken_search_promise(s.typed).empty());
  // Run the search as it is sent, as the older parameters, and combined with a pattern. In the last
  // form, the filter has to evaluate all of the words.
  const std::string text = said["text"];
  for (const parameters& asked : {parameters{{"search", text}}, said["params"].get<parameters>(),
                                  parameters{{"search", text}, {"not", "\x01"}}}) {
    for (const char* line : s.finds) {
      INFO(line);
      CHECK(search_finds(asked, line));
    }
    for (const char* line : s.misses) {
      INFO(line);
      CHECK_FALSE(search_finds(asked, line));
    }
  }
}

std::string parameters_of_search(const std::string& typed, bool exact_case = false) {
  std::string text;
  const json said = described_search(typed, exact_case);
  for (const auto& [name, value] : said["params"].get<parameters>()) {
    text.append(text.empty() ? "" : "&").append(name).append("=").append(value);
  }
  return text;
}

std::string repeated_term(const std::string& term, int times) {
  std::string text;
  for (int i = 0; i < times; ++i) text += term;
  return text;
}

}  // namespace

TEST_CASE("grammar: 60 realistic search expressions match the intended lines", "[query]") {
  CHECK(sixty_searches.size() == 60);
  for (const typed_search& s : sixty_searches) check_typed_search(s);
}

TEST_CASE("grammar: quotes, brackets, case and unsupported syntax are handled", "[query]") {
  for (const typed_search& s : further_searches) check_typed_search(s);
}

TEST_CASE(
    "grammar: the search= parameter is used only for terms that older query parameters cannot "
    "express",
    "[query]") {
  CHECK(parameters_of_search("a b -c") == "q=a&and=b&not=c&i=fold");
  CHECK(parameters_of_search("a b", true) == "q=a&and=b");
  CHECK(parameters_of_search("x (a OR b) -(c OR n=1)") == "where=n!=1&q=a&q=b&and=x&not=c&i=fold");
  CHECK(parameters_of_search("h=web* -u=* n:[1 TO 2}") ==
        "where=h~^(?s:web.*)$&where=!u&where=n>=1&where=n<2");
  CHECK(parameters_of_search("a.b /c+/") == R"(q=(?i:a\.b)&and=c+&regex=1)");
  CHECK(parameters_of_search("a level:error") == "q=a&i=fold&search=level:error");
  CHECK(parameters_of_search("a b OR n=1", true) == "search=((a b) OR n=1)&case=exact");
  CHECK(parameters_of_search("").empty());
}

TEST_CASE(
    "grammar: each search term is described for the web UI, with its position as a JavaScript "
    "string offset",
    "[query]") {
  const json said = described_search("😀 NOT  status = 404 (a b OR c)");
  REQUIRE(said["terms"].size() == 3);
  CHECK(said["terms"][1] == R"({"kind":"condition","negated":true,"text":"status!=404",
    "inverted":"status=404","label":"status=404","begin":3,"end":20,"name":"status","op":"=",
    "values":["404"],"offers":[]})"_json);
  CHECK(said["terms"][2]["label"] == "(a b) OR c");
  CHECK(said["terms"][2]["inverted"] == "-((a b) OR c)");
  CHECK(said["marks"].size() == 5);  // The last highlighting pattern matches escaped text.
  const json offer = described_search("user=Ann")["terms"][0]["offers"][1];
  CHECK(offer["code"] == "any_case");
  CHECK(search_finds({{"search", offer["text"]}}, "user=ANN"));
}

TEST_CASE("grammar: other query parameters are applied together with the search expression",
          "[query]") {
  CHECK(search_finds({{"search", "a"}, {"search", "b"}, {"q", "C"}}, "A B C"));
  CHECK_FALSE(search_finds({{"search", "a"}, {"q", "C"}}, "A c"));
  CHECK_FALSE(search_finds({{"search", "a"}, {"q", "c"}, {"invert", "1"}}, "b"));
  CHECK_FALSE(search_finds({{"search", "a"}, {"q", ""}}, "b"));
  CHECK_FALSE(search_finds({{"search", "a:b OR c"}, {"case", "exact"}}, "A:B C"));
  CHECK(search_finds({{"search", "u=ann (/x+/ OR n=1)"}, {"i", "1"}}, "u=Ann m=X"));
  CHECK(search_finds({{"search", "n>5 OR x=1"}, {"extract", R"(took (?P<n>\d+))"}}, "took 7"));
  CHECK_FALSE(parse_query({{"search", "a"}, {"case", "upper"}}, wall_time()));
}

TEST_CASE("grammar: searches that exceed the limits are rejected", "[query]") {
  CHECK(describe_search(repeated_term("a ", 64), false));
  CHECK_FALSE(describe_search(repeated_term("a ", 65), false));
  CHECK(describe_search(repeated_term("a:b ", 16) + repeated_term("n=1 ", 31), false));
  CHECK_FALSE(describe_search(repeated_term("a:b ", 17), false));
  CHECK(describe_search(repeated_term("a OR b (", 8) + "c OR d e" + repeated_term(")", 8), false));
  CHECK_FALSE(describe_search(repeated_term("(", 4000), false));
  CHECK_FALSE(describe_search(repeated_term("a", 4097), false));
  CHECK_FALSE(describe_search("\xff", false));
}

TEST_CASE("grammar: the canonical form of any search has the same meaning as the original",
          "[query]") {
  const std::vector<std::string> pieces{
      " ",  " ",  " ", "a",  "b",   "k",  "5",  "é",    "-",   "+",    "(",     ")",       "(",
      ")",  "[",  "]", "{",  "}",   "\"", "\"", "\\",   "/",   "/",    "*",     ",",       ":",
      ":",  "=",  "=", "!=", "~",   ">",  "<=", " OR ", "AND", "NOT ", " TO ",  "“",       "”",
      "：", "　", "@", ".",  "msg", "|",  "?",  "a=",   "a:",  "a:[1", "level", "_exists_"};
  prng random(40);
  for (int i = 0; i < 5000; ++i) {
    std::string typed;
    for (std::uint64_t n = 1 + random.below(11); n > 0; --n)
      typed += pieces[random.below(pieces.size())];
    INFO(typed);
    REQUIRE_THAT(test::broken_search_promise(typed), Catch::Equals(""));
  }
}

TEST_CASE(
    "K22: a search with Unicode case folding can still skip blocks when its words contain k or s",
    "[query]") {
  const auto asked = [](const char* word, const char* i) {
    const auto q = parse_query({{"q", word}, {"i", i}}, wall_time());
    const needed all = needed::of(*q->match);
    return all.everything() ? std::vector<std::string>() : all.literals().front().elsewhere;
  };
  CHECK(asked("KioskSession", "fold") == std::vector<std::string>{"kiosksession"});
  CHECK(asked("KioskSession", "1").empty());
  CHECK(asked("支付失败", "fold") == std::vector<std::string>{"支付失败"});
  CHECK(asked("kiosk-Ü-session", "fold") == std::vector<std::string>{"kiosk-", "-session"});
}

TEST_CASE(
    "K32: an older node's result is accepted only if that node interprets the search in the same "
    "way",
    "[query]") {
  const auto trusted = [](const char* typed) {
    const query q = parse_query({{"search", typed}}, wall_time()).value();
    answer_summary said = parse_summary(to_json(first_word(q, {}))).value();
    CHECK(understands(said, q));
    said.search = 0;
    return understands(said, q);
  };
  CHECK(trusted("a -b"));
  CHECK(trusted("user=Ann"));
  CHECK_FALSE(trusted("a user=Ann"));  // An older node would also match ann.
  CHECK_FALSE(trusted("a OR user=Ann"));
  const query q = parse_query({{"search", "a user!=Ann"}, {"limit", "1"}}, wall_time()).value();
  for (const auto& [name, value] : to_peer_parameters(q)) {
    CHECK(name != "limit");
    // Otherwise an older node would exclude ann.
    CHECK((name == "cased") == (value == "user!=Ann"));
  }
}
