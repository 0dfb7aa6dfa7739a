// Tests the on-disk journals of alerts and managed outputs. Confirmed entries must survive any
// crash.
#include "features/standing/node/journal_files.h"

#include <catch2/catch.hpp>
#include <map>
#include <set>

#include "testing/sim/disk.h"

using namespace oklog;
using namespace oklog::node;

namespace {

constexpr const char* journal_path = "/data/notes";

checkpoint_entry some_note(std::uint64_t writer, std::uint64_t number, std::string bytes) {
  checkpoint_entry p;
  p.id = piece_id(writer, number);
  p.bytes = std::move(bytes);
  return p;
}

std::set<std::string> texts_of_journal(journal_files& j) {
  const auto read = j.read();
  REQUIRE(read);
  std::set<std::string> out;
  for (const checkpoint_entry& p : *read) out.insert(p.bytes);
  return out;
}

// Runs a workload in which each entry is one letter. A snapshot contains the letters of all the
// entries that it replaces.
struct journal_run {
  sim::disk disk;
  journal_files journal{disk, journal_path};
  std::set<char> sent;
  std::set<char> confirmed;
  std::uint64_t number = 0;
  std::size_t states = 0;

  void add(const std::string& letters) {
    std::vector<checkpoint_entry> pieces;
    for (const char c : letters) pieces.push_back(some_note(1, ++number, std::string(1, c)));
    sent.insert(letters.begin(), letters.end());
    const auto added = journal.append(std::move(pieces));
    REQUIRE(added);
    confirmed.insert(letters.begin(), letters.end());
  }

  void replace() {
    std::vector<checkpoint_entry> one(1);
    one[0] = some_note(1, ++number, std::string(confirmed.begin(), confirmed.end()));
    one[0].holds = journal.known().encode();
    const auto added = journal.append(std::move(one));
    REQUIRE(added);
  }

  void check(sim::disk& image, std::string_view what) {
    ++states;
    INFO("state " << what);
    journal_files after(image, journal_path);
    for (int start = 0; start < 2; ++start) {
      REQUIRE(after.open());
      CHECK(after.damaged() == 0);
      std::set<char> found;
      for (const std::string& text : texts_of_journal(after))
        found.insert(text.begin(), text.end());
      for (const char c : confirmed) CHECK(found.contains(c));
      for (const char c : found) CHECK(sent.contains(c));
    }
    REQUIRE(after.append({some_note(2, 1, "new")}));
    REQUIRE(after.open());
    CHECK(texts_of_journal(after).contains("new"));
  }
};

}  // namespace

TEST_CASE("C1, C5, C14: confirmed journal entries survive a crash at any disk operation",
          "[node]") {
  journal_run run;
  REQUIRE(run.journal.open());
  run.disk.on_operation([&] {
    run.disk.for_each_crash_state(
        [&](sim::disk& image, std::string_view what) { run.check(image, what); });
  });
  run.add("a");
  run.add("bcd");
  run.replace();
  run.add("e");
  REQUIRE(run.journal.open());  // Simulates a restart.
  run.add("f");
  run.replace();
  run.replace();
  run.add("gh");
  CHECK(run.states > 100);
  CHECK(run.disk.files().size() == 1);
}

TEST_CASE("C5: the journal switches to a new file after a failed write", "[node]") {
  sim::disk disk;
  journal_files j(disk, journal_path);
  REQUIRE(j.open());
  REQUIRE(j.append({some_note(1, 1, "a")}));
  disk.fail_syncs(true);
  REQUIRE_FALSE(j.append({some_note(1, 2, "b")}));
  disk.fail_syncs(false);
  REQUIRE(j.append({some_note(1, 2, "b")}));
  REQUIRE(j.append({some_note(1, 3, "c")}));
  CHECK(disk.syncs_after_failure() == 0);
  for (std::uint64_t later = 1; later < 4; ++later) {  // An append fails partway through.
    disk.fail_operation(disk.operations() + later);
    const bool added = j.append({some_note(1, 3 + later, "x")}).has_value();
    if (!added) REQUIRE(j.append({some_note(1, 3 + later, "x")}));
  }
  disk.for_each_crash_state([&](sim::disk& image, std::string_view) {
    journal_files after(image, journal_path);
    REQUIRE(after.open());
    CHECK(texts_of_journal(after) == std::set<std::string>{"a", "b", "c", "x"});
  });
}

TEST_CASE("Journal entries that a snapshot has replaced are removed permanently", "[node]") {
  sim::disk disk;
  journal_files j(disk, journal_path);
  REQUIRE(j.open());
  REQUIRE(j.append({some_note(1, 1, "a"), some_note(2, 1, "b")}));
  REQUIRE(j.append({some_note(1, 1, "a")}));  // This entry already exists.
  checkpoint_entry whole = some_note(3, 1, "whole");
  checkpoint_id_set others;
  others.add(piece_id(1, 1));
  others.add(piece_id(1, 2));
  whole.holds = others.encode();
  REQUIRE(j.append({whole}));
  CHECK(texts_of_journal(j) == std::set<std::string>{"b", "whole"});
  REQUIRE(j.append({some_note(1, 2, "late"), some_note(1, 3, "c")}));
  CHECK(texts_of_journal(j) == std::set<std::string>{"b", "c", "whole"});
  REQUIRE(j.open());
  CHECK(texts_of_journal(j) == std::set<std::string>{"b", "c", "whole"});
  REQUIRE(j.append({some_note(1, 1, "a")}));
  CHECK(texts_of_journal(j) == std::set<std::string>{"b", "c", "whole"});
}

TEST_CASE("C4: damage to a journal loses only the damaged entries", "[node]") {
  sim::disk disk;
  journal_files j(disk, journal_path);
  REQUIRE(j.open());
  for (std::uint64_t n = 1; n <= 3; ++n)
    REQUIRE(j.append({some_note(1, n, std::string(20, static_cast<char>('a' + n)))}));
  const std::string file = disk.files().at(0);
  disk.bit_flip(file, disk.contents(file)->find("ccc"));
  REQUIRE(j.open());
  CHECK(j.damaged() == 1);
  REQUIRE(j.append({some_note(1, 4, "more")}));
  CHECK(texts_of_journal(j) ==
        std::set<std::string>{std::string(20, 'b'), std::string(20, 'd'), "more"});
}

TEST_CASE("A journal from a newer version is not opened", "[node]") {
  sim::disk disk;
  disk.plant_file(std::string(journal_path) + "/notes.3", "oklnote2something");
  journal_files j(disk, journal_path);
  const auto opened = j.open();
  REQUIRE_FALSE(opened);
  CHECK(opened.error().code == errc::invalid);
}
