#include "oklog/query/extraction.h"

#include <re2/re2.h>

#include <array>

#include "oklog/query/matcher.h"
#include "oklog/query/terminal.h"
#include "query/match/line_text.h"
#include "query/match/regexes.h"

namespace oklog {

std::optional<std::string_view> extracted_field::find(std::string_view line,
                                                      std::string& buffer) const {
  if (!line_text::is_whole(line, true)) {
    buffer = line_text(line, true).view();
    line = buffer;
  }
  // RE2 returns a null pointer for an unmatched group, so the input must not be null.
  const re2::StringPiece text(line.empty() ? "" : line.data(), line.size());
  std::array<re2::StringPiece, extract_groups_max + 1> groups;
  if (!regex_->Match(text, 0, text.size(), re2::RE2::UNANCHORED, groups.data(), group_ + 1)) {
    return std::nullopt;
  }
  const re2::StringPiece& found = groups[static_cast<std::size_t>(group_)];
  if (found.data() == nullptr) return std::nullopt;
  return std::string_view(found.data(), found.size());
}

result<extraction> extraction::make(const std::vector<std::string>& patterns, bool ignore_case) {
  if (patterns.size() > extract_patterns_max) {
    return fail(errc::invalid,
                "at most " + std::to_string(extract_patterns_max) + " patterns are allowed");
  }
  extraction all;
  for (const std::string& pattern : patterns) {
    TRY(all.add(pattern, ignore_case));
  }
  return all;
}

result<> extraction::add(const std::string& pattern, bool ignore_case) {
  TRY(matcher::make(pattern, true));  // Applies the usual limits and error messages.
  const auto regex = std::make_shared<const re2::RE2>(pattern, regex_options({ignore_case}));
  const auto wrong = [&](const std::string& why) {
    return fail(errc::invalid, excerpt(pattern) + ": " + why);
  };
  if (!regex->ok()) return wrong("the expression is too large");
  if (regex->NumberOfCapturingGroups() > extract_groups_max) {
    return wrong("the expression has more than " + std::to_string(extract_groups_max) +
                 " capture groups");
  }
  if (regex->CapturingGroupNames().empty()) {
    return wrong("the expression requires a named group, as in took (?P<ms>\\d+)ms");
  }
  for (const auto& [group, name] : regex->CapturingGroupNames()) {
    if (find(name)) return wrong("the name " + excerpt(name) + " is defined twice");
    fields_.push_back(std::make_shared<const extracted_field>(name, regex, group));
  }
  patterns_.push_back(pattern);
  return {};
}

extraction extraction::with_formats(format_choice formats) const {
  extraction changed = *this;
  changed.formats_ = std::move(formats);
  return changed;
}

extraction extraction::with_label_rules(std::uint32_t version) const {
  extraction changed = *this;
  changed.label_rules_ = version;
  return changed;
}

std::shared_ptr<const extracted_field> extraction::find(std::string_view name) const {
  for (const auto& field : fields_) {
    if (field->name() == name) return field;
  }
  return nullptr;
}

}  // namespace oklog
