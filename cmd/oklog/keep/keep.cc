// `oklog retention` shows or sets each topic's retention period on disk and in the bucket.
#include <algorithm>
#include <array>

#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/human.h"
#include "cmd/oklog/keep/keep_screen.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/verbs.h"
#include "oklog/api/call.h"
#include "oklog/base/json.h"
#include "oklog/env/real.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr std::uint64_t keep_answer_bytes_max = std::uint64_t{64} << 20;
// The node must check the stores, alerts, outputs and agents, and wait for other nodes' disks.
constexpr duration keep_answer_wait = std::chrono::seconds(45);

struct keep_options {
  std::string store = "localhost:7650";
  std::string disk;
  std::string bucket;
  bool remove = false;
  bool dry_run = false;
  bool anyway = false;
  bool json = false;
  std::vector<std::string> topics;

  bool changes() const { return remove || !disk.empty() || !bucket.empty(); }
};

constexpr std::array<api::refusal_rule, 2> keep_refusals{
    {{400, errc::invalid}, {404, errc::invalid}}};

// Returns the response body (a topic list or a plan). A rejected request fails with errc::invalid.
env::awaitable<result<std::string>> ask_about_keeping(env::environment env,
                                                      http::client_request what) {
  http::client_options limits;
  limits.connect_wait = std::chrono::seconds(2);
  limits.head_wait = keep_answer_wait;
  http::client client(env, limits);
  const api::call_terms terms{.bytes_max = keep_answer_bytes_max,
                              .also = 409,
                              .rules = keep_refusals,
                              .unknown_route = errc::unavailable,
                              .unanswered = about_usual_node};
  return api::call(client, std::move(what), terms);
}

int say_keep_failure(const error& why) {
  return say("retention", why.what, why.code == errc::invalid ? exit_failed : exit_error);
}

env::awaitable<result<api::keep_list>> ask_keep_list(env::environment env, std::string base) {
  http::client_request what;
  what.url = base + "/-/keep";
  CO_TRY_LET(const std::string body, co_await ask_about_keeping(env, std::move(what)));
  co_return api::parse_keep_list(body);
}

bool is_retention_period(const std::string& word) {
  const auto change = api::read_keep_change("default", word, "");
  return change && change->rule;
}

std::string advice_to_set_retention(const std::string& topic, const std::string& period) {
  return "To set the retention period of the topic " + excerpt(topic) + ", run `oklog retention " +
         excerpt(topic) + " -disk " + period + "`.";
}

// Explains why the node's list does not have the topic.
env::awaitable<std::string> explain_unlisted_topic(env::environment env, std::string base,
                                                   std::string topic) {
  http::client_request request;
  request.url = base + "/-/login";
  const auto body = co_await ask_about_keeping(env, std::move(request));
  const json client = json::parse(body ? *body : "", nullptr, false);
  const json permitted = client.is_object() ? client.value("topics", json()) : json();
  const bool is_forbidden =
      permitted.is_array() && std::count(permitted.begin(), permitted.end(), topic) == 0;
  if (is_forbidden) co_return "your permissions do not include the topic " + topic;
  std::string text = "the topic " + topic + " has no stored lines and no retention rule";
  if (is_retention_period(topic)) text += ".\n" + advice_to_set_retention("default", topic);
  co_return text;
}

env::awaitable<int> list_kept(env::environment env, std::string base, keep_options o) {
  auto list = co_await ask_keep_list(env, base);
  if (!list) co_return say_keep_failure(list.error());
  if (!o.topics.empty()) {
    std::erase_if(list->topics, [&o](const auto& t) { return t.topic != o.topics.front(); });
    if (list->topics.empty()) {
      const std::string reason = co_await explain_unlisted_topic(env, base, o.topics.front());
      co_return say("retention", reason, exit_failed);
    }
  }
  (void)write_out(o.json ? to_json(*list) : keep_list_screen(*list));
  co_return list->missing.empty() ? exit_done : exit_partial;
}

// Describes the effect of omitting -bucket. A node would take that as "keep nothing in the bucket".
struct unsaid_bucket {
  std::string note;                       // A message for the user. May be empty.
  std::optional<api::keep_plan> refused;  // Set if the change would delete objects.
};

// Handles a missing -bucket flag. An existing rule's bucket retention is copied into `change`. A
// new rule has no bucket retention, so a dry run checks whether it would delete objects.
env::awaitable<result<unsaid_bucket>> settle_bucket(env::environment env, std::string base,
                                                    api::keep_change& change) {
  CO_TRY_LET(const api::keep_list list, co_await ask_keep_list(env, base));
  unsaid_bucket settled;
  if (list.bucket.empty()) co_return settled;
  const auto known = std::ranges::find(list.topics, change.topic, &api::kept_topic::topic);
  if (known != list.topics.end() && known->rule) {
    if (known->rule->bucket == duration::zero()) co_return settled;
    change.rule->bucket = std::max(known->rule->bucket, change.rule->disk);
    settled.note = kept_bucket_text(known->rule->bucket, change.rule->bucket);
    co_return settled;
  }
  if (change.anyway) co_return settled;
  http::client_request trial = api::keep_request(base, change, true);
  CO_TRY_LET(const std::string body, co_await ask_about_keeping(env, std::move(trial)));
  CO_TRY_LET(api::keep_plan plan, api::parse_keep_plan(body));
  const bool shorter = plan.after.longest() < plan.before.longest();
  if (plan.refusal || !shorter || plan.shortened_objects == 0U) co_return settled;
  plan.refusal = bucket_unsaid_refusal(plan);
  settled.refused = std::move(plan);
  co_return settled;
}

env::awaitable<int> change_kept(env::environment env, std::string base, keep_options o,
                                api::keep_change change) {
  result<unsaid_bucket> settled = unsaid_bucket();
  if (change.rule && o.bucket.empty()) settled = co_await settle_bucket(env, base, change);
  if (!settled) co_return say_keep_failure(settled.error());
  if (const std::optional<api::keep_plan>& refused = settled->refused) {
    if (o.json || o.dry_run)
      (void)write_out(o.json ? to_json(*refused) : keep_plan_screen(*refused));
    co_return say("retention", keep_obstacles(*refused, false), exit_failed);
  }
  http::client_request what = api::keep_request(base, change, o.dry_run);
  const auto body = co_await ask_about_keeping(env, std::move(what));
  if (!body) co_return say_keep_failure(body.error());
  const auto plan = api::parse_keep_plan(*body);
  if (!plan) co_return say_keep_failure(plan.error());
  const std::string obstacles = keep_obstacles(*plan, o.anyway);
  if (o.json) {
    (void)write_out(*body);
  } else if (!plan->refusal) {
    std::string out = keep_plan_screen(*plan) + settled->note;
    for (const api::notice& objection : plan->objections) {
      if (o.anyway) out += wrapped(printable(objection.text), "! ");
    }
    if (o.dry_run && obstacles.empty()) out += "Nothing was changed, because this was a dry run.\n";
    (void)write_out(out);
  }
  co_return obstacles.empty() ? exit_done : say("retention", obstacles, exit_failed);
}

// Returns the error for extra arguments, suggesting -disk if the second is a retention period.
std::string about_several_topics(const std::vector<std::string>& words) {
  const std::string text = "expected one topic, but got \"" + excerpt(words[0]) + "\" and \"" +
                           excerpt(words[1]) + (words.size() > 2 ? "\", among others.\n" : "\".\n");
  if (words[0] == "set" && words.size() <= 3 && is_retention_period(words.back())) {
    return text + advice_to_set_retention(words.size() == 3 ? words[1] : "default", words.back());
  }
  const auto change = api::read_keep_change(words[0], words[1], "");
  if (!change || !change->rule) return text + "Run one command per topic.";
  return text + "To set the retention period, run `oklog retention " + words[0] + " -disk " +
         words[1] + "`.";
}

// Returns a usage error, or an empty string if the flags and arguments are consistent.
std::string misuse_of(const keep_options& o) {
  if (o.topics.size() > 1) return about_several_topics(o.topics);
  if (!o.changes())
    return o.dry_run || o.anyway ? "there is nothing to change. Add -disk or -remove" : "";
  if (o.topics.empty()) {
    return "specify a topic, as in `oklog retention debug -disk 1d`. For topics without a rule, "
           "retention is set by the nodes' -store.segment-retain and -bucket.keep flags";
  }
  if (o.remove && (!o.disk.empty() || !o.bucket.empty()))
    return "-remove cannot be combined with -disk or -bucket";
  if (!o.remove && o.disk.empty())
    return "-bucket also requires -disk, as in `-disk 7d -bucket 2y`";
  return "";
}

}  // namespace

int run_keep(const std::vector<std::string>& args) {
  keep_options o;
  credentials who;
  flags f("retention",
          "Shows the retention period and storage use of each topic, or changes a topic's "
          "retention and estimates the savings or cost. A longer period takes effect immediately. "
          "A shorter period takes effect after one hour on disk and after one day in the bucket. "
          "Exit codes: 0 done, 1 refused, 2 error, 3 the list is missing the data of a store.",
          "[flags] [TOPIC | remove TOPIC]");
  f.add("store", o.store, "address of any node");
  declare(f, who);
  f.own_variables();  // OKLOG_BUCKET names the nodes' bucket, so it must not set -bucket.
  f.add("disk", o.disk, "keep the topic's lines on disk for this long, such as 36h, 1d, 2w or 90d");
  f.add("bucket", o.bucket,
        "keep the topic's lines in the bucket until they reach this age, such as 2y, or `none`. If "
        "you omit this flag, an existing rule's bucket retention stays unchanged, and a new rule "
        "does not use the bucket");
  f.add("remove", o.remove, "remove the topic's rule, so that the default retention applies");
  f.add("dry-run", o.dry_run, "show the effect of the change without applying it");
  f.add("anyway", o.anyway,
        "apply the change even if an alert, managed output or agent needs a longer period, or if a "
        "new rule without -bucket would delete objects from the bucket");
  f.add_json(o.json);
  f.add_positional(o.topics);
  if (auto code = f.parse(args)) return *code;
  // Without a second argument, "remove" is a topic name.
  if (o.topics.size() == 2 && o.topics.front() == "remove") {
    o.topics.erase(o.topics.begin());
    o.remove = true;
  }
  if (const std::string why = misuse_of(o); !why.empty()) return say("retention", why, exit_usage);
  api::keep_change change;
  if (!o.topics.empty()) {
    auto read = api::read_keep_change(o.topics.front(), o.disk, o.bucket == "none" ? "" : o.bucket);
    if (!read) return say("retention", read.error().what, exit_usage);
    change = std::move(*read);
    change.anyway = o.anyway;
  }
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  command_caller self(world.env(), who);
  const auto base = choose_store(f, self, o.store);
  if (!base) return exit_error;
  auto work = o.changes() ? change_kept(self.env(), *base, o, std::move(change))
                          : list_kept(self.env(), *base, o);
  return world.run(std::move(work), [](int) { std::_Exit(exit_error); });
}

}  // namespace oklog::cmd
