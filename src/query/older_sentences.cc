// The phrases in this file are those of released versions. Do not update them when you reword a
// message.
#include "oklog/query/older_sentences.h"

#include <algorithm>
#include <array>

#include "oklog/base/text.h"
#include "oklog/base/time.h"

namespace oklog {
namespace {

struct older_phrase {
  std::string_view words;
  gap_kind kind;
};

// The first phrase that occurs in a sentence determines its kind.
constexpr auto older_phrases = std::to_array<older_phrase>({
    {"the drop rule", gap_kind::drop_rule},
    {" declared lost by an operator", gap_kind::lost},
    {"that no other node knows about", gap_kind::unknown_nodes},
    {"another directory is in its place", gap_kind::node_replaced},
    {" has been down since ", gap_kind::node_down},
    {" has not been seen for a day", gap_kind::node_down},
    {" left the cluster at ", gap_kind::node_left},
    {"lines with unknown labels are left out", gap_kind::unknown_labels},
    {"lines were erased during the query", gap_kind::erasure},
    {"context: more than fits one answer", gap_kind::context_limit},
    {"(-bucket.query-max)", gap_kind::bucket_limit},
    {"lines that came in over ten minutes after their date", gap_kind::late_lines},
});

// Returns the word that follows `words`, without trailing punctuation, or an empty string.
std::string_view word_after(std::string_view sentence, std::string_view words) {
  const std::size_t at = sentence.find(words);
  if (at == sentence.npos) return {};
  sentence.remove_prefix(at + words.size());
  return trim_right(take_until(sentence, ' '), ",:");
}

std::uint64_t time_after(std::string_view sentence, std::string_view words) {
  const auto time = parse_rfc3339(word_after(sentence, words));
  return time ? static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(*time), 0)) : 0;
}

}  // namespace

coverage_gap older_gap(const std::string& sentence) {
  coverage_gap gap{gap_kind::other, sentence};
  for (const auto& [words, kind] : older_phrases) {
    if (sentence.find(words) == sentence.npos) continue;
    gap.kind = kind;
    gap.down_since_ms = std::max(time_after(sentence, " has been down since "),
                                 time_after(sentence, " left the cluster at "));
    break;
  }
  // A sentence about a node begins like "store ID (NAME) at HOST:PORT" or "ingester HOST:PORT".
  for (const std::string role : {"store", "ingester"}) {
    if (!sentence.starts_with(role + " ")) continue;
    gap.role = role;
    const std::string_view subject = word_after(sentence, role + " ");
    (subject.find(':') == subject.npos ? gap.node : gap.address) = subject;
    const std::string_view address = word_after(sentence, " at ");
    if (!gap.node.empty() && !parse_rfc3339(address)) gap.address = address;
  }
  if (const std::size_t at = sentence.find(" that it received "); at != sentence.npos) {
    const std::string_view range = std::string_view(sentence).substr(at);
    gap.from_ms = time_after(range, " between ");
    gap.to_ms = std::max(time_after(range, " and "), time_after(range, " up to "));
  }
  return gap;
}

error_cause older_cause(unsigned status, std::string_view sentence) {
  // Versions before 0.4.0 do not send a code for unknown routes.
  if (status == 405 || (status == 404 && sentence == "there is nothing at this path")) {
    return {"unknown_route"};
  }
  const std::string_view name = trim_right(word_after(sentence, "an erasure does not take '"), "'");
  if (name.empty()) return {};
  return {causes::unknown_parameter, {{"name", std::string(name)}}};
}

error with_older_key(error e) {
  if (!error_position_of(e).key.empty()) return e;
  const std::string message = e.what;
  if (message.starts_with("template, ")) return blame_key("template", std::move(e));
  const std::size_t colon = message.find(": ");
  const std::string key = message.substr(0, colon);
  const bool is_key = key.find(' ') == key.npos || key.starts_with("panel ");
  if (colon != message.npos && is_key) {
    e.what.erase(0, colon + 2);
    return at_key(key, std::move(e));
  }
  if (message.find("setting") != message.npos) return blame_key("settings", std::move(e));
  return message.find("://") == message.npos ? e : blame_key("notify", std::move(e));
}

}  // namespace oklog
