// Tests how `oklog changes` treats new errors with few lines, split stack traces, services that go
// quiet together, and debug lines.
#include <catch2/catch.hpp>

#include "features/changes/wording/finding_text.h"
#include "features/changes/wording/report_json.h"
#include "summary_selection.h"

namespace oklog::changes::new_errors_test {
namespace {

constexpr line_level none = line_level::none;
constexpr line_level debug = line_level::debug;
constexpr line_level normal = line_level::info;
constexpr line_level failure = line_level::error;

line_flow once(const std::string& service, const std::string& text, int minute,
               line_level level = failure) {
  return {service, text, level, 1, minute, minute + 1};
}

// Adds services that log at a constant rate, and returns the report as the client receives it.
json reported(line_flows flows, int from = -150) {
  for (const char* service : {"web", "cart", "mail", "auth", "docs"})
    flows.push_back({service, "served", normal, 10, from});
  return parse_json(report_json(judge_flows(flows, overview_of_flows(flows)), {}, {}));
}

// Returns "service: member" for each entry of the list, with its symptoms in brackets.
std::string listed(const json& parent, const char* list, const char* member = "summary") {
  std::string text;
  for (const json& f : list_in(parent, list)) {
    text.append(text.empty() ? "" : "; ").append(text_in(f, "service") + ": " + text_in(f, member));
    if (!list_in(f, "symptoms").empty()) text += " [" + listed(f, "symptoms", member) + "]";
  }
  return text;
}

line_flows split_traceback(int minute, const std::string& call, const std::string& exception) {
  line_flows flows;
  for (const std::string& text :
       {std::string("Request failed"), std::string("Traceback (most recent call last):"),
        std::string("  File \"a.py\", line 1, in run"), std::string("    return handle(request)"),
        "  File \"a.py\", line 2, in " + call, "    " + call + "(order)", exception})
    flows.push_back(once("cart", "10:00:00 ERROR shop.api.orders " + text, minute));
  return flows;
}

line_flows operator+(line_flows a, const line_flows& b) {
  a.insert(a.end(), b.begin(), b.end());
  return a;
}

TEST_CASE("changes: a single error is a finding if its service rarely has new errors") {
  const json report = reported({{"cart", "slow disk", failure, 0.5}, once("cart", "no stock", 12)});
  CHECK(listed(report, "findings") == "cart: no stock");
  CHECK(count_in(report["findings"][0], "lines") == 1);
  CHECK(report["new_errors"] == json::array());
  CHECK(listed(reported({once("cart", "KeyError: 'sku'", 12, none)}), "findings", "title") ==
        "cart: a new error");
}

TEST_CASE("changes: a failed request is a finding only if it has an exception of its own") {
  CHECK(listed(reported({once("cart", "GET /pay 500", 12)}), "new_errors") == "cart: GET /pay 500");
  CHECK(listed(reported({once("cart", "GET /pay 500\nKeyError: 'id'", 12)}), "findings") ==
        "cart: GET /pay 500 ← KeyError: 'id'");
}

TEST_CASE("changes: a new line without a level is listed if its words suggest an error") {
  const json report =
      reported({once("cart", "Killed process 7", 12, none), once("cart", "Hello", 12, none)});
  CHECK(listed(report, "new_errors") == "cart: Killed process 7");
}

TEST_CASE("changes: a single new error does not displace a larger change") {
  CHECK(listed(reported({once("mail", "no route", 2), {"cart", "no stock", failure, 3, 15}}),
               "findings") == "cart: no stock; mail: no route");
}

TEST_CASE("changes: an error is only listed if its service often has new errors") {
  const json report = reported({once("cart", "bad size", -120), once("cart", "bad colour", -70),
                                once("cart", "no stock", 12)});
  CHECK(listed(report, "findings").empty());
  CHECK(listed(report, "new_errors") == "cart: no stock");
  CHECK(without_findings(report) == "There are no significant changes, but some errors are new");
  const json finding = reported({once("cart", "no stock", 12)})["findings"][0];
  for (const auto& member : finding.items()) CHECK(report["new_errors"][0].contains(member.key()));
}

TEST_CASE("changes: a short history with other new errors cannot show that an error is rare") {
  const json report = reported({once("mail", "no route", -20), once("cart", "no stock", 12)}, -40);
  CHECK(listed(report, "findings").empty());
  CHECK(listed(report, "new_errors") == "cart: no stock");
}

TEST_CASE("changes: an error is not new if only its values are") {
  const json report = reported({once("cart", "no stock shop=\"Old Town\"", -90),
                                once("cart", "no stock shop=\"New Street\"", 12)});
  CHECK(without_findings(report) == "Nothing stands out");
  CHECK(listed(report, "findings").empty());
}

TEST_CASE("changes: the list of new errors is short, and a note says if it is incomplete") {
  line_flows flows{once("cart", "bad size", -120), once("cart", "bad colour", -70)};
  for (int i = 0; i < 3; ++i) {
    for (const char* service : {"cart", "mail", "web"}) {
      const std::string word(flows.size() + 1, 'x');
      flows =
          flows + line_flows{once(service, word, -140 + 40 * i), once(service, word + "y", 9 * i)};
    }
  }
  const json report = reported(flows);
  CHECK(list_in(report, "new_errors").size() == new_errors_max);
  CHECK(report["new_errors"][0]["since"] == format_rfc3339(at_minute(18)));
  CHECK_THAT(texts_in(report, "notes").at(0), Catch::Contains("more new errors"));
}

TEST_CASE("changes: an earlier burst of a different error does not hide a new one") {
  const line_flow earlier{"cart", "lost link", failure, 80, -120, -115};
  CHECK(listed(reported({earlier, once("cart", "no stock", 12)}), "findings") == "cart: no stock");
  CHECK(listed(reported(split_traceback(-120, "pay", "KeyError: 'card'") +
                        split_traceback(12, "ship", "ValueError: no address")),
               "findings") == "cart: Request failed ← ValueError: no address");
}

TEST_CASE("changes: a known exception is reported if it is raised in a new place") {
  const line_flows earlier = split_traceback(-120, "pay", "KeyError: 'id'");
  CHECK(listed(reported(earlier + split_traceback(12, "ship", "KeyError: 'id'")), "findings") ==
        "cart: Request failed ← KeyError: 'id'");
  CHECK(
      listed(reported(earlier + split_traceback(12, "pay", "KeyError: 'id'")), "findings").empty());
}

TEST_CASE("changes: a traceback that was logged as separate lines is one finding") {
  line_flows flows = split_traceback(12, "pay", "KeyError: 'card'");
  const bool recurs = GENERATE(false, true);
  for (line_flow& flow : flows) flow.to = recurs ? 30 : 13;
  const json report = reported(flows);
  CHECK(listed(report, "findings") == "cart: Request failed ← KeyError: 'card'");
  CHECK(count_in(report["findings"][0], "lines") == (recurs ? 18 : 1));
  CHECK(list_in(report["findings"][0], "just_before").empty());
  CHECK(list_in(report, "new_errors").empty());
}

TEST_CASE("changes: a split Java stack trace is shown with its root cause") {
  line_flows flows{{"cart", "Request failed", failure, 1, 10}};
  for (const char* text : {"java.lang.IllegalStateException: cannot pay", "\tat a.B.pay(B.java:1)",
                           "Caused by: java.io.IOException: disk full", "\t... 3 more"})
    flows.push_back({"cart", text, none, 1, 10});
  CHECK(listed(reported(flows), "findings") ==
        "cart: Request failed ← IllegalStateException: cannot pay ← IOException: disk full");
}

TEST_CASE("changes: a split .NET stack trace is shown with its message and root cause") {
  line_flows flows{once("cart", "fail: Shop.Cart[13]", 10)};
  for (const char* text :
       {"      The order was not saved.", "      System.TimeoutException: late",
        "       ---> System.IO.IOException: disk full", "         at Shop.Cart.Save()"})
    flows.push_back(once("cart", text, 10, none));
  CHECK(listed(reported(flows), "findings") ==
        "cart: The order was not saved. ← TimeoutException: late ← IOException: disk full");
}

TEST_CASE("changes: services that fall silent together are folded under a simultaneous error") {
  const line_flows starved{{"pay", "paid", normal, 20, -150, 15},
                           {"ship", "sent", normal, 50, -150, 15}};
  CHECK(listed(reported(starved), "findings", "title") ==
        "ship: fell silent along with other services [pay: fell silent]");
  CHECK(listed(reported(starved + line_flows{{"cart", "database unavailable", failure, 1, 15}}),
               "findings", "title") == "cart: a new error [ship: fell silent; pay: fell silent]");
  CHECK(listed(reported(starved + line_flows{once("cart", "pool is closed", 15)}), "findings",
               "title") == "cart: a new error [ship: fell silent; pay: fell silent]");
  CHECK(listed(reported(starved + line_flows{{"cart", "call to pay timed out", failure, 5, 15}}),
               "findings", "title") ==
        "pay: fell silent along with other services [ship: fell silent; cart: a new error]");
}

TEST_CASE("changes: a service that still logs has not fallen silent") {
  const line_flow before{"pay", "paid", normal, 50, -150, 10};
  CHECK(listed(reported({before, {"pay", "paid", normal, 3, 10}}), "findings", "title") ==
        "pay: far fewer lines");
  CHECK(listed(reported({before, {"pay", "paid", normal, 3, 10, 12}}), "findings", "title") ==
        "pay: fell silent");
}

TEST_CASE("changes: debug lines alone make no finding") {
  CHECK(listed(reported({{"cart", "cache probed", debug, 200, 10, 30, "hit=no"}}), "findings")
            .empty());
  CHECK(listed(reported({{"cart", "cache probed", debug, 200, -150, 10, "hit=no"}}), "findings")
            .empty());
  CHECK(listed(reported({{"cart", "cache probed", debug, 20, -150, 10, "", 10},
                         {"cart", "cache probed", debug, 20, 10, 30, "", 500}}),
               "findings")
            .empty());
}

TEST_CASE("changes: only rare events are listed as preceding a finding") {
  const auto before_error = [](const line_flows& flows) {
    const json report = reported(flows + line_flows{{"cart", "no stock", failure, 3, 15}});
    return listed(report["findings"].at(0), "just_before");
  };
  const auto event = [](const char* text, int minute) {
    return once("cart", text, minute, normal);
  };
  CHECK(before_error({event("config reloaded", 14)}) == "cart: config reloaded");
  CHECK(before_error({event("config reloaded", -100), event("config reloaded", -50),
                      event("config reloaded", 14)})
            .empty());
  CHECK(before_error({event("the setting fast_cart is deprecated", 14)}).empty());
  CHECK(before_error({event("running helper --config /etc/policy.conf", 14)}).empty());
  CHECK(before_error({once("cart", "config reloaded", 14, debug)}).empty());
}

}  // namespace
}  // namespace oklog::changes::new_errors_test
