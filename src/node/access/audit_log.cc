#include "node/access/audit_log.h"

#include <utility>

#include "oklog/base/json.h"
#include "oklog/env/task_group.h"
#include "oklog/loss/report.h"
#include "oklog/record/topic.h"

namespace oklog::node {
namespace {

constexpr duration tidy_every = std::chrono::seconds(10);

void drop_audit_line(const env::environment& env, counter& dropped, const char* why) {
  dropped.add();
  const std::string topic(audit_topic);
  loss::report(env, "audit_dropped",
               {.subject = topic, .lines = 1, .topic = topic, .values = {{"reason", why}}});
}

}  // namespace

std::string to_json(const audit_event& d, std::uint64_t times) {
  ordered_json j;
  j["did"] = d.did;
  j["what"] = d.what;
  j["who"] = d.who;
  j["by"] = d.by;
  j["from"] = d.from;
  if (d.did == "read") {
    j["topics"] = d.topics.empty() ? ordered_json("*") : ordered_json(d.topics);
  }
  j["times"] = times;
  if (!d.method.empty()) {
    j["method"] = d.method;
    j["status"] = d.status;
  }
  if (d.interrupted) j["interrupted"] = true;
  return json_text(j);
}

audit_log::audit_log(env::environment env, metrics_registry& registry)
    : env_(env),
      dropped_(registry.make_counter("oklog_audit_dropped_total",
                                     "Lines for the oklog-audit topic that were dropped because "
                                     "the queue or the disk was full, or a client exceeded its "
                                     "rate limit.")) {}

void audit_log::write(const audit_event& d, std::uint64_t times) {
  const std::string line = to_json(d, times);
  if (!write_) {
    env_.log.info("audit", {{"record", line}});
  } else if (!write_(line)) {
    drop_audit_line(env_, dropped_, "its queue or disk was full");
  }
}

audit_log::quota_key audit_log::quota_for(const audit_event& event) {
  return {event.is_outsider ? "" : event.who, event.did, event.status >= 400};
}

void audit_log::remember(const audit_event& event) {
  const auto [at, is_new] = recent_.try_emplace(event, recent_event{env_.clock.boot(), 0});
  if (is_new) {
    ++quotas_used_[quota_for(event)];
    write(event, 1);
  } else {
    ++at->second.again;
  }
}

void audit_log::note(const audit_event& d) {
  const quota_key quota = quota_for(d);
  const auto& [client, kind, failed] = quota;
  if (recent_.contains(d) || quotas_used_[quota] < (failed ? failures_max : events_max)) {
    remember(d);
    return;
  }
  drop_audit_line(env_, dropped_, "there were too many different requests in one minute");
  remember({"omitted", (failed ? "failed " : "") + kind + " events", client, "", "", {}});
}

void audit_log::write_repeats() {
  const boot_time now = env_.clock.boot();
  for (auto at = recent_.begin(); at != recent_.end();) {
    auto& [what, last] = *at;
    if (now - last.at < repeats_every) {
      ++at;
    } else if (last.again > 0) {
      write(what, std::exchange(last.again, 0));
      last.at = now;
      ++at;
    } else {
      if (const quota_key quota = quota_for(what); --quotas_used_[quota] == 0) {
        quotas_used_.erase(quota);
      }
      at = recent_.erase(at);
    }
  }
}

env::awaitable<void> audit_log::run() {
  while (true) {
    co_await env_.loop.sleep(tidy_every);
    write_repeats();
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
  }
}

}  // namespace oklog::node
