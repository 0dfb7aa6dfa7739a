#include "store/scan/kept_shapes.h"

#include <numeric>
#include <utility>

#include "oklog/columns/encoder.h"
#include "store/scan/block_pattern_counts.h"
#include "store/scan/columns/template_shapes.h"

namespace oklog {
namespace {

// Returns nullopt if each line must be parsed.
result<std::optional<std::string>> shapes_by_template(const encoded_block& block,
                                                      const batch& records) {
  if (!block.header.columnar) return std::optional<std::string>();
  columns::reader reader;
  TRY(reader.open(std::string_view(block.bytes).substr(block.header.header_frame_bytes)));
  if (reader.lines() != records.records())
    return fail(errc::corruption, "a block's number of lines differs from its number of records");
  if (reader.rules() != columns::template_rules) return std::optional<std::string>();
  std::vector<std::uint32_t> lines(reader.lines());
  std::iota(lines.begin(), lines.end(), 0U);
  return encode_template_shapes(reader, lines);
}

block_patterns count_block_patterns(std::string_view encoded, const batch& records) {
  std::vector<masked_line> shapes;
  const std::vector<std::uint32_t> of_line = block_pattern_counts(encoded).list(shapes);
  block_patterns patterns;
  // The first shape stands for excluded lines, and there are none.
  for (const masked_line& shape : std::span(shapes).subspan(1)) {
    patterns.rows.push_back({id_of_shape(shape.text), std::string(shape.text)});
    patterns.rows.back().counts.resize(1);
  }
  auto number = of_line.begin();
  records.for_each([&](const record_view& r) {
    pattern_count_row& row = patterns.rows[*number - 1];
    row.count(0, 1);
    row.note(r.id, r.id, shapes[*number++].level, {});
  });
  return patterns;
}

}  // namespace

result<block_patterns> patterns_of_block(const encoded_block& block, const batch& records,
                                         shortcut_set disabled) {
  std::optional<std::string> encoded;
  if (!disabled.has(shortcut::template_patterns)) {
    TRY_LET(encoded, shapes_by_template(block, records));
  }
  if (!encoded) encoded = block_pattern_counts::encode(records);
  return count_block_patterns(*encoded, records);
}

void shape_collector::add(const block_patterns& patterns) {
  if (!wants_more()) return;
  for (const pattern_count_row& row : patterns.rows) shapes_.add_row(row);
}

void shape_collector::finish(store_segment_writer& writer) {
  const shape_table shapes = std::exchange(shapes_, shape_table(1, kept_shapes_max));
  if (shapes.ungrouped() > 0) return;
  std::string table;
  shapes.pack(table);
  writer.keep_shapes(kept_shapes_version, table);
}

result<shape_table> read_kept_shapes(const store_segment& segment) {
  const auto table = segment.read_shapes();
  if (!table) return with_context(segment.file->path, table.error());
  bytes_reader in(*table);
  shape_table shapes(1, kept_shapes_max);
  const bool valid = shapes.unpack(in) && in.at_end();
  std::uint64_t lines = 0;
  for (const pattern_count_row& row : shapes.rows()) lines += row.lines;
  if (valid && lines == segment.footer.digest.count) return shapes;
  return fail(errc::corruption, segment.file->path + ": the pattern table is invalid");
}

}  // namespace oklog
