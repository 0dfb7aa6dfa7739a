// Tests that query results do not depend on the storage layout, by running random queries through
// select_blocks() and a scan.
#include <catch2/catch.hpp>
#include <sstream>

#include "features/loki/logql/engine/engine_question.h"
#include "features/loki/logql/metrics/metric_plan.h"
#include "features/loki/logql/stages/lowering.h"
#include "features/loki/logql/syntax/parser.h"
#include "oklog/query/search.h"
#include "oklog/query/series_counts.h"
#include "oklog/query/series_reader.h"
#include "oklog/query/shape_table.h"
#include "oklog/record/erased_records.h"
#include "store/pod_layouts.h"

namespace oklog::pod_layouts {
namespace {

struct layout_question {
  query q;
  std::optional<time_histogram> counts;  // Empty for a listing or a plain count.
  std::size_t memory = scan_pending_bytes_max;
  std::string described;
};

class layout_questions {
 public:
  layout_questions(prng& random, const pod_lines& lines) : random_(random), lines_(lines) {}

  layout_question next() {
    asked_ = {};
    params_.clear();
    const std::uint64_t kind = random_.below(8);
    if (kind < 7) add_filters();
    if (kind < 3) {
      ask_for_lines();
    } else if (kind < 7) {
      ask_for_counts();
    } else {
      ask_for_series();
    }
    const auto [from, to] = std::minmax(any_line().id, any_line().id);
    if (random_.chance(1, 5)) add("from", format(from));
    if (random_.chance(1, 5)) add("to", format(to));
    if (random_.chance(1, 6)) asked_.memory = 20'000 + random_.below(60'000);
    for (const auto& [name, value] : params_) note(name, value);
    note("memory", std::to_string(asked_.memory));
    asked_.q = scan_world::make_query(params_);
    if (asked_.counts && asked_.counts->reads_lines()) asked_.q.labels = true;
    return std::move(asked_);
  }

 private:
  std::string pick(std::initializer_list<std::string> from) {
    return from.begin()[random_.below(from.size())];
  }
  const pod_line& any_line() { return lines_[random_.below(lines_.size())]; }
  void add(const std::string& name, const std::string& value) { params_.emplace_back(name, value); }
  void note(const std::string& name, const std::string& value) {
    asked_.described.append(" ").append(name).append("=").append(value);
  }

  // Returns a few bytes from anywhere in a line, so they may cross value boundaries.
  std::string word() {
    const std::string& line = any_line().text;
    const std::size_t begin = random_.below(line.size() + 1);
    std::string bytes = line.substr(begin, 2 + random_.below(20));
    std::erase_if(bytes, [](char c) { return c < ' ' || c > '~' || c == '`'; });
    return bytes.empty() || random_.chance(1, 4) ? pick({"error", "GET", "502", "Time"}) : bytes;
  }

  std::pair<std::string, std::string> field() {
    const pod_line& line = any_line();
    const std::vector<std::pair<std::string, std::string>> usual{
        {"app", "a" + std::to_string(line.service())},
        {"pod", "p" + std::to_string(line.id.stream())},
        {"env", "e1"},
        {"level", pick({"info", "warn", "error"})},
        {"status", pick({"200", "502"})},
        {pick({"service_name", "topic", "text.level", "label.status", "a"}), "web"}};
    const auto fields = reader_.all(line.text);
    if (!fields.empty() && random_.chance(1, 3)) {
      const text_field& f = fields[random_.below(fields.size())];
      if (!f.name.empty() && f.name.find('"') == std::string_view::npos)
        return {std::string(f.name), std::string(f.value)};
    }
    return usual[random_.below(usual.size())];
  }

  std::string condition() {
    const auto [name, value] = field();
    const std::string named = '"' + name + '"';
    const std::string text = random_.chance(1, 5)
                                 ? pick({named, "!" + named, named + "~[01]$"})
                                 : named + pick({"=", "=", "=", "!=", "<", ">="}) + value;
    return where_clause::make({text}, true) ? text : named;
  }

  std::string search_term() {
    const auto [name, value] = field();
    std::string text = pick({"", "", "", "-"});
    text += pick({'"' + word() + '"', '"' + name + "\"=\"" + value + '"'});
    return parse_search(text) ? text : "error";
  }

  void add_filters() {
    for (int n = 0; n < 2 && random_.chance(2, 5); ++n) add("where", condition());
    if (random_.chance(1, 12)) add("topic", "web");
    if (random_.chance(1, 4)) {
      const bool regex = random_.chance(1, 6);
      add("q", regex ? pick({"50[0-9]", "^.ti", "err.*[0-9]"}) : word());
      if (regex) add("regex", "1");
      if (random_.chance(1, 3)) add(pick({"i", "i", "invert"}), "1");
    } else if (random_.chance(1, 3)) {
      std::string text = search_term();
      if (random_.chance(1, 2)) text.append(pick({" ", " OR "})).append(search_term());
      add("search", parse_search(text) ? text : "error");
    }
  }

  void ask_for_lines() {
    if (random_.chance(1, 5)) return add("count", "1");
    if (random_.chance(2, 3)) add("limit", pick({"1", "7", "40", "100", "500"}));
    if (random_.chance(1, 2)) add("order", "desc");
    if (random_.chance(1, 3)) add(pick({"labels", "bare"}), "1");
  }

  void ask_for_counts() {
    const std::uint64_t width = std::stoull(pick({"60000", "60000", "5000", "1000", "1730"}));
    const histogram_axis axis{test::first_ms, width,
                              static_cast<std::uint32_t>(written_ms / width + 1)};
    note("every", std::to_string(width));
    if (random_.chance(1, 8)) {
      note("by", "shapes");
      asked_.counts.emplace(axis,
                            count_question{std::make_shared<grouping>(grouping::by_shapes())});
      return;
    }
    std::optional<std::string> calc;
    if (random_.chance(1, 4)) {
      calc = pick({"sum(", "min(", "max(", "p95(", "count(distinct "});
      *calc += '"' + pick({"duration_ms", "status", field().first}) + "\"),count";
      note("calc", *calc);
    }
    std::vector<std::string> by;
    if (random_.chance(4, 5)) by.push_back(pick({"level", field().first, field().first}));
    if (!calc && random_.chance(1, 6)) by.push_back(field().first);
    for (const std::string& name : by) note("by", name);
    asked_.counts.emplace(axis, count_question::make(by, {}, calc).value());
  }

  void ask_for_series() {
    std::string text = "sum by (";
    text += pick({"detected_level", "detected_level", "app", "pod, status", "zone"});
    text += pick({") (count_over_time(", ") (count_over_time(", ") (bytes_over_time("});
    text += pick({R"({app=~".+"})", R"({app="a2"})", R"({env="e1"})"});
    if (random_.chance(1, 4)) text += " |= `" + word() + "`";
    text += pick({"", "", R"( | zone="z1")", R"( | json | __error__="")", " | logfmt"});
    text += pick({" [2s]))", " [700ms]))"});
    note("logql", text);
    constexpr auto begin = static_cast<std::int64_t>(test::first_ms);
    const auto parsed = logql::parse(text);
    const auto plan = logql::metric_plan::make(std::get<logql::metric>(parsed.value()),
                                               {begin, begin + std::int64_t{written_ms}, 2000});
    const logql::sample_request& samples = plan.value().questions().front();
    params_ = logql::lower(samples.range.lines, {}).asked;
    const auto series = logql::make_series_question(samples, {.may_cut = true});
    asked_.counts.emplace(histogram_axis(), count_question{.series = series.value()});
  }

  prng& random_;
  const pod_lines& lines_;
  field_reader reader_;
  layout_question asked_;
  parameters params_;
};

std::string text_of_layout_counts(const time_histogram& counts) {
  std::ostringstream all;
  if (counts.table_as<series_counts>() != nullptr) {
    const series_reader reader(counts.table_as<series_counts>()->table());
    std::vector<series_cell> cells;
    for (std::size_t i = 0; i < reader.size(); ++i) {
      all << '\n' << reader.key(i);
      reader.read(i, cells);
      for (const series_cell& c : cells) all << ';' << c.span << ' ' << c.count << ' ' << c.sum;
    }
  } else if (counts.table_as<shape_table>() != nullptr) {
    std::map<std::string, pattern_count_row> rows;
    for (const pattern_count_row& row : counts.table_as<shape_table>()->rows())
      rows.emplace(row.text, row);
    for (const auto& [text, row] : rows) {
      all << '\n' << text << name(row.level) << format(row.first) << format(row.last);
      for (const std::uint64_t n : row.counts) all << ' ' << n;
    }
  } else {
    const bool one_field = !counts.by_fields() || counts.fields()->asked().size() < 2;
    all << to_json(counts, {}, {}, {100'000, one_field});
  }
  return all.str();
}

scan_world::answered ask_layout(const layout& held, const layout_question& asked) {
  const selection chosen = held.select(asked.q);
  const scan_options options = scan_world::memory_of(asked.memory);
  scan_world::answered got;
  if (asked.counts) {
    scan s(asked.q, chosen.blocks, *asked.counts, options);
    while (!s.done()) {
      auto work = s.next_work(2);
      for (scan_work& piece : work) piece.run();
      s.absorb(std::move(work));
    }
    got = {text_of_layout_counts(s.counts()), s.stats(), s.covered()};
  } else {
    got = scan_world::answer(scan(asked.q, chosen.blocks, options));
  }
  got.stats.add(chosen.stats);
  return got;
}

// Distributes the lines over four files and a queue. Some lines arrive late, and some lines from
// two pods arrive twice.
void deliver_mixture(prng& random, const pod_lines& lines, layout& to) {
  std::array<pod_lines, 5> parts;
  const bool side_by_side = random.chance(1, 2);  // Simulates several ingesters.
  for (const pod_line& line : lines) {
    const std::uint64_t ms = line.id.ms() - test::first_ms;
    std::size_t part = side_by_side ? (ms / 1500 + line.id.stream()) % 4 : ms * 4 / written_ms;
    if (random.chance(1, 40)) part = random.below(parts.size());
    parts[part].push_back(line);
    if (line.id.stream() % 8 == 0 && random.chance(1, 20))
      parts[(part + 1 + random.below(4)) % parts.size()].push_back(line);
  }
  random.shuffle(parts[4]);
  if (!parts[4].empty()) to.add_queued(parts[4], random.chance(1, 2));
  to.add_by_time(parts[0], 120, random.chance(1, 2));
  for (std::size_t i = 1; i < 4; ++i) to.add_by_service(parts[i], 120, random.chance(3, 4));
}

// Removes a few lines of one service, and returns them as a list of erased records.
erased_ptr erase_pod_lines(prng& random, pod_lines& lines, std::uint64_t service) {
  std::vector<record_key> keys;
  std::erase_if(lines, [&](const pod_line& line) {
    const bool goes = line.service() == service && random.chance(1, 30);
    if (goes) keys.push_back(key_of(line.view()));
    return goes;
  });
  return std::make_shared<erased_records>(std::move(keys));
}

// Returns the text around the first difference, or "" if there is none.
std::string difference_of_answers(const std::string& got, const std::string& right) {
  if (got == right) return "";
  const auto at = static_cast<std::size_t>(std::ranges::mismatch(got, right).in1 - got.begin());
  const std::size_t from = at - std::min<std::size_t>(at, 100);
  return got.substr(from, 300) + "\ninstead of\n" + right.substr(from, 300);
}

}  // namespace

TEST_CASE(
    "L1: random queries give the same results whether files are sorted by time, by service or a "
    "mix of both",
    "[store]") {
  constexpr std::uint64_t services = 5;
  constexpr int questions = 100;
  const int round = GENERATE(range(0, 20));
  prng random(std::uint64_t{Catch::rngSeed()} * 100 + static_cast<std::uint64_t>(round));
  const stream_labels labels = make_pod_labels(random, services, round % 2 == 1);
  pod_lines lines = make_pod_lines(random, services, 1000);
  layout by_time(labels);
  layout by_service(labels);
  layout mixture(labels);
  (round % 4 < 2 ? by_service : mixture).use_cache();
  by_time.add_by_time(lines, 250, true);
  by_service.add_by_service(lines, 60 + random.below(120), true);
  deliver_mixture(random, lines, mixture);
  const erased_ptr erased =
      round % 3 == 2 ? erase_pod_lines(random, lines, random.below(services)) : nullptr;
  layout plain(labels);  // It has no filters, columns, summaries or erased lines.
  plain.add_queued(lines, true);
  const auto blocks = by_service.select(scan_world::make_query({})).blocks;
  REQUIRE(std::ranges::any_of(blocks, &block_ref::columnar));

  layout_questions maker(random, lines);
  int with_matches = 0;
  for (int i = 0; i < questions; ++i) {
    layout_question asked = maker.next();
    const std::size_t memory = std::exchange(asked.memory, scan_pending_bytes_max);
    const scan_world::answered right = ask_layout(plain, asked);
    with_matches += right.stats.records_matched > 0 ? 1 : 0;
    asked.memory = memory;
    asked.q.erased = erased;
    for (const auto& [kind, held] :
         {std::pair("by time", &by_time), {"by service", &by_service}, {"mixture", &mixture}}) {
      INFO("round " << round << ", question " << i << ", " << kind << ":" << asked.described);
      const scan_world::answered got = ask_layout(*held, asked);
      CAPTURE(gap_sentences(got.covered.missing));
      REQUIRE(got.covered.missing.empty());
      const std::string difference = difference_of_answers(got.text, right.text);
      if (!difference.empty()) FAIL(difference);
      // A search that stops early may never reach the lines with unknown labels.
      if (right.stats.unlabelled && asked.q.limit == no_limit && asked.q.match->everything())
        REQUIRE(got.stats.unlabelled);
      if (round % 2 == 0) REQUIRE_FALSE(got.stats.unlabelled);
    }
  }
  CHECK(with_matches > questions / 2);
}

}  // namespace oklog::pod_layouts
