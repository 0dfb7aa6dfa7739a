#include <catch2/catch.hpp>

#include "input/memory_sink.h"
#include "oklog/base/ulid.h"
#include "oklog/input/go_data.h"
#include "testing/sim/world.h"

namespace oklog::input {
namespace {

using texts = std::vector<std::string>;

std::string go_line(std::uint64_t ms, std::uint64_t random, const std::string& text) {
  return format(ulid::make(ms, random, random)) + " " + text + "\n";
}

class old_node {
 public:
  old_node() : host(world.add_host("a")) {}

  std::string import(const std::string& directory, go_data_options how = {}) {
    auto files = find_go_data(host.disk(), directory);
    REQUIRE(files);
    how.files = *files;
    const auto data = make_go_data_input(host.env(), std::move(how));
    REQUIRE(world.run(data->run(kept)));
    complete = data->check_complete();
    return data->outcome();
  }

  sim::world world{1};
  sim::host& host;
  memory_sink kept;
  result<> complete;
};

TEST_CASE(
    "import: records from the original OK Log keep their timestamps, and incomplete records are "
    "counted",
    "[input]") {
  old_node old;
  old.host.disk().plant_file("/old/store/A-B.flushed",
                             go_line(5'000, 7, "first") + go_line(6'000, 3, "second, with blanks"));
  old.host.disk().plant_file("/old/ingest/x.active", go_line(9'000, 1, "third") + "01CQ0000000");
  old.host.disk().plant_file("/old/store/C-D.trashed", go_line(1'000, 1, "deleted"));
  CHECK(
      old.import("/old") ==
      "3 lines from 2 segments were imported with their original timestamps; 1 could not be read");
  CHECK(old.kept.texts() == texts{"third", "first", "second, with blanks"});
  CHECK(old.kept.records().front().ms == 9'000);
  CHECK(old.kept.records().back().ms == 6'000);
  CHECK(old.complete);
}

TEST_CASE("import: a line in another format makes the import incomplete", "[input]") {
  for (const std::string& text :
       {std::string("order 1 paid\n"), "garbage\n" + go_line(5, 1, "kept"),
        go_line(5, 1, "kept") + std::string(100, '\0')}) {
    old_node old;
    old.host.disk().plant_file("/old/a.flushed", go_line(4, 1, "intact"));
    old.host.disk().plant_file("/old/b.flushed", text);
    (void)old.import("/old");
    REQUIRE_FALSE(old.complete);
    CHECK_THAT(old.complete.error().what, Catch::Contains("/old/b.flushed has lines"));
    CHECK(old.kept.texts().front() == "intact");
  }
}

TEST_CASE(
    "import: a topic prefix in the old data is recognized if it is the default topic or if -topics "
    "is set",
    "[input]") {
  old_node old;
  old.host.disk().plant_file("/usual/a.flushed",
                             go_line(5, 1, "default a b") + go_line(6, 1, "default c"));
  old.host.disk().plant_file("/text/a.flushed",
                             go_line(5, 1, "default a b") + go_line(6, 1, "c d"));
  old.host.disk().plant_file("/many/a.flushed", go_line(5, 1, "web a b") + go_line(6, 1, "db c"));
  (void)old.import("/usual");
  CHECK(old.kept.texts() == texts{"a b", "c"});
  mark before = old.kept.safe();
  (void)old.import("/text");
  CHECK(old.kept.texts(before) == texts{"default a b", "c d"});
  before = old.kept.safe();
  go_data_options how;
  how.has_topics = true;
  (void)old.import("/many", how);
  CHECK(old.kept.texts(before) == texts{"a b", "c"});
  CHECK(old.kept.origin_of(old.kept.records(before).back().stream).topic == "db");
}

TEST_CASE("import: a directory is rejected unless it contains data from the original OK Log",
          "[input]") {
  old_node old;
  old.host.disk().plant_file("/empty/readme", "x");
  old.host.disk().plant_file("/ours/oklog.json", "{}");
  old.host.disk().plant_file("/ours/a.flushed", "x");
  CHECK(find_go_data(old.host.disk(), "/empty").error().code == errc::not_found);
  CHECK(find_go_data(old.host.disk(), "/ours").error().code == errc::invalid);
  old.host.disk().plant_file("/deep/a.flushed", "x");
  old.host.disk().plant_file("/deep/1/2/3/4/5/6/7/8/9/a.flushed", "x");
  CHECK_FALSE(find_go_data(old.host.disk(), "/deep"));
}

}  // namespace
}  // namespace oklog::input
