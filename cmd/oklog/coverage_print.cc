#include "cmd/oklog/coverage_print.h"

#include <algorithm>
#include <string>

#include "cmd/oklog/flags.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/source_print.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

void list(const std::string& text, const std::vector<std::string>& sentences) {
  (void)say(running_verb(), listed(text, sentences), exit_error);
}

}  // namespace

std::string listed(std::string text, const std::vector<std::string>& sentences) {
  text += ":";
  for (const std::string& s : sentences) text += "\n  " + printable(s);
  return text;
}

coverage_state state_named(std::string_view text) {
  for (const coverage_state s : {coverage_state::full, coverage_state::degraded}) {
    if (text == name(s)) return s;
  }
  return coverage_state::partial;
}

void say_given_up(const char* verb, const coverage& c) {
  static std::vector<std::string> said;
  for (const std::string& s : c.given_up) {
    if (std::ranges::count(said, s) == 0) (void)say(verb, printable(s), exit_done);
  }
  said = gap_sentences(c.given_up);
}

void say_coverage(const coverage& c) {
  say_given_up(running_verb(), c);
  if (c.since) (void)say(running_verb(), c.since_sentence(), exit_error);
  if (c.state == coverage_state::partial) {
    std::vector<std::string> missing = gap_sentences(c.missing);
    if (missing.empty()) missing.emplace_back("the store did not report which lines are missing");
    list("the result is partial, so some lines may be missing", missing);
  } else if (c.may_lack_lines()) {
    coverage_gaps gaps = c.unreachable_ingesters();
    for (const coverage_gap& gap : c.missing) {
      if (std::ranges::count(gaps, gap.node, &coverage_gap::node) == 0) gaps.push_back(gap);
    }
    list("the result has all replicated lines, but may lack others", gap_sentences(gaps));
  } else if (c.state == coverage_state::degraded) {
    list("the result is complete, although some nodes did not respond", gap_sentences(c.missing));
  }
}

bool status_can_help(const coverage& c) {
  const auto is_of_query = [](const coverage_gap& gap) {
    return gap.kind == gap_kind::unknown_labels || gap.kind == gap_kind::erasure ||
           gap.kind == gap_kind::context_limit || gap.kind == gap_kind::bucket_limit;
  };
  return c.missing.empty() || !std::ranges::all_of(c.missing, is_of_query);
}

void say_bucket_left_out(const char* verb, coverage& c, std::string_view advice) {
  if (!c.on_disks_since) return;
  std::string text = "lines from before " + format_rfc3339(*c.on_disks_since) +
                     " are in the bucket, which was not searched";
  if (!advice.empty()) text.append("; ").append(advice);
  (void)say(verb, text, exit_done);
  if (c.since <= c.on_disks_since) c.since.reset();
}

void say_sources(const coverage& c, wall_time now) {
  if (!c.sources || (!c.sources->lags() && !stderr_is_terminal())) return;
  const std::string text = sources_text(*c.sources, now);
  if (!text.empty()) (void)say(running_verb(), text, exit_done);
}

}  // namespace oklog::cmd
