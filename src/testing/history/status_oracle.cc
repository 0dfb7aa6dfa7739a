#include "testing/history/status_oracle.h"

#include <algorithm>

#include "oklog/env/repeat.h"
#include "testing/history/quiet.h"
#include "testing/history/status_incidents.h"
#include "testing/history/status_judge.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

constexpr duration status_check_interval = 5s;
constexpr duration probe_query_timeout = 60s;
constexpr duration partial_reported_within = 30s;
constexpr duration loss_reported_within = 60s;
constexpr duration queue_reported_within = 90s;
constexpr duration status_recovers_within = 4min;

// Tracks how long a condition has lasted without a break.
class lasting_condition {
 public:
  // An empty description means that the condition does not hold. A new one restarts the time.
  void update(std::string description, duration now) {
    if (description != description_) since_ = now;
    description_ = std::move(description);
  }
  bool has_lasted(duration length, duration now) const {
    return !description_.empty() && now - since_ >= length;
  }
  const std::string& description() const { return description_; }

 private:
  std::string description_;
  duration since_{};
};

bool calls_results_complete(const status_reading& reading) {
  const std::string& summary = reading.verdict.summary;
  return reading.verdict.state == "ok" ||
         (summary.find("results are complete") != summary.npos &&
          summary.find("not known whether") == summary.npos);
}

}  // namespace

class status_oracle::state {
 public:
  state(const participants& all, load& senders)
      : parts(all), reader(all), admin(all, reader), incidents(all, senders, reader, admin) {}

  env::awaitable<void> watch();
  env::awaitable<void> wait_until_ok(std::string occasion);

  participants parts;
  status_reader reader;
  status_operator admin;
  status_incidents incidents;
  bool healed = false;
  bool accepts_losses = false;

 private:
  struct probe_result {
    bool is_partial = false;
    std::string summary = {};
  };
  env::awaitable<probe_result> probe(std::size_t node);
  env::awaitable<void> watch_queries(std::size_t node);
  env::awaitable<void> check_lines();
  env::awaitable<void> check_condition(std::string label, duration limit,
                                       std::function<std::string()> describe,
                                       duration ends_within = {});
  std::string describe_queue(std::size_t node) const;
  std::string describe_lost_object();
  env::awaitable<std::string> find_problem();
  duration now() const { return parts.world.elapsed(); }

  std::map<std::string, lasting_condition> conditions_;
  std::map<std::string, wall_time> objects_lost_at_;
};

env::awaitable<void> status_oracle::state::watch() {
  env::scheduler& loop = parts.world.loop();
  env::task_group tasks(loop);
  tasks.spawn(env::every(loop, status_check_interval, [this] { return check_lines(); }));
  if (parts.settings.runs_remedies) {
    tasks.spawn(env::every(loop, status_check_interval, [this] { return admin.check_status(); }));
  }
  // Nodes can join until the faults end.
  std::size_t watched = 0;
  for (bool cancelled = false; !cancelled && !healed;) {
    for (; watched < parts.nodes.size(); ++watched) {
      if (cluster::has_store(parts.nodes.role(watched))) tasks.spawn(watch_queries(watched));
    }
    co_await loop.sleep(status_check_interval);
    cancelled = co_await env::is_cancelled();
  }
  co_await tasks.join();
}

// The query has to read lines, because a plain count could come from the files' metadata.
env::awaitable<status_oracle::state::probe_result> status_oracle::state::probe(std::size_t node) {
  const std::string target =
      "/store/query?count=1&to=now&from=" + format(ulid_min) + "&q=" + load::word(node);
  const std::string url = parts.nodes.url(node, target);
  const duration started = now();
  const reply r = co_await reader.send(http::method::get, url, probe_query_timeout);
  if (now() - started >= probe_query_timeout) co_return probe_result{true, "none (a timeout)"};
  co_return probe_result{http::find(r.trailers, "X-Oklog-Coverage") == "partial",
                         std::string(http::find(r.trailers, "X-Oklog-Summary").value_or(""))};
}

// The status is wrong only if the queries right before and right after it are both partial. A node
// needs a few seconds to confirm a new cause, so this must happen at two consecutive checks.
env::awaitable<void> status_oracle::state::watch_queries(std::size_t node) {
  lasting_condition partial;
  std::string claim;  // The status that has just called the results complete, if any.
  bool was_wrong = false;
  while (true) {
    if (claim.empty()) co_await parts.world.loop().sleep(status_check_interval);
    // In a closed cluster, each query adds to the audit log, so the stores would never be idle.
    const bool is_recovering = !partial.description().empty() && !parts.settings.closed;
    const bool is_due = !healed || is_recovering || incidents.affects_queries();
    probe_result result;
    if (is_due && parts.nodes.serves(node)) result = co_await probe(node);
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return;
    partial.update(result.is_partial ? std::to_string(parts.nodes.starts(node)) : "", now());
    const std::string earlier_claim = std::exchange(claim, "");
    if (!partial.has_lasted(partial_reported_within, now())) {
      was_wrong = false;
      continue;
    }
    if (!earlier_claim.empty()) {
      if (!std::exchange(was_wrong, true)) continue;
      parts.fail("R11: the queries of " + text_of(node) + " have been partial for " +
                 format_duration(partial_reported_within) + ", but its status says " +
                 earlier_claim + " The last summary was " + result.summary);
    }
    const std::optional<status_reading> reading = co_await reader.read(node);
    if (!reading) continue;
    ++parts.tallies["status checks during partial results"];
    if (calls_results_complete(*reading)) claim = reading->text();
    was_wrong &= !claim.empty();
  }
}

std::string status_oracle::state::describe_queue(std::size_t node) const {
  if (!parts.nodes.serves(node) || parts.nodes.host(node).paused()) return "";
  const std::string segment = parts.disks.oldest_waiting(node);
  if (segment.empty()) return "";
  return "the segment " + segment + " has been in the queue of " + text_of(node) + " (start " +
         std::to_string(parts.nodes.starts(node)) + ")";
}

// Stores list the last three days at every refresh, but older days only once per timing::day().
std::string status_oracle::state::describe_lost_object() {
  const auto is_last_copy = [this](const ulid& id) { return parts.disks.only_in_bucket(id); };
  const std::string key = accepts_losses ? "" : parts.objects.vanished_object(is_last_copy);
  if (key.empty()) return "";
  const wall_time time = parts.nodes.now();
  const wall_time lost_at = objects_lost_at_.try_emplace(key, time).first->second;
  const auto name = bucket::parse_object_key(key.substr(key.find('/') + 1)).value();
  const auto today = std::chrono::floor<std::chrono::days>(time);
  const bool is_recent = bucket::start_of_window(name.where.window) >= today - 48h;
  if (!is_recent && time - lost_at < parts.settings.settings.st.bucket.timing.day()) return "";
  return "the object " + key + " has been lost";
}

env::awaitable<void> status_oracle::state::check_lines() {
  const std::function<std::string()> lost_line = [this] {
    const std::string line = parts.disks.lost_line();
    return line.empty() ? "" : "the line \"" + line + "\" has been lost";
  };
  const std::function<std::string()> lost_object = [this] { return describe_lost_object(); };
  co_await check_condition("lost lines", loss_reported_within, lost_line);
  co_await check_condition("lost objects", loss_reported_within, lost_object);
  for (std::size_t node = 0; node < parts.nodes.size(); ++node) {
    const std::function<std::string()> queue = [this, node] { return describe_queue(node); };
    std::string label = "a stalled queue/" + text_of(node);
    co_await check_condition(std::move(label), queue_reported_within, queue, queue_drains_within);
  }
}

// Once the condition has lasted for `limit`, the status of every node must report a problem, unless
// the condition ends within `ends_within`.
env::awaitable<void> status_oracle::state::check_condition(std::string label, duration limit,
                                                           std::function<std::string()> describe,
                                                           duration ends_within) {
  lasting_condition& condition = conditions_[label];
  condition.update(describe(), now());
  for (std::size_t node = 0; node < parts.nodes.size(); ++node) {
    if (!parts.nodes.serves(node) || !condition.has_lasted(limit, now())) continue;
    const std::optional<status_reading> reading = co_await reader.read(node);
    condition.update(describe(), now());
    if (!reading || !condition.has_lasted(limit, now())) continue;
    ++parts.tallies["status checks during " + label.substr(0, label.find('/'))];
    if (!reading->problems.empty()) continue;
    co_await parts.world.loop().sleep(ends_within);
    condition.update(describe(), now());
    if (!condition.has_lasted(limit, now())) continue;
    parts.fail("R11: " + condition.description() + " for " + format_duration(limit) +
               ", but the status of " + text_of(node) + " says " + reading->text());
  }
}

// Describes a status that is not OK, or returns an empty string.
env::awaitable<std::string> status_oracle::state::find_problem() {
  bool is_ok = true;
  for (std::size_t node = 0; node < parts.nodes.size(); ++node) {
    if (parts.nodes.gone(node)) continue;
    const std::optional<status_reading> reading = co_await reader.read(node);
    if (!reading) co_return text_of(node) + " does not respond";
    if (!reading->problems.empty()) co_return text_of(node) + " says " + reading->text();
    is_ok &= reading->verdict.state == "ok";
  }
  ++parts.tallies[is_ok ? "status recoveries to OK" : "status recoveries except for the setup"];
  co_return "";
}

env::awaitable<void> status_oracle::state::wait_until_ok(std::string occasion) {
  const duration deadline = now() + status_recovers_within;
  std::string problem = co_await find_problem();
  for (bool cancelled = false; !cancelled && !problem.empty() && now() < deadline;) {
    co_await parts.world.loop().sleep(status_check_interval);
    problem = co_await find_problem();
    cancelled = co_await env::is_cancelled();
  }
  if (problem.empty()) co_return;
  parts.fail("R11: " + format_duration(status_recovers_within) + " after " + occasion + ", " +
             problem);
}

status_oracle::status_oracle(const participants& parts, load& senders)
    : state_(std::make_unique<state>(parts, senders)) {}
status_oracle::~status_oracle() = default;

env::awaitable<void> status_oracle::run() {
  return state_->watch();
}

void status_oracle::heal() {
  state_->healed = true;
  state_->admin.heal();
}

void status_oracle::note_clock_step(duration step) {
  state_->reader.note_clock_step(step);
}

void status_oracle::begin_accepting_losses() {
  state_->accepts_losses = true;
  state_->admin.allow_bucket_commands();
}

env::awaitable<void> status_oracle::settle() {
  // The bucket stays unreachable until a later phase, which is followed by another check.
  if (state_->parts.convergence.is_bucket_away()) co_return;
  co_await state_->wait_until_ok("the repairs");
}

env::awaitable<void> status_oracle::run_incident() {
  state_->admin.want_drains_cancelled();
  const participants& parts = state_->parts;
  while (parts.settings.runs_remedies && parts.convergence.has_drained_store()) {
    co_await parts.world.loop().sleep(status_check_interval);
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return;
  }
  co_await state_->wait_until_ok("the repairs");
  co_await state_->incidents.run();
  co_await state_->wait_until_ok("the incident");
}

}  // namespace oklog::history
