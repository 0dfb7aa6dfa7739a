// POSTs records to any HTTP server. The body holds the objects that `oklog query -o json` prints,
// either one per line or in a single array.
#include "oklog/base/hash.h"
#include "oklog/query/record_writer.h"
#include "oklog/query/terminal.h"
#include "output/external_client.h"
#include "output/http_output.h"
#include "output/kinds.h"

namespace oklog::output {
namespace {

const std::vector<std::string_view> webhook_settings{"format", "gzip"};

struct webhook_endpoint {
  std::string url;
  bool array = false;
  bool gzip = false;
};

result<webhook_endpoint> parse_hook(const std::string& address, const settings& how) {
  TRY(check_names(how, webhook_settings, external_client::names()));
  TRY(external_client::check(how));
  TRY(http::parse_url(address));
  webhook_endpoint out;
  out.url = address.substr(0, address.find('#'));
  TRY_LET(out.gzip, yes_or_no(how, "gzip", false));
  const std::string format = setting(how, "format");
  if (!format.empty() && format != "lines" && format != "array") {
    return fail(errc::invalid, "format must be lines or array, not " + excerpt(format));
  }
  out.array = format == "array";
  return out;
}

http::client_request hook_request(const webhook_endpoint& place, const batch& records,
                                  record_range part) {
  http::client_request what;
  what.method = http::method::post;
  what.url = place.url;
  record_writer writer(output_format::json, false);
  std::string ids;
  std::uint32_t number = 0;
  if (place.array) what.body = "[";
  records.for_each([&](const record_view& r) {
    const std::uint32_t n = number++;
    if (n < part.begin || n >= part.end) return;
    char id[ulid::text_size];
    format_ulid(r.id, id);
    ids.append(id, ulid::text_size);
    writer.append(what.body, r);
    if (place.array) what.body.back() = ',';
  });
  if (place.array) what.body.back() = ']';
  what.headers = {{"Content-Type", place.array ? "application/json" : "application/x-ndjson"},
                  {"Idempotency-Key", to_hex(xxh3_128(ids))}};
  return what;
}

}  // namespace

result<> check_webhook(const std::string& address, const settings& how) {
  TRY(parse_hook(address, how));
  return {};
}

result<std::unique_ptr<output>> open_webhook(env::environment env, const std::string& address,
                                             const settings& how) {
  TRY_LET(auto place, parse_hook(address, how));
  const auto write = [place](const batch& records, record_range part) {
    return hook_request(place, records, part);
  };
  const http_output::format as{.write = write, .gzip = place.gzip};
  return std::unique_ptr<output>(std::make_unique<http_output>(env, as, how, shown(address)));
}

}  // namespace oklog::output
