#include "oklog/query/new_patterns.h"

#include <algorithm>
#include <utility>

#include "oklog/query/reading/split_entry.h"
#include "oklog/query/sought_shapes.h"

namespace oklog {
namespace {

// Most old patterns appear in this first period, so the longer periods need not search for them.
constexpr std::uint64_t first_period_ms = std::uint64_t{15} * 60'000;
// After looking back this far, the next query covers all remaining time at once.
constexpr std::uint64_t looked_back_ms_max = std::uint64_t{300} * 24 * 3'600'000;
constexpr std::size_t entry_parts_max = 1024;

// REQUIRES: `id` is not the lowest possible ID.
ulid id_before(const ulid& id) {
  return {id.lo == 0 ? id.hi - 1 : id.hi, id.lo - 1};
}

bool is_multiline_row(const pattern_count_row& row) {
  return !row.text.empty() && row.example.find('\n') != std::string::npos;
}

}  // namespace

new_patterns::new_patterns(query q, shape_table recent)
    : q_(std::move(q)), asked_from_(q_.from), checked_from_(q_.from) {
  // Values are not merged here, so that the first `result=failed` counts as a new pattern.
  recent.merge_families(family_kinds::one_word);
  rows_ = recent.rows();
  seek_rows();
  if (std::ranges::none_of(rows_, is_multiline_row)) return;
  if (auto split = query_for_split_lines(q_)) split_query_ = std::move(*split);
}

std::vector<pattern_count_row> new_patterns::patterns() const {
  if (rows_.empty()) return {};
  shape_table table(static_cast<std::uint32_t>(rows_.front().counts.size()));
  for (const pattern_count_row& row : rows_) table.add_row(row);
  table.merge_families();
  return table.rows();
}

ulid new_patterns::next_from() const {
  const std::uint64_t looked_back = q_.from.ms() - asked_from_.ms();
  const std::uint64_t period = std::max(looked_back, first_period_ms);
  if (looked_back > looked_back_ms_max || period >= asked_from_.ms()) return ulid_min;
  return ulid::lowest(asked_from_.ms() - period);
}

std::optional<query> new_patterns::next_query() const {
  if (rows_.empty() || asked_from_ == ulid_min) return std::nullopt;
  query earlier = asks_parts_ && split_query_ ? *split_query_ : q_;
  earlier.from = next_from();
  earlier.to = id_before(asked_from_);
  earlier.ahead_ms = 0;
  const auto sought = asks_parts_ ? std::make_shared<const sought_shapes>(missing_parts(),
                                                                          std::vector<pattern_id>())
                                  : sought_;
  if (sought->texts().size() <= sought_shapes_max) earlier.sought = sought;
  return earlier;
}

void new_patterns::learn(const shape_table& earlier, doubt lacking) {
  bool hidden = earlier.ungrouped() > 0;
  if (asks_parts_) {
    learn_parts(earlier);
  } else if (!learn_patterns(earlier)) {
    hidden = true;
  }
  if (lacking == doubt::none && hidden) lacking = doubt::too_many_shapes;
  if (doubt_ == doubt::none) doubt_ = lacking;
  asks_parts_ = !asks_parts_ && split_query_ && !missing_parts().empty();
  if (asks_parts_) return;
  asked_from_ = next_from();
  if (doubt_ == doubt::none) checked_from_ = asked_from_;
}

// Returns false if the table may hide a pattern that is still sought.
bool new_patterns::learn_patterns(const shape_table& earlier) {
  for (const pattern_count_row& row : earlier.rows()) {
    if (row.id.is_family()) {
      known_.add_family(row.id);
    } else if (sought_->concerns(row)) {
      known_.add(row.text);
      if (known_ids_.size() < known_ids_max) known_ids_.push_back(row.id);
    }
  }
  known_.settle();
  std::erase_if(rows_, [this](const pattern_count_row& row) {
    return known_.covers(row.text) || (row.id.is_family() && known_.has_member(row.id, row.text));
  });
  seek_rows();
  // If a family was merged to save memory, its individual members are no longer known.
  const auto hides = [this](const pattern_count_row& row) {
    return row.id.is_family() && sought_->concerns(row);
  };
  return std::ranges::none_of(earlier.rows(), hides);
}

void new_patterns::learn_parts(const shape_table& earlier) {
  for (std::string& part : missing_parts()) {
    const auto matches = [&part](const pattern_count_row& row) {
      return is_line_of_part(row.text, part);
    };
    if (std::ranges::any_of(earlier.rows(), matches)) found_parts_.insert(std::move(part));
  }
  std::erase_if(rows_, [this](const pattern_count_row& row) {
    return is_multiline_row(row) && missing_parts(row).empty();
  });
  seek_rows();
}

std::vector<std::string> new_patterns::missing_parts(const pattern_count_row& row) const {
  std::vector<std::string> parts = entry_parts(row.text);
  std::erase_if(parts, [this](const std::string& part) { return found_parts_.contains(part); });
  return parts;
}

// The limit bounds the work of comparing each part with each earlier pattern.
std::vector<std::string> new_patterns::missing_parts() const {
  std::set<std::string> all;
  for (const pattern_count_row& row : rows_) {
    if (!is_multiline_row(row)) continue;
    const std::vector<std::string> parts = missing_parts(row);
    if (all.size() + parts.size() > entry_parts_max) break;
    all.insert(parts.begin(), parts.end());
  }
  return {all.begin(), all.end()};
}

void new_patterns::leave_out_bucket(const ulid& on_disks_from) {
  if (doubt_ == doubt::none) doubt_ = doubt::disks_only;
  checked_from_ = std::max(checked_from_, std::min(on_disks_from, q_.from));
}

void new_patterns::seek_rows() {
  std::vector<std::string> texts;
  texts.reserve(rows_.size());
  for (const pattern_count_row& row : rows_) texts.push_back(row.text);
  sought_ = std::make_shared<const sought_shapes>(std::move(texts), known_ids_);
}

}  // namespace oklog
