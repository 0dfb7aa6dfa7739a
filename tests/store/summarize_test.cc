// Tests that a summary agrees with the field reader for every field name, and that it round-trips
// through its frame.
#include "store/summary/summarize.h"

#include <map>
#include <set>

#include "columns/lines.h"
#include "query/format_lines.h"
#include "store/scan/series/block_levels.h"
#include "store/scan_files.h"
#include "store/service_files.h"
#include "testing/sim/disk.h"

using namespace oklog;

namespace {

batch lines_to_summarize(std::string_view text) {
  batch records;
  for (std::uint64_t n = 0; !text.empty(); ++n)
    records.add({ulid::make(1000, 1, n), "web", take_until(text, '\n')});
  return records;
}

void compare_with_page(const batch& records, const std::string& name, const summary_page& page) {
  INFO(name);
  const summary_page::entry& entry = page.of(0);
  if (entry.kind == summary_kind::unknown) return;
  std::map<std::string, std::uint32_t> expected;
  field_reader reader;
  const field_name asked("text." + name);
  records.for_each([&](const record_view& r) {
    const field_values found = reader.find(asked, {}, r.text);
    if (found.there == truth::yes)
      ++expected[std::string(found.values.size() == 1 ? found.values[0] : "not one value")];
  });
  if (entry.kind == summary_kind::numbers) {
    REQUIRE(std::ranges::all_of(expected, [&](const auto& one) {
      const long double number = std::stold(one.first);
      return entry.bounds.lowest <= number && number <= entry.bounds.highest;
    }));
    return;
  }
  std::map<std::string, std::uint32_t> listed;
  for (const auto& share : entry.shares) listed.emplace(page.values()[share.value], share.lines);
  REQUIRE(listed == expected);
}

// Checks the summary of the text, in each encoding.
void compare_with_summary(const std::string& text) {
  INFO(text.substr(0, 300));
  const batch records = lines_to_summarize(text);
  std::set<std::string> names;
  for (const std::string& name : test::hostile_names()) names.insert(name);
  field_reader reader;
  records.for_each([&](const record_view& r) {
    for (const text_field& f : reader.all(r.text)) {
      const std::string name(f.name);
      names.insert({name, "message." + name, name.substr(0, name.rfind('.')),
                    name.substr(name.find('.') + 1)});
    }
  });
  using service_files::encoding;
  for (const encoding how : {encoding::text, encoding::fields, encoding::templates}) {
    sim::disk disk;
    REQUIRE(disk.make_dirs("/s"));
    const store_segment segment = service_files::write(disk, "/s", {records}, {}, how);
    for (const std::string& name : names) {
      if (is_summarized(name)) compare_with_page(records, name, **segment.summaries->find(name));
    }
  }
}

result<loaded_summaries> load_summary_frame(const std::string& frame, store_footer footer) {
  const scan_world::filed file =
      scan_world::to_file({scan_world::memory_block({{{}, "web", "x"}})});
  file.file->bytes_ = frame;
  footer.summaries.offset = 0;
  return file_summaries(file.blocks.front().file, footer).load();
}

}  // namespace

TEST_CASE("L7: a block summary matches the fields parsed from typical and malformed lines",
          "[store]") {
  for (const test::line_style style : test::structured_styles)
    compare_with_summary(test::line_maker(1).text(style, 30'000));
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    compare_with_summary(
        test::with_ballast(test::line_maker(seed).text(test::line_style::hostile, 20 * seed)));
  }
}

TEST_CASE("L7: a block summary matches the fields parsed from lines in every log format",
          "[store]") {
  using lines = std::span<const test::format_line>;
  for (const lines some : {lines(test::pair_lines), lines(test::nearly_json_lines),
                           lines(test::access_lines), lines(test::wrapping_lines)}) {
    for (const test::format_line& line : some) {
      for (const std::string& one : {std::string(line.text), test::shipped("message", line.text)}) {
        std::string text;
        for (int i = 0; i < 4; ++i) text.append(one) += '\n';
        compare_with_summary(test::with_ballast(text));
      }
    }
  }
}

TEST_CASE(
    "L7: a block summary stays correct if the block has more fields than the summary can hold",
    "[store]") {
  std::string many;
  for (int i = 0; i < 300; ++i) many += "k" + std::to_string(i) + "=1\n";
  compare_with_summary(many);
  std::string one_line = "status=1\n";
  for (std::size_t i = 0; i < fields_max; ++i) one_line += "a=1 ";
  compare_with_summary(one_line + "status=2\n");
}

TEST_CASE(
    "L7: a text block stores each line's log level, and records whether any level field has a "
    "non-standard value",
    "[store]") {
  const bool odd = GENERATE(false, true);
  const batch records = lines_to_summarize(odd ? "WARN a\nlevel=7th\n" : "WARN a\nb\n");
  encoded_block block = encode_block(records, block_compression_level);
  std::vector<line_level> levels;
  CHECK_FALSE(read_stored_levels(block.bytes, 2, levels)->has_value());
  REQUIRE(summarize(block, records));
  CHECK(*read_stored_levels(block.bytes, 2, levels) == std::optional(!odd));
  CHECK(levels == std::vector{line_level::warn, line_level::none});
  CHECK(read_stored_levels(block.bytes, 3, levels).has_error());
}

TEST_CASE("L7: a block summary survives encoding and decoding, and any modified byte is detected",
          "[store]") {
  const block_summary first{3, true, {{"a", summary_kind::listed, {{"x", 2}, {"y", 1}}}, {"b"}}};
  const block_summary third{3, false, {{"a", summary_kind::numbers, {}, {-4, 9}}}};
  summary_frame frame;
  frame.add(0, first);
  frame.add(2, third);
  frame.add(3, {4, true, first.fields});
  store_footer footer;
  footer.blocks.resize(4);
  const std::string bytes = frame.finish(footer);
  const auto all = load_summary_frame(bytes, footer);
  REQUIRE(all);
  CHECK(std::vector{all->of(0), all->of(1), all->of(2), all->of(3)} ==
        std::vector<block_summary>{first, {3}, third, {3}});
  for (std::size_t at = 12; at < bytes.size(); ++at) {
    std::string changed = bytes;
    changed[at] ^= 1;
    REQUIRE(load_summary_frame(changed, footer).has_error());
  }
}
