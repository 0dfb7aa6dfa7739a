#include "testing/history/on_call_team.h"

#include <algorithm>
#include <utility>

#include "oklog/api/list_api.h"
#include "oklog/query/entry_list.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

constexpr duration alert_line_interval = 500ms;
constexpr duration rule_request_timeout = 10s;
constexpr duration report_interval = 3s;
// A change reaches the node that runs the rule within this time, unless there is a fault.
constexpr duration rule_change_time = 15s;
constexpr duration settling_time_min = 70s;  // Messages about new patterns are a minute apart.
constexpr duration settling_time_max = 4min;
constexpr std::int64_t far_future_ms = INT64_MAX / 2;

}  // namespace

on_call_team::on_call_team(sim::world& world, fleet& nodes, late_lines& sender, const plan& p,
                           ledger& book, std::function<void(std::string)> wrong)
    : world_(world),
      nodes_(nodes),
      sender_(sender),
      plan_(p),
      book_(book),
      wrong_(std::move(wrong)),
      random_(p.seed ^ 0x616c6572),
      pager_(world, nodes, p, [this](const std::string& name, notification sent) {
        if (simulated_rule* rule = find_rule(name)) {
          rule->history.notifications.push_back(std::move(sent));
        }
      }) {}

simulated_rule* on_call_team::find_rule(const std::string& name) {
  const auto is_named = [&name](const simulated_rule& rule) { return rule.history.name == name; };
  const auto found = std::ranges::find_if(rules_, is_named);
  return found == rules_.end() ? nullptr : &*found;
}

std::int64_t on_call_team::now_ms() const {
  // In histories with retention rules, the first node's clock may be weeks ahead.
  return unix_ms(plan_.keeps ? nodes_.now() : nodes_.host(0).env().clock.now());
}

std::int64_t on_call_team::skew_ms() const {
  duration largest{};
  for (const duration skew : plan_.skews) largest = std::max(largest, std::chrono::abs(skew));
  for (const fault_event& event : plan_.events) {
    if (event.what == fault::jump) largest += 4min;
  }
  return 2 * largest / 1ms;
}

env::awaitable<reply> on_call_team::request(http::method method, std::string target,
                                            std::string body, std::string version) {
  const auto node = nodes_.some_store(random_);
  if (!node) co_return reply();
  http::client_request sent;
  sent.method = method;
  sent.url = nodes_.url(*node, target);
  sent.body = std::move(body);
  sent.headers.push_back({"Content-Type", "application/json"});
  if (version == "*") sent.headers.push_back({"If-None-Match", version});
  if (version.size() > 1) sent.headers.push_back({"If-Match", version});
  co_return co_await nodes_.ask(std::move(sent), rule_request_timeout);
}

void on_call_team::send_lines(env::task_group& sending, const line_chooser& choose,
                              std::uint64_t age_ms) {
  const auto ingester = sender_.some_ingester(random_);
  if (!ingester) return;
  late_lines::late_block block;
  block.stream = random_.next() & ulid::stream_max;
  block.age_ms = age_ms;
  const duration written = world_.elapsed() - std::chrono::milliseconds(age_ms);
  for (simulated_rule& rule : rules_) {
    for (simulated_rule::line_content& line : choose(rule)) {
      const char* const prefix = rule.history.kind == rule_kind::new_patterns ? "" : "line=n";
      block.lines.push_back(
          book_.add(block.stream, plan_.topics ? "t1" : "default", prefix, line.text));
      lines_.push_back({&rule, block.lines.back(), std::move(line), written});
    }
  }
  if (!block.lines.empty()) sending.spawn(sender_.deliver(*ingester, std::move(block)));
}

env::awaitable<void> on_call_team::set_up() {
  const list_ptr list = api::named_list(std::string(alert_list_text)).value();
  rules_ = draw_rules(random_, list->name(), from_unix_ms(now_ms()) + 15s);
  env::task_group sending(world_.loop());
  const line_chooser healthy = [](simulated_rule& rule) { return rule.healthy_lines(); };
  // A rule needs a day of lines to know its patterns. A new cluster rejects sessions at first.
  while (lines_.empty() || book_[lines_.back().number].kept == promise::none) {
    co_await world_.loop().sleep(2s);
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return;
    lines_.clear();
    send_lines(sending, healthy, plan_.keeps ? day_ms + 120 * minute_ms : 2 * day_ms);
    co_await sending.join();
  }
  // The list and its rule must go to the same node.
  const http::client client(nodes_.person());
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    (void)co_await api::send_list(client, nodes_.url(i, ""), list, api::list_use::alert);
  }
  for (simulated_rule& rule : rules_) {
    std::string target = "/documents/alert/" + rule.history.name;
    const reply saved = co_await request(http::method::put, target, rule.document.dump(), "*");
    if (saved.status != 200) wrong_("the rule " + rule.history.name + " is refused: " + saved.body);
  }
  for (int i = 0; i < 20; ++i) {
    send_lines(sending, healthy, 0);
    co_await world_.loop().sleep(alert_line_interval);
  }
  co_await sending.join();
  for (simulated_rule& rule : rules_) {
    rule_history& model = rule.history;
    // On a node whose clock is ahead, the first lines seem to be older than the rule.
    model.excused.add({0, now_ms() + skew_ms() - 5000});
    if (!model.hours) continue;
    model.excused.add({0, model.hours->begin + model.delay_ms + skew_ms()});
    model.excused.add(
        {model.hours->end - model.over_ms - model.delay_ms - skew_ms(), far_future_ms});
  }
}

env::awaitable<void> on_call_team::send_until_healed() {
  env::task_group sending(world_.loop());
  const line_chooser next = [this](simulated_rule& rule) { return rule.next_lines(random_); };
  bool cancelled = false;
  while (!healed_at_ && !cancelled) {
    std::uint64_t age_ms = random_.below(300);
    if (random_.chance(1, 40))
      age_ms = random_.chance(1, 5) ? 12 * minute_ms : random_.below(40'000);
    send_lines(sending, next, age_ms);
    co_await world_.loop().sleep(alert_line_interval);
    cancelled = co_await env::is_cancelled();
  }
  if (cancelled) sending.stop();
  co_await sending.join();
  is_sending_ = false;
}

env::awaitable<void> on_call_team::edit(std::string name, json patch) {
  const std::string target = "/documents/alert/" + name;
  while (true) {
    const reply current = co_await request(http::method::get, target);
    if (current.status == 404 && patch.is_null()) co_return;
    if (current.status == 200) {
      const json saved = parse_json(current.body);
      json document = member_in(saved, "document");
      document.merge_patch(patch);
      if (document == member_in(saved, "document")) co_return;
      const http::method method = patch.is_null() ? http::method::del : http::method::put;
      std::string body = patch.is_null() ? "" : document.dump();
      const reply done = co_await request(method, target, body, text_in(saved, "version"));
      if (done.status == 200) co_return;
    }
    co_await world_.loop().sleep(1s);
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return;
  }
}

env::awaitable<void> on_call_team::change(simulated_rule& rule) {
  rule_history& model = rule.history;
  const duration lasts = std::chrono::seconds(20 + random_.below(20));
  const auto trouble_seconds = static_cast<std::uint64_t>(plan_.trouble / 1s);
  co_await world_.loop().sleep(std::chrono::seconds(random_.below(trouble_seconds)));
  // An alert that is still waiting for its delay, or for a receiver, is affected too.
  const std::int64_t affected_ms =
      model.over_ms + model.delay_ms + model.for_ms + skew_ms() + rule_change_time / 1ms +
      (model.kind == rule_kind::new_patterns || !plan_.calm ? 120'000 : 0);
  std::int64_t begin_ms = now_ms() - affected_ms;
  // A rule that ends cannot report its last interruption, and a leap gives it no time to do so.
  const bool ends_rule = rule.change == rule_change::remove || rule.change == rule_change::replace;
  for (const clock_leap& leap : leaps_) {
    const std::int64_t left_ms = affected_ms - (world_.elapsed() - leap.at) / 1ms;
    if (ends_rule && left_ms > 0) begin_ms = std::min(begin_ms, leap.from_ms - left_ms);
  }
  json patch;
  if (rule.change == rule_change::mute) {
    patch["mutes"] = json::array({{{"until", format_duration(lasts)}}});
  }
  if (rule.change == rule_change::pause) patch["paused"] = true;
  if (rule.change == rule_change::replace) patch["question"] = "q=rule-" + model.name + "&not=zzz";
  if (rule.change == rule_change::remove_receiver) {
    patch["notify"] = json::array({rule.document["notify"][0]});
  } else {
    model.excused.add({begin_ms, far_future_ms});
  }
  if (ends_rule || rule.change == rule_change::remove_receiver) rule.ended_ms = now_ms();
  co_await edit(model.name, patch);
  if (rule.change == rule_change::mute && plan_.calm && !healed_at_) {
    model.muted = {world_.elapsed() + rule_change_time,
                   world_.elapsed() + lasts - std::chrono::milliseconds(skew_ms()) - 1s};
  }
  if (rule.change != rule_change::pause) co_return;
  co_await world_.loop().sleep(lasts);
  patch["paused"] = false;
  co_await edit(model.name, patch);
}

void on_call_team::note_report(const std::string& name, const json& range) {
  simulated_rule* const rule = find_rule(name);
  const auto from = parse_rfc3339(text_in(range, "from"));
  const auto to = parse_rfc3339(text_in(range, "to"));
  if (rule != nullptr && from && to) rule->history.reported.add({unix_ms(*from), unix_ms(*to) + 1});
}

env::awaitable<void> on_call_team::read_reports(std::size_t node) {
  const reply status =
      co_await nodes_.ask(http::method::get, nodes_.url(node, "/-/status"), report_interval);
  const json own = parse_json(status.body);
  for (const json& entry : list_in(own, "losses")) {
    const std::string code = text_in(entry, "code");
    if (!code.starts_with("alert_") && code != "pattern_lines_late") continue;
    note_report(text_in(entry, "subject"), entry);
  }
  // In a closed cluster, this request adds to the audit log, so the stores would never be idle.
  if (plan_.closed && healed_at_ && !is_settling_) co_return;
  const reply listed =
      co_await nodes_.ask(http::method::get, nodes_.url(node, "/standing"), report_interval);
  const json all = parse_json(listed.body);
  listed_alert_ = listed.status == 200 ? "" : "the rules cannot be listed";
  for (const json& rule : list_in(all, "standing")) {
    for (const char* key : {"late", "missed"})
      note_report(text_in(rule, "name"), member_in(rule, key));
    if (simulated_rule* const known = find_rule(text_in(rule, "name"))) known->status = rule.dump();
    for (const json& alert : list_in(rule, "alerts")) {
      if (text_in(alert, "state") == "resolved" || rule.contains("shapes_known")) continue;
      listed_alert_ = "the list of rules has " + text_in(rule, "name") + " as " + alert.dump();
    }
  }
}

env::awaitable<void> on_call_team::watch_reports() {
  for (std::size_t turn = 0;; ++turn) {
    const std::size_t node = turn % nodes_.size();
    co_await world_.loop().sleep(report_interval / nodes_.size());
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return;
    if (nodes_.serves(node)) co_await read_reports(node);
  }
}

env::awaitable<void> on_call_team::work() {
  std::vector<env::awaitable<void>> tasks;
  tasks.push_back(send_until_healed());
  tasks.push_back(watch_reports());
  for (simulated_rule& rule : rules_) {
    if (rule.change != rule_change::none) tasks.push_back(change(rule));
  }
  co_await env::all(world_.loop(), std::move(tasks));
}

void on_call_team::heal() {
  healed_at_ = world_.elapsed();
  healed_ms_ = now_ms();
  pager_.heal();
  for (simulated_rule& rule : rules_) {
    // A node may have been cut off until now, and a rule's alerts are resolved for only one day.
    rule.may_leave_alerts_open = rule.ended_ms > 0 && now_ms() - rule.ended_ms > 24h / 1ms;
    // The clocks are about to be set forward. This ends mutes, and hides a very recent incident.
    auto& muted = rule.history.muted;
    if (muted) muted->second = std::min(muted->second, *healed_at_);
    if (rule.history.kind == rule_kind::more_than && rule.history.for_ms == 0) continue;
    if (rule.history.kind == rule_kind::new_patterns) continue;
    rule.history.excused.add({now_ms() - skew_ms(), far_future_ms});
  }
}

// An alert is exempt if its sender's disk failed to save it, or was lost afterwards.
std::string on_call_team::unended_alert() const {
  for (const simulated_rule& rule : rules_) {
    for (const notification& sent : alert_oracle(rule.history, skew_ms()).open_alerts()) {
      const bool is_kept = rule.change == rule_change::remove_receiver && sent.receiver == "first";
      if (rule.may_leave_alerts_open && !is_kept) continue;
      if (sent.is_unsaved || pager_.store_id(sent.sender) != sent.sender_id) continue;
      return rule.history.name + ": " + describe(sent) + ", has not been resolved";
    }
  }
  return listed_alert_;
}

env::awaitable<void> on_call_team::settle() {
  is_settling_ = true;
  json resume;
  resume["paused"] = false;
  for (const simulated_rule& rule : rules_) {
    if (rule.change == rule_change::pause) co_await edit(rule.history.name, resume);
  }
  env::task_group sending(world_.loop());
  const line_chooser healthy = [](simulated_rule& rule) { return rule.healthy_lines(); };
  const duration begun = world_.elapsed();
  bool cancelled = false;
  while (!cancelled && world_.elapsed() - begun < settling_time_max) {
    send_lines(sending, healthy, 0);
    co_await world_.loop().sleep(alert_line_interval * 2);
    cancelled = co_await env::is_cancelled();
    if (world_.elapsed() - begun >= settling_time_min && unended_alert().empty()) break;
  }
  if (const std::string open = unended_alert(); !open.empty()) {
    for (const simulated_rule& rule : rules_) {
      pager_.log_history(rule.document, rule.status, rule.history);
    }
    wrong_("A2: " + open);
  }
  for (const simulated_rule& rule : rules_) co_await edit(rule.history.name, json());
  co_await sending.join();
}

void on_call_team::check(alerting_figures& figures) {
  // A rule for new patterns rightly starts to learn again if its old lines were lost with a disk.
  if (const sent_line& oldest = book_[lines_.front().number]; oldest.lost || oldest.given_up) {
    find_rule("novel")->history.excused.add({0, far_future_ms});
  }
  // It also withholds the waiting patterns of other topics when a whole topic is erased.
  if (plan_.erases && plan_.settings.st.close_topics_from == 0) {
    find_rule("novel")->history.excused.add({0, healed_ms_});
  }
  for (const sent_alert_line& sent : lines_) {
    const sent_line& line = book_[sent.number];
    if (line.records.empty()) continue;
    rule_history& model = sent.rule->history;
    const bool is_stored =
        book_.owed(sent.number, world_.elapsed()) && !line.lost && !book_.may_be_erased(line);
    const duration allowed = std::chrono::milliseconds(model.delay_ms - skew_ms());
    const duration arrived = std::max(line.kept_since, line.heard_since);
    const auto delays_it = [&](const clock_leap& leap) {
      return sent.written <= leap.at && leap.at <= arrived;
    };
    const bool is_on_time =
        arrived < sent.written + allowed && std::ranges::none_of(leaps_, delays_it);
    model.lines.push_back({static_cast<std::int64_t>(line.records.front().id.ms()),
                           sent.content.group, sent.content.value, is_stored,
                           is_stored && is_on_time});
  }
  // A node that comes back may need this long to find out what the others have sent.
  const duration faults_end = plan_.calm ? 0s : healed_at_.value_or(0s) + 2min;
  for (const simulated_rule& rule : rules_) {
    const alert_oracle oracle(rule.history, skew_ms());
    const auto report = [&](const char* promise, const std::string& violation) {
      if (violation.empty()) return;
      pager_.log_history(rule.document, rule.status, rule.history);
      wrong_(promise + (": " + rule.history.name) + ": " + violation);
    };
    report("A1", oracle.missed_incident());
    report("A3", oracle.false_alert());
    report("A4", oracle.repeated_notification(faults_end, healed_at_.value_or(0s)));
    figures.reports += rule.history.reported.all().size();
    for (const notification& sent : rule.history.notifications) {
      ++(sent.fires ? figures.firing : figures.resolved);
      figures.partial += sent.fires && sent.is_partial && sent.problem.empty() ? 1 : 0;
    }
  }
  figures.histories = 1;
}

}  // namespace oklog::history
