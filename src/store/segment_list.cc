#include "oklog/store/segment_list.h"

#include <algorithm>
#include <map>
#include <optional>

#include "oklog/base/hash.h"
#include "oklog/base/text.h"
#include "oklog/segment/directory.h"
#include "oklog/segment/names.h"

namespace oklog {
namespace {

constexpr std::string_view list_begin = "oklog store segments, start ";
constexpr std::string_view list_end = "hash ";
constexpr std::uint64_t note_bytes_max = 256 << 20;
constexpr std::size_t fields_max = 4;

std::string line_of(const listed_segment& s) {
  return s.name + " " + std::to_string(s.records) + " " + format(s.min) + " " + format(s.max) +
         "\n";
}

std::string hash_line(std::string_view before) {
  return std::string(list_end) + std::to_string(xxh3_64(before)) + "\n";
}

std::optional<listed_segment> segment_of(std::string_view line) {
  std::vector<std::string_view> fields;
  while (!line.empty() && fields.size() <= fields_max) {
    fields.push_back(take_until(line, ' '));
  }
  if (fields.size() != fields_max || !parse_store_name(fields[0])) return std::nullopt;
  const auto records = parse_number<std::uint64_t>(fields[1]);
  const auto min = parse_ulid(fields[2]);
  const auto max = parse_ulid(fields[3]);
  if (!records || !min || !max) return std::nullopt;
  return listed_segment{std::string(fields[0]), *records, *min, *max};
}

std::string time_of(const ulid& id) {
  return format_rfc3339(from_unix_ms(static_cast<std::int64_t>(id.ms())));
}

std::string note_text(const std::vector<listed_segment>& missing) {
  std::string text =
      "The files of these segments were gone when the store was started. Stop the node and put "
      "them back where they were; or, to accept that their records are lost, remove this file.\n"
      "name, records, lowest id, highest id:\n";
  for (const listed_segment& s : missing) text += line_of(s);
  return text;
}

}  // namespace

listed_segment listed(const store_segment& s) {
  return {s.name, s.footer.digest.count, s.footer.min, s.footer.max};
}

std::string in_words(const listed_segment& s) {
  return s.name + ": " + std::to_string(s.records) + (s.records == 1 ? " record" : " records") +
         " from " + time_of(s.min) + " to " + time_of(s.max);
}

std::string to_text(const segment_inventory& list) {
  std::string text = std::string(list_begin) + std::to_string(list.starts) + "\n";
  for (const listed_segment& s : list.segments) text += line_of(s);
  return text + hash_line(text);
}

result<segment_inventory> parse_segment_list(std::string_view text) {
  const error wrong = fail(errc::corruption, "the list of segments is damaged");
  const std::size_t last = text.size() < 2 ? text.npos : text.rfind('\n', text.size() - 2);
  if (last == text.npos || text.substr(last + 1) != hash_line(text.substr(0, last + 1))) {
    return wrong;
  }
  std::string_view rest = text.substr(0, last + 1);
  std::string_view head = take_until(rest, '\n');
  if (!head.starts_with(list_begin)) return wrong;
  const auto starts = parse_number<std::uint64_t>(head.substr(list_begin.size()));
  if (!starts) return wrong;
  segment_inventory list{*starts, {}};
  while (!rest.empty()) {
    auto s = segment_of(take_until(rest, '\n'));
    if (!s) return wrong;
    list.segments.push_back(std::move(*s));
  }
  return list;
}

std::vector<listed_segment> find_missing(const segment_inventory& list,
                                         const std::set<std::string>& present,
                                         const std::vector<segment_ptr>& live) {
  std::vector<listed_segment> missing;
  std::set<std::string_view> known;
  for (const listed_segment& s : list.segments) {
    known.insert(s.name);
    if (!present.contains(s.name)) missing.push_back(s);
  }
  if (missing.empty()) return missing;
  std::map<partition, std::vector<segment_ptr>> younger;
  std::set<std::string_view> alive;
  for (const segment_ptr& s : live) {
    alive.insert(s->name);
    if (!known.contains(s->name)) younger[s->footer.partition].push_back(s);
  }
  // A missing segment may have been merged into another that has since been moved to the trash.
  std::set<partition> gone_since;
  for (const std::string& name : present) {
    const auto parsed = parse_store_name(name);
    const bool gone = parsed && !known.contains(name) && !alive.contains(name);
    // An unfinished file cannot have replaced anything yet.
    if (gone && parsed->state != segment_state::active) gone_since.insert(parsed->partition);
  }
  // Check each missing segment separately, because merging drops duplicates from the total count.
  std::erase_if(missing, [&](const listed_segment& gone) {
    const partition where = parse_store_name(gone.name)->partition;
    if (gone_since.contains(where)) return true;
    std::uint64_t records = 0;
    for (const segment_ptr& s : younger[where]) {
      const store_footer& f = s->footer;
      if (f.min <= gone.max && gone.min <= f.max) records += f.digest.count;
    }
    return records >= gone.records;
  });
  return missing;
}

result<> write_missing(env::filesystem& fs, const std::string& dir,
                       const std::vector<listed_segment>& missing) {
  TRY_LET(const std::string note, free_in_quarantine(fs, dir, missing_name));
  return env::write_file(fs, dir + "/quarantine", note, note_text(missing));
}

bool is_missing_note(std::string_view name) {
  if (!name.starts_with(missing_name)) return false;
  name.remove_prefix(std::string_view(missing_name).size());
  return name.empty() || (name.front() == '.' && parse_number<std::uint64_t>(name.substr(1)));
}

result<std::vector<listed_segment>> read_missing(env::filesystem& fs, const std::string& dir,
                                                 const std::string& note) {
  TRY_LET(const std::string text, env::read_file(fs, dir + "/quarantine/" + note, note_bytes_max));
  std::vector<listed_segment> missing;
  std::string_view rest = text;
  while (!rest.empty()) {
    auto s = segment_of(take_until(rest, '\n'));
    if (s) missing.push_back(std::move(*s));
  }
  return missing;
}

result<> settle_missing(env::filesystem& fs, const std::string& dir,
                        const std::function<bool(const listed_segment&)>& settled) {
  const std::string quarantine = dir + "/quarantine";
  const auto lying = fs.list(quarantine);
  if (!lying && lying.error().code == errc::not_found) return {};
  if (!lying) return lying.error();
  for (const env::dir_entry& e : *lying) {
    if (!is_missing_note(e.name)) continue;
    TRY_LET(std::vector<listed_segment> missing, read_missing(fs, dir, e.name));
    if (std::erase_if(missing, settled) == 0) continue;
    if (!missing.empty()) {
      TRY(env::write_file(fs, quarantine, e.name, note_text(missing)));
      continue;
    }
    TRY(fs.remove(quarantine + "/" + e.name));
    TRY(fs.sync_dir(quarantine));
  }
  return {};
}

segment_list_job::segment_list_job(env::filesystem& fs, std::string dir, std::uint64_t starts,
                                   std::vector<segment_ptr> live,
                                   std::vector<listed_segment> missing)
    : fs_(&fs),
      dir_(std::move(dir)),
      starts_(starts),
      live_(std::move(live)),
      missing_(std::move(missing)) {}

void segment_list_job::run() {
  done_ = write();
  if (replaced_.empty()) return;
  const result<> deleted = delete_replaced();
  if (deleted) return;
  for (const std::string& name : replaced_) undeleted_.emplace(name, deleted.error());
}

// A list that still names the replaced files would make the next start report a loss (rule E8). So
// if no new list could be written (for example on a full disk), the old list is deleted first.
result<> segment_list_job::delete_replaced() {
  const auto remove = [this](const std::string& name) {
    const result<> removed = fs_->remove(dir_ + "/" + name);
    return removed || removed.error().code == errc::not_found ? result<>() : removed;
  };
  if (!done_) {
    if (!missing_.empty()) return done_;  // Keep the old list, the only record of the loss.
    TRY(remove(segment_list_name));
    TRY(fs_->sync_dir(dir_));
  }
  for (const std::string& name : replaced_) {
    if (const auto removed = remove(name); !removed) undeleted_.emplace(name, removed.error());
  }
  return fs_->sync_dir(dir_);
}

result<> segment_list_job::write() {
  segment_inventory list{starts_, {}};
  for (const segment_ptr& s : live_) list.segments.push_back(listed(*s));
  live_.clear();
  // The old list is replaced only after the note is on disk.
  if (!missing_.empty()) {
    TRY(write_missing(*fs_, dir_, missing_));
  }
  missing_.clear();
  return env::write_file(*fs_, dir_, segment_list_name, to_text(list));
}

}  // namespace oklog
