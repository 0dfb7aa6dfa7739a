// Checks where `multiline: auto` begins records around stack traces.
#include "input/file/file_records.h"

#include <catch2/catch.hpp>

#include "oklog/base/prng.h"

namespace oklog::input {
namespace {

// Joins the records into one text, and requires that splitting it yields the same records.
void require_records(const std::vector<std::string>& records) {
  std::string text;
  std::vector<std::uint32_t> wanted;
  for (const std::string& record : records) {
    wanted.push_back(static_cast<std::uint32_t>(text.size()));
    text += record + "\n";
  }
  std::vector<std::uint32_t> starts;
  record_starts::make("auto").value().find(text, starts);
  INFO(text);
  REQUIRE(starts == wanted);
}

const std::string java_trace = "java.lang.IllegalStateException: no\n\tat shop.Pay.run(P.java:12)";
const std::string python_trace =
    "Traceback (most recent call last):\n  File \"a.py\", line 1\n    from b import c\nKeyError: 7";

// Returns traces that either follow a logger's line or are printed on their own by a runtime.
std::vector<std::string> logged_traces() {
  return {
      java_trace,
      ("java.sql.SQLException: two\nlines\n\tat a.B(B.java:1)\nCaused by: java.io.IOException: "
       "also\ntwo\n\tat a.C(C.java:2)\n\t... 3 more"),
      "MyException: no card\n   at Shop.Pay()",
      "System.InvalidOperationException: no\n   at Shop.Pay() in /src/Pay.cs:line 3",
      python_trace,
      python_trace + "\n\nDuring handling of the above exception, another one:\n\n" + python_trace,
      "goroutine 7 [running]:\nmain.(*T).f(0x1, 0x2)\n\t/a.go:3 +0x1",
      "ActiveRecord::RecordNotFound (none):\napp/a.rb:3:in `b'"};
}

std::vector<std::string> uncaught_traces() {
  return {"Exception in thread \"main\" " + java_trace,
          "Unhandled exception. System.Exception: no\n   at Shop.Pay()",
          "panic: no\n\ngoroutine 1 [running]:\nmain.main()\n\t/a.go:3 +0x1",
          "TypeError: x is not a function\n    at f (a.js:1:2)",
          "Error: two\nlines\n    at f (a.js:1:2)",
          "a.rb:1:in `pay': no card (Shop::NoCard)\n\tfrom a.rb:7:in `<main>'",
          "PHP Fatal error:  Uncaught Exception: no in /a.php:3\nStack trace:\n#0 {main}",
          "thread 'main' panicked at a.rs:2:5:\nno\nstack backtrace:\n   0: f\n      at ./a.rs:2"};
}

std::vector<std::string> harmless_lines() {
  return {"10:15:01.100 [http-1] INFO  shop.Import -- 40 rows read, 0 errors",
          "2026-12-22 10:00:00 INFO loaded the ErrorHandler",
          "[10:15:01 INF] error rate is 0",
          "DEBUG caught TimeoutError: retrying",
          "INFO:root:ready (3 workers)",
          "40 rows read, 0 errors",
          "Listening on port 8080",
          R"({"level":"info","msg":"no exception here"})"};
}

}  // namespace

TEST_CASE(
    "multiline: a stack trace is never joined to an unrelated line or to an earlier stack trace",
    "[input]") {
  std::vector<std::string> all = harmless_lines();
  for (const std::string& trace : logged_traces()) {
    // The dumps of several goroutines count as one trace.
    if (!trace.starts_with("goroutine")) all.push_back(trace);
    all.push_back("10:15:01.400 [http-4] ERROR shop.Pay -- no payment\n" + trace);
  }
  for (const std::string& trace : uncaught_traces()) all.push_back(trace);
  prng random(5);
  for (int round = 0; round < 2000; ++round) {
    std::vector<std::string> records{"INFO start"};
    for (int n = 0; n < 4; ++n) records.push_back(all[random.below(all.size())]);
    require_records(records);
  }
}

TEST_CASE("multiline: a stack trace is joined to the message that it was logged with", "[input]") {
  for (const std::string& trace : logged_traces()) {
    for (const char* line : {"2026-12-22 10:00:00 ERROR no payment\n", "10:15:01 WARN retrying\n",
                             "SEVERE: no payment\n", "payment failed\n"}) {
      require_records({"0 errors", "GET /tea", line + trace, "GET /milk"});
    }
    for (const std::string& line : harmless_lines()) require_records({line, trace});
  }
}

TEST_CASE("multiline: a new message ends a stack trace, even if the message is indented",
          "[input]") {
  require_records({" INFO ready", " WARN slow", "ERROR no payment\n  order 7", " INFO done"});
  require_records({"  2026-12-22T10:00:00Z  INFO ready", "  2026-12-22T10:00:01Z ERROR no card"});
  require_records({"INFO settings\n  ERROR = 1\n  INFO: 2", "    ERROR: no card"});
  require_records({"ERROR no payment\n  ERROR: duplicate key"});
  for (const char* cut_short : {"panic: no\n\ngoroutine 1 [running]:\nmain.main()\n\t/a.go:3",
                                "Traceback (most recent call last):\n  File \"a.py\", line 1",
                                "thread 'main' panicked at a.rs:2:5:"}) {
    require_records({"INFO start", cut_short, "10:15:01 ERROR no payment (timeout)"});
  }
  require_records({"INFO start", "goroutine leak detected"});
}

}  // namespace oklog::input
