#include "cmd/oklog/restore/resume.h"

#include <array>

#include "cmd/oklog/bucket/bucket_screen.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/human.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/yes_or_no.h"
#include "features/hold/resume_plan.h"
#include "oklog/api/call.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr std::uint64_t resume_response_bytes_max = std::uint64_t{64} << 20;
constexpr duration resume_response_wait = std::chrono::minutes(10);  // Adopting a bucket is slow.
constexpr std::size_t resume_topics_named = 5;
constexpr std::array<api::refusal_rule, 1> resume_refusals{{{404, errc::invalid}}};

// Fails with errc::invalid if the node rejects the request.
env::awaitable<result<std::string>> ask_about_hold(env::environment env,
                                                   http::client_request request) {
  const api::call_terms terms{.bytes_max = resume_response_bytes_max,
                              .rules = resume_refusals,
                              .other_4xx = errc::invalid,
                              .unknown_route = errc::unavailable,
                              .feature = "restores",
                              .unanswered = about_usual_node};
  const http::client client(env, api::peer_timeouts(resume_response_wait));
  return api::call(client, std::move(request), terms);
}

std::string deletions_text(const restore_hold::store_deletions& d) {
  std::string text = d.store + " will delete ";
  if (d.from && d.to) {
    text += with_commas(d.lines) + " of its " + with_commas(d.stored_lines) + " lines (" +
            bytes_text(d.bytes) + "), with timestamps from " + format_whole_seconds(*d.from) +
            " to " + format_whole_seconds(*d.to) +
            (d.topics.size() == 1 ? ", in the topic " : ", in the topics ");
    for (std::size_t i = 0; i < std::min(d.topics.size(), resume_topics_named); ++i) {
      text += (i == 0 ? "" : ", ") + d.topics[i];
    }
    if (d.topics.size() > resume_topics_named) text += " and others";
  } else {
    text += "nothing";
  }
  if (d.lines_to_bucket == 0) return text + ".";
  return text + ". It will move " + with_commas(d.lines_to_bucket) + " lines to the bucket.";
}

std::string position_text(const restore_hold::output_position& o) {
  std::string text = o.name + " (to " + o.to + ") " + (o.paused ? "is paused, and later " : "");
  if (!o.error.empty()) {
    const std::string from =
        o.continues_at ? format_whole_seconds(*o.continues_at) : "its starting point";
    return text + "continues at or after " + from + ". Its exact position is unknown: " + o.error;
  }
  if (o.continues_at) return text + "continues at " + format_whole_seconds(*o.continues_at) + ".";
  return text + "continues with new lines, because it has already sent all stored lines.";
}

std::string erasures_text(const restore_hold::resume_plan& plan) {
  if (!plan.erasures_error.empty()) {
    return "Erasures\n" +
           wrapped("The old cluster's erasures cannot be read from the bucket: " +
                       printable(plan.erasures_error) +
                       ". Lines that were erased after the backup may be visible, and outputs may "
                       "send them. Resuming therefore requires -allow-erased-lines.",
                   "! ") +
           "\n";
  }
  if (!plan.has_bucket || !plan.erasures) return "";
  if (*plan.erasures == 0) return "Erasures\n  The old cluster has no erasures in the bucket.\n\n";
  return "Erasures\n  This cluster has applied the old cluster's " + with_commas(*plan.erasures) +
         (*plan.erasures == 1 ? " erasure" : " erasures") + " from the bucket.\n\n";
}

std::string resume_screen(const restore_hold::resume_plan& plan) {
  std::string text = "This cluster was restored from a backup and is on hold.\n\n" +
                     erasures_text(plan) + "Retention\n";
  bool deletes = false;
  for (const restore_hold::store_deletions& d : plan.retention) {
    text += wrapped(printable(deletions_text(d)), "  ");
    deletes = deletes || d.lines > 0;
  }
  for (const std::string& sentence : plan.missing) text += wrapped(printable(sentence), "! ");
  if (deletes) {
    text += wrapped(
        "To keep these lines, extend their retention with `oklog retention` before you resume, or "
        "restart the stores with a higher -store.segment-retain or -store.segment-retain-size.",
        "  ");
  }
  text += "\nManaged outputs\n";
  for (const restore_hold::output_position& o : plan.outputs) {
    text += wrapped(printable(position_text(o)), "  ");
  }
  text += plan.outputs.empty() ? "  There are none.\n"
                               : "  Lines that the old cluster sent after the backup may be sent "
                                 "again.\n";
  const std::string alerts = plan.alerts == 1 ? " alert rule, " : " alert rules, ";
  return text + "\n" +
         wrapped(
             "Resuming also starts " + with_commas(plan.alerts) + alerts +
             "the drop rules, the fleet's inputs and writes to the bucket. Alerts evaluate only "
             "lines that are timestamped after you resume. If the old cluster is still running, "
             "both clusters will notify the same receivers and write to the same outputs.") +
         "\n";
}

// Offers to adopt the old cluster's data in the bucket, and returns the exit code.
env::awaitable<int> offer_adoption(env::environment env, resume_options o, ulid old) {
  const std::string command = "`oklog bucket adopt " + format(old) + "`";
  bool agreed = false;
  if (!o.yes) {
    agreed = co_await person_agrees(env.loop,
                                    "Adopt the old cluster's lines in the bucket, so that this "
                                    "cluster can search and expire them?");
  }
  if (!agreed) {
    (void)write_out("To search the old cluster's lines in the bucket, run " + command + ".\n");
    co_return exit_done;
  }
  auto request = api::post_request(o.store + "/-/bucket/adopt?id=" + format(old));
  const auto body = co_await ask_about_hold(env, std::move(request));
  if (!body) {
    co_return say("restore",
                  "the hold has ended, but the old cluster was not adopted: " + body.error().what +
                      "\nTo try again, run " + command + ".",
                  exit_failed);
  }
  (void)write_out(adoption_text(api::read_bucket_report(parse_json(*body)), old));
  co_return exit_done;
}

// Asks the user to confirm, and fails with errc::invalid otherwise. May set `o.old_cluster_gone`.
env::awaitable<result<>> confirm_resuming(env::scheduler& loop, resume_options& o, bool on_hold) {
  if (!can_ask_person()) {
    co_return fail(errc::invalid,
                   "nothing was changed, because there is no terminal to ask for confirmation. Add "
                   "-yes to resume");
  }
  const std::string question =
      on_hold ? "Resume this cluster?" : "Accept lines from the old cluster's agents?";
  const bool agreed = co_await person_agrees(loop, question);
  if (!agreed) co_return fail(errc::invalid, "nothing was changed");
  if (!o.old_cluster_gone) {
    o.old_cluster_gone = co_await person_agrees(
        loop, "Is the old cluster permanently gone, so that its agents may send their lines here?");
  }
  co_return result<>{};
}

env::awaitable<result<int>> preview_and_resume(env::environment env, resume_options o) {
  CO_TRY_LET(std::string body, co_await ask_about_hold(env, api::get_request(o.store + "/-/hold")));
  restore_hold::resume_plan plan;
  if (!restore_hold::plan_json.read(parse_json(body), plan)) {
    co_return fail(errc::corruption, "the node's response is not valid");
  }
  const bool was_held = plan.on_hold;
  if (!o.json) (void)write_out(was_held ? resume_screen(plan) : "This cluster is not on hold.\n");
  if (o.dry_run || (!was_held && !o.old_cluster_gone)) {
    if (o.json) (void)write_out(body);
    if (!o.json && was_held) (void)write_out("Nothing was changed, because this was a dry run.\n");
    co_return plan.missing.empty() && plan.erasures_error.empty() ? exit_done : exit_partial;
  }
  if (!plan.erasures_error.empty() && !o.allow_erased_lines) {
    co_return fail(errc::invalid,
                   "nothing was changed, because the old cluster's erasures cannot be read from "
                   "the bucket: " +
                       printable(plan.erasures_error) +
                       ".\nFix this and try again, or add -allow-erased-lines to resume anyway.");
  }
  if (!o.yes) {
    CO_TRY(co_await confirm_resuming(env.loop, o, was_held));
  }
  std::string url = o.store + "/-/hold/resume";
  if (o.old_cluster_gone) url += "?old-cluster-gone=1";
  // Older nodes do not read erasures from the bucket, and would reject this parameter.
  if (o.allow_erased_lines && (plan.erasures || !plan.erasures_error.empty())) {
    url.append(o.old_cluster_gone ? "&" : "?").append("allow-erased-lines=1");
  }
  CO_TRY(co_await ask_about_hold(env, api::post_request(url)));
  plan.on_hold = false;
  plan.old_cluster_gone = plan.old_cluster_gone || o.old_cluster_gone;
  if (o.json) {
    (void)write_out(json_text(restore_hold::plan_json.write(plan)) + "\n");
    co_return exit_done;
  }
  if (was_held) (void)write_out("The hold has ended.\n");
  (void)write_out(plan.old_cluster_gone
                      ? "The old cluster's agents are now accepted.\n"
                      : wrapped("The old cluster's agents will not send lines here. Once that "
                                "cluster is gone, run `oklog restore resume -old-cluster-gone`."));
  if (!plan.old_cluster_gone || !plan.has_bucket || !plan.old_cluster) co_return exit_done;
  co_return co_await offer_adoption(env, o, *plan.old_cluster);
}

}  // namespace

env::awaitable<int> resume_cluster(env::environment env, resume_options options) {
  const result<int> code = co_await preview_and_resume(env, std::move(options));
  if (code) co_return *code;
  const error why = code.error();
  co_return say("restore", why.what, why.code == errc::invalid ? exit_failed : exit_error);
}

}  // namespace oklog::cmd
