#include <catch2/catch.hpp>

#include "features/changes/detectors/clues.h"
#include "oklog/base/prng.h"
#include "summary_selection.h"

namespace oklog::changes::judge_test {
namespace {

constexpr line_level info = line_level::info;
constexpr line_level warn = line_level::warn;
constexpr line_level err = line_level::error;

// Adds three services that log at a constant rate.
line_flows among_steady(line_flows flows) {
  for (const char* service : {"web", "cart", "mail"}) flows.push_back({service, "served"});
  return flows;
}

report judged_alone(const line_flows& flows) {
  return judge_flows(flows, overview_of_flows(flows));
}

// Summarizes findings with their symptoms in brackets, as in "new cart [more web]; slower db
// tenant=a".
std::string outline(const std::vector<finding>& findings) {
  constexpr const char* kinds[] = {"new", "more", "silent", "slower", "place"};
  std::string text;
  for (const finding& f : findings) {
    text.append(text.empty() ? "" : "; ").append(kinds[static_cast<int>(f.kind)]);
    if (!f.service.empty()) text += " " + f.service;
    if (!f.name.empty()) text += " " + f.name + "=" + f.value;
    if (!f.symptoms.empty()) text += " [" + outline(f.symptoms) + "]";
  }
  return text.empty() ? "nothing" : text;
}

std::string told(const line_flows& flows) {
  return outline(judged_alone(among_steady(flows)).findings);
}

finding first_finding(const line_flows& flows) {
  return judged_alone(among_steady(flows)).findings.at(0);
}

TEST_CASE(
    "changes: a new error is reported with its start time, line counts, common field values and a "
    "query to find it") {
  const finding f = first_finding({{"cart", "served", info, 10, -150, 30, "tenant=b"},
                                   {"cart", "no stock", err, 3, 10, 30, "tenant=a"}});
  CHECK(outline({f}) == "new cart");
  CHECK(f.since == at_minute(10));
  CHECK(!f.until);
  CHECK(f.lines == 60);
  CHECK(f.usual_lines == 0);
  CHECK(f.example == "no stock");
  CHECK(f.shared.at(0).value == "a");
  CHECK(f.counts.at(9) + f.counts.at(10) == 3);
  CHECK(f.choice.where.at(0) == "service_name=cart");
  CHECK(f.choice.where.at(1) == "_pattern=" + format(id_of_shape("no stock")));
  CHECK(f.choice.from == at_minute(10));
  CHECK(f.choice.to == at_minute(30) - std::chrono::milliseconds(1));
}

TEST_CASE("changes: an incident may begin before the analyzed time range or end within it") {
  CHECK(first_finding({{"cart", "no stock", err, 3, -45}}).since == at_minute(-45));
  CHECK(first_finding({{"cart", "no stock", err, 3, 5, 15}}).until == at_minute(14));
  CHECK(!first_finding({{"cart", "no stock", err, 9, 5, 28}}).until);
  CHECK(told({{"cart", "no stock", err, 3, -20, -5}}) == "nothing");
}

TEST_CASE(
    "changes: a known message is reported only if its rate triples and exceeds its previous peak") {
  const line_flow usual{"cart", "no stock", err, 5};
  const line_flow risen{"cart", "no stock", err, 20, 20};
  CHECK(told({usual, {"cart", "no stock", err, 8, 10}}) == "nothing");
  CHECK(told({usual, risen}) == "more cart");
  CHECK(first_finding({usual, risen}).usual_lines == Approx(50));
  CHECK(told({usual, risen, {"cart", "no stock", err, 12, -100, -90}}) == "nothing");
  CHECK(told({usual, risen, {"cart", "no stock", err, 70, -100, -99}}) == "more cart");
}

TEST_CASE("changes: many different rare errors are reported if together they are significant") {
  line_flows flows;
  for (int i = 0; i < 15; ++i)
    flows.push_back({"cart", std::string(flows.size() + 1, 'x'), err, 1, 15 + i, 16 + i});
  const report r = judged_alone(among_steady(flows));
  CHECK(r.findings.size() == 1);
  CHECK_THAT(outline(r.findings), Catch::StartsWith("more cart [new cart"));
  CHECK(first_finding(flows).choice.where.back() == "level>=error");
}

TEST_CASE("changes: a message that occurs with a few different values is reported only once") {
  const finding f = first_finding(
      {{"cart", "no stock shop=a", err, 2, 10}, {"cart", "no stock shop=b", err, 2, 20}});
  CHECK(f.pattern == "no stock shop=<*>");
  CHECK(f.lines == 60);
}

TEST_CASE("changes: a short burst of a known error is not reported") {
  CHECK(told({{"cart", "no stock", err, 0.1}, {"cart", "no stock", err, 15, 12, 13}}) == "nothing");
}

TEST_CASE(
    "changes: bursts of lines that are far apart in time are not reported as one lasting "
    "increase") {
  line_flows flows{{"mail", "lost link", err, 1}, {"cart", "no stock", err, 3, 20}};
  for (const int at : {2, 7, 12}) flows.push_back({"mail", "lost link", err, 20, at, at + 1});
  CHECK(told(flows) == "new cart");
}

TEST_CASE("changes: an error that mentions a gateway is not grouped under that gateway's errors") {
  CHECK(told({{"cart", "bank gateway timeout", err, 3, 10},
              {"gateway", "GET / 504", err, 3, 10}}) == "new cart [new gateway]");
}

TEST_CASE("changes: slow services are grouped under the service that slowed down most") {
  CHECK(told({{"db", "done", info, 5, -150, 10, "", 10},
              {"db", "done", info, 5, 10, 30, "", 500},
              {"db", "done", info, 0.02, -150, 0, "", 900'000},
              {"pay", "paid", info, 20, -150, 10, "", 100},
              {"pay", "paid", info, 20, 10, 30, "", 590}}) == "slower db [slower pay]");
}

TEST_CASE("changes: an increase is not reported if overall traffic explains it") {
  line_flows flows{{"cart", "no stock", err, 2}, {"cart", "no stock", err, 8, 15}};
  CHECK(told(flows) == "more cart");
  for (const char* s : {"web", "cart", "mail"}) flows.push_back({s, "served", info, 40, 15});
  CHECK(told(flows) == "nothing");
}

TEST_CASE(
    "changes: a new message that is not an error is reported only if it persists or appears to "
    "describe a failure") {
  CHECK(told({{"cart", "cache off", info, 9, 27}}) == "nothing");
  CHECK(told({{"cart", "cache off", info, 9, 20}}) == "new cart");
  CHECK(told({{"cart", "cannot write", line_level::none, 9, 27}}) == "new cart");
}

TEST_CASE("changes: a known message is reported if it appears with a new status code") {
  CHECK(told({{"db", "done", info, 20, -150, 30, "status=200"},
              {"db", "done", info, 5, 15, 30, "status=429"}}) == "more db status=429");
}

TEST_CASE("changes: a deployment that only replaces pods and rewords messages is not reported") {
  const std::string before = "version=1 pod=a";
  const std::string after = "version=2 pod=b";
  CHECK(told({{"db", "done", info, 20, -150, 10, before},
              {"db", "bad key", err, 2, -150, 10, before},
              {"db", "warming up", warn, 9, 10, 11, after},
              {"db", "finished", info, 20, 10, 30, after},
              {"db", "key is wrong", err, 2, 10, 30, after}}) == "nothing");
}

TEST_CASE("changes: a new service is reported once, and is soon treated as normal") {
  const auto begun = [](int minute) {
    return told({{"db", "read", info, 50, minute},
                 {"db", "wrote", info, 50, minute},
                 {"db", "bad key", err, 1, minute}});
  };
  CHECK(begun(5) == "more db");
  CHECK(begun(-20) == "nothing");
}

TEST_CASE(
    "changes: neither a finished burst of 404s from one client nor a recurring job is reported") {
  CHECK(told({{"web", "GET /admin 404", info, 9, 5, 15, "client=10.0.0.1"}}) == "nothing");
  line_flows job;
  for (const int at : {-110, -50, 10}) job.push_back({"backup", "skipped", warn, 30, at, at + 8});
  CHECK(told(job) == "nothing");
}

TEST_CASE("changes: a brief spike of warnings is shown only if there are no other findings") {
  const line_flow blip{"mail", "lost link", warn, 12, 3, 4};
  CHECK(told({blip}) == "new mail");
  CHECK(told({blip, {"cart", "no stock", err, 3, 20}}) == "new cart");
}

TEST_CASE("changes: when counts are estimated, brief spikes are detected only in error lines") {
  const line_level level = GENERATE(line_level::warn, line_level::error);
  const line_flows flows = among_steady({{"mail", "lost link", level, 12, 3, 4}});
  overview all = overview_of_flows(flows);
  CHECK(outline(judge_flows(flows, all).findings) == "new mail");
  for (service_counts& service : all.services) service.is_estimated = true;
  CHECK(outline(judge_flows(flows, all).findings) == (level == err ? "new mail" : "nothing"));
}

TEST_CASE(
    "changes: errors are not attributed to one host on the basis of only a few sampled lines") {
  const line_flows flows = among_steady({{"cart", "served", info, 50, -150, 30, "host=b"},
                                         {"pay", "served", info, 50, -150, 30, "host=b"},
                                         {"cart", "lost link", err, 3, 10, 30, "host=a"},
                                         {"pay", "lost link", err, 3, 10, 30, "host=a"}});
  overview all = overview_of_flows(flows);
  for (service_counts& service : all.services) {
    for (field_counts& value : service.values) value.is_label = false;
  }
  CHECK(judge_flows(flows, all).findings.at(0).kind == finding_kind::place);
  for (service_counts& service : all.services) {
    for (std::size_t span = 0; span < all.spans; ++span)
      service.sampled[span] = span % 10 == 0 ? 1 : 0;
  }
  CHECK(judge_flows(flows, all).findings.at(0).kind != finding_kind::place);
}

TEST_CASE(
    "changes: a service that stops logging is reported, but one whose lines are slightly delayed "
    "is not") {
  const finding f = first_finding({{"db", "done", info, 50, -150, 20}});
  CHECK(outline({f}) == "silent db");
  CHECK(f.lines == 0);
  CHECK(f.usual_lines == Approx(500));
  CHECK(f.choice.from == at_minute(19));
  CHECK(told({{"db", "done", info, 50, -150, 28}}) == "nothing");
}

TEST_CASE(
    "changes: the analysis detects when a heartbeat, a single pattern or a single host stops "
    "logging") {
  CHECK(told({{"cron", "tick", info, 0.25, -150, 10}}) == "silent cron");
  CHECK(first_finding({{"mail", "sent", info, 10, -150, 15}}).pattern == "sent");
  line_flows hosts{{"db", "done", info, 20, -150, 30, "node=a"},
                   {"db", "done", info, 20, -150, 15, "node=b"}};
  CHECK(told(hosts) == "silent db node=b");
  hosts.push_back({"db", "done", info, 20, 15, 30, "node=a"});
  CHECK(told(hosts) == "nothing");
}

TEST_CASE(
    "changes: if all logging stops, this is reported once, and other incidents are not marked as "
    "ended") {
  line_flows flows = among_steady({{"cart", "no stock", err, 3, 5}});
  for (line_flow& flow : flows) flow.to = 20;
  const report r = judged_alone(flows);
  REQUIRE(outline(r.findings) == "new cart; silent");
  CHECK(!r.findings[0].until);
}

TEST_CASE("changes: a slowdown is reported for a whole service or for a single field value") {
  const auto taking = [](float a, float b) {
    return line_flows{{"db", "done", info, 1, -150, 10, "tenant=a", 50},
                      {"db", "done", info, 30, -150, 10, "tenant=b", 50},
                      {"db", "done", info, 1, 10, 30, "tenant=a", a},
                      {"db", "done", info, 30, 10, 30, "tenant=b", b}};
  };
  CHECK(told(taking(90, 90)) == "nothing");
  CHECK(told(taking(400, 400)) == "slower db");
  const finding f = first_finding(taking(400, 50));
  REQUIRE(outline({f}) == "slower db tenant=a");
  CHECK(f.lines == 20);
  CHECK(f.slower->seconds == Approx(0.4));
  CHECK(f.slower->usual_seconds == Approx(0.05));
  CHECK(f.choice.where.back() == "took_ms>100");
}

TEST_CASE("changes: a new pod is compared with the history of its service") {
  CHECK(told({{"db", "done", info, 30, -150, 30, "pod=a", 50},
              {"db", "done", info, 3, 10, 30, "pod=b", 400}}) == "slower db pod=b");
}

TEST_CASE(
    "changes: an increase in requests that have always been slow is not reported as a slowdown") {
  CHECK(told({{"db", "done", info, 30, -150, 30, "", 50},
              {"db", "exported", info, 0.5, -150, 30, "", 900},
              {"db", "exported", info, 5, 10, 30, "", 900}}) == "more db");
}

TEST_CASE("changes: errors from several services on the same node are grouped by that node") {
  line_flows flows{{"db", "no space", err, 3, 10, 30, "node=b"}};
  for (const char* service : {"db", "pay"}) {
    for (const char* node : {"node=a", "node=b"})
      flows.push_back({service, "done", info, 10, -150, 30, node});
  }
  CHECK(told(flows) == "new db");
  flows.push_back({"pay", "bad disk", err, 2, 10, 30, "node=b"});
  CHECK(told(flows) == "place node=b [new db; new pay]");
  flows.push_back({"pay", "bad disk", err, 2, 10, 30, "node=a"});
  CHECK(told(flows) == "new pay; new db");
}

TEST_CASE("changes: errors are listed first, and there are at most seven findings") {
  CHECK(told({{"web", "cache off", info, 9, 0},
              {"mail", "queue long", warn, 9, 10},
              {"cart", "no stock", err, 9, 20}}) == "new cart; new mail; new web");
  line_flows flows;
  for (std::string name = "x"; name.size() < 80; name += 'x')
    flows.push_back({name, name, err, 3, 10});
  flows = among_steady(flows);
  const overview all = overview_of_flows(flows);
  CHECK(find_candidates(all, nullptr).wanted.size() <= probes_max);
  CHECK(judge_flows(flows, all).findings.size() == findings_max);
}

TEST_CASE("changes: failures of proxies and callers are grouped under their likely cause") {
  const line_flow fault{"cart", "no stock", err, 3, 10};
  CHECK(told({fault, {"web", "GET / 502", err, 9, 10}}) == "new cart [new web]");
  CHECK(told({fault, {"web", "GET / 502", err, 9, 0}}) == "new cart; new web");
  CHECK(told({{"db", "done", info, 10, -150, 10, "", 50},
              {"db", "done", info, 10, 10, 30, "", 900},
              {"cart", "call to db timed out", err, 9, 10},
              {"web", "call to cart failed", err, 8, 10}}) == "slower db [new cart; new web]");
}

TEST_CASE(
    "changes: a finding lists the events just before it, such as a new version or a rare "
    "configuration change") {
  const finding f = first_finding({{"db", "done", info, 10, -150, 2, "version=1"},
                                   {"db", "done", info, 10, 2, 30, "version=2"},
                                   {"web", "flag updated", info, 1, 13, 14},
                                   {"cart", "good morning", info, 1, 13, 14},
                                   {"cart", "flag updated", info, 1, 7, 8},
                                   {"mail", "config reloaded", info, 0.25},
                                   {"db", "no space", err, 3, 15, 30, "version=2"}});
  REQUIRE(f.just_before.size() == 2);
  CHECK(f.just_before[0].value == "2");
  CHECK(f.just_before[0].at == at_minute(2));
  CHECK(f.just_before[1].service == "web");
  CHECK(f.just_before[1].similar_lines == 1);
}

TEST_CASE("changes: the baseline period does not begin before the first stored line") {
  const auto since = [](int minute) { return judged_alone({{"db", "no space", err, 9, minute}}); };
  CHECK(since(-150).history == history_state::enough);
  CHECK(since(-20).history == history_state::shortened);
  CHECK(since(-20).usual_from == at_minute(-20));
  CHECK(since(-20).findings.empty());
  CHECK(since(-5).history == history_state::too_little);
  CHECK(judged_alone({}).history == history_state::too_little);

  const line_flows matches{{"db", "no space", err, 9, 10}};
  overview searched = overview_of_flows(matches);
  searched.stored_from_ms = searched.begin_ms;
  CHECK(outline(judge_flows(matches, searched).findings) == "new db");
}

TEST_CASE(
    "changes: in a comparison with another day, a nightly job is not reported but a long incident "
    "is") {
  const line_flow job{"mail", "skipped", warn, 9, 10};
  const line_flows today = among_steady(
      {job, {"cart", "no stock", err, 3}, {"db", "done", info, 10, -150, 30, "pod=b", 400}});
  const overview now = overview_of_flows(today);
  overview earlier = overview_of_flows(
      among_steady({job, {"db", "done", info, 10, -150, 60, "pod=a", 50}}), -30, 30);
  earlier.begin_ms = ms_of_minute(-30 - 1440);
  CHECK(outline(judge_flows(today, now).findings) == "new mail");
  const report r = judge_flows(today, now, &earlier);
  CHECK(outline(r.findings) == "new cart; slower db");
  CHECK(r.from == at_minute(0));
  CHECK(r.usual_from == at_minute(-30 - 1440));
  earlier.services.clear();
  CHECK(judge_flows(today, now, &earlier).history == history_state::too_little);
}

TEST_CASE("changes: random noise produces no findings and no follow-up queries") {
  prng random(1);
  line_flows flows;
  for (std::string name = "x"; name.size() < 20; name += 'x') {
    for (int minute = -150; minute < 30; ++minute) {
      const auto clump = static_cast<double>(random.below(3) * random.below(3) * name.size());
      flows.push_back({"cart", name, err, clump, minute, minute + 1});
    }
  }
  const overview all = overview_of_flows(among_steady(flows));
  CHECK(find_candidates(all, nullptr).wanted.empty());
}

TEST_CASE("changes: names are matched as whole words") {
  CHECK(names_version("app.kubernetes.io/version"));
  CHECK(!names_version("conversion"));
  CHECK(names_place("k8s.nodeName"));
  CHECK(mentions_service("GET http://cart:80/ failed", "cart"));
  CHECK(mentions_service("upstream=cart-0", "cart"));
  CHECK(!mentions_service("GET /api/cart cart_id=1 carts", "cart"));
}

}  // namespace
}  // namespace oklog::changes::judge_test
