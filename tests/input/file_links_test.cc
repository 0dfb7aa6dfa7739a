// Tests symbolic links that point outside the allowed paths. These tests use real files because the
// simulated disk does not support links.
#include <catch2/catch.hpp>
#include <filesystem>
#include <fstream>

#include "input/file/file_search.h"
#include "input/memory_sink.h"
#include "oklog/env/real.h"
#include "oklog/env/task_group.h"
#include "oklog/input/config.h"

namespace oklog::input {
namespace {

using namespace std::chrono_literals;
using strings = std::vector<std::string>;

void write_line(const std::string& path, const std::string& line) {
  std::ofstream(path, std::ios::app) << line << "\n";
}

// A temporary directory that contains a machine's logs and some secret files.
struct machine_folder {
  machine_folder() {
    char made[] = "/tmp/oklog-links.XXXXXX";
    REQUIRE(::mkdtemp(made) != nullptr);
    path = std::filesystem::canonical(made);
    for (const char* directory : {"/log/app", "/log/containers", "/docker/7f", "/secret"}) {
      std::filesystem::create_directories(path + directory);
    }
    write_line(path + "/log/app/a.log", "a");
    write_line(path + "/docker/7f/7f-json.log", "of a container");
    write_line(path + "/docker/7f/config.json", "a password");
    write_line(path + "/secret/s.log", "a secret");
    link("/log/containers/shop.log", "/docker/7f/7f-json.log");
  }
  ~machine_folder() { std::filesystem::remove_all(path); }
  void link(const std::string& from, const std::string& to) const {
    std::filesystem::create_symlink(path + to, path + from);
  }
  allowed_paths allowed() const { return {path + "/log", path + "/docker/*/*.log"}; }

  std::string path;
};

// Returns the paths without the temporary directory's prefix.
strings short_names(const machine_folder& in, strings paths) {
  for (std::string& p : paths) p.erase(0, in.path.size());
  return paths;
}

env::awaitable<void> run_linked(agent_inputs* in, sink* to) {
  (void)co_await in->run(*to);
}

env::awaitable<void> run_files(file_input* in, sink* to) {
  (void)co_await in->run(*to);
}

std::string errors_of(const agent_inputs& in) {
  std::string out;
  for (const source_status& s : in.status()) {
    if (!s.error.empty()) out += s.name.substr(s.name.rfind('/') + 1) + " ";
  }
  return out;
}

// Replaces a file that the agent has already read with a symbolic link.
env::awaitable<int> swap_a_link(env::environment e, const machine_folder* in) {
  agent_inputs_options options;
  options.allowed = {in->allowed(), false, false};
  auto made = make_agent_inputs(e, std::move(options));
  REQUIRE(made);
  std::vector<given_input> all{{"app", R"({"path": ")" + in->path + "/log/**/*.log\"}"}};
  const auto given = co_await (*made)->give(std::move(all));
  REQUIRE(given);
  memory_sink kept;
  env::task_group tasks(e.loop);
  tasks.spawn(run_linked(made->get(), &kept));
  while (kept.texts().size() < 2) co_await e.loop.sleep(5ms);
  const std::string file = in->path + "/log/app/a.log";
  std::filesystem::remove(file);
  in->link("/log/app/a.log", "/secret/s.log");
  write_line(in->path + "/secret/s.log", "another secret");
  while (errors_of(**made).empty()) co_await e.loop.sleep(5ms);
  CHECK(errors_of(**made) == "a.log ");
  std::filesystem::remove(file);
  write_line(file, "a2");
  while (kept.texts().size() < 3) co_await e.loop.sleep(5ms);
  strings texts = kept.texts();
  std::sort(texts.begin(), texts.end());
  CHECK(texts == strings{"a", "a2", "of a container"});
  tasks.stop();
  co_await tasks.join();
  co_return 0;
}

// Follows a path that is a link to the newest file, as created by `rotatelogs -L` and cronolog.
env::awaitable<int> follow_link(env::environment e, const machine_folder* in, std::string name) {
  const std::string log = in->path + "/log/app/";
  const auto begin = [&](const std::string& mark) {
    const std::string path = log + name + mark;
    for (int i = 0; i < 100; ++i) write_line(path, "of" + mark + " " + std::to_string(i));
    std::filesystem::remove(log + name);
    std::filesystem::create_symlink(name + mark, log + name);
  };
  begin(".20261222");
  memory_sink kept;
  file_input files(e, {{{log + name}}});
  env::task_group tasks(e.loop);
  tasks.spawn(run_files(&files, &kept));
  const boot_time begun = e.clock.boot();
  while (kept.texts().size() < 100) co_await e.loop.sleep(5ms);
  write_line(log + name, "live");
  while (kept.texts().size() < 101) co_await e.loop.sleep(5ms);
  begin(".20261223");
  while (kept.texts().size() < 201) co_await e.loop.sleep(5ms);
  write_line(log + name, "live again");
  while (kept.texts().size() < 202) co_await e.loop.sleep(5ms);
  CHECK(e.clock.boot() - begun < 8s);
  CHECK(kept.texts().back() == "live again");
  tasks.stop();
  co_await tasks.join();
  co_return 0;
}

}  // namespace

TEST_CASE("file links: the agent can follow a symlink that always points to the newest log file",
          "[input]") {
  const machine_folder in;
  env::real_world world(make_null_logger(), 1);
  CHECK(world.run(follow_link(world.env(), &in, "access.log"), [](int) {}) == 0);
}

TEST_CASE("file links: a symlink that points outside the allowed paths is reported and not read",
          "[input]") {
  const machine_folder in;
  in.link("/log/out.log", "/secret/s.log");
  in.link("/log/app/out", "/secret");
  in.link("/log/app/docker", "/docker/7f");
  env::real_world world(make_null_logger(), 1);
  env::filesystem& fs = world.env().fs;
  file_rule rule{{in.path + "/log/*.log", in.path + "/log/*/*", in.path + "/log/app/*/*"}};
  rule.within = in.allowed();
  const file_search found = search_files(fs, {rule}, {});
  strings files;
  for (const found_file& f : found.files) files.push_back(f.path);
  CHECK(short_names(in, files) ==
        strings{"/log/app/a.log", "/log/app/docker/7f-json.log", "/log/containers/shop.log"});
  strings outside;
  for (const outside_path& o : found.outside) outside.push_back(o.path);
  CHECK(short_names(in, outside) ==
        strings{"/log/app/docker/config.json", "/log/app/out", "/log/out.log"});
}

TEST_CASE("file links: a directory that is replaced by a symlink after the scan is not read",
          "[input]") {
  const machine_folder in;
  env::real_world world(make_null_logger(), 1);
  env::filesystem& fs = world.env().fs;
  write_line(in.path + "/log/app/s.log", "no secret");
  REQUIRE(open_place(fs, in.allowed(), in.path + "/log/app/s.log"));
  std::filesystem::rename(in.path + "/log/app", in.path + "/log/before");
  in.link("/log/app", "/secret");
  CHECK(!open_place(fs, in.allowed(), in.path + "/log/app/s.log"));
  CHECK(!open_place(fs, in.allowed(), in.path + "/secret/s.log"));
  CHECK(open_place(fs, std::nullopt, in.path + "/log/app/s.log"));
}

TEST_CASE(
    "file links: if a followed file is replaced by a symlink, the symlink's target is not read",
    "[input]") {
  const machine_folder in;
  env::real_world world(make_null_logger(), 1);
  CHECK(world.run(swap_a_link(world.env(), &in), [](int) {}) == 0);
}

}  // namespace oklog::input
