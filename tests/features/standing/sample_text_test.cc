// Tests which lines and fields a notification quotes, and how they are shortened.
#include "features/standing/sample_text.h"

#include <array>
#include <catch2/catch.hpp>

#include "features/standing/alert_evaluator.h"
#include "features/standing/own_lines.h"
#include "oklog/base/prng.h"
#include "oklog/base/utf8.h"

namespace oklog::standing {
namespace {

std::string quote_for(const std::string& question, const std::string& line) {
  alert_rule rule;
  rule.question = question;
  std::string quote = line_quoter().quote(line, rule, "");
  std::erase(quote, '\0');
  return quote.empty() ? sample_text(line) : quote;
}

const std::string shipper_metadata = R"({"agent":{"id":")" + std::string(400, 'x') + R"("},)";

}  // namespace

TEST_CASE("alert samples: the message of a wrapped line is quoted", "[standing]") {
  for (const std::string name : {"message", "log", "msg", "MESSAGE", "short_message", "_raw"}) {
    std::string line = shipper_metadata;
    line.append("\"").append(name).append(R"(":"no \"tea\"\n\tat f\n"})");
    CHECK(quote_for("", line) == "no \"tea\"\n\tat f");
  }
  CHECK(quote_for("", shipper_metadata + R"("event":{"original":"no tea"}})") == "no tea");
  CHECK(quote_for("", shipper_metadata + R"("message":"{\"log\":\"no tea\"}"})") == "no tea");
  CHECK(quote_for("", shipper_metadata + R"("time":"now","msg":"failed","err":"no tea"})") ==
        "failed\nerr=no tea");
  CHECK(quote_for("", shipper_metadata + R"("msg":"ERROR x","err":{"code":7}})") ==
        "ERROR x\nerr.code=7");
  const std::string short_line = R"({"level":"error","msg":"no tea"})";
  CHECK(quote_for("q=tea", short_line) == short_line);
}

TEST_CASE("alert samples: the quote includes the match, wherever it is", "[standing]") {
  const std::string question =
      GENERATE("q=OutOfTea", "q=outoftea&i=1", "q=Out.fTea&regex=1", "q=ERROR&and=OutOfTea",
               "search=outoftea%20OR%20code%3D7", "search=out*tea", "where=cause%3DOutOfTea");
  std::string frames;
  for (int i = 0; i < 30; ++i) frames += "\n\tat 茶壶";
  const std::string padding(2000, '.');
  const std::string line =
      GENERATE_COPY("ERROR " + padding + " cause=OutOfTea " + padding,
                    "ERROR" + frames + "\n\tcause=OutOfTea" + frames + "\nCaused by: thirst",
                    shipper_metadata + R"("message":"ERROR )" + padding + R"( cause=OutOfTea"})",
                    shipper_metadata + R"("message":"ERROR","labels":{"cause":"OutOfTea"}})");
  CAPTURE(question, line);
  const std::string quote = quote_for(question, line);
  CHECK(quote.starts_with("ERROR"));
  CHECK(quote.find("OutOfTea") != quote.npos);
  CHECK(quote.size() < 1000);
}

TEST_CASE("E10: the quote of a wrapped line is saved, and is erased with its line", "[standing]") {
  constexpr std::int64_t now = 1'800'000'000'000;
  const ulid id = ulid::make(now - 1, 1, 1);
  alert_evaluator source(parse_alert(R"({"question":"","more_than":0})").value(), now);
  source.add({id, "", shipper_metadata + R"("message":"secret"})"}, now);
  alert_state saved = alert_state::decode(source.take_changes().encode()).value();
  CHECK(saved.alerts.at("=").lines.at(0).starts_with(R"({"agent")"));
  CHECK(saved.encode().find("secret") != std::string::npos);
  CHECK(saved.drop_erased(erased_records(std::vector<record_key>{{id, {1, 2}}})));
  CHECK(saved.encode().find("secret") == std::string::npos);
}

TEST_CASE(
    "alert samples: when a long stack trace is shortened, its beginning and its root cause are "
    "kept",
    "[standing]") {
  const auto frames = [](int count) {
    std::string text;
    for (int i = 0; i < count; ++i) text += "\n\tat f";
    return text;
  };
  CHECK(sample_text("ERROR\r\nOops" + frames(4) + "\n") == "ERROR\nOops" + frames(4));
  CHECK(sample_text("Oops" + frames(30)) == "Oops" + frames(4) + "\n… 26 lines omitted");
  CHECK(sample_text("Oops" + frames(9) + "\nCaused by: a" + frames(9) + "\nCaused by: b" +
                    frames(9)) ==
        "Oops" + frames(4) + "\n… 15 lines omitted\nCaused by: b\n… 9 lines omitted");
  CHECK(sample_text("Traceback" + frames(20) + "\nKeyError: 7").ends_with("omitted\nKeyError: 7"));
  CHECK(sample_text(std::string(299, 'a') + "茶茶") == std::string(299, 'a') + "…");
  CHECK(sample_text(std::string(300, 'a')) == std::string(300, 'a'));
}

TEST_CASE("alert samples: any text is shortened to a few lines of valid UTF-8", "[standing]") {
  const std::array<std::string, 8> parts{"\n", "\r\n", "\t",   " ",
                                         "茶", "\x80", "\xf0", std::string(149, 'a')};
  prng random(72);
  for (int round = 0; round < 500; ++round) {
    std::string text;
    for (auto left = random.below(200); left > 0; --left) text += parts.at(random.below(8));
    const std::string sample = sample_text(text);
    REQUIRE(valid_utf8(sample));
    REQUIRE(std::ranges::count(sample, '\n') < 8);
    REQUIRE(sample.size() <= 8 * (alert_line_bytes_max + 4));
  }
}

TEST_CASE(
    "E10: an alert saves the fields of its newest matching line, and deletes them if that line is "
    "erased",
    "[standing]") {
  constexpr std::int64_t now = 1'800'000'000'000;
  const auto id = [](std::uint64_t ago) { return ulid::make(now - ago, 1, 1); };
  alert_evaluator source(parse_alert(R"({"question":"","more_than":1})").value(), now);
  const sample_fields newest{{"user", "ana"}};
  const sample_fields late{{"user", "bob"}};
  source.add({id(1), "", "new", false, &newest}, now);
  source.add({id(9), "", "late", false, &late}, now);
  alert_state saved = alert_state::decode(source.take_changes().encode()).value();
  CHECK(saved.alerts.at("=").lines == std::vector<std::string>{"late", "new"});
  CHECK(saved.drop_erased(erased_records(std::vector<record_key>{{id(9), {1, 2}}})));
  CHECK(saved.alerts.at("=").fields == newest);
  const auto list = std::make_shared<erased_records>(std::vector<record_key>{{id(1), {1, 2}}});
  CHECK(saved.drop_erased(*list));
  CHECK(saved.encode().find("ana") == std::string::npos);
  source.hide(list);
  source.count_again("=", now);
  CHECK(source.record("=").fields.empty());
}

TEST_CASE(
    "alert samples: a rule ignores oklog's own log messages about that rule, but not lines that "
    "merely contain one",
    "[standing]") {
  const std::string head = "ts=2027-01-15T12:00:00.123456Z level=info msg=\"";
  const std::string line = head + "this node runs a standing query\" kind=alert name=a.b";
  own_lines own("a.b");
  CHECK(own.contains(line + " version=1.X"));
  CHECK(own.contains("Jan  5 12:00:00 web1 oklog[42]: " + line));
  const std::string warning = "ts=2027-01-15T12:00:00.123456Z level=warning msg=\"";
  CHECK(own.contains(warning + "cannot send a notification: trying again\" alert=a.b err=\"x y\""));
  CHECK(own.contains(warning + "the alert a.b ignored 1 line\" kind=alert_lines_late events=1"));
  for (const std::string& other :
       {line + "c", line + " version=1\npanic", line + " panic", "GET /" + line,
        "Jan  5 12:00:00 web1 sshd[1]: oklog[42]: " + line, head + "it failed\" alert=a.b",
        head + "this node runs a standing query\" kind=alert name=axb version=a.b"}) {
    INFO(other);
    CHECK_FALSE(own.contains(other));
  }
}

TEST_CASE(
    "alert samples: a filter for oklog's own log messages about a rule is added only if the rule's "
    "query could match them",
    "[standing]") {
  const own_lines own("panic");
  alert_rule rule;
  for (const char* question : {"", "q=unrelated", "where=env%3Dprod"}) {
    rule.question = question;
    CHECK(own.excluded_from(rule).question == question);
  }
  for (const char* question : {"q=panic", "q=PAN.C&regex=1&i=1", "search=panic"}) {
    rule.question = question;
    CHECK(own.excluded_from(rule).question.starts_with("search=-"));
  }
}

}  // namespace oklog::standing
