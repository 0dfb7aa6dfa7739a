#include "testing/history/pager.h"

#include <utility>

#include "oklog/base/json.h"

namespace oklog::history {
namespace {

std::int64_t notified_time(const json& body, const char* key) {
  const auto time = parse_rfc3339(text_in(body, key));
  return time ? unix_ms(*time) : 0;
}

notification read_notification(const json& body) {
  notification sent;
  sent.id = text_in(body, "id");
  sent.group = text_in(body, "entry") + text_in(member_in(body, "by"), "zone");
  sent.problem = text_in(body, "problem");
  sent.quoted = list_in(body, "lines").dump();
  sent.fires = text_in(body, "state") == "firing";
  sent.is_reminder = flag_in(body, "reminder");
  sent.is_partial = !list_in(body, "missing").empty();
  sent.count = static_cast<std::int64_t>(count_in(body, "count"));
  sent.since_ms = notified_time(body, "since");
  sent.until_ms = notified_time(body, "until");
  return sent;
}

bool has_warned_since(const sim::host& sender, const std::string& rule, duration start) {
  const auto& log = sender.log();
  for (auto line = log.rbegin(); line != log.rend() && line->at >= start; ++line) {
    if (line->text.find("a notification that is not on disk") != std::string::npos &&
        line->text.find("alert=" + rule) != std::string::npos) {
      return true;
    }
  }
  return false;
}

}  // namespace

pager::pager(sim::world& world, fleet& nodes, const plan& p, recorder record)
    : world_(world),
      nodes_(nodes),
      plan_(p),
      record_(std::move(record)),
      random_(p.seed ^ 0x70616765),
      host_(world.add_host("pager")),
      metrics_(registry_) {
  for (const char* const path : {"/first", "/second"}) {
    routes_.add(http::route(
        http::method::post, path, http::scope::open,
        [this](const http::request& r, http::responder& out) { return receive(r, out); }));
  }
}

env::awaitable<void> pager::serve() {
  auto listener = host_.env().net.listen({"0.0.0.0", 80});
  ASSERT(listener.has_value(), "the pager has a port");
  http::server server(host_.env(), **listener, routes_, limits_, metrics_);
  co_await server.run();
}

std::string pager::store_id(std::size_t node) const {
  const std::string path = plan_.settings.st.log.path + "/oklog.json";
  const auto text = env::read_file(nodes_.host(node).stored(), path, 1 << 16);
  return text && !nodes_.gone(node) ? text_in(parse_json(*text), "store_id") : "";
}

void pager::log_history(const json& document, const std::string& status, const rule_history& rule) {
  logger& log = host_.env().log;
  const auto shown = [](std::int64_t ms) { return format_rfc3339(from_unix_ms(ms)); };
  log.info("rule", {{"rule", rule.name}, {"document", document.dump()}, {"status", status}});
  for (const alert_line& line : rule.lines) {
    const char* const stored = line.is_on_time ? "on time" : "late";
    log.info("sent line", {{"rule", rule.name},
                           {"time", shown(line.ms)},
                           {"group", line.group},
                           {"value", std::to_string(line.value)},
                           {"stored", line.is_stored ? stored : "perhaps"}});
  }
  for (const time_range_ms& period : rule.reported.all()) {
    log.info("reported period",
             {{"rule", rule.name}, {"from", shown(period.begin)}, {"to", shown(period.end)}});
  }
}

env::awaitable<result<>> pager::receive(const http::request& r, http::responder& out) {
  const std::uint64_t mood = healed_ ? 100 : random_.below(100);
  if (mood < 4) co_return fail(errc::unavailable, "not now");
  const json body = parse_json(r.body);
  notification sent = read_notification(body);
  sent.receiver = r.path.substr(1);
  sent.received = world_.elapsed();
  sent.was_answered = mood != 4;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_.host(i).ip() == out.client().ip) sent.sender = i;
  }
  sent.sender_id = store_id(sent.sender);
  sent.is_unsaved = has_warned_since(nodes_.host(sent.sender), text_in(body, "name"),
                                     sent.received - std::chrono::seconds(10));
  sent.received_ms = unix_ms(nodes_.host(sent.sender).env().clock.now());
  host_.env().log.info("notification", {{"rule", text_in(body, "name")},
                                        {"event", describe(sent)},
                                        {"partial", sent.is_partial ? "yes" : "no"}});
  record_(text_in(body, "name"), std::move(sent));
  if (mood == 4) {
    out.abort();
    co_return result<>{};
  }
  if (mood < 9) co_await world_.loop().sleep(std::chrono::milliseconds(random_.below(2500)));
  co_return co_await out.send(200, "");
}

}  // namespace oklog::history
