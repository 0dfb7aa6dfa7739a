#include "oklog/columns/reader.h"

#include <algorithm>

#include "columns/assembler.h"
#include "columns/column_decoder.h"
#include "columns/id_search.h"
#include "columns/line_paths.h"
#include "columns/open_block.h"
#include "columns/word_search.h"
#include "oklog/base/assert.h"

namespace oklog::columns {

struct reader::state {
  open_block block;
  column_decoder decoder{block};
  line_paths paths{block};
  assembler lines{block, decoder, paths};
  std::vector<occurrence> places;

  template <class Frames>
  result<> open(Frames& frames) {
    TRY(block.open(frames));
    decoder.reset();
    paths.reset();
    return {};
  }
};

reader::reader() : state_(std::make_unique<state>()) {}
reader::~reader() = default;

result<> reader::open(std::string_view frames) {
  return state_->open(frames);
}

result<> reader::open(byte_source& frames) {
  return state_->open(frames);
}

std::uint32_t reader::lines() const {
  return state_->block.contents().lines;
}

std::uint32_t reader::raw_bytes() const {
  return state_->block.contents().raw_bytes;
}

std::uint32_t reader::rules() const {
  return state_->block.contents().rules;
}

result<> reader::text(std::string& out, std::vector<text_span>* ids) {
  return state_->lines.all_lines(out, ids);
}

result<> reader::some_lines(std::span<const std::uint32_t> numbers, std::string& out) {
  return state_->lines.some_lines(numbers, out);
}

result<> reader::lines_with_id_part(std::string_view part, std::vector<std::uint32_t>& out) {
  out.clear();
  const id_search search(part);
  for (std::uint32_t column = 0; column < columns().size(); ++column) {
    const column_type type = columns()[column].type;
    const std::size_t size = state_->block.contents().layouts[column].hex_size;
    if (!search.may_be_in(type, size)) continue;
    TRY_LET(const std::string_view bytes, state_->decoder.hex_bytes(column));
    const std::vector<std::uint32_t> found = search.find(bytes, type, size);
    if (found.empty()) continue;
    TRY(occurrences({&column, 1}, state_->places));
    for (const std::uint32_t index : found) out.push_back(state_->places[index].line);
  }
  std::sort(out.begin(), out.end());
  out.erase(std::unique(out.begin(), out.end()), out.end());
  return {};
}

result<> reader::find_word(const word_finder& word, std::vector<word_mark>& out) {
  static_assert(word_finder::spelled_bytes_max <= word_overlap::bytes_max);
  if (word.size() <= word_overlap::bytes_max) {
    return word_search(state_->block, state_->decoder, state_->paths, word).find(out);
  }
  const byte_finder& whole = word.first();
  TRY(find_word(word_finder({whole.needle().substr(0, word_overlap::bytes_max)}, whole.folds()),
                out));
  std::ranges::replace(out, word_mark::yes, word_mark::maybe);
  return {};
}

std::span<const column_info> reader::columns() const {
  return state_->block.contents().columns;
}

result<std::span<const dictionary_entry>> reader::dictionary(std::uint32_t column) {
  ASSERT(has_dictionary(columns()[column].type), "the column has a dictionary");
  return state_->decoder.dictionary(column);
}

result<std::span<const std::uint16_t>> reader::codes(std::uint32_t column) {
  ASSERT(has_dictionary(columns()[column].type), "the column has a dictionary");
  return state_->decoder.codes(column);
}

const integer_form& reader::form(std::uint32_t column) const {
  ASSERT(has_integers(columns()[column].type), "the column has integers");
  return state_->block.contents().layouts[column].form;
}

result<std::span<const std::int64_t>> reader::integers(std::uint32_t column) {
  ASSERT(has_integers(columns()[column].type), "the column has integers");
  return state_->decoder.integers(column);
}

std::size_t reader::hex_size(std::uint32_t column) const {
  ASSERT(has_hex_digits(columns()[column].type), "the column has hexadecimal values");
  return state_->block.contents().layouts[column].hex_size;
}

result<std::span<const std::string_view>> reader::texts(std::uint32_t column) {
  ASSERT(columns()[column].kind != value_kind::container, "the column has values");
  return state_->decoder.texts(column);
}

result<> reader::occurrences(std::span<const std::uint32_t> wanted, std::vector<occurrence>& out) {
  TRY(state_->paths.load());
  state_->paths.occurrences(wanted, out);
  return {};
}

result<bool> reader::forms(std::size_t forms_max, line_forms& out) {
  TRY(state_->paths.load());
  return state_->paths.forms(forms_max, out);
}

result<std::optional<std::string_view>> reader::optional_bytes(std::uint32_t number) {
  const directory& contents = state_->block.contents();
  const auto found = std::find(contents.optional.begin(), contents.optional.end(), number);
  if (found == contents.optional.end()) return std::optional<std::string_view>();
  const auto from_end = static_cast<std::size_t>(contents.optional.end() - found);
  TRY_LET(const std::string_view bytes,
          state_->block.stream(static_cast<std::uint32_t>(contents.streams.size() - from_end)));
  return std::optional(bytes);
}

}  // namespace oklog::columns
