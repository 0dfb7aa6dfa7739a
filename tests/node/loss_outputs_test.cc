// Provokes the losses of stored data, outputs and alerts, and checks that normal operation does not
// look like one.
#include "features/backup/restored_gaps.h"
#include "node/output_cluster.h"

namespace oklog::node_test {
namespace {

using namespace std::chrono_literals;

const loss_scenario dropped_by_rule_scenario("lines_dropped_by_rule", [] {
  output_cluster c;
  c.put("/-/drop?name=quiet&topic=web&search=noise");
  c.world.run_for(15s);
  c.send_lines("noise " + c.secret, 3);
  c.world.run_for(6s);
  c.restart(0);
  c.send_lines("noise", 2);
  c.world.run_for(6s);
  CHECK(c.only("lines_dropped_by_rule").lines == 5);
  CHECK(c.only("lines_dropped_by_rule").topic == "web");
  return c.report();
});

const loss_scenario too_old_scenario("lines_too_old", [] {
  output_cluster c(2);
  c.put("/-/keep?topic=web&disk=2h");
  c.world.run_for(30s);
  c.send_hour(0, c.hour() - 10, 7, c.secret);
  c.world.run_for(5s);
  const loss::entry e = c.only("lines_too_old");
  CHECK(e.lines == 7);
  CHECK(e.topic == "web");
  CHECK(e.from == c.hours_ago(10));
  return c.report(api::read_status(c.status(0)).losses.empty() ? 1 : 0);
});

const loss_scenario retention_paused_scenario("retention_paused", [] {
  output_cluster c;
  for (const unsigned age : {40U, 1U}) c.send_hour(0, c.hour() - age, 10, c.secret);
  c.restart_with_retention(48h);
  CHECK(c.entries("retention_paused").empty());  // Nothing has expired.
  c.restart_with_retention(24h);
  json paused = c.report();
  c.idle(1h, 3);
  CHECK(c.hours_on_disk(0).size() == 1);
  CHECK(c.entries("retention_paused").empty());
  return paused;
});

const loss_scenario retention_shortened_scenario("retention_shortened", [] {
  output_cluster c;
  c.send_old_hours();
  c.restart_with_retention(24h);
  CHECK(c.entries("retention_shortened").empty());  // All lines are younger than that.
  c.restart_with_retention(2h);
  c.restart(0);
  const loss::entry e = c.only("retention_shortened");
  CHECK(e.times == 1);
  CHECK(e.from == c.hours_ago(10));
  CHECK(e.to == c.hours_ago(2));
  return c.report();
});

const loss_scenario size_limit_scenario("size_limit_deleted", [] {
  output_cluster c;
  c.send_old_hours();
  c.config[0].st.log.retention.retain_bytes = 1;
  c.restart_with_retention(48h);
  CHECK(c.only("size_limit_deleted").from == c.hours_ago(10));
  CHECK(c.only("size_limit_deleted").to == c.hours_ago(9));
  return c.report();
});

const loss_scenario segments_lost_scenario("segments_lost", [] {
  output_cluster c;
  c.send_hour(0, c.hour() - 5, 500, c.secret);
  c.world.run_for(15s);
  c.damage(c.file_in(0, "/store/2", ".flushed"));
  (void)c.get(0, "/store/query?from=10h");
  c.world.run_for(5s);
  CHECK(c.only("segments_lost").from == c.hours_ago(5) + 1s);
  return c.report();
});

const loss_scenario queue_lost_scenario("queue_lines_lost", [] {
  output_cluster c;
  c.config[0].store = false;  // The lines stay in the queue.
  c.config[0].in.path += "-alone";
  c.restart(0);
  std::string lines;
  for (int i = 0; i < 500; ++i) lines.append(c.secret).append(std::to_string(i)).append("\n");
  REQUIRE(c.send(0, lines));
  c.stop(0);
  c.damage(c.file_in(0, "-alone/", ".flushed"));
  REQUIRE(c.start(0));
  (void)c.get(0, "/store/query?from=10h");
  c.world.run_for(15s);
  return c.report();
});

const loss_scenario node_lost_scenario("node_lines_lost", [] {
  output_cluster c(2);
  const std::string id = c.id(1);
  c.world.run_for(10s);  // The other node needs to learn how far this one's queue has been emptied.
  c.kill(1);
  REQUIRE(c.all_see(1, "dead", 2min));
  REQUIRE(c.post(0, "/-/forget?accept-loss&name=" + id) / 100 == 2);
  const loss::entry lost = c.only("node_lines_lost");
  CHECK(loss::subject_id_of(lost) == id);
  CHECK(lost.from > lost.last - 1h);  // Older lines had left the node's queue.
  CHECK(lost.to <= lost.last);
  return c.report();
});

const loss_scenario damaged_log_scenario("loss_log_damaged", [] {
  output_cluster c;
  c.stop(0);
  REQUIRE(env::write_file(c.host(0).stored(), c.config[0].st.log.path, "losses.json", "{"));
  REQUIRE(c.start(0));
  return c.report();
});

const loss_scenario bucket_lost_scenario("bucket_lines_lost", [] {
  manifest_cluster c(1);
  c.start_cluster();
  const std::uint64_t first = c.hour() - 200;
  c.move_to_bucket({first, first + 1});
  c.erase(c.object_of(first));
  REQUIRE(c.post(0, "/-/bucket/accept-loss") == 200);
  return parse_json(c.get(0, "/-/status?nodes=1"));
});

const loss_scenario restored_gaps_scenario("restored_with_gaps", [] {
  output_cluster c;
  c.stop(0);
  document::document_set documents;
  const backup::gap gap{c.hours_ago(5), c.hours_ago(4), "restored"};
  REQUIRE(backup::record_restored_gaps(documents, {gap}, ulid::make(c.hour() * window_ms, 1, 1)));
  REQUIRE(env::write_file(c.host(0).stored(), c.config[0].st.log.path, "documents.json",
                          documents.to_json()));
  REQUIRE(c.start(0));
  CHECK(c.only("restored_with_gaps").from == gap.from);
  return c.report();
});

const loss_scenario output_missed_scenario("output_missed_lines", [] {
  output_cluster c;
  c.send_old_hours();
  c.set_destination_up(false);
  c.put_output();
  c.restart_with_retention(2h);
  c.set_destination_up(true);
  c.restart_with_retention(2h);
  CHECK(c.accepted == 10);
  const loss::entry e = c.only("output_missed_lines");
  CHECK(e.times == 1);
  CHECK(e.topic == "web");
  CHECK(e.from == c.hours_ago(10));
  CHECK(e.to == c.hours_ago(2));
  return c.report();
});

const loss_scenario output_rejected_scenario("output_lines_rejected", [] {
  output_cluster c;
  c.reject_secrets();
  c.put_output();
  for (int i = 0; i < 15; ++i) {
    c.send_lines("fine", 3);
    c.send_lines(c.secret);
    c.world.run_for(3s);
  }
  CHECK(c.only("output_lines_rejected").lines == 15);
  CHECK(c.only("output_lines_rejected").values.at("reason") == "status 400");
  CHECK(c.entries("output_rejecting").empty());
  return c.report();
});

const loss_scenario output_rejecting_scenario("output_rejecting", [] {
  output_cluster c;
  c.reject_secrets();
  c.put_output();
  c.send_mostly_secrets(1);
  c.world.run_for(70s);
  CHECK(c.status(0)["attention"].empty());  // One request with bad lines is not a problem.
  c.send_mostly_secrets(14);
  json rejecting = c.report();
  c.send_lines("fine");
  c.world.run_for(12s);
  CHECK(c.status(0)["attention"].empty());
  return rejecting;
});

const loss_scenario output_labels_scenario("output_labels_dropped", [] {
  output_cluster c;
  c.respond = [requests = 0](const std::string&) mutable {
    return output_cluster::response{
        200, ++requests > 1 ? R"({"errors":false,"items":[]})"
                            : R"({"errors":true,"items":[{"create":{"status":400,"error":{)"
                              R"("type":"mapper_parsing_exception","reason":"[labels.host]"}}}]})"};
  };
  c.put_output({{"to", "es://sink:80/logs"}});
  c.send_lines(c.secret);
  c.world.run_for(5s);
  return c.report();
});

const loss_scenario output_paused_scenario("output_paused", [] {
  output_cluster c(2);
  c.put_output({{"paused", true}});
  CHECK(c.only("output_paused").topic == "web");
  json paused = c.report();
  c.put_output();
  CHECK(c.entries("output_paused").empty());
  return paused;
});

// Three stores, of which only the one that lacks the output's position is still running.
struct lone_store_cluster : output_cluster {
  lone_store_cluster() : output_cluster(3) {
    send_old_hours();
    world.run_for(130s - world.elapsed());  // Positions are copied to all stores once a minute.
    put_output();
    REQUIRE(soon([&] { return accepted == 20; }));
    const auto is_journal = [](const std::string& path) {
      return path.find("/transfer.out.") != path.npos;
    };
    for (std::size_t i = 0; i < 3; ++i) {
      if (std::ranges::none_of(host(i).disk().files(), is_journal)) {
        lone = i;
      } else {
        others.emplace(i, id(i));
      }
    }
    REQUIRE(others.size() == 2);
    world.run_for(1s);
    cut({lone}, {others.begin()->first, others.rbegin()->first});
    for (const auto& other : others) kill(other.first);
    world.net().heal();
    world.run_for(1min);
  }
  void send_to_lone(std::uint64_t sequence) {
    batch line;
    const auto ms = static_cast<std::uint64_t>(unix_ms(client_env().clock.now()));
    line.add({ulid::make(ms, 9001, sequence), "web", "new"});
    REQUIRE(send_records(lone, line));
    world.run_for(30s);
  }

  std::size_t lone = 0;
  std::map<std::size_t, std::string> others;  // The IDs of the stores that are down.
};

const loss_scenario position_missing_scenario("output_position_missing", [] {
  lone_store_cluster c;
  c.world.run_for(11min);
  CHECK(c.only("output_position_missing").topic == "web");
  return c.report(c.lone);
});

const loss_scenario position_lost_scenario("output_position_lost", [] {
  lone_store_cluster c;
  for (const auto& [i, id] : c.others) {
    REQUIRE(c.post(c.lone, "/-/forget?accept-loss&name=" + id) / 100 == 2);
  }
  c.send_to_lone(1);
  c.restart(c.lone);
  c.world.run_for(1min);
  c.send_to_lone(2);
  CHECK(c.accepted == 22);
  CHECK(c.only("output_position_lost").times == 1);
  CHECK(c.entries("output_position_missing").empty());
  return c.report(c.lone);
});

const loss_scenario alert_late_scenario("alert_lines_late", [] {
  output_cluster c;
  c.put_alert();
  c.send_lines("punctual");
  c.send_lines(c.secret, 3, 100s);
  c.restart_with_retention(48h);
  CHECK(c.only("alert_lines_late").lines == 3);
  return c.report();
});

const loss_scenario pattern_late_scenario("pattern_lines_late", [] {
  output_cluster c;
  c.send_lines("first", 1, 25h);
  c.put("/documents/alert/odd", {{"question", "topic=web"}, {"new", "7d"}});
  c.send_lines(c.secret, 3, 2h);
  c.world.run_for(10s);
  CHECK(c.only("pattern_lines_late").lines == 3);
  return c.report();
});

const loss_scenario given_up_scenario("notification_given_up", [] {
  output_cluster c;
  c.put_alert({{"notify", json::array({"smtp://sink:25/ops@example.com"})},
               {"over", "10m"},
               {"settings", {{"smtp.plain", "yes"}, {"smtp.from", "oklog@example.com"}}}});
  c.send_lines(c.secret);
  c.world.run_for(10s);
  c.restart(0);  // The job's own state shows the receiver's response until then.
  return c.report();
});

}  // namespace

TEST_CASE("A5: a store without an output's position waits, and then sends only recent lines",
          "[node]") {
  lone_store_cluster c;
  c.send_to_lone(1);
  CHECK(c.accepted == 20);
  CHECK(c.entries("output_position_missing").size() == 1);
  SECTION("the other stores stay down for more than ten minutes") {
    c.world.run_for(9min);
    CHECK(c.accepted == 21);
    c.restart(c.lone);  // The wait does not begin again.
    c.world.run_for(1min);
    c.send_to_lone(2);
    CHECK(c.accepted == 22);
    CHECK(c.entries("output_position_missing").size() == 1);
  }
  SECTION("they return earlier") {
    c.send_to_lone(2);
  }
  c.send_hour(c.lone, c.hour() - 5, 10);
  for (const auto& other : c.others) REQUIRE(c.start(other.first));
  c.world.run_for(2min);
  CHECK(c.accepted == 32);
  CHECK(c.entries("output_position_missing").empty());
}

TEST_CASE("A5: a new output starts at once although other stores are down", "[node]") {
  output_cluster c(4);
  c.kill(2);
  c.kill(3);
  c.world.run_for(1min);
  c.send_old_hours();
  c.put_output();
  c.world.run_for(10s);
  CHECK(c.accepted == 20);
}

TEST_CASE("A5: an output sends the lines that are loaded after retention was raised", "[node]") {
  output_cluster c;
  const auto keep = [&](unsigned hours) {
    c.put("/-/keep?anyway&topic=web&disk=" + std::to_string(hours) + "h");
    c.restart_with_retention(1h * hours);
  };
  keep(48);
  c.put_output();
  c.send_old_hours();
  keep(2);
  c.idle(1h, 3);
  REQUIRE_FALSE(c.hours_on_disk(0).contains(c.hour() - 11));
  keep(48);
  c.send_hour(0, c.hour() - 20, 10);
  c.world.run_for(1min);
  CHECK(c.accepted == 30);
  c.restart(0);
  c.send_hour(0, c.hour() - 20, 5);
  c.world.run_for(1min);
  CHECK(c.accepted == 35);
}

TEST_CASE("A5: expired lines that share a partition with another topic are not sent again",
          "[node]") {
  output_cluster c;
  c.put_output();
  c.send_old_hours();
  c.send_old_hours("other");
  c.put("/-/keep?anyway&topic=web&disk=2h");
  c.idle(1h, 3);
  c.send_hour(0, c.hour() - 11, 10, "late", "other");
  c.world.run_for(1min);
  c.restart(0);
  c.world.run_for(1min);
  CHECK(c.accepted == 20);
}

TEST_CASE("losses: an output that is up to date misses nothing when lines expire", "[node]") {
  output_cluster c(2);
  c.put_output();
  c.send_old_hours();
  REQUIRE(c.soon([&] { return c.accepted == 20; }));
  c.restart_with_retention(2h);
  for (int i = 0; i < 5; ++i) c.idle(1h);
  CHECK(c.hours_on_disk(0).empty());
  CHECK(c.entries("output_missed_lines").empty());
}

TEST_CASE("losses: lines that expire in an output's queue are missed only after a restart",
          "[node]") {
  output_cluster c;
  c.restart_with_retention(12h);
  c.set_destination_up(false);
  c.put_output();
  c.send_lines("blocks the queue");
  c.send_old_hours();
  for (int i = 0; i < 3; ++i) c.idle(1h, 3);
  REQUIRE_FALSE(c.hours_on_disk(0).contains(c.hour() - 13));
  const bool restarts = GENERATE(false, true);
  if (restarts) c.restart(0);
  c.set_destination_up(true);
  c.world.run_for(1min);
  CHECK(c.accepted == (restarts ? 11 : 21));
  CHECK(c.entries("output_missed_lines").size() == (restarts ? 1 : 0));
}

TEST_CASE("losses: an output that was paused for too long reports the range that expired",
          "[node]") {
  output_cluster c;
  c.put_output({{"question", ""}});
  SECTION("all topics have the same retention period") {
    c.restart_with_retention(2h);
  }
  SECTION("only one of the output's topics has expired") {
    c.put("/-/keep?anyway&topic=web&disk=2h");
  }
  c.put_output({{"question", ""}, {"paused", true}});
  c.send_lines("missed");
  c.idle(4h, 3);
  // The line is still stored, and must be sent, if it shares its partition with other topics.
  const bool is_stored = !c.get(0, "/store/query?from=10h").empty();
  c.put_output({{"question", ""}});
  c.world.run_for(15s);
  CHECK(c.accepted == (is_stored ? 1 : 0));
  CHECK(c.only("output_missed_lines").from <= c.hours_ago(4));
  CHECK(c.only("output_missed_lines").to >= c.hours_ago(3));
}

TEST_CASE("losses: a deleted segment file is a loss only if no other store has a replica",
          "[node]") {
  const std::size_t stores = GENERATE(1U, 2U);
  output_cluster c(stores);
  c.send_hour(0, c.hour() - 5, 10);
  c.world.run_for(1min);
  c.stop(0);
  REQUIRE(c.host(0).stored().remove(c.file_in(0, "/store/2", ".flushed")));
  REQUIRE(c.start(0));
  c.world.run_for(2min);
  CHECK(c.entries("segments_lost").size() == (stores == 1 ? 1 : 0));
}

}  // namespace oklog::node_test
