#include "testing/history/status_operator.h"

#include <algorithm>

#include "oklog/base/text.h"
#include "testing/history/quiet.h"
#include "testing/history/trouble.h"

namespace oklog::history {
namespace {

constexpr duration remedy_timeout = std::chrono::seconds(20);
constexpr duration remedy_works_within = std::chrono::minutes(2);
constexpr duration slow_reaction_time = std::chrono::seconds(45);

bool has_phrase(const std::string& text, std::string_view phrase) {
  return text.find(phrase) != text.npos;
}

}  // namespace

status_operator::status_operator(const participants& parts, status_reader& reader)
    : parts_(parts),
      reader_(reader),
      random_(parts.settings.seed ^ 0x72656d65),
      reaction_time_(random_.chance(1, 3) ? slow_reaction_time : duration()) {}

// A fault may have undone an earlier command, for example by destroying the disk that recorded it.
void status_operator::heal() {
  healed_ = true;
  remedies_.clear();
}

std::set<std::string> status_operator::commands_run_for(const std::string& id) const {
  std::set<std::string> commands;
  for (const auto& [command, state] : remedies_) {
    // Cancelling an earlier drain of the node is not a step towards its removal.
    const bool removes = command.starts_with("oklog forget") && command.ends_with(id);
    if (state.succeeded && removes) commands.insert(command);
  }
  return commands;
}

std::vector<status_operator::remedy> status_operator::remedies_in(const std::string& text) {
  std::vector<remedy> found;
  for (std::size_t at = text.find("`oklog "); at != text.npos; at = text.find("`oklog ", at + 1)) {
    remedy& r = found.emplace_back();
    r.command = text.substr(at + 1, text.find('`', at + 1) - at - 1);
    const std::size_t stop = text.rfind(". ", at);
    const std::size_t start = stop == text.npos ? 0 : stop + 2;
    r.sentence = text.substr(start, text.find(". ", at) - start);
    for (const std::string_view word : split(r.command, ' ')) {
      if (word.find_first_of("0123456789") != word.npos) {
        r.argument = word;
        break;
      }
      r.kind.append(r.kind.empty() ? "" : " ").append(word);
    }
  }
  return found;
}

// A command whose sentence states no condition is always run.
bool status_operator::should_run(const remedy& r) const {
  if (r.kind == "oklog bucket accept-loss" || r.kind == "oklog bucket adopt") {
    return may_change_bucket_;
  }
  if (r.kind == "oklog drain -cancel") return cancels_drains_;
  if (!r.kind.starts_with("oklog forget") || r.argument.empty()) return false;
  if (has_phrase(r.sentence, "restart all stores")) return false;
  const bool is_conditional = has_phrase(r.sentence, "is permanently lost") ||
                              has_phrase(r.sentence, "will not return") ||
                              has_phrase(r.sentence, "mount the original");
  return !is_conditional || std::ranges::count(parts_.faults.lost_members(), r.argument) > 0;
}

env::awaitable<void> status_operator::check_status() {
  const std::size_t node = random_.below(parts_.nodes.size());
  if (!parts_.nodes.serves(node)) co_return;
  const std::optional<status_reading> reading = co_await reader_.read(node);
  if (!reading) co_return;
  for (const api::status_problem& problem : reading->verdict.problems) {
    std::string text = problem.text;
    for (const std::string& detail : problem.details) text += ". " + detail;
    // Each further loss in the bucket needs the same command again.
    const auto objects = problem.values.find("names");
    const std::string suffix = objects == problem.values.end() ? "" : " for " + objects->second;
    for (const remedy& r : remedies_in(text)) {
      if (counted_.insert(r.command).second) ++parts_.tallies["status printed `" + r.kind + "`"];
      if (should_run(r)) co_await consider(r, r.command + suffix, *reading);
    }
  }
}

env::awaitable<void> status_operator::consider(remedy r, std::string key,
                                               const status_reading& reading) {
  const duration now = parts_.world.elapsed();
  progress state = remedies_.try_emplace(key, progress{now}).first->second;
  if (healed_ && state.first_tried && now - *state.first_tried > remedy_works_within) {
    parts_.fail("R11: the operator ran `" + r.command + "` (response: " + state.response +
                "), but " + format_duration(remedy_works_within) + " later the status says " +
                reading.text());
  }
  if (state.succeeded || now - state.first_seen < reaction_time_) co_return;
  const bool was_healed = healed_;
  const reply response = co_await run_command(r, reading);
  parts_.nodes.person().log.info("the operator ran a command",
                                 {{"command", r.command}, {"status", response.status}});
  if (response.status == 200) ++parts_.tallies["status remedies run, `" + r.kind + "`"];
  if (was_healed != healed_) co_return;
  state.first_tried = state.first_tried.value_or(now);
  state.succeeded = response.status == 200;
  state.response = std::to_string(response.status) + " " + std::string(trim(response.body));
  remedies_[key] = state;
}

// Sends the same requests as the real command, and records any loss that the command accepts.
env::awaitable<reply> status_operator::run_command(remedy r, const status_reading& reading) {
  std::vector<std::string> stores;
  for (const api::node_report& report : reading.reports) {
    if (report.has_store && report.status) stores.push_back(report.id);
  }
  reply response;
  if (stores.empty()) co_return response;
  if (r.kind == "oklog forget") {
    for (const std::string& store : stores) {
      response = co_await post(store, "/-/forget?name=" + r.argument);
      if (response.status != 200) break;
    }
    co_return response;
  }
  std::string node = stores[random_.below(stores.size())];
  std::string target;
  if (r.kind == "oklog forget -accept-loss") {
    parts_.faults.accept_loss_of(r.argument);
    target = "/-/forget?accept-loss&name=" + r.argument;
  } else if (r.kind == "oklog drain -cancel") {
    parts_.convergence.note_drain_cancelled();
    node = r.argument;
    target = "/-/drain?cancel";
  } else if (r.kind == "oklog bucket adopt") {
    target = "/-/bucket/adopt?id=" + r.argument;
  } else {
    parts_.objects.accept_losses();
    target = "/-/bucket/accept-loss";
  }
  co_return co_await post(std::move(node), std::move(target));
}

env::awaitable<reply> status_operator::post(std::string node_id, std::string target) {
  for (std::size_t i = 0; i < parts_.nodes.size(); ++i) {
    if (id_of(parts_.nodes.host(i).stored(), store_dir) != node_id) continue;
    std::string url = parts_.nodes.url(i, target);
    co_return co_await reader_.send(http::method::post, std::move(url), remedy_timeout);
  }
  co_return reply();
}

}  // namespace oklog::history
