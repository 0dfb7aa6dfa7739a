#include "query/fields/loose_json.h"

#include <algorithm>
#include <cstdint>

#include "oklog/base/text.h"
#include "oklog/query/json_object.h"
#include "query/fields/byte_class.h"
#include "query/fields/field_number.h"

namespace oklog {
namespace {

constexpr int mended_depth_max = 32;
constexpr std::size_t mended_bytes_reserved = 1000;

bool begins_with_one_of(std::string_view text, std::string_view bytes) {
  return !text.empty() && std::count(bytes.begin(), bytes.end(), text.front()) > 0;
}

// Returns true if `rest` can follow a value in an object or array that ends with `closing`.
bool follows_json_value(std::string_view rest, char closing) {
  rest = trim_left(rest);
  if (!rest.starts_with(',')) return rest.starts_with(closing);
  return closing == ']' || begins_with_one_of(trim_left(rest.substr(1)), "\"'}");
}

class json_mender {
 public:
  explicit json_mender(std::string_view text) : rest_(text) { out_.reserve(mended_bytes_reserved); }

  std::string_view rest() const { return rest_; }
  std::string_view written() const { return out_; }

  // REQUIRES: the text begins with a bracket.
  bool take_container(int depth) {
    const char closing = rest_.front() == '{' ? '}' : ']';
    copy(1);
    for (bool first = true; !skip(closing); first = false) {
      if (!first) out_ += ',';
      if (closing == '}' && !take_name()) return false;
      if (!take_value(closing, depth)) return false;
      if (!skip(',') && !rest_.starts_with(closing)) return false;
    }
    out_ += closing;
    return true;
  }

 private:
  void copy(std::size_t size) {
    out_ += rest_.substr(0, size);
    rest_.remove_prefix(size);
  }

  bool skip(char wanted) {
    rest_ = trim_left(rest_);
    if (!rest_.starts_with(wanted)) return false;
    rest_.remove_prefix(1);
    return true;
  }

  bool take_name() {
    if (!begins_with_one_of(rest_, "\"'")) return false;
    if (!take_string(find_closing_quote(rest_, 1, rest_.front()))) return false;
    out_ += ':';
    return skip(':');
  }

  bool take_value(char closing, int depth) {
    rest_ = trim_left(rest_);
    if (begins_with_one_of(rest_, "{["))
      return depth < mended_depth_max && take_container(depth + 1);
    return begins_with_one_of(rest_, "\"'") ? take_string(string_end(closing)) : take_bare(closing);
  }

  // Finds the quote that ends a value, skipping quotes after which JSON cannot continue. Returns
  // npos if a colon follows a quote, because that quote ends a name.
  std::size_t string_end(char closing) const {
    std::size_t end = 0;
    do {
      end = find_closing_quote(rest_, end + 1, rest_.front());
      if (end == rest_.npos || rest_.substr(end + 1).starts_with(':')) return rest_.npos;
    } while (!follows_json_value(rest_.substr(end + 1), closing));
    return end;
  }

  bool take_string(std::size_t end) {
    if (end == rest_.npos) return false;
    write_string(rest_.substr(1, end - 1));
    rest_.remove_prefix(end + 1);
    return true;
  }

  bool take_bare(char closing) {
    static constexpr byte_class stops(",\"{}]");
    std::size_t end = stops.find(rest_);
    while (end != rest_.npos && !follows_json_value(rest_.substr(end), closing)) {
      end = rest_[end] == ',' ? stops.find(rest_, end + 1) : rest_.npos;
    }
    if (end == rest_.npos) return false;
    const std::string_view word = trim_right(rest_.substr(0, end));
    rest_.remove_prefix(end);
    if (word.empty() || word == "-" || word == "null" || word == "None") {
      out_ += "null";
    } else if (word == "true" || word == "false" || is_json_number(word)) {
      out_ += word;
    } else {
      write_string(word);
    }
    return true;
  }

  void write_string(std::string_view text) {
    out_ += '"';
    const auto is_plain = [](char c) { return c != '"' && c != '\\'; };
    const std::string_view plain(text.begin(), std::ranges::find_if_not(text, is_plain));
    out_ += plain;
    text.remove_prefix(plain.size());
    while (!text.empty()) {
      const char c = text.front();
      text.remove_prefix(1);
      if (c == '\\') {
        text.remove_prefix(write_escaped(text));
      } else {
        write_byte(c);
      }
    }
    out_ += '"';
  }

  // `text` follows a backslash. Returns the number of bytes that were consumed.
  std::size_t write_escaped(std::string_view text) {
    const auto code = [text](char letter, std::size_t digits) -> std::optional<std::uint16_t> {
      if (!text.starts_with(letter) || text.size() <= digits) return std::nullopt;
      return parse_number<std::uint16_t>(text.substr(1, digits), 16);
    };
    if (const auto byte = code('x', 2)) {
      write_byte(static_cast<char>(*byte));
      return 3;
    }
    if (code('u', 4) || begins_with_one_of(text, "\"\\/bfnrt")) {
      out_.append(1, '\\') += text.front();
      return 1;
    }
    if (!text.starts_with('\'')) write_byte('\\');
    return 0;
  }

  void write_byte(char c) {
    if (c == '"' || c == '\\') out_ += '\\';
    out_ += c;
  }

  std::string_view rest_;
  std::string out_;
};

}  // namespace

std::size_t find_loose_object(std::string_view text) {
  for (std::size_t at = text.find('{'); at != text.npos; at = text.find('{', at + 1)) {
    if (!begins_with_one_of(trim_left(text.substr(at + 1)), "\"'")) continue;
    if (at == 0) return at;
    const bool is_member = trim_right(text.substr(0, at)).ends_with("\":");
    return !is_member && begins_with_one_of(text.substr(at - 1), " \t\n:|>") ? at : text.npos;
  }
  return text.npos;
}

std::optional<std::string> take_loose_objects(std::string_view& text) {
  std::string members;
  while (text.starts_with('{') || text.starts_with("[]")) {
    json_mender mender(text);
    if (!mender.take_container(0) || begins_with_one_of(mender.rest(), "}]\"")) break;
    const std::string_view inside = mender.written().substr(1, mender.written().size() - 2);
    if (!inside.empty()) members.append(members.empty() ? "{" : ",").append(inside);
    text = trim_left(mender.rest());
  }
  if (members.empty()) return std::nullopt;
  return members + '}';
}

}  // namespace oklog
