#include "oklog/intake/logfmt.h"

#include <algorithm>

#include "intake/message_text.h"
#include "oklog/base/text.h"
#include "oklog/query/field_pairs.h"
#include "oklog/query/fields.h"
#include "oklog/query/json_line.h"
#include "oklog/query/json_object.h"
#include "oklog/query/reading/earlier_rules.h"
#include "oklog/record/added_pairs.h"

namespace oklog::intake {
namespace {

bool stands_in_name(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return byte > ' ' && byte != 0x7f && c != '=' && c != '"';
}

bool stands_bare(char c) {
  return stands_in_name(c) && c != '\\' && c != ',';
}

// Returns true if queries would parse the unquoted value incorrectly, as they would for `a;` and
// `'s'`. All other values stay unquoted, because a push that is retried during an upgrade must
// produce the same text in every version.
bool is_misread_without_quotes(std::string_view value) {
  const bool suspect = std::string_view("'`>").find(value.front()) != value.npos ||
                       std::string_view(";)]}").find(value.back()) != value.npos ||
                       std::ranges::any_of(value, [](char c) { return c == '{' || c == '|'; });
  if (!suspect) return false;
  static const field_name key("text.key");
  thread_local field_reader reader;
  const std::string pair = std::string("key=").append(value);
  const field_values found = reader.find(key, {}, pair);
  return found.values.size() != 1 || found.values.front() != value;
}

// Quotes any value whose opening quote would be closed by a later field, as in `a='x b=y'`.
std::string with_open_quotes_escaped(std::string_view fields) {
  std::string text;
  const char* copied = fields.data();
  for_each_added_pair(fields, [&](std::string_view, std::string_view value, bool quoted) {
    if (quoted || !(value.starts_with('\'') || value.starts_with('`'))) return;
    // Start parsing at the last byte of the name, so that the name cannot affect the result.
    const auto pair = field_pairs(std::string_view(value.data() - 2, fields.end())).next();
    if (!pair || !pair->quoted || pair->value.data() != value.data() + 1) return;
    text.append(copied, value.data());
    append_json_text(text, value);
    copied = value.data() + value.size();
  });
  return text.append(copied, fields.end());
}

// Returns the offset at which with_fields() inserts the fields.
std::size_t place_of_fields(std::string_view message) {
  return message.ends_with('}') ? std::min(find_object(message), message.size()) : message.size();
}

// Sets `text` to the message, with the fields inserted at offset `before`.
void insert_fields(std::string& text, std::string_view message, std::size_t before,
                   std::string_view fields) {
  text.clear();
  text.reserve(message.size() + fields.size() + 2);
  text += message.substr(0, before);
  if (before > 0 && text.back() != ' ') text += ' ';
  const bool opens_quote = fields.find("='") != fields.npos || fields.find("=`") != fields.npos;
  if (opens_quote) {
    text += with_open_quotes_escaped(fields);
  } else {
    text += fields;
  }
  if (before < message.size()) text.append(" ").append(message.substr(before));
}

field_reader& sent_level_reader() {
  thread_local field_reader reader;
  return reader;
}

// A push must keep the text that version 5 of `field_rules` gave it.
line_level level_in_version_5(std::string_view message) {
  return added_formats::without([&] { return sent_level_reader().level(message); }, 5);
}

// Appends `sent_level_key` only if that corrects the line's level, because all other lines must
// keep the text that earlier versions stored.
void correct_level(std::string& fields, std::string_view message, line_level sent) {
  if (sent == line_level::none || message.starts_with('{')) return;
  if (level_in_version_5(message) == sent) return;
  std::string more = fields;
  append_field(more, sent_level_key, name(sent));
  if (level_in_version_5(with_fields(message, more)) == sent) fields = std::move(more);
}

}  // namespace

void append_sent_level(std::string& fields, std::string_view message, line_level sent,
                       bool may_be_default) {
  field_reader& reader = sent_level_reader();
  const auto read = [&] {
    return added_formats::with_and_without([&] { return reader.level(message); });
  };
  const auto [own, earlier] = added_formats::without(read, 5);
  if (earlier == line_level::none) return append_field(fields, "level", name(sent));
  if (own == sent || (own != line_level::none && may_be_default)) return;
  // A failed request keeps the level that its status implies.
  const auto stated = [&] { return reader.stated_level(message); };
  if (own != line_level::none && added_formats::without(stated, 6) == line_level::none) return;
  correct_level(fields, message, sent);
}

void append_field(std::string& text, std::string_view name, std::string_view value) {
  if (!text.empty() && text.back() != ' ') text += ' ';
  if (name.empty()) name = "_";
  for (const char c : name) text += stands_in_name(c) ? c : '_';
  text += '=';
  if (!value.empty() && std::all_of(value.begin(), value.end(), stands_bare) &&
      !is_misread_without_quotes(value)) {
    text += value;
  } else {
    append_json_text(text, value);
  }
}

std::string with_fields(std::string_view message, std::string_view fields) {
  if (fields.empty()) return std::string(message);
  std::string text;
  insert_fields(text, message, place_of_fields(message), fields);
  return text;
}

std::string_view with_fields(std::string_view message, std::string_view fields,
                             std::string& buffer) {
  if (fields.empty()) return message;
  insert_fields(buffer, message, place_of_fields(message), fields);
  return buffer;
}

void message_text::begin(std::string_view message) {
  message_ = message;
  fields_.clear();
  added_ = {};
  looked_ = false;
}

void message_text::read_object() {
  looked_ = true;
  const std::size_t at = message_.ends_with('}') ? find_object(message_) : message_.npos;
  has_object_ = at != message_.npos && json_.read(message_.substr(at));
  texts_.clear();
}

std::optional<unsigned> message_text::find_member(std::string_view name, std::string_view value) {
  if (!looked_) read_object();
  if (!has_object_) return std::nullopt;
  const auto plain = [this](std::string_view written) {
    return json_.any_escape() ? texts_.decoded(written) : written;
  };
  unsigned number = 0;
  for (std::size_t n = 0; n < json_.end(); n = json_[n].next, ++number) {
    const json_node& member = json_[n];
    if (member.holds_others() || plain(json_.name(member)) != name) continue;
    if (plain(json_.value(member)) == value) return number;
  }
  return std::nullopt;
}

void message_text::add(std::string_view name, std::string_view value) {
  const auto member = find_member(name, value);
  if (!member) return append_field(fields_, name, value);
  if (name == "level") correct_level(fields_, message_, level_of_word(value));
  if (*member < repeated_members_max) added_.set_repeated(added_.repeated | 1ULL << *member);
}

std::string_view message_text::text() {
  if (fields_.empty()) return message_;
  // Remove the trailing newline, so that the fields stay on the same line as the message.
  const std::string_view message = trim_right(message_, "\r\n");
  const std::size_t place = place_of_fields(message);
  insert_fields(text_, message, place, fields_);
  added_.begin = static_cast<std::uint32_t>(place);
  added_.size = static_cast<std::uint32_t>(text_.size() - message.size());
  std::string_view line_end = message_.substr(message.size());
  if (line_end.ends_with('\n')) line_end.remove_suffix(1);  // delivery::add() also drops it.
  added_.set_line_end(line_end);
  return text_;
}

}  // namespace oklog::intake
