// Tests that patterns distinguish different events but not different names. If you change an
// expected pattern here, increment `shape_rules`.
#include <catch2/catch.hpp>
#include <set>

#include "oklog/base/json.h"
#include "oklog/base/prng.h"
#include "oklog/query/new_patterns.h"
#include "oklog/query/sought_shapes.h"

using namespace oklog;

namespace {

using event_table = std::vector<std::pair<std::string, std::string>>;
using event_lines = std::vector<std::string>;
using event_patterns = std::multiset<std::string>;

std::string event_of(const std::string& line) {
  return shown_shape(shape_of(line), " < ");
}

// Each entry holds a stack trace and the text that it adds to a pattern.
const event_table traces_of_languages{
    // Java
    {"java.lang.IllegalStateException: cart 7 is closed\n\tat a.B.c(B.java:4)",
     "java.lang.IllegalStateException: cart <*> is closed"},
    {"a.LoadException: no tier\n\tat a.B.c(B.java:4)\nCaused by: a.PoolException: empty\n\tat "
     "a.P.d(P.java:9)\nCaused by: a.s3.S3Exception: denied\n\t... 12 more\n\tSuppressed: "
     "a.CloseException: late\n\tCaused by: a.OtherException: no",
     "a.LoadException: no tier < a.s3.S3Exception: denied"},
    {"\r\nshop.OutOfTea\r\n\tat a.B.c(B.java:4)\r", "shop.OutOfTea"},
    // Python
    {"Traceback (most recent call last):\n  File \"a.py\", line 3, in f\n    raise KeyError(k)\n   "
     " ^^^^^\nKeyError: 'sku'",
     "KeyError: 'sku'"},
    {"Traceback (most recent call last):\n  File \"a.py\", line 3, in "
     "f\npsycopg2.errors.UniqueViolation: duplicate key\nDETAIL:  Key exists.\n\nThe above "
     "exception was the direct cause of the following exception:\n\nTraceback (most recent call "
     "last):\n  File \"b.py\", line 8, in g\nshop.Refused: order 7",
     "shop.Refused: order <*> < psycopg2.errors.UniqueViolation: duplicate key"},
    {"  + Exception Group Traceback (most recent call last):\n  |   File \"a.py\", line 3\n  | "
     "ExceptionGroup: tasks failed\n  +-+---- 1 ----\n    | Traceback (most recent call last):\n   "
     " |   File \"a.py\", line 1\n    | ValueError: no tea\n    +------",
     "ExceptionGroup: tasks failed < ValueError: no tea"},
    // Go
    {"panic: runtime error: index out of range [5]\n\ngoroutine 1 "
     "[running]:\nmain.main()\n\t/app/main.go:8 +0x1d",
     "panic: runtime error: index out of range [<*>]"},
    {"runtime error: invalid memory address\n/go/src/runtime/panic.go:261 (0x44)",
     "runtime error: invalid memory address"},
    // Node
    {"/app/a.js:3\n  throw e;\n  ^\n\nTypeError: fetch failed\n    at f (/app/a.js:3:9) {\n  "
     "[cause]: Error: connect ECONNREFUSED 10.0.0.7:80\n      at g (node:net:1:2) {\n    errno: "
     "-111\n  }\n}",
     "TypeError: fetch failed < Error: connect ECONNREFUSED <*>"},
    // .NET
    {"System.InvalidOperationException: No basket\n ---> System.IO.IOException: Broken pipe\n   at "
     "A.B() in /src/A.cs:line 4\n   --- End of inner exception stack trace ---\n   at A.C()",
     "System.InvalidOperationException: No basket < System.IO.IOException: Broken pipe"},
    // Ruby
    {"a.rb:5:in 'rescue in pay': not paid (Shop::Unpaid)\n\tfrom a.rb:2:in 'pay'\na.rb:3:in `div': "
     "divided by 0 (ZeroDivisionError)\n\tfrom a.rb:3:in `pay'",
     "not paid (Shop::Unpaid) < divided by <*> (ZeroDivisionError)"},
    {"  \nActiveRecord::RecordNotFound (no Cart 7):\n  \napp/models/cart.rb:4:in `load'",
     "ActiveRecord::RecordNotFound (no Cart <*>):"},
    {"[7f3a-11]   \n[7f3a-11] NoMethodError (undefined method):\n[7f3a-11]   \n[7f3a-11] "
     "app/a.rb:4:in `load'",
     "NoMethodError (undefined method):"},
    // PHP
    {"PDOException: gone away in /app/Db.php:4\nStack trace:\n#0 {main}\n\nNext "
     "App\\Db\\QueryException: no rows in /app/Q.php:9\nStack trace:\n#0 {main}",
     "App\\Db\\QueryException: no rows in <*> < PDOException: gone away in <*>"},
    // Rust
    {"thread 'main' panicked at src/main.rs:2:5:\nattempt to divide by zero\nstack backtrace:\n   "
     "0: rust_begin_unwind\n             at /rustc/a.rs:6:5",
     "attempt to divide by zero"},
    {"Error: no config\n\nCaused by:\n    0: cannot read it\n    1: Permission denied (os error "
     "13)\n\nStack backtrace:\n   0: main",
     "Error: no config < Permission denied (os error <*>)"}};

// Replaces each '#' with a random name from the range that `first` and `count` select.
event_lines with_names(std::string_view form, std::uint64_t first, std::uint64_t count,
                       std::size_t lines) {
  prng random(first);
  event_lines all(lines);
  for (std::string& line : all) {
    for (const char c : form) {
      const std::uint64_t n = first + random.below(count);
      line += c != '#' ? std::string(1, c)
                       : std::string{'q', 'u', static_cast<char>('a' + n % 26),
                                     static_cast<char>('a' + n / 26)};
    }
  }
  return all;
}

shape_table table_of_events(const event_lines& lines) {
  shape_table table(1);
  field_reader reader;
  for (const std::string& line : lines) table.add(reader.shape(line), ulid{1, 1}, 0, line);
  return table;
}

event_patterns new_events(const event_lines& earlier, const event_lines& recent) {
  new_patterns found(*parse_query({{"from", "1h"}}, from_unix_ms(86'400'000)),
                     table_of_events(recent));
  found.learn(table_of_events(earlier), new_patterns::doubt::none);
  event_patterns shown;
  for (const pattern_count_row& row : found.patterns()) shown.insert(shown_shape(row.text, " < "));
  return shown;
}

bool event_meets(const std::string& condition, const std::string& line) {
  const auto where = where_clause::make({condition}, false);
  REQUIRE(where);
  return where->decide(record_view{{}, "default", line}) == wanted::yes;
}

}  // namespace

TEST_CASE(
    "shapes: the pattern of a line with a stack trace includes the exception and its root cause") {
  for (const auto& [trace, said] : traces_of_languages) {
    const std::string record = "failed\n" + trace;
    const std::string member = json_text(json{{"msg", "failed"}, {"exception", trace}});
    for (const std::string& line :
         {record, member, json_text(json{{"message", record}}), json_text(json{{"log", member}}),
          json_text(json{{"message", "failed"}, {"stack_trace", trace}}),
          json_text(json{{"msg", "failed"}, {"err", {{"stack", trace}}}}),
          "msg=failed exc_info=" + json_text(json(trace))}) {
      INFO(line);
      CHECK(event_of(line) == "failed < " + said);
    }
  }
}

TEST_CASE(
    "shapes: a line's pattern is built from the message and error fields that common loggers use") {
  const event_table cases{
      {R"({"fields":{"message":"no tea","error":"shelf 3"},"target":"a"})", "no tea < shelf <*>"},
      {R"({"MessageTemplate":"Hi {User}","RenderedMessage":"Hi ann"})", "Hi {User}"},
      {R"({"@mt":"{State:l}","@m":"no tea"})", "no tea"},
      {R"({"Message":"Hi ann","State":{"{OriginalFormat}":"Hi {User}"}})", "Hi {User}"},
      {R"({"msg":"record","record":{"message":"checkpoint 7"}})", "checkpoint <*>"},
      {R"({"jsonPayload":{"message":"no tea"}})", "no tea"},
      {R"({"msg":"no","error":"EOF","stacktrace":"main.f\n\t/a.go:3"})", "no < EOF"},
      {R"(level=error err="dial 10.0.0.7: refused" msg=no)", "no < dial <*>: refused"},
      {R"({"msg":"no","err":{"type":"TypeError","message":"x"}})", "no < TypeError: x"},
      {R"({"message":"no","error.type":"a.B","error.message":"x"})", "no < a.B: x"},
      {R"({"body":"no","attributes":{"exception.message":"x"}})", "no < x"},
      {R"({"msg":"no","thrown":{"name":"A","cause":{"cause":{"name":"C"}}}})", "no < A < C"},
      {R"({"event":"no","exception":[{"exc_type":"A","exc_value":"x"}]})", "no < A: x"},
      {R"({"msg":"no","error":{"code":"EPIPE"}})", "no < EPIPE"},
      {R"({"error":{"message":"x"}})", "{error} < x"},
      {"a.ERROR: no {\"exception\":\"[object] (TypeError(code: 0): x)\n[stacktrace]\n#0 a\n\"} ",
       "a.ERROR: no < TypeError(code: <*>): x)"},
      {"fail: Shop.Cart[0]\n      No tea\n      System.Exception: x\n         at A.B()",
       "fail: Shop.Cart[<*>] No tea < System.Exception: x"},
      {"Traceback (most recent call last):\n  File \"a.py\"\nOSError: x",
       "Traceback (most recent call last): < OSError: x"},
      // None of these lines has an error or a nested message.
      {R"({"msg":"ok","error":null,"err":"","exception":"None","errors":[]})", "ok"},
      {R"({"msg":"ok","error_count":"many","stack":"prod","type":"a"})", "ok"},
      {R"({"msg":"ok","request":{"message":"hello","error":"x"}})", "ok"},
      {R"({"request":{"body":"hello"}})", "{request}"},
      {"msg=ok err=<nil> stderr=closed", "ok"},
      {"query:\n  SELECT a\n  FROM errors\nNext page\nat last", "query:"}};
  for (const auto& [line, shape] : cases) CHECK(event_of(line) == shape);
}

TEST_CASE("shapes: a truncated pattern still includes the error that follows a long message") {
  std::string many;
  for (int i = 0; i < 100; ++i) many += "cannot go on: ";
  for (const std::string& line :
       {json_text(json{{"msg", many}, {"err", many + "no tea"}}), many + "err=\"no tea\""}) {
    CHECK(shape_of(line).size() <= shape_bytes_max);
    CHECK(event_of(line).ends_with(" < no tea"));
  }
}

TEST_CASE(
    "shapes: a line's pattern includes its log level, regardless of how the level is spelled") {
  CHECK(shape_of("level=warn msg=done") == shape_of(R"({"level":"WARNING","msg":"done"})"));
  CHECK(shape_of("level=warn msg=done") != shape_of("level=info msg=done"));
  CHECK(shown_shape_with_level(shape_of("level=warn msg=done")) == "[warn] done");
  CHECK(shown_shape_with_level(shape_of("WARN done")) == "WARN done");
  field_reader reader;
  CHECK(reader.find(field_name("_pattern"), {}, "level=warn msg=a err=b").values[0] == "a ← b");
}

TEST_CASE(
    "shapes: lines that differ only in a name have the same pattern, so a new name is not reported "
    "as a new pattern") {
  const auto [form, names, pattern] = GENERATE(table<std::string, std::uint64_t, std::string>(
      {{"INFO user=# result=ok", 4, "INFO user=<*> result=ok"},
       {"moved from=# to=\"# #\" by=张#", 4, "moved from=<*> to=\"<*>\" by=<*>"},
       {"INFO # invited #", 15, "INFO <*> invited <*>"},
       {"user # gave # to # today", 200, "user <*> gave <*> to <*> today"},
       {"parcel for A# B# sent", 30, "parcel for <*> <*> sent"},
       {"welcome # team=#", 40, "welcome <*> team=<*>"},
       {"msg=refused err=\"user # is unknown\"", 40, "refused < user <*> is unknown"}}));
  const event_lines earlier = with_names(form, 0, names, 200);
  const event_lines recent = with_names(form, 300, 5, 1);
  CHECK(new_events({}, earlier) == event_patterns{pattern});
  CHECK(new_events(earlier, recent).empty());
  shape_table merged = table_of_events(earlier);
  merged.merge_families();
  CHECK(event_meets("_pattern=" + format(merged.rows()[0].id), recent[0]));
  // The filters must not exclude the earlier lines.
  const sought_shapes sought({shape_of(recent[0])}, {});
  const auto has = [line = fold_ascii(earlier[0])](const auto& w) {
    return line.find(w) != line.npos;
  };
  for (const auto& choices : sought.words()) {
    for (const word_choice& choice : choices) CHECK(std::ranges::any_of(choice, has));
  }
}

TEST_CASE(
    "shapes: different error messages are never merged into one pattern, however many there are") {
  for (const char* form :
       {"msg=failed error=#", "call has failed error=#", "call has failed err=\"# is gone\"",
        "failed\na.#Exception: no tea", "it has thrown a.#Exception", "INFO main shop: # #"}) {
    INFO(form);
    CHECK(new_events(with_names(form, 0, 60, 100), with_names(form, 300, 1, 1)).size() == 1);
  }
}

TEST_CASE(
    "new patterns: a new value in a field is reported unless that field has varied in earlier "
    "lines") {
  const event_lines earlier{"user=ann result=ok", "user=bob result=ok"};
  CHECK(new_events(earlier, {"user=cy result=ok", "user=cy result=locked", "user=cy result=late",
                             "user=cy result=lost"}) ==
        event_patterns{"user=cy result=locked", "user=cy result=late", "user=cy result=lost"});
  CHECK(new_events(earlier, with_names("user=# result=locked", 0, 9, 50)) ==
        event_patterns{"user=<*> result=locked"});
}

TEST_CASE("shapes: a pattern ID generated by commit 11d3a88d still selects the same lines") {
  const event_table cases{
      {"73045af2a43af402", R"([2026-12-20T10:00:00.310Z] "POST /api HTTP/2" 204 - 154 0 226 100 )"
                           R"("10.0.35.28" "go" "cc21" "shop" "10.0.2.1:80")"},
      {"861dfbabe07831c1", "ERROR a.S3Exception\nCaused by: a.B"},
      {"e64e9cfccf97762a", R"({"level":"error","msg":"done","error":"EOF"})"},
      {"4b6de6f294ae5ff3", "info: A.B[0]\n      Hi"},
      {"0f074e85b295177d", "a=1 msg='no tea'"},
      {"76a1666dd9742b26", "error\tno\t{\"a\":1}"},
      {"3a7c71422278c5f8", R"({"msg":"late"} took 5ms)"},
      {"3d2225742ebe1f08", R"(shop.ERROR: no tea {"user":7} [])"},
      {"505beeba0b189151", R"({"MessageTemplate":"Hi {A}","Message":"Hi ann"})"},
      {"6f08e3c6f2066356", R"({"fields":{"message":"no tea"}})"},
      {"ee8d49f053008895-5", R"(by="Ann Lee" for qvx)"}};
  for (const auto& [id, own] : cases) {
    for (const auto& [other, line] : cases) {
      INFO(id << " " << line);
      CHECK(event_meets("_pattern=" + id, line) == (id == other));
      CHECK(event_meets("_pattern!=" + format(id_of_shape("a")) + "," + id, line) == (id != other));
    }
  }
  const auto q = parse_query({{"pattern1", "_pattern=" + cases[0].first}}, from_unix_ms(1));
  CHECK((q && q->where.asks_patterns()));
}
