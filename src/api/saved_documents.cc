#include "oklog/api/saved_documents.h"

#include <algorithm>
#include <array>
#include <set>
#include <vector>

#include "oklog/api/saved_question.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/document/refusals.h"
#include "oklog/query/terminal.h"
#include "oklog/record/topic.h"

namespace oklog::api {
namespace {

constexpr std::array<std::string_view, 4> panel_kinds{"bars", "numbers", "list", "patterns"};

bool has_control_bytes(std::string_view text) {
  return std::ranges::any_of(text,
                             [](char c) { return static_cast<unsigned char>(c) < 32 || c == 127; });
}

result<> check_saved_members(const json& object, std::initializer_list<std::string_view> known) {
  if (!object.is_object()) return fail(errc::invalid, "expected an object");
  for (const auto& member : object.items()) {
    if (std::ranges::find(known, member.key()) != known.end()) continue;
    return fail(errc::invalid, "unknown member \"" + excerpt(member.key(), 60) + "\"");
  }
  return {};
}

result<> check_saved_title(const json& owner, bool required) {
  const json& given = member_in(owner, "title");
  const std::string title = text_in(owner, "title");
  const auto begins_character = [](char c) { return (static_cast<unsigned char>(c) >> 6) != 2; };
  const auto characters = static_cast<std::size_t>(std::ranges::count_if(title, begins_character));
  const bool valid = (given.is_string() || given.is_null()) && !has_control_bytes(title) &&
                     characters <= saved_title_characters_max && !(required && trim(title).empty());
  if (valid) return {};
  return document::invalid_title.with({{"max", std::to_string(saved_title_characters_max)}});
}

// `query_string` must begin with "?".
result<parameters> saved_parameters(std::string_view query_string) {
  return read_question(query_string.substr(1));
}

result<> check_saved_query(const json& owner) {
  const std::string text = text_in(owner, "query");
  if (text.size() > saved_query_bytes_max) {
    return document::query_too_long.with({{"max", std::to_string(saved_query_bytes_max)}});
  }
  if (text.starts_with('?') && !has_control_bytes(text) && saved_parameters(text)) return {};
  return invalid_key("query", "expected a query string from the web UI, such as ?q=error");
}

result<> check_dashboard_panel(const json& panel) {
  TRY(check_saved_members(panel, {"title", "kind", "query"}));
  TRY(check_saved_title(panel, false));
  if (std::ranges::find(panel_kinds, text_in(panel, "kind")) == panel_kinds.end()) {
    return invalid_key("kind", "expected bars, numbers, list or patterns");
  }
  return check_saved_query(panel);
}

result<> check_dashboard_panels(const json& dashboard) {
  const json& panels = member_in(dashboard, "panels");
  if (!panels.is_array()) return invalid_key("panels", "expected a list");
  if (panels.size() > dashboard_panels_max) {
    return document::too_many_panels.with({{"max", std::to_string(dashboard_panels_max)}});
  }
  for (std::size_t i = 0; i < panels.size(); ++i) {
    const auto valid = check_dashboard_panel(panels[i]);
    if (valid) continue;
    const bool coded = document::identify_refusal(valid.error()).has_value();
    return coded ? valid.error() : at_key("panel " + std::to_string(i + 1), valid.error());
  }
  return {};
}

// Describes how the queries in one document refer to topics.
struct topic_use {
  std::set<std::string> named;
  bool unlimited = false;  // True if any query is not limited to named topics.
  bool indirect = false;   // True if any query has a condition such as topic!=web.
};

// Returns true if the word at `at` is only the end of a longer name, such as kafka_topic.
bool ends_longer_name(std::string_view text, std::size_t at) {
  const std::string_view before = trim_right(text.substr(0, at), "-_.");
  return !before.empty() && is_alphanumeric(before.back());
}

// Returns true if the word at `at` is a label or field name, as in label.topic. A condition on such
// a name does not limit the query to a topic, but may still reveal a topic's name.
bool follows_scope(std::string_view text, std::size_t at) {
  const std::string_view before = text.substr(0, at);
  return before.ends_with("label.") || before.ends_with("text.");
}

bool begins_condition(std::string_view rest) {
  rest = trim_left(rest, "\" ");
  return rest.find_first_of("=!~:<>") == 0 || rest.starts_with("：");
}

// `rest` is the text after the word "topic". For =web, ="web" or =web,db, records the names and
// returns true. Other conditions set `use.indirect`, which errs on the side of hiding documents.
bool add_topic_condition(std::string_view rest, topic_use& use) {
  if (!begins_condition(rest)) return false;
  rest = trim_left(rest, "\" ");
  const std::string_view value = trim_left(rest.substr(1));
  const auto names = split(trim(value.substr(0, value.find_first_of(" )")), "\""), ',');
  const bool plain = rest.front() == '=' && std::ranges::all_of(names, valid_topic);
  for (std::size_t i = 0; plain && i < names.size(); ++i) use.named.emplace(names[i]);
  use.indirect = use.indirect || !plain;
  return plain;
}

// Records the topic conditions in one query parameter. Returns true if they ensure that the
// parameter can match only lines in explicitly named topics.
bool add_topic_conditions(std::string_view text, topic_use& use) {
  constexpr std::string_view word = "topic";
  bool limits = false;
  for (std::size_t at = text.find(word); at != text.npos; at = text.find(word, at + 1)) {
    const std::string_view rest = text.substr(at + word.size());
    use.indirect = use.indirect || (follows_scope(text, at) && begins_condition(rest));
    if (ends_longer_name(text, at)) continue;
    const bool plain = add_topic_condition(rest, use);
    limits = limits || (plain && (at == 0 || text[at - 1] == ' '));
  }
  const auto has = [text](std::string_view part) { return text.contains(part); };
  return limits && !has("OR") && !has("NOT") && !has("(");
}

// Also checks UI-only parameters, because they may contain conditions, such as disabled filters.
void add_topic_use(const json& owner, topic_use& use) {
  const std::string text = text_in(owner, "query");
  if (!text.starts_with('?')) return;
  const auto all = saved_parameters(text);
  if (!all) return;
  bool limited = false;
  for (const auto& [name, value] : *all) {
    if (name == "q" || name == "and" || name == "not" || value.empty()) continue;
    const bool limits = add_topic_conditions(name == "topic" ? "topic=" + value : value, use);
    limited = limited || (limits && (name == "topic" || name == "where" || name == "search"));
  }
  use.unlimited = use.unlimited || !limited;
}

topic_use topic_use_of(const json& saved) {
  topic_use use;
  add_topic_use(saved, use);
  for (const json& panel : list_in(saved, "panels")) add_topic_use(panel, use);
  return use;
}

// Returns the topics needed to see a document. Any value but a list of names means all topics.
access::topic_limit topics_needed_by(const json& saved) {
  const json& given = member_in(saved, "topics");
  if (!given.is_array()) return access::topic_limit::all();
  std::vector<std::string> names;
  names.reserve(given.size());
  for (const json& name : given) {
    if (!name.is_string()) return access::topic_limit::all();
    names.push_back(name.get<std::string>());
  }
  return access::topic_limit(std::move(names));
}

// Returns the topics assigned to a query that does not name any. An edit keeps the previous topics,
// so that the document stays visible to the same users when a more privileged user edits it.
access::topic_limit implied_topics(const document::edition* replaced,
                                   const access::topic_limit& author) {
  if (replaced == nullptr) return author;
  const json before = parse_json(replaced->text);
  const topic_use use = topic_use_of(before);
  const bool inherited = (use.unlimited || use.indirect) && !flag_in(before, "all_topics");
  const access::topic_limit needed = topics_needed_by(before);
  return inherited && !needed.every() ? needed : author;
}

result<std::string> with_topics(std::string_view text, const document::edition* replaced,
                                const access::topic_limit& author) {
  topic_use use = topic_use_of(parse_json(text));
  for (const std::string& topic : use.named) {
    if (!author.allows(topic)) return document::topic_not_allowed.with({{"topic", topic}});
  }
  const access::topic_limit implied = implied_topics(replaced, author);
  if (use.unlimited || use.indirect) {
    use.named.insert(implied.names().begin(), implied.names().end());
  }
  ordered_json saved = parse_ordered_json(text);
  saved["topics"] = use.indirect && implied.every() ? ordered_json("*") : ordered_json(use.named);
  saved.erase("all_topics");
  if (use.unlimited && implied.every()) saved["all_topics"] = true;
  return json_text(saved);
}

}  // namespace

result<> check_saved(std::string_view kind, std::string_view text) {
  const json saved = parse_json(text);
  const bool is_dashboard = kind == document::dashboard_kind;
  TRY(check_saved_members(saved,
                          {"title", is_dashboard ? "panels" : "query", "topics", "all_topics"}));
  TRY(check_saved_title(saved, true));
  return is_dashboard ? check_dashboard_panels(saved) : check_saved_query(saved);
}

bool may_see_saved(const access::topic_limit& topics, std::string_view text) {
  if (topics.every()) return true;
  const access::topic_limit needed = topics_needed_by(parse_json(text));
  const auto allowed = [&topics](const std::string& name) { return topics.allows(name); };
  return !needed.every() && std::ranges::all_of(needed.names(), allowed);
}

bool may_change_saved(const access::topic_limit& topics, std::string_view text) {
  if (topics.every()) return true;
  return may_see_saved(topics, text) && !flag_in(parse_json(text), "all_topics");
}

result<document::edition> write_saved(document::document_set& all, const document::title& of,
                                      document::edition next, const ulid& fresh,
                                      const access::topic_limit& topics) {
  const document::edition* const now = all.find(of);
  if (now != nullptr && !may_see_saved(topics, now->text)) {
    if (next.deleted) return fail(errc::not_found, "there is no such document");
    return document::name_taken.with({});
  }
  // Creating a document with a name that is in use is a conflict, not a forbidden edit.
  if (now != nullptr && next.before.number > 0 && !may_change_saved(topics, now->text)) {
    return document::saved_read_only.with({});
  }
  if (!next.deleted) {
    TRY_LET(next.text, with_topics(next.text, now, topics));
  }
  auto written = all.write(of, std::move(next), fresh);
  if (!written && written.error().code == errc::no_space) return document::saved_limit.with({});
  return written;
}

}  // namespace oklog::api
