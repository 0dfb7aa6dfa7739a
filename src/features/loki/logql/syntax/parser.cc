#include "features/loki/logql/syntax/parser.h"

#include "features/loki/logql/syntax/grammar.h"
#include "features/loki/logql/syntax/tree_check.h"
#include "oklog/base/text.h"

namespace oklog::logql {
namespace {

result<expression> parse_unchecked(std::string_view text) {
  if (text.size() > query_bytes_max) {
    return query_error("input size too long (" + std::to_string(text.size()) + " > " +
                       std::to_string(query_bytes_max) + ")");
  }
  token_reader in(text);
  TRY_LET(expression e, take_expression(in));
  if (in.at(token_reader::kind::end)) return e;
  if (in.symbol(1) == "unwrap") in.skip("|");
  return in.unexpected();
}

}  // namespace

result<expression> parse(std::string_view text) {
  TRY_LET(expression e, parse_unchecked(text));
  TRY(check_tree(e));
  return e;
}

result<std::vector<label_matcher>> parse_selector(std::string_view text) {
  if (trim(text).empty()) return std::vector<label_matcher>();
  TRY_LET(expression e, parse_unchecked(text));
  auto* const q = std::get_if<log_query>(&e);
  if (!q || !q->stages.empty()) return fail(errc::invalid, "only label matchers are supported");
  TRY(check_matchers(q->selector));
  return std::move(q->selector);
}

error query_error(std::string_view reason) {
  return fail(errc::invalid, "parse error : " + std::string(reason));
}

error stage_error(const stage& s, std::string_view reason) {
  return query_error("stage '" + stage_text(s) + "' : " + std::string(reason));
}

}  // namespace oklog::logql
