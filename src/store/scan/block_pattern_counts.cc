#include "store/scan/block_pattern_counts.h"

#include <algorithm>
#include <utility>

#include "oklog/query/integer_cache.h"
#include "oklog/query/reading/multiline_entry.h"
#include "oklog/query/shape_table.h"

namespace oklog {
namespace {

// A kind's key is its pattern followed by one byte, which is either the level or this value.
constexpr std::uint8_t unknown_level_name = line_levels;
constexpr std::uint8_t former_id_flag = 0x80;  // This is added to that byte for `has_former_id`.

bool is_open(where_clause::condition_bits open, std::size_t number) {
  return (open >> number & 1) != 0;
}

}  // namespace

std::uint32_t block_pattern_counts::encoder::kind_of(std::string_view line, bool for_others) {
  const masked_line shape = reader_.shape(line);
  const bool unknown =
      shape.level == line_level::none && (for_others || line.find("level") != line.npos);
  key_ = shape.text;
  std::uint8_t level = unknown ? unknown_level_name : static_cast<std::uint8_t>(shape.level);
  if (entry_heading_size(line) > 0) level |= former_id_flag;
  put_int(key_, level);
  const std::uint32_t number = keys_.add(key_);
  last_lines_.resize(keys_.size());
  last_lines_[number] = line;
  return number + 1;
}

masked_line block_pattern_counts::encoder::shape_of(std::uint32_t number) const {
  const std::string_view key = keys_[number - 1];
  const auto level = static_cast<std::uint8_t>(key.back()) % former_id_flag;
  return {key.substr(0, key.size() - 1),
          level == unknown_level_name ? line_level::none : static_cast<line_level>(level)};
}

std::string block_pattern_counts::encoder::finish(std::span<const std::uint32_t> kinds) const {
  std::vector<std::uint32_t> in_order;
  std::vector<std::uint32_t> renumbered(keys_.size() + 1);
  for (const std::uint32_t number : kinds) {
    if (number == 0 || renumbered[number] != 0) continue;
    in_order.push_back(number - 1);
    renumbered[number] = static_cast<std::uint32_t>(in_order.size());
  }
  std::string out;
  constexpr std::size_t size_bytes_max = 2;
  std::size_t size = keys_.text_bytes() + size_bytes_max * (1 + kinds.size());
  for (const std::string_view line : last_lines_)
    size += std::min(line.size(), example_bytes_max) + 2 * size_bytes_max;
  out.reserve(size);
  put_varint(out, in_order.size());
  for (const std::uint32_t i : in_order) {
    put_text(out, keys_[i]);
    put_text(out, cut_value(last_lines_[i], example_bytes_max));
  }
  for (const std::uint32_t number : kinds) put_varint(out, renumbered[number]);
  if (out.capacity() > out.size() + out.size() / 8) out.shrink_to_fit();
  return out;
}

std::string block_pattern_counts::encode(const batch& records) {
  encoder shapes;
  std::vector<std::uint32_t> kinds;
  records.for_each([&](const record_view& r) { kinds.push_back(shapes.kind_of(r.text, false)); });
  return shapes.finish(kinds);
}

block_pattern_counts::block_pattern_counts(std::string_view encoded) : lines_(encoded) {
  kinds_.resize(lines_.take_varint() + 1);
  kinds_.front().wanted = false;
  for (kind& k : std::span(kinds_).subspan(1)) {
    k.shape.text = lines_.take(lines_.take_varint() - 1);
    const auto flagged = lines_.take_int<std::uint8_t>();
    const auto level = static_cast<std::uint8_t>(flagged % former_id_flag);
    k.has_former_id = flagged != level;
    k.may_name_level = level == unknown_level_name;
    if (!k.may_name_level) k.shape.level = static_cast<line_level>(level);
    k.last_line = take_text(lines_);
  }
}

std::vector<std::uint32_t> block_pattern_counts::list(std::vector<masked_line>& shapes) const {
  for (const kind& k : kinds_) shapes.push_back(k.shape);
  std::vector<std::uint32_t> of_line;
  of_line.reserve(lines_.left());
  for (bytes_reader in = lines_; !in.at_end();) {
    of_line.push_back(static_cast<std::uint32_t>(in.take_varint()));
  }
  return of_line;
}

bool block_pattern_counts::can_decide(const where_clause& where,
                                      where_clause::condition_bits open) {
  for (std::size_t i = 0; i < where.size(); ++i) {
    const field_name& asked = where[i].name();
    if (asked.shape_form() == pattern_form::whole || asked.is_level())
      open &= ~(where_clause::condition_bits{1} << i);
  }
  return open == 0;
}

bool block_pattern_counts::keep_meeting(const where_clause& where,
                                        where_clause::condition_bits open) {
  for (std::size_t i = 0; i < where.size(); ++i) {
    if (!is_open(open, i)) continue;
    const bool by_level = where[i].name().is_level();
    for (kind& k : kinds_) {
      if (!k.wanted) continue;
      if (by_level ? k.may_name_level : k.has_former_id) return false;
      const std::string_view value = by_level ? name(k.shape.level) : k.shape.text;
      field_values found;
      if (!by_level || !value.empty()) found = {truth::yes, {&value, 1}};
      k.wanted = where[i].holds(found) == truth::yes;
    }
  }
  return true;
}

bool block_pattern_counts::leave_out(const erased_lines& erased) {
  erased_ = erased;
  if (erased.empty()) return true;
  enum class kind_is : std::uint8_t { unused, shown, without_example };
  std::vector<kind_is> states(kinds_.size(), kind_is::unused);
  auto next = erased.begin();
  bytes_reader lines = lines_;
  for (std::uint32_t number = 0; !lines.at_end(); ++number) {
    kind_is& state = states[lines.take_varint()];
    if (next == erased.end() || next->number != number) {
      state = kind_is::shown;
      continue;
    }
    ++next;
    if (state == kind_is::shown) state = kind_is::without_example;
  }
  return std::ranges::count(states, kind_is::without_example) == 0;
}

// Looks up the level and the service that each stream's labels specify.
class block_pattern_counts::stream_facts {
 public:
  stream_facts(std::string_view topic, const stream_labels* labels, group_reader* reader)
      : topic_(topic), labels_(labels), reader_(reader) {
    constexpr std::size_t streams_max = 1024;
    known_.reserve(
        reader != nullptr && labels != nullptr ? std::min(streams_max, 8 * labels->size()) : 1);
  }

  std::pair<std::optional<line_level>, std::size_t> of(std::uint64_t stream) {
    if (reader_ == nullptr) return {};
    if (labels_ == nullptr) stream = 0;
    const std::uint32_t both =
        known_.get(0, static_cast<std::int64_t>(stream), [&] { return look_up(stream); });
    if (both % levels == line_levels) return {std::nullopt, both / levels};
    return {static_cast<line_level>(both % levels), both / levels};
  }
  // Returns "" for the services beyond services_max.
  std::string_view service(std::size_t number) const {
    return number < services_.size() ? services_[number] : "";
  }

 private:
  static constexpr std::size_t levels = line_levels + 1;  // The last one means "no level label".
  static constexpr std::size_t services_max = 256;

  std::uint32_t look_up(std::uint64_t stream) {
    const labels_ptr* const known = labels_ != nullptr ? labels_->find(topic_, stream) : nullptr;
    const label_set* const own = known != nullptr ? known->get() : nullptr;
    const auto level = known != nullptr ? reader_->level_of_stream({topic_, own}) : std::nullopt;
    const std::string_view named = derived_label(service_name_label, topic_, own).value_or("");
    const auto number =
        static_cast<std::size_t>(std::ranges::find(services_, named) - services_.begin());
    if (number == services_.size() && number < services_max) services_.push_back(named);
    return static_cast<std::uint32_t>(number * levels +
                                      (level ? static_cast<std::size_t>(*level) : line_levels));
  }

  std::string_view topic_;
  const stream_labels* labels_;
  group_reader* reader_;
  integer_cache known_;
  std::vector<std::string_view> services_;
};

pattern_counts block_pattern_counts::count(const block_columns& ids, const stream_labels* labels,
                                           const histogram_axis& axis, group_reader* reader) {
  const std::string_view topic = ids.topics.front();
  stream_facts streams(topic, labels, reader);
  pattern_counts out;
  std::uint32_t span = 0;
  for (const id_run& run : ids.runs) {
    const bool same = run.ms - axis.begin_of(span) < axis.width_of(span);  // This saves a division.
    if (const std::uint32_t next = same ? span : axis.bucket_of(run.ms); next != span)
      flush(topic, std::exchange(span, next), streams, out);
    note_run(run, streams);
  }
  flush(topic, span, streams, out);
  return out;
}

void block_pattern_counts::note_run(const id_run& run, stream_facts& streams) {
  for (std::uint32_t i = 0; i < run.count; ++i) {
    kind& k = kinds_[lines_.take_varint()];
    const bool erased = !erased_.empty() && erased_.front().number == next_line_;
    ++next_line_;
    if (erased) erased_ = erased_.subspan(1);
    if (erased || !k.wanted) continue;
    k.last = ulid::make(run.ms, run.stream, run.seq + i);
    if (k.lines++ == 0) k.first = k.last;
    const auto [level, service] = streams.of(run.stream);
    k.level = std::max(k.level, level.value_or(k.shape.level));
    if (service >= k.of_service.size()) k.of_service.resize(service + 1);
    ++k.of_service[service];
  }
}

void block_pattern_counts::flush(std::string_view topic, std::uint32_t span,
                                 const stream_facts& streams, pattern_counts& out) {
  std::uint64_t all = 0;
  for (kind& k : kinds_) {
    const std::uint64_t lines = std::exchange(k.lines, 0);
    if (lines == 0) continue;
    all += lines;
    for (std::size_t i = 0; i < k.of_service.size(); ++i) {
      if (k.of_service[i] > 0)
        out.services.push_back({streams.service(i), std::exchange(k.of_service[i], 0)});
    }
    out.patterns.push_back(
        {k.shape.text, span, lines, k.first, k.last, k.level, k.last_line, out.services.size()});
  }
  out.totals.push_back({topic, span, all});
}

}  // namespace oklog
