#include "store/scan/kept_shapes.h"

#include <utility>

namespace oklog {

void shape_collector::add(const batch& records) {
  if (shapes_.ungrouped() > 0) return;
  records.for_each(
      [this](const record_view& r) { shapes_.add(reader_.shape(r.text), r.id, 0, {}); });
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
  for (const shape_row& row : shapes.rows()) lines += row.lines;
  if (valid && lines == segment.footer.digest.count) return shapes;
  return fail(errc::corruption, segment.file->path + ": the pattern table is invalid");
}

}  // namespace oklog
