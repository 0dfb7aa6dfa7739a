#include "store/scan/series/added_forms.h"

#include <algorithm>
#include <span>
#include <utility>

namespace oklog {
namespace {

using columns::form_fragment;

// Locates each line's metadata within its form. It measures from the same end of the line as the
// stored position does, so it reads few columns other than those of the metadata.
class added_locator {
 public:
  explicit added_locator(columns::reader& block)
      : block_(block), texts_(block.columns().size()), used_(block.columns().size()) {}

  // This must be called for every line, in order.
  added_part locate(std::span<const form_fragment> pieces, added_part part) {
    const std::uint32_t width = turn_to(pieces);
    if (part.size == 0) return part;
    const bool at_end = part.begin == added_parts::at_end;
    const std::uint32_t near = at_end ? 0 : width_of(part.begin, false);
    const std::uint32_t far = width_of(at_end ? part.size : part.begin + part.size, at_end);
    if (near == within_value || far == within_value) return {.cut = 1};
    part.begin = at_end ? width - far : near;
    part.size = far - near;
    return part;
  }

  const result<>& status() const { return status_; }

 private:
  static constexpr std::uint32_t within_value = ~0U;

  // Moves to the next line, and returns the width of its form, counting each value as one byte.
  std::uint32_t turn_to(std::span<const form_fragment> pieces) {
    pieces_ = pieces;
    if (values_.size() < pieces.size()) values_.resize(pieces.size());
    std::size_t width = 0;
    for (std::size_t i = 0; i < pieces.size(); ++i) {
      width += pieces[i].literal.size();
      if (pieces[i].column == form_fragment::no_column) break;
      values_[i] = used_[pieces[i].column]++;
      ++width;
    }
    return static_cast<std::uint32_t>(width);
  }

  // Returns the width in the form of the line's first or last `bytes`, or `within_value`.
  std::uint32_t width_of(std::size_t bytes, bool last) {
    const std::size_t turns = 2 * pieces_.size();
    std::size_t width = 0;
    for (std::size_t i = 0; i < turns && bytes > 0; ++i) {
      const std::size_t turn = last ? turns - 1 - i : i;
      const form_fragment& piece = pieces_[turn / 2];
      if (turn % 2 == 0) {
        const std::size_t size = std::min(bytes, piece.literal.size());
        width += size;
        bytes -= size;
      } else if (piece.column != form_fragment::no_column) {
        if (texts_[piece.column].empty() && !read_texts(piece.column)) break;
        const std::size_t size = texts_[piece.column][values_[turn / 2]].size();
        if (size > bytes) break;
        ++width;
        bytes -= size;
      }
    }
    return bytes == 0 ? static_cast<std::uint32_t>(width) : within_value;
  }

  bool read_texts(std::uint32_t column) {
    const auto read = block_.texts(column);
    if (read) texts_[column] = *read;
    if (!read) status_ = read.error();
    return read.has_value();
  }

  columns::reader& block_;
  result<> status_;
  std::vector<std::span<const std::string_view>> texts_;  // Each column's values, loaded lazily.
  std::vector<std::uint32_t> used_;                       // The values used so far, by column.
  std::span<const form_fragment> pieces_;                 // The form of the current line.
  std::vector<std::uint32_t> values_;                     // Each piece's index in its column.
};

}  // namespace

result<bool> read_added_forms(columns::reader& block, const added_parts& parts,
                              std::size_t forms_max, added_forms& out) {
  constexpr std::size_t variants_max = 32;  // This limit applies to each form.
  TRY_LET(const bool few, block.forms(forms_max, out));
  out.added.assign(parts.empty() ? out.all.size() : 0, {});
  if (!few || parts.empty()) return few;
  const auto forms = std::exchange(out.all, {});
  std::vector<std::vector<std::uint16_t>> variants(forms.size());
  added_locator locator(block);
  for (std::size_t line = 0; line < out.of_line.size(); ++line) {
    const std::uint16_t form = out.of_line[line];
    const added_part part = locator.locate(
        forms[form], line < parts.stored().size() ? parts.stored()[line] : added_part{});
    if (!locator.status()) return locator.status().error();
    std::vector<std::uint16_t>& known = variants[form];
    auto variant = std::ranges::find_if(known, [&](std::size_t i) { return out.added[i] == part; });
    if (variant == known.end()) {
      if (out.all.size() == forms_max || known.size() == variants_max) return false;
      variant = known.insert(variant, static_cast<std::uint16_t>(out.all.size()));
      out.all.push_back(forms[form]);
      out.added.push_back(part);
    }
    out.of_line[line] = *variant;
  }
  return true;
}

}  // namespace oklog
