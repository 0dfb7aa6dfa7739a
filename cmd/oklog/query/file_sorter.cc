#include "cmd/oklog/query/file_sorter.h"

#include "cmd/oklog/query/request.h"
#include "cmd/oklog/query/sort.h"
#include "oklog/base/find_bytes.h"

namespace oklog::cmd {
namespace {

constexpr std::size_t sorted_text_bytes_max = std::size_t{512} * 1024 * 1024;
constexpr std::size_t displaced_bytes_max = std::size_t{16} * 1024 * 1024;
constexpr std::size_t kept_line_overhead = 128;

}  // namespace

file_sorter::file_sorter(const sort_request& request, const extraction& extracted, file_output& out)
    : field_(grouping::for_sorting(request, extracted)),
      reader_(field_),
      table_(request),
      natural_table_(request.in_natural_order()),
      out_(out) {}

void file_sorter::print(std::size_t, searched_piece& found) const {
  group_reader reader(field_);
  const record_origin origin{{}, found.labels.get()};
  for (const line_hit& hit : found.hits) {
    put_text(found.lines, reader.read(origin, found.text.substr(hit.begin, hit.size)));
  }
}

bool file_sorter::begin_file(std::size_t) {
  line_number_ = 1;
  return true;
}

bool file_sorter::take(std::size_t file, const searched_piece& found) {
  bytes_reader values(found.lines);
  std::size_t counted = 0;
  for (const line_hit& hit : found.hits) {
    line_number_ += count_line_feeds(found.text.substr(counted, hit.begin - counted));
    counted = hit.begin;
    const ulid id{file, line_number_};
    const auto& fields = reader_.split(take_text(values));
    const bool is_ranked = table_.add_values(fields.front(), id);
    if (!natural_table_.add_values(fields.front(), id) && !is_ranked) continue;
    kept_[id] = {std::string(found.text.substr(hit.begin, hit.size)), found.labels};
    kept_bytes_ += hit.size + kept_line_overhead;
  }
  line_number_ += count_line_feeds(found.text.substr(counted));
  matches_ += found.hits.size();
  if (kept_bytes_ > needed_bytes_ + displaced_bytes_max) drop_displaced_lines();
  return needed_bytes_ <= sorted_text_bytes_max && !output_unread();
}

void file_sorter::drop_displaced_lines() {
  std::map<ulid, kept_line> needed;
  for (const ulid& id : table_.candidate_ids()) needed.insert(kept_.extract(id));
  for (const ulid& id : natural_table_.candidate_ids()) needed.insert(kept_.extract(id));
  kept_ = std::move(needed);
  kept_bytes_ = 0;
  for (const auto& [id, line] : kept_) kept_bytes_ += line.text.size() + kept_line_overhead;
  needed_bytes_ = kept_bytes_;
}

int file_sorter::finish() {
  if (needed_bytes_ > sorted_text_bytes_max) {
    return complain("-sort: the sorted lines need more than " +
                    std::to_string(sorted_text_bytes_max >> 20) +
                    " MiB of memory. Request fewer lines with -m");
  }
  const sort_table& table = table_.needs_natural_order() ? natural_table_ : table_;
  for (const sort_key& key : table.sorted_keys()) {
    const kept_line& line = kept_.at(key.id);
    if (!out_.show_match(key.id.hi, {line.text, key.id.lo}, line.labels)) break;
  }
  const int code = out_.finish();
  print_sort_notes(table.report(matches_));
  return code;
}

}  // namespace oklog::cmd
