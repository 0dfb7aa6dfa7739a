// Checks that joining never hides a message, with log formats and with `multiline: auto`.
#include <algorithm>
#include <catch2/catch.hpp>

#include "input/file/entry_starts.h"
#include "oklog/base/prng.h"
#include "oklog/base/text.h"
#include "oklog/query/fields.h"
#include "oklog/query/formats/format_set.h"
#include "oklog/query/yaml/yaml.h"

namespace oklog::input {
namespace {

using entry_list = std::vector<std::string>;

// Returns the entries of a log that grows by `step` lines at a time. `format` may be null.
entry_list entries_of_growing_log(const entry_list& written, const log_format* format,
                                  std::size_t step, const record_starts& general = {}) {
  const std::string text = join_with(written, "\n");
  const std::vector<std::string_view> lines = split(text, '\n');
  entry_joiner joiner(&general);
  entry_list entries;
  std::size_t taken = 0;
  for (std::size_t added = 1; added <= lines.size(); ++added) {
    joiner.add(lines[added - 1]);
    if (added % step != 0 && added < lines.size()) continue;
    for (const std::size_t size : joiner.take(format, added == lines.size())) {
      std::string& entry = entries.emplace_back(lines[taken++]);
      for (std::size_t n = 1; n < size; ++n) entry.append("\n").append(lines[taken++]);
    }
  }
  return entries;
}

// An empty `format` stands for the general rules.
void check_entries_stay_apart(std::string_view format, const entry_list& entries) {
  for (const std::size_t step : {1U, 2U, 1000U}) {
    INFO("format " << format << ", " << step << " lines at a time");
    CHECK(entries_of_growing_log(entries, format_set().find(format).get(), step) == entries);
  }
}

struct sample_log {
  format_ptr format;  // Null if the log has no built-in format.
  entry_list entries;
};

const std::string tomcat_notice = "02-Jan-2027 12:45:58.947 INFO [main] o.a.c.Catalina.start ready";
const std::string tomcat_warning = "02-Jan-2027 12:45:58.947 WARNING [main] o.a.c.Valve.run slow";
const std::string spring_debug = "2027-01-02T12:00:00.123Z DEBUG 1 --- [exec-1] c.s.Gate : sign in";
const std::string printed_trace = "java.io.IOException: closed\n\tat shop.Gate.run(Gate.java:9)";
const std::string slow_statement =
    "# Time: 2027-01-02T11:44:18.123456Z\n# User@Host: app[app] @  [10.0.0.6]  Id: 7\n"
    "# Query_time: 3.1  Lock_time: 0.1 Rows_sent: 1  Rows_examined: 9\nSET timestamp=1798890257;\n";

// Each of these entries is an error or a request.
entry_list unformatted_messages() {
  return {"[ERROR] 2027-01-04 10:00:03.000 [exec-1] Pay - order 5",
          "[http-nio-8080-exec-1] ERROR com.shop.Pay - order 5",
          "1234 [exec-1] ERROR com.shop.Pay - order 5",
          "[error] application - no card",
          "ERROR:root:no stock",
          "E0104 10:00:01.000000 7 main.go:3] no card",
          "app=shop msg=declined level=error",
          R"({"msg":"declined","level":"error"})",
          R"(10.0.0.1 - - [04/Jan/2027:10:00:01 +0000] "GET / HTTP/1.1" 200 3)",
          R"(10.0.0.1 - - 04/Jan/2027:10:00:01 +0000 "GET /pay HTTP/1.1" 500 3)",
          R"(INFO:     127.0.0.1:4000 - "GET / HTTP/1.1" 200 OK)",
          "GET /tea 200 3.1 ms - 12",
          "method=GET path=/tea status=404",
          "Completed 500 Internal Server Error in 5ms",
          "Exception in thread \"main\" " + printed_trace,
          "panic: no\n\ngoroutine 1 [running]:\nmain.main()\n\t/a.go:3 +0x1"};
}

std::vector<sample_log> sample_logs() {
  std::vector<sample_log> logs;
  for (const format_ptr& format : builtin_formats()) {
    logs.push_back({format, {}});
    const auto documents = load_yaml_strictly(format->text());
    for (const yaml_node& sample : documents->at(0)["samples"].items) {
      const std::string& text = sample.is_map() ? sample["text"].text : sample.text;
      logs.back().entries.emplace_back(trim_right(text));
    }
  }
  for (const std::string& message : unformatted_messages()) logs.push_back({nullptr, {message}});
  logs.push_back({nullptr,
                  {"2027-01-04 10:00:00 WARNING retrying\nTraceback (most recent call last):\n"
                   "  File \"a.py\", line 1\nKeyError: 7",
                   "10:15:01 WARN no payment\njava.sql.SQLException: no frames"}});
  return logs;
}

// Returns true if the general rules or a built-in format find an error or a request in the line.
bool is_error_or_request(std::string_view line) {
  const label_set no_labels;
  field_reader reader;
  format_entry parts;
  const auto finds_one = [&](const format_ptr& format) {
    return format->read(line, parts) &&
           (parts.level >= line_level::error || !parts.find("url_path").empty());
  };
  return reader.level(line) >= line_level::error ||
         !reader.find(field_name("status"), {"", &no_labels}, line).values.empty() ||
         std::ranges::any_of(builtin_formats(), finds_one);
}

// Returns the first lines of the entries that are errors or requests.
entry_list failures_and_requests(const entry_list& entries) {
  entry_list found;
  for (std::string_view entry : entries) {
    const std::string_view line = take_until(entry, '\n');
    if (is_error_or_request(line)) found.emplace_back(line);
  }
  return found;
}

// Returns the first of the wanted lines that `found` lacks, or "".
std::string first_missing(const entry_list& wanted, const entry_list& found) {
  for (const std::string& line : wanted) {
    if (std::ranges::count(found, line) < std::ranges::count(wanted, line)) return line;
  }
  return "";
}

}  // namespace

TEST_CASE("K73: errors and requests stay entries when any two logs share a stream", "[input]") {
  const std::vector<sample_log> logs = sample_logs();
  prng random(114);
  for (const sample_log& host : logs) {
    for (const sample_log& guest : logs) {
      entry_list written{host.entries.front()};
      while (written.size() < 24) {
        const entry_list& from = random.below(2) == 0 ? host.entries : guest.entries;
        written.push_back(from[random.below(from.size())]);
      }
      const entry_list wanted = failures_and_requests(written);
      for (const log_format* format :
           {host.format.get(), static_cast<const log_format*>(nullptr)}) {
        for (const std::size_t step : {std::size_t{1000}, 1 + random.below(4)}) {
          const entry_list entries = entries_of_growing_log(written, format, step);
          INFO((format != nullptr ? format->name() : "auto") << ", " << step << " lines at a time");
          CHECK_THAT(first_missing(wanted, failures_and_requests(entries)), Catch::Equals(""));
        }
      }
    }
  }
}

TEST_CASE("K73: a line with its own level, timestamp or request ends a format's entry", "[input]") {
  entry_list messages = unformatted_messages();
  messages.insert(
      messages.end(),
      {"[exec-1] INFO com.shop.Pay - order 4", " WARN slow", "ERROR: no",
       "shop 2027-01-04 10:00:01 ready", "    ERROR: no card", "TypeError: no\n    at f (a.js:1:2)",
       printed_trace, "com.shop.NoStock: tea\n\tat shop.Gate.run(Gate.java:9)",
       "log4j:ERROR setFile(null,true) call failed.", "cp: cannot create regular file '/a'",
       "/bin/sh: 1: backup: not found",
       "# A fatal error has been detected by the Java Runtime Environment:"});
  for (const std::string& message : messages) {
    check_entries_stay_apart("tomcat", {tomcat_notice + "\nplain text", message, tomcat_notice});
  }
  check_entries_stay_apart("tomcat", {tomcat_warning + "\n" + printed_trace, printed_trace});
}

TEST_CASE("K73: traces, statements and quoted output may mention levels and times", "[input]") {
  check_entries_stay_apart(
      "tomcat",
      {tomcat_warning + "\njava.sql.SQLException: no\nERROR: duplicate key\n\tat a.B(B.java:1)\n" +
           "Caused by: a.C: no\nFATAL: gone\n\tat a.B(B.java:1)\n\t... 3 more",
       "ERROR: a message of its own",
       tomcat_notice + "\nGET /tea HTTP/1.1\nDate: Mon, 04 Jan 2027 10:00:00 GMT\nselect 1\n" +
           "where level='error' and at > '2027-01-01 10:00:00'\n------ STACK TRACE ------"});
  check_entries_stay_apart(
      "nginx-error",
      {"2027/01/02 12:45:58 [error] 1#1: *7 FastCGI sent in stderr: \"one\nERROR: two\nthree\" "
       "while "
       "reading upstream, client: 10.0.0.1, server: , request: \"GET /a.php HTTP/1.1\"",
       "ERROR: a message of its own"});
}

TEST_CASE("K73: a slow statement is one entry, even in MySQL's error log", "[input]") {
  const std::string note = "2027-01-02T11:43:05.123456Z 5 [Note] [MY-010914] [Server] aborted";
  const std::string saved_log =
      "insert into log values ('it\\'s\n2027-01-02 12:00:00 ERROR no card\n" + printed_trace +
      "');";
  for (const char* format : {"mysql-error", "mysql-slow"}) {
    check_entries_stay_apart(
        format, {note, slow_statement + "select 1;", slow_statement + saved_log, printed_trace,
                 slow_statement + "select 'cut short'", note});
  }
}

TEST_CASE("K73: a slow statement is not a note of a Python exception", "[input]") {
  check_entries_stay_apart(
      "", {"10:15:01 ERROR no\nTraceback (most recent call last):\n  File \"a.py\"\nKeyError: 7",
           "# Time: 270102 13:10:02", "# User@Host: app[app] @ localhost []"});
}

TEST_CASE("K73: a trace stays with a harmless message if the logger wrote both", "[input]") {
  const std::string julog_info = "Jan 02, 2027 7:01:22 AM com.shop.Gate run\nINFO: ignored";
  const std::string logback_info = "12:00:00.123 [main] INFO com.shop.Gate -- ignored";
  const std::vector<std::pair<std::string, entry_list>> logs{
      {"spring-boot",
       {spring_debug + "\n\n" + printed_trace + " ~[shop.jar:1.2]\n", printed_trace}},
      {"spring-boot", {spring_debug + "\n\n" + printed_trace + "\n", spring_debug, printed_trace}},
      {"logback", {logback_info + "\n" + printed_trace + " [shop.jar:?]", logback_info}},
      {"logback", {logback_info + "\ncom.shop.NoStock: tea\nmilk\n\tat a.B(B.java:1) ~[na:na]"}},
      {"logback", {logback_info, printed_trace, logback_info}},
      {"java-util-logging", {julog_info + "\n" + printed_trace + "\n", julog_info, printed_trace}}};
  for (const auto& [format, entries] : logs) {
    check_entries_stay_apart(format, entries);
    check_entries_stay_apart("", entries);
  }
}

TEST_CASE("K73: the earlier rules still split lines as oklog 0.7.0 did", "[input]") {
  record_starts earlier;
  earlier.use_earlier_rules();
  const entry_list swallowed{tomcat_notice + "\n[exec-1] ERROR shop.Pay - no", printed_trace};
  CHECK(entries_of_growing_log(swallowed, format_set().find("tomcat").get(), 1, earlier) ==
        swallowed);
  const entry_list cut_off{spring_debug, printed_trace + " ~[shop.jar:1.2]"};
  CHECK(entries_of_growing_log(cut_off, nullptr, 1, earlier) == cut_off);
}

}  // namespace oklog::input
