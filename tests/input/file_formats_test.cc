// Tests how a simulated agent recognizes the log formats of files and joins their entries.
#include <catch2/catch.hpp>

#include "input/file/entry_starts.h"
#include "input/file/file_state.h"
#include "input/memory_sink.h"
#include "oklog/base/text.h"
#include "oklog/input/files.h"
#include "testing/sim/world.h"

namespace oklog::input {
namespace {

using namespace std::chrono_literals;
using text_list = std::vector<std::string>;

constexpr const char* database_log = "/var/log/db.log";
const std::string failed_insert =
    "2001-01-02 12:45:57.913 UTC [937] shop@shop ERROR:  duplicate key\n"
    "2001-01-02 12:45:57.913 UTC [937] shop@shop STATEMENT:  insert into orders\n"
    "values (1)";
const std::string checkpoint = "2001-01-02 12:46:00.000 UTC [12] LOG:  checkpoint starting: time";

class format_machine {
 public:
  explicit format_machine(file_rule rule = {}) : rule_(std::move(rule)) {
    if (rule_.paths.empty()) rule_.paths = {database_log};
  }
  ~format_machine() { stop(); }

  void restart() {
    stop();
    input_ = std::make_unique<file_input>(host_.env(), std::vector{rule_});
    tasks_ = std::make_unique<env::task_group>(host_.env().loop);
    tasks_->spawn(run(input_.get(), &sink));
  }
  void stop() {
    if (!tasks_) return;
    tasks_->stop();
    world_.run(tasks_->join());
    tasks_.reset();
  }
  // Appends to the log, starts the agent if necessary, and lets the time pass.
  void write(std::string_view text, duration pause = 2s) {
    const std::string& path = rule_.paths.front();
    REQUIRE(disk().make_dirs(path.substr(0, path.rfind('/'))));
    auto file = disk().open_append(path);
    if (!file) file = disk().create(path);
    REQUIRE((*file)->append(text));
    if (!tasks_) restart();
    world_.run_for(pause);
  }
  // Returns the format label of each record.
  text_list formats() const {
    text_list names;
    for (const kept_record& record : sink.records()) {
      const std::string* name = sink.origin_of(record.stream).labels->find(format_label);
      names.push_back(name != nullptr ? *name : "");
    }
    return names;
  }
  void define(const std::string& layout) {
    const auto format = parse_format("name: shop\nentries: ['" + layout +
                                     "']\nsamples:\n  - text: 'order 1 paid: yes'\n");
    REQUIRE(format);
    REQUIRE(sink.log_formats.set_cluster_formats({*format}));
  }
  sim::disk& disk() { return host_.disk(); }
  source_status status() const { return input_->status().at(0); }

  memory_sink sink;

 private:
  static env::awaitable<void> run(file_input* in, memory_sink* to) { (void)co_await in->run(*to); }

  file_rule rule_;
  sim::world world_{1};
  sim::host& host_ = world_.add_host("db1");
  std::unique_ptr<file_input> input_;
  std::unique_ptr<env::task_group> tasks_;
};

text_list lines_in(std::string_view text) {
  const auto lines = split(text, '\n');
  return {lines.begin(), lines.end()};
}

}  // namespace

TEST_CASE("K56: a file's entries are the same wherever its writes and restarts fall", "[input]") {
  const text_list entries{"starting", "  please wait", failed_insert, checkpoint, failed_insert};
  const std::string text = join_with(entries, "\n") + "\n";
  for (std::size_t cut = 1; cut < text.size(); cut += 7) {
    INFO(cut);
    format_machine m;
    m.write(text.substr(0, cut), 300ms);
    if (cut % 2 == 0) m.stop();
    m.write(text.substr(cut));
    CHECK(m.sink.texts() == entries);
    CHECK(m.formats().back() == "postgresql");
  }
}

TEST_CASE("K56: a restart remembers the format, and that a file has none", "[input]") {
  // Without a hint, a line with this prefix would not identify the format.
  const std::string common = "2001-01-02 12:47:00.000 UTC app LOG:  ready\nfor work";
  format_machine known;
  known.write(checkpoint + "\n");
  known.restart();
  known.write("");
  CHECK(known.status().format == "postgresql");
  known.write(common + "\n");
  CHECK(known.sink.texts() == text_list{checkpoint, common});
  CHECK(known.formats() == text_list(2, "postgresql"));

  format_machine other;
  for (int i = 0; i < 5; ++i) other.write("{\"n\":" + std::to_string(i) + "}\n");
  other.restart();
  other.write(failed_insert + "\n");
  CHECK(other.formats() == text_list(8, ""));
}

TEST_CASE("K56: crashes lose and repeat no line while a custom format arrives and changes",
          "[input]") {
  format_machine m;
  prng random(56);
  std::string written;
  for (int i = 0; i < 60; ++i) {
    if (i == 20) m.define("order {id:number} paid: {message}");
    if (i == 40) m.define("order {id:number} paid: {answer:word}");
    const std::string entry = "order " + std::to_string(i) + " paid: yes\nby card\n";
    written += entry;
    m.write(entry, std::chrono::milliseconds(random.below(1500)));
    if (random.below(3) != 0) continue;
    m.stop();
    m.sink.lose_some(random, 3);
  }
  m.write("");
  CHECK(join_with(m.sink.texts(), "\n") + "\n" == written);
  CHECK(m.sink.texts().front() == "order 0 paid: yes");
  CHECK(m.sink.texts().back() == "order 59 paid: yes\nby card");
  CHECK(m.formats().back() == "shop");
}

TEST_CASE("K56: an agent with earlier state only labels formats until it is switched", "[input]") {
  file_rule system;
  system.is_system = true;
  format_machine m(system);
  m.sink.plant_state("files:/var/log/db.log", "1");
  CHECK(!m.sink.log_formats.restore(m.sink.states()));
  const std::string text = failed_insert + "\n\tand more";
  m.write(text + "\n");
  CHECK(m.sink.texts() == lines_in(text));
  CHECK(m.formats() == text_list(4, "postgresql"));

  m.stop();
  m.sink.log_formats.request_new_defaults();
  const std::optional<position> saved = m.sink.log_formats.restore(m.sink.states());
  REQUIRE(saved);
  m.sink.plant_state(saved->source, saved->state);
  m.sink.log_formats = {};
  CHECK(!m.sink.log_formats.restore(m.sink.states()));
  m.write(text + "\n");
  CHECK(m.sink.texts().size() == 5);
  CHECK(m.sink.texts().back() == text);
}

TEST_CASE("file formats: an input's own settings win over recognition", "[input]") {
  const auto read = [](std::string multiline, std::string format, std::vector<label> labels = {}) {
    file_rule rule;
    rule.multiline = std::move(multiline);
    rule.format = std::move(format);
    rule.labels = std::move(labels);
    format_machine m(rule);
    m.write(failed_insert + "\n");
    return std::to_string(m.sink.texts().size()) + " " + m.formats().front();
  };
  CHECK(read("", "") == "1 postgresql");
  CHECK(read("auto", "") == "1 postgresql");
  CHECK(read("none", "") == "3 postgresql");
  CHECK(read("^2001", "") == "2 postgresql");
  CHECK(read("", "none") == "3 ");
  CHECK(read("", "sshd") == "3 sshd");
  CHECK(read("", "unknown") == "3 ");
  CHECK(read("", "", {{std::string(format_label), "mine"}}) == "3 mine");
}

TEST_CASE("file formats: an entry that a rotation divides stays whole", "[input]") {
  format_machine m;
  const std::size_t cut = failed_insert.find('\n') + 1;
  m.write(checkpoint + "\n");
  m.write(failed_insert.substr(0, cut), 300ms);
  REQUIRE(m.disk().rename(database_log, "/var/log/db.log.1"));
  m.write(failed_insert.substr(cut) + "\n" + checkpoint + "\n", 10s);
  CHECK(m.sink.texts() == text_list{checkpoint, failed_insert, checkpoint});
}

TEST_CASE("file formats: each stream of a container has its own format", "[input]") {
  const auto wrapped = [](const std::string& stream, const std::string& text) {
    std::string lines;
    for (const std::string& line : lines_in(text)) {
      lines.append("2001-01-01T00:00:00.1Z ").append(stream).append(" F " + line + "\n");
    }
    return lines;
  };
  // Only the container's name makes this line identify the format.
  const std::string entry = "2001-01-02 12:47:00.000 UTC app ERROR:  no table\nnamed orders";
  format_machine m(file_rule{{"/var/log/pods/shop_db-0_1234/postgres/0.log"}});
  m.write(wrapped("stdout", "ready\n  for work") + wrapped("stderr", entry));
  CHECK(m.sink.texts() == text_list{"ready", "  for work", entry});
  CHECK(m.formats() == text_list{"", "", "postgresql"});
}

TEST_CASE("file formats: the saved format has the form of a checkpoint at offset 0", "[input]") {
  file_state state;
  state.offset = 4;
  state.note("one\n", 9);
  const std::string plain = to_text(state);
  state.log_formats[1] = stream_format({77, 88});
  CHECK(to_text(state).find(" 2 0 2 77 88 4 4 ") == plain.find(" 1 4 4 "));
  CHECK(parse_file_state(to_text(state)).value() == state);
}

TEST_CASE("entry joiner: the last entry waits until the caller declares it complete", "[input]") {
  entry_joiner joiner;
  const std::string text = failed_insert + "\n" + checkpoint;
  for (const std::string& line : lines_in(text)) joiner.add(line);
  const log_format* const format = format_set().find("postgresql").get();
  CHECK(joiner.take(format, false) == std::vector<std::size_t>{3});
  CHECK(joiner.take(format, false).empty());
  CHECK(joiner.take(format, true) == std::vector<std::size_t>{1});
  CHECK(joiner.waiting_bytes() == 0);
}

}  // namespace oklog::input
