#include "oklog/query/tables/block_table.h"

#include "oklog/base/assert.h"
#include "oklog/base/bytes.h"
#include "oklog/query/csv_columns.h"

namespace oklog {

shaped_lines::source source_of(const record_origin& origin, std::string_view text,
                               field_reader& reader, const format_choice& formats) {
  static const field_name level("level", extraction().with_formats(format_choice::forced(nullptr)));
  static const field_name service(service_name_label);
  shaped_lines::source source{origin, origin.topic, std::nullopt};
  const bool is_row = origin.labels != nullptr && origin.labels->find(columns_label) != nullptr;
  const field_values given = is_row ? reader.find(level, origin, text) : reader.find(level, origin);
  if (!given.values.empty()) source.level = level_of_word(given.values.front());
  if (!source.level && !text.empty() && formats.has_field(origin.labels, level.name())) {
    for (const text_field& field : reader.format_fields(text, origin.labels, formats)) {
      if (field.name == level.name()) source.level = level_of_word(field.value);
    }
  }
  if (const field_values found = reader.find(service, origin, text); !found.values.empty()) {
    source.service = cut_value(found.values.front());
  }
  return source;
}

count_question block_question::as_count() const {
  count_question asked;
  asked.make_table = [self = shared_from_this()](const histogram_axis&) {
    return self->make_table();
  };
  asked.of_blocks = shared_from_this();
  return asked;
}

void block_table::merge(const aggregate& table) {
  std::string packed;
  table.pack(packed);
  bytes_reader in(packed);
  const bool valid = unpack(in);
  ASSERT(valid, "a table can unpack what another one of its question has packed");
}

std::optional<std::string> block_table::cache_key(const block_times& times) const {
  const bool skimmed = question().may_skim(times.first_ms, times.last_ms);
  return (skimmed ? "skimmed " : "table ") + question().cache_key(times.read_until_ms);
}

}  // namespace oklog
