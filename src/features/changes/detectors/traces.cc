#include "features/changes/detectors/traces.h"

#include <map>
#include <set>

#include "features/changes/line_heading.h"
#include "oklog/base/text.h"
#include "query/patterns/stack_trace.h"

namespace oklog::changes {
namespace {

constexpr std::size_t trace_leads_max = 24;
constexpr std::size_t trace_leads_of_service_max = 4;
constexpr std::size_t trace_patterns_max = 200;
constexpr double explaining_lines_max = 20;  // Per pattern and time bucket.

// Loggers pad their headings too, so a few spaces after a heading are not an indentation.
bool is_inside_trace(std::string_view line) {
  const std::string_view text = without_heading(line);
  if (trim(text).empty() || text.starts_with('\t')) return true;
  return text.starts_with(text.size() == line.size() ? " " : "    ") &&
         !begins_with_exception_name(text);
}

bool announces_traceback(std::string_view text) {
  return without_heading(text).find("Traceback (most recent call last):") != text.npos;
}

bool is_about_pattern(const candidate& c) {
  return !c.shapes.empty() && c.facts.kind != finding_kind::silent;
}

// Selects the candidates' lines, and the other lines that may introduce or explain their traces.
trace_lead lead_for_span(const scene& all, const service_scene& s, int span,
                         const std::set<std::size_t>& candidate_shapes) {
  trace_lead lead{&s, probe_of(choice_of(all, &s, {span, span + 1}))};
  std::string ids;
  std::size_t patterns = 0;
  for (std::size_t i = 0; i < s.shapes.size() && patterns < trace_patterns_max; ++i) {
    const pattern_interval_counts& shape = s.counts->shapes[i];
    if (s.shapes[i].at(span) == 0) continue;
    const bool is_rare = s.shapes[i].in({0, s.times.range.end}) <= explaining_lines_max;
    const bool may_explain =
        s.shapes[i].at(span) <= explaining_lines_max &&
        (shape.level >= line_level::error || begins_with_exception_name(shape.text) ||
         (shape.level == line_level::none && is_rare));
    if (!candidate_shapes.contains(i) && (!may_explain || is_stack_frame(shape.text))) continue;
    ids += (patterns++ == 0 ? "_pattern=" : ",") + format(shape.id);
  }
  if (patterns == 0) return {};
  lead.lines.where.push_back(ids);
  lead.lines.lines_kept = probe_lines_max;
  return lead;
}

// Returns true if both lines belong to one event. A trace that is still open may pause for longer.
bool continues(const probed_line& before, const probed_line& line) {
  const bool is_open = is_inside_trace(line.text) || announces_traceback(before.text) ||
                       (is_inside_trace(before.text) && begins_with_exception_name(line.text));
  return line.ms <= before.ms + (is_open ? 1000 : 5);
}

// Splits the lines into groups that one stream wrote without a pause.
std::vector<std::vector<const probed_line*>> bursts_of(const std::vector<probed_line>& lines) {
  std::vector<std::vector<const probed_line*>> bursts;
  std::map<std::string, std::size_t> burst_of_stream;
  for (const probed_line& line : lines) {
    std::string stream;
    for (const line_value& v : line.values) {
      if (v.is_label) stream.append(v.name).append("=").append(v.value).append("\n");
    }
    std::size_t& burst = burst_of_stream.try_emplace(stream, bursts.size()).first->second;
    if (burst == bursts.size() || !continues(*bursts[burst].back(), line)) {
      burst = bursts.size();
      bursts.emplace_back();
    }
    bursts[burst].push_back(&line);
  }
  return bursts;
}

std::string text_of_trace(const std::vector<const probed_line*>& lines) {
  std::string text;
  for (const probed_line* line : lines) text.append(without_heading(line->text)).append("\n");
  return text;
}

// If only the inside of a trace is new, a known exception was raised in a new place. No single line
// describes that, so the candidate is widened to all of the service's errors at that time.
void keep_new_origin(const scene& all, const std::vector<const probed_line*>& lines,
                     const std::map<pattern_id, candidate*>& candidate_of) {
  for (const probed_line* line : lines) {
    const auto own = candidate_of.find(line->shape);
    if (own == candidate_of.end()) continue;
    candidate& c = *own->second;
    if (!c.facts.trace.empty()) return;
    if (c.newness == novelty::known || c.facts.level < line_level::error) continue;
    c = make_candidate(finding_kind::more, all, c.service, c.change, c.service->errors);
    c.choose_errors();
    c.worth = merit::faint;
    c.newness = novelty::listed;
    c.facts.trace = text_of_trace(lines);
    return;
  }
}

// Chooses the line that represents a trace: the first one with the highest level that has content.
void join_trace(const scene& all, const std::vector<const probed_line*>& lines,
                const std::map<pattern_id, candidate*>& candidate_of) {
  candidate* best = nullptr;
  std::pair<line_level, bool> best_rank;
  for (const probed_line* line : lines) {
    const auto own = candidate_of.find(line->shape);
    if (own == candidate_of.end()) continue;
    own->second->is_in_trace = true;
    const std::pair rank(own->second->facts.level, !announces_traceback(line->text));
    if (is_inside_trace(line->text) || (best != nullptr && rank <= best_rank)) continue;
    best = own->second;
    best_rank = rank;
  }
  if (best == nullptr) return keep_new_origin(all, lines, candidate_of);
  if (best->facts.trace.empty()) best->facts.trace = text_of_trace(lines);
  // A new exception is news even if the line that introduces it is not.
  for (const probed_line* line : lines) {
    const auto own = candidate_of.find(line->shape);
    if (own != candidate_of.end() && !is_inside_trace(line->text))
      best->newness = std::max(best->newness, own->second->newness);
  }
}

}  // namespace

bool is_stack_frame(std::string_view text) {
  if (text == variable_mark) return true;  // A Go frame is only a path, which patterns mask.
  text = trim(without_heading(text));
  if (text.starts_with("File \"")) return text.contains("\", line ");
  if (text.starts_with("... ")) return text.contains(" more") || text.ends_with("omitted");
  if (!text.starts_with("at ")) return false;
  // Accept "at a.B.run(B.java:1)", "at run (/a.js:1:2)" and "at async run (…)", but not prose.
  const std::size_t call = text.find('(');
  return call != text.npos && std::ranges::count(text.substr(0, call), ' ') <= 3;
}

bool begins_with_exception_name(std::string_view text) {
  text = trim(without_heading(text));
  if (text.starts_with("Caused by: ") || text.starts_with("---> ")) return true;
  return is_exception_name(text.substr(0, text.find(": ")));
}

std::vector<trace_lead> find_trace_leads(const scene& all, std::vector<candidate>& found) {
  std::erase_if(found, [](const candidate& c) {
    return !c.shapes.empty() && is_stack_frame(c.facts.pattern);
  });
  std::vector<trace_lead> leads;
  for (const service_scene& s : all.services) {
    std::set<int> spans;
    std::set<std::size_t> shapes;
    for (const candidate& c : found) {
      if (c.service != &s || !(is_about_pattern(c) || c.is_about_all_errors())) continue;
      shapes.insert(c.shapes.begin(), c.shapes.end());
      const int span = s.frames.trimmed(c.change.spans).begin;
      if (span <= c.change.spans.begin + 1 && s.frames.at(span) > 0) spans.insert(span);
    }
    const std::size_t limit = std::min(trace_leads_max, leads.size() + trace_leads_of_service_max);
    for (auto span = spans.begin(); span != spans.end() && leads.size() < limit; ++span) {
      trace_lead lead = lead_for_span(all, s, *span, shapes);
      if (lead.service != nullptr) leads.push_back(std::move(lead));
    }
  }
  return leads;
}

std::optional<trace_lead> join_traces(const scene& all, const trace_lead& lead,
                                      const probe_counts& seen, std::vector<candidate>& found) {
  std::map<pattern_id, candidate*> candidate_of;
  for (candidate& c : found) {
    if (c.service != lead.service || !is_about_pattern(c)) continue;
    for (const std::size_t i : c.shapes) candidate_of[c.service->counts->shapes[i].id] = &c;
  }
  auto bursts = bursts_of(seen.first_lines);
  std::optional<trace_lead> rest;
  if (!bursts.empty() && seen.lines > seen.first_lines.size()) {
    // The last trace may be incomplete, so read it again unless it alone exceeds the limit.
    rest = lead;
    rest->lines.from_ms = bursts.back().front()->ms;
    if (rest->lines.from_ms > seen.first_ms) {
      bursts.pop_back();
    } else {
      rest->lines.from_ms = seen.first_lines.back().ms + 1;
    }
    if (rest->lines.from_ms >= rest->lines.to_ms) rest.reset();
  }
  for (const auto& lines : bursts) join_trace(all, lines, candidate_of);
  for (candidate& c : found) {
    const bool lacks_trace =
        c.service == lead.service && c.is_about_all_errors() && c.facts.trace.empty();
    if (lacks_trace && !bursts.empty() && probe_of(c.facts.choice).from_ms == lead.lines.from_ms)
      c.facts.trace = text_of_trace(bursts.front());
  }
  return rest;
}

bool is_trace_fragment(const candidate& c) {
  if (!is_about_pattern(c) || !c.facts.trace.empty()) return false;
  return c.is_in_trace || (!c.facts.example.empty() && c.service->frames.in(c.change.spans) > 0 &&
                           is_inside_trace(c.facts.example));
}

}  // namespace oklog::changes
