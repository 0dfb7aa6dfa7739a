#include "oklog/record/labels.h"

#include <algorithm>

#include "oklog/base/text.h"
#include "oklog/base/utf8.h"
#include "oklog/record/pushed_labels.h"

namespace oklog {
namespace {

bool begins_name(char c) {
  return is_letter(c) || c == '_';
}

bool continues_name(char c) {
  return begins_name(c) || is_digit(c) || c == '.' || c == '-';
}

// Replaces invalid UTF-8, and keeps the whole characters that fit the limit. Returns true if the
// value was truncated.
bool clean_value(std::string& value) {
  if (!valid_utf8(value)) value = with_replacements(value);
  if (value.size() <= label_value_bytes_max) return false;
  std::size_t size = label_value_bytes_max;
  while ((static_cast<unsigned char>(value[size]) & 0xc0) == 0x80) --size;
  value.resize(size);
  return true;
}

bool all_labels_fit(const std::vector<label>& labels) {
  std::size_t bytes = 0;
  for (const label& l : labels) bytes += l.name.size() + l.value.size();
  return labels.size() <= labels_max && bytes <= labels_bytes_max;
}

bool is_origin_label(const label& l) {
  return l.name == host_label || l.name == source_label || l.name == sender_label;
}

void note_cut(std::vector<std::string>& names, const std::string& name) {
  if (names.size() < cut_names_max && std::ranges::count(names, name) == 0) names.push_back(name);
}

// Keeps the labels that fit, in order of preference. Returns how many were dropped.
std::size_t keep_what_fits(std::vector<label>& labels, std::vector<std::string>& dropped_names) {
  std::stable_partition(labels.begin(), labels.end(), is_origin_label);
  std::size_t bytes = 0;
  std::size_t kept = 0;
  for (label& l : labels) {
    const std::size_t size = l.name.size() + l.value.size();
    if (kept == labels_max || bytes + size > labels_bytes_max) {
      note_cut(dropped_names, l.name);
      continue;
    }
    bytes += size;
    if (&labels[kept] != &l) labels[kept] = std::move(l);
    ++kept;
  }
  const std::size_t dropped = labels.size() - kept;
  labels.resize(kept);
  return dropped;
}

}  // namespace

bool valid_label_name(std::string_view name) {
  return !name.empty() && name.size() <= label_name_bytes_max && begins_name(name.front()) &&
         std::all_of(name.begin(), name.end(), continues_name);
}

label_set::label_set(std::vector<label> from, label_cuts* cuts) {
  label_cuts counted;
  const std::size_t given = from.size();
  std::erase_if(from, [](const label& l) { return !valid_label_name(l.name); });
  counted.dropped = static_cast<std::uint32_t>(given - from.size());
  const auto by_name = [](const label& a, const label& b) { return a.name < b.name; };
  // Label sets that are read from files are already sorted.
  if (!std::ranges::is_sorted(from, by_name)) std::ranges::stable_sort(from, by_name);
  labels_.reserve(std::min(from.size(), labels_max));
  for (label& l : from) {
    const bool cut = clean_value(l.value);
    if (cut) ++counted.values_cut;
    if (cut) note_cut(cut_names_, l.name);
    if (!labels_.empty() && labels_.back().name == l.name) labels_.pop_back();
    labels_.push_back(std::move(l));
  }
  std::erase_if(labels_, [](const label& l) { return l.value.empty(); });
  if (!all_labels_fit(labels_)) {
    counted.dropped += static_cast<std::uint32_t>(keep_what_fits(labels_, cut_names_));
    std::sort(labels_.begin(), labels_.end(), by_name);
  }
  if (cuts != nullptr) *cuts = counted;
  if (!is_yielding_label(*this, source_label)) return;
  std::vector<label> sent = labels_;
  std::erase_if(sent, [](const label& l) { return is_origin_name(l.name); });
  as_sent_ = std::make_shared<const label_set>(std::move(sent));
}

label_set::label_set(std::vector<label> from, const std::vector<std::string>& cut_earlier)
    : label_set(std::move(from)) {
  for (const std::string& name : cut_earlier) {
    if (valid_label_name(name)) note_cut(cut_names_, name);
  }
}

const std::string* label_set::find(std::string_view name) const {
  // A set has few labels, and most names differ in length, so this beats a binary search.
  for (const label& l : labels_) {
    if (l.name == name) return &l.value;
  }
  return nullptr;
}

}  // namespace oklog
