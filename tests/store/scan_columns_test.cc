// Tests that records give the same query results with and without columns and summaries.
#include <catch2/catch.hpp>

#include "columns/lines.h"
#include "oklog/base/text.h"
#include "oklog/base/utf8.h"
#include "oklog/columns/encoder.h"
#include "oklog/query/csv_columns.h"
#include "oklog/query/histogram.h"
#include "oklog/query/pattern_list.h"
#include "oklog/query/search.h"
#include "oklog/segment/summaries.h"
#include "oklog/store/context.h"
#include "oklog/store/select.h"
#include "query/text_volume.h"
#include "store/scan_files.h"
#include "store/service_files.h"
#include "store/write/column_rules.h"
#include "testing/sim/disk.h"

using namespace oklog;
using namespace oklog::scan_world;
using test::line_style;

namespace {

// Simulates the column rules of another version, which assign different levels.
class other_column_rules final : public column_rules {
 public:
  std::uint32_t version() const override { return field_rules + 1; }
  std::string_view level(std::string_view) override { return "fatal"; }
};

// The same blocks, stored once as text and once as columns.
struct twin_files {
  std::vector<row> rows;
  filed text;
  filed columns;
  std::size_t columnar = 0;  // The number of blocks that the encoder accepted.
};

twin_files store_twice(const std::vector<std::vector<row>>& blocks, const stream_labels& labels,
                       column_rules& rules) {
  twin_files twins;
  std::vector<block_ref> refs;
  refs.reserve(blocks.size());
  for (const std::vector<row>& rows : blocks) {
    twins.rows.insert(twins.rows.end(), rows.begin(), rows.end());
    refs.push_back(memory_block(rows));
    refs.back().labels = std::make_shared<fixed_labels>(labels);
  }
  twins.text = to_file(refs);
  columns::encoder encoder(rules, 1);
  twins.columns = to_file(refs, [&](const batch& records) {
    std::string frames;
    if (encoder.encode(records.text(), frames) != columns::outcome::encoded)
      return as_text(records);
    ++twins.columnar;
    return encode_columnar_block(frames, records);
  });
  return twins;
}

// Returns `count` blocks of `bytes` bytes each, with one stream and one line per millisecond.
twin_files json_blocks(std::size_t count, std::size_t bytes) {
  test::line_maker maker(1);
  std::vector<std::vector<row>> blocks(count);
  std::uint64_t n = 0;
  for (std::vector<row>& rows : blocks) {
    const std::string text = maker.text(line_style::json, bytes);
    for (std::string_view rest = text; !rest.empty(); ++n) {
      rows.push_back({ulid::make(1000 + n, 1, n), "web", std::string(take_until(rest, '\n'))});
    }
  }
  stream_labels labels;
  labels.add(1, std::make_shared<const label_set>(std::vector<label>{{"env", "prod"}}));
  column_rules rules;
  twin_files twins = store_twice(blocks, labels, rules);
  REQUIRE(twins.columnar == count);
  return twins;
}

struct question_for_twins {
  parameters params;
  std::vector<std::string> by = {};
  std::optional<std::string> calc = {};
  std::uint32_t spans = 0;  // If 0, the query returns lines instead of counts.
  std::size_t memory = scan_pending_bytes_max;
  erased_ptr erased = {};
  std::optional<histogram_axis> axis = {};  // Replaces the equal time buckets.
  bool patterns = false;
};

answered answer_with_context(const query& q, const std::vector<block_ref>& blocks) {
  scan_options options;
  options.as_records = true;
  scan s(q, blocks, options);
  context_writer writer(q, blocks);
  answered a;
  while (!s.done()) {
    auto work = s.next_work(2);
    for (scan_work& piece : work) piece.run();
    s.absorb(std::move(work));
    for (bool more = true; more || s.has_output();) more = writer.take_from(s, a.text);
  }
  a.stats = s.stats();
  for (std::string& why : writer.take_failures())
    a.covered.add_missing(gap_kind::unreadable, std::move(why));
  return a;
}

answered ask_blocks(const question_for_twins& asked, const std::vector<block_ref>& blocks) {
  query q = make_query(asked.params);
  q.erased = asked.erased;
  if (q.context.wanted()) return answer_with_context(q, blocks);
  if (asked.spans == 0) return answer(scan(q, blocks, memory_of(asked.memory)));
  q.labels = true;
  auto question = count_question::make(asked.by, q.extracted, asked.calc);
  REQUIRE(question);
  if (asked.patterns) *question = {std::make_shared<const grouping>(grouping::by_shapes())};
  const auto axis = asked.axis.value_or(
      histogram_axis::over(ulid::lowest(1000), ulid::highest(1900), asked.spans));
  scan s(q, blocks, time_histogram(axis, *question), memory_of(asked.memory));
  while (!s.done()) {
    auto work = s.next_work(2);
    for (scan_work& piece : work) piece.run();
    s.absorb(std::move(work));
  }
  constexpr std::size_t all = 1'000'000;
  const std::string text = to_json(s.counts(), {}, {}, {all, asked.by.size() < 2});
  return {text, s.stats(), s.covered()};
}

// A stream may have no labels, two label sets, labels that hide fields, or CSV columns.
stream_labels labels_for_twins(prng& random) {
  const std::vector<label> choices{{"host", "web-1"},    {"status", "502"},
                                   {"level", "WARNING"}, {"severity", "err"},
                                   {"a", "7"},           {std::string(columns_label), "a,status"}};
  stream_labels all;
  const bool plain = random.chance(1, 2);
  for (std::uint64_t stream = 0; stream < 3; ++stream) {
    for (std::uint64_t sets = plain ? 1 : random.below(3); sets > 0; --sets) {
      std::vector<label> set{{"env", "e" + std::to_string(random.below(2))}};
      if (!plain && random.chance(2, 3)) set.push_back(choices[random.below(choices.size())]);
      all.add(stream, std::make_shared<const label_set>(std::move(set)));
    }
  }
  return all;
}

// Returns random blocks as a store holds them. Occasionally a block repeats part of another block.
twin_files random_twins(prng& random, line_style style) {
  test::line_maker maker(random.below(1'000'000));
  std::vector<std::vector<row>> blocks;
  std::uint64_t ms = 1000;
  std::uint64_t seq = 0;
  std::uint64_t stream = 0;
  for (std::uint64_t n = 1 + random.below(3); n > 0; --n) {
    const std::string text = maker.text(style, style == line_style::hostile ? 16'000 : 70'000);
    const std::string topic = random.chance(1, 4) ? "api" : "web";
    std::vector<row> rows;
    for (std::string_view rest = text; !rest.empty(); ++seq) {
      if (random.chance(1, 4)) ++ms;
      if (random.chance(1, 9)) stream = random.below(3);
      rows.push_back({ulid::make(ms, stream, seq), topic, std::string(take_until(rest, '\n'))});
    }
    if (random.chance(1, 9)) rows.back().id = rows[rows.size() - 2].id;
    blocks.push_back(matching(make_query({}), rows));
    ++ms;
    if (!random.chance(1, 6)) continue;
    rows = blocks.back();
    blocks.emplace_back(rows.begin() + std::ssize(rows) / 3, rows.end());
  }
  column_rules ours;
  other_column_rules others;
  return store_twice(blocks, labels_for_twins(random), random.chance(1, 9) ? others : ours);
}

class question_maker {
 public:
  question_maker(prng& random, const std::vector<row>& rows) : random_(random), rows_(rows) {}

  question_for_twins make() {
    question_for_twins asked;
    parameters& p = asked.params;
    p.emplace_back("extract", R"((?P<digits>\d\d+))");
    for (std::uint64_t n = random_.below(3); n > 0; --n) p.emplace_back("where", condition());
    if (random_.chance(1, 6)) p.emplace_back("q", pick({"a", "502", "error", "\"", "x"}));
    if (random_.chance(1, 4)) p.emplace_back("search", search());
    if (random_.chance(1, 9)) p.emplace_back("i", "1");
    if (random_.chance(1, 9)) p.emplace_back("topic", "web");
    const auto [from, to] = std::minmax(any_row().id, any_row().id);
    if (random_.chance(1, 5)) p.emplace_back("from", format(from));
    if (random_.chance(1, 5)) p.emplace_back("to", format(to));
    if (random_.chance(1, 9)) asked.memory = 8000;
    if (random_.chance(1, 3)) {
      ask_for_lines(p);
      return asked;
    }
    asked.spans = random_.chance(1, 2) ? 1 : 20;
    if (random_.chance(1, 2)) asked.calc = function() + "," + function() + ",count";
    for (std::uint64_t n = random_.below(asked.calc ? 2 : 3); n > 0; --n) {
      asked.by.push_back(field().first);
    }
    return asked;
  }

  // Returns a query for substrings of lines, using any of the supported kinds of search.
  question_for_twins make_with_words() {
    question_for_twins asked = make();
    parameters& p = asked.params;
    const bool with_conditions = random_.chance(1, 4);
    std::erase_if(p, [&](const auto& one) {
      return one.first == "q" || one.first == "search" ||
             (one.first == "where" && !with_conditions);
    });
    if (random_.chance(1, 2)) {
      std::string text = pick({"", "", "-"}) + phrase();
      if (random_.chance(1, 2))
        text.append(pick({" OR ", " ", " OR -"}))
            .append(random_.chance(1, 2) ? phrase() : search_term_text());
      if (parse_search(text)) p.emplace_back("search", text);
      return asked;
    }
    const bool regex = random_.chance(1, 4);
    if (regex) p.emplace_back("regex", "1");
    for (const char* name : {"q", "q", "and", "not"}) {
      if (random_.chance(1, 2))
        p.emplace_back(name, regex ? escape_regex(part_of_a_line()) + "\\w" : part_of_a_line());
    }
    return asked;
  }

 private:
  std::string part_of_a_line() {
    const std::string& line = any_row().text;
    const std::size_t size = 1 + random_.below(14);
    const std::string part = line.substr(random_.below(line.size() + 1), size);
    return part.empty() || !valid_utf8(part) ? "ZOË" : part;
  }
  std::string phrase() {
    if (random_.chance(1, 4)) return pick({"ZOË", "😀", "e*or", "/5\\d2/", R"("\"level\":")"});
    std::string out = "\"";
    for (const char c : part_of_a_line()) out.append(c == '"' || c == '\\' ? "\\" : "") += c;
    return out + '"';
  }

  std::string pick(const std::vector<std::string>& from) {
    return from[random_.below(from.size())];
  }
  const row& any_row() { return rows_[random_.below(rows_.size())]; }

  // Returns a field name and value, which usually occur in one of the lines.
  std::pair<std::string, std::string> field() {
    const auto fields = reader_.all(any_row().text);
    std::pair<std::string, std::string> found{pick(test::hostile_names()), "502"};
    if (random_.chance(1, 9)) {
      found.first = pick({"env", "topic", "label.host", "digits", "level", "status", "a"});
    } else if (!fields.empty() && random_.chance(7, 8)) {
      const text_field& f = fields[random_.below(fields.size())];
      found = {std::string(f.name), std::string(f.value)};
    }
    if (found.first.empty() || found.first.find('"') != std::string::npos) found.first = "a";
    if (random_.chance(1, 9)) found.first.insert(0, "text.");
    return found;
  }

  std::string condition() {
    const auto [name, value] = field();
    const std::string named = '"' + name + '"';
    const std::string text =
        pick({named, "!" + named, named + pick({"~", "!~"}) + pick({"0$", "^.?$", "e"}),
              named + pick({"<", ">="}) + pick({"300", "-1.5", "warn", "300ms", "1KiB"}),
              named + pick({"=", "=", "!="}) + value, named + "=" + value,
              named + pick({"<", "<=", ">", ">="}) + value});
    return where_clause::make({text}, true) ? text : named;
  }

  std::string search_term_text() {
    const auto [name, value] = field();
    const std::string text = pick({"", "", "-"}) + '"' + name + '"' +
                             pick({"=*", ">=300", "~0$", "=\"" + value + '"', ":\"" + value + '"'});
    return parse_search(text) ? text : "error";
  }

  std::string search() {
    std::string text = search_term_text();
    for (const char* between : {" OR ", " "}) text.append(between).append(search_term_text());
    return text;
  }

  std::string function() {
    return pick({"sum(", "min(", "max(", "p90(", "count(", "count(distinct "}) + '"' +
           field().first + "\")";
  }

  void ask_for_lines(parameters& p) {
    if (random_.chance(1, 2)) p.emplace_back("limit", std::to_string(1 + random_.below(12)));
    if (random_.chance(1, 4)) p.emplace_back("labels", "1");
    if (random_.chance(1, 4)) {
      p.emplace_back("before", "2");
      p.emplace_back("after", "3");
    } else if (random_.chance(1, 2)) {
      p.emplace_back("order", "desc");
    }
  }

  prng& random_;
  const std::vector<row>& rows_;
  field_reader reader_;
};

std::string describe(const question_for_twins& asked) {
  std::string text = asked.calc.value_or("") + " buckets=" + std::to_string(asked.spans);
  for (const auto& [name, value] : asked.params) text.append(" ").append(name + "=").append(value);
  for (const std::string& name : asked.by) text.append(" by=").append(name);
  return text;
}

void give_empty_cache(const filed& in) {
  in.blocks.front().file->texts =
      std::make_unique<file_texts>(std::make_shared<text_cache>(10'000'000));
}

std::uint64_t stored_bytes(const filed& in) {
  return in.file->bytes_.size();
}

}  // namespace

TEST_CASE("scan: a search by IP network gives the same results on columnar and text blocks",
          "[store]") {
  std::vector<row> rows;
  for (std::uint64_t n = 0; n < 1024; ++n) {
    const std::string last = std::to_string(n % 256);
    std::string text = R"({"few":"10.0.0.)" + std::to_string(n % 4);
    text.append(R"(","many":"10.)").append(std::to_string(n / 256)).append(".0.").append(last);
    text.append(R"(","six":"fd00::)").append(last).append(R"(","n":)").append(last).append("}");
    rows.push_back({ulid::make(1000 + n, 1, n), "web", text});
  }
  stream_labels labels;
  labels.add(1, std::make_shared<const label_set>(std::vector<label>{{"env", "prod"}}));
  column_rules rules;
  const twin_files twins = store_twice({rows}, labels, rules);
  REQUIRE(twins.columnar == 1);
  for (const auto& [search, lines] : {std::pair("few<<10.0.0.2/31", 512),
                                      {"many<<10.1.0.64/26", 64},
                                      {"-many<<10.1.0.0/16", 768},
                                      {"six<<fd00::10/124", 40},
                                      {"n<<::/0 OR few<<10.0.0.1", 256}}) {
    CAPTURE(search);
    const question_for_twins asked{{{"search", search}}};
    const std::string text = ask_blocks(asked, twins.text.blocks).text;
    CHECK(std::ranges::count(text, '\n') == lines);
    CHECK(ask_blocks(asked, twins.columns.blocks).text == text);
  }
}

TEST_CASE("columns: random queries give the same results on columnar and text blocks", "[store]") {
  prng random(39);
  std::size_t questions = 0;
  std::size_t with_matches = 0;
  std::size_t spared_text = 0;
  for (std::size_t round = 0; round < 200 && questions < 2400; ++round) {
    const line_style style =
        round % 4 == 0 ? test::structured_styles[round / 4 % 8] : line_style::hostile;
    const twin_files twins = random_twins(random, style);
    question_maker maker(random, twins.rows);
    for (int i = 0; i < 40 && twins.columnar > 0; ++i, ++questions) {
      const question_for_twins asked = maker.make();
      INFO("round " << round << ": " << describe(asked));
      const answered by_text = ask_blocks(asked, twins.text.blocks);
      const answered by_columns = ask_blocks(asked, twins.columns.blocks);
      REQUIRE(by_columns.text == by_text.text);
      REQUIRE(by_columns.covered.missing.empty());
      REQUIRE(by_columns.stats.records_matched == by_text.stats.records_matched);
      // With a limit, this flag depends on how far the search has read ahead.
      if (make_query(asked.params).limit == no_limit) {
        REQUIRE(by_columns.stats.unlabelled == by_text.stats.unlabelled);
      }
      with_matches += by_text.stats.records_matched > 0 ? 1 : 0;
      spared_text += by_columns.stats.bytes_read < stored_bytes(twins.columns) ? 1 : 0;
    }
  }
  CHECK(questions == 2400);
  CHECK(with_matches > questions / 2);
  CHECK(spared_text > questions / 4);
}

TEST_CASE(
    "columns: searches for words and patterns give the same results on columnar and text blocks",
    "[store]") {
  prng random(54);
  std::size_t with_matches = 0;
  for (std::size_t round = 0; round < 48; ++round) {
    const twin_files twins = random_twins(
        random, round % 3 == 0 ? test::structured_styles[round / 3 % 8] : line_style::hostile);
    question_maker maker(random, twins.rows);
    for (int i = 0; i < 30 && twins.columnar > 0; ++i) {
      question_for_twins asked =
          i == 0 ? question_for_twins{{}, {}, {}, 5} : maker.make_with_words();
      asked.patterns = i % 4 == 0;
      INFO("round " << round << ", " << i << ": " << describe(asked));
      const answered by_text = ask_blocks(asked, twins.text.blocks);
      give_empty_cache(twins.columns);
      for (int again = 0; again < 2; ++again)
        REQUIRE(ask_blocks(asked, twins.columns.blocks).text == by_text.text);
      with_matches += by_text.stats.records_matched > 0 ? 1 : 0;
    }
  }
  CHECK(with_matches > 500);
}

TEST_CASE("columns: a repeated search for a word reads only the block headers", "[store]") {
  const twin_files twins = json_blocks(2, 100'000);
  give_empty_cache(twins.columns);
  std::uint64_t heads = 0;
  for (const block_ref& ref : twins.columns.blocks) heads += ref.header_frame_bytes;
  for (const parameters& params : std::vector<parameters>{
           {{"q", "Declined"}}, {{"q", "Declined"}, {"i", "1"}}, {{"q", "refreshed"}}}) {
    CHECK(ask_blocks({params}, twins.columns.blocks).stats.bytes_read > heads);
    const answered again = ask_blocks({params}, twins.columns.blocks);
    CHECK(again.stats.bytes_read <= heads);
    CHECK(again.text == ask_blocks({params}, twins.text.blocks).text);
  }
}

TEST_CASE(
    "columns: values with units, lists and large integers are aggregated identically in columnar "
    "and text blocks",
    "[store]") {
  prng random(53);
  const auto below = [&](std::uint64_t n) { return std::to_string(random.below(n)); };
  std::vector<row> rows;
  for (std::uint64_t n = 0; n < 300; ++n) {
    std::string text = R"({"id":13000000000000000)" + std::to_string(10 + random.below(90));
    text.append(R"(,"a":)").append(below(3)).append(R"(,"took":")").append(below(900));
    text.append(R"( ms","iso":"PT)").append(below(60)).append(R"(S","tries":")").append(below(90));
    text.append(R"(, 9.000","days":")")
        .append(below(3))
        .append(".")
        .append(std::to_string(10 + random.below(90)));
    text.append(R"(:00:00","i":[{"k":)").append(below(2)).append(R"(,"p":5},{"k":1,"p":7}])");
    text.append(n % 7 == 0 ? "}" : R"(,"b":"x,)" + below(4) + "\"}");
    rows.push_back({ulid::make(1000 + n, 1, n), "web", text});
  }
  column_rules rules;
  const twin_files twins = store_twice({rows}, {}, rules);
  REQUIRE(twins.columnar == 1);
  const std::vector<std::optional<std::string>> calcs{std::nullopt, "sum(i.p)",
                                                      "max(id),sum(took),sum(iso),sum(tries)"};
  for (const char* where : {"took>0.4s", "iso<30s", "tries>40", "days>3d"}) {
    for (const char* by : {"a", "a,b", "b,topic,a", "i.k", "a,i.k"}) {
      for (const auto& calc : calcs) {
        question_for_twins asked{{{"where", where}}, {by}, calc, 3};
        asked.axis = histogram_axis::parse("1000,100,3,0:70,1:130", 3);
        INFO(describe(asked));
        const answered by_text = ask_blocks(asked, twins.text.blocks);
        CHECK(by_text.stats.records_matched > 0);
        REQUIRE(ask_blocks(asked, twins.columns.blocks).text == by_text.text);
      }
    }
  }
}

TEST_CASE("E5: a scan skips the same erased records in columnar and text blocks", "[store]") {
  const twin_files twins = json_blocks(3, 100'000);
  std::vector<record_key> keys;
  for (std::size_t i = 0; i < twins.rows.size(); i += 7) {
    keys.push_back(key_of(twins.rows[i].view()));
  }
  const erased_ptr erased = std::make_shared<erased_records>(std::move(keys));
  std::vector<question_for_twins> questions{{{{"where", "duration_ms>9"}, {"count", "1"}}},
                                            {{{"where", "duration_ms>9"}}},
                                            {{}, {"path"}, {}, 1},
                                            {{}, {"service"}, "sum(duration_ms)", 5}};
  for (question_for_twins& asked : questions) {
    INFO(describe(asked));
    const std::string with_all = ask_blocks(asked, twins.columns.blocks).text;
    asked.erased = erased;
    const std::string by_columns = ask_blocks(asked, twins.columns.blocks).text;
    CHECK(by_columns == ask_blocks(asked, twins.text.blocks).text);
    CHECK(by_columns != with_all);
  }
}

TEST_CASE("columns: a count query reads only a small part of each block", "[store]") {
  const twin_files twins = json_blocks(3, 600'000);
  const std::vector<question_for_twins> questions{
      {{{"where", "status=502"}, {"count", "1"}}},
      {{{"where", "duration_ms>900"}, {"where", "service=pay"}, {"count", "1"}}},
      {{}, {"path"}, {}, 1},
      {{}, {"user"}, {}, 1},
      {{}, {"path", "status"}, {}, 1},
      {{{"to", format(ulid::highest(4000))}}, {"level"}, {}, 60},
      {{}, {"service"}, "p95(duration_ms), sum(duration_ms)", 5}};
  for (const question_for_twins& asked : questions) {
    INFO(describe(asked));
    const answered a = ask_blocks(asked, twins.columns.blocks);
    CHECK(a.text == ask_blocks(asked, twins.text.blocks).text);
    CHECK(a.stats.records_matched > 0);
    CHECK(a.stats.bytes_read < stored_bytes(twins.columns) / 3);
  }
}

TEST_CASE("columns: a query rebuilds the text of only the lines that it returns", "[store]") {
  twin_files twins = json_blocks(2, 300'000);
  const row& wanted = twins.rows[700];
  const std::string part = wanted.text.substr(wanted.text.find("trace_id") + 16, 13);
  const auto assembled = [&](const parameters& params) {
    const answered a = ask_blocks({params}, twins.columns.blocks);
    CHECK(a.text == ask_blocks({params}, twins.text.blocks).text);
    CHECK_FALSE(a.text.empty());
    return a.stats.text_bytes;
  };
  const auto within = [](std::uint64_t bytes, std::uint64_t most) {
    return bytes > 0 && bytes <= most;
  };
  CHECK(within(assembled({{"where", "duration_ms>990"}}), 12'000));
  CHECK(within(assembled({{"order", "desc"}, {"limit", "10"}}), 5000));
  CHECK(within(assembled({{"from", format(wanted.id)}, {"to", format(wanted.id)}}), 250));
  CHECK(within(assembled({{"q", part}}), 250));
  CHECK(within(assembled({{"q", "declined"}, {"limit", "10"}}), 5000));
  CHECK(assembled({{"search", "DECLINED OR u77"}, {"count", "1"}}) == 0);
  for (block_ref& ref : twins.columns.blocks) {
    ref.id_parts = std::make_shared<const std::vector<std::string>>(1, part);
  }
  CHECK(within(assembled({{"q", part}, {"before", "3"}, {"after", "3"}}), 250));
  CHECK(ask_blocks({{{"q", part}, {"not", "time"}}}, twins.columns.blocks).text.empty());
}

TEST_CASE("columns: counts remain correct when several scan tasks reuse the same counter",
          "[store]") {
  const twin_files twins = json_blocks(3, 20'000);
  std::vector<block_ref> blocks;
  for (const row& r : twins.rows) blocks.push_back(memory_block({r}));
  for (block_ref& ref : blocks) ref.raw_bytes = scan_work_bytes_target;  // One task per block.
  REQUIRE(blocks.size() > 200);
  const question_for_twins asked{{}, {"path"}, "sum(duration_ms)", 3};
  CHECK(ask_blocks(asked, blocks).text == ask_blocks(asked, twins.columns.blocks).text);
}

TEST_CASE("K20: a damaged column is reported and never produces a wrong result", "[store]") {
  const twin_files twins = json_blocks(2, 200'000);
  const block_ref& second = twins.columns.blocks[1];
  const std::vector<block_ref> first{twins.text.blocks[0]};
  for (const question_for_twins& asked : std::vector<question_for_twins>{
           {{{"where", "status=502"}}, {"service"}, "sum(duration_ms)", 1},
           {{{"where", "duration_ms>990"}}}}) {
    const std::string whole = ask_blocks(asked, twins.text.blocks).text;
    const std::string without = ask_blocks(asked, first).text;
    std::size_t noticed = 0;
    for (std::uint64_t at = second.offset + 40; at < stored_bytes(twins.columns); at += 211) {
      char& byte = twins.columns.file->bytes_[at];
      byte = static_cast<char>(~byte);
      const answered a = ask_blocks(asked, twins.columns.blocks);
      byte = static_cast<char>(~byte);
      const bool partial = a.covered.state == coverage_state::partial;
      REQUIRE(a.text == (partial ? without : whole));
      REQUIRE(second.file->take_doubt().has_value() == partial);
      if (partial) CHECK(a.covered.missing.front().text.starts_with("block at "));
      noticed += partial ? 1 : 0;
    }
    CHECK(noticed > 10);
  }
}

TEST_CASE(
    "aggregate: a custom aggregation receives every matching line, from both text and columnar "
    "blocks",
    "[scan]") {
  const twin_files twins = json_blocks(3, 70'000);
  const std::string word = GENERATE("", "77");
  std::size_t bytes = 0;
  for (const row& r : twins.rows) {
    if (r.text.find(word) != std::string::npos) bytes += r.text.size();
  }
  REQUIRE(bytes > 0);
  count_question asked;
  asked.make_table = [](const histogram_axis& axis) {
    return std::make_unique<test::text_volume>(axis);
  };
  for (const filed* file : {&twins.text, &twins.columns}) {
    // All lines fall into the second time bucket, which is unbounded.
    scan s(make_query({{"q", word}}), file->blocks, time_histogram({0, 1000, 2}, asked));
    while (!s.done()) {
      auto work = s.next_work(2);
      for (scan_work& piece : work) piece.run();
      s.absorb(std::move(work));
    }
    CHECK(to_json(s.counts(), {}, {}) == "[0," + std::to_string(bytes) + "]");
  }
}

namespace {

// The same records, stored once as plain text blocks and once in a file sorted by service.
struct summarized_twins {
  sim::disk disk;
  std::vector<row> rows;
  filed text;
  segment_ptr segment;

  summarized_twins(const std::vector<std::vector<row>>& blocks, const stream_labels& labels,
                   bool columnar) {
    std::vector<batch> batches;
    std::vector<block_ref> refs;
    for (const std::vector<row>& some : blocks) {
      rows.insert(rows.end(), some.begin(), some.end());
      batches.push_back(batch_of(some));
      refs.push_back(memory_block(some));
      refs.back().labels = std::make_shared<fixed_labels>(labels);
    }
    text = to_file(refs);
    REQUIRE(disk.make_dirs("/s"));
    segment = std::make_shared<store_segment>(
        service_files::write(disk, "/s", batches, labels, columnar));
  }

  // Checks that both forms give the same result, and returns the statistics of the file's scan.
  query_stats compare(const question_for_twins& asked) const {
    INFO(describe(asked));
    const query q = make_query(asked.params);
    selection chosen = select_blocks(q, needed::of(*q.match), {segment});
    const answered by_text = ask_blocks(asked, text.blocks);
    const answered by_summaries = ask_blocks(asked, chosen.blocks);
    REQUIRE(by_summaries.text == by_text.text);
    REQUIRE(by_summaries.stats.records_matched == by_text.stats.records_matched);
    chosen.stats.add(by_summaries.stats);
    if (q.limit == no_limit && by_text.stats.unlabelled) REQUIRE(chosen.stats.unlabelled);
    return chosen.stats;
  }
};

std::vector<row> rows_of_service(prng& random, std::uint64_t block) {
  const auto style = static_cast<line_style>(std::min<std::uint64_t>(random.below(14), 9));
  const std::string text = test::line_maker(random.next()).text(style, 100 + random.below(9000));
  const std::string added = random.chance(1, 3) ? " service_name=web status=50" : "";
  const std::uint64_t streams = 1 + random.below(2);
  std::vector<row> rows;
  for (std::string_view rest = text; !rest.empty();) {
    const ulid id = ulid::make(1000 + rows.size(), (block + random.below(streams)) % 3, block);
    rows.push_back({id, block < 2 ? "api" : "web", std::string(take_until(rest, '\n'))});
    if (!added.empty() && random.chance(3, 4))
      rows.back().text += added + std::to_string(random.below(3));
  }
  return rows;
}

// Returns a JSON block, a plain text block, and a block that two services and 200 pods share.
std::vector<std::vector<row>> blocks_of_four_apps(stream_labels& labels) {
  for (std::uint64_t app = 0; app < 4; ++app) {
    labels.add(app, std::make_shared<const label_set>(
                        std::vector<label>{{"app", "a" + std::to_string(app)}}));
  }
  std::vector<std::vector<row>> blocks(3);
  for (std::uint64_t n = 0; n < 900; ++n) {
    const auto of = [n](std::uint64_t values) { return std::to_string(n % values); };
    blocks[0].push_back(
        {ulid::make(1000 + n, 0, n), "web",
         R"({"status":50)" + of(3) + R"(,"path":"/)" + of(7) + R"(","took":)" + of(900) + ".5}"});
    blocks[1].push_back(
        {ulid::make(1000 + n, 1, n), "web", (n % 9 == 0 ? "ERROR job " : "INFO job ") + of(900)});
    blocks[2].push_back({ulid::make(1000 + n, 2 + n % 2, n), "web", "done pod=p" + of(200)});
  }
  return blocks;
}

}  // namespace

TEST_CASE("L7: random queries give the same results using block summaries as reading the text",
          "[store]") {
  prng random(54);
  query_stats all;
  for (int round = 0; round < 25; ++round) {
    INFO("round " << round);
    std::vector<std::vector<row>> blocks(5);
    for (std::size_t i = 0; i < blocks.size(); ++i) blocks[i] = rows_of_service(random, i);
    const summarized_twins twins(blocks, labels_for_twins(random), round % 3 != 0);
    question_maker maker(random, twins.rows);
    for (int i = 0; i < 60; ++i) {
      question_for_twins asked = maker.make();
      if (make_query(asked.params).context.wanted()) continue;
      if (random.chance(1, 9)) {
        const row& gone = twins.rows[random.below(twins.rows.size())];
        asked.erased = std::make_shared<erased_records>(std::vector{key_of(gone.view())});
      }
      all.add(twins.compare(asked));
    }
  }
  CHECK(all.blocks_counted > 200);
  CHECK(all.blocks_skipped_filter > 800);
}

TEST_CASE(
    "L7: a block is read only if its stream labels and summary are not enough to evaluate the "
    "query",
    "[store]") {
  stream_labels labels;
  const auto blocks = blocks_of_four_apps(labels);
  const summarized_twins twins(blocks, labels, GENERATE(false, true));
  const std::vector<std::pair<question_for_twins, std::uint64_t>> opened{
      {{{{"where", "status=502"}, {"count", "1"}}}, 0},
      {{{{"search", "status=500 OR status=502"}}, {"status"}, {}, 1}, 0},
      {{{{"where", "app=a3"}, {"where", "status!=502"}, {"count", "1"}}}, 0},
      {{{}, {"app"}, {}, 1}, 0},
      {{{}, {"service_name"}, {}, 1}, 0},
      {{{}, {"app", "level"}, {}, 1}, 0},
      {{{}, {"pod"}, {}, 1}, 0},
      {{{}, {"path"}, "p95(took)", 1}, 1},
      {{{{"where", "status=502"}}, {"path"}, {}, 1}, 1},
      {{{{"where", "took>900"}}}, 0},
      {{{{"where", "took>899.4"}}}, 1},
      {{{{"where", "took=899.5"}}}, 1},
      {{{{"where", "took<0.6"}}}, 1},
      {{{{"where", "pod=p7"}}}, 1},
      {{{{"where", "pod=p200"}}}, 0},
      {{{{"where", "_stream.app~a[23]"}}}, 1},
      {{{{"where", "level>=warn"}, {"where", "app!=a0"}}}, 1}};
  for (const auto& one : opened) {
    INFO(describe(one.first));
    CHECK(twins.compare(one.first).blocks_read == one.second);
  }
  for (const char* name : {"level", "path"}) {
    CHECK(twins.compare({{{"where", "app=a1"}}, {name}, {}, 9}).bytes_read ==
          twins.segment->block(1).header_frame_bytes);
  }
}

TEST_CASE(
    "L7: a block summary is ignored if it is damaged or was built with different parsing rules",
    "[store]") {
  stream_labels labels;
  const auto blocks = blocks_of_four_apps(labels);
  summarized_twins twins(blocks, labels, true);
  auto changed = std::make_shared<store_segment>(*twins.segment);
  const bool damaged = GENERATE(false, true);
  changed->footer.summaries.hash += damaged ? 1 : 0;
  changed->footer.summaries.rules += damaged ? 0 : 1;
  changed->summaries = std::make_shared<file_summaries>(changed->file, changed->footer);
  twins.segment = changed;
  CHECK(twins.compare({{{"where", "status=502"}, {"count", "1"}}}).blocks_read == 3);
  CHECK(changed->file->take_doubt().has_value() == damaged);
  CHECK(verify_store_segment(*changed).has_error() == damaged);
}
