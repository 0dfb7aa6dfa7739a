// Tests the timestamps of lines in followed files, across agent restarts and time zones.
#include "input/file/file_dates.h"

#include <catch2/catch.hpp>

#include "input/memory_sink.h"
#include "oklog/input/files.h"
#include "oklog/input/lines.h"
#include "testing/sim/world.h"

namespace oklog::input {
namespace {

using namespace std::chrono_literals;

constexpr const char* berlin_rule = "CET-1CEST,M3.5.0,M10.5.0/3";

// A machine with an agent that follows /var/log, and a program that writes logs there.
class dated_machine {
 public:
  explicit dated_machine(const char* local, file_rule rule = {{"/var/log/*.log"}})
      : rule_(std::move(rule)), local_(local), world_(7), host_(world_.add_host("web1")) {}
  ~dated_machine() { stop(); }

  void start() {
    auto zones = std::make_shared<env::time_zones>(host_.env().fs, local_);
    input_ = std::make_unique<file_input>(host_.env(), std::vector<file_rule>{rule_}, strings{},
                                          std::move(zones));
    tasks_ = std::make_unique<env::task_group>(host_.env().loop);
    tasks_->spawn(run(input_.get(), &kept_));
    pass(2s);
  }
  void stop() {
    if (!tasks_) return;
    tasks_->stop();
    world_.run(tasks_->join());
    tasks_.reset();
    input_.reset();
  }
  void pass(duration d) { world_.run_for(d); }
  void write(std::string_view text, const std::string& path = "/var/log/a.log") {
    REQUIRE(host_.disk().make_dirs("/var/log"));
    auto f = host_.disk().open_append(path);
    if (!f) f = host_.disk().create(path);
    REQUIRE(f);
    REQUIRE((*f)->append(text));
  }

  wall_time now() { return host_.env().clock.now(); }
  std::uint64_t now_ms() { return static_cast<std::uint64_t>(unix_ms(now())); }
  // Returns a time such as "2026-12-21 06:45:07", in the zone that is `east` ahead of UTC.
  std::string clock(duration east = 0h) {
    std::string text =
        format_rfc3339(std::chrono::floor<std::chrono::seconds>(now()) + east).substr(0, 19);
    text[10] = ' ';
    return text;
  }
  std::vector<kept_record> records() const { return kept_.records(); }

 private:
  using strings = std::vector<std::string>;
  static env::awaitable<void> run(file_input* in, memory_sink* to) { (void)co_await in->run(*to); }

  file_rule rule_;
  std::string local_;
  sim::world world_;
  sim::host& host_;
  memory_sink kept_;
  std::unique_ptr<file_input> input_;
  std::unique_ptr<env::task_group> tasks_;
};

// A stream that returns a fixed text without waiting.
class whole_text final : public env::stream {
 public:
  explicit whole_text(std::string text) : text_(std::move(text)) {}
  env::awaitable<result<std::size_t>> read_some(char* out, std::size_t size) override {
    const std::size_t n = text_.copy(out, size);
    text_.erase(0, n);
    co_return n;
  }
  env::awaitable<result<>> wait_readable() override { co_return result<>{}; }
  result<std::size_t> read_now(char*, std::size_t) override { return std::size_t{0}; }
  result<std::size_t> write_now(std::string_view) override { return std::size_t{0}; }
  env::awaitable<result<>> write(std::string_view) override { co_return result<>{}; }
  result<> shutdown_send() override { return {}; }
  void close(bool) override {}
  env::endpoint remote() const override { return {}; }

 private:
  std::string text_;
};

// Checks that the records are in store order, which is by time, then stream, then sequence number.
void check_order(const std::vector<kept_record>& all) {
  for (std::size_t i = 1; i < all.size(); ++i) {
    INFO(all[i - 1].text << " / " << all[i].text);
    CHECK(all[i].ms >= all[i - 1].ms + (all[i].stream != all[i - 1].stream ? 1 : 0));
  }
}

}  // namespace

TEST_CASE("file dates: the lines of one file stay in order across restarts", "[input]") {
  dated_machine m("");
  for (int start = 0; start < 6; ++start) {
    m.start();
    for (int i = 0; i < 5; ++i) {
      m.write(m.clock() + " read as it is written\n");
      m.pass(137ms);
    }
    m.stop();
    for (int i = 0; i < 3; ++i) m.write(m.clock() + " written while nobody reads\n");
    if (start % 2 == 1) m.pass(100s);
  }
  m.start();
  const auto all = m.records();
  REQUIRE(all.size() == 48);
  check_order(all);
  for (const kept_record& r : all) {
    const auto said = parse_rfc3339(r.text.substr(0, 10) + "T" + r.text.substr(11, 8) + "Z");
    CHECK(std::abs(unix_ms(said.value()) - static_cast<std::int64_t>(r.ms)) < 1500);
  }
}

TEST_CASE("file dates: existing lines without timestamps get the file's modification time",
          "[input]") {
  dated_machine m("");
  m.start();
  m.write("one\n");
  m.pass(1s);
  m.stop();
  const std::uint64_t stopped = m.now_ms();
  m.pass(100s);
  m.write("two\nthree\n");
  const std::uint64_t written = m.now_ms();
  m.pass(10s);
  m.start();
  const auto all = m.records();
  REQUIRE(all.size() == 3);
  CHECK(all[0].ms < stopped);
  CHECK(all[1].ms == written);
  CHECK(all[2].ms == written);
  check_order(all);
}

TEST_CASE(
    "file dates: a stack trace inherits the preceding line's timestamp, but other lines without a "
    "timestamp do not",
    "[input]") {
  dated_machine m("");
  m.pass(1h);
  m.write(m.clock() + " failed\n  at main\n");
  const std::uint64_t failed = m.now_ms();
  m.pass(10min);
  m.start();
  m.stop();
  m.pass(10min);
  m.write("no date\n");
  const std::uint64_t later = m.now_ms();
  m.start();
  const auto all = m.records();
  REQUIRE(all.size() == 3);
  CHECK(failed - all[0].ms < 1000);
  CHECK(all[1].ms == all[0].ms);
  CHECK(all[2].ms == later);
}

TEST_CASE("file dates: timestamps without a zone use the local time zone of the agent", "[input]") {
  dated_machine m(berlin_rule);
  m.pass(5h);
  m.write("2026-01-01 01:30:00 of an hour that the file's own time does not tell\n");
  m.start();
  REQUIRE(m.records().size() == 1);
  CHECK(format_rfc3339(from_unix_ms(static_cast<std::int64_t>(m.records()[0].ms))) ==
        "2026-01-01T00:30:00Z");
}

TEST_CASE("file dates: a file's time zone is inferred from the timestamps in its lines",
          "[input]") {
  const auto found_after = [](duration east, file_rule rule) {
    dated_machine m(berlin_rule, std::move(rule));
    m.start();
    for (int i = 0; i < 3; ++i) {
      m.write(m.clock(east) + " live\n");
      m.pass(1s);
    }
    m.stop();
    m.pass(10min);
    const std::uint64_t written = m.now_ms();
    m.write(m.clock(east) + " found\n");
    m.pass(3h);
    m.start();
    return (static_cast<std::int64_t>(m.records().back().ms) - static_cast<std::int64_t>(written)) /
           1000;
  };
  const file_rule usual{{"/var/log/*.log"}};
  CHECK(found_after(0h, usual) == 0);
  CHECK(found_after(1h, usual) == 0);
  CHECK(found_after(5h + 30min, usual) == 0);
  CHECK(found_after(-8h, usual) == 0);
}

TEST_CASE("file dates: a configured time zone overrides the inferred one", "[input]") {
  dated_machine m(berlin_rule, {.paths = {"/var/log/*.log"}, .zone = "+02:00"});
  m.pass(5h);
  m.write("2026-01-01 02:30:00 x\n");
  m.start();
  REQUIRE(m.records().size() == 1);
  CHECK(format_rfc3339(from_unix_ms(static_cast<std::int64_t>(m.records()[0].ms))) ==
        "2026-01-01T00:30:00Z");
  CHECK_FALSE(check_rule({.paths = {"/x"}, .time = line_time::now, .zone = "UTC"}));
  CHECK_FALSE(check_rule({.paths = {"/x"}, .zone = "somewhere else"}));
}

TEST_CASE(
    "file dates: the time zone is inferred again if timestamps stop matching it, but not because "
    "of a single old line",
    "[input]") {
  file_dates d;
  const time_zone here(60);
  constexpr std::int64_t now = 1'797'835'600;
  constexpr std::int64_t hour = 3600;
  using kind = file_dates::zone_kind;
  CHECK_FALSE(d.learn(now + 1000, now, here));
  CHECK(d.learn(now, now, here));
  CHECK(d.zone == kind::utc);
  CHECK_FALSE(d.learn(now - 3 * hour, now, here));
  CHECK_FALSE(d.learn(now, now, here));
  CHECK_FALSE(d.learn(now - 3 * hour, now, here));
  CHECK(d.learn(now - 3 * hour, now, here));
  CHECK(d.zone == kind::fixed);
  CHECK(d.minutes == -180);
  CHECK_FALSE(d.learn(now + hour, now, here));
  CHECK(d.learn(now + hour, now, here));
  CHECK(d.zone == kind::local);
  file_dates noted;
  noted.set_code(d.code(), d.minutes);
  CHECK(noted.zone == kind::local);
  noted.set_code(1, 120);  // An earlier version guessed this zone.
  CHECK(noted.zone == kind::unknown);
}

TEST_CASE("file dates: a timestamp is kept even if it is hours earlier than the previous line's",
          "[input]") {
  dated_machine m("");
  m.pass(24h * 30);
  m.write(
      "2026-01-03 10:00:00 a\n2026-01-03 09:59:58 b\n2026-01-01 10:00:00 of another file\n"
      "2026-01-01 10:00:01 c\n");
  m.start();
  std::vector<std::string> times;
  for (const kept_record& r : m.records()) {
    times.push_back(format_rfc3339(from_unix_ms(static_cast<std::int64_t>(r.ms))));
  }
  CHECK(times == std::vector<std::string>{"2026-01-03T10:00:00Z", "2026-01-03T10:00:00Z",
                                          "2026-01-01T10:00:00Z", "2026-01-01T10:00:01Z"});
}

TEST_CASE("lines: timestamps can be parsed from the text of lines that are read from a pipe",
          "[input]") {
  sim::world world(3);
  sim::host& host = world.add_host("web1");
  world.run_for(5h);
  memory_sink kept;
  const auto send = [&](std::string prefix, std::optional<own_dates> dates) {
    line_input lines(host.env(),
                     std::make_unique<whole_text>("banner\n2026-01-01 01:00:00 a\n  of a\n"
                                                  "2026-01-01 01:00:02 b\n"),
                     std::move(prefix), std::move(dates));
    REQUIRE(world.run(lines.run(kept)));
  };
  send("", std::nullopt);
  send("app ", own_dates{std::make_shared<const time_zone>(60), 0});
  const auto all = kept.records();
  REQUIRE(all.size() == 8);
  CHECK(all[3].ms == 0);
  constexpr std::uint64_t begin = 1'767'225'600'000;
  for (std::size_t i = 4; i < 8; ++i) CHECK(all[i].ms == begin + (i == 7 ? 2000 : 0));
  CHECK(all[5].text == "app 2026-01-01 01:00:00 a");
}

TEST_CASE("file dates: a byte order mark is removed from the first line", "[input]") {
  dated_machine m("");
  m.pass(24h);
  m.write("\xEF\xBB\xBF");
  m.start();
  m.write("2026-01-01 10:00:00 first\n");
  m.pass(2s);
  REQUIRE(m.records().size() == 1);
  CHECK(m.records()[0].text == "2026-01-01 10:00:00 first");
}

TEST_CASE("K5: a file's lines stay in order if the clock moves back slightly", "[input]") {
  constexpr std::uint64_t first = 1'800'000'000'000;
  file_dates d;
  const auto read_at = [&](std::uint64_t now) {
    return d.next(now, file_dates::source::clock, now);
  };
  CHECK(read_at(first) == first);
  CHECK(read_at(first - 82) == first);
  CHECK(read_at(first + 1) == first + 1);
  CHECK(read_at(first - 5000) == first - 5000);
}

TEST_CASE("K53: a date such as 01/02/2026 keeps its reading after the file is modified",
          "[input]") {
  const file_rule rule{
      .paths = {"/var/log/*.log"}, .start = file_start::beginning, .time = line_time::line};
  dated_machine m("UTC0", rule);
  m.pass(36h);
  const std::string first = "01/02/2026 06:00:00 first\n";
  m.write(first);
  m.start();
  m.stop();
  m.pass(24h * 32);
  // Both readings of these dates are in the past by now.
  const std::string second = "01/02/2026 07:00:00 second\n";
  m.write(second);
  m.start();
  m.stop();
  // This file is read for the first time, and only its last line shows the order.
  m.write(first + "02/03/2026 06:00:00 last\n", "/var/log/b.log");
  m.start();
  std::vector<std::string> times;
  for (const kept_record& r : m.records()) {
    times.push_back(format_rfc3339(from_unix_ms(static_cast<std::int64_t>(r.ms))).substr(0, 13));
  }
  CHECK(times == std::vector<std::string>{"2026-01-02T06", "2026-01-02T07", "2026-01-02T06",
                                          "2026-02-03T06"});
}

}  // namespace oklog::input
