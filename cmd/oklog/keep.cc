// oklog keep: how long each topic is kept, on the disks and in the bucket.
#include <algorithm>

#include "cmd/oklog/command_caller.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/human.h"
#include "cmd/oklog/keep_screen.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/refusal.h"
#include "cmd/oklog/store_url.h"
#include "cmd/oklog/verbs.h"
#include "oklog/env/real.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr std::uint64_t keep_answer_bytes_max = std::uint64_t{64} << 20;
// The node asks the stores, the standing queries and the agents, and waits for other disks.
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

// The body of an answer with a list or a plan. Error: invalid, if the node has refused.
env::awaitable<result<std::string>> ask_about_keeping(env::environment env,
                                                      http::client_request what) {
  http::client_options limits;
  limits.connect_wait = std::chrono::seconds(2);
  limits.head_wait = keep_answer_wait;
  http::client client(env, limits);
  const std::string url = what.url;
  auto answer = co_await client.send(std::move(what));
  if (!answer) co_return fail(errc::unavailable, about_usual_node(answer.error(), url).what);
  CO_TRY_LET(std::string body, co_await answer->read_all(keep_answer_bytes_max));
  const unsigned status = answer->status();
  if (status == 200 || status == 409) co_return std::move(body);
  const bool no_rule = status == 404 && body.starts_with("the topic ");
  if (status == 400 || no_rule) {
    co_return fail(errc::invalid, excerpt(body.substr(0, body.find('\n')), 1000));
  }
  if (status == 404 || status == 405) {
    co_return fail(errc::unavailable,
                   "the node runs an older version, which does not support this");
  }
  std::string why = co_await why_not_200(env, status, std::move(body));
  co_return fail(errc::unavailable, std::move(why));
}

int say_keep_failure(const error& why) {
  return say("keep", why.what, why.code == errc::invalid ? exit_failed : exit_error);
}

env::awaitable<int> list_kept(env::environment env, std::string base, keep_options o) {
  http::client_request what;
  what.url = base + "/-/keep";
  const auto body = co_await ask_about_keeping(env, std::move(what));
  if (!body) co_return say_keep_failure(body.error());
  auto list = api::parse_keep_list(*body);
  if (!list) co_return say_keep_failure(list.error());
  if (!o.topics.empty()) {
    std::erase_if(list->topics, [&o](const auto& t) { return t.topic != o.topics.front(); });
    if (list->topics.empty()) {
      co_return say("keep", "the topic " + o.topics.front() + " has neither lines nor a rule",
                    exit_failed);
    }
  }
  (void)write_out(o.json ? to_json(*list) : keep_list_screen(*list));
  co_return list->missing.empty() ? exit_done : exit_partial;
}

env::awaitable<int> change_kept(env::environment env, std::string base, keep_options o,
                                api::keep_change change) {
  http::client_request what = api::keep_request(base, change, o.dry_run);
  const auto body = co_await ask_about_keeping(env, std::move(what));
  if (!body) co_return say_keep_failure(body.error());
  const auto plan = api::parse_keep_plan(*body);
  if (!plan) co_return say_keep_failure(plan.error());
  const std::string obstacles = keep_obstacles(*plan, o.anyway);
  if (o.json) {
    (void)write_out(*body);
  } else if (!plan->refusal) {
    std::string out = keep_plan_screen(*plan);
    for (const api::notice& objection : plan->objections) {
      if (o.anyway) out += wrapped(printable(objection.text), "! ");
    }
    if (o.dry_run && obstacles.empty()) out += "Nothing was changed: this was a dry run.\n";
    (void)write_out(out);
  }
  co_return obstacles.empty() ? exit_done : say("keep", obstacles, exit_failed);
}

// Empty if the flags and arguments go together.
std::string misuse_of(const keep_options& o) {
  if (o.topics.size() > 1) return "expected one topic";
  if (!o.changes()) return o.dry_run || o.anyway ? "nothing to change: add -disk or -remove" : "";
  if (o.topics.empty()) {
    return "name the topic, as in `oklog keep debug -disk 1d`; topics without a rule follow "
           "-store.segment-retain and -bucket.keep of the nodes";
  }
  if (o.remove && (!o.disk.empty() || !o.bucket.empty())) return "-remove takes no times";
  if (!o.remove && o.disk.empty()) return "a rule needs -disk too, as in -disk 7d -bucket 2y";
  return "";
}

}  // namespace

int run_keep(const std::vector<std::string>& args) {
  keep_options o;
  credentials who;
  flags f("keep",
          "Shows how long each topic is kept and what it takes, or sets a topic's times and says\n"
          "what that saves or costs. A longer time takes effect at once, a shorter one after an\n"
          "hour (in the bucket: a day). Exit code: 0 done, 1 refused, 2 error, 3 a store is not\n"
          "counted in the list.",
          "[flags] [TOPIC]");
  f.add("store", o.store, "address of any node");
  declare(f, who);
  f.own_variables();  // OKLOG_BUCKET is the nodes' bucket
  f.add("disk", o.disk, "keep the topic on the disks for this long, such as 36h, 1d, 2w or 90d");
  f.add("bucket", o.bucket,
        "keep it in the bucket until it is this old, such as 2y; without this flag the topic is "
        "never in the bucket");
  f.add("remove", o.remove, "remove the topic's rule, so that it is kept like all other topics");
  f.add("dry-run", o.dry_run, "only say what the change would do");
  f.add("anyway", o.anyway,
        "go ahead although an alert, a standing query or an agent needs the topic for longer");
  f.add("json", o.json, "print JSON");
  f.add_positional(o.topics);
  if (auto code = f.parse(args)) return *code;
  if (const std::string why = misuse_of(o); !why.empty()) return say("keep", why, exit_usage);
  api::keep_change change;
  if (!o.topics.empty()) {
    auto read = api::read_keep_change(o.topics.front(), o.disk, o.bucket);
    if (!read) return say("keep", read.error().what, exit_usage);
    change = std::move(*read);
    change.anyway = o.anyway;
  }
  const auto base = store_url(o.store);
  if (!base) return f.wrong("store", base.error().what);
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  command_caller self(world.env(), who);
  if (auto code = self.begin(f, *base)) return *code;
  auto work = o.changes() ? change_kept(self.env(), *base, o, std::move(change))
                          : list_kept(self.env(), *base, o);
  return world.run(std::move(work), [](int) { std::_Exit(exit_error); });
}

}  // namespace oklog::cmd
