// Defines the queries that the two passes send to each node (docs/dev/node-protocol.md, "Sums").
#pragma once

#include "features/changes/counts/interval_grid.h"
#include "features/changes/counts/sampling.h"
#include "oklog/query/tables/block_table.h"

namespace oklog::changes {

// Increment this version whenever the counting rules or the packed table format change.
inline constexpr std::uint32_t count_rules = 2;

// The sampling rates per service and time bucket. Errors and rare patterns are sampled separately.
struct sample_plan {
  sample_rate in_range;
  sample_rate before;
  bool skims = false;  // See skimmed.h.

  // Chooses a plan that rarely changes as lines arrive, because cached tables depend on the plan.
  static sample_plan fitting(std::uint64_t lines, std::uint64_t services);
};

class overview_spec final : public block_question {
 public:
  overview_spec(const interval_grid& grid, const sample_plan& plan, format_choice formats = {})
      : block_question(std::move(formats)), grid_(grid), plan_(plan) {}

  std::string text() const override;
  std::unique_ptr<block_table> make_table() const override;
  std::string cache_key(std::uint64_t last_ms) const override;
  bool needs_ids() const override { return false; }
  bool may_skim(std::uint64_t first_ms, std::uint64_t last_ms) const override;

  const interval_grid& grid() const { return grid_; }
  sample_rate rate_at(std::uint64_t ms) const;

 private:
  interval_grid grid_;
  sample_plan plan_;
};

class probe_spec final : public block_question {
 public:
  explicit probe_spec(std::size_t lines_kept, format_choice formats = {})
      : block_question(std::move(formats)),
        lines_kept_(std::clamp<std::size_t>(lines_kept, 1, probe_lines_max)) {}

  std::string text() const override;
  std::unique_ptr<block_table> make_table() const override;
  std::string cache_key(std::uint64_t /*last_ms*/) const override { return text(); }
  bool needs_ids() const override { return true; }

  std::size_t lines_kept() const { return lines_kept_; }

 private:
  std::size_t lines_kept_;
};

// Parses the text() of either query type. Returns null if it is invalid or `count_rules` differs.
std::shared_ptr<const block_question> parse_saved_query(std::string_view text,
                                                        const format_choice& formats = {});

}  // namespace oklog::changes
