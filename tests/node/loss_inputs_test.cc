// Provokes the losses of an agent's inputs, each of which runs on a simulated machine.
#include <algorithm>
#include <catch2/catch.hpp>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "input/amqp/amqp_input.h"
#include "input/journal/journal_input.h"
#include "input/kafka/kafka_input.h"
#include "input/memory_sink.h"
#include "input/packed.h"
#include "input/told_disk.h"
#include "node/loss_scenarios.h"
#include "oklog/api/loss_notices.h"
#include "oklog/env/task_group.h"
#include "oklog/input/files.h"
#include "oklog/input/journal_lookup.h"
#include "oklog/input/lines.h"
#include "oklog/input/machine.h"
#include "oklog/loss/log.h"
#include "testing/sim/world.h"

namespace oklog::input::losses {
namespace {

using namespace std::chrono_literals;
using node_test::loss_scenario;

constexpr const char* app_log = "/var/log/app.log";
// The simulated disk is polled like NFS, on which a file may seem to be truncated for a minute.
constexpr duration truncation_noticed_within = 90s;

std::string private_line(int number) {
  return std::string(node_test::private_word) + " " + std::to_string(number) + "\n";
}

// Gives a memory_sink a default topic, a retention period of a week, and a spool that can be full.
class spool_sink final : public sink {
 public:
  explicit spool_sink(const env::environment& env) : env_(env) {}

  const std::map<std::string, std::string, std::less<>>& states() const override {
    return kept.states();
  }
  void forget(std::string_view source) override { kept.forget(source); }
  stream_number open(const origin& of) override { return kept.open(of); }
  void close(stream_number) override {}
  env::awaitable<result<mark>> add(stream_number to, std::span<const piece> pieces,
                                   position after) override {
    while (full && !pieces.empty()) co_await env_.loop.sleep(1s);
    co_return co_await kept.add(to, pieces, std::move(after));
  }
  mark safe() const override { return kept.safe(); }
  env::awaitable<result<>> until_safe(mark) override { co_return result<>(); }
  origin defaults() const override { return {"web", nullptr}; }
  env::awaitable<date_limits> limits_for(std::string) override {
    const auto ago = [this](duration d) {
      return static_cast<std::uint64_t>(unix_ms(env_.clock.now() - d));
    };
    co_return date_limits{ago(168h), ago(84h), ago(1h)};
  }

  memory_sink kept;
  bool full = false;

 private:
  env::environment env_;
};

// A machine that runs one input at a time. Its loss log and its spool outlive the input.
class agent_machine {
 public:
  agent_machine() = default;
  // Creates a machine whose agent has read `text` from a file.
  explicit agent_machine(const std::string& text, const std::string& path = app_log) {
    write(path, text);
    follow();
  }
  ~agent_machine() { stop(); }

  void start(std::unique_ptr<input> in) {
    input_ = std::move(in);
    tasks_ = std::make_unique<env::task_group>(env.loop);
    tasks_->spawn(run(input_.get(), &spool));
    world.run_for(20s);
  }
  void follow(file_rule rule = {{"/var/log/**/*.log"}}) {
    stop();
    start(std::make_unique<file_input>(env, std::vector<file_rule>{std::move(rule)}));
  }
  void stop() {
    if (!tasks_) return;
    tasks_->stop();
    world.run(tasks_->join());
    tasks_.reset();
  }

  void write(const std::string& path, std::string_view text) {
    REQUIRE(host.disk().make_dirs(path.substr(0, path.rfind('/'))));
    auto file = host.disk().open_append(path);
    if (!file) file = host.disk().create(path);
    REQUIRE(file);
    REQUIRE((*file)->append(text));
  }
  void remove(const std::string& path) { REQUIRE(host.disk().remove(path)); }
  void truncate(const std::string& path) { REQUIRE((*host.disk().open_append(path))->truncate(0)); }

  // Returns the sentences of all entries, one per line.
  std::string reported() {
    std::string all;
    for (const loss::entry& e : log.entries()) all.append(loss::sentence_of(e)).append("\n");
    return all;
  }
  // Checks that there is exactly one entry, and returns a node's status that includes it.
  json status_with(const std::string& words, const std::string& topic = "web") {
    api::node_status s;
    s.losses = log.entries();
    CHECK_THAT(reported(), Catch::Contains(words));
    REQUIRE(s.losses.size() == 1);
    CHECK(s.losses.front().topic == topic);
    api::add_loss_notices(s.losses, s.attention, s.notes);
    return parse_json(api::to_json(s));
  }

  sim::world world{1};
  sim::host& host = world.add_host("web1");
  metrics_registry metrics;
  loss::log log{host.env(), metrics};
  env::environment env = log.environment(host.env());
  spool_sink spool{env};

 private:
  static env::awaitable<void> run(input* in, sink* to) { (void)co_await in->run(*to); }

  std::unique_ptr<input> input_;
  std::unique_ptr<env::task_group> tasks_;
};

// Returns all events at the first call, and then waits until the task is stopped.
template <class Event>
env::awaitable<std::vector<Event>> deliver_once(env::environment env, std::vector<Event>* events) {
  if (events->empty()) co_await env.loop.sleep(24h);
  co_return std::exchange(*events, {});
}

class scripted_journal final : public journal_source {
 public:
  scripted_journal(const env::environment& env, std::vector<journal_event> events)
      : env_(env), events_(std::move(events)) {}
  env::awaitable<std::vector<journal_event>> news() override {
    return deliver_once(env_, &events_);
  }
  std::uint64_t waiting() const override { return 0; }
  void stop() override {}

 private:
  env::environment env_;
  std::vector<journal_event> events_;
};

class scripted_kafka final : public kafka_source {
 public:
  scripted_kafka(const env::environment& env, kafka_event note)
      : env_(env), notes_{std::move(note)} {}
  env::awaitable<std::vector<kafka_event>> news() override { return deliver_once(env_, &news_); }
  env::awaitable<std::vector<kafka_event>> notes() override { return deliver_once(env_, &notes_); }
  void safe(const kafka_partition_ptr&, std::uint64_t) override {}
  void stop() override {}

 private:
  env::environment env_;
  std::vector<kafka_event> news_;
  std::vector<kafka_event> notes_;
};

class scripted_queue final : public amqp_source {
 public:
  scripted_queue(const env::environment& env, std::vector<amqp_event> events)
      : env_(env), events_(std::move(events)) {}
  env::awaitable<std::vector<amqp_event>> news() override { return deliver_once(env_, &events_); }
  void allow(std::uint16_t) override {}
  void acknowledge(amqp_tag) override {}
  void reject(amqp_tag) override {}
  void stop() override {}

 private:
  env::environment env_;
  std::vector<amqp_event> events_;
};

void read_journal(agent_machine& m, const journal_event& event) {
  const auto start = [&m, event](const journal_cursors&) {
    return std::make_unique<scripted_journal>(m.env, std::vector{event});
  };
  m.start(std::make_unique<journal_input>(m.env, "", start, std::vector<std::string>{""}, ""));
}

void read_journal_entry(agent_machine& m, const std::vector<std::string>& fields) {
  journal_entry entry;
  entry.usec = static_cast<std::uint64_t>(unix_ms(m.env.clock.now())) * 1000;
  for (const std::string& field : fields) entry.add(field);
  journal_rule rule;
  rule.fields = {"QUERY"};
  journal_event event;
  event.record = journal_recorder({rule}, "").record(entry);
  read_journal(m, event);
}

void read_kafka(agent_machine& m, kafka_event::kind what, std::uint64_t count, const char* text) {
  const auto partition = std::make_shared<const kafka_partition>(kafka_partition{"c", "orders", 3});
  const kafka_event note{what, partition, count, 0, text};
  const auto start = [&m, note](const kafka_start_offsets&) {
    return std::make_unique<scripted_kafka>(m.env, note);
  };
  const kafka_input::settings how{"k1:9092", {"orders"}, "shop", {}};
  m.start(std::make_unique<kafka_input>(m.env, how, start));
}

void read_queue(agent_machine& m, std::vector<amqp_event> events) {
  events.insert(events.begin(), {amqp_event::kind::connected, {1, 0}, "mq"});
  const auto start = [&m, events](std::optional<std::uint64_t>) {
    return std::make_unique<scripted_queue>(m.env, events);
  };
  m.start(std::make_unique<amqp_input>(m.env, "jobs", "", start, 100));
}

env::awaitable<void> send_over_tcp(env::environment env, env::endpoint to, std::string text) {
  auto connection = co_await env.net.connect(to);
  REQUIRE(connection);
  const auto written = co_await (*connection)->write(text);
  REQUIRE(written);
  co_await env.loop.sleep(10s);
}

const loss_scenario deleted("file_deleted", [] {
  agent_machine m(private_line(1) + "unfinished");
  m.remove(app_log);
  m.world.run_for(20s);
  m.follow();  // A restart does not report the file again.
  return m.status_with(
      "/var/log/app.log or one of its rotated files was deleted or truncated before the agent had "
      "read it to the end, so at least 10 bytes are missing");
});

TEST_CASE("input losses: the bytes of several deleted files are added up", "[node]") {
  agent_machine m(private_line(1) + "unfinished");
  m.remove(app_log);
  m.world.run_for(20s);
  m.write(app_log, private_line(2) + "short");
  m.world.run_for(20s);
  m.remove(app_log);
  m.world.run_for(20s);
  CHECK_THAT(m.reported(), Catch::Contains("at least 15 bytes"));
}

// Creates a log and deletes it `times` times before the agent can look. If `remains` is true, the
// log is then created once more.
json status_after_unseen_files(int times, bool remains, const std::string& words) {
  using kind = env::dir_changes::event::kind;
  agent_machine m;
  told_disk disk(m.host);
  m.write("/var/log/other.log", "");
  m.start(std::make_unique<file_input>(m.log.environment(disk.env()),
                                       std::vector<file_rule>{{{"/var/log/*.log"}}}));
  for (int i = 0; i < times + (remains ? 1 : 0); ++i) {
    m.write(app_log, private_line(i));
    disk.announce(kind::created, app_log);
    disk.announce(kind::written, app_log);
    if (i < times) m.remove(app_log);
  }
  m.world.run_for(20s);
  m.stop();
  return m.status_with(words);
}

const loss_scenario missed("file_missed", [] {
  return status_after_unseen_files(2, true, "could not open at least 2 of its files");
});

const loss_scenario unseen("file_unseen", [] {
  return status_after_unseen_files(1, false, "may have missed lines of /var/log/app.log, because");
});

const loss_scenario unclosed_quote("input_quote_unclosed", [] {
  agent_machine m;
  m.write("/var/log/a.csv", "id,text\n1,\"" + private_line(1) + "2,next\n");
  m.follow({{"/var/log/a.csv"}});
  return m.status_with("a CSV row in /var/log/a.csv has a quote that is not closed");
});

const loss_scenario cr_lines("input_cr_lines", [] {
  agent_machine m(private_line(1) + "two\rthree\r");
  return m.status_with("lines in /var/log/app.log end in a carriage return");
});

const loss_scenario replaced_file("file_replaced", [] {
  agent_machine m(private_line(1));
  m.stop();
  m.write(app_log, private_line(2));
  m.remove(app_log);
  m.write(app_log, private_line(3));
  m.follow();
  return m.status_with("/var/log/app.log was replaced");
});

const loss_scenario skipped("file_skipped", [] {
  using namespace std::string_literals;
  agent_machine m(private_line(1) + "a\0b\0c\0"s);
  return m.status_with("/var/log/app.log: the file does not contain text");
});

const loss_scenario not_followed("file_not_followed", [] {
  agent_machine m;
  m.write("/var/log/access.txt", private_line(1));
  m.world.run_for(1h);
  m.follow({.paths = {"/var/log/**/*.log"}, .is_system = true});
  CHECK(m.reported().empty());
  m.write("/var/log/access.txt", private_line(2));
  m.world.run_for(6min);
  return m.status_with("/var/log/access.txt is a growing text file");
});

const loss_scenario copies_journal("file_copies_journal", [] {
  agent_machine m;
  bool is_in_journal = false;
  const auto journal = std::make_shared<system_journal>();
  journal->contains = [&is_in_journal](const auto&, auto&) { return is_in_journal; };
  m.write(app_log, private_line(1));
  m.follow({.paths = {"/var/log/**/*.log"}, .is_system = true, .journal = journal});
  // A file that differed from the journal is compared again only after ten minutes.
  is_in_journal = true;
  m.write(app_log, private_line(2));
  m.world.run_for(11min);
  m.write(app_log, private_line(3));
  m.world.run_for(1min);
  CHECK(m.spool.kept.texts().size() == 2);
  json status = m.status_with("-system skips /var/log/app.log");
  m.stop();
  return status;
});

const loss_scenario too_old("file_too_old", [] {
  agent_machine m;
  m.write(app_log, private_line(1));
  m.write("/var/log/other.log", private_line(2));
  m.world.run_for(25h);
  m.follow({.paths = {"/var/log/*.log"}, .topic = "shop"});
  return m.status_with("follow /var/log/*.log, it skipped the existing lines", "shop");
});

const loss_scenario redated("file_redated", [] {
  agent_machine m("2001-01-01T00:00:00Z " + private_line(1) + "2001-01-01T00:00:01Z done\n");
  return m.status_with("gave 2 lines of /var/log/app.log a later timestamp");
});

const loss_scenario ambiguous("input_dates_ambiguous", [] {
  agent_machine m("03/04/2020 10:00:00 " + private_line(1));
  return m.status_with("ignored the timestamps in /var/log/app.log");
});

const loss_scenario long_line("input_line_split", [] {
  agent_machine m(std::string(1'500'000, 'x') + private_line(1));
  return m.status_with("lines of /var/log/app.log were stored in several parts");
});

const loss_scenario gap("journal_gap", [] {
  agent_machine m;
  journal_event event;
  event.is = journal_event::kind::missing;
  event.text = "the entries were removed";
  event.missing = 12;
  read_journal(m, event);
  return m.status_with("could not read 12 lines from systemd journal: the entries were removed");
});

const loss_scenario suppressed("journal_suppressed", [] {
  agent_machine m;
  read_journal_entry(
      m, {"MESSAGE=Suppressed 7 messages from web.service", "N_DROPPED=7", "_UID=0",
          "MESSAGE_ID=a596d6fe7bfa4994828e72309e95d61e", "OBJECT_SYSTEMD_UNIT=web.service"});
  return m.status_with("journald discarded 7 lines from web.service");
});

const loss_scenario truncated("journal_truncated", [] {
  agent_machine m;
  read_journal_entry(m, {"MESSAGE=" + private_line(1), "_SYSTEMD_UNIT=db.service",
                         "QUERY=" + std::string(5000, 'x')});
  return m.status_with("truncated 1 line from db.service");
});

const loss_scenario expired("broker_deleted", [] {
  agent_machine m;
  read_kafka(m, kafka_event::kind::deleted, 5, "1 to 5");
  return m.status_with(
      "5 lines from kafka k1:9092/orders in time: Kafka deleted offsets 1 to 5 "
      "of partition 3",
      "shop");
});

const loss_scenario recreated("kafka_recreated", [] {
  agent_machine m;
  read_kafka(m, kafka_event::kind::recreated, 0, "");
  return m.status_with("reads kafka k1:9092/orders from the beginning", "shop");
});

const loss_scenario too_large("message_skipped", [] {
  agent_machine m;
  const std::string body = private_line(1) + std::string(amqp_input::message_bytes_max, 'x');
  read_queue(m, {{amqp_event::kind::message, {1, 1}, body}});
  return m.status_with("1 line from queue jobs: the message is larger than 16 MiB");
});

const loss_scenario not_decompressed("message_not_decompressed", [] {
  agent_machine m;
  read_queue(m, {{amqp_event::kind::packed, {1, 0}, "the data is not gzip"},
                 {amqp_event::kind::message, {1, 1}, private_line(1)}});
  return m.status_with("could not decompress 1 line from queue jobs");
});

const loss_scenario redelivered("redelivery_skipped", [] {
  agent_machine m;
  read_queue(m, {{amqp_event::kind::message, {1, 1}, private_line(1), false, 77},
                 {amqp_event::kind::broken, {1, 0}, "the connection was reset"},
                 {amqp_event::kind::connected, {2, 0}, "mq"},
                 {amqp_event::kind::message, {2, 1}, private_line(1), true, 77}});
  return m.status_with("skipped 1 line that RabbitMQ redelivered from queue jobs");
});

const loss_scenario overflow("socket_overflow", [] {
  agent_machine m;
  socket_options how;
  how.udp = true;
  how.at = {m.host.ip(), 5140};
  m.start(make_socket_input(m.env, how));
  const auto sender = m.env.net.bind_datagram({m.host.ip(), 0});
  REQUIRE(sender);
  m.spool.full = true;
  for (int i = 0; i < 300; ++i) REQUIRE((*sender)->send(how.at, private_line(i)));
  m.world.run_for(5s);
  m.spool.full = false;
  m.world.run_for(5s);
  return m.status_with("dropped " + std::to_string(300 - m.spool.kept.texts().size()) + " lines");
});

}  // namespace

TEST_CASE("input losses: a file that changes while the agent cannot read is read or reported once",
          "[node]") {
  const bool paused = GENERATE(false, true);
  const bool truncates = GENERATE(false, true);
  const bool goes_on = GENERATE(false, true);
  CAPTURE(paused, truncates, goes_on);
  agent_machine m("one\n");
  if (paused) {
    m.spool.full = true;
    m.write("/var/log/busy.log", "waits for the spool\n");
    m.world.run_for(5s);
    m.write("/var/log/busy.log", "blocks the reader\n");
    m.write(app_log, "two\n");
  } else {
    m.stop();
  }
  m.world.run_for(5s);
  m.write(app_log, "never read\n");
  if (truncates) {
    m.truncate(app_log);
  } else {
    m.remove(app_log);
  }
  if (goes_on) m.write(app_log, "new\n");
  m.world.run_for(3min);
  m.spool.full = false;
  if (!paused) m.follow();
  m.world.run_for(truncation_noticed_within);
  m.follow();
  m.world.run_for(truncation_noticed_within);
  const std::vector<loss::entry> entries = m.log.entries();
  if (paused && !truncates) {
    // A paused agent holds the file open, and so it can still read it.
    CHECK(std::ranges::count(m.spool.kept.texts(), "never read") == 1);
    CHECK(entries.empty());
    return;
  }
  REQUIRE(entries.size() == 1);
  CHECK(entries[0].subject == app_log);
  CHECK(entries[0].times == 1);
  // A paused agent has measured the file, so it is certain that lines are missing.
  CHECK(entries[0].code == (paused ? "file_deleted" : "file_replaced"));
  CHECK(entries[0].to - entries[0].from > 3min);
}

TEST_CASE("input losses: a rotation that is read completely is not reported", "[node]") {
  const std::string how = GENERATE("rename", "copytruncate", "compress");
  const bool stopped = GENERATE(false, true);
  CAPTURE(how, stopped);
  agent_machine m("one\n");
  if (stopped) m.stop();
  m.write(app_log, "two\n");
  const std::string copy = how == "compress" ? "/var/log/app.log.1.gz" : "/var/log/app.log.1";
  if (how == "rename") {
    REQUIRE(m.host.disk().rename(app_log, copy));
  } else if (how == "copytruncate") {
    m.write(copy, "one\ntwo\n");
    m.truncate(app_log);
  } else {
    m.write(copy, packed("one\ntwo\n"));
    m.remove(app_log);
  }
  m.world.run_for(1s);
  m.write(app_log, "three\n");
  if (stopped) m.follow();
  m.world.run_for(1min);
  m.stop();
  m.remove(copy);
  m.follow();
  m.world.run_for(11min);
  CHECK(m.spool.kept.texts().size() == 3);
  CHECK(m.reported().empty());
}

TEST_CASE("input losses: a file that was read before it disappeared is not reported", "[node]") {
  agent_machine m("one\n");
  SECTION("it is deleted while the agent runs") {
    m.world.run_for(10min);
    m.remove(app_log);
  }
  SECTION("it is truncated while the agent runs") {
    m.truncate(app_log);
    m.world.run_for(truncation_noticed_within);
  }
  SECTION("it is deleted long after its last line, while the agent is stopped") {
    m.world.run_for(2h);
    m.stop();
    m.remove(app_log);
  }
  SECTION("it belongs to a container that is removed while the agent is stopped") {
    const std::string path = "/var/log/pods/shop_web-1_0123/web/0.log";
    m.write(path, format_rfc3339(m.env.clock.now()) + " stdout F done\n");
    m.world.run_for(20s);
    m.stop();
    m.remove(path);
    CHECK(m.spool.kept.texts().back() == "done");
  }
  m.world.run_for(20s);
  m.follow();
  m.world.run_for(11min);
  CHECK(m.reported().empty());
}

TEST_CASE("input losses: old lines are not reported if the user chose to skip them", "[node]") {
  agent_machine m;
  m.write(app_log, "one\n");
  m.world.run_for(25h);
  m.follow({.paths = {app_log}, .start = file_start::end});
  CHECK(m.spool.kept.texts().empty());
  CHECK(m.reported().empty());
}

TEST_CASE("input losses: other causes are reported under the same kinds", "[node]") {
  agent_machine m;
  SECTION("a damaged compressed file, whose topic is a template") {
    m.write("/var/log/a.gz", packed("one\ntwo\n").substr(0, 20));
    m.follow({.paths = {"/var/log/a.gz"}, .topic = "app-{host}"});
    m.status_with("/var/log/a.gz: the compressed file is damaged", "");
  }
  SECTION("a directory that is nested too deeply") {
    std::string path = "/var/log";
    for (int i = 0; i < 70; ++i) path += "/d";
    m.write(path + "/a.log", "one\n");
    m.follow();
    m.status_with("more than 64 levels deep");
  }
  SECTION("a long line on a socket") {
    socket_options how;
    how.at = {m.host.ip(), 5140};
    m.start(make_socket_input(m.env, how));
    m.world.run(send_over_tcp(m.env, how.at, std::string(1'500'000, 'x') + "\n"));
    m.status_with(":5140 were stored in several parts");
  }
  SECTION("a line that journald has split") {
    read_journal_entry(m, {"MESSAGE=x", "_LINE_BREAK=line-max", "_SYSTEMD_UNIT=db.service"});
    m.status_with("lines of db.service were stored in several parts");
  }
  SECTION("kernel messages that journald has missed") {
    read_journal_entry(
        m, {"MESSAGE=Missed 9 kernel messages", "MESSAGE_ID=e9bf28e6e834481bb6f48f548ad13606"});
    m.status_with("journald discarded some lines from the kernel");
  }
  SECTION("messages that RabbitMQ deleted from a stream") {
    read_queue(m, {{amqp_event::kind::deleted, {1, 40}, ""}});
    m.status_with("40 lines from queue jobs in time: RabbitMQ deleted");
  }
}

}  // namespace oklog::input::losses
