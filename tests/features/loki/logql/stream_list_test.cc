// Tests the labels, series and volumes of listed streams.
#include "features/loki/logql/browse/stream_list.h"

#include <catch2/catch.hpp>

#include "features/loki/logql/browse/volumes.h"
#include "features/loki/logql/syntax/parser.h"
#include "features/loki/logql/syntax/quantities.h"

using namespace oklog;
using namespace oklog::logql;

namespace {

using listed_texts = std::vector<std::string_view>;

stream_costs some_listed_streams() {
  stream_costs costs;
  const auto add = [&costs](std::vector<label> labels, const stream_costs::spans& spans) {
    const label_set set(std::move(labels));
    costs.add({"default", &set}, spans);
  };
  add({{"app", "pay"}, {"host", "a"}, {"pod", "1"}, {"pid", "71"}}, {{0, {1, 10}}, {2, {2, 20}}});
  add({{"app", "pay"}, {"host", "b"}, {"tenant", "blue"}}, {{0, {4, 400}}});
  add({{"app", "cart"}, {"run.id", "0b5c1c1e-7a3d-4c52-9d0e-3f6f1f3a9b10"}}, {{1, {8, 80}}});
  costs.add({"old", nullptr}, {{0, {16, 1}}});
  return costs;
}

stream_list list_selected(const listed_texts& selectors, std::vector<std::string> tenants = {}) {
  pipeline_options options;
  options.tenants = std::move(tenants);
  std::vector<pipeline> any_of;
  any_of.reserve(selectors.size());
  for (const std::string_view text : selectors) {
    any_of.push_back(*pipeline::make({*parse_selector(text)}, options));
  }
  return {some_listed_streams(), any_of};
}

// `{app="pay"} 99:18 250:36; ...`
std::string volumes_as_text(std::string_view selector, volume_request q = {}) {
  q.selector = *parse_selector(selector);
  if (q.limit == 0) q.limit = 100;
  q.axis = {0, 100, 3};
  q.end_ms = 250;
  const metric_result found = volumes_of(list_selected({selector}), q);
  std::string text = found.is == metric_result::kind::vector ? "vector" : "matrix";
  for (const series& s : found.all) {
    text.append(" ").append(to_text(s.labels));
    for (const point& p : s.points) {
      text.append(" ").append(std::to_string(p.ms)).append(":").append(number_text(p.value));
    }
  }
  return text;
}

}  // namespace

TEST_CASE("stream list: the label names and values that are listed can be used in stream selectors",
          "[logql]") {
  const stream_list all = list_selected({"{}"});
  CHECK(all.label_names() ==
        listed_texts{"app", "host", "pid", "pod", "run_id", "service_name", "tenant", "topic"});
  CHECK(all.label_values("service_name") == listed_texts{"cart", "old", "pay"});
  CHECK(all.label_values("nosuch").empty());
  CHECK(all.total() == line_cost{31, 511});
  CHECK(list_selected({R"({host="a"})", R"({app=~"c.*"})", R"({pod="1"})"}).total().lines == 11);
  CHECK(list_selected({R"({app="pay"})"}, {"red"}).total().lines == 3);
}

TEST_CASE("K28: lines whose labels are unknown are counted even if they do not match the selector",
          "[logql]") {
  const stream_list pay = list_selected({R"({app="pay"})"});
  CHECK(pay.all().size() == 2);
  CHECK(pay.unknown_lines() == 16);
}

TEST_CASE(
    "stream list: a label is usually left out of the detected labels if all its values are IDs",
    "[logql]") {
  const stream_list all = list_selected({"{}"});
  const std::vector<label_cardinality> expected{{"app", 2},          {"host", 2},   {"pod", 1},
                                                {"service_name", 3}, {"tenant", 1}, {"topic", 2}};
  CHECK(all.detected_labels() == expected);
}

// A line of 10 bytes counts as 18 bytes, but a line of 100 bytes counts as 100.
TEST_CASE("volumes: results are grouped by the selector's labels and sorted largest first",
          "[logql]") {
  CHECK(volumes_as_text(R"({app=~".+"})") ==
        R"(matrix {app="pay"} 99:418 250:36 {app="cart"} 199:144)");
  CHECK(volumes_as_text(R"({app=~".+", host!="a"})") ==
        R"(vector {app="pay", host="b"} 99:400 {app="cart"} 199:144)");
  CHECK(
      volumes_as_text("{}", {.limit = 1}) ==
      R"(vector {app="pay", host="b", service_name="pay", tenant="blue", topic="default"} 99:400)");
}

TEST_CASE("volumes: results can be grouped by other labels or by label names", "[logql]") {
  CHECK(volumes_as_text(R"({app=~".+"})", {.targets = {"host"}}) ==
        R"(matrix {host="b"} 99:400 {host="a"} 99:18 250:36)");
  CHECK(volumes_as_text(R"({app="cart"})", {.by_names = true, .limit = 2}) ==
        R"(vector {app=""} 199:144 {run_id=""} 199:144)");
  CHECK(volumes_as_text(R"({app="pay"})", {.targets = {"tenant"}, .by_names = true}) ==
        R"(vector {tenant=""} 99:400)");
}
