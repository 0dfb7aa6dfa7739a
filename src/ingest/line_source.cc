#include "oklog/ingest/line_source.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "oklog/base/bytes.h"
#include "oklog/base/find_bytes.h"
#include "oklog/base/hash.h"

namespace oklog::ingest {
namespace {

constexpr std::uint64_t clock_back_max_ms = 1000;

std::uint64_t ulid_ms(wall_time now) {
  const std::int64_t ms = unix_ms(now);
  return ms < 0 ? 0 : std::min(static_cast<std::uint64_t>(ms), ulid::ms_max);
}

// A client of the API, which says at once what it wants and of whom. What people log may look like
// requests, but not for these paths, with a Host below.
bool is_question(std::string_view bytes) {
  if (bytes.starts_with("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")) return true;  // such as gRPC
  const std::size_t end = bytes.find(" HTTP/1.1\r\nHost: ");
  const std::size_t path = bytes.find(' ') + 1;
  if (end == bytes.npos || end < path || bytes.substr(0, end).find('\n') != bytes.npos)
    return false;
  constexpr std::string_view ours[] = {"/store/", "/ingest/", "/ui",    "/-/",  "/loki/",
                                       "/_bulk",  "/v1/logs", "/otlp/", "/gelf"};
  return std::any_of(std::begin(ours), std::end(ours),
                     [&](std::string_view begin) { return bytes.substr(path).starts_with(begin); });
}

}  // namespace

line_source::line_source(receiver& into, modality how, std::uint64_t stream, line_origin from)
    : into_(&into),
      terms_{how, std::move(from.labels)},
      fixed_topic_(std::move(from.topic)),
      greeting_(from.in_session ? greeting::none : greeting::undecided),
      splitter_(into.options().line_bytes_max),
      may_write_(std::move(from.may_write)),
      stream_(stream & ulid::stream_max) {
  const bool dynamic = into.options().mode == topic_mode::dynamic;
  if (fixed_topic_.empty() && !dynamic) fixed_topic_ = into.options().topic;
}

line_source::verdict line_source::feed(std::string_view bytes, wall_time now, boot_time boot) {
  if (greeting_ == greeting::undecided) decide_greeting(bytes);
  if (greeting_ == greeting::session) return verdict::session;
  if (greeting_ == greeting::request) return verdict::request;
  if (bytes.empty()) return verdict::lines;
  tick(now);
  within_line_ = bytes.back() != '\n';
  line_piece piece;
  while (true) {
    const std::string_view before = bytes;
    const bool any = splitter_.next(bytes, piece);
    count_lines(before.substr(0, before.size() - bytes.size()), any ? &piece : nullptr);
    if (!any) break;
    take(piece, boot);
  }
  pass_screened(boot);
  return verdict::lines;
}

// Pieces of whole lines are counted when they are taken; they are the whole of what was used up.
void line_source::count_lines(std::string_view used, const line_piece* piece) {
  if (piece != nullptr && piece->kind == line_piece::kind::lines) return;
  if (used.ends_with('\n')) ++lines_;
}

void line_source::finish(wall_time now, boot_time boot) {
  if (greeting_ == greeting::session || greeting_ == greeting::request) return;
  tick(now);
  line_piece piece;
  if (splitter_.finish(piece)) take(piece, boot);
  pass_screened(boot);
  if (std::exchange(within_line_, false)) ++lines_;
}

void line_source::abandon() {
  if (greeting_ != greeting::session && splitter_.held_bytes() > 0) into_->count_cut_line();
}

// Undecided only while the first bytes are fewer than the greeting and a part of it; they hold no
// line feed, so no line waits for this.
void line_source::decide_greeting(std::string_view bytes) {
  if (splitter_.held_bytes() == 0 && is_question(bytes)) {
    greeting_ = greeting::request;
    return;
  }
  std::string head(splitter_.held());
  head += bytes.substr(0, session_greeting.size() - std::min(head.size(), session_greeting.size()));
  if (session_greeting.substr(0, head.size()) != head) {
    greeting_ = greeting::none;
  } else if (head.size() == session_greeting.size()) {
    greeting_ = greeting::session;
  }
}

void line_source::take(const line_piece& piece, boot_time boot) {
  if (piece.kind != line_piece::kind::lines) {
    take_record(piece.text, piece.kind == line_piece::kind::continuation, boot);
  } else if (fixed_topic_.empty()) {
    take_topic_lines(piece.text, boot);
  } else {
    take_lines(piece.text, boot);
  }
}

void line_source::take_lines(std::string_view lines, boot_time boot) {
  const std::uint32_t count = count_line_feeds(lines);
  lines_ += count;
  const text_filter* const filter = into_->options().filter.get();
  if (filter != nullptr) lines = apply_to_lines(*filter, lines, filtered_);
  const ulid id = next_ids(count);
  if (batch* const b = screened_batch(id, fixed_topic_, lines.size(), boot)) {
    b->add_lines(id.ms(), id.stream(), id.seq(), b->topic_index(fixed_topic_), lines, count);
  } else {
    last_serial_ = into_->add_lines(id, fixed_topic_, lines, count, terms_, boot);
  }
}

void line_source::take_topic_lines(std::string_view lines, boot_time boot) {
  while (!lines.empty()) {
    const void* end = std::memchr(lines.data(), '\n', lines.size());
    const auto size = static_cast<std::size_t>(static_cast<const char*>(end) - lines.data());
    take_record(lines.substr(0, size), false, boot);
    ++lines_;
    lines.remove_prefix(size + 1);
  }
}

// In dynamic mode the line's first word is its topic, and no part of it.
bool line_source::choose_topic(std::string_view& text) {
  std::string_view topic = into_->options().topic;
  const topic_split split = split_topic(text);
  if (split.topic.empty()) {
    into_->count_line_without_topic();
  } else if (may_write_ && !may_write_(split.topic)) {
    return false;  // not to the default topic either, where others would read it
  } else if (split.topic == topic_ || into_->admits_topic(split.topic, ms_)) {
    topic = split.topic;
    text = split.rest;
  }
  topic_.assign(topic);
  return !may_write_ || may_write_(topic);
}

void line_source::take_record(std::string_view text, bool continuation, boot_time boot) {
  if (continuation && !splitting_) {
    into_->count_split_line();
    if (!dropping_) ++split_;
  }
  splitting_ = continuation;
  const bool dynamic = fixed_topic_.empty();
  if (dynamic && !continuation) {
    dropping_ = !choose_topic(text);
    if (dropping_) {
      ++forbidden_;
      into_->count_forbidden_line();
    }
  }
  if (dropping_) return;
  const std::string_view topic = dynamic ? topic_ : fixed_topic_;
  const text_filter* const filter = into_->options().filter.get();
  if (filter != nullptr) text = filter->apply(text, filtered_);
  const ulid id = next_ids(1);
  if (batch* const b = screened_batch(id, topic, text.size() + 1, boot)) {
    b->add(id, b->topic_index(topic), text, continuation);
  } else {
    last_serial_ = into_->add_record(id, topic, text, continuation, terms_, boot);
  }
}

// One with room for these records. Null if they need not be screened, which saves a copy.
batch* line_source::screened_batch(const ulid& first, std::string_view topic, std::size_t bytes,
                                   boot_time boot) {
  if (screened_ && (screened_->full() || bytes > block_bytes_target)) pass_screened(boot);
  if (!screened_) {
    if (!into_->screens(first)) return nullptr;
    screened_ = std::make_unique<batch>();
  }
  if (terms_.labels) screened_->label(topic, first.stream(), terms_.labels);
  return screened_.get();
}

void line_source::pass_screened(boot_time boot) {
  if (const std::unique_ptr<batch> b = std::move(screened_)) {
    last_serial_ = std::max(last_serial_, into_->add_block(std::move(*b), {}, terms_.how, boot));
  }
}

void line_source::tick(wall_time now) {
  const std::uint64_t ms = ulid_ms(now);
  if (ms + clock_back_max_ms < ms_) {
    change_stream();
    ms_ = ms;
  }
  ms_ = std::max(ms_, ms);
}

ulid line_source::next_ids(std::uint32_t count) {
  if (seq_ > ulid::seq_max - count) change_stream();
  const ulid first = ulid::make(ms_, stream_, seq_);
  seq_ += count;
  return first;
}

// From the id that was random, so that no source of randomness is needed here.
void line_source::change_stream() {
  std::string old;
  put_int(old, stream_);
  stream_ = xxh3_64(old, seq_) & ulid::stream_max;
  seq_ = 1;
}

}  // namespace oklog::ingest
