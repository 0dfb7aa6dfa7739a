#include "cmd/oklog/labels/costs.h"

#include <algorithm>

#include "cmd/oklog/ask_cluster.h"
#include "cmd/oklog/pattern_flags.h"
#include "oklog/base/json.h"
#include "oklog/env/task_group.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr duration hint_patience = std::chrono::seconds(3);
constexpr std::size_t names_shown_max = 20;

line_cost cost_in(const ordered_json& j) {
  return {count_in(j, "lines"), count_in(j, "bytes")};
}

}  // namespace

env::awaitable<result<cost_table>> ask_costs(env::environment env, std::string base,
                                             std::string label,
                                             std::vector<http::parameter> asked) {
  if (!label.empty()) asked.push_back({"label", label});
  CO_TRY_LET(const json_answer said,
             co_await get_search_json(env, base + "/store/labels?" + http::format_query(asked)));
  const auto is_search = [](const http::parameter& p) { return p.name == "search"; };
  if (!said.knows_search && std::ranges::any_of(asked, is_search)) {
    co_return fail(errc::invalid, too_old_for("-search with parentheses, colons or OR"));
  }
  const char* const list = label.empty() ? "labels" : "values";
  const char* const name = label.empty() ? "name" : "value";
  const ordered_json& rows = member_in(said.json, list);
  if (!rows.is_array()) {
    co_return fail(errc::corruption, "the node's response does not contain a list of labels");
  }
  cost_table table;
  for (const auto& row : rows) {
    table.rows.push_back({text_in(row, name), count_in(row, "values"), cost_in(row)});
    table.rows.back().exact = member_in(row, "exact") != false;
  }
  table.unknown = cost_in(member_in(said.json, "unknown"));
  const ordered_json& answer = member_in(said.json, "answer");
  const std::string summary = answer.is_null() ? "" : json_text(answer);
  if (const auto read = parse_summary(summary)) table.covered = read->covered;
  co_return std::move(table);
}

env::awaitable<std::string> about_unknown_label(env::environment env, std::string base,
                                                std::vector<std::string> names) {
  std::vector<http::parameter> ever{{"from", "1970-01-01T00:00:00Z"}, {"bucket", "no"}};
  auto asking = ask_costs(env, std::move(base), "", std::move(ever));
  const auto known =
      co_await env::with_timeout(env.loop, hint_patience, "a hint", std::move(asking));
  if (!known || known->covered.state == coverage_state::partial) co_return "";
  const auto& rows = known->rows;
  for (const std::string& name : names) {
    const auto is = [&name](const cost_row& r) { return r.name == name; };
    if (std::any_of(rows.begin(), rows.end(), is)) continue;
    std::string text = known->covered.on_disks_since ? "no line on the nodes' disks" : "no line";
    text += " has a label \"" + excerpt(name) + "\"";
    for (std::size_t i = 0; i < std::min(rows.size(), names_shown_max); ++i) {
      text += (i == 0 ? ". The available labels are " : ", ") + excerpt(rows[i].name);
    }
    co_return text + (rows.size() > names_shown_max ? " and more" : "");
  }
  co_return "";
}

}  // namespace oklog::cmd
