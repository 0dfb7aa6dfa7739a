#include "output/notify_text.h"

#include <algorithm>
#include <array>

#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/output/notify.h"
#include "oklog/query/line_groups.h"
#include "oklog/query/terminal.h"

namespace oklog::output {
namespace {

constexpr std::string_view test_name_suffix = " (test)";
constexpr std::size_t headline_bytes_max = 1000;  // PagerDuty limits a summary to 1,024.
constexpr std::size_t headline_value_bytes_max = 256;
// Text is never shortened below this length, because the remainder would be useless.
constexpr std::size_t shortened_bytes_min = 160;

// Truncates text at a character boundary and adds an ellipsis, using at most `bytes_max` bytes.
std::string cut_with_ellipsis(std::string text, std::size_t bytes_max) {
  constexpr std::string_view ellipsis = "…";
  if (text.size() <= bytes_max) return text;
  std::size_t end = bytes_max - ellipsis.size();
  while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xc0U) == 0x80) --end;
  return text.substr(0, end).append(ellipsis);
}

// Returns the rule's name without the suffix that a test notice may already have added.
std::string plain_rule_name(const notice& n) {
  return n.rule.substr(0, n.test ? n.rule.find(test_name_suffix) : n.rule.npos);
}

// An underscore within a word is not markup.
bool has_chat_markup(std::string_view text) {
  for (std::size_t at = text.find('_'); at != text.npos; at = text.find('_', at + 1)) {
    if (at == 0 || !is_alphanumeric(text[at - 1])) return true;
  }
  return text.find_first_of("[]<>*~`|\\") != text.npos || text.contains("://") ||
         text.contains("www.");
}

// Chat services show inline code literally, so a value that could be markup becomes inline code.
std::string headline_value(std::string_view value, bool for_chat) {
  std::string text = cut_with_ellipsis(printable(value), headline_value_bytes_max);
  if (!for_chat || !has_chat_markup(text)) return text;
  return "`" + without_links(replace_each(std::move(text), "`", "'")) + "`";
}

// Returns text such as ", host web1" or ", entry 1.2.3.4, host web1".
std::string about_whom(const notice& n, bool for_chat) {
  std::string entry = n.entry.empty() ? "" : ", entry " + headline_value(n.entry, for_chat);
  if (n.field.empty() || !n.problem.empty()) return entry;
  for (const auto& [field, value] : split_combined(n.field, n.value)) {
    entry.append(", ").append(field).append(" ");
    entry += headline_value(value.value_or("(none)"), for_chat);
  }
  return entry;
}

std::string why_unjudged(const notice& n) {
  const std::string text = join_with(n.missing, "; ");
  return text.empty() ? "no node responded" : text;
}

std::string why_firing(const notice& n) {
  if (n.problem == "unjudged") {
    return "the rule cannot check for missing lines: " + why_unjudged(n);
  }
  if (n.problem == "excess") {
    return "too many alerts are firing, or the rule is tracking too many values. Additional alerts "
           "are not reported";
  }
  std::string text = n.condition;
  if (n.of_shapes) {
    text = std::to_string(n.count) + (n.count == 1 ? " new pattern" : " new patterns");
    const bool cut = n.count > n.lines.size();
    if (cut) text += ", of which " + std::to_string(n.lines.size()) + " are shown";
  } else if (n.count > 0)
    text.insert(0, std::to_string(n.count) + (n.count == 1 ? " line, " : " lines, "));
  if (!n.missing.empty()) text += ". This result may be partial: " + join_with(n.missing, "; ");
  return text;
}

std::string seconds_between(wall_time from, wall_time to) {
  return format_duration(std::max<duration>(std::chrono::seconds(0),
                                            std::chrono::round<std::chrono::seconds>(to - from)));
}

// Uses a code block, because most chat services do not interpret markup inside one.
std::string as_code_block(const std::vector<std::string>& lines) {
  std::string text;
  for (const std::string& line : lines) text += "\n" + printable_text(line);
  return "\n```" + replace_each(std::move(text), "```", "'''") + "\n```";
}

std::string whole_headline(const notice& n, bool for_chat) {
  const std::string who = plain_rule_name(n) + about_whom(n, for_chat);
  const char* const state = n.test ? "Test: " : n.reminder ? "Still firing: " : "Firing: ";
  if (n.fires) return state + who + ": " + why_firing(n);
  if (n.replaced) return "Resolved: " + who + ": the rule was replaced";
  const std::string after = ", after " + seconds_between(n.since, n.until);
  if (!n.reason.empty()) return "Resolved: " + who + after + ", because " + n.reason;
  if (n.problem == "unjudged")
    return "Resolved: " + who + ": the rule can be evaluated again" + after;
  if (n.problem == "excess")
    return "Resolved: " + who + ": the rule is within its limits again" + after;
  return "Resolved: " + who + after;
}

// Truncates a text. If that would remove a quote's match, the text before the match is cut instead.
std::string cut_around_match(std::string text, std::size_t bytes_max) {
  const std::size_t match = text.find(match_mark);
  if (match != text.npos && match > bytes_max / 3) {
    const std::size_t excess = std::min(text.size() - bytes_max, match - bytes_max / 3);
    text = cut_with_ellipsis(text.substr(0, match), match - excess) + text.substr(match);
  }
  return cut_with_ellipsis(std::move(text), bytes_max);
}

// Removes the least important part of the notice. Returns false if nothing more can be removed.
bool shorten_once(notice& n) {
  if (!n.changes.empty()) {
    const auto detailed = std::find_if(n.changes.rbegin(), n.changes.rend(), [](const auto& one) {
      return one.contains('\n');
    });
    if (detailed == n.changes.rend()) {
      n.changes.pop_back();
    } else {
      detailed->resize(detailed->find('\n'));
    }
    return true;
  }
  std::vector<std::string*> texts{&n.value, &n.entry};
  for (std::string& line : n.lines) texts.push_back(&line);
  for (std::string& quote : n.quotes) texts.push_back(&quote);
  for (auto& field : n.fields) texts.push_back(&field.second);
  std::string& longest = *std::ranges::max(texts, {}, [](auto* text) { return text->size(); });
  if (longest.size() > shortened_bytes_min) {
    longest = cut_around_match(longest, longest.size() * 3 / 4);
    return true;
  }
  if (n.lines.empty()) return false;
  // Drop the oldest line or the last pattern.
  n.lines.erase(n.of_shapes ? n.lines.end() - 1 : n.lines.begin());
  if (!n.quotes.empty() && !n.of_shapes) n.quotes.erase(n.quotes.begin());
  return true;
}

}  // namespace

std::string notice_name(const notice& n) {
  return plain_rule_name(n).append(n.test ? test_name_suffix : "");
}

std::string notice_id(const notice& n) {
  return n.test ? "test-" + n.id : n.id;
}

std::string headline(const notice& n) {
  return cut_with_ellipsis(whole_headline(n, false), headline_bytes_max);
}

std::string chat_headline(const notice& n) {
  return cut_with_ellipsis(whole_headline(n, true), headline_bytes_max);
}

std::vector<std::string> quoted_lines(const notice& n) {
  std::vector<std::string> lines = n.lines;
  for (std::size_t i = 0; i < lines.size() && i < n.quotes.size(); ++i) {
    if (!n.quotes[i].empty()) lines[i] = replace_each(n.quotes[i], {&match_mark, 1}, "");
  }
  return lines;
}

std::string full_text(const notice& n) {
  std::string text = chat_headline(n);
  if (n.fires && !n.lines.empty()) text += as_code_block(quoted_lines(n));
  if (!n.changes.empty()) text += "\nWhat changed:" + as_code_block(n.changes);
  if (!n.link.empty()) text += "\n" + n.link;
  return text;
}

notice shortened_until(const notice& whole, const std::function<bool(const notice&)>& fits) {
  for (const bool with_link : {true, false}) {
    notice n = whole;
    if (!with_link) n.link.clear();
    do {
      if (fits(n)) return n;
    } while (shorten_once(n));
  }
  return whole;
}

notice halved(const notice& whole, const std::function<std::size_t(const notice&)>& size) {
  const std::size_t bytes_max = size(whole) / 2;
  // The value and the entry identify the alert, so they are never shortened here.
  const auto identified = [&whole](notice n) {
    n.value = whole.value;
    n.entry = whole.entry;
    return n;
  };
  notice n = whole;
  while (size(identified(n)) > bytes_max) {
    // The newest line and the link are removed only if nothing else could be removed.
    notice next = n;
    const bool is_minimal = !shorten_once(next);
    if (is_minimal) next.link.clear();
    const bool is_costly = next.lines.empty() != n.lines.empty() || next.link != n.link;
    if (is_costly && size(identified(n)) < size(whole)) break;
    n = std::move(next);
    if (is_minimal) break;
  }
  return identified(n);
}

std::string printable_text(std::string_view text) {
  std::string out;
  for (const std::string_view line : split(trim_right(text, "\r\n"), '\n')) {
    append_printable(out, line);
    out += '\n';
  }
  out.pop_back();
  return out;
}

std::string without_mentions(std::string_view text) {
  constexpr std::string_view zero_width_space = "\u200b";
  constexpr auto mention_starts = std::to_array<std::string_view>({
      "@everyone", "@here",  // Discord recognises these even within a word.
      "<!", "<@",            // Mattermost expands Slack's forms even in a code block.
      "&#", "&commat;",      // Mattermost decodes character references first.
      "<users/",             // Google Chat
      "<at",                 // Microsoft Teams
      "tg://",               // Telegram
  });
  const std::string folded = fold_ascii(text);
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::string_view rest = std::string_view(folded).substr(at);
    // An e-mail address is not a mention, so it stays intact.
    const bool names_user = text[at] == '@' && (at == 0 || !is_alphanumeric(text[at - 1]));
    const auto begins_here = [rest](std::string_view start) { return rest.starts_with(start); };
    out += text[at];
    if (rest.substr(1).starts_with(zero_width_space)) continue;
    if (names_user || std::ranges::any_of(mention_starts, begins_here)) out += zero_width_space;
  }
  return out;
}

std::string without_links(std::string text) {
  text = replace_each(replace_each(std::move(text), "](", "]\u200b("), "][", "]\u200b[");
  return replace_each(std::move(text), "<", "<\u200b");
}

std::string joined_lines(const std::vector<std::string>& lines) {
  return join_with(lines, "\n");
}

std::string replace_each(std::string text, std::string_view what, std::string_view by) {
  for (std::size_t at = 0; (at = text.find(what, at)) != text.npos; at += by.size()) {
    text.replace(at, what.size(), by);
  }
  return text;
}

}  // namespace oklog::output
