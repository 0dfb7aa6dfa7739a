// Implements `oklog agents apply`, which sends the inputs in a file to the fleet.
#include <algorithm>
#include <map>

#include "cmd/oklog/agents/change.h"
#include "cmd/oklog/agents/command.h"
#include "cmd/oklog/agents/diff.h"
#include "cmd/oklog/agents/follow.h"
#include "cmd/oklog/agents/reach.h"
#include "cmd/oklog/human.h"
#include "cmd/oklog/printer.h"
#include "oklog/api/document_api.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

struct planned_input {
  std::string name;
  fleet::input_document is;
  std::optional<fleet::input_document> before;  // The document currently in effect.
  document::version at;                         // The version of `before`.

  bool changes() const { return !before || !difference(*before, is).empty(); }
};

std::string changes_text(const fleet::input_document& from, const fleet::input_document& to) {
  std::vector<std::vector<std::string>> rows;
  for (const setting_change& c : difference(from, to)) {
    rows.push_back({std::string("  ") + c.sign + c.name, c.value});
  }
  return columns(rows);
}

// Warns about host patterns that look like character classes, regular expressions or networks.
std::string unsupported_hosts_text(const fleet::input_document& d) {
  std::string text;
  for (const fleet::selection* which : {&d.on, &d.except}) {
    for (const std::string& pattern : which->hosts) {
      if (pattern.find_first_of("[]{}()^$|+/\\") == pattern.npos) continue;
      text += "! The host pattern " + excerpt(pattern) +
              " matches no agent, because the only wildcards are * and ?.\n";
    }
  }
  return text;
}

std::string plan_text(const planned_input& p, const fleet::fleet_preview& preview,
                      const api::fleet_view& all) {
  if (!p.changes()) return p.name + " is unchanged\n";
  std::string what = p.before ? "changes version " + std::to_string(p.at.number) : "is new";
  const auto reach = std::ranges::find(preview, p.name, &fleet::input_preview::name);
  if (reach != preview.end()) what += ", " + reach_text(*reach, all);
  return p.name + " " + what + "\n" +
         changes_text(p.before ? *p.before : fleet::input_document{}, p.is) +
         unsupported_hosts_text(p.is) + (reach != preview.end() ? overlaps_text(*reach) : "");
}

// Returns an empty preview if the node cannot provide one. The change can still be applied.
env::awaitable<fleet::fleet_preview> preview_of(const agents_call& c,
                                                const std::vector<planned_input>& planned) {
  fleet::proposal change;
  for (const planned_input& p : planned) {
    if (p.changes()) change.inputs.emplace(p.name, p.is);
  }
  if (change.inputs.empty()) co_return fleet::fleet_preview{};
  auto reach = co_await api::ask_reach(c.by, c.node, change);
  if (reach) co_return std::move(*reach);
  (void)say_agents("cannot preview which agents this change affects: " + reach.error().what,
                   exit_done);
  co_return fleet::fleet_preview{};
}

env::awaitable<result<std::vector<planned_input>>> plan(const agents_call& c,
                                                        std::vector<typed_input> typed) {
  const std::string kind(fleet::input_kind);
  CO_TRY_LET(const auto in_force, co_await api::list_documents(c.by, c.node, kind));
  std::vector<planned_input> all;
  for (typed_input& t : typed) {
    planned_input p{t.name, std::move(t.is), std::nullopt, {}};
    if (!c.o.on.empty()) p.is.on = c.o.on;
    if (c.o.percent) p.is.percent = static_cast<unsigned>(*c.o.percent);
    for (const api::named_edition& e : in_force) {
      if (e.name != t.name) continue;
      p.at = e.is.at;
      const auto before = fleet::parse_input_document(e.is.text);
      p.before = before ? *before : fleet::input_document{};
      keep_unnamed(p.is, t.members, *p.before);
    }
    all.push_back(std::move(p));
  }
  co_return std::move(all);
}

// Reports that another user changed the input meanwhile, and shows the difference. Writes nothing.
env::awaitable<int> say_changed(const agents_call& c, const planned_input& p, error why) {
  const document::title title{std::string(fleet::input_kind), p.name};
  const auto now = co_await api::read_document(c.by, c.node, title);
  std::string text = p.name + ": " + why.what + ", so your version was not applied";
  if (now) {
    const auto theirs = fleet::parse_input_document(now->is.text);
    if (theirs) {
      text += ". Your version differs from the current one as follows:\n" +
              changes_text(*theirs, p.is) +
              "To overwrite the current version, run this command again.";
    }
  }
  co_return say_agents(text, exit_failed);
}

}  // namespace

env::awaitable<int> apply_inputs(const agents_call& c, std::vector<typed_input> typed) {
  const auto view = co_await api::ask_fleet(c.by, c.node);
  if (!view) co_return co_await say_not_shown(c, view.error());
  auto planned = co_await plan(c, std::move(typed));
  if (!planned) co_return say_agents(planned.error(), "");
  const fleet::fleet_preview preview = co_await preview_of(c, *planned);
  std::string text;
  for (const planned_input& p : *planned) text += plan_text(p, preview, *view);
  (void)write_out(text);
  std::erase_if(*planned, [](const planned_input& p) { return !p.changes(); });
  if (planned->empty()) co_return exit_done;
  const auto stop = co_await confirm(c, "Apply these changes?");
  if (stop) co_return *stop;
  int code = exit_done;
  std::vector<written_input> all;
  for (const planned_input& p : *planned) {
    const auto written = co_await write_input(c, p.name, fleet::to_json(p.is), p.at);
    if (written) {
      all.push_back({p.name, *written, p.is, concerned_by_text(c.o, *view, p.name, p.is)});
    } else if (written.error().code == errc::conflict) {
      code = co_await say_changed(c, p, written.error());
    } else {
      code = say_agents(with_context(p.name, written.error()), "");
    }
  }
  if (all.empty()) co_return code;
  const int followed = co_await follow(c, "is in effect on", std::move(all));
  co_return code == exit_done ? followed : exit_partial;
}

}  // namespace oklog::cmd
