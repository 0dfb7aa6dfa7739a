// Tests files that are written, rotated and deleted while a simulated agent reads them.
#include <catch2/catch.hpp>

#include "input/file/file_reader.h"
#include "input/memory_sink.h"
#include "input/packed.h"
#include "oklog/base/json.h"
#include "oklog/base/prng.h"
#include "oklog/input/files.h"
#include "testing/sim/world.h"

namespace oklog::input {
namespace {

using namespace std::chrono_literals;
using strings = std::vector<std::string>;

// A simulated machine with an agent and a program that writes logs.
class machine {
 public:
  explicit machine(std::vector<file_rule> rules)
      : rules_(std::move(rules)), world_(1), host_(world_.add_host("web1")) {}
  // Creates a machine whose agent has already read `text` from /var/log/a.log.
  machine(std::vector<file_rule> rules, std::string_view text) : machine(std::move(rules)) {
    write("/var/log/a.log", text);
    start();
    pass(2s);
  }
  ~machine() { stop(); }

  void start() {
    input_ = std::make_unique<file_input>(host_.env(), rules_);
    tasks_ = std::make_unique<env::task_group>(host_.env().loop);
    tasks_->spawn(run(input_.get(), &kept_));
  }
  void stop() {
    if (!tasks_) return;
    tasks_->stop();
    world_.run(tasks_->join());
    tasks_.reset();
    input_.reset();
  }
  void restart() {
    stop();
    start();
  }
  void pass(duration d) { world_.run_for(d); }

  void write(const std::string& path, std::string_view text) {
    REQUIRE(disk().make_dirs(path.substr(0, path.rfind('/'))));
    auto f = disk().open_append(path);
    if (!f) f = disk().create(path);
    REQUIRE(f);
    REQUIRE((*f)->append(text));
  }
  void truncate(const std::string& path) { REQUIRE((*disk().open_append(path))->truncate(0)); }
  // Writes into the reserved space of a file, without changing its size.
  void overwrite(const std::string& path, std::size_t offset, std::string_view text) {
    std::string all = *disk().contents(path);
    truncate(path);
    write(path, all.replace(offset, text.size(), text));
  }
  void copy(const std::string& from, const std::string& to) { write(to, *disk().contents(from)); }
  void copy_and_truncate(const std::string& from, const std::string& to) {
    copy(from, to);
    truncate(from);
  }

  sim::disk& disk() { return host_.disk(); }
  bool has_logged(std::string_view text) {
    return std::ranges::any_of(host_.log(), [text](const auto& line) {
      return line.text.find(text) != std::string::npos;
    });
  }
  memory_sink& kept() { return kept_; }
  file_input& input() { return *input_; }
  strings read() const { return kept_.texts(); }
  strings read_sorted() const {
    strings all = read();
    std::sort(all.begin(), all.end());
    return all;
  }

 private:
  static env::awaitable<void> run(file_input* in, memory_sink* to) { (void)co_await in->run(*to); }

  std::vector<file_rule> rules_;
  sim::world world_;
  sim::host& host_;
  memory_sink kept_;
  std::unique_ptr<file_input> input_;
  std::unique_ptr<env::task_group> tasks_;
};

// Returns one part of a line in Docker's or Kubernetes' format. `ends` marks the last part.
std::string container_line(bool docker, const std::string& stream, const std::string& text,
                           bool ends) {
  const std::string time = "2026-01-01T00:00:00.1Z";
  if (!docker) return time + " " + stream + (ends ? " F " : " P ") + text + "\n";
  const ordered_json line{{"log", ends ? text + "\n" : text}, {"stream", stream}, {"time", time}};
  return json_text(line) + "\n";
}

// Returns the parts into which a container runtime splits a line.
strings container_parts(bool docker, const std::string& stream, const std::string& line) {
  constexpr std::size_t part_bytes = 16'384;
  strings parts;
  for (std::size_t at = 0; at < line.size(); at += part_bytes) {
    const bool ends = at + part_bytes >= line.size();
    parts.push_back(container_line(docker, stream, line.substr(at, part_bytes), ends));
  }
  return parts;
}

// Describes lines briefly, so that a failed test does not print megabytes.
strings outlines_of(const strings& lines) {
  strings outlines;
  for (const std::string& line : lines) {
    outlines.push_back(line.substr(0, 12) + " " + std::to_string(line.size()) + " " +
                       std::to_string(hash_of(line).hash));
  }
  std::ranges::sort(outlines);
  return outlines;
}

const file_rule all_logs{{"/var/log/**/*.log*"}};
const file_rule live_logs{{"/var/log/**/*.log"}};

std::string label_of(machine& m, std::size_t record, std::string_view name) {
  const auto records = m.kept().records();
  const std::string* value = m.kept().origin_of(records.at(record).stream).labels->find(name);
  return value ? *value : "";
}

}  // namespace

TEST_CASE("files: lines are read as they are written, and reading resumes after a restart",
          "[input]") {
  machine m({live_logs}, "one\ntwo\nthr");
  CHECK(m.read() == strings{"one", "two"});
  CHECK(label_of(m, 0, source_label) == "/var/log/a.log");
  m.write("/var/log/a.log", "ee\n");
  m.write("/var/log/x/b.log", "new\n");
  m.pass(2s);
  CHECK(m.read_sorted() == strings{"new", "one", "three", "two"});
  m.stop();
  m.write("/var/log/a.log", "four\n");
  m.start();
  m.pass(2s);
  CHECK(m.read_sorted() == strings{"four", "new", "one", "three", "two"});
  const auto all = m.input().status();
  REQUIRE(all.size() == 2);
  CHECK(all[0].name == "/var/log/a.log");
  CHECK(all[0].lines == 1);
  CHECK(all[0].behind == 0);
}

TEST_CASE(
    "files: on the first start, old files are read from the end and others from the beginning",
    "[input]") {
  machine m({live_logs});
  m.write("/var/log/old.log", "old\n");
  m.pass(25h);
  m.write("/var/log/new.log", "new\n");
  m.start();
  m.pass(2s);
  CHECK(m.read() == strings{"new"});
  m.write("/var/log/old.log", "and more\n");
  m.pass(2s);
  CHECK(m.read() == strings{"new", "and more"});

  machine from_end({{{"/var/log/*.log"}, {}, {}, {}, file_start::end}});
  from_end.write("/var/log/a.log", "before\n");
  from_end.start();
  from_end.pass(2s);
  from_end.write("/var/log/a.log", "behind\n");
  from_end.write("/var/log/b.log", "new file\n");
  from_end.pass(2s);
  CHECK(from_end.read_sorted() == strings{"behind", "new file"});
}

TEST_CASE("files: a renamed file is read to its end even if it no longer matches the pattern",
          "[input]") {
  machine m({live_logs}, "1\n");
  m.stop();
  m.write("/var/log/a.log", "2\n");
  REQUIRE(m.disk().rename("/var/log/a.log", "/var/log/a.log.1"));
  m.write("/var/log/a.log", "3\n");
  m.start();
  m.pass(2s);
  CHECK(m.read_sorted() == strings{"1", "2", "3"});
  for (std::size_t i = 0; i < 3; ++i) CHECK(label_of(m, i, source_label) == "/var/log/a.log");
}

TEST_CASE(
    "files: files that are rotated between two scans are read, unless they are older than the "
    "agent's first start",
    "[input]") {
  machine m({{{"/var/log/a.log"}}});
  m.write("/var/log/a.log.2", "from before\n");
  m.write("/var/log/a.log.1", "from before, too\n");
  m.pass(1s);
  m.write("/var/log/a.log", "1\n");
  m.start();
  m.pass(2s);
  m.stop();
  const auto rotate = [&m](int number) {
    REQUIRE(m.disk().rename("/var/log/a.log", "/var/log/a.log." + std::to_string(number)));
    m.pass(1s);
  };
  rotate(3);
  m.write("/var/log/a.log", "2\n");
  rotate(4);
  m.write("/var/log/a.log", "3\n");
  rotate(5);
  m.write("/var/log/a.log", "4\n");
  m.write("/var/log/a.log-1.txt", "not of this log\n");
  m.pass(30h);  // Only files that predate the first start are skipped for being old.
  for (int starts = 0; starts < 2; ++starts) {
    m.start();
    m.pass(2s);
    CHECK(m.read_sorted() == strings{"1", "2", "3", "4"});
    m.stop();
  }
  CHECK(label_of(m, 2, source_label) == "/var/log/a.log");
}

TEST_CASE("files: a file that was rotated before the agent saw it is still read", "[input]") {
  const bool copied = GENERATE(false, true);
  const bool goes_on = GENERATE(false, true);
  machine m({{{"/var/log/a.log"}}});
  m.write("/var/log/other.log.1", "not of this log\n");
  m.start();
  m.pass(3min);
  strings all;
  for (int i = 1; i <= 3; ++i) {
    const std::string line = std::to_string(i);
    m.write("/var/log/a.log", line + "\n");
    all.push_back(line);
    const std::string old = "/var/log/a.log." + line;
    if (copied) {
      m.copy("/var/log/a.log", old);
      m.truncate("/var/log/a.log");
    } else {
      REQUIRE(m.disk().rename("/var/log/a.log", old));
    }
    if (goes_on) {
      m.write("/var/log/a.log", line + "b\n");
      all.push_back(line + "b");
    }
    m.pass(i == 2 ? 3min : 1s);
    if (i == 2) m.restart();
  }
  m.pass(3min);
  CHECK(m.read_sorted() == all);
  for (std::size_t i = 0; i < all.size(); ++i) {
    CHECK(label_of(m, i, source_label) == "/var/log/a.log");
  }
}

TEST_CASE(
    "files: if a rotated file existed before the agent's first start, only lines added since then "
    "are read",
    "[input]") {
  machine m({{{"/var/log/a.log"}}});
  m.write("/var/log/a.log.1", "from before\n");
  m.write("/backup/a.log.7", "from before, too\n");
  m.pass(1s);
  m.start();
  m.pass(3min);
  const auto all = m.input().status();
  REQUIRE(all.size() == 1);
  CHECK(all[0].name == "/var/log/a.log");
  CHECK(all[0].note == "no file matches this pattern");
  m.write("/var/log/a.log.1", "1\n");
  REQUIRE(m.disk().rename("/backup/a.log.7", "/var/log/a.log.7"));
  m.pass(1s);
  m.restart();
  m.pass(3min);
  CHECK(m.read() == strings{"1"});
}

TEST_CASE("files: a file that was read, compressed and then decompressed is not read again",
          "[input]") {
  machine m({{{"/var/log/a.log"}}}, "1\n2\n");
  m.disk().plant_file("/var/log/a.log.1.gz", packed("1\n2\n"));
  REQUIRE(m.disk().remove("/var/log/a.log"));
  m.pass(1min);
  m.write("/var/log/a.log", "3\n");
  m.write("/var/log/a.log.1", "1\n2\n");
  m.pass(1min);
  CHECK(m.read() == strings{"1", "2", "3"});
}

TEST_CASE(
    "files: a truncated file is reported as not fully read until the agent has searched for a "
    "rotated copy",
    "[input]") {
  machine m({{{"/var/log/a.log"}}}, "1\n");
  m.write("/var/log/a.log", "2\n");
  m.copy("/var/log/a.log", "/var/log/a.log.1");
  m.truncate("/var/log/a.log");
  const auto behind = [&m] {
    std::uint64_t sum = 0;
    for (const source_status& s : m.input().status()) sum += s.behind;
    return sum;
  };
  for (int i = 0; i < 1000 && m.read().size() < 2; ++i) {
    m.pass(100ms);
    if (m.read().size() < 2 && i > 10) CHECK(behind() > 0);
  }
  CHECK(m.read() == strings{"1", "2"});
  m.pass(1s);
  CHECK(behind() == 0);
}

TEST_CASE(
    "files: after copytruncate, the remaining lines are read from the copy without duplicates",
    "[input]") {
  machine m({all_logs}, "1\n2\n");
  m.stop();
  m.write("/var/log/a.log", "3\n");
  m.copy("/var/log/a.log", "/var/log/a.log.1");
  m.truncate("/var/log/a.log");
  m.write("/var/log/a.log", "4\n");
  m.start();
  m.pass(3min);
  CHECK(m.read_sorted() == strings{"1", "2", "3", "4"});
}

TEST_CASE("K4: a rotated copy that reuses the name and inode of an earlier copy is not read twice",
          "[input]") {
  const file_rule rule = GENERATE(all_logs, live_logs);
  const bool packed_long_ago = GENERATE(false, true);
  machine m({rule}, "1\n");
  m.write("/var/log/a.log", "2\n");
  m.copy_and_truncate("/var/log/a.log", "/var/log/a.log.1");
  m.write("/var/log/a.log", "3\n");
  m.pass(3min);
  REQUIRE(m.read_sorted() == strings{"1", "2", "3"});
  m.stop();
  m.disk().plant_file("/var/log/a.log.2.gz", packed("1\n2\n"));
  // This simulates a deletion whose inode is reused by the next copy.
  m.truncate("/var/log/a.log.1");
  if (packed_long_ago) m.pass(1min);
  m.write("/var/log/a.log", "4\n");
  m.copy_and_truncate("/var/log/a.log", "/var/log/a.log.1");
  m.start();
  m.pass(3min);
  CHECK(m.read_sorted() == strings{"1", "2", "3", "4"});
}

TEST_CASE("K4: a rotated copy that overwrites the previous copy is not read twice", "[input]") {
  const std::string copy = GENERATE("/var/log/a.log.1", "/var/log/a.log.old");
  const bool first_is_empty = GENERATE(false, true);
  const bool same_head = GENERATE(false, true);
  const strings banner(same_head ? 1 : 0, std::string(2000, '#'));
  machine m({all_logs}, "");
  strings all;
  for (int round = 0; round < 3; ++round) {
    strings lines = banner;
    lines.push_back("read before the copy " + std::to_string(round));
    lines.push_back("only in the copy " + std::to_string(round));
    if (round == 0 && first_is_empty) lines.clear();
    for (const std::string& line : lines) {
      m.pass(2s);
      m.write("/var/log/a.log", line + "\n");
      all.push_back(line);
    }
    if (round > 0) m.truncate(copy);
    m.copy_and_truncate("/var/log/a.log", copy);
    m.pass(3min);
  }
  CHECK(m.read() == all);
}

TEST_CASE("K4: a compressed file that reuses the name and inode of an earlier one is read",
          "[input]") {
  machine m({all_logs});
  m.write("/var/log/a.log.1.gz", packed("1\n"));
  m.start();
  m.pass(1min);
  m.stop();
  m.truncate("/var/log/a.log.1.gz");
  m.write("/var/log/a.log.1.gz", packed("2\n"));
  m.start();
  m.pass(1min);
  CHECK(m.read() == strings{"1", "2"});
}

TEST_CASE("files: lines written between a truncation and a rename are read", "[input]") {
  machine m({{{"/var/log/a.log"}}}, "1\n2\n3\n");
  m.copy("/var/log/a.log", "/var/log/a.log.1");
  m.truncate("/var/log/a.log");
  m.write("/var/log/a.log", "4\n");
  m.pass(2s);
  REQUIRE(m.disk().rename("/var/log/a.log", "/var/log/a.log.2"));
  m.write("/var/log/a.log", "5\n");
  m.pass(1s);
  m.restart();
  m.pass(3min);
  CHECK(m.read_sorted() == strings{"1", "2", "3", "4", "5"});
}

TEST_CASE(
    "files: when a rotated file is compressed, only the lines that have not been read yet are read "
    "from it",
    "[input]") {
  machine m({all_logs}, "1\n2\n");
  m.stop();
  m.write("/var/log/a.log", "3\n");
  m.disk().plant_file("/var/log/a.log.1.gz", packed(*m.disk().contents("/var/log/a.log")));
  REQUIRE(m.disk().remove("/var/log/a.log"));
  m.write("/var/log/a.log", "4\n");
  m.disk().plant_file("/var/log/b.log.1.gz", packed("5\n6"));
  m.start();
  m.pass(1min);
  m.restart();
  m.pass(1min);
  CHECK(m.read_sorted() == strings{"1", "2", "3", "4", "5", "6"});
}

TEST_CASE("files: a file is not added twice if several scans find it before it is first read",
          "[input]") {
  machine m({all_logs});
  for (int i = 0; i < 300; ++i) {
    const std::string name = std::to_string(i);
    m.write("/var/log/" + name + ".log", "line of " + name + "\n");
  }
  m.start();
  for (int i = 0; i < 20; ++i) {
    m.pass(30ms);
    m.write("/var/log/new" + std::to_string(i) + ".log", "new\n");
  }
  m.pass(1min);
  CHECK(m.read().size() == 320);
  CHECK(m.input().status().size() == 320);
}

TEST_CASE("K53: a preallocated log keeps the lines that are written after a long pause",
          "[input]") {
  const std::size_t reserved = GENERATE(100U, 300'000U, 3'000'000U);
  machine m({live_logs}, "1\n" + std::string(reserved, '\0'));
  m.pass(61min);
  CHECK(m.input().status().at(0).behind == 0);
  m.overwrite("/var/log/a.log", 2, "2\nhal");
  m.pass(10s);
  m.restart();
  m.pass(10s);
  m.overwrite("/var/log/a.log", 7, "f\n");
  m.pass(10s);
  CHECK(m.read() == strings{"1", "2", "half"});
  m.overwrite("/var/log/a.log", reserved - 20, "after a gap\n");
  m.pass(10s);
  CHECK(m.read() == strings{"1", "2", "half", "after a gap"});
}

TEST_CASE("files: the existing lines of a large file are skipped if reading starts at the end",
          "[input]") {
  std::string text;
  for (int i = 0; i < 30'000; ++i) text += std::to_string(i) + "\n";
  machine m({{.paths = {"/var/log/*.log"}, .start = file_start::end}}, text);
  m.write("/var/log/a.log", "new\n");
  m.pass(2min);
  CHECK(m.read() == strings{"new"});
}

TEST_CASE("files: a compressed file is read past a long run of NUL bytes", "[input]") {
  machine m({all_logs});
  m.write("/var/log/a.log.1.gz", packed("1\n" + std::string(3'000'000, '\0') + "2\n"));
  m.start();
  m.pass(30s);
  CHECK(m.read() == strings{"1", "2"});
}

TEST_CASE("files: a position that version 0.6.0 saved after reserved space is moved back",
          "[input]") {
  machine m({});
  const std::string nuls(5000, '\0');
  m.write("/var/log/a.log", "1\n2\n" + nuls);
  file_state saved;
  saved.place = "/var/log/a.log";
  saved.format = file_format::plain;
  saved.offset = 2;
  saved.note("1\n", 1);
  saved.head = hash_of("1\n" + nuls.substr(0, known_bytes - 2));
  saved.offset = 4 + nuls.size();
  saved.note(nuls, 2);
  read_order order;
  order.state = std::make_shared<const file_state>(saved);
  const file_reading reading = read_more(m.disk(), order, {});
  REQUIRE(reading.parts.size() == 1);
  CHECK(reading.parts[0].pieces.at(0).text == "2\n");
  CHECK(reading.after->offset == 4);
}

TEST_CASE("files: a file that waits for the previous one survives the next rotation", "[input]") {
  machine m({{.paths = {"/var/log/a.log"}, .multiline = "auto"}}, "0\n");
  strings wanted{"0"};
  for (int i = 1; i <= 8; ++i) {
    m.write("/var/log/a.log", "end of " + std::to_string(i - 1) + "\n");
    m.write("/var/log/next.tmp", std::to_string(i) + "\n");
    REQUIRE(m.disk().rename("/var/log/next.tmp", "/var/log/a.log"));
    wanted.insert(wanted.end(), {"end of " + std::to_string(i - 1), std::to_string(i)});
    m.pass(800ms);
  }
  m.pass(20s);
  CHECK(m.read() == wanted);
}

TEST_CASE("K53: a CSV row is split in the same way whether it is followed or read later",
          "[input]") {
  const strings rows{"id,text,status", "1,\"a\nb, c\n\nd\",500", "2,\"open,501", "3,x,200",
                     "4,\"no line\nfeed\",500"};
  const bool wide = GENERATE(false, true);
  const file_rule rule{.paths = {"/var/log/*.csv"}, .multiline = GENERATE("", "auto")};
  std::string text = wide ? "\xff\xfe" : "";
  for (const std::string& row : rows) {
    for (const char c : row + (&row == &rows.back() ? "" : "\n")) {
      text += wide ? std::string{c, '\0'} : std::string{c};
    }
  }
  for (const std::size_t step : {std::size_t{6}, text.size()}) {
    CAPTURE(wide, rule.multiline, step);
    machine m({rule});
    m.start();
    for (std::size_t at = 0; at < text.size(); at += step) {
      m.write("/var/log/a.csv", text.substr(at, step));
      m.pass(3s);
      m.restart();
    }
    m.pass(61min);
    CHECK(m.read() == rows);
  }
}

TEST_CASE("files: the NUL bytes that a writer leaves after a truncation are skipped", "[input]") {
  machine m({all_logs});
  m.write("/var/log/a.log", std::string(3'000'000, '\0') + "1\n");
  m.start();
  m.pass(5s);
  m.write("/var/log/a.log", "2\n");
  m.pass(5s);
  m.restart();
  m.pass(5s);
  CHECK(m.read() == strings{"1", "2"});
}

TEST_CASE("files: a copy of a log file is not read while the original still exists", "[input]") {
  machine m({all_logs}, "1\n2\n");
  m.copy("/var/log/a.log", "/var/log/a.log.1");
  m.pass(1min);
  m.write("/var/log/a.log", "3\n");
  m.pass(1min);
  m.restart();
  m.pass(1min);
  CHECK(m.read() == strings{"1", "2", "3"});
}

TEST_CASE("files: a new file that reuses the inode of a deleted file is treated as a new file",
          "[input]") {
  machine m({live_logs}, "first\n");
  REQUIRE(m.disk().remove("/var/log/a.log"));
  REQUIRE(m.disk().sync_dir("/var/log"));
  m.pass(20s);
  m.write("/var/log/a.log", "second\nthird\n");
  m.pass(3min);
  CHECK(m.read() == strings{"first", "second", "third"});
}

TEST_CASE("files: a multi-line record is completed after one second without further lines",
          "[input]") {
  file_rule rule = live_logs;
  rule.multiline = "auto";
  machine m({rule});
  m.start();
  m.pass(1s);
  m.write("/var/log/a.log", "ERROR x\n\tat y\n");
  m.pass(300ms);
  m.write("/var/log/a.log", "\tat z\nnext\n");
  m.pass(500ms);
  CHECK(m.read() == strings{"ERROR x\n\tat y\n\tat z"});
  m.pass(3s);
  CHECK(m.read() == strings{"ERROR x\n\tat y\n\tat z", "next"});
}

TEST_CASE("files: a long container line that is split by a rotation becomes one record",
          "[input]") {
  for (const bool restarted : {false, true}) {
    const std::string log = "/var/log/pods/shop_web_1/app/0.log";
    machine m({{{"/var/log/pods/**/*.log"}}});
    m.write(log, "2026-11-20T20:46:46.1Z stdout F one\n2026-11-20T20:46:46.2Z stdout P {\"a\":\n");
    m.start();
    m.pass(300ms);
    REQUIRE(m.disk().rename(log, log + ".20261120-204646"));
    m.write(log,
            "2026-11-20T20:46:46.3Z stderr F between\n2026-11-20T20:46:46.4Z stdout P 1,\n"
            "2026-11-20T20:46:46.5Z stdout F \"b\":2}\n2026-11-20T20:46:46.6Z stdout F next\n");
    if (restarted) m.restart();
    m.pass(5s);
    CHECK(m.read_sorted() == strings{"between", "next", "one", "{\"a\":1,\"b\":2}"});
    m.restart();
    m.write(log, "2026-11-20T20:46:47.1Z stdout F last\n");
    m.pass(5s);
    CHECK(m.read_sorted() == strings{"between", "last", "next", "one", "{\"a\":1,\"b\":2}"});
  }
}

TEST_CASE("files: a container's long lines stay whole through pauses, rotations and restarts",
          "[input]") {
  for (std::uint64_t seed = 1; seed <= 24; ++seed) {
    CAPTURE(seed);
    prng random(seed);
    const bool docker = seed % 2 == 0;
    strings wanted;
    std::array<strings, 2> parts;  // The parts of each stream, in reverse order.
    for (std::size_t n = 0; n < 8; ++n) {
      constexpr std::array<std::size_t, 6> sizes{5, 50, 140'000, 300'000, 1'048'570, 2'000'000};
      // JSON doubles the size of quotes.
      wanted.push_back("line " + std::to_string(n) +
                       std::string(sizes[random.below(sizes.size())], n % 3 == 0 ? '"' : 'x'));
      const strings split =
          container_parts(docker, n % 2 == 0 ? "stdout" : "stderr", wanted.back());
      parts[n % 2].insert(parts[n % 2].begin(), split.rbegin(), split.rend());
    }
    file_rule rule{{"/srv/0.log"}};
    rule.multiline = seed % 4 < 2 ? "auto" : "";
    machine m({rule});
    m.write("/srv/0.log", "");
    m.start();
    m.pass(1s);
    const std::size_t rotation = 1 + random.below(parts[0].size() + parts[1].size());
    for (std::size_t written = 1; !parts[0].empty() || !parts[1].empty(); ++written) {
      const std::size_t chosen = random.below(2);
      strings& stream = parts[parts[chosen].empty() ? 1 - chosen : chosen];
      m.write("/srv/0.log", stream.back());
      stream.pop_back();
      if (written == rotation) {
        m.pass(300ms);
        REQUIRE(m.disk().rename("/srv/0.log", "/srv/0.log.20260101-000003"));
        m.write("/srv/0.log", "");
      }
      // A rotated file waits only briefly for the rest of its last line.
      if (random.chance(1, 40)) m.pass(written < rotation && random.chance(1, 2) ? 3000ms : 30ms);
      if (random.chance(1, 150)) m.restart();
    }
    m.pass(10s);
    CHECK(outlines_of(m.read()) == outlines_of(wanted));
    CHECK_FALSE(m.has_logged("input_line_split"));
  }
}

TEST_CASE("files: a long CRI line that the runtime has not split stays whole", "[input]") {
  const strings lines{"before", std::string(std::size_t{1} << 20, 'x'), "later"};
  machine m({{{"/srv/0.log"}}});
  for (const std::string& line : lines)
    m.write("/srv/0.log", container_line(false, "stdout", line, true));
  m.start();
  m.pass(5s);
  CHECK(outlines_of(m.read()) == outlines_of(lines));
}

TEST_CASE("files: a container's line that is never finished is reported and blocks no other lines",
          "[input]") {
  machine m({{{"/srv/0.log"}}});
  strings parts = container_parts(false, "stdout", std::string(20 * 16'384 + 1, 'x'));
  parts.pop_back();
  for (const std::string& part : parts) m.write("/srv/0.log", part);
  m.start();
  m.pass(3s);
  CHECK(m.read().empty());
  m.write("/srv/0.log", "2026-01-01T00:00:09.1Z stderr F later\n");
  m.pass(3s);
  CHECK(outlines_of(m.read()) ==
        outlines_of({std::string(std::size_t{20} * 16'384, 'x'), "later"}));
  CHECK(m.has_logged("input_line_split"));
}

TEST_CASE("files: a container's line or multi-line record stays intact across a rotation",
          "[input]") {
  const bool docker = GENERATE(false, true);
  const bool multiline = GENERATE(false, true);
  const std::string agent = GENERATE("runs", "restarts", "is down", "starts later");
  CAPTURE(docker, multiline, agent);
  const auto part = [docker](const std::string& stream, const std::string& text, bool ends) {
    return container_line(docker, stream, text, ends);
  };
  file_rule rule{{agent == "starts later" ? "/srv/0.log*" : "/srv/0.log"}};
  rule.multiline = multiline ? "auto" : "";
  machine m({rule});
  if (agent != "starts later") m.start();
  m.write("/srv/0.log", part("stdout", "begin", true));
  m.pass(3s);
  if (agent == "is down") m.stop();
  m.write("/srv/0.log", part("stdout", "order 7 ", false) + part("stderr", "ERROR ", false));
  m.pass(300ms);
  REQUIRE(m.disk().rename("/srv/0.log", "/srv/0.log.20260101-000003"));
  m.write("/srv/0.log", part("stderr", "x", true) + part("stdout", "is paid", true) +
                            part("stderr", "\tat y", true) + part("stdout", "order 8 ", false));
  m.pass(400ms);
  REQUIRE(m.disk().rename("/srv/0.log", "/srv/0.log.20260101-000004"));
  m.write("/srv/0.log", part("stdout", "is sent", true));
  if (agent != "runs") m.restart();
  m.pass(5s);
  strings all{"ERROR x\n\tat y", "begin", "order 7 is paid", "order 8 is sent"};
  if (!multiline) all = {"\tat y", "ERROR x", "begin", "order 7 is paid", "order 8 is sent"};
  CHECK(m.read_sorted() == all);
  m.stop();
  REQUIRE(m.disk().remove("/srv/0.log.20260101-000004"));
  m.start();
  m.pass(2min);
  CHECK(m.read_sorted() == all);
}

TEST_CASE("files: a multi-line record stays intact across a rotation", "[input]") {
  const std::string how = GENERATE("renamed", "copied", "packed");
  const std::string starts = GENERATE("auto", "^[A-Z]");
  CAPTURE(how, starts);
  file_rule rule = live_logs;
  rule.multiline = starts;
  machine m({rule}, "INFO a\n");
  m.write("/var/log/a.log", "ERROR x\n\tat y\n");
  m.pass(400ms);
  if (how == "copied") {
    m.copy_and_truncate("/var/log/a.log", "/var/log/a.log.1");
  } else if (how == "renamed") {
    REQUIRE(m.disk().rename("/var/log/a.log", "/var/log/a.log.1"));
  } else {
    m.stop();
    m.write("/var/log/a.log.1.gz", packed(*m.disk().contents("/var/log/a.log")));
    REQUIRE(m.disk().remove("/var/log/a.log"));
    m.pass(1min);
  }
  m.write("/var/log/a.log", "\tat z\nINFO b\n");
  if (how == "packed") m.start();
  m.pass(2min);
  CHECK(m.read() == strings{"INFO a", "ERROR x\n\tat y\n\tat z", "INFO b"});
  // A later file that begins with the same text is still read in full.
  m.stop();
  REQUIRE(m.disk().remove("/var/log/a.log"));
  m.write("/var/log/a.log", "\tat z\n");
  m.start();
  m.pass(2min);
  CHECK(m.read().back() == "\tat z");
  CHECK(m.read().size() == 4);
}

TEST_CASE("files: copied files are read in the order of their lines' timestamps", "[input]") {
  machine m({all_logs});
  m.write("/var/log/a.log.4", "2025-12-22 10:00:00 d\n");
  m.pass(2s);
  m.write("/var/log/a.log.1", "2025-12-19 10:00:00 a\n");
  m.pass(2s);
  m.write("/var/log/a.log.3.gz", packed("2025-12-21 10:00:00 c\n"));
  m.pass(2s);
  m.write("/var/log/a.log.2", "2025-12-20 10:00:00 b\n");
  m.write("/var/log/a.log", "");
  m.pass(1min);
  m.start();
  m.pass(5s);
  CHECK(m.read().size() == 4);
  CHECK(m.read() == m.read_sorted());
}

TEST_CASE("files: an unterminated last line is held for an hour, or until its file is rotated",
          "[input]") {
  machine m({live_logs});
  m.write("/var/log/a.log", "1\nlast words");
  m.start();
  m.pass(10min);
  CHECK(m.read() == strings{"1"});
  REQUIRE(m.disk().rename("/var/log/a.log", "/var/log/a.log.1"));
  m.pass(3min);
  CHECK(m.read() == strings{"1", "last words"});
  m.write("/var/log/b.log", "unfinished");
  m.pass(59min);
  CHECK(m.read().size() == 2);
  m.pass(2min);
  CHECK(m.read() == strings{"1", "last words", "unfinished"});
}

TEST_CASE("files: a temporarily unreadable file is read once it becomes readable", "[input]") {
  machine m({live_logs});
  m.write("/var/log/a.log", "1\n");
  m.disk().set_unreadable("/var/log/a.log");
  m.start();
  m.pass(5s);
  CHECK(m.read().empty());
  REQUIRE(m.input().status().size() == 1);
  CHECK(m.input().status()[0].error.find("permission denied") != std::string::npos);
  m.disk().set_unreadable("/var/log/a.log", false);
  m.pass(5s);
  CHECK(m.read() == strings{"1"});
  CHECK(m.input().status()[0].error.empty());
}

TEST_CASE("files: a rate limit applies only to the files of the input that sets it", "[input]") {
  file_rule slow{{"/var/log/noisy.log"}};
  slow.bytes_a_second = 10'000;
  machine m({slow, live_logs});
  std::string noise;
  for (int i = 0; i < 30'000; ++i) noise += "noise\n";
  m.write("/var/log/noisy.log", noise);
  m.write("/var/log/quiet.log", "word\n");
  m.start();
  m.pass(6s);
  const auto early = m.read();
  CHECK(std::count(early.begin(), early.end(), "word") == 1);
  CHECK(early.size() < 15'000);
  m.pass(20s);
  CHECK(m.read().size() == 30'001);
  const auto all = m.input().status();
  CHECK(all[0].held_back > 50'000);
}

TEST_CASE("files: a rate limit delays a container's lines without splitting them", "[input]") {
  const bool docker = GENERATE(false, true);
  const std::string stream = GENERATE("stdout", "stderr");
  file_rule slow = live_logs;
  slow.bytes_a_second = 10'000;
  machine m({slow});
  const std::string half(1'500, 'x');
  const std::string line =
      container_line(docker, stream, half, false) + container_line(docker, stream, half, true);
  for (int i = 0; i < 100; ++i) m.write("/var/log/a.log", line);
  m.start();
  m.pass(6s);
  CHECK(m.read().size() > 10);
  CHECK(m.read().size() < 30);
  m.pass(40s);
  CHECK((m.read() == strings(100, half + half)));
  CHECK(m.input().status()[0].bytes == 100 * line.size());
}

TEST_CASE("files: a rate limit does not split a multi-line record", "[input]") {
  file_rule slow = live_logs;
  slow.bytes_a_second = 2'000;
  slow.multiline = "auto";
  std::string record = "ERROR x";
  for (int i = 0; i < 1000; ++i) record += "\n\tat y";
  machine m({slow});
  for (int i = 0; i < 10; ++i) m.write("/var/log/a.log", record + "\n");
  m.start();
  m.pass(1min);
  CHECK((m.read() == strings(10, record)));
}

TEST_CASE(
    "files: each file resumes from its saved position when the input settings change at run time",
    "[input]") {
  machine m({{{"/var/log/a.log"}}});
  m.write("/var/log/a.log", "a1\n");
  m.write("/var/log/b.log", "b1\n");
  m.start();
  m.pass(2s);
  m.input().configure({{{"/var/log/b.log"}}});
  m.pass(2s);
  m.write("/var/log/a.log", "a2\n");
  m.pass(2s);
  CHECK(m.read() == strings{"a1", "b1"});
  m.input().configure({{{"/var/log/a.log"}}, {{"/var/log/b.log"}}});
  m.pass(2s);
  CHECK(m.read() == strings{"a1", "b1", "a2"});
}

TEST_CASE(
    "files: lines already in a file get the timestamp in their text, and new lines get the current "
    "time",
    "[input]") {
  machine m({live_logs});
  m.write("/var/log/a.log", "2026-01-01T00:00:00Z old\n");
  m.pass(1h);
  m.start();
  m.pass(2s);
  m.write("/var/log/a.log", "2026-01-01T00:00:01Z new\n");
  m.pass(2s);
  const auto records = m.kept().records();
  REQUIRE(records.size() == 2);
  CHECK(records[0].ms == 1767225600000);
  const std::uint64_t begun = 1767225600000 + 3'600'000;  // The agent's start time.
  CHECK(records[1].ms > begun + 2000);
  CHECK(records[1].ms < begun + 4000);
}

TEST_CASE("files: a file that does not contain text is skipped, and the status gives the reason",
          "[input]") {
  machine m({{{"/var/log"}}});
  m.disk().plant_file("/var/log/wtmp", std::string("\x07\0\0\0pts\0\0\0x\0\0", 13));
  m.disk().plant_file("/var/log/a.xz", std::string("\xfd"
                                                   "7zXZ\0....",
                                                   10));
  m.write("/var/log/syslog", "1\n");
  m.start();
  m.pass(5s);
  CHECK(m.read() == strings{"1"});
  const auto all = m.input().status();
  REQUIRE(all.size() == 3);
  CHECK(all[0].error == "the file is compressed with xz, which oklog cannot read");
  CHECK(all[2].error == "the file does not contain text");
}

TEST_CASE("files: a compressed file is skipped if it does not contain text", "[input]") {
  std::string framed;  // Docker's `local` driver puts each message between two copies of its size.
  for (int i = 0; i < 50; ++i) framed.append("\0\0\0\x0c\n\x06stdout\x1a\x02hi\0\0\0\x0c", 20);
  machine m({all_logs});
  m.write("/var/log/a.log.1.gz", packed(framed));
  m.write("/var/log/b.log.1.gz", packed("text\n"));
  m.start();
  m.pass(5s);
  CHECK(m.read() == strings{"text"});
  CHECK(m.has_logged("the file does not contain text"));
}

}  // namespace oklog::input
