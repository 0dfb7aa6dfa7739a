// Classifies the files that a scan could not match by inode. See step 4 in file_scan.h.

#include <algorithm>
#include <tuple>

#include "grep/rotated_name.h"
#include "input/file/file_likeness.h"
#include "input/file/file_scan.h"
#include "input/file/file_zeros.h"

namespace oklog::input {
namespace {

// A copy that was modified within this time may still be growing.
constexpr duration settles = std::chrono::seconds(10);
// A compressed file up to this size is used sooner, if it decompresses without an error.
constexpr std::uint64_t tested_bytes_max = std::uint64_t{16} * 1024 * 1024;
constexpr duration tested_after = std::chrono::seconds(1);
// Copying and syncing a file is assumed to be at least this fast (10 MB/s).
constexpr std::uint64_t copied_bytes_per_ms = 10'000;

state_ptr placed(const found_file& f, file_state s) {
  s.place = f.place;
  s.device = f.facts.device;
  s.inode = f.facts.inode;
  return std::make_shared<const file_state>(std::move(s));
}

}  // namespace

void file_scan::judge() {
  // This order puts a file before its compressed version.
  std::ranges::sort(others_, {}, &found_file::path);
  std::vector<found_file> unknown;
  for (found_file& f : others_) {
    const unrelated_file* unrelated = known_as_unrelated(f);
    if (unrelated != nullptr && unrelated->twin) continue;
    const auto home = home_of(f.place);
    if (home && home->known && !order_.scope.holds(home->path)) {
      add_waiting(std::move(f), true);  // The next scan also covers the live file.
    } else if (is_being_packed(f)) {
      const bool holds = !repeats_present_file(f);
      add_waiting(std::move(f), holds);
    } else if (auto found = best_match(f); found && !found->partial) {
      take_match(std::move(f), std::move(*found));
    } else {
      unknown.push_back(std::move(f));
    }
  }
  // These files come last, because their verdicts depend on where the known files have gone.
  for (found_file& f : unknown) judge_unknown(std::move(f));
  for (const auto& [f, live] : barred_) {
    const auto& within = order_.rules[f.rule].within;
    if (within && !lies_within(*within, f.place)) {
      report_unreadable(f, live, "it is outside the paths that -fleet.allow permits", true);
    } else {
      report_unreadable(f, live, "it is excluded", false);
    }
  }
}

// If `holds` is true, the newer files of the log wait as well.
void file_scan::add_waiting(found_file f, bool holds) {
  const auto home = home_of(f.place);
  scanned_file s;
  s.is = verdict::waits;
  s.source = home && home->known ? home->path : source_of(f);
  s.holds = holds && s.source != f.path;
  if (s.holds) held_.insert(s.source);
  s.file = std::move(f);
  out_.files.push_back(std::move(s));
}

// Tools restore the modification time of a compressed file last, so an old file is complete.
bool file_scan::is_being_packed(const found_file& f) {
  const log_name name = read_log_name(f.place);
  if ((!name.packed && !name.temporary) || unchanged_for(f, settles)) return false;
  const auto text = open(f);
  if (!text) return false;
  if (name.temporary) return text->packed() || f.facts.bytes == 0;
  if (f.facts.bytes > tested_bytes_max || !unchanged_for(f, tested_after)) return true;
  return !is_complete_archive(*text);
}

bool file_scan::repeats_present_file(const found_file& f) {
  const auto text = open(f);
  return text && std::ranges::any_of(candidates_for(f), [&](std::size_t i) {
           return present_.contains(i) && state_of(i).head.bytes > 0 &&
                  head_fits(*text, state_of(i));
         });
}

// Returns the known files whose text the file may contain.
file_scan::numbers file_scan::candidates_for(const found_file& f) {
  std::set<std::string> names{f.place, unpacked_name(f.place), read_log_name(f.place).set};
  if (const auto home = home_of(f.place)) names.insert({home->path, home->place});
  std::set<std::size_t> found;
  const auto add = [&found](const auto& index, const std::string& key) {
    const auto [first, last] = index.equal_range(key);
    for (auto at = first; at != last; ++at) found.insert(at->second);
  };
  for (const std::string& name : names) add(by_name_, name);
  for (const std::string& key : stray_keys_of(f)) {
    for (std::size_t i = by_stray_key_.size(); i < order_.known.size(); ++i) {
      by_stray_key_.emplace(stray_key(state_of(i)), i);
    }
    add(by_stray_key_, key);
  }
  // An unread file is no evidence about itself.
  if (const auto self = unproven_.find(f.place); self != unproven_.end()) found.erase(self->second);
  return {found.begin(), found.end()};
}

// A pattern may match an archive that lies far from its log or is named differently.
std::vector<std::string> file_scan::stray_keys_of(const found_file& f) {
  const log_name name = read_log_name(f.place);
  const bool is_first_scan = order_.known.empty() && order_.scope.is_everything();
  if (f.pattern == no_pattern || !name.may_be_copy() || is_first_scan) return {};
  if (const auto home = home_of(f.place); home && home->known) return {};
  const auto text = open(f);
  std::string buffer;
  const auto head = text ? text->load(0, known_bytes, buffer) : result<std::string_view>("");
  if (!head || head->empty()) return {};
  file_state like;
  like.source = name.set;
  std::vector<std::string> keys;
  if (name.packed || name.suffixed) keys.push_back(stray_key(like));
  like.head = hash_of(*head);
  if (like.head.bytes == known_bytes) keys.push_back(stray_key(like));
  return keys;
}

// Several known files may match if they begin with the same banner, so this prefers the one with
// the longest matching text.
std::optional<file_scan::match> file_scan::best_match(const found_file& f) {
  const auto rank = [&](const match& m) {
    const file_state& s = state_of(m.number);
    const bool same_name = unpacked_name(f.place) == unpacked_name(s.place);
    return std::tuple(!m.partial, same_name, s.offset, m.result.is == verdict::successor);
  };
  std::optional<match> best;
  for (const std::size_t number : candidates_for(f)) {
    std::optional<match> found = compare(f, number);
    if (found && (!best || rank(*found) > rank(*best))) best = std::move(found);
  }
  return best;
}

void file_scan::take_match(found_file f, match found) {
  if (has_moved(f)) return add_waiting(std::move(f), true);
  if (found.result.is == verdict::waits) return add_waiting(std::move(f), found.result.holds);
  if (found.result.is == verdict::successor) inherited_.emplace(found.number, f.place);
  found.result.source = state_of(found.number).source;
  found.result.file = std::move(f);
  out_.files.push_back(std::move(found.result));
}

// Compares a file with a known file. Returns nullopt if the two are unrelated.
std::optional<file_scan::match> file_scan::compare(const found_file& f, std::size_t number) {
  const known_file& k = order_.known[number];
  const file_state& known = *k.state;
  if (present_.contains(number) && !is_named_like_copy(f.place)) return std::nullopt;
  const auto text = open(f);
  if (!text) return std::nullopt;
  if (present_.contains(number)) {
    auto found = compare_with_present(f, *text, number);
    if (!found) return std::nullopt;
    return match{std::move(*found), number, false};
  }
  const text_likeness like = compare_text(*text, known);
  if (like.is == text_likeness::degree::other) return std::nullopt;
  const bool whole = like.is == text_likeness::degree::whole;
  // worker-1.log is rarely a copy of worker.log, even if both contain only the line "started".
  const bool says_too_little = grep::read_rotated_name(f.place).doubtful && !text->packed() &&
                               known.offset < known_bytes && !facts_of(known.source);
  const bool renamed = extends_name(f.place, known.place) && !says_too_little;
  // The file may have been renamed again before or after it was compressed.
  const bool was_packed = whole && text->packed();
  // After a restore or an edit, a short match is not enough, because the same text may have been
  // logged again. If the inode is the same, only the device number has changed.
  const bool replaces = whole && (known.offset >= known_bytes || f.facts.inode == known.inode ||
                                  modified_ms(f.facts) == known.modified);
  if (!renamed && !was_packed && !replaces) return std::nullopt;
  if (!inherited_.contains(number)) return match{successor_of(f, *text, k, whole), number, !whole};
  if (!whole) return std::nullopt;
  // The next scan compares the file with the successor.
  match later{{}, number, false};
  later.result.is = verdict::waits;
  later.result.holds = true;
  return later;
}

std::optional<scanned_file> file_scan::compare_with_present(const found_file& f, file_text& text,
                                                            std::size_t number) {
  const known_file& k = order_.known[number];
  const found_file& original = present_.at(number);
  if (f.facts.bytes == 0) return std::nullopt;
  // First compare with the saved hashes, because the known file may have been truncated since.
  // Then compare with its current text, because some of that text may not have been read yet.
  const bool is_live = original.path == k.state->source;
  const bool by_name = extends_name(f.place, original.place);
  if (!by_name && k.state->offset < known_bytes && !(is_live && text.packed())) return std::nullopt;
  const text_likeness like = compare_text(text, *k.state);
  std::optional<std::uint64_t> end;
  if (like.is == text_likeness::degree::whole) {
    end = like.end;
  } else if (like.is == text_likeness::degree::beginning && by_name && !text.packed()) {
    end = f.facts.bytes;
  } else if (by_name || is_live) {
    end = size_if_prefix(f, text, original.place);
  }
  if (!end) return std::nullopt;
  const bool unpacks = unpacked_name(f.place) == unpacked_name(original.place);
  if (is_live) {
    // The file only shares a header with the live file if it goes on differently.
    const auto now = open(original);
    const bool differs = now && !now->packed() && !prefix_size(text, f.facts.bytes, *now);
    if (differs && is_intact(*now, *k.state)) return std::nullopt;
  }
  if (!text.packed() && !unpacks && !is_truncated(k.state->source) && is_separate_log(f)) {
    return std::nullopt;
  }
  scanned_file out = copy_of(f, text, k, *end);
  // Wait until a file such as app-1.log replaces the live file or turns out to be a separate log.
  const bool doubtful = !by_name || grep::read_rotated_name(f.place).doubtful;
  if (doubtful && !text.packed() && !unpacks) out.is = verdict::waits;
  // The known file may consist of nothing but a banner, so a settled, longer file is unrelated.
  const bool longer = out.is == verdict::waits && !is_live && k.state->offset >= k.bytes;
  if (longer && !by_name && text.packed() && unchanged_for(f, settles)) return std::nullopt;
  return out;
}

std::optional<std::uint64_t> file_scan::size_if_prefix(const found_file& f, file_text& text,
                                                       const std::string& place) {
  const auto original = open(f.rule, place);
  if (!original || original->packed()) return std::nullopt;
  const std::optional<std::uint64_t> size = prefix_size(text, f.facts.bytes, *original);
  // A short match may be chance, unless the compression has just happened.
  const bool chance = text.packed() && size < known_bytes && unchanged_for(f, settles);
  return chance ? std::nullopt : size;
}

// Call this for a file that begins like an existing file. A rotation truncates or deletes the
// original as soon as the copy is finished. If that has not happened in time, the file is a
// separate log, unless it has stopped growing and is named like a backup.
bool file_scan::is_separate_log(const found_file& f) {
  lookalike seen{f.facts.inode, order_.now};
  const auto before = order_.doubts.lookalikes.find(f.place);
  if (before != order_.doubts.lookalikes.end() && before->second.inode == f.facts.inode) {
    seen.since = std::min(before->second.since, order_.now);
  }
  out_.lookalikes[f.place] = seen;
  const std::chrono::milliseconds waited(order_.now - seen.since);
  const std::chrono::milliseconds copying(f.facts.bytes / copied_bytes_per_ms);
  if (waited < settles + copying) return false;
  const log_name name = read_log_name(f.place);
  const auto home = home_of(f.place);
  const bool is_backup = !grep::read_rotated_name(f.place).doubtful &&
                         (!name.marked || name.suffixed || (home && home->known));
  // A copy was finished long before the wait ended.
  if (is_backup && unchanged_for(f, settles / 2)) return false;
  separate_.insert(f.place);
  return true;
}

// While the known file exists, any unread text is read from that file instead of the copy.
scanned_file file_scan::copy_of(const found_file& f, file_text& text, const known_file& k,
                                std::uint64_t end) {
  scanned_file out;
  out.id = k.id;
  out.is = verdict::waits;
  if (!unchanged_for(f, settles) || k.state->offset < end) return out;
  std::string buffer;
  const auto more = text.load(end, nul_run.size(), buffer);
  const bool has_more = !more || (!more->empty() && *more != nul_run);
  // If a compressed file was skipped, only its start is known.
  if (has_more && !(k.state->complete && text.packed())) return out;
  auto state = state_of_copy(text, *k.state, end, order_.now);
  if (!state) return out;
  out.is = verdict::copy;
  out.state = placed(f, std::move(*state));
  return out;
}

scanned_file file_scan::successor_of(const found_file& f, file_text& text, const known_file& k,
                                     bool whole) {
  scanned_file out;
  out.is = verdict::successor;
  out.id = k.id;
  file_state s = *k.state;
  if (!whole) {
    // The file ends before the position that was reached in the known file.
    s.complete = text.packed();
    if (!s.complete) {
      if (auto state = state_of_copy(text, s, f.facts.bytes, order_.now)) s = std::move(*state);
    }
  }
  out.state = placed(f, std::move(s));
  return out;
}

// Classifies a file that contains the whole text of no known file.
void file_scan::judge_unknown(found_file f) {
  std::optional<live_file> home = home_of(f.place);
  const auto beside = beside_.find(f.path);
  const bool matched = beside == beside_.end();
  // The link through which the log was followed may be gone.
  const log_name name = read_log_name(f.place);
  if (!matched && !home && name.suffixed && name.numbered_set.empty()) home = beside->second;
  const bool is_followed = home && !files_of(home->path).empty();
  // Until the log's known files are accounted for, there is no evidence about the other files.
  if (is_followed && !unproven_.contains(f.place) &&
      (held_.contains(home->path) || is_truncated(home->path))) {
    return add_waiting(std::move(f), true);
  }
  if (has_moved(f)) return add_waiting(std::move(f), true);
  if (auto found = best_match(f)) return take_match(std::move(f), std::move(*found));
  if (const auto known = unproven_.find(f.place); known != unproven_.end()) {
    return take_same(std::move(f), known->second);
  }
  scanned_file fresh;
  if (!matched && (!home || !is_wanted(f, *home, fresh))) return;
  if (copies_another(f)) return add_waiting(std::move(f), false);
  if (!new_texts_.insert(unpacked_name(f.place)).second && name.may_be_copy()) {
    return add_waiting(std::move(f), false);  // The uncompressed file is new as well.
  }
  fresh.source = matched ? source_of(f) : home->path;
  fresh.stray_keys = stray_keys_of(f);
  fresh.file = std::move(f);
  out_.files.push_back(std::move(fresh));
}

// Returns true if the file copies a live file that is also new, and so must wait for a scan.
bool file_scan::copies_another(const found_file& f) {
  const auto home = home_of(f.place);
  const std::string live = home ? home->place : read_log_name(f.place).set;
  if (live == f.place || !paths_.contains(home ? home->path : live)) return false;
  if (f.facts.bytes == 0 || separate_.contains(f.place)) return false;
  // The live name may be a link to this file, as with rotatelogs and cronolog.
  if (const auto& at = facts_of(live); at && key_of(*at) == key_of(f.facts)) return false;
  // A short match may be chance.
  if (unchanged_for(f, settles) && f.facts.bytes < known_bytes) return false;
  const auto text = open(f);
  return text && size_if_prefix(f, *text, live) && (text->packed() || !is_separate_log(f));
}

// Decides whether to read an unknown file that matches no pattern. If the file predates the agent,
// this sets `fresh.at_end`, so that only appended text is read.
bool file_scan::is_wanted(const found_file& f, const live_file& live, scanned_file& fresh) {
  const log_name name = read_log_name(f.place);
  if (separate_.contains(f.place) && !name.suffixed) note_unrelated(f);
  if (!name.has_number_or_date() || separate_.contains(f.place)) return false;
  if (known_as_unrelated(f) != nullptr) return false;
  const copy_evidence evidence = evidence_for(f, live);
  if (predates_agent(f, live)) {
    if (!evidence.suffixed) note_unrelated(f);
    fresh.at_end = evidence.suffixed && !look_at(live).complete &&
                   modified_ms(f.facts) + in_use_ms >= order_.now;
    return fresh.at_end && open(f);
  }
  if (f.facts.bytes == 0) return false;
  const auto earlier = order_.skipped.all().find(f.path);
  if (earlier != order_.skipped.all().end() && !evidence.rotated) return false;
  const copy_proof proof = weigh_copy(evidence);
  if (proof == copy_proof::unrelated) {
    if (!evidence.rotated || evidence.rotates_otherwise) note_unrelated(f);
    return false;
  }
  if (!open(f)) {
    report_unreadable(f, live, "it cannot be opened or is in an unsupported format", true);
    return false;
  }
  if (proof == copy_proof::probable) report(f, std::string(unproven_copy), true);
  return proof == copy_proof::proven;
}

// Returns true if the file was last written at a time for which the agent has seen all files.
bool file_scan::predates_agent(const found_file& f, const live_file& live) const {
  const pattern_look look = look_at(live);
  const std::uint64_t modified = modified_ms(f.facts);
  if (modified >= look.since) return false;
  return look.complete || std::ranges::none_of(files_of(live.path), [&](std::size_t i) {
           return state_of(i).modified != 0 && state_of(i).modified < modified;
         });
}

copy_evidence file_scan::evidence_for(const found_file& f, const live_file& live) {
  const log_name name = read_log_name(f.place);
  const std::uint64_t modified = modified_ms(f.facts);
  const bool is_beside = directory_of(f.place) == directory_of(live.place);
  copy_evidence e;
  e.suffixed = name.suffixed && is_beside;
  e.dated = name.dated && is_beside;
  e.packed = name.packed;
  numbers log = files_of(live.path);
  if (!live.known) {
    // The program may write directly to files such as app-1.log and app-2.log.
    const auto [first, last] = by_name_.equal_range(name.set);
    for (auto at = first; at != last; ++at) log.push_back(at->second);
  }
  e.known_log = live.known || !log.empty();
  bool has_left = false;  // True if a known file has lost its live name.
  for (const std::size_t i : log) {
    const file_state& known = state_of(i);
    const auto present = present_.find(i);
    const auto successor = inherited_.find(i);
    const bool was_live = !has_rotated_name(known);
    e.before_last_read = e.before_last_read || (was_live && modified < known.modified);
    if (present != present_.end() && present->second.path == known.source) continue;
    has_left = true;
    if (present == present_.end() && successor == inherited_.end()) continue;
    const std::string& place =
        present != present_.end() ? present->second.place : successor->second;
    (named_alike(place, f.place) ? e.has_sibling : e.rotates_otherwise) = true;
  }
  e.rotates_otherwise = e.rotates_otherwise && !e.has_sibling;
  const std::optional<env::file_facts>& facts = facts_of(live.path);
  const std::optional<std::size_t> current = current_file(live.path);
  if (is_truncated(live.path)) {
    e.rotated = true;
  } else if (current && state_of(*current).was_read()) {
    const std::vector<file_checkpoint>& notes = state_of(*current).notes;
    e.before_live_file = notes.empty() || modified <= notes.front().ms;
  } else {
    // If nothing was ever read, a change of the live file is the only sign of a rotation.
    e.rotated = has_left || !facts || modified_ms(*facts) >= look_at(live).since;
  }
  e.outlives_live_file = facts && facts->bytes > 0 && f.facts.modified > facts->modified;
  return e;
}

// Returns the name that a matched file had before rotation, which becomes its label.
std::string file_scan::source_of(const found_file& f) {
  if (separate_.contains(f.place)) return f.path;
  const grep::rotated_name name = grep::read_rotated_name(f.path);
  const auto home = f.path == f.place ? home_of(f.place) : std::nullopt;
  if (home && home->known) {
    const copy_evidence e = evidence_for(f, *home);
    const bool proven = e.rotated && e.has_sibling && !e.outlives_live_file;
    const bool belongs = e.packed || e.dated || read_log_name(f.place).suffixed || proven;
    return belongs ? home->path : f.path;
  }
  if (name.set == f.path || name.set.empty()) return f.path;
  // If the name only resembles a rotated name, the original name is used only if it exists.
  const bool sure = !name.doubtful && name.is != grep::rotated_name::kind::dated;
  const bool is_plain_number = name.doubtful && !read_log_name(f.path).packed;
  return sure || (!is_plain_number && facts_of(name.set)) ? name.set : f.path;
}

void file_scan::report(const found_file& f, std::string why, bool is_error) {
  // A file that a pattern matches is read as soon as a scan covers it.
  const auto matches = [&f](const file_rule& r) { return rule_matches(r, f.path); };
  if (std::ranges::any_of(order_.rules, matches)) return;
  out_.skipped.add(f.path, {f.rule, std::move(why), is_error, true});
}

// Reports a file whose text cannot be compared, unless the agent has seen the end of the file that
// it probably replaces.
void file_scan::report_unreadable(const found_file& f, const live_file& live, std::string_view why,
                                  bool is_error) {
  if (!read_log_name(f.place).has_number_or_date() || predates_agent(f, live)) return;
  bool may_be_unread = false;
  for (const std::size_t i : files_of(live.path)) {
    const known_file& k = order_.known[i];
    const bool is_gone = is_missing(i) || (current_file(live.path) == i && is_truncated(live.path));
    if (is_gone && k.state->modified >= modified_ms(f.facts)) return;
    const bool seen_to_end = k.modified != wall_time() && k.bytes <= k.state->offset;
    may_be_unread = may_be_unread || (is_gone && !seen_to_end);
  }
  const copy_evidence e = evidence_for(f, live);
  if (may_be_unread && e.rotated && weigh_copy(e) != copy_proof::unrelated) {
    report(f, std::string(unreadable_copy).append(why), is_error);
  }
}

void file_scan::note_unrelated(const found_file& f) {
  const bool may_grow =
      !read_log_name(f.place).packed && modified_ms(f.facts) + in_use_ms >= order_.now;
  if (may_grow) out_.unrelated[f.place] = {f.facts.inode, separate_.contains(f.place)};
}

const unrelated_file* file_scan::known_as_unrelated(const found_file& f) const {
  const auto at = order_.doubts.unrelated.find(f.place);
  const bool known = at != order_.doubts.unrelated.end() && at->second.inode == f.facts.inode;
  return known && f.pattern == no_pattern ? &at->second : nullptr;
}

// Returns true if the file was renamed during the scan, so the text we read was another file's.
bool file_scan::has_moved(const found_file& f) {
  const auto now = fs_.facts_of(f.place);
  if (!now) return now.error().code == errc::not_found;
  return key_of(*now) != key_of(f.facts);
}

bool file_scan::unchanged_for(const found_file& f, duration time) const {
  return f.facts.modified + time <= from_unix_ms(static_cast<std::int64_t>(order_.now));
}

}  // namespace oklog::input
