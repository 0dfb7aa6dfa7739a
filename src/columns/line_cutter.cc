#include "columns/line_cutter.h"

#include <algorithm>

#include "columns/format.h"
#include "columns/value_ends.h"
#include "oklog/base/text.h"

namespace oklog::columns {
namespace {

constexpr std::size_t pieces_wanted_max = 2048;  // The current line may still exceed this limit.
constexpr std::size_t line_fields_max = 8192;
constexpr std::size_t tokens_max = 256;  // Per line. Further tokens remain in the literals.
static_assert(pieces_wanted_max + line_fields_max + tokens_max < pieces_max);

constexpr std::size_t followers_tried_max = 16;
constexpr std::size_t token_context_bytes = 12;

// Returns the first follower of `current` whose literal occurs at `at` and that `fits` accepts, or
// `line_begin_piece` if there is none. The match moves up the list, so that it is tried sooner.
template <class Fits>
inline fragment_number find_follower(fragment_table& pieces, fragment_number current,
                                     const char* at, const char* end, Fits&& fits) {
  std::vector<fragment_number>& followers = pieces[current].followers;
  const std::size_t count = std::min(followers.size(), followers_tried_max);
  for (std::size_t i = 0; i < count; ++i) {
    const fragment_number number = followers[i];
    const piece& p = pieces[number];
    const std::size_t size = p.literal.size();
    if (size > static_cast<std::size_t>(end - at) || !same_bytes({at, size}, p.literal)) continue;
    if (!fits(p, at + size)) continue;
    if (i > 0) std::swap(followers[i], followers[i - 1]);
    return number;
  }
  return line_begin_piece;
}

// Returns the end of the JSON value, or the end of the literal if the piece ends its line.
inline const char* member_end(const piece& p, const char* value, const char* end,
                              const char* readable) {
  if (!p.has_value) return value == end ? end : nullptr;
  return p.kind == value_kind::quoted ? quoted_end(value, end, readable) : bare_end(value, end);
}

}  // namespace

void line_cutter::begin(std::string_view text) {
  pieces_.clear();
  out_.text = text;
  out_.lines.clear();
  out_.path.clear();
  out_.values.clear();
  checked_path_.clear();
}

bool line_cutter::is_full() const {
  return pieces_.size() >= pieces_wanted_max;
}

bool line_cutter::add(std::string_view line) {
  line_ = line;
  cut_line& added = out_.lines.emplace_back();
  added.text = {static_cast<std::uint32_t>(line.data() - out_.text.data()),
                static_cast<std::uint32_t>(line.size())};
  added.first_piece = static_cast<std::uint32_t>(out_.path.size());
  added.first_value = static_cast<std::uint32_t>(out_.values.size());
  const bool is_cut = cut();
  if (!is_cut) {
    undo();
    out_.path.push_back(whole_line_piece);
    out_.values.push_back(added.text);
  }
  added.pieces = static_cast<std::uint32_t>(out_.path.size()) - added.first_piece;
  return is_cut;
}

bool line_cutter::cut() {
  const std::optional<std::size_t> object = rules_.front(line_, fields_);
  if (!object || (fields_.empty() && *object == line_.size())) return false;
  object_ = *object;
  out_.lines.back().level = rules_.level_of_front();
  if (!follow_front()) {
    undo();
    if (is_full() || !take_apart()) return false;
  }
  return names_are_unique();
}

void line_cutter::undo() {
  out_.path.resize(out_.lines.back().first_piece);
  out_.values.resize(out_.lines.back().first_value);
}

inline void line_cutter::add_value(const char* begin, const char* end) {
  out_.values.push_back({static_cast<std::uint32_t>(begin - out_.text.data()),
                         static_cast<std::uint32_t>(end - begin)});
}

// Tries to split the line using only known pieces. Values outside JSON must agree with `fields_`.
bool line_cutter::follow_front() {
  const char* at = line_.data();
  const char* const end = at + line_.size();
  std::size_t next_field = 0;
  fragment_number current = line_begin_piece;
  while (true) {
    const char* value_end = nullptr;
    current = find_follower(pieces_, current, at, end, [&](const piece& p, const char* value) {
      value_end = front_value_end(p, value, next_field);
      return value_end != nullptr;
    });
    if (current == line_begin_piece) return false;
    const piece& p = pieces_[current];
    out_.path.push_back(current);
    if (!p.has_value) return true;
    add_value(at + p.literal.size(), value_end);
    at = value_end;
    if (p.in_object) return follow_object(current, at);
    if (p.kind != value_kind::token) ++next_field;
  }
}

const char* line_cutter::front_value_end(const piece& p, const char* value,
                                         std::size_t next_field) const {
  const char* const end = line_.data() + line_.size();
  const auto offset = static_cast<std::size_t>(value - line_.data());
  const bool fields_left = next_field < fields_.size();
  if (p.in_object) {
    if (fields_left || offset - p.literal.size() + p.object_begin != object_) return nullptr;
    return member_end(p, value, end, out_.text.data() + out_.text.size());
  }
  if (!p.has_value) return !fields_left && object_ == line_.size() && value == end ? end : nullptr;
  if (p.kind == value_kind::token) {
    const std::size_t limit = fields_left ? fields_[next_field].begin : object_;
    return offset < limit ? token_end(value, line_.data() + limit) : nullptr;
  }
  if (!fields_left) return nullptr;
  const line_value& field = fields_[next_field];
  const bool same = field.begin == offset && field.kind == p.kind &&
                    same_bytes(field.name, pieces_.names()[p.name]);
  return same ? value + field.size : nullptr;
}

// Does not consult `rules_`, because a JSON value cannot affect how the rest of the line is parsed.
bool line_cutter::follow_object(fragment_number current, const char* at) {
  const char* const end = line_.data() + line_.size();
  const char* const readable = out_.text.data() + out_.text.size();
  while (true) {
    const char* value_end = nullptr;
    current = find_follower(pieces_, current, at, end, [&](const piece& p, const char* value) {
      value_end = member_end(p, value, end, readable);
      return value_end != nullptr;
    });
    if (current == line_begin_piece) return false;
    const piece& p = pieces_[current];
    out_.path.push_back(current);
    if (!p.has_value) return true;
    add_value(at + p.literal.size(), value_end);
    at = value_end;
  }
}

// Runs the slow path, which parses the whole line and adds new pieces and followers.
bool line_cutter::take_apart() {
  if (object_ < line_.size() && !rules_.members(line_, object_, fields_)) return false;
  if (fields_.size() > line_fields_max) return false;
  literal_begin_ = 0;
  key_.containers.clear();
  for (const line_value& field : fields_) {
    if (key_.containers.empty()) add_tokens(std::min<std::size_t>(field.begin, object_));
    const std::uint32_t name = pieces_.names().add(field.name);
    if (field.kind == value_kind::container) {
      key_.containers.push_back(name);
      continue;
    }
    key_.has_value = true;
    key_.kind = field.kind;
    key_.name = name;
    add_piece(field.begin, field.size);
  }
  if (key_.containers.empty()) add_tokens(object_);
  key_.has_value = false;
  key_.name = 0;
  add_piece(line_.size(), 0);
  return true;
}

// Splits free text up to `end`. A token's column is named after its index and the preceding text.
void line_cutter::add_tokens(std::size_t end) {
  const char* const limit = line_.data() + end;
  const char* at = line_.data() + literal_begin_;
  while (at < limit) {
    const std::size_t number = out_.path.size() - out_.lines.back().first_piece;
    at = std::find_if(at, limit, is_alphanumeric);
    if (at == limit || number >= tokens_max) return;
    const char* const token = token_end(at, limit);
    // Digits that are part of a key are not treated as a value.
    if (token == nullptr || (token != limit && *token == '=')) {
      at = std::find_if_not(at, limit, is_alphanumeric);
      continue;
    }
    const std::string_view literal(line_.data() + literal_begin_, at);
    token_name_ = std::to_string(number);
    token_name_ += ':';
    token_name_ += literal.substr(literal.size() - std::min(literal.size(), token_context_bytes));
    key_.has_value = true;
    key_.kind = value_kind::token;
    key_.name = pieces_.names().add(token_name_);
    add_piece(literal_begin_ + literal.size(), static_cast<std::size_t>(token - at));
    at = token;
  }
}

// Adds the piece that `key_` describes, using the text up to offset `value` as its literal.
void line_cutter::add_piece(std::size_t value, std::size_t size) {
  key_.literal = line_.substr(literal_begin_, value - literal_begin_);
  key_.in_object = value > object_;
  const bool enters = key_.in_object && literal_begin_ <= object_;
  key_.object_begin =
      enters ? static_cast<std::uint32_t>(object_ - literal_begin_) : fragment_key::nowhere;
  const bool first = out_.path.size() == out_.lines.back().first_piece;
  out_.path.push_back(pieces_.add(first ? line_begin_piece : out_.path.back(), key_));
  if (key_.has_value) add_value(line_.data() + value, line_.data() + value + size);
  key_.containers.clear();
  literal_begin_ = value + size;
}

bool line_cutter::names_are_unique() {
  const auto path = std::span(out_.path).subspan(out_.lines.back().first_piece);
  if (std::equal(path.begin(), path.end(), checked_path_.begin(), checked_path_.end())) return true;
  if (pieces_.repeats_a_name(path)) return false;
  checked_path_.assign(path.begin(), path.end());
  return true;
}

}  // namespace oklog::columns
