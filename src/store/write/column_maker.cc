#include "store/write/column_maker.h"

#include <algorithm>
#include <utility>

namespace oklog {
namespace {

// Smaller blocks gain too little from columns. Compaction later merges them with their neighbours.
constexpr std::size_t columnar_bytes_min = std::size_t{32} * 1024;
// After a failed attempt, this many bytes are stored as text. Each further failure doubles this
// amount, up to `skipped_doublings_max` times.
constexpr std::uint64_t skipped_bytes = std::uint64_t{16} * 1024 * 1024;
constexpr unsigned skipped_doublings_max = 2;
// Templates cost more CPU time than text and do not speed up queries on fields, so they are used
// only if their size is at most this fraction of the size of the compressed text.
constexpr double template_share_max = 0.9;
constexpr unsigned uncompared_blocks_max = 16;
constexpr std::size_t remembered_sources_max = 4096;
constexpr std::uint32_t guessed_from_lines = 16;

bool can_be_columns(const batch& records) {
  return records.lengths().empty() && records.bytes() >= columnar_bytes_min &&
         records.records() <= columns::lines_max;
}

}  // namespace

column_maker::history& column_maker::history_of(std::string_view source) {
  const auto known = sources_.find(source);
  if (known != sources_.end()) return known->second;
  if (sources_.size() == remembered_sources_max) sources_.clear();
  return sources_[std::string(source)];
}

bool column_maker::is_worth_trying(std::string_view source) {
  const history& past = history_of(source);
  return past.fields.skipped_left == 0 || (templates_ && past.templates.skipped_left == 0);
}

bool column_maker::wants(const batch& records, std::string_view source) {
  if (source.empty()) source = records.topics().front();
  if (!is_worth_trying(source) || !can_be_columns(records)) return false;
  history& past = history_of(source);
  return past.fields.columnar || (templates_ && past.templates.columnar) || encode(records, past);
}

std::optional<encoded_block> column_maker::make(const batch& records, std::string_view source) {
  if (!can_be_columns(records)) return std::nullopt;
  if (!encode(records, history_of(source.empty() ? records.topics().front() : source)))
    return std::nullopt;
  counts_.raw_bytes += records.bytes();
  return encode_columnar_block(frames_, records);
}

// Merges copy template blocks unchanged, so fields are retried as soon as a source begins to have
// them, for example after a plain-text startup message.
bool column_maker::encode(const batch& records, history& past) {
  const bool has_fields = templates_ && !past.fields.columnar && finds_fields(records);
  const bool gained_fields = !std::exchange(past.had_fields, has_fields) && has_fields;
  if (!templates_ || past.fields.skipped_left == 0 || gained_fields) {
    if (accept(encoder_.encode(records.text(), frames_), records, 1, past.fields)) return true;
  }
  if (!templates_) return false;
  const columns::outcome outcome = encoder_.encode_templates(records.text(), frames_);
  if (!accept(outcome, records, template_share_max, past.templates)) return false;
  past.fields.skip(records.bytes());
  return true;
}

// Returns true if `frames_` should be stored, and decides when to try this encoding again.
bool column_maker::accept(columns::outcome outcome, const batch& records, double share_max,
                          attempts& past) {
  if (outcome == columns::outcome::mismatch) ++counts_.mismatches;
  const bool encoded = outcome == columns::outcome::encoded;
  if (encoded && is_smaller_than_text(records, share_max, past)) {
    past.columnar = true;
    past.skipped_left = 0;
    past.refusals = 0;
    return true;
  }
  // Retry soon after a short block fails, because a full block may still benefit from columns.
  if (outcome == columns::outcome::plain_text ||
      records.bytes() >= columns::text_bytes_target / 2) {
    past.columnar = false;
    past.skipped_left = skipped_bytes << std::min(past.refusals++, skipped_doublings_max);
  } else if (!past.columnar) {
    past.skipped_left = 4 * records.bytes();
  }
  return false;
}

// Compressing the text to compare sizes takes as long as building the columns, so the last result
// is reused for several blocks unless the columns' compression ratio gets worse.
bool column_maker::is_smaller_than_text(const batch& records, double share_max,
                                        attempts& past) const {
  const auto share = [&records](std::size_t bytes) {
    return static_cast<double>(bytes) / static_cast<double>(records.bytes());
  };
  const double own = share(frames_.size());
  if (own < past.accepted_share && ++past.uncompared < uncompared_blocks_max) return true;
  const double text =
      share(encode_block(records, block_compression_level, {}).header.text_frame_bytes);
  past.accepted_share = std::min(own * 1.1, text * share_max * 0.9);
  past.uncompared = 0;
  return own < text * share_max;
}

void column_maker::note_text(std::string_view source, std::size_t bytes) {
  history& past = history_of(source);
  past.fields.skip(bytes);
  past.templates.skip(bytes);
}

bool column_maker::finds_fields(const batch& records) {
  const std::uint32_t every = records.records() / guessed_from_lines + 1;
  std::vector<columns::line_value> values;
  std::uint32_t lines = 0;
  int votes = 0;
  records.for_each([&](const record_view& r) {
    if (r.text.find('\n') != std::string_view::npos || lines++ % every != 0) return;
    const std::optional<std::size_t> object = rules_.front(r.text, values);
    votes += object && (*object < r.text.size() || !values.empty()) ? 1 : -1;
  });
  return votes > 0;
}

column_counts column_maker::take_counts() {
  return std::exchange(counts_, {});
}

}  // namespace oklog
