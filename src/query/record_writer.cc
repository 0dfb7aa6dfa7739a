#include "oklog/query/record_writer.h"

#include <algorithm>
#include <utility>

#include "oklog/query/added_fields.h"
#include "oklog/query/json_line.h"

namespace oklog {
namespace {

constexpr std::uint64_t no_time = ~0ULL;
constexpr std::string_view json_record_start = "{\"ulid\":\"";

// Writes the last `digits` decimal digits of the number.
void write_time_digits(char* out, std::uint64_t number, std::size_t digits) {
  for (; digits > 0; number /= 10) out[--digits] = static_cast<char>('0' + number % 10);
}

void append_ulid_time(std::string& out, std::uint64_t ms) {
  constexpr std::uint64_t day_ms = 86'400'000;
  const std::chrono::sys_days day{std::chrono::days(static_cast<std::int64_t>(ms / day_ms))};
  const std::chrono::year_month_day date(day);
  const auto year = static_cast<unsigned>(static_cast<int>(date.year()));
  if (year >= 10'000) out += '1';  // A ULID can hold times up to the year 10889.
  const std::size_t begin = out.size();
  char* const text = out.append("YYYY-MM-DDThh:mm:ss.mmmZ").data() + begin;
  write_time_digits(text, year, 4);
  write_time_digits(text + 5, static_cast<unsigned>(date.month()), 2);
  write_time_digits(text + 8, static_cast<unsigned>(date.day()), 2);
  write_time_digits(text + 11, ms / 3'600'000 % 24, 2);
  write_time_digits(text + 14, ms / 60'000 % 60, 2);
  write_time_digits(text + 17, ms / 1000 % 60, 2);
  write_time_digits(text + 20, ms, 3);
}

// So that a record of several lines is one on the wire.
void append_escaped(std::string& out, std::string_view text) {
  for (const char c : text) {
    if (c == '\n') {
      out += "\\n";
    } else if (c == '\\') {
      out += "\\\\";
    } else {
      out += c;
    }
  }
}

// A field that the record lacks is left out.
void append_json_fields(std::string& out, record_cells& cells, const record_view& r,
                        std::string_view line) {
  const std::vector<std::string>& values = cells.of(r, line);
  out += ",\"fields\":{";
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (values[i].empty()) continue;
    if (out.back() != '{') out += ',';
    append_json_text(out, cells.names()[i]);
    out += ':';
    append_json_text(out, values[i]);
  }
  out += '}';
}

}  // namespace

record_writer::record_writer(output_format format, bool mark_continuations, bool labels)
    : format_(format),
      mark_continuations_(mark_continuations),
      labels_(labels),
      head_second_(no_time) {
  format_ulid(id_, id_text_);
}

record_writer::record_writer(const query& q)
    : record_writer(q.format, q.mark_continuations, q.labels) {
  bare_ = q.bare;
  const bool json_fields = q.format == output_format::json && !q.fields.empty();
  if (q.format == output_format::csv || json_fields) cells_.emplace(q.fields, q.extracted);
  if (q.format_fields) format_fields_ = q.extracted;
}

std::string record_writer::head() const {
  std::string row;
  if (cells_ && format_ == output_format::csv) append_csv_row(row, cells_->names());
  return row;
}

void record_writer::set_id(const ulid& id) {
  constexpr std::size_t low_characters = 4;  // 20 bits: a sequence goes up by one
  const bool near = id.hi == id_.hi && (id.lo >> 20) == (id_.lo >> 20);
  id_ = id;
  if (!near) {
    format_ulid(id, id_text_);
    return;
  }
  std::uint64_t low = id.lo;
  for (std::size_t i = 1; i <= low_characters; ++i, low >>= 5) {
    id_text_[ulid::text_size - i] = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"[low & 31];
  }
}

void record_writer::append(std::string& out, const record_view& r, bool context) {
  const std::string_view line = bare_ ? bare_line(r, bare_room_) : r.text;
  if (cells_ && format_ == output_format::csv) return append_csv_row(out, cells_->of(r, line));
  if (format_ == output_format::raw) {
    out.append(line) += '\n';
    return;
  }
  set_id(r.id);
  if (format_ == output_format::json) return append_json(out, r, line, context);
  const bool escaped = mark_continuations_ && line.find('\n') != std::string_view::npos;
  record_mark mark = context ? record_mark::context : record_mark::record;
  if (!context && r.continuation && mark_continuations_) mark = record_mark::continuation;
  out.append(id_text_, ulid::text_size) += mark_text(mark, escaped);
  if (labels_) out.append(r.labels != nullptr ? labels_text(*r.labels) : "null").append(" ");
  if (escaped) {
    append_escaped(out, line);
  } else {
    out.append(line);
  }
  out += '\n';
}

std::string unescaped_record(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool escape = text[i] == '\\' && i + 1 < text.size();
    if (escape) ++i;
    out += escape && text[i] == 'n' ? '\n' : text[i];
  }
  return out;
}

void record_writer::append_gap(std::string& out) const {
  if (format_ != output_format::json && !cells_) out += "--\n";
}

// The records of a few streams often alternate, so the text of several label sets is kept.
const std::string& record_writer::labels_text(const labels_ptr& labels) {
  constexpr std::size_t kept_sets_max = 256;
  constexpr std::size_t kept_bytes_max = std::size_t{128} * 1024;
  if (const auto kept = label_texts_.find(labels.get()); kept != label_texts_.end())
    return kept->second.second;
  if (label_texts_.size() >= kept_sets_max || label_text_bytes_ >= kept_bytes_max) {
    label_texts_.clear();
    label_text_bytes_ = 0;
  }
  auto& [owner, text] = label_texts_[labels.get()];
  owner = labels;
  text = "{";
  for (const label& l : labels->all()) {
    if (text.size() > 1) text += ',';
    append_json_text(text, l.name);
    text += ':';
    append_json_text(text, l.value);
  }
  text += '}';
  label_text_bytes_ += text.size();
  return text;
}

void record_writer::append_format_fields(std::string& out, const record_view& r) {
  thread_local field_reader reader;
  bool any = false;
  for (const text_field& f :
       reader.format_fields(r.text, origin_of(r).labels, format_fields_->formats())) {
    if (format_fields_->find(f.name)) continue;
    out += std::exchange(any, true) ? "," : ",\"format_fields\":{";
    append_json_text(out, f.name);
    out += ':';
    append_json_text(out, f.value);
  }
  if (any) out += '}';
}

// REQUIRES: set_id() was called for the record.
void record_writer::set_json_head(const record_view& r) {
  const std::uint64_t ms = r.id.ms();
  if (ms / 1000 != head_second_ || r.topic != head_topic_) {
    head_second_ = ms / 1000;
    head_topic_ = r.topic;
    json_head_.assign(json_record_start).append(ulid::text_size, '0').append(R"(","time":")");
    append_ulid_time(json_head_, ms);
    head_milliseconds_offset_ = json_head_.size() - std::string_view("000Z").size();
    json_head_.append(R"(","topic":)");
    append_json_text(json_head_, r.topic);
  }
  std::copy_n(id_text_, ulid::text_size, json_head_.data() + json_record_start.size());
  write_time_digits(json_head_.data() + head_milliseconds_offset_, ms, 3);
}

void record_writer::append_json(std::string& out, const record_view& r, std::string_view line,
                                bool context) {
  set_json_head(r);
  out += json_head_;
  if (r.labels != nullptr) out.append(",\"labels\":").append(labels_text(*r.labels));
  if (cells_) append_json_fields(out, *cells_, r, line);
  if (format_fields_) append_format_fields(out, r);
  out += ',';
  append_json_line(out, line);
  if (r.continuation) out.append(",\"continuation\":true");
  if (context) out.append(",\"context\":true");
  out.append("}\n");
}

void append_record(std::string& out, const record_view& r, const query& q) {
  record_writer(q).append(out, r);
}

std::string format_ulid_time(const ulid& id) {
  std::string text;
  append_ulid_time(text, id.ms());
  return text;
}

}  // namespace oklog
