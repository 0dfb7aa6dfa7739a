#include "cmd/oklog/patterns/pattern_table.h"

#include <algorithm>
#include <array>

#include "cmd/oklog/human.h"
#include "cmd/oklog/printer.h"

namespace oklog::cmd {
namespace {

std::string age_of_line(const std::string& id, wall_time now) {
  const auto parsed = parse_ulid(id);
  if (!parsed) return "";
  const std::int64_t ms = unix_ms(now) - static_cast<std::int64_t>(parsed->ms());
  return age_text(std::max<std::int64_t>(ms, 0) / 1000) + " ago";
}

cell_row pattern_row_for_people(const ordered_json& p, wall_time now) {
  return {with_commas(count_in(p, "lines")),
          text_in(p, "level"),
          small_chart(list_in(p, "counts")),
          age_of_line(text_in(p, "first_id"), now),
          age_of_line(text_in(p, "last_id"), now),
          text_in(p, "id"),
          text_in(p, "pattern")};
}

std::vector<cell_row> pattern_rows_for_programs(const ordered_json& answer, bool examples) {
  cell_row names{"lines", "level", "first", "last", "id", "pattern"};
  if (answer.contains("new")) names.emplace_back("new");
  if (examples) names.emplace_back("example");
  std::vector<cell_row> rows{names};
  for (const ordered_json& p : list_in(answer, "patterns")) {
    cell_row& row = rows.emplace_back();
    for (const std::string& name : names) {
      row.push_back(name == "lines" ? std::to_string(count_in(p, "lines"))
                                    : text_in(p, name.c_str()));
    }
  }
  return rows;
}

std::string novelty_note(const ordered_json& novelty, std::uint64_t patterns) {
  const std::string since = format_local(count_in(novelty, "since_ms"));
  if (patterns == 0) return "no new pattern has appeared since " + since;
  if (flag_in(novelty, "certain")) {
    return "these patterns are new since " + since +
           ". They do not occur in any matching line that was stored before then";
  }
  std::string note = "these patterns are probably new since " + since + ". ";
  const std::uint64_t checked = count_in(novelty, "checked_from_ms");
  if (checked < count_in(novelty, "since_ms")) {
    note += "They did not occur between " + format_local(checked) + " and that time, but ";
  } else {
    note += "This is not certain because ";
  }
  const std::string reason = text_in(novelty, "reason");
  if (reason == "partial")
    return note + "some earlier lines cannot be read at the moment (see `oklog status`)";
  if (reason == "disks_only") return note + "the older lines in the bucket were not searched";
  if (reason == "too_many_shapes")
    return note + "the earlier lines have too many different patterns to compare them all";
  return note +
         "the search timed out before it read all earlier lines. Repeating the command may check "
         "more of them";
}

// Removes the time fields for text files, whose lines are all counted with a timestamp of 0.
void remove_missing_times(ordered_json& answer) {
  for (ordered_json& p : answer["patterns"]) {
    if (text_in(p, "last_id") != format(ulid_min)) return;
    for (const char* name : {"counts", "first", "last", "first_id", "last_id", "growth"})
      p.erase(name);
  }
  for (const char* name : {"from", "from_ms", "width_ms"}) answer.erase(name);
}

}  // namespace

std::string small_chart(const ordered_json& counts) {
  constexpr std::array<const char*, 9> bars{"·", "▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
  std::vector<std::uint64_t> lines;
  lines.reserve(counts.size());
  for (const ordered_json& n : counts)
    lines.push_back(n.is_number_unsigned() ? n.get<std::uint64_t>() : 0);
  std::uint64_t most = 1;
  for (const std::uint64_t n : lines) most = std::max(most, n);
  std::string chart;
  for (const std::uint64_t n : lines) chart += bars.at((n * (bars.size() - 1) + most - 1) / most);
  return chart;
}

std::string pattern_table(const ordered_json& answer, table_look look, wall_time now) {
  if (look != table_look::columns) {
    return format_table(pattern_rows_for_programs(answer, look == table_look::csv), look);
  }
  std::vector<cell_row> rows{{"lines", "level", "over time", "first", "last", "id", "pattern"}};
  for (const ordered_json& p : list_in(answer, "patterns"))
    rows.push_back(pattern_row_for_people(p, now));
  if (rows.back()[2].empty() && rows.back()[3].empty()) {  // The lines have no timestamps.
    for (cell_row& row : rows) row.erase(row.begin() + 2, row.begin() + 5);
  }
  return format_table(rows, look);
}

std::vector<std::string> pattern_notes(const ordered_json& answer) {
  std::vector<std::string> notes;
  const std::uint64_t shown = list_in(answer, "patterns").size();
  const std::uint64_t all = count_in(answer, "distinct");
  if (shown < all) {
    const std::string advice = shown < patterns_shown_max
                                   ? ". Use -m to show up to " + with_commas(patterns_shown_max)
                                   : ", which is the maximum. To see the others, narrow the search "
                                     "or choose another order with -sort";
    notes.push_back("showing " + with_commas(shown) + " of " + with_commas(all) + " patterns" +
                    advice);
  }
  if (const std::uint64_t lines = count_in(answer, "ungrouped"); lines > 0) {
    notes.push_back(with_commas(lines) + " lines were not grouped because there are too many " +
                    "different patterns. Narrow the search to include them");
  }
  if (answer.contains("new")) notes.push_back(novelty_note(answer["new"], all));
  return notes;
}

std::uint32_t pattern_spans(const query_options& o) {
  constexpr std::uint32_t in_chart = 12;
  return o.pattern.json() ? pattern_buckets_usually : in_chart;
}

std::variant<printed_counts, int> print_patterns(const query_options& o, const std::string& body,
                                                 wall_time now) {
  ordered_json answer = parse_ordered_json(body);
  if (!o.files.empty()) remove_missing_times(answer);
  const ordered_json& end = member_in(answer, "answer");
  auto summary = parse_summary(end.is_object() ? end.dump() : "");
  if (!summary) return complain("the response does not indicate whether the result is complete");
  const bool found = !list_in(answer, "patterns").empty();
  std::string text;
  if (found) text = pattern_table(answer, look_of(o.table.csv), now);
  if (o.pattern.json()) text = json_text(answer) + "\n";
  if (!write_out(text)) return exit_done;
  for (const std::string& note : pattern_notes(answer)) (void)complain(note);
  return printed_counts{std::move(summary->covered), count_in(answer, "total"), found};
}

}  // namespace oklog::cmd
