#include "store/write/column_maker.h"

#include <algorithm>
#include <utility>

namespace oklog {
namespace {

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

bool most_have_fields(column_rules& rules, const batch& records) {
  const std::uint32_t every = records.records() / guessed_from_lines + 1;
  std::vector<columns::line_value> values;
  std::uint32_t lines = 0;
  int votes = 0;
  records.for_each([&](const record_view& r) {
    if (r.text.find('\n') != std::string_view::npos || lines++ % every != 0) return;
    const std::optional<std::size_t> object = rules.front(r.text, values);
    votes += object && (*object < r.text.size() || !values.empty()) ? 1 : -1;
  });
  return votes > 0;
}

}  // namespace

// Holds the buffers that one thread needs to build a block.
class column_maker::block_encoder {
 public:
  explicit block_encoder(std::uint64_t seed) : encoder_(rules_, seed) {}

  std::optional<encoded_block> build(const batch& records, bool templates,
                                     column_attempt& attempt) {
    const bool encoded = encode(records, templates, attempt);
    attempt.counts.mismatches += std::exchange(mismatches_, 0);
    if (!encoded) return std::nullopt;
    attempt.counts.raw_bytes += records.bytes();
    attempt.ids = encoder_.ids();
    return encode_columnar_block(frames_, records);
  }

 private:
  bool encode(const batch& records, bool templates, column_attempt& attempt);
  bool accept(columns::outcome outcome, const batch& records, double share_max,
              encoding_history& past);
  bool is_smaller_than_text(const batch& records, double share_max, encoding_history& past) const;

  column_rules rules_;
  columns::encoder encoder_;
  std::string frames_;
  std::uint64_t mismatches_ = 0;
};

column_maker::column_maker(std::uint64_t seed) : seed_(seed) {}
column_maker::~column_maker() = default;

source_history& column_maker::history_of(std::string_view source) {
  const auto known = sources_.find(source);
  if (known != sources_.end()) return known->second;
  if (sources_.size() == remembered_sources_max) sources_.clear();
  return sources_[std::string(source)];
}

bool column_maker::is_worth_trying(std::string_view source) {
  const source_history& past = history_of(source);
  return past.fields.skipped_left == 0 || (templates_ && past.templates.skipped_left == 0);
}

bool column_maker::wants(const batch& records, std::string_view source) {
  if (source.empty()) source = records.topics().front();
  if (!is_worth_trying(source) || !can_be_columns(records)) return false;
  source_history& past = history_of(source);
  if (past.fields.columnar || (templates_ && past.templates.columnar)) return true;
  column_attempt trial{past};
  const bool suits = build(records, trial).has_value();
  trial.counts.raw_bytes = 0;  // The trial's block is not stored.
  end_attempt(source, trial);
  return suits;
}

std::optional<encoded_block> column_maker::make(const batch& records, std::string_view source) {
  if (source.empty()) source = records.topics().front();
  column_attempt attempt = begin_attempt(source);
  std::optional<encoded_block> block = build(records, attempt);
  end_attempt(source, attempt);
  ids_ = std::move(attempt.ids);
  return block;
}

std::optional<encoded_block> column_maker::build(const batch& records, column_attempt& attempt) {
  if (!can_be_columns(records)) return std::nullopt;
  std::unique_ptr<block_encoder> encoder;
  encoders_.with([&encoder](encoder_stack& stack) {
    if (stack.idle.empty()) return;
    encoder = std::move(stack.idle.back());
    stack.idle.pop_back();
    stack.unused = std::min(stack.unused, stack.idle.size());
  });
  if (!encoder) encoder = std::make_unique<block_encoder>(seed_);
  std::optional<encoded_block> block = encoder->build(records, templates_, attempt);
  encoders_.with([&encoder](encoder_stack& stack) { stack.idle.push_back(std::move(encoder)); });
  return block;
}

void column_maker::end_attempt(std::string_view source, const column_attempt& attempt) {
  history_of(source) = attempt.past;
  counts_.raw_bytes += attempt.counts.raw_bytes;
  counts_.mismatches += attempt.counts.mismatches;
}

// Merges copy template blocks unchanged, so fields are retried as soon as a source begins to have
// them, for example after a plain-text startup message.
bool column_maker::block_encoder::encode(const batch& records, bool templates,
                                         column_attempt& attempt) {
  source_history& past = attempt.past;
  const bool has_fields = templates && !past.fields.columnar && most_have_fields(rules_, records);
  const bool gained_fields = !std::exchange(past.had_fields, has_fields) && has_fields;
  if (!templates || past.fields.skipped_left == 0 || gained_fields) {
    if (accept(encoder_.encode(records.text(), frames_), records, 1, past.fields)) return true;
  }
  if (!templates || attempt.defers_templates) return false;
  const columns::outcome outcome = encoder_.encode_templates(records.text(), frames_);
  if (!accept(outcome, records, template_share_max, past.templates)) return false;
  past.fields.skip(records.bytes());
  return true;
}

// Returns true if `frames_` should be stored, and decides when to try this encoding again.
bool column_maker::block_encoder::accept(columns::outcome outcome, const batch& records,
                                         double share_max, encoding_history& past) {
  if (outcome == columns::outcome::mismatch) ++mismatches_;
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
bool column_maker::block_encoder::is_smaller_than_text(const batch& records, double share_max,
                                                       encoding_history& past) const {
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
  source_history& past = history_of(source);
  past.fields.skip(bytes);
  past.templates.skip(bytes);
}

bool column_maker::finds_fields(const batch& records) {
  return most_have_fields(rules_, records);
}

void column_maker::release_unused_encoders(boot_time now) {
  if (now - released_ < std::chrono::seconds(15)) return;
  released_ = now;
  encoders_.with([](encoder_stack& stack) {
    stack.idle.erase(stack.idle.begin(),
                     stack.idle.begin() + static_cast<std::ptrdiff_t>(stack.unused));
    stack.unused = stack.idle.size();
  });
}

column_counts column_maker::take_counts() {
  return std::exchange(counts_, {});
}

}  // namespace oklog
