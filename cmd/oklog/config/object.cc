#include "cmd/oklog/config/object.h"

#include <algorithm>
#include <optional>

#include "cmd/oklog/agents/file.h"
#include "cmd/oklog/config/files.h"
#include "cmd/oklog/typed_time.h"
#include "features/drop/rule_notes.h"
#include "features/fleet/input_document.h"
#include "features/formats/format_document.h"
#include "features/keep/keep_api.h"
#include "features/keep/node/rule_document.h"
#include "features/standing/transfer_rule.h"
#include "oklog/api/hashed_files_api.h"
#include "oklog/api/saved_question.h"
#include "oklog/base/ascii.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/percent.h"
#include "oklog/base/text.h"
#include "oklog/base/utf8.h"
#include "oklog/query/terminal.h"
#include "oklog/record/topic.h"

namespace oklog::cmd {
namespace {

constexpr std::string_view input_state_keys = "paused switched percent resets";

bool is_among(std::string_view word, std::string_view words) {
  return std::ranges::count(split(words, ' '), word) > 0;
}

std::vector<std::string> config_keys(std::string_view words) {
  std::vector<std::string> keys;
  while (!words.empty()) keys.emplace_back(take_until(words, ' '));
  return keys;
}

void put_unless_empty(ordered_json& to, const std::string& key, const ordered_json& value) {
  if (!value.empty() && value != ordered_json("") && value != ordered_json(false)) to[key] = value;
}

// Queries.

// Maps a query parameter to its YAML key. Stored queries use several parameter names for
// conditions, so that older nodes cannot misinterpret newer kinds of condition.
std::string_view key_of_parameter(std::string_view name) {
  if (is_among(name, "field extracted cased pattern1 pattern2 derived")) return "where";
  if (name == "format") return {};  // This is the output format, which a rule ignores.
  if (name == format_parameter) return "format";
  return is_among(name, "typed derived_search") ? "search" : name;
}

parameters stored_parameters(std::string_view text) {
  auto all = api::read_question(text);
  return all ? std::move(*all) : parameters();
}

ordered_json query_form(const parameters& all, std::string_view keys) {
  ordered_json form = ordered_json::object();
  for (const std::string& key : config_keys(keys)) {
    for (const auto& [name, value] : all) {
      if (key_of_parameter(name) != key) continue;
      if (is_repeatable_key(key)) {
        form[key].push_back(with_replacements(value));
        continue;
      }
      const bool is_switch = is_switch_key(key) && value != "fold";
      const bool on = !is_among(fold_ascii(value), "false 0 no");
      put_unless_empty(form, key, is_switch ? ordered_json(on) : ordered_json(value));
      break;  // Only the key's first value is used.
    }
  }
  return form;
}

std::string query_string_of(const ordered_json& form, std::string_view keys) {
  std::string text;
  for (const std::string& key : config_keys(keys)) {
    // If the value is not an array, this loop runs once.
    for (const ordered_json& value : member_in(form, key)) {
      text.append(text.empty() ? "" : "&")
          .append(key == "format" ? format_parameter : key)
          .append("=");
      text += value.is_string() ? percent_encode(value.get<std::string>()) : "true";
    }
  }
  return text;
}

// Builds the rule's query. Alerts exclude the audit topic unless they name it or set `audit: true`.
std::string rule_question(const config_kind& kind, const ordered_json& form) {
  std::string text = query_string_of(form, rule_query_keys);
  const std::vector<std::string> topics = texts_in(form, "topic");
  const bool audit =
      topics.empty() ? flag_in(form, "audit") : std::ranges::count(topics, audit_topic) > 0;
  if (kind.document == "alert" && !audit) text += text.empty() ? "audit=no" : "&audit=no";
  return text;
}

// Normalizes a query, so that equivalent ways of writing it compare equal.
result<parameters> meaning_of_question(const std::string& text) {
  TRY_LET(const query q, api::parse_saved_query(text));
  parameters all = to_parameters(q);
  std::ranges::sort(all);
  return all;
}

// Finds the key that makes a query invalid by parsing each key on its own.
error blame_query_key(const ordered_json& form, const error& why) {
  for (const std::string& key : config_keys("topic extract case q and not where search format")) {
    const std::string keys = key == "topic" ? key : key + " regex i extract";
    const auto alone = api::parse_saved_query(query_string_of(form, keys));
    if (alone || !form.contains(key)) continue;
    return invalid_key(key, message_without_key(alone.error()));
  }
  return why;
}

result<std::string> question_to_store(const config_object& object, const ordered_json& form) {
  const std::string wanted = rule_question(*object.kind, form);
  const auto meaning = meaning_of_question(wanted);
  if (!object.document.is_null()) {
    const std::string stored = rule_question(*object.kind, form_of(*object.kind, object.document));
    const auto before = meaning_of_question(stored);
    const bool same = stored == wanted || (meaning && before && *meaning == *before);
    if (same) return text_in(object.document, "question");
  }
  if (!meaning) return blame_query_key(form, meaning.error());
  return wanted;
}

// The parameters before "typed" are dropped, because the web UI derives them from the typed search.
ordered_json page_query_form(const ordered_json& owner) {
  parameters all = stored_parameters(trim_left(text_in(owner, "query"), "?"));
  const auto typed = std::ranges::find(all, "typed", &parameters::value_type::first);
  for (auto at = all.begin(); typed != all.end() && at != typed; ++at) {
    if (is_among(at->first, "q and not where regex i invert search")) at->second.clear();
  }
  std::erase_if(all, [](const auto& one) { return one.second.empty(); });
  return query_form(all, page_query_keys);
}

// Returns the query string to store. If `stored` already has an equivalent query, it is reused.
result<std::string> page_query_to_store(const ordered_json& form, const ordered_json& stored) {
  const std::string wanted = query_string_of(form, page_query_keys);
  for (const ordered_json& one : stored) {
    const bool same = query_string_of(page_query_form(one), page_query_keys) == wanted;
    if (same && one.contains("query")) return text_in(one, "query");
  }
  if (list_in(form, "q").size() > 1) {
    return invalid_key("q", "the web UI accepts only one value. Use `search: a OR b` instead.");
  }
  const std::string window = text_in(form, "window");
  if (!window.empty() && !is_among(window, "5m 15m 1h 12h 1d 3d 7d")) {
    return invalid_key("window",
                       "expected 5m, 15m, 1h, 12h, 1d, 3d or 7d. For another "
                       "period, use `from`.");
  }
  const auto valid = api::parse_saved_query(query_string_of(form, rule_query_keys));
  if (!valid) return blame_query_key(form, valid.error());
  return "?" + (wanted.empty() ? "q=" : wanted);
}

// The following functions convert stored documents to their YAML form (see object.h).

void add_settings_form(ordered_json& form, const ordered_json& document) {
  const json settings = member_in(document, "settings");  // `json` sorts the keys by name.
  for (const auto& one : settings.items()) {
    const std::string lines = text_in(settings, one.key());
    for (const std::string_view line : split(lines, '\n')) {
      form["set"][one.key()].push_back(std::string(line));
    }
  }
}

std::string alert_member(std::string key) {
  std::ranges::replace(key, '-', '_');
  return key;
}

bool is_alert_period(const std::string& key) {
  return is_among(key, "over new for delay repeat");
}

void add_alert_form(ordered_json& form, const ordered_json& document) {
  for (const std::string& key :
       config_keys("over more-than fewer-than new calc above below by for "
                   "min-lines during zone delay expect repeat notify set template changes")) {
    const bool each = key == "more-than" && form.contains("list");
    ordered_json value = member_in(document, each ? "each_more_than" : alert_member(key));
    if (is_alert_period(key)) {
      const auto period = parse_long_duration(text_in(document, key));
      const duration usual = key == "delay" ? standing::alert_rule().delay : duration::zero();
      value = period && *period != usual ? format_long_duration(*period) : "";
      if (key == "over" && !period && text_in(document, "new").empty()) {
        value = format_long_duration(standing::alert_rule().over);
      }
    }
    if (key == "set") add_settings_form(form, document);
    put_unless_empty(form, key, value);
  }
}

ordered_json rule_form(const config_kind& kind, const ordered_json& document) {
  const parameters asked = stored_parameters(text_in(document, "question"));
  ordered_json form = query_form(asked, rule_query_keys);
  const bool without_audit = std::ranges::count(asked, parameters::value_type("audit", "no")) > 0;
  if (kind.document == "alert" && !without_audit && !form.contains("topic")) form["audit"] = true;
  const std::string entries = text_in(document, "entries");
  const std::string list = entries.empty() ? text_in(document, "list") : api::hashed_name(entries);
  if (!list.empty()) form["list"] = std::string(list_reference) + list;
  if (kind.document == "alert") {
    add_alert_form(form, document);
    return form;
  }
  for (const char* key : {"keep", "by", "above", "to"}) {
    put_unless_empty(form, key, member_in(document, key));
  }
  add_settings_form(form, document);
  return form;
}

ordered_json input_form(const ordered_json& document) {
  const auto read = fleet::parse_input_document(json_text(document));
  const ordered_json whole = read ? parse_ordered_json(fleet::to_json(*read)) : document;
  ordered_json form = ordered_json::object();
  for (const auto& one : whole.items()) {
    const bool omitted = one.key() == "name" || is_among(one.key(), input_state_keys);
    if (!omitted && !one.value().is_null()) form[one.key()] = one.value();
  }
  return form;
}

// Comments are not part of the form, so a format that only differs in them is left unchanged.
ordered_json log_format_form(const ordered_json& document) {
  const auto documents = load_yaml_strictly(text_in(document, "text"));
  if (!documents) return document;
  const auto map = std::ranges::find_if(*documents, &yaml_node::is_map);
  if (map == documents->end()) return document;
  const result<std::string> text = json_on_same_lines(*map);
  if (!text) return document;
  ordered_json form = parse_ordered_json(*text);
  form.erase("name");
  return form;
}

ordered_json saved_form(const ordered_json& document) {
  ordered_json form = ordered_json::object();
  for (const char* key : {"title", "kind"}) put_unless_empty(form, key, member_in(document, key));
  form.update(page_query_form(document));
  for (const ordered_json& panel : list_in(document, "panels")) {
    form["panels"].push_back(saved_form(panel));
  }
  return form;
}

// The following functions convert the YAML form to stored documents.

std::map<std::string, std::string> settings_in_form(const ordered_json& form) {
  std::map<std::string, std::string> all;
  const ordered_json& set = member_in(form, "set");
  for (const auto& one : set.items()) {
    std::string& value = all[one.key()];
    for (const std::string& line : texts_in(set, one.key())) value.append(line) += '\n';
    if (!value.empty()) value.pop_back();
  }
  return all;
}

void set_list_member(ordered_json& document, const ordered_json& form) {
  document.erase("list");
  if (form.contains("list")) document["list"] = text_in(form, "list").substr(list_reference.size());
}

result<> apply_alert_form(ordered_json& document, const ordered_json& form,
                          const standing::receivers& receivers) {
  TRY(standing::check_new_periods(json_text(form), json_text(document)));
  set_list_member(document, form);
  for (const std::string& key :
       config_keys("over more-than fewer-than new calc above below by for "
                   "min-lines during zone delay expect repeat notify template changes")) {
    document.erase(alert_member(key));
    if (!form.contains(key)) continue;
    document[alert_member(key)] = form[key];
    if (!is_alert_period(key)) continue;
    const auto period = parse_long_duration(text_in(form, key));
    if (!period) return at_key(key, period.error());
    document[key] = standing::short_duration(*period);
  }
  // The node keeps the stored "mutes" and "repeat" if they are omitted, and removes them if null.
  document.erase("mutes");
  if (!form.contains("repeat") || text_in(document, "repeat") == "0s") document["repeat"] = nullptr;
  document.erase("each_more_than");
  if (form.contains("list")) {
    document["each_more_than"] = form.value("more-than", ordered_json(0));
    document.erase("more_than");
  }
  document["settings"] = settings_in_form(form);
  TRY_LET(standing::alert_rule rule, standing::parse_alert(json_text(document)));
  TRY(standing::resolve_receivers(rule, receivers));
  if (const auto unknown = std::ranges::find_if(rule.notify, document::valid_name);
      unknown != rule.notify.end()) {
    return invalid_key("notify", "there is no receiver named " + *unknown);
  }
  document.update(parse_ordered_json(standing::to_json(rule)));
  return {};
}

result<> apply_output_form(ordered_json& document, const ordered_json& form, wall_time now) {
  set_list_member(document, form);
  const auto from = parse_from(typed_time(form.value("from", "now"), false, now).text, now);
  if (!from) return at_key("from", from.error());
  if (!document.contains("from")) {
    document["from"] = format_rfc3339(from_unix_ms(static_cast<std::int64_t>(from->ms())));
  }
  document["to"] = text_in(form, "to");
  document["settings"] = settings_in_form(form);
  TRY_LET(const standing::transfer_rule rule, standing::parse_transfer(json_text(document)));
  document.update(parse_ordered_json(standing::to_json(rule)));
  return {};
}

result<> apply_drop_form(ordered_json& document, const ordered_json& form, std::string list_text) {
  if (form.contains("list") && list_text.empty()) {
    list_text = text_in(document, "entries");
    if (std::string(list_reference) + api::hashed_name(list_text) != text_in(form, "list")) {
      return invalid_key(
          "list", "the cluster does not have this list. Give the path of the list's file instead.");
    }
  }
  std::vector<std::string> topics;
  std::vector<std::string> more;
  for (const auto& [name, value] : stored_parameters(text_in(document, "question"))) {
    if (name == "topic") topics.push_back(value);
    if (name != "topic") more.emplace_back(name).append("=").append(value);
  }
  // A token without the admin permission sees only a description of the stored list.
  if (list_text.ends_with('\n')) more.push_back("list=" + list_text);
  // Reject empty values, so that an unset variable in a generated file cannot broaden the rule.
  for (const char* key : {"keep", "by", "above"}) {
    if (member_in(form, key) == ordered_json("")) return invalid_key(key, "the value is empty");
  }
  TRY_LET(const drop::terms what,
          drop::read_terms(std::move(topics), "", text_in(form, "keep"), text_in(form, "by"),
                           text_in(form, "above"), std::move(more)));
  document = drop_document(what);
  document["entries"] = list_text;
  return {};
}

result<> apply_keep_form(config_object& object, const ordered_json& form) {
  if (text_in(form, "disk").empty()) {
    return invalid_key("disk", "a retention rule requires a period, such as `disk: 30d`");
  }
  const std::string bucket = text_in(form, "bucket");
  TRY_LET(const api::keep_change read, api::read_keep_change(object.name, text_in(form, "disk"),
                                                             bucket == "none" ? "" : bucket));
  const node::topic_rule rule{object.name, read.rule.value_or(keep_time())};
  object.document = parse_ordered_json(node::rule_text(rule));
  return {};
}

result<> apply_saved_form(config_object& object, const ordered_json& form) {
  ordered_json next = ordered_json::object();
  next["title"] = form.value("title", object.name);
  if (object.kind->document == document::search_kind) {
    TRY_LET(next["query"], page_query_to_store(form, ordered_json::array({object.document})));
  } else {
    next["panels"] = ordered_json::array();
  }
  for (const ordered_json& panel : list_in(form, "panels")) {
    const auto text = page_query_to_store(panel, list_in(object.document, "panels"));
    if (!text) return at_key("panel " + std::to_string(next["panels"].size() + 1), text.error());
    next["panels"].push_back(ordered_json{{"title", text_in(panel, "title")},
                                          {"kind", panel.value("kind", "bars")},
                                          {"query", *text}});
  }
  object.document = std::move(next);
  return {};
}

}  // namespace

bool is_repeatable_key(std::string_view key) {
  return is_among(key, "topic search q and not where extract expect during notify column off");
}

bool is_switch_key(std::string_view key) {
  return is_among(key, "regex i invert audit list-exact changes live");
}

document::title config_title(const config_kind& kind, const std::string& name) {
  if (kind.document == node::keep_kind) return node::rule_title(name);
  return {std::string(kind.document), name};
}

ordered_json drop_document(const drop::terms& what) {
  ordered_json document = ordered_json::object();
  parameters asked = drop::further_parameters(what);
  if (!what.search.empty()) asked.emplace(asked.begin(), "search", what.search);
  for (const std::string& topic : what.topics) asked.emplace_back("topic", topic);
  std::string question;
  for (const auto& [name, value] : asked) {
    if (name == "list") {
      document["entries"] = value;
    } else {
      question.append(question.empty() ? "" : "&").append(name + "=") += percent_encode(value);
    }
  }
  document["question"] = question;
  if (what.keep_ppm > 0) document["keep"] = drop::keep_text(what.keep_ppm);
  if (!what.by.empty()) document["by"] = what.by;
  if (what.above > 0) document["above"] = drop::exact_rate_text(what.above);
  return document;
}

ordered_json form_of(const config_kind& kind, const ordered_json& document) {
  ordered_json form = ordered_json::object();
  if (!document.is_object()) return form;
  if (kind.query == rule_query_keys) return rule_form(kind, document);
  if (kind.document == formats::format_kind) return log_format_form(document);
  if (kind.document == fleet::input_kind) return input_form(document);
  if (document::is_saved_kind(kind.document)) return saved_form(document);
  for (const char* key : {"disk", "bucket"}) {
    const auto period = parse_long_duration(text_in(document, key));
    if (period) form[key] = format_long_duration(*period);
  }
  const access::topic_limit topics(texts_in(document, "topics"));  // `topic_limit` sorts them.
  put_unless_empty(form, "topic", topics.names());
  put_unless_empty(form, "notify", member_in(document, "notify"));
  add_settings_form(form, document);
  return form;
}

result<> apply_form(config_object& object, const ordered_json& form, const std::string& list_text,
                    const standing::receivers& receivers, wall_time now) {
  const std::string_view kind = object.kind->document;
  if (kind == node::keep_kind) return apply_keep_form(object, form);
  if (document::is_saved_kind(kind)) return apply_saved_form(object, form);
  if (kind == formats::format_kind) {
    ordered_json named{{"name", object.name}};
    named.update(form);
    const std::string yaml = std::string(trim(config_yaml(named))) + "\n";
    object.document = parse_ordered_json(formats::format_document(yaml));
    return {};
  }
  if (kind == "receiver") {
    object.document = ordered_json{{"notify", texts_in(form, "notify")},
                                   {"settings", settings_in_form(form)},
                                   {"topics", texts_in(form, "topic")}};
    return {};
  }
  if (kind == fleet::input_kind) {
    ordered_json next = form;
    for (const std::string& key : config_keys(input_state_keys)) {
      if (object.document.contains(key)) next[key] = object.document[key];
    }
    object.document = std::move(next);
    return {};
  }
  TRY_LET(const std::string question, question_to_store(object, form));
  object.document["question"] = question;
  if (kind == drop::drop_kind) return apply_drop_form(object.document, form, list_text);
  return kind == "alert" ? apply_alert_form(object.document, form, receivers)
                         : apply_output_form(object.document, form, now);
}

void name_receivers(ordered_json& form, const standing::receivers& receivers) {
  standing::alert_rule stored;
  stored.notify = texts_in(form, "notify");
  stored.settings = settings_in_form(form);
  standing::alert_rule named = stored;
  for (const auto& [name, to] : receivers) {
    standing::alert_rule next = named;
    const auto found =
        std::search(next.notify.begin(), next.notify.end(), to.notify.begin(), to.notify.end());
    // An address that ends with "..." has been redacted, so it may belong to another receiver.
    if (to.notify.empty() || found == next.notify.end() || found->ends_with("...")) continue;
    next.notify.insert(next.notify.erase(found, found + std::ssize(to.notify)), name);
    for (const auto& setting : to.settings) next.settings.erase(setting.first);
    standing::alert_rule resolved = next;
    const bool same = standing::resolve_receivers(resolved, receivers).has_value() &&
                      resolved.notify == stored.notify && resolved.settings == stored.settings;
    if (same) named = std::move(next);
  }
  if (named.notify == stored.notify) return;
  form["notify"] = named.notify;
  for (const auto& setting : stored.settings) {
    if (!named.settings.contains(setting.first)) form["set"].erase(setting.first);
  }
  if (named.settings.empty()) form.erase("set");
}

}  // namespace oklog::cmd
