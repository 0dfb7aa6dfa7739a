#include "columns/assembler.h"

#include <algorithm>

#include "columns/format.h"
#include "columns/hex_digits.h"
#include "oklog/base/assert.h"

namespace oklog::columns {
namespace {

// Extra space is reserved after the text so that the buffer rarely has to grow.
constexpr std::size_t spare_text_bytes = 4096;

error wrong_text_size() {
  return damaged("the size of the text does not match the block's directory");
}

}  // namespace

result<> assembler::all_lines(std::string& out, std::vector<text_span>* ids) {
  const directory& contents = block_.contents();
  TRY(begin(out, ids));
  const std::size_t room = contents.raw_bytes + spare_text_bytes;
  if (out.size() < room) out.resize(room);
  TRY(write(paths_.runs(0, contents.lines)));
  if (written_ != contents.raw_bytes) return wrong_text_size();
  out.resize(written_);
  return {};
}

result<> assembler::some_lines(std::span<const std::uint32_t> numbers, std::string& out) {
  TRY(begin(out, nullptr));
  std::uint32_t next = 0;
  for (const std::uint32_t line : numbers) {
    ASSERT(line >= next && line < block_.contents().lines, "line numbers ascend within the block");
    skip(paths_.runs(next, line));
    next = line + 1;
    TRY(write(paths_.runs(line, next)));
  }
  out.resize(written_);
  return {};
}

result<> assembler::begin(std::string& out, std::vector<text_span>* ids) {
  TRY(paths_.load());
  cursors_.assign(block_.contents().columns.size(), {});
  programs_.assign(paths_.graph().runs().size(), {});
  skipped_.assign(programs_.size(), 0);
  skipped_runs_.resize(programs_.size() + 1);
  memory_.clear();
  constant_bytes_ = 0;
  out_ = &out;
  written_ = 0;
  ids_ = ids;
  if (ids != nullptr) ids->clear();
  return {};
}

inline char* assembler::write_value(char* out, cursor& c) {
  const std::size_t index = c.next++;
  if (has_dictionary(c.type)) return copy_padded(out, c.dictionary[c.codes[index]].text);
  if (has_integers(c.type)) return c.formatter.write(out, c.integers[index]);
  if (c.type == column_type::text) return copy_padded(out, c.texts[index]);
  if (ids_ != nullptr && c.longest >= id_bytes_min) {
    ids_->push_back(
        {static_cast<std::uint32_t>(out - out_->data()), static_cast<std::uint32_t>(c.longest)});
  }
  const char* const bytes = c.hex_bytes + index * stored_size(c.type, c.longest);
  return write_hex_value(out, bytes, c.type, c.longest);
}

result<> assembler::write(std::span<const std::uint16_t> runs) {
  char* out = out_->data() + written_;
  const char* end = out_->data() + out_->size();
  for (const std::uint16_t run : runs) {
    if (programs_[run].empty()) [[unlikely]] {
      TRY(compile(run));
    }
    for (const action& a : programs_[run]) {
      if (a.room > static_cast<std::size_t>(end - out)) [[unlikely]] {
        written_ = static_cast<std::size_t>(out - out_->data());
        if (written_ > block_.contents().raw_bytes) return wrong_text_size();
        out_->resize(written_ + a.room + spare_text_bytes);
        out = out_->data() + written_;
        end = out_->data() + out_->size();
      }
      out = copy_padded(out, a.literal);
      if (a.value != nullptr) out = write_value(out, *a.value);
    }
  }
  written_ = static_cast<std::size_t>(out - out_->data());
  if (written_ > block_.contents().raw_bytes) return wrong_text_size();
  return {};
}

void assembler::skip(std::span<const std::uint16_t> runs) {
  std::size_t different = 0;
  for (const std::uint16_t run : runs) {
    skipped_runs_[different] = run;
    different += skipped_[run]++ == 0 ? 1 : 0;
  }
  const fragment_graph& graph = paths_.graph();
  for (const std::uint16_t run : std::span(skipped_runs_).first(different)) {
    for (const fragment_graph::piece& piece : graph.pieces_of(graph.runs()[run])) {
      if (piece.column != fragment_graph::no_column) cursors_[piece.column].next += skipped_[run];
    }
    skipped_[run] = 0;
  }
}

result<> assembler::compile(std::uint16_t run) {
  const std::size_t raw_bytes = block_.contents().raw_bytes;
  const fragment_graph::run& r = paths_.graph().runs()[run];
  const std::span<action> actions = memory_.take<action>(std::size_t{r.pieces.size} + 1);
  literals_.clear();
  literal_ends_.clear();
  const auto add_action = [&](cursor* value) {
    actions[literal_ends_.size()].value = value;
    literal_ends_.push_back(literals_.size());
  };
  for (const fragment_graph::piece& piece : paths_.graph().pieces_of(r)) {
    literals_ += piece.literal;
    if (piece.column == fragment_graph::no_column) continue;
    TRY(load(piece.column));
    cursor& c = cursors_[piece.column];
    if (c.type == column_type::same) {
      literals_ += c.dictionary->text;
    } else {
      const integer_form& form = block_.contents().layouts[piece.column].form;
      literals_ += form.prefix;
      add_action(&c);
      literals_ += form.suffix;
    }
    if (constant_bytes_ + literals_.size() > raw_bytes) return wrong_text_size();
  }
  if (r.followers.size == 0) literals_ += '\n';
  if (literal_ends_.empty() || literal_ends_.back() < literals_.size()) add_action(nullptr);
  constant_bytes_ += literals_.size();
  char* const kept = memory_.take<char>(literals_.size()).data();
  literals_.copy(kept, literals_.size());
  for (std::size_t i = 0; i < literal_ends_.size(); ++i) {
    action& a = actions[i];
    a.literal = {kept + (i == 0 ? 0 : literal_ends_[i - 1]), kept + literal_ends_[i]};
    a.room = a.literal.size() + (a.value != nullptr ? a.value->longest : 0) + padding;
  }
  programs_[run] = actions.first(literal_ends_.size());
  return {};
}

result<> assembler::load(std::uint32_t column) {
  cursor& c = cursors_[column];
  if (c.loaded) return {};
  const column_layout& layout = block_.contents().layouts[column];
  c.type = block_.contents().columns[column].type;
  if (has_dictionary(c.type)) {
    TRY(load_dictionary(column, c));
  } else if (has_integers(c.type)) {
    TRY_LET(const auto integers, decoder_.integers(column));
    c.integers = integers.data();
    integer_form bare = layout.form;  // The prefix and suffix become part of the literals.
    bare.prefix = bare.suffix = {};
    c.formatter = integer_formatter(bare);
    c.longest = bare.longest();
  } else if (has_hex_digits(c.type)) {
    TRY_LET(const std::string_view bytes, decoder_.hex_bytes(column));
    c.hex_bytes = bytes.data();
    c.longest = layout.hex_size;
  } else {
    TRY_LET(const auto texts, decoder_.texts(column));
    c.texts = texts.data();
    for (const std::string_view text : texts) c.longest = std::max(c.longest, text.size());
  }
  c.loaded = true;
  return {};
}

result<> assembler::load_dictionary(std::uint32_t column, cursor& c) {
  TRY_LET(const auto entries, decoder_.dictionary(column));
  c.dictionary = entries.data();
  for (const dictionary_entry& e : entries) c.longest = std::max(c.longest, e.text.size());
  if (c.type == column_type::same) return {};
  TRY_LET(const auto codes, decoder_.codes(column));
  c.codes = codes.data();
  return {};
}

}  // namespace oklog::columns
