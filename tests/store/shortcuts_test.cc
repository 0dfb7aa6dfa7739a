// Tests that the query engine's shortcuts never change a result. Each query runs as a plain scan,
// with all shortcuts, with each one switched off, and with each one alone. To test other stores and
// queries, pass a number to --rng-seed.
#include <catch2/catch.hpp>
#include <sstream>

#include "columns/free_text.h"
#include "features/loki/logql/engine/engine_question.h"
#include "features/loki/logql/metrics/metric_plan.h"
#include "features/loki/logql/stages/lowering.h"
#include "features/loki/logql/syntax/parser.h"
#include "oklog/query/label_rules.h"
#include "oklog/query/list_file.h"
#include "oklog/query/series_counts.h"
#include "oklog/query/series_reader.h"
#include "oklog/query/sort/sorted_lines.h"
#include "oklog/query/sought_shapes.h"
#include "oklog/store/scan_plan.h"
#include "oklog/store/time_parts.h"
#include "query/patterns/old_ids.h"
#include "query/random_regexes.h"
#include "store/fuzzed_variables.h"
#include "store/line_census.h"
#include "store/pattern_fuzzer.h"
#include "store/varied_store.h"

namespace oklog::shortcut_trials {
namespace {

using pod_layouts::opened_store;
using pod_layouts::varied_store;

constexpr std::uint64_t stored_ms = varied_store::hours * window_ms;

enum class trial_kind {
  lines,         // The result is formatted for a client.
  records,       // The result goes to the merge of a distributed query.
  blocks,        // The result goes to another node, which accepts whole blocks.
  counts,        // The lines are counted, optionally by fields or with a calculation.
  patterns,      // The lines are counted by pattern.
  new_patterns,  // Only the patterns that resemble the rare line are needed.
  sightings,     // The lines are counted by the list entries that they contain.
  series,        // The query is a LogQL metric query.
  census,        // The lines go to a block table, as they do for `oklog changes`.
};

// Describes a query. Besides the parameters of parse_query(), `params` may have these:
//   every   The width of a time bucket in milliseconds. The default is one bucket in all.
//   by      A field to group by. It may be given twice.
//   calc    A calculation.
//   sort    A field to sort by. The result has the first 40 lines.
//   logql   The query for trial_kind::series.
//   detail  A line_census::detail, as a number.
//   absent  Searches for a list of the rare trace ID and this many IDs that do not occur.
//   blocks  The most blocks in one part of the time range.
//   memory  The most bytes of matches that may wait in a scan.
struct trial {
  trial_kind kind;
  parameters params;
};

// Returns every kind of query, without any filters.
std::vector<trial> kinds_of_trials() {
  using enum trial_kind;
  const std::string hour = "3600000";
  const std::string ten_minutes = "600000";
  const auto logql = [](const char* text) { return trial{series, {{"logql", text}}}; };
  return {
      {lines, {}},
      {lines, {{"order", "desc"}, {"labels", "1"}}},
      {lines, {{"limit", "7"}, {"order", "desc"}}},
      {lines, {{"limit", "400"}, {"bare", "1"}}},
      {records, {{"limit", "30"}, {"labels", "1"}}},
      {records, {{"limit", "500"}, {"order", "desc"}}},
      {blocks, {{"labels", "1"}}},
      {counts, {}},
      {counts, {{"every", hour}}},
      {counts, {{"every", "777777"}}},
      {counts, {{"by", "app"}}},
      {counts, {{"by", "topic"}, {"every", hour}}},
      {counts, {{"by", "level"}, {"every", ten_minutes}}},
      {counts, {{"by", "status"}, {"every", hour}}},
      {counts, {{"by", "pod"}, {"by", "path"}}},
      {counts, {{"calc", "sum(duration_ms),p95(duration_ms),count"}, {"by", "path"}}},
      {counts, {{"calc", "count(distinct path),max(duration_ms)"}, {"every", ten_minutes}}},
      {patterns, {{"every", hour}}},
      {new_patterns, {}},
      {sightings, {{"absent", "140"}}},
      logql(R"(sum by (detected_level) (count_over_time({app=~".+"} [10m])))"),
      logql(R"(sum by (pod) (bytes_over_time({env="e1"} |= "GET" [7m])))"),
      logql(R"(sum by (status, zone) (count_over_time({topic="web"} | json | __error__="" [1h])))"),
      {census, {{"detail", "0"}}},
      {census, {{"detail", "1"}}},
      {census, {{"detail", "2"}}},
      {counts, {{"sort", "duration_ms"}}},
      {counts, {{"sort", "status:asc"}}},
      {counts, {{"sort", "level"}}},
      {counts, {{"sort", "pod:asc"}}},
      {counts, {{"calc", "percent(status>=500),count(path!~1),sum(status)"}, {"by", "app"}}},
      {counts, {{"calc", "percent(level>=warn),count(env!=e1)"}, {"every", hour}}},
  };
}

// Each of these filters lets a different shortcut skip or count some of the blocks.
std::vector<parameters> trial_filters() {
  const std::string pattern = format(id_of_shape(shape_of(pod_layouts::rare_line)));
  return {
      {{"where", "app=a2"}},
      {{"where", "pod=p4"}},
      {{"where", "app=nosuch"}},
      {{"where", "env!=e1"}},
      {{"topic", "api"}},
      {{"where", "status=418"}},
      {{"where", "status=502"}},
      {{"where", "status=200"}, {"where", "app!=a3"}},
      {{"where", "duration_ms>900"}},
      {{"where", "level>=warn"}},
      {{"where", "zone=z1"}},
      {{"where", "!path"}},
      {{"where", "_pattern!=" + pattern}},
      {{"q", pod_layouts::rare_message}},
      {{"q", pod_layouts::rare_trace}},
      {{"where", "trace_id=" + pod_layouts::rare_trace}},
      {{"q", "DECLINED"}, {"i", "1"}},
      {{"q", "GET"}, {"invert", "1"}},
      {{"q", "50[0-9]"}, {"regex", "1"}},
      {{"q", R"([1-4]\d\d\b.*[a-f]{2}\W)"}, {"regex", "1"}},
      {{"search", "refreshed app=a1"}},
      {{"search", "status=418 OR level=error"}},
      {{"absent", "140"}},
  };
}

void add_trial_range(prng& random, const varied_store& store, parameters& params) {
  const auto any_id = [&] { return store.lines()[random.below(store.lines().size())].id; };
  std::array ids{any_id(), any_id()};
  std::ranges::sort(ids);
  const std::uint64_t unit_ms = std::array<std::uint64_t, 3>{0, 1000, window_ms}[random.below(3)];
  if (unit_ms > 0) {
    ids = {ulid::lowest(ids[0].ms() / unit_ms * unit_ms),
           ulid::highest(ids[1].ms() / unit_ms * unit_ms + unit_ms - 1)};
  }
  if (random.chance(1, 4)) params.emplace_back("from", format(ids[0]));
  if (random.chance(1, 4)) params.emplace_back("to", format(ids[1]));
}

// Round 0 has the simplest store, which gives every shortcut a chance to succeed. It runs every
// kind of query without a filter, and every filter with a listing and a plain count. The other
// three rounds share these queries between them, and run the remaining kinds with random filters.
std::vector<trial> draw_trials(prng& random, const varied_store& store, std::size_t round) {
  const auto has_turn = [round](std::size_t i) { return round == 0 || i % 3 + 1 == round; };
  const std::vector<parameters> filters = trial_filters();
  std::vector<trial> trials = kinds_of_trials();
  for (std::size_t i = 0; i < trials.size(); ++i) {
    parameters& params = trials[i].params;
    if (has_turn(i)) continue;
    if (trials[i].kind != trial_kind::series && random.chance(7, 8)) {
      const parameters& filter = filters[random.below(filters.size())];
      params.insert(params.end(), filter.begin(), filter.end());
    }
    add_trial_range(random, store, params);
    if (random.chance(1, 3)) params.emplace_back("blocks", "20");
    if (random.chance(1, 6)) params.emplace_back("memory", "40000");
  }
  for (std::size_t i = 0; i < filters.size(); ++i) {
    if (has_turn(i)) trials.push_back({trial_kind::lines, filters[i]});
    if (has_turn(i + 1)) trials.push_back({trial_kind::counts, filters[i]});
  }
  return trials;
}

// Formats the records of whole blocks like any others, so that the results can be compared.
class unpacking_packer final : public record_packer {
 public:
  explicit unpacking_packer(const query& q) : writer_(q) {}

  std::size_t pack(std::string& out, const record_view& r) override {
    writer_.append(out, r);
    return out.size();
  }
  bool takes_blocks() const override { return true; }
  void pack_block(std::string& out, std::string_view block) override {
    decode_block(block).value().for_each([&](const record_view& r) { writer_.append(out, r); });
  }

 private:
  record_writer writer_;
};

struct trial_outcome {
  std::string text;
  query_stats stats;
};

// Runs one query in the way that a node does.
class trial_query {
 public:
  trial_query(const trial& asked, erased_ptr erased, const format_set& formats = {})
      : asked_(asked) {
    const std::vector<std::string> named = values(format_parameter);
    fields_ = fields_.with_formats(named.empty() ? format_choice(formats)
                                                 : format_choice::forced(formats.find(named[0])));
    fields_ = fields_.with_label_rules(
        static_cast<std::uint32_t>(number(label_rules_parameter, current_label_rules)));
    parameters params = asked.params;
    params.emplace_back("from", format(ulid::lowest(test::first_ms)));
    params.emplace_back("to", format(ulid::highest(test::first_ms + stored_ms - 1)));
    const list_ptr list = make_list();
    if (asked.kind >= trial_kind::counts) empty_.emplace(axis(), make_question(list, params));
    q_ = parse_query(params, from_unix_ms(test::first_ms + 2 * stored_ms), list).value();
    REQUIRE(bind_formats(q_, formats));
    q_.labels = q_.labels || (empty_ && empty_->reads_lines());
    q_.erased = std::move(erased);
    if (asked.kind == trial_kind::new_patterns) {
      q_.sought = std::make_shared<const sought_shapes>(
          std::vector{shape_of(pod_layouts::rare_line)}, std::vector<pattern_id>());
    }
  }

  trial_outcome run(const opened_store& data, shortcut_set disabled) const {
    scan_options options = make_options(disabled);
    options.plan = make_scan_plan(q_, empty_ ? &*empty_ : nullptr, options);
    trial_outcome out;
    std::optional<time_histogram> total;
    if (empty_) total = empty_->fresh();
    for (const time_part& part : divide(data, disabled, out.stats.profile)) {
      if (out.stats.records_matched >= q_.limit) break;
      selection chosen = select_blocks(*options.plan, part, data.unconsumed);
      REQUIRE(chosen.damaged_filters.empty());
      chosen.blocks.insert(chosen.blocks.end(), data.unconsumed.begin(), data.unconsumed.end());
      query some = q_;
      some.from = part.from;
      some.to = part.to;
      if (q_.limit != no_limit) some.limit -= out.stats.records_matched;
      scan s = empty_ ? scan(some, std::move(chosen.blocks), *empty_, options)
                      : scan(some, std::move(chosen.blocks), options);
      finish(s, out.text);
      if (chosen.counted) total.value().add(*chosen.counted);
      if (total) total->add(s.counts());
      out.stats.add(chosen.stats);
      out.stats.add(s.stats());
    }
    if (total) out.text = text_of(*total);
    if (!values("sort").empty()) out.text += fetch_sorted(*total, data, disabled);
    // With `sought`, the engine may leave out any line that has another pattern.
    if (!q_.sought) out.text += "\nmatches: " + std::to_string(out.stats.records_matched);
    return out;
  }

  // Returns true if the result lacks a line only because its labels are unknown (rule K28). A query
  // that may stop early or skip other patterns does not have to notice such a line.
  bool must_report_unknown_labels(const varied_store& store) const {
    if (q_.limit != no_limit || q_.sought) return false;
    return std::ranges::any_of(store.lines(), [&](const pod_layouts::pod_line& line) {
      return store.labels().find(line.topic, line.id.stream()) == nullptr &&
             scan_world::matches(q_, {line.id, line.topic, line.text}) &&
             q_.where.decide(line.view()) == wanted::unknown;
    });
  }

 private:
  std::string fetch_sorted(time_histogram& ranking, const opened_store& data,
                           shortcut_set disabled) const {
    sorted_lines lines(q_, ranking, 4000);
    std::string text = lines.report().dump();
    trial_query fetching({trial_kind::records, {}}, q_.erased);
    fetching.sorted_ = &lines;
    while (const auto round = lines.next_round()) {
      fetching.q_ = *round;
      CHECK(fetching.run(data, disabled).stats.records_matched <= 80);
      text += lines.take_output();
    }
    coverage covered;
    lines.report_missing({}, covered);
    CHECK(covered.missing.empty());
    return text;
  }

  std::vector<std::string> values(std::string_view key) const {
    std::vector<std::string> found;
    for (const auto& [given, value] : asked_.params) {
      if (given == key) found.push_back(value);
    }
    return found;
  }
  std::uint64_t number(std::string_view key, std::uint64_t otherwise) const {
    return values(key).empty() ? otherwise : std::stoull(values(key).front());
  }

  list_ptr make_list() const {
    if (values("absent").empty()) return nullptr;
    std::string entries = pod_layouts::rare_trace;
    for (std::uint64_t n = number("absent", 0); n > 0; --n) {
      entries.append("\n").append(to_hex(xxh3_128(std::to_string(n))));
    }
    return entry_list::parse(read_list_file(entries, {}).value().text, "").value();
  }

  histogram_axis axis() const {
    const std::uint64_t width = number("every", 0);
    if (width == 0) return {};
    return {test::first_ms, width, static_cast<std::uint32_t>((stored_ms + width - 1) / width)};
  }

  // A LogQL query also adds its selector and line filters to `params`.
  count_question make_question(const list_ptr& list, parameters& params) const {
    if (!values("sort").empty()) {
      return make_ranking(sort_request::parse(values("sort")[0], 40).value(), fields_).question();
    }
    if (asked_.kind == trial_kind::counts) {
      const std::vector<std::string> calc = values("calc");
      return calc.empty() ? count_question::make(values("by"), fields_).value()
                          : count_question::make(values("by"), fields_, calc.front()).value();
    }
    if (asked_.kind == trial_kind::census) {
      const auto wanted = static_cast<line_census::detail>(number("detail", 0));
      return std::make_shared<line_census::census_question>(wanted, fields_.formats())->as_count();
    }
    if (asked_.kind == trial_kind::series) {
      constexpr auto begin = static_cast<std::int64_t>(test::first_ms);
      const auto parsed = logql::parse(values("logql").front());
      const auto plan = logql::metric_plan::make(std::get<logql::metric>(parsed.value()),
                                                 {begin, begin + std::int64_t{stored_ms}, 600'000});
      const logql::sample_request& samples = plan.value().questions().front();
      const parameters lowered = logql::lower(samples.range.lines, {}).asked;
      params.insert(params.end(), lowered.begin(), lowered.end());
      return {.series =
                  logql::make_series_question(samples, {.formats = fields_.formats()}).value()};
    }
    const bool by_list = asked_.kind == trial_kind::sightings;
    return {std::make_shared<grouping>(by_list ? grouping::by_list(list)
                                               : grouping::by_shapes(fields_.formats()))};
  }

  scan_options make_options(shortcut_set disabled) const {
    scan_options options = scan_world::memory_of(number("memory", scan_pending_bytes_max));
    options.disabled = disabled;
    options.as_records = asked_.kind == trial_kind::records;
    if (asked_.kind == trial_kind::blocks) {
      options.packer = [this] { return std::make_unique<unpacking_packer>(q_); };
    }
    return options;
  }

  // The node, and not divide_time(), is responsible for noting growing ranges in the profile.
  std::vector<time_part> divide(const opened_store& data, shortcut_set disabled,
                                query_profile& profile) const {
    const std::size_t blocks_max = number("blocks", 100'000);
    std::vector<time_part> even = divide_time(q_, data.segments, blocks_max);
    if (q_.limit == no_limit || disabled.has(shortcut::growing_ranges)) return even;
    std::vector<time_part> growing = divide_time(q_, data.segments, blocks_max, true);
    if (growing.size() > even.size()) profile.note(shortcut::growing_ranges, 1);
    return growing;
  }

  void finish(scan& s, std::string& text) const {
    record_writer writer(q_);
    for (int steps = 0; !s.done(); ++steps) {
      if (steps > 10'000) FAIL("The scan does not end.");
      auto work = s.next_work(2);
      for (scan_work& piece : work) piece.run();
      s.absorb(std::move(work));
      if (asked_.kind == trial_kind::records) {
        s.take_records([&](const record_view& r) {
          if (sorted_ != nullptr) sorted_->add(r);
          writer.append(text, r);
          return true;
        });
      } else if (!empty_) {
        text += s.take_output();
      }
    }
    const std::vector<std::string> missing = gap_sentences(s.covered().missing);
    CAPTURE(missing);
    REQUIRE(missing.empty());
  }

  // Shows everything that a table holds, in an order that does not depend on how it was filled.
  std::string text_of(const time_histogram& counts) const {
    std::ostringstream out;
    if (asked_.kind == trial_kind::series) {
      print_series(*counts.table_as<series_counts>(), out);
    } else if (asked_.kind == trial_kind::patterns || asked_.kind == trial_kind::new_patterns) {
      print_patterns(*counts.table_as<shape_table>(), out);
    } else if (asked_.kind == trial_kind::census) {
      const auto& census = *counts.table_as<line_census::census_table>();
      for (const auto& [line, count] : census.lines()) out << line << ' ' << count << '\n';
    } else {
      out << to_json(counts, {}, {}, {100'000, values("by").size() < 2});
    }
    return out.str();
  }

  static void print_series(const series_counts& counts, std::ostream& out) {
    const series_reader reader(counts.table());
    std::vector<series_cell> cells;
    for (std::size_t i = 0; i < reader.size(); ++i) {
      reader.read(i, cells);
      out << reader.key(i);
      for (const series_cell& c : cells) out << ';' << c.span << ' ' << c.count << ' ' << c.sum;
      out << '\n';
    }
    out << "from unknown labels: " << counts.unlabelled();
  }

  void print_patterns(const shape_table& table, std::ostream& out) const {
    std::map<std::string_view, const pattern_count_row*> rows;
    for (const pattern_count_row& row : table.rows()) {
      if (!q_.sought || q_.sought->concerns(row)) rows.emplace(row.text, &row);
    }
    for (const auto& [text, row] : rows) {
      out << text << ' ' << name(row->level) << ' ' << format(row->first) << ' '
          << format(row->last) << ' ' << row->example;
      for (const std::uint64_t count : row->counts) out << ' ' << count;
      std::map<std::string_view, std::uint64_t> services;
      for (const service_lines& s : row->services) services[s.name] = s.lines;
      for (const auto& [service, count] : services) out << ' ' << service << '=' << count;
      out << '\n';
    }
  }

  trial asked_;
  extraction fields_;
  query q_;
  std::optional<time_histogram> empty_;  // A listing has no aggregate.
  sorted_lines* sorted_ = nullptr;
};

// Compares the results of one query under different configurations with that of the plain scan.
class trial_comparison {
 public:
  trial_comparison(const trial_query& asked, varied_store& store, query_profile& all_runs)
      : asked_(asked),
        store_(store),
        all_runs_(all_runs),
        must_report_(asked.must_report_unknown_labels(store)),
        plain_(asked.run(store.open(), shortcut_set::all())) {
    INFO("configuration: the plain scan");
    check(shortcut_set::all(), plain_);
  }

  bool has_matches() const { return plain_.stats.records_matched > 0; }

  // The caches of `used_before` hold whatever the earlier queries have left there.
  void compare_all(const opened_store& used_before) {
    compare("the plain scan of a single block in memory", store_.as_one_block(),
            shortcut_set::all());
    shortcut_set planned = compare_repeatedly("all shortcuts on", {});
    compare("all shortcuts on, after other queries", used_before, {});
    planned.remove(shortcut::row_scan);
    for (const shortcut s : planned.list()) {
      compare("all shortcuts on except " + std::string(name(s)), store_.open(), {s});
      shortcut_set others = shortcut_set::all();
      others.remove(s);
      compare_repeatedly("only " + std::string(name(s)) + " on", others);
    }
  }

 private:
  // Runs the query with empty caches and then twice more, because the second run is the one that
  // fills the result cache. Returns the shortcuts that suit the query.
  shortcut_set compare_repeatedly(const std::string& title, shortcut_set disabled) {
    const opened_store data = store_.open();
    compare(title, data, disabled);
    const shortcut_set planned = compare(title + ", second run", data, disabled);
    if (planned.has(shortcut::result_cache)) compare(title + ", third run", data, disabled);
    return planned;
  }

  shortcut_set compare(const std::string& title, const opened_store& data, shortcut_set disabled) {
    INFO("configuration: " << title);
    const trial_outcome got = asked_.run(data, disabled);
    check(disabled, got);
    return got.stats.profile.planned;
  }

  // Failures do not end the test, so that it reports every configuration that is affected.
  void check(shortcut_set disabled, const trial_outcome& got) {
    all_runs_.add(got.stats.profile);
    for (const shortcut_use& use : got.stats.profile.uses) {
      if (disabled.has(use.what)) FAIL_CHECK(name(use.what) << " ran although it was off");
      // compare_all() relies on the plan to know which shortcuts to switch.
      if (!got.stats.profile.planned.has(use.what)) FAIL_CHECK(name(use.what) << " is not planned");
    }
    if (must_report_ && !got.stats.unlabelled) {
      FAIL_CHECK("Lines with unknown labels were left out without a warning.");
    }
    if (got.text == plain_.text) return;
    const auto differs = std::ranges::mismatch(got.text, plain_.text).in1 - got.text.begin();
    const auto from = static_cast<std::size_t>(std::max<std::ptrdiff_t>(differs - 100, 0));
    FAIL_CHECK("The result has\n"
               << got.text.substr(from, 300) << "\nwhere that of the plain scan has\n"
               << plain_.text.substr(from, 300));
  }

  const trial_query& asked_;
  varied_store& store_;
  query_profile& all_runs_;
  bool must_report_;
  trial_outcome plain_;
};

std::string describe_trial(const trial& asked) {
  constexpr std::array kinds{"lines",        "records",   "blocks", "counts", "patterns",
                             "new patterns", "sightings", "series", "census"};
  std::string text = kinds.at(static_cast<std::size_t>(asked.kind));
  for (const auto& [key, value] : asked.params)
    text.append(" ").append(key).append("=").append(value);
  return text;
}

// Holds the same lines in the same blocks twice, once as text and once as templates.
struct twin_stores {
  twin_stores(std::uint64_t seed, bool awkward)
      : for_text(seed),
        for_templates(seed),
        text(for_text, awkward, awkward, service_files::encoding::text),
        templates(for_templates, awkward, awkward, service_files::encoding::templates) {}

  prng for_text;
  prng for_templates;
  varied_store text;
  varied_store templates;
};

// Checks that each shortcut handles as many template blocks as text blocks. The shortcuts for
// columns are switched off, because they would handle some of the template blocks first.
void compare_shortcut_use(const trial_query& asked, twin_stores& twins) {
  const shortcut_set for_columns{shortcut::probe_columns,   shortcut::aggregate_columns,
                                 shortcut::column_patterns, shortcut::table_from_columns,
                                 shortcut::selected_rows,   shortcut::template_patterns,
                                 shortcut::template_fields};
  const trial_outcome text = asked.run(twins.text.open(), for_columns);
  const trial_outcome templates = asked.run(twins.templates.open(), for_columns);
  CHECK(templates.text == text.text);
  // The filters of columnar blocks treat IDs differently, so they may skip other blocks.
  const bool same_blocks = templates.stats.blocks_read == text.stats.blocks_read;
  for (const shortcut s : text.stats.profile.planned.list()) {
    INFO(name(s));
    // Other nodes accept only text blocks.
    if (s == shortcut::copy_block || s == shortcut::row_scan) continue;
    const std::uint64_t blocks = text.stats.profile.count_of(s);
    const bool filters = text.stats.profile.planned.has(shortcut::prune_ngrams) ||
                         text.stats.profile.planned.has(shortcut::prune_list);
    const std::uint64_t least =
        filters && !same_blocks ? std::min<std::uint64_t>(blocks, 1) : blocks;
    CHECK(templates.stats.profile.count_of(s) >= least);
  }
}

// Returns a format that gives common fields other values than the general rules do. No line
// contains a value that ends in `unit`.
format_set shadowing_format(const std::string& unit) {
  const std::string yaml = R"(name: shadow
entries:
  - regex: '.*[a-m].*'
fields:
  - '"status":{duration_ms:number}'
  - 'status={duration_ms:number}'
  - '"level":"{path}"'
  - layout: '200'
    level: fatal
  - '50{status:)" + unit + "}'\n";
  return format_set::make({parse_format_definition(yaml).value()}).value();
}

// Returns the queries whose results depend on shadowing_format().
std::vector<trial> trials_for_formats() {
  std::vector<trial> trials = kinds_of_trials();
  std::erase_if(trials, [](const trial& asked) {
    return asked.kind < trial_kind::counts || asked.kind == trial_kind::sightings;
  });
  const parameters filters{{"where", "status=2ms"},      {"where", "status!=2ms"},
                           {"where", "duration_ms=502"}, {"where", "path=error"},
                           {"where", "!path"},           {"where", "level=fatal"},
                           {"search", "status:2ms"},     {"search", "path=warn OR level=fatal"}};
  for (const auto& filter : filters) {
    for (const trial_kind kind : {trial_kind::lines, trial_kind::counts})
      trials.push_back({kind, {filter}});
  }
  trials.push_back({trial_kind::patterns, {{"where", "level=fatal"}}});
  return trials;
}

// The streams get their services from every kind of label. Pod 11 has unknown labels.
stream_labels labels_with_services() {
  const std::vector<std::vector<label>> sets{
      {{"app", "cart"}},
      {{"app", "python3"}, {"oklog.service", "pay"}, {"oklog.added", "oklog.service"}},
      {{"host", "h"}},
      {{"app", "pay"}},
      {{"service", "cart"}},
      {{"service_name", "pay"}},
      {{"service", "mail"}, {"oklog.added", "service"}},
      {{"service_name", "mail"}, {"oklog.added", "service_name"}},
      {{"service.name", "cart"}},
      {{"app", "mail"}},
      {{std::string(columns_label), "service_name,status"}}};
  stream_labels all;
  for (std::uint64_t pod = 0; pod < sets.size(); ++pod)
    all.add(pod, std::make_shared<const label_set>(sets[pod]));
  return all;
}

// Makes a line name its service in one of `forms`, where $ stands for a service.
void state_service(prng& random, std::span<const std::string_view> forms,
                   pod_layouts::pod_line& line) {
  constexpr std::array names{"cart", "pay", "search"};
  std::string text(forms[random.below(forms.size())]);
  for (std::size_t at = 0; (at = text.find('$')) != text.npos;)
    text.replace(at, 1, names[random.below(names.size())]);
  line = {line.topic, line.id,
          R"({"status":)" + std::to_string(200 + random.below(2)) + text + R"(,"msg":"done"})"};
}

std::vector<trial> trials_for_services() {
  using enum trial_kind;
  std::vector<trial> trials{
      {counts, {{"by", "service"}}},
      {counts, {{"by", "service"}, {"by", "status"}, {"every", "3600000"}}},
      {counts, {{"by", "service"}, {"where", "status=201"}}},
      {counts, {{"calc", "count(service=pay),count(distinct service)"}}},
      {counts, {{"calc", "sum(status)"}, {"by", "service"}}},
      {counts, {{"sort", "service"}}},
      {lines, {{"where", "service=search"}}},
  };
  const parameters filters{{"where", "service=pay"},     {"where", "service=search"},
                           {"where", "service!=cart"},   {"where", "service=python3"},
                           {"where", "service~^(w|se)"}, {"where", "!service"},
                           {"search", "service:mail"},   {"search", "service=search OR status=418"},
                           {"search", "done -service=pay OR status=418"}};
  for (const auto& filter : filters) trials.push_back({counts, {filter}});
  return trials;
}

}  // namespace

TEST_CASE("K76: no shortcut changes a result that depends on the fallback of service", "[store]") {
  // Blocks take other paths if none, some or all of their lines have each field.
  const std::vector<std::vector<std::string_view>> mixtures{
      {""},
      {R"(,"service":"$")"},
      {R"(,"service_name":"$")"},
      {"", R"(,"service":"$")"},
      {R"(,"service":{"name":"$"})", R"(,"service":"$")"},
      {"", R"(,"service":"$")", R"(,"service_name":"$")", R"(,"service":"$","service_name":"$")",
       R"(,"service":{"name":"$"},"service_name":"$")", R"(,"service":null)", R"(,"service":[])",
       R"(,"service":["$","$"])", R"(,"log":"service_name=$ wrapped")"}};
  const stream_labels labels = labels_with_services();
  query_profile all_runs;
  for (std::size_t i = 0; i < mixtures.size(); ++i) {
    prng random(std::uint64_t{Catch::rngSeed()} * 100 + 80 + i);
    const auto adjust = [&](pod_layouts::pod_line& line) {
      state_service(random, mixtures[i], line);
    };
    varied_store store(random, false, false, {}, {}, adjust, &labels);
    const opened_store used_before = store.open();
    for (const trial& asked : trials_for_services()) {
      INFO("mixture " << i << ", query: " << describe_trial(asked));
      // These runs leave the results of the first version of the label rules in the caches.
      trial earlier = asked;
      earlier.params.push_back(label_rules_mark(first_label_rules));
      const trial_query with_earlier_rules(earlier, store.erased());
      for (int run = 0; run < 2; ++run) (void)with_earlier_rules.run(used_before, {});
      const trial_query prepared(asked, store.erased());
      trial_comparison(prepared, store, all_runs).compare_all(used_before);
    }
  }
  CHECK(all_runs.count_of(shortcut::aggregate_columns) > 0);
  CHECK(all_runs.count_of(shortcut::result_cache) > 0);
}

TEST_CASE("L14: no shortcut changes a result that depends on a log format", "[store]") {
  const format_set formats = shadowing_format("ms");
  query_profile all_runs;
  std::size_t affected = 0;
  for (const bool awkward : {false, true}) {
    prng random(std::uint64_t{Catch::rngSeed()} * 100 + 70 + (awkward ? 1 : 0));
    varied_store store(random, awkward, false, {},
                       {{3, "shadow"}, {4, "shadow"}, {6, "shadow"}, {7, "postgresql"}});
    const opened_store used_before = store.open();
    std::size_t number = awkward ? 1 : 0;
    for (trial asked : trials_for_formats()) {
      if (++number % 2 == 0 && asked.kind != trial_kind::series)
        asked.params.emplace_back(format_parameter, "shadow");
      INFO("awkward labels: " << awkward << ", query: " << describe_trial(asked));
      // These runs leave the results of another version of the format in the caches.
      const trial_query earlier(asked, store.erased(), shadowing_format("us"));
      for (int run = 0; run < 2; ++run) (void)earlier.run(used_before, {});
      const trial_query prepared(asked, store.erased(), formats);
      trial_comparison(prepared, store, all_runs).compare_all(used_before);
      asked.params.emplace(asked.params.begin(), format_parameter, no_format);
      const std::string plain = trial_query(asked, store.erased()).run(used_before, {}).text;
      affected += prepared.run(used_before, {}).text != plain ? 1 : 0;
    }
  }
  CHECK(affected > trials_for_formats().size() / 2);
  CHECK(all_runs.count_of(shortcut::format_words) > 0);
}

TEST_CASE("L14: a log format leaves the shortcuts on for the fields that it lacks", "[store]") {
  const auto blocks_read = [](const trial& asked, bool with_format) {
    prng random(Catch::rngSeed());
    std::map<std::uint64_t, std::string> formats;
    for (std::uint64_t pod = 0; with_format && pod < 12; ++pod) formats[pod] = "nginx-error";
    varied_store store(random, false, false, {}, formats);
    return trial_query(asked, store.erased()).run(store.open(), {}).stats.blocks_read;
  };
  for (const trial& asked : {trial{trial_kind::counts, {{"by", "level"}}},
                             trial{trial_kind::lines, {{"where", "status=418"}}}}) {
    CHECK(blocks_read(asked, true) == blocks_read(asked, false));
  }
  // A condition on another field still rules blocks out, and so do the words of a format's value.
  const trial paths{trial_kind::counts, {{"where", "status=418"}, {"by", "url_path"}}};
  CHECK(blocks_read(paths, true) == blocks_read(paths, false));
  for (const char* const key : {"where", "search"}) {
    const std::string other = key[0] == 's' ? " OR client=nobody.example.com" : "";
    const trial absent{trial_kind::lines, {{key, "upstream=nowhere.example.com" + other}}};
    const trial any{trial_kind::lines, {{"where", "upstream"}}};
    CHECK(blocks_read(absent, true) < blocks_read(any, true) / 2);
  }
}

TEST_CASE("L14: stored levels and the index never change a result with a built-in format",
          "[store]") {
  using enum trial_kind;
  const std::map<std::uint64_t, std::string> formats{
      {0, "postgresql"}, {1, "postgresql"}, {2, "postgresql"}, {3, "tomcat"},     {4, "redis"},
      {5, "systemd"},    {6, "sshd"},       {7, "django"},     {8, "mysql-error"}, {9, "php-fpm"}};
  const std::vector<std::string> plain{
      "2027-01-02 10:00:00.120 UTC [7] shop@shop LOG:  duration: 1234.500 ms  statement: select 1",
      "2027-01-02 10:00:00.120 UTC [7] \x1b[1manna\x1b[0m@shop ERROR:  no \x1b[1msuch\x1b[0m table",
      "2027-01-02 10:00:00.120 UTC [7] x5f2c9a0be1d3476c8890aabbccddeeff@shop LOG:  checkpoint"};
  std::vector<trial> trials{
      {counts, {{"by", "level"}}},
      {counts, {{"by", "level"}, {"every", "600000"}}},
      {counts, {{"calc", "percent(level>=warn)"}, {"by", "app"}}},
      {patterns, {}},
      {census, {{"detail", "0"}}},
      {census, {{"detail", "1"}}},
      {series, {{"logql", R"(sum by (detected_level) (count_over_time({app=~".+"} [10m])))"}}}};
  const parameters filters{{"where", "level>=error"},         {"where", "user=anna"},
                           {"where", "message=no such table"}, {"where", "duration=1234.500ms"},
                           {"where", "statement~^SELECT|1$"},  {"where", "user~0be1d3476c"},
                           {"search", "user=anna OR level=fatal"}};
  for (const auto& filter : filters) trials.push_back({lines, {filter}});
  for (const bool has_samples : {false, true}) {
    prng random(std::uint64_t{Catch::rngSeed()} * 100 + 80);
    const auto rewrite = [&](pod_layouts::pod_line& line) {
      const auto format = formats.find(line.id.stream());
      if (format == formats.end()) return;
      std::vector<std::string> texts = plain;
      if (has_samples && random.chance(1, 8))
        texts = format_sample_texts(*format_set().find(format->second));
      std::string text = texts[random.below(texts.size())];
      line = {line.topic, line.id, text.substr(0, text.find('\n'))};
    };
    const auto encoding =
        has_samples ? std::nullopt : std::optional(service_files::encoding::templates);
    varied_store store(random, has_samples, false, encoding, formats, rewrite);
    const opened_store used_before = store.open();
    query_profile all_runs;
    for (const trial& asked : trials) {
      INFO("samples: " << has_samples << ", query: " << describe_trial(asked));
      const trial_query prepared(asked, store.erased());
      trial_comparison comparison(prepared, store, all_runs);
      comparison.compare_all(used_before);
      CHECK(comparison.has_matches());
    }
    CHECK(all_runs.count_of(shortcut::format_levels) > 0);
    CHECK(all_runs.count_of(shortcut::format_words) > 0);
  }
}

TEST_CASE("shortcuts: every shortcut is used, and none changes the result of any kind of query",
          "[store]") {
  query_profile all_runs;
  std::size_t queries = 0;
  std::size_t with_matches = 0;
  for (std::size_t round = 0; round < 4; ++round) {
    const std::uint64_t seed = std::uint64_t{Catch::rngSeed()} * 100 + round;
    prng random(seed);
    varied_store store(random, round % 2 == 1, round >= 2);
    const opened_store used_before = store.open();
    for (const trial& asked : draw_trials(random, store, round)) {
      INFO("seed " << seed << ", query: " << describe_trial(asked));
      const trial_query prepared(asked, store.erased());
      trial_comparison comparison(prepared, store, all_runs);
      comparison.compare_all(used_before);
      ++queries;
      with_matches += comparison.has_matches() ? 1 : 0;
    }
  }
  CHECK(with_matches > queries * 3 / 4);

  // These need a cluster, so they are tested in tests/node.
  const shortcut_set distributed{shortcut::store_totals, shortcut::deferred_requests,
                                 shortcut::cached_catalogs};
  for (std::size_t i = 0; i < shortcut_count; ++i) {
    const auto s = static_cast<shortcut>(i);
    INFO(name(s) << " must succeed at least once");
    if (s == shortcut::template_patterns) continue;  // The next test has template blocks.
    if (s == shortcut::format_words || s == shortcut::format_levels) continue;  // See L14 above.
    // Only merges reuse indexes, which block_building_test.cc compares with new ones.
    if (!distributed.has(s) && s != shortcut::reuse_indexes) CHECK(all_runs.count_of(s) > 0);
  }
}

TEST_CASE("shares: count(CONDITION) equals the number of lines that the condition selects",
          "[store]") {
  prng random(Catch::rngSeed());
  varied_store store(random, false, true);
  const opened_store data = store.open();
  std::vector<parameters> filters = trial_filters();
  for (const char* more : {"service_name=a1", "_stream.zone=", "path!~1", "topic=api"}) {
    filters.push_back({{"where", more}});
  }
  for (const parameters& filter : filters) {
    const auto& [key, condition] = filter.front();
    if (key != "where" || condition.starts_with('!')) continue;
    INFO(condition);
    const trial_query selecting({trial_kind::counts, {filter.front()}}, store.erased());
    const trial_query counting({trial_kind::counts, {{"calc", "count(" + condition + ")"}}},
                               store.erased());
    const std::uint64_t lines = selecting.run(data, shortcut_set::all()).stats.records_matched;
    for (const shortcut_set disabled : {shortcut_set(), shortcut_set::all()}) {
      CHECK_THAT(counting.run(data, disabled).text,
                 Catch::Contains("\"results\":[" + std::to_string(lines) + "]"));
    }
  }
}

TEST_CASE("shortcuts: template blocks get the shortcuts of text blocks, with the same results",
          "[store]") {
  query_profile all_runs;
  for (const std::size_t round : {std::size_t{0}, std::size_t{1} + Catch::rngSeed() % 3}) {
    const std::uint64_t seed = std::uint64_t{Catch::rngSeed()} * 100 + 50 + round;
    twin_stores twins(seed, round > 0);
    const opened_store used_before = twins.templates.open();
    for (const trial& asked : draw_trials(twins.for_templates, twins.templates, round)) {
      INFO("seed " << seed << ", query: " << describe_trial(asked));
      const trial_query prepared(asked, twins.templates.erased());
      trial_comparison(prepared, twins.templates, all_runs).compare_all(used_before);
      compare_shortcut_use(prepared, twins);
    }
  }
  const shortcut_set unused{shortcut::store_totals, shortcut::deferred_requests,
                            shortcut::cached_catalogs, shortcut::copy_block,
                            shortcut::format_words,    shortcut::format_levels};
  for (std::size_t i = 0; i < shortcut_count; ++i) {
    const auto s = static_cast<shortcut>(i);
    INFO(name(s) << " must succeed at least once");
    if (!unused.has(s) && s != shortcut::reuse_indexes) CHECK(all_runs.count_of(s) > 0);
  }
}

namespace {

// Writes a file with one template block for each text.
opened_store store_of_templates(sim::disk& disk, const std::vector<std::string>& texts) {
  std::vector<batch> blocks;
  std::uint64_t n = 0;
  for (std::string_view text : texts) {
    pod_layouts::pod_lines lines;
    for (; !text.empty(); ++n) {
      lines.push_back(
          {"web", ulid::make(test::first_ms + n, 1, n), std::string(take_until(text, '\n'))});
    }
    blocks.push_back(pod_layouts::batch_of_lines(lines));
  }
  REQUIRE(disk.make_dirs("/s"));
  stream_labels labels;
  labels.add(1, std::make_shared<const label_set>(std::vector<label>{{"app", "shop"}}));
  return {{std::make_shared<const store_segment>(service_files::write(
              disk, "/s", blocks, labels, service_files::encoding::templates))},
          {}};
}

// Returns the parameters of a query that uses the expressions in one of the possible ways.
parameters regex_parameters(prng& random, const std::string& first, const std::string& second) {
  parameters params{{"q", first}, {"regex", "1"}};
  const std::uint64_t way = random.below(8);
  if (way == 0) params.emplace_back("invert", "1");
  if (way == 1) params.emplace_back("q", second);
  if (way == 2) params.emplace_back("and", second);
  if (way == 3) params.emplace_back("not", second);
  if (way == 4) params.emplace_back("where", "level!=warn");
  if (way == 5 && first.find('/') == first.npos) params = {{"search", "-/" + first + "/ OR idle"}};
  if (random.chance(1, 4)) params.emplace_back("i", "1");
  return params;
}

}  // namespace

TEST_CASE("K65: deciding regular expressions on templates changes no result", "[store]") {
  prng random(Catch::rngSeed());
  test::line_maker maker(Catch::rngSeed());
  std::string awkward;
  for (int i = 0; i < 100; ++i)
    awkward += maker.fill(i % 3 == 0 ? "%T %L user %Q took %fms\r\n" : "%T %L got %W from %i\n");
  const std::vector<std::string> texts{test::free_text(random.below(1000), 15'000), awkward};
  sim::disk disk;
  const opened_store data = store_of_templates(disk, texts);
  const std::vector<trial> kinds{{trial_kind::lines, {}},
                                 {trial_kind::lines, {{"limit", "7"}, {"order", "desc"}}},
                                 {trial_kind::counts, {}},
                                 {trial_kind::counts, {{"by", "level"}}},
                                 {trial_kind::patterns, {}}};
  query_profile all_runs;
  for (int round = 0; round < 150; ++round) {
    const auto lines = split(texts[random.below(2)], '\n');
    const auto regex = [&] {
      return "(?:" + test::regex_resembling(random, test::random_item(random, lines)) + ")";
    };
    trial asked = kinds[random.below(kinds.size())];
    const std::string first = regex();
    for (const auto& param : regex_parameters(random, first, regex()))
      asked.params.push_back(param);
    INFO(describe_trial(asked));
    const trial_query prepared(asked, nullptr);
    const trial_outcome got = prepared.run(data, {});
    REQUIRE(got.text == prepared.run(data, shortcut_set::all()).text);
    all_runs.add(got.stats.profile);
  }
  CHECK(all_runs.count_of(shortcut::template_regex) > 100);
}

TEST_CASE("shortcuts: a regular expression is counted on templates, unless they decide too little",
          "[store]") {
  std::string text;
  for (int i = 0; i < 100; ++i) {
    text += "caf\u00e9 " + std::to_string(i) + (i % 4 == 0 ? " at 10.0.0.1" : " closed");
    text.append(7000, ' ') += '\n';
  }
  sim::disk disk;
  const opened_store data = store_of_templates(disk, std::vector(8, text));
  const auto count = [&](const char* regex) {
    const trial asked{trial_kind::counts, {{"q", regex}, {"regex", "1"}}};
    return trial_query(asked, nullptr).run(data, {}).stats;
  };
  const query_stats decided = count(R"(\d+\.\d+\.\d+\.\d+)");
  CHECK(decided.records_matched == 200);
  CHECK(decided.profile.count_of(shortcut::template_regex) == 8);
  CHECK(decided.text_bytes == 0);
  const query_stats undecided = count(R"(^\w+.\s\d\s)");
  CHECK(undecided.records_matched == 80);
  CHECK(undecided.profile.count_of(shortcut::template_regex) < 8);
}

TEST_CASE("K64: computing patterns once per template changes no result", "[store]") {
  test::pattern_fuzzer fuzzer(Catch::rngSeed());
  std::vector<std::string> texts{fuzzer.lines("job ## done service_name=shop#", 50)};
  for (const std::string_view form : test::sensitive_forms) {
    texts.push_back(fuzzer.lines(form, 30) + fuzzer.lines(fuzzer.mutated(form), 10));
    texts.back() += texts.back();
  }
  sim::disk disk;
  const opened_store data = store_of_templates(disk, texts);
  const std::string line = R"(level=info msg="job done" err=1)";
  const std::string pattern = "_pattern=" + format(id_of_shape(shape_of(line)));
  const std::string former = "_pattern=" + ids_of_old_shape(old_shape_of(line)).front();
  const parameters census{{"detail", "1"}};
  for (const trial& asked :
       std::vector<trial>{{trial_kind::patterns, {}},
                          {trial_kind::patterns, {{"q", "e"}}},
                          {trial_kind::patterns, {{"where", pattern}}},
                          {trial_kind::patterns, {{"where", former}}},
                          {trial_kind::patterns, {{"where", "level=error"}}},
                          {trial_kind::patterns, {{std::string(format_parameter), "nginx-error"}}},
                          {trial_kind::counts, {{"where", pattern}}},
                          {trial_kind::census, census},
                          {trial_kind::census, {{"detail", "2"}, {"q", "e"}}}}) {
    INFO(describe_trial(asked));
    const trial_query prepared(asked, nullptr);
    const trial_outcome plain = prepared.run(data, shortcut_set::all());
    CHECK(plain.stats.records_matched > 0);
    CHECK((prepared.run(data, {}).text == plain.text));
    const trial_outcome without = prepared.run(data, {shortcut::template_patterns});
    CHECK((without.text == plain.text));
    CHECK(without.stats.profile.count_of(shortcut::template_patterns) == 0);
  }
  const auto uses = [&](const trial& asked) {
    const query_stats stats = trial_query(asked, nullptr).run(data, {}).stats;
    return stats.profile.count_of(shortcut::template_patterns);
  };
  CHECK(uses({trial_kind::patterns, {}}) == texts.size());
  // The lines of the first block name their own services, which only their text shows.
  CHECK(uses({trial_kind::census, census}) == texts.size() - 1);
}

TEST_CASE("K63: parsing one line of each template changes no count", "[store]") {
  fuzzed_variables::form_maker maker(Catch::rngSeed());
  std::vector<batch> blocks;
  std::uint64_t n = 0;
  while (blocks.size() < 100) {
    const std::string form = maker.form();
    if (form.find('\n') != form.npos) continue;
    pod_layouts::pod_lines lines;
    for (std::string& text : maker.lines(form, 20)) {
      lines.push_back({"web", ulid::make(test::first_ms + n, 1, n), std::move(text)});
      ++n;
    }
    blocks.push_back(pod_layouts::batch_of_lines(lines));
  }
  stream_labels labels;
  labels.add(1, std::make_shared<const label_set>(std::vector<label>{{"app", "shop"}}));
  for (const bool has_summaries : {true, false}) {
    sim::disk disk;
    REQUIRE(disk.make_dirs("/s"));
    const opened_store data{
        {std::make_shared<const store_segment>(service_files::write(
            disk, "/s", blocks, labels, service_files::encoding::templates, 1, has_summaries))},
        {}};
    query_profile all_runs;
    for (const parameters& params : std::vector<parameters>{{{"by", "level"}},
                                                            {{"by", "level"}, {"every", "600000"}},
                                                            {{"where", "level=error"}},
                                                            {{"where", "!level"}},
                                                            {{"where", "status>=500"}},
                                                            {{"by", "status"}},
                                                            {{"by", "err"}}}) {
      const trial asked{trial_kind::counts, params};
      INFO(describe_trial(asked) << ", with summaries: " << has_summaries);
      const trial_query prepared(asked, nullptr);
      const trial_outcome got = prepared.run(data, {});
      CHECK(got.text == prepared.run(data, shortcut_set::all()).text);
      all_runs.add(got.stats.profile);
      const trial_outcome without = prepared.run(data, {shortcut::template_fields});
      CHECK(without.text == got.text);
      CHECK(without.stats.profile.count_of(shortcut::template_fields) == 0);
    }
    CHECK(all_runs.count_of(shortcut::count_streams) +
              all_runs.count_of(shortcut::count_statistics) >
          100);
    CHECK((all_runs.count_of(shortcut::template_fields) > 0) == !has_summaries);
  }
}

TEST_CASE("shortcuts: words and levels select the lines of a template block without its whole text",
          "[store]") {
  test::line_maker maker(1);
  pod_layouts::pod_lines lines;
  for (std::uint64_t n = 0; n < 500; ++n) {
    const char* const form = n % 50 == 0 ? "%T ERROR payment %U was declined with code=7"
                                         : "%T INFO request %U took %ums";
    lines.push_back({"web", ulid::make(test::first_ms + n, 1, n), maker.fill(form)});
  }
  sim::disk disk;
  REQUIRE(disk.make_dirs("/s"));
  stream_labels labels;
  labels.add(1, std::make_shared<const label_set>(std::vector<label>{{"app", "shop"}}));
  const opened_store data{{std::make_shared<const store_segment>(
                              service_files::write(disk, "/s", {pod_layouts::batch_of_lines(lines)},
                                                   labels, service_files::encoding::templates))},
                          {}};
  for (const parameters& params :
       std::vector<parameters>{{{"q", "declined"}},
                               {{"where", "level>=warn"}},
                               {{"search", "level=error OR nosuch"}},
                               {{"search", "declined OR app=other"}},
                               {{"search", "(declined OR nosuch) code=7"}}}) {
    const trial asked{trial_kind::lines, params};
    INFO(describe_trial(asked));
    const query_stats stats = trial_query(asked, nullptr).run(data, {}).stats;
    CHECK(stats.records_matched == 10);
    CHECK(stats.profile.count_of(shortcut::selected_rows) == 1);
  }
}

}  // namespace oklog::shortcut_trials
