#include "testing/history/dropping_admin.h"

#include "oklog/base/json.h"
#include "testing/history/load.h"

namespace oklog::history {
namespace {

constexpr duration drop_reply_wait = std::chrono::seconds(10);
constexpr duration drop_clock_error_max = std::chrono::minutes(15);  // This covers skew and jumps.
constexpr unsigned looks_without_rules = 4;  // A request that timed out may still take effect.

}  // namespace

// Generates a random rule, and a predicate that finds its lines without using oklog's own search.
std::string dropping_admin::draw_terms() {
  const std::string topic = random_.chance(1, 2) ? "" : "t" + std::to_string(random_.below(3));
  const bool by_field = random_.chance(1, 4);
  const std::string word = load::word(random_.next());
  const std::int64_t earliest_ms = unix_ms(nodes_.now() - drop_clock_error_max);
  const auto selects = [=](const sent_line& l) {
    // A rule applies only to lines with later timestamps. These are known if the sender chose them.
    const bool has_own_id = l.records.size() == l.times_sent;
    if (has_own_id && !l.records.empty() && std::cmp_less(l.records[0].id.ms(), earliest_ms)) {
      return false;
    }
    const auto has = [&l](std::string_view text) { return l.text.find(text) != l.text.npos; };
    if (!topic.empty() && l.topic != topic) return false;
    return by_field ? has("status=502") || has("\"status\":502") : has(word);
  };
  book_.allow_drops(selects, world_.elapsed());
  constexpr const char* samples[] = {"", "", "&keep=30%25", "&keep=50%25&by=user"};
  return "&anyway=1&search=" + (by_field ? "status%3D502" : word) +
         (topic.empty() ? "" : "&topic=" + topic) + samples[random_.below(std::size(samples))];
}

env::awaitable<void> dropping_admin::change() {
  const std::size_t node = random_.below(nodes_.size());
  if (!cluster::has_store(nodes_.role(node)) || !nodes_.serves(node) || nodes_.older(node))
    co_return;
  const http::method how = random_.chance(1, 4) ? http::method::del : http::method::put;
  std::string target = "/-/drop?name=r" + std::to_string(random_.below(3));
  if (how == http::method::put) target += draw_terms();
  const std::string url = nodes_.url(node, target);
  const reply r = co_await nodes_.ask(how, url, drop_reply_wait);
  nodes_.person().log.info("drop", {{"url", url}, {"status", r.status}});
}

// Removes all drop rules. Returns true if there were none.
env::awaitable<bool> dropping_admin::remove_all() {
  bool none = true;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_.gone(i) || nodes_.older(i)) continue;
    const reply r =
        co_await nodes_.ask(http::method::get, nodes_.url(i, "/-/drop"), drop_reply_wait);
    const json answer = parse_json(r.body);
    none = none && r.status == 200 && list_in(answer, "rules").empty();
    for (const json& rule : list_in(answer, "rules")) {
      const std::string url = nodes_.url(i, "/-/drop?name=" + text_in(rule, "name"));
      (void)co_await nodes_.ask(http::method::del, url, drop_reply_wait);
    }
  }
  co_return none;
}

env::awaitable<void> dropping_admin::run() {
  for (unsigned clean = 0; clean < looks_without_rules;) {
    co_await world_.loop().sleep(std::chrono::milliseconds(2000 + random_.below(6000)));
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    if (healed_) {
      const bool none = co_await remove_all();
      clean = none ? clean + 1 : 0;
    } else {
      co_await change();
    }
  }
  book_.end_drops();
  done_ = true;
}

}  // namespace oklog::history
