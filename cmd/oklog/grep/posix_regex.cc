#include "cmd/oklog/grep/posix_regex.h"

namespace oklog::cmd {
namespace {

constexpr std::string_view operators = "(){}|+?";

bool is_operator(char c) {
  return operators.contains(c);
}

std::string literal(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (std::string_view("\\^$.[]*").find(c) != std::string_view::npos || is_operator(c))
      out += '\\';
    out += c;
  }
  return out;
}

class posix_translator {
 public:
  posix_translator(std::string_view pattern, bool extended) : in_(pattern), extended_(extended) {}

  std::string run() {
    while (at_ < in_.size()) {
      const char c = in_[at_++];
      if (c == '[') {
        copy_bracket();
      } else if (c == '\\' && at_ < in_.size()) {
        escaped(in_[at_++]);
      } else {
        plain(c);
      }
    }
    return std::move(out_);
  }

 private:
  static constexpr std::size_t none = std::string::npos;

  // At the start of a pattern, group or alternative there is nothing to repeat.
  bool at_begin() const { return atom_ == none; }

  void add_atom(std::string_view text) {
    atom_ = out_.size();
    repeated_ = false;
    out_ += text;
  }
  void add_literal(char c) { add_atom(literal({&c, 1})); }

  // RE2 rejects "a**" and treats "a*?" as lazy, whereas POSIX applies both operators in turn.
  void repeat(std::string_view how) {
    if (at_begin()) return;
    if (repeated_) out_.insert(atom_, "(?:").append(")");
    out_ += how;
    repeated_ = true;
  }

  // Parses an interval such as "2,3}" after a brace. Returns its RE2 form, or "" if there is none.
  std::string take_interval() {
    const std::string_view close = extended_ ? "}" : "\\}";
    const std::size_t end = in_.find_first_not_of("0123456789,", at_);
    if (end == none || end == at_ || !in_.substr(end).starts_with(close)) return "";
    const std::string bounds(in_.substr(at_, end - at_));
    at_ = end + close.size();
    return (bounds.starts_with(',') ? "{0" : "{") + bounds + "}";
  }

  void add_operator(char c) {
    if (c == '(' || c == '|') {
      if (c == '(') groups_.push_back(out_.size());
      out_ += c;
      atom_ = none;
      // RE2's "(?i)" and "(?:" have no meaning in POSIX, so they are passed through unchanged.
      if (c == '(' && extended_ && in_.substr(at_).starts_with('?')) out_ += in_[at_++];
    } else if (c == ')' && !groups_.empty()) {
      add_atom(")");
      atom_ = groups_.back();
      groups_.pop_back();
    } else if (c == ')') {
      add_atom(extended_ ? "\\)" : ")");  // Extended syntax allows an unmatched ")".
    } else if (c == '}') {
      add_atom("}");
    } else if (!extended_ && at_begin()) {
      add_literal(c);
    } else if (c != '{') {
      repeat({&c, 1});
    } else if (const std::string interval = take_interval(); !interval.empty()) {
      repeat(interval);
    } else {
      add_atom("{");
    }
  }

  void escaped(char c) {
    if (c == '<' || c == '>') {
      add_atom("\\b");
    } else if (c == '`') {
      add_atom("\\A");
    } else if (c == '\'') {
      add_atom("\\z");
    } else if (!extended_ && is_operator(c)) {
      add_operator(c);
    } else if (static_cast<unsigned char>(c) >= 0x80) {
      add_literal(c);
    } else {
      add_atom(std::string{'\\', c});
    }
  }

  void plain(char c) {
    if (c == '*' || (extended_ && is_operator(c))) {
      add_operator(c);
    } else if (is_operator(c) || (!extended_ && !anchors(c))) {
      add_literal(c);
    } else if ((static_cast<unsigned char>(c) & 0xc0U) == 0x80 || (c == '^' && !extended_)) {
      out_ += c;  // A UTF-8 continuation byte or a basic pattern's ^ does not start an atom.
    } else {
      add_atom({&c, 1});
    }
  }

  // In a basic pattern ^ and $ are anchors only at the ends of the pattern or of a group.
  bool anchors(char c) const {
    if (c == '^') return at_begin() && !out_.ends_with('^');
    if (c != '$') return true;
    const std::string_view rest = in_.substr(at_);
    return rest.empty() || rest.starts_with("\\)") || rest.starts_with("\\|");
  }

  // In a bracket expression, a backslash is literal, and so is a leading ].
  void copy_bracket() {
    add_atom("[");
    if (in_.substr(at_).starts_with('^')) out_ += in_[at_++];
    if (in_.substr(at_).starts_with(']')) out_ += in_[at_++];
    while (at_ < in_.size() && in_[at_] != ']') copy_bracket_item();
    if (at_ < in_.size()) out_ += in_[at_++];
  }

  // Copies a class such as [:digit:], a character written as [=a=] or [.a.], or a single byte.
  void copy_bracket_item() {
    const std::string_view rest = in_.substr(at_);
    const char kind = rest.size() > 1 && rest[0] == '[' ? rest[1] : ' ';
    const bool named = kind == ':' || kind == '=' || kind == '.';
    const std::size_t end = named ? rest.find(std::string{kind, ']'}, 3) : none;
    if (end == none) {
      if (rest[0] == '\\' || rest[0] == '[') out_ += '\\';
      out_ += in_[at_++];
      return;
    }
    const std::string_view name = rest.substr(2, end - 2);
    if (name == "-") out_ += '\\';
    out_ += kind == ':' ? std::string(rest.substr(0, end + 2)) : literal(name);
    at_ += end + 2;
  }

  std::string_view in_;
  bool extended_;
  std::size_t at_ = 0;
  std::string out_;
  std::size_t atom_ = none;          // The offset in `out_` of the last repeatable item.
  bool repeated_ = false;            // True if that item already has a repetition operator.
  std::vector<std::size_t> groups_;  // The offset in `out_` of each open group.
};

std::string for_part(std::string regex, grep_part part) {
  if (part == grep_part::any) return regex;
  if (part == grep_part::line) return "^(?:" + regex + ")$";
  const std::string group = part == grep_part::marked_word ? "(" : "(?:";
  return "(?:^|[^\\pL\\pN_])" + group + regex + ")(?:$|[^\\pL\\pN_])";
}

}  // namespace

std::string re2_of(std::string_view pattern, grep_syntax syntax, grep_part part) {
  if (syntax == grep_syntax::fixed) return for_part(literal(pattern), part);
  if (syntax == grep_syntax::perl) return for_part(std::string(pattern), part);
  return for_part(posix_translator(pattern, syntax == grep_syntax::extended).run(), part);
}

std::string re2_of_any(const std::vector<std::string>& patterns, grep_syntax syntax,
                       grep_part part) {
  if (patterns.size() == 1) return re2_of(patterns.front(), syntax, part);
  std::string all;
  for (const std::string& one : patterns) {
    all.append(all.empty() ? "(?:" : "|(?:").append(re2_of(one, syntax, grep_part::any)) += ')';
  }
  return for_part(std::move(all), part);
}

}  // namespace oklog::cmd
