#include "oklog/query/record_writer.h"

#include <cstdio>
#include <utility>

#include "oklog/query/added_fields.h"
#include "oklog/query/json_line.h"

namespace oklog {
namespace {

constexpr std::uint64_t no_time = ~0ULL;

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
    : format_(format), mark_continuations_(mark_continuations), labels_(labels), time_ms_(no_time) {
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

// Neighbouring records often share them.
const std::string& record_writer::labels_text(const labels_ptr& labels) {
  if (labels == last_labels_) return labels_text_;
  last_labels_ = labels;
  labels_text_ = "{";
  for (const label& l : labels->all()) {
    if (labels_text_.size() > 1) labels_text_ += ',';
    append_json_text(labels_text_, l.name);
    labels_text_ += ':';
    append_json_text(labels_text_, l.value);
  }
  labels_text_ += '}';
  return labels_text_;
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

void record_writer::append_json(std::string& out, const record_view& r, std::string_view line,
                                bool context) {
  if (r.id.ms() != time_ms_) {
    time_ms_ = r.id.ms();
    time_text_ = format_ulid_time(r.id);
  }
  out.append("{\"ulid\":\"").append(id_text_, ulid::text_size);
  out.append("\",\"time\":\"").append(time_text_);
  out.append("\",\"topic\":");
  append_json_text(out, r.topic);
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
  using namespace std::chrono;
  const sys_time<milliseconds> t{milliseconds(static_cast<std::int64_t>(id.ms()))};
  const auto day = floor<days>(t);
  const year_month_day date(day);
  const hh_mm_ss<milliseconds> clock(t - day);
  char buffer[64];
  std::snprintf(buffer, sizeof buffer, "%04d-%02u-%02uT%02d:%02d:%02d.%03dZ", int(date.year()),
                unsigned(date.month()), unsigned(date.day()), int(clock.hours().count()),
                int(clock.minutes().count()), int(clock.seconds().count()),
                int(clock.subseconds().count()));
  return buffer;
}

}  // namespace oklog
