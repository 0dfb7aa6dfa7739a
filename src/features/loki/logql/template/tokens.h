// Cuts a template into tokens. Comments are left out, and text is trimmed as "{{-" and "-}}" ask.
#pragma once

#include <string_view>
#include <vector>

#include "features/loki/logql/template/value.h"

namespace oklog::logql::templates {

struct token {
  enum class kind : std::uint8_t {
    text,  // outside of actions
    open,  // {{
    close,
    word,      // a keyword or a function
    field,     // .name
    variable,  // $ or $name
    constant,
    symbol,  // . | ( ) , = :=
    end,
  };
  kind is = kind::end;
  std::string_view text = {};  // as written
  bool after_space = false;
  value constant = {};
};

// The last token is `end`, and each `open` has its `close`. The tokens point into `text`.
result<std::vector<token>> read_tokens(std::string_view text);

}  // namespace oklog::logql::templates
