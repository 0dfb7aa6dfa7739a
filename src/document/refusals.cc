#include "oklog/document/refusals.h"

#include "oklog/base/assert.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/text.h"

namespace oklog::document {

error refusal_template::with(const refusal_values& values) const {
  std::string_view rest = text;
  std::string sentence(take_until(rest, '{'));
  while (!rest.empty()) {
    const auto value = values.find(take_until(rest, '}'));
    ASSERT(value != values.end(), "a refusal has all its values");
    sentence.append(value->second).append(take_until(rest, '{'));
  }
  error e = with_cause(fail(errc::invalid, std::move(sentence)), {std::string(code), values});
  const auto member = values.find("member");
  return member == values.end() ? e : blame_key(member->second, std::move(e));
}

std::optional<coded_refusal> identify_refusal(const error& e) {
  if (e.code != errc::invalid) return std::nullopt;
  for (const refusal_template& known : refusal_templates) {
    if (has_cause(e, known.code)) return coded_refusal{known.code, e.cause->values, known.status};
  }
  return std::nullopt;
}

}  // namespace oklog::document
