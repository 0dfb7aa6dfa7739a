#include "features/loki/routes/browse_request.h"

#include "api/params.h"
#include "features/loki/logql/syntax/parser.h"
#include "oklog/base/text.h"

namespace oklog::api::loki {

result<std::vector<logql::label_matcher>> read_selector(const request& r, select_all all) {
  const std::string_view text = r.text("query");
  TRY_LET(auto selector, logql::parse_selector(text));
  const select_all needed =
      trim(text).empty() ? select_all::also_by_nothing : select_all::by_braces;
  if (!selector.empty() || all < needed) {
    TRY(logql::require_narrowing(selector));
  }
  return selector;
}

result<logql::pipeline> compile_selector(const asker& by,
                                         const std::vector<logql::label_matcher>& selector) {
  logql::pipeline_options options;
  options.tenants = by.tenants;
  return logql::pipeline::make({selector}, options);
}

result<std::size_t> read_positive(const request& r, std::string_view name, std::size_t fallback) {
  TRY_LET(const std::int64_t value, r.integer(name, static_cast<std::int64_t>(fallback)));
  if (value <= 0) return bad_request(std::string(name) + " must be a positive value");
  return static_cast<std::size_t>(value);
}

result<std::string> name_in_path(const request& r, std::string_view prefix) {
  std::string_view rest = std::string_view(r.raw().path).substr(prefix.size());
  const std::string_view name = take_until(rest, '/');
  if (name.empty() || rest != "values") return page_not_found();
  return std::string(name);
}

error page_not_found() {
  return fail(errc::not_found, "404 page not found");
}

std::string object_answer(ordered_json members, const warning_list& warnings) {
  for (const result_warning& warning : warnings) members["warnings"].push_back(warning.text());
  return json_text(members) + "\n";
}

}  // namespace oklog::api::loki
