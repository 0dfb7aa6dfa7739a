#include "cmd/oklog/source_print.h"

#include "cmd/oklog/human.h"
#include "cmd/oklog/printer.h"
#include "oklog/base/text.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

// Formats a time in the local time zone, and includes the date unless it is today.
std::string moment(wall_time at, wall_time now) {
  const auto shown = [](wall_time t) {
    return format_local(static_cast<std::uint64_t>(unix_ms(t)));
  };
  constexpr std::size_t day = 10;  // The length of the date in 2026-12-22T12:03:04.
  constexpr std::size_t time = 8;
  const std::string text = shown(at);
  const std::string clock = text.substr(day + 1, time);
  const bool today = text.substr(0, day) == shown(now).substr(0, day);
  return today ? clock : text.substr(0, day) + " " + clock;
}

std::string text_of(const source_coverage::holder& h, wall_time now) {
  const std::string host = printable(h.host);
  if (!h.until && h.lines == 0) return host + " does not report its progress";
  std::string text = host;
  if (h.lines > 0) {
    text += " has not yet delivered " + with_commas(h.lines) + (h.lines == 1 ? " line" : " lines");
    if (h.until) text += " written since " + moment(*h.until, now);
  } else {
    text += " has delivered lines only up to " + moment(*h.until, now);
  }
  return h.silent ? text + " (its agent has not reported recently)" : text;
}

}  // namespace

std::string sources_text(const source_coverage& s, wall_time now) {
  if (s.hosts == 0) return "";
  std::string text;
  if (s.until && s.complete > 0) {
    const bool all = s.complete == s.hosts;
    text = "the result is complete";
    if (!s.to_the_end) text += (s.late ? " only up to " : " up to ") + moment(*s.until, now);
    text += all && s.hosts > 2 ? " for all " : " for ";
    text += all && s.hosts == 2 ? "both" : with_commas(s.complete);
    if (!all) text += " of " + with_commas(s.hosts);
    text += s.hosts == 1 ? " host" : " hosts";
    if (!s.late_hosts.empty()) {
      text += s.late_hosts.size() == s.complete ? " (" : " (furthest behind: ";
      text += printable(join_with(s.late_hosts, ", ")) + ")";
    }
  }
  for (const source_coverage::holder& h : s.holding) {
    text += (text.empty() ? "" : "; ") + text_of(h, now);
  }
  if (s.more > 0) text += "; and " + with_commas(s.more) + " more";
  return text;
}

}  // namespace oklog::cmd
