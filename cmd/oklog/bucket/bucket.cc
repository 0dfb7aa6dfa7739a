// `oklog bucket` inspects the bucket, restores data from it, accepts the loss of missing objects,
// and erases old object versions. It exits with 0 on success and 2 on error. It exits with 1 if the
// request is rejected, or if the bucket has lost data, cannot be listed or still contains erased
// lines.
#include <array>

#include "cmd/oklog/bucket/bucket_screen.h"
#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/verbs.h"
#include "oklog/api/call.h"
#include "oklog/env/real.h"

namespace oklog::cmd {
namespace {

constexpr std::uint64_t bucket_answer_bytes_max = std::uint64_t{4} * 1024 * 1024;

enum class bucket_action { show, adopt, accept_loss, erase_versions };

struct bucket_order {
  bucket_action action = bucket_action::show;
  ulid old;
  bool is_former = false;
  bool as_json = false;
};

// A rejection yields errc::invalid. Other codes mean that the store or bucket is unreachable.
constexpr std::array<api::refusal_rule, 1> bucket_refusals{{{404, errc::invalid}}};

env::awaitable<result<std::string>> ask_about_bucket(env::environment env, std::string base,
                                                     bucket_order order) {
  std::string url = base + "/-/bucket";
  if (order.action == bucket_action::adopt) url += "/adopt?id=" + format(order.old);
  if (order.is_former) url += "&former=1";
  if (order.action == bucket_action::accept_loss) url += "/accept-loss";
  if (order.action == bucket_action::erase_versions) url += "/erase-versions";
  http::client_options limits;
  limits.head_wait = std::chrono::minutes(10);  // The store may process years of manifests.
  http::client client(env, limits);
  http::client_request what = api::get_request(url);
  if (order.action != bucket_action::show) what.method = http::method::post;
  const api::call_terms terms{.bytes_max = bucket_answer_bytes_max,
                              .rules = bucket_refusals,
                              .other_4xx = errc::invalid,
                              .unknown_route = errc::invalid,
                              .feature = "buckets",
                              .unanswered = about_usual_node};
  co_return co_await api::call(client, std::move(what), terms);
}

env::awaitable<int> carry_out_bucket_order(env::environment env, std::string base,
                                           bucket_order order) {
  const auto body = co_await ask_about_bucket(env, std::move(base), order);
  if (!body) {
    const bool refused = body.error().code == errc::invalid;
    co_return say("bucket", body.error().what, refused ? exit_failed : exit_error);
  }
  const json said = parse_json(*body);
  if (!said.is_object())
    co_return say("bucket", "the node's response is not valid JSON", exit_error);
  if (order.action == bucket_action::accept_loss) {
    (void)write_out(order.as_json ? *body : accepted_losses_text(api::read_bucket_losses(said)));
    co_return exit_done;
  }
  if (order.action == bucket_action::erase_versions) {
    const api::erased_versions done = api::read_erased_versions(said);
    (void)write_out(order.as_json ? *body : erased_versions_text(done));
    co_return done.obstacles.empty() ? exit_done : exit_failed;
  }
  const api::bucket_report report = api::read_bucket_report(said);
  if (order.action == bucket_action::adopt) {
    if (order.is_former && !is_former_id(report, order.old)) {
      co_return say("bucket",
                    "the objects were adopted, but as those of a lost cluster. If the node's "
                    "version does not support -former, upgrade it and run this command again",
                    exit_failed);
    }
    (void)write_out(order.as_json ? *body : adoption_text(report, order.old));
    co_return exit_done;
  }
  (void)write_out(order.as_json ? *body : bucket_text(report));
  co_return report.problem.empty() && report.losses.empty() ? exit_done : exit_failed;
}

result<bucket_order> bucket_order_of(const std::vector<std::string>& words) {
  bucket_order order;
  if (words.empty()) return order;
  const bool accepts = words.front() == "accept-loss";
  if (accepts || words.front() == "erase-versions") {
    if (words.size() > 1) return fail(errc::invalid, words.front() + " does not accept arguments");
    order.action = accepts ? bucket_action::accept_loss : bucket_action::erase_versions;
    return order;
  }
  if (words.front() != "adopt") {
    return fail(errc::invalid, "expected adopt, accept-loss or erase-versions");
  }
  const auto id = parse_ulid(words.back());
  if (words.size() != 2 || !id) {
    return fail(errc::invalid,
                "adopt requires the full ID of one cluster. Run `oklog bucket` to list the IDs");
  }
  order.action = bucket_action::adopt;
  order.old = *id;
  return order;
}

}  // namespace

int run_bucket(const std::vector<std::string>& args) {
  std::string store = "localhost:7650";
  bool as_json = false;
  bool is_former = false;
  credentials who;
  std::vector<std::string> words;
  flags f(
      "bucket",
      "Shows the cluster's data in its S3 bucket, any lost objects, and other clusters that have "
      "written to the same location. `adopt` takes over the data of a cluster whose nodes are "
      "lost, or of an ID that this cluster's nodes used earlier, so that its lines can be searched "
      "and expire on schedule. `accept-loss` acknowledges lost objects and those of former IDs "
      "that you do not adopt, so that query results are no longer marked as partial. "
      "`erase-versions` deletes old object versions that earlier erasures left behind in a "
      "versioned bucket.",
      "[flags] [adopt OLD-ID | accept-loss | erase-versions]");
  f.add("store", store, "address of any store node");
  declare(f, who);
  f.add("former", is_former,
        "with adopt: a node of this cluster used OLD-ID earlier, so no lines were lost (needed "
        "only if the cluster has no record of that ID)");
  f.add_json(as_json, "print the node's response as JSON");
  f.add_positional(words);
  if (auto code = f.parse(args)) return *code;
  auto order = bucket_order_of(words);
  if (!order) return say("bucket", order.error().what, exit_usage);
  if (is_former && order->action != bucket_action::adopt) {
    return say("bucket", "-former applies only to `oklog bucket adopt`", exit_usage);
  }
  order->as_json = as_json;
  order->is_former = is_former;
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  command_caller self(world.env(), who);
  const auto base = choose_store(f, self, store);
  if (!base) return exit_error;
  return world.run(carry_out_bucket_order(self.env(), *base, *order),
                   [](int) { std::_Exit(exit_failed); });
}

}  // namespace oklog::cmd
