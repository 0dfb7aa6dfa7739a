#include "query/patterns/line_failure.h"

#include <cstdint>

#include "oklog/base/text.h"
#include "oklog/query/field_pairs.h"
#include "query/fields/word_table.h"
#include "query/patterns/stack_trace.h"

namespace oklog {
namespace {

// The role of a field. A `context` is an object in which a logger puts the fields of a log call.
enum class failure_role : std::uint8_t { none, error, type, code, trace, cause, context };
using failure_name = known_word<failure_role>;

constexpr word_table failure_names = [] {
  using enum failure_role;
  return word_table(std::to_array<failure_name>({{"error", error},
                                                 {"err", error},
                                                 {"errors", error},
                                                 {"exception", error},
                                                 {"exc", error},
                                                 {"exc_info", error},
                                                 {"@x", error},
                                                 {"thrown", error},
                                                 {"throwable", error},
                                                 {"panic", error},
                                                 {"stack", trace},
                                                 {"stacktrace", trace},
                                                 {"stack_trace", trace},
                                                 {"traceback", trace},
                                                 {"full_message", trace},
                                                 {"fields", context},
                                                 {"context", context},
                                                 {"extra", context},
                                                 {"record", context},
                                                 {"attributes", context},
                                                 {"attr", context},
                                                 {"properties", context},
                                                 {"data", context},
                                                 {"meta", context},
                                                 {"metadata", context},
                                                 {"payload", context},
                                                 {"jsonpayload", context},
                                                 {"json", context},
                                                 {"message", context},
                                                 {"msg", context},
                                                 {"log", context},
                                                 {"log_processed", context},
                                                 {"event", context},
                                                 {"body", context}}));
}();

// These names are members of an error object, or suffixes of names such as `error.type`.
constexpr word_table failure_details = [] {
  using enum failure_role;
  return word_table(std::to_array<failure_name>({{"message", error},
                                                 {"msg", error},
                                                 {"value", error},
                                                 {"reason", error},
                                                 {"text", error},
                                                 {"description", error},
                                                 {"type", type},
                                                 {"name", type},
                                                 {"kind", type},
                                                 {"class", type},
                                                 {"classname", type},
                                                 {"code", code},
                                                 {"stack", trace},
                                                 {"stacktrace", trace},
                                                 {"stack_trace", trace},
                                                 {"cause", cause},
                                                 {"caused_by", cause},
                                                 {"innerexception", cause},
                                                 {"previous", cause}}));
}();

// Quickly rejects most names that are neither error fields nor contexts.
[[gnu::always_inline]] inline bool may_name_failure(std::string_view name) {
  if (name.size() < 2) return false;
  const char first = fold_ascii(name[0]);
  return first == 'e' || first == '@' || (name.size() >= 5 && failure_names.find(name) != nullptr);
}

failure_role role_in_line(std::string_view name) {
  if (const failure_role* const role = failure_names.find(name)) return *role;
  if (name.empty() || fold_ascii(name[0]) != 'e') return failure_role::none;
  for (const std::string_view stem : {"xception", "rror", "rr", "xc"}) {
    if (!name.substr(1).starts_with(stem)) continue;
    const auto* const role = failure_details.find(trim_left(name.substr(1 + stem.size()), "._"));
    return role != nullptr ? *role : failure_role::none;
  }
  return failure_role::none;
}

failure_role role_in_error(std::string_view name) {
  if (const failure_role* const role = failure_details.find(name)) return *role;
  const failure_role role = role_in_line(name);
  return role == failure_role::context ? failure_role::none : role;
}

bool means_no_error(std::string_view text) {
  constexpr auto words =
      std::to_array<std::string_view>({"", "-", "0", "<nil>", "nil", "null", "None", "none",
                                       "NoneType: None", "undefined", "false"});
  return std::ranges::count(words, text) > 0;
}

// If several fields have the same role, the first one is used.
class failure_fields {
 public:
  explicit failure_fields(field_texts& texts) : texts_(texts) {}

  void add(failure_role role, std::string_view written);
  // Adds the nodes from `begin` to `end`, which are members of the line or of an error object.
  void add_members(const json_object& json, std::size_t begin, std::size_t end, bool of_error);
  line_failure finish() const;

 private:
  void add_cause(const json_object& json, std::size_t object);

  field_texts& texts_;
  line_failure found_;
  std::string_view code_;
  std::string_view trace_;
};

void failure_fields::add(failure_role role, std::string_view written) {
  if (role == failure_role::none || role == failure_role::context) return;
  std::string_view& place = role == failure_role::error   ? found_.error.text
                            : role == failure_role::type  ? found_.error.type
                            : role == failure_role::code  ? code_
                            : role == failure_role::trace ? trace_
                                                          : found_.root_cause.text;
  if (!place.empty()) return;
  const std::string_view text = trim(texts_.decoded(written));
  if (!means_no_error(text)) place = text;
}

void failure_fields::add_members(const json_object& json, std::size_t begin, std::size_t end,
                                 bool of_error) {
  const bool listed = of_error && json[begin - 1].kind == json_kind::array;
  for (std::size_t i = begin; i < end; i = json[i].next) {
    const json_node& node = json[i];
    const bool telling =
        node.kind == json_kind::text && (of_error || may_name_failure(json.name(node)));
    if (!telling && !node.holds_others()) continue;
    const failure_role role =
        listed ? failure_role::error : (of_error ? role_in_error : role_in_line)(json.name(node));
    if (node.kind == json_kind::text) {
      add(role, json.value(node));
    } else if (role == failure_role::cause) {
      add_cause(json, i);
    } else if (role == failure_role::error ||
               (role == failure_role::context && node.kind == json_kind::object)) {
      add_members(json, i + 1, node.next, role == failure_role::error);
    }
  }
}

void failure_fields::add_cause(const json_object& json, std::size_t object) {
  failure_fields fields(texts_);
  fields.add_members(json, object + 1, json[object].next, true);
  const line_failure cause = fields.finish();
  found_.root_cause = cause.root_cause.empty() ? cause.error : cause.root_cause;
}

line_failure failure_fields::finish() const {
  line_failure all = found_;
  for (const std::string_view text : {found_.error.text, trace_}) {
    if (text.find('\n') == text.npos) continue;
    const trace_summary trace = summarise_trace(text, false);
    if (!trace.exception.empty()) all.error.text = trace.exception;
    if (!trace.root_cause.empty()) all.root_cause = {{}, trace.root_cause};
  }
  if (all.error.text.empty()) all.error.text = code_;
  if (all.error.text.find(all.error.type) != std::string_view::npos) all.error.type = {};
  return all;
}

}  // namespace

line_failure failure_in_members(const json_object& json, field_texts& texts) {
  failure_fields fields(texts);
  if (!json.is_array()) fields.add_members(json, 0, json.end(), false);
  return fields.finish();
}

line_failure failure_in_pairs(std::string_view text, field_texts& texts) {
  failure_fields fields(texts);
  field_pairs pairs(text);
  while (const auto pair = pairs.next()) fields.add(role_in_line(pair->name), pair->value);
  return fields.finish();
}

line_failure failure_below(std::string_view message) {
  const trace_summary trace = summarise_trace(message, true);
  return {{{}, trace.exception}, {{}, trace.root_cause}};
}

bool names_failure(std::string_view name) {
  if (!may_name_failure(name)) return false;
  const failure_role role = role_in_line(name);
  return role != failure_role::none && role != failure_role::context;
}

}  // namespace oklog
