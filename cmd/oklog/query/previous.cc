#include "cmd/oklog/query/previous.h"

#include <algorithm>
#include <map>

#include "cmd/oklog/flags.h"
#include "cmd/oklog/labels/costs.h"
#include "cmd/oklog/query/log_choice.h"
#include "input/file/docker_names.h"
#include "oklog/api/call.h"

namespace oklog::cmd {
namespace {

constexpr std::size_t id_digits = 64;  // The length of a container ID.
constexpr std::size_t starts_asked_max = 200;
constexpr std::size_t ulid_digits = 26;
constexpr const char* docker_restarts_note =
    "--previous cannot see restarts under Docker or Podman, which write all runs of a container to "
    "the same log. To see the lines before such a restart, use --until TIME instead";

// Returns the ULID of the newest line from `source`, or an empty string if there are no lines.
env::awaitable<result<std::string>> newest_line(query_session& s, std::string source) {
  const http::parameter from_there{"where", "source=" + source};
  const std::vector<http::parameter> asked{{"from", s.options.from},
                                           {"to", s.options.to},
                                           from_there,
                                           {"order", "desc"},
                                           {"limit", "1"}};
  std::string url = s.base + "/store/query?" + http::format_query(asked);
  CO_TRY_LET(auto answer, co_await api::open_call(s.client, api::get_request(std::move(url))));
  CO_TRY_LET(const auto line, co_await answer.next());
  co_return line ? line->substr(0, ulid_digits) : "";
}

}  // namespace

std::string container_of_log(const std::string& path) {
  const std::size_t slash = path.rfind('/');
  if (slash == path.npos) return "";
  if (path.contains("/log/pods/")) return path.substr(0, slash);  // .../CONTAINER/1.log
  constexpr std::string_view end = ".log";
  const bool one_of_many = path.contains("/log/containers/") && path.ends_with(end) &&
                           path.size() > slash + id_digits + end.size();
  return one_of_many ? path.substr(0, path.size() - end.size() - id_digits) : "";
}

env::awaitable<result<>> ask_previous(query_session& s) {
  std::vector<http::parameter> asked{{"from", s.options.from}, {"to", s.options.to}};
  for (const std::string& condition : s.options.pattern.where) {
    asked.push_back({"where", condition});
  }
  for (const std::string& search : s.options.pattern.search) asked.push_back({"search", search});
  CO_TRY_LET(const cost_table sources, co_await ask_costs(s.env, s.base, "source", asked));
  std::map<std::string, std::vector<std::string>> starts;
  for (const cost_row& r : sources.rows) {
    const std::string container = container_of_log(r.name);
    if (!container.empty()) starts[container].push_back(r.name);
  }
  // Docker's other log drivers have no recognizable source, so assume them if there are no pods.
  const bool has_pods = !starts.empty();
  const bool has_docker = std::ranges::any_of(
      sources.rows, [](const cost_row& r) { return input::has_container_names(r.name); });
  std::erase_if(starts, [](const auto& of_one) { return of_one.second.size() < 2; });
  std::string wanted;
  std::size_t questions = 0;
  for (const auto& [container, logs] : starts) {
    questions += logs.size();
    if (questions > starts_asked_max) {
      co_return fail(errc::invalid,
                     "too many containers have restarted. Select one with --container NAME or "
                     "-where pod=NAME");
    }
    std::vector<std::pair<std::string, std::string>> by_age;
    for (const std::string& log : logs) {
      CO_TRY_LET(std::string newest, co_await newest_line(s, log));
      if (!newest.empty()) by_age.emplace_back(std::move(newest), log);
    }
    if (by_age.size() < 2) continue;
    std::sort(by_age.begin(), by_age.end());
    wanted += (wanted.empty() ? "" : "|") + literal_regex(by_age[by_age.size() - 2].second);
  }
  if (has_pods && has_docker) (void)say("logs", docker_restarts_note, exit_done);
  const bool has_lines = !sources.rows.empty() || sources.unknown.lines > 0;
  if (has_lines && !has_pods) co_return fail(errc::not_found, docker_restarts_note);
  if (wanted.empty()) {
    co_return fail(errc::not_found,
                   "no Kubernetes container restarted in this time range. To search further back, "
                   "use -from");
  }
  s.options.pattern.where.push_back("source~^(" + wanted + ")$");
  co_return result<>{};
}

}  // namespace oklog::cmd
