#include "oklog/columns/encoder.h"

#include <algorithm>

#include "columns/block_plan.h"
#include "columns/column_encoder.h"
#include "columns/format.h"
#include "columns/frame_writer.h"
#include "columns/level_cache.h"
#include "columns/line_cutter.h"
#include "columns/template_plan.h"
#include "oklog/base/assert.h"
#include "oklog/columns/reader.h"

namespace oklog::columns {
namespace {

// The encoder gives up early if most of the first eighth of the text cannot be split into columns.
// The sample has a minimum size because a short sample is not representative.
constexpr std::size_t sampled_part = 8;
constexpr std::size_t sampled_bytes_min = std::size_t{16} * 1024;
// A block needs at least this much text per step (a choice between pieces). With more steps,
// rebuilding lines is much slower than decompressing text.
constexpr std::size_t bytes_per_step_min = 16;
// Hex IDs that are rarer than this are stored as text. A filter indexes only whole IDs, so one
// checksum in a hex column would force every search for a shorter ID to read the block.
constexpr std::size_t lines_per_hex_id_max = 8;

typed_storage storage_for(const variable_column& c, std::string_view value, std::size_t lines) {
  if (c.type == variable_class::word) return typed_storage::unless_repeated;
  const bool is_hex = c.type == variable_class::id && value.find('-') == std::string_view::npos;
  const bool is_rare = c.count * lines_per_hex_id_max < lines;
  return is_hex && is_rare ? typed_storage::never : typed_storage::always;
}

}  // namespace

struct encoder::state {
  state(line_rules& r, std::uint64_t seed)
      : rules(r),
        pieces(r, seed),
        levels(r, seed),
        templates(seed),
        variables(seed),
        types(streams, seed) {}

  outcome cut_lines(std::string_view text);
  outcome refusal() const { return cutter.is_full() ? outcome::irregular : outcome::plain_text; }
  void add_columns();
  void add_optional(std::span<const optional_stream> given);
  template <class Plan>
  void begin_frames(const Plan& from, stream_content of_pieces);
  void add_variables(const template_text& from);
  outcome finish_frames(const block_sizes& sizes, std::string_view text, std::string& frames);

  line_rules& rules;
  fragment_table pieces;
  cut_text cut;
  line_cutter cutter{rules, pieces, cut};
  level_cache levels;
  block_plan plan;
  template_cutter templates;
  template_plan variables;
  packer streams;
  column_encoder types;
  frame_writer writer{streams};
  std::vector<std::string_view> values;
  std::string wrappers;  // The contents of `wrappers_stream`.
  reader checker;
  std::string decoded;
  std::vector<text_span> ids;
};

outcome encoder::state::cut_lines(std::string_view text) {
  cutter.begin(text);
  std::size_t whole_bytes = 0;
  std::size_t next_check = std::max(text.size() / sampled_part, sampled_bytes_min);
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t size = text.find('\n', at) - at;
    if (!cutter.add(text.substr(at, size))) whole_bytes += size + 1;
    at += size + 1;
    if (at < next_check) continue;
    if (whole_bytes > at / 2) return refusal();
    next_check = SIZE_MAX;
  }
  if (cut.lines.size() > lines_max) return outcome::too_large;
  if (whole_bytes > text.size() / 2) return refusal();
  plan.make(cut, pieces);
  const bool regular = plan.whole_bytes() <= text.size() / 2 &&
                       plan.other_steps().size() <= text.size() / bytes_per_step_min;
  return regular ? outcome::encoded : outcome::irregular;
}

void encoder::state::add_columns() {
  wrappers.clear();
  for (std::size_t number = 0; number < plan.columns().size(); ++number) {
    const planned_column& c = plan.columns()[number];
    if (c.kind == value_kind::container) {
      writer.add_column(c.name, c.kind, c.count, nullptr);
      continue;
    }
    values.resize(c.count);
    std::ranges::transform(plan.values(c), values.begin(),
                           [this](text_span span) { return cut.view(span); });
    if (c.kind == value_kind::quoted && rules.wraps_fields(c.name, values)) {
      put_varint(wrappers, number);
    }
    writer.add_column(c.name, c.kind, c.count, &types.encode(c.name, c.kind, values));
  }
  const std::string name = "level";
  levels.find_levels(cut, pieces, values);
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (values[i].empty()) values[i] = rules.implied_level(cut.view(cut.lines[i].text));
  }
  writer.add_column(name, value_kind::level, values.size(),
                    &types.encode(name, value_kind::level, values));
}

void encoder::state::add_optional(std::span<const optional_stream> given) {
  std::vector<optional_stream> all(given.begin(), given.end());
  if (!wrappers.empty()) all.push_back({wrappers_stream, wrappers});
  std::ranges::sort(all, {}, &optional_stream::number);
  for (const optional_stream& stream : all) writer.add_optional(stream);
}

template <class Plan>
void encoder::state::begin_frames(const Plan& from, stream_content of_pieces) {
  writer.begin();
  writer.add_stream(from.piece_bytes(), of_pieces);
  writer.add_stream(from.first_steps(), stream_content::text);
  writer.add_stream(from.other_steps(), stream_content::text);
}

void encoder::state::add_variables(const template_text& from) {
  for (const variable_column& c : variables.columns()) {
    values.resize(c.count);
    std::ranges::transform(variables.values(c), values.begin(),
                           [&from](text_span span) { return from.view(span); });
    const typed_storage typed = storage_for(c, values.front(), from.lines.size());
    writer.add_column({}, value_kind::token, c.count,
                      &types.encode(std::string(c.key), value_kind::token, values, typed));
  }
}

outcome encoder::state::finish_frames(const block_sizes& sizes, std::string_view text,
                                      std::string& frames) {
  if (!writer.finish(sizes, frames)) return outcome::too_large;
  if (checker.open(frames) && checker.text(decoded, &ids) && decoded == text) {
    return outcome::encoded;
  }
  frames.clear();
  ids.clear();
  return outcome::mismatch;
}

encoder::encoder(line_rules& rules, std::uint64_t seed)
    : state_(std::make_unique<state>(rules, seed)) {}
encoder::~encoder() = default;

outcome encoder::encode(std::string_view text, std::string& frames,
                        std::span<const optional_stream> optional) {
  ASSERT(text.ends_with('\n'), "the text consists of whole lines");
  state& s = *state_;
  frames.clear();
  s.ids.clear();
  if (text.size() > raw_bytes_max) return outcome::too_large;
  if (const outcome cut = s.cut_lines(text); cut != outcome::encoded) return cut;
  s.begin_frames(s.plan, stream_content::text);
  s.add_columns();
  s.add_optional(optional);
  const block_sizes sizes{s.rules.version(), text.size(), s.cut.lines.size(), s.plan.pieces()};
  return s.finish_frames(sizes, text, frames);
}

outcome encoder::encode_templates(std::string_view text, std::string& frames) {
  ASSERT(text.ends_with('\n'), "the text consists of whole lines");
  state& s = *state_;
  frames.clear();
  s.ids.clear();
  if (text.size() > raw_bytes_max) return outcome::too_large;
  const template_text& cut = s.templates.cut(text);
  if (cut.lines.size() > lines_max || !s.variables.make(cut)) return outcome::too_large;
  const bool mostly_unique = cut.templates.size() > cut.lines.size() / 2 &&
                             s.variables.piece_bytes().size() > text.size() / 2;
  if (mostly_unique) return outcome::irregular;
  s.begin_frames(s.variables, stream_content::templates);
  s.add_variables(cut);
  const block_sizes sizes{template_rules, text.size(), cut.lines.size(), s.variables.pieces()};
  return s.finish_frames(sizes, text, frames);
}

const std::vector<text_span>& encoder::ids() const {
  return state_->ids;
}

}  // namespace oklog::columns
