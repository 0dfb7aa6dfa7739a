#include "cmd/oklog/query/id_hint.h"

#include <algorithm>
#include <vector>

#include "cmd/oklog/human.h"
#include "cmd/oklog/printer.h"
#include "oklog/base/ascii.h"
#include "oklog/base/json.h"
#include "oklog/base/shell_word.h"
#include "oklog/base/text.h"
#include "oklog/columns/text_span.h"
#include "oklog/query/field_condition.h"
#include "oklog/query/record_writer.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

// Reading fewer blocks from a disk takes too little time to deserve a hint.
constexpr std::uint64_t hinted_blocks_min = 10;

// Returns the number of blocks that were read only because a word could be part of a longer ID, or
// 0 if they were a small part of the work.
std::uint64_t avoidable_blocks(const query_stats& stats) {
  std::uint64_t blocks = 0;
  for (const shortcut_use& use : stats.profile.uses) {
    if (use.what == shortcut::whole_ids && use.declined) blocks += use.count;
  }
  blocks = std::min(blocks, stats.blocks_read);  // A query with a limit may have stopped early.
  if (blocks < hinted_blocks_min || blocks < stats.blocks_read / 2) blocks = 0;
  return std::max(blocks, stats.id_part_blocks);
}

// Returns the first hex word that every match must contain, or an empty string if there is none.
// Such a word means the same in a regular expression.
std::string required_hex_word(const pattern_flags& flags) {
  if (flags.invert) return "";
  std::vector<std::string> words = flags.also;
  if (flags.patterns.size() == 1) words.insert(words.begin(), flags.patterns.front());
  const auto found = std::ranges::find_if(words, [](const std::string& word) {
    return word.size() >= needed_bytes_min &&
           word.find_first_not_of("0123456789abcdefABCDEF-") == std::string::npos;
  });
  return found != words.end() ? *found : "";
}

std::string line_of_record(const pattern_flags& flags, std::string_view record) {
  if (record.starts_with('{')) return text_in(parse_json(record), "line");
  if (record.size() <= ulid::text_size) return "";
  const char mark = record[ulid::text_size];
  record.remove_prefix(ulid::text_size + 1);
  if (flags.shows_origins()) (void)origin_reader().take(record);
  const bool is_escaped = mark == mark_text(record_mark::record, true);
  return is_escaped ? unescaped_record(record) : std::string(record);
}

// Returns a condition on a field that equals `word` in one of the records, or an empty string.
std::string condition_for_word(const pattern_flags& flags, const std::string& word,
                               std::string_view records) {
  const std::string folded = fold_ascii(word);
  const extraction extracted = flags.extracted();
  field_reader lister;
  field_reader tester;
  while (records.contains('\n')) {
    const std::string line = line_of_record(flags, take_until(records, '\n'));
    for (const text_field& field : lister.all(line)) {
      if (fold_ascii(field.value) != folded) continue;
      std::string text = std::string(field.name).append("=").append(field.value);
      const auto condition = field_condition::make(text, false, extracted);
      // The index is of no use for a field that -extract or a log format provides.
      if (!condition || condition->needed().empty() || condition->name().may_have_format())
        continue;
      if (condition->holds(tester, {}, line) == truth::yes) return text;
    }
  }
  return "";
}

}  // namespace

std::string id_hint(const query_options& options, const query_stats& stats,
                    std::string_view first_records) {
  const std::uint64_t blocks = avoidable_blocks(stats);
  if (blocks == 0) return "";
  const std::string word = options.quiet ? "" : required_hex_word(options.pattern);
  std::string condition =
      word.empty() ? "" : condition_for_word(options.pattern, word, first_records);
  if (condition.empty() && stats.id_part_blocks > 0) {
    return "the search word looks like part of an ID, but the index contains only whole IDs, so " +
           with_commas(stats.id_part_blocks) +
           " block(s) had to be read from the bucket. Searching for the whole ID is much faster";
  }
  // Without a line to look at, only a word that is as long as an ID is likely to be a whole value.
  if (first_records.empty() && word.size() >= columns::id_bytes_min) condition = "FIELD=" + word;
  if (condition.empty()) return "";
  return with_commas(blocks) + " block(s) had to be read because " + excerpt(word) +
         " could be part of a longer ID. If you need only the lines that have it in one " +
         "field, you can skip those blocks with -where " + shell_word(printable(condition));
}

}  // namespace oklog::cmd
