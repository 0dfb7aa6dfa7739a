#include "features/changes/counts/probe_table.h"

#include <numeric>

#include "features/changes/counts/line_facts.h"

namespace oklog::changes {
namespace {

constexpr std::size_t probed_values_max = 4096;
constexpr std::size_t probed_values_of_name = 16;
constexpr sample_rate probe_rate{64, 128};  // The sampling rate within each block.

void pack_line_values(const std::vector<line_value>& values, std::string& out) {
  put_varint(out, values.size());
  for (const line_value& v : values) {
    put_text(out, v.name);
    put_text(out, v.value);
    put_varint(out, v.is_label ? 1 : 0);
    put_varint(out, v.lines);
  }
}

bool unpack_line_values(bytes_reader& in, std::vector<line_value>& values) {
  const std::uint64_t size = in.take_varint();
  if (size > probed_values_max) return false;
  values.resize(size);
  for (line_value& v : values) {
    v.name = take_text(in);
    v.value = take_text(in);
    v.is_label = in.take_varint() != 0;
    v.lines = in.take_varint();
  }
  return in.ok();
}

}  // namespace

void probe_table::add_line(const counted_line& line) {
  add_text(line.record.id, origin_of(line.record), line.record.text, 1);
}

result<> probe_table::add_block(const shaped_lines& block) {
  std::vector<std::uint32_t> all(block.lines.size());
  std::iota(all.begin(), all.end(), 0U);
  const std::size_t first = std::min(all.size(), asked_->lines_kept());
  std::vector<picked_line> picked;
  pick_lines(block, std::span(all).first(first), {}, picked);
  pick_lines(block, std::span(all).subspan(first), probe_rate, picked);
  TRY_LET(const shaped_lines::texts texts, read_picked(block, picked));
  for (std::size_t i = 0; i < picked.size(); ++i) {
    const shaped_lines::line& line = block.lines[picked[i].index];
    add_text(line.id, block.sources[line.source].origin, texts[i], picked[i].weight);
  }
  last_ms_ = std::max(last_ms_, block.lines.back().id.ms());
  return {};
}

void probe_table::add_text(const ulid& id, const record_origin& origin, std::string_view text,
                           std::uint64_t weight) {
  thread_local fact_reader facts;
  thread_local field_reader reader;
  lines_ += weight;
  last_ms_ = std::max(last_ms_, id.ms());
  std::vector<line_fact> all = facts_of_labels(origin.labels);
  std::ranges::copy(facts.read(text, origin.labels, asked_->formats()), std::back_inserter(all));
  probed_line line;
  for (const line_fact& fact : all) {
    const auto same = [&](const line_value& v) {
      return v.name == fact.name && v.value == fact.value;
    };
    if (is_duration(fact.kind) || std::ranges::any_of(line.values, same)) continue;
    line.values.push_back(
        {std::string(fact.name), std::string(fact.value), fact.kind == fact_kind::label, weight});
    count(line.values.back());
  }
  if (first_lines_.size() == asked_->lines_kept() && first_lines_.rbegin()->first < id) return;
  line.service = source_of(origin, text, reader).service;
  line.shape = id_of_shape(reader.shape(text).text);
  line.text = cut_value(text, probed_text_bytes_max);
  keep(id, std::move(line));
}

void probe_table::keep(const ulid& id, probed_line line) {
  line.ms = id.ms();
  first_lines_.emplace(id, std::move(line));
  if (first_lines_.size() > asked_->lines_kept()) first_lines_.erase(std::prev(first_lines_.end()));
}

void probe_table::count(const line_value& value) {
  values_[{value.name, value.value, value.is_label}] += value.lines;
  if (values_.size() <= probed_values_max) return;
  const std::vector<line_value> kept = frequent_values();
  values_.clear();
  for (const line_value& v : kept) values_[{v.name, v.value, v.is_label}] = v.lines;
}

std::vector<line_value> probe_table::frequent_values() const {
  std::vector<const decltype(values_)::value_type*> ranked;
  ranked.reserve(values_.size());
  for (const auto& entry : values_) ranked.push_back(&entry);
  std::ranges::stable_sort(ranked, std::greater(), [](const auto* entry) { return entry->second; });
  std::map<std::string_view, std::size_t> of_name;
  std::vector<line_value> kept;
  for (const auto* const entry : ranked) {
    const auto& [name, value, is_label] = entry->first;
    if (++of_name[name] <= probed_values_of_name)
      kept.push_back({name, value, is_label, entry->second});
    if (kept.size() == probed_values_max / 4) break;
  }
  return kept;
}

void probe_table::pack(std::string& out) const {
  put_varint(out, lines_);
  put_varint(out, last_ms_);
  pack_line_values(frequent_values(), out);
  put_varint(out, first_lines_.size());
  for (const auto& [id, line] : first_lines_) {
    for (const std::uint64_t number : {id.hi, id.lo, line.shape.hash}) put_int(out, number);
    put_text(out, line.service);
    put_text(out, line.text);
    pack_line_values(line.values, out);
  }
}

bool probe_table::unpack(bytes_reader& in) {
  lines_ += in.take_varint();
  last_ms_ = std::max(last_ms_, in.take_varint());
  std::vector<line_value> values;
  if (last_ms_ > ulid::ms_max || !unpack_line_values(in, values)) return false;
  for (const line_value& value : values) count(value);
  for (std::uint64_t left = in.take_varint(); left > 0; --left) {
    ulid id;
    probed_line line;
    for (std::uint64_t* const number : {&id.hi, &id.lo, &line.shape.hash})
      *number = in.take_int<std::uint64_t>();
    line.service = take_text(in);
    line.text = take_text(in);
    if (!unpack_line_values(in, line.values)) return false;
    keep(id, std::move(line));
  }
  return in.ok();
}

std::size_t probe_table::bytes() const {
  constexpr std::size_t value_bytes = 160;
  return values_.size() * value_bytes + first_lines_.size() * probed_text_bytes_max;
}

probe_counts probe_table::to_counts() const {
  probe_counts counts{lines_, 0, last_ms_, {}, frequent_values()};
  for (const auto& [id, line] : first_lines_) counts.first_lines.push_back(line);
  if (!first_lines_.empty()) counts.first_ms = counts.first_lines.front().ms;
  return counts;
}

}  // namespace oklog::changes
