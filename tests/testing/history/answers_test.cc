// The judge of answers: what it must find, and what it must let pass.
#include "testing/history/answers.h"

#include <catch2/catch.hpp>

using namespace oklog;
using namespace oklog::history;
using namespace std::chrono_literals;

namespace {

ulid at(std::uint64_t ms, std::uint64_t seq = 1) {
  return ulid::make(ms, 7, seq);
}

// Three lines, sent once each to n0 at 1 s; the first two were kept, and have the ids of 1,001 and
// 1,002 ms.
struct case_book {
  ledger book;
  case_book() {
    for (std::uint64_t i = 0; i < 3; ++i) {
      book.add(1, "default", "what happened");
      book.sent(i, 0, 1000);
    }
    book.kept(0, promise::on_disk, 2s);
    book.kept(1, promise::on_disk, 2s);
  }
  std::string line(std::uint64_t number, std::uint64_t ms) const {
    return format(at(ms)) + " " + book[number].text + "\n";
  }
  result<> judge(const std::string& body, claim says = claim::complete, question q = {},
                 duration asked = 3s) {
    const auto lines = read_lines(body);
    if (!lines) return lines.error();
    const auto sound = check_sound(q, *lines, book);
    if (!sound) return sound;
    return check_complete(q, {says, 0}, asked, *lines, book);
  }
};

}  // namespace

TEST_CASE("answers: one that holds what was promised passes, with or without what was not (R10)",
          "[history]") {
  case_book c;
  CHECK(c.judge(c.line(0, 1001) + c.line(1, 1002)));
  CHECK(c.judge(c.line(0, 1001) + c.line(1, 1002) + c.line(2, 1003)));
}

TEST_CASE("answers: a promised line may be missing only where the answer says so (R10)",
          "[history]") {
  case_book c;
  CHECK_FALSE(c.judge(c.line(0, 1001)));
  CHECK(c.judge(c.line(0, 1001), claim::partial));
  CHECK(c.judge(c.line(0, 1001), claim::complete, {}, 1s));  // asked before it was promised
  c.book.release(1);
  CHECK(c.judge(c.line(0, 1001)));
}

TEST_CASE("answers: what nobody could have heard of is owed once it is handed over", "[history]") {
  case_book c;
  c.book.kept(1, promise::on_disk, 2s, false);
  CHECK(c.judge(c.line(0, 1001)));
  CHECK(c.book.owed(1, 3s));  // on its disk all the same
  REQUIRE(c.book.committed(1, at(1002), 2s));
  CHECK_FALSE(c.judge(c.line(0, 1001)));
}

TEST_CASE("answers: order, doubles, and what nobody sent are found whatever is claimed (R10)",
          "[history]") {
  case_book c;
  CHECK_FALSE(c.judge(c.line(1, 1002) + c.line(0, 1001), claim::partial));
  CHECK_FALSE(c.judge(c.line(0, 1001) + c.line(0, 1001), claim::partial));
  CHECK_FALSE(c.judge(c.line(0, 1001) + c.line(0, 1002), claim::partial));  // sent once
  CHECK_FALSE(c.judge(format(at(1)) + " 0000000 what happene\n", claim::partial));
  CHECK_FALSE(c.judge(format(at(1)) + " 0000009 what happened\n", claim::partial));
  CHECK_FALSE(c.judge(format(at(1)) + " 0000000", claim::partial));
}

TEST_CASE("answers: what an ingester has let go of must be found, acknowledged or not",
          "[history]") {
  case_book c;
  REQUIRE(c.book.committed(2, at(1003), 2s));
  CHECK_FALSE(c.judge(c.line(0, 1001) + c.line(1, 1002)));
  CHECK(c.judge(c.line(0, 1001) + c.line(1, 1002) + c.line(2, 1003)));
  CHECK_FALSE(c.book.committed(2, at(1004), 2s));  // one record more than it was sent times
}

TEST_CASE("answers: with a limit only what stands before its last line is owed", "[history]") {
  case_book c;
  question q;
  q.limit = 1;
  CHECK(c.judge(c.line(0, 1001) + c.line(1, 1002), claim::partial));  // teaches it the ids
  CHECK(c.judge(c.line(0, 1001), claim::complete, q));
  CHECK_FALSE(c.judge(c.line(1, 1002), claim::complete, q));
  CHECK_FALSE(c.judge("", claim::complete, q));
  q.descending = true;
  CHECK(c.judge(c.line(1, 1002), claim::complete, q));
  CHECK_FALSE(c.judge(c.line(0, 1001), claim::complete, q));
}

TEST_CASE("answers: a window owes what is known to lie in it", "[history]") {
  case_book c;
  question q;
  q.from = ulid::lowest(1002);
  CHECK(c.judge("", claim::complete, q));  // nobody has seen where they are
  CHECK(c.judge(c.line(0, 1001) + c.line(1, 1002), claim::partial));
  CHECK_FALSE(c.judge("", claim::complete, q));
  CHECK(c.judge(c.line(1, 1002), claim::complete, q));
  CHECK_FALSE(c.judge(c.line(0, 1001), claim::partial, q));
}

TEST_CASE("answers: a count lies between what was promised and what was sent", "[history]") {
  case_book c;
  const answer_claim full{claim::complete, 0};
  CHECK_FALSE(check_count({}, full, 3s, 1, c.book));
  CHECK(check_count({}, full, 3s, 2, c.book));
  CHECK(check_count({}, full, 3s, 3, c.book));
  CHECK_FALSE(check_count({}, full, 3s, 4, c.book));
  CHECK(check_count({}, {claim::partial, 0}, 3s, 0, c.book));
}

TEST_CASE("answers: a line in its context stands between its sender's", "[history]") {
  case_book c;
  const answer_claim full{claim::complete, 0};
  const auto judge = [&](const std::string& body) {
    const auto lines = read_lines(body);
    return lines ? check_context(full, 3s, 0, *lines, c.book) : result<>(lines.error());
  };
  CHECK(judge(c.line(0, 1001) + c.line(1, 1002)));
  CHECK_FALSE(judge(c.line(0, 1001)));
  c.book.add(2, "default", "elsewhere");
  c.book.sent(3, 0, 1000);
  CHECK_FALSE(judge(c.line(0, 1001) + c.line(1, 1002) + c.line(3, 1003)));
}

TEST_CASE("answers: lines between which a clock was put back are no neighbours", "[history]") {
  for (const std::uint64_t stream : {7, 8}) {
    case_book c;
    REQUIRE(c.book.seen(0, ulid::make(2000, 7, 4)));
    REQUIRE(c.book.seen(1, ulid::make(1500, stream, 5)));
    const std::string body = c.line(0, 2000);
    const auto lines = read_lines(body);
    REQUIRE(lines);
    CHECK(check_context({claim::complete, 0}, 3s, 0, *lines, c.book).has_value() == (stream == 8));
  }
}

TEST_CASE(
    "answers: what a lost disk held must be said to be missing, and then to be given up (K15)",
    "[history]") {
  case_book c;
  c.book.lose(1);
  CHECK_FALSE(c.judge(c.line(0, 1001)));
  CHECK(c.judge(c.line(0, 1001), claim::partial));
  c.book.release_lost();
  const std::string body = c.line(0, 1001);
  CHECK_FALSE(c.judge(body));
  CHECK(check_complete({}, {claim::complete, 0, true}, 3s, *read_lines(body), c.book));
}

TEST_CASE("answers: a later `since` excuses only lines whose own topic is past its time (R10)",
          "[history]") {
  case_book c;
  answer_claim says{claim::complete, 5000};
  says.kept_from_ms["default"] = 2000;
  REQUIRE(c.book.committed(0, at(1001), 2s));
  REQUIRE(c.book.committed(1, at(1002), 2s));
  CHECK(check_complete({}, says, 3s, {}, c.book));
  says.kept_from_ms["default"] = 1002;
  CHECK_FALSE(check_complete({}, says, 3s, {}, c.book));
  CHECK_FALSE(check_count({}, says, 3s, 0, c.book));
}

TEST_CASE("answers: a record that the bucket lost may be missing only if that is said (B8)",
          "[history]") {
  case_book c;
  c.book.release(0);
  REQUIRE(c.book.committed(1, at(1002), 2s));
  c.book.give_up(at(1002));
  CHECK_FALSE(check_complete({}, {claim::complete, 0, false}, 3s, {}, c.book));
  CHECK(check_complete({}, {claim::complete, 0, true}, 3s, {}, c.book));
}

TEST_CASE("answers: an erased line binds complete answers, and nodes that know of it (E5)",
          "[history]") {
  case_book c;
  const ulid erasure = at(5000);
  const std::string body = c.line(0, 1001) + c.line(1, 1002);
  REQUIRE(c.judge(body));
  c.book.erase(at(1001), erasure, 5s);
  const auto lines = *read_lines(body);
  answer_claim cut_off{claim::partial, 0};
  CHECK(check_hidden({claim::complete, 0}, 4s, lines, c.book));
  CHECK_FALSE(check_hidden({claim::complete, 0}, 6s, lines, c.book));
  CHECK(check_hidden(cut_off, 6s, lines, c.book));
  cut_off.knew = {erasure};
  CHECK_FALSE(check_hidden(cut_off, 6s, lines, c.book));
  CHECK(check_count({}, cut_off, 6s, 2, c.book));
  CHECK_FALSE(check_count({}, cut_off, 6s, 3, c.book));
}

TEST_CASE("answers: only lines that an erasure lists or asks for may be missing (E1, E2)",
          "[history]") {
  case_book c;
  REQUIRE(c.judge(c.line(0, 1001) + c.line(1, 1002)));
  c.book.list(at(1001));
  CHECK(c.judge(c.line(1, 1002)));
  CHECK_FALSE(c.judge(c.line(0, 1001)));
  const auto any_line = [](const sent_line&) { return true; };
  c.book.ask({any_line, ulid_min, at(1001)});
  CHECK_FALSE(c.judge(""));
  c.book.ask({any_line, ulid_min, at(1002)});
  CHECK(c.judge(""));
}

TEST_CASE("answers: a result with context has each match once, and marks every gap", "[history]") {
  case_book c;
  c.book.kept(2, promise::on_disk, 2s);
  REQUIRE(c.judge(c.line(0, 1001) + c.line(1, 1002) + c.line(2, 1003)));
  const auto context = [&c](std::uint64_t number, std::uint64_t ms) {
    return c.line(number, ms).replace(ulid::text_size, 1, "-");
  };
  const auto check = [&c](const std::string& body, claim coverage = claim::complete) {
    question q;
    q.needle = "0000000";
    return check_with_context(q, context_scope::stream, {coverage, 0}, 3s, *read_lines(body),
                              c.book);
  };
  const std::string match = c.line(0, 1001);
  CHECK(check(match + context(1, 1002)));
  CHECK_FALSE(check(context(0, 1001) + context(1, 1002)));
  CHECK_FALSE(check(match + "--\n" + match, claim::partial));
  CHECK_FALSE(check(match + context(2, 1003)));
  CHECK(check(match + "--\n" + context(2, 1003)));
  CHECK(check(match + context(2, 1003), claim::partial));
}

TEST_CASE("answers: a complete list of label values has all but the erased ones", "[history]") {
  case_book c;
  c.book.label(0, "web1");
  c.book.label(1, "web2");
  CHECK(check_values("host", {claim::complete, 0}, 3s, {"web1", "web2"}, c.book));
  CHECK_FALSE(check_values("host", {claim::complete, 0}, 3s, {"web1"}, c.book));
  CHECK(check_values("host", {claim::partial, 0}, 3s, {"web1"}, c.book));
  CHECK_FALSE(check_values("topic", {claim::complete, 0}, 3s, {}, c.book));
  REQUIRE(c.book.seen(1, at(1002)));
  c.book.erase(at(1002), at(5000), 5s);
  CHECK(check_values("host", {claim::complete, 0}, 6s, {"web1"}, c.book));
  CHECK_FALSE(check_values("host", {claim::complete, 0}, 6s, {"web1", "web2"}, c.book));
}

TEST_CASE("answers: a summary may report worse coverage than the header, but not better",
          "[history]") {
  CHECK(check_coverage_order("full", "partial"));
  CHECK(check_coverage_order("degraded", "degraded"));
  CHECK(check_coverage_order("partial", ""));
  CHECK_FALSE(check_coverage_order("degraded", "full"));
  CHECK_FALSE(check_coverage_order("partial", "degraded"));
}

TEST_CASE("answers: an unconfirmed erasure binds only the nodes that have it", "[history]") {
  case_book c;
  const std::string body = c.line(0, 1001) + c.line(1, 1002);
  REQUIRE(c.judge(body));
  c.book.erase_unconfirmed(at(1001), at(5000), 5s);
  answer_claim says{claim::complete, 0};
  CHECK(check_hidden(says, 6s, *read_lines(body), c.book));
  says.knew = {at(5000)};
  CHECK_FALSE(check_hidden(says, 6s, *read_lines(body), c.book));
}
