// Converts configuration objects between two formats: the *document* that the cluster stores, and
// the *form* used in YAML files, whose keys match the flag names. This code does no I/O.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "features/drop/drop_rule.h"
#include "features/standing/receiver.h"
#include "oklog/base/json.h"
#include "oklog/document/document.h"

namespace oklog::cmd {

struct config_kind {
  std::string_view section;   // The top-level key in a YAML file.
  std::string_view noun;      // The name used in messages.
  std::string_view document;  // The kind of document that stores these objects.
  std::string_view query;     // The keys that select lines, separated by spaces.
  std::string_view others;    // All remaining keys except name_key().

  std::string name_key() const { return document == "keep" ? "topic" : "name"; }
};

inline constexpr std::string_view rule_query_keys =
    "topic search case q and not regex i invert where extract format";
inline constexpr std::string_view page_query_keys =
    "topic search case q and not regex i invert where extract off window from to live order column "
    "line tab against compare sort rank since stat field by";

// Changes are applied in this order. Formats and receivers come before the rules that refer to
// them. Retention and drop rules come early, because their previews depend on the existing alerts
// and outputs.
inline constexpr std::array<config_kind, 9> config_kinds{{
    {"formats", "log format", "format", "", ""},
    {"retention", "retention rule", "keep", "", "disk bucket"},
    {"drop", "drop rule", "drop", rule_query_keys, "list list-column list-exact keep by above"},
    {"receivers", "receiver", "receiver", "", "topic notify set"},
    {"alerts", "alert", "alert", rule_query_keys,
     "audit list list-column list-exact over more-than fewer-than new calc above below by for "
     "min-lines during zone delay expect repeat notify set template changes"},
    {"outputs", "output", "transfer", rule_query_keys, "list list-column list-exact from to set"},
    {"inputs", "input", "input", "", ""},
    {"searches", "saved search", "search", page_query_keys, "title"},
    {"dashboards", "dashboard", "board", "", "title panels"},
}};
inline constexpr config_kind config_panel{"panels", "panel", "", page_query_keys, "title kind"};

// In the YAML form, a repeatable key always holds an array, and a boolean key is true or absent.
bool is_repeatable_key(std::string_view key);
bool is_switch_key(std::string_view key);

// The YAML form refers to a list by this prefix followed by the list's hash.
inline constexpr std::string_view list_reference = "sha256:";

struct config_object {
  const config_kind* kind = nullptr;
  std::string name;
  // Drop rules have no public document format, so they use the result of drop_document().
  ordered_json document;
  document::version at = {};
};

// Returns the title (kind and name) of the document that stores the object.
document::title config_title(const config_kind& kind, const std::string& name);

// Returns a JSON object with "question", "entries" (the list's text), "keep", "by" and "above".
ordered_json drop_document(const drop::terms& what);

// Converts a document to its YAML form, with secrets but without runtime state or default values.
ordered_json form_of(const config_kind& kind, const ordered_json& document);

// Updates `object.document`, which is null for a new object, to match `form`. Preserves runtime
// state, and keeps the stored query if it is equivalent to the new one. `list_text` is the
// canonical text of the form's list, if known. Error messages begin with the invalid key.
result<> apply_form(config_object& object, const ordered_json& form, const std::string& list_text,
                    const standing::receivers& receivers, wall_time now);

// Replaces the addresses and settings in an alert's YAML form with the matching receivers' names.
void name_receivers(ordered_json& form, const standing::receivers& receivers);

}  // namespace oklog::cmd
