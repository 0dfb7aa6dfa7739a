#include "features/loki/logql/template/value.h"

#include "features/loki/logql/template/time_layout.h"
#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/base/time.h"

namespace oklog::logql::templates {

value dictionary::find(std::string_view name) const {
  if (const auto at = members.find(name); at != members.end()) return at->second;
  return of_labels ? value(std::string()) : value(nothing{.is_member = true});
}

std::string type_name(const value& v) {
  constexpr std::array integers{"int",           "int64",      "uint8",
                                "time.Duration", "time.Month", "time.Weekday"};
  constexpr std::array others{"<nil>",
                              "bool",
                              "",
                              "float64",
                              "string",
                              "time.Time",
                              "[]interface {}",
                              "map[string]interface {}"};
  if (const auto* i = v.get_if<integer>()) return integers[static_cast<std::size_t>(i->is)];
  const auto* d = v.get_if<dictionary_ptr>();
  return d && (*d)->of_labels ? "map[string]string" : others[v.index()];
}

bool is_true(const value& v) {
  if (const auto* s = v.get_if<std::string>()) return !s->empty();
  if (const auto* b = v.get_if<bool>()) return *b;
  if (const auto* i = v.get_if<integer>()) return i->n != 0;
  if (const auto* f = v.get_if<double>()) return *f != 0;
  if (const auto* l = v.get_if<list_ptr>()) return !(*l)->empty();
  if (const auto* d = v.get_if<dictionary_ptr>()) return !(*d)->members.empty();
  return v.get_if<moment>() != nullptr;
}

std::optional<std::string> own_text(const value& v) {
  if (const auto* t = v.get_if<moment>())
    return format_time(*t, "2006-01-02 15:04:05.999999999 -0700 MST");
  const auto* i = v.get_if<integer>();
  if (!i) return std::nullopt;
  const auto position = static_cast<std::size_t>(i->n);
  if (i->is == integer::kind::duration) return format_duration(duration(i->n));
  if (i->is == integer::kind::month) return std::string(month_names[position - 1]);
  if (i->is == integer::kind::weekday) return std::string(weekday_names[position]);
  return std::nullopt;
}

std::optional<std::int64_t> read_integer(std::string_view text) {
  const bool negative = text.starts_with('-');
  if (negative || text.starts_with('+')) text.remove_prefix(1);
  if (!all_digits(text.substr(0, 1)) || text.ends_with('_') || text.contains("__"))
    return std::nullopt;
  const char prefix = text.size() > 2 && text[0] == '0' ? fold_ascii(text[1]) : '\0';
  const int named_base = prefix == 'x' ? 16 : prefix == 'o' ? 8 : prefix == 'b' ? 2 : 0;
  const int base = named_base != 0 ? named_base : text[0] == '0' ? 8 : 10;
  std::string digits(text.substr(named_base != 0 ? 2 : 0));
  std::erase(digits, '_');
  if (digits.starts_with('-')) return std::nullopt;
  return parse_number<std::int64_t>(negative ? "-" + digits : digits, base);
}

result<> check_string_size(std::size_t size) {
  if (size <= string_bytes_max) return {};
  return template_error("a string would be longer than " + std::to_string(string_bytes_max) +
                        " bytes");
}

}  // namespace oklog::logql::templates
