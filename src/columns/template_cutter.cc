#include "columns/template_cutter.h"

#include <algorithm>
#include <array>

#include "columns/format.h"
#include "columns/hex_digits.h"
#include "columns/time_parser.h"
#include "oklog/base/text.h"

namespace oklog::columns {
namespace {

// The rest of a line is constant text, which limits the cost of long embedded documents.
constexpr std::uint32_t line_variables_max = 64;
constexpr std::size_t slot_key_bytes = 3;
constexpr std::size_t scanned_bytes = 16;

constexpr unsigned digit_trait = 1;
constexpr unsigned hex_trait = 2;
constexpr unsigned word_trait = 4;

inline unsigned traits_of(char c) {
  static constexpr auto traits = [] {
    std::array<std::uint8_t, 256> table{};
    for (std::size_t i = 'a'; i <= 'z'; ++i) table[i] = table[i - 'a' + 'A'] = word_trait;
    for (std::size_t i = 'a'; i <= 'f'; ++i) table[i] = word_trait | hex_trait;
    for (std::size_t i = '0'; i <= '9'; ++i) table[i] = word_trait | hex_trait | digit_trait;
    return table;
  }();
  return traits[static_cast<std::uint8_t>(c)];
}

// Copies the text before the first digit to `out`, and returns that digit, or `end` if there is
// none. It may read up to `readable`, and may write `scanned_bytes` more bytes than it copies.
inline const char* copy_until_digit(const char* at, const char* end,
                                    [[maybe_unused]] const char* readable, char* out) {
#if defined(__SSE2__)
  for (; at < end && at + scanned_bytes <= readable; at += scanned_bytes, out += scanned_bytes) {
    const __m128i bytes = _mm_loadu_si128(reinterpret_cast<const __m128i*>(at));
    _mm_storeu_si128(reinterpret_cast<__m128i*>(out), bytes);
    const __m128i digits = _mm_and_si128(_mm_cmpgt_epi8(bytes, _mm_set1_epi8('0' - 1)),
                                         _mm_cmplt_epi8(bytes, _mm_set1_epi8('9' + 1)));
    const auto mask = static_cast<unsigned>(_mm_movemask_epi8(digits));
    if (mask != 0) return std::min(at + std::countr_zero(mask), end);
  }
#endif
  while (at < end && !is_digit(*at)) *out++ = *at++;
  return std::min(at, end);
}

// Returns the end of the variable that begins at `begin`, and describes it in `slot`. The loops
// need no bounds checks, because `end` points to a line feed.
inline const char* variable_end(const char* begin, const char* end, template_slot& slot) {
  const auto found = [&slot](const char* at, variable_class type, std::size_t format) {
    slot = {type, static_cast<std::uint8_t>(format)};
    return at;
  };
  unsigned shared = digit_trait | hex_trait;
  const char* at = begin;
  for (; traits_of(*at) != 0; ++at) shared &= traits_of(*at);
  const auto size = static_cast<std::size_t>(at - begin);
  std::array<char, 16> bytes;
  if (size == 8 && begin + uuid_size <= end && read_uuid(begin, bytes.data())) {
    return found(begin + uuid_size, variable_class::id, uuid_size + 1);  // Hex formats are even.
  }
  if ((shared & digit_trait) == 0 || size > number_digits_max) {
    const bool is_id = shared != 0 && size >= id_bytes_min && size <= hex_digits_max;
    return is_id && size % 2 == 0 ? found(at, variable_class::id, size)
                                  : found(at, variable_class::word, 0);
  }
  if ((size == 4 && *at == '-') || (size == 2 && *at == '/')) {
    if (const auto form = time_form_of({begin, end})) {
      const unsigned marks = (form->separator == ' ' ? 1U : 0U) | (form->point == ',' ? 2U : 0U) |
                             (form->slashes ? 4U : 0U);
      return found(form->suffix.data(), variable_class::time, marks << 4 | form->decimals);
    }
  }
  int points = 0;
  for (; *at == '.' && is_digit(at[1]); ++points) {
    for (++at; is_digit(*at);) ++at;
  }
  if (points > 1) return found(at, variable_class::word, 0);  // This is an address or a version.
  return found(at, variable_class::number, static_cast<std::size_t>(at - begin) - size);
}

// Returns true if `at` is among the parameters of a terminal sequence, such as "1" in "ESC[2;1f".
bool is_in_terminal_sequence(const char* line, const char* at) {
  while (at > line && (is_digit(at[-1]) || at[-1] == ';' || at[-1] == ':' || at[-1] == '?')) --at;
  return at - line >= 2 && at[-1] == '[' && at[-2] == '\x1b';
}

}  // namespace

const template_text& template_cutter::cut(std::string_view text) {
  keys_.clear();
  out_.text = text;
  out_.templates.clear();
  out_.slots.clear();
  out_.lines.clear();
  out_.variables.clear();
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = text.find('\n', at);
    add_line(text.data() + at, text.data() + end);
    at = end + 1;
  }
  return out_;
}

// The line's slots are appended to `out_.slots`. count_use() keeps them only for a new template.
void template_cutter::add_line(const char* begin, const char* end) {
  line_template line{span_of(begin, end), static_cast<std::uint32_t>(out_.variables.size()),
                     static_cast<std::uint32_t>(out_.slots.size())};
  const std::size_t room = line.example.size + slot_key_bytes * line_variables_max + scanned_bytes;
  if (key_.size() < room) key_.resize(room);
  const char* const readable = out_.text.data() + out_.text.size();
  char* key = key_.data();
  const char* at = begin;
  for (; line.slots < line_variables_max; ++line.slots) {
    const char* variable = copy_until_digit(at, end, readable, key);
    if (variable == end) break;
    while (variable > at && traits_of(variable[-1]) != 0) --variable;
    key += variable - at;
    template_slot& slot = out_.slots.emplace_back();
    at = variable_end(variable, end, slot);
    // The parsers strip such a sequence, so its last letter must not begin an ID (rule K66).
    if (slot.type == variable_class::id && is_in_terminal_sequence(begin, variable)) {
      at = std::find_if_not(variable, at - 1, is_digit) + 1;
      slot = {};
    }
    out_.variables.push_back(span_of(variable, at));
    *key++ = '\n';  // This cannot be confused with the line's own text.
    *key++ = static_cast<char>(slot.type);
    *key++ = static_cast<char>(slot.format);
  }
  count_use(line, {key_.data(), std::copy(at, end, key)});
}

void template_cutter::count_use(const line_template& line, std::string_view key) {
  const std::uint32_t number = keys_.add(key);
  out_.lines.push_back(number);
  if (number == out_.templates.size()) {
    out_.templates.push_back(line);
  } else {
    out_.slots.resize(line.first_slot);
  }
  line_template& known = out_.templates[number];
  ++known.uses;
  for (std::uint32_t i = 0; i < line.slots; ++i) {
    bool& varies = out_.slots[known.first_slot + i].varies;
    varies = varies || !same_bytes(out_.view(out_.variables[line.first_variable + i]),
                                   out_.view(out_.variables[known.first_variable + i]));
  }
}

}  // namespace oklog::columns
