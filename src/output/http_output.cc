#include "output/http_output.h"

#include <algorithm>
#include <deque>
#include <map>

#include "oklog/env/task_group.h"
#include "output/external_client.h"
#include "output/packing.h"
#include "output/rejections.h"

namespace oklog::output {
namespace {

// A server that rejects this many individual records and accepts none is assumed to be broken, so
// the batch is retried. Records that are rejected for their age or size do not count.
constexpr std::size_t refused_in_a_row_max = 32;

// Returns true if the request body was rejected as malformed, too large or of the wrong type.
bool blames_content(const external_response& a) {
  // Loki responds with 500 if a push is too large to pass between its own components.
  if (a.status == 500) return a.body.contains("message larger than max");
  if (a.status == 400) return !blames_tls(a.body);
  return a.status == 413 || a.status == 415 || a.status == 422;
}

// Collects the records of one batch that the server has rejected.
class batch_refusals {
 public:
  explicit batch_refusals(const batch& records) : records_(records) {}

  void add(std::uint32_t number, unsigned status, const std::string& reason) {
    const std::string said = response_excerpt(reason);
    const std::string status_text = std::to_string(status);
    all_.push_back({number, status_text + (said.empty() ? "" : ": " + said), status_text});
    if (status != 413 && !blames_age_or_size(reason)) ++unexplained_;
    // Loki has one age limit for all streams, and another that depends on a stream's newest entry.
    const auto says = [&](const char* words) { return reason.contains(words); };
    const bool any_stream = says("has timestamp too old");
    if (!any_stream && !says("entry too far behind")) return;
    if (ids_.empty()) records_.for_each([this](const record_view& r) { ids_.push_back(r.id); });
    std::uint64_t& limit = any_stream ? oldest_ms_ : oldest_ms_by_stream_[ids_[number].stream()];
    limit = std::max(limit, ids_[number].ms() + 1);
  }

  // Rejects all of `part` and returns true if none of its records is newer than one that the server
  // found too old. Without this shortcut, a long backlog would cost two requests per line.
  bool add_if_too_old(record_range part) {
    if (ids_.empty()) return false;
    const auto is_too_old = [this](const ulid& id) {
      const auto own = oldest_ms_by_stream_.find(id.stream());
      return id.ms() < oldest_ms_ || (own != oldest_ms_by_stream_.end() && id.ms() < own->second);
    };
    if (!std::all_of(ids_.begin() + part.begin, ids_.begin() + part.end, is_too_old)) return false;
    for (std::uint32_t number = part.begin; number < part.end; ++number) {
      const std::string why =
          ids_[number].ms() < oldest_ms_ ? "timestamp too old" : "entry too far behind";
      all_.push_back({number,
                      "400: " + why + " (reported for a line with the same or a later timestamp)",
                      "400"});
    }
    return true;
  }

  // Returns the number of records that were rejected for a reason other than their age or size.
  std::size_t unexplained() const { return unexplained_; }

  std::vector<refused_record> take() {
    std::ranges::sort(all_, {}, &refused_record::number);
    return std::move(all_);
  }

 private:
  const batch& records_;
  std::vector<refused_record> all_;
  std::size_t unexplained_ = 0;
  std::vector<ulid> ids_;  // Filled once the server has rejected a record as too old.
  std::uint64_t oldest_ms_ = 0;
  std::map<std::uint64_t, std::uint64_t> oldest_ms_by_stream_;
};

void push_halves(std::deque<record_range>& parts, record_range part, bool turned) {
  const std::uint32_t middle = part.begin + part.size() / 2;
  parts.push_front(turned ? record_range{part.begin, middle} : record_range{middle, part.end});
  parts.push_front(turned ? record_range{middle, part.end} : record_range{part.begin, middle});
}

}  // namespace

// Returns nullopt if the part has to be split.
std::optional<http::client_request> http_output::request_of(const batch& records,
                                                            record_range part) const {
  http::client_request what = format_.write(records, part);
  if (what.body.size() > format_.body_bytes_max && part.size() > 1) return std::nullopt;
  if (format_.gzip) compress_body(what);
  return what;
}

env::awaitable<result<std::vector<refused_record>>> http_output::give(const batch& records) {
  batch_refusals refused(records);
  std::deque<record_range> parts;
  if (!records.empty()) parts.push_back({0, records.records()});
  bool any_taken = false;
  unsigned failed_tries = 0;
  while (!parts.empty()) {
    const record_range part = parts.front();
    parts.pop_front();
    if (refused.add_if_too_old(part)) continue;
    const auto write = [&] { return request_of(records, part); };
    auto what = co_await env::offload(env_.loop, write);
    if (!what) {
      push_halves(parts, part, false);
      continue;
    }
    auto answer = co_await server_.send(std::move(*what));
    if (answer && answer->status >= 200 && answer->status < 300) {
      any_taken = true;
      failed_tries = 0;
      continue;
    }
    if (answer) answer->body = without_quoted_labels(answer->body);
    const error whole = answer ? refusal_of(shown_, *answer) : with_context(shown_, answer.error());
    if (!answer || !blames_content(*answer)) {
      // Retry transient failures here, so that the accepted parts are not sent twice.
      if (!any_taken || !is_transient(whole) || ++failed_tries == tries_max) co_return whole;
      co_await env_.loop.sleep(partial_retry.after(failed_tries));
      const bool stopped = co_await env::is_cancelled();
      if (stopped) co_return fail(errc::cancelled, "stopped");
      parts.push_front(part);
    } else if (format_.adapt && format_.adapt(answer->body)) {
      parts.push_front(part);
    } else if (part.size() == 1) {
      refused.add(part.begin, answer->status, answer->body);
      if (!any_taken && refused.unexplained() == refused_in_a_row_max) co_return whole;
    } else {
      // The halves are sent in random order, so that bad records cannot block good ones forever.
      push_halves(parts, part, env_.random.chance(1, 2));
    }
  }
  co_return refused.take();
}

}  // namespace oklog::output
