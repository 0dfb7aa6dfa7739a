#include "node/intake/label_topics.h"

#include "node/notices.h"
#include "oklog/loss/report.h"

namespace oklog::node {
namespace {

constexpr duration label_topics_reported_for = std::chrono::minutes(10);

}  // namespace

api::push_response label_topics::screen(intake::delivery& all, const line_sender& who,
                                        const std::string& sender) {
  in_use_until_ = in_.environment().clock.boot() + label_topics_reported_for;
  api::push_response answer;
  const auto forbidden = all.keep_topics([&who](std::string_view t) { return who.may_write(t); });
  if (forbidden.entries > 0) {
    if (all.accepted() == 0) answer.status = 403;
    answer.forbidden = forbidden.entries;
    answer.why = "you do not have permission to write to topic " + forbidden.topic;
    loss::report(in_.environment(), "topic_forbidden",
                 {.subject = sender,
                  .lines = forbidden.entries,
                  .topic = forbidden.topic,
                  .values = {{"sender", sender}}});
  }
  const auto now_ms = static_cast<std::uint64_t>(unix_ms(in_.environment().clock.now()));
  const auto surplus = all.keep_topics(
      [&](std::string_view t) { return in_.log().inbox().reserve_topic(t, now_ms); });
  if (surplus.entries == 0) return answer;
  // Store the accepted topics now, because shippers stop retrying after a few minutes. However,
  // store nothing if a retry of this request would duplicate its lines.
  if (!all.is_repeatable()) all.keep_topics([](std::string_view) { return false; });
  const std::string most = std::to_string(in_.receive_options().topics_an_hour);
  answer.status = 429;
  answer.why = "cannot accept topic " + surplus.topic +
               " because this node has reached its hourly topic limit of " + most +
               "; try again later";
  loss::report(in_.environment(), "too_many_topics",
               {.subject = sender,
                .lines = surplus.entries,
                .values = {{"sender", sender}, {"topic", surplus.topic}, {"n", most}}});
  return answer;
}

std::vector<api::notice> label_topics::attention(const new_formats& formats) const {
  const boot_time now = in_.environment().clock.boot();
  std::vector<api::notice> out;
  if (usual_.empty() && now >= in_use_until_) return out;
  std::string nodes;
  for (const ulid& id : formats.outdated(cluster::topic_templates_format)) {
    nodes += (nodes.empty() ? "" : ", ") + formats.name_of(id);
  }
  if (!nodes.empty()) out.push_back(make_notice("topics_need_upgrade", {{"nodes", nodes}}));
  return out;
}

}  // namespace oklog::node
