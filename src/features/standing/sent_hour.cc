#include "features/standing/sent_hour.h"

#include <algorithm>
#include <utility>

#include "oklog/base/window.h"

namespace oklog::standing {
namespace {

constexpr std::size_t looks_kept = 8;
constexpr std::size_t others_max = 16;  // Limits conflicting ID ranges. Excess ones are resent.

// Returns true if the stream appears to be a counting stream (sent_hour.h). Hash-based numbers pass
// only if two hashes agree in 20 bits, and cause harm only if two further hashes also agree.
bool goes_on_counting(stream_position& at, std::uint64_t sequence) {
  const std::uint64_t apart = sequence > at.last ? sequence - at.last : at.last - sequence;
  const bool crossed = (sequence >> key_shift) != (at.last >> key_shift);
  const bool counts =
      at.seen && apart < near_max ? at.counts || crossed : (sequence >> key_shift) == 0;
  at = {sequence, true, counts && sequence != 0};
  return at.counts;
}

}  // namespace

bool sent_hour::stream_ids::has(std::uint64_t sequence, std::uint32_t ms) const {
  return counted.has(sequence, ms) ||
         std::any_of(others.begin(), others.end(),
                     [&](const spans& s) { return s.has(sequence, ms); });
}

void sent_hour::stream_ids::merge(const spans& theirs) {
  if (theirs.all().empty() || counted.merge(theirs.all())) return;
  repeats = true;
  const bool merged =
      std::any_of(others.begin(), others.end(), [&](spans& s) { return s.merge(theirs.all()); });
  if (!merged && others.size() < others_max) others.push_back(theirs);
}

std::uint32_t sent_hour::offset(const ulid& id) const {
  return static_cast<std::uint32_t>(id.ms() - hour_ * window_ms);
}

ulid sent_hour::id_of(std::uint64_t stream, std::uint64_t sequence, std::uint64_t ms) const {
  return ulid::make(hour_ * window_ms + ms, stream, sequence);
}

std::uint32_t sent_hour::add_to(stream_ids& s, ulid first, std::uint32_t count) {
  settled_ = false;
  std::uint32_t fresh = 0;
  for (; count > 0; --count, ++first.lo) {
    if (go_on(s, first, count)) {
      fresh += count;
      break;
    }
    fresh += add_one(s, first) ? 1 : 0;
  }
  size_ += fresh;
  return fresh;
}

// This fast path adds the whole run if it continues the previous run and cannot contain known IDs.
bool sent_hour::go_on(stream_ids& s, const ulid& first, std::uint32_t count) {
  if (dated_.meets(first, count)) return false;
  if (!s.repeats && s.counted.extend(first.seq(), count, offset(first))) {
    s.place = {first.seq() + count - 1, true, true};
    return true;
  }
  // Use the slow path at a multiple of 2^20, because crossing one identifies a counting stream.
  const std::uint64_t last = first.seq() + count - 1;
  if (s.place.counts || s.place.last >> key_shift != last >> key_shift) return false;
  if (!s.counted.all().empty() || !dated_.extend(first, count)) return false;
  s.place.last = last;
  return true;
}

bool sent_hour::add_one(stream_ids& s, const ulid& id) {
  spans::answer answer = spans::answer::apart;
  if (!s.repeats && goes_on_counting(s.place, id.seq())) {
    answer = s.counted.add(id.seq(), offset(id));
    s.repeats = answer == spans::answer::repeats;
  } else if (s.has(id.seq(), offset(id))) {
    answer = spans::answer::known;
  }
  if (answer == spans::answer::known) return false;
  return answer == spans::answer::added ? !dated_.has(id) : dated_.add(id);
}

bool sent_hour::has(const ulid& id) const {
  const auto at = streams_.find(id.stream());
  return (at != streams_.end() && at->second.has(id.seq(), offset(id))) || dated_.has(id);
}

std::uint32_t sent_hour::missing(const ulid& first, std::uint32_t count) const {
  const auto at = streams_.find(first.stream());
  const bool dated = dated_.meets(first, count);
  if (at == streams_.end() && !dated) return count;
  if (at != streams_.end() && at->second.others.empty()) {
    const spans::share there = at->second.counted.share_of(first.seq(), count, offset(first));
    if (there == spans::share::all) return 0;
    if (there == spans::share::none && !dated) return count;
  }
  std::uint32_t left = 0;
  for (std::uint32_t i = 0; i < count; ++i) left += has({first.hi, first.lo + i}) ? 0 : 1;
  return left;
}

void sent_hour::add_rows(std::uint64_t stream, const std::vector<span>& from,
                         std::vector<id_row>& to) const {
  for (const span& s : from) {
    for (std::uint64_t first = s.first; first < s.end;) {
      const std::uint64_t count = std::min<std::uint64_t>(s.end - first, UINT32_MAX);
      to.push_back({id_of(stream, first, s.lowest), static_cast<std::uint32_t>(count)});
      first += count;
    }
  }
}

void sent_hour::set_dated(std::vector<id_row> rows) {
  std::sort(rows.begin(), rows.end(),
            [](const id_row& a, const id_row& b) { return a.first < b.first; });
  dated_ = {};
  dated_.merge(rows);
}

void sent_hour::merge(const sent_hour& other) {
  std::vector<id_row> dated = dated_.all();
  const std::vector<id_row> more = other.dated_.all();
  dated.insert(dated.end(), more.begin(), more.end());
  set_dated(std::move(dated));
  for (const auto& [stream, theirs] : other.streams_) {
    stream_ids& mine = streams_[stream];
    if (!mine.place.seen || (theirs.place.counts && theirs.place.last > mine.place.last))
      mine.place = theirs.place;
    mine.repeats = mine.repeats || theirs.repeats;
    mine.merge(theirs.counted);
    for (const spans& s : theirs.others) mine.merge(s);
  }
  for (const hash128& digest : other.looked_at_) note_looked_at(digest);
  settled_ = false;
  settle();
}

// Moves the IDs of streams that turned out to be counting streams from `dated_` to `counted`.
void sent_hour::settle() {
  if (std::exchange(settled_, true)) return;
  std::unordered_map<std::uint64_t, std::vector<span>> counted;
  std::vector<id_row> dated;
  std::size_t streams = 0;
  for (const auto& [stream, s] : streams_) streams += s.counted.all().empty() ? 0 : 1;
  const std::vector<id_row> rows = streams == 0 ? std::vector<id_row>{} : dated_.all();
  for (const id_row& row : rows) {
    const auto at = streams_.find(row.first.stream());
    const std::uint64_t first = row.first.seq();
    const std::uint32_t ms = offset(row.first);
    if (at == streams_.end() || at->second.counted.all().empty()) {
      dated.push_back(row);
    } else {
      counted[at->first].push_back({first, first + row.count, ms, ms});
    }
  }
  for (auto& [stream, its] : counted) {
    stream_ids& s = streams_.at(stream);
    const std::vector<span> near = s.counted.take_near(its);
    add_rows(stream, its, dated);
    if (!s.repeats && s.counted.merge(near)) continue;
    s.repeats = true;
    add_rows(stream, near, dated);
  }
  if (!counted.empty()) set_dated(std::move(dated));
  size_ = dated_.size();
  for (const auto& [stream, s] : streams_) {
    size_ += s.counted.size();
    for (const spans& o : s.others) size_ += o.size();
  }
}

void sent_hour::note_looked_at(const hash128& digest) {
  std::erase(looked_at_, digest);
  if (looked_at_.size() == looks_kept) looked_at_.erase(looked_at_.begin());
  looked_at_.push_back(digest);
}

bool sent_hour::looked_at(const hash128& digest) const {
  return std::find(looked_at_.begin(), looked_at_.end(), digest) != looked_at_.end();
}

std::optional<stream_position> sent_hour::place(std::uint64_t stream) const {
  const auto at = streams_.find(stream);
  if (at == streams_.end()) return std::nullopt;
  return at->second.place;
}

std::size_t sent_hour::memory() const {
  constexpr std::size_t map_node = 32;  // Overhead per map entry, including its hash bucket.
  std::size_t bytes = sizeof(*this) + dated_.memory();
  for (const auto& [stream, s] : streams_) bytes += map_node + sizeof(s) + s.counted.memory();
  return bytes;
}

// An hour is encoded in three sections. Most numbers are varint deltas from the previous value.
// 1. The digests take 16 bytes each.
// 2. The counting streams follow in ascending order. Each of their ranges has its gap from the
//    previous range, its count with a flag for spanning several milliseconds, its lowest ms, and
//    the distance to its highest ms.
// 3. The `id_row`s follow in order. Each has its ms, a back-reference to its push request, and
//    its count with a flag for continuing that request (otherwise, the distance from its position).
//    Reference 0 introduces a request: its stream's index (or 0 and the stream's ID) and its key.

namespace {

constexpr std::size_t stream_bytes = 5;
constexpr std::size_t key_bytes = 3;
constexpr std::uint64_t same_stream_max = 64;
constexpr std::uint64_t looks_read_max = 256;  // A later version may keep more digests.

std::int64_t step(std::uint64_t from, std::uint64_t to) {
  return static_cast<std::int64_t>(to - from);
}

using origin_numbers = std::unordered_map<std::uint64_t, std::size_t>;

struct request_position {
  std::uint64_t stream = 0;
  std::uint64_t next = 0;  // sequence
};

void put_fixed_int(std::string& to, std::uint64_t value, std::size_t bytes) {
  for (std::size_t i = 0; i < bytes; ++i) to.push_back(static_cast<char>(value >> (8 * i)));
}

std::uint64_t take_fixed_int(bytes_reader& from, std::size_t bytes) {
  std::uint64_t value = 0;
  for (std::size_t i = 0; i < bytes; ++i)
    value |= std::uint64_t{from.take_int<std::uint8_t>()} << (8 * i);
  return value;
}

void put_spans(std::string& to, const std::vector<span>& all) {
  put_varint(to, all.size());
  span last;
  for (const span& s : all) {
    const bool several = s.highest > s.lowest;
    put_varint(to, s.first - last.end);
    put_varint(to, (s.end - s.first) << 1 | (several ? 1 : 0));
    put_varint(to, zigzag(step(last.lowest, s.lowest)));
    if (several) put_varint(to, s.highest - s.lowest);
    last = s;
  }
}

bool take_spans(bytes_reader& from, spans& to) {
  const std::uint64_t spans = from.take_varint();
  span last;
  for (std::uint64_t i = 0; i < spans; ++i) {
    const std::uint64_t gap = from.take_varint();
    const std::uint64_t counted = from.take_varint();
    const std::uint64_t lowest =
        last.lowest + static_cast<std::uint64_t>(unzigzag(from.take_varint()));
    const std::uint64_t more = (counted & 1) != 0 ? from.take_varint() : 0;
    const std::uint64_t count = counted >> 1;
    if (!from.ok() || count == 0 || gap > ulid::seq_max || count > ulid::seq_max) return false;
    if (lowest >= window_ms || more >= window_ms - lowest) return false;
    const std::uint64_t first = last.end + gap;
    if (first == 0 || first + count > ulid::seq_max + 1) return false;
    last = {first, first + count, static_cast<std::uint32_t>(lowest),
            static_cast<std::uint32_t>(lowest + more)};
    to.append(last);
  }
  return spans > 0;
}

}  // namespace

std::string sent_hour::encode() {
  settle();
  std::string out;
  put_varint(out, looked_at_.size());
  for (const hash128& digest : looked_at_) {
    put_int(out, digest.hi);
    put_int(out, digest.lo);
  }
  encode_counted(out);
  encode_dated(out);
  return out;
}

void sent_hour::encode_counted(std::string& to) const {
  std::vector<std::pair<std::uint64_t, const spans*>> all;
  for (const auto& [stream, s] : streams_) {
    if (!s.counted.all().empty()) all.emplace_back(stream, &s.counted);
    for (const spans& o : s.others) all.emplace_back(stream, &o);
  }
  std::stable_sort(all.begin(), all.end(),
                   [](const auto& a, const auto& b) { return a.first < b.first; });
  put_varint(to, all.size());
  std::uint64_t before = 0;
  for (const auto& [stream, its] : all) {
    put_varint(to, stream - before);
    before = stream;
    put_spans(to, its->all());
  }
}

bool sent_hour::decode_counted(bytes_reader& from) {
  const std::uint64_t all = from.take_varint();
  std::uint64_t stream = 0;
  std::uint64_t same = 0;
  for (std::uint64_t n = 0; n < all && from.ok(); ++n) {
    const std::uint64_t further = from.take_varint();
    if (further > ulid::stream_max - stream) return false;
    same = further == 0 ? same + 1 : 0;
    if (same > same_stream_max) return false;
    stream += further;
    spans its;
    if (!take_spans(from, its)) return false;
    stream_ids& to = streams_[stream];
    if (!to.place.seen) to.place = {its.all().back().end - 1, true, true};
    to.merge(its);
  }
  return from.ok();
}

void sent_hour::encode_dated(std::string& to) const {
  const std::vector<id_row> rows = dated_.all();
  origin_numbers streams;
  origin_numbers requests;
  std::vector<std::uint64_t> next;  // The next sequence number of each push request.
  put_varint(to, rows.size());
  std::uint32_t ms = 0;
  for (const id_row& row : rows) {
    put_varint(to, offset(row.first) - ms);
    ms = offset(row.first);
    const std::uint64_t stream = row.first.stream();
    const std::uint64_t first = row.first.seq();
    const std::uint64_t key = first >> key_shift;
    const auto [request, is_new] = requests.try_emplace(stream << key_shift | key, next.size());
    put_varint(to, is_new ? 0 : next.size() - request->second);
    if (is_new) {
      const auto [known, unheard_of] = streams.try_emplace(stream, streams.size() + 1);
      put_varint(to, unheard_of ? 0 : known->second);
      if (unheard_of) put_fixed_int(to, stream, stream_bytes);
      put_fixed_int(to, key, key_bytes);
      next.push_back(key << key_shift);
    }
    std::uint64_t& at = next[request->second];
    const bool goes_on = at == first;
    put_varint(to, std::uint64_t{row.count} << 1 | (goes_on ? 1 : 0));
    if (!goes_on) put_varint(to, zigzag(step(at, first)));
    at = first + row.count;
  }
}

bool sent_hour::decode_dated(bytes_reader& from) {
  const std::uint64_t rows = from.take_varint();
  std::vector<std::uint64_t> streams;
  std::vector<request_position> requests;
  std::uint64_t ms = 0;
  std::optional<ulid> last;
  for (std::uint64_t n = 0; n < rows && from.ok(); ++n) {
    const std::uint64_t later = from.take_varint();
    if (later >= window_ms - ms) return false;
    ms += later;
    std::uint64_t back = from.take_varint();
    if (back > requests.size()) return false;
    if (back == 0) {
      const std::uint64_t stream = from.take_varint();
      if (stream > streams.size()) return false;
      if (stream == 0) streams.push_back(take_fixed_int(from, stream_bytes));
      const std::uint64_t key = take_fixed_int(from, key_bytes) << key_shift;
      requests.push_back({stream == 0 ? streams.back() : streams[stream - 1], key});
      back = 1;
    }
    auto& [stream, next] = requests[requests.size() - back];
    const std::uint64_t counted = from.take_varint();
    if ((counted & 1) == 0) next += static_cast<std::uint64_t>(unzigzag(from.take_varint()));
    const std::uint64_t count = counted >> 1;
    if (!from.ok() || count == 0 || count > UINT32_MAX) return false;
    if (next > ulid::seq_max || count > ulid::seq_max + 1 - next) return false;
    const id_row row{id_of(stream, next, ms), static_cast<std::uint32_t>(count)};
    if (last && row.first <= *last) return false;
    next += count;
    last = id_of(stream, next - 1, ms);
    dated_.append(row);
  }
  return from.ok();
}

std::optional<sent_hour> sent_hour::decode(std::uint64_t hour, std::string_view bytes) {
  bytes_reader from(bytes);
  sent_hour out(hour);
  const std::uint64_t looks = from.take_varint();
  if (looks > looks_read_max) return std::nullopt;
  for (std::uint64_t i = 0; i < looks; ++i) {
    const auto hi = from.take_int<std::uint64_t>();
    out.note_looked_at({hi, from.take_int<std::uint64_t>()});
  }
  if (!out.decode_counted(from) || !out.decode_dated(from) || !from.at_end()) return std::nullopt;
  out.settled_ = false;
  out.settle();
  return out;
}

}  // namespace oklog::standing
