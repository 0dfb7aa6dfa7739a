#include "testing/history/rule_admin.h"

#include <algorithm>

#include "oklog/base/json.h"
#include "testing/history/disk_judge.h"

namespace oklog::history {
namespace {

constexpr std::size_t rules_per_history = 4;  // With so few rules, changes often conflict.

}  // namespace

rule_admin::rule_admin(const participants& parts, admin_machine& machine, rule_replicas& replicas,
                       rule_changes& changes)
    : parts_(parts),
      machine_(machine),
      replicas_(replicas),
      changes_(changes),
      random_(parts.settings.seed ^ 0x72756c65),
      titles_(possible_rule_titles(parts.settings)) {
  random_.shuffle(titles_);
  std::stable_partition(titles_.begin(), titles_.end(), [](const document::title& t) {
    return t.kind == "keep" || is_drop_rule(t);
  });
  titles_.resize(rules_per_history);
}

// Also checks that a node never goes back to an older version, unless it has lost its replica.
env::awaitable<std::optional<rule_admin::served_rule>> rule_admin::read(std::size_t node,
                                                                        document::title title) {
  served_rule served;
  if (is_drop_rule(title)) {
    const document::edition* const stored = replicas_.durable(node).newest(title);
    if (stored != nullptr) served = {stored->at, !is_rule(title, *stored, removed_rule)};
    co_return served;
  }
  const observation earlier = last_served_[{node, title}];
  const unsigned generation = replicas_.generation(node);
  const std::string target = "/documents/" + title.kind + "/" + title.name + "?history=1";
  const reply response = co_await machine_.get(parts_.nodes.url(node, target));
  if (response.status != 200 && response.status != 404) co_return std::nullopt;
  const json body = parse_json(response.body);
  if (const json& versions = list_in(body, "versions"); !versions.empty()) {
    served.version = document::parse_version(text_in(versions[0], "version")).value();
    served.exists = !flag_in(versions[0], "deleted");
  }
  if (generation != replicas_.generation(node)) co_return served;
  if (generation == earlier.generation && served.version < earlier.version) {
    parts_.fail("K80: " + text_of(node) + " served version " + format(earlier.version) +
                " of the " + title.kind + " rule, and now serves " + format(served.version));
  }
  last_served_[{node, title}] = {generation, served.version};
  co_return served;
}

std::optional<document::version> rule_admin::saved_version(std::size_t node,
                                                           const saved_change& change,
                                                           const reply& response,
                                                           const served_rule& before) {
  if (!is_drop_rule(change.title)) {
    return document::parse_version(text_in(parse_json(response.body), "version")).value();
  }
  std::vector<document::version> candidates;
  for (const document::edition& e : replicas_.durable(node).history(change.title)) {
    if (e.at > before.version && is_rule(change.title, e, change.serial))
      candidates.push_back(e.at);
  }
  if (candidates.empty()) return std::nullopt;
  return candidates.back();
}

// A node that is its own only peer cannot tell the loss of its disk from the start of a new
// cluster.
bool rule_admin::may_believe_it_is_alone(std::size_t node) {
  if (!parts_.settings.one_peer || node != 0) return false;
  const cluster::roster* const known = parts_.disks.roster_of(node);
  return replicas_.generation(node) > 1 && (known == nullptr || known->counted().size() <= 1);
}

void rule_admin::check_replicas(std::size_t node, saved_change& change, bool was_warned,
                                const generation_list& before) {
  std::size_t lost_meanwhile = 0;  // These disks may have had the change.
  for (std::size_t i = 0; i < parts_.nodes.size(); ++i) {
    const std::vector<document::edition> history = replicas_.durable(i).history(change.title);
    if (std::ranges::count(history, *change.version, &document::edition::at) > 0) {
      change.holders[i] = replicas_.generation(i);
    } else if (replicas_.generation(i) != (i < before.size() ? before[i] : 1)) {
      ++lost_meanwhile;
    }
  }
  const std::size_t required = was_warned || may_believe_it_is_alone(node) ? 1 : 2;
  if (change.holders.size() + lost_meanwhile >= required) return;
  parts_.fail("K80: " + text_of(node) + " acknowledged " + describe(change) +
              (was_warned ? "" : " without a warning") + ", but it is on " +
              std::to_string(change.holders.size()) + " of the disks");
}

env::awaitable<const saved_change*> rule_admin::write(std::size_t node, document::title title,
                                                      bool removes) {
  const std::optional<served_rule> current = co_await read(node, title);
  if (!current || (stopping_ && is_drop_rule(title))) co_return nullptr;
  const std::uint64_t serial = removes && current->exists ? removed_rule : ++last_serial_;
  const bool replaces = current->exists && !is_drop_rule(title);
  saved_change& change =
      changes_.add({title, serial, replaces ? current->version : document::version()});
  generation_list before;
  for (std::size_t i = 0; i < parts_.nodes.size(); ++i) before.push_back(replicas_.generation(i));
  http::client_request request = rule_request(title, serial, change.replaced);
  request.url = parts_.nodes.url(node, request.url);
  const reply response = co_await machine_.send(std::move(request));
  const bool was_warned = http::find(response.headers, http::warning_header).has_value();
  change.was_rejected = response.status >= 400 && response.status < 500;
  if (response.status == 200) {
    change.version = saved_version(node, change, response, *current);
    change.acknowledged_at = parts_.world.elapsed();
  }
  machine_.log().info("changed a rule", {{"node", text_of(node)},
                                         {"change", describe(change)},
                                         {"status", response.status},
                                         {"warned", was_warned ? "yes" : "no"},
                                         {"err", response.status == 200 ? "" : response.body}});
  if (response.status != 200) co_return nullptr;
  if (!change.version) {
    if (replicas_.generation(node) != before[node]) co_return nullptr;
    parts_.fail("K80: " + text_of(node) + " acknowledged " + describe(change) +
                ", but has not saved it");
    co_return nullptr;
  }
  ++parts_.tallies["acknowledged changes to " + title.kind + " rules"];
  parts_.tallies["changes to rules that were acknowledged with a warning"] += was_warned ? 1 : 0;
  check_replicas(node, change, was_warned, before);
  co_return &change;
}

env::awaitable<void> rule_admin::edit(std::size_t node, document::title title) {
  const bool removes = random_.chance(1, 3);
  if (parts_.nodes.serves(node)) (void)co_await write(node, std::move(title), removes);
}

env::awaitable<void> rule_admin::run() {
  env::task_group editing(parts_.world.loop());
  while (true) {
    co_await parts_.world.loop().sleep(std::chrono::milliseconds(500 + random_.below(3500)));
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) editing.stop();
    if (cancelled || stopping_) break;
    const document::title& title = titles_[random_.below(titles_.size())];
    const std::size_t first = random_.below(parts_.nodes.size());
    const std::size_t second = random_.below(parts_.nodes.size());
    editing.spawn(edit(first, title));
    if (second != first && random_.chance(1, 2)) editing.spawn(edit(second, title));
  }
  co_await editing.join();
}

env::awaitable<void> rule_admin::change_healthy_cluster() {
  const document::title title{"receiver", titles_.front().name};
  const std::size_t node = parts_.nodes.some_store(random_).value_or(0);
  std::size_t present = 0;
  for (std::size_t i = 0; i < parts_.nodes.size(); ++i) present += parts_.nodes.gone(i) ? 0 : 1;
  const saved_change* const change = co_await write(node, title, false);
  if (change == nullptr) {
    parts_.fail("K80: in a healthy cluster, " + text_of(node) + " does not save a rule");
  } else if (change->holders.size() < std::min<std::size_t>(3, present)) {
    parts_.fail("K80: a healthy cluster saved " + describe(*change) + " on only " +
                std::to_string(change->holders.size()) + " disks");
  }
}

env::awaitable<std::string> rule_admin::compare_with_disk(std::size_t node) {
  for (const document::title& title : titles_) {
    const std::optional<served_rule> served = co_await read(node, title);
    const document::edition* const stored = replicas_.durable(node).newest(title);
    if (served && served->version == (stored != nullptr ? stored->at : document::version()))
      continue;
    co_return text_of(node) + " does not serve the " + title.kind + " rule that is on its disk";
  }
  co_return "";
}

}  // namespace oklog::history
