#include "oklog/input/config.h"

#include <catch2/catch.hpp>

#include "input/memory_sink.h"
#include "testing/sim/world.h"

namespace oklog::input {
namespace {

using namespace std::chrono_literals;

std::string complaint(std::string_view text) {
  const auto read = read_config(text);
  return read ? "none" : read.error().what;
}

env::awaitable<void> run_to(input* in, memory_sink* to) {
  (void)co_await in->run(*to);
}

}  // namespace

TEST_CASE("config: a config file can set flags and define inputs", "[input]") {
  const auto read = read_config(R"(
ingesters: [n1, "n2:7651"]
spool.size: 33554432
label: {env: prod}
tls: {ca: /etc/oklog/ca.pem}
inputs:
  - path: /var/log/**/*.log
    exclude: ["*.tmp.log", /var/log/private/**]
    topic: web
    labels: {team: shop}
    start: end
    multiline: auto
    time: line
    limit: 2MB
  - paths: [/srv/a, /srv/b]
)");
  REQUIRE(read);
  CHECK(read->flags == std::vector<config_flag>{{"", "n1", 2},
                                                {"", "n2:7651", 2},
                                                {"spool.size", "33554432", 3},
                                                {"label", "env=prod", 4},
                                                {"tls.ca", "/etc/oklog/ca.pem", 5}});
  REQUIRE(read->files.size() == 2);
  const file_rule& web = read->files[0];
  CHECK(web.paths == std::vector<std::string>{"/var/log/**/*.log"});
  CHECK(web.exclude.size() == 2);
  CHECK(web.topic == "web");
  CHECK(web.labels == std::vector<label>{{"team", "shop"}});
  CHECK(web.start == file_start::end);
  CHECK(web.time == line_time::line);
  CHECK(web.bytes_a_second == 2'000'000);
  CHECK(read->files[1].paths.size() == 2);
}

TEST_CASE("config: a LogAgent JSON file and an empty file are both valid config files", "[input]") {
  const auto read = read_config(
      "[{\"path\": \"/var/log/a.log\", \"topic\": \"a\"},\n"
      " {\"path\": \"/var/log/b.log\", \"topic\": \"b\"}]\n");
  REQUIRE(read);
  REQUIRE(read->files.size() == 2);
  CHECK(read->files[1].paths == std::vector<std::string>{"/var/log/b.log"});
  CHECK(read->files[1].topic == "b");
  CHECK(read_config(""));
}

TEST_CASE("config: an error message includes the line number, the key and the expected value",
          "[input]") {
  CHECK(complaint("inputs:\n  - path: /a\n    strat: end\n") ==
        "line 3: inputs[0].strat: unknown key. A file input accepts name, path, exclude, topic, "
        "labels, start, time, zone, multiline, format, limit and pod_labels");
  CHECK(complaint("inputs:\n  - path: /a\n    start: middle\n") ==
        "line 3: inputs[0].start: \"middle\" is not one of auto, beginning, end");
  CHECK(complaint("inputs:\n  - topic: a\n") == "line 2: inputs[0]: no path was specified");
  CHECK(complaint("inputs:\n  - path: /a\n    limit: fast\n") ==
        "line 3: inputs[0].limit: \"fast\" is not a valid size. Use a value such as 2MB");
  CHECK(complaint("inputs:\n  - path: /a\n    multiline: \"(\"\n").find("line 3: inputs[0]: ") ==
        0);
  CHECK(complaint("inputs: /var/log\n") ==
        "line 1: inputs: expected a list of inputs, each with a path");
  CHECK(complaint("inputs:\n  - {name: a, path: /a}\n  - {name: a, journal: this}\n") ==
        "line 3: inputs[1].name: duplicate input name \"a\"");
  CHECK(complaint("a: [1\n").find("line ") == 0);
}

TEST_CASE("config: common copy-and-paste mistakes get a specific explanation", "[input]") {
  CHECK(complaint("inputs:\n\t- path: /a\n") ==
        "line 2: the line is indented with a tab, but YAML requires spaces");
  CHECK(complaint("inputs:\n  - path:\xc2\xa0/a\n    topic: a\n")
            .ends_with("the line contains a non-breaking space, probably copied from a web page. "
                       "Replace it with a normal space"));
  CHECK(complaint("inputs:\n  - path: /a\n    \xc2\xa0topic: a\n")
            .starts_with("line 3: the line contains a non-breaking space"));
  CHECK(complaint("```yaml\ninputs:\n  - path: /a\n```\n") ==
        "line 1: the line is a Markdown code fence that was copied with the config. Remove it");
  CHECK(complaint("{\"inputs\": []}\n,\n") ==
        "line 2: unexpected punctuation, such as a stray comma. Remove it");
  const auto twice =
      read_config("inputs:\n  - path: /a\n    topic: a\n    path: /b\n    topic: b\n");
  REQUIRE(twice);
  CHECK(twice->files[0].paths.size() == 2);
  CHECK(twice->files[0].topic == "b");
  CHECK(twice->mistakes == std::vector<std::string>{"line 5: topic: this key appears twice"});
}

TEST_CASE("config: the multiline setting accepts all YAML spellings of true and false", "[input]") {
  const auto read_as = [](const std::string& typed) {
    const auto read = read_config("inputs:\n  - path: /a\n    multiline: " + typed + "\n");
    REQUIRE(read);
    return read->files[0].multiline;
  };
  for (const char* no : {"false", "No", "none", "OFF", "'false'"}) CHECK(read_as(no) == "none");
  CHECK(read_as("\"\"").empty());
  for (const char* yes : {"true", "Yes", "on", "auto"}) CHECK(read_as(yes) == "auto");
  CHECK(read_as("dated") == "dated");
  CHECK(read_as("'^no'") == "^no");
}

TEST_CASE("config: if the config file is in INI format, the error message points this out",
          "[input]") {
  for (const char* ini :
       {"[kafka]\naddress = k1:9092\n", "; of the agent\n\n[etcd]\r\naddress=e1;e2\r\n",
        "# agent\nkafka_addr = k1:9092\n", "topic=a"}) {
    INFO(ini);
    CHECK(complaint(ini).find("this looks like an INI file, such as LogAgent's") == 0);
  }
  for (const char* good :
       {"[]", " [ ] ", "# nothing\n", "token.file: a=b\n", "[{\"path\": \"/a=b\"}]"}) {
    INFO(good);
    CHECK(read_config(good));
  }
}

TEST_CASE("config: arbitrary text is parsed or rejected without a crash", "[input]") {
  prng random(5);
  const std::string seed = "inputs:\n  - path: [/a, /b]\n    labels: {a: b}\nlabel: {x: y}\n";
  for (int i = 0; i < 3000; ++i) {
    std::string text = seed;
    for (std::size_t n = 1 + random.below(4); n > 0; --n) {
      text[random.below(text.size())] = static_cast<char>(random.below(128));
    }
    (void)read_config(text);
  }
  CHECK(read_config(seed));
}

TEST_CASE("config: a changed config is reloaded, and an invalid one is ignored", "[input]") {
  sim::world world(1);
  sim::host& host = world.add_host("a");
  sim::disk& disk = host.disk();
  const std::string path = "/etc/agent.yaml";
  disk.plant_file(path, "inputs: [{path: /var/log/a.log}]\n");
  disk.plant_file("/var/log/a.log", "a\n");
  disk.plant_file("/var/log/b.log", "b\n");
  memory_sink kept;
  agent_inputs_options options;
  options.config = *load_config(disk, path);
  options.source = make_config_file(host.env(), path);
  const auto files = make_agent_inputs(host.env(), std::move(options));
  REQUIRE(files);
  env::task_group tasks(host.env().loop);
  tasks.spawn(run_to(files->get(), &kept));
  world.run_for(5s);
  CHECK(kept.texts() == std::vector<std::string>{"a"});
  disk.plant_file(path, "inputs: [{path: \n");
  world.run_for(5s);
  REQUIRE((*disk.open_append("/var/log/a.log"))->append("a2\n"));
  world.run_for(5s);
  CHECK(kept.texts() == std::vector<std::string>{"a", "a2"});
  disk.plant_file(path, "inputs: [{path: /var/log/*.log}]\n");
  world.run_for(5s);
  CHECK(kept.texts() == std::vector<std::string>{"a", "a2", "b"});
  tasks.stop();
  world.run(tasks.join());
}

}  // namespace oklog::input
