#include "testing/history/investigator.h"

#include <algorithm>
#include <utility>

#include "features/cases/case_api.h"
#include "oklog/base/json.h"
#include "testing/history/disk_judge.h"
#include "testing/history/load.h"
#include "testing/history/questions.h"
#include "testing/history/trouble.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

constexpr duration case_request_timeout = 30s;
constexpr duration case_repair_time = 3min;
constexpr std::size_t cases_in_use = 2;

std::string whole_range() {
  return "from=" + format(ulid_min) + "&to=" + format(ulid_max);
}

}  // namespace

investigator::investigator(participants parts)
    : parts_(std::move(parts)), random_(parts_.settings.seed ^ 0x63617365) {}

std::string investigator::url(std::size_t node, const known_case& c,
                              const std::string& suffix) const {
  return parts_.nodes.url(node, "/-/cases/" + c.name + suffix);
}

std::uint64_t investigator::count_losses() const {
  std::uint64_t losses = 0;
  for (const auto& [kind, times] : parts_.faults.happened()) {
    if (kind == fault::wipe || kind == fault::gone || kind == fault::state_file) losses += times;
    if (kind == fault::site_wipe) losses += 2 * times;
  }
  return losses;
}

// No fault destroys the last copy of a case's file, but the documents that describe the case are
// only promised to survive the loss of one disk.
bool investigator::may_be_lost(const known_case& c) const {
  return count_losses() - c.losses_before >= std::min(parts_.settings.factor, 2U);
}

env::awaitable<void> investigator::add(std::size_t node, known_case& c) {
  addition& sent = c.additions.emplace_back();
  sent.query.needle = load::word(random_.next());
  if (parts_.settings.topics && random_.chance(1, 2)) {
    sent.query.topic = "t" + std::to_string(random_.below(3));
  }
  sent.started = parts_.queries.begin();
  sent.claim.knew = parts_.erasures.known_to(node, sent.started);
  http::client_request request;
  request.method = http::method::post;
  request.url = url(node, c);
  request.body = whole_range() + sent.query.choice();
  const reply r = co_await parts_.nodes.ask(std::move(request), case_request_timeout);
  parts_.nodes.asker().log.info(
      "case addition", {{"case", c.name}, {"at", text_of(node)}, {"response", r.body}});
  if (r.status == 400) parts_.fail("an addition to a case is rejected as invalid: " + r.body);
  may_have_orphans_ |= r.status != 200 && r.status != 404;
  if (r.status == 404 || r.status == 409 || r.status == 429) {
    c.additions.pop_back();
    co_return;
  }
  const auto added = api::parse_case_added(r.body);
  if (r.status != 200 || !added || !added->warnings.empty() ||
      added->copies < parts_.settings.factor) {
    c.is_safe = false;
    co_return;
  }
  ++parts_.tallies["safe additions to cases"];
  sent.found = added->addition.found;
  if (added->addition.coverage != "full" || !added->addition.missing.empty()) co_return;
  sent.claim.coverage = claim::complete;
  sent.claim.since_ms = added->addition.since ? unix_ms(*added->addition.since) : 0;
  sent.claim.gives_up = true;  // An addition cannot name lines that are declared lost later.
}

result<> investigator::check_origin(const known_case& c,
                                    const std::vector<answer_line>& lines) const {
  TRY(check_sound(question(), lines, parts_.book));
  for (const answer_line& line : lines) {
    const auto explains_it = [&](const addition& a) {
      return a.query.wants(*parts_.book.line_of(line.id)) &&
             check_hidden(a.claim, a.started, {line}, parts_.book).has_value();
    };
    if (std::ranges::any_of(c.additions, explains_it)) continue;
    return fail(errc::corruption, "it has " + format(line.id) +
                                      ", which no addition selected, or which was erased before");
  }
  return {};
}

result<> investigator::check_contents(known_case& c, const std::vector<answer_line>& lines) {
  std::set<ulid> ids;
  for (const answer_line& line : lines) ids.insert(line.id);
  for (const ulid& id : c.preserved) {
    if (!ids.contains(id)) return fail(errc::corruption, "it no longer has " + format(id));
    const bool has_expired = parts_.settings.keeps && parts_.retention_periods.past_time(
                                                          parts_.book.line_of(id)->topic, id.ms());
    parts_.tallies["expired lines found in cases"] += has_expired ? 1 : 0;
    parts_.tallies["erased lines found in cases"] += parts_.book.is_erased(id) ? 1 : 0;
  }
  for (const addition& a : c.additions) {
    const auto matches = std::ranges::count_if(
        ids, [&](const ulid& id) { return a.query.wants(*parts_.book.line_of(id)); });
    if (std::cmp_less(matches, a.found)) {
      return fail(errc::corruption, "an addition found " + std::to_string(a.found) +
                                        " lines, but only " + std::to_string(matches) + " match");
    }
    TRY(check_complete(a.query, a.claim, a.started, lines, parts_.book));
  }
  if (c.is_safe) c.preserved = std::move(ids);
  ++parts_.tallies["complete searches of cases"];
  return {};
}

env::awaitable<std::string> investigator::search(std::size_t node, known_case& c) {
  const std::string target = url(node, c, "/store/query?" + whole_range());
  const reply r = co_await parts_.nodes.ask(http::method::get, target, case_request_timeout);
  if (r.status != 200) co_return "the response is " + std::to_string(r.status) + " " + r.body;
  const std::string summary(http::find(r.trailers, "X-Oklog-Summary").value_or(""));
  const std::string_view coverage = http::find(r.trailers, "X-Oklog-Coverage").value_or("");
  const bool is_complete = coverage == "full" || coverage == "degraded";
  const auto lines = read_lines(r.body);
  result<> verdict = lines ? check_origin(c, *lines) : result<>(lines.error());
  if (verdict && is_complete && !may_be_lost(c)) verdict = check_contents(c, *lines);
  if (!verdict) {
    parts_.fail(text_of(node) + " searched the case " + c.name + ", and " + verdict.error().what +
                "; its summary: " + summary);
  }
  co_return is_complete ? "" : "the result is partial: " + summary;
}

env::awaitable<bool> investigator::close(std::size_t node, known_case& c) {
  c.is_closing = true;
  const reply shown = co_await parts_.nodes.ask(http::method::get, url(node, c), 10s);
  const auto view = api::parse_case_view(shown.body);
  if (shown.status != 200 || !view) co_return shown.status == 404;
  const std::string target = url(node, c, "?additions=" + std::to_string(view->additions.size()));
  (void)co_await parts_.nodes.ask(http::method::del, target, case_request_timeout);
  co_return false;
}

env::awaitable<void> investigator::run() {
  while (true) {
    co_await parts_.world.loop().sleep(std::chrono::milliseconds(1000 + random_.below(8000)));
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled || is_healed_) co_return;
    const auto node = parts_.nodes.some_store(random_);
    if (!node) continue;
    std::vector<known_case*> open;
    for (known_case& c : cases_) {
      if (!c.is_closing) open.push_back(&c);
    }
    if (open.size() < cases_in_use) {
      known_case& opened = cases_.emplace_back();
      opened.name = "case" + std::to_string(cases_.size());
      open.push_back(&opened);
    }
    known_case& chosen = *open[random_.below(open.size())];
    const std::uint64_t action = random_.below(12);
    if (chosen.additions.empty()) chosen.losses_before = count_losses();
    if (action < 5 || chosen.additions.empty()) co_await add(*node, chosen);
    if (action == 11) {
      (void)co_await close(*node, chosen);
    } else if (const auto reader = parts_.nodes.some_store(random_)) {
      (void)co_await search(*reader, chosen);
    }
  }
}

env::awaitable<std::string> investigator::find_incomplete_case() {
  for (known_case& c : cases_) {
    const bool must_exist = std::ranges::any_of(c.additions, &addition::found);
    if (c.is_closing || !must_exist || may_be_lost(c)) continue;
    for (std::size_t node = 0; node < parts_.nodes.size(); ++node) {
      if (parts_.nodes.gone(node) || !cluster::has_store(parts_.nodes.role(node))) continue;
      // A search fetches the case's files, so the replicas must be counted first.
      const reply shown = co_await parts_.nodes.ask(http::method::get, url(node, c), 10s);
      const auto view = api::parse_case_view(shown.body);
      if (!view || view->copies < parts_.settings.factor) {
        co_return text_of(node) + " shows too few replicas of " + c.name + ": " + shown.body;
      }
      const std::string reason = co_await search(node, c);
      if (!reason.empty()) co_return text_of(node) + " cannot search " + c.name + ": " + reason;
    }
  }
  co_return "";
}

env::awaitable<std::string> investigator::close_all() {
  for (std::size_t node = 0; node < parts_.nodes.size(); ++node) {
    if (parts_.nodes.gone(node) || !cluster::has_store(parts_.nodes.role(node))) continue;
    for (known_case& c : cases_) {
      const bool is_closed = co_await close(node, c);
      if (!is_closed) co_return text_of(node) + " still has the case " + c.name;
    }
    const auto files = parts_.disks.case_files(node);
    if (files.empty() || may_have_orphans_ || count_losses() > 0) continue;
    co_return text_of(node) + " still has the file " + *files.begin() + " of a closed case";
  }
  co_return "";
}

env::awaitable<void> investigator::settle() {
  for (const auto step : {&investigator::find_incomplete_case, &investigator::close_all}) {
    const duration deadline = parts_.world.elapsed() + case_repair_time;
    while (true) {
      const std::string unfinished = co_await (this->*step)();
      const bool cancelled = co_await env::is_cancelled();
      if (cancelled) co_return;
      if (unfinished.empty()) break;
      if (parts_.world.elapsed() > deadline) co_return parts_.fail(unfinished);
      co_await parts_.world.loop().sleep(2s);
    }
  }
}

}  // namespace oklog::history
