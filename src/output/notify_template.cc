#include "output/notify_template.h"

#include <algorithm>
#include <array>
#include <optional>

#include "oklog/base/ascii.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/json.h"
#include "oklog/base/percent.h"
#include "oklog/base/text.h"
#include "oklog/base/utf8.h"
#include "oklog/query/json_line.h"
#include "oklog/query/terminal.h"
#include "output/external_client.h"
#include "output/notify_text.h"

namespace oklog::output {
namespace {

constexpr std::string_view field_placeholder = "field.";

struct template_placeholder {
  std::string_view name;
  std::string (*value)(const notice& n);
  bool newer = false;  // True if version 0.4.0 does not support this placeholder.
};

const std::array place_holders{
    template_placeholder{"title",
                         [](const notice& n) { return without_mentions(chat_headline(n)); }},
    template_placeholder{"text", [](const notice& n) { return without_mentions(full_text(n)); }},
    template_placeholder{"name", notice_name},
    template_placeholder{
        "state", [](const notice& n) { return std::string(n.fires ? "firing" : "resolved"); }},
    template_placeholder{
        "action", [](const notice& n) { return std::string(n.fires ? "trigger" : "resolve"); },
        true},
    template_placeholder{"field", [](const notice& n) { return n.field; }},
    template_placeholder{"value", [](const notice& n) { return n.value; }},
    template_placeholder{"entry", [](const notice& n) { return n.entry; }},
    template_placeholder{"condition", [](const notice& n) { return n.condition; }},
    template_placeholder{"count", [](const notice& n) { return std::to_string(n.count); }},
    template_placeholder{"since", [](const notice& n) { return format_rfc3339(n.since); }},
    template_placeholder{"until",
                         [](const notice& n) { return n.fires ? "" : format_rfc3339(n.until); }},
    template_placeholder{"lines", [](const notice& n) { return joined_lines(n.lines); }},
    template_placeholder{"link", [](const notice& n) { return n.link; }},
    template_placeholder{"id", notice_id},
    template_placeholder{
        "test", [](const notice& n) { return std::string(n.test ? "true" : "false"); }, true},
    template_placeholder{"reminder",
                         [](const notice& n) { return std::string(n.reminder ? "true" : "false"); },
                         true},
};

// A part is literal text unless `holder` or `field` is set.
struct template_part {
  std::size_t at = 0;     // The part's offset in the template.
  std::string_view text;  // For a placeholder, this includes the braces.
  const template_placeholder* holder = nullptr;
  std::string field = {};

  bool is_literal() const { return holder == nullptr && field.empty(); }
  std::string value(const notice& n) const {
    if (holder != nullptr) return holder->value(n);
    const auto found = n.fields.find(field);
    return found == n.fields.end() ? "" : found->second;
  }
};
using template_parts = std::vector<template_part>;

error template_mistake(std::string_view text, std::size_t at, const std::string& why) {
  const std::string_view before = text.substr(0, at);
  const auto line = std::ranges::count(before, '\n') + 1;
  const auto column = std::ranges::count_if(before.substr(before.rfind('\n') + 1), [](char c) {
    return (static_cast<unsigned char>(c) & 0xc0U) != 0x80;
  });
  const error e = fail(errc::invalid, "template, line " + std::to_string(line) + ", column " +
                                          std::to_string(column + 1) + ": " + why);
  return with_cause(blame_key("template", e), {causes::invalid_template});
}

result<template_part> parse_placeholder(std::string_view text, std::size_t open) {
  const std::size_t close = text.find("}}", open);
  if (close == text.npos || text.find("{{", open + 2) < close) {
    return template_mistake(text, open, "this {{ has no closing }}");
  }
  template_part part{open, text.substr(open, close + 2 - open)};
  std::string_view name = trim(text.substr(open + 2, close - open - 2), space_or_tab);
  if (name.starts_with('.')) name.remove_prefix(1);
  if (name.starts_with(field_placeholder)) {
    if (name.find_first_of("\"\n}") != name.npos) {
      return template_mistake(text, open, "this {{ has no closing }}");
    }
    part.field = name.substr(field_placeholder.size());
  }
  std::string names;
  for (const template_placeholder& p : place_holders) {
    if (p.name == name) part.holder = &p;
    names.append(p.name).append(", ");
  }
  if (!part.is_literal()) return part;
  return template_mistake(text, open,
                          "unknown placeholder {{" + excerpt(name, 40) +
                              "}}. The valid placeholders are " + names + "field.NAME");
}

result<template_parts> parse_template(std::string_view text) {
  template_parts parts;
  for (std::size_t at = 0; at < text.size(); at += parts.back().text.size()) {
    const std::size_t open = text.find("{{", at);
    if (open == at) {
      TRY_LET(template_part placeholder, parse_placeholder(text, open));
      parts.push_back(std::move(placeholder));
    } else {
      parts.push_back({at, text.substr(at, open - at)});
    }
  }
  return parts;
}

std::string escaped_for_body(body_format format, const std::string& value) {
  if (format == body_format::form) return percent_encode(value);
  if (format == body_format::json) {
    std::string quoted;
    append_json_text(quoted, value);
    return quoted.substr(1, quoted.size() - 2);
  }
  if (format == body_format::text) return with_replacements(value);
  // XML forbids U+FFFE and U+FFFF, even as references. The caller has escaped control characters.
  std::string text = replace_each(value, "&", "&amp;");
  text = replace_each(std::move(text), "\xef\xbf\xbe", "\\u{fffe}");
  text = replace_each(std::move(text), "\xef\xbf\xbf", "\\u{ffff}");
  text = replace_each(replace_each(std::move(text), "<", "&lt;"), ">", "&gt;");
  return replace_each(replace_each(std::move(text), "\"", "&quot;"), "'", "&#39;");
}

bool ends_in_xml_comment(std::string_view body) {
  const std::size_t open = body.rfind("<!--");
  return open != body.npos && body.find("-->", open) == body.npos;
}

bool starts_with_bracket(std::string_view text) {
  const std::string_view start = trim_left(text);
  return start.starts_with('[') || (start.starts_with('{') && !start.starts_with("{{"));
}

// Returns the offset at which the template stops being valid JSON. Most values in the sample notice
// are empty, so an unquoted placeholder is an error unless it is a number or a boolean.
std::optional<std::size_t> json_mistake_in(const template_parts& parts) {
  notice sample;
  sample.lines = {"one \"line\""};
  std::string filled;
  std::vector<std::size_t> starts;
  for (const template_part& part : parts) {
    starts.push_back(filled.size());
    if (!part.field.empty()) sample.fields[part.field] = "x";
    filled += part.is_literal() ? std::string(part.text)
                                : escaped_for_body(body_format::json, part.value(sample));
  }
  starts.push_back(filled.size());
  std::size_t wrong = 0;
  try {
    if (!json::parse(filled).is_discarded()) return std::nullopt;
  } catch (const json::parse_error& e) {
    wrong = e.byte - 1;
  } catch (const json::exception&) {
    return 0;  // A number is out of range.
  }
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const bool literal = parts[i].is_literal();
    if (!literal && wrong <= starts[i + 1]) return parts[i].at;
    if (literal && wrong < starts[i + 1]) return parts[i].at + wrong - starts[i];
  }
  return parts.back().at + parts.back().text.size();
}

// Distinguishes JSON, even if it is malformed, from text such as "[{{state}}] {{title}}".
bool is_meant_as_json(const std::string& text, const template_parts& parts,
                      const std::string& content_type) {
  if (!starts_with_bracket(text)) return false;
  if (content_type.ends_with("json")) return true;
  if (!content_type.empty() && json_mistake_in(parts)) return false;
  std::string outline;
  for (const template_part& part : parts) {
    const std::string_view name = part.holder != nullptr ? part.holder->name : "";
    outline += part.is_literal() ? part.text : name == "count" || name == "value" ? "1" : "x";
  }
  return outline.find_first_of("\"{") < outline.find(']') || !parse_json(outline).is_discarded();
}

}  // namespace

body_format template_format(const std::string& text, const settings& how) {
  const std::string type = external_client::content_type(how);
  const auto parts = parse_template(text);
  if (type.ends_with("json") || (parts && is_meant_as_json(text, *parts, type))) {
    return body_format::json;
  }
  if (type == "application/x-www-form-urlencoded") return body_format::form;
  if (type.empty() && trim_left(text).starts_with("<?xml")) return body_format::markup;
  return type.ends_with("xml") || type == "text/html" ? body_format::markup : body_format::text;
}

result<> check_template(const std::string& text, const settings& how) {
  TRY_LET(const template_parts parts, parse_template(text));
  if (!is_meant_as_json(text, parts, external_client::content_type(how))) return {};
  const std::optional<std::size_t> at = json_mistake_in(parts);
  if (!at) return {};
  return template_mistake(text, *at,
                          "this is not valid JSON. Put placeholders in quotes, as in {\"text\": "
                          "\"{{title}}\"}. If the template is plain text, add -set "
                          "'header=Content-Type: text/plain'");
}

std::string fill_template(const std::string& text, body_format format, const notice& n,
                          bool to_chat) {
  const auto parts = parse_template(text);
  const bool is_telegram_html =
      to_chat && text.contains("parse_mode") && fold_ascii(text).find("html") != text.npos;
  std::string body;
  for (const template_part& part : parts.value()) {
    if (part.is_literal()) {
      body += part.text;
      continue;
    }
    // Removing a colour code can reveal a mention, so that has to come first.
    std::string value = part.value(n);
    const std::string_view name = part.holder != nullptr ? part.holder->name : "";
    if (name == "lines" && (to_chat || format == body_format::text))
      value = joined_lines(quoted_lines(n));
    if (format == body_format::markup) value = printable_text(value);
    const bool is_logged = name.empty() || name == "value" || name == "entry" || name == "lines";
    if (to_chat && is_logged) value = without_links(std::move(value));
    if (is_telegram_html) value = escaped_for_body(body_format::markup, without_mentions(value));
    if (to_chat && !is_telegram_html) value = without_mentions(value);
    value = escaped_for_body(format, value);
    // A comment must not contain "--".
    const bool in_comment = format == body_format::markup && ends_in_xml_comment(body);
    body += in_comment ? replace_each(value, "-", "&#45;") : value;
  }
  // Remove the final newline that editors add, because it would become part of a form's last value.
  return format == body_format::form ? std::string(trim_right(body)) : body;
}

std::vector<std::string> template_fields(const std::string& body_template) {
  std::vector<std::string> names;
  const auto parts = parse_template(body_template);
  if (!parts) return names;
  for (const template_part& part : *parts) {
    const bool is_new = !part.field.empty() && std::ranges::count(names, part.field) == 0;
    if (is_new) names.push_back(part.field);
  }
  return names;
}

std::string newer_template_feature(const std::string& text) {
  const auto parts = parse_template(text);
  if (!parts) return "";
  for (const template_part& part : *parts) {
    const bool newer = part.holder != nullptr ? part.holder->newer : !part.field.empty();
    if (newer) return "the placeholder " + excerpt(part.text);
  }
  const bool refused = starts_with_bracket(text) && json_mistake_in(*parts);
  return refused ? "text templates that begin with a bracket" : "";
}

}  // namespace oklog::output
