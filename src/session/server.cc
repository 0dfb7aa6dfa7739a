#include "oklog/session/server.h"

#include <algorithm>
#include <utility>

#include "oklog/base/text.h"
#include "session/words.h"

namespace oklog::session {
namespace {

// At most this much memory, the size of a typical full block, is reserved before a block arrives.
constexpr std::uint64_t block_room_first = 128ULL * 1024;

}  // namespace

std::optional<server::event> server::next(std::string_view& bytes) {
  while (!bytes.empty()) {
    std::optional<event> found;
    if (state_ == state::over) {
      bytes = {};
    } else if (state_ == state::lines) {
      found = lines{std::exchange(bytes, {})};
    } else if (state_ == state::block || state_ == state::losses) {
      found = next_block(bytes);
    } else {
      found = next_line(bytes);
    }
    if (found) return found;
  }
  return std::nullopt;
}

std::optional<server::event> server::next_line(std::string_view& bytes) {
  const std::size_t end = bytes.find('\n');
  const std::string_view part = bytes.substr(0, end);
  if (line_.size() + part.size() >= line_bytes_max) {
    return refuse(reason::malformed, "a protocol line is longer than 16 KiB");
  }
  line_ += part;
  if (end == bytes.npos) {
    bytes = {};
    return std::nullopt;
  }
  bytes.remove_prefix(end + 1);
  const std::string whole = std::exchange(line_, {});
  std::string_view line = whole;
  if (line.ends_with('\r')) line.remove_suffix(1);
  return state_ == state::greeting ? greet(line) : obey(line);
}

std::optional<server::event> server::greet(std::string_view line) {
  auto said = parse_greeting(line);
  if (!said) return refuse(reason::malformed, said.error().what);
  state_ = said->enc == encoding::lines ? state::lines : state::commands;
  return std::move(*said);
}

std::optional<server::event> server::obey(std::string_view line) {
  std::string_view rest = line;
  const std::string_view what = take_until(rest, ' ');
  if (what == "STREAM") return announce(line);
  if (what == "BLOCK" || what == "AGAIN") return begin_block(rest, what == "AGAIN");
  if (what == "HELD") return read_holdings(line);
  if (what == "LOSSES") return begin_losses(rest);
  return refuse(reason::malformed, "expected STREAM, BLOCK or AGAIN");
}

std::optional<server::event> server::announce(std::string_view line) {
  auto said = parse_announcement(line);
  if (!said) return refuse(reason::malformed, said.error().what);
  stream_lines_bytes_ += line.size() + 1;
  const auto [known, fresh] = streams_.try_emplace(said->stream, said->from);
  if (!fresh &&
      (known->second.topic != said->from.topic || *known->second.labels != *said->from.labels)) {
    return refuse(reason::malformed, "the topic and labels of a stream cannot change");
  }
  if (streams_.size() > streams_max || stream_lines_bytes_ > stream_lines_bytes_max) {
    return refuse(reason::too_large, "this session has too many streams. Start another session");
  }
  return std::nullopt;
}

std::optional<server::event> server::read_holdings(std::string_view line) {
  auto said = parse_holdings(line);
  if (!said) return refuse(reason::malformed, said.error().what);
  return std::move(*said);
}

std::optional<server::event> server::begin_block(std::string_view size, bool again) {
  const auto bytes = read_number(size, "a block's size");
  if (!bytes) return refuse(reason::malformed, bytes.error().what);
  if (*bytes == 0) return refuse(reason::malformed, "the block is empty");
  if (*bytes > wire_block_bytes_max) {
    return refuse(reason::too_large,
                  "the block is larger than " + std::to_string(wire_block_bytes_max) + " bytes");
  }
  block_.n = ++blocks_;
  block_.again = again;
  block_.bytes.reserve(std::min(*bytes, block_room_first));
  block_left_ = *bytes;
  state_ = state::block;
  return std::nullopt;
}

std::optional<server::event> server::begin_losses(std::string_view size) {
  const std::uint64_t bytes = parse_number<std::uint64_t>(size).value_or(0);
  if (bytes == 0 || bytes > losses_bytes_max) {
    return refuse(reason::malformed, "the size of LOSSES must be from 1 byte to 256 KiB");
  }
  block_left_ = bytes;
  state_ = state::losses;
  return std::nullopt;
}

std::optional<server::event> server::next_block(std::string_view& bytes) {
  const std::size_t size = std::min<std::uint64_t>(block_left_, bytes.size());
  block_.bytes += bytes.substr(0, size);
  bytes.remove_prefix(size);
  block_left_ -= size;
  if (block_left_ > 0) return std::nullopt;
  block whole = std::exchange(block_, {});
  if (std::exchange(state_, state::commands) == state::block) return whole;
  auto said = parse_losses(whole.bytes);
  if (!said) return refuse(reason::malformed, said.error().what);
  return std::move(*said);
}

server::event server::refuse(reason why, std::string text) {
  state_ = state::over;
  return refusal{static_cast<unsigned>(why), std::move(text), 0};
}

const origin* server::find(std::uint64_t stream) const {
  const auto found = streams_.find(stream);
  return found == streams_.end() ? nullptr : &found->second;
}

std::string answers::take() {
  std::string out = std::exchange(refusals_, {});
  if (kept_ > said_) {
    out += format(reply(ack{kept_}));
    said_ = kept_;
  }
  return out;
}

}  // namespace oklog::session
