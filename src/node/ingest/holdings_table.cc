#include "node/ingest/holdings_table.h"

#include <algorithm>
#include <utility>

#include "oklog/base/text.h"

namespace oklog::node {

void holdings_table::hear(received_backlog one) {
  const auto known = agents_.find(one.said.agent);
  if (known != agents_.end()) {
    received_backlog& before = known->second;
    // Discard the old times if the newer report shows that the agent's clock was set back.
    constexpr std::uint64_t set_back_ms = 10'000;
    const bool is_later = one.heard >= before.heard;
    session::holdings& older = is_later ? before.said : one.said;
    const session::holdings& newer = is_later ? one.said : before.said;
    if (newer.at_ms + set_back_ms < older.at_ms) older.at_ms = older.until_ms = 0;
    before.said.add(one.said);
    if (one.heard < before.heard) return;
    before.by = one.by;
    before.heard = one.heard;
    return;
  }
  if (agents_.size() >= agents_max) {
    const auto by_silence = [](const auto& a, const auto& b) {
      return a.second.heard < b.second.heard;
    };
    const auto longest = std::min_element(agents_.begin(), agents_.end(), by_silence);
    if (longest->second.heard >= one.heard) return;
    agents_.erase(longest);
  }
  std::string id = one.said.agent;
  agents_.emplace(std::move(id), std::move(one));
}

void holdings_table::forget_silent(boot_time now) {
  std::erase_if(agents_, [now](const auto& a) {
    return now - a.second.heard >= (a.second.said.leaving ? leaving_kept_for : kept_for);
  });
}

std::string format(const received_backlog& one, boot_time now) {
  const auto ago = std::chrono::duration_cast<std::chrono::milliseconds>(now - one.heard);
  return format(one.by) + ' ' + std::to_string(ago.count()) + ' ' + format(one.said);
}

result<received_backlog> parse_heard_holdings(std::string_view line, boot_time now) {
  const error wrong = fail(errc::invalid, "expected ULID, milliseconds and HELD");
  const std::size_t first = line.find(' ');
  const std::size_t second = first == line.npos ? first : line.find(' ', first + 1);
  if (second == line.npos) return wrong;
  received_backlog one;
  TRY_LET(one.by, parse_ulid(line.substr(0, first)));
  const auto ago_ms = parse_number<std::uint64_t>(line.substr(first + 1, second - first - 1));
  if (!ago_ms) return wrong;
  const auto longest =
      std::chrono::duration_cast<std::chrono::milliseconds>(2 * holdings_table::kept_for);
  one.heard = now - std::chrono::milliseconds(
                        std::min(*ago_ms, static_cast<std::uint64_t>(longest.count())));
  TRY_LET(one.said, session::parse_holdings(line.substr(second + 1)));
  return one;
}

}  // namespace oklog::node
