// Contains the code that all HTTP alert receivers share.
#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "output/kinds.h"
#include "output/notify_text.h"
#include "output/receiver_kinds.h"
#include "output/rejections.h"

namespace oklog::output {
namespace {

constexpr int shorter_posts_max = 8;
// ntfy and Discord reject a large message with status 400, but do not name its size as the reason.
constexpr std::size_t suspect_body_bytes_min = 1000;

bool may_be_too_large(const external_response& response, std::size_t body_bytes) {
  // The older connectors of Microsoft Teams report this in the body of a successful response.
  if (response.status == 413 || response.body.contains("returned HTTP error 413"))
    return true;
  return (response.status == 400 || response.status == 422) && !blames_tls(response.body) &&
         (body_bytes >= suspect_body_bytes_min || blames_age_or_size(response.body));
}

}  // namespace

std::string server_in(const std::string& address) {
  const std::size_t slashes = address.find("://");
  if (slashes == address.npos) return address;
  const std::size_t begin = slashes + 3;
  return address.substr(begin, address.find_first_of("/?#", begin) - begin);
}

result<> check_http_receiver(const std::string& address, const settings& how) {
  if (server_in(address).find('@') != std::string::npos) {
    return fail(errc::invalid,
                "the address must not contain a user name or password, because other users can see "
                "it. Use -set user=NAME -set password.file=FILE");
  }
  return external_client::check(how);
}

settings for_json_api(settings how) {
  if (external_client::content_type(how) == "application/json") return how;
  const std::string headers = setting(how, "header");
  std::string kept;
  for (const std::string_view line : split(headers, '\n')) {
    if (!fold_ascii(trim(line)).starts_with("content-type:")) kept.append(line).append("\n");
  }
  how["header"] = kept;
  return how;
}

env::awaitable<result<std::string>> http_notifier::post(std::string body) {
  return post(std::move(body), http::header_list());
}

env::awaitable<result<std::string>> http_notifier::post(std::string body,
                                                        http::header_list headers) {
  const std::size_t body_bytes = body.size();
  too_large_ = false;
  http::client_request what;
  what.method = http::method::post;
  what.url = url_;
  what.body = std::move(body);
  what.headers = std::move(headers);
  if (!http::find(what.headers, "Content-Type")) {
    what.headers.push_back({"Content-Type", "application/json"});
  }
  const auto response = co_await server_.send(std::move(what));
  if (!response) co_return with_context(place_, response.error());
  const std::string excerpt = response_excerpt(response->body);
  const std::string status =
      std::to_string(response->status) + (excerpt.empty() ? "" : ": " + excerpt);
  too_large_ = may_be_too_large(*response, body_bytes);
  if (response->status / 100 == 2 && !too_large_) co_return status;
  if (!if_denied_.empty() && (response->status == 401 || response->status == 403)) {
    co_return fail(errc::invalid, place_ + " denied access (" + status + "). " + if_denied_);
  }
  co_return refusal_of(place_, *response);
}

env::awaitable<result<std::string>> http_notifier::post_notices(std::vector<notice> all,
                                                                body_writer body,
                                                                http::header_list headers) {
  const auto size = [&body](const notice& n) { return body(std::vector<notice>(1, n)).size(); };
  std::string text = body(all);
  for (int retries = 0;; ++retries) {
    auto posting = post(text, headers);
    result<std::string> outcome = co_await std::move(posting);
    if (!too_large_ || retries == shorter_posts_max) co_return outcome;
    for (notice& n : all) n = halved(n, size);
    const std::size_t rejected_bytes = std::exchange(text, body(all)).size();
    if (text.size() >= rejected_bytes) co_return outcome;
  }
}

}  // namespace oklog::output
