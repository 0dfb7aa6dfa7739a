#include "oklog/segment/directory.h"

#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/base/ulid.h"
#include "oklog/segment/names.h"

namespace oklog {
namespace {

constexpr const char* manifest_name = "oklog.json";
constexpr const char* lock_name = "LOCK";
constexpr const char* quarantine_name = "quarantine";
constexpr const char* starts_name = "starts";
constexpr std::uint64_t starts_bytes_max = 64;
constexpr std::uint64_t manifest_bytes_max = 64 * 1024;
constexpr unsigned quarantine_tries_max = 1000;
constexpr std::string_view new_start =
    ". That file holds the directory's ID, and backups do not contain it. To keep the lines, "
    "follow \"Damaged files\" in docs/reference/nodes.md";

std::string_view name_of(segment_kind kind) {
  return kind == segment_kind::ingest ? "ingest" : "store";
}

bool is_uuid(std::string_view s) {
  if (s.size() != 36) return false;
  for (std::size_t i = 0; i < s.size(); ++i) {
    const bool dash = i == 8 || i == 13 || i == 18 || i == 23;
    const bool hex = is_digit(s[i]) || (s[i] >= 'a' && s[i] <= 'f');
    if (dash ? s[i] != '-' : !hex) return false;
  }
  return true;
}

// <uuid4>.active, .flushed, .pending; <ULID>-<ULID>.flushed, .reading, .trashed.
bool is_go_oklog_file(std::string_view file) {
  const std::size_t dot = file.rfind('.');
  if (dot == file.npos) return false;
  const std::string_view stem = file.substr(0, dot);
  const std::string_view state = file.substr(dot + 1);
  if (is_uuid(stem)) return state == "active" || state == "flushed" || state == "pending";
  const bool range = stem.size() == 2 * ulid::text_size + 1 && stem[ulid::text_size] == '-' &&
                     parse_ulid(stem.substr(0, ulid::text_size)).has_value() &&
                     parse_ulid(stem.substr(ulid::text_size + 1)).has_value();
  return range && (state == "flushed" || state == "reading" || state == "trashed");
}

bool is_our_file(std::string_view file) {
  return parse_ingest_name(file).has_value() || parse_store_name(file).has_value();
}

error refuse(const std::string& path, const std::string& why) {
  return fail(errc::invalid, path + " " + why);
}

// A directory without oklog.json: it must be new, or hold nothing that somebody's log could be.
result<> check_strange(const std::string& path, const std::vector<env::dir_entry>& entries) {
  bool lock = false;
  bool ours = false;
  for (const env::dir_entry& e : entries) {
    if (is_go_oklog_file(e.name)) {
      return refuse(path, "contains data from the original OK Log (" + e.name +
                              "). Start this node with a different directory, then import the "
                              "lines with \"oklog import " +
                              path + "\"");
    }
    lock = lock || e.name == lock_name;
    ours = ours || is_our_file(e.name);
  }
  if (ours) {
    return refuse(path, "contains segments but no oklog.json" + std::string(new_start));
  }
  if (lock) {
    return refuse(
        path,
        "contains a LOCK file but no oklog.json, so it may belong to the original OK Log. Remove "
        "LOCK if nothing is using the directory, or choose a different directory");
  }
  return {};
}

struct manifest {
  std::uint64_t format = 0;
  std::string kind;
  std::string id;
  unsigned uses = 0;
};

constexpr std::array<std::pair<unsigned, const char*>, 9> use_names{{{uses_columns, "columns"},
                                                                     {uses_classes, "classes"},
                                                                     {uses_bucket, "bucket"},
                                                                     {uses_erasure, "erasure"},
                                                                     {uses_cases, "cases"},
                                                                     {uses_closed_ranges, "closed"},
                                                                     {uses_services, "services"},
                                                                     {uses_sites, "sites"},
                                                                     {uses_hold, "hold"}}};

// Nothing if the list is missing, or names something unknown.
std::optional<unsigned> uses_of(std::uint64_t format, const json& listed) {
  if (format == directory_format_first) return 0;
  if (format == directory_format_labels) return uses_labels;
  if (format == directory_format_columns) return uses_labels | uses_columns;
  if (!listed.is_array()) return std::nullopt;
  unsigned uses = uses_labels;
  for (const json& name : listed) {
    const auto known = std::ranges::find_if(use_names, [&](auto& u) { return name == u.second; });
    if (known == use_names.end()) return std::nullopt;
    uses |= known->first;
  }
  return uses;
}

// The lowest that will do, so that as many versions as possible can open the directory.
unsigned format_for(unsigned uses) {
  if ((uses & uses_hold) != 0) return directory_format_hold;
  if ((uses & uses_sites) != 0) return directory_format_sites;
  if ((uses & uses_services) != 0) return directory_format_services;
  if ((uses & uses_closed_ranges) != 0) return directory_format_closed;
  if ((uses & (uses_erasure | uses_cases)) != 0) return directory_format_erasure;
  if ((uses & (uses_classes | uses_bucket)) != 0) return directory_format_uses;
  if ((uses & uses_columns) != 0) return directory_format_columns;
  return uses == 0 ? directory_format_first : directory_format_labels;
}

result<manifest> parse_manifest(const std::string& path, const std::string& text) {
  const json object = parse_json(text);
  const error damaged = refuse(path + "/" + manifest_name, "is damaged" + std::string(new_start));
  manifest m{count_in(object, "format"), text_in(object, "kind"), text_in(object, "store_id")};
  if (m.format > directory_format_last) {
    return refuse(path, "was written by a newer version of oklog (format " +
                            std::to_string(m.format) +
                            ", but this version supports formats up to " +
                            std::to_string(directory_format_last) +
                            "). Upgrade oklog to that version or a later one");
  }
  if (m.kind == restoring_kind) {
    return refuse(path, "holds an unfinished restore. Run `oklog restore` again to finish it");
  }
  if (m.format == 0 || !member_in(object, "kind").is_string() || !parse_ulid(m.id)) return damaged;
  const auto uses = uses_of(m.format, member_in(object, "uses"));
  if (!uses) return damaged;
  m.uses = *uses;
  return m;
}

error in_use(const std::string& path) {
  return fail(
      errc::busy,
      path + " is in use by another process. Stop that process, or choose a different directory");
}

result<> write_manifest(env::filesystem& fs, const std::string& path, segment_kind kind,
                        const std::string& id, unsigned uses) {
  const unsigned format = format_for(uses);
  ordered_json object = {
      {"format", format}, {"kind", std::string(name_of(kind))}, {"store_id", id}};
  for (const auto& [bit, name] : use_names) {
    if (format >= directory_format_uses && (uses & bit) != 0) object["uses"].push_back(name);
  }
  return env::write_file(fs, path, manifest_name, json_text(object) + "\n");
}

// A new directory gets its identity while the directory itself is locked: of two first starts at
// once, the later must not rename its own over the one that the earlier already lives under.
result<> give_identity(env::filesystem& fs, const std::string& path, segment_kind kind,
                       const std::string& new_id) {
  const auto alone = fs.lock(path);
  if (!alone && alone.error().code == errc::busy) return in_use(path);
  // Any other error: a filesystem that locks no directories (NFS); there LOCK must do.
  const auto there = env::read_file(fs, path + "/" + manifest_name, manifest_bytes_max);
  if (there || there.error().code != errc::not_found) return {};
  return write_manifest(fs, path, kind, new_id, 0);
}

result<std::uint64_t> last_start(env::filesystem& fs, const std::string& path, logger& log) {
  const auto text = env::read_file(fs, path + "/" + starts_name, starts_bytes_max);
  const bool damaged = !text && text.error().code == errc::invalid;
  if (!text && !damaged && text.error().code != errc::not_found) return text.error();
  if (!text && !damaged) return std::uint64_t{0};
  std::string_view rest = text ? std::string_view(*text) : std::string_view();
  if (const auto last = take_number<std::uint64_t>(rest)) return *last;
  log.warn(
      "the startup counter is damaged and was reset to 1, so missing segments may not be detected "
      "during this startup",
      {{"file", path + "/" + starts_name}});
  return std::uint64_t{0};
}

}  // namespace

result<> write_directory_identity(env::filesystem& fs, const std::string& path, segment_kind kind,
                                  const std::string& id, unsigned uses) {
  return write_manifest(fs, path, kind, id, uses);
}

result<segment_kind> read_directory_kind(env::filesystem& fs, const std::string& path) {
  TRY_LET(const std::string text,
          env::read_file(fs, path + "/" + manifest_name, manifest_bytes_max));
  TRY_LET(const manifest m, parse_manifest(path, text));
  for (const segment_kind kind : {segment_kind::ingest, segment_kind::store}) {
    if (m.kind == name_of(kind)) return kind;
  }
  return refuse(path + "/" + manifest_name, "specifies an unknown directory type");
}

result<std::unique_ptr<data_directory>> data_directory::open(env::filesystem& fs, std::string path,
                                                             segment_kind kind,
                                                             const std::string& new_id,
                                                             logger& log) {
  std::unique_ptr<data_directory> d(new data_directory());
  d->fs_ = &fs;
  d->path_ = std::move(path);
  const std::string manifest_path = d->file(manifest_name);
  auto text = env::read_file(fs, manifest_path, manifest_bytes_max);
  if (!text && text.error().code != errc::not_found) return text.error();
  const bool fresh = !text;
  if (fresh) {
    auto entries = fs.list(d->path_);
    if (entries) {
      TRY(check_strange(d->path_, *entries));
    } else if (entries.error().code != errc::not_found) {
      return entries.error();
    }
  } else {
    TRY_LET(const manifest m, parse_manifest(d->path_, *text));
    if (m.kind != name_of(kind)) {
      return refuse(d->path_, "is a node's " + m.kind + " directory and cannot be used as its " +
                                  std::string(name_of(kind)) +
                                  " directory. Use a separate directory for each");
    }
  }
  TRY(fs.make_dirs(d->path_));
  if (fresh) {
    // Before the lock, so that a LOCK of ours never stands without it.
    TRY(give_identity(fs, d->path_, kind, new_id));
  }
  auto lock = fs.lock(d->file(lock_name));
  if (!lock && lock.error().code == errc::busy) return in_use(d->path_);
  if (!lock) return lock.error();
  d->lock_ = std::move(*lock);
  TRY_LET(const std::string standing, env::read_file(fs, manifest_path, manifest_bytes_max));
  TRY_LET(const manifest mine, parse_manifest(d->path_, standing));
  d->id_ = d->next_id_ = mine.id;
  d->kind_ = kind;
  d->uses_ = mine.uses;
  TRY_LET(const std::uint64_t last, last_start(fs, d->path_, log));
  d->starts_ = last + 1;
  // What a full or a sick disk holds is to be taken off it by a node that runs.
  const auto counted =
      env::write_file(fs, d->path_, starts_name, std::to_string(d->starts_) + "\n");
  d->start_counted_ = counted.has_value();
  if (!counted) log.warn("cannot update the startup counter", {{"err", counted.error().what}});
  return d;
}

bool data_directory::is_housekeeping(const std::string& name) {
  for (const char* ours : {manifest_name,    lock_name,          quarantine_name,
                           starts_name,      "roster.json",      "compared.json",
                           "releasing.json", "clock-jumped",     "met-stores",
                           "arrivals",       "segments",         "erasure-checks",
                           "cluster.json",   "documents.json",   "documents.json.damaged",
                           "agents.txt",     "standing",         "refused",
                           "columns.json",   "keep.json",        "bucket-cache",
                           "sweep",          "erasures",         "lists",
                           "cases",          "issuer-keys.json", "dropped.json",
                           "size-trash",     "losses.json",      "senders.json",
                           "origins-since"}) {
    // With what an interrupted write left of it.
    if (name == ours || name == std::string(ours) + ".tmp") return true;
  }
  return name == "losses.json.damaged" || name == "roster.json.damaged";
}

result<> data_directory::rewrite(const std::string& id, unsigned also_uses) {
  if (rewriting_.exchange(true)) return fail(errc::busy, path_ + "/oklog.json is being written");
  const unsigned uses = uses_ | also_uses;
  const auto written = write_manifest(*fs_, path_, kind_, id.empty() ? next_id_ : id, uses);
  if (written && !id.empty()) next_id_ = id;
  if (written) uses_ = uses;
  rewriting_ = false;
  return written;
}

result<> data_directory::change_id(const std::string& new_id) {
  return rewrite(new_id, 0);
}

result<> data_directory::allow(unsigned uses) {
  return in_force(uses) ? result<>() : rewrite("", uses_labels | uses);
}

result<> data_directory::allow_labels() {
  return allow(uses_labels);
}

result<> data_directory::allow_columns() {
  return allow(uses_columns);
}

result<> data_directory::allow_classes() {
  return allow(uses_classes);
}

result<std::string> free_in_quarantine(env::filesystem& fs, const std::string& path,
                                       const std::string& name) {
  const std::string dir = path + "/" + quarantine_name;
  TRY(fs.make_dirs(dir));
  TRY_LET(const auto there, fs.list(dir));
  const auto taken = [&there](const std::string& wanted) {
    for (const env::dir_entry& e : there) {
      if (e.name == wanted) return true;
    }
    return false;
  };
  std::string free = name;
  for (unsigned n = 1; taken(free); ++n) {
    if (n > quarantine_tries_max)
      return fail(errc::conflict, dir + " contains too many files named " + name);
    free = name + "." + std::to_string(n);
  }
  return free;
}

result<> move_to_quarantine(env::filesystem& fs, const std::string& path, const std::string& name) {
  const std::string dir = path + "/" + quarantine_name;
  TRY_LET(const std::string free, free_in_quarantine(fs, path, name));
  TRY(fs.rename(path + "/" + name, dir + "/" + free));
  TRY(fs.sync_dir(dir));
  return fs.sync_dir(path);
}

result<std::set<std::string>> lost_in_quarantine(env::filesystem& fs, const std::string& path) {
  std::set<std::string> ids;
  const auto listed = fs.list(path + "/" + quarantine_name);
  if (!listed && listed.error().code == errc::not_found) return ids;
  if (!listed) return listed.error();
  for (const env::dir_entry& e : *listed) {
    // A second one of the same name has a number behind it.
    const std::size_t number = e.name.find('.', std::min(e.name.size(), ulid::text_size + 1));
    const auto name = parse_ingest_name(std::string_view(e.name).substr(0, number));
    if (name && name->state != segment_state::active) ids.insert(name->id);
  }
  return ids;
}

}  // namespace oklog
