// Tests that a scan for a metric query produces the same table as running the sampler on the text,
// whatever data the scan skips.
#include <bit>
#include <catch2/catch.hpp>
#include <set>
#include <sstream>

#include "columns/lines.h"
#include "features/loki/logql/engine/engine_question.h"
#include "features/loki/logql/metrics/metric_plan.h"
#include "features/loki/logql/metrics/sampler.h"
#include "features/loki/logql/stages/lowering.h"
#include "features/loki/logql/syntax/parser.h"
#include "oklog/base/hash.h"
#include "oklog/base/text.h"
#include "oklog/columns/encoder.h"
#include "oklog/query/series_counts.h"
#include "oklog/query/series_reader.h"
#include "oklog/segment/block_streams.h"
#include "store/scan_files.h"
#include "store/write/column_rules.h"

using namespace oklog;
using namespace oklog::scan_world;
using test::line_style;

namespace {

constexpr std::uint64_t series_first_ms = 10'000;

struct series_row {
  row record;
  added_part added = {};
};

// The same blocks, stored once as text and once as columns.
struct series_blocks {
  std::vector<series_row> rows;  // Without duplicates.
  stream_labels labels;
  std::vector<block_ref> text;
  std::vector<block_ref> columns;
};

labels_ptr series_labels(std::vector<label> all) {
  return std::make_shared<const label_set>(std::move(all));
}

// Some of these labels hide fields of the lines. The labels of stream 4 are unknown.
stream_labels labels_of_series_streams() {
  stream_labels all;
  all.add(0, series_labels({{"app", "shop"}, {"host", "h1"}}));
  all.add(1, series_labels({{"app", "shop"}, {"host", "h2"}, {"level", "notice"}}));
  all.add(2, series_labels({{"app", "pay"}, {"status", "7"}, {"a", "5"}, {"duration_ms", "2"}}));
  all.add(3, series_labels({{"app", "pay"}, {"a.b", "x"}, {"severity", "err"}}));
  all.add(5, series_labels({{"app", "shop"}, {"host", "h1"}, {"service.name", "shop"}}));
  return all;
}

series_blocks store_series_blocks(const std::vector<std::vector<series_row>>& blocks,
                                  bool by_service = false) {
  series_blocks stored{.rows = {}, .labels = labels_of_series_streams(), .text = {}, .columns = {}};
  std::vector<block_ref> refs;
  refs.reserve(blocks.size());
  for (const std::vector<series_row>& rows : blocks) {
    batch records;
    for (const series_row& r : rows) {
      record_view view = r.record.view();
      view.added = r.added;
      records.add(view);
    }
    stored.rows.insert(stored.rows.end(), rows.begin(), rows.end());
    block_ref& ref = refs.emplace_back(ref_of(records));
    ref.sorted = true;
    std::set<std::uint64_t> streams;
    for (const id_run& run : records.runs()) streams.insert(run.stream);
    if (by_service) ref.streams = std::make_shared<stream_list>(streams.begin(), streams.end());
    ref.memory = std::make_shared<const batch>(std::move(records));
    ref.labels = std::make_shared<fixed_labels>(stored.labels);
  }
  column_rules rules;
  columns::encoder encoder(rules, 1);
  const auto with_ids = [by_service](encoded_block block) {
    REQUIRE(set_packed_ids(block, by_service));
    return block;
  };
  stored.text = to_file(refs, [&](const batch& b) { return with_ids(as_text(b)); }).blocks;
  const auto encode = [&](const batch& records) {
    std::string frames;
    const bool encoded = encoder.encode(records.text(), frames) == columns::outcome::encoded;
    return with_ids(encoded ? encode_columnar_block(frames, records) : as_text(records));
  };
  stored.columns = to_file(refs, encode).blocks;
  return stored;
}

// Returns one block per text, with one line per millisecond, cycling through `streams` streams.
std::vector<std::vector<series_row>> series_rows_of(const std::vector<std::string>& texts,
                                                    std::uint64_t streams) {
  std::vector<std::vector<series_row>> blocks;
  std::uint64_t n = 0;
  for (std::string_view rest : texts) {
    std::vector<series_row>& rows = blocks.emplace_back();
    for (; !rest.empty(); ++n) {
      const ulid id = ulid::make(series_first_ms + n, n / 2 % streams, n + 1);
      rows.push_back({{id, "web", std::string(take_until(rest, '\n'))}});
    }
  }
  return blocks;
}

// Counts the lines and outlines that the sampler receives.
class watched_question final : public series_question {
 public:
  explicit watched_question(logql::series_question_ptr inner) : inner_(std::move(inner)) {}
  std::size_t calls() const { return calls_; }

  std::string text() const override { return inner_->text(); }
  const series_axis& axis() const override { return inner_->axis(); }
  cell_needs needs() const override { return inner_->needs(); }
  bool may_cut() const override { return inner_->may_cut(); }
  std::int64_t time_ns(const ulid& id) const override { return inner_->time_ns(id); }
  const line_reading& reading() const override { return inner_->reading(); }
  std::optional<stream_traits> traits_of(const record_origin& origin) const override {
    return inner_->traits_of(origin);
  }
  std::unique_ptr<series_sampler> make_sampler() const override {
    return std::make_unique<watched>(inner_->make_sampler(), calls_);
  }

 private:
  struct watched final : series_sampler {
    watched(std::unique_ptr<series_sampler> of, std::size_t& n) : inner(std::move(of)), calls(n) {}
    std::optional<series_sample> sample_of(const record_view& r,
                                           std::optional<line_level> level) override {
      ++calls;
      return inner->sample_of(r, level);
    }
    std::unique_ptr<series_sampler> inner;
    std::size_t& calls;
  };
  logql::series_question_ptr inner_;
  mutable std::size_t calls_ = 0;
};

// Returns a query whose windows have gaps between them, and start and end inside blocks.
logql::sample_request sample_question_of(const std::string& text) {
  const auto parsed = logql::parse(text);
  REQUIRE(parsed);
  const auto plan =
      logql::metric_plan::make(std::get<logql::metric>(*parsed), {10'200, 30'000, 100});
  REQUIRE(plan);
  return plan->questions().front();
}

std::shared_ptr<watched_question> series_question_of(const logql::sample_request& asked) {
  auto made = logql::make_series_question(asked, {.may_cut = true});
  REQUIRE(made);
  return std::make_shared<watched_question>(std::move(*made));
}

// Describes the table. If it has a failure, only the failure is returned, because the other
// contents may be incomplete.
std::string contents_of(const series_table& table) {
  if (table.first_failure()) return "fails: " + table.first_failure()->key;
  const series_reader reader(table);
  std::ostringstream all;
  std::vector<series_cell> cells;
  for (std::size_t series = 0; series < reader.size(); ++series) {
    all << '\n' << reader.key(series) << std::hexfloat;
    reader.read(series, cells);
    for (const series_cell& c : cells) {
      all << ';' << c.span << ' ' << c.count << ' ' << c.sum << ' ' << c.max << ' ' << c.last.value
          << ' ' << c.last.time_ns;
      std::vector<std::uint64_t> values(c.values.size());
      std::ranges::transform(c.values, values.begin(),
                             [](double v) { return std::bit_cast<std::uint64_t>(v); });
      std::ranges::sort(values);
      for (const std::uint64_t value : values) all << ' ' << value;
    }
  }
  return std::to_string(reader.size()) + " series, hash " + std::to_string(xxh3_64(all.str()));
}

std::string sampled_one_by_one(const logql::sample_request& asked, const series_blocks& stored) {
  logql::sampler_run sampler(*logql::sampler::make(asked, {}, 0));
  series_table table(asked.needs);
  for (const series_row& r : stored.rows) {
    record_view view = r.record.view();
    view.labels = stored.labels.find(view.topic, view.id.stream());
    view.added = r.added;
    sampler.add(view, table);
  }
  return contents_of(table);
}

struct scanned_series {
  time_histogram counts;
  query_stats stats;
  std::size_t calls = 0;  // The number of calls to the sampler.
  std::string contents() const { return contents_of(counts.table_as<series_counts>()->table()); }
};

scanned_series scan_series(const logql::sample_request& asked, const std::vector<block_ref>& blocks,
                           std::shared_ptr<table_memory> memory = nullptr) {
  query q = make_query(logql::lower(asked.range.lines, {}).asked);
  q.labels = true;
  const auto question = series_question_of(asked);
  scan s(q, blocks, time_histogram({}, {.series = question, .memory = std::move(memory)}));
  while (!s.done()) {
    auto work = s.next_work(2);
    for (scan_work& piece : work) piece.run();
    s.absorb(std::move(work));
  }
  REQUIRE(s.covered().missing.empty());
  return {s.take_counts(), s.stats(), question->calls()};
}

class random_metric_queries {
 public:
  random_metric_queries(prng& random, const series_blocks& stored)
      : random_(random), stored_(stored) {}

  std::string next() {
    std::string lines = pick({R"({topic="web"})", R"({app=~".+"})", R"({app="shop"})"});
    for (std::uint64_t n = random_.below(3); n > 0 && random_.chance(1, 2); --n) lines += filter();
    lines += parser();
    if (random_.chance(1, 3)) lines += parser();
    if (random_.chance(1, 3)) lines += later_stage();
    const std::string no_errors = pick(
        {" | drop __error__, __error_details__", " | drop __error__", R"( | __error__="")", ""});
    const std::string by = " by (" + name() + (random_.chance(1, 3) ? ", " + name() : "") + ")";
    if (random_.chance(2, 3)) {
      return pick({"sum" + by, "sum" + by, "sum" + by, "sum", ""}) + "(count_over_time(" + lines +
             no_errors + " [70ms]))";
    }
    return pick({"max_over_time(", "last_over_time(", "avg_over_time(",
                 "quantile_over_time(0.5, "}) +
           lines + no_errors + " | unwrap " + pick({name(), name(), "duration(took)"}) +
           pick({R"( | __error__="")", R"( | __error__="")", ""}) + " [170ms])" + by;
  }

 private:
  std::string pick(std::initializer_list<std::string> from) {
    return from.begin()[random_.below(from.size())];
  }

  std::string name() {
    if (random_.chance(1, 6)) return "detected_level";
    if (random_.chance(1, 4)) return pick({"pod", "k8s_n", "severity_text", "severity_number"});
    if (random_.chance(1, 2)) {
      return pick({"a", "b", "c", "a_b", "b_c", "a_a", "x_y", "_t", "k1", "s", "pid", "a_extracted",
                   "__error__"});
    }
    return pick({"level", "status", "status_extracted", "path", "user", "msg", "host", "app",
                 "took", "duration_ms", "res_status", "req_url", "time", "trace_id", "context_b",
                 "q"});
  }

  // Returns a few bytes from anywhere in a line, so they may cross value boundaries.
  std::string word() {
    const std::string& line = stored_.rows[random_.below(stored_.rows.size())].record.text;
    std::string bytes = line.substr(random_.below(line.size() + 1), 1 + random_.below(12));
    std::erase_if(bytes, [](char c) { return c < ' ' || c > '~' || c == '`'; });
    return bytes;
  }

  std::string filter() {
    if (random_.chance(3, 4)) {
      return pick({" |= `", " != `"}) + word() + (random_.chance(1, 5) ? "` or `" + word() : "") +
             "`";
    }
    std::string regex = pick({"(?i)", ""}) + pick({"", "", "ERROR|", "k|", "a.|"});
    for (const char c : word()) regex.append(is_alphanumeric(c) ? "" : "\\") += c;
    return pick({" |~ `", " !~ `"}) + regex + "`";
  }

  std::string parser() {
    if (random_.chance(5, 6)) return pick({" | json", " | json", " | logfmt", " | logfmt", "", ""});
    return pick({R"( | json c="a.b", s="a[0]")", " | json a, status", R"( | json b="res")",
                 R"( | logfmt c="a.b", user)", " | logfmt --strict", " | decolorize"});
  }

  std::string later_stage() {
    return pick({" | " + name() + R"(!="")", " | " + name() + " > 100",
                 " | " + name() + R"(=~"1.*")", " | label_format c=" + name(),
                 " | keep " + name() + ", a, level", " | drop " + name() + R"(="x")",
                 R"( | line_format "{{.a}}")", filter()});
  }

  prng& random_;
  const series_blocks& stored_;
};

// Returns lines with names that collide after sanitizing, values that look like key=value pairs,
// and letters with unusual case folding.
std::string confusing_lines(test::line_maker& maker, prng& random) {
  const std::vector<std::string_view> forms{
      R"({"a.b":%B,"a_b":%1,"a-b":"%Q","a b":%d})",
      R"({"a":{"b":"%Q"},"c":[%1,"%Q"],"s":"%Q","status":%B," k1 ":%f,"__error__":"%Q"})",
      R"({"msg":"%m user=%s%1 %Q","path":"%p?q=%1","duration_ms":"%f","x":"%Qa=%1"})",
      "{\"msg\":\"%Q\xe2\x84\xaa%Q\",\"s\":\"\xc5\xbf%1\",\"took\":%f,\"a\":-%d}",
      R"(%T a=%W b="%Q" a.b=%d a_b=%W c= user=u%1 %d took=%fms)",
      R"(%d=%1 a=%d.%1 status=%c {"a":%d,"b":"%Q"})",
      R"(%W b=%W a=1 a=%1)",
      R"({"a":%d} b=%1)"};
  const std::size_t first = random.below(forms.size());
  std::string text;
  for (int i = 0; i < 120; ++i) {
    text.append(maker.fill(forms[(first + random.below(3)) % forms.size()])) += '\n';
  }
  return text;
}

// Inserts metadata where the ingester would, which is before a trailing JSON object or else at the
// end of the line.
void add_series_metadata(series_row& r, const std::string& pairs) {
  std::string& text = r.record.text;
  const std::size_t object = text.ends_with('}') ? find_object(text) : text.npos;
  r.added.begin = static_cast<std::uint32_t>(std::min(object, text.size()));
  r.added.size = static_cast<std::uint32_t>(pairs.size() + 1);
  text.insert(r.added.begin, object == text.npos ? ' ' + pairs : pairs + ' ');
}

void add_random_metadata(std::vector<series_row>& rows, test::line_maker& maker, prng& random) {
  const std::vector<std::string_view> forms{
      "pod=p-%1",      "pod=%W k8s.n=%d",      R"(k8s.n="%Q" pod=)",
      "level=%l a=%1", "LVL=%l host=h%1 word", "detected_level=%l status=%c",
      "pod=%1 pod=%f"};
  const std::size_t first = random.below(forms.size());
  const bool repeats = random.chance(1, 3);
  for (series_row& r : rows) {
    if (repeats && random.chance(1, 3)) r.added.set_repeated(random.chance(1, 2) ? 3 : 0xfc);
    if (random.chance(1, 5)) continue;
    add_series_metadata(r, maker.fill(forms[(first + random.below(2)) % forms.size()]));
    if (random.chance(1, 20)) r.added.set_line_end("\r");
    if (random.chance(1, 50)) r.added.cut = 1;
    if (random.chance(1, 20))
      r.added.size -= static_cast<std::uint32_t>(random.below(r.added.size));
  }
}

series_blocks random_series_blocks(prng& random) {
  test::line_maker maker(random.next());
  std::vector<std::string> texts;
  const auto& styles = test::structured_styles;
  texts.push_back(maker.text(styles[random.below(styles.size())], 20'000));
  texts.push_back(test::with_ballast(maker.text(line_style::hostile, 5000)));
  texts.push_back(test::with_ballast(confusing_lines(maker, random)));
  texts.push_back(maker.text(styles[random.below(styles.size())], 30'000));
  auto blocks = series_rows_of(texts, 6);
  for (std::vector<series_row>& rows : blocks) {
    if (random.chance(1, 2)) add_random_metadata(rows, maker, random);
  }
  return store_series_blocks(blocks, random.chance(1, 2));
}

}  // namespace

TEST_CASE(
    "series: a metric scan gives the same result as evaluating the query on each line separately",
    "[store]") {
  std::size_t spared = 0;
  std::size_t answered = 0;
  constexpr std::uint64_t worlds = 60;
  constexpr std::size_t questions = 40;
  for (std::uint64_t seed = 1; seed <= worlds; ++seed) {
    prng random(seed);
    const series_blocks stored = random_series_blocks(random);
    random_metric_queries queries(random, stored);
    for (std::size_t n = 0; n < questions; ++n) {
      const std::string text = queries.next();
      CAPTURE(seed, text);
      const logql::sample_request asked = sample_question_of(text);
      const std::string expected = sampled_one_by_one(asked, stored);
      const scanned_series of_text = scan_series(asked, stored.text);
      const scanned_series of_columns = scan_series(asked, stored.columns);
      CHECK(of_text.contents() == expected);
      CHECK(of_columns.contents() == expected);
      spared += of_columns.calls < of_text.calls ? 1 : 0;
      answered += of_text.counts.table_as<series_counts>()->table().cells() > 0 ? 1 : 0;
    }
  }
  CHECK(spared > worlds * questions / 3);
  CHECK(answered > worlds * questions / 2);
}

TEST_CASE("series: typical metric queries run the full LogQL pipeline on only a few lines",
          "[store]") {
  test::line_maker maker(1);
  for (const line_style style : {line_style::json, line_style::logfmt}) {
    const std::vector<std::string> texts{maker.text(style, 600'000), maker.text(style, 600'000)};
    const series_blocks stored = store_series_blocks(series_rows_of(texts, 2));
    const std::string parsed = style == line_style::json ? "| json" : "| logfmt";
    const std::string number = style == line_style::json ? "duration_ms" : "status";
    std::string quantile = R"(quantile_over_time(0.95, {app="shop"} )";
    quantile.append(parsed).append(" | unwrap ").append(number).append(" [1s]) by (service)");
    for (const std::string& text : std::vector<std::string>{
             R"(sum by (level, detected_level) (count_over_time({app="shop"} [1s])))",
             R"(sum by (detected_level) (count_over_time({app="shop"} |= "declined" [1s])))",
             R"(rate({app="shop"} |~ "(?i)Declined|refreshed" != `"error"` [1s]))",
             R"(sum by (path) (count_over_time({app="shop"} | json | logfmt
                | drop __error__, __error_details__ | path!="" [1s])))",
             R"(sum by (user) (count_over_time({app="shop"} | json | logfmt
                | drop __error__, __error_details__ | user!="" [1s])))",
             quantile}) {
      CAPTURE(text, parsed);
      const logql::sample_request asked = sample_question_of(text);
      const scanned_series found = scan_series(asked, stored.columns);
      CHECK(found.contents() == sampled_one_by_one(asked, stored));
      CHECK(found.counts.table_as<series_counts>()->table().cells() > 0);
      CHECK(found.calls < stored.rows.size() / 20);
    }
  }
}

TEST_CASE("series: metadata on lines does not make the LogQL pipeline run more often", "[store]") {
  test::line_maker maker(7);
  for (const line_style style : {line_style::json, line_style::logfmt}) {
    auto blocks = series_rows_of({maker.text(style, 900'000)}, 2);
    for (series_row& r : blocks.front()) add_series_metadata(r, maker.fill("pod=%s n=%d lvl=%l"));
    const series_blocks stored = store_series_blocks(blocks, true);
    for (const char* text : {R"(sum by (detected_level) (rate({app="shop"} [1s])))",
                             R"(sum by (n) (rate({app="shop"} [1s])))",
                             R"(sum by (pod) (rate({app="shop"} |= "declined" != "pod=" [1s])))",
                             R"(sum by (path) (rate({app="shop"} | pod=~".*a.*" | json | logfmt
                | drop __error__ [1s])))",
                             R"(max_over_time({app="shop"} | unwrap n [1s]) by (pod))"}) {
      CAPTURE(text, style);
      const logql::sample_request asked = sample_question_of(text);
      const scanned_series found = scan_series(asked, stored.columns);
      CHECK(found.contents() == sampled_one_by_one(asked, stored));
      CHECK(found.counts.table_as<series_counts>()->table().cells() > 0);
      CHECK(found.calls < stored.rows.size() / 10);
    }
    const auto by_host = sample_question_of(R"(sum by (host) (rate({app="shop"} [1s])))");
    CHECK(scan_series(by_host, stored.text).stats.bytes_read == stored.text[0].header_frame_bytes);
  }
}

TEST_CASE(
    "series: a time window includes its end but not its start, even when record IDs are compressed",
    "[store]") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    prng random(seed);
    const std::string text = test::line_maker(seed).text(line_style::json, 20'000);
    auto blocks = series_rows_of({text, text}, 1);
    std::uint64_t ms = 9000;
    for (std::vector<series_row>& rows : blocks) {
      for (series_row& r : rows) {
        ms += random.chance(1, 12) ? 1999 - ms % 1000 : 1 + random.below(2) * random.below(2) * 98;
        r.record.id = ulid::make(ms, random.below(1 + seed % 6), ms);
      }
    }
    const series_blocks stored = store_series_blocks(blocks, true);
    for (const char* one : {R"(sum(rate({topic="web"} [1s])))",
                            R"(sum by (detected_level) (rate({app="shop"} [1ms])))",
                            R"(sum(rate({app="shop"} | app > 1 [99ms] offset 1ms)))"}) {
      CAPTURE(seed, one);
      const auto asked = sample_question_of(one);
      CHECK(scan_series(asked, stored.columns).contents() == sampled_one_by_one(asked, stored));
    }
  }
}

TEST_CASE("series: in a case-insensitive search, the letter k also matches the Unicode Kelvin sign",
          "[store]") {
  std::string text;
  for (int i = 0; i < 100; ++i) {
    text += i % 10 == 0 ? "{\"state\":\"o\u212a\"}\n" : "{\"state\":\"down\"}\n";
  }
  const series_blocks stored = store_series_blocks(series_rows_of({text, text, text}, 1));
  REQUIRE(stored.columns.back().columnar);
  const auto asked = sample_question_of(R"(sum(rate({app="shop"} |~ "(?i)ok" [1s])))");
  const scanned_series found = scan_series(asked, stored.columns);
  CHECK(found.counts.table_as<series_counts>()->table().cells() > 0);
  CHECK(found.contents() == sampled_one_by_one(asked, stored));
}

TEST_CASE(
    "series: grouping by label reads no line text, and grouping by level reads it only for the "
    "first query",
    "[store]") {
  test::line_maker maker(2);
  const std::vector<std::string> texts(3, maker.text(line_style::plain, 50'000));
  const series_blocks stored = store_series_blocks(series_rows_of(texts, 2));
  std::uint64_t heads = 0;
  for (const block_ref& ref : stored.text) heads += ref.header_frame_bytes;
  const auto by_host = sample_question_of(R"(sum by (host) (rate({app="shop"} [1s])))");
  CHECK(scan_series(by_host, stored.text).stats.bytes_read == heads);

  // The cache is too small to hold a block's text.
  const auto cache = std::make_shared<text_cache>(45'000);
  stored.text.front().file->texts = std::make_unique<file_texts>(cache);
  const auto by_level = sample_question_of(R"(sum by (detected_level) (rate({app="shop"} [1s])))");
  const std::string expected = sampled_one_by_one(by_level, stored);
  const scanned_series first = scan_series(by_level, stored.text);
  const scanned_series again = scan_series(by_level, stored.text);
  CHECK(first.stats.bytes_read > heads);
  CHECK(again.stats.bytes_read <= heads);
  CHECK((first.contents() == expected && again.contents() == expected));
}

TEST_CASE(
    "series: a query that uses cached record IDs gives the same samples without reading block "
    "headers",
    "[store]") {
  test::line_maker maker(6);
  const std::vector<std::string> texts(3, maker.text(line_style::json, 100'000));
  const series_blocks stored = store_series_blocks(series_rows_of(texts, 4));
  stored.columns.front().file->texts =
      std::make_unique<file_texts>(std::make_shared<text_cache>(10'000'000));
  const auto by_host = sample_question_of(R"(sum by (host) (rate({app="shop"} [70ms])))");
  CHECK(scan_series(by_host, stored.columns).stats.bytes_read > 0);
  const scanned_series again = scan_series(by_host, stored.columns);
  CHECK(again.stats.bytes_read == 0);
  CHECK(again.contents() == sampled_one_by_one(by_host, stored));
  for (const char* text : {R"(last_over_time({app=~".+"} | json | unwrap status [70ms]) by (path))",
                           R"(count_over_time({app="pay"} | logfmt [70ms]))",
                           R"(max_over_time({app="shop"} | json | unwrap path [70ms]) by (app))"}) {
    const auto asked = sample_question_of(text);
    CHECK(scan_series(asked, stored.columns).contents() == sampled_one_by_one(asked, stored));
  }
}

TEST_CASE(
    "K1: a duplicated record produces only one sample, preferably from the duplicate that has "
    "labels",
    "[store]") {
  test::line_maker maker(3);
  const std::vector<std::string> texts{maker.text(line_style::json, 100'000)};
  const series_blocks stored = store_series_blocks(series_rows_of(texts, 4));
  block_ref unlabelled = stored.text.front();
  unlabelled.labels = nullptr;
  const auto asked = sample_question_of(R"(sum by (app, path) (rate({topic="web"} | json [1s])))");
  const scanned_series found =
      scan_series(asked, {unlabelled, stored.columns.front(), stored.text.front(), unlabelled});
  CHECK(found.contents() == sampled_one_by_one(asked, stored));
  CHECK_FALSE(found.counts.table_as<series_counts>()->unlabelled());
  CHECK(scan_series(asked, {unlabelled}).counts.table_as<series_counts>()->unlabelled());
  CHECK(
      scan_series(asked, {unlabelled, unlabelled}).counts.table_as<series_counts>()->unlabelled());
}

TEST_CASE(
    "K28: a metric query reports when it cannot select streams because their labels are unknown",
    "[store]") {
  test::line_maker maker(4);
  const std::vector<std::string> texts{maker.text(line_style::json, 100'000)};
  for (const std::uint64_t streams : {4U, 5U}) {
    const series_blocks stored = store_series_blocks(series_rows_of(texts, streams));
    const auto asked = sample_question_of(R"(sum(rate({app="shop"} [1s])))");
    CHECK(scan_series(asked, stored.columns).stats.unlabelled == (streams == 5));
  }
}

TEST_CASE(
    "K23: metric queries share a memory budget, and only large queries are rejected when it runs "
    "out",
    "[store]") {
  test::line_maker maker(5);
  const std::vector<std::string> texts(4, maker.text(line_style::json, 900'000));
  const series_blocks stored = store_series_blocks(series_rows_of(texts, 2));
  const auto large = sample_question_of(R"(count(rate({app="shop"} | json [1s])))");
  const auto small = sample_question_of(R"(sum by (host) (rate({app="shop"} [1s])))");
  const auto refusal = [&](const auto& asked, const std::shared_ptr<table_memory>& memory) {
    return scan_series(asked, stored.columns, memory)
        .counts.template table_as<series_counts>()
        ->refusal();
  };
  const auto memory = std::make_shared<table_memory>(100'000'000);
  CHECK(refusal(large, memory) == series_refusal::none);
  CHECK(memory->used() == 0);

  REQUIRE(memory->recharge(0, 100'000'000));  // Simulate memory use by other queries.
  CHECK(refusal(large, memory) == series_refusal::no_memory);
  CHECK(refusal(small, memory) == series_refusal::none);
  CHECK(memory->used() == 100'000'000);
}

TEST_CASE(
    "series: a serialized metric query can be parsed by any node that uses the same parsing rules",
    "[store]") {
  const auto asked = sample_question_of(R"(sum by (a) (rate({app="x"} |= "\n|" [1s] offset 2s)))");
  const auto made = logql::make_series_question(asked, {{"one", "", "two"}, -5, true});
  REQUIRE(made);
  const std::string text = (*made)->text();
  const auto read = logql::parse_series_question(text);
  REQUIRE((read && *read));
  CHECK((*read)->text() == text);
  CHECK((*read)->axis() == asked.axis);
  CHECK((*read)->may_cut());
  const label_set of_third(std::vector<label>{{"app", "x"}, {"tenant", "three"}});
  const label_set of_second(std::vector<label>{{"app", "x"}, {"tenant", "two"}});
  CHECK_FALSE((*read)->traits_of({"web", &of_third}));
  CHECK((*read)->traits_of({"web", &of_second}));
  CHECK(*logql::parse_series_question("9" + text) == nullptr);
  // Version 0.5.0 has other rules for filters on a label that a field overrides.
  CHECK(*logql::parse_series_question("3" + text.substr(text.find(','))) == nullptr);
  CHECK_FALSE(logql::parse_series_question(text.substr(0, text.size() - 3)));
}
