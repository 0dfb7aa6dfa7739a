#include "oklog/query/field_condition.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <compare>
#include <numeric>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/ascii.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/query_problem.h"
#include "oklog/base/text.h"
#include "oklog/query/csv_columns.h"
#include "oklog/query/matcher.h"
#include "oklog/query/needed.h"
#include "oklog/query/terminal.h"
#include "query/fields/field_escapes.h"
#include "query/fields/network_set.h"
#include "query/fields/quantity.h"
#include "query/fields/spaced_number.h"
#include "query/match/atoms.h"
#include "query/match/regexes.h"
#include "query/patterns/pattern_set.h"

namespace oklog {

// The strings that a line must contain in order to have the requested value. They must not depend
// on escaping, because JSON writers differ in which characters they escape.
struct field_needs {
  std::vector<needed_literal> literals;
  std::vector<std::string> words;
  bool any_case = false;  // Applies to `words`.
};
field_needs needs_of_value(std::string_view value, bool ignore_case);
// REQUIRES: the regex compiles.
field_needs needs_of_regex(const std::string& regex, bool ignore_case);

namespace {

enum class sign : std::uint8_t {
  none,
  equal,
  within,
  match,
  less,
  less_equal,
  greater,
  greater_equal
};

struct spelled_sign {
  std::string_view text;
  sign is;
  bool negated = false;
};
// Longer operators come first, so that they are matched before their prefixes.
constexpr std::array spelled_signs{
    spelled_sign{"!<<", sign::within, true}, spelled_sign{"<<", sign::within},
    spelled_sign{"!=", sign::equal, true},   spelled_sign{"!~", sign::match, true},
    spelled_sign{"<=", sign::less_equal},    spelled_sign{">=", sign::greater_equal},
    spelled_sign{"=", sign::equal},          spelled_sign{"~", sign::match},
    spelled_sign{"<", sign::less},           spelled_sign{">", sign::greater},
};

// Keeps the cause of `flaw` if it has one, because that is more specific.
error wrong_condition(std::string_view text, error flaw) {
  if (!has_cause(flaw, invalid_query_cause))
    flaw = with_query_problem(std::move(flaw), "condition");
  error_cause cause = *flaw.cause;
  cause.values["condition"] = excerpt(text);
  return at_parameter("where",
                      with_cause(fail(errc::invalid, excerpt(text) + ": " + flaw.what), cause));
}

error wrong_condition(std::string_view text, const std::string& why) {
  return wrong_condition(text, fail(errc::invalid, why));
}

void drop_spaces(std::string_view& text) {
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
}

// Reads a quoted name, or the text up to a space or operator. An unclosed quote gives nullopt.
std::optional<std::string_view> take_condition_name(std::string_view& text) {
  const bool quoted = text.starts_with('"');
  const std::size_t begin = quoted ? 1 : 0;
  const std::size_t end =
      quoted ? text.find('"', 1) : std::min(text.find_first_of(" =!~<>"), text.size());
  if (end == text.npos) return std::nullopt;
  const std::string_view name = text.substr(begin, end - begin);
  text.remove_prefix(end + begin);
  return name;
}

// Consumes an operator and the spaces after it. Returns null if there is no operator.
const spelled_sign* take_condition_sign(std::string_view& text) {
  for (const spelled_sign& one : spelled_signs) {
    if (!text.starts_with(one.text)) continue;
    text.remove_prefix(one.text.size());
    drop_spaces(text);
    return &one;
  }
  return nullptr;
}

bool in_order(sign s, std::partial_ordering order) {
  switch (s) {
    case sign::less:
      return std::is_lt(order);
    case sign::less_equal:
      return std::is_lteq(order);
    case sign::greater:
      return std::is_gt(order);
    default:
      return std::is_gteq(order);
  }
}

}  // namespace

struct field_condition::parts {
  parts(std::string_view n, const extraction& extracted) : name(n, extracted) {}

  std::string text;
  field_name name;
  sign op = sign::none;
  bool negated = false;
  std::string value;
  std::optional<matcher> match;
  std::optional<re2::RE2> verbatim_match;  // For derived labels. Does not ignore a CR or BOM.
  std::optional<quantity> bound;
  std::optional<pattern_set> patterns;
  std::optional<network_set> networks;
  field_needs needs;
  std::optional<format_words> in_formats;

  bool fits(std::string_view v) const {
    if (op == sign::none) return true;
    if (networks) return networks->has(v);
    if (patterns) return patterns->has(v);
    if (verbatim_match) return re2::RE2::PartialMatch({v.data(), v.size()}, *verbatim_match);
    if (op == sign::equal && name.asks_text() && is_spaced_number_of(v, value)) return true;
    if (match) return match->matches(v);
    if (!bound) return v == value;
    const auto within = [this](const quantity& q) { return in_order(op, q <=> *bound); };
    const std::optional<quantity> q = quantity_of(v);
    return q ? within(*q) : std::ranges::any_of(listed_quantities(v), within);
  }

  truth judge(const field_values& found) const {
    if (name.is_derived() && found.there == truth::no && op != sign::none) {
      return fits("") != negated ? truth::yes : truth::no;
    }
    const bool fit = op == sign::none ? found.there == truth::yes
                                      : std::any_of(found.values.begin(), found.values.end(),
                                                    [this](std::string_view v) { return fits(v); });
    if (!fit && found.there == truth::unknown) return truth::unknown;
    return fit != negated ? truth::yes : truth::no;
  }

  // Returns true if the field is the stream's service, and the condition matches its former name.
  bool fits_former_service(const record_origin& origin) const {
    const bool is_service = name.is_service_alias() || name.name() == service_name_label;
    if (!is_service || !name.asks_labels()) return false;
    const std::string_view former = former_service_name(origin.topic, origin.labels);
    return !former.empty() && fits(former);
  }

  // A stream with unknown labels is treated as having no labels. It can then meet a condition on a
  // derived label, but a mismatch gives `unknown` because the real labels might match.
  truth judge(const field_values& found, const record_origin& origin) const {
    if (name.is_derived() && fits_former_service(origin)) return negated ? truth::no : truth::yes;
    const truth holds = judge(found);
    const bool doubtful = holds == truth::no && name.is_derived() && origin.labels == nullptr;
    return doubtful ? truth::unknown : holds;
  }

  // REQUIRES: all other members are set.
  void find_needs(bool ignore_case) {
    if (negated || name.is_level() || !name.asks_text() || name.is_computed()) return;
    if (op == sign::equal) needs = needs_of_value(value, ignore_case);
    if (op == sign::match) needs = needs_of_regex(value, ignore_case);
    if (name.may_have_format()) find_format_words();
    if (!needs.words.empty() || !name.is_written()) return;
    needs.any_case = false;
    needs.words.push_back(name.last_part());
  }

  // A format's value may be a whole message with coloured words, so each word is sought separately.
  void find_format_words() {
    match_options options{.ignore_case = needs.any_case};
    for (const std::string& run : needs.words) {
      for (const std::string_view word : split(run, ' ')) {
        if (word.size() > 1) options.also.emplace_back(word);
      }
    }
    if (options.also.empty()) return;
    result<matcher> lines = matcher::make({}, options);
    if (!lines) return;  // There are too many words.
    oklog::needed literals = oklog::needed::of(*lines);
    in_formats = format_words{std::move(*lines), std::move(literals)};
  }

  result<> take_value(std::string_view v, bool ignore_case) {
    if (name.is_pattern()) {
      if (op != sign::equal)
        return fail(errc::invalid,
                    "patterns can be selected only with = or != followed by pattern IDs");
      TRY_LET(patterns, pattern_set::parse(v));
      name.set_shape_form(patterns->has_old_ids() ? pattern_form::whole_and_old
                                                  : pattern_form::whole);
      return {};
    }
    if (op == sign::within) {
      TRY_LET(networks, network_set::parse(v));
      return {};
    }
    // Levels are compared by their canonical names.
    const line_level known = name.is_level() ? level_of_word(v) : line_level::none;
    value = op == sign::equal && known != line_level::none ? oklog::name(known) : v;
    if (op > sign::match) {
      bound = quantity_of(value);  // The result points into `value`.
      if (bound) return {};
      return with_query_problem(
          fail(errc::invalid, "a number, a size (3KiB), a duration (250ms) or a level is required"),
          "quantity");
    }
    if (op == sign::equal && !ignore_case) return {};
    const std::string pattern =
        op == sign::match ? value : "\\A" + re2::RE2::QuoteMeta(value) + "\\z";
    match_options options;
    options.regex = true;
    options.ignore_case = ignore_case || name.is_level();
    TRY_LET(match, matcher::make({pattern}, options));
    if (name.is_derived()) verbatim_match.emplace(pattern, regex_options({ignore_case}));
    return {};
  }
};

result<field_condition> field_condition::make(std::string_view text, bool ignore_case,
                                              const extraction& extracted) {
  constexpr const char* expected =
      "expected NAME=VALUE, or one of the operators != ~ !~ < <= > >= <<";
  std::string_view rest = text;
  drop_spaces(rest);
  const bool missing = rest.starts_with('!');
  if (missing) rest.remove_prefix(1);
  const auto name = take_condition_name(rest);
  if (!name) return wrong_condition(text, "the name has no closing quote");
  if (name->empty()) return wrong_condition(text, expected);
  auto p = std::make_unique<parts>(*name, extracted);
  p->text = text;
  p->negated = missing;
  drop_spaces(rest);
  if (rest.empty()) {
    p->name.remove_alias();  // Otherwise, every line would have a service.
    p->find_needs(ignore_case);
    return field_condition(std::move(p));
  }
  const spelled_sign* const s = take_condition_sign(rest);
  if (s == nullptr) {
    return wrong_condition(
        text, std::string("if the name contains spaces, put it in double quotes; ") + expected);
  }
  if (missing)
    return wrong_condition(text, "!NAME does not accept a value. Use NAME!=VALUE instead");
  p->op = s->is;
  p->negated = s->negated;
  if (const auto taken = p->take_value(rest, ignore_case); !taken) {
    return wrong_condition(text, taken.error());
  }
  p->find_needs(ignore_case);
  return field_condition(std::move(p));
}

condition_text split_condition(std::string_view text) {
  drop_spaces(text);
  const bool missing = text.starts_with('!');
  if (missing) text.remove_prefix(1);
  const std::string name(take_condition_name(text).value_or(""));
  drop_spaces(text);
  const spelled_sign* const s = take_condition_sign(text);
  if (s == nullptr) return {name, "", "", missing};
  return {name, std::string(s->text.substr(s->negated ? 1 : 0)), std::string(text), s->negated};
}

field_condition::field_condition(std::unique_ptr<const parts> p) : p_(std::move(p)) {}
field_condition::~field_condition() = default;
field_condition::field_condition(field_condition&&) noexcept = default;
field_condition& field_condition::operator=(field_condition&&) noexcept = default;

const std::string& field_condition::text() const {
  return p_->text;
}
const field_name& field_condition::name() const {
  return p_->name;
}
bool field_condition::negated() const {
  return p_->negated;
}
const std::vector<needed_literal>& field_condition::needed() const {
  return p_->needs.literals;
}

bool field_condition::fits(std::string_view value) const {
  return p_->fits(value);
}

truth field_condition::holds(const field_values& found) const {
  return p_->judge(found);
}
bool field_condition::compares() const {
  return p_->bound.has_value();
}
const std::string* field_condition::only_value() const {
  return p_->op == sign::equal && !p_->match && !p_->patterns ? &p_->value : nullptr;
}

const std::vector<std::string>& field_condition::words() const {
  return p_->needs.words;
}
bool field_condition::words_in_any_case() const {
  return p_->needs.any_case;
}

bool field_condition::may_hold_unwritten(const record_origin& origin) const {
  if (origin.labels == nullptr || !name().asks_labels()) return false;
  if (name().format_for(origin.labels) != nullptr) return true;
  if (!name().has_fallback(origin.labels)) {
    return has_column(*origin.labels, name().name()) || name().reads_stated_service(origin.labels);
  }
  const std::optional<std::string_view> service = name().fallback(origin);
  return !service || fits(*service) || p_->fits_former_service(origin);
}

const format_words* field_condition::words_in_formats() const {
  return p_->in_formats ? &*p_->in_formats : nullptr;
}

bool field_condition::needs_format_words(const label_set* labels) const {
  const log_format* const format = p_->in_formats ? name().format_for(labels) : nullptr;
  return format != nullptr && format->quotes_field(name().name()) &&
         !has_column(*labels, name().name());
}

truth field_condition::holds_in_stream(field_reader& reader, const label_set* labels,
                                       bool unwritten, std::string_view text) const {
  if (!name().has_fallback(labels)) return holds(reader, {{}, labels}, text);
  const field_values found = reader.find(name(), {{}, labels}, text);
  if (found.there == truth::yes) return holds(found);
  return unwritten != negated() ? truth::yes : truth::no;
}

truth field_condition::holds(field_reader& reader, const record_origin& origin) const {
  return p_->judge(reader.find(p_->name, origin), origin);
}

truth field_condition::holds(field_reader& reader, const record_origin& origin,
                             std::string_view text) const {
  if (!origin.topic.empty() && name().has_fallback(origin.labels))
    return holds_in_stream(reader, origin.labels, may_hold_unwritten(origin), text);
  const field_values found = reader.find(p_->name, origin, text);
  if (found.there == truth::no && p_->negated && p_->op != sign::none) {
    if (reader.is_heading_of(p_->name, origin, text)) return truth::no;  // A header is not data.
  }
  return p_->judge(found, origin);
}

namespace {

constexpr std::size_t word_bytes_min = 2;  // Shorter words match too often.
constexpr std::size_t tried_atoms_max = 64;

void add_text(std::string_view text, field_needs& out) {
  for (const std::string_view plain : unescaped_runs(text)) {
    // When case is ignored, k and s also match two non-ASCII letters.
    const auto runs = out.any_case ? ascii_runs(plain, true) : std::vector{plain};
    for (const std::string_view run : runs) {
      if (run.size() >= word_bytes_min) out.words.emplace_back(run);
    }
  }
}

void add_literal(field_needs& out) {
  std::vector<std::string> pieces;
  for (const std::string& word : out.words) {
    if (word.size() >= needed_bytes_min) pieces.push_back(fold_ascii(word));
  }
  if (!pieces.empty()) out.literals.push_back({pieces, pieces});
}

}  // namespace

field_needs needs_of_value(std::string_view value, bool ignore_case) {
  field_needs out;
  out.any_case = ignore_case;
  add_text(value, out);
  add_literal(out);
  // The parsers never cut a value out of a longer ID (rule K66). However, a control character may
  // be written as \a, \b or \f, whose letter would become part of an ID that follows it.
  const bool has_whole_ids = value.find_first_of("\a\b\f") == std::string_view::npos;
  for (needed_literal& literal : out.literals) literal.has_whole_ids = has_whole_ids;
  return out;
}

// Finds the literal substrings (RE2 atoms) that every match must contain.
field_needs needs_of_regex(const std::string& regex, bool ignore_case) {
  field_needs out;
  out.any_case = true;  // RE2 returns atoms in lower case
  const atoms all({regex}, {ignore_case, false}, static_cast<int>(word_bytes_min));
  const std::size_t count = all.all().size();
  if (count == 0 || count > tried_atoms_max) return out;
  for (std::size_t i = 0; i < count; ++i) {
    std::vector<int> others(count);
    std::iota(others.begin(), others.end(), 0);
    others.erase(others.begin() + static_cast<std::ptrdiff_t>(i));
    if (!all.may_match(others)) add_text(all.all()[i], out);
  }
  add_literal(out);
  return out;
}

}  // namespace oklog
