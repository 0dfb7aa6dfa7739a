// oklog drain: a store takes nothing new, and lets go of all that it holds once others hold it.
// Exit codes: 0 drained (or -cancel, -no-wait: the node was told); 1 refused; 2 error.
#include <algorithm>

#include "cmd/oklog/ask_cluster.h"
#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/human.h"
#include "cmd/oklog/members/member_name.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/verbs.h"
#include "oklog/api/status_api.h"
#include "oklog/env/real.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr duration look_every = std::chrono::seconds(2);
constexpr int failures_max = 30;     // looks in a row without an answer
constexpr unsigned said_every = 30;  // looks, where there is no terminal to draw on

struct drain_options {
  std::string store = "localhost:7650";
  std::string name;
  bool cancel = false;
  bool no_wait = false;
  credentials who;
};

// Why the drain may not be making progress. An hour is handed over as a whole.
std::string hint(const api::store_status& store, wall_time now) {
  if (store.damaged > 0) {
    return " (" + std::to_string(store.damaged) +
           " damaged segments are delaying the drain; see `oklog status`)";
  }
  if (store.segments == 0 && store.pending_journals > 0) {
    return " (waiting for other stores to copy the state of alerts and managed outputs)";
  }
  if (store.segments == 0) return " (and " + std::to_string(store.case_files) + " case files)";
  if (!store.newest || now >= *store.newest + std::chrono::hours(1)) return "";
  return " (data for the current hour is moved a few minutes after that hour ends)";
}

api::store_status store_status_in(const ordered_json& status) {
  return api::read_status(status).store.value_or(api::store_status());
}

// Until the store holds nothing.
env::awaitable<int> watch(env::environment env, seen_member of) {
  std::uint64_t most = 0;
  unsigned looks = 0;
  for (int failures = 0; failures < failures_max;) {
    auto said = co_await get_json(env, of.url("/-/status"));
    if (said) {
      failures = 0;
      const api::store_status store = store_status_in(said->json);
      if (!store.draining)
        co_return say("drain", "the drain was cancelled by another command", exit_failed);
      const std::uint64_t left = store.bytes;
      most = std::max(most, left);
      if (store.segments == 0 && store.case_files == 0 && store.pending_journals == 0) {
        (void)write_out(
            "The store is drained. Other stores have all its data, so you can stop it.\n");
        const std::uint64_t odd = store.quarantined + store.unreadable;
        if (odd > 0) {
          (void)say(
              "drain",
              std::to_string(odd) +
                  " of the store's files are damaged or unreadable, and may contain lines that "
                  "no other store has. Check `oklog status` before you wipe the disk",
              exit_done);
        }
        co_return exit_done;
      }
      const double done = most == 0 ? 0 : 1 - static_cast<double>(left) / static_cast<double>(most);
      const std::string text = bar(done, 40) + " " + bytes_text(left) + " in " +
                               std::to_string(store.partitions) + " partitions left" +
                               hint(store, env.clock.now());
      show_progress(text);
      const bool silent = !stderr_is_terminal();
      if (silent && looks++ % said_every == 0) (void)say("drain", text, exit_done);
    } else {
      ++failures;
    }
    co_await env.loop.sleep(look_every);
  }
  co_return say(
      "drain",
      "the node has stopped responding. The drain will resume when the node is running again",
      exit_error);
}

// Without the others that are draining themselves, or do not answer.
result<std::vector<seen_member>> able_to_hold(const std::vector<member_answer>& answers,
                                              const std::string& name) {
  std::vector<seen_member> able;
  for (const member_answer& a : answers) {
    if (a.denied && !a.said && a.member.has_store()) return fail(errc::invalid, a.failure);
    const bool drains = a.said && store_status_in(*a.said).draining;
    if (a.member.name == name || (a.said && !drains)) able.push_back(a.member);
  }
  return able;
}

// Nothing where the others can hold what the store lets go of.
std::string too_few_others(const std::vector<seen_member>& members, const std::string& name) {
  std::uint64_t wanted = 1;
  std::uint64_t others = 0;
  for (const seen_member& m : members) {
    if (!m.has_store() || !m.in_service()) continue;
    wanted = std::max(wanted, m.factor);
    others += m.name == name ? 0 : 1;
  }
  if (others >= wanted) return "";
  return "cannot drain this store because the replication factor is " + std::to_string(wanted) +
         " and there " +
         (others == 1 ? "is only 1 other store"
                      : "are only " + std::to_string(others) + " other stores") +
         ". Add a store first, or restart all stores with a smaller "
         "-store.segment-replication-factor";
}

// Why that member cannot be told; empty: it can. Another node may answer at its address.
std::string why_not(const member_answer& a) {
  if (a.out_of_reach) return out_of_reach_text(a.member);
  if (a.denied || a.is_other_node) return printable(a.failure);
  if (a.said) return "";
  return printable("that node did not respond at " + a.member.api + ": " + a.failure);
}

env::awaitable<int> drain(env::environment env, drain_options o, std::string base) {
  const auto members = co_await ask_members(env, base);
  if (!members) co_return say("drain", members.error().what, exit_error);
  const auto name = find_running(o.name, *members);
  if (!name) co_return say("drain", name.error().what, exit_code_of(name.error()));
  const auto found = std::find_if(members->begin(), members->end(),
                                  [&name](const seen_member& m) { return m.name == *name; });
  if (found == members->end())
    co_return say("drain", "no node has that name or ID. See `oklog members`", exit_failed);
  if (!found->has_store()) {
    co_return say("drain", "that node has no store to drain, so you can simply stop it",
                  exit_failed);
  }
  if (!found->in_service()) {
    co_return say("drain",
                  "that node is not running (" + printable(found->state) +
                      "). Start it and try again. If its disk is lost, run `oklog forget` instead",
                  exit_failed);
  }
  const auto answers = co_await contact_members(env, std::move(base), *members);
  const member_answer& chosen =
      *std::ranges::find(answers, *name, [](const member_answer& a) { return a.member.name; });
  const std::string refused = why_not(chosen);
  if (!refused.empty()) co_return say("drain", refused, exit_failed);
  if (!o.cancel) {
    const auto able = able_to_hold(answers, *name);
    if (!able) co_return say("drain", able.error().what, exit_failed);
    const std::string few = too_few_others(*able, *name);
    if (!few.empty()) co_return say("drain", few, exit_failed);
  }
  const std::string target = o.cancel ? "/-/drain?cancel" : "/-/drain";
  const auto told = co_await tell(env, chosen.member.url(target));
  if (!told) co_return say("drain", told.error().what, exit_failed);
  if (o.cancel || o.no_wait) co_return exit_done;
  co_return co_await watch(env, chosen.member);
}

}  // namespace

int run_drain(const std::vector<std::string>& args) {
  drain_options o;
  std::vector<std::string> names;
  flags f("drain",
          "Moves a store's data to the other stores, so that you can remove the node. The store\n"
          "accepts no new data, and you can stop the node once it is empty. The drain continues\n"
          "even if you interrupt this command or restart the node. Use -cancel to end it.",
          "[flags] NAME");
  f.add("store", o.store, "address of any node in the cluster");
  declare(f, o.who);
  f.add("cancel", o.cancel,
        "put the store back into service, even if the drain has already finished");
  f.add("no-wait", o.no_wait, "return immediately instead of waiting until the store is empty");
  f.add_positional(names);
  if (auto code = f.parse(args)) return *code;
  if (names.size() != 1) return say("drain", one_name_expected, exit_usage);
  o.name = names.front();
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  command_caller self(world.env(), o.who);
  const auto base = choose_store(f, self, o.store);
  if (!base) return exit_error;
  return world.run(drain(self.env(), o, *base), [](int) { std::_Exit(exit_failed); });
}

}  // namespace oklog::cmd
