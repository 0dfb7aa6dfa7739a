// Implements `oklog agents stop`, `start`, `reset`, `delete` and `undo`.
#include <algorithm>

#include "cmd/oklog/agents/change.h"
#include "cmd/oklog/agents/command.h"
#include "cmd/oklog/agents/diff.h"
#include "cmd/oklog/agents/follow.h"
#include "cmd/oklog/printer.h"
#include "oklog/api/document_api.h"

namespace oklog::cmd {
namespace {

constexpr int act_tries_max = 5;  // The retry limit when other changes conflict.

document::title title_of(const std::string& name) {
  return {std::string(fleet::input_kind), name};
}

ulid fresh_id(const env::environment& env) {
  const auto now = static_cast<std::uint64_t>(unix_ms(env.clock.now()));
  return ulid::make(now, env.random.next() & ulid::stream_max, env.random.next() & ulid::seq_max);
}

std::string done_text(const std::string& what) {
  if (what == "stop") return is_stopped_on;
  if (what == "start") return "is running on";
  return what == "reset" ? "is being read again by" : "was removed from";
}

struct changed_input {
  document::version at;
  std::optional<fleet::input_document> is;  // Nullopt if the input was deleted.
};

// Applies the change to the current version, and retries after a conflict.
env::awaitable<result<changed_input>> change_input(const agents_call& c, std::string what,
                                                   std::string name) {
  const ulid fresh = fresh_id(c.by.environment());
  for (int tries = 1;; ++tries) {
    CO_TRY_LET(const api::named_edition now,
               co_await api::read_document(c.by, c.node, title_of(name)));
    if (what == "delete" && c.o.on.empty()) {
      const auto gone = co_await delete_input(c, name, now.is.at);
      if (gone) co_return changed_input{now.is.at, std::nullopt};
      if (gone.error().code != errc::conflict || tries == act_tries_max) co_return gone.error();
      continue;
    }
    CO_TRY_LET(fleet::input_document next, fleet::parse_input_document(now.is.text));
    const fleet::input_document before = next;
    if (what == "delete") leave_out(next, c.o.on);
    if (what == "reset") reset_input(next, c.o.on, fresh);
    if (what == "stop" || what == "start") switch_input(next, what == "stop", c.o.on);
    if (next == before) co_return changed_input{now.is.at, std::move(next)};
    auto written = co_await write_input(c, name, fleet::to_json(next), now.is.at);
    if (written) co_return changed_input{*written, std::move(next)};
    if (written.error().code != errc::conflict || tries == act_tries_max) co_return written.error();
  }
}

// Returns the requested version, or by default the version that the newest one replaced. The
// default skips versions that were written during a network partition and later overridden.
const document::edition* version_before(const std::vector<document::edition>& history,
                                        const std::optional<std::uint64_t>& wanted) {
  for (const document::edition& e : history) {
    const bool is = wanted ? e.at.number == *wanted : e.at == history.front().before;
    if (is && !e.deleted) return &e;
  }
  return nullptr;
}

}  // namespace

env::awaitable<int> act_on_input(const agents_call& c, std::string what, std::string name) {
  const auto view = co_await api::ask_fleet(c.by, c.node);
  if (!view) co_return co_await say_not_shown(c, view.error());
  const bool anybody = std::any_of(view->agents.begin(), view->agents.end(),
                                   [&c](const auto& a) { return chosen(c.o, a); });
  if (!anybody && !c.o.on.empty()) co_return say_nobody(*view);
  const auto is = co_await api::read_document(c.by, c.node, title_of(name));
  if (!is && is.error().code == errc::not_found) co_return co_await say_no_input(c, name);
  if (!is) co_return say_agents(is.error(), "");
  const auto now = fleet::parse_input_document(is->is.text);
  if (!c.o.on.empty() && now && concerned(c.o, *view, name, &*now).empty()) {
    co_return say_agents(
        name + " applies to " + for_whom(*now) + ", which includes none of the selected agents",
        exit_failed);
  }
  if (what == "reset") {
    (void)say_agents(name +
                         " will be read again from the beginning, so lines that are already stored "
                         "will be duplicated",
                     exit_done);
    const auto code = co_await confirm(c, "Read it again?");
    if (code) co_return *code;
  }
  auto done = co_await change_input(c, what, name);
  if (!done && done.error().code == errc::not_found) co_return co_await say_no_input(c, name);
  if (!done) co_return say_agents(done.error(), "");
  written_input w{name, done->at, std::move(done->is), {}};
  w.concerns = concerned(c.o, *view, name, w.is ? &*w.is : nullptr);
  std::vector<written_input> all;
  all.push_back(std::move(w));
  co_return co_await follow(c, done_text(what), std::move(all));
}

env::awaitable<int> undo_input(const agents_call& c, std::string name) {
  const auto history = co_await api::read_history(c.by, c.node, title_of(name));
  if (!history && history.error().code == errc::not_found) co_return co_await say_no_input(c, name);
  if (!history) co_return co_await say_not_shown(c, history.error());
  if (history->empty()) co_return co_await say_no_input(c, name);
  const document::edition& now = history->front();
  const document::edition* old = version_before(*history, c.o.to);
  if (old == nullptr) {
    co_return say_agents(
        c.o.to ? "this input has no version " + std::to_string(*c.o.to) +
                     ". To list its versions, run `oklog agents history " + name + "`"
               : "this input has no earlier version. To remove it, run `oklog agents delete " +
                     name + "`",
        exit_failed);
  }
  auto next = fleet::parse_input_document(old->text);
  if (!next) co_return say_agents(next.error(), "");
  const auto is = fleet::parse_input_document(now.text);
  // Keep the current `resets`, so that an undo does not make agents read the input again.
  keep_unnamed(*next, {"paused", "switched"}, !now.deleted && is ? *is : fleet::input_document{});
  const auto view = co_await api::ask_fleet(c.by, c.node);
  const document::version in_force = now.deleted ? document::version{} : now.at;
  const auto written = co_await write_input(c, name, fleet::to_json(*next), in_force);
  if (!written) co_return say_agents(written.error(), "");
  written_input w{name, *written, *next, {}};
  if (view) w.concerns = concerned_by_text(c.o, *view, name, *next);
  std::vector<written_input> all;
  all.push_back(std::move(w));
  const std::string done = "was reverted to version " + std::to_string(old->at.number) + " on";
  co_return co_await follow(c, done, std::move(all));
}

}  // namespace oklog::cmd
