#include "testing/history/status_reader.h"

#include <algorithm>

#include "oklog/store/retention.h"
#include "testing/history/bucket_judge.h"
#include "testing/history/quiet.h"

namespace oklog::history {
namespace {

constexpr duration member_list_timeout = std::chrono::seconds(10);
constexpr duration clock_difference_reported = std::chrono::seconds(59);
constexpr duration retention_pass_interval = std::chrono::seconds(61);
constexpr std::uint64_t operator_reply_bytes_max = std::uint64_t{16} << 20;

env::awaitable<result<reply>> send_as_operator(env::environment env, http::client_request request) {
  http::client client(env);
  CO_TRY_LET(auto response, co_await client.send(std::move(request)));
  CO_TRY_LET(std::string body, co_await response.read_all(operator_reply_bytes_max));
  co_return reply{response.status(), std::move(body), response.trailers(), response.headers()};
}

}  // namespace

std::string status_reading::text() const {
  std::string text = verdict.state + ": " + verdict.summary;
  for (const std::string& sentence : api::sentences_of(verdict)) text += " ! " + sentence;
  return text;
}

status_reader::status_reader(const participants& parts)
    : parts_(parts), machine_(parts.world.add_host("operator")) {}

env::awaitable<reply> status_reader::send(http::method method, std::string url, duration limit) {
  http::client_request request;
  request.method = method;
  request.url = std::move(url);
  auto sending = send_as_operator(parts_.nodes.person(machine_), std::move(request));
  auto sent = co_await env::with_timeout(parts_.world.loop(), limit, "asking", std::move(sending));
  if (!sent) co_return reply();
  co_return std::move(*sent);
}

env::awaitable<void> status_reader::fetch_status(std::string address, api::node_report& report) {
  const auto body = co_await api::ask_status(parts_.nodes.person(machine_), std::move(address));
  if (!body) {
    report.failure = body.error().what;
  } else if (api::node_status s = api::read_status(parse_json(*body)); s.node == report.id) {
    report.status = std::move(s);
  } else {
    report.failure = "another node is responding at its address";
  }
}

// Like the command, this contacts every node itself. With /-/status?nodes=1, a broken link between
// two nodes would be noticed even if neither of them reports it.
env::awaitable<std::optional<status_reading>> status_reader::read(std::size_t node) {
  const std::string url = parts_.nodes.url(node, "/-/cluster");
  const reply listed = co_await send(http::method::get, url, member_list_timeout);
  if (listed.status != 200) co_return std::nullopt;
  const json cluster = parse_json(listed.body);
  const json& members = list_in(cluster, "members");
  status_reading reading;
  reading.reports.reserve(members.size());
  std::vector<env::awaitable<void>> fetches;
  for (const json& m : members) {
    reading.reports.push_back({text_in(m, "name"), text_in(m, "node_name"), text_in(m, "state"),
                               text_in(m, "role") != "ingest", flag_in(m, "kept_records")});
    api::node_report& report = reading.reports.back();
    if (report.state != "alive" && report.state != "suspect") continue;
    fetches.push_back(fetch_status(text_in(m, "api"), report));
  }
  co_await env::all(parts_.world.loop(), std::move(fetches));
  const bool cancelled = co_await env::is_cancelled();
  if (cancelled) co_return std::nullopt;
  reading.verdict = api::verdict_of(reading.reports);
  for (const api::status_problem& problem : reading.verdict.problems) {
    if (!is_caused_by_setup(problem)) reading.problems.push_back(problem);
  }
  co_return reading;
}

// A store compares its clocks once per retention pass, so all steps between two passes add up.
void status_reader::note_clock_step(duration step) {
  const duration now = parts_.world.elapsed();
  clock_steps_.erase(clock_steps_.begin(), clock_steps_.lower_bound(now - retention_pass_interval));
  clock_steps_.emplace(now, step);
  duration total{};
  for (const auto& [time, size] : clock_steps_) total += size;
  steps_made_jump_ |= total > clock_jump_max;
}

// Skewed clocks are never corrected, and neither is a jump that lasts until the faults end.
bool status_reader::do_clocks_differ() const {
  std::vector<wall_time> times;
  for (std::size_t i = 0; i < parts_.nodes.size(); ++i) {
    if (!parts_.nodes.gone(i)) times.push_back(parts_.nodes.host(i).env().clock.now());
  }
  const auto [earliest, latest] = std::ranges::minmax(times);
  return latest - earliest > clock_difference_reported;
}

bool status_reader::is_caused_by_setup(const api::status_problem& problem) const {
  const plan& settings = parts_.settings;
  const std::string& code = problem.code;
  if (code == "tokens_unencrypted") return settings.closed;  // Simulated clients do not use TLS.
  const auto value_of = [&problem](const std::string& name) {
    const auto at = problem.values.find(name);
    return at == problem.values.end() ? std::string() : at->second;
  };
  // A damaged object stays in the bucket until an operator deletes it, and no command does that.
  if (code == "bucket_reads_failing") return parts_.objects.is_damaged(value_of("key"));
  if (code == "factors_differ") return settings.factors_differ;
  if (code == "drained") return parts_.convergence.has_drained_store();
  // These announce a shorter retention period that an admin has asked for, until it takes effect.
  if (code.starts_with("keep_deletes_objects")) {
    return settings.has(fault::rules) || (settings.changes_rules && value_of("topic") == "unused");
  }
  if (code == "clock_jumped") return settings.has(fault::clock_ahead) || steps_made_jump_;
  const bool is_about_clock = code == "clock_ahead" || code == "clock_behind" ||
                              (code == "not_ready" && problem.text.find("clock") != code.npos);
  return is_about_clock && do_clocks_differ();
}

}  // namespace oklog::history
