#include "features/keep/node/rule_ledger.h"

#include <algorithm>

#include "features/keep/node/rule_document.h"
#include "oklog/base/json_fields.h"

namespace oklog::node {
namespace {

constexpr std::size_t former_rules_max = 32;  // The maximum number of former rules kept per topic.

struct ledger_version_json {
  static ordered_json write(const document::version& v) { return format(v); }
  static bool read(const json& from, document::version& to) {
    const auto v = document::parse_version(from.is_string() ? from.get<std::string>() : "");
    if (v) to = *v;
    return v.has_value();
  }
};

constexpr json_struct ledger_time_json([](auto& f, auto& t) {
  f("disk_ms", t.disk, in_whole_ms);
  f("bucket_ms", t.bucket, in_whole_ms);
});

constexpr json_struct ledger_former_json([](auto& f, auto& r) {
  f("rule", r.rule, ledger_time_json);
  f("replaced_ms", r.replaced_for, in_whole_ms);
});

constexpr json_struct ledger_entry_json([](auto& f, auto& e) {
  f("topic", e.topic);
  f("version", e.at, ledger_version_json{});
  f("rule", e.rule, ledger_time_json);
  f("known_ms", e.known_for, in_whole_ms);
  f("former", e.former, ledger_former_json);
});

constexpr json_struct ledger_file_json([](auto& f, auto& entries) {
  f("rules", entries, ledger_entry_json);
});

}  // namespace

bool rule_ledger::learn(const document::document_set& all) {
  unreadable_.clear();
  bool changed = false;
  for (const auto& [name, newest] : all.all_newest(keep_kind)) {
    const auto known = entries_.find(name);
    if (known != entries_.end() && known->second.at == newest->at) continue;
    if (!newest->deleted && !parse_rule(name, newest->text)) {
      unreadable_.push_back(name);
    } else if (learn_one(all, {std::string(keep_kind), name})) {
      changed = true;
    }
  }
  return changed;
}

// Also reads rule versions that this store missed, because other stores may have applied them.
bool rule_ledger::learn_one(const document::document_set& all, const document::title& of) {
  const auto known = entries_.find(of.name);
  entry e = known == entries_.end() ? entry{} : known->second;
  const document::version seen = e.at;
  const std::vector<document::edition> history = all.history(of);
  for (auto is = history.rbegin(); is != history.rend(); ++is) {
    if (is->at <= seen && is->at != history.front().at) continue;
    const auto rule = parse_rule(of.name, is->text);
    if (!rule && !is->deleted) continue;
    add_former(e, e.rule);
    e.rule.reset();
    if (!rule) continue;
    e.rule = rule->time;
    e.topic = rule->topic;
  }
  if (e.topic.empty()) return false;  // The history holds only a deletion of the rule.
  e.at = history.front().at;
  e.known_for = {};
  entries_[of.name] = std::move(e);
  return true;
}

void rule_ledger::add_former(entry& e, const std::optional<keep_time>& rule) const {
  std::erase_if(e.former, [&rule](const former_rule& f) { return f.rule == rule; });
  e.former.push_back({rule, {}});
  if (e.former.size() <= former_rules_max) return;
  // Merge the oldest rule into the second oldest, keeping the longer periods.
  const keep_time first = e.former[0].rule.value_or(others_);
  const keep_time second = e.former[1].rule.value_or(others_);
  e.former[1].rule = {std::max(first.disk, second.disk), std::max(first.bucket, second.bucket)};
  e.former.erase(e.former.begin());
}

void rule_ledger::forget_expired(entry& e) const {
  std::erase_if(e.former,
                [this](const former_rule& f) { return f.replaced_for >= delay_.longest(); });
}

void rule_ledger::advance(duration by) {
  for (auto& [name, e] : entries_) {
    if (e.known_for < delay_.longest()) e.known_for += by;
    for (former_rule& f : e.former) f.replaced_for += by;
    forget_expired(e);
  }
}

void rule_ledger::catch_up(const std::vector<api::rule_state>& theirs) {
  for (const api::rule_state& other : theirs) {
    const auto at = entries_.find(rule_title(other.topic).name);
    if (at == entries_.end() || format(at->second.at) != other.version) continue;
    entry& e = at->second;
    e.known_for = std::max(e.known_for, other.known_for);
    for (former_rule& f : e.former) f.replaced_for = std::max(f.replaced_for, other.known_for);
    forget_expired(e);
  }
}

keep_time rule_ledger::time_of(const entry& e, duration from_now) const {
  keep_time time = e.rule.value_or(others_);
  for (const former_rule& f : e.former) {
    const keep_time was = f.rule.value_or(others_);
    const duration age = f.replaced_for + from_now;
    if (age < delay_.disk) time.disk = std::max(time.disk, was.disk);
    if (age < delay_.bucket) time.bucket = std::max(time.bucket, was.bucket);
  }
  return time;
}

std::vector<api::pending_time> rule_ledger::pending_of(const entry& e) const {
  std::vector<api::pending_time> all;
  const auto add = [&](const char* where, duration keep_time::*place) {
    duration time = time_of(e).*place;
    for (const former_rule& f : e.former) {
      const duration left = delay_.*place - f.replaced_for;
      if (left <= duration::zero()) continue;
      const duration then = time_of(e, left).*place;
      if (then < time) all.push_back({where, then, std::chrono::ceil<std::chrono::seconds>(left)});
      time = then;
    }
  };
  add("disk", &keep_time::disk);
  add("bucket", &keep_time::bucket);
  return all;
}

keep_rules rule_ledger::in_force() const {
  keep_rules::by_topic topics;
  for (const auto& [name, e] : entries_) {
    const keep_time time = time_of(e);
    if (e.rule || time != others_) topics.emplace(e.topic, time);
  }
  return {others_, std::move(topics)};
}

keep_rules rule_ledger::coming() const {
  keep_rules::by_topic topics;
  for (const auto& [name, e] : entries_) {
    if (e.rule) topics.emplace(e.topic, *e.rule);
  }
  return {others_, std::move(topics)};
}

std::vector<api::rule_state> rule_ledger::states() const {
  std::vector<api::rule_state> all;
  all.reserve(entries_.size());
  for (const auto& [name, e] : entries_) {
    all.push_back({e.topic, format(e.at), e.known_for, time_of(e), pending_of(e)});
  }
  return all;
}

bool rule_ledger::counting() const {
  return std::ranges::any_of(entries_, [this](const auto& one) {
    return one.second.known_for < delay_.longest() || !one.second.former.empty();
  });
}

bool rule_ledger::has_pending() const {
  return std::ranges::any_of(entries_, [this](const auto& one) {
    return time_of(one.second) != one.second.rule.value_or(others_);
  });
}

std::string rule_ledger::to_json() const {
  return json_text(ledger_file_json.write(entries_)) + "\n";
}

result<> rule_ledger::load(std::string_view text) {
  std::map<std::string, entry> read;
  const auto is_sound = [](const auto& one) {
    const entry& e = one.second;
    return rule_title(e.topic).name == one.first && (!e.rule || e.rule->disk > duration::zero());
  };
  if (!ledger_file_json.read(parse_json(text), read) || !std::ranges::all_of(read, is_sound)) {
    return fail(errc::corruption, "the file does not contain a valid list of retention rules");
  }
  entries_ = std::move(read);
  return {};
}

}  // namespace oklog::node
