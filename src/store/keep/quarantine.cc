#include "oklog/store/quarantine.h"

#include <iterator>
#include <set>

#include "oklog/base/json.h"
#include "oklog/segment/directory.h"

namespace oklog {
namespace {

constexpr std::uint64_t compared_bytes_max = 16 * 1024 * 1024;

result<std::set<std::string>> list_quarantine(env::filesystem& fs, const std::string& dir) {
  std::set<std::string> names;
  const auto listed = fs.list(dir + "/quarantine");
  if (!listed && listed.error().code == errc::not_found) return names;
  if (!listed) return listed.error();
  for (const env::dir_entry& e : *listed) {
    if (e.kind == env::file_kind::regular) names.insert(e.name);
  }
  return names;
}

struct marks {
  std::set<std::string> compared;
  std::set<std::string> lost;
  std::set<std::string> damaged;  // live
};

std::set<std::string> names_in(const json& object, const char* key) {
  const std::vector<std::string> names = texts_in(object, key);
  return {names.begin(), names.end()};
}

result<marks> read_marks_of(env::filesystem& fs, const std::string& dir) {
  const std::string path = dir + "/" + compared_name;
  const auto text = env::read_file(fs, path, compared_bytes_max);
  if (!text && text.error().code == errc::not_found) return marks{};
  if (!text) return text.error();
  const json object = parse_json(*text);
  if (!object.is_object()) return fail(errc::corruption, path + ": expected a JSON object");
  return marks{names_in(object, "compared"), names_in(object, "lost"), names_in(object, "damaged")};
}

result<> write_marks(env::filesystem& fs, const std::string& dir, const marks& m) {
  const ordered_json object = {{"compared", m.compared}, {"lost", m.lost}, {"damaged", m.damaged}};
  return env::write_file(fs, dir, compared_name, json_text(object) + "\n");
}

}  // namespace

result<quarantine_count> count_quarantined(env::filesystem& fs, const std::string& dir) {
  TRY_LET(const std::set<std::string> lying, list_quarantine(fs, dir));
  quarantine_count n;
  if (lying.empty()) return n;
  const auto known = read_marks_of(fs, dir);
  if (!known) n.unread = known.error().what;
  for (const std::string& name : lying) {
    if (known && known->compared.contains(name)) {
      ++n.compared;
      continue;
    }
    std::vector<listed_segment> missing;
    if (is_missing_note(name)) {
      if (auto named = read_missing(fs, dir, name)) missing = std::move(*named);
    }
    // A note that names nothing, or cannot be read, is a file like any other.
    if (missing.empty()) ++n.uncompared;
    std::move(missing.begin(), missing.end(), std::back_inserter(n.missing));
  }
  return n;
}

result<std::set<std::string>> read_compared(env::filesystem& fs, const std::string& dir) {
  TRY_LET(marks m, read_marks_of(fs, dir));
  return std::move(m.compared);
}

// Those that do not lie there any more are of no use. True where there were any.
bool drop_gone(marks& m, const std::set<std::string>& lying) {
  const auto gone = [&lying](const std::string& name) { return !lying.contains(name); };
  return std::erase_if(m.compared, gone) + std::erase_if(m.lost, gone) > 0;
}

// The mark first: a crash in between leaves the file live, and a name marked for nothing.
result<> set_compared_aside(env::filesystem& fs, const std::string& dir, const std::string& name) {
  TRY_LET(const std::string there, free_in_quarantine(fs, dir, name));
  TRY_LET(const std::set<std::string> lying, list_quarantine(fs, dir));
  TRY_LET(marks m, read_marks_of(fs, dir));
  (void)drop_gone(m, lying);
  m.compared.insert(there);
  TRY(write_marks(fs, dir, m));
  return move_to_quarantine(fs, dir, name);
}

result<> drop_old_marks(env::filesystem& fs, const std::string& dir) {
  TRY_LET(const std::set<std::string> lying, list_quarantine(fs, dir));
  TRY_LET(marks m, read_marks_of(fs, dir));
  return drop_gone(m, lying) ? write_marks(fs, dir, m) : result<>();
}

result<> mark_all_compared(env::filesystem& fs, const std::string& dir) {
  TRY_LET(const std::set<std::string> lying, list_quarantine(fs, dir));
  TRY_LET(const marks known, read_marks_of(fs, dir));
  marks m{{}, {}, known.damaged};
  for (const std::string& name : lying) {
    (known.lost.contains(name) ? m.lost : m.compared).insert(name);
  }
  return write_marks(fs, dir, m);
}

result<> mark_rest_lost(env::filesystem& fs, const std::string& dir) {
  TRY_LET(const std::set<std::string> lying, list_quarantine(fs, dir));
  if (lying.empty()) return {};
  TRY_LET(const marks known, read_marks_of(fs, dir));
  marks m{{}, {}, known.damaged};
  for (const std::string& name : lying) {
    (known.compared.contains(name) ? m.compared : m.lost).insert(name);
  }
  return write_marks(fs, dir, m);
}

result<> write_damaged(env::filesystem& fs, const std::string& dir, std::set<std::string> damaged) {
  TRY_LET(marks m, read_marks_of(fs, dir));
  if (m.damaged == damaged) return {};
  m.damaged = std::move(damaged);
  return write_marks(fs, dir, m);
}

result<std::set<std::string>> read_damaged(env::filesystem& fs, const std::string& dir) {
  TRY_LET(marks m, read_marks_of(fs, dir));
  return std::move(m.damaged);
}

}  // namespace oklog
