#include "cmd/oklog/agents/follow.h"

#include <algorithm>

#include "cmd/oklog/agents/reach.h"
#include "cmd/oklog/coverage_print.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/progress.h"

namespace oklog::cmd {
namespace {

constexpr duration look_again = std::chrono::milliseconds(250);

struct following {
  std::size_t yes = 0;
  std::size_t stopped = 0;          // The agents among `yes` on which the input is stopped.
  bool waits = false;               // True if some agents may still apply the change.
  std::vector<std::string> others;  // "web3: why"
};

following how_many_follow(const written_input& w, const api::fleet_view& view) {
  following out;
  for (const api::seen_agent& a : view.agents) {
    if (std::find(w.concerns.begin(), w.concerns.end(), a.said.id) == w.concerns.end()) continue;
    const follower f = w.is ? follows_version(a, w.name, w.at, *w.is) : follows_deletion(a, w.name);
    if (f.how == follows::yes) {
      ++out.yes;
      const fleet::input_report* said = report_on(a, w.name);
      if (said != nullptr && said->state == "paused") ++out.stopped;
      continue;
    }
    out.waits = out.waits || f.how == follows::not_yet;
    out.others.push_back(name_of(a, view) + ": " + f.why);
  }
  return out;
}

std::string follow_text(const std::string& what, const written_input& w, const following& f) {
  const std::size_t of = f.yes + f.others.size();
  if (of == 0) return w.name + " " + what + " no agents yet";
  return w.name + " " + what + " " + (f.others.empty() ? "" : std::to_string(f.yes) + " of ") +
         std::to_string(of) + (of == 1 ? " agent" : " agents");
}

std::string still_stopped_text(const std::string& name, std::size_t agents) {
  return name + " is stopped on " + std::to_string(agents) + (agents == 1 ? " agent" : " agents") +
         ", so it reads nothing there until you run `oklog agents start " + name + "`";
}

}  // namespace

std::vector<std::string> concerned(const agents_options& o, const api::fleet_view& all,
                                   const std::string& name, const fleet::input_document* next) {
  std::vector<std::string> ids;
  for (const api::seen_agent& a : all.agents) {
    if (!chosen(o, a)) continue;
    const bool has = report_on(a, name) != nullptr;
    const bool gets = next != nullptr && fleet::reaches(*next, name, facts_of(a));
    if (has || gets) ids.push_back(a.said.id);
  }
  return ids;
}

std::vector<std::string> concerned_by_text(const agents_options& o, const api::fleet_view& all,
                                           const std::string& name,
                                           const fleet::input_document& next) {
  std::vector<std::string> ids = concerned(o, all, name, &next);
  std::erase_if(ids,
                [&](const std::string& id) { return !fleet::in_share(id, name, next.percent); });
  return ids;
}

env::awaitable<int> follow(const agents_call& c, std::string what, std::vector<written_input> all) {
  const env::environment env = c.by.environment();
  const boot_time until = env.clock.boot() + c.o.wait;
  for (;;) {
    const auto view = co_await api::ask_fleet(c.by, c.node);
    const bool late = env.clock.boot() >= until;
    if (!view && late) {
      co_return say_agents(
          "the change is in effect, but oklog cannot determine which agents have applied it: " +
              view.error().what,
          exit_partial);
    }
    std::vector<following> how;
    how.reserve(all.size());
    for (const written_input& w : all)
      how.push_back(how_many_follow(w, view ? *view : api::fleet_view{}));
    const bool waits =
        !view || std::any_of(how.begin(), how.end(), [](const following& f) { return f.waits; });
    if (waits && !late) {
      show_progress(view ? follow_text(what, all.front(), how.front()) : "waiting for a response");
      co_await env.loop.sleep(look_again);
      continue;
    }
    int code = exit_done;
    for (std::size_t i = 0; i < all.size(); ++i) {
      (void)write_out(follow_text(what, all[i], how[i]) + "\n");
      if (how[i].stopped > 0 && what != is_stopped_on) {
        (void)say_agents(still_stopped_text(all[i].name, how[i].stopped), exit_done);
      }
      if (how[i].others.empty()) continue;
      code = say_agents(listed("these agents have not applied the change", how[i].others),
                        exit_partial);
    }
    co_return code;
  }
}

}  // namespace oklog::cmd
