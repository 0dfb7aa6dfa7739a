// Fields at fixed positions of a line: access logs, and the heads of syslog, CEF and LEEF.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "oklog/query/field_texts.h"

namespace oklog {

// <PRI>TIME HOST APP[PID]: REST (RFC 3164, also without <PRI>, and with an ISO time), or
// <PRI>1 TIME HOST APP PID ID [SD PARAM="..."] REST (RFC 5424). Empty: not there.
struct syslog_head {
  std::string_view host;
  std::string_view app;
  std::string_view pid;
  std::string_view data;  // of RFC 5424: all of its [...]
  std::string_view rest;
};
std::optional<syslog_head> syslog_head_of(std::string_view text);

// CLIENT - USER [TIME] "METHOD PATH PROTOCOL" STATUS BYTES "REFERER" "AGENT": the common and the
// combined format of web servers, possibly with more before and after it; or the line of a
// proxy or load balancer. Empty: missing.
struct access_line {
  std::string_view client, user, method, path, protocol, status, bytes, referer, agent;
};
std::optional<access_line> access_line_of(std::string_view text);
// Without proxies and load balancers.
std::optional<access_line> web_server_line_of(std::string_view text);

// A field of these formats: client, status, host, app and so on, or ID.PARAM of RFC 5424's data.
struct head_field {
  std::string_view name;
  std::string_view value;
};
void list_head_fields(std::string_view text, field_texts& texts, std::vector<head_field>& out);
// Whether the name belongs to a positional field, and so does not appear in the text.
bool is_head_field(std::string_view name);

}  // namespace oklog
