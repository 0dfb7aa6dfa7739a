#include "features/formats/format_document.h"

#include "oklog/base/json.h"
#include "oklog/query/formats/format_set.h"

namespace oklog::formats {

std::string format_document(const std::string& yaml) {
  return json_text(json{{"text", yaml}});
}

result<format_ptr> parse_format_document(std::string_view document) {
  const json members = parse_json(document);
  if (members.size() != 1 || !member_in(members, "text").is_string()) {
    return fail(errc::invalid, "expected a JSON object whose only key, `text`, holds the YAML");
  }
  TRY_LET(format_ptr parsed, parse_format(text_in(members, "text")));
  TRY(check_custom_name(parsed->name()));
  return parsed;
}

result<> check_custom_name(const std::string& name) {
  if (!is_builtin_format(name)) return {};
  return fail(errc::invalid, "name: " + name + " is a built-in format. Choose another name");
}

}  // namespace oklog::formats
