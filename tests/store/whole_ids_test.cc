// Tests the shortcut whole-ids, which looks up the value of an equality condition as a whole ID.
// To test other lines, pass a number to --rng-seed.
#include <catch2/catch.hpp>

#include "store/pod_layouts.h"

namespace oklog::whole_id_trials {
namespace {

using service_files::encoding;
using block_lines = std::vector<std::string>;

std::string draw_text(prng& random, std::string_view alphabet, std::size_t size) {
  std::string text(size, ' ');
  for (char& c : text) c = alphabet[random.below(alphabet.size())];
  return text;
}

std::string draw_hex(prng& random, std::size_t size) {
  return draw_text(random, "0123456789abcdef", size);
}

std::string draw_uuid(prng& random) {
  std::string uuid = draw_hex(random, 36);
  for (const std::size_t dash : {8U, 13U, 18U, 23U}) uuid[dash] = '-';
  return uuid;
}

// Replaces $ with `size` hex digits, # with as many decimal digits, ^ with as many upper-case hex
// digits, @ with a UUID, and * with a trace ID.
block_lines lines_in_layout(prng& random, std::string_view layout, std::size_t size) {
  block_lines lines(60);
  for (std::string& line : lines) {
    for (const char c : layout) {
      line += c == '$'   ? draw_hex(random, size)
              : c == '#' ? draw_text(random, "123456789", size)
              : c == '^' ? draw_text(random, "0123456789ABCDEF", size)
              : c == '@' ? draw_uuid(random)
              : c == '*' ? draw_hex(random, 32)
                         : std::string(1, c);
    }
  }
  return lines;
}

// Holds one file whose blocks have the given lines, all from one stream.
class id_file {
 public:
  id_file(std::vector<block_lines> blocks, encoding how, std::vector<label> labels = {})
      : blocks_(std::move(blocks)), labels_(std::make_shared<const label_set>(std::move(labels))) {
    std::vector<batch> batches;
    std::uint64_t number = 0;
    for (const block_lines& lines : blocks_) {
      batch& records = batches.emplace_back();
      for (const std::string& line : lines) {
        ++number;
        records.add({ulid::make(test::first_ms + number, 1, number), "web", line});
      }
    }
    stream_labels streams;
    streams.add(1, labels_);
    REQUIRE(disk_.make_dirs("/s"));
    segment_ = std::make_shared<const store_segment>(
        service_files::write(disk_, "/s", batches, streams, how));
  }

  const std::vector<block_lines>& blocks() const { return blocks_; }

  // Statistics are switched off, so that only the filters skip blocks.
  selection select(const query& q, shortcut_set disabled = {}) const {
    disabled.add(shortcut::prune_statistics);
    return select_blocks(q, needed::of(*q.match), {segment_}, disabled);
  }

  bool has_match(const query& q, std::size_t block) const {
    return std::ranges::any_of(blocks_[block], [&](const std::string& line) {
      return q.where.decide(record_view{{}, "web", line, false, &labels_}) == wanted::yes;
    });
  }

  bool selects(const query& q, std::size_t block) const {
    return std::ranges::count(select(q).blocks, block, &block_ref::number) > 0;
  }

 private:
  std::vector<block_lines> blocks_;
  labels_ptr labels_;
  sim::disk disk_;
  segment_ptr segment_;
};

query query_for(parameters params) {
  params.emplace_back("from", format(ulid::lowest(test::first_ms)));
  return parse_query(params, from_unix_ms(test::first_ms + window_ms)).value();
}

std::vector<block_lines> blocks_in_layout(prng& random, std::string_view layout, std::size_t size) {
  std::vector<block_lines> blocks(12);
  for (block_lines& lines : blocks) lines = lines_in_layout(random, layout, size);
  return blocks;
}

std::string value_in_line(const std::string& line, const std::string& name) {
  field_reader reader;
  const field_values found = reader.find(field_name(name), {}, line);
  REQUIRE(!found.values.empty());
  return std::string(found.values.front());
}

// Each layout has a ? where the value goes.
constexpr std::string_view id_layouts[] = {
    R"({"trace":"*","id":"?","n":1})",
    R"({"trace":"*","id":?})",
    R"({"trace":"*","id":["?","?"]})",
    R"({'trace': '*', 'id': '?'})",
    R"({"trace":"*","msg":"done id=? n=1"})",
    R"({"trace":"*","msg":"done id\u003d? n\u003d1"})",
    R"({"trace":"*","log":"{\"id\":\"?\"}\n"})",
    R"(done trace=* id=? n=1)",
    R"(done trace=* id="?")",
    R"(done [trace=*,id=?])",
    R"(done|trace=*|id=?|n=1)",
    "done \x1b[36mtrace\x1b[0m=* \x1b[36mid=\x1b[0m?\x1b[0m",
    "done trace=\x1b[1;1f* id=\x1b[1;1f?",
    R"(<13>1 2026-01-02T03:04:05Z ? shop 7 - [meta id="?"] trace=*)",
    R"(10.0.0.1 - ? [02/Jan/2026:03:04:05 +0000] "GET /? HTTP/1.1" 200 5 "?" "*")",
    R"(CEF:0|acme|?|1|7|done|3|trace=* id=? n=1)",
    R"(LEEF:1.0|acme|shop|1|7|trace=*#011id=?#011n=1)",
};
constexpr std::string_view id_affixes[] = {
    "-", "0x",  "ab",  "/",   ".",   ":",   "%2f",     "%3d",   " ms",   ", 5",
    "k", "\\n", "\\a", "\\b", "\\f", "\\/", "\\u002f", "\\x2f", "00-*-", "\u212a"};

std::string draw_layout(prng& random) {
  const auto affix = [&random] {
    return std::string(random.chance(1, 2) ? "" : id_affixes[random.below(std::size(id_affixes))]);
  };
  std::string value = affix();
  value += "$$$$#^@"[random.below(7)];
  value += affix();
  std::string layout;
  for (const char c : id_layouts[random.below(std::size(id_layouts))])
    layout += c == '?' ? value : std::string(1, c);
  return layout;
}

}  // namespace

TEST_CASE("K66: an equality condition skips the blocks that have only longer IDs", "[store]") {
  const auto [layout, size] = GENERATE(
      table<const char*, std::size_t>({{R"({"msg":"done","trace":"*","id":"$"})", 16},
                                       {R"({"msg":"done","trace":"*","id":"/orders/$"})", 16},
                                       {R"(done with checksum=** id=$)", 32},
                                       {R"(done with request=@ trace=* id=$)", 16}}));
  const encoding how = GENERATE(encoding::fields, encoding::templates);
  INFO(layout);
  prng random(66);
  const id_file file(blocks_in_layout(random, layout, size), how);
  const std::string id = value_in_line(file.blocks()[5][7], "id");
  for (const parameters& params :
       std::vector<parameters>{{{"where", "id=" + id}},
                               {{"where", "id=" + id}, {"i", "1"}},
                               {{"search", "id=" + id + " OR nowhere-to-be-found"}}}) {
    const query q = query_for(params);
    CHECK(file.selects(q, 5));
    CHECK(file.select(q).blocks.size() <= 3);
    CHECK(file.select(q).stats.profile.count_of(shortcut::whole_ids) == 1);
    CHECK(file.select(q, {shortcut::whole_ids}).blocks.size() == file.blocks().size());
  }
}

TEST_CASE("K66: a value that is part of a longer ID is found", "[store]") {
  const encoding how = GENERATE(encoding::fields, encoding::templates);
  prng random(67);
  const std::vector<block_lines> blocks = blocks_in_layout(random, "*,done trace=* n=1", 0);
  const std::string trace = value_in_line(blocks[5][7], "trace");
  const std::string half = trace.substr(0, 16);
  const std::vector<label> csv{{std::string(columns_label), "id,rest"}};
  const std::pair<parameters, std::vector<label>> trials[] = {
      {{{"where", "trace~" + half}}, {}},
      {{{"search", "trace=" + half + "*"}}, {}},
      {{{"search", "trace=*" + trace.substr(16)}}, {}},
      {{{"where", "id=" + half}, {"extract", "trace=(?P<id>.{16})"}}, {}},
      {{{"where", "id=" + half}}, {{"id", half}}},
      {{{"where", "_stream.id=" + half}}, {{"id", half}}},
      {{{"where", "id=" + blocks[5][7].substr(0, 32)}}, csv}};
  for (const auto& [params, labels] : trials) {
    INFO(params.front().second);
    const id_file file(blocks, how, labels);
    const query q = query_for(params);
    CHECK(file.has_match(q, 5));
    CHECK(file.selects(q, 5));
  }
}

TEST_CASE("K66: a value that a log format cuts out of a longer ID is found", "[store]") {
  const std::string yaml = R"(name: halves
entries:
  - regex: 'done trace=(?P<half>.{16}).*'
)";
  const format_set formats = format_set::make({parse_format_definition(yaml).value()}).value();
  prng random(70);
  const id_file file(blocks_in_layout(random, "done trace=*", 0), encoding::templates,
                     {{"oklog.format", "halves"}});
  query q = query_for({{"where", "half=" + file.blocks()[5][7].substr(11, 16)}});
  REQUIRE(bind_formats(q, formats));
  CHECK(file.has_match(q, 5));
  CHECK(file.selects(q, 5));
}

TEST_CASE("K66: an ID is found after an escape that ends with a hex digit", "[store]") {
  prng random(68);
  for (const std::string escape : {"\\a", "\\b", "\\f"}) {
    const id_file file(blocks_in_layout(random, "done id=\"x" + escape + "$\"", 17),
                       encoding::templates);
    for (std::size_t block = 0; block < file.blocks().size(); ++block) {
      const std::string id = value_in_line(file.blocks()[block][0], "id");
      CHECK(file.selects(query_for({{"where", "id=" + id}}), block));
    }
  }
}

TEST_CASE("K66: an ID is found after a terminal sequence that ends with a hex digit", "[store]") {
  prng random(71);
  for (const char* const layout : {"done id=\x1b[2;1f$", "done id=\x1b[3d$"}) {
    const id_file file(blocks_in_layout(random, layout, 16), encoding::templates);
    for (std::size_t block = 0; block < file.blocks().size(); ++block) {
      const std::string id = value_in_line(file.blocks()[block][0], "id");
      CHECK(file.selects(query_for({{"where", "id=" + id}}), block));
    }
  }
}

TEST_CASE("K66: a condition finds every value of a field, however the line is written", "[store]") {
  prng random(std::uint64_t{Catch::rngSeed()} * 100 + 66);
  field_reader reader;
  std::size_t conditions = 0;
  std::uint64_t lookups = 0;
  for (int round = 0; round < 400; ++round) {
    const std::string layout = draw_layout(random);
    const std::size_t size =
        std::array<std::size_t, 8>{6, 12, 15, 16, 16, 17, 30, 32}[random.below(8)];
    const id_file file({lines_in_layout(random, layout, size)},
                       random.chance(1, 2) ? encoding::fields : encoding::templates);
    const std::string& line = file.blocks()[0][0];
    for (const text_field& field : reader.all(line)) {
      const std::string condition = std::string(field.name).append("=").append(field.value);
      const query q = query_for({{"where", condition}, {"i", random.chance(1, 4) ? "1" : "0"}});
      if (!file.has_match(q, 0)) continue;
      const selection chosen = file.select(q);
      if (chosen.blocks.empty()) FAIL(condition << " does not find " << line);
      ++conditions;
      lookups += chosen.stats.profile.count_of(shortcut::whole_ids);
    }
  }
  CHECK(conditions > 1000);
  CHECK(lookups > 400);
}

TEST_CASE("whole-ids: a bare word reports the blocks that a condition would skip", "[store]") {
  prng random(69);
  const id_file file(blocks_in_layout(random, R"({"trace":"*","id":"$"})", 16), encoding::fields);
  const auto declined = [&file](const std::string& word, shortcut_set disabled) {
    std::uint64_t blocks = 0;
    const selection chosen = file.select(query_for({{"q", word}}), disabled);
    for (const shortcut_use& use : chosen.stats.profile.uses) {
      if (use.what == shortcut::whole_ids && use.declined) blocks += use.count;
    }
    return blocks;
  };
  const std::string& line = file.blocks()[5][7];
  CHECK(declined(value_in_line(line, "id"), {}) >= file.blocks().size() - 3);
  CHECK(declined(value_in_line(line, "id"), {shortcut::whole_ids}) == 0);
  CHECK(declined(value_in_line(line, "trace"), {}) == 0);
}

}  // namespace oklog::whole_id_trials
