// Tests which lines and fields a notification quotes, and how they are shortened.
#include "features/standing/sample_text.h"

#include <array>
#include <catch2/catch.hpp>

#include "features/standing/alert_evaluator.h"
#include "features/standing/own_lines.h"
#include "oklog/base/prng.h"
#include "oklog/base/utf8.h"

namespace oklog::standing {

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
