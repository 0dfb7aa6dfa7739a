#include "query/fields/proxy_lines.h"

#include <algorithm>

#include "oklog/base/ip_network.h"
#include "oklog/base/text.h"
#include "oklog/query/reading/earlier_rules.h"
#include "query/fields/field_time.h"

namespace oklog {
namespace {

// In a layout, a value extends to the next literal byte. Unnamed values are skipped.
//
//   $name   a word, or any text in quotes      #name   a number      @name   an address with a port
//   %       METHOD URL PROTOCOL                *       anything      ?       the rest is optional
//
// These names do not appear in the text, so a scan cannot use them to skip lines. The layouts
// therefore avoid names that are common in other logs, such as duration_ms.
constexpr std::string_view haproxy_http_layout =
    "@client [$] $frontend $backend/$backend_server #request_ms/#queue_ms/#connect_ms/#upstream_ms/"
    R"(#total_ms #status #bytes? $ $ $termination_state *"%")";
constexpr std::string_view haproxy_tcp_layout =
    "@client [$] $frontend $backend/$backend_server #queue_ms/#connect_ms/#total_ms #bytes "
    "$termination_state";
constexpr std::string_view envoy_layout =
    R"([$] "%" #status $response_flags #received_bytes #bytes #total_ms #upstream_ms "$client" )"
    R"("$agent" "$x_request_id" "$authority" "$upstream_host")";
constexpr std::string_view istio_layout =
    R"([$] "%" #status $response_flags $response_code_details $ "$" #received_bytes #bytes )"
    R"(#total_ms #upstream_ms "$x_forwarded_for" "$agent" "$x_request_id" "$authority" )"
    R"("$upstream_host"? $upstream_cluster $ $ @client)";
constexpr std::string_view other_envoy_layout = R"([$] "%" #status)";
// The layout of Classic and Application Load Balancers, starting at the timestamp.
constexpr std::string_view elb_layout =
    "$ $elb @client $upstream_host #request_processing_time #target_processing_time "
    R"(#response_processing_time #status #target_status_code #received_bytes #bytes "%"? "$agent" )"
    R"($ssl_cipher $ssl_protocol $target_group_arn "$x_amzn_trace_id" "$domain_name" "$" $ $ )"
    R"("$actions_executed" "$" "$error_reason")";
constexpr std::string_view nlb_layout =
    "tls # $ $elb $ @client $upstream_host #total_ms #tls_handshake_ms #received_bytes #bytes? $ $ "
    "$ $ssl_cipher $ssl_protocol $ $domain_name";

bool marks_layout_value(char c) {
  return c == '$' || c == '#' || c == '@' || c == '%' || c == '*';
}

std::string_view take_layout_name(std::string_view& layout) {
  std::size_t size = 0;
  while (size < layout.size() && (is_letter(layout[size]) || layout[size] == '_')) ++size;
  const std::string_view name = layout.substr(0, size);
  layout.remove_prefix(size);
  return name;
}

class layout_reader {
 public:
  layout_reader(std::string_view text, std::vector<head_field>& out) : text_(text), out_(out) {}

  // Appends no fields unless the text matches the layout.
  bool read(std::string_view layout) {
    const std::size_t before = out_.size();
    rest_ = text_;
    if (!follow(take_until(layout, '?'))) {
      out_.resize(before);
      return false;
    }
    follow(layout);
    return true;
  }

 private:
  bool follow(std::string_view layout) {
    while (!layout.empty()) {
      const char mark = layout.front();
      layout.remove_prefix(1);
      if (marks_layout_value(mark)) {
        const std::string_view name = take_layout_name(layout);
        if (!add_value(mark, name, take_value(layout.empty() ? ' ' : layout.front()))) return false;
      } else if (rest_.starts_with(mark)) {
        rest_.remove_prefix(1);
      } else {
        return false;
      }
    }
    return true;
  }

  std::string_view take_value(char end) {
    std::string_view value =
        rest_.substr(0, end == '"' ? find_closing_quote(rest_, 0) : rest_.find(' '));
    if (end != '"' && end != ' ') value = value.substr(0, value.find(end));
    rest_.remove_prefix(value.size());
    return value;
  }

  bool add_value(char mark, std::string_view name, std::string_view value) {
    if (mark == '%') add_request(value);
    if (mark == '#') {
      if (value == "-" || value == "-1") return true;  // The request never reached this phase.
      value = trim_left(value, "+");
      const auto in_number = [](char c) { return is_digit(c) || c == '.'; };
      if (value.empty() || !std::ranges::all_of(value, in_number)) return false;
    } else if (mark == '@') {
      const std::size_t colon = value.rfind(':');
      if (colon == value.npos || !all_digits(value.substr(colon + 1))) return false;
      value = trim(value.substr(0, colon), "[]");
    }
    add(name, name == "client" ? first_forwarded_address(value, value) : value);
    return true;
  }

  void add_request(std::string_view request) {
    const std::string_view method = take_until(request, ' ');
    std::string_view path = take_until(request, ' ');
    if (path.empty()) return;
    if (const std::size_t scheme = path.find("://"); scheme < path.find('/')) {
      path.remove_prefix(std::min(path.find('/', scheme + 3), path.size()));
    }
    add("method", method);
    add("path", path);
    add("protocol", trim(request));
  }

  void add(std::string_view name, std::string_view value) {
    if (!name.empty() && !value.empty() && value != "-") out_.push_back({name, value});
  }

  std::string_view text_;
  std::string_view rest_;
  std::vector<head_field>& out_;
};

// Finds the opening bracket of [06/Feb/2026:12:14:14.655] or [2026-04-15T20:17:00.310Z].
std::size_t find_proxy_time(std::string_view text) {
  constexpr std::size_t closing = 25;
  for (std::size_t at = text.find('['); at != text.npos; at = text.find('[', at + 1)) {
    if (at + closing >= text.size()) break;
    if ((at > 0 && text[at - 1] != ' ') || !is_digit(text[at + 1])) continue;
    return text[at + closing] == ']' ? at : text.npos;
  }
  return text.npos;
}

bool list_aws_fields(std::string_view text, std::vector<head_field>& out) {
  constexpr std::string_view time = "2026-07-02T22:23:00.186641Z";
  constexpr std::size_t type_bytes_max = 5;  // http, https, h2, grpcs, ws, wss
  if (text.size() < 3 * time.size()) return false;
  if (text.starts_with("tls ")) return layout_reader(text, out).read(nlb_layout);
  if (is_letter(text[0])) text.remove_prefix(text.substr(0, type_bytes_max + 1).find(' ') + 1);
  if (text[time.size() - 1] != 'Z' || text.find('"') == text.npos) return false;
  return iso_time_end(text) == time.size() && layout_reader(text, out).read(elb_layout);
}

}  // namespace

std::string_view first_forwarded_address(std::string_view text, std::string_view last) {
  const bool is_enclosed = last.ends_with(')') || last.ends_with('"');
  if ((!is_enclosed && text.find(',') == text.npos) || !added_formats::corrected()) return last;
  std::string_view address;
  std::string_view first;
  std::string_view alone;
  for (int words = 0; !text.empty(); ++words) {
    const std::string_view front = trim_right(text, ", ");
    const bool is_listed = text.find(',', front.size()) != text.npos;
    if (!is_listed && (words > 1 || !first.empty())) break;
    text = front.substr(0, front.find_last_of(", ") + 1);
    std::string_view word = trim(front.substr(text.size()), "\"()");
    // Some load balancers add the port, as in 203.0.113.7:5120 and [2001:db8::7]:5120.
    if (word.starts_with('[')) word = word.substr(1, word.find(']') - 1);
    if (word.find(':') == word.rfind(':')) word = word.substr(0, word.find(':'));
    if (parse_ip(word)) {
      address = word;
    } else if (words > 0 && word != "unknown") {
      break;
    }
    if (is_listed) first = address;
    if (alone.empty()) alone = address;
  }
  // The header had one address, or it was missing and the peer's address precedes it.
  if (first.empty() && is_enclosed) first = alone;
  if (first.empty()) return last;
  added_formats::note_match();
  return first;
}

bool list_proxy_fields(std::string_view text, std::vector<head_field>& out) {
  const std::size_t time = find_proxy_time(text);
  if (time == text.npos) return list_aws_fields(text, out);
  if (time > 1 && text[time + 3] == '/') {
    layout_reader line(text.substr(text.rfind(' ', time - 2) + 1), out);
    return line.read(haproxy_http_layout) || line.read(haproxy_tcp_layout);
  }
  if (text.find("] \"", time) == text.npos) return false;
  layout_reader line(text.substr(time), out);
  if (line.read(envoy_layout) || line.read(istio_layout)) return true;
  return time == 0 && text.find(" HTTP/") != text.npos && line.read(other_envoy_layout);
}

std::vector<std::string_view> proxy_field_names() {
  std::vector<std::string_view> names;
  for (std::string_view layout : {haproxy_http_layout, haproxy_tcp_layout, envoy_layout,
                                  istio_layout, elb_layout, nlb_layout}) {
    while (!layout.empty()) {
      const bool named = marks_layout_value(layout.front());
      layout.remove_prefix(1);
      if (named) names.push_back(take_layout_name(layout));
    }
  }
  std::erase(names, "");
  return names;
}

}  // namespace oklog
