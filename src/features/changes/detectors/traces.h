// Handles stack traces that were logged as many separate lines. Each line of such a trace has its
// own pattern, so one failure would otherwise produce dozens of candidates.
#pragma once

#include <string_view>
#include <vector>

#include "features/changes/detectors/candidate.h"

namespace oklog::changes {

// These functions accept a line or a pattern, with or without a heading.
bool is_stack_frame(std::string_view text);
bool begins_with_exception_name(std::string_view text);

// A probe for the lines of one service's stack traces.
struct trace_lead {
  const service_scene* service = nullptr;
  probe lines;
};

// Removes the candidates that are stack frames, and returns probes for the rest of their traces.
std::vector<trace_lead> find_trace_leads(const scene& all, std::vector<candidate>& found);
// Keeps one candidate for each trace that the probe found, and gives it the text of the whole
// trace. If the probe reached its line limit, returns a probe for the remaining lines.
std::optional<trace_lead> join_traces(const scene& all, const trace_lead& lead,
                                      const probe_counts& seen, std::vector<candidate>& found);
// Returns true if the candidate's example is an indented or empty line from inside a trace.
bool is_trace_fragment(const candidate& c);

}  // namespace oklog::changes
