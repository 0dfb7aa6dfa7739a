#include "store/write/column_rules.h"

#include <algorithm>
#include <array>

#include "oklog/base/text.h"
#include "oklog/base/utf8.h"
#include "oklog/query/field_pairs.h"
#include "oklog/query/level_members.h"
#include "query/fields/visitor_text.h"

namespace oklog {
namespace {

using columns::line_value;
using columns::value_kind;

constexpr std::size_t column_name_bytes_max = 512;

// The field reader strips color codes, leading NULs and a byte order mark before parsing a line.
bool is_read_as_written(std::string_view line) {
  if (line.starts_with('\0') || line.starts_with(byte_order_mark)) return false;
  return line.find('\x1b') == line.npos;
}

// Returns the offset at which the field reader would look for a JSON object, or npos. Returns
// nullopt for lines of a JSON array and for malformed JSON or JSON with trailing text, which have
// special rules.
std::optional<std::size_t> place_of_object(std::string_view line) {
  if (line.starts_with("{\"") && line.ends_with('}')) return 0;
  line = trim_right(line);
  if (line.ends_with(',')) {
    line = trim_right(line.substr(0, line.size() - 1));
    if (line.ends_with('}')) return std::nullopt;
  }
  const bool opens_array = line.starts_with('[') && trim_left(line.substr(1)).starts_with('{');
  if (opens_array || (line.starts_with('{') && line.ends_with(']'))) return std::nullopt;
  if (line.ends_with(']') && line.starts_with('[') && line.find('{') != line.npos) {
    return std::nullopt;
  }
  const std::size_t object = line.ends_with('}') ? find_object(line) : line.npos;
  if (object == line.npos && find_loose_object(line) != line.npos) return std::nullopt;
  return object;
}

line_value value_in(std::string_view line, std::string_view name, std::string_view value,
                    value_kind kind) {
  return {name, static_cast<std::uint32_t>(value.data() - line.data()),
          static_cast<std::uint32_t>(value.size()), kind};
}

// Adds an access log's `-` placeholders as values, so that all lines have the same structure.
void add_dashes(std::string_view text, std::vector<line_value>& heads) {
  struct dash {
    std::string_view name;
    std::string_view after;
    std::string_view written;  // The text from the end of the `after` field through the dash.
  };
  constexpr std::array dashes{dash{"user", "client", " - -"}, dash{"bytes", "status", " -"},
                              dash{"referer", "bytes", " \"-"}, dash{"agent", "referer", "\" \"-"}};
  for (const dash& d : dashes) {
    const auto before = std::ranges::find(heads, d.after, &line_value::name);
    if (before == heads.end()) continue;
    const auto next = before + 1;
    if (std::ranges::find(next, heads.end(), d.name, &line_value::name) != heads.end()) continue;
    const std::size_t end = std::size_t{before->begin} + before->size;
    if (!text.substr(end).starts_with(d.written)) continue;
    const auto at = static_cast<std::uint32_t>(end + d.written.size() - 1);
    heads.insert(next, {d.name, at, 1, value_kind::head});
  }
}

// A line whose only fields are a syslog header is kept as plain text. Its columns would take five
// times as long to build as those of JSON, and zstdcat could not print the line.
bool is_syslog_head(const std::vector<line_value>& heads) {
  return !heads.empty() && std::ranges::all_of(heads, [](const line_value& v) {
    return v.name == "host" || v.name == "app" || v.name == "pid";
  });
}

// Rejects keys with escapes, which allow several spellings, or bytes reserved for column names.
bool is_plain_key(std::string_view key) {
  return !key.empty() && std::ranges::none_of(key, [](char c) {
    return c == '\\' || c == '[' || c == ']' || c == columns::member_mark;
  });
}

// In a line that begins with pairs, the first level key with a known value wins. Returns that level
// if the key is `level`, `none` if the field reader must decide, or nullopt if a later pair may.
std::optional<line_level> level_by_leading_pair(const field_pair& pair) {
  if (pair.name == "level") return level_of_word(pair.value);
  if (level_of_word(pair.value) == line_level::none) return std::nullopt;
  return line_level::none;
}

}  // namespace

std::optional<std::size_t> column_rules::front(std::string_view line,
                                               std::vector<line_value>& out) {
  out.clear();
  front_level_ = line_level::none;
  if (!is_read_as_written(line)) return std::nullopt;
  const std::optional<std::size_t> object = place_of_object(line);
  if (!object || *object == 0) return object;
  std::string_view text = line.substr(0, *object);
  if (*object == line.npos && text.ends_with('\r')) text.remove_suffix(1);
  if (!add_heads(text, out)) return std::nullopt;
  const std::size_t heads = out.size();
  std::optional<line_level> stated;
  std::size_t next_pair = 0;
  field_pairs pairs(text);
  while (const auto pair = pairs.next()) {
    if (pair->name.size() > column_name_bytes_max || pair->cef_escapes) return std::nullopt;
    const bool may_be_forged =
        heads > 0 && (is_protected_field(pair->name) || is_wrapper(pair->name));
    if (may_be_forged && is_visitor_text(text, pair->name.data())) return std::nullopt;
    const value_kind kind = pair->quoted ? value_kind::quoted : value_kind::word;
    out.push_back(value_in(line, pair->name, pair->value, kind));
    // An input may have appended a level that takes precedence.
    if (stated && (pair->name == "level" || pair->name == sent_level_key))
      stated = line_level::none;
    if (stated) continue;
    const bool is_leading = pair->name.data() == line.data() + next_pair;
    stated = is_leading ? level_by_leading_pair(*pair) : line_level::none;
    next_pair = std::size_t{out.back().begin} + out.back().size + (pair->quoted ? 1 : 0);
    if (next_pair < line.size() && line[next_pair] == ' ') ++next_pair;
  }
  if (out.size() == heads && *object == line.npos && is_syslog_head(out)) return std::nullopt;
  if (heads > 0) {
    if (!std::ranges::is_sorted(out, {}, &line_value::begin)) {
      std::ranges::stable_sort(out, {}, &line_value::begin);
    }
    const auto overlap = [](const line_value& a, const line_value& b) {
      return a.begin + a.size >= b.begin;
    };
    if (std::ranges::adjacent_find(out, overlap) != out.end()) return std::nullopt;
  }
  if (*object == line.npos && stated) front_level_ = *stated;
  return std::min(*object, line.size());
}

std::string_view column_rules::level(std::string_view line) {
  return name(reader_.stated_level(line));
}

std::string_view column_rules::level_of_front() const {
  return name(front_level_);
}

std::string_view column_rules::implied_level(std::string_view line) {
  return name(reader_.implied_level(line));
}

std::string_view column_rules::level_of_keys(std::string_view object) {
  const level_members found =
      json_.read(trim_right(object)) ? level_members_of(json_) : level_members();
  return found.is_of_stream ? "" : name(found.level);
}

// The object is certainly the whole message if at most a timestamp precedes it.
bool column_rules::object_decides_level(std::string_view line) const {
  const std::size_t at = std::min(line.find_first_not_of("0123456789-+:.,/TZ "), line.size());
  return line.substr(at).starts_with("{\"") && (at == 0 || line[at - 1] == ' ');
}

bool column_rules::wraps_fields(std::string_view column,
                                std::span<const std::string_view> values) const {
  return is_wrapper(column) && std::ranges::any_of(values, may_wrap_fields);
}

bool column_rules::add_heads(std::string_view text, std::vector<line_value>& out) {
  heads_.clear();
  names_.clear();
  list_head_fields(text, names_, heads_);
  for (const head_field& f : heads_) {
    // Reject RFC 5424 structured data, which needs decoding, and "-", which means a missing value.
    if (std::ranges::count(f.name, '.') > 0 || f.value == "-") return false;
    out.push_back(value_in(text, f.name, f.value, value_kind::head));
  }
  if (!out.empty()) add_dashes(text, out);
  return true;
}

bool column_rules::members(std::string_view line, std::size_t object,
                           std::vector<line_value>& out) {
  names_.clear();
  object_begin_ = static_cast<std::uint32_t>(object);
  return json_.read(trim_right(line.substr(object))) && add_members(0, json_.end(), {}, out);
}

bool column_rules::add_members(std::size_t first, std::size_t end, std::string_view object,
                               std::vector<line_value>& out) {
  for (std::size_t i = first; i < end; i = json_[i].next) {
    const std::string_view key = json_.name(json_[i]);
    if (!is_plain_key(key) || object.size() + key.size() > column_name_bytes_max) return false;
    const std::string_view name =
        object.empty() ? key : names_.joined(object, columns::member_mark, key);
    if (!add_node(i, name, out)) return false;
  }
  return true;
}

bool column_rules::add_node(std::size_t node, std::string_view name, std::vector<line_value>& out) {
  const json_node& n = json_[node];
  const std::uint32_t begin = object_begin_ + n.begin;
  if (!n.holds_others()) {
    const bool quoted = *(json_.value(n).data() - 1) == '"';  // NaN is a string but has no quotes.
    out.push_back({name, begin, n.size, quoted ? value_kind::quoted : value_kind::bare});
    return true;
  }
  out.push_back({name, begin, 0, value_kind::container});
  if (n.kind == json_kind::object) return add_members(node + 1, n.next, name, out);
  const std::string_view element = names_.joined(name, "[]");
  for (std::size_t i = node + 1; i < n.next; i = json_[i].next) {
    if (!add_node(i, element, out)) return false;
  }
  return true;
}

columns::level_role column_rules::role(std::string_view name) const {
  const level_use use = level_use_of(name, columns::member_mark);
  if (use == level_use::none) return columns::level_role::none;
  if (use == level_use::mark) return columns::level_role::mark;
  return use == level_use::key ? columns::level_role::key : columns::level_role::message;
}

}  // namespace oklog
