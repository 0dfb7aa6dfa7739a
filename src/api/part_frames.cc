#include "oklog/api/part_frames.h"

#include "oklog/base/bytes.h"
#include "oklog/query/gap_json.h"
#include "oklog/query/older_sentences.h"
#include "oklog/segment/block.h"

namespace oklog::api {
namespace {

constexpr std::size_t head_bytes = 5;
// In an `unread` frame, this window means that the shard is a `gap_kind`. Such a frame is never
// about a store's partition, so older nodes ignore both numbers.
constexpr std::uint64_t window_before_kind = ~std::uint64_t{0};
constexpr std::size_t unread_head_bytes = 28;

}  // namespace

void append_frame(std::string& out, part_kind kind, std::string_view bytes) {
  put_int(out, static_cast<std::uint8_t>(kind));
  put_int(out, static_cast<std::uint32_t>(bytes.size()));
  out.append(bytes);
}

std::string block_frame(const batch& records, part_kind kind) {
  const encoded_block block = encode_block(records, block_compression_level);
  std::string out;
  out.reserve(head_bytes + block.bytes.size());
  append_frame(out, kind, block.bytes);
  return out;
}

std::uint32_t records_in_block(std::string_view bytes) {
  if (bytes.size() < block_probe_bytes) return 0;
  const auto header = read_block_header(bytes.substr(0, header_frame_size(bytes)), 0);
  return header ? header->records : 0;
}

std::string pack_unread(const unread_part& part) {
  std::string out;
  const bool has_kind = part.kind != gap_kind::unreadable;
  put_int(out, has_kind ? window_before_kind : part.where.window);
  put_int(out, has_kind ? static_cast<std::uint32_t>(part.kind) : part.where.shard);
  put_int(out, part.from.hi);
  put_int(out, part.from.lo);
  out.append(part.why);
  return out;
}

result<unread_part> parse_unread(std::string_view bytes) {
  if (bytes.size() < unread_head_bytes) {
    return fail(errc::corruption, "its response is invalid because a partition has no name");
  }
  unread_part part;
  part.where.window = get_int<std::uint64_t>(bytes.data());
  part.where.shard = get_int<std::uint32_t>(bytes.data() + 8);
  part.from = {get_int<std::uint64_t>(bytes.data() + 12),
               get_int<std::uint64_t>(bytes.data() + 20)};
  part.why = std::string(bytes.substr(unread_head_bytes));
  if (part.where.window == window_before_kind) {
    part.kind = gap_kind_numbered(std::exchange(part.where, {}).shard);
  } else if (const gap_kind kind = older_gap(part.why).kind; kind != gap_kind::other) {
    part.kind = kind;
  }
  return part;
}

std::string pack_reached(const ulid& id) {
  std::string out;
  put_int(out, id.hi);
  put_int(out, id.lo);
  return out;
}

std::optional<ulid> parse_reached(std::string_view bytes) {
  if (bytes.size() != sizeof(ulid)) return std::nullopt;
  return ulid{get_int<std::uint64_t>(bytes.data()), get_int<std::uint64_t>(bytes.data() + 8)};
}

std::string pack_stops(const std::vector<neighbour_stop>& stops) {
  std::string out;
  for (const neighbour_stop& stop : stops) {
    put_int(out, stop.ask);
    put_int(out, static_cast<std::uint8_t>(stop.side));
    out += pack_reached(stop.id);
  }
  return out;
}

result<std::vector<neighbour_stop>> parse_stops(std::string_view bytes) {
  std::vector<neighbour_stop> stops;
  for (bytes_reader in(bytes); !in.at_end();) {
    neighbour_stop& stop = stops.emplace_back();
    stop.ask = in.take_int<std::uint32_t>();
    stop.side = in.take_int<std::uint8_t>() == 0 ? context_side::before : context_side::after;
    stop.id.hi = in.take_int<std::uint64_t>();
    stop.id.lo = in.take_int<std::uint64_t>();
    if (!in.ok()) return fail(errc::corruption, "its response has an invalid list of positions");
  }
  return stops;
}

std::string pack_late_tally(const late_tally& tally) {
  std::string out;
  put_int(out, tally.lines);
  put_int(out, tally.oldest_ms);
  put_int(out, tally.newest_ms);
  put_int(out, tally.unchecked_ms);
  return out;
}

result<late_tally> parse_late_tally(std::string_view bytes) {
  bytes_reader in(bytes);
  late_tally tally;
  tally.lines = in.take_int<std::uint64_t>();
  tally.oldest_ms = in.take_int<std::uint64_t>();
  tally.newest_ms = in.take_int<std::uint64_t>();
  tally.unchecked_ms = in.take_int<std::uint64_t>();
  if (!in.ok() || std::max({tally.oldest_ms, tally.newest_ms, tally.unchecked_ms}) > ulid::ms_max) {
    return fail(errc::corruption, "its response has an invalid count of late lines");
  }
  return tally;
}

std::string pack_given(std::uint64_t before_ms) {
  std::string out;
  put_int(out, before_ms);
  return out;
}

std::optional<std::uint64_t> parse_given(std::string_view bytes) {
  if (bytes.size() != sizeof(std::uint64_t)) return std::nullopt;
  return get_int<std::uint64_t>(bytes.data());
}

result<std::optional<part_frame>> part_reader::next() {
  const std::string_view rest = std::string_view(in_).substr(at_);
  if (ended_ && !rest.empty())
    return fail(errc::corruption,
                "its response is invalid because it has data after the end marker");
  if (rest.empty()) return std::optional<part_frame>{};
  const auto kind = get_int<std::uint8_t>(rest.data());
  const bool known = kind >= 1 && kind <= static_cast<std::uint8_t>(part_kind::late_tally);
  const bool in_order = (kind == static_cast<std::uint8_t>(part_kind::begun)) == !begun_;
  if (!known || !in_order)
    return fail(errc::corruption, "its response is invalid because frames are out of order");
  if (rest.size() < head_bytes) return std::optional<part_frame>{};
  const auto size = get_int<std::uint32_t>(rest.data() + 1);
  if (size > part_frame_bytes_max)
    return fail(errc::corruption, "its response is invalid because a frame is too large");
  if (rest.size() - head_bytes < size) return std::optional<part_frame>{};
  part_frame frame{static_cast<part_kind>(kind), std::string(rest.substr(head_bytes, size))};
  at_ += head_bytes + size;
  begun_ = true;
  ended_ = frame.kind == part_kind::end;
  if (at_ == in_.size() || at_ > part_block_bytes) {
    in_.erase(0, at_);
    at_ = 0;
  }
  return std::optional(std::move(frame));
}

}  // namespace oklog::api
