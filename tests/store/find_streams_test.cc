// Tests listing the streams in segments and queued blocks, by comparing with line-by-line counts.
#include "oklog/store/find_streams.h"

#include "store/scan_world.h"
#include "store/store_world.h"

using namespace oklog;
using namespace oklog::test;

namespace {

constexpr std::uint64_t listed_minute_ms = 60'000;

// One hour of lines, in which each line of stream N has 10 * (N + 1) bytes. Stream 2 ends after 20
// minutes, and the labels of stream 3 are unknown.
class listed_hour {
 public:
  explicit listed_hour(bool labelled = true) {
    for (std::uint64_t stream = 0; labelled && stream < 3; ++stream) {
      const std::vector<label> host{{"host", "h" + std::to_string(stream)}};
      known_.add(stream, std::make_shared<const label_set>(host));
    }
    prng random(5);
    for (std::uint64_t second = 0; second < 3600; ++second) {
      const std::uint64_t stream = random.below(4);
      if (stream == 2 && second >= 1200) continue;
      records_.push_back({ulid::make(first_ms + second * 1000, stream, second + 1),
                          stream == 1 ? "db" : "web", std::string(10 * (stream + 1), 'x')});
    }
    REQUIRE(world_.open(disk_));
    REQUIRE(world_.consume({ingest_bytes(records_, 0, 500, known_)}));
  }

  stream_costs stored(const query& q, const histogram_axis& axis,
                      stream_reading_limits limits = {}) {
    stream_finder finder(q, axis, limits);
    for (const segment_ptr& segment : world_.log().live()) finder.add(*segment);
    CHECK(finder.failures().empty());
    return finder.take();
  }

  stream_costs unconsumed(const query& q, const histogram_axis& axis) const {
    stream_finder finder(q, axis);
    finder.add(queued());
    return finder.take();
  }

  stream_costs stored_and_queued(const query& q, stream_reading_limits limits = {}) {
    stream_finder finder(q, {}, limits);
    const std::vector<segment_ptr> segments = world_.log().live();
    for (const segment_ptr& segment : segments) finder.add(*segment);
    finder.add(queued(), segments);
    return finder.take();
  }

  // Adds two lines that differ from a stored one only in the topic or the sequence number.
  void queue_lines_beside(std::size_t stored) {
    plain_record line = records_.at(stored);
    records_.push_back({line.id, "other", line.text});
    line.id = ulid::make(line.id.ms(), line.id.stream(), 5000);
    records_.push_back(std::move(line));
  }

  stream_costs line_by_line(const query& q, const histogram_axis& axis) const {
    stream_costs costs;
    for (const plain_record& r : records_) {
      if (r.id < q.from || q.to < r.id || !q.wants_topic(r.topic)) continue;
      const labels_ptr* const labels = known_.find(r.topic, r.id.stream());
      costs.add({r.topic, labels != nullptr ? labels->get() : nullptr},
                {{axis.bucket_of(r.id.ms()), {1, r.text.size()}}});
    }
    return costs;
  }

 private:
  block_ref queued() const {
    auto all = std::make_shared<batch>();
    for (const plain_record& r : records_) all->add({r.id, r.topic, r.text});
    all->label(known_);
    block_ref ref = scan_world::ref_of(*all);
    ref.memory = all;
    return ref;
  }

  plain_records records_;
  stream_labels known_;
  sim::disk disk_;
  store_world world_;
};

query listed_minutes(std::uint64_t from, std::uint64_t to, parameters more = {}) {
  more.emplace_back("from", format(ulid::lowest(first_ms + from * listed_minute_ms)));
  more.emplace_back("to", format(ulid::highest(first_ms + to * listed_minute_ms - 1)));
  return scan_world::make_query(std::move(more));
}

std::string listed_hosts(const stream_costs& costs) {
  std::string hosts;
  for (const auto& [name, spans] : costs.all()) {
    hosts.append(name.labels ? *name.labels->find("host") : "?") += ' ';
  }
  return hosts;
}

}  // namespace

TEST_CASE("streams: line counts per stream are exact for any time range and time bucket",
          "[store]") {
  listed_hour hour;
  prng random(1);
  for (int round = 0; round < 20; ++round) {
    const std::uint64_t from = round == 0 ? 0 : random.below(60);
    const std::uint64_t to = round == 0 ? 60 : from + 1 + random.below(60 - from);
    parameters topics;
    if (round % 3 == 2) topics.emplace_back("topic", "web");
    const query q = listed_minutes(from, to, topics);
    const auto axis = histogram_axis::over(q.from, q.to, round % 2 == 0 ? 1 : 7);
    INFO(from << " to " << to);
    const json expected = hour.line_by_line(q, axis).pack();
    CHECK(hour.stored(q, axis).pack() == expected);
    CHECK(hour.unconsumed(q, axis).pack() == expected);
  }
  CHECK(listed_hosts(hour.stored(listed_minutes(45, 60), {})) == "h1 ? h0 ");
}

TEST_CASE("streams: a line that is stored but still queued is counted once", "[store]") {
  listed_hour hour;
  hour.queue_lines_beside(700);
  for (const query& q : {listed_minutes(0, 60), listed_minutes(10, 25)}) {
    const json expected = hour.line_by_line(q, {}).pack();
    CHECK(hour.stored_and_queued(q).pack() == expected);
    CHECK(hour.stored_and_queued(q, {.overlap_ids = 0}).pack() != expected);
  }
}

TEST_CASE("K28: a stream with unknown labels is listed regardless of the label filter", "[store]") {
  const query q = listed_minutes(0, 60, {{"where", "label.host=h0"}});
  CHECK(listed_hosts(listed_hour().stored(q, {})) == "? h0 ");
  listed_hour old(false);
  const query quarter = listed_minutes(45, 60);
  const stream_costs found = old.stored(quarter, {});
  const stream_costs expected = old.line_by_line(quarter, {});
  REQUIRE(listed_hosts(found) == "? ? ");
  for (const auto& [name, spans] : found.all()) {
    CHECK(spans.at(0).lines == expected.all().at(name).at(0).lines);
  }
}

TEST_CASE(
    "streams: once the read limit is reached, line counts are estimated from the time ranges of "
    "blocks",
    "[store]") {
  listed_hour hour;
  const query q = listed_minutes(30, 60, {{"topic", "db"}});
  const auto axis = histogram_axis::over(q.from, q.to, 2);
  const stream_costs estimated = hour.stored(q, axis, {0, 0, 0});
  const stream_costs exact = hour.line_by_line(q, axis);
  REQUIRE(listed_hosts(estimated) == "h1 ");
  CHECK(estimated.pack() != exact.pack());
  for (const auto& [span, cost] : exact.all().begin()->second) {
    const auto bytes = static_cast<double>(estimated.all().begin()->second.at(span).bytes);
    CHECK(bytes == Approx(static_cast<double>(cost.bytes)).epsilon(0.25));
  }
}
