#include "output/rejections.h"

#include <algorithm>

namespace oklog::output {
namespace {

constexpr std::string_view age_or_size_phrases[] = {
    // Loki and many webhooks use these.
    "too old", "too new", "too far", "out of order", "older than", "in the future", "in the past",
    "retention", "too large", "too long", "too big", "larger than", "longer than", "entry size",
    "size limit", "max size", "maximum size", "maximum allowed size", "max length",
    "maximum length"};

// A reason with one of these words applies to every request, as in "request header too large".
constexpr std::string_view request_parts[] = {"header", "cookie", "token", "signature", "api key"};

// Servers that are written in Go, and Tomcat, begin their responses with these.
constexpr std::string_view tls_openings[] = {
    "Client sent an HTTP request to an HTTPS server",
    "Bad Request\r\nThis combination of host and port requires TLS"};
// The error pages of nginx and Apache contain these.
constexpr std::string_view tls_page_phrases[] = {
    "<title>400 The plain HTTP request was sent to HTTPS port",
    "<title>400 No required SSL certificate was sent", "<title>400 The SSL certificate error",
    "Reason: You're speaking plain HTTP to an SSL-enabled server port.<br"};

}  // namespace

std::string without_quoted_labels(std::string_view response) {
  std::string out;
  while (true) {
    const std::size_t begin = response.find("'{");
    const std::size_t end = response.find("}'", begin);
    if (end == std::string_view::npos) return out.append(response);
    out.append(response.substr(0, begin)).append("'{...}'");
    response.remove_prefix(end + 2);
  }
}

bool blames_age_or_size(std::string_view reason) {
  std::string text(reason);
  for (char& c : text) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    if (c == '_' || c == '-') c = ' ';
  }
  const auto occurs = [&text](std::string_view phrase) {
    return text.contains(phrase);
  };
  // Loki's ingesters end their reasons with unquoted labels.
  text.resize(std::min(text.find("for stream: {"), text.size()));
  return std::ranges::any_of(age_or_size_phrases, occurs) &&
         std::ranges::none_of(request_parts, occurs);
}

// The phrases are matched strictly, because a destination may quote a line that mentions them.
bool blames_tls(std::string_view response) {
  const auto opens = [response](std::string_view text) { return response.starts_with(text); };
  const auto occurs = [response](std::string_view text) {
    return response.contains(text);
  };
  return std::ranges::any_of(tls_openings, opens) ||
         (opens("<") && std::ranges::any_of(tls_page_phrases, occurs));
}

}  // namespace oklog::output
