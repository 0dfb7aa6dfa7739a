// Tests the advice about a filling disk when a store has more streams than a listing can hold.
#include <catch2/catch.hpp>

#include "features/keep/node/growth_watch.h"
#include "store/pod_layouts.h"

namespace oklog::node {
namespace {

constexpr std::uint64_t steady_hours = 48;
constexpr std::uint64_t steady_pods = 1000;

ulid start_of_steady_hour(std::uint64_t hour) {
  return ulid::lowest(test::first_ms + hour * window_ms);
}

// The labels are long, so that a few pods fill a listing as a month of ordinary pods would.
stream_labels labels_of_new_pods(std::uint64_t hour) {
  const std::string padding(label_value_bytes_max, 'x');
  stream_labels all;
  for (std::uint64_t pod = 0; pod < steady_pods; ++pod) {
    const std::vector<label> set{{"host", pod % 4 == 0 ? "small" : "large"},
                                 {"pod", std::to_string(hour * steady_pods + pod)},
                                 {"x", padding},
                                 {"y", padding},
                                 {"z", padding}};
    all.add(pod, std::make_shared<const label_set>(set));
  }
  return all;
}

}  // namespace

TEST_CASE("keep: a steady topic is not reported as growing when its pods are often replaced",
          "[node]") {
  std::deque<pod_layouts::layout> files;
  std::vector<segment_ptr> segments;
  for (std::uint64_t hour = 0; hour < steady_hours; ++hour) {
    pod_layouts::pod_lines lines;
    lines.reserve(steady_pods);
    for (std::uint64_t pod = 0; pod < steady_pods; ++pod)
      lines.push_back({"web", ulid::make(start_of_steady_hour(hour).ms(), pod, 1), "served"});
    files.emplace_back(labels_of_new_pods(hour)).add_by_time(lines, steady_pods, false);
    segments.push_back(files.back().segments().front());
  }
  const auto found = find_growth(segments, {}, start_of_steady_hour(steady_hours), 0);
  REQUIRE(found.size() == 1);
  CHECK(found[0].code == "topic_largest");
  CHECK_THAT(found[0].values.at("hosts"), Catch::Matches(R"(large \(7. %\), small \(2. %\))"));
}

TEST_CASE("keep: a steady topic is not reported as growing among many short-lived topics",
          "[node]") {
  std::vector<segment_ptr> segments;
  for (std::uint64_t hour = 0; hour < steady_hours; ++hour) {
    store_segment s;
    s.footer.min = s.footer.max = start_of_steady_hour(hour);
    const auto add = [&s](std::string topic, std::uint32_t bytes) {
      store_block& block = s.footer.blocks.emplace_back();
      block.topic = static_cast<std::uint32_t>(s.footer.topics.size());
      block.header.records = 1;
      block.header.raw_bytes = bytes;
      block.header.min = block.header.max = s.footer.min;
      s.footer.topics.push_back(std::move(topic));
    };
    // The names are unrealistically long, so that a few topics fill a listing.
    for (std::uint64_t job = 0; job < steady_pods; ++job)
      add(std::to_string(hour * steady_pods + job) + std::string(4000, 'x'), 2);
    add("web", 1'000'000);
    segments.push_back(std::make_shared<const store_segment>(std::move(s)));
  }
  const auto found = find_growth(segments, {}, start_of_steady_hour(steady_hours), 0);
  REQUIRE(found.size() == 1);
  CHECK(found[0].code == "topic_largest");
  CHECK(found[0].values.at("topic") == "web");
}

}  // namespace oklog::node
