// oklog verify: every store reads all that it holds, and what they hold is compared. Exit codes: 0
// sound; 1 damage, differences or missing copies; 2 error; 3 not everybody answered.
#include <algorithm>
#include <chrono>
#include <set>

#include "cmd/oklog/ask_cluster.h"
#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/human.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/verbs.h"
#include "cmd/oklog/verify/verify_bucket.h"
#include "oklog/api/catalogue_api.h"
#include "oklog/env/real.h"
#include "oklog/env/task_group.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr duration recheck_interval = std::chrono::milliseconds(500);
constexpr duration recheck_without_progress_max = std::chrono::seconds(10);
constexpr duration recheck_max = std::chrono::minutes(1);

struct verify_options {
  std::string store = "localhost:7650";
  std::uint64_t rate = api::verify_rate;
  bool fast = false;
  bool json = false;
  bool bucket = false;
  credentials who;
};

void show_read(const verify_input& of) {
  std::uint64_t done = 0;
  std::uint64_t all = 0;
  for (const verified_store& s : of.stores) {
    done += s.said.done.bytes;
    all += std::max(s.said.begun.bytes, s.said.done.bytes);
  }
  const double share = all == 0 ? 0 : static_cast<double>(done) / static_cast<double>(all);
  show_progress(bar(share, 40) + " " + bytes_text(done) + " of " + bytes_text(all) + " read");
}

env::awaitable<void> verify_one(env::environment env, verified_store& s, std::uint64_t rate,
                                const verify_input& in) {
  const auto show = [&in] { show_read(in); };
  const auto read = co_await api::ask_verify(env, s.api, rate, s.said, show);
  if (!read) s.failure = printable(read.error().what);
  s.denied = !read && read.error().code == errc::invalid;
  const std::string who = printable(s.said.begun.store);
  if (who.empty() || who == s.name) co_return;
  s.said = {};
  s.failure = "another store, " + who + ", is now running at this address";
}

// All at one time, or what is new would be with some and not yet with others.
env::awaitable<void> list_one(env::environment env, verified_store& s) {
  api::catalogue_client client(env);
  const store_catalogue* known = s.held ? &*s.held : nullptr;
  auto held = co_await client.ask(s.api, s.name, known);
  if (held) {
    s.held = std::move(*held);
  } else if (s.failure.empty()) {
    s.failure = printable(held.error().what);
  }
}

// A new segment is on one store before it is on the others, so a single comparison can fail on a
// healthy cluster. A partition is therefore reported only if it keeps failing.
env::awaitable<verify_report> compare_replicas(env::environment env, verify_input& in) {
  const boot_time start = env.clock.boot();
  boot_time last_progress = start;
  while (true) {
    std::vector<env::awaitable<void>> listed;
    for (verified_store& s : in.stores) {
      if (!in.suspects || s.held) listed.push_back(list_one(env, s));
    }
    co_await env::all(env.loop, std::move(listed));
    verify_report report = compare(in);
    std::set<partition> failed = failed_partitions(report);
    const boot_time now = env.clock.boot();
    if (in.suspects != failed) last_progress = now;
    if (failed.empty() || now - last_progress >= recheck_without_progress_max ||
        now - start >= recheck_max) {
      co_return report;
    }
    show_progress("waiting for replicas (partitions left: " + std::to_string(failed.size()) + ")");
    in.suspects = std::move(failed);
    co_await env.loop.sleep(recheck_interval);
  }
}

verify_input stores_of(const std::vector<seen_member>& members) {
  verify_input in;
  for (const seen_member& m : members) {
    if (!m.has_store()) continue;
    if (!m.node_name.empty()) in.node_names[printable(m.name)] = printable(m.node_name);
    if (m.in_service()) {
      verified_store s;
      s.name = printable(m.name);
      s.api = printable(m.api);
      in.stores.push_back(std::move(s));
      in.factor =
          std::max(in.factor, static_cast<unsigned>(std::min<std::uint64_t>(m.factor, 255)));
    } else if (m.state == "dead" || m.kept_records) {
      in.away.push_back(printable(m.name));
    }
  }
  return in;
}

// The only store that was ever known makes the one copy it can. Who is the last one left knows.
env::awaitable<bool> is_lone(env::environment env, const verify_input& in) {
  if (in.stores.size() != 1 || !in.away.empty()) co_return false;
  seen_member only;
  only.api = in.stores.front().api;
  const auto said = co_await get_json(env, only.url("/-/status"));
  co_return said&& flag_in(member_in(said->json, "store"), "lone");
}

env::awaitable<int> verify(env::environment env, const verify_options& o, std::string base) {
  auto members = co_await ask_members(env, base);
  if (!members) co_return say("verify", members.error().what, exit_error);
  const auto answers = co_await contact_members(env, std::move(base), *members);
  for (const member_answer& a : answers) {
    std::ranges::find(*members, a.member.name, &seen_member::name)->api = a.member.api;
  }
  verify_input in = stores_of(*members);
  // Comparing only some of the stores would report the others' replicas as missing.
  for (const member_answer& a : answers) {
    if (!a.out_of_reach || !a.member.has_store()) continue;
    for (verified_store& s : in.stores) s.failure = out_of_reach_text(a.member);
    if (o.json) (void)write_out(report_json(in, compare(in)).dump(2) + "\n");
    co_return say("verify", out_of_reach_text(a.member), exit_partial);
  }
  const bool lone = co_await is_lone(env, in);
  if (lone) in.factor = 1;
  co_await compare_bucket(env, in);
  if (o.bucket && !in.bucket) {
    co_return say("verify", "-bucket: none of the stores that responded has a bucket", exit_error);
  }
  const std::uint64_t rate = o.fast ? 0 : o.rate;
  if (o.bucket) co_await read_bucket(env, in, rate);
  co_await mend_bucket(env, in);
  std::vector<env::awaitable<void>> asked;
  for (verified_store& s : in.stores) {
    asked.push_back(verify_one(env, s, rate, in));
  }
  co_await env::all(env.loop, std::move(asked));
  if (!in.stores.empty() && std::ranges::all_of(in.stores, &verified_store::denied)) {
    co_return say("verify", in.stores.front().failure, exit_error);
  }
  const verify_report r = co_await compare_replicas(env, in);
  (void)write_out(o.json ? report_json(in, r).dump(2) + "\n" : report_text(in, r));
  co_return exit_code(r);
}

}  // namespace

int run_verify(const std::vector<std::string>& args) {
  verify_options o;
  flags f(
      "verify",
      "Checks all data on every store in the cluster, then compares the replicas. Damaged segments "
      "are replaced with replicas from other stores. If there is a bucket, its contents are "
      "compared with the daily lists of objects that the cluster keeps. Exit codes: 0 no problems, "
      "1 replicas are damaged, different or missing, 3 some stores did not respond.");
  f.add("store", o.store, "address of any node; all stores in the cluster are checked");
  declare(f, o.who);
  f.add_bytes("rate", o.rate, "maximum number of bytes that each store reads per second");
  f.add("fast", o.fast, "read as fast as possible");
  f.add("bucket", o.bucket,
        "also read and check every object in the bucket, after showing the estimated cost");
  f.add_json(o.json, "print the whole report as JSON");
  if (auto code = f.parse(args)) return *code;
  if (o.rate < api::verify_rate_min)
    return f.wrong("rate", "must be at least 65536 bytes per second");
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  command_caller self(world.env(), o.who);
  const auto base = choose_store(f, self, o.store);
  if (!base) return exit_error;
  return world.run(verify(self.env(), o, *base), [](int) { std::_Exit(exit_failed); });
}

}  // namespace oklog::cmd
