// Parses the directives of a format string and matches them with arguments.
#include "features/loki/logql/template/characters.h"
#include "features/loki/logql/template/line_template.h"
#include "features/loki/logql/template/print.h"
#include "oklog/base/text.h"

namespace oklog::logql::templates {
namespace {

class format_printer {
 public:
  format_printer(std::string_view format, std::span<const value> arguments)
      : rest_(format), arguments_(arguments) {}

  result<std::string> print() {
    while (!rest_.empty()) {
      const bool has_directive = rest_.contains('%');
      out_ += take_until(rest_, '%');
      if (has_directive) {
        TRY(print_directive());
      }
      TRY(check_string_size(out_.size()));
    }
    if (!reordered_ && next_ < arguments_.size()) print_unused();
    TRY(check_string_size(out_.size()));
    return std::move(out_);
  }

 private:
  bool skip(char c) {
    if (!rest_.starts_with(c)) return false;
    rest_.remove_prefix(1);
    return true;
  }

  print_style take_flags() {
    const std::string_view flags = rest_.substr(0, rest_.find_first_not_of("+-# 0"));
    rest_.remove_prefix(flags.size());
    const auto has = [flags](char c) { return flags.contains(c); };
    return {.plus = has('+'),
            .minus = has('-'),
            .sharp = has('#'),
            .space = has(' '),
            .zero = has('0')};
  }

  // Parses an explicit index such as "[2]", which selects the next argument.
  void take_position() {
    if (!skip('[')) return;
    reordered_ = true;
    const std::size_t position = parse_number<std::size_t>(take_until(rest_, ']')).value_or(0);
    if (position >= 1 && position <= arguments_.size()) {
      next_ = position - 1;
    } else {
      bad_position_ = true;
    }
  }

  // Parses a width or precision, which is either digits or "*" to read it from an argument.
  result<std::optional<std::int64_t>> take_size(std::string_view complaint) {
    constexpr auto size_max = static_cast<std::int64_t>(template_output_bytes_max);
    take_position();
    std::optional<std::int64_t> size;
    if (skip('*')) {
      const integer* given =
          next_ < arguments_.size() ? arguments_[next_++].get_if<integer>() : nullptr;
      if (given) size = given->n;
      if (!given) out_ += complaint;
    } else if (all_digits(rest_.substr(0, 1))) {
      size = take_number<std::int64_t>(rest_).value_or(size_max + 1);
    }
    if (!size || (*size <= size_max && *size >= -size_max)) return size;
    return template_error("a width or precision is greater than " + std::to_string(size_max));
  }

  result<print_style> take_style() {
    print_style style = take_flags();
    TRY_LET(const auto width, take_size("%!(BADWIDTH)"));
    style.minus = style.minus || width.value_or(0) < 0;
    style.width = static_cast<std::size_t>(std::abs(width.value_or(0)));
    if (rest_.size() > 1 && skip('.')) {
      const bool given = rest_.starts_with('*');
      TRY_LET(const auto precision, take_size("%!(BADPREC)"));
      const std::int64_t digits = precision.value_or(given ? -1 : 0);
      if (digits >= 0) style.precision = static_cast<std::size_t>(digits);
    }
    take_position();
    return style;
  }

  result<> print_directive() {
    bad_position_ = false;
    TRY_LET(print_style style, take_style());
    if (rest_.empty()) {
      out_ += "%!(NOVERB)";
      return {};
    }
    style.verb = take_character(rest_);
    if (style.verb == 'v') style.plus = false;  // %+v differs from %v only for structs.
    if (style.verb == '%') {
      out_ += '%';
    } else if (bad_position_ || next_ >= arguments_.size()) {
      out_ += "%!";
      append_utf8(out_, style.verb);
      out_ += bad_position_ ? "(BADINDEX)" : "(MISSING)";
    } else {
      print_value(out_, arguments_[next_++], style);
    }
    return {};
  }

  void print_unused() {
    std::string_view separator = "%!(EXTRA ";
    for (const value& v : arguments_.subspan(next_)) {
      out_ += std::exchange(separator, ", ");
      if (!v.get_if<nothing>()) out_ += type_name(v) + "=";
      print_value(out_, v);
      if (out_.size() > string_bytes_max) break;
    }
    out_ += ')';
  }

  std::string_view rest_;
  std::span<const value> arguments_;
  std::size_t next_ = 0;
  bool reordered_ = false;
  bool bad_position_ = false;
  std::string out_;
};

}  // namespace

result<std::string> print_formatted(std::string_view format, std::span<const value> arguments) {
  return format_printer(format, arguments).print();
}

}  // namespace oklog::logql::templates
