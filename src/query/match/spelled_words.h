// Words of which a line has one, as bytes or with the escapes of JSON. Immutable and thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/needed.h"

namespace oklog {

// Whether `m` matches the line after one or more levels of escapes are removed.
bool matches_unescaped(const matcher& m, std::string_view line);

class spelled_words {
 public:
  // `options` only say how case counts. Errors: those of matcher::make().
  static result<spelled_words> make(std::vector<std::string> words, const match_options& options);

  bool occur_in(std::string_view line) const;
  word_formula formula() const;
  // What a block has in every spelling (rule K22).
  needed needed_in_block() const { return needed::of(traces_ ? *traces_ : words_); }
  // Texts of which each such line has one verbatim. Empty if any line may match.
  std::vector<std::string> clues() const;

 private:
  explicit spelled_words(matcher words) : words_(std::move(words)) {}

  matcher words_;
  std::optional<matcher> traces_;  // matches the bytes of any spelling; unset if there is only one
};

}  // namespace oklog
