#include "testing/history/agent_claims.h"

#include <algorithm>
#include <utility>

#include "testing/history/answers.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

constexpr duration claims_wait = 90s;
constexpr std::uint64_t claims_pause_ms = 3000;  // The average pause between queries.
// Agents do not correct clock errors of up to 100 ms, and timestamps are rounded to milliseconds.
constexpr std::int64_t uncorrected_ms = 101;
constexpr std::int64_t jump_ms_max = std::int64_t{2} * 240'000;

// Returns the time up to which the result claims to have all lines of `host`, if any. A result that
// reports too few hosts is ambiguous, because a newly started node may not know all hosts yet.
std::optional<wall_time> claimed_until(const source_coverage& s, const std::string& host,
                                       std::size_t hosts) {
  for (const source_coverage::holder& h : s.holding) {
    if (h.host == host) return h.until;
  }
  return s.more == 0 && s.hosts >= hosts ? s.until : std::nullopt;
}

}  // namespace

agent_claims::agent_claims(sim::world& world, fleet& nodes, disk_judge& disks,
                           const agents& writers, const plan& p, const ledger& book,
                           std::function<void(std::string)> wrong)
    : world_(world),
      nodes_(nodes),
      disks_(disks),
      writers_(writers),
      plan_(p),
      book_(book),
      wrong_(std::move(wrong)),
      random_(p.seed ^ 0x636c61696d) {}

// Agents synchronize with the ingesters' clocks, which may themselves be wrong.
std::int64_t agent_claims::clock_errors_ms() const {
  std::int64_t most = uncorrected_ms;
  for (const duration d : plan_.skews) most = std::max<std::int64_t>(most, std::abs(d / 1ms));
  return most + (plan_.has(fault::jump) ? jump_ms_max : 0);
}

std::string agent_claims::broken_by(std::size_t machine, const coverage& says,
                                    const std::set<std::uint64_t>& accounted_for) const {
  const std::string& host = writers_.name(machine);
  const auto until = claimed_until(*says.sources, host, writers_.size());
  if (!until) return "";
  const std::int64_t errors_ms = clock_errors_ms();
  const std::int64_t since_ms = says.since ? unix_ms(*says.since) + errors_ms : 0;
  for (const agents::written_line& w : writers_.written(machine)) {
    const bool claimed = w.ms + errors_ms < unix_ms(*until) && w.ms > since_ms;
    const sent_line& line = book_[w.line];
    if (!claimed || accounted_for.contains(w.line) || line.released || line.given_up) continue;
    if (book_.may_be_erased(line) || book_.may_be_dropped(w.line)) continue;
    // An ingester that reaches too few stores cannot tell that its clock is weeks ahead.
    const auto is_ahead = [&until](const sent_line::record& record) {
      return std::cmp_greater(record.id.ms(), unix_ms(*until));
    };
    if (plan_.has(fault::clock_ahead) && std::ranges::any_of(line.records, is_ahead)) continue;
    return "an answer claims all of " + host + " up to " + format_rfc3339(*until) +
           ", and lacks \"" + line.text.substr(0, 30) + "\", written at " +
           format_rfc3339(from_unix_ms(w.ms)) +
           (line.records.empty() ? "" : " and stored as " + format(line.records.back().id));
  }
  return "";
}

env::awaitable<void> agent_claims::ask(std::size_t node) {
  const std::string target = "/store/query?summary=1&to=now&from=" + format(ulid_min);
  // A result cannot include or report the queue of an ingester that started while it was cut off,
  // because the other nodes do not know that it is running (rule K19).
  std::set<std::uint64_t> accounted_for = disks_.unheard_lines();
  const reply r = co_await nodes_.ask(http::method::get, nodes_.url(node, target), claims_wait);
  const std::size_t last = r.body.rfind("{\"coverage\"");
  if (r.status != 200 || last == r.body.npos) co_return;
  const auto said = parse_summary(std::string_view(r.body).substr(last, r.body.size() - last - 1));
  if (!said || !said->covered.sources || said->covered.may_lack_lines()) co_return;
  const auto lines = read_lines(std::string_view(r.body).substr(0, last));
  if (!lines) co_return;
  for (const answer_line& l : *lines) {
    if (const auto n = book_.identify(l.text)) accounted_for.insert(*n);
  }
  for (std::size_t i = 0; i < writers_.size(); ++i) {
    if (claimed_until(*said->covered.sources, writers_.name(i), writers_.size())) ++made_;
    const std::string broken = broken_by(i, said->covered, accounted_for);
    if (!broken.empty()) wrong_("n" + std::to_string(node) + ": " + broken);
  }
}

env::awaitable<void> agent_claims::ask_for_ever() {
  while (writers_.size() > 0) {
    co_await world_.loop().sleep(std::chrono::milliseconds(random_.below(2 * claims_pause_ms)));
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    const std::size_t node = random_.below(nodes_.size());
    if (cluster::has_store(nodes_.role(node)) && nodes_.serves(node)) co_await ask(node);
  }
}

}  // namespace oklog::history
