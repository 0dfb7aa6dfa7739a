// Decodes a JSON ExportLogsServiceRequest. Because clients differ, it accepts both "traceId" and
// "trace_id", IDs in hex or base64, and 64-bit integers as strings or numbers. As in ProtoJSON,
// a member that is null counts as missing, and unknown members are ignored.
#include <algorithm>
#include <charconv>

#include "intake/claimed_labels.h"
#include "intake/json_body.h"
#include "intake/number_text.h"
#include "intake/otlp_lines.h"
#include "oklog/base/ascii.h"
#include "oklog/base/base64.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/base/utf8.h"
#include "oklog/query/json_line.h"

namespace oklog::intake {
namespace {

constexpr std::string_view severity_prefix = "SEVERITY_NUMBER_";

// Compares names, ignoring case and "_". `wanted` is in lower case, without "_".
bool is_called(std::string_view name, std::string_view wanted) {
  std::size_t at = 0;
  for (const char c : name) {
    if (c == '_') continue;
    if (at == wanted.size() || fold_ascii(c) != wanted[at]) return false;
    ++at;
  }
  return at == wanted.size();
}

// A string such as "7" also counts, because JavaScript numbers cannot hold 64-bit integers.
bool is_number(json_kind kind, std::string_view value) {
  return kind != json_kind::text || all_digits(value.substr(value.starts_with('-') ? 1 : 0));
}

// Returns true if `text` is a valid JSON string. json_body also accepts control characters, unknown
// escapes, invalid UTF-8 and a bare NaN.
bool is_valid_json_string(std::string_view text) {
  if (!text.starts_with('"')) return false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (static_cast<unsigned char>(text[at]) < ' ') return false;
    if (text[at] != '\\') continue;
    const std::string_view escape = text.substr(++at, 5);
    const bool is_valid =
        escape.starts_with('u')
            ? escape.size() == 5 &&
                  escape.find_first_not_of("0123456789abcdefABCDEF", 1) == escape.npos
            : escape.find_first_of("\"\\/bfnrt") == 0;
    if (!is_valid) return false;
  }
  return valid_utf8(text);
}

enum class stated_kind : std::uint8_t { nothing, text, json, bytes, list, map };

// Stands for the JSON node of a list that is missing, and therefore empty.
constexpr std::size_t no_elements = ~std::size_t{0};

// An OTLP AnyValue, such as {"intValue":"7"}. A bare scalar is also accepted.
struct stated_value {
  stated_kind kind = stated_kind::nothing;
  std::size_t node = 0;  // The JSON node of the scalar or of the list of elements.
};

class otlp_json_reader {
 public:
  otlp_json_reader(json_body& json, otlp_lines& to) : json_(json), to_(to) {}

  // Returns false if the JSON is not an OTLP logs request. An empty request is valid.
  bool read_resources() {
    const auto resources = find_or_null(json_.all(), "resourcelogs");
    if (!resources) return has_only_nulls(json_.all());
    if (is_null(*resources)) return true;
    if (json_[*resources].kind != json_kind::array) return false;
    for_each(*resources, [this](std::size_t n) { read_resource(n); });
    return true;
  }

 private:
  bool is_null(std::size_t node) const { return json_[node].kind == json_kind::null; }
  bool has_only_nulls(json_body::range in) const {
    for (std::size_t n = in.first; n < in.end; n = json_.next(n)) {
      if (!is_null(n)) return false;
    }
    return true;
  }
  // Returns a member that is null only if no other spelling of its name has a value.
  std::optional<std::size_t> find_or_null(json_body::range in, std::string_view name) {
    std::optional<std::size_t> found;
    for (std::size_t n = in.first; n < in.end; n = json_.next(n)) {
      if (!is_called(json_.name(n), name)) continue;
      if (!is_null(n)) return n;
      found = n;
    }
    return found;
  }
  std::optional<std::size_t> find(json_body::range in, std::string_view name) {
    const auto found = find_or_null(in, name);
    return found && !is_null(*found) ? found : std::nullopt;
  }
  std::string_view text(json_body::range in, std::string_view name) {
    const auto node = find(in, name);
    return node ? json_.value(*node) : std::string_view();
  }
  template <class Fn>
  void for_each(std::size_t list, Fn fn) {
    if (list == no_elements) return;
    const json_body::range all = json_.inside(list);
    for (std::size_t n = all.first; n < all.end; n = json_.next(n)) fn(n);
  }
  // Calls fn(name, AnyValue) for each element of a KeyValue list.
  template <class Fn>
  void for_each_pair(std::size_t list, Fn fn) {
    for_each(list, [&](std::size_t pair) {
      const json_body::range in = json_.inside(pair);
      const auto value = find_or_null(in, "value");
      if (value) fn(text(in, "key"), *value);
    });
  }

  // Returns the attributes of a resource or scope as labels.
  std::vector<label> attributes_of(std::optional<std::size_t> owner) {
    std::vector<label> labels;
    const auto attributes = owner ? find(json_.inside(*owner), "attributes") : std::nullopt;
    if (attributes) {
      for_each_pair(*attributes, [&](std::string_view name, std::size_t any) {
        claim_label(labels, name, as_text(any));
      });
    }
    return labels;
  }

  // Returns the list `name` of a resource or scope. If the list is missing but a member other than
  // `owner` is not empty, it might hold records, so the node is rejected with the reason `why`.
  std::optional<std::size_t> list_in(std::size_t node, std::string_view name,
                                     std::string_view owner, const char* why) {
    const auto list = find_or_null(json_.inside(node), name);
    if (list && is_null(*list)) return std::nullopt;
    if (list && json_[*list].kind == json_kind::array) return list;
    bool ignored = json_[node].kind != json_kind::object;
    for_each(node, [&](std::size_t n) {
      ignored = ignored || (json_.next(n) > n + 1 && !is_called(json_.name(n), owner));
    });
    if (ignored) to_.refuse(why);
    return std::nullopt;
  }

  void read_resource(std::size_t node) {
    const json_body::range in = json_.inside(node);
    to_.begin_resource(attributes_of(find(in, "resource")));
    const auto scopes =
        list_in(node, "scopelogs", "resource", "a resource must have a list named scopeLogs");
    if (scopes) for_each(*scopes, [this](std::size_t n) { read_scope(n); });
  }

  void read_scope(std::size_t node) {
    const json_body::range in = json_.inside(node);
    const auto scope = find(in, "scope");
    const json_body::range about = scope ? json_.inside(*scope) : json_body::range();
    to_.begin_scope(text(about, "name"), text(about, "version"), attributes_of(scope));
    const auto records =
        list_in(node, "logrecords", "scope", "a scope must have a list named logRecords");
    if (records) for_each(*records, [this](std::size_t n) { read_record(n); });
  }

  void read_record(std::size_t node) {
    if (json_[node].kind != json_kind::object) return to_.refuse("a record must be an object");
    otlp_facts facts;
    std::optional<std::size_t> body;
    std::optional<std::size_t> attributes;
    trace_id_.clear();
    span_id_.clear();
    for_each(node, [&](std::size_t n) {
      if (is_null(n)) return;
      const std::string_view name = json_.name(n);
      if (is_called(name, "body")) {
        body = n;
      } else if (is_called(name, "attributes")) {
        attributes = n;
      } else {
        read_fact(name, json_.value(n), facts);
      }
    });
    facts.trace_id = trace_id_;
    facts.span_id = span_id_;
    body_ = body ? as_text(*body) : std::string_view();
    to_.begin(body_, facts);
    if (attributes) {
      for_each_pair(*attributes,
                    [this](std::string_view name, std::size_t any) { add(name, any); });
    }
    to_.end();
  }

  void read_fact(std::string_view name, std::string_view value, otlp_facts& facts) {
    if (is_called(name, "timeunixnano")) {
      facts.ns = parse_number<std::uint64_t>(value).value_or(0);
    } else if (is_called(name, "observedtimeunixnano")) {
      facts.observed_ns = parse_number<std::uint64_t>(value).value_or(0);
    } else if (is_called(name, "severitynumber")) {
      facts.severity = parse_number<std::uint64_t>(value).value_or(0);
      if (!value.starts_with(severity_prefix)) return;
      value.remove_prefix(severity_prefix.size());
      if (facts.severity_text.empty()) facts.severity_text = value;
    } else if (is_called(name, "severitytext") && !value.empty()) {
      facts.severity_text = value;
    } else if (is_called(name, "eventname")) {
      facts.event_name = value;
    } else if (is_called(name, "traceid")) {
      read_id_text(value, trace_id_);
    } else if (is_called(name, "spanid")) {
      read_id_text(value, span_id_);
    }
  }

  stated_value read_value(std::size_t any) {
    const json_kind kind = json_[any].kind;
    if (kind == json_kind::text) return {stated_kind::text, any};
    if (kind == json_kind::number || kind == json_kind::boolean) return {stated_kind::json, any};
    if (kind != json_kind::object) return {};
    const json_body::range in = json_.inside(any);
    for (std::size_t n = in.first; n < in.end; n = json_.next(n)) {
      const stated_value value = read_value_member(n);
      if (value.kind != stated_kind::nothing) return value;
    }
    return {};
  }

  stated_value read_value_member(std::size_t node) {
    if (is_null(node)) return {};
    const std::string_view name = json_.name(node);
    if (is_called(name, "stringvalue")) return {stated_kind::text, node};
    if (is_called(name, "bytesvalue")) return {stated_kind::bytes, node};
    for (const char* plain : {"intvalue", "boolvalue", "doublevalue"}) {
      if (!is_called(name, plain)) continue;
      return {
          is_number(json_[node].kind, json_.value(node)) ? stated_kind::json : stated_kind::text,
          node};
    }
    const bool map = is_called(name, "kvlistvalue");
    if (!map && !is_called(name, "arrayvalue")) return {};
    const stated_kind kind = map ? stated_kind::map : stated_kind::list;
    if (json_[node].kind != json_kind::object) return {kind, node};
    return {kind, find(json_.inside(node), "values").value_or(no_elements)};
  }

  void add(std::string_view name, std::size_t any) {
    const stated_value value = read_value(any);
    if (value.kind == stated_kind::map && name.size() < otlp_name_bytes_max) {
      for_each_pair(value.node, [&](std::string_view inner, std::size_t in) {
        const std::string whole = inner_name(name, inner);
        add(whole, in);
      });
    } else if (value.kind == stated_kind::bytes) {
      to_.add(name, json_.value(value.node));
    } else if (value.kind != stated_kind::nothing) {
      to_.add(name, as_text(any));
    }
  }

  // Encoders differ in when they use an exponent. For example, Java writes 12000000 as 1.2E7. The
  // result is valid until the next call.
  std::string_view scalar_text(std::size_t node) {
    const std::string_view text = json_.value(node);
    if (json_[node].kind != json_kind::number || text.find_first_of("eE") == text.npos) return text;
    double number = 0;
    if (std::from_chars(text.begin(), text.end(), number).ec != std::errc()) return text;
    number_ = format_number(number);
    return number_.find('e') == number_.npos ? std::string_view(number_) : text;
  }

  // The result is valid until the next call.
  std::string_view as_text(std::size_t any) {
    const stated_value value = read_value(any);
    if (value.kind == stated_kind::text) return json_.value(value.node);
    if (value.kind == stated_kind::json) return scalar_text(value.node);
    json_text_.clear();
    if (value.kind == stated_kind::bytes) {
      json_text_ = from_base64(json_.value(value.node)).value_or("");
    } else if (value.kind != stated_kind::nothing) {
      append_json(value);
    }
    return json_text_;
  }

  // The recursion is bounded by json_body's limit on depth.
  void append_json(const stated_value& value) {
    if (value.kind == stated_kind::nothing) {
      json_text_ += "null";
    } else if (value.kind == stated_kind::json) {
      append_json_scalar(value.node);
    } else if (value.kind == stated_kind::list) {
      json_text_ += '[';
      for_each(value.node, [this](std::size_t n) {
        if (json_text_.back() != '[') json_text_ += ',';
        append_json(read_value(n));
      });
      json_text_ += ']';
    } else if (value.kind == stated_kind::map) {
      json_text_ += '{';
      for_each_pair(value.node, [this](std::string_view name, std::size_t any) {
        if (json_text_.back() != '{') json_text_ += ',';
        append_json_text(json_text_, name);
        json_text_ += ':';
        append_json(read_value(any));
      });
      json_text_ += '}';
    } else {
      append_json_string(value.node);
    }
  }

  // A string of digits stays a string if JSON does not allow it as a number, as with "007".
  void append_json_scalar(std::size_t node) {
    const std::string_view text = scalar_text(node);
    const std::string_view digits = text.substr(text.starts_with('-') ? 1 : 0);
    if (json_[node].kind == json_kind::text && digits.size() > 1 && digits.starts_with('0')) {
      append_json_text(json_text_, text);
    } else {
      json_text_ += text.empty() ? "null" : text;
    }
  }

  // Keeps the sender's spelling if it is valid JSON, even if the node is not a string.
  void append_json_string(std::size_t node) {
    const std::string_view written = json_.written(node);
    const bool is_text = json_[node].kind == json_kind::text;
    if (is_text ? is_valid_json_string(written) : json::accept(written)) {
      json_text_ += written;
    } else {
      append_json_text(json_text_, is_text ? json_.value(node) : written);
    }
  }

  json_body& json_;
  otlp_lines& to_;
  std::string trace_id_;
  std::string span_id_;
  std::string body_;
  std::string number_;
  std::string json_text_;
};

}  // namespace

result<> decode_otlp_json(std::string_view body, otlp_lines& to) {
  json_body json;
  TRY(json.read(body));
  if (!otlp_json_reader(json, to).read_resources()) {
    return fail(errc::invalid, "expected a list of resources: {\"resourceLogs\":[...]}");
  }
  return {};
}

}  // namespace oklog::intake
