#include "features/loki/logql/stages/logfmt_pairs.h"

#include <array>

#include "features/loki/logql/stages/parsed_text.h"
#include "oklog/base/text.h"

namespace oklog::logql {
namespace {

constexpr bool separates_pairs(char c) {
  return static_cast<unsigned char>(c) <= ' ';
}

constexpr std::array<bool, 256> ends_bare_text = [] {
  std::array<bool, 256> ends{};
  for (std::size_t byte = 0; byte <= ' '; ++byte) ends[byte] = true;
  ends['='] = ends['"'] = true;
  return ends;
}();

}  // namespace

inline std::string_view logfmt_pairs::take_bare() {
  std::size_t size = 0;
  while (size < rest_.size() && !ends_bare_text[static_cast<unsigned char>(rest_[size])]) ++size;
  const std::string_view text(rest_.data(), size);
  rest_.remove_prefix(size);
  return text;
}

void logfmt_pairs::take_quoted(logfmt_pair& out) {
  const std::size_t end = find_closing_quote(rest_, 1);
  if (end == std::string_view::npos) {
    out.fault = "a quoted value is not closed";
    rest_ = {};
    return;
  }
  out.value = rest_.substr(1, end - 1);
  rest_.remove_prefix(end + 1);
  out.escaped = out.value.contains('\\');
  if (out.escaped && !has_valid_escapes(out.value)) out.fault = "a value has an invalid escape";
}

void logfmt_pairs::skip_word() {
  while (!rest_.empty() && !separates_pairs(rest_.front())) rest_.remove_prefix(1);
}

bool logfmt_pairs::next(logfmt_pair& out) {
  while (!rest_.empty() && separates_pairs(rest_.front())) rest_.remove_prefix(1);
  if (rest_.empty()) return false;
  out.value = out.fault = {};
  out.escaped = false;
  const std::string_view key = out.key = take_bare();
  if (key.empty() || has_bad_characters(key)) {
    out.fault = "a key was expected";
    skip_word();
    return true;
  }
  if (rest_.starts_with('=')) {
    rest_.remove_prefix(1);
    if (rest_.starts_with('"')) {
      take_quoted(out);
      return true;
    }
    out.value = take_bare();
  }
  if (!rest_.empty() && !separates_pairs(rest_.front())) {
    out.fault = rest_.front() == '=' ? "a value has a stray =" : "a pair has a stray quote";
    skip_word();
  }
  return true;
}

}  // namespace oklog::logql
