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

// Whether a line has a word. Only its text can tell for a word of more than 63 bytes, and where one
// with several spellings crosses the end of a value.
enum class word_mark : std::uint8_t { no, maybe, yes };

// For one thread at a time; keeps its buffers. It trusts nothing that it reads. Errors: corruption;
// invalid for a newer version.
class reader {
 public:
  reader();
  ~reader();

  // `frames`: all that follows a block's header frame. Borrowed until the next open().
  result<> open(std::string_view frames);
  // Reads the directory now, and each stream when it is first needed. Borrowed likewise.
  result<> open(byte_source& frames);

  // All that follows requires a successful open().
  std::uint32_t lines() const;
  std::uint32_t raw_bytes() const;
  // The version of the rules by which fields were read.
  std::uint32_t rules() const;

  // Replaces `out` by the whole text, and `ids` by where the ids are in it, ascending.
  result<> text(std::string& out, std::vector<text_span>* ids = nullptr);
  // Replaces `out` by these lines, each with its line feed. Lines are counted from 0.
  // REQUIRES: strictly ascending, and below lines().
  result<> some_lines(std::span<const std::uint32_t> numbers, std::string& out);
  // Replaces `out` by the lines in which an id contains `part`, ascending. Ids are in lower case.
  result<> lines_with_id_part(std::string_view part, std::vector<std::uint32_t>& out);
  // Replaces `out` by a mark for each line; it may be empty if all are no. REQUIRES: the word is
  // not empty.
  result<> find_word(const word_finder& word, std::vector<word_mark>& out);

  // Below, a `column` is an index into this list. All views are valid until the next open(), and
  // values are as written in the text. store/scan/columns/column_field.h reads them as fields.
  std::span<const column_info> columns() const;
  // REQUIRES: has_dictionary(type). There is a code for each value: an index into the dictionary.
  result<std::span<const dictionary_entry>> dictionary(std::uint32_t column);
  result<std::span<const std::uint16_t>> codes(std::uint32_t column);
  // REQUIRES: has_integers(type).
  const integer_form& form(std::uint32_t column) const;
  result<std::span<const std::int64_t>> integers(std::uint32_t column);
  // For any type. REQUIRES: it is no container.
  result<std::span<const std::string_view>> texts(std::uint32_t column);
  // Replaces `out` by one entry for each value of these columns, in the order of the text.
  // REQUIRES: none is the level, which has one value for each line.
  result<> occurrences(std::span<const std::uint32_t> wanted, std::vector<occurrence>& out);
  // Sorts the lines by their forms. False if there are more than `forms_max`.
  result<bool> forms(std::size_t forms_max, line_forms& out);

  // Nothing if the block has no optional stream of this number.
  result<std::optional<std::string_view>> optional_bytes(std::uint32_t number);

 private:
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace oklog::columns
