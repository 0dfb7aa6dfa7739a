#include "oklog/document/refusals.h"

#include "oklog/base/assert.h"
#include "oklog/base/text.h"

namespace oklog::document {
namespace {

std::optional<refusal_values> values_in(std::string_view sentence, std::string_view pattern) {
  const std::string_view start = take_until(pattern, '{');
  if (!sentence.starts_with(start)) return std::nullopt;
  sentence.remove_prefix(start.size());
  refusal_values values;
  while (!pattern.empty()) {
    const std::string_view name = take_until(pattern, '}');
    const std::string_view words = take_until(pattern, '{');
    const std::size_t end = pattern.empty() ? sentence.rfind(words) : sentence.find(words);
    if (end == sentence.npos) return std::nullopt;
    values.emplace(name, sentence.substr(0, end));
    sentence.remove_prefix(end + words.size());
  }
  if (!sentence.empty()) return std::nullopt;
  return values;
}

}  // namespace

error refusal_template::with(const refusal_values& values) const {
  std::string_view rest = text;
  std::string sentence(take_until(rest, '{'));
  while (!rest.empty()) {
    const auto value = values.find(take_until(rest, '}'));
    ASSERT(value != values.end(), "a refusal has all its values");
    sentence.append(value->second).append(take_until(rest, '{'));
  }
  return fail(errc::invalid, std::move(sentence));
}

std::optional<coded_refusal> identify_refusal(const error& e) {
  if (e.code != errc::invalid) return std::nullopt;
  for (const refusal_template& known : refusal_templates) {
    auto values = values_in(e.what, known.text);
    if (values) return coded_refusal{known.code, std::move(*values), known.status};
  }
  return std::nullopt;
}

}  // namespace oklog::document
