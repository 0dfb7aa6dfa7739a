#include "oklog/query/no_match.h"

#include <catch2/catch.hpp>

#include "query/search_promises.h"

using namespace oklog;

namespace {

const std::vector<std::string> lines_to_miss{
    R"({"host":"shop.example","topic":"orders","status":502,"client":"10.1.2.3"})",
    R"({"status":400,"service":"Checkout","level":"error","customer":"ann","duration_ms":4000})",
    R"({"status":404,"@module":"core","labels":{"app.kubernetes.io/name":"shop"}})",
    R"({"http":{"statusCode":418},"cpu":"93%","upstream":"web-01","wait":0.5})",
    "path=/a took=1.5s",
    "path=/b took=20ms",
    "the bank gateway timed out",
    "java.io.IOException: Broken pipe",
    "GET /search?q=tea",
};

struct inquired {
  no_match_answer answer;
  std::size_t probes = 0;
};

probe_result probe_lines_to_miss(const line_probe& probe, const std::vector<std::string>& lines) {
  static const labels_ptr labels = std::make_shared<const label_set>(
      std::vector<label>{{"host", "web1"}, {"k8s.deployment", "pricing"}});
  probe_result found{{}, true, {"topic", "host", "k8s.deployment"}};
  const query q = parse_query(probe.asked, wall_time()).value();
  for (const std::string& text : lines) {
    const record_view record{{}, "prod", text, false, &labels};
    if (found.lines.size() < probe.lines_max && q.match->matches(text) &&
        q.where.decide(record) == wanted::yes) {
      found.lines.push_back({"prod", labels, text});
    }
  }
  return found;
}

inquired inquire(const parameters& asked, const std::vector<std::string>& lines = lines_to_miss,
                 bool whole = true) {
  REQUIRE(probe_lines_to_miss({asked, 1}, lines).lines.empty());
  no_match_inquiry inquiry(asked);
  inquired out;
  for (auto probe = inquiry.next(); probe; probe = inquiry.next(), ++out.probes) {
    probe_result found = probe_lines_to_miss(*probe, lines);
    found.searched_all = whole;
    inquiry.take(std::move(found));
  }
  out.answer = inquiry.answer();
  return out;
}

std::string reason_codes(const inquired& told) {
  std::string codes;
  for (const auto& one : told.answer.reasons)
    codes.append(codes.empty() ? "" : " ").append(one.code);
  return codes;
}

struct missed_question {
  const char* parameter;
  const char* typed;
  const char* codes;
  std::string offer;
};

const std::vector<missed_question> missed_questions{
    {"where", "host=shop.example", "hidden", "text.host=shop.example"},
    {"where", "topic=orders", "hidden", "text.topic=orders"},
    {"where", "took>100", "durations", "took>100ms"},
    {"where", "duration_ms>3s", "numbers", "duration_ms>3000"},
    {"where", "wait>100ms", "numbers", ""},
    {"where", "cpu>90", "incomparable", ""},
    {"where", "upstream<<10.0.0.0/8", "incomparable", ""},
    {"where", "client=10.0.0.0/8", "network", "client<<10.0.0.0/8"},
    {"where", "zebra=1", "no_field", ""},
    {"search", "duration>3000", "no_field near", "duration_ms>3000"},
    {"search", "duration>3s", "no_field near", "duration_ms>3000"},
    {"search", "custmer=ann", "no_field near", "customer=ann"},
    {"search", "status_code=418", "no_field near", "http.statusCode=418"},
    {"search", "job=pricing", "no_field elsewhere", "k8s.deployment=pricing"},
    {"search", "@module:core", "no_field near", R"("@module":core)"},
    {"search", "pricing level=error", "label_value", "k8s.deployment=pricing level=error"},
    {"q", "prod", "label_value", "topic=prod"},
    {"q", "status=502", "as_text", "status=502"},
    {"q", "bank|zebra", "as_text", "/bank|zebra/"},
    {"search", "status=3xx,50x", "as_text", "(status:[300 TO 399] OR status:[500 TO 509])"},
    {"search", "pth=*", "no_field near", "path=*"},
    {"search", "status:5xx", "as_text", "status:[500 TO 599]"},
    {"search", "status:[400 to 499]", "as_text", "status:[400 TO 499]"},
    {"search", "service:checkout status:error", "keeps_case elsewhere",
     R"(service~"(?i)^checkout$" level=error)"},
    {"search", "'bank gateway'", "as_text", R"("bank gateway")"},
    {"search", "customer='ann'", "as_text", "customer=ann"},
    {"search", "custmer='ann'", "as_text no_field near", "customer=ann"},
    {"search", "status:(400 or 404)", "as_text", "status:(400 OR 404)"},
    {"search", "status in (400,404)", "as_text", "status=400,404"},
    {"search", "bank or pipe", "as_text", "(bank OR pipe)"},
    {"search", "bank || pipe", "as_text", "(bank OR pipe)"},
    {"search", "bank && !pipe", "as_text as_text", "bank -pipe"},
    {"search", "bank and not pipe", "as_text as_text", "bank -pipe"},
    {"search", R"(web\-01)", "as_text", "web-01"},
    {"search", R"(upstream:web\-01)", "as_text", "upstream=web-01"},
    {"search", "labels.app.kubernetes.io/name=shop", "as_text",
     R"("labels.app.kubernetes.io/name"=shop)"},
    {"search", "Exception: Broken pipe", "no_field as_condition", R"("Exception: Broken" pipe)"},
    {"search", "q=tea", "no_field as_condition", R"("q=tea")"},
    {"search", "client in 10.0.0.0/8", "as_text", "client<<10.0.0.0/8"},
    {"search", "client!<<11.0.0.0/8", "as_text", "-client<<11.0.0.0/8"},
    {"search", "10.0.0.0/8", "network", ""},
    {"where", "service=Chekout", "similar", "service=Checkout"},
    {"where", "host=wbe1", "similar", "host=web1"},
    {"where", "topic=prd", "similar", "topic=prod"},
    {"search", "service:check", "contains", "service~Check"},
    {"search", "(zebra=1 OR customer=anne)", "similar", "(zebra=1 OR customer=ann)"},
    // These queries contain no mistake, so they get no explanation.
    {"q", "zebra", "", ""},
    {"q", "'zebra' || x9", "", ""},
    {"where", "status=503", "", ""},
    {"where", "took>1m", "", ""},
    {"where", "host=web9", "", ""},
    {"search", "could not connect", "", ""},
    {"search", "can't won't", "", ""},
    {"search", R"("bank || pipe")", "", ""},
    {"search", "panic: oh", "", ""},
    {"search", "status=502 bank -zebra=1", "", ""},
};

}  // namespace

TEST_CASE("why: a query with no matches gets an explanation and a suggested query that does match",
          "[query]") {
  for (const missed_question& row : missed_questions) {
    for (const char* quick : {"0", "1"}) {
      CAPTURE(row.typed, quick);
      const inquired told = inquire({{row.parameter, row.typed}, {"quick", quick}});
      CHECK(reason_codes(told) == row.codes);
      CHECK(told.answer.search == row.offer);
      CHECK(told.answer.matches == !row.offer.empty());
    }
  }
  CHECK(reason_codes(inquire({{"q", "BANK"}})) == "any_case");
  CHECK(reason_codes(inquire({{"q", "B.NK"}, {"regex", "1"}})) == "any_case");
}

TEST_CASE("why: the explanation for an empty result includes only reasons that were verified",
          "[query]") {
  CHECK(reason_codes(inquire({{"where", "zebra=1"}}, lines_to_miss, false)) == "no_field_seen");
  CHECK(reason_codes(inquire({{"where", "zebra=1"}}, {})).empty());
  const no_match_answer unproven = inquire({{"where", "custmer=ann"}, {"not", "ann"}}).answer;
  CHECK(unproven.search == "customer=ann");
  CHECK_FALSE(unproven.matches);
  std::vector<std::string> many(1500, "took=1s");
  many.emplace_back("took=200 rare=1");
  CHECK(reason_codes(inquire({{"where", "rare=2"}}, many)).empty());
  CHECK(reason_codes(inquire({{"search", "took>100 zebra"}}, many)).empty());
}

TEST_CASE(
    "why: only a limited number of extra queries are run to explain an empty result, and fewer for "
    "scripts",
    "[query]") {
  CHECK(inquire({{"q", "4bf92f3577b34da6"}, {"quick", "1"}}).probes == 0);
  CHECK(inquire({{"q", "gateway bank"}, {"quick", "1"}}).probes == 2);
  CHECK(inquire({{"q", "zebra"}, {"quick", "1"}}).probes == 3);
  CHECK(inquire({{"where", "status=503"}, {"quick", "1"}}).probes == 1);
  CHECK(inquire({{"where", "customer=bob"}, {"quick", "1"}}).probes == 4);
  CHECK(inquire({{"search", "a=x b=x c=x d=x e=x f=x g=x h=x i=x"}}).probes == line_probes_max);
}

TEST_CASE("search: curly quotes are treated as ordinary quotes, but only if they come in pairs",
          "[query]") {
  const auto canonical = [](const std::string& typed) {
    CHECK(test::broken_search_promise(typed).empty());
    return search_text(parse_search(typed).value());
  };
  for (const std::string phrase : {"„a b“", "„a b”", "”a b”", "«a b»", "« a b »",
                                   "«\u202fa b\u202f»", "»a b«", "‘a b’", "‚a b‘", "「a b」"}) {
    CHECK(canonical(phrase) == R"("a b")");
    CHECK(canonical("-" + phrase) == R"(-"a b")");
    CHECK(canonical("x=c," + phrase) == R"(x=c,"a b")");
  }
  CHECK(canonical("‘can’t go’") == R"("can’t go")");
  CHECK(canonical("«a b") == R"("«a" b)");
  CHECK(canonical("a » b « c") == R"(a "»" b "«" c)");
  CHECK(canonical("'a b'") == R"("'a" "b'")");
}

TEST_CASE("A field condition can match IP addresses against a CIDR network", "[query]") {
  const auto inside = field_condition::make("ip << 10.0.0.0/9, 2001:db8::/32,127.0.0.1", false);
  for (const char* value : {"10.0.0.0", "10.127.255.255", "10.1.2.3:443", "/10.1.2.3:443",
                            "::ffff:10.1.2.3", "8.8.8.8, 10.1.2.3", "2001:DB8:0::1",
                            "[2001:db8::1]:80", "2001:db8::1%eth0", "127.0.0.1"}) {
    CAPTURE(value);
    CHECK(inside.value().fits(value));
  }
  for (const char* value : {"10.128.0.0", "110.1.2.3", "10.1.2", "10.1.2.3.4", "10.1.2.256", "10",
                            "", "-", "2001:db9::1", "::1", "a00::1"}) {
    CAPTURE(value);
    CHECK_FALSE(inside.value().fits(value));
  }
  for (const char* wrong : {"ip<<10.0.0.0/33", "ip<<::/129", "ip<<", "ip<<5", "cout<<x"}) {
    CHECK_FALSE(field_condition::make(wrong, false));
    CHECK_FALSE(parse_search(wrong));
  }
  CHECK(parse_search("a:<<5").value().children.at(0).op == ":");
  CHECK(test::broken_search_promise("-ip<<10.0.0.0/8,::1 (a OR ip<<::1)").empty());
}
