#include "cmd/oklog/query/print.h"

#include "cmd/oklog/query/explain.h"
#include "cmd/oklog/query/log_choice.h"
#include "cmd/oklog/query/sort.h"
#include "oklog/base/json.h"

namespace oklog::cmd {

answer_printer::answer_printer(const query_options& o)
    : records_(prefix_of(o.ulid, o.time), make_painter(o.pattern), o.pattern.shows_origins()),
      json_(o.pattern.json()),
      count_(o.count),
      pod_prefix_(o.pod_prefix && o.pattern.shows_origins() && !o.count) {
  if (o.table.rows) table_.emplace(o);
}

void answer_printer::keep_first_records(std::string_view bytes) {
  constexpr std::size_t kept_bytes_max = std::size_t{64} * 1024;
  if (!count_) first_records_ += bytes.substr(0, kept_bytes_max - first_records_.size());
}

bool answer_printer::feed(std::string_view bytes) {
  keep_first_records(bytes);
  if (wanted_ || table_ || pod_prefix_) {
    lines_.feed(bytes, [this](std::string_view text) { add(text); });
  } else if (json_ || count_) {
    found_ = found_ || (count_ ? bytes.find_first_not_of("0\n") != bytes.npos : !bytes.empty());
    out_ += bytes;
  } else {
    records_.feed(bytes, out_);
  }
  return flush();
}

bool answer_printer::line(std::string_view text) {
  keep_first_records(text);
  keep_first_records("\n");
  add(text);
  return flush(write_bytes);
}

void answer_printer::add(std::string_view text) {
  if (wanted_ && !wanted_(text)) return;
  if (table_) {
    found_ = true;
    table_->add(text, out_);
  } else if (json_) {
    found_ = true;
    out_.append(text) += '\n';
  } else if (pod_prefix_) {
    records_.print(with_pod_as_origin(text), out_);
  } else {
    records_.print(text, out_);
  }
}

// Replaces the labels of a pod's record with a source of the form NAMESPACE/POD/CONTAINER, which
// record_printer then prints as the prefix. Other records get the prefix for people.
std::string answer_printer::with_pod_as_origin(std::string_view record) {
  const std::string_view id = record.substr(0, ulid::text_size + 1);
  std::string_view line = record.substr(id.size());
  (void)origins_.take(line);
  const std::string object(record.substr(id.size(), record.size() - id.size() - line.size()));
  const json labels = parse_json(object);
  const auto value_of = [&labels](const char* name) {
    for (const std::string& spelling : kubernetes_label_names(name)) {
      std::string value = text_in(labels, spelling.c_str());
      if (!value.empty()) return value;
    }
    return std::string();
  };
  std::string origin;
  for (const char* name : {"namespace", "pod", "container"}) {
    const std::string value = value_of(name);
    if (!value.empty()) origin += (origin.empty() ? "" : "/") + value;
  }
  if (value_of("pod").empty()) origin = origin_of(object, true);
  return std::string(id) + json_text(json{{"source", origin}}) + " " + std::string(line);
}

bool answer_printer::flush(std::size_t least) {
  if (out_.size() < least) return true;
  begun_ = true;
  unread_ = !write_out(out_);
  out_.clear();
  return !unread_;
}

bool answer_printer::finish() {
  if (table_) table_->flush(out_);
  if (!json_ && !count_) records_.finish(out_);
  if (!flush()) return false;
  unread_ = output_unread();
  return !unread_;
}

env::awaitable<std::optional<int>> print_body(http::client_response& r, answer_printer& to) {
  while (true) {
    auto piece = co_await r.next();
    if (!piece) {
      (void)to.finish();
      co_return complain("the response was interrupted: " + piece.error().what +
                         ". The output is incomplete, so run the query again");
    }
    if (!*piece) break;
    if (!to.feed(**piece)) co_return exit_done;  // whoever read us has seen enough
  }
  if (!to.finish()) co_return exit_done;
  co_return std::nullopt;
}

env::awaitable<int> print_all(query_session& s, answer_printer& to) {
  const query_options& o = s.options;
  const boot_time begun = s.env.clock.boot();
  const http::client_request asked = request_of(s, question_of(o));
  auto answer = co_await ask(s, asked);
  if (!answer) co_return exit_error;
  if (o.verbose || o.stats) explain_head(s, asked, *answer, s.env.clock.boot() - begun);
  if (o.stats || o.nocopy) {
    if (!o.explains() || asked.method == http::method::head) co_return exit_done;
    for (bool more = true; more;) {
      const auto piece = co_await answer->next();
      if (!piece) co_return complain("the response was interrupted: " + piece.error().what);
      more = piece->has_value();
    }
    explain_end(s, *answer, s.env.clock.boot() - begun);
    co_return exit_done;
  }
  const auto early = co_await print_body(*answer, to);
  if (early) co_return *early;
  if (!o.table.sort.empty()) {
    const json summary = parse_json(summary_of(*answer));
    print_sort_notes(member_in(summary, "sorted"));
    s.has_matches = count_in(member_in(summary, "sorted"), "matches") > 0;
  }
  explain_end(s, *answer, s.env.clock.boot() - begun, to.first_records());
  co_return verdict(s, covered_by(*answer), to.found());
}

}  // namespace oklog::cmd
