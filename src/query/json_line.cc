#include "oklog/query/json_line.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>

#ifdef __x86_64__
#include <tmmintrin.h>
#endif
#include "oklog/base/base64.h"
#include "oklog/base/json.h"
#include "oklog/base/utf8.h"
#include "oklog/query/terminal.h"

namespace oklog {
namespace {

constexpr std::size_t json_chunk_bytes = 16;    // This many bytes are tested at once.
constexpr std::size_t json_piece_bytes = 1024;  // This many bytes are escaped in one buffer.
constexpr std::string_view longest_json_escape = "\\u0000";

struct json_cursor {
  char* end;
  bool has_unusual_bytes = false;  // These are DEL and the bytes beyond ASCII, which are copied.
};

// Returns the new end of the output.
char* escape_json_bytes(char* end, std::string_view text) {
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte >= ' ') {
      if (c == '"' || c == '\\') *end++ = '\\';
      *end++ = c;
    } else if (c >= '\b' && c <= '\r' && c != '\v') {
      *end++ = '\\';
      *end++ = "btnvfr"[c - '\b'];
    } else {
      end = std::copy_n(longest_json_escape.data(), 4, end);
      *end++ = static_cast<char>('0' + (byte >> 4));
      *end++ = "0123456789abcdef"[byte & 0xf];
    }
  }
  return end;
}

#ifdef __x86_64__

// For each set of positions among eight bytes, these are the shuffle that inserts byte number 8 in
// front of those positions, and the size of the result.
struct json_shuffle_table {
  std::array<std::array<std::uint8_t, json_chunk_bytes>, 256> shuffles{};
  std::array<std::uint8_t, 256> sizes{};
};
constexpr json_shuffle_table json_shuffles = [] {
  json_shuffle_table table;
  for (std::size_t set = 0; set < table.sizes.size(); ++set) {
    for (std::uint8_t i = 0; i < 8; ++i) {
      if ((set >> i & 1) != 0) table.shuffles[set][table.sizes[set]++] = 8;
      table.shuffles[set][table.sizes[set]++] = i;
    }
  }
  return table;
}();

// Always writes a whole chunk, but returns the end of the bytes that count.
__attribute__((target("ssse3"))) char* write_json_shuffled(char* out, __m128i bytes,
                                                           unsigned escaped) {
  const auto* const shuffle = reinterpret_cast<const __m128i*>(&json_shuffles.shuffles[escaped]);
  _mm_storeu_si128(reinterpret_cast<__m128i*>(out),
                   _mm_shuffle_epi8(bytes, _mm_loadu_si128(shuffle)));
  return out + json_shuffles.sizes[escaped];
}

// Structured lines have a quote or a tab every few bytes, so eight bytes are escaped at once.
// REQUIRES: the size of the text is a multiple of `json_chunk_bytes`.
__attribute__((target("ssse3"))) void shuffle_json_chunks(json_cursor& out, std::string_view text) {
  const __m128i backslashes = _mm_set1_epi8('\\');
  __m128i unusual = _mm_setzero_si128();
  char* end = out.end;
  for (; !text.empty(); text.remove_prefix(json_chunk_bytes)) {
    __m128i bytes = _mm_loadu_si128(reinterpret_cast<const __m128i*>(text.data()));
    unusual = _mm_max_epu8(unusual, bytes);
    const __m128i controls = _mm_cmpeq_epi8(_mm_min_epu8(bytes, _mm_set1_epi8(0x1f)), bytes);
    const __m128i quotes = _mm_cmpeq_epi8(bytes, _mm_set1_epi8('"'));
    const auto escaped = static_cast<unsigned>(_mm_movemask_epi8(
        _mm_or_si128(_mm_or_si128(controls, quotes), _mm_cmpeq_epi8(bytes, backslashes))));
    if (escaped == 0) {
      _mm_storeu_si128(reinterpret_cast<__m128i*>(end), bytes);
      end += json_chunk_bytes;
      continue;
    }
    if (_mm_movemask_epi8(controls) != 0) {
      const __m128i tabs = _mm_cmpeq_epi8(bytes, _mm_set1_epi8('\t'));
      if (_mm_movemask_epi8(tabs) != _mm_movemask_epi8(controls)) {
        end = escape_json_bytes(end, text.substr(0, json_chunk_bytes));
        continue;
      }
      bytes = _mm_xor_si128(bytes, _mm_and_si128(tabs, _mm_set1_epi8('\t' ^ 't')));
    }
    end = write_json_shuffled(end, _mm_unpacklo_epi64(bytes, backslashes), escaped & 0xff);
    end = write_json_shuffled(end, _mm_unpackhi_epi64(bytes, backslashes), escaped >> 8);
  }
  out.end = end;
  if (_mm_movemask_epi8(_mm_adds_epu8(unusual, _mm_set1_epi8(1))) != 0)
    out.has_unusual_bytes = true;
}

#endif

// REQUIRES: the size of the text is a multiple of `json_chunk_bytes`.
void escape_json_chunks(json_cursor& out, std::string_view text) {
#ifdef __x86_64__
  if (__builtin_cpu_supports("ssse3")) return shuffle_json_chunks(out, text);
#endif
  for (; !text.empty(); text.remove_prefix(json_chunk_bytes)) {
    std::uint8_t escaped = 0;
    std::uint8_t highest = 0;
    for (std::size_t i = 0; i < json_chunk_bytes; ++i) {  // The compiler vectorizes this loop.
      const auto c = static_cast<std::uint8_t>(text[i]);
      escaped |= static_cast<std::uint8_t>((c < ' ') | (c == '"') | (c == '\\'));
      highest = std::max(highest, c);
    }
    if (highest >= 0x7f) out.has_unusual_bytes = true;
    out.end = escaped == 0 ? std::copy_n(text.data(), json_chunk_bytes, out.end)
                           : escape_json_bytes(out.end, text.substr(0, json_chunk_bytes));
  }
}

// Returns true if the piece has unusual bytes. REQUIRES: it has at most `json_piece_bytes`.
bool append_json_piece(std::string& out, std::string_view piece) {
  std::array<char, json_piece_bytes * longest_json_escape.size()> buffer;
  json_cursor cursor{buffer.data()};
  const std::size_t rest = piece.size() % json_chunk_bytes;
  escape_json_chunks(cursor, piece.substr(0, piece.size() - rest));
  if (rest > 0) {
    std::array<char, json_chunk_bytes> padded;
    padded.fill(' ');
    std::memcpy(padded.data(), piece.data() + piece.size() - rest, rest);
    escape_json_chunks(cursor, {padded.data(), padded.size()});
    cursor.end -= padded.size() - rest;
  }
  out.append(buffer.data(), static_cast<std::size_t>(cursor.end - buffer.data()));
  return cursor.has_unusual_bytes;
}

// Safe on a terminal, too: where a line holds what would drive it, all beyond ASCII is escaped.
bool needs_ascii_json(std::string_view text) {
  return hides_controls(text) || text.find('\x7f') != text.npos;
}

// Returns false, and appends nothing, if the text is not valid UTF-8 or needs_ascii_json().
bool append_json_directly(std::string& out, std::string_view text) {
  const std::size_t begin = out.size();
  bool has_unusual_bytes = false;
  out += '"';
  for (std::size_t at = 0; at < text.size(); at += json_piece_bytes) {
    if (append_json_piece(out, text.substr(at, json_piece_bytes))) has_unusual_bytes = true;
  }
  out += '"';
  if (!has_unusual_bytes || (valid_utf8(text) && !needs_ascii_json(text))) return true;
  out.resize(begin);
  return false;
}

}  // namespace

void append_json_text(std::string& out, std::string_view text) {
  if (append_json_directly(out, text)) return;
  out.append(json(text).dump(-1, ' ', needs_ascii_json(text), json::error_handler_t::replace));
}

void append_json_line(std::string& out, std::string_view text) {
  out.append("\"line\":");
  if (append_json_directly(out, text)) return;
  if (valid_utf8(text)) return append_json_text(out, text);
  append_json_text(out, with_replacements(text));
  out.append(",\"line_base64\":\"");
  append_base64(out, text);
  out += '"';
}

}  // namespace oklog
