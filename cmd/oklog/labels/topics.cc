// Implements `oklog topics`, which lists the topics and the number of lines in each.
#include <unistd.h>

#include <algorithm>

#include "cmd/oklog/ask_cluster.h"
#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/coverage_print.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/human.h"
#include "cmd/oklog/labels/costs.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/typed_time.h"
#include "cmd/oklog/verbs.h"
#include "oklog/http/url.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

struct topic_row {
  std::string name;
  std::uint64_t lines = 0;
  std::optional<std::uint64_t> bytes = {};
};

// Returns one row for each topic, starting with the topic that has the most lines.
std::vector<topic_row> rows_in(const ordered_json& histogram) {
  std::vector<topic_row> rows;
  const ordered_json& topics = member_in(histogram, "topics");
  if (!topics.is_object()) return rows;
  for (const auto& [name, counts] : topics.items()) {
    topic_row row{name.empty() ? "(others)" : printable(name)};
    for (const auto& count : counts) {
      if (count.is_number_unsigned()) row.lines += count.get<std::uint64_t>();
    }
    rows.push_back(std::move(row));
  }
  std::stable_sort(rows.begin(), rows.end(),
                   [](const topic_row& a, const topic_row& b) { return a.lines > b.lines; });
  return rows;
}

// Adds each topic's size, which is only available for whole hours. Older nodes do not report sizes.
env::awaitable<void> add_bytes(env::environment env, std::string base,
                               std::vector<http::parameter> asked, std::vector<topic_row>& rows) {
  const auto costs =
      co_await ask_costs(env, std::move(base), std::string(topic_label), std::move(asked));
  if (!costs) co_return;
  for (topic_row& row : rows) {
    const auto is = [&row](const cost_row& c) { return printable(c.name) == row.name; };
    const auto at = std::find_if(costs->rows.begin(), costs->rows.end(), is);
    if (at != costs->rows.end()) row.bytes = at->cost.bytes;
  }
}

std::string topic_rows_text(const std::vector<topic_row>& rows) {
  std::vector<std::vector<std::string>> table;
  if (!rows.empty() && ::isatty(STDOUT_FILENO) == 1) table.push_back({"TOPIC", "LINES", "SIZE"});
  for (const topic_row& row : rows) {
    table.push_back({row.name, std::to_string(row.lines)});
    if (row.bytes) table.back().push_back(bytes_text(*row.bytes));
  }
  return columns(table);
}

std::string topic_rows_json(const std::vector<topic_row>& rows) {
  ordered_json all = ordered_json::array();
  for (const topic_row& row : rows) {
    all.push_back({{"name", row.name}, {"lines", row.lines}});
    if (row.bytes) all.back()["bytes"] = *row.bytes;
  }
  return json_text(all) + "\n";
}

env::awaitable<int> list_topics(env::environment env, std::string base,
                                std::vector<http::parameter> asked, bool bytes, bool disks_only,
                                bool as_json) {
  const std::string url = base + "/store/histogram?" + http::format_query(asked);
  const auto said = co_await get_search_json(env, url);
  if (!said) co_return say("topics", said.error().what, exit_error);
  std::vector<topic_row> rows = rows_in(said->json);
  if (bytes || as_json) co_await add_bytes(env, base, asked, rows);
  if (!write_out(as_json ? topic_rows_json(rows) : topic_rows_text(rows))) co_return exit_done;
  if (rows.size() == 1 && stderr_is_terminal()) {
    (void)say("topics",
              "all lines are in one topic. To use the first word of each line as its topic, start "
              "the node with -ingest.topic-mode dynamic",
              exit_done);
  }
  const auto answer = said->json.find("answer");
  auto summary = parse_summary(answer == said->json.end() ? "" : answer->dump());
  if (summary && disks_only)
    say_bucket_left_out("topics", summary->covered, "use -from to include them");
  if (summary) say_given_up("topics", summary->covered);
  if (summary && summary->covered.may_lack_lines()) say_coverage(summary->covered);
  if (summary && summary->covered.state == coverage_state::partial) co_return exit_partial;
  co_return rows.empty() ? exit_failed : exit_done;
}

}  // namespace

int run_topics(const std::vector<std::string>& args) {
  std::string store = "localhost:7650";
  std::string from = "1970-01-01T00:00:00Z";
  std::string to = "now";
  bool bytes = false;
  bool as_json = false;
  credentials who;
  flags f("topics",
          "Lists the topics and the number of lines in each. The exit code is 0 if there are "
          "topics, 1 if there are none, 2 on error, and 3 if the result is partial.");
  f.add("store", store, "address of the node to query");
  declare(f, who);
  f.add("from", from, "start of the time range, such as 7d, 14:03 or yesterday");
  f.add("to", to, "end of the time range");
  f.add("bytes", bytes,
        "also print the size of each topic's text, for the time range rounded to whole hours "
        "(always on for a terminal)");
  f.add_json(as_json);
  if (auto code = f.parse(args)) return *code;
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  command_caller self(world.env(), who);
  const auto base = choose_store(f, self, store);
  if (!base) return exit_error;
  const wall_time now = world.env().clock.now();
  const std::string begin = typed_time(from, false, now).text;
  std::vector<http::parameter> asked{
      {"from", begin}, {"to", typed_end(to, begin, now).text}, {"buckets", "1"}, {"summary", "1"}};
  const bool disks_only = !f.given("from") && !f.given("to");
  if (disks_only) asked.push_back({"bucket", "no"});
  const bool shown = bytes || ::isatty(STDOUT_FILENO) == 1;  // Scripts expect two columns.
  return run_while_read(world, list_topics(self.env(), *base, asked, shown, disks_only, as_json),
                        end_by);
}

}  // namespace oklog::cmd
