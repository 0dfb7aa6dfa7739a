// Reads the columns of one block at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/find_bytes.h"
#include "oklog/base/result.h"
#include "oklog/columns/byte_source.h"
#include "oklog/columns/column.h"
#include "oklog/columns/integer_form.h"
#include "oklog/columns/text_span.h"

namespace oklog::columns {

struct line_forms;

// Indicates whether a line contains a word. The result is `maybe` if the word exceeds 63 bytes, or
// if it has several spellings and a possible match extends beyond one column value. The caller must
// then check the line's text.
enum class word_mark : std::uint8_t { no, maybe, yes };

// This class reuses its buffers and is not thread-safe. It validates everything that it reads, and
// fails with `errc::corruption`, or with `errc::invalid` if the format version is too new.
class reader {
 public:
  reader();
  ~reader();

  // `frames` is everything after the block's header frame. It is borrowed until the next open().
  result<> open(std::string_view frames);
  // Like the above, but reads only the directory now, and reads each stream on first use.
  result<> open(byte_source& frames);

  // All methods below require a successful open().
  std::uint32_t lines() const;
  std::uint32_t raw_bytes() const;
  // Returns the version of the field parsing rules that the block was encoded with.
  std::uint32_t rules() const;

  // Sets `out` to the block's text, and `ids` to the sorted positions of its hex IDs and UUIDs.
  result<> text(std::string& out, std::vector<text_span>* ids = nullptr);
  // Sets `out` to the given lines, each with its line feed. Line numbers start at 0. REQUIRES:
  // `numbers` is strictly ascending, and every number is less than lines().
  result<> some_lines(std::span<const std::uint32_t> numbers, std::string& out);
  // Sets `out` to the sorted numbers of the lines where an ID (always lowercase) contains `part`.
  result<> lines_with_id_part(std::string_view part, std::vector<std::uint32_t>& out);
  // Sets `out` to one mark per line. `out` may be left empty if no line contains the word.
  // REQUIRES: the word is not empty.
  result<> find_word(const word_finder& word, std::vector<word_mark>& out);

  // The `column` arguments below are indexes into this list. Returned views are valid until the
  // next open(). Values are raw text, which store/scan/columns/column_field.h interprets as fields.
  std::span<const column_info> columns() const;
  // REQUIRES: has_dictionary(type). codes() returns one dictionary index per value.
  result<std::span<const dictionary_entry>> dictionary(std::uint32_t column);
  result<std::span<const std::uint16_t>> codes(std::uint32_t column);
  // REQUIRES: has_integers(type).
  const integer_form& form(std::uint32_t column) const;
  result<std::span<const std::int64_t>> integers(std::uint32_t column);
  // Returns the number of characters in each value. REQUIRES: has_hex_digits(type).
  std::size_t hex_size(std::uint32_t column) const;
  // Returns the values of a column of any type as text. REQUIRES: the column is not a container.
  result<std::span<const std::string_view>> texts(std::uint32_t column);
  // Sets `out` to one entry for each value of the given columns, in text order. REQUIRES: `wanted`
  // does not include the level column, which has one value per line.
  result<> occurrences(std::span<const std::uint32_t> wanted, std::vector<occurrence>& out);
  // Groups lines that differ only in their values. Returns false if `forms_max` is exceeded.
  result<bool> forms(std::size_t forms_max, line_forms& out);

  // Returns nullopt if the block has no optional stream with this number.
  result<std::optional<std::string_view>> optional_bytes(std::uint32_t number);

 private:
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace oklog::columns
