// Compares the patterns that are computed once per template with those of the code for single
// lines. To test other variables, pass a number to --rng-seed.
#include <catch2/catch.hpp>

#include "oklog/columns/encoder.h"
#include "oklog/segment/block.h"
#include "store/example_variants.h"
#include "store/pattern_fuzzer.h"
#include "store/scan/block_pattern_counts.h"
#include "store/scan/columns/template_groups.h"
#include "store/scan/columns/template_shapes.h"
#include "store/scan/kept_shapes.h"
#include "store/scan/pattern_cache.h"
#include "store/write/column_rules.h"

namespace oklog::template_patterns_test {
namespace {

// Holds some lines both as records and as an open template block.
struct template_block {
  // The text is stored twice, because the encoder refuses text in which few templates recur.
  template_block(columns::encoder& encoder, const std::string& once) : text(once + once) {
    REQUIRE(encoder.encode_templates(text, frames) == columns::outcome::encoded);
    REQUIRE(reader.open(frames));
    for (std::string_view rest = text; !rest.empty();) {
      all.push_back(static_cast<std::uint32_t>(lines.size()));
      lines.push_back(take_until(rest, '\n'));
      records.add({ulid::make(1000 + all.back(), 1, all.back()), "web", lines.back()});
    }
  }

  std::string text;
  std::string frames;
  columns::reader reader;
  std::vector<std::string_view> lines;
  std::vector<std::uint32_t> all;
  batch records;
};

void check_shape(std::string_view line, const masked_line& got) {
  static field_reader reader;
  const masked_line wanted = reader.shape(line);
  if (got.text != wanted.text || got.level != wanted.level) {
    FAIL(line << "\ngot " << name(got.level) << ": " << got.text << "\ninstead of "
              << name(wanted.level) << ": " << wanted.text);
  }
}

void compare_with_single_lines(template_block& block, const std::vector<std::uint32_t>& selected) {
  const std::string encoded = encode_template_shapes(block.reader, selected).value().value();
  std::vector<masked_line> shapes;
  const std::vector<std::uint32_t> numbers = block_pattern_counts(encoded).list(shapes);
  block_pattern_counts::encoder plain;
  std::vector<std::uint32_t> kinds(block.lines.size());
  for (const std::uint32_t line : selected) {
    check_shape(block.lines[line], shapes[numbers[line]]);
    kinds[line] = plain.kind_of(block.lines[line], false);
  }
  REQUIRE((encoded == plain.finish(kinds)));  // This also covers the order and the examples.
}

void compare_memo_with_single_lines(const template_block& block) {
  pattern_cache memo;
  const std::vector<std::uint32_t> numbers = memo.numbers_of(block.records);
  const std::vector<masked_line> shapes = memo.shapes();
  for (const std::uint32_t line : block.all) check_shape(block.lines[line], shapes[numbers[line]]);
}

}  // namespace

TEST_CASE("K64: lines get their own patterns and levels, whatever their variables are", "[store]") {
  test::pattern_fuzzer fuzzer(Catch::rngSeed());
  prng random(Catch::rngSeed());
  column_rules rules;
  columns::encoder encoder(rules, 1);
  for (std::size_t round = 0; round < 500; ++round) {
    const bool is_listed = round < test::sensitive_forms.size();
    const std::string form =
        is_listed ? std::string(test::sensitive_forms[round]) : fuzzer.any_form();
    CAPTURE(form);
    // The second form shares columns with the first one.
    std::string text = fuzzer.lines(form, is_listed ? 300 : 60);
    text += fuzzer.lines(fuzzer.mutated(form), 10);
    template_block block(encoder, text);
    compare_with_single_lines(block, block.all);
    compare_memo_with_single_lines(block);
    std::vector<std::uint32_t> some = block.all;
    std::erase_if(some, [&](std::uint32_t) { return random.chance(2, 3); });
    compare_with_single_lines(block, some);
  }
}

TEST_CASE("K64: the digit rules agree with the patterns on every digit of the parsers' examples",
          "[store]") {
  column_rules rules;
  columns::encoder encoder(rules, 1);
  for (const std::string& example : test::parser_examples()) {
    const std::vector<std::string> lines = test::digit_variants(example);
    if (lines.size() == 1) continue;
    template_block block(encoder, join_with(lines, "\n") + "\n");
    compare_with_single_lines(block, block.all);
  }
}

TEST_CASE("K64: err=0 and err=1 have different patterns, even at the end of a long line",
          "[store]") {
  column_rules rules;
  columns::encoder encoder(rules, 1);
  for (const std::string& front : {std::string("msg=done"), "done" + std::string(500, ';')}) {
    std::string text;
    // The last line is the one that is parsed first, and its lack of an error must not spread.
    for (int i = 0; i <= 20; ++i) text += front + " err=" + std::to_string(i % 2) + "\n";
    template_block block(encoder, text);
    CHECK(shape_of(block.lines[0]) != shape_of(block.lines[1]));
    compare_with_single_lines(block, block.all);
    compare_memo_with_single_lines(block);
  }
}

TEST_CASE("patterns: lines that differ in times, IDs and durations form only a few groups",
          "[store]") {
  test::pattern_fuzzer fuzzer(1);
  column_rules rules;
  columns::encoder encoder(rules, 1);
  for (const char* const form :
       {"2026-12-28 10:00:0#.### 1### INFO a.b [req-1ab~~~~~-~~~~-~~~~-~~~~-~~~~~~~~~~~~] took "
        "#.##s",
        "10:0#:0#.### WARN s.Seats#137 TraceID: 1ab~~~~~~~~~~~~~ [book][train: G####] at 0x~~~~~~",
        "Dec 28 10:00:0# web sshd[####]: Connection closed by 10.0.0.## port #####"}) {
    CAPTURE(form);
    template_block block(encoder, fuzzer.lines(form, 500));
    const template_groups groups = group_by_template(block.reader, block.all).value().value();
    CHECK(groups.last_lines.size() < 10);
    field_reader reader;
    CHECK_FALSE(may_differ_in_group(block.lines[0], reader.shape(block.lines[0])));
  }
}

TEST_CASE("K64: the patterns that a merge keeps equal those that it would count line by line",
          "[store]") {
  test::pattern_fuzzer fuzzer(Catch::rngSeed());
  column_rules rules;
  columns::encoder encoder(rules, 1);
  std::string text;
  for (const std::string_view form : test::sensitive_forms) text += fuzzer.lines(form, 20);
  const template_block block(encoder, text);
  field_reader reader;
  shape_table by_line(1);
  block.records.for_each(
      [&](const record_view& r) { by_line.add(reader.shape(r.text), r.id, 0, {}); });
  std::string wanted;
  by_line.pack(wanted);
  const auto packed = [&](const encoded_block& encoded, shortcut_set disabled) {
    const block_patterns patterns = patterns_of_block(encoded, block.records, disabled).value();
    shape_table table(1);
    for (const pattern_count_row& row : patterns.rows) table.add_row(row);
    std::string bytes;
    table.pack(bytes);
    return bytes;
  };
  const encoded_block templates = encode_columnar_block(block.frames, block.records);
  CHECK((packed(templates, {}) == wanted));
  CHECK((packed(templates, {shortcut::template_patterns}) == wanted));
  CHECK((packed(encode_block(block.records, block_compression_level, {}), {}) == wanted));
}

}  // namespace oklog::template_patterns_test
