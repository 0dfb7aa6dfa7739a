// Sends lines that are days old when they arrive, like those of a file that was discovered late.
// They are sent in blocks with their own IDs over acknowledged sessions. If an ingester dies while
// it holds such lines, query results for those days must report it as missing. In simulations with
// erasures, the lines have a field and a label, and old blocks are resent as if a queue were
// replayed.
//
// Simulated services send lines in the same way. Most of their blocks cover the last few seconds.
#pragma once

#include "testing/history/disk_judge.h"
#include "testing/history/fleet.h"
#include "testing/history/ledger.h"

namespace oklog::history {

inline constexpr std::uint64_t late_days_max = 3;
inline constexpr std::uint64_t minute_ms = 60'000;
inline constexpr std::uint64_t day_ms = std::uint64_t{24} * 3'600'000;

class late_lines {
 public:
  late_lines(sim::world& world, fleet& nodes, disk_judge& disks, const plan& p, ledger& book,
             erasing_figures& figures)
      : world_(world), nodes_(nodes), disks_(disks), plan_(p), book_(book), figures_(figures) {}

  // Returns the value of the `host` label for a stream of late lines.
  static std::string host(std::uint64_t which) { return "late" + std::to_string(which % 4); }

  env::awaitable<void> send_for_ever();
  env::awaitable<void> send_services();
  void stop() { stopping_ = true; }

  struct late_block {
    std::vector<std::uint64_t> lines;
    std::uint64_t stream = 0;
    std::uint64_t age_ms = 0;
    bool again = false;         // True if this block was already acknowledged once.
    std::uint64_t step_ms = 0;  // The time between consecutive lines.
    std::string service;        // May be empty.
  };
  std::optional<std::size_t> some_ingester(prng& random) const;
  // Sends the block once, and notes in the ledger whether it was acknowledged.
  env::awaitable<void> deliver(std::size_t ingester, late_block block);

 private:
  late_block draw_repeat(prng& random) const;
  late_block draw_block(prng& random);
  late_block draw_service_block(prng& random);
  result<batch> records_of(const late_block& b, std::size_t ingester, std::uint64_t ms);
  env::awaitable<result<>> send_block(std::size_t ingester, late_block b);
  std::uint64_t draw_age_ms(prng& random);

  sim::world& world_;
  fleet& nodes_;
  disk_judge& disks_;
  const plan& plan_;
  ledger& book_;
  erasing_figures& figures_;
  std::vector<late_block> acknowledged_;
  std::vector<std::uint64_t> favourite_windows_;  // The hours that repeatedly receive late lines.
  bool stopping_ = false;
};

}  // namespace oklog::history
