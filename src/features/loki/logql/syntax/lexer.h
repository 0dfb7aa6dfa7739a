// Cuts a query into tokens.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace oklog::logql {

struct query_token {
  enum class kind : std::uint8_t {
    end,
    invalid,  // the text is the reason
    name,
    string,
    number,
    duration,
    bytes,
    range,     // [5m]
    symbol,    // punctuation, a keyword or a flag
    function,  // a word such as `rate` where it is called
    stray,     // a character that has no use in the language
  };
  kind is = kind::end;
  std::string text = {};  // a string is unquoted; keywords and functions are in lower case
  std::size_t at = 0;     // in the query
  std::int64_t ns = 0;    // of a duration or a range
};

// The last token, and only that, is `end` or `invalid`.
std::vector<query_token> query_tokens(std::string_view query);

}  // namespace oklog::logql
