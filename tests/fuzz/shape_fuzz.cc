// Fuzzes the pattern of a line, and parses the same bytes as another node's pattern table. A
// pattern must be short and printable, and its IDs must select the line that produced it.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "oklog/base/utf8.h"
#include "oklog/query/shape_table.h"
#include "oklog/query/sought_shapes.h"
#include "oklog/query/where.h"
#include "query/patterns/pattern_tokens.h"

namespace {

using namespace oklog;

void check(bool good) {
  if (!good) std::abort();
}

void check_line(std::string_view line) {
  const std::string shape = shape_of(line);
  check(shape.size() <= shape_bytes_max);
  check(std::ranges::none_of(shown_shape(shape), [](char c) { return (c & 0xe0) == 0; }));
  // Skip lines with escapes or JSON, because an escape can encode any byte and the JSON reader
  // drops the byte after a truncated colour sequence.
  if (valid_utf8(line) && line.find_first_of("\\{") == line.npos) check(valid_utf8(shape));
  std::vector<pattern_id> ids = pattern_tokens(shape).families_of_one_word();
  ids.resize(std::min<std::size_t>(ids.size(), 3));
  ids.push_back(id_of_shape(shape));
  ids.push_back(pattern_tokens(shape).outline());
  std::vector<std::string> texts{ids_of_old_shape(old_shape_of(line)).back()};
  for (const pattern_id& id : ids) texts.push_back(format(id));
  for (const std::string& id : texts) {
    const auto where = where_clause::make({"_pattern=" + id}, false);
    check(where && where->decide(record_view{{}, "default", line}) == wanted::yes);
  }
  check(sought_shapes({shape}, {}).concerns({id_of_shape(shape), shape}));
}

void check_table(std::string_view bytes) {
  shape_table table(1, 64);
  bytes_reader in(bytes);
  if (!table.unpack(in)) return;
  table.merge_families();
  const sought_shapes sought({"disk <*> is full"}, {});
  for (const pattern_count_row& row : table.rows()) (void)sought.concerns(row);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  check_line(bytes);
  check_table(bytes);
  return 0;
}
