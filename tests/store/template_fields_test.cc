// Tests that parsing one line of each template gives the same levels and summaries as parsing every
// line. To test other lines, pass a number to --rng-seed.
#include <catch2/catch.hpp>

#include "oklog/query/line_templates.h"
#include "oklog/query/reading/earlier_rules.h"
#include "store/example_variants.h"
#include "store/fuzzed_variables.h"
#include "store/scan/series/block_levels.h"
#include "store/summary/summarize.h"

namespace oklog::fuzzed_variables {
namespace {

// A summary lists every value of a block that has no more lines than this.
constexpr std::size_t fully_listed_lines = 21;

batch batch_of_texts(const std::vector<std::string>& lines) {
  batch records;
  for (const std::string& line : lines) {
    records.add({ulid::make(1000, 1, records.records()), "web", line});
  }
  return records;
}

// Describes everything that the lines of a group must have in common.
std::string describe_parsing(field_reader& reader, std::string_view line) {
  std::string out(name(reader.level(line)));
  out.append(",").append(name(added_formats::without([&] { return reader.level(line); })));
  for (const text_field& field : reader.all(line)) {
    out.append(" ").append(field.name).append(":").append(std::to_string(field.value.size()));
  }
  return out;
}

// Returns the number of lines that did not have to be parsed.
std::size_t compare_with_single_lines(const std::vector<std::string>& lines) {
  const batch records = batch_of_texts(lines);
  static line_templates templates;
  static field_reader reader;
  std::vector<std::pair<std::string_view, std::string>> firsts;
  std::size_t saved = 0;
  for (const auto& [text, group] : templates.group(records)) {
    if (group == grouped_line::no_group) continue;
    std::string parsed = describe_parsing(reader, text);
    if (group == firsts.size()) {
      firsts.emplace_back(text, std::move(parsed));
      continue;
    }
    ++saved;
    const auto& [first, expected] = firsts.at(group);
    if (parsed != expected) FAIL(first << '\n' << expected << '\n' << text << '\n' << parsed);
  }
  encoded_block quick = encode_block(records, 1);
  encoded_block plain = quick;
  const bool is_same = summarize(quick, records).value() ==
                           summarize(plain, records, {shortcut::template_fields}).value() &&
                       quick.bytes == plain.bytes &&
                       pack_levels(records, true) == pack_levels(records, false);
  if (!is_same) FAIL("The summary or the levels differ for these lines:\n" << records.text());
  return saved;
}

}  // namespace

TEST_CASE("K63: variables that a parser interprets never change a level or a summary", "[store]") {
  form_maker maker(Catch::rngSeed());
  std::size_t saved = 0;
  for (const std::string& form : sensitive_forms()) {
    for (int i = 0; i < 20; ++i)
      saved += compare_with_single_lines(maker.lines(form, fully_listed_lines));
  }
  CHECK(saved > 5000);
}

TEST_CASE("K63: the digit rules agree with the parsers on every digit of their examples",
          "[store]") {
  std::size_t saved = 0;
  for (const std::string& example : test::parser_examples())
    saved += compare_with_single_lines(test::digit_variants(example));
  CHECK(saved > 15'000);
}

TEST_CASE("K63: random templates have the same levels and summaries as their lines", "[store]") {
  form_maker maker(Catch::rngSeed());
  std::size_t saved = 0;
  for (int i = 0; i < 3000; ++i) {
    saved += compare_with_single_lines(maker.lines(maker.form(), fully_listed_lines));
  }
  CHECK(saved > 20'000);
}

TEST_CASE("K63: a summary of many templates gives up on the same fields as one of single lines",
          "[store]") {
  form_maker maker(Catch::rngSeed());
  prng random(Catch::rngSeed());
  for (int block = 0; block < 10; ++block) {
    std::vector<std::string> lines;
    for (int i = 0; i < 12; ++i) {
      const std::array<std::string, 4> forms{maker.form(), "n=## m=###", "n=none m=1", "m=a###"};
      for (std::string& line : maker.lines(forms[random.below(4)], random.below(300) + 1)) {
        lines.push_back(std::move(line));
      }
    }
    if (block % 2 == 0) random.shuffle(lines);
    CHECK(compare_with_single_lines(lines) > 0);
  }
}

TEST_CASE("K63: a typical template is parsed once, and its values are still counted", "[store]") {
  form_maker maker(1);
  const std::string form =
      "2026-05-23 10:15:1#.### #### INFO [req-^ ~a1] got {'id': u'^', 'code': 1#} took=1##.##ms";
  CHECK(compare_with_single_lines(maker.lines(form, 1000)) > 950);

  std::vector<std::string> lines(7, "10:00:00 INFO done err=0");
  lines.resize(10, "10:00:00 INFO done err=1");
  const batch records = batch_of_texts(lines);
  encoded_block block = encode_block(records, 1);
  const field_summary errors{"err", summary_kind::listed, {{"0", 7}, {"1", 3}}};
  CHECK(std::ranges::count(summarize(block, records).value().fields, errors) == 1);
}

}  // namespace oklog::fuzzed_variables
