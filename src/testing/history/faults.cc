#include "testing/history/faults.h"

#include <cstdio>

namespace oklog::history {

std::string_view name(fault f) {
  // In the order of the enum.
  static constexpr std::string_view names[] = {"loss",
                                               "latency",
                                               "cut",
                                               "partition",
                                               "clog",
                                               "reset",
                                               "slow-disk",
                                               "full-disk",
                                               "sync-errors",
                                               "io-errors",
                                               "kill",
                                               "crash",
                                               "torn",
                                               "stop",
                                               "pause",
                                               "wipe",
                                               "gone",
                                               "join",
                                               "skew",
                                               "jump",
                                               "flip",
                                               "retention",
                                               "factors",
                                               "bad-reads",
                                               "forget",
                                               "outage",
                                               "lost-queue",
                                               "flip-queue",
                                               "drain",
                                               "forwarder-kill",
                                               "forwarder-crash",
                                               "forwarder-pause",
                                               "leap",
                                               "rules",
                                               "clock-ahead",
                                               "bucket-away",
                                               "bucket-slow",
                                               "bucket-throttled",
                                               "bucket-loses",
                                               "bucket-clock",
                                               "bucket-deaf",
                                               "bucket-mute",
                                               "bucket-halves",
                                               "bucket-lags",
                                               "erase",
                                               "restore",
                                               "site-cut",
                                               "site-wipe",
                                               "brief-split",
                                               "state-file",
                                               "backup"};
  static_assert(std::size(names) == std::size(all_faults));
  return names[static_cast<std::size_t>(f)];
}

std::optional<fault> parse_fault(std::string_view text) {
  for (const fault f : all_faults) {
    if (name(f) == text) return f;
  }
  return std::nullopt;
}

std::string fault_names() {
  std::string names;
  for (const fault f : all_faults) names += (names.empty() ? "" : ",") + std::string(name(f));
  return names;
}

fault_set every_fault() {
  return fault_set(std::begin(all_faults), std::end(all_faults));
}

std::string describe(const fault_event& e) {
  char text[160];
  std::snprintf(text, sizeof text, "%9.3f s %-11s for %.3f s (%llu, %llu, %llu)",
                std::chrono::duration<double>(e.at).count(), std::string(name(e.what)).c_str(),
                std::chrono::duration<double>(e.lasts).count(),
                static_cast<unsigned long long>(e.where % 1000),
                static_cast<unsigned long long>(e.other % 1000),
                static_cast<unsigned long long>(e.amount % 1000));
  return text;
}

}  // namespace oklog::history
