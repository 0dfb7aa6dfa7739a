// Senders of lines that are days old when they arrive, like those of a file that was found late.
// They send blocks with their own ids over acknowledged sessions. If an ingester dies with such
// lines, answers about those days must report it as missing.
#pragma once

#include "history/disk_judge.h"
#include "history/fleet.h"
#include "history/ledger.h"

namespace oklog::history {

inline constexpr std::uint64_t late_days_max = 3;
inline constexpr std::uint64_t day_ms = std::uint64_t{24} * 3'600'000;

class late_lines {
 public:
  late_lines(sim::world& world, fleet& nodes, disk_judge& disks, const plan& p, ledger& book)
      : world_(world), nodes_(nodes), disks_(disks), plan_(p), book_(book) {}

  env::awaitable<void> send_for_ever();
  void stop() { stopping_ = true; }

 private:
  std::optional<std::size_t> some_ingester(prng& random) const;
  env::awaitable<result<>> send_block(std::size_t ingester, std::vector<std::uint64_t> lines,
                                      std::uint64_t stream, std::uint64_t age_ms);
  std::uint64_t draw_age_ms(prng& random);

  sim::world& world_;
  fleet& nodes_;
  disk_judge& disks_;
  const plan& plan_;
  ledger& book_;
  std::vector<std::uint64_t> favourite_windows_;  // that get lines again and again
  bool stopping_ = false;
};

}  // namespace oklog::history
