// The judge of what disks refuse and nodes must not keep to themselves.
#include "testing/history/refusals.h"

#include <catch2/catch.hpp>

using namespace oklog;
using namespace std::chrono_literals;

namespace {

struct one_machine {
  one_machine() {
    machine.disk().plant_directory("/data/store");
    refusals.watch(machine);
  }
  // What the disk says of it.
  std::string refuse() {
    machine.disk().fail_operation(machine.disk().operations() + 1);
    const auto made = machine.env().fs.create("/data/store/x.active");
    REQUIRE_FALSE(made);
    return made.error().what;
  }
  std::string after(duration d) {
    world.run_for(d);
    return refusals.unsaid();
  }

  sim::world world{1};
  sim::host& machine = world.add_host("n0");
  history::refusals refusals{world};
};

}  // namespace

TEST_CASE("refusals: what a disk refused and nobody said for 30 s is found", "[history]") {
  one_machine m;
  const std::string what = m.refuse();
  CHECK(m.refusals.seen() == 1);
  CHECK(m.after(29s).empty());
  const std::string found = m.after(2s);
  INFO(what << " / " << found);
  CHECK(found.find("n0 has said nothing of \"create /data/store/x.active: injected failure") == 0);
}

TEST_CASE("refusals: nobody need speak of a file that went while it was read", "[history]") {
  one_machine m;
  sim::disk& disk = m.machine.disk();
  disk.plant_file("/data/store/x.flushed", "text");
  const auto file = disk.open_read("/data/store/x.flushed");
  REQUIRE(file);
  char byte = 0;
  const auto refused = [&] {
    disk.fail_operation(disk.operations() + 1);
    return !(*file)->read_at(0, &byte, 1);
  };
  REQUIRE(refused());
  CHECK(m.refusals.seen() == 1);
  REQUIRE(disk.remove("/data/store/x.flushed"));
  REQUIRE(refused());
  CHECK(m.refusals.seen() == 1);
}

TEST_CASE("refusals: one that a log line tells of is no silence, nor one of the same kind",
          "[history]") {
  one_machine m;
  m.machine.env().log.error("writing", {{"err", m.refuse()}});
  m.world.run_for(5s);
  (void)m.refuse();
  CHECK(m.after(35s).empty());
  CHECK(m.refusals.seen() == 2);
  // A line stands for what fails soon before or after it, not for ever.
  (void)m.refuse();
  CHECK_FALSE(m.after(31s).empty());
}

TEST_CASE("refusals: who dies first has not kept silent", "[history]") {
  one_machine m;
  (void)m.refuse();
  m.machine.kill();
  CHECK(m.after(40s).empty());
  m.machine.start();
  m.refusals.watch(m.machine);
  CHECK(m.after(40s).empty());
}
