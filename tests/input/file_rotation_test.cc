// Samples the combinations of log formats, rotated names, ways to rotate, agent options and agent
// outages, and checks that each line is read once and in order. Other samples delete logs, and
// check that each line is read or its loss is reported. Set OKLOG_SEED and OKLOG_SEEDS to choose
// the samples, and OKLOG_TRACE to print their steps.
#include <algorithm>
#include <array>
#include <catch2/catch.hpp>
#include <cstdlib>
#include <map>

#include "input/full_sink.h"
#include "input/packed.h"
#include "input/told_disk.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/input/files.h"
#include "oklog/loss/log.h"
#include "testing/sim/world.h"

namespace oklog::input {
namespace {

using namespace std::chrono_literals;
using change_kind = env::dir_changes::event::kind;

const std::string rotating_log = "/var/log/shop/app.log";

// A simulated machine whose agent can be stopped and killed.
class rotation_machine {
 public:
  explicit rotation_machine(std::uint64_t seed = 1, bool notifies = true)
      : world_(seed), host_(world_.add_host("web1")), told_(host_), notifies_(notifies) {
    disk().set_clock([this] { return preserved_.value_or(now()); });
    pass(1h);
  }
  ~rotation_machine() { stop(); }

  void start(const file_rule& rule) {
    const env::environment env = losses_.environment(notifies_ ? told_.env() : host_.env());
    input_ = std::make_unique<file_input>(env, std::vector<file_rule>{rule});
    tasks_ = std::make_unique<env::task_group>(host_.env().loop);
    tasks_->spawn(run(input_.get(), &spool_));
  }
  void stop() {
    if (!tasks_) return;
    tasks_->stop();
    world_.run(tasks_->join());
    tasks_.reset();
    input_.reset();
  }
  void pass(duration d) { world_.run_for(d); }
  wall_time now() { return host_.env().clock.now(); }
  sim::disk& disk() { return host_.disk(); }
  memory_sink& kept() { return spool_.kept(); }
  void set_full(bool full) { spool_.full = full; }
  void overflow() { told_.overflow(); }
  std::vector<loss::entry> losses() { return losses_.entries(); }
  file_input& input() { return *input_; }

  // If `modified` is set, the file gets that modification time.
  void write(const std::string& path, std::string_view text,
             std::optional<wall_time> modified = {}) {
    preserved_ = modified;
    make_parent(path);
    auto f = disk().open_append(path);
    if (!f) told_.announce(change_kind::created, path);
    if (!f) f = disk().create(path);
    REQUIRE(f);
    REQUIRE((*f)->append(text));
    if (!text.empty()) told_.announce(change_kind::written, path);
    preserved_.reset();
  }
  void rename(const std::string& from, const std::string& to) {
    make_parent(to);
    REQUIRE(disk().rename(from, to));
    told_.announce(change_kind::renamed, to, from);
  }
  // The simulated disk cannot delete a directory, so the emptied directory is moved out of sight.
  void remove_tree(const std::string& path) {
    const auto entries = disk().list(path);
    REQUIRE(entries);
    for (const env::dir_entry& e : *entries) {
      const std::string inner = path + "/" + e.name;
      e.kind == env::file_kind::directory ? remove_tree(inner) : remove(inner);
    }
    REQUIRE(disk().rename(path, "/removed" + std::to_string(++removed_)));
  }
  // Syncs the directory, so that the next new file can reuse the inode.
  void remove(const std::string& path) {
    REQUIRE(disk().remove(path));
    REQUIRE(disk().sync_dir(path.substr(0, path.rfind('/'))));
  }
  void truncate(const std::string& path) {
    REQUIRE((*disk().open_append(path))->truncate(0));
    told_.announce(change_kind::written, path);
  }

  // Returns the paths that the status reports as skipped.
  std::vector<std::string> skipped() {
    std::vector<std::string> out;
    for (const source_status& s : input_->status()) {
      if ((s.error + s.note).starts_with("skipped: ")) out.push_back(s.name);
    }
    return out;
  }

 private:
  static env::awaitable<void> run(file_input* in, sink* to) { (void)co_await in->run(*to); }

  void make_parent(const std::string& path) {
    const std::string parent = path.substr(0, path.rfind('/'));
    if (parent.empty() || disk().facts_of(parent)) return;
    make_parent(parent);
    REQUIRE(disk().make_dirs(parent));
    told_.announce(change_kind::created, parent, "", true);
  }

  sim::world world_;
  sim::host& host_;
  told_disk told_;
  bool notifies_;
  std::optional<wall_time> preserved_;
  int removed_ = 0;
  metrics_registry metrics_;
  loss::log losses_{host_.env(), metrics_};
  full_sink spool_{host_.env().loop};
  std::unique_ptr<file_input> input_;
  std::unique_ptr<env::task_group> tasks_;
};

// Returns true if the entry states that lines are missing, and not only that they may be.
bool claims_loss(const loss::entry& e) {
  return e.code == "file_deleted" || e.code == "file_missed";
}

class rotation_sample {
 public:
  explicit rotation_sample(std::uint64_t seed)
      : random_(seed), machine_(seed, choose({"notified", "notified", "polled"}) == "notified") {
    rule_.paths = {pattern_};
    if (option_ == "multiline") rule_.multiline = "auto";
    if (option_ == "rate limit") rule_.bytes_a_second = 50'000;
    if (option_ == "allowed paths") rule_.within = allowed_paths{"/var/log"};
    if (option_ == "line time") rule_.time = line_time::line;
  }

  void run() {
    INFO(choices_);
    trace(choices_);
    const bool has_neighbour = pattern_ == rotating_log;
    if (has_neighbour) {
      machine_.write(neighbour, "another program's line\n");
      machine_.write(folder_ + "app-1999-01-01.log.gz", packed("an old archive\n"));
    }
    machine_.pass(1s);
    write();
    machine_.start(rule_);
    machine_.pass(15s);
    for (int round = 0; round < 3; ++round) {
      const std::string_view state = choose({"running", "stopped", "killed"});
      trace("the agent is " + std::string(state));
      if (state != "running") machine_.stop();
      machine_.kept().lose_some(random_, state == "killed" && round > 0 ? 3 : 0);
      for (std::uint64_t n = 1 + random_.below(3); n > 0; --n) {
        if (random_.chance(3, 4)) write();
        if (has_neighbour) machine_.write(neighbour, "another program's line\n");
        rotate();
        write();
      }
      if (state != "running" && random_.chance(1, 3)) machine_.pass(5min);
      trace("the agent runs");
      if (state != "running") machine_.start(rule_);
      machine_.pass(random_.chance(1, 3) ? random_.below(2000) * 1ms : 90s);
    }
    machine_.pass(150s);
    check();
  }

 private:
  static constexpr const char* neighbour = "/var/log/shop/app-777.log";

  std::string_view choose(std::initializer_list<std::string_view> all) {
    const std::string_view one = all.begin()[random_.below(all.size())];
    choices_.append(one).append(", ");
    return one;
  }
  void trace(const std::string& what) {
    if (std::getenv("OKLOG_TRACE") == nullptr) return;
    std::fprintf(stderr, "%s %s\n", timestamp().c_str(), what.c_str());
  }
  void pause() { machine_.pass((2 + random_.below(random_.chance(1, 4) ? 3000 : 200)) * 1ms); }

  std::string timestamp() {
    const auto ms = unix_ms(machine_.now());
    const std::time_t seconds = ms / 1000;
    std::tm parts{};
    std::array<char, 32> text{};
    std::strftime(text.data(), text.size(), "%FT%T", gmtime_r(&seconds, &parts));
    return std::string(text.data()) + "." + std::to_string(1000 + ms % 1000).substr(1) + "Z";
  }

  void write() {
    const std::string time = timestamp();
    std::string text;
    for (std::uint64_t n = 1 + random_.below(random_.chance(1, 2) ? 3 : 200); n > 0; --n) {
      const bool is_container = format_ == "docker" || format_ == "cri";
      const std::string stream = is_container && random_.chance(1, 50) ? "stderr" : "stdout";
      std::string line = "INFO order " + std::to_string(++lines_);
      if (format_ == "dated") line.insert(0, time + " ");
      written_[stream].push_back(line);
      if (format_ == "cri") line.insert(0, " F ").insert(0, stream).insert(0, time + " ");
      if (format_ == "docker") {
        line += '\n';
        line = json_text(ordered_json{{"log", line}, {"stream", stream}, {"time", time}});
      }
      text += line + "\n";
    }
    trace("write up to line " + std::to_string(lines_));
    machine_.write(rotating_log, text);
    pause();
  }

  // Returns the path of a rotated file. `number` is its position if the names shift.
  std::string name_of(int number) const {
    std::string name(naming_);
    const bool is_day = name.find("-01-#") != name.npos;
    name.replace(name.find('#'), 1, std::to_string(is_day ? 10 + number : number));
    return folder_ + name;
  }

  // Compresses in two steps, like a tool that takes some time.
  void compress(const std::string& from, const std::string& to) {
    const std::string bytes = packed(*machine_.disk().contents(from));
    const std::string target = compressor_ == "kubelet" ? to + ".tmp" : to + ".gz";
    std::optional<wall_time> modified;
    if (compressor_ == "gzip") modified = machine_.disk().facts_of(from)->modified;
    trace("compress " + from + " to " + target);
    machine_.write(target, bytes.substr(0, bytes.size() / 2));
    pause();
    machine_.write(target, bytes.substr(bytes.size() / 2), modified);
    if (compressor_ == "kubelet") machine_.rename(target, to + ".gz");
  }

  void rotate() {
    const bool shifts = naming_ == "app.log.#" || naming_ == "app.#.log";
    for (int n = shifts ? rotations_ : 0; n > 0; --n) {
      for (const std::string ending : {"", ".gz"}) {
        const std::string from = name_of(n) + ending;
        if (machine_.disk().facts_of(from)) machine_.rename(from, name_of(n + 1) + ending);
      }
    }
    ++rotations_;
    const std::string previous = name_of(shifts ? 2 : rotations_ - 1);
    if (compression_ == "delayed" && rotations_ > 1) {
      compress(previous, previous);
      machine_.remove(previous);
    }
    const std::string name = name_of(shifts ? 1 : rotations_);
    std::string plain = name;
    if (compression_ == "at once" && compressor_ == "logback") plain += "8217346501.tmp";
    trace("rotate to " + plain);
    if (compression_ == "direct") {
      compress(rotating_log, name);
    } else if (method_ == "rename") {
      machine_.rename(rotating_log, plain);
    } else {
      machine_.write(plain, *machine_.disk().contents(rotating_log));
      if (random_.chance(1, 2)) pause();
    }
    if (method_ == "truncate") {
      machine_.truncate(rotating_log);
    } else if (machine_.disk().facts_of(rotating_log)) {
      machine_.remove(rotating_log);
    }
    if (random_.chance(1, 2)) machine_.write(rotating_log, "");
    if (compression_ != "at once") return;
    if (random_.chance(1, 2)) write();
    compress(plain, name);
    machine_.remove(plain);
  }

  void check() {
    std::map<std::string, std::vector<std::string>> read;
    std::map<std::string, kept_record> previous;
    std::string misplaced;
    for (const kept_record& r : machine_.kept().records()) {
      const label_set& labels = *machine_.kept().origin_of(r.stream).labels;
      const std::string stream = labels.find("stream") ? *labels.find("stream") : "stdout";
      read[stream].push_back(r.text);
      // Queries sort by time, and keep the order of equal timestamps only within a stream.
      const kept_record before = std::exchange(previous[stream], r);
      const bool in_order = r.ms > before.ms || (r.ms == before.ms && r.stream == before.stream) ||
                            (r.ms == before.ms && labels.find("stream") != nullptr);
      if (misplaced.empty() && (!in_order || *labels.find(source_label) != rotating_log)) {
        misplaced = r.text + " of " + *labels.find(source_label) + " at " + std::to_string(r.ms) +
                    " follows " + before.text + " at " + std::to_string(before.ms);
      }
    }
    for (const auto& [stream, lines] : written_) {
      const auto [expected, got] = std::ranges::mismatch(lines, read[stream]);
      INFO(read[stream].size() << " of " << lines.size() << " lines of " << stream);
      CHECK((got == read[stream].end() ? "" : *got) == (expected == lines.end() ? "" : *expected));
    }
    INFO(misplaced);
    CHECK(misplaced.empty());
    CHECK(machine_.skipped().empty());
    for (const loss::entry& e : machine_.losses()) {
      INFO(loss::sentence_of(e));
      CHECK(!claims_loss(e));
    }
    CHECK(from_unix_ms(static_cast<std::int64_t>(machine_.input().read_until_ms())) + 30s >
          machine_.now());
  }

  prng random_;
  std::string choices_;
  std::string_view format_ = choose({"plain", "dated", "docker", "cri"});
  std::string_view naming_ =
      choose({"app.log.#", "app.log-2026-01-#", "app-#.log", "app.#.log", "app-2026-01-#.0.log",
              "app.2026-01-#_10-00-00_123.log", "2026-01-#/app.log"});
  std::string folder_ = "/var/log/shop/" + std::string(choose({"", "", "old/", "old/2026-01/"}));
  // "delete" copies the file and deletes it, so that the next live file may reuse the inode.
  std::string_view method_ = choose({"rename", "rename", "truncate", "delete"});
  std::string_view compression_ = choose({"none", "at once", "delayed", "direct"});
  std::string_view compressor_ = choose({"gzip", "library", "kubelet", "logback"});
  std::string pattern_{choose({rotating_log, "/var/log/shop/*.log", "/var/log/shop"})};
  std::string_view option_ =
      choose({"defaults", "multiline", "rate limit", "allowed paths", "line time"});
  rotation_machine machine_;
  file_rule rule_;
  std::map<std::string, std::vector<std::string>> written_;  // By stream.
  int lines_ = 0;
  int rotations_ = 0;
};

// Lets logs come, rotate and go while the agent runs, is blocked by a full spool, or is frozen.
class churn_sample {
 public:
  explicit churn_sample(std::uint64_t seed) : random_(seed), machine_(seed) {}

  void run() {
    for (const std::string root : {"/docker", "/var/log/pods", "/jobs", "/flat"}) {
      machine_.write(root + "/other", "");
    }
    machine_.start(rule_);
    machine_.pass(2s);
    for (int round = 0; round < 3; ++round) {
      constexpr std::array<std::string_view, 7> states{
          "running", "full", "full", "frozen", "frozen", "overflowed", "full and restarted"};
      run_round(states[random_.below(states.size())]);
    }
    machine_.pass(90s);
    check();
  }

 private:
  struct log {
    std::string path;
    std::string directory;  // It is removed together with the log, unless it is empty.
    std::string format;
    bool removed = false;
    bool at_risk = false;  // True if the agent did not always have a chance to read it.
    std::vector<std::string> lines = {};
  };

  void note(const std::string& step) {
    history_ += step + "\n";
    if (std::getenv("OKLOG_TRACE") != nullptr) std::fprintf(stderr, "%s\n", step.c_str());
  }

  void run_round(std::string_view state) {
    note("the agent is " + std::string(state));
    // No time passes for a frozen agent, so it learns of all changes at once.
    frozen_ = state == "frozen" || state == "overflowed";
    risky_ = frozen_ || state == "full and restarted";
    machine_.set_full(state.starts_with("full"));
    machine_.write("/flat/busy.log", "blocks the reader\n");
    machine_.pass(1s);
    for (std::uint64_t steps = 2 + random_.below(10); steps > 0; --steps) {
      log* const chosen = logs_.empty() ? nullptr : &logs_[random_.below(logs_.size())];
      const bool is_new = chosen == nullptr || chosen->removed || random_.chance(1, 5);
      if (is_new && logs_.size() == 12) continue;
      change(is_new ? create() : *chosen);
    }
    if (state == "overflowed") machine_.overflow();
    if (state == "full and restarted") {
      machine_.pass(15s);
      machine_.stop();
      machine_.start(rule_);
    }
    if (state == "full" && random_.chance(1, 3)) machine_.pass(12min);
    machine_.set_full(false);
    machine_.pass(30s);
  }

  log& create() {
    const std::string name = "job" + std::string(1, static_cast<char>('a' + logs_.size()));
    const std::string id = std::string(62, 'a') + std::to_string(10 + logs_.size());
    const std::string pod = "/var/log/pods/shop_" + name + "_0123";
    const std::array<log, 4> kinds{
        log{"/docker/" + id + "/" + id + "-json.log", "/docker/" + id, "docker"},
        log{pod + "/main/0.log", pod, "cri"},
        log{"/jobs/" + name + "/out.log", "/jobs/" + name, "plain"},
        log{"/flat/" + name + ".log", "", "plain"}};
    log& l = logs_.emplace_back(kinds[random_.below(kinds.size())]);
    note("create " + l.path);
    if (l.format == "docker") {
      machine_.write(l.directory + "/config.v2.json", R"({"Name":"/)" + name + R"("})");
    }
    machine_.write(l.path, "");
    pause();
    return l;
  }

  void change(log& l) {
    l.at_risk = l.at_risk || risky_;
    write(l);
    for (std::uint64_t n = random_.chance(1, 2) ? random_.below(6) : 0; n > 0; --n) {
      note("rotate " + l.path);
      if (machine_.disk().facts_of(l.path + ".2")) machine_.remove(l.path + ".2");
      if (machine_.disk().facts_of(l.path + ".1")) machine_.rename(l.path + ".1", l.path + ".2");
      machine_.rename(l.path, l.path + ".1");
      machine_.write(l.path, "");
      if (random_.chance(1, 2)) pause();
      write(l);
    }
    if (!random_.chance(1, 3)) return;
    note("remove " + l.path);
    l.removed = true;
    if (!l.directory.empty()) return machine_.remove_tree(l.directory);
    for (const char* ending : {"", ".1", ".2"}) {
      if (machine_.disk().facts_of(l.path + ending)) machine_.remove(l.path + ending);
    }
  }

  void write(log& l) {
    const std::string time = format_rfc3339(machine_.now());
    std::string line = l.lines.emplace_back("order " + std::to_string(++lines_));
    note("write " + line + " to " + l.path);
    if (l.format == "cri") line.insert(0, time + " stdout F ");
    if (l.format == "docker") {
      line = json_text(ordered_json{{"log", line + "\n"}, {"stream", "stdout"}, {"time", time}});
    }
    machine_.write(l.path, line + "\n");
    pause();
  }

  void pause() {
    if (!frozen_) machine_.pass(1s + random_.below(random_.chance(1, 5) ? 12'000 : 500) * 1ms);
  }

  void check() {
    INFO(history_);
    std::map<std::string, int> times;
    for (const kept_record& r : machine_.kept().records()) {
      ++times[r.text];
      const label_set& labels = *machine_.kept().origin_of(r.stream).labels;
      const auto l = std::ranges::find(logs_, *labels.find(source_label), &log::path);
      if (l == logs_.end() || l->format != "docker" || l->at_risk) continue;
      CHECK(labels.find("container")->starts_with("job"));
    }
    const std::vector<loss::entry> losses = machine_.losses();
    for (const log& l : logs_) {
      std::string lost;
      for (const std::string& line : l.lines) {
        INFO(line);
        CHECK(times[line] <= 1);
        if (times[line] == 0) lost += line + ", ";
      }
      INFO(l.path << " has lost: " << lost);
      bool reported = false;
      for (const loss::entry& e : losses) {
        INFO(loss::sentence_of(e));
        const bool names_log = e.subject == l.path || e.subject == l.directory;
        const bool is_overflow = e.subject.find('*') != std::string::npos;
        reported = reported || names_log || is_overflow;
        if (names_log) CHECK(l.at_risk);
        if (names_log && claims_loss(e)) CHECK(!lost.empty());
      }
      if (!lost.empty()) CHECK((l.at_risk && reported));
    }
  }

  prng random_;
  rotation_machine machine_;
  file_rule rule_{
      {"/docker/*/*-json.log", "/var/log/pods/*/*/*.log", "/jobs/**/*.log", "/flat/*.log"}};
  std::vector<log> logs_;
  std::string history_;
  bool frozen_ = false;
  bool risky_ = false;
  int lines_ = 0;
};

template <class Sample>
void run_samples(std::uint64_t count) {
  const auto setting = [](const char* variable, std::uint64_t otherwise) {
    const char* text = std::getenv(variable);
    return text != nullptr ? parse_number<std::uint64_t>(text).value_or(otherwise) : otherwise;
  };
  const std::uint64_t first = setting("OKLOG_SEED", 1);
  for (std::uint64_t seed = first; seed < first + setting("OKLOG_SEEDS", count); ++seed) {
    INFO("seed " << seed);
    Sample(seed).run();
  }
}

using order_lines = std::vector<std::string>;

// Returns the lines "order FROM" to "order TO" as text.
std::string orders(int from, int to) {
  std::string text;
  for (int i = from; i <= to; ++i) text += "order " + std::to_string(i) + "\n";
  return text;
}

std::string text_read(rotation_machine& m, const std::string& source = rotating_log) {
  std::string text;
  for (const kept_record& r : m.kept().records()) {
    if (*m.kept().origin_of(r.stream).labels->find(source_label) == source) text += r.text + "\n";
  }
  return text;
}

// Lets the agent read orders 1 to 200, and stops it.
void read_first_orders(rotation_machine& m, const file_rule& rule) {
  m.write(rotating_log, orders(1, 200));
  m.start(rule);
  m.pass(5s);
  m.stop();
  m.pass(1s);
}

}  // namespace

TEST_CASE("K4: every common way to rotate a log keeps each line once and in order", "[input]") {
  run_samples<rotation_sample>(120);
}

TEST_CASE("rotation: logs that come and go are read, or else their loss is reported", "[input]") {
  run_samples<churn_sample>(60);
}

TEST_CASE("rotation: a file that is renamed or compressed while the spool is full is read once",
          "[input]") {
  const bool found_empty = GENERATE(false, true);
  const bool compresses = GENERATE(false, true);
  CAPTURE(found_empty, compresses);
  rotation_machine m;
  m.set_full(true);
  m.write("/var/log/shop/busy.log", "blocks the reader\n");
  m.start({{"/var/log/shop/*.log"}});
  m.pass(1s);
  m.write("/var/log/shop/busy.log", "blocks the other reader\n");
  m.write("/var/log/shop/other.log", "blocks the other reader\n");
  m.pass(1s);
  m.write(rotating_log, found_empty ? "" : orders(1, 1));
  m.pass(1s);
  m.write(rotating_log, orders(found_empty ? 1 : 2, 3));
  if (compresses) {
    m.write(rotating_log + ".1.gz", packed(orders(1, 3)));
    m.remove(rotating_log);
  } else {
    m.rename(rotating_log, "/var/log/shop/done.log");
  }
  m.pass(30s);
  m.set_full(false);
  m.pass(90s);
  CHECK(text_read(m) + text_read(m, "/var/log/shop/done.log") == orders(1, 3));
  CHECK(std::ranges::none_of(m.losses(), claims_loss));
}

TEST_CASE("rotation: an idle log that is written and deleted at once is read or reported",
          "[input]") {
  const bool is_container = GENERATE(false, true);
  const std::string path = is_container ? "/var/log/pods/shop_job_01/main/0.log" : rotating_log;
  rotation_machine m;
  m.write(path, "");
  m.start({{"/var/log/**/*.log"}});
  m.pass(1min);
  m.write(path, orders(1, 1));
  m.remove(path);
  m.pass(1min);
  CHECK(text_read(m, path) == (is_container ? orders(1, 1) : ""));
  REQUIRE(m.losses().size() == (is_container ? 0 : 1));
  if (!is_container) CHECK(m.losses()[0].code == "file_unseen");
}

TEST_CASE("rotation: a large deleted file is closed and reported while the spool stays full",
          "[input]") {
  rotation_machine m;
  m.write("/var/log/shop/busy.log", "");
  m.start({{"/var/log/shop/*.log"}});
  m.pass(1s);
  m.set_full(true);
  m.write("/var/log/shop/busy.log", "blocks the reader\n");
  m.pass(1s);
  m.write(rotating_log, orders(1, 3));
  m.write("/var/log/shop/large.log", "first\n");
  m.pass(1s);
  REQUIRE((*m.disk().open_append("/var/log/shop/large.log"))->truncate(270'000'000));
  for (const char* name : {"large", "app"}) m.remove("/var/log/shop/" + std::string(name) + ".log");
  m.pass(2min);
  REQUIRE(m.losses().size() == 1);
  CHECK_THAT(loss::sentence_of(m.losses()[0]),
             Catch::Contains("large.log") && Catch::Contains("at least 270000000 bytes"));
  m.set_full(false);
  m.pass(30s);
  CHECK(text_read(m) == orders(1, 3));
}

TEST_CASE("rotation: short-lived paths that cannot hold unread lines are not reported", "[input]") {
  rotation_machine m;
  m.write(rotating_log, orders(1, 3));
  m.start({{"/var/log/shop/*.log"}});
  m.pass(20s);
  SECTION("an empty file") {
    m.write("/var/log/shop/lock.log", "");
    m.remove("/var/log/shop/lock.log");
  }
  SECTION("a file that is renamed to another matching name") {
    m.write("/var/log/shop/new.log", orders(4, 5));
    m.rename("/var/log/shop/new.log", "/var/log/shop/done.log");
  }
  SECTION("a directory that the pattern does not enter") {
    m.write("/var/log/shop/tmp/a.log", orders(4, 5));
    m.remove_tree("/var/log/shop/tmp");
  }
  SECTION("a log that is deleted and begun again") {
    m.remove(rotating_log);
    m.write(rotating_log, orders(4, 5));
  }
  SECTION("a log that is replaced by an empty file several times") {
    for (int i = 0; i < 3; ++i) {
      m.remove(rotating_log);
      m.write(rotating_log, "");
    }
  }
  SECTION("a log that is truncated") { m.truncate(rotating_log); }
  m.pass(1min);
  CHECK(m.losses().empty());
}

TEST_CASE("rotation: a file with a similar name is not sent while the log has not rotated",
          "[input]") {
  const std::string name = GENERATE("app-2.log", "app-2.log.gz", "app-2026-01-02.log",
                                    "old/app-2.log.gz", "app.log.7.gz", "other-2.log.gz");
  CAPTURE(name);
  const file_rule rule{{rotating_log}};
  rotation_machine m;
  read_first_orders(m, rule);
  m.write("/var/log/shop/" + name, name.ends_with(".gz") ? packed("secret\n") : "secret\n");
  m.start(rule);
  m.pass(3min);
  m.rename(rotating_log, rotating_log + ".1");
  m.write(rotating_log, orders(201, 202));
  m.pass(3min);
  CHECK(m.kept().texts().size() == 202);
  CHECK(m.skipped().size() == (name == "app.log.7.gz" ? 1 : 0));
}

TEST_CASE("rotation: another program's log that appears during a rotation is not sent", "[input]") {
  const std::string name = GENERATE("app-2.log", "app-2.log.1.gz", "app-2.log-20260102.gz",
                                    "other/app.log.1.gz", ".hidden/app.log.1.gz");
  CAPTURE(name);
  const file_rule rule{{rotating_log}};
  rotation_machine m;
  read_first_orders(m, rule);
  m.rename(rotating_log, rotating_log + ".1");
  m.write("/var/log/shop/app-2.log", "secret\n");
  m.write("/var/log/shop/other/app.log", "secret\n");
  m.write("/var/log/shop/" + name, name.ends_with(".gz") ? packed("secret\n") : "secret\n");
  m.write(rotating_log, orders(201, 202));
  m.start(rule);
  m.pass(3min);
  CHECK(m.kept().texts().size() == 202);
  CHECK(m.skipped().empty());
}

TEST_CASE("rotation: a probable copy without proof is reported until it is removed or matched",
          "[input]") {
  const std::string name = GENERATE("app-2.log", "app.log.1.xz");
  const std::string path = "/var/log/shop/" + name;
  const file_rule rule{{rotating_log}};
  rotation_machine m;
  read_first_orders(m, rule);
  m.remove(rotating_log);
  m.write(path, name.ends_with(".xz") ? std::string("\xfd"
                                                    "7zXZ\0....",
                                                    10)
                                      : orders(201, 300));
  m.write(rotating_log, orders(301, 302));
  m.start(rule);
  m.pass(20min);
  CHECK(m.kept().texts().size() == 202);
  CHECK(m.skipped() == order_lines{path});
  if (name.ends_with(".xz")) {
    m.remove(path);
  } else {
    m.input().configure({{{"/var/log/shop/*.log"}}});
  }
  m.pass(1min);
  CHECK(m.skipped().empty());
  CHECK(m.kept().texts().size() == (name.ends_with(".xz") ? 202 : 302));
}

TEST_CASE("rotation: copies that are excluded or outside the allowed paths are not read",
          "[input]") {
  const std::string how = GENERATE("excluded", "excluded folder", "outside", "outside folder");
  const bool renamed = GENERATE(false, true);
  CAPTURE(how, renamed);
  file_rule rule{{rotating_log}};
  if (how.starts_with("excluded")) rule.exclude = {"*.log.[0-9]", "old"};
  if (how.starts_with("outside")) rule.within = allowed_paths{"/var/log/shop/*.log"};
  const bool in_folder = how.ends_with("folder");
  const std::string copy = in_folder ? "/var/log/shop/old/app-1.log" : rotating_log + ".1";
  rotation_machine m;
  read_first_orders(m, rule);
  m.write(rotating_log, "secret\n");
  if (renamed) {
    m.rename(rotating_log, copy);
  } else {
    m.write(copy, *m.disk().contents(rotating_log));
    m.truncate(rotating_log);
  }
  m.write(rotating_log, orders(201, 202));
  m.start(rule);
  m.pass(3min);
  CHECK(text_read(m) == orders(1, 202));
  CHECK(m.skipped() == (in_folder ? order_lines{} : order_lines{copy}));
}

TEST_CASE("rotation: two files with equal text that are both being written are separate logs",
          "[input]") {
  const std::string twin =
      "/var/log/shop/" +
      std::string(GENERATE("app-2.log", "app.log.2", "app-2026-01-02.log", "x/app.log"));
  const int head_start = GENERATE(0, 3, 200);
  CAPTURE(twin, head_start);
  rotation_machine m;
  m.write(rotating_log, orders(1, head_start));
  m.start({{"/var/log/shop"}});
  m.pass(5s);
  m.write(twin, orders(1, head_start));
  for (int i = head_start + 1; i <= head_start + 30; ++i) {
    for (const std::string& path : {rotating_log, twin}) m.write(path, orders(i, i));
    m.pass(1s);
  }
  m.pass(1min);
  CHECK(text_read(m) == orders(1, head_start + 30));
  CHECK(text_read(m, twin) == orders(1, head_start + 30));
}

TEST_CASE("rotation: copies that have their date only in the folder's name are sent", "[input]") {
  const std::string folder = GENERATE("/var/log/shop/2026-01-0", "/var/log/shop/old/2026/01/0");
  const bool compressed = GENERATE(false, true);
  CAPTURE(folder, compressed);
  const file_rule rule{{rotating_log}};
  rotation_machine m;
  read_first_orders(m, rule);
  for (int day = 1; day <= 3; ++day) {
    m.write(rotating_log, orders(191 + 10 * day, 200 + 10 * day));
    const std::string copy = folder + std::to_string(day) + "/app.log";
    if (compressed) {
      m.write(copy + ".gz", packed(*m.disk().contents(rotating_log)));
      m.remove(rotating_log);
    } else {
      m.rename(rotating_log, copy);
    }
    m.pass(1s);
  }
  m.write(rotating_log, orders(231, 232));
  m.start(rule);
  m.pass(3min);
  CHECK(text_read(m) == orders(1, 232));
}

TEST_CASE("rotation: a live log in a dated folder is a separate log", "[input]") {
  const std::string daily = "/var/log/shop/2026-01-02/app.log";
  const bool followed = GENERATE(false, true);
  const file_rule rule{{followed ? "/var/log/shop" : rotating_log}};
  rotation_machine m;
  read_first_orders(m, rule);
  m.start(rule);
  for (int i = 201; i <= 230; ++i) {
    m.write(rotating_log, orders(i, i));
    m.write(daily, orders(i + 300, i + 300));
    m.pass(1s);
  }
  m.pass(1min);
  CHECK(text_read(m) == orders(1, 230));
  CHECK(text_read(m, daily) == (followed ? orders(501, 530) : ""));
}

TEST_CASE("rotation: a log whose own name contains a number can be rotated", "[input]") {
  const std::string suffix = GENERATE(".1.gz", "-20260102.gz");
  const std::string log = "/var/log/shop/app-2.log";
  const file_rule rule{{GENERATE("/var/log/shop/*.log", "/var/log/shop")}};
  rotation_machine m;
  m.write(log, orders(501, 600));
  read_first_orders(m, rule);
  m.write(log + suffix, packed(orders(501, 610)));
  m.truncate(log);
  m.write(log, orders(611, 612));
  m.start(rule);
  m.pass(3min);
  CHECK(text_read(m) == orders(1, 200));
  CHECK(text_read(m, log) == orders(501, 612));
}

TEST_CASE("rotation: a matching archive with another name or directory is recognised by its text",
          "[input]") {
  const std::string archive = GENERATE("/var/log/old/app.log.1.gz", "/var/log/shop/2026-01-02.gz");
  const bool running = GENERATE(false, true);
  CAPTURE(archive, running);
  const file_rule rule{{"/var/log"}};
  rotation_machine m;
  read_first_orders(m, rule);
  if (running) m.start(rule);
  m.pass(5s);
  m.write(archive, packed(orders(1, 210)));
  m.remove(rotating_log);
  if (!running) m.start(rule);
  m.pass(3min);
  CHECK(m.kept().texts().size() == 210);
  CHECK(text_read(m) == orders(1, 210));
}

TEST_CASE("rotation: a container's position that version 0.5.0 saved without hashes still works",
          "[input]") {
  const bool rotated = GENERATE(false, true);
  const auto lines = [](int from, int to) {
    std::string text;
    for (int i = from; i <= to; ++i) {
      text +=
          "2026-01-01T00:00:" + std::to_string(i) + "Z stdout F order " + std::to_string(i) + "\n";
    }
    return text;
  };
  rotation_machine m;
  m.write(rotating_log, lines(10, 19));
  const auto facts = m.disk().facts_of(rotating_log);
  const std::string size = std::to_string(rotating_log.size());
  const std::string state = "1 " + std::to_string(facts->device) + " " +
                            std::to_string(facts->inode) + " 1 1 0 1 " +
                            std::to_string(facts->bytes) + " 0 0 5 0 0 1767225619000 0 0 0 " +
                            size + " " + size + " " + rotating_log + rotating_log;
  m.kept().plant_state("file:1", state);
  m.kept().plant_state("files:" + rotating_log, std::to_string(unix_ms(m.now())));
  m.pass(1s);
  m.write(rotating_log, lines(20, 21));
  if (rotated) {
    m.write(rotating_log + ".1.gz", packed(lines(10, 21)));
    m.truncate(rotating_log);
  }
  m.write(rotating_log, lines(22, 40));
  m.start({{rotating_log}});
  m.pass(1min);
  CHECK(text_read(m) == orders(20, 40));
}

}  // namespace oklog::input
