#include "features/fleet/selection.h"

#include <algorithm>

#include "oklog/base/ascii.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/text.h"
#include "oklog/document/refusals.h"
#include "oklog/query/terminal.h"

namespace oklog::fleet {
namespace {

constexpr std::size_t tag_bytes_max = 64;
constexpr std::size_t pattern_bytes_max = 255;

bool tag_character(char c) {
  return is_alphanumeric(c) || std::string_view("_.:/-").find(c) != std::string_view::npos;
}

bool same(std::string_view a, std::string_view b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [](char x, char y) { return fold_ascii(x) == fold_ascii(y); });
}

// Matches a glob. It backtracks only to the last `*`, so no pattern takes exponential time.
bool fits(std::string_view pattern, std::string_view text) {
  std::size_t p = 0;
  std::size_t t = 0;
  std::size_t star = pattern.npos;
  std::size_t behind_star = 0;  // An offset into `text`.
  while (t < text.size()) {
    if (p < pattern.size() && pattern[p] == '*') {
      star = p++;
      behind_star = t;
    } else if (p < pattern.size() &&
               (pattern[p] == '?' || fold_ascii(pattern[p]) == fold_ascii(text[t]))) {
      ++p;
      ++t;
    } else if (star != pattern.npos) {
      p = star + 1;
      t = ++behind_star;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('*', p) == pattern.npos;
}

// Returns true if `holds` is true for every part of a combined tag such as "web+eu".
template <class Fn>
bool all_parts(std::string_view tag, Fn holds) {
  for (;;) {
    const std::size_t plus = std::min(tag.find('+'), tag.size());
    if (!holds(tag.substr(0, plus))) return false;
    if (plus == tag.size()) return true;
    tag.remove_prefix(plus + 1);
  }
}

bool has_tag(const agent_facts& agent, std::string_view tag) {
  return std::any_of(agent.tags.begin(), agent.tags.end(),
                     [tag](const std::string& own) { return same(own, tag); });
}

result<> check_pattern(const std::string& pattern) {
  const bool plain = std::all_of(pattern.begin(), pattern.end(), [](char c) {
    return static_cast<unsigned char>(c) > ' ' && c != ',' && c != 0x7f;
  });
  if (!pattern.empty() && pattern.size() <= pattern_bytes_max && plain) return {};
  return document::invalid_host.with({{"member", "hosts"}, {"host", excerpt(pattern, 64)}});
}

}  // namespace

bool valid_tag(std::string_view tag) {
  if (tag.empty() || tag.size() > tag_bytes_max) return false;
  return is_alphanumeric(tag.front()) && std::all_of(tag.begin(), tag.end(), tag_character);
}

bool selects(const selection& which, const agent_facts& agent) {
  return std::any_of(which.tags.begin(), which.tags.end(),
                     [&](const std::string& tag) {
                       return all_parts(tag,
                                        [&](std::string_view one) { return has_tag(agent, one); });
                     }) ||
         std::any_of(which.hosts.begin(), which.hosts.end(), [&](const std::string& pattern) {
           return fits(pattern, agent.host) || fits(pattern, agent.id);
         });
}

result<> check_selection(const selection& which) {
  if (which.tags.size() > selected_max || which.hosts.size() > selected_max) {
    return invalid_key(which.tags.size() > selected_max ? "tags" : "hosts",
                       "at most " + std::to_string(selected_max) + " are allowed");
  }
  for (const std::string& tag : which.tags) {
    if (all_parts(tag, valid_tag)) continue;
    return document::invalid_tag.with({{"member", "tags"}, {"tag", excerpt(tag, 64)}});
  }
  for (const std::string& pattern : which.hosts) {
    TRY(check_pattern(pattern));
  }
  return {};
}

}  // namespace oklog::fleet
