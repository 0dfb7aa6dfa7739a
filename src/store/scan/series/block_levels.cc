#include "store/scan/series/block_levels.h"

#include <algorithm>

#include "oklog/query/fields.h"

namespace oklog {

result<> read_levels(columns::reader& block, std::vector<line_level>& out) {
  const std::span<const columns::column_info> all = block.columns();
  const auto found =
      std::ranges::find(all, columns::value_kind::level, &columns::column_info::kind);
  if (found == all.end() || !has_dictionary(found->type) || found->values != block.lines()) {
    return fail(errc::corruption, "columns: the block has no levels");
  }
  const auto column = static_cast<std::uint32_t>(found - all.begin());
  TRY_LET(const auto entries, block.dictionary(column));
  TRY_LET(const auto codes, block.codes(column));
  std::vector<line_level> levels;
  levels.reserve(entries.size());
  for (const columns::dictionary_entry& e : entries) levels.push_back(level_of_word(e.text));
  out.resize(codes.size());
  std::ranges::transform(codes, out.begin(), [&](std::size_t code) { return levels[code]; });
  return {};
}

std::string pack_levels(const batch& records) {
  static_assert(line_levels <= 16);
  thread_local field_reader reader;
  std::string packed((records.records() + 1) / 2, '\0');
  std::size_t line = 0;
  records.for_each([&](const record_view& r) {
    const auto level = static_cast<int>(reader.level(r.text));
    packed[line / 2] = static_cast<char>(packed[line / 2] | level << (line % 2 * 4));
    ++line;
  });
  return packed;
}

void unpack_levels(std::string_view packed, std::vector<line_level>& out) {
  out.resize(packed.size() * 2);
  for (std::size_t i = 0; i < packed.size(); ++i) {
    const auto both = static_cast<unsigned char>(packed[i]);
    out[2 * i] = static_cast<line_level>(both & 15);
    out[2 * i + 1] = static_cast<line_level>(both >> 4);
  }
}

}  // namespace oklog
