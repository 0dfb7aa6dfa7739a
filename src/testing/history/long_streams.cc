#include "testing/history/long_streams.h"

#include "testing/history/load.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

// A stream needs time to notice a broken connection and to catch up, so a line is only due this
// long after it was acknowledged and after the stream last reported a gap.
constexpr duration delivery_time = 40s;
constexpr duration stream_lifetime = 90s;
constexpr std::uint64_t opening_interval_ms_max = 16'000;
// A stream may skip lines that arrive ten minutes after their timestamps. Half of that period is
// left for clock skew.
constexpr duration live_age_max = 5min;

}  // namespace

long_streams::long_streams(sim::world& world, fleet& nodes, questions& checker, const plan& p,
                           ledger& book, demanding_figures& figures,
                           std::function<void(std::string)> report_failure)
    : world_(world),
      nodes_(nodes),
      checker_(checker),
      plan_(p),
      book_(book),
      figures_(figures),
      report_failure_(std::move(report_failure)),
      random_(p.seed ^ 0x7374726d) {}

env::awaitable<void> long_streams::run() {
  env::task_group tasks(world_.loop());
  while (true) {
    co_await world_.loop().sleep(std::chrono::milliseconds(random_.below(opening_interval_ms_max)));
    const bool stopped = co_await env::is_cancelled();
    if (stopped || stopping_) break;
    if (const auto node = nodes_.some_store(random_)) tasks.spawn(follow(*node));
  }
  co_await tasks.join();
}

env::awaitable<void> long_streams::follow(std::size_t node) {
  stream s;
  s.node = node;
  if (random_.chance(1, 2)) s.query.needle = load::word(random_.next());
  s.start = s.last_gap = checker_.begin();
  s.start_clock = nodes_.host(node).env().clock.now();
  const std::string target = "/store/stream?summary=1&from=100h" + s.query.choice();
  auto receiving = receive(s, nodes_.url(node, target));
  const auto ended =
      co_await env::with_timeout(world_.loop(), stream_lifetime, "a stream", std::move(receiving));
  if (ended || ended.error().code != errc::corruption) co_return;
  report_failure_("the stream " + target + " that " + text_of(node) + " opened at " +
                  format_duration(s.start) + " is wrong: " + ended.error().what +
                  "; its summary: " + s.summary);
}

env::awaitable<result<>> long_streams::receive(stream& s, std::string url) {
  http::client client(nodes_.asker());
  CO_TRY_LET(auto response, co_await client.get(url));
  if (response.status() != 200) co_return result<>{};
  json header = json::object();
  header["coverage"] = std::string(response.header("X-Oklog-Coverage").value_or(""));
  note_summary(s, header);
  std::string pending;
  while (true) {
    CO_TRY_LET(const auto piece, co_await response.next());
    if (!piece) co_return result<>{};
    pending += *piece;
    std::size_t begin = 0;
    for (std::size_t end = record_end(pending); end != pending.npos;) {
      const std::string_view text = std::string_view(pending).substr(begin, end + 1 - begin);
      const bool is_summary = text.starts_with("{\"coverage\"");
      if (is_summary) note_summary(s, parse_json(text));
      CO_TRY(is_summary || text == "\n" ? check_heartbeat(s) : note_line(s, text));
      begin = end + 1;
      end = record_end(pending, begin);
    }
    pending.erase(0, begin);
  }
}

void long_streams::note_summary(stream& s, const json& summary) {
  if (s.says.coverage == claim::partial || !s.says.unreachable.empty()) {
    s.last_gap = world_.elapsed();
  }
  reply r;
  r.status = 200;
  s.says = checker_.claim_of(s.node, s.start, with_summary(std::move(r), summary));
  // A report of late lines excuses only those lines, which are not required anyway.
  const json& gaps = list_in(summary, "missing_details");
  const auto is_late = [](const json& gap) { return text_in(gap, "kind") == "late_lines"; };
  if (!gaps.empty() && std::ranges::all_of(gaps, is_late)) {
    s.says.coverage = claim::complete;
    s.says.gives_up = !list_in(summary, "given_up").empty();
  }
  s.summary = text_in(summary, "coverage") + " " + list_in(summary, "missing").dump();
  nodes_.asker().log.info("stream", {{"at", text_of(s.node)},
                                     {"opened", format_duration(s.start)},
                                     {"lines", s.lines.size()},
                                     {"summary", s.summary}});
}

result<> long_streams::note_line(stream& s, std::string_view text) {
  TRY_LET(const auto lines, read_lines(s.texts.emplace_back(text)));
  TRY(check_sound(s.query, lines, book_));
  // Coverage can still get worse, so only the erasures that this node knew are binding.
  TRY(check_hidden({.knew = s.says.knew}, s.start, lines, book_));
  const answer_line& line = s.lines.emplace_back(lines.at(0));
  if (++s.times_received[line.id] <= 1 + book_.line_of(line.id)->repeats) return {};
  // Beyond the limit on its memory, a stream may repeat lines if it reports that.
  if (s.lines.size() <= plan_.settings.stream_memory_max) {
    return fail(errc::corruption, "it repeats " + format(line.id));
  }
  if (!s.first_repeat) s.first_repeat = world_.elapsed();
  return {};
}

result<> long_streams::check_heartbeat(stream& s) {
  const duration due = checker_.begin() - delivery_time;
  if (s.says.coverage != claim::complete) return {};
  if (s.first_repeat && *s.first_repeat < due) {
    return fail(errc::corruption, "it repeated a line at " + format_duration(*s.first_repeat) +
                                      ", and does not report that");
  }
  if (due < s.last_gap) return {};
  ++figures_.stream_checks;
  TRY(check_complete(s.query, s.says, s.start, s.lines, book_));
  question live = s.query;
  live.from = ulid::lowest(static_cast<std::uint64_t>(unix_ms(s.start_clock - live_age_max)));
  return check_complete(live, s.says, due, s.lines, book_);
}

}  // namespace oklog::history
