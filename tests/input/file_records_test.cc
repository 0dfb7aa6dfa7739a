// Checks where `multiline: auto` and `dated` begin records around stack traces.
#include "input/file/file_records.h"

#include <catch2/catch.hpp>
#include <filesystem>
#include <fstream>

#include "input/file/file_cutter.h"
#include "oklog/base/prng.h"
#include "oklog/base/text.h"
#include "source_path.h"

namespace oklog::input {
namespace {

// Returns the records that an agent sends if the file grows by `step` bytes at a time. Each read
// starts from the saved position alone, as it does after a restart.
std::vector<std::string> records_of_growing_file(std::string_view text, const std::string& how,
                                                 std::size_t step) {
  const record_starts starts = record_starts::make(how).value();
  cut_rules rules;
  rules.starts = &starts;
  std::vector<std::string> records;
  cut_position at;
  for (std::size_t end = 0; end < text.size();) {
    end = std::min(end + step, text.size());
    rules.quiet = end == text.size();
    const cut_text cut =
        cut_lines(text.substr(at.offset, end - at.offset), at, file_format::plain, rules);
    at = cut.after;
    for (const cut_part& part : cut.parts) {
      for (const piece& one : part.pieces) {
        if (one.lines == 0) records.emplace_back(one.text);
        std::string_view rest = one.text;
        for (std::uint32_t n = 0; n < one.lines; ++n) records.emplace_back(take_until(rest, '\n'));
      }
    }
  }
  return records;
}

// Requires that the records survive being written to a file, wherever the reads end.
void require_records_at_any_pace(const std::vector<std::string>& records, const std::string& how) {
  std::string text;
  for (const std::string& record : records) text.append(record) += '\n';
  for (const std::size_t step : {text.size(), std::size_t{7}, std::size_t{300}}) {
    INFO(how << ", " << step << " bytes at a time");
    CHECK(records_of_growing_file(text, how, step) == records);
  }
}

std::vector<std::string> records_of_sample(const std::filesystem::path& path) {
  std::vector<std::string> records(1);
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) {
    if (line == "%%") {
      records.emplace_back();
    } else {
      records.back().append(line) += '\n';
    }
  }
  for (std::string& record : records) record.pop_back();
  return records;
}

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
      std::string("java.sql.SQLException: two\nlines\n\tat a.B(B.java:1)\nCaused by: "
                  "java.io.IOException: also\ntwo\n\tat a.C(C.java:2)\n\t... 3 more"),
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

TEST_CASE("multiline: Node's report of an exhausted heap keeps all its frames", "[input]") {
  require_records_at_any_pace({"FATAL ERROR: Reached heap limit Allocation failed\n"
                               " 9: 0x7f2af55beefc v8::internal::Factory::AllocateRaw(int)\n"
                               "10: 0x7f2af575eb4f  [/lib/libnode.so.108]",
                               "Listening on port 3000"},
                              "auto");
}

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
    while (records.size() < 5) {
      const std::string& next = all[random.below(all.size())];
      // A line with neither time nor level looks exactly like a note of a Python exception.
      const bool like_note = next.starts_with("40 rows") || next.starts_with("Listening");
      if (!like_note || !records.back().ends_with("KeyError: 7")) records.push_back(next);
    }
    require_records(records);
  }
}

TEST_CASE("multiline: a stack trace is joined to the message that it was logged with", "[input]") {
  for (const std::string& trace : logged_traces()) {
    for (const char* line : {"2026-12-22 10:00:00 ERROR no payment\n", "10:15:01 WARN retrying\n",
                             "SEVERE: no payment\n", "payment failed\n"}) {
      const bool may_have_notes = trace.ends_with("KeyError: 7") && line[0] != 'p';
      require_records(
          {"0 errors", "GET /tea", line + trace, may_have_notes ? "INFO milk" : "GET /milk"});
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

TEST_CASE("multiline: each message of a real library is one record with its stack trace",
          "[input]") {
  int samples = 0;
  for (const auto& file : std::filesystem::directory_iterator(source_path("tests/data/traces"))) {
    if (file.path().extension() != ".txt") continue;
    ++samples;
    INFO(file.path());
    const std::vector<std::string> records = records_of_sample(file.path());
    require_records_at_any_pace(records, "auto");
    // These samples have entries without a timestamp, which `dated` joins to the previous entry.
    const std::string name = file.path().stem();
    if (name != "go" && name != "node" && name != "rich")
      require_records_at_any_pace(records, "dated");
  }
  CHECK(samples >= 15);
}

TEST_CASE("multiline: a Python exception keeps 20 further lines of its message", "[input]") {
  std::string trace = python_trace;
  for (int n = 0; n < 20; ++n) trace += "\nnote\n  details";
  require_records_at_any_pace({"10:15:01 ERROR no payment\n" + trace, "one too many"}, "auto");
  require_records_at_any_pace({"10:15:01 INFO ready", trace, "one too many"}, "auto");
  require_records_at_any_pace({"10:15:01 ERROR no payment\n" + trace + "\nmore"}, "dated");
  // Without times and levels, further lines are more likely to be the program's next messages.
  require_records_at_any_pace({"ready", python_trace, "ready again"}, "auto");
}

TEST_CASE("multiline: a trace is joined to a message of several lines", "[input]") {
  require_records_at_any_pace(
      {"10:15:01 ERROR Task exception was never retrieved\nfuture: <Task finished>\n" +
           python_trace,
       "10:15:02 WARN no payment\ncom.shop.NotFound: two\nlines\n\tat a.B(B.java:1)",
       "10:15:03 INFO ready", "printed", python_trace},
      "auto");
}

TEST_CASE("multiline: a Java exception keeps 20 further lines of its message", "[input]") {
  std::string record = "10:15:01 WARN no payment\njava.sql.SQLException: no";
  for (int n = 0; n < 20; ++n) record += "\nmore";
  require_records_at_any_pace({record + "\n\tat a.B(B.java:1)", "next"}, "auto");
  require_records_at_any_pace({"10:15:01 WARN no payment\njava.sql.SQLException: no", "a", "b"},
                              "auto");
}

TEST_CASE("multiline: a message may mention a time or a level, but any logger's line ends it",
          "[input]") {
  const std::string record =
      "2026-12-22 10:00:00 ERROR no payment\n" + python_trace +
      "\nFATAL:  no password\nDETAIL:  Key (id)=(7) exists.\n[SQL: SELECT 1]\n"
      "[parameters: ('2026-12-21 09:00:00',)]\n{\"reason\": \"none\"}\nNOTE: try again";
  for (const char* next :
       {"INFO:     127.0.0.1:4000 - \"GET / HTTP/1.1\" 200 OK", "ERROR:root:no stock",
        "[10:15:01 INF] ready", "I1222 10:00:01.000000 7 main.go:3] ready",
        "Dec 22 10:00:01 web1 shop[7]: ready",
        "10.0.0.1 - - [22/Dec/2026:10:00:01 +0000] \"GET / HTTP/1.1\" 200 3",
        R"({"level":"info","msg":"ready"})", "shop 2026-12-22 10:00:01 INFO ready"}) {
    require_records_at_any_pace({record, next}, "auto");
  }
}

TEST_CASE("multiline: Go frames without a header and Python's remote tracebacks are joined",
          "[input]") {
  const std::string frames = "\nmain.pay\n\t/srv/pay.go:12\nruntime.main\n\t/go/proc.go:283";
  require_records_at_any_pace({"2026-12-22T10:00:00Z\tERROR\tno card" + frames, "next"}, "auto");
  require_records_at_any_pace(
      {"10:15:01 ERROR no payment\nmultiprocessing.pool.RemoteTraceback: \n\"\"\"\n" +
           python_trace +
           "\n\"\"\"\n\nThe above exception was the direct cause of the following exception:\n\n" +
           python_trace,
       "10:15:02 INFO next"},
      "auto");
}

TEST_CASE("multiline: dated accepts a time of day, also after a level or a thread", "[input]") {
  for (const std::string start :
       {"10:15:01.100 ", "[10:15:01 INF] ", "INFO  10:15:01,100 ", "3:04PM INF ",
        "[main] INFO 10:15:01 ", "22-12-2026 10:15:01 ", "   812:20261222:101501.123 "}) {
    require_records_at_any_pace({start + "query\nSELECT 1\n\nsince 2026-01-02", start + "next"},
                                "dated");
  }
}

}  // namespace oklog::input
