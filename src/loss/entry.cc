#include "oklog/loss/entry.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "oklog/base/json_fields.h"
#include "oklog/base/size_text.h"
#include "oklog/loss/kinds.h"

namespace oklog::loss {
namespace {

constexpr json_struct reason_count_json([](auto& f, auto& r) {
  f("text", r.text);
  f("times", r.times);
});

constexpr json_struct entry_json([](auto& f, auto& e) {
  f("code", e.code);
  f("subject", e.subject);
  f.optional("topic", e.topic);
  f.optional("agent", e.agent);
  f.optional("host", e.host);
  f("id", e.id);
  f.optional("values", e.values);
  f.optional("reasons", e.reasons, reason_count_json);
  f("lines", e.lines);
  f.optional("uncounted", e.uncounted);
  f("times", e.times);
  f("from", e.from);
  f("to", e.to);
  f("began", e.began);
  f("last", e.last);
  f.optional("overflow", e.overflow);
  f.optional("entries", e.entries);
  f.optional("held", e.held);
  f.optional("ongoing", e.ongoing);
  f.optional("lasted_s", e.lasted, in_whole_seconds);
  f.optional("problem", e.problem);
  f.optional("nodes", e.nodes);
});

std::string lines_in_words(const entry& e) {
  if (e.lines == 0) return "some lines";
  return (e.uncounted ? "at least " : "") + with_commas(e.lines) +
         (e.lines == 1 ? " line" : " lines");
}

std::vector<reason_count> reasons_of(const entry& e) {
  const auto latest = e.values.find("reason");
  if (!e.reasons.empty() || latest == e.values.end()) return e.reasons;
  return {{latest->second, e.times}};
}

std::string without_digits(std::string text) {
  std::erase_if(text, [](char c) { return c >= '0' && c <= '9'; });
  return text;
}

// The first reasons stay, so that a temporary failure cannot hide an earlier permanent one.
void add_reason(std::vector<reason_count>& all, const reason_count& added) {
  auto known = std::ranges::find(all, added.text, &reason_count::text);
  // Variants of one message, which differ in a size or a position, must leave room for others.
  if (known == all.end() && all.size() >= reasons_max / 2) {
    known = std::ranges::find(all, without_digits(added.text),
                              [](const reason_count& r) { return without_digits(r.text); });
  }
  if (known != all.end()) {
    *known = {added.text, known->times + added.times};
  } else if (all.size() < reasons_max) {
    all.push_back(added);
  }
}

// Returns text such as "the disk is full (2 times); earlier: the body is invalid (once)".
std::string reasons_in_words(const std::string& latest, const std::vector<reason_count>& all) {
  std::string text = latest;
  std::string earlier;
  for (const reason_count& r : all) {
    const std::string count = r.times == 1 ? " (once)" : " (" + with_commas(r.times) + " times)";
    if (r.text == latest) {
      text += count;
    } else {
      earlier.append(earlier.empty() ? "; earlier: " : "; ").append(r.text).append(count);
    }
  }
  return text + earlier;
}

// The topic of an agent's entry can change, so its ID distinguishes it instead.
auto subject_key(const entry& e) {
  return std::tuple_cat(
      std::tie(e.code, e.overflow, e.agent, e.subject),
      std::tuple(e.agent.empty() ? std::string_view(e.topic) : "", subject_id_of(e)));
}

bool has_token(const entry& e) {
  return agent_id_of(e).size() < e.agent.size();
}

// An agent's entries are stored under "TOKEN/ID". If it is given a token, or its token is renamed,
// it sends them again, possibly to another node.
void drop_resent_entries(std::vector<entry>& all) {
  const auto key_of = [](const entry& e) {
    return std::tuple(std::string(agent_id_of(e)), e.code, e.overflow, e.subject, e.id);
  };
  const auto progress_of = [](const entry& e) { return std::tie(e.lines, e.times, e.problem); };
  std::map<decltype(key_of({})), entry> latest;
  for (const entry& e : all) {
    if (!has_token(e)) continue;
    entry& known = latest[key_of(e)];
    if (progress_of(known) <= progress_of(e)) known = e;
  }
  std::erase_if(all, [&](const entry& e) {
    const auto at = latest.find(key_of(e));
    return at != latest.end() && (at->second.problem || !e.problem) &&
           is_resent_copy(at->second, e);
  });
}

}  // namespace

void entry::add(const entry& other) {
  if (!held) {
    reasons = reasons_of(*this);
    for (const reason_count& r : reasons_of(other)) add_reason(reasons, r);
    if (reasons.size() == 1) reasons.clear();
  }
  if (other.last >= last) values = other.values;
  if (host != other.host) host.clear();
  entries += other.entries;
  lines += other.lines;
  uncounted |= other.uncounted;
  times += other.times;
  from = std::min(from, other.from);
  to = std::max(to, other.to);
  began = std::min(began, other.began);
  last = std::max(last, other.last);
  ongoing |= other.ongoing;
  lasted = std::max(lasted, other.lasted);
  problem |= other.problem;
  for (const std::string& node : other.nodes) {
    if (std::ranges::count(nodes, node) == 0) nodes.push_back(node);
  }
}

std::string_view agent_id_of(const entry& e) {
  return std::string_view(e.agent).substr(e.agent.rfind('/') + 1);
}

std::string_view subject_id_of(const entry& e) {
  const auto id = e.values.find("id");
  return id == e.values.end() ? std::string_view() : id->second;
}

// Agents choose their own IDs, so a copy must agree in all else, and cannot report a smaller loss.
bool is_resent_copy(const entry& newer, const entry& older) {
  const auto identity_of = [](const entry& e) {
    return std::tuple_cat(std::tuple(agent_id_of(e)),
                          std::tie(e.code, e.overflow, e.subject, e.id));
  };
  if (older.agent.empty() || older.agent == newer.agent ||
      identity_of(newer) != identity_of(older)) {
    return false;
  }
  if (newer.lines < older.lines || newer.times < older.times) return false;
  if (has_token(older) && (older.host.empty() || older.host != newer.host)) return false;
  if (older.held && older.values != newer.values) return false;
  // An agent does not always know the topic, for example while its spool is empty.
  return older.topic.empty() || newer.topic.empty() || older.topic == newer.topic;
}

std::vector<entry> merged(std::vector<entry> all) {
  std::ranges::stable_sort(all, {}, [](const entry& e) {
    return std::tuple_cat(subject_key(e), std::tie(e.id, e.last));
  });
  std::vector<entry> out;
  for (entry& e : all) {
    entry* const before =
        !out.empty() && subject_key(out.back()) == subject_key(e) ? &out.back() : nullptr;
    if (before != nullptr && !e.agent.empty() && before->id == e.id) {
      *before = std::move(e);  // The agent has moved to another node, and sent its totals again.
    } else if (before != nullptr && e.agent.empty() && e.began - before->last <= episode_gap) {
      before->add(e);
    } else {
      out.push_back(std::move(e));
    }
  }
  drop_resent_entries(out);
  std::ranges::stable_sort(out, std::greater(),
                           [](const entry& e) { return std::tie(e.problem, e.last); });
  return out;
}

bool is_sign_of_damage(const entry& e) {
  const kind* const k = find_kind(e.code);
  return k != nullptr && k->effect == effect::unknown;
}

named_values values_of(const entry& e) {
  named_values values = e.values;
  values["subject"] = e.subject;
  values["lines"] = lines_in_words(e);
  if (e.entries > 0) values["entries"] = with_commas(e.entries);
  values["times"] = with_commas(e.times);
  if (!e.reasons.empty()) values["reason"] = reasons_in_words(values["reason"], e.reasons);
  if (!e.topic.empty()) values.emplace("topic", e.topic);
  return values;
}

std::string sentence_of(const entry& e) {
  const kind* const k = find_kind(e.code);
  const std::string place = e.host.empty() ? "" : "agent " + e.host + ": ";
  if (e.overflow) {
    const std::string count = e.entries > 0 ? with_commas(e.entries) + " " : "";
    const bool is_one = e.entries == 1;
    return place + "the loss log has no room for " + count +
           (is_one ? "more entry" : "more entries") + " of the kind " + e.code +
           (is_one ? ", which affects " : ", which affect ") + lines_in_words(e);
  }
  return place + fill_in(k != nullptr ? k->sentence : "{lines} of {subject}", values_of(e));
}

std::string remedy_of(const entry& e) {
  const kind* const k = find_kind(e.code);
  if (k == nullptr) return "Use a newer version of oklog to see the details";
  if (e.overflow && k->remedy.find('{') != std::string_view::npos) {
    return "Follow the remedy of the other entries of this kind in `oklog status -losses`";
  }
  return fill_in(k->remedy, values_of(e));
}

ordered_json to_json(const entry& e) {
  return entry_json.write(e);
}

bool read_entry(const json& from, entry& to) {
  return entry_json.read(from, to);
}

}  // namespace oklog::loss
