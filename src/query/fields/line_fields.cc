#include "query/fields/line_fields.h"

#include <algorithm>
#include <optional>
#include <string>
#include <unordered_set>

#include "oklog/base/text.h"
#include "oklog/query/reading/earlier_rules.h"
#include "query/fields/field_number.h"
#include "query/fields/visitor_text.h"

namespace oklog {
namespace {

constexpr int wrapped_depth_max = 3;

field_type type_of_word(std::string_view value) {
  return is_json_number(value) ? field_type::number : field_type::text;
}

// Keeps other backslashes, because many devices do not escape them in paths and account names.
std::string without_cef_escapes(std::string_view text) {
  constexpr std::string_view letters = "\\=nr";
  constexpr std::string_view meant = "\\=\n\r";
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool escapes = text[i] == '\\' && i + 1 < text.size();
    const std::size_t known = escapes ? letters.find(text[i + 1]) : letters.npos;
    out += known == letters.npos ? text[i] : meant[known];
    if (known != letters.npos) ++i;
  }
  return out;
}

// Removes the fields in [first, end) whose name occurs again later. Also removes the fields before
// `first` whose name occurs in that range.
void hide_repeated_fields(field_list& fields, std::size_t first, std::size_t end) {
  name_bloom_filter sieve;
  bool any = false;
  for (const text_field& f : fields.all()) any |= sieve.seen(f.name);
  if (!any) return;
  std::vector<std::string_view> names;
  for (const text_field& f : fields.all()) names.push_back(f.name);
  const std::vector<bool> hidden = repeated_names(names);
  std::unordered_set<std::string_view> hiding;
  for (std::size_t i = first; first > 0 && i < end; ++i) hiding.insert(names[i]);
  fields.drop([&](const text_field& f, std::size_t i) {
    return i < first ? hiding.contains(f.name) : i < end && hidden[i];
  });
}

}  // namespace

struct line_fields::inner_line {
  inner_line(field_texts& texts, int depth) : fields(line, texts, depth) {}

  field_line line;
  line_fields fields;
  field_list listed;
};

line_fields::line_fields(const field_line& line, field_texts& texts, int depth)
    : line_(line), texts_(texts), depth_(depth), members_(line.json(), texts) {}
line_fields::~line_fields() = default;

bool line_fields::find(const field_name& wanted, std::string_view name, value_list& out) {
  if (find_own(name, out)) return true;
  complete_wrapped();
  return std::ranges::any_of(wrapped_, [&](const wrapped_line& one) {
    return !is_forged(name, one.written) && find_in(one, wanted, name, out);
  });
}

bool line_fields::is_forged(std::string_view name, std::string_view source) const {
  if (line_.front().find('[') == name.npos || !is_protected_field(name)) return false;
  if (depth_ > 0 && name == "level") return false;  // This is a field such as `msg.level`.
  const std::string_view mended = line_.mended();
  if (source.begin() >= mended.begin() && source.begin() < mended.end()) source = line_.unmended();
  return is_visitor_text(line_.front(), source.data());
}

bool line_fields::find_inner_member(std::string_view name, value_list& out) {
  return line_.has_json_within() && !is_forged_member(name) && members_.find(name, out);
}

bool line_fields::find_own(std::string_view name, value_list& out) {
  if (name != url_path_field) return find_written(name, out);
  const std::optional<std::string_view> derived = derived_url_path();
  if (find_written(name, out)) return true;  // This comes last, because it sets `wrapped_`.
  if (derived) out.push_back(*derived);
  return derived.has_value();
}

// A `path` belongs to a request if it is a positional field, or if the line also has a `method`.
std::optional<std::string_view> line_fields::derived_url_path() {
  if (!added_formats::reads_entries()) return std::nullopt;
  heads_.clear();
  request_parts_.clear();
  if (!find_written("path", request_parts_) || request_parts_.size() != 1) return std::nullopt;
  if (std::ranges::count(heads_, "path", &head_field::name) == 0) {
    find_written("method", request_parts_);
    if (request_parts_.size() == 1) return std::nullopt;
  }
  added_formats::note_match();
  return without_url_query(request_parts_.front());
}

// REQUIRES: `out` holds only the line's own fields.
void line_fields::list_url_path(field_list& out) {
  const auto has = [&out](std::string_view name) {
    return std::ranges::count(out.all(), name, &text_field::name) > 0;
  };
  if (!has("path") || has(url_path_field) || out.full()) return;
  std::vector<wrapped_line> wrapped = std::move(wrapped_);
  value_list found;
  find_own(url_path_field, found);
  if (!found.empty()) out.add(url_path_field, found.front(), field_type::text);
  wrapped_ = std::move(wrapped);
}

bool line_fields::find_written(std::string_view name, value_list& out) {
  wrapped_.clear();
  if (line_.has_json() && members_.find(name, out)) return true;
  if (line_.front().empty()) return false;
  if (find_pair(name, out) || find_in_head(name, out)) return true;
  return find_inner_member(name, out);
}

bool line_fields::find_in(const wrapped_line& wrapped, const field_name& wanted,
                          std::string_view name, value_list& out) {
  if (!wanted.may_be_in(wrapped.written) || !may_wrap_fields(wrapped.written)) return false;
  line_fields& inner = read_inner(wrapped.written).fields;
  const std::size_t dot = wrapped.wrapper.size();
  const bool prefixed = name.starts_with(wrapped.wrapper) && name.substr(dot).starts_with('.');
  return (prefixed && inner.find(wanted, name.substr(dot + 1), out)) ||
         inner.find(wanted, name, out);
}

bool line_fields::find_pair(std::string_view name, value_list& out) {
  std::optional<field_pair> last;
  field_pairs pairs(line_.front());
  while (const auto pair = pairs.next()) {
    if (pair->name == name && !is_forged(name, pair->name)) last = pair;
    if (pair->quoted && !last) note_wrapper(pair->name, pair->value);
  }
  if (last) out.push_back(value_of(*last));
  return last.has_value();
}

bool line_fields::find_in_head(std::string_view name, value_list& out) {
  const bool in_data = name.find('.') != name.npos;
  if (name == url_path_field || (!in_data && !is_head_field(name))) return false;
  heads_.clear();
  list_head_fields(line_.front(), texts_, heads_);
  const auto found = std::find_if(heads_.rbegin(), heads_.rend(),
                                  [name](const head_field& f) { return f.name == name; });
  if (found != heads_.rend()) out.push_back(found->value);
  return found != heads_.rend();
}

void line_fields::list(field_list& out) {
  out.clear();
  wrapped_.clear();
  list_own(out);
  list_url_path(out);
  complete_wrapped();
  std::erase_if(wrapped_, [](const wrapped_line& one) { return !may_wrap_fields(one.written); });
  // Remove duplicates, because Logstash puts the original line in two fields.
  const auto same = [](const auto& a, const auto& b) { return a.written == b.written; };
  wrapped_.erase(std::unique(wrapped_.begin(), wrapped_.end(), same), wrapped_.end());
  if (!wrapped_.empty()) list_wrapped(out);
}

std::size_t line_fields::survey(field_list& out) {
  wrapped_.clear();
  const std::size_t first = out.size();
  if (!line_.front().empty()) list_front(out);
  const bool has_members = line_.has_json() || line_.has_json_within();
  has_surveyed_ = has_members && !out.full();
  if (has_surveyed_)
    surveyed_.assign(out.all().begin() + static_cast<std::ptrdiff_t>(first), out.all().end());
  if (has_members) members_.list_names(out);
  const std::size_t own = out.size();
  complete_wrapped();
  for (const wrapped_line& wrapped : wrapped_) survey_in(wrapped, out);
  return own;
}

bool line_fields::find_surveyed(std::string_view name, value_list& out) {
  const bool is_listed = name != url_path_field && name.size() < field_name_bytes_max;
  if (!has_surveyed_ || !is_listed) return find_own(name, out);
  if (line_.has_json() && members_.find(name, out)) return true;
  const auto last = std::find_if(surveyed_.rbegin(), surveyed_.rend(),
                                 [name](const text_field& f) { return f.name == name; });
  if (last == surveyed_.rend()) return find_inner_member(name, out);
  out.push_back(last->value);
  return true;
}

void line_fields::survey_in(const wrapped_line& wrapped, field_list& out) {
  if (out.full() || !may_wrap_fields(wrapped.written)) return;
  const std::size_t first = out.size();
  read_inner(wrapped.written).fields.survey(out);
  for (std::size_t i = first, end = out.size(); i < end; ++i) {
    out.add(texts_.joined(wrapped.wrapper, '.', out.all()[i].name), {}, field_type::text);
  }
}

void line_fields::list_own(field_list& out) {
  if (line_.has_json_within()) {
    members_.list(out);
    out.drop([this](const text_field& f, std::size_t) { return is_forged_member(f.name); });
  }
  const std::size_t first = out.size();
  if (!line_.front().empty()) list_front(out);
  const std::size_t end = out.size();
  if (line_.has_json()) members_.list(out);
  if (end > first) hide_repeated_fields(out, first, end);
}

void line_fields::list_front(field_list& out) {
  heads_.clear();
  list_head_fields(line_.front(), texts_, heads_);
  for (const head_field& f : heads_) out.add(f.name, f.value, type_of_word(f.value));
  field_pairs pairs(line_.front());
  for (auto pair = pairs.next(); pair && !out.full(); pair = pairs.next()) {
    if (pair->name.size() > field_name_bytes_max || is_forged(pair->name, pair->name)) continue;
    if (pair->quoted) note_wrapper(pair->name, pair->value);
    const std::string_view value = value_of(*pair);
    out.add(pair->name, value, pair->quoted ? field_type::text : type_of_word(value));
  }
}

void line_fields::list_wrapped(field_list& out) {
  std::unordered_set<std::string_view> taken;
  std::size_t noted = 0;
  for (const wrapped_line& wrapped : wrapped_) {
    for (; noted < out.size(); ++noted) {
      const std::string_view name = out.all()[noted].name;
      taken.insert({name, name.substr(0, name.find('.'))});  // "a.b" also reserves "a".
    }
    inner_line& inner = read_inner(wrapped.written);
    inner.fields.list(inner.listed);
    for (text_field f : inner.listed.all()) {
      if (out.full()) return;
      if (f.name == "level") continue;  // The outer line already reports the level.
      if (is_forged(f.name, wrapped.written)) continue;
      if (taken.contains(f.name)) f.name = texts_.joined(wrapped.wrapper, '.', f.name);
      if (f.name.size() > field_name_bytes_max || taken.contains(f.name)) continue;
      out.add(f.name, f.value, f.type);
    }
  }
}

std::string_view line_fields::value_of(const field_pair& pair) {
  if (pair.cef_escapes) return texts_.copied(without_cef_escapes(pair.value));
  return pair.quoted ? texts_.decoded(pair.value) : pair.value;
}

void line_fields::note_wrapper(std::string_view name, std::string_view written) {
  if (depth_ < wrapped_depth_max && is_wrapper(name)) wrapped_.push_back({name, written});
}

// Adds the embedded lines that are in the JSON, and then sorts all embedded lines by precedence.
void line_fields::complete_wrapped() {
  const json_object& json = line_.json();
  const bool has_members = (line_.has_json() || line_.has_json_within()) && !json.is_array();
  for (std::size_t i = 0; has_members && i < json.end(); i = json[i].next) {
    const std::string_view name = json.name(json[i]);
    if (json[i].kind == json_kind::text) note_wrapper(name, json.value(json[i]));
    if (json[i].kind != json_kind::object || !is_wrapper(name)) continue;
    for (std::size_t k = i + 1; k < json[i].next; k = json[k].next) {
      if (json[k].kind != json_kind::text) continue;
      note_wrapper(texts_.joined(name, '.', json.name(json[k])), json.value(json[k]));
    }
  }
  if (wrapped_.size() < 2) return;
  std::ranges::reverse(wrapped_);  // If a name repeats, its last value takes precedence.
  std::ranges::stable_sort(wrapped_, wrapper_precedes, &wrapped_line::wrapper);
}

line_fields::inner_line& line_fields::read_inner(std::string_view written) {
  if (!inner_) inner_ = std::make_unique<inner_line>(texts_, depth_ + 1);
  inner_->line.read(trim(texts_.decoded(written)), texts_);
  return *inner_;
}

}  // namespace oklog
