#include "features/loki/logql/engine/reading_finder.h"

#include <algorithm>

#include "features/loki/logql/stages/detected_level.h"
#include "oklog/base/text.h"
#include "oklog/query/otlp_severity.h"

namespace oklog::logql {

namespace {

// Returns the alternatives of a regex that only lists literals, such as `(?i)error|fatal`.
std::optional<std::vector<std::string>> texts_of_regex(std::string_view regex) {
  constexpr std::string_view operators = "\\.+*?()[]{}^$";
  if (regex.starts_with('(') && regex.ends_with(')')) regex = regex.substr(1, regex.size() - 2);
  std::vector<std::string> texts(1);
  for (std::size_t at = 0; at < regex.size(); ++at) {
    const bool escaped = regex[at] == '\\' && at + 1 < regex.size();
    const char c = regex[escaped ? ++at : at];
    if (c < ' ' || c > '~') return std::nullopt;
    if (escaped ? is_alphanumeric(c) : operators.contains(c)) return std::nullopt;
    if (c == '|' && !escaped) {
      texts.emplace_back();
    } else {
      texts.back() += c;
    }
  }
  return texts;
}

// Visits the stages and records which parts of a line they read.
class reading_finder {
 public:
  void operator()(const line_filter& filter) {
    read_line();
    for (const line_filter::choice& choice : filter.any_of) {
      if (choice.ip || filter.is == line_filter::kind::pattern) {
        found_.whole_text = true;
      } else if (filter.is == line_filter::kind::regex) {
        add_regex(choice.text);
      } else {
        add_word(choice.text);
      }
    }
  }

  void operator()(const json_stage& stage) {
    read_line();
    found_.json = true;
    for (const label_pick& pick : stage.picks) {
      found_.json_paths.push_back(pick.path.substr(0, pick.path.find('[')));
      add_name(pick.name);
    }
  }

  void operator()(const logfmt_stage& stage) {
    read_line();
    found_.logfmt = true;
    if (stage.strict || stage.keep_empty) found_.whole_text = true;
    for (const label_pick& pick : stage.picks) {
      add_name(pick.name);
      add_name(pick.path);
    }
  }

  void operator()(const condition& c) {
    const bool asks_if_empty = c.is == condition::kind::text && c.text.empty() &&
                               (c.match == match_op::equal || c.match == match_op::not_equal);
    if (asks_if_empty) {
      asked_if_empty_.push_back(c.name);
    } else if (c.parts.empty()) {
      add_name(c.name);
    }
    for (const condition& part : c.parts) (*this)(part);
  }

  void operator()(const label_format_stage& stage) {
    for (const label_format_stage::assignment& a : stage.assignments) {
      if (!a.renames) found_.whole_text = true;
      add_name(a.name);
      if (a.renames) add_name(a.source);
    }
  }

  void operator()(const drop_stage& stage) { add_matchers(stage); }
  void operator()(const keep_stage& stage) { add_matchers(stage); }

  void operator()(const regexp_stage&) { found_.whole_text = true; }
  void operator()(const pattern_stage&) { found_.whole_text = true; }
  void operator()(const unpack_stage&) { found_.whole_text = true; }
  // The pipeline skips these two stages unless a later stage reads the line.
  void operator()(const decolorize_stage&) { line_changed_ = true; }
  void operator()(const line_format_stage&) { line_changed_ = true; }

  // Call this after the stages. `key` lists the labels in the sample's key, or is nullopt for all.
  void add_sample(const std::optional<std::vector<std::string>>& key,
                  const std::optional<unwrapping>& unwrap) {
    if (!key) {
      found_.level = found_.all_metadata = true;
      if (found_.parses()) found_.whole_text = true;
    }
    if (!unwrap && key && key->size() == 1) return add_passed(key->front());
    for (const std::string& name : key.value_or(std::vector<std::string>())) add_name(name);
    if (!unwrap) return;
    for (const condition& c : unwrap->conditions) (*this)(c);
    if (unwrap->convert != unwrapping::conversion::none) return add_name(unwrap->name);
    found_.passes_number = true;
    add_passed(unwrap->name);
  }

  line_reading finish() && {
    for (const std::string& name : asked_if_empty_) {
      if (name != found_.passed) add_name(name);
    }
    found_.level = found_.level || has(detected_level_label);
    if (found_.level || reads(severity_text_field) || reads(severity_number_field)) {
      found_.metadata_names.assign(level_label_names.begin(), level_label_names.end());
    }
    // The details of an error may quote the line.
    if (has(error_details_label)) found_.whole_text = true;
    // The observed time may be derived from the line's ID.
    if (reads(observed_time_field)) found_.whole_text = true;
    return std::move(found_);
  }

 private:
  static constexpr std::string_view extracted_suffix = "_extracted";

  void read_line() { found_.whole_text = found_.whole_text || line_changed_; }

  bool has(std::string_view name) const {
    return std::ranges::find(found_.names, name) != found_.names.end();
  }
  bool reads(std::string_view name) const { return has(name) || name == found_.passed; }

  // The label `x_extracted` comes from the key `x`, if the stream has a label `x`.
  void add_name(std::string_view name) {
    constexpr std::size_t names_max = 64;
    if (found_.names.size() == names_max) found_.whole_text = true;
    if (found_.whole_text || has(name)) return;
    found_.names.emplace_back(name);
    if (name.ends_with(extracted_suffix)) {
      add_name(name.substr(0, name.size() - extracted_suffix.size()));
    }
  }

  void add_passed(const std::string& name) {
    const bool special =
        name.ends_with(extracted_suffix) || name.starts_with('_') || name == detected_level_label;
    if (special || has(name)) return add_name(name);
    found_.passed = name;
  }

  void add_matchers(const label_choice& choice) {
    for (const label_matcher& m : choice.matchers) add_name(m.name);
  }

  void add_word(const std::string& word) {
    if (word.size() > read_word_bytes_max || found_.words.size() == read_words_max) {
      found_.whole_text = true;
    } else if (!word.empty()) {
      found_.words.push_back(word);
    }
  }

  void add_regex(std::string_view regex) {
    constexpr std::string_view any_case = "(?i)";
    if (regex.starts_with(any_case)) {
      found_.any_case = true;
      regex.remove_prefix(any_case.size());
    }
    const auto texts = texts_of_regex(regex);
    if (!texts) {
      found_.whole_text = true;
      return;
    }
    for (const std::string& text : *texts) add_word(text);
  }

  line_reading found_;
  std::vector<std::string> asked_if_empty_;
  bool line_changed_ = false;
};

}  // namespace

line_reading reading_of(const sampler& s) {
  if (s.source() == sample_source::line_bytes) return {.whole_text = true};
  const range_aggregation& range = s.question().range;
  reading_finder finder;
  for (const stage& one : range.lines.stages) std::visit(finder, one);
  finder.add_sample(s.key_names(), range.unwrap);
  return std::move(finder).finish();
}

}  // namespace oklog::logql
