#include "cmd/oklog/query/list_report.h"

#include "cmd/oklog/human.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/query/explain.h"
#include "cmd/oklog/query/table.h"
#include "cmd/oklog/verbs.h"
#include "oklog/base/json.h"

namespace oklog::cmd {
namespace {

constexpr std::size_t sightings_bytes_max = std::size_t{512} << 20;
constexpr std::size_t hosts_on_terminal = 5;

std::string hosts_cell(const json& row, table_look look) {
  const json& hosts = member_in(row, "hosts");
  const std::size_t shown =
      look == table_look::columns ? std::min(hosts.size(), hosts_on_terminal) : hosts.size();
  std::string cell;
  for (std::size_t i = 0; i < shown && hosts.is_array(); ++i) {
    if (hosts[i].is_string()) cell.append(i == 0 ? "" : ",") += hosts[i].get<std::string>();
  }
  if (flag_in(row, "more_hosts")) return cell + " and more";
  return shown < hosts.size() ? cell + " and " + std::to_string(hosts.size() - shown) + " more"
                              : cell;
}

// Formats the timestamp in local time, as -time does, unless the output is CSV.
std::string sighting_time(const json& row, const char* name, table_look look) {
  std::string time = text_in(row, name);
  const auto id = parse_from(time, wall_time());
  return look == table_look::csv || !id ? time : format_local(id->ms());
}

std::string sightings_table(const json& said, table_look look, const char* places) {
  std::vector<cell_row> rows{{"entry", "lines", "first", "last", places}};
  for (const json& row : member_in(said, "rows")) {
    rows.push_back({text_in(row, "entry"), std::to_string(count_in(row, "lines")),
                    sighting_time(row, "first", look), sighting_time(row, "last", look),
                    hosts_cell(row, look)});
  }
  if (look == table_look::columns) {
    // Hashes and URLs need a wider column than format_table() normally allows.
    constexpr std::size_t entry_width_max = 64;
    std::vector<std::size_t> widths(1);
    for (const cell_row& row : rows) {
      widths.front() = std::max(widths.front(), std::min(row.front().size(), entry_width_max));
    }
    return format_table(rows, look, widths);
  }
  return format_table(rows, look);
}

std::string sightings_sentence(const json& said) {
  const std::uint64_t entries = count_in(said, "entries");
  const std::uint64_t seen = count_in(said, "seen");
  const std::uint64_t lines = count_in(said, "total");
  const std::string all = with_commas(entries) + (entries == 1 ? " entry" : " entries");
  if (seen == 0) return "0 of " + all + " occurred";
  return with_commas(seen) + " of " + all + " occurred, in " + with_commas(lines) +
         (lines == 1 ? " line" : " lines");
}

// Shows the response's progress lines as they arrive, and returns its last line (the result).
env::awaitable<result<std::string>> read_sightings(query_session& s,
                                                   http::client_response& answer) {
  const boot_time begun = s.env.clock.boot();
  std::string rest;
  while (true) {
    CO_TRY_LET(const auto piece, co_await answer.next());
    if (!piece) co_return std::move(rest);
    rest += *piece;
    if (rest.size() > sightings_bytes_max)
      co_return fail(errc::corruption,
                     "the result is larger than 512 MiB. Split the list and search for each part");
    while (rest.starts_with("{\"done\":false") && rest.contains('\n')) {
      const std::size_t end = rest.find('\n');
      const json said = parse_json(std::string_view(rest).substr(0, end));
      const auto took = std::chrono::round<std::chrono::seconds>(s.env.clock.boot() - begun);
      show_progress("searching, " + format_duration(took) + "; so far " + sightings_sentence(said) +
                    " (press Ctrl-C to stop)");
      rest.erase(0, end + 1);
    }
  }
}

}  // namespace

bool asks_sightings(const query_options& o) {
  const bool lines = o.list_lines || o.follow || o.first || o.last || !o.table.fields.empty() ||
                     o.context_wanted().wanted() || o.nocopy || !o.table.sort.empty();
  return o.pattern.list_file.given() && !lines && !o.count && !o.stats && !o.table.counts();
}

std::optional<int> check_list_search(const flags& f, const query_options& o) {
  if (!o.pattern.list_file.given()) {
    if (f.typed("lines")) {
      return f.wrong("lines", "has no effect without -list. To show the last N lines, use -n N");
    }
    return std::nullopt;
  }
  if (o.list_lines && (o.count || o.table.counts())) {
    return f.wrong("lines", "cannot be combined with -c, -top, -every or -calc");
  }
  if (o.pattern.list_file.files.front() == "-" && std::ranges::count(o.files, "-") > 0) {
    return f.wrong("list",
                   "cannot read both the list and the lines to search from standard input. Put one "
                   "of them in a file");
  }
  if (!o.table.sightings) return std::nullopt;
  for (const char* name : {"H", "bare", "time", "ulid", "order"}) {
    if (f.typed(name))
      return f.wrong(name,
                     "applies only when lines are printed. To print lines with -list, add -lines");
  }
  if (!o.table.by.empty()) return f.wrong("by", "requires -top, -every or -calc");
  if (o.pattern.output == "raw")
    return f.wrong(
        "o", "raw applies only when lines are printed. To print lines with -list, add -lines");
  return std::nullopt;
}

std::variant<printed_counts, int> print_sightings(const query_options& o, const std::string& body,
                                                  const char* places) {
  const json said = parse_json(body);
  if (said.contains("error")) return complain(text_in(said, "error"));
  auto summary = parse_summary(json_text(member_in(said, "coverage")));
  if (!summary || !said.contains("rows")) {
    return complain("the response does not indicate whether the result is complete");
  }
  const bool found = count_in(said, "seen") > 0;
  if (o.pattern.json() || found || o.table.csv) {
    const bool read =
        write_out(o.pattern.json() ? body : sightings_table(said, look_of(o.table.csv), places));
    if (!read) return exit_done;
  }
  (void)complain(sightings_sentence(said));
  return printed_counts{std::move(summary->covered), count_in(said, "total"), found};
}

env::awaitable<int> ask_for_sightings(query_session& s) {
  const boot_time begun = s.env.clock.boot();
  std::vector<http::parameter> p{{"from", s.options.from}, {"to", s.options.to}, {"summary", "1"}};
  s.options.pattern.append_to(p);
  if (stderr_is_terminal()) p.push_back({"progress", "1"});
  http::client_request request;
  request.method = http::method::get;
  request.url = s.base + "/store/sightings?" + http::format_query(p);
  auto answer = co_await ask(s, std::move(request));
  if (!answer) co_return exit_error;
  const auto body = co_await read_sightings(s, *answer);
  end_progress();
  if (!body) co_return complain("cannot read the response: " + body.error().what);
  const auto printed = print_sightings(s.options, *body, "hosts");
  if (const int* code = std::get_if<int>(&printed)) co_return *code;
  explain_result(s, *answer, *body, s.env.clock.boot() - begun);
  const auto& counts = std::get<printed_counts>(printed);
  co_return verdict(s, counts.covered, counts.found);
}

}  // namespace oklog::cmd
