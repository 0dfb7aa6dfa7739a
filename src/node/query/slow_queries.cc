#include "node/query/slow_queries.h"

#include <algorithm>
#include <set>
#include <utility>

#include "oklog/query/record_writer.h"
#include "oklog/query/search_filter.h"
#include "oklog/query/terminal.h"

namespace oklog::node {
namespace {

const char* logged_kind(const time_histogram* counts) {
  if (counts == nullptr) return "lines";
  const count_question& asked = counts->question();
  if (asked.calc) return "calc";
  if (asked.fields && asked.fields->sorting()) return "sort";
  if (asked.fields && asked.fields->is_by_shapes()) return "patterns";
  if (asked.fields && asked.fields->list()) return "list";
  if (counts->axis().buckets > 1) return "histogram";
  return asked.fields ? "top" : "count";
}

// A mistyped flag such as `-by user=alice` puts a value into a name, so such names are left out.
bool is_loggable_field(std::string_view name) {
  constexpr std::string_view allowed =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.-";
  return !name.empty() && name.find_first_not_of(allowed) == name.npos;
}

std::string logged_fields(const query& q, const time_histogram* counts) {
  std::set<std::string_view> names;
  // A search for text such as `user:password` is also read as a condition on the field `user`.
  const bool searched = q.has_search || q.where.search() != nullptr;
  for (std::size_t i = 0; !searched && i < q.where.size(); ++i)
    names.insert(q.where[i].name().name());
  const grouping* const by = counts != nullptr ? counts->fields().get() : nullptr;
  if (by != nullptr && !by->is_by_shapes() && !by->list()) {
    for (const field_name& field : by->asked()) names.insert(field.name());
  }
  std::string text;
  for (const std::string_view name : names) {
    if (is_loggable_field(name)) text.append(text.empty() ? "" : ",").append(name);
  }
  return excerpt(text);
}

// Lists how many blocks each shortcut has handled, as in "prune-labels:80,row-scan:3".
std::string logged_shortcuts(const query_profile& profile) {
  std::string text;
  for (const shortcut_use& use : profile.uses) {
    if (use.declined || use.count == 0 || !handles_blocks(use.what)) continue;
    text.append(text.empty() ? "" : ",").append(name(use.what));
    text += ":" + std::to_string(use.count);
  }
  return text;
}

std::string logged_time(duration d) {
  return format_duration(std::chrono::round<std::chrono::milliseconds>(d));
}

}  // namespace

slow_query_log::slow_query_log(env::environment env, metrics_registry& registry, duration threshold)
    : env_(env),
      threshold_(threshold),
      slow_(registry.make_counter("oklog_store_slow_queries_total",
                                  "Queries that took longer than -store.slow-query.")) {}

query_timer::~query_timer() {
  while (running_ > 0) stop();
  if (!is_slow()) return;
  log_.slow_.add();
  if (const boot_time now = log_.env_.clock.boot(); now >= log_.minute_ends_) {
    log_.minute_ends_ = now + std::chrono::minutes(1);
    log_.entries_ = 0;
  }
  if (log_.entries_ == slow_query_log::entries_per_minute) {
    ++log_.skipped_;
    return;
  }
  ++log_.entries_;
  log_.env_.log.warn("a query was slow",
                     {{"kind", kind_},
                      {"took", logged_time(took_)},
                      {"from", format_ulid_time(from_)},
                      {"to", format_ulid_time(to_)},
                      {"fields", fields_},
                      {"terms", terms_},
                      {"matches", stats_.records_matched},
                      {"blocks", stats_.blocks},
                      {"bytes_read", stats_.bytes_read},
                      {"bucket_bytes", stats_.bucket_bytes},
                      {"shortcuts", logged_shortcuts(stats_.profile)},
                      {"slowest_node", excerpt(stats_.profile.slowest_node)},
                      {"slowest_took", logged_time(stats_.profile.slowest_time)},
                      {"failovers", stats_.profile.failovers},
                      {"coverage", covered_ ? name(*covered_) : std::string_view()},
                      {"not_logged", std::exchange(log_.skipped_, 0)}});
}

void query_timer::describe(const query& q, const time_histogram* counts) {
  if (std::exchange(described_, true)) return;
  if (kind_.empty()) kind_ = logged_kind(counts);
  from_ = q.from;
  to_ = q.asked_to();
  fields_ = logged_fields(q, counts);
  const auto is_term = [](const std::string& pattern) { return !pattern.empty(); };
  terms_ = static_cast<std::size_t>(std::ranges::count_if(q.patterns, is_term)) + q.also.size() +
           q.without.size() + q.where.size() + (q.list ? 1 : 0);
  if (const search_filter* const search = q.where.search()) terms_ += search->size();
}

void query_timer::start() {
  if (running_++ == 0) started_ = log_.env_.clock.boot();
}

void query_timer::stop() {
  if (--running_ == 0) took_ += log_.env_.clock.boot() - started_;
}

void query_timer::add(const match_source& finished) {
  if (running_ == 0 && !is_slow()) return;  // The query has ended, and will not be logged.
  stats_.add(finished.stats());
  covered_ = std::max(covered_.value_or(coverage_state::full), finished.covered().state);
}

}  // namespace oklog::node
