#include "features/standing/receiver.h"

#include <algorithm>

#include "features/standing/rule_reader.h"
#include "oklog/base/error_cause.h"
#include "oklog/document/refusals.h"
#include "oklog/output/notify.h"
#include "oklog/record/topic.h"

namespace oklog::standing {
namespace {

constexpr std::size_t receiver_topics_max = 1000;

bool any_uses_setting(const std::vector<std::string>& addresses, const std::string& name) {
  return std::ranges::any_of(
      addresses, [&name](const std::string& one) { return output::uses_setting(one, name); });
}

// Returns the name of a rule setting that the receiver `to` does not allow, or null. Labels are
// allowed. Settings that only the rule's other addresses use are checked with their own receivers.
const std::string* setting_beyond(const alert_rule& rule, const std::string& address,
                                  const receiver& to) {
  for (const auto& [name, value] : rule.settings) {
    if (!output::uses_setting(address, name) && any_uses_setting(rule.notify, name)) continue;
    const auto own = to.settings.find(name);
    if (own == to.settings.end() ? !name.starts_with("label.") : own->second != value) return &name;
  }
  return nullptr;
}

result<> check_listed_settings(const alert_rule& rule, const std::string& address,
                               const receiver& to) {
  const std::string* const name = setting_beyond(rule, address, to);
  if (name == nullptr) return {};
  return document::alert_needs_admin.with({{"what", excerpt(*name)}});
}

result<> check_listed_address(const alert_rule& rule, const std::string& address,
                              const receivers& listed) {
  std::string names;
  for (const auto& one : listed) names.append(names.empty() ? "" : ", ").append(one.first);
  result<> verdict = document::receiver_not_listed.with(
      {{"address", excerpt(address)}, {"listed", names.empty() ? "-" : names}});
  for (const auto& [name, to] : listed) {
    if (std::ranges::count(to.notify, address) == 0) continue;
    if (!std::ranges::includes(rule.settings, to.settings)) continue;
    verdict = check_listed_settings(rule, address, to);
    if (verdict) break;
  }
  return verdict;
}

// Returns true if a setting of `one` would add to or replace the settings that `other` uses.
bool would_change(const receiver& one, const receiver& other) {
  return std::ranges::any_of(one.settings, [&other](const auto& setting) {
    const auto same = other.settings.find(setting.first);
    if (same != other.settings.end()) return same->second != setting.second;
    return any_uses_setting(other.notify, setting.first);
  });
}

}  // namespace

result<receiver> parse_receiver(std::string_view text) {
  const ordered_json from = parse_ordered_json(text);
  if (!from.is_object()) return fail(errc::invalid, "a receiver must be a JSON object");
  for (const auto& [name, value] : from.items()) {
    if (name == "notify" || name == "settings" || name == "topics") continue;
    return invalid_key(excerpt(name),
                       "unknown key. The valid keys are notify, settings and topics");
  }
  receiver r;
  std::vector<std::string> topics;
  rule_reader read(from);
  read.texts("notify", r.notify, alert_targets_max);
  read.settings("settings", r.settings);
  read.texts("topics", topics, receiver_topics_max);
  if (const auto& wrong = read.wrong()) return *wrong;
  if (r.notify.empty()) return invalid_key("notify", "a receiver requires an address");
  for (const std::string& topic : topics) {
    if (!valid_topic(topic))
      return invalid_key("topics", excerpt(topic) + " is not a valid topic name");
  }
  if (!topics.empty()) r.topics = access::topic_limit(std::move(topics));
  return r;
}

std::string to_json(const receiver& r) {
  ordered_json j;
  j["notify"] = r.notify;
  j["settings"] = r.settings;
  j["topics"] = r.topics.names();
  return json_text(j);
}

receivers receivers_in(const document::document_set& all) {
  receivers found;
  for (const auto& [name, is] : all.all("receiver")) {
    if (auto r = parse_receiver(is->text)) found.emplace(name, std::move(*r));
  }
  return found;
}

result<bool> resolve_receivers(alert_rule& rule, const receivers& listed) {
  std::vector<std::string> addresses;
  std::vector<const receiver*> chosen;
  for (const std::string& given : rule.notify) {
    const auto named = listed.find(given);
    if (named == listed.end()) {
      addresses.push_back(given);
      continue;
    }
    const receiver& to = named->second;
    for (const receiver* other : chosen) {
      if (!would_change(to, *other) && !would_change(*other, to)) continue;
      return invalid_key(
          "notify", "these receivers have different settings. Create a separate rule for each");
    }
    chosen.push_back(&to);
    addresses.insert(addresses.end(), to.notify.begin(), to.notify.end());
  }
  if (chosen.empty()) return false;
  for (const receiver* to : chosen) {
    for (const auto& [name, value] : to->settings) {
      if (rule.settings.emplace(name, value).first->second == value) continue;
      return invalid_key("settings", excerpt(name) + " is already set by the receiver");
    }
  }
  rule.notify = std::move(addresses);
  return true;
}

result<> check_listed(const alert_rule& rule, const receivers& listed) {
  if (rule.notify.empty()) return check_listed_settings(rule, "", receiver());
  for (const std::string& address : rule.notify) {
    TRY(check_listed_address(rule, address, listed));
  }
  return {};
}

}  // namespace oklog::standing
