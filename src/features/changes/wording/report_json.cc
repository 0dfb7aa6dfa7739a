#include "features/changes/wording/report_json.h"

#include <array>

#include "features/changes/parameters.h"
#include "features/changes/wording/line_command.h"
#include "features/changes/wording/line_summary.h"
#include "features/changes/wording/sentences.h"
#include "oklog/base/json_fields.h"
#include "oklog/query/grouping.h"

namespace oklog::changes {
namespace {

constexpr std::size_t example_sent_max = 4096;
constexpr std::array finding_kind_words{"new", "more", "silent", "slower", "place", "failed"};
constexpr std::array history_state_words{"enough", "shortened", "too_little"};

constexpr json_struct slowdown_json([](auto& f, auto& s) {
  f("field", s.field);
  f("percentile", s.percentile);
  f("seconds", s.seconds);
  f("usual_seconds", s.usual_seconds);
  f("has_unit", s.has_unit);
});

constexpr json_struct shared_value_json([](auto& f, auto& v) {
  f("name", v.name);
  f("value", v.value);
  f("share", v.share);
  f("other_share", v.other_share);
});

struct finding_codec {
  const line_commands& commands;

  ordered_json write(const line_choice& choice) const {
    json_field_writer f;
    f("search", commands.search(choice));
    f.optional("extract", choice.extract);
    f("from", choice.from);
    f("to", choice.to);
    return f.take();
  }

  template <class FindingOrEvent>
  void write_common(json_field_writer& f, const FindingOrEvent& one, std::string_view trace) const {
    f("service", one.service);
    f("title", title_text(one));
    if (!one.name.empty()) {
      f("name", one.name);
      f("value", one.value);
    }
    f("summary", summarize_line(trace.empty() ? one.example : trace));
    f("example", cut_value(one.example, example_sent_max));
    f("show", one.choice, *this);
    f.optional("command", commands.command(one.choice));
  }

  ordered_json write(const earlier_event& event) const {
    json_field_writer f;
    f("at", event.at);
    write_common(f, event, "");
    f.optional("similar_lines", event.similar_lines);
    return f.take();
  }

  ordered_json write(const finding& one) const {
    json_field_writer f;
    f("kind", finding_kind_words.at(static_cast<std::size_t>(one.kind)));
    write_common(f, one, one.trace);
    f.optional("services", one.services);
    f.optional("level", oklog::name(one.level));
    f.optional("pattern", one.pattern);
    f("since", one.since);
    f.optional("until", one.until);
    f("figures", figures_text(one));
    f("lines", one.lines);
    f("usual_lines", one.usual_lines);
    f.optional("slower", one.slower, slowdown_json);
    f("shared", one.shared, shared_value_json);
    f("counts", one.counts);
    f("usual_count", one.usual_count);
    f("score", one.score);
    f("just_before", one.just_before, *this);
    f("symptoms", one.symptoms, *this);
    return f.take();
  }
};

}  // namespace

std::string report_json(const report& r, const request& asked, const parameters& typed) {
  const line_commands commands(typed, asked.lines);
  json_field_writer f;
  f("findings", r.findings, finding_codec{commands});
  f("new_errors", r.new_errors, finding_codec{commands});
  f("from", r.from);
  f("to", r.to);
  f("span_ms", r.span, in_whole_ms);
  f("against", baseline_text(asked.against));
  f("usual_from", r.usual_from);
  f("usual_to", r.usual_to);
  f("lines", r.lines);
  f("history", history_state_words.at(static_cast<std::size_t>(r.history)));
  f("coarse", r.coarse);
  f("sampled", r.sampled);
  f("notes", report_notes(r));
  ordered_json all = f.take();
  all.update(parse_ordered_json(oklog::to_json(r.covered, shown_stats(asked.lines, r.stats))));
  return json_text(all);
}

}  // namespace oklog::changes
