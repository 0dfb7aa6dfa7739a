#include "features/signon/node/sign_in_failure.h"

namespace oklog::signon {
namespace {

std::string html_text(std::string_view text) {
  std::string escaped;
  for (const char c : text) {
    if (std::string_view("&<>\"'").find(c) == std::string_view::npos) {
      escaped += c;
    } else {
      escaped.append("&#").append(std::to_string(c)).append(";");
    }
  }
  return escaped;
}

}  // namespace

sign_in_failure explain(const oauth_error& error, const std::string& redirect_uri) {
  switch (error.kind) {
    case oauth_failure::unreachable:
      return {failure_kind::outage, "the identity provider is unavailable: " + error.message,
              "Try again later, or sign in with an oklog token. If the provider is running, check "
              "that the nodes can connect to it."};
    case oauth_failure::misconfigured:
      return {failure_kind::outage, error.message,
              "An administrator must check the nodes' -oidc flags."};
    case oauth_failure::invalid_client:
      return {failure_kind::outage, "oklog's client ID or secret was rejected: " + error.message,
              "An administrator must check that -oidc.client-id and -oidc.client-secret-file match "
              "the client at the provider."};
    case oauth_failure::access_denied:
      return {failure_kind::refused, error.message,
              "Approve the request, or ask an administrator to assign you to this application at "
              "the provider."};
    default:
      return {failure_kind::refused, error.message,
              "Try again. If that fails, an administrator must check that the provider allows the "
              "scopes in -oidc.scopes and the redirect address " +
                  redirect_uri + " for this client."};
  }
}

std::string failure_page(const sign_in_failure& failure, std::string_view retry_url,
                         std::string_view ui_url) {
  return "<!doctype html>\n<html lang=\"en\">\n<meta name=\"viewport\" "
         "content=\"width=device-width\">\n<meta name=\"color-scheme\" content=\"light dark\">\n"
         "<title>Sign-in failed - oklog</title>\n<h1>Sign-in failed</h1>\n"
         "<p>You cannot sign in because " +
         html_text(failure.cause) + ".</p>\n<p>" + html_text(failure.remedy) +
         "</p>\n<p><a href=\"" + html_text(retry_url) + "\">Try again</a> or <a href=\"" +
         html_text(ui_url) + "\">return to oklog</a>.</p>\n</html>\n";
}

}  // namespace oklog::signon
