#include "features/changes/counts/questions.h"

#include <bit>

#include "features/changes/counts/overview_table.h"
#include "features/changes/counts/probe_table.h"
#include "oklog/base/text.h"

namespace oklog::changes {
namespace {

std::string question_text(std::initializer_list<std::uint64_t> numbers) {
  std::string text = "changes";
  for (const std::uint32_t rules : {count_rules, field_rules, shape_rules}) {
    text.append(".").append(std::to_string(rules));
  }
  for (const std::uint64_t number : numbers) text.append(",").append(std::to_string(number));
  return text;
}

sample_rate thinner_by(std::uint64_t factor, sample_rate rate) {
  return {rate.one_in * factor, std::max<std::uint64_t>(rate.at_least / factor, 1)};
}

}  // namespace

sample_plan sample_plan::fitting(std::uint64_t lines, std::uint64_t services) {
  constexpr std::uint64_t all_read_max = 200'000;
  constexpr std::uint64_t shared_by_services = 1024;
  constexpr std::uint64_t thinner_before = 8;
  constexpr std::uint64_t all_shaped_max = 1'000'000;
  if (lines <= all_read_max) return {};
  const std::uint64_t one_in = std::bit_floor(lines / (all_read_max * 3 / 4));
  const std::uint64_t at_least =
      std::bit_floor(shared_by_services / std::clamp<std::uint64_t>(services, 1, 512));
  const sample_rate rate{one_in, at_least};
  const bool skims = lines > all_shaped_max;
  return {thinner_by(skims ? 2 : 1, rate), thinner_by(thinner_before, rate), skims};
}

std::string overview_spec::text() const {
  return question_text({plan_.skims ? 1U : 0U, grid_.first, grid_.range_first, grid_.step_ms,
                        grid_.end_ms, plan_.in_range.one_in, plan_.in_range.at_least,
                        plan_.before.one_in, plan_.before.at_least});
}

std::unique_ptr<block_table> overview_spec::make_table() const {
  return std::make_unique<overview_table>(
      std::static_pointer_cast<const overview_spec>(shared_from_this()));
}

std::string overview_spec::cache_key(std::uint64_t last_ms) const {
  const sample_rate rate = rate_at(last_ms);
  return question_text({grid_.step_ms, rate.one_in, rate.at_least});
}

// Skims most baseline blocks (skimmed.h). Blocks that contain certain evenly spaced instants are
// read in full so that every service is sampled, and so are a few pseudo-randomly chosen blocks.
bool overview_spec::may_skim(std::uint64_t first_ms, std::uint64_t last_ms) const {
  constexpr std::uint64_t moments_apart = 67;  // In buckets. Avoids aligning with hourly jobs.
  constexpr std::uint64_t others_one_in = 32;
  if (!plan_.skims || last_ms / grid_.step_ms >= grid_.range_first) return false;
  const auto moments_until = [this](std::uint64_t ms) {
    return (ms + grid_.step_ms / 3) / (moments_apart * grid_.step_ms);
  };
  return moments_until(first_ms) == moments_until(last_ms) &&
         luck_of({first_ms, last_ms}) % others_one_in != 0;
}

sample_rate overview_spec::rate_at(std::uint64_t ms) const {
  if (ms / grid_.step_ms >= grid_.range_first) return plan_.in_range;
  return plan_.skims ? thinner_by(2, plan_.in_range) : plan_.before;
}

std::string probe_spec::text() const {
  return question_text({lines_kept_});
}

std::unique_ptr<block_table> probe_spec::make_table() const {
  return std::make_unique<probe_table>(
      std::static_pointer_cast<const probe_spec>(shared_from_this()));
}

std::shared_ptr<const block_question> parse_saved_query(std::string_view text,
                                                        const format_choice& formats) {
  if (take_until(text, ',') != question_text({})) return nullptr;
  std::vector<std::uint64_t> n;
  for (const std::string_view part : split(text, ',')) {
    const auto number = parse_number<std::uint64_t>(part);
    if (!number || *number > ulid::ms_max || (*number == 0 && n.size() >= 3)) return nullptr;
    n.push_back(*number);
  }
  if (n.size() == 1) return std::make_shared<probe_spec>(n[0], formats);
  if (n.size() != 9) return nullptr;
  const interval_grid grid{n[3], n[1], n[2], n[4]};
  if (grid.last() - grid.first >= grid_spans_max) return nullptr;
  return std::make_shared<overview_spec>(grid, sample_plan{{n[5], n[6]}, {n[7], n[8]}, n[0] != 0},
                                         formats);
}

}  // namespace oklog::changes
