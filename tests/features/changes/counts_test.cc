#include <catch2/catch.hpp>
#include <numeric>
#include <sstream>

#include "features/changes/counts/overview_table.h"
#include "features/changes/counts/probe_table.h"
#include "features/changes/counts/skimmed.h"
#include "oklog/record/erased_records.h"
#include "store/pod_layouts.h"

namespace oklog::changes {
namespace {

using pod_layouts::pod_line;
using pod_layouts::pod_lines;

// Returns a query with twenty one-second time buckets. The last four are the range to analyze.
std::shared_ptr<const overview_spec> twenty_spans(sample_plan plan = {},
                                                  std::uint64_t more_before = 0) {
  constexpr std::uint64_t first = test::first_ms / 1000;
  return std::make_shared<overview_spec>(interval_grid{1000, first - more_before, first + 16,
                                                       test::first_ms + pod_layouts::written_ms},
                                         plan);
}

std::uint64_t lines_in_all(const interval_counts& lines) {
  return std::reduce(lines.begin(), lines.end());
}

// The measurements within a time bucket are unordered, so this function prints their sum.
std::string overview_as_text(const overview& all) {
  std::ostringstream out;
  const auto put = [&](const std::string& title, const interval_counts& lines) {
    out << '\n' << title;
    for (const std::uint64_t n : std::span(lines).last(20)) out << ' ' << n;
  };
  for (const service_counts& s : all.services) {
    put(s.name, s.lines);
    put("errors", s.errors);
    for (const pattern_interval_counts& shape : s.shapes)
      put(shape.text + std::string(name(shape.level)), shape.lines);
    for (const field_counts& v : s.values) put(v.name + "=" + v.value, v.lines);
    for (const field_counts& v : s.values) put(v.name, v.errors);
    for (const duration_counts& d : s.durations) {
      interval_counts sums(all.spans);
      for (const measure& m : d.measures)
        sums[m.span] += std::bit_cast<std::uint32_t>(m.amount) + m.shape;
      put(d.name, sums);
    }
  }
  return out.str();
}

struct scanned_table {
  time_histogram counts;
  query_stats stats;
  overview all() const { return static_cast<const overview_table&>(*counts.table()).to_overview(); }
  probe_counts probed() const {
    return static_cast<const probe_table&>(*counts.table()).to_counts();
  }
};

scanned_table scan_for_table(const pod_layouts::layout& held, query q,
                             const block_question& asked) {
  q.labels = true;
  scan s(q, held.select(q).blocks, time_histogram({}, asked.as_count()), {});
  while (!s.done()) {
    auto work = s.next_work(2);
    for (scan_work& piece : work) piece.run();
    s.absorb(std::move(work));
  }
  REQUIRE(s.covered().missing.empty());
  return {s.take_counts(), s.stats()};
}

void count_one_text(aggregate& table, std::uint64_t n, const std::string& text,
                    const std::string& topic = "web") {
  const record_view r{ulid::make(test::first_ms + n % pod_layouts::written_ms, 1, n), topic, text};
  table.add_line({r, 0, nullptr});
}

std::string word_for_number(std::uint64_t n) {
  std::string word = std::to_string(n);
  for (char& c : word) c = static_cast<char>(c - '0' + 'q');
  return word;
}

}  // namespace

TEST_CASE(
    "changes: line counts exclude erased lines and do not depend on storage layout, replicas or "
    "caching") {
  const int round = GENERATE(range(0, 4));
  prng random(static_cast<std::uint64_t>(round));
  const stream_labels labels = pod_layouts::make_pod_labels(random, 5, round % 2 == 1);
  pod_lines lines = pod_layouts::make_pod_lines(random, 5, 1000);
  for (pod_line& line : lines) {
    if (line.service() == 4)
      line = {line.topic, line.id,
              "msg=up took=3ms service_name=s" + std::to_string(line.id.ms() % 3)};
  }
  pod_layouts::sort_as_store(lines);
  pod_layouts::layout stored(labels);
  stored.use_cache();
  stored.add_by_service(lines, 90, round < 3);
  stored.add_queued(pod_lines(lines.begin(), lines.begin() + 2), true);
  std::vector<record_key> erased;
  for (int turn = 0; turn < 2; ++turn) {
    pod_layouts::layout one_by_one(labels);
    for (int copy = 0; copy < 2; ++copy) one_by_one.add_queued(lines, true);
    for (const parameters& params :
         std::vector<parameters>{{},
                                 {{"where", "level>=warn"}},
                                 {{"where", "app=a2"}},
                                 {{"q", "GET"}},
                                 {{"from", format(ulid::lowest(test::first_ms + 5000))}},
                                 {{"to", format(ulid::highest(test::first_ms + 9300))}}}) {
      CAPTURE(round, turn, params.empty() ? "" : params[0].second);
      query q = scan_world::make_query(params);
      const std::string right =
          overview_as_text(scan_for_table(one_by_one, q, *twenty_spans()).all());
      const auto first_three = std::make_shared<probe_spec>(3);
      const probe_counts probed = scan_for_table(one_by_one, q, *first_three).probed();
      if (turn > 0) q.erased = std::make_shared<erased_records>(erased);
      REQUIRE(overview_as_text(scan_for_table(stored, q, *twenty_spans()).all()) == right);
      const scanned_table moved = scan_for_table(stored, q, *twenty_spans({}, 7));
      REQUIRE(overview_as_text(moved.all()) == right);
      if (params.empty()) CHECK(moved.stats.blocks_cached > moved.stats.blocks_read / 2);
      const probe_counts seen = scan_for_table(stored, q, *first_three).probed();
      CHECK(std::tie(seen.lines, seen.first_ms, seen.last_ms) ==
            std::tie(probed.lines, probed.first_ms, probed.last_ms));
      CHECK(std::ranges::equal(seen.first_lines, probed.first_lines, {}, &probed_line::text,
                               &probed_line::text));
    }
    std::erase_if(lines, [&](const pod_line& line) {
      const bool goes = random.chance(1, 5);
      if (goes) erased.push_back(key_of(line.view()));
      return goes;
    });
  }
}

TEST_CASE(
    "changes: the counts of lines, errors and labels are exact even if the analysis samples the "
    "lines") {
  prng random(1);
  pod_layouts::layout stored(pod_layouts::make_pod_labels(random, 1, false));
  pod_lines lines;
  for (std::uint64_t n = 0; n < 10'000; ++n) {
    const std::string text = n % 100 == 0 ? "level=error msg=down" : "level=info msg=up";
    lines.push_back({"web", ulid::make(test::first_ms + 2 * n, 0, n),
                     text + (n % 2 == 0 ? " side=a" : " side=b")});
  }
  stored.use_cache();
  stored.add_by_service(lines, 300, true);
  for (const bool skims : {false, true, false}) {
    overview all =
        scan_for_table(stored, scan_world::make_query({}), *twenty_spans({{2, 20}, {2, 20}, skims}))
            .all();
    CHECK(estimate_skimmed(all).contains("a0") == skims);
    const service_counts& s = all.services.at(0);
    const auto with = [&](const char* value) {
      return lines_in_all(std::ranges::find(s.values, value, &field_counts::value)->lines);
    };
    CHECK(all.sampled);
    CHECK(lines_in_all(s.sampled) < (skims ? 2500 : 5100));
    CHECK(s.lines == interval_counts(20, 500));
    CHECK(s.errors == interval_counts(20, 5));
    CHECK(std::ranges::find(s.shapes, shape_of(lines[0].text), &pattern_interval_counts::text)
              ->lines == s.errors);
    CHECK(with("p0") == 10'000);
    CHECK(with("a") == Approx(5000).epsilon(0.2));
  }
}

TEST_CASE(
    "changes: tables of counts can be merged in any order, and decoding a damaged table does not "
    "crash") {
  prng random(2);
  test::line_maker maker(2);
  const auto asked = parse_saved_query(twenty_spans()->text());
  overview_table whole(twenty_spans());
  probe_table probed(std::make_shared<probe_spec>(2));
  std::vector<std::unique_ptr<block_table>> parts(40);
  for (auto& part : parts) part = asked->make_table();
  for (std::uint64_t n = 0; n < 400; ++n) {
    const std::string text = maker.line(test::structured_styles[n % 8]);
    for (aggregate* const table : std::array<aggregate*, 3>{&whole, &probed, parts[n % 40].get()})
      count_one_text(*table, n * 50, text);
  }
  random.shuffle(parts);
  overview_table merged(twenty_spans());
  for (const auto& part : parts) merged.merge(*part);
  CHECK(overview_as_text(merged.to_overview()) == overview_as_text(whole.to_overview()));

  std::size_t accepted = 0;
  for (std::size_t round = 0; round < 2000; ++round) {
    const block_table& from = round % 10 == 0 ? probed : *parts[round % 40];
    std::string bytes;
    from.pack(bytes);
    bytes_reader cut(std::string_view(bytes).substr(0, random.below(bytes.size())));
    REQUIRE_FALSE(from.question().make_table()->unpack(cut));
    bytes[random.below(bytes.size())] = static_cast<char>(random.next());
    bytes_reader in(bytes);
    const auto table = from.question().make_table();
    if (!table->unpack(in) || &from == &probed) continue;
    overview_table again(twenty_spans());
    again.merge(*table);
    accepted += again.to_overview().services.size();
  }
  CHECK(accepted > 100);
  CHECK_FALSE(parse_saved_query("changes.0.0.0,1"));
  CHECK_FALSE(parse_saved_query(twenty_spans({}, grid_spans_max)->text()));
  CHECK_FALSE(parse_saved_query(twenty_spans({{0, 0}, {}})->text()));
}

TEST_CASE(
    "changes: when the table of counts is full, it loses detail but still counts errors and "
    "frequent lines") {
  constexpr std::size_t room = 400'000;
  overview_table table(twenty_spans(), room);
  for (std::uint64_t n = 0; n < 20'000; ++n) {
    if (n % 100 == 0) count_one_text(table, n, "ERROR lost " + word_for_number(n));
    count_one_text(table, n, "INFO met " + word_for_number(n));
    count_one_text(table, n, "INFO done zone=z1");
    if (table.bytes() > room + room / 16) FAIL(table.bytes());
  }
  const overview all = table.to_overview();
  const service_counts& s = all.services.at(0);
  CHECK((all.coarse && all.sampled && s.lacking_level == line_level::info));
  CHECK(lines_in_all(s.lines) == 40'200);
  CHECK(std::ranges::count(s.shapes, line_level::error, &pattern_interval_counts::level) == 200);
  CHECK(s.shapes.front().lines == interval_counts(20, 1000));
  CHECK(lines_in_all(s.values.at(0).lines) == Approx(20'000).epsilon(0.1));
}

TEST_CASE(
    "changes: counts become less detailed if there are thousands of field values or services, but "
    "not because of unique IDs") {
  overview_table ids(twenty_spans());
  overview_table values(twenty_spans());
  overview_table services(twenty_spans());
  for (std::uint64_t n = 0; n < 20'000; ++n) {
    count_one_text(ids, n, "path=/" + std::to_string(n % 2 * n));
    count_one_text(values, n, "customer=" + std::to_string(n % 2000));
    count_one_text(services, n, "up", "t" + std::to_string(n % 5000));
  }
  const overview of_ids = ids.to_overview();
  CHECK_FALSE(of_ids.coarse);
  REQUIRE(of_ids.services.at(0).values.size() == 1);
  CHECK(lines_in_all(of_ids.services[0].values[0].lines) == 10'000);
  CHECK(values.to_overview().coarse);
  const overview many = services.to_overview();
  CHECK(many.coarse);
  CHECK(
      std::ranges::all_of(many.services, [](const auto& s) { return lines_in_all(s.lines) == 4; }));
}

TEST_CASE("changes: durations are recognized by their units or field names") {
  fact_reader reader;
  const auto durations = [&](std::string_view line) {
    std::ostringstream out;
    for (const line_fact& f : reader.read(line, nullptr)) {
      if (is_duration(f.kind)) out << f.name << '=' << f.amount << ' ';
    }
    return out.str();
  };
  CHECK(durations(R"({"time":1798455000,"http":{"responseTime":12},"items":3})") ==
        "http.responseTime=12 ");
  CHECK(durations("wait=250ms timeout_ms=500 start_time=1798455000 port=80") == "wait=0.25 ");
  CHECK(durations("LOG: 5 sessions, duration: 3.5 ms") == "time_in_text=0.0035 ");
  CHECK(durations(
            R"(10.0.0.1 - - [28/Dec/2026:10:00:00 +0000] "GET / HTTP/1.1" 200 5 "-" "x" 0.125)") ==
        "logged_seconds=0.125 ");
  CHECK(reader.is_request());

  const extraction command =
      extraction::make({std::string(extract_for("time_in_text"))}, false).value();
  constexpr std::array<std::string_view, 11> pieces{" ",   " 7",   "(2.5", "ms", "s", "µs",
                                                    "sec", "onds", "_",    "x",  ")"};
  prng random(3);
  for (int round = 0; round < 3000; ++round) {
    std::string line = "in";
    std::string buffer;
    for (int i = 0; i < 8; ++i) line += pieces[random.below(pieces.size())];
    const auto facts = reader.read(line, nullptr);
    CAPTURE(line);
    REQUIRE((facts.empty() ? "" : facts[0].value) ==
            command.fields()[0]->find(line, buffer).value_or(""));
  }
}

TEST_CASE("changes: a time range of any length is divided into about thirty aligned time buckets") {
  for (std::uint64_t length = 1000; length < test::first_ms; length += length / 7) {
    const interval_grid grid = interval_grid::over(test::first_ms - length, test::first_ms);
    CAPTURE(length);
    CHECK(grid.last() - grid.range_first < 48);
    CHECK((grid.last() - grid.range_first >= 19 || grid.step_ms == 1000));
    CHECK(parse_saved_query(overview_spec(grid.earlier_by(86'400'000), {}).text()));
  }
  const interval_grid grid = interval_grid::over(600'007'000, 601'807'001);
  CHECK((grid.step_ms == 60'000 && grid.range_first == 10'000 && grid.first == 9850));
  CHECK(grid.earlier_by(86'400'000).range_first == 10'000 - 1440);
}

}  // namespace oklog::changes
