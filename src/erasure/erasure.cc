#include "oklog/erasure/erasure.h"

#include <algorithm>
#include <charconv>
#include <tuple>

#include "oklog/base/bytes.h"

namespace oklog {
namespace {

constexpr std::string_view confirmation_key_prefix = "confirmed ";

// The check that covered more records wins. If the counts are equal, the earlier check wins.
bool supersedes(const erasure_end& a, const erasure_end& b) {
  return std::tie(a.records, b.at, a.disks) > std::tie(b.records, a.at, b.disks);
}

}  // namespace

hash128 erasure::state() const {
  const set_digest listed = list->digest();
  const erasure_end ended = end.value_or(erasure_end{});
  const auto ended_at = static_cast<std::uint64_t>(ended.at.time_since_epoch().count());
  std::string bytes;
  for (const std::uint64_t n :
       {listed.count, listed.sum.hi, listed.sum.lo, ended.records, ended_at, ended.disks}) {
    put_int(bytes, n);
  }
  for (const bool is : {end.has_value(), question.empty(), question_deleted}) {
    bytes.push_back(is ? '1' : '0');
  }
  if (stopped && !question.empty()) put_int(bytes, static_cast<std::uint64_t>(unix_ms(*stopped)));
  for (const auto& [node, count] : discarded) {
    put_text(bytes, node);
    put_int(bytes, count);
  }
  return xxh3_128(bytes);
}

std::uint64_t erasure::lines() const {
  if (!closes_topics()) return list->size();
  std::uint64_t sum = facts.found.lines;
  for (const auto& [node, count] : discarded) sum += count;
  return sum;
}

std::optional<wall_time> erasure::confirmed_at() const {
  std::optional<wall_time> earliest;
  for (const auto& [key, count] : discarded) {
    if (!key.starts_with(confirmation_key_prefix)) continue;
    std::int64_t ms = 0;
    const char* const digits = key.data() + confirmation_key_prefix.size();
    if (std::from_chars(digits, key.data() + key.size(), ms).ec != std::errc()) continue;
    if (!earliest || from_unix_ms(ms) < *earliest) earliest = from_unix_ms(ms);
  }
  return earliest;
}

void erasure::add_confirmation(wall_time time) {
  discarded.emplace(std::string(confirmation_key_prefix) + std::to_string(unix_ms(time)), 0);
}

std::vector<std::string> erasure::closed_topics() const {
  std::vector<std::string> topics;
  topics.reserve(list->closed().size());
  for (const closed_range& range : list->closed()) topics.push_back(range.topic);
  return topics;
}

void forget_hosts(erasure_findings& found) {
  found.hosts.clear();
  found.more_hosts = 0;
}

erased_ptr with_closed_ranges(const erased_records& list, const std::vector<std::string>& topics,
                              const erasure_facts& facts) {
  std::vector<closed_range> closed;
  closed.reserve(topics.size());
  for (const std::string& topic : topics) closed.push_back({topic, facts.from, facts.to});
  std::vector<record_key> keys(list.keys().begin(), list.keys().end());
  return std::make_shared<erased_records>(std::move(keys), std::move(closed));
}

erasure united(const erasure& a, const erasure& b) {
  erasure both = a;
  both.question_deleted = a.question_deleted || b.question_deleted;
  if (both.question.empty()) both.question = b.question;
  if (both.question_deleted) both.question.clear();
  erasure_findings& found = both.facts.found;
  if (found.hosts.empty()) {
    found.hosts = b.facts.found.hosts;
    found.more_hosts = b.facts.found.more_hosts;
  }
  if (both.question.empty()) forget_hosts(found);
  if (b.stopped && (!a.stopped || *b.stopped < *a.stopped)) both.stopped = b.stopped;
  if (both.question.empty()) both.stopped.reset();
  if (b.end && (!a.end || supersedes(*b.end, *a.end))) both.end = b.end;
  for (const auto& [node, count] : b.discarded) {
    both.discarded[node] = std::max(both.discarded[node], count);
  }
  if (a.closes_topics() && b.closes_topics() && a.facts.to != b.facts.to) {
    const erasure& shorter = a.facts.to < b.facts.to ? a : b;
    both.facts.to = shorter.facts.to;
    both.list = shorter.list;
  } else if (!a.list->includes(*b.list)) {
    both.list = std::make_shared<erased_records>(united(*a.list, *b.list));
  }
  return both;
}

}  // namespace oklog
