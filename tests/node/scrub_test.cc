// Damage on one store's disk: found, replaced from another, counted.
#include "node/some_nodes.h"
#include "node/whole_nodes.h"

namespace oklog::node_test {
namespace {

using std::chrono::hours;
using std::chrono::minutes;
using std::chrono::seconds;

constexpr const char* damaged = "oklog_store_damaged_segments";
constexpr const char* replaced = "oklog_store_replaced_segments_total";
constexpr const char* scrub_damaged = "oklog_store_scrub_damaged_total";

void flip_in_text(some_nodes& c, std::size_t i) {
  const segment_ptr s = c[i].storer->log().live().front();
  const store_block& b = s->footer.blocks.front();
  c.host(i).disk().bit_flip(s->file->path, b.offset + b.header.header_frame_bytes + 20, 3);
}

void flip_in_filters(some_nodes& c, std::size_t i) {
  const segment_ptr s = c[i].storer->log().live().front();
  const store_block& last = s->footer.blocks.back();
  c.host(i).disk().bit_flip(s->file->path, last.offset + last.header.bytes() + 20, 3);
}

// An ingester and two stores with 500 lines, of which passes have proved two copies.
struct two_proved_copies : whole_nodes {
  two_proved_copies() : whole_nodes(3) {
    for (std::size_t i = 0; i < 3; ++i) {
      auto& c = config[i];
      c.ingest = i == 0;
      c.store = i > 0;
      c.st.replication_factor = 2;
      c.st.repair_every = seconds(2);
      c.in.log.flush_age = std::chrono::milliseconds(200);
      c.st.consume.target_age = std::chrono::milliseconds(200);
    }
    start_all();
    REQUIRE(all_see(3));
    REQUIRE(send(0, numbered(0, 500)));
    world.run_for(seconds(20));
    REQUIRE(metric(2, "oklog_store_segments") == "1");
    world.run_for(minutes(2));
    REQUIRE(metric(2, "oklog_store_proved_copies") == "2");
  }
  // A bit flips in the footer of the last one's only segment while it is stopped.
  void restart_damaged() {
    CHECK(stop(2) == 0);
    for (const std::string& f : host(2).disk().files()) {
      if (f.find("/store/") == f.npos || f.find("-s0") == f.npos) continue;
      host(2).disk().bit_flip(f, host(2).disk().contents(f)->size() - 40);
      host(2).disk().bit_flip(f, 80);  // in its first block
    }
    REQUIRE(start(2));
  }
  // What the last one finds of everything; "partial", where that is all it says.
  std::string found() {
    const std::string said = get(2, "/store/histogram?buckets=1&" + always.substr(1));
    INFO(said);
    if (said.find("\"coverage\":\"partial\"") != said.npos) return "partial";
    const auto at = said.find("\"total\":");
    REQUIRE(at != said.npos);
    return said.substr(at + 8, said.find(',', at) - at - 8);
  }
};

// Two stores that hold the same, at rest.
struct two_stores : some_nodes {
  two_stores() : some_nodes(std::vector<cluster::role>(2, cluster::role::store)) {
    want_copies(*this, 2);
    for (std::size_t i = 0; i < 2; ++i) put_into_store(i, old_lines(*this, 1, 3000));
    for (std::size_t i = 0; i < 2; ++i) {
      consume_at(i);
      repair_at(i);
      scrub_at(i);
    }
  }
};

}  // namespace

TEST_CASE("C12: a bit flipped on one replica is found, replaced from the other, and counted",
          "[node]") {
  two_stores c;
  const auto before = digests_of(c, 0);
  flip_in_text(c, 0);
  REQUIRE(c.world.run_until([&] { return c.number(0, scrub_damaged) == 1; }, minutes(11)));
  CHECK(c.logged(0, "a segment is damaged"));
  c.world.run_for(minutes(2));
  CHECK(c.number(0, replaced) == 1);
  CHECK(c.number(0, damaged) == 0);
  CHECK(c.number(0, "oklog_store_compared_files") == 1);
  CHECK(c.number(0, "oklog_store_quarantined_files") == 0);
  CHECK(digests_of(c, 0) == before);
  CHECK(digests_of(c, 1) == before);
  CHECK(c.number(1, scrub_damaged) == 0);
  CHECK(c.same("count") == "3000\n");
  for (const segment_ptr& s : c[0].storer->log().live()) CHECK(verify_store_segment(*s));
  CHECK(c.number(0, "oklog_store_under_replicated_partitions") == 0);
}

TEST_CASE("C12, K28: one copy has lost its labels, the other its text: both are saved", "[node]") {
  some_nodes c(std::vector<cluster::role>(2, cluster::role::store));
  want_copies(c, 2);
  const test::plain_records records = old_lines(c, 1, 50);
  stream_labels known;
  known.add(records.front().id.stream(),
            std::make_shared<const label_set>(std::vector<label>{{"host", "web1"}}));
  for (std::size_t i = 0; i < 2; ++i) {
    std::vector<consume_input> inputs(1);
    inputs.front().bytes = test::ingest_bytes(records, 0, 100, i == 0 ? known : stream_labels());
    consume_job job = c[i].storer->log().begin_consume(std::move(inputs));
    job.run();
    REQUIRE(c[i].storer->log().end_consume(std::move(job)));
  }
  flip_in_text(c, 0);
  for (std::size_t i = 0; i < 2; ++i) {
    c.consume_at(i);
    c.repair_at(i);
    c.scrub_at(i, minutes(1));
  }
  c.world.run_for(minutes(10));
  CHECK(c.number(0, replaced) == 1);
  CHECK(c.number(0, damaged) == 0);
  const answer found = c.query(1, "count&where=label.host%3Dweb1");
  CHECK(found.body == "50\n");
  CHECK(found.trailer("X-Oklog-Coverage") == "full");
}

TEST_CASE("C12: damage that nobody else can make good stays, is used, and is counted", "[node]") {
  two_stores c;
  flip_in_text(c, 0);
  flip_in_text(c, 1);
  c.world.run_for(minutes(30));
  for (std::size_t i = 0; i < 2; ++i) {
    CHECK(c.number(i, damaged) == 1);
    CHECK(c.number(i, replaced) == 0);
    CHECK(c.number(i, "oklog_store_under_replicated_partitions") == 1);
    CHECK(c[i].storer->log().segments() == 1);
  }
}

TEST_CASE("C12: of a segment with a bad block that one store alone has, others copy the good ones",
          "[node]") {
  some_nodes c(std::vector<cluster::role>(2, cluster::role::store));
  want_copies(c, 2);
  c.put_into_store(0, old_lines(c, 1, 30000));
  const store_footer before = c[0].storer->log().live().front()->footer;
  REQUIRE(before.blocks.size() >= 2);
  flip_in_text(c, 0);
  for (std::size_t i = 0; i < 2; ++i) {
    c.repair_at(i);
    c.scrub_at(i, minutes(1));
  }
  c.world.run_for(minutes(10));
  CHECK(c.number(0, damaged) == 1);
  std::uint64_t copied = 0;
  for (const segment_ptr& s : c[1].storer->log().live()) copied += s->footer.digest.count;
  CHECK(copied == before.digest.count - before.blocks.front().header.records);
}

TEST_CASE(
    "C12: a replica of which only the filters are damaged is written anew, and makes the other one "
    "good",
    "[node]") {
  two_stores c;
  flip_in_filters(c, 0);
  flip_in_text(c, 1);
  c.world.run_for(minutes(30));
  for (std::size_t i = 0; i < 2; ++i) {
    CHECK(c.number(i, damaged) == 0);
    CHECK(c.number(i, replaced) == 1);
    CHECK(c.number(i, "oklog_store_under_replicated_partitions") == 0);
  }
  CHECK(digests_of(c, 0) == digests_of(c, 1));
  CHECK(c.same("count") == "3000\n");
}

TEST_CASE("C12: one bad reading does not keep a replica from being written anew later", "[node]") {
  // Which operation is the one that reads for the new file: it was the 20th.
  for (std::uint64_t tried = 0; true; ++tried) {
    REQUIRE(tried < 60);
    const std::uint64_t n = 1 + (19 + tried) % 60;
    two_stores c;
    flip_in_filters(c, 0);
    flip_in_text(c, 1);
    REQUIRE(c.world.run_until([&] { return c.number(0, damaged) == 1; }, minutes(11)));
    sim::disk& disk = c.host(0).disk();
    disk.spoil_operation(disk.operations() + n, sim::spoiled_read::misplaced);
    c.world.run_for(minutes(1));
    if (!c.logged(0, "cannot rebuild a damaged segment")) continue;
    c.world.run_for(minutes(30));
    for (std::size_t i = 0; i < 2; ++i) CHECK(c.number(i, replaced) == 1);
    break;
  }
}

TEST_CASE("K20: no copies are proved before it stands on disk what of quarantine may be lost",
          "[node]") {
  for (const bool noted : {false, true}) {
    some_nodes c(std::vector<cluster::role>(2, cluster::role::store));
    want_copies(c, 2);
    c.host(0).disk().plant_file("/data/store/quarantine/other", "x");
    if (!noted) c.host(0).disk().plant_file("/data/store/compared.json", "[");
    for (std::size_t i = 0; i < 2; ++i) {
      c.put_into_store(i, old_lines(c, 1, 100));
      c.consume_at(i);
      c.repair_at(i);
    }
    c.world.run_for(minutes(20));
    CHECK(c[1].storer->roster().self().proved == 2);
    CHECK(c[0].storer->roster().self().proved == (noted ? 2 : 1));
    CHECK(c.logged(0, "compared.json") == !noted);
  }
}

TEST_CASE("C12: the damaged blocks of two replicas are made good where they are not the same",
          "[node]") {
  some_nodes c(std::vector<cluster::role>(2, cluster::role::store));
  want_copies(c, 2);
  // Two pieces: each store has damage in another one.
  for (std::size_t i = 0; i < 2; ++i) {
    c.put_into_store(i, old_lines(c, 1, 2000));
    c.put_into_store(i, old_lines(c, 5001, 2000));
  }
  for (std::size_t i = 0; i < 2; ++i) {
    for (const segment_ptr& s : c[i].storer->log().live()) {
      const bool first = s->footer.min.seq() < 5000;
      const store_block& b = s->footer.blocks.front();
      if (first == (i == 0)) {
        c.host(i).disk().bit_flip(s->file->path, b.offset + b.header.header_frame_bytes + 20);
      }
    }
    c.scrub_at(i, minutes(1));
  }
  c.world.run_for(minutes(5));
  for (std::size_t i = 0; i < 2; ++i) {
    CHECK(c.number(i, replaced) == 1);
    CHECK(c.number(i, damaged) == 0);
  }
  CHECK(digests_of(c, 0) == digests_of(c, 1));
  CHECK(c.same("count") == "4000\n");
}

TEST_CASE("C12: a scrub keeps its pace, and what is compacted away meanwhile is no failure",
          "[node]") {
  some_nodes c(std::vector<cluster::role>(1, cluster::role::store));
  c.st.scrub_bytes_per_second = 1000;
  for (std::uint64_t i = 0; i < 8; ++i) c.put_into_store(0, old_lines(c, i * 1000 + 1, 1000));
  c.scrub_at(0, minutes(1));
  const std::uint64_t bytes = c[0].storer->log().bytes();
  REQUIRE(bytes > 10'000);
  c.world.run_for(seconds(65));
  const double read = c.number(0, "oklog_store_scrub_bytes_total");
  CHECK(read > 0);
  CHECK(read < 90'000);
  c.consume_at(0);  // and compacts
  c.world.run_for(minutes(10));
  CHECK(c.number(0, "oklog_store_scrub_failures_total") == 0);
  CHECK(c.number(0, scrub_damaged) == 0);
}

TEST_CASE("C12: a sound segment is not put aside because the disk fails when it is read again",
          "[node]") {
  two_stores c;
  c.world.run_for(minutes(2));
  c.stop_rosters();
  store_log& log = c[0].storer->log();
  const std::string name = log.live().front()->name;
  REQUIRE(log.note_damage(name, "a query could not read it"));
  sim::disk& disk = c.host(0).disk();
  const auto refused = [&] {
    if (c.logged(0, "cannot read a segment that seems to be damaged")) return true;
    disk.fail_operation(disk.operations() + 1);
    return false;
  };
  REQUIRE(c.world.run_until(refused, minutes(1)));
  disk.fail_operation(1);  // long past: from here on it is well
  REQUIRE(c.world.run_until([&] { return c.number(0, damaged) == 0; }, minutes(1)));
  CHECK(c.number(0, replaced) == 0);
  CHECK(log.live().front()->name == name);
}

TEST_CASE("C12: a disk that lets no damaged segment go is asked less and less often", "[node]") {
  some_nodes c(std::vector<cluster::role>(1, cluster::role::store));
  c.put_into_store(0, old_lines(c, 1, 1000));
  c.put_into_store(0, old_lines(c, 1, 3000));  // holds the same, and more
  c.scrub_at(0);
  c.stop_rosters();
  store_log& log = c[0].storer->log();
  const auto live = log.live();
  REQUIRE(live.size() == 2);
  const segment_ptr bad = live[live[0]->footer.digest.count == 1000 ? 0 : 1];
  c.host(0).disk().bit_flip(bad->file->path, bad->footer.blocks.front().offset + 200, 3);
  REQUIRE(log.note_damage(bad->name, "a query found it"));
  c.host(0).disk().set_read_only(true);
  c.world.run_for(hours(1));
  const auto& lines = c.host(0).log();
  const auto refused = std::count_if(lines.begin(), lines.end(), [](const auto& line) {
    return line.text.find("quarantine") != std::string::npos;
  });
  CHECK(refused > 0);
  CHECK(refused < 10);
  CHECK(c.number(0, damaged) == 1);
  c.host(0).disk().set_read_only(false);
  c.world.run_for(hours(2));
  CHECK(c.number(0, damaged) == 0);
  CHECK(c.number(0, replaced) == 1);
}

TEST_CASE("C12: a disk that fails once is asked again before a segment counts as damaged",
          "[node]") {
  some_nodes c(std::vector<cluster::role>(1, cluster::role::store));
  c.put_into_store(0, old_lines(c, 1, 3000));
  c.scrub_at(0);
  c.stop_rosters();
  sim::disk& disk = c.host(0).disk();
  const auto refuse_until = [&](double failures) {
    disk.fail_operation(disk.operations() + 1);  // there are no others than the scrub's
    const auto refused = [&] {
      return c.number(0, "oklog_store_scrub_failures_total") == failures;
    };
    return c.world.run_until(refused, minutes(11));
  };
  REQUIRE(refuse_until(1));
  CHECK(c.number(0, damaged) == 0);
  c.world.run_for(minutes(11));
  CHECK(c.number(0, "oklog_store_scrub_segments_total") == 1);
  REQUIRE(refuse_until(2));
  CHECK(c.number(0, damaged) == 0);
  REQUIRE(refuse_until(3));
  CHECK(c.number(0, scrub_damaged) == 1);
}

TEST_CASE(
    "damage: a segment that the disk would not give once is read again, and is no damaged one",
    "[node]") {
  some_nodes c(std::vector<cluster::role>(1, cluster::role::store));
  for (std::uint64_t i = 0; i < 3; ++i) c.put_into_store(0, old_lines(c, i * 5000 + 1, 1000));
  store_log& log = c[0].storer->log();
  REQUIRE(log.note_damage(log.live().front()->name, "a bad day"));
  CHECK(log.catalogue().partitions.front().damaged);
  c.scrub_at(0);
  c.consume_at(0);  // and compacts
  c.world.run_for(minutes(10));
  CHECK(c.number(0, damaged) == 0);
  CHECK(log.segments() == 1);
  CHECK(log.catalogue().partitions.front().settled);
}

TEST_CASE("K20: a segment that cannot be brought back is quarantined at start, and repaired",
          "[node]") {
  two_proved_copies c;
  c.restart_damaged();
  REQUIRE(c.all_see(3));
  CHECK(c.metric(2, "oklog_store_quarantined_files") == "1");
  CHECK(c.metric(2, "oklog_store_segments") == "0");
  CHECK(c.found() == "500");  // the other one has all
  c.world.run_for(minutes(2));
  CHECK(c.metric(2, "oklog_store_segments") == "1");
  CHECK(c.metric(1, "oklog_store_under_replicated_partitions") == "0");
  // All that it held was on two stores, and is again.
  CHECK(c.metric(2, "oklog_store_quarantined_files") == "0");
  CHECK(c.metric(2, "oklog_store_compared_files") == "1");
  CHECK(c.found() == "500");
}

TEST_CASE("K20: what a store lost at a start is missed until the others have proved it anew",
          "[node]") {
  for (const int after : {1, 2, 3, 4, 6, 60}) {
    INFO(after << " s after its start the other one dies");
    two_proved_copies c;
    c.restart_damaged();
    c.world.run_for(seconds(after));
    c.kill(1);
    const std::string found = c.found();
    CHECK((found == "500" || found == "partial"));
    CHECK(((found == "500") || after < 60));
  }
}

TEST_CASE("K20: what may have been the only copy leaves answers partial, however often it starts",
          "[node]") {
  whole_nodes c(2);
  for (auto& config : c.config) {
    config.st.replication_factor = 2;
    config.st.repair_every = seconds(2);
    config.in.log.flush_age = std::chrono::milliseconds(200);
  }
  REQUIRE(c.start(0));
  REQUIRE(c.send(0, numbered(0, 500)));
  c.world.run_for(minutes(1));
  CHECK(c.stop(0) == 0);
  for (const std::string& f : c.host(0).disk().files()) {
    if (f.find("/store/") == f.npos || f.find("-s0") == f.npos) continue;
    c.host(0).disk().bit_flip(f, c.host(0).disk().contents(f)->size() - 40);
    c.host(0).disk().bit_flip(f, 80);  // in its first block
  }
  for (int life = 0; life < 3; ++life) {
    REQUIRE(c.start(0));
    if (life > 0) REQUIRE(c.start(1));
    c.world.run_for(minutes(3));
    CHECK(c.metric(0, "oklog_store_quarantined_files") == "1");
    for (std::size_t i = 0; i < 2; ++i) {
      if (c.runs(i)) CHECK(c.stop(i) == 0);
    }
  }
}

}  // namespace oklog::node_test
