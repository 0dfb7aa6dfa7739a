// Sends records to Elasticsearch or OpenSearch through the _bulk API. Each record is a `create`
// with its ULID as the ID, which prevents duplicate documents and works with data streams.
#include <algorithm>
#include <deque>

#include "oklog/base/seldom.h"
#include "oklog/env/task_group.h"
#include "oklog/loss/report.h"
#include "oklog/query/terminal.h"
#include "output/elastic_answer.h"
#include "output/elastic_document.h"
#include "output/external_client.h"
#include "output/kinds.h"
#include "output/packing.h"
#include "output/time_names.h"

namespace oklog::output {
namespace {

constexpr std::uint16_t elastic_port = 9200;
constexpr std::size_t index_bytes_max = 255;
// An index that rejects an entire batch of at least this size is assumed to be misconfigured, so
// the batch is retried. Documents that are rejected for their age or size, or by a pipeline, do not
// count.
constexpr std::size_t all_refused_min = 32;

const std::vector<std::string_view> elastic_settings{"json", "gzip", "pipeline"};

struct elastic_endpoint {
  std::string url;  // The _bulk URL, including its parameters.
  time_name index;
  settings how;  // Includes the user name from the address.
  bool fields = true;
  bool gzip = true;
  bool pipeline = false;
};

result<> check_index(std::string_view name) {
  constexpr std::string_view not_first = "_-+.";
  constexpr std::string_view nowhere = "\\/*?\"<>| ,#:";
  const auto is_bad = [&](char c) {
    const auto byte = static_cast<unsigned char>(c);
    return byte <= 0x20 || byte == 0x7f || (c >= 'A' && c <= 'Z') || nowhere.contains(c);
  };
  if (name.empty()) {
    return fail(errc::invalid,
                "the address has no index. Use an address such as es://HOST:9200/logs-%Y.%m.%d");
  }
  if (name.size() <= index_bytes_max && not_first.find(name.front()) == name.npos &&
      std::none_of(name.begin(), name.end(), is_bad)) {
    return {};
  }
  return fail(errc::invalid, "invalid Elasticsearch index " + excerpt(name) +
                                 ": use lower-case letters, digits, - _ and .");
}

// es://[USER@]HOST[:PORT][/BEFORE]/INDEX
result<elastic_endpoint> parse_elastic(const std::string& address, const settings& how) {
  TRY(check_names(how, elastic_settings, external_client::names()));
  elastic_endpoint out;
  out.how = how;
  const bool tls = address.starts_with("es+https:");
  std::string_view rest(address);
  rest.remove_prefix(std::min(rest.find(':') + 1, rest.size()));
  if (!rest.starts_with("//")) return fail(errc::invalid, "expected es://HOST:9200/INDEX");
  rest.remove_prefix(2);
  const std::size_t slash = std::min(rest.find('/'), rest.size());
  std::string authority(rest.substr(0, slash));
  const std::string_view path = rest.substr(slash);
  if (const std::size_t at = authority.rfind('@'); at != authority.npos) {
    if (authority.find(':') < at) {
      return fail(errc::invalid,
                  "the address must not contain a password. Put the password in a file and set "
                  "password.file=/etc/oklog/es");
    }
    out.how["user"] = authority.substr(0, at);
    authority.erase(0, at + 1);
  }
  TRY(external_client::check(out.how));
  const std::size_t name = path.rfind('/') == path.npos ? 0 : path.rfind('/') + 1;
  TRY_LET(out.index, time_name::parse(path.substr(name)));
  TRY(check_index(out.index.of(0, "topic")));
  const bool has_port = authority.find(':', authority.rfind(']') + 1) != authority.npos;
  if (!has_port) authority += ":" + std::to_string(elastic_port);
  out.url = (tls ? "https://" : "http://") + authority;
  if (name > 1) out.url += path.substr(0, name - 1);
  out.url += "/_bulk?filter_path=errors,items.*.status,items.*.error,items.*.failure_store";
  if (const std::string pipeline = setting(how, "pipeline"); !pipeline.empty()) {
    out.url += "&pipeline=" + percent_encode(pipeline);
    out.pipeline = pipeline != "_none";
  }
  TRY(http::parse_url(out.url));
  TRY_LET(out.gzip, yes_or_no(how, "gzip", true));
  const std::string json = setting(how, "json");
  if (!json.empty() && json != "fields" && json != "message") {
    return fail(errc::invalid, "json must be fields or message, not " + excerpt(json));
  }
  out.fields = json != "message";
  return out;
}

// A document that has not been accepted yet.
struct unsent {
  std::uint32_t number = 0;  // The record's index in the batch.
  document_form form = {};
  written_document written = {};  // Describes the last attempt.
  bool tried_unguarded = false;
  unsigned internal_errors = 0;
};
using documents = std::vector<unsent>;  // Sorted by `number`.

struct bulk_work {
  explicit bulk_work(const batch& b) : records(b) {}

  void refuse(const unsent& d, std::string why, std::string status) {
    refused.push_back({d.number, std::move(why), std::move(status)});
  }

  const batch& records;
  std::deque<documents> parts;  // Each part is one request, and is split if it is too large.
  documents later;
  std::optional<error> why_later;
  bool away = false;                  // True if an entire request failed or the server is busy.
  std::uint64_t accepted_before = 0;  // The output's count when this batch was begun.
  std::vector<refused_record> refused;
  // The reasons for any rejections that were not caused by a document's age or size.
  std::vector<std::string> unexplained;
  // For each record, true if its index differs from the one for the current time. Filled on demand.
  std::vector<bool> in_past_index;
};

class elastic final : public output {
 public:
  elastic(env::environment env, elastic_endpoint place, std::string shown)
      : env_(env), place_(std::move(place)), shown_(std::move(shown)), server_(env, place_.how) {}

  terms wants() const override {
    terms t;
    t.wait_max = std::chrono::milliseconds(500);  // The server syncs to disk for each request.
    t.at_once = 16;
    return t;
  }

  env::awaitable<result<std::vector<refused_record>>> give(const batch& records) override;

 private:
  http::client_request request_of(const batch& records, documents& part) const;
  env::awaitable<result<>> send_parts(bulk_work& work);
  result<> take_answer(bulk_work& work, const documents& part, std::size_t bytes,
                       const external_response& answer);
  result<> take_items(bulk_work& work, const documents& part, const std::vector<bulk_item>& items);
  void take_rejection(bulk_work& work, unsent d, const bulk_item& item, documents& again) const;
  void note_accepted(const unsent& d);
  bool is_in_past_index(bulk_work& work, const unsent& d) const;
  error stuck(const std::string& why) const {
    return fail(errc::invalid, shown_ + " does not accept documents: " + why);
  }

  env::environment env_;
  const elastic_endpoint place_;
  const std::string shown_;
  external_client server_;
  std::size_t bytes_max_ = ~std::size_t{0};  // The request size limit, learned from 413 responses.
  std::uint64_t accepted_ = 0;  // The number of documents that the server has accepted.
  seldom label_warnings_{std::chrono::minutes(1)};
};

void halve(bulk_work& work, const documents& part) {
  const auto middle = part.begin() + static_cast<std::ptrdiff_t>(part.size() / 2);
  work.parts.emplace_front(middle, part.end());
  work.parts.emplace_front(part.begin(), middle);
}

// Changes a document that the index's mapping rejected to the next form to try. Returns false if no
// form is left. `keep_labels` is for pipelines, which may use the labels to decide what to redact.
bool choose_next_form(unsent& d, const bulk_item& item, bool keep_labels) {
  document_form& form = d.form;
  form.guarded = true;
  const bool can_move_labels = !keep_labels && d.written.has_labels;
  if (can_move_labels && form.labels == labels_form::fields && item.field.starts_with("labels.")) {
    form.labels = labels_form::text;
  } else if (d.written.adjusted && !d.tried_unguarded && !item.field.starts_with(moved_prefix)) {
    // If an index rejects the usual types, it already has other types, which are then safe to send.
    d.tried_unguarded = true;
    form.guarded = false;
  } else if (d.written.fields) {
    form = {line_form::text, labels_form::fields, true};
    d.tried_unguarded = false;
  } else if (keep_labels || item.age_or_size || form.labels == labels_form::only_message) {
    return false;
  } else if (can_move_labels && form.labels != labels_form::omitted) {
    form.labels = form.labels == labels_form::fields ? labels_form::text : labels_form::omitted;
  } else {
    form.labels = labels_form::only_message;
  }
  return true;
}

}  // namespace

// Runs on the thread pool.
http::client_request elastic::request_of(const batch& records, documents& part) const {
  http::client_request what;
  what.method = http::method::post;
  what.url = place_.url;
  what.headers = {{"Content-Type", "application/x-ndjson"}, {"Accept", "application/json"}};
  // A pipeline may redact fields by name, so it gets the fields however many there are.
  elastic_writer writer(place_.index, place_.pipeline);
  auto next = part.begin();
  std::uint32_t number = 0;
  records.for_each([&](const record_view& r) {
    if (next == part.end() || next->number != number++) return;
    next->written = writer.append(what.body, r, next->form);
    ++next;
  });
  if (place_.gzip) compress_body(what);
  return what;
}

env::awaitable<result<std::vector<refused_record>>> elastic::give(const batch& records) {
  const auto ascending = [](const auto& a, const auto& b) { return a.number < b.number; };
  bulk_work work(records);
  work.accepted_before = accepted_;
  work.later.reserve(records.records());
  const document_form first_form{place_.fields ? line_form::fields : line_form::text};
  for (std::uint32_t n = 0; n < records.records(); ++n) work.later.push_back({n, first_form});
  unsigned failed_tries = 0;
  while (!work.later.empty()) {
    const std::size_t before = work.later.size();
    std::sort(work.later.begin(), work.later.end(), ascending);
    work.parts.push_back(std::move(work.later));
    work.later.clear();
    CO_TRY(co_await send_parts(work));
    if (work.later.empty()) break;
    failed_tries = work.later.size() < before ? 0 : failed_tries + 1;
    if (failed_tries > 0 && (work.away || failed_tries == tries_max)) co_return *work.why_later;
    co_await env_.loop.sleep(partial_retry.after(failed_tries));
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "stopped");
  }
  if (work.unexplained.size() >= all_refused_min && work.refused.size() == records.records()) {
    co_return stuck(work.unexplained.front());
  }
  std::sort(work.refused.begin(), work.refused.end(), ascending);
  co_return std::move(work.refused);
}

// Returns an error only if retrying soon will not help.
env::awaitable<result<>> elastic::send_parts(bulk_work& work) {
  work.away = false;
  while (!work.parts.empty()) {
    documents part = std::move(work.parts.front());
    work.parts.pop_front();
    const auto write = [&] { return request_of(work.records, part); };
    http::client_request what = co_await env::offload(env_.loop, write);
    const std::size_t bytes = what.body.size();
    if (bytes > bytes_max_ && part.size() > 1) {
      halve(work, part);
      continue;
    }
    auto answer = co_await server_.send(std::move(what));
    result<> done = answer ? take_answer(work, part, bytes, *answer)
                           : result<>(with_context(shown_, answer.error()));
    if (done) continue;
    if (!is_transient(done.error())) co_return done;
    // Postpone the remaining parts, because they would fail too.
    work.away = true;
    work.why_later = done.error();
    work.parts.push_front(std::move(part));
    for (const documents& d : work.parts) work.later.insert(work.later.end(), d.begin(), d.end());
    work.parts.clear();
  }
  co_return result<>();
}

result<> elastic::take_answer(bulk_work& work, const documents& part, std::size_t bytes,
                              const external_response& answer) {
  if (answer.status == 413 && part.size() == 1) {
    work.refuse(part.front(), "413: the document is too large for " + shown_, "413");
    return {};
  }
  if (answer.status == 413) {
    bytes_max_ = std::min(bytes_max_, bytes / 2);
    halve(work, part);
    return {};
  }
  if (answer.status < 200 || answer.status >= 300) return refusal_of(shown_, answer);
  auto items = read_bulk_answer(answer.body, part.size());
  if (!items) return fail(errc::invalid, shown_ + ": " + items.error().what);
  return take_items(work, part, *items);
}

bool elastic::is_in_past_index(bulk_work& work, const unsent& d) const {
  if (work.in_past_index.empty()) {
    const auto now_ms = static_cast<std::uint64_t>(unix_ms(env_.clock.now()));
    time_name then = place_.index;
    time_name now = place_.index;
    work.records.for_each([&](const record_view& r) {
      work.in_past_index.push_back(r.id.ms() < now_ms &&
                                   then.of(r.id.ms(), r.topic) != now.of(now_ms, r.topic));
    });
  }
  return work.in_past_index[d.number];
}

result<> elastic::take_items(bulk_work& work, const documents& part,
                             const std::vector<bulk_item>& items) {
  if (items.empty()) {
    for (const unsent& d : part) note_accepted(d);
  }
  const bool accepting = accepted_ > work.accepted_before;
  documents again;
  documents suspects;
  for (std::size_t n = 0; n < items.size(); ++n) {
    const bulk_item& item = items[n];
    unsent d = part[n];
    // An unknown error that lasts while the server accepts other documents is caused by a document.
    const bool lasting = item.internal && ++d.internal_errors >= tries_max && accepting;
    // The address has been validated, so only a pipeline can produce an invalid index name.
    const bool misrouted = item.misnamed && place_.pipeline;
    if (item.what == verdict::taken) {
      note_accepted(d);
    } else if ((item.shared || lasting) && part.size() > 1) {
      suspects.push_back(d);
    } else if (lasting || misrouted || (item.retired && is_in_past_index(work, d))) {
      work.refuse(d, item.why, item.status);
    } else if (item.what == verdict::stuck) {
      return stuck(item.why);
    } else {
      take_rejection(work, d, item, again);
    }
  }
  if (!again.empty()) work.parts.push_back(std::move(again));
  // Splitting the request isolates the document that caused the error.
  if (suspects.size() > 1) halve(work, suspects);
  if (suspects.size() == 1) work.parts.push_back(std::move(suspects));
  return {};
}

// Postpones the document, adds another form of it to `again`, or gives up on it.
void elastic::take_rejection(bulk_work& work, unsent d, const bulk_item& item,
                             documents& again) const {
  if (item.what == verdict::later) {
    work.later.push_back(d);
    work.why_later = fail(errc::busy, shown_ + " temporarily rejected some documents: " + item.why);
  } else if (item.what == verdict::refused) {
    if (choose_next_form(d, item, place_.pipeline)) {
      again.push_back(d);
      return;
    }
    work.refuse(d, item.why, item.status);
    if (!item.age_or_size) work.unexplained.push_back(item.why);
  } else if (item.what != verdict::withheld && d.written.fields) {
    d.form.line = line_form::text;
    again.push_back(d);
  } else {
    work.refuse(d, item.why, item.status);
  }
}

void elastic::note_accepted(const unsent& d) {
  ++accepted_;
  if (d.form.labels == labels_form::fields) return;
  if (label_warnings_.note(env_.clock.boot()) == 0) return;
  loss::report(env_, "output_labels_dropped", {.subject = shown_});
}

result<> check_elastic(const std::string& address, const settings& how) {
  TRY(parse_elastic(address, how));
  return {};
}

result<std::unique_ptr<output>> open_elastic(env::environment env, const std::string& address,
                                             const settings& how) {
  TRY_LET(auto place, parse_elastic(address, how));
  return std::unique_ptr<output>(std::make_unique<elastic>(env, std::move(place), shown(address)));
}

}  // namespace oklog::output
