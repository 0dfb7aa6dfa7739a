#include "input/file/file_state.h"

#include <algorithm>

#include "oklog/base/hash.h"
#include "oklog/base/text.h"

namespace oklog::input {
namespace {

constexpr std::string_view version = "1";
constexpr std::size_t latest_notes = 4;
constexpr std::size_t notes_max = 14;
constexpr std::uint64_t note_every_ms = 6'000;
constexpr std::uint64_t notes_kept_ms = 60'000;

void put_number(std::string& out, std::uint64_t n) {
  out += std::to_string(n);
  out += ' ';
}

// Parses a list of space-terminated numbers, followed by strings whose lengths were in that list.
class state_reader {
 public:
  explicit state_reader(std::string_view text) : rest_(text) {}

  template <class Number>
  void read(Number& out) {
    const std::optional<Number> n = take_number<Number>(rest_);
    ok_ = ok_ && n && rest_.starts_with(' ');
    if (!ok_) return;
    out = *n;
    rest_.remove_prefix(1);
  }
  void read_flag(bool& out) {
    unsigned n = 0;
    read(n);
    out = n != 0;
  }
  void read_hash(text_hash& out) {
    read(out.bytes);
    read(out.hash);
  }
  void read_text(std::string& out, std::size_t size) {
    ok_ = ok_ && size <= rest_.size();
    if (!ok_) return;
    out = rest_.substr(0, size);
    rest_.remove_prefix(size);
  }
  bool ok() const { return ok_; }
  bool at_end() const { return ok_ && rest_.empty(); }

 private:
  std::string_view rest_;
  bool ok_ = true;
};

// Version 0.6.0 rejects a state with further fields, but ignores a checkpoint at offset 0 that is
// followed by another. Such checkpoints therefore hold the log formats.
std::vector<file_checkpoint> notes_with_formats(const file_state& s) {
  std::vector<file_checkpoint> notes;
  for (std::uint32_t i = 0; i < s.log_formats.size() && !s.notes.empty(); ++i) {
    const saved_format& saved = s.log_formats[i].saved();
    if (saved != saved_format()) notes.push_back({0, {i + 1, saved.name_hash}, saved.searched});
  }
  notes.insert(notes.end(), s.notes.begin(), s.notes.end());
  return notes;
}

}  // namespace

bool text_hash::fits(std::string_view text) const {
  return text.size() == bytes && xxh3_64(text) == hash;
}

text_hash hash_of(std::string_view text) {
  return {static_cast<std::uint32_t>(text.size()), xxh3_64(text)};
}

void file_state::note(std::string_view before, std::uint64_t ms) {
  const std::string_view end = before.substr(before.size() - std::min(before.size(), known_bytes));
  std::erase_if(notes, [&](const file_checkpoint& n) { return n.offset >= offset; });
  notes.push_back({offset, hash_of(end), ms});
  // Thin out the older checkpoints to one every few seconds.
  while (notes.size() > latest_notes) {
    const std::size_t older = notes.size() - latest_notes;
    const bool stale = notes.front().ms + notes_kept_ms < ms;
    if (stale || notes.size() > notes_max) {
      notes.erase(notes.begin());
    } else if (older > 1 && notes[older - 1].ms < notes[older - 2].ms + note_every_ms) {
      notes.erase(notes.begin() + static_cast<std::ptrdiff_t>(older) - 1);
    } else {
      break;
    }
  }
}

std::string to_text(const file_state& s) {
  std::string out(version);
  out += ' ';
  for (const std::uint64_t n : {s.device, s.inode, s.booted, s.modified, s.offset}) {
    put_number(out, n);
  }
  put_number(out, s.ahead_stream);
  put_number(out, s.ahead);
  put_number(out, s.within_line ? 1 : 0);
  put_number(out, s.complete ? 1 : 0);
  put_number(out, static_cast<std::uint64_t>(s.format));
  put_number(out, s.dates.code());
  out += std::to_string(s.dates.minutes) + ' ';
  put_number(out, s.dates.last);
  put_number(out, s.head.bytes);
  put_number(out, s.head.hash);
  const std::vector<file_checkpoint> notes = notes_with_formats(s);
  put_number(out, notes.size());
  for (const file_checkpoint& n : notes) {
    for (const std::uint64_t part :
         {n.offset, std::uint64_t{n.before.bytes}, n.before.hash, n.ms}) {
      put_number(out, part);
    }
  }
  put_number(out, s.place.size());
  put_number(out, s.source.size());
  out += s.place + s.source;
  if (s.taken == taken_start{}) return out;
  for (const text_hash& taken : s.taken) {
    put_number(out, taken.bytes);
    put_number(out, taken.hash);
  }
  return out;
}

result<file_state> parse_file_state(std::string_view text) {
  file_state s;
  state_reader in(text);
  unsigned of_version = 0;
  in.read(of_version);
  for (std::uint64_t* n : {&s.device, &s.inode, &s.booted, &s.modified, &s.offset}) in.read(*n);
  in.read(s.ahead_stream);
  in.read(s.ahead);
  in.read_flag(s.within_line);
  in.read_flag(s.complete);
  unsigned format = 0;
  in.read(format);
  unsigned dates = 0;
  int minutes = 0;
  in.read(dates);
  in.read(minutes);
  s.dates.set_code(dates, minutes);
  in.read(s.dates.last);
  in.read_hash(s.head);
  std::size_t notes = 0;
  in.read(notes);
  for (std::size_t i = 0; i < notes && in.ok(); ++i) {
    file_checkpoint n;
    in.read(n.offset);
    in.read_hash(n.before);
    in.read(n.ms);
    if (n.offset == 0 && n.before.bytes > 0 && n.before.bytes <= s.log_formats.size()) {
      s.log_formats[n.before.bytes - 1] = stream_format({n.before.hash, n.ms});
    } else {
      s.notes.push_back(n);
    }
  }
  std::size_t place = 0;
  std::size_t source = 0;
  in.read(place);
  in.read(source);
  in.read_text(s.place, place);
  in.read_text(s.source, source);
  if (!in.at_end()) {
    for (text_hash& taken : s.taken) in.read_hash(taken);
  }
  const bool known = of_version == 1 && format <= static_cast<unsigned>(file_format::cri);
  if (!in.at_end() || !known) {
    return fail(errc::corruption, "the saved position of a file cannot be read");
  }
  s.format = static_cast<file_format>(format);
  return s;
}

}  // namespace oklog::input
