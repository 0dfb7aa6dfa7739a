#include "store/scan/series/block_levels.h"

#include <algorithm>

#include "oklog/base/bytes.h"
#include "oklog/base/text.h"
#include "oklog/query/fields.h"
#include "oklog/query/line_templates.h"
#include "oklog/segment/block_values.h"
#include "oklog/segment/packing.h"
#include "store/scan/columns/valid_columns.h"

namespace oklog {
namespace {

std::string levels_as_half_bytes(std::span<const line_level> levels) {
  static_assert(line_levels <= 16);
  std::string packed((levels.size() + 1) / 2, '\0');
  for (std::size_t i = 0; i < levels.size(); ++i) {
    packed[i / 2] = static_cast<char>(packed[i / 2] | static_cast<int>(levels[i]) << (i % 2 * 4));
  }
  return packed;
}

void read_half_bytes(std::string_view packed, std::vector<line_level>& out) {
  out.resize(packed.size() * 2);
  for (std::size_t i = 0; i < packed.size(); ++i) {
    const auto both = static_cast<unsigned char>(packed[i]);
    out[2 * i] = static_cast<line_level>(both & 15);
    out[2 * i + 1] = static_cast<line_level>(both >> 4);
  }
}

}  // namespace

result<> read_levels(columns::reader& block, std::vector<line_level>& out) {
  TRY_LET(const bool is_valid, has_valid_columns(block, "level"));
  if (!is_valid) {
    std::string text;
    TRY(block.text(text));
    field_reader reader;
    out.clear();
    for (std::string_view rest = text; !rest.empty();) {
      out.push_back(reader.level(take_until(rest, '\n')));
    }
    return {};
  }
  const std::span<const columns::column_info> all = block.columns();
  const auto found =
      std::ranges::find(all, columns::value_kind::level, &columns::column_info::kind);
  if (found == all.end() || !has_dictionary(found->type) || found->values != block.lines()) {
    return fail(errc::corruption, "columns: the block has no column of log levels");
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

void store_levels(encoded_block& block, std::span<const line_level> levels, bool complete) {
  std::string column;
  put_varint(column, field_rules << 1 | (complete ? 1 : 0));
  put_packed(column, levels_as_half_bytes(levels));
  set_levels_column(block, column);
}

result<std::optional<bool>> read_stored_levels(std::string_view head, std::uint32_t records,
                                               std::vector<line_level>& out) {
  bytes_reader in(find_levels_column(head).value_or(""));
  const std::uint64_t rules = in.take_varint();
  if (rules >> 1 > field_rules) return std::optional<bool>();
  const auto version = static_cast<std::uint32_t>(rules >> 1);
  // An earlier version may have taken any level from a visitor's text in an access line.
  if (!is_valid_for("level", version)) return std::optional<bool>();
  const std::size_t bytes = (std::size_t{records} + 1) / 2;
  TRY_LET(const std::string packed, unpack(in.take(in.left()), bytes));
  read_half_bytes(packed, out);
  if (packed.size() != bytes || std::ranges::max(out) > line_level::fatal)
    return fail(errc::corruption, "the block's log levels do not match its lines");
  return std::optional((rules & 1) != 0);
}

std::string pack_levels(const batch& records, bool uses_templates) {
  thread_local field_reader reader;
  std::vector<line_level> levels;
  levels.reserve(records.records());
  bool complete = true;
  const auto parse = [&complete](std::string_view text) {
    const line_level level = reader.level(text);
    if (level == line_level::none && complete) {
      complete = reader.find_surveyed("level").there == truth::no;
    }
    return level;
  };
  if (uses_templates) {
    line_templates templates;
    std::vector<line_level> group_levels;
    for (const auto& [text, group] : templates.group(records)) {
      if (group == group_levels.size()) group_levels.push_back(parse(text));
      levels.push_back(group == grouped_line::no_group ? parse(text) : group_levels[group]);
    }
  } else {
    records.for_each([&](const record_view& r) { levels.push_back(parse(r.text)); });
  }
  return levels_as_half_bytes(levels) + static_cast<char>(complete);
}

bool unpack_levels(std::string_view packed, std::vector<line_level>& out) {
  read_half_bytes(packed.substr(0, packed.size() - 1), out);
  return packed.back() != 0;
}

}  // namespace oklog
