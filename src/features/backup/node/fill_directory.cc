#include "features/backup/node/fill_directory.h"

#include <algorithm>
#include <set>

#include "features/backup/backup_contents.h"
#include "features/backup/file_names.h"
#include "features/backup/restored_gaps.h"
#include "features/bucket/id_record.h"
#include "features/hold/hold_record.h"
#include "node/cluster/gossip.h"
#include "node/cluster/new_formats.h"
#include "node/documents/document_keeper.h"
#include "oklog/access/evidence.h"
#include "oklog/base/json.h"
#include "oklog/base/size_text.h"
#include "oklog/erasure/erasure_set.h"
#include "oklog/query/terminal.h"
#include "oklog/segment/names.h"
#include "oklog/store/erasure_files.h"

namespace oklog::backup {
namespace {

constexpr const char* identity_file = "oklog.json";
constexpr std::uint64_t restored_json_bytes_max = std::uint64_t{256} << 20;
constexpr std::size_t restore_chunk_bytes = std::size_t{1} << 20;
constexpr std::size_t restore_page_bytes = 4096;

// `path` is an `erasures` directory, or a data directory or backup that contains one.
result<std::vector<erasure>> read_newer_erasures(env::filesystem& fs, std::string path) {
  if (fs.list(path + "/" + erasures_directory)) path += std::string("/") + erasures_directory;
  TRY_LET(const std::vector<env::dir_entry> entries, fs.list(path));
  std::vector<erasure> all;
  for (const env::dir_entry& entry : entries) {
    const std::string file = path + "/" + entry.name;
    if (entry.name.ends_with(".erasure.damaged")) {
      return fail(errc::corruption,
                  file + " is damaged. Use the `erasures` directory of another node");
    }
    if (!entry.name.ends_with(".erasure")) continue;
    TRY_LET(const std::string bytes, env::read_given_file(fs, file, erasure_file_bytes_max));
    result<erasure> one = decode_erasure(bytes);
    if (!one) return with_context(file, one.error());
    all.push_back(std::move(*one));
  }
  if (all.empty()) return fail(errc::not_found, path + " contains no *.erasure files");
  return all;
}

gap_list gaps_after_restore(const restore_outcome& done) {
  const manifest& contents = done.contents;
  gap_list gaps = contents.gaps;
  for (const listed_file& file : contents.files) {
    const auto lost = gap_without(file);
    if (lost && std::ranges::count(done.damaged, file.path) > 0) add_gap(gaps, *lost);
  }
  if (!contents.complete) {
    add_gap(gaps, {contents.complete_to, contents.taken,
                   done.rebuilt ? gap_cause::lost_manifest : gap_cause::not_copied});
  }
  return gaps;
}

class directory_filler {
 public:
  directory_filler(env::environment env, const restore_options& options)
      : env_(env), fs_(env.fs), options_(options) {}

  result<restore_outcome> run();

 private:
  result<> read_backup();
  result<> claim_target();
  result<> copy_all();
  result<std::string> copy_file(const listed_file& file);
  result<> accept_damage(const listed_file& file, const std::string& damage);
  result<std::string> verify(const std::string& path, const listed_file& file, env::file* copy);
  result<std::size_t> add_erasures(const std::vector<erasure>& more);
  result<> fill();
  result<> write_identity();
  ulid new_id();
  std::string in_target(const std::string& name) const { return options_.target + "/" + name; }

  env::environment env_;
  env::filesystem& fs_;
  const restore_options& options_;
  restore_outcome outcome_;
  std::vector<erasure> newer_erasures_;  // From -erasures.
  std::vector<erasure> found_erasures_;  // From a backup whose manifest was rebuilt.
  std::string marker_;  // The contents of oklog.json while the restore is unfinished.
  std::unique_ptr<env::file_lock> backup_lock_;
  std::unique_ptr<env::file_lock> target_lock_;
  std::uint64_t present_bytes_ = 0;  // Bytes already copied by an earlier attempt.
  std::uint64_t copied_bytes_ = 0;
};

result<restore_outcome> directory_filler::run() {
  TRY(read_backup());
  if (!options_.erasures.empty()) {
    auto found = read_newer_erasures(fs_, options_.erasures);
    if (!found) return with_context("-erasures", found.error());
    newer_erasures_ = std::move(*found);
  }
  TRY(claim_target());
  const result<> done = fill();
  if (done) return std::move(outcome_);
  return fail(done.error().code, done.error().what +
                                     "\nThe restore is unfinished, so no node will start from " +
                                     options_.target + ". Run the command again to continue.");
}

result<> directory_filler::fill() {
  TRY(copy_all());
  TRY(add_erasures(found_erasures_));
  TRY_LET(outcome_.newer_erasures, add_erasures(newer_erasures_));
  return write_identity();
}

result<> directory_filler::read_backup() {
  const error no_backup =
      fail(errc::not_found, options_.backup + " is not a backup, because it has no valid " +
                                manifest_name + ". Create a backup with `oklog backup`");
  // Check this first, because lock() would create a missing path.
  if (const auto facts = fs_.facts_of(options_.backup + "/."); !facts) {
    return facts.error().code == errc::not_found ? no_backup : facts.error();
  }
  // Continue if the file system cannot lock a directory, because checksums detect concurrent
  // changes.
  auto lock = fs_.lock(options_.backup);
  if (lock) backup_lock_ = std::move(*lock);
  if (!lock && lock.error().code == errc::busy) {
    return fail(errc::busy, "another backup or restore is using " + options_.backup +
                                ". Try again when it has finished");
  }
  auto found = read_contents(fs_, options_.backup);
  if (!found) return found.error().code == errc::not_found ? no_backup : found.error();
  outcome_.contents = std::move(found->listed);
  outcome_.manifest_damage = found->damage;
  outcome_.rebuilt = found->rebuilt;
  found_erasures_ = std::move(found->erasures);
  if (outcome_.contents.taken == wall_time()) {
    return fail(errc::invalid, "the first backup into " + options_.backup +
                                   " did not finish. Run `oklog backup` again to complete it");
  }
  if (!cluster::keeps_up(cluster::all_formats, outcome_.contents.in_use)) {
    return fail(errc::invalid, "this backup requires a newer version of oklog");
  }
  for (const listed_file& file : outcome_.contents.files) outcome_.bytes += file.bytes;
  // Hash the file itself if possible, so that a restore that version 0.5.0 began can be continued.
  const auto file =
      env::read_file(fs_, options_.backup + "/" + manifest_name, restored_json_bytes_max);
  const std::string text = file && found->damage.empty() ? *file : to_json(outcome_.contents);
  marker_ = json_text(ordered_json{{"format", directory_format_hold},
                                   {"kind", restoring_kind},
                                   {"backup", to_hex(xxh3_128(text))}});
  return {};
}

result<> directory_filler::claim_target() {
  const std::string& target = options_.target;
  TRY(fs_.make_dirs(target));
  auto lock = fs_.lock(target);
  if (lock) target_lock_ = std::move(*lock);
  if (!lock && lock.error().code == errc::busy) {
    return fail(errc::busy, target + " is in use by another process");
  }
  const auto found = env::read_file(fs_, in_target(identity_file), restored_json_bytes_max);
  const bool continues = found && *found == marker_;
  if (found && !continues && text_in(parse_json(*found), "kind") == restoring_kind) {
    return fail(errc::conflict,
                target +
                    " contains an unfinished restore of a different backup, or of an older version "
                    "of this backup. Empty the directory and try again");
  }
  TRY_LET(const std::vector<env::dir_entry> entries, fs_.list(target));
  for (const env::dir_entry& entry : entries) {
    present_bytes_ += entry.bytes;
    if (continues || entry.name == "lost+found" || entry.name == "oklog.json.tmp") continue;
    return fail(errc::conflict, target + " is not empty (it contains " + printable(entry.name) +
                                    "), so nothing was restored. Choose an empty directory with "
                                    "-store.path");
  }
  const auto space = fs_.space(target);
  if (space && space->free_bytes + present_bytes_ < outcome_.bytes) {
    return fail(errc::no_space, "the backup needs " + bytes_text(outcome_.bytes) + ", but only " +
                                    bytes_text(space->free_bytes) + " is free in " + target);
  }
  return env::write_file(fs_, target, identity_file, marker_);
}

result<> directory_filler::copy_all() {
  std::set<std::string> directories;
  for (const listed_file& file : outcome_.contents.files) {
    if (file.path == identity_file)
      return fail(errc::corruption, "the backup is invalid because backup.json lists oklog.json");
    const std::string to = in_target(file.path);
    const std::string directory = to.substr(0, to.rfind('/'));
    if (directories.insert(directory).second) {
      TRY(fs_.make_dirs(directory));
    }
    const std::uint64_t before = copied_bytes_;
    TRY_LET(const std::string damage, copy_file(file));
    copied_bytes_ = before + file.bytes;
    if (damage.empty()) continue;
    TRY(accept_damage(file, damage));
  }
  for (const std::string& directory : directories) {
    TRY(fs_.sync_dir(directory));
  }
  return {};
}

// Fails unless the restore may continue without the damaged file.
result<> directory_filler::accept_damage(const listed_file& file, const std::string& damage) {
  if (is_erasure_path(file.path) && !outcome_.contents.erasures_applied) {
    const auto replaces = [&file](const erasure& e) {
      return file.path == "erasures/" + format(e.facts.id) + ".erasure";
    };
    if (std::ranges::none_of(newer_erasures_, replaces)) {
      return fail(errc::corruption,
                  damage +
                      ". Without this file, erased lines could reappear. Run `oklog backup` again, "
                      "or add -allow-partial and point -erasures at the `erasures` directory of an "
                      "old node");
    }
  }
  if (!options_.allow_partial) {
    return fail(errc::corruption, damage + ", so " + loss_of_file(file.path) +
                                      ". To restore all other data, add -allow-partial");
  }
  outcome_.damaged.push_back(file.path);
  // A node can still read the intact blocks of a segment, but it must not trust other files.
  if (file.path.ends_with(".flushed")) return {};
  const result<> removed = fs_.remove(in_target(file.path));
  return removed || removed.error().code == errc::not_found ? result<>{} : removed;
}

// Copies as much of the file as possible, and returns a description of its damage or an empty
// string. Fails if the target cannot be written.
result<std::string> directory_filler::copy_file(const listed_file& file) {
  const std::string to = in_target(file.path);
  if (const auto earlier = fs_.open_append(to)) {
    TRY_LET(const std::string damage, verify(to, file, nullptr));
    if (damage.empty()) {
      TRY((*earlier)->sync());
      return damage;
    }
    TRY(fs_.remove(to));
  }
  const std::string from = source_of(fs_, options_.backup, file);
  if (const auto source = fs_.open_read(from); !source) {
    if (!is_damage(source.error())) return source.error();
    return source.error().what;
  }
  TRY_LET(const auto copy, fs_.create(to));
  TRY_LET(std::string damage, verify(from, file, copy.get()));
  TRY(copy->sync());
  return damage;
}

// Checks the file at `path`, and returns a description of its damage or an empty string. Also
// writes the file to `copy` if that is not null, with zeros in place of any unreadable parts.
result<std::string> directory_filler::verify(const std::string& path, const listed_file& file,
                                             env::file* copy) {
  TRY_LET(const auto source, fs_.open_read(path));
  access::sha256_stream checksum;
  std::string unreadable;
  std::string chunk(std::min<std::uint64_t>(restore_chunk_bytes, file.bytes) + 1, '\0');
  for (std::uint64_t offset = 0; offset <= file.bytes;) {
    // After an error, read single pages in order to lose as little as possible.
    const std::size_t wanted =
        unreadable.empty()
            ? chunk.size()
            : std::min(chunk.size(), restore_page_bytes - offset % restore_page_bytes);
    const auto read = source->read_at(offset, chunk.data(), wanted);
    if (!read && unreadable.empty()) {
      unreadable = read.error().what;
      continue;
    }
    const std::size_t size = read ? *read : std::min<std::uint64_t>(wanted, file.bytes - offset);
    if (!read) std::fill_n(chunk.begin(), size, '\0');
    if (size == 0) break;
    const std::string_view bytes(chunk.data(), size);
    checksum.update(bytes);
    if (copy != nullptr) {
      TRY(copy->append(bytes));
    }
    offset += size;
    if (!options_.on_progress) continue;
    options_.on_progress(std::min(copied_bytes_ + offset, outcome_.bytes), outcome_.bytes);
  }
  const bool intact =
      file.sha256.empty() && parse_store_name(file.path)
          ? check_segment(fs_, path.substr(0, path.rfind('/')), file.path).has_value()
          : matches_listed(file.sha256, access::to_hex(checksum.finish()));
  if (intact) return std::string();
  return unreadable.empty() ? path + " is damaged (its checksum does not match)" : unreadable;
}

// Returns the number of erasures that were added or changed.
result<std::size_t> directory_filler::add_erasures(const std::vector<erasure>& more) {
  if (more.empty()) return std::size_t{0};
  const erasure_files files(fs_, options_.target);
  TRY_LET(const erasure_files::contents restored, files.read());
  erasure_set all;
  all.merge(restored.intact);
  const std::vector<erasure_ptr> changed = all.merge(more);
  for (const erasure_ptr& e : changed) {
    TRY(files.write(*e));
  }
  return changed.size();
}

ulid directory_filler::new_id() {
  const auto ms = static_cast<std::uint64_t>(unix_ms(env_.clock.now()));
  return ulid::make(ms, env_.random.next() & ulid::stream_max, env_.random.next() & ulid::seq_max);
}

// oklog.json is written last, because a node can start from the directory once that file is valid.
result<> directory_filler::write_identity() {
  const manifest& contents = outcome_.contents;
  document::document_set documents;
  const auto listed = [](const auto& file) { return file.path == node::documents_name; };
  if (std::ranges::any_of(contents.files, listed) &&
      std::ranges::count(outcome_.damaged, node::documents_name) == 0) {
    TRY_LET(const std::string text,
            env::read_file(fs_, in_target(node::documents_name), restored_json_bytes_max));
    TRY_LET(documents, document::document_set::parse(text));
  }
  restore_hold::record record;
  record.cluster = outcome_.cluster = new_id();
  record.node = ulid{env_.random.next() >> 3, env_.random.next()};
  if (contents.complete_to != wall_time()) record.backup_to = contents.complete_to;
  record.had_bucket = cluster::keeps_up(contents.in_use, cluster::bucket_format);
  TRY(restore_hold::put_on_hold(documents, record, contents.cluster, new_id()));
  TRY(bucket::delete_id_records(documents, new_id()));
  outcome_.gaps = gaps_after_restore(outcome_);
  TRY(record_restored_gaps(documents, outcome_.gaps, new_id()));
  TRY(env::write_file(fs_, options_.target, node::documents_name, documents.to_json()));
  const ordered_json cluster{{"id", format(record.cluster)}, {"members", ordered_json::array()}};
  TRY(env::write_file(fs_, options_.target, node::cluster_memory_name, json_text(cluster)));
  // The new cluster's own flags determine whether it uses sites and a bucket.
  const unsigned uses = node::uses_for(contents.in_use) & ~(uses_sites | uses_bucket);
  return write_directory_identity(fs_, options_.target, segment_kind::store, format(record.node),
                                  uses | uses_labels | uses_hold);
}

}  // namespace

std::string loss_of_file(const std::string& path) {
  if (path == node::documents_name) {
    return "the retention rules, alerts, outputs, cases and all other configuration are lost";
  }
  if (is_erasure_path(path)) {
    return "the erased lines are accepted if they are sent again, unless -erasures has this "
           "erasure";
  }
  if (path.starts_with("standing/")) return "this alert or output may repeat what it has sent";
  if (path.starts_with("lists/")) return "the alerts and outputs that use this list cannot run";
  if (path.ends_with(".flushed")) return "some lines are lost";
  return "the store uses its defaults instead";
}

result<restore_outcome> fill_directory(env::environment env, const restore_options& options) {
  return directory_filler(env, options).run();
}

}  // namespace oklog::backup
