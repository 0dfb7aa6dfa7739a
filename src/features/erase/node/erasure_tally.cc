#include "features/erase/node/erasure_tally.h"

#include "features/standing/alert_rule.h"
#include "features/standing/transfer_rule.h"
#include "oklog/api/saved_question.h"
#include "oklog/query/record_writer.h"
#include "oklog/query/terminal.h"
#include "oklog/record/topic.h"

namespace oklog::node {
namespace {

constexpr std::size_t tally_rows_max = 2000;
constexpr std::size_t tally_hosts_max = 200;

std::string date_of_day(std::uint64_t day) {
  const std::string time = format_ulid_time(ulid::lowest(day * tally_day_ms));
  return time.substr(0, time.find('T'));
}

bool may_have_matched(const query& q, const record_view& r) {
  return r.id >= q.from && q.wants_topic(r.topic) && q.match->matches(r.text) &&
         q.where.decide(r) != wanted::no;
}

}  // namespace

erasure_tally::erasure_tally(const document::document_set& documents, const format_set& formats) {
  for (const auto& [name, is] : documents.all("transfer")) {
    const auto rule = standing::parse_transfer(is->text);
    if (!rule) continue;
    const auto from_ms = static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(rule->from), 0));
    add_output("transfer " + name, rule->question, from_ms);
  }
  for (const auto& [name, is] : documents.all("alert")) {
    const auto rule = standing::parse_alert(is->text);
    const bool passes_on = rule && !(rule->notify.empty() && rule->by.empty());
    if (passes_on) add_output("alert " + name, rule->question, 0);
  }
  for (output& one : outputs_) {
    if (one.asks && !bind_formats(*one.asks, formats)) one.asks.reset();
  }
}

void erasure_tally::add_output(std::string name, const std::string& question,
                               std::uint64_t from_ms) {
  output o;
  o.name = std::move(name);
  if (auto q = api::parse_saved_query(question)) {
    o.asks = std::move(*q);
    o.asks->from = ulid::lowest(from_ms);
  }
  outputs_.push_back(std::move(o));
}

bool erasure_tally::add(const record_view& r) {
  if (r.topic == audit_topic) {
    ++audit_lines_;
    return true;
  }
  keys_.push_back(key_of(r));
  if (samples_.size() < tally_samples_max) samples_.emplace(keys_.back(), excerpt(r.text));
  auto topic = by_topic_and_day_.find(r.topic);
  if (topic == by_topic_and_day_.end()) {
    topic = by_topic_and_day_.try_emplace(std::string(r.topic)).first;
  }
  ++topic->second[r.id.ms() / tally_day_ms];
  if (r.labels != nullptr && *r.labels) {
    if (const std::string* host = (*r.labels)->find(host_label)) hosts_.insert(*host);
  }
  for (output& o : outputs_) o.matched = o.matched || !o.asks || may_have_matched(*o.asks, r);
  return !overflows();
}

void erasure_tally::add_part(const record_key& key, const std::string& topic) {
  keys_.push_back(key);
  ++by_topic_and_day_[topic][key.id.ms() / tally_day_ms];
  ++parts_;
}

void erasure_tally::remove(const std::map<record_key, std::string>& topics) {
  std::erase_if(keys_, [&topics](const record_key& key) { return topics.contains(key); });
  for (const auto& [key, topic] : topics) {
    samples_.erase(key);
    auto& days = by_topic_and_day_[topic];
    const std::uint64_t day = key.id.ms() / tally_day_ms;
    if (--days[day] == 0) days.erase(day);
  }
}

void erasure_tally::use_counts(const time_histogram& by_day) {
  keys_.clear();
  parts_ = 0;
  by_topic_and_day_.clear();
  hosts_.clear();
  audit_lines_ = 0;
  const std::uint64_t first_day = by_day.axis().begin_ms / tally_day_ms;
  for (const auto& [topic, days] : by_day.by_topic()) {
    for (std::size_t i = 0; i < days.size(); ++i) {
      if (days[i] == 0) continue;
      (topic == audit_topic ? audit_lines_ : by_topic_and_day_[topic][first_day + i]) += days[i];
    }
    if (topic == audit_topic) continue;
    for (output& o : outputs_) o.matched = o.matched || !o.asks || o.asks->wants_topic(topic);
  }
}

std::vector<std::string> erasure_tally::samples() const {
  std::vector<std::string> texts;
  texts.reserve(samples_.size());
  for (const auto& [key, text] : samples_) texts.push_back(text);
  return texts;
}

erasure_findings erasure_tally::findings() const {
  erasure_findings found;
  found.audit_lines = audit_lines_;
  for (const auto& [topic, days] : by_topic_and_day_) {
    for (const auto& [day, lines] : days) {
      found.lines += lines;
      if (found.days.size() < tally_rows_max) {
        found.days.push_back({topic, date_of_day(day), lines});
      } else {
        ++found.more_days;
      }
    }
  }
  for (const std::string& host : hosts_) {
    if (found.hosts.size() < tally_hosts_max) found.hosts.push_back(host);
  }
  found.more_hosts = hosts_.size() - found.hosts.size();
  for (const output& o : outputs_) {
    if (o.matched) found.outputs.push_back(o.name);
  }
  return found;
}

}  // namespace oklog::node
