#include "oklog/session/client.h"

#include <algorithm>
#include <utility>

#include "oklog/base/assert.h"

namespace oklog::session {
namespace {

error broken(const std::string& what) {
  return fail(errc::corruption, "the ingester's response violates the session protocol: " + what);
}

}  // namespace

client::client(greeting how) : how_(std::move(how)) {
  how_.enc = encoding::blocks;
}

void client::greet(std::string& out) const {
  out += format(how_);
}

void client::announce(std::string& out, std::uint64_t stream, const origin& from) {
  if (!streams_.insert(stream).second) return;
  const std::string line = format(announcement{stream, from});
  stream_lines_bytes_ += line.size();
  out += line;
}

std::uint64_t client::begin_block(std::string& out, std::uint64_t bytes, bool again) {
  ASSERT(welcomed(), "the ingester answers before blocks are sent");
  out += (again ? "AGAIN " : "BLOCK ") + std::to_string(bytes) + '\n';
  in_flight_.push_back(bytes);
  unanswered_bytes_ += bytes;
  return ++sent_;
}

void client::tell(std::string& out, const holdings& h) const {
  if (host_ && host_->hears_holdings) out += format(h);
}

void client::tell(std::string& out, const losses& l) const {
  if (host_ && host_->hears_losses) out += format(l);
}

// Returns true well before the limits, so that the streams of one more block always fit.
bool client::worn() const {
  return streams_.size() > streams_max / 2 || stream_lines_bytes_ > stream_lines_bytes_max / 2;
}

result<std::optional<reply>> client::next() {
  const std::size_t end = heard_.find('\n');
  if (end == heard_.npos) {
    if (heard_.size() >= line_bytes_max) return broken("a reply line is too long");
    return std::optional<reply>();
  }
  const std::string_view line = std::string_view(heard_).substr(0, end);
  auto said = parse_reply(line);
  heard_.erase(0, end + 1);
  if (!said) return broken(said.error().what);
  TRY(apply(*said));
  return std::optional<reply>(std::move(*said));
}

result<> client::apply(const reply& r) {
  if (const auto* w = std::get_if<welcome>(&r)) {
    if (host_ && how_.wants_updates && w->node == host_->node) return {};
    if (host_) return broken("it sent a second welcome message");
    host_ = *w;
    window_ = w->window;
    return {};
  }
  if (std::holds_alternative<refusal>(r)) return {};
  if (!host_) return broken("it did not send a welcome message");
  if (const auto* a = std::get_if<ack>(&r)) return apply_ack(*a);
  if (const auto* n = std::get_if<nak>(&r)) {
    if (n->n <= answered_ || n->n <= refused_ || n->n > sent_) {
      return broken("it refused a block that was not awaiting a reply");
    }
    refused_ = n->n;
  }
  if (std::holds_alternative<bye>(r)) leaving_ = true;
  return {};
}

result<> client::apply_ack(const ack& a) {
  if (a.n <= answered_ || a.n > sent_) {
    return broken("it acknowledged a block that was not awaiting a reply");
  }
  for (; answered_ < a.n; ++answered_) {
    unanswered_bytes_ -= in_flight_.front();
    in_flight_.pop_front();
  }
  return {};
}

}  // namespace oklog::session
