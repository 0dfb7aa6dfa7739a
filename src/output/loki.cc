// Sends records to Grafana Loki's push API at "loki://HOST[:3100]". The topic and labels become the
// stream's labels. Loki drops an entry if it already has the same timestamp and text. This removes
// duplicates, but identical lines from the same millisecond must get different nanoseconds.
//
// Once Loki has rejected a stream for having too many labels, the surplus labels of such streams
// are sent as structured metadata instead.
#include <algorithm>
#include <map>
#include <set>

#include "oklog/base/hash.h"
#include "oklog/base/text.h"
#include "oklog/query/json_line.h"
#include "oklog/query/terminal.h"
#include "output/external_client.h"
#include "output/http_output.h"
#include "output/kinds.h"

namespace oklog::output {
namespace {

constexpr std::uint64_t ns_in_ms = 1'000'000;
// By default, Loki passes at most 4 MiB between its components, and accepts bursts of 6 MB.
constexpr std::size_t loki_body_bytes_max = std::size_t{3} << 20;

// If a stream has too many labels, those that come first in this list are kept. An entry that ends
// in "_" matches as a prefix.
constexpr std::string_view preferred_labels[] = {
    "topic",     "service_name", "host",        "source",     "app",     "job",
    "namespace", "pod",          "container",   "env",        "cluster", "host_name",
    "service_",  "k8s_",         "deployment_", "container_", "cloud_"};

// Loki's label names may have only letters, digits and "_".
std::string loki_name(std::string_view name) {
  std::string out(name);
  for (char& c : out) {
    if (!is_alphanumeric(c)) c = '_';
  }
  if (out.empty() || is_digit(out.front())) out.insert(0, "_");
  return out;
}

std::ptrdiff_t rank_of_label(std::string_view name) {
  const auto fits = [name](std::string_view known) {
    return known.ends_with('_') ? name.starts_with(known) : name == known;
  };
  return std::ranges::find_if(preferred_labels, fits) - std::begin(preferred_labels);
}

using loki_labels = std::map<std::string, std::string>;

std::string labels_object(const loki_labels& all) {
  std::string out;
  for (const auto& [name, value] : all) {
    out.append(out.empty() ? "{\"" : ",\"").append(name).append("\":");
    append_json_text(out, value);
  }
  return out + "}";
}

// Reads the setting `labels`. Returns an empty set if all labels are to be sent.
result<std::set<std::string>> chosen_labels(const settings& how) {
  std::set<std::string> chosen;
  if (!how.contains("labels")) return chosen;
  for (const std::string_view name : split(how.at("labels"), ',')) {
    if (trim(name).empty()) {
      return fail(errc::invalid,
                  "labels must be a comma-separated list of names, such as host,app");
    }
    chosen.insert(loki_name(trim(name)));
  }
  return chosen;
}

// Builds push requests. An output sends one request at a time, so this class needs no lock.
class loki_writer {
 public:
  loki_writer(env::environment env, std::string url, std::set<std::string> chosen)
      : env_(env), url_(std::move(url)), chosen_(std::move(chosen)) {}

  http::client_request request(const batch& records, record_range part) const;
  // Lowers the limit on labels per stream if the response reports that there were too many.
  bool adapt(std::string_view response);

 private:
  struct stream {
    std::string labels;    // A JSON object.
    std::string metadata;  // Either empty, or a comma followed by a JSON object.
    // Added to timestamps so that Loki keeps identical lines from streams that differ only in
    // omitted labels.
    std::uint64_t ns_offset = 0;
  };
  stream stream_of(const record_view& r) const;

  env::environment env_;
  std::string url_;
  std::set<std::string> chosen_;
  std::size_t labels_max_ = ~std::size_t{0};
};

loki_writer::stream loki_writer::stream_of(const record_view& r) const {
  loki_labels sent;
  if (r.labels != nullptr && *r.labels) {
    for (const label& l : (*r.labels)->as_sent().all()) sent.emplace(loki_name(l.name), l.value);
  }
  sent.insert_or_assign("topic", std::string(r.topic));
  const loki_labels all = sent;
  std::erase_if(sent, [this](const auto& l) {
    return !chosen_.empty() && l.first != "topic" && !chosen_.contains(l.first);
  });
  loki_labels surplus;
  while (sent.size() > labels_max_) {
    const auto rank = [](const auto& l) { return std::pair(rank_of_label(l.first), l.first); };
    surplus.insert(sent.extract(std::ranges::max_element(sent, {}, rank)));
  }
  stream out;
  out.labels = labels_object(sent);
  if (!surplus.empty()) out.metadata = "," + labels_object(surplus);
  if (sent.size() < all.size()) out.ns_offset = xxh3_64(labels_object(all)) % (ns_in_ms / 2);
  return out;
}

http::client_request loki_writer::request(const batch& records, record_range part) const {
  std::map<std::pair<std::uint64_t, std::string_view>, stream> streams;  // Key: stream ID, topic.
  std::map<std::string, std::string> entries;                            // Keyed by labels.
  std::uint32_t number = 0;
  records.for_each([&](const record_view& r) {
    const std::uint32_t n = number++;
    if (n < part.begin || n >= part.end) return;
    stream& of = streams[{r.id.stream(), r.topic}];
    if (of.labels.empty()) of = stream_of(r);
    std::string& to = entries[of.labels];
    const std::uint64_t ns = r.id.ms() * ns_in_ms + (r.id.seq() + of.ns_offset) % ns_in_ms;
    to.append(to.empty() ? "[\"" : ",[\"").append(std::to_string(ns)).append("\",");
    append_json_text(to, r.text);
    to.append(of.metadata).append("]");
  });
  http::client_request what;
  what.method = http::method::post;
  what.url = url_;
  what.headers = {{"Content-Type", "application/json"}};
  for (const auto& [labels, values] : entries) {
    what.body.append(what.body.empty() ? "{\"streams\":[" : ",").append("{\"stream\":");
    what.body.append(labels).append(",\"values\":[").append(values).append("]}");
  }
  what.body += "]}";
  return what;
}

// Loki responds with "entry for stream '{...}' has 20 label names; limit 15".
bool loki_writer::adapt(std::string_view response) {
  constexpr std::string_view words = " label names; limit ";
  const std::size_t at = response.find(words);
  if (at == std::string_view::npos) return false;
  response.remove_prefix(at + words.size());
  const std::size_t limit = take_number<std::size_t>(response).value_or(0);
  // Always lower the limit, because Loki may add its own label and so reject a stream at the limit.
  const std::size_t lower = std::min({limit, labels_max_ - 1, labels_max + 1});
  if (lower == 0) return false;
  labels_max_ = lower;
  env_.log.warn(
      "Loki limits the number of labels per stream, so the extra labels are sent as structured "
      "metadata",
      {{"labels", labels_max_}});
  return true;
}

constexpr std::string_view loki_push_suffix = "/loki/api/v1/push";

// Returns the address for error messages. If the address has a path, the result includes the
// suffix that is added to that path, so that users can see why Loki responded with 404.
std::string loki_place(const std::string& address) {
  std::string place(trim_right(shown(address), "/"));
  const bool has_path = place.find('/', place.find("//") + 2) != std::string::npos;
  if (!has_path || place.ends_with(loki_push_suffix)) return place;
  return place + std::string(loki_push_suffix);
}

result<std::string> loki_url(const std::string& address, const settings& how) {
  TRY(check_names(how, {"labels"}, external_client::names()));
  TRY(chosen_labels(how));
  TRY(external_client::check(how));
  const bool tls = address.starts_with("loki+https:");
  const std::size_t colon = address.find(':');
  std::string_view rest = std::string_view(address).substr(colon + 1);
  if (!rest.starts_with("//")) return fail(errc::invalid, "expected loki://HOST:3100");
  rest.remove_prefix(2);
  const std::size_t slash = std::min(rest.find('/'), rest.size());
  std::string place(rest.substr(0, slash));
  if (place.empty() || place.contains('@')) {
    return fail(errc::invalid, excerpt(shown(address)) +
                                   ": expected loki://HOST:3100. To log in, use the settings "
                                   "user=NAME and password.file=/etc/oklog/loki");
  }
  if (place.find(':', place.rfind(']') + 1) == place.npos) place += ":3100";
  std::string before(trim_right(rest.substr(slash), "/"));
  if (!before.ends_with(loki_push_suffix)) before += loki_push_suffix;
  const std::string url = (tls ? "https://" : "http://") + place + before;
  TRY(http::parse_url(url));
  return url;
}

}  // namespace

result<> check_loki(const std::string& address, const settings& how) {
  TRY(loki_url(address, how));
  return {};
}

result<std::unique_ptr<output>> open_loki(env::environment env, const std::string& address,
                                          const settings& how) {
  TRY_LET(const std::string url, loki_url(address, how));
  TRY_LET(std::set<std::string> chosen, chosen_labels(how));
  const auto writer = std::make_shared<loki_writer>(env, url, std::move(chosen));
  const http_output::format as{
      .write = [writer](const batch& records,
                        record_range part) { return writer->request(records, part); },
      .gzip = true,
      .body_bytes_max = loki_body_bytes_max,
      .adapt = [writer](std::string_view response) { return writer->adapt(response); }};
  return std::unique_ptr<output>(std::make_unique<http_output>(env, as, how, loki_place(address)));
}

}  // namespace oklog::output
