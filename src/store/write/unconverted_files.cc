#include "store/write/unconverted_files.h"

#include "oklog/segment/names.h"
#include "store/write/column_maker.h"
#include "store/write/service_census.h"

namespace oklog {
namespace {

// The templates of such a block may have been postponed for a merge that never came.
bool is_short_text(const store_footer& file, const store_block& block) {
  return !block.header.columnar && block.header.raw_bytes >= columnar_bytes_min &&
         !service_sizes(compact_config()).is_ripe(file);
}

bool has_postponed_templates(const store_segment& file, column_maker& maker) {
  constexpr std::size_t samples_max = 8;
  std::size_t samples = 0;
  for (std::size_t i = 0; i < file.footer.blocks.size() && samples < samples_max; ++i) {
    if (!is_short_text(file.footer, file.footer.blocks[i])) continue;
    const result<batch> records = load_block(file.block(i));
    if (!records) return false;
    if (!records->lengths().empty()) continue;
    column_attempt trial;
    if (maker.build(*records, trial)) return true;
    ++samples;
  }
  return false;
}

}  // namespace

bool has_unripe_files(const std::map<std::string, segment_ptr>& files, const service_sizes& sizes) {
  const auto is_unripe = [&sizes](const auto& entry) {
    return entry.second->footer.by_service && !sizes.is_ripe(entry.second->footer);
  };
  return std::ranges::count_if(files, is_unripe) >= 2;
}

bool may_be_unconverted(const store_segment& file, wall_time now) {
  constexpr duration age_max = std::chrono::hours(24);
  const store_footer& footer = file.footer;
  const bool is_plain = footer.by_service
                            ? footer.summaries.bytes == 0 && footer.raw_bytes < draft_bytes_max
                            : footer.raw_bytes >= block_bytes_target;
  const auto is_short = [&footer](const store_block& b) { return is_short_text(footer, b); };
  const bool may_be_postponed =
      footer.summaries.bytes > 0 && std::ranges::any_of(footer.blocks, is_short);
  if (!may_be_postponed && (!is_plain || footer.has_columnar_blocks())) return false;
  const auto name = parse_store_name(file.name);
  if (!name) return false;
  const auto id = parse_ulid(name->id);
  return id && static_cast<std::int64_t>(id->ms()) > unix_ms(now - age_max);
}

bool gains_from_conversion(const store_segment& file, column_maker& maker,
                           data_directory* sorts_in) {
  constexpr std::size_t samples_max = 8;
  const store_footer& footer = file.footer;
  if (footer.summaries.bytes > 0)
    return maker.allows_templates() && has_postponed_templates(file, maker);
  if (footer.by_service) return true;  // A draft gains at least its summaries.
  const auto table = file.streams ? file.streams->table() : std::make_shared<const stream_table>();
  if (!table) return false;
  service_census census((*table)->labels, maker);
  for (std::size_t i = 0; i < footer.blocks.size(); i += footer.blocks.size() / samples_max + 1) {
    const result<batch> records = load_block(file.block(i));
    if (!records) return false;
    if (maker.may_suit(*records) && maker.wants(*records)) return true;
    census.add_lines(*records);
  }
  if (sorts_in == nullptr) return false;
  for (const stream_share& s : (*table)->shares)
    census.add_stream(footer.topics[s.topic], s.stream);
  const result<bool> sorts = census.decide(*sorts_in);
  return sorts && *sorts;
}

}  // namespace oklog
