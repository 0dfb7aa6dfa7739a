#include "features/drop/node/drop_guards.h"

#include "features/drop/rule_notes.h"
#include "features/standing/transfer_rule.h"
#include "node/notices.h"
#include "oklog/api/saved_question.h"
#include "oklog/base/json.h"

namespace oklog::node {
namespace {

// With fewer lines than this, a rule may match all of them purely by chance.
constexpr std::uint64_t telling_lines_least = 1000;

bool question_selects(const query& q, const record_view& r) {
  return q.wants_topic(r.topic) && q.match->matches(r.text) && q.where.decide(r) == wanted::yes;
}

// Returns true if `a` requires a value that `b` excludes, as with status=200 and status>=500.
bool asks_refused_value(const where_clause& a, const where_clause& b) {
  for (std::size_t i = 0; i < a.size(); ++i) {
    const condition_text one = split_condition(a[i].text());
    if (one.op != "=" || one.negated || one.name == pattern_field) continue;
    for (std::size_t k = 0; k < b.size(); ++k) {
      if (split_condition(b[k].text()).name != one.name) continue;
      if (a[i].fits(one.value) && b[k].fits(one.value) == b[k].negated()) return true;
    }
  }
  return false;
}

bool rule_spares(const query& rule, const query& job) {
  if (!rule.extracted.patterns().empty() || !job.extracted.patterns().empty()) return false;
  return (!rule.ignore_case && asks_refused_value(rule.where, job.where)) ||
         (!job.ignore_case && asks_refused_value(job.where, rule.where));
}

}  // namespace

drop_guards::drop_guards(drop::terms what, query selects, const document::document_set& all,
                         const format_set& formats)
    : what_(std::move(what)), selects_(std::move(selects)) {
  for (const std::string_view kind : {"alert", "transfer"}) {
    for (const auto& [name, is] : all.all(kind)) {
      job one{name, kind == "alert", std::nullopt};
      auto q = api::parse_saved_query(text_in(parse_json(is->text), "question"));
      if (q && bind_formats(*q, formats)) one.reads = standing::without_own_audit(*q);
      if (!one.reads || drop::shown_to(*one.reads, what_)) jobs_.push_back(std::move(one));
    }
  }
}

void drop_guards::see(const record_view& r) {
  for (job& one : jobs_)
    one.matched = one.matched || (one.reads && question_selects(*one.reads, r));
}

// A sampling or rate-limit rule for specific topics is expected to match all of their lines.
bool drop_guards::takes_everything(const drop::plan& measured) const {
  if (!what_.topics.empty() && (what_.keep_ppm > 0 || what_.above > 0)) return false;
  if (selects_.match->everything() && !selects_.where.asks_records()) return true;
  if (measured.selected_lines >= std::max(measured.of_lines, telling_lines_least)) return true;
  // Only a search that matches almost anything, such as -error or /./, matches this dummy line.
  const labels_ptr none = std::make_shared<const label_set>();
  const std::string topic = what_.topics.empty() ? "default" : what_.topics.front();
  return question_selects(selects_, {ulid_min, topic, "\x7f", false, &none});
}

// Alerts usually match rare lines, so an hour without a match does not prove that a rule is safe.
std::vector<api::notice> drop_guards::objections(const drop::plan& measured) const {
  std::vector<api::notice> found;
  if (takes_everything(measured)) found.push_back(make_notice("drop_takes_everything"));
  for (const job& one : jobs_) {
    const api::notice::value_map name{{"name", one.name}};
    if (one.matched) {
      found.push_back(one.is_alert ? make_notice("drop_alert_needs", name)
                                   : make_notice("drop_transfer_needs", name));
    } else if (!one.reads || !rule_spares(selects_, *one.reads)) {
      found.push_back(one.is_alert ? make_notice("drop_alert_may_need", name)
                                   : make_notice("drop_transfer_may_need", name));
    }
  }
  return found;
}

}  // namespace oklog::node
