// Adds OTLP records, in either encoding, to the delivery. The attributes of a resource or a scope
// become labels; those of a record are appended to its body.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "intake/message_text.h"
#include "oklog/intake/delivery.h"
#include "oklog/query/level.h"

namespace oklog::intake {

// Lower than the depth allowed for JSON in a line, so that the result still counts as JSON.
inline constexpr unsigned otlp_depth_max = 100;

// An attribute that is a map is flattened into fields such as "user.id". Under a longer name it
// stays one JSON field, because the name would be repeated for each member.
inline constexpr std::size_t otlp_name_bytes_max = 64;
std::string inner_name(std::string_view map, std::string_view name);

// A record's other fields; empty or 0 if missing.
struct otlp_facts {
  std::uint64_t ns = 0;
  std::uint64_t observed_ns = 0;
  std::uint64_t severity = 0;  // 1 to 24, four each from trace to fatal
  std::string_view severity_text;
  std::string_view event_name;
  std::string_view trace_id;  // as lower-case hexadecimal digits
  std::string_view span_id;
};

class otlp_lines {
 public:
  explicit otlp_lines(delivery& to) : to_(to) {}

  void begin_resource(std::vector<label> attributes);
  void begin_scope(std::string_view name, std::string_view version,
                   std::vector<label> attributes = {});

  // A record is begin(), its attributes, end(). All views must live until end().
  void begin(std::string_view body, const otlp_facts& facts);
  void add(std::string_view name, std::string_view value);
  void end();
  void refuse(std::string why) { to_.refuse(std::move(why)); }

 private:
  void add_scope_attributes(std::vector<label> attributes);
  void add_unusual_facts(line_level level);
  void set_labels();

  delivery& to_;
  std::vector<label> resource_;
  std::vector<label> scope_;
  message_text text_;
  otlp_facts facts_;
  // The file that a record came from. Many consecutive records share it.
  struct origin {
    std::string path;
    std::string stream;  // stdout, stderr
  };
  origin origin_;
  std::string_view path_;
  std::string_view stream_;
  bool labelled_ = false;
};

// Converts an id of 16 or 8 bytes to hex. All zeros means no id, and gives an empty one. Some
// clients send the hex digits themselves.
void read_id_bytes(std::string_view bytes, std::string& id);
// The same for JSON: hex digits or, from some clients, base64.
void read_id_text(std::string_view text, std::string& id);

// The shortest text that reads back as that number; "NaN", "Infinity".
std::string format_double(double number);

result<> decode_otlp_protobuf(std::string_view body, otlp_lines& to);
result<> decode_otlp_json(std::string_view body, otlp_lines& to);

}  // namespace oklog::intake
