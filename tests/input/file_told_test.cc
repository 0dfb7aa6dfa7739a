// Tests an agent that receives change notifications. Its work must be proportional to the changes,
// and idle files must cost nothing.
#include <algorithm>
#include <catch2/catch.hpp>

#include "input/full_sink.h"
#include "input/told_disk.h"
#include "oklog/env/task_group.h"
#include "oklog/input/files.h"
#include "oklog/loss/log.h"

namespace oklog::input {
namespace {

using namespace std::chrono_literals;
using strings = std::vector<std::string>;

// A simulated machine whose kernel sends change notifications.
class told_machine {
 public:
  explicit told_machine(std::vector<file_rule> rules)
      : world_(1),
        host_(world_.add_host("web1")),
        disk_(host_),
        rules_(std::move(rules)),
        sink_(host_.env().loop) {}
  ~told_machine() { stop(); }

  void start() {
    input_ = std::make_unique<file_input>(losses_.environment(disk_.env()), rules_);
    tasks_ = std::make_unique<env::task_group>(host_.env().loop);
    tasks_->spawn(run_told(input_.get(), &sink_));
  }
  void stop() {
    if (!tasks_) return;
    tasks_->stop();
    world_.run(tasks_->join());
    tasks_.reset();
  }
  void pass(duration d) { world_.run_for(d); }
  void write(const std::string& path, std::string_view text) {
    sim::disk& disk = host_.disk();
    REQUIRE(disk.make_dirs(path.substr(0, path.rfind('/'))));
    auto f = disk.open_append(path);
    if (!f) f = disk.create(path);
    REQUIRE((*f)->append(text));
  }
  // Runs for `d` and returns the number of disk operations during that time.
  std::uint64_t asked_in(duration d) {
    const std::uint64_t before = disk_.asked();
    pass(d);
    return disk_.asked() - before;
  }

  std::uint64_t now_ms() { return static_cast<std::uint64_t>(unix_ms(host_.env().clock.now())); }
  told_disk& disk() { return disk_; }
  file_input& input() { return *input_; }
  memory_sink& kept() { return sink_.kept(); }
  void set_full(bool full) { sink_.full = full; }
  std::uint64_t behind(const std::string& path) {
    const std::vector<source_status> all = input_->status();
    const auto found = std::ranges::find(all, path, &source_status::name);
    REQUIRE(found != all.end());
    return found->behind;
  }
  // Returns the number of bytes that were reported as lost, by path.
  std::map<std::string, std::string> lost_bytes() {
    std::map<std::string, std::string> out;
    for (loss::entry e : losses_.entries()) {
      if (e.code == "file_deleted") out[e.subject] = e.values["bytes"];
    }
    return out;
  }
  strings read() { return kept().texts(); }

 private:
  static env::awaitable<void> run_told(file_input* in, sink* to) { (void)co_await in->run(*to); }

  sim::world world_;
  sim::host& host_;
  told_disk disk_;
  std::vector<file_rule> rules_;
  full_sink sink_;
  metrics_registry metrics_;
  loss::log losses_{host_.env(), metrics_};
  std::unique_ptr<file_input> input_;
  std::unique_ptr<env::task_group> tasks_;
};

const file_rule told_logs{{"/var/log/**/*.log"}};

}  // namespace

TEST_CASE(
    "K4: a truncated file is not tracked twice if a directory scan notices the truncation before "
    "the reader does",
    "[input]") {
  told_machine m({told_logs});
  const auto rewrite = [&m](std::string_view text) {
    REQUIRE((*m.disk().open_append("/var/log/a.log"))->truncate(0));
    m.write("/var/log/a.log", text);
  };
  m.write("/var/log/a.log", "1\n");
  m.start();
  m.pass(2s);
  rewrite("2\n");
  m.pass(2s);
  // Two saved positions now refer to the file's inode, so scans have to compare its contents.
  m.stop();
  m.start();
  m.pass(2s);
  m.write("/var/log/a.log", "3\n");
  m.pass(1s);
  m.write("/var/log/a.log.1", "brings on a survey\n");
  rewrite("4\n");
  m.pass(1min);
  const strings all = m.read();
  CHECK(std::count(all.begin(), all.end(), "4") == 1);
}

TEST_CASE("files: idle files cause no disk operations", "[input]") {
  told_machine m({told_logs});
  constexpr int count = 1500;
  for (int i = 0; i < count; ++i) {
    const std::string directory = "/var/log/" + std::to_string(i % 10);
    m.write(directory + "/" + std::to_string(i) + ".log", "line " + std::to_string(i) + "\n");
  }
  m.start();
  m.pass(40s);
  REQUIRE(m.read().size() == count);
  // As a safeguard, a full scan runs every 15 s, so at least one of these periods has no scan.
  std::uint64_t least = m.asked_in(5s);
  for (int i = 0; i < 3; ++i) least = std::min(least, m.asked_in(5s));
  CHECK(least == 0);
}

TEST_CASE(
    "files: the work needed to read a new file or line does not grow with the number of other "
    "files",
    "[input]") {
  std::vector<std::uint64_t> costs;
  for (const int count : {10, 1000}) {
    told_machine m({told_logs});
    for (int i = 0; i < count; ++i) m.write("/var/log/" + std::to_string(i) + ".log", "quiet\n");
    m.start();
    m.pass(11s);  // Wait until just after a full scan.
    const std::size_t before = m.read().size();
    m.write("/var/log/new.log", "new\n");
    const std::uint64_t asked = m.asked_in(1s);
    REQUIRE(m.read().size() == before + 1);
    m.write("/var/log/3.log", "more\n");
    costs.push_back(asked + m.asked_in(1s));
    REQUIRE(m.read().size() == before + 2);
  }
  CHECK(costs[0] < 100);
  CHECK(costs[1] < costs[0] + 20);
}

TEST_CASE("files: a file that moves to another directory is read once", "[input]") {
  told_machine m({told_logs});
  m.write("/var/log/a/x.log", "1\n");
  m.write("/var/log/b/y.log", "2\n");
  m.start();
  m.pass(2s);
  m.write("/var/log/a/x.log", "3\n");
  REQUIRE(m.disk().rename("/var/log/a/x.log", "/var/log/b/z.log"));
  m.pass(2s);
  m.write("/var/log/b/z.log", "4\n");
  m.pass(2s);
  strings all = m.read();
  std::sort(all.begin(), all.end());
  CHECK(all == strings{"1", "2", "3", "4"});
}

TEST_CASE("files: a file that is deleted before the agent can open it is reported as missing",
          "[input]") {
  told_machine m({{{"/var/log/app.log*", "/var/log/busy/*"}}});
  m.start();
  m.write("/var/log/app.log", "0\n");
  m.pass(1s);
  m.set_full(true);
  m.write("/var/log/app.log", "1\n");
  m.pass(2s);
  // These waiting files use up the agent's descriptors.
  const auto busy_path = [](int i) { return "/var/log/busy/" + std::to_string(i) + "x"; };
  for (int i = 0; i < 600; ++i) m.write(busy_path(i), "");
  m.pass(2s);
  for (int i = 1; i <= 6; ++i) {
    if (i > 1) m.write("/var/log/app.log", std::to_string(i) + "\n");
    m.pass(2s);
    for (int n = i; n > 1; --n) {
      REQUIRE(m.disk().rename("/var/log/app.log." + std::to_string(n - 1),
                              "/var/log/app.log." + std::to_string(n)));
    }
    REQUIRE(m.disk().rename("/var/log/app.log", "/var/log/app.log.1"));
    m.pass(2s);
  }
  const std::uint64_t outage_ms = m.now_ms();
  for (int i = 2; i <= 4; ++i) REQUIRE(m.disk().remove("/var/log/app.log." + std::to_string(i)));
  m.pass(2s);
  m.set_full(false);
  m.pass(2s);
  for (int i = 0; i < 600; ++i) REQUIRE(m.disk().remove(busy_path(i)));
  m.pass(30s);
  strings all = m.read();
  std::sort(all.begin(), all.end());
  CHECK(all == strings{"0", "1", "2", "6"});
  CHECK(m.input().read_until_ms() < outage_ms);  // They may reappear under another name.
  m.pass(11min);
  CHECK(m.input().read_until_ms() > outage_ms);
  const auto records = m.kept().records();
  REQUIRE(records.size() == 7);
  for (std::size_t i = 4; i < 7; ++i) {
    CHECK(
        records[i].text.starts_with("oklog forward: 2 bytes are missing here: /var/log/app.log."));
    CHECK(records[i].ms < outage_ms);  // The marker has the time of the lost lines.
    CHECK(m.kept().origin_of(records[i].stream).labels->find(source_label) != nullptr);
  }
  m.stop();
  m.start();
  m.pass(20min);
  CHECK(m.read().size() == 7);
}

TEST_CASE("files: the backlog and losses include text that is written while the sink is full",
          "[input]") {
  const std::string blocked = "/var/log/blocked.log";
  const std::string waiting = "/var/log/waiting.log";
  told_machine m({told_logs});
  for (const std::string& path : {blocked, waiting}) m.write(path, "first in " + path + "\n");
  m.start();
  m.pass(2s);
  m.set_full(true);
  m.write(blocked, "1\n");
  const std::uint64_t outage_ms = m.now_ms();
  m.pass(1s);
  for (std::uint64_t round = 1; round <= 3; ++round) {
    for (const std::string& path : {blocked, waiting}) m.write(path, "123456789\n");
    m.pass(2s);
    CHECK(m.behind(blocked) == 2 + 10 * round);
    CHECK(m.behind(waiting) == 10 * round);
    CHECK(m.input().read_until_ms() <= outage_ms);
  }
  using losses = std::map<std::string, std::string>;

  SECTION("the files are deleted while the agent is stopped") {
    m.write(blocked, "2\n");
    m.stop();
    for (const std::string& path : {blocked, waiting}) REQUIRE(m.disk().remove(path));
    m.start();
    m.pass(1min);
    CHECK(m.lost_bytes() == losses{{blocked, "34"}, {waiting, "30"}});
  }
  SECTION("longer text that replaces the unread text is read and does not count as lost") {
    REQUIRE((*m.disk().open_append(blocked))->truncate(0));
    m.write(blocked, std::string(199, 'x') + "\n");
    m.pass(2s);
    CHECK(m.behind(blocked) == 32 + 200);
    m.set_full(false);
    m.pass(1min);
    CHECK(m.lost_bytes() == losses{{blocked, "30"}});
    CHECK(m.behind(blocked) == 0);
  }
  SECTION("the saved sizes are removed once the files have been read") {
    m.set_full(false);
    m.pass(5s);
    CHECK(m.read().size() == 9);
    CHECK(m.lost_bytes().empty());
    for (const auto& [name, state] : m.kept().states()) CHECK_FALSE(name.starts_with("unread:"));
  }
}

TEST_CASE(
    "files: a last line without a newline is sent once no process has the file open for writing",
    "[input]") {
  told_machine m({told_logs});
  m.start();
  m.pass(1s);
  m.write("/var/log/report.log", "a crash");
  m.write("/var/log/open.log", "half");
  m.disk().set_writer("/var/log/open.log", true);
  m.pass(55s);
  CHECK(m.read().empty());
  m.pass(10s);
  CHECK(m.read() == strings{"a crash"});
  m.pass(50min);
  CHECK(m.read() == strings{"a crash"});
  m.pass(11min);
  CHECK(m.read() == strings{"a crash", "half"});
  m.write("/var/log/open.log", " a line\nnext\n");
  m.write("/var/log/report.log", "\n");
  m.pass(5s);
  const auto records = m.kept().records();
  CHECK(m.read() == strings{"a crash", "half", " a line", "next"});
  CHECK(records[2].continuation);
  CHECK_FALSE(records[3].continuation);
}

}  // namespace oklog::input
