#include "cmd/oklog/agents/table.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "cmd/oklog/agents/diff.h"
#include "cmd/oklog/agents/reach.h"
#include "cmd/oklog/human.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr std::size_t names_shown = 10;

std::int64_t whole_seconds(duration d) {
  return std::chrono::floor<std::chrono::seconds>(d).count();
}

std::string words_text(const std::vector<std::string>& words) {
  std::string out;
  for (const std::string& word : words) out += (out.empty() ? "" : ",") + printable(word);
  return out.empty() ? "-" : out;
}

std::string input_shown(const std::string& name) {
  return name.empty() ? "its own" : printable(name);
}

// Describes the input's problem, or returns an empty string if there is none.
std::string input_trouble(const fleet::input_report& i) {
  const bool well = i.state == "running" || i.state == "paused";
  std::string why = i.error;
  for (const fleet::source_report& s : i.sources) {
    if (why.empty() && !s.error.empty()) why = s.name + ": " + s.error;
  }
  if (well && i.refused_version.empty() && why.empty()) return "";
  return input_shown(i.name) + (well ? "" : " " + printable(i.state)) +
         (why.empty() ? "" : ": " + printable(why));
}

std::string agent_trouble(const api::seen_agent& a) {
  if (!a.said.error.empty()) return printable(a.said.error);
  std::string first;
  std::size_t more = 0;
  for (const fleet::input_report& i : a.said.inputs) {
    const std::string one = input_trouble(i);
    if (first.empty()) {
      first = one;
    } else if (!one.empty()) {
      ++more;
    }
  }
  return more == 0 ? first : first + " (and " + std::to_string(more) + " more)";
}

// Returns the agent's problem, or else a note about its inputs, such as an overlap. The inputs
// still work, so a note does not affect the sort order.
std::string trouble_or_note(const api::seen_agent& a) {
  std::string text = agent_trouble(a);
  if (!text.empty()) return text;
  for (const fleet::input_report& i : a.said.inputs) {
    if (!i.note.empty()) text += (text.empty() ? "" : "; ") + printable(i.note);
  }
  return text;
}

std::string agent_state_text(const api::seen_agent& a) {
  switch (a.state) {
    case api::agent_state::ok:
      return "ok";
    case api::agent_state::late:
      return "late " + age_text(whole_seconds(a.heard_ago));
    case api::agent_state::lost:
      return "lost " + age_text(whole_seconds(a.heard_ago));
    case api::agent_state::stopped:
      return "stopped " + age_text(whole_seconds(a.heard_ago));
  }
  return "";
}

int calmness(const api::seen_agent& a) {
  if (a.state == api::agent_state::lost) return 0;
  if (a.state == api::agent_state::late) return 1;
  if (a.state == api::agent_state::stopped) return 3;
  return agent_trouble(a).empty() ? 4 : 2;
}

std::string rate_shown(double lines_a_second) {
  return count_text(lines_a_second > 0 ? static_cast<std::uint64_t>(std::llround(lines_a_second))
                                       : 0);
}

std::string waiting_text(const api::seen_agent& a) {
  if (a.said.waiting_lines == 0) return "0";
  return count_text(a.said.waiting_lines) + " lines";
}

// Formats a table without trailing spaces.
std::string lines_of(std::vector<std::vector<std::string>> rows) {
  for (auto& row : rows) {
    while (row.size() > 1 && row.back().empty()) row.pop_back();
  }
  return columns(rows);
}

void add_sources(std::vector<std::vector<std::string>>& rows, const fleet::input_report& i) {
  for (const fleet::source_report& s : i.sources) {
    const bool file = s.name.starts_with('/');
    rows.push_back({"  " + printable(s.name), "", "", count_text(s.lines), "",
                    file ? bytes_text(s.behind) : count_text(s.behind), std::to_string(s.position),
                    printable(s.error)});
  }
  if (i.sources_more > 0) {
    rows.push_back(
        {"  and " + std::to_string(i.sources_more) + " more that are not as far behind"});
  }
}

std::string version_shown(const std::string& version) {
  return version.empty() ? "-" : printable(version.substr(0, version.find('.')));
}

struct input_state {
  std::size_t runs = 0;
  std::size_t stopped = 0;
  std::size_t wanted = 0;
  std::vector<std::string> others;  // "web3: why"
  std::vector<std::string> notes;   // Notes about files that another input reads instead.

  std::string text() const {
    if (runs == 0 && stopped > 0) return "none, " + std::to_string(stopped) + " stopped";
    return std::to_string(runs) + " of " + std::to_string(wanted) +
           (stopped == 0 ? "" : ", " + std::to_string(stopped) + " stopped");
  }
};

input_state state_of(const api::named_edition& input, const fleet::input_document& d,
                     const api::fleet_view& all) {
  input_state out;
  for (const api::seen_agent& a : all.agents) {
    if (!fleet::reaches(d, input.name, facts_of(a))) continue;
    ++out.wanted;
    const fleet::input_report* const said = report_on(a, input.name);
    if (said != nullptr && !said->note.empty()) {
      out.notes.push_back(name_of(a, all) + ": " + printable(said->note));
    }
    const follower f = follows_version(a, input.name, input.is.at, d);
    if (f.how != follows::yes) {
      out.others.push_back(name_of(a, all) + ": " + f.why);
    } else if (fleet::paused_for(d, facts_of(a))) {
      ++out.stopped;
    } else {
      ++out.runs;
    }
  }
  return out;
}

std::string some_names(const std::set<std::string>& names) {
  std::string out;
  std::size_t n = 0;
  for (const std::string& name : names) {
    if (++n > names_shown)
      return out + " and " + std::to_string(names.size() - names_shown) + " more";
    out += (out.empty() ? "" : ", ") + name;
  }
  return out.empty() ? "none" : out;
}

std::string written_text(const document::edition& e) {
  return format_whole_seconds(from_unix_ms(static_cast<std::int64_t>(e.written_ms)));
}

}  // namespace

std::string agents_table(const api::fleet_view& all) {
  std::vector<const api::seen_agent*> sorted;
  for (const api::seen_agent& a : all.agents) sorted.push_back(&a);
  std::stable_sort(sorted.begin(), sorted.end(),
                   [](const auto* a, const auto* b) { return calmness(*a) < calmness(*b); });
  std::vector<std::vector<std::string>> rows{
      {"HOST", "STATE", "TAGS", "VERSION", "LINES/S", "WAITING", "TROUBLE"}};
  for (const api::seen_agent* a : sorted) {
    rows.push_back({name_of(*a, all), agent_state_text(*a), words_text(a->tags),
                    printable(a->said.version), rate_shown(a->said.lines_a_second),
                    waiting_text(*a), trouble_or_note(*a)});
  }
  return lines_of(rows);
}

std::string agent_page(const api::seen_agent& a) {
  std::vector<std::vector<std::string>> facts{
      {"host", printable(a.said.host)},
      {"id", printable(a.said.id)},
      {"state", agent_state_text(a)},
      {"heard", age_text(whole_seconds(a.heard_ago)) + " ago by node " + printable(a.node) +
                    ", from " + printable(a.from)},
      {"tags", words_text(a.tags)}};
  if (fleet::tags_in_force(a.said.tags, {}) != a.tags)
    facts.push_back({"started as", words_text(a.said.tags)});
  facts.push_back(
      {"version", printable(a.said.version) + ", up " + age_text(whole_seconds(a.said.up))});
  facts.push_back({"waiting", count_text(a.said.waiting_lines) + " lines, " +
                                  bytes_text(a.said.waiting_bytes)});
  if (a.said.dropped_lines > 0) {
    facts.push_back({"dropped", count_text(a.said.dropped_lines) + " lines"});
  }
  if (!a.said.error.empty()) facts.push_back({"error", printable(a.said.error)});
  std::vector<std::vector<std::string>> rows{
      {"INPUT", "STATE", "VERSION", "LINES", "LINES/S", "BEHIND", "POSITION", "TROUBLE"}};
  std::string notes;
  for (const fleet::input_report& i : a.said.inputs) {
    rows.push_back({input_shown(i.name), printable(i.state), version_shown(i.version),
                    count_text(i.lines), rate_shown(i.lines_a_second),
                    i.sources.empty() ? count_text(i.behind) : "", "", printable(i.error)});
    add_sources(rows, i);
    if (!i.note.empty()) notes += "! " + printable(i.note) + "\n";
  }
  return lines_of(facts) + (rows.size() > 1 ? "\n" + lines_of(rows) : "") + notes;
}

std::string inputs_table(const std::vector<api::named_edition>& inputs,
                         const api::fleet_view& all) {
  std::vector<std::vector<std::string>> rows{{"INPUT", "FOR", "RUNS ON", "TROUBLE"}};
  for (const api::named_edition& i : inputs) {
    const auto d = fleet::parse_input_document(i.is.text);
    if (!d) {
      rows.push_back({i.name, "", "", printable(d.error().what)});
      continue;
    }
    const input_state s = state_of(i, *d, all);
    const std::vector<std::string>& shown = s.others.empty() ? s.notes : s.others;
    std::string trouble = shown.empty() ? "" : shown.front();
    if (shown.size() > 1) trouble += " (and " + std::to_string(shown.size() - 1) + " more)";
    rows.push_back({i.name, for_whom(*d), s.text(), trouble});
  }
  return lines_of(rows);
}

std::string input_page(const api::named_edition& input, const api::fleet_view& all) {
  const auto d = fleet::parse_input_document(input.is.text);
  if (!d) return input.name + ": " + printable(d.error().what) + "\n";
  std::vector<std::vector<std::string>> rows{
      {"input", input.name + ", version " + std::to_string(input.is.at.number) + " by " +
                    printable(input.is.author) + ", " + written_text(input.is)}};
  for (const auto& [name, value] : settings_lines(*d)) rows.push_back({name, value});
  const input_state s = state_of(input, *d, all);
  rows.push_back({"runs on", s.text()});
  std::string out = lines_of(rows);
  for (const std::string& one : s.others) out += "  " + one + "\n";
  for (const std::string& one : s.notes) out += "  " + one + "\n";
  return out;
}

std::string history_page(const std::vector<document::edition>& all, wall_time now) {
  std::string out;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const document::edition& e = all[i];
    const auto written = from_unix_ms(static_cast<std::int64_t>(e.written_ms));
    out += "version " + std::to_string(e.at.number) + "  " + written_text(e) + " (" +
           age_text(std::max<std::int64_t>(0, whole_seconds(now - written))) + " ago)  by " +
           (e.author.empty() ? "-" : printable(e.author)) + (e.deleted ? "  deleted" : "") + "\n";
    const auto before = std::find_if(all.begin(), all.end(),
                                     [&e](const auto& other) { return other.at == e.before; });
    const auto to = fleet::parse_input_document(e.text);
    if (e.deleted || !to) continue;
    const auto from = before == all.end() || before->deleted
                          ? result<fleet::input_document>(fleet::input_document{})
                          : fleet::parse_input_document(before->text);
    std::vector<std::vector<std::string>> rows;
    for (const setting_change& c : difference(from ? *from : fleet::input_document{}, *to)) {
      rows.push_back({std::string("  ") + c.sign + " " + c.name, c.value});
    }
    out += lines_of(rows);
  }
  return out;
}

std::string choice_text(const api::fleet_view& all) {
  std::set<std::string> tags;
  std::set<std::string> hosts;
  for (const api::seen_agent& a : all.agents) {
    for (const std::string& tag : a.tags) tags.insert(printable(tag));
    hosts.insert(name_of(a, all));
  }
  return "tags: " + some_names(tags) + "; hosts: " + some_names(hosts);
}

}  // namespace oklog::cmd
