#include "server/dismissal_keeper.h"

#include <algorithm>
#include <utility>

#include "api/guest_query.h"
#include "node/documents/document_keeper.h"
#include "oklog/api/route_list.h"
#include "oklog/base/json_fields.h"
#include "oklog/loss/kinds.h"
#include "oklog/query/terminal.h"
#include "server/status.h"

namespace oklog::node {
namespace {

constexpr std::size_t dismissals_max = 200;
constexpr unsigned dismissal_attempts_max = 10;

constexpr json_struct dismissal_json([](auto& f, auto& d) {
  f("kind", d.code);
  f("subject", d.subject);
  f("at", d.at);
});

document::title dismissals_title() {
  return {"dismissals", "losses"};
}

}  // namespace

result<dismissal_counts> count_dismissed(const std::vector<loss::entry>& entries,
                                         const loss::dismissal& d) {
  dismissal_counts n;
  for (loss::entry e : entries) {
    const bool held = std::exchange(e.held, false);
    if (!d.covers(e)) continue;
    ++(held ? n.held : n.dismissed);
    if (!held && e.ongoing) ++n.ongoing;
  }
  if (n.dismissed > 0) return n;
  if (n.held > 0) {
    return fail(errc::invalid,
                "the selected entries describe conditions that still exist, so they cannot be "
                "dismissed. They disappear once you fix their causes");
  }
  const std::string why = d.code.empty() || loss::find_kind(d.code) != nullptr
                              ? "no entry matches, so there is nothing to dismiss"
                              : "\"" + excerpt(d.code) + "\" is not a kind of loss";
  return fail(errc::invalid, why + ". Run `oklog status -losses` to see the kinds and subjects");
}

dismissal_keeper::dismissal_keeper(node_core core, status_reporter& status, http::router& routes)
    : core_(std::move(core)), status_(status) {
  core_.documents.add_private_kind(dismissals_title().kind);
  api::add_route(routes, http::method::post, "/-/losses/dismiss", &dismissal_keeper::dismiss, this);
}

// If two nodes write the document at once, one version wins but both stay in its history. Reading
// the whole history therefore keeps both dismissals, and the next version includes them.
std::vector<loss::dismissal> dismissal_keeper::in_effect(std::vector<loss::dismissal> added) const {
  for (const document::edition& version :
       core_.documents.document_set().history(dismissals_title())) {
    const json saved = parse_json(version.text);
    for (const json& one : list_in(saved, "dismissals")) {
      if (loss::dismissal d; dismissal_json.read(one, d)) added.push_back(std::move(d));
    }
  }
  std::ranges::stable_sort(added, std::greater(), &loss::dismissal::at);
  const wall_time oldest = core_.common_time.clock.now() - loss::remembered_for;
  std::vector<loss::dismissal> kept;
  for (const loss::dismissal& d : added) {
    const auto replaces_it = [&d](const loss::dismissal& later) {
      return (later.code.empty() || later.code == d.code) &&
             (later.subject.empty() || later.subject == d.subject);
    };
    if (d.at >= oldest && std::ranges::none_of(kept, replaces_it)) kept.push_back(d);
  }
  return kept;
}

env::awaitable<void> dismissal_keeper::run() {
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    core_.env.losses->set_dismissals(in_effect());
    co_await core_.documents.changed().wait();
  }
}

env::awaitable<result<>> dismissal_keeper::save(const http::request& by, loss::dismissal d) {
  const document::title title = dismissals_title();
  for (unsigned attempt = 1;; ++attempt) {
    ordered_json all = ordered_json::array();
    for (const loss::dismissal& one : in_effect({d})) all.push_back(dismissal_json.write(one));
    if (all.size() > dismissals_max) {
      co_return fail(errc::invalid,
                     "too many subjects were dismissed this week. Dismiss a whole kind instead");
    }
    document::edition next;
    if (const document::edition* now = core_.documents.document_set().find(title))
      next.before = now->at;
    next.text = json_text(ordered_json{{"dismissals", std::move(all)}});
    const auto written = co_await core_.documents.write(by, title, std::move(next));
    if (written) co_return result<>{};
    const bool may_retry = written.error().code == errc::conflict;
    if (!may_retry || attempt == dismissal_attempts_max) co_return written.error();
  }
}

env::awaitable<result<>> dismissal_keeper::dismiss(const http::request& r, http::responder& out) {
  if (!r.who->topics.every()) co_return co_await out.send_error(403, api::needs_all_topics);
  const std::string kind(r.param("kind").value_or(""));
  if (kind.empty()) co_return fail(errc::invalid, "kind: expected a kind of loss, or all");
  const loss::dismissal d{kind == "all" ? "" : kind, std::string(r.param("subject").value_or("")),
                          core_.common_time.clock.now()};
  const std::vector<loss::entry> entries = co_await status_.current_losses();
  CO_TRY_LET(const dismissal_counts n, count_dismissed(entries, d));
  CO_TRY(co_await save(r, d));
  co_await status_.current_losses();  // Otherwise the cached statuses would still have the entries.
  const ordered_json counts{{"dismissed", n.dismissed}, {"ongoing", n.ongoing}, {"held", n.held}};
  co_return co_await out.send_json(200, json_text(counts) + "\n", http::json_headers::utf8);
}

}  // namespace oklog::node
