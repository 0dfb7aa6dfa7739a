#include "query/fields/variable_guards.h"

#include <algorithm>
#include <array>

#include "oklog/base/text.h"
#include "oklog/query/level_members.h"
#include "query/fields/byte_class.h"
#include "query/fields/digit_rules.h"
#include "query/fields/failed_request.h"
#include "query/fields/variable_marks.h"

namespace oklog {
namespace {

// Only `status_class` has this bit, for a number that begins with 5.
constexpr unsigned failed_status_bit = 0x80;

// Maps each property and each byte of a variable to the result that the parsers can observe.
constexpr auto property_results = [] {
  std::array<std::array<std::uint8_t, 128>, 5> results{};
  for (std::uint8_t c = 0; c < 128; ++c) {
    results[0][c] = c;
    results[1][c] = c >= '0' && c <= '9' ? 1 : 0;
    results[2][c] = c == '0' ? 1 : 0;
    results[3][c] = c <= minute_digit_max ? 1 : 0;
    results[4][c] = c == failed_status_digit ? failed_status_bit : (c >= '1' && c <= '4' ? 1 : 0);
  }
  return results;
}();

constexpr bool is_one_of_bytes(char c, std::string_view bytes) {
  return std::find(bytes.begin(), bytes.end(), c) != bytes.end();
}

constexpr bool is_variable_mark(char c) {
  return c >= digit_mark && c <= uuid_mark;
}

// Returns true for syntax that gives digits a meaning wherever they are, or that hides their
// context: several lines, colours, numeric codes and the structured data of syslog.
bool has_unguarded_syntax(std::string_view marked) {
  if (marked.find('\n') != marked.npos || marked.find('\x1b') != marked.npos) return true;
  if (has_numeric_codes(marked)) return true;
  return marked.find('=', marked.find(" [", marked.find(">0 "))) != marked.npos;
}

}  // namespace

// The comments name the parsers that need each guard. No guard is needed for the size of a
// variable, because all lines of a template have the same layout.
class variable_guards::planner {
 public:
  planner(std::string_view marked, variable_guards& out)
      : text_(marked), out_(out), brace_(marked.find('{')), is_exact_(marked.size(), 0) {}

  void run() {
    mark_pair_names();
    find_request();
    if (brace_ != text_.npos) mark_member_names();
    has_escapes_ = text_.find('\\') != text_.npos;
    if (has_escapes_ || text_.find('\t') != text_.npos) {
      tabs_end_ = std::max(text_.rfind('\t') + 1, text_.rfind("\\t") + 1);
    }
    for (const char* next = text_.begin();;) {
      const char* const first =
          std::find_if(next, text_.end(), [](char c) { return is_variable_mark(c); });
      if (first == text_.end()) return;
      next = std::find_if(first, text_.end(), [first](char c) { return c != *first; });
      begin_ = static_cast<std::size_t>(first - text_.begin());
      end_ = static_cast<std::size_t>(next - text_.begin());
      *first == digit_mark ? guard_number() : guard_id();
    }
  }

 private:
  // Both ends of the text read as a line feed.
  char at(std::size_t offset) const { return offset < text_.size() ? text_[offset] : '\n'; }
  char before(std::size_t distance = 1) const { return at(begin_ - distance); }
  char after(std::size_t distance = 1) const { return at(end_ + distance - 1); }
  static bool is_upper(char c) { return c >= 'A' && c <= 'Z'; }
  static bool is_lower(char c) { return c >= 'a' && c <= 'z'; }
  static bool is_quote(char c) { return c == '"' || c == '\''; }

  // Returns the start of the run of bytes that ends at `end` and whose bytes pass the test.
  template <class Test>
  std::size_t run_begin(std::size_t end, Test test) const {
    while (end > 0 && test(text_[end - 1])) --end;
    return end;
  }
  std::size_t backslashes_before(std::size_t end) const {
    return end - run_begin(end, [](char c) { return c == '\\'; });
  }

  void mark_exact(std::size_t begin, std::size_t end) {
    std::fill(is_exact_.data() + begin, is_exact_.data() + end, 1);
  }

  void mark_pair_names() {
    static constexpr byte_class stops(" \"'=,;()[]{}<>?&|");
    const auto in_name = [](char c) { return !stops.has(c); };
    for (std::size_t end = text_.find('='); end != text_.npos; end = text_.find('=', end + 1)) {
      mark_exact(run_begin(end, in_name), end);
    }
  }

  // Finds the text that may lie between an access log's time and its quoted request.
  void find_request() {
    time_end_ = text_.find("] ");
    const auto in_method = [](char c) { return is_upper(c) || c == '-' || c == '_'; };
    for (auto i = text_.find('"', time_end_); i != text_.npos; i = text_.find('"', i + 1)) {
      if (in_method(at(i + 1)) && in_method(at(i + 2)) && in_method(at(i + 3))) request_ = i;
    }
  }

  // The object may be embedded in a string, in which case its quotes and spaces are escaped.
  void mark_member_names() {
    const auto in_gap = [](char c) { return is_one_of_bytes(c, " \t\r\\ntr"); };
    const auto in_level_key = [](char c) { return is_letter(c) || is_one_of_bytes(c, "_@."); };
    std::size_t value_end = 0;
    for (auto colon = text_.find(':', brace_); colon != text_.npos;
         colon = text_.find(':', colon + 1)) {
      const std::size_t closing = run_begin(colon, in_gap) - 1;
      if (!is_quote(at(closing))) continue;
      const std::size_t escapes = backslashes_before(closing);
      std::size_t opening = closing - 1;
      while (opening > brace_ &&
             (text_[opening] != text_[closing] || backslashes_before(opening) != escapes)) {
        --opening;
      }
      mark_exact(opening, closing);
      // level_members_of() reads numeric levels and facilities.
      const std::size_t key = run_begin(closing - escapes, in_level_key);
      const std::string_view name = text_.substr(key, closing - escapes - key);
      if (colon < value_end || level_use_of(name, '\n') != level_use::key) continue;
      value_end = std::min(text_.find_first_of(",}", colon), text_.size());
      mark_exact(colon, value_end);
    }
  }

  // In an embedded line, the neighbours of the variable are then unknown.
  bool is_near_escape() const {
    constexpr std::size_t context_bytes = 5;
    if (!has_escapes_) return false;
    for (std::size_t distance = 1; distance <= context_bytes; ++distance) {
      const char escaped = before(distance - 1);
      if (before(distance) == '\\' && escaped != '\\' && !is_quote(escaped)) return true;
    }
    return after() == '\\' && !is_quote(at(text_.find_first_not_of('\\', end_)));
  }

  digit_rules rules() const {
    return find_digit_rules({begin_ > 0 ? text_.substr(0, begin_) : "\n",
                             end_ < text_.size() ? text_.substr(end_) : "\n", brace_ < begin_,
                             begin_ < tabs_end_});
  }

  bool may_be_status() const {
    if (before() == '/' && is_upper(before(2))) return true;  // Squid writes TCP_MISS/503.
    if (end_ - begin_ != status_digits || before() == '.' || after() == '.') return false;
    const bool is_milliseconds =
        before() == ',' && is_variable_mark(before(2)) && before(4) == ':' && begin_ < brace_;
    return !is_milliseconds && !is_letter(before()) && !is_letter(after());
  }

  // first_forwarded_address() accepts only valid addresses.
  bool may_be_in_address() const {
    constexpr std::size_t reach = 12;
    const auto in_address = [](char c) { return c == '.' || c == digit_mark; };
    int points = 0;
    for (std::size_t i = 1; i <= reach && in_address(before(i)); ++i) points += before(i) == '.';
    for (std::size_t i = 1; i <= reach && in_address(after(i)); ++i) points += after(i) == '.';
    return points >= 3 && end_ - begin_ <= 3;
  }

  // quantity_of() accepts words such as 1d2d3d44.5s.
  bool may_be_in_duration() const {
    constexpr std::size_t reach = 64;
    const auto in_duration = [](char c) {
      return is_alphanumeric(c) || is_one_of_bytes(c, ".+-") || (c & 0x80) != 0;
    };
    std::size_t size = 0;
    while (size < reach && in_duration(after(size + 1))) ++size;
    return size == reach || after(size) == 's';
  }

  void guard_number() {
    const std::size_t size = end_ - begin_;
    const bool is_escaped = is_near_escape();
    const bool is_status = size >= status_digits && (is_escaped || may_be_status());
    if (is_status) guard(begin_, property::status_class);
    // is_known_status() reads all three digits.
    const bool precedes_request =
        is_status && size == status_digits && begin_ > time_end_ && begin_ < request_;
    if (size == 1 || precedes_request || is_escaped || is_exact_[begin_] != 0) return guard_value();
    const digit_rules digits = rules();
    const bool is_long = size >= overflowing_digits;
    if (size <= digits.exact_bytes_max || (digits.may_be_facility && is_lower(before())) ||
        (is_long && digits.is_near_offset)) {
      return guard_value();
    }
    if (digits.may_be_minute) guard(begin_, property::is_minute);
    const bool in_address = may_be_in_address();
    if (in_address || digits.may_be_json_number) guard(begin_, property::is_zero);
    if (in_address && size == 3) guard_limit(UINT8_MAX);
    if (is_long && before() != '.') guard_limit(UINT32_MAX);
  }

  void guard_id() {
    const digit_rules digits = rules();
    const bool follows_tag = is_one_of_bytes(before(), "[/") && is_upper(before(2));
    if (digits.exact_bytes_max == any_value_size || digits.is_near_offset || follows_tag ||
        is_exact_[begin_] != 0 || may_be_in_duration() || is_near_escape()) {
      return guard_value();
    }
    if (digits.first_byte_matters) guard(begin_, property::is_digit);
    if (after() == ':') guard(end_ - 1, property::is_digit);  // has_clock() and "main.c:17:"
  }

  void guard(std::size_t offset, property kind) {
    out_.bytes_.push_back({static_cast<std::uint32_t>(offset), kind});
  }
  void guard_value() {
    for (std::size_t offset = begin_; offset < end_; ++offset) guard(offset, property::value);
  }
  void guard_limit(std::uint32_t limit) {
    out_.limits_.push_back(
        {static_cast<std::uint32_t>(begin_), static_cast<std::uint32_t>(end_ - begin_), limit});
  }

  std::string_view text_;
  variable_guards& out_;
  std::size_t brace_;           // No JSON begins before this offset.
  std::vector<char> is_exact_;  // Marks the names of fields, and the values of JSON levels.
  bool has_escapes_ = false;
  std::size_t time_end_ = 0;  // This and `request_` are the result of find_request().
  std::size_t request_ = 0;
  std::size_t tabs_end_ = 0;    // The offset after the last tab.
  std::size_t begin_ = 0;       // This and `end_` delimit the current variable.
  std::size_t end_ = 0;
};

bool variable_guards::plan(std::string_view marked) {
  constexpr std::size_t bytes_max = std::size_t{64} * 1024;  // The search for names is not linear.
  if (marked.size() > bytes_max || has_unguarded_syntax(marked)) return false;
  bytes_.reserve(32);
  planner(marked, *this).run();
  return true;
}

void variable_guards::append_properties(std::string_view line, std::string& out) const {
  const std::size_t size = out.size();
  out.resize(size + bytes_.size() + limits_.size());
  char* next = out.data() + size;
  unsigned combined = 0;
  for (const auto& [offset, kind] : bytes_) {
    const std::uint8_t result =
        property_results[static_cast<std::size_t>(kind)][static_cast<std::size_t>(line[offset])];
    combined |= result;
    *next++ = static_cast<char>(result);
  }
  for (const auto& [offset, digits, limit] : limits_) {
    const auto number = parse_number<std::uint32_t>(line.substr(offset, digits));
    *next++ = number && *number <= limit ? 1 : 0;
  }
  // The level of a failed request also depends on this test, which looks inside IDs as well.
  if ((combined & failed_status_bit) != 0) out += mentions_failed_status(line) ? 'y' : 'n';
}

}  // namespace oklog
