#include <catch2/catch.hpp>
#include <deque>

#include "input/host_metrics.h"
#include "input/memory_sink.h"
#include "oklog/env/task_group.h"
#include "oklog/input/config.h"
#include "oklog/input/machine.h"
#include "testing/sim/world.h"

namespace oklog::input {
namespace {

using namespace std::chrono_literals;
using texts = std::vector<std::string>;

env::awaitable<void> run_machine(input* in, memory_sink* to) {
  (void)co_await in->run(*to);
}

// Runs one input on a simulated machine until the test ends.
class machine_at_work {
 public:
  machine_at_work() : host(world.add_host("a")), tasks_(host.env().loop) {}
  ~machine_at_work() { stop(); }
  void stop() {
    tasks_.stop();
    world.run(tasks_.join());
  }
  void start(std::unique_ptr<input> in) {
    is = std::move(in);
    tasks_.spawn(run_machine(is.get(), &kept));
  }
  env::awaitable<void> sending(env::endpoint to, std::string bytes) {
    auto made = co_await host.env().net.connect(to);
    REQUIRE(made);
    const auto written = co_await (*made)->write(bytes);
    REQUIRE(written);
    REQUIRE((*made)->shutdown_send());
    co_await host.env().loop.sleep(1s);
  }

  sim::world world{1};
  sim::host& host;
  memory_sink kept;
  std::unique_ptr<input> is;

 private:
  env::task_group tasks_;
};

void plant_figures(sim::disk& disk, std::uint64_t busy, std::uint64_t idle,
                   std::uint64_t received) {
  disk.plant_file("/proc/stat", "cpu  " + std::to_string(busy) + " 0 0 " + std::to_string(idle) +
                                    " 0 0 0 0 0 0\ncpu0 1 0 0 1\ncpu1 1 0 0 1\nintr 5\n");
  disk.plant_file("/proc/meminfo",
                  "MemTotal: 1000 kB\nMemFree: 1 kB\nMemAvailable: 250 kB\nSwapTotal: 0 kB\n");
  disk.plant_file("/proc/loadavg", "0.50 0.40 0.30 1/100 1\n");
  disk.plant_file("/proc/net/dev",
                  "Inter-| Receive\n face |bytes\n    lo: 9 9 9 9 9 9 9 9 9 9 9 9\n  eth0: " +
                      std::to_string(received) + " 1 0 0 0 0 0 0 500 1 0 0 0 0 0 0\n");
}

TEST_CASE(
    "host: CPU, memory and network usage is computed from successive samples and logged as fields",
    "[input]") {
  machine_at_work m;
  plant_figures(m.host.disk(), 100, 900, 1000);
  m.start(make_host_input(m.host.env(), {10s}));
  m.world.run_for(500ms);
  CHECK(m.kept.texts().empty());
  plant_figures(m.host.disk(), 175, 925, 3000);
  m.world.run_for(1s);
  const texts told = m.kept.texts();
  REQUIRE(told.size() == 3);
  CHECK(told[0] ==
        "metric=processor busy_percent=75.0 user_percent=75.0 system_percent=0.0 "
        "disk_wait_percent=0.0 cores=2 load=0.50");
  CHECK(told[1] ==
        "metric=memory used_percent=75.0 used_bytes=768000 total_bytes=1024000 swap_used_bytes=0");
  // The rate is just under 2000 per second because the measurements also take time.
  CHECK(told[2].starts_with("metric=network interface=eth0 received_bytes_per_second=199"));
  CHECK(told[2].ends_with(" sent_bytes_per_second=0 errors=0"));
  const mark first = m.kept.safe();
  m.world.run_for(9s);
  CHECK(m.kept.safe() == first);
  m.world.run_for(1s);
  CHECK(m.kept.safe() == first + 1);
  CHECK(m.is->status().front().error.empty());
}

TEST_CASE("host: the status reports metrics that cannot be read", "[input]") {
  machine_at_work m;
  m.start(make_host_input(m.host.env(), {10s}));
  m.world.run_for(5s);
  CHECK(m.kept.texts().empty());
  CHECK(m.is->status().front().error == "/proc/stat cannot be read");
}

TEST_CASE("socket: a port without a host listens only on the loopback address", "[input]") {
  for (const char* text : {"5140", ":5140", "tcp://:5140", "tcp://127.0.0.1:5140"}) {
    const auto s = parse_socket(text);
    REQUIRE(s);
    CHECK(format(s->at) == "127.0.0.1:5140");
    CHECK(!s->udp);
    CHECK(!is_open_to_others(*s));
  }
  CHECK(parse_socket("udp://:5140")->udp);
  CHECK(is_open_to_others(*parse_socket("tcp://0.0.0.0:5140")));
  CHECK(is_open_to_others(*parse_socket("udp://[::]:5140")));
  for (const char* text : {"", "tcp://", "logs", "127.0.0.1", "http://:80/x"})
    CHECK(!parse_socket(text));
}

TEST_CASE(
    "socket: lines are received over UDP and TCP, and data from different TCP clients is not mixed",
    "[input]") {
  for (const bool udp : {false, true}) {
    machine_at_work m;
    socket_options o;
    o.udp = udp;
    o.at = {m.host.ip(), 5140};
    o.is.topic = "programs";
    m.start(make_socket_input(m.host.env(), o));
    m.world.run_for(100ms);
    if (udp) {
      const auto from = m.host.env().net.bind_datagram({m.host.ip(), 0});
      REQUIRE(from);
      REQUIRE((*from)->send(o.at, "a\nb\n"));
      REQUIRE((*from)->send(o.at, "c"));
      m.world.run_for(1s);
    } else {
      m.world.run(m.sending(o.at, "a\nb\n"));
      m.world.run(m.sending(o.at, "c"));
    }
    CHECK(m.kept.texts() == texts{"a", "b", "c"});
    CHECK(m.kept.origin_of(m.kept.records().front().stream).topic == "programs");
    CHECK(m.is->status().front().lines == 3);
  }
}

env::awaitable<void> connect_many(env::environment env, env::endpoint to, std::size_t count,
                                  std::vector<std::unique_ptr<env::stream>>* open) {
  while (open->size() < count) {
    auto made = co_await env.net.connect(to);
    if (!made) co_return;
    open->push_back(std::move(*made));
  }
}

TEST_CASE("socket: the log names a rejected client, but not once per connection", "[input]") {
  machine_at_work m;
  socket_options o;
  o.at = {m.host.ip(), 5140};
  m.start(make_socket_input(m.host.env(), o));
  m.world.run_for(100ms);
  sim::host& client = m.world.add_host("client");
  std::vector<std::unique_ptr<env::stream>> open;
  m.world.run(connect_many(client.env(), o.at, 270, &open));
  m.world.run_for(1s);
  const auto names_client = [&](const sim::log_line& l) {
    return l.text.find("rejected a client") != std::string::npos &&
           l.text.find(client.ip()) != std::string::npos;
  };
  CHECK(std::ranges::count_if(m.host.log(), names_client) == 1);
}

// A stream that simulates the output and the exit status of a command.
class printed final : public env::stream {
 public:
  printed(std::string text, result<> end) : text_(std::move(text)), end_(std::move(end)) {}
  env::awaitable<result<std::size_t>> read_some(char* out, std::size_t size) override {
    const std::size_t n = text_.copy(out, size);
    text_.erase(0, n);
    if (n == 0 && !end_) co_return end_.error();
    co_return n;
  }
  env::awaitable<result<>> wait_readable() override { co_return result<>{}; }
  result<std::size_t> read_now(char*, std::size_t) override { return std::size_t{0}; }
  result<std::size_t> write_now(std::string_view) override { return fail(errc::invalid, ""); }
  env::awaitable<result<>> write(std::string_view) override { co_return result<>{}; }
  result<> shutdown_send() override { return {}; }
  void close(bool) override {}
  env::endpoint remote() const override { return {}; }

 private:
  std::string text_;
  result<> end_;
};

TEST_CASE("exec: a command is run again after it exits, and any failure is reported", "[input]") {
  machine_at_work m;
  int runs = 0;
  const auto start = [&runs](env::environment,
                             const std::string& command) -> result<std::unique_ptr<env::stream>> {
    const std::string text = command + std::to_string(++runs) + "\nmore\n";
    result<> end;
    if (runs == 2) end = fail(errc::invalid, "it ended with exit code 3");
    return std::unique_ptr<env::stream>(std::make_unique<printed>(text, end));
  };
  m.start(make_exec_input(m.host.env(), {"echo ", 60s}, start));
  m.world.run_for(1s);
  CHECK(m.kept.texts() == texts{"echo 1", "more"});
  CHECK(m.is->status().front().error.empty());
  m.world.run_for(60s);
  CHECK(m.kept.texts() == texts{"echo 1", "more", "echo 2", "more"});
  CHECK(m.is->status().front().error == "it ended with exit code 3");
  CHECK(m.is->status().front().lines == 4);
  m.world.run_for(60s);
  CHECK(runs == 3);
  CHECK(m.is->status().front().error.empty());
  m.stop();
  CHECK(runs == 3);  // Stopping the input between two runs does not start the command again.
}

result<> by_fleet(const std::string& text, const std::vector<std::string>& words) {
  return check_allowed({"x", text}, *parse_allowance(words));
}

TEST_CASE(
    "exec: a centrally managed input can never run commands, regardless of what else is allowed",
    "[input]") {
  const std::string exec = R"({"exec": "echo hello"})";
  for (const char* word : {"none", "all", "/", "kafka", "host", "socket"}) {
    const result<> refused = by_fleet(exec, {word});
    REQUIRE(!refused);
    CHECK(refused.error().what.starts_with("-fleet.allow on this machine does not allow exec"));
  }
  CHECK(!by_fleet(exec, {}));
  CHECK(by_fleet(exec, {"exec"}));
  CHECK(by_fleet(exec, {"exec", "all"}));
  CHECK(by_fleet(exec, {"all,exec"}));
}

TEST_CASE(
    "socket, host: a centrally managed input needs explicit permission to listen on a public port",
    "[input]") {
  const std::string open = R"({"socket": "tcp://0.0.0.0:5140"})";
  CHECK(by_fleet(R"({"host": {"interval": "30s"}})", {}));
  CHECK(by_fleet(R"({"socket": 5140})", {}));
  CHECK(!by_fleet(open, {}));
  CHECK(by_fleet(open, {"socket"}));
  CHECK(by_fleet(open, {"all"}));
  CHECK(!by_fleet(R"({"host": null})", {"none"}));
  CHECK(!by_fleet(R"({"socket": 5140})", {"none"}));
}

// A config source that is either remote or local.
class given_config final : public config_source {
 public:
  given_config(env::environment env, std::string text, bool local)
      : env_(env), text_(std::move(text)), local_(local) {}
  std::string name() const override { return "etcd"; }
  bool is_local() const override { return local_; }
  env::awaitable<result<std::string>> next(std::string known) override {
    if (known == text_) co_await env_.loop.sleep(24h);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "");
    co_return text_;
  }

 private:
  env::environment env_;
  std::string text_;
  bool local_;
};

TEST_CASE(
    "exec: an exec input in a config from etcd is rejected, but the config's other inputs still "
    "run",
    "[input]") {
  const std::string text =
      "inputs:\n  - path: /var/log/a.log\n  - {name: shell, exec: echo hello}\n";
  for (const auto& [local, word, sources] :
       {std::tuple(false, "all", 1U), std::tuple(false, "exec", 2U),
        std::tuple(true, "none", 2U)}) {
    machine_at_work m;
    m.host.disk().plant_file("/var/log/a.log", "a\n");
    agent_inputs_options o;
    o.source = std::make_unique<given_config>(m.host.env(), text, local);
    o.allowed = *parse_allowance({word});
    auto made = make_agent_inputs(m.host.env(), std::move(o));
    REQUIRE(made);
    m.start(std::move(*made));
    m.world.run_for(5s);
    CHECK(m.kept.texts() == texts{"a"});
    // The exec input is listed although a simulated machine cannot run it.
    CHECK(m.is->status().size() == sources);
  }
}

TEST_CASE("config: host, socket and exec inputs are parsed, and errors name the invalid key",
          "[input]") {
  const auto read = read_config(
      "inputs:\n  - host: {interval: 30s}\n    topic: figures\n  - host:\n"
      "  - socket: udp://:5140\n  - {exec: df -h, interval: 5m, name: disks}\n");
  REQUIRE(read);
  CHECK(read->others.size() == 4);
  const auto complaint = [](const std::string& entry) {
    const auto wrong = read_config("inputs:\n  - " + entry + "\n");
    return wrong ? std::string("none") : wrong.error().what;
  };
  CHECK(complaint("{host: {every: 3s}}") == "line 2: inputs[0].host: expected {interval: 10s}");
  CHECK(complaint("{exec: a, interval: 1ms}") ==
        "line 2: inputs[0].interval: expected a duration of at least one second, such as 10s");
  CHECK(complaint("{exec: a, path: b}").find("An exec input accepts exec, interval") !=
        std::string::npos);
  CHECK(complaint("{socket: somewhere}").find("is not a valid listen address") !=
        std::string::npos);
}

TEST_CASE("config: the files in a directory form one config, and errors name the invalid file",
          "[input]") {
  sim::world world(1);
  sim::disk& disk = world.add_host("a").disk();
  disk.plant_file("/etc/agent.d/10-web.yaml",
                  "---\nlabel: {env: prod}\ninputs: [{path: /a, name: a}]\n");
  disk.plant_file("/etc/agent.d/20-db.json", "[{\"path\": \"/b\", \"topic\": \"db\"}]");
  disk.plant_file("/etc/agent.d/.hidden", "no: [yaml");
  disk.plant_file("/etc/agent.d/30-old.yaml~", "no: [yaml");
  const auto read = load_config(disk, "/etc/agent.d");
  REQUIRE(read);
  CHECK(read->files.size() == 2);
  REQUIRE(read->flags.size() == 1);
  CHECK(read->flags.front().file == "10-web.yaml");
  CHECK(read->flags.front().line == 2);
  disk.plant_file("/etc/agent.d/40-more.yaml", "inputs: [{path: /c, name: a}]\n");
  const auto twice = load_config(disk, "/etc/agent.d");
  REQUIRE(!twice);
  CHECK(twice.error().what ==
        "/etc/agent.d: 40-more.yaml: line 1: inputs[0].name: duplicate input name \"a\"");
}

TEST_CASE("config: if a config file belongs to another program, the error message points this out",
          "[input]") {
  const auto why = [](const std::string& text) { return read_config(text).error().what; };
  CHECK(why(R"({"name": "nginx", "reader": {"log_path": "/a"}, "senders": [{"type": "file"}]})")
            .find("this looks like a logkit runner config") != std::string::npos);
  CHECK(why("[logs]\nlog_level = debug\nlog_path = ./logs\n\n[etcd]\naddr = 127.0.0.1:2379\n")
            .find("this looks like an INI file") != std::string::npos);
  CHECK(read_config("[]"));
  CHECK(read_config("[{path: /a}]\n"));
}

}  // namespace
}  // namespace oklog::input
