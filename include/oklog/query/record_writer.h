// Records as the wire has them.
//
// text: "ULID SP line LF", with '+' for SP before a continuation where the query asked for marks,
// and '-' before a line that is only there as context. With such marks a record of several lines is
// one line, too: its line feeds are "\n", its backslashes doubled, and its mark is '!', '*' or '='.
// With labels=1 the record's labels stand before the line, one JSON object and a space, or "null "
// where they are not known.
// json: one object and LF: ulid, time, topic, labels (left out where they are not known), line (and
// line_base64 where the text is not all UTF-8), and "continuation":true, "context":true where it is
// one. With format_fields=1, "format_fields" holds the fields that the line's log format provides.
// raw: "line LF".
// csv: a row of cells (record_cells.h), behind one that names them.
// With bare=1 the line is without its added part; fields are still read from all of the text.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>

#include "oklog/query/query.h"
#include "oklog/query/record_cells.h"
#include "oklog/query/record_packer.h"
#include "oklog/record/record.h"

namespace oklog {

// What stands behind a record's ULID in text.
enum class record_mark : std::uint8_t { record, continuation, context };
constexpr char mark_text(record_mark mark, bool escaped) {
  return (escaped ? "!*=" : " +-")[static_cast<std::size_t>(mark)];
}
// The text of a record with an escaped mark.
std::string unescaped_record(std::string_view text);

// Keeps what neighbouring records share, so that most of a ULID and of a time is copied.
class record_writer final : public record_packer {
 public:
  record_writer(output_format format, bool mark_continuations, bool labels = false);
  explicit record_writer(const query& q);

  // What stands in front of the first record.
  std::string head() const;
  void append(std::string& out, const record_view& r) { append(out, r, false); }
  std::size_t pack(std::string& out, const record_view& r) override {
    append(out, r, false);
    return out.size();
  }
  void append_context(std::string& out, const record_view& r) { append(out, r, true); }
  // "--" between groups of lines that do not follow each other; nothing in JSON.
  void append_gap(std::string& out) const;

 private:
  void append(std::string& out, const record_view& r, bool context);
  void set_id(const ulid& id);
  void set_json_head(const record_view& r);
  void append_json(std::string& out, const record_view& r, std::string_view line, bool context);
  void append_format_fields(std::string& out, const record_view& r);
  const std::string& labels_text(const labels_ptr& labels);

  output_format format_;
  bool mark_continuations_;
  bool labels_;  // in text
  bool bare_ = false;
  std::string bare_room_;
  ulid id_;
  char id_text_[ulid::text_size];
  // This is the previous JSON object up to its topic. Within a second, only a few digits change.
  std::string json_head_;
  std::uint64_t head_second_;
  std::string head_topic_;
  std::size_t head_milliseconds_offset_ = 0;
  std::optional<record_cells> cells_;
  std::optional<extraction> format_fields_;  // Set for format_fields=1.
  // Each entry owns its label set, so that the address cannot be reused for another one.
  std::unordered_map<const label_set*, std::pair<labels_ptr, std::string>> label_texts_;
  std::size_t label_text_bytes_ = 0;
};

void append_record(std::string& out, const record_view& r, const query& q);

// UTC with milliseconds, over all that a ULID can hold: "2026-11-20T20:46:46.050Z".
std::string format_ulid_time(const ulid& id);

}  // namespace oklog
