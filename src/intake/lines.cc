#include "oklog/intake/lines.h"

#include <string>
#include <vector>

#include "intake/date_fields.h"
#include "intake/decoders.h"
#include "intake/json_documents.h"
#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/base/utf16.h"
#include "oklog/grep/decoders.h"
#include "oklog/intake/delivery.h"
#include "oklog/intake/event_time.h"
#include "oklog/query/json_object.h"

namespace oklog::intake {
namespace {

// Decodes text that is not plain UTF-8. If the compression is unsupported, the error names a tool.
result<std::string> decode_text(std::string_view body) {
  auto text = grep::unpack(std::make_unique<memory_input>(body), grep::columnar_blocks::refuse);
  if (!text) return fail(errc::not_found, "the body is not text: " + text.error().what);
  return read_whole(**text, 2 * body.size() + 1);
}

// Cloud Foundry's drains post RFC 5424 messages whose process id is a source in brackets, as in
// "<14>1 TIME HOST APP [APP/PROC/WEB/0] - ...".
bool is_from_cloud_foundry(std::string_view line) {
  if (!line.starts_with('<') || !take_until(line, ' ').ends_with(">1")) return false;
  for (int word = 0; word < 3; ++word) take_until(line, ' ');
  const std::string_view source = take_until(line, ' ');
  return source.starts_with('[') && source.ends_with(']');
}

// Returns the time of a Cloudflare Logpush line in nanoseconds, or 0 for any other line.
std::uint64_t cloudflare_time(std::string_view line) {
  const bool capitalised =
      line.size() > 2 && line.starts_with("{\"") && line[2] >= 'A' && line[2] <= 'Z';
  if (!capitalised) return 0;
  for (json_field_scanner fields(line); fields.next();) {
    if (fields.name() == "EdgeStartTimestamp" || fields.name() == "EventTimestampMs") {
      return parse_stated_time(fields.value()).value_or(0);
    }
  }
  return 0;
}

// Converts to nanoseconds. Times after 2261 would overflow, so they are moved into the last year
// that fits, where they remain distinct.
std::uint64_t future_ns(std::uint64_t ms) {
  constexpr std::uint64_t year_ms = 365ULL * 24 * 3600 * 1000;
  constexpr std::uint64_t last_year_ms = (INT64_MAX / ns_per_second * 1000) - year_ms;
  return (ms < last_year_ms ? ms : last_year_ms + ms % year_ms) * ns_per_ms;
}

class line_reader {
 public:
  line_reader(line_dates dates, std::uint64_t undated_ns, delivery& to)
      : dates_(dates), undated_ns_(undated_ns), to_(to), written_(to.now_ms()) {
    written_.limit_search();
  }

  void add(std::string_view text) {
    const bool dated = has_own_date(dates_, text);
    written_.reset_unclear();
    const auto ms = dated ? written_.own_date(text) : std::nullopt;
    if (!ms && written_.unclear()) to_.count_unusable_date();
    std::uint64_t ns = ms.value_or(0) * ns_per_ms;
    if (dated && !ms) ns = cloudflare_time(text);
    if (ns == 0) ns = undated_ns_;
    // The delivery decides whether to replace a future timestamp, so that a retry is recognised.
    const std::uint64_t future_ms = dated ? written_.future_date() : 0;
    if (future_ms != 0 && (ms || ns == 0)) ns = future_ns(future_ms);
    to_.add(text, ns);
  }

  // Adds each line, but keeps a JSON document that spans several lines as one entry.
  void add_lines(std::string_view text) {
    const bool crlf = text.substr(0, text.find('\n')).ends_with('\r');
    json_documents documents(text.size());
    std::vector<std::string_view> objects;
    while (!text.empty()) {
      if (const std::size_t size = read_documents(text, documents, objects); size > 0) {
        for (const std::string_view object : objects) add(object);
        text.remove_prefix(size);
        continue;
      }
      std::string_view line = take_until(text, '\n');
      if (crlf && line.ends_with('\r')) line.remove_suffix(1);
      add(line);
    }
  }

  // Returns false if the text is not a JSON array. An ordinary log line can also start with "[".
  bool add_array(std::string_view text) {
    const auto elements = split_json_array(text);
    if (!elements) return false;
    for (const std::string_view element : *elements) {
      if (json_.read(element)) {
        add(element);
      } else {
        to_.refuse("not a valid JSON object");
      }
    }
    return true;
  }

 private:
  // Returns 0 for a single-line object, which is handled like any other line.
  std::size_t read_documents(std::string_view text, json_documents& documents,
                             std::vector<std::string_view>& objects) {
    const std::string_view begin = trim_left(text, space_or_tab);
    if (!begin.starts_with('{') && !begin.starts_with('[')) return 0;
    if (json_.read(trim(begin.substr(0, begin.find('\n'))))) return 0;
    const std::size_t size = documents.read(begin, objects);
    return size == 0 ? 0 : text.size() - begin.size() + size;
  }

  line_dates dates_;
  std::uint64_t undated_ns_;
  delivery& to_;
  event_time written_;
  json_object json_;
};

}  // namespace

body_charset charset_of(std::string_view content_type) {
  const std::string type = fold_ascii(content_type);
  for (std::string_view parameter : split(type, ';')) {
    if (trim(take_until(parameter, '=')) != "charset") continue;
    const std::string_view name = trim(parameter, " \t\"");
    for (const char* latin1 : {"iso-8859-1", "iso_8859-1", "latin1", "windows-1252", "cp1252"}) {
      if (name == latin1) return body_charset::latin1;
    }
  }
  return body_charset::unknown;
}

bool has_own_date(line_dates dates, std::string_view line) {
  if (dates != line_dates::json) return dates == line_dates::line;
  return line.starts_with('{') || is_from_cloud_foundry(line);
}

result<> decode_lines(std::string_view body, line_dates dates, delivery& to, body_charset charset,
                      std::uint64_t undated_ns) {
  std::string decoded;
  if (grep::packing_of(body.substr(0, grep::packing_bytes)) != grep::packing::plain) {
    TRY_LET(decoded, decode_text(body));
    body = decoded;
  }
  body = without_mark(body);
  if (charset == body_charset::latin1 && !valid_utf8(body)) {
    decoded = from_latin1(body);
    body = decoded;
  }
  line_reader lines(dates, undated_ns, to);
  if (!lines.add_array(trim(body))) lines.add_lines(body);
  return {};
}

}  // namespace oklog::intake
