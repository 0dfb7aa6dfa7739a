// Tests how journal entries are joined, and which formats and service names they get.
#include "input/journal/journal_joiner.h"

#include <catch2/catch.hpp>
#include <sstream>

#include "oklog/base/text.h"
#include "oklog/record/pushed_labels.h"

namespace oklog::input::joined_journal {
namespace {

using namespace std::chrono_literals;
using texts = std::vector<std::string>;

// A journal whose entries are one millisecond apart.
struct written_journal {
  std::vector<journal_entry> entries;
  std::uint64_t usec = 1'797'875'421'000'000;

  void write(const texts& fields) {
    journal_entry& entry = entries.emplace_back();
    entry.usec = usec += 1000;
    std::ostringstream cursor;
    cursor << std::hex << "s=ab;i=" << entries.size() << ";t=" << usec;
    entry.cursor = cursor.str();
    for (const std::string& field : fields) entry.add(field);
  }
  void print(int pid, const std::string& line, int priority = 6) {
    write({"MESSAGE=" + line, "_PID=" + std::to_string(pid), "_TRANSPORT=stdout",
           "PRIORITY=" + std::to_string(priority), "_SYSTEMD_UNIT=api.service",
           "SYSLOG_IDENTIFIER=python3"});
  }
};

journal_rule rule_with(std::string multiline, std::string format = {}) {
  journal_rule rule;
  rule.multiline = std::move(multiline);
  rule.multiline_is_flag = true;
  rule.format = std::move(format);
  return rule;
}

struct reading_options {
  journal_rule rule = rule_with("auto");
  journal_settings settings = {};
  std::string position = {};
  std::size_t batch = 1;
};

std::vector<journal_event> read_journal(const written_journal& journal,
                                        const reading_options& options = {}) {
  journal_recorder recorder({options.rule}, "");
  recorder.configure(options.settings);
  journal_joiner joiner(options.position);
  const std::string cursor = journal_joiner::cursor_in(options.position);
  for (std::size_t i = number_of(cursor).number; i < journal.entries.size(); ++i) {
    journal_event event;
    event.record = recorder.record(journal.entries[i]);
    event.cursor = journal.entries[i].cursor;
    joiner.add(std::move(event), {}, {});
    if (i % options.batch == 0) joiner.settle();
  }
  joiner.finish_all();
  std::vector<journal_event> events;
  while (auto event = joiner.take()) events.push_back(std::move(*event));
  return events;
}

texts texts_in(const std::vector<journal_event>& events) {
  texts all;
  for (const journal_event& event : events) all.push_back(event.record.text);
  return all;
}

std::string first_label(const texts& fields, std::string_view name,
                        const reading_options& options = {}) {
  written_journal journal;
  journal.write(fields);
  const std::vector<journal_event> events = read_journal(journal, options);
  const std::string* const value = events.at(0).record.from->labels->find(name);
  return value != nullptr ? *value : "";
}

written_journal interleaved_traces() {
  written_journal journal;
  for (const std::string line : {"ERROR: failed", "Traceback (most recent call last):",
                                 "  File \"a.py\", line 5", "KeyError: 1", "INFO: next"}) {
    journal.print(39, line);
    journal.write({"MESSAGE=  between", "_TRANSPORT=syslog"});
    journal.print(40, line);
  }
  return journal;
}

}  // namespace

TEST_CASE("K57 a trace is one record although other entries lie between its lines", "[input]") {
  const std::string trace =
      "ERROR: failed\nTraceback (most recent call last):\n  File \"a.py\", line 5\nKeyError: 1";
  const texts expected{trace + " pid=39",   "  between", trace + " pid=40",
                       "  between",         "  between", "  between",
                       "INFO: next pid=39", "  between", "INFO: next pid=40"};
  for (const std::size_t batch : {1U, 2U, 5U, 100U}) {
    CHECK(texts_in(read_journal(interleaved_traces(), {.batch = batch})) == expected);
  }
}

TEST_CASE("K73: journal entries that oklog 0.7.0 stored are joined as in that version", "[input]") {
  const std::string notice = "02-Jan-2027 12:45:58.947 INFO [main] o.a.c.Catalina.start ready";
  const std::string error = "[exec-1] ERROR shop.Pay - no card";
  written_journal journal;
  for (const std::string& line : {notice, error, error, notice, error}) journal.print(39, line);
  reading_options options;
  CHECK(read_journal(journal, options).size() == 5);
  options.settings.earlier_rule_until = journal.entries[1].usec;
  CHECK(texts_in(read_journal(journal, options)) == texts{notice + "\n" + error + " pid=39",
                                                          error + " pid=39", notice + " pid=39",
                                                          error + " pid=39"});
}

TEST_CASE("K57 reading from any saved position gives exactly the remaining records", "[input]") {
  const written_journal journal = interleaved_traces();
  const std::vector<journal_event> all = read_journal(journal);
  for (std::size_t i = 0; i < all.size(); ++i) {
    const std::vector<journal_event> rest = read_journal(journal, {.position = all[i].cursor});
    REQUIRE(rest.size() == all.size() - i - 1);
    for (std::size_t j = 0; j < rest.size(); ++j) {
      const journal_event& original = all[i + 1 + j];
      CHECK(rest[j].record.text == original.record.text);
      CHECK(rest[j].record.number == original.record.number);
      CHECK(rest[j].record.ms == original.record.ms);
      // The agent may be restarted again before it has passed the entries that it must skip.
      CHECK(texts_in(read_journal(journal, {.position = rest[j].cursor})) ==
            texts_in(read_journal(journal, {.position = original.cursor})));
    }
  }
  CHECK(all.back().cursor == journal.entries.back().cursor);
}

TEST_CASE("K57 a trace that is read again with more lines gets another ID", "[input]") {
  written_journal journal;
  journal.print(39, "TypeError: no items");
  journal.print(39, "    at pay (/srv/a.js:3:1)");
  const std::uint64_t shorter = read_journal(journal).at(0).record.number;
  journal.print(39, "    at main (/srv/a.js:9:1)");
  CHECK(read_journal(journal).at(0).record.number != shorter);
}

TEST_CASE("journal joiner: pauses, duration and size limit a record", "[input]") {
  written_journal journal;
  journal.print(39, "first");
  journal.usec += 1'000'000;
  journal.print(39, "  late");
  CHECK(read_journal(journal).size() == 2);
  for (int i = 0; i < 12; ++i) {
    journal.usec += 900'000;
    journal.print(39, "  slow");
  }
  CHECK(read_journal(journal).size() == 4);

  written_journal large;
  for (int i = 0; i < 600; ++i) large.print(39, "  " + std::string(1000, 'x'));
  const texts parts = texts_in(read_journal(large, {.batch = 100}));
  CHECK(parts.size() == 3);
  std::size_t lines = 0;
  for (const std::string& part : parts) lines += split(part, '\n').size();
  CHECK(lines == 600);
}

TEST_CASE("journal joiner: the last line is released after a short wait", "[input]") {
  written_journal journal;
  journal.print(39, "ERROR: failed");
  journal_recorder recorder({rule_with("auto")}, "");
  journal_joiner joiner;
  journal_event event;
  event.record = recorder.record(journal.entries[0]);
  const boot_time start = boot_time() + 1h;
  joiner.add(event, start, start - 1s);
  joiner.finish_idle(start + 900ms);
  CHECK(!joiner.take());
  CHECK(joiner.read_until() == start - 1s);
  joiner.finish_idle(start + 1500ms);
  CHECK(joiner.take());
  CHECK(joiner.read_until() == boot_time::max());
}

TEST_CASE("journal joiner: a line with its own priority keeps its level", "[input]") {
  written_journal journal;
  journal.print(39, "started");
  journal.print(39, "  disk full", 3);
  journal.print(39, "  details");
  CHECK(texts_in(read_journal(journal)) ==
        texts{"started pid=39", "  disk full\n  details pid=39 level=error"});
}

TEST_CASE("journal joiner: the settings decide whether lines are joined", "[input]") {
  written_journal journal;
  journal.print(40, "no format");
  journal.print(40, "  indented");
  journal.print(39, "Jan 02, 2027 7:01:22 AM shop.Billing main");
  journal.print(39, "SEVERE: cannot charge");
  const auto count = [&](journal_rule rule, bool old = false) {
    return read_journal(journal, {std::move(rule), {{}, old}}).size();
  };
  CHECK(count(rule_with("")) == 3);
  CHECK(count(rule_with("auto")) == 2);
  CHECK(count(rule_with("none")) == 4);
  CHECK(count(rule_with("", "none")) == 4);
  CHECK(count(rule_with("^(Jan|SEVERE|no)")) == 3);
  CHECK(count(rule_with("auto"), true) == 4);
  CHECK(count(rule_with("", "java-util-logging"), true) == 2);
}

TEST_CASE("journal formats: an entry's format comes from its program, its line or the user",
          "[input]") {
  const texts redis{"MESSAGE=81:M 02 Jan 2027 12:43:05.901 * Ready to accept connections"};
  CHECK(first_label(redis, format_label) == "redis");
  CHECK(first_label({"MESSAGE=hello"}, format_label).empty());
  CHECK(first_label({"MESSAGE=hello", "SYSLOG_IDENTIFIER=sudo"}, format_label) == "sshd");
  CHECK(first_label({"MESSAGE=hello", "SYSLOG_IDENTIFIER=systemd", "UNIT=a.service"},
                    format_label) == "systemd");
  CHECK(first_label(redis, format_label, {rule_with("", "none")}).empty());
  CHECK(first_label(redis, format_label, {rule_with("", "tomcat")}) == "tomcat");
  journal_rule labelled;
  labelled.labels = {{std::string(format_label), "django"}};
  CHECK(first_label(redis, format_label, {labelled}) == "django");
}

TEST_CASE("journal formats: after many other lines, only a program's known formats are tried",
          "[input]") {
  written_journal journal;
  const std::string redis = "81:M 02 Jan 2027 12:43:05.901 * Ready to accept connections";
  journal.print(39, redis);
  for (std::size_t i = 0; i < recognition_lines_max; ++i) journal.print(39, "hello");
  journal.print(39, "Internal Server Error: /pay");
  journal.print(39, redis);
  const std::vector<journal_event> events = read_journal(journal, {rule_with("none")});
  CHECK(events.at(events.size() - 2).record.from->labels->find(format_label) == nullptr);
  CHECK(events.back().record.from == events.front().record.from);
  CHECK(events.back().record.from->labels->find(format_label) != nullptr);
}

TEST_CASE("journal services: a unit's name wins over that of an interpreter or a script",
          "[input]") {
  const auto service = [](const std::string& unit, const std::string& program,
                          const std::string& more = "_TRANSPORT=stdout",
                          const reading_options& options = {}) {
    return first_label(
        {"MESSAGE=hello", "_SYSTEMD_UNIT=" + unit, "SYSLOG_IDENTIFIER=" + program, more},
        inferred_service_label, options);
  };
  for (const char* program : {"python3.11", "node", "java", "php8.2", "gunicorn", "start.sh"}) {
    CHECK(service("api.service", program) == "api");
  }
  CHECK(service("worker@3.service", "ruby") == "worker");
  CHECK(service("user@1000.service", "node", "_SYSTEMD_USER_UNIT=bot.service") == "bot");
  CHECK(service("ssh.service", "sshd").empty());
  CHECK(service("init.scope", "systemd", "UNIT=api.service").empty());
  CHECK(service("session-4.scope", "python3").empty());
  CHECK(service("run-u17.service", "python3").empty());
  CHECK(service("cron.service", "backup.sh", "_TRANSPORT=syslog").empty());
  CHECK(service("docker.service", "node", "CONTAINER_ID=ab").empty());
  CHECK(service("api.service", "node", "_UID=0", {.settings = {{}, true}}).empty());
  journal_rule named;
  named.labels = {{"app", "shop"}};
  CHECK(service("api.service", "node", "_UID=0", {named}).empty());
}

}  // namespace oklog::input::joined_journal
