// Copies erasures, documents, cases, lists and journals into the backup. Nodes may have different
// versions of them, so all versions are merged using the same rules as between nodes.
#include "features/backup/copier/backup_run.h"
#include "features/backup/restored_gaps.h"
#include "features/cases/node/case_ledger.h"
#include "features/standing/alert_rule.h"
#include "features/standing/alert_state.h"
#include "features/standing/node/journal_files.h"
#include "features/standing/node/journal_service.h"
#include "oklog/api/hashed_files_api.h"
#include "oklog/api/saved_question.h"

namespace oklog::backup {
namespace {

constexpr std::string_view backup_journal_head = "oklnote1";

env::awaitable<result<std::string>> read_for_backup(backup_run& run, ulid node, std::string target,
                                                    std::string body = "") {
  auto bytes = co_await run.cluster.read(node, std::move(target), std::move(body));
  if (bytes) run.report.copied_bytes += bytes->size();
  co_return bytes;
}

std::string own_file_target(const std::string& path) {
  return std::string(own_route) + "?file=" + path;
}

env::awaitable<result<document::document_set>> back_up_documents(backup_run& run) {
  const std::string path = "documents.json";
  document::document_set all;
  CO_TRY_LET(const std::string before, run.dir.read(path));
  if (auto known = document::document_set::parse(before)) all = std::move(*known);
  for (const node_report& node : run.found.nodes) {
    if (node.documents == to_hex(all.digest())) continue;
    const auto text = co_await read_for_backup(run, node.id, own_file_target(path));
    const auto theirs = text ? document::document_set::parse(*text) : text.error();
    if (theirs) all.merge(*theirs);
    if (!theirs) run.miss(node, "the configuration", theirs.error());
  }
  if (!all.empty()) {
    CO_TRY(run.dir.put(path, all.to_json()));
  }
  co_return all;
}

// Copies a case file or list file, which is named by its SHA-256, from any node that has it.
env::awaitable<result<>> back_up_hashed_file(backup_run& run, std::string path, std::string owner) {
  if (run.dir.files().contains(path)) co_return result<>{};
  const std::string folder = path.substr(0, path.find('/'));
  const std::string hash = path.substr(folder.size() + 1, path.find('.') - folder.size() - 1);
  const std::string target = "/-/" + folder + "/_files?name=" + hash;
  for (const node_report& node : run.found.nodes) {
    if (!node.has_store) continue;
    const auto bytes = co_await read_for_backup(run, node.id, target);
    if (bytes && api::hashed_name(*bytes) == hash) co_return run.dir.put(path, *bytes);
  }
  run.miss("no store could supply " + path + ", which " + owner + " needs");
  co_return result<>{};
}

struct merged_journal {
  std::vector<node::checkpoint_entry> pieces;
  node::checkpoint_id_set known;
  node::checkpoint_id_set replaced;

  void add(std::string_view bytes) {
    for (node::checkpoint_entry& piece : node::read_pieces(bytes)) {
      if (!known.add(piece.id)) continue;
      const auto older = piece.holds.empty() ? node::checkpoint_id_set()
                                             : node::checkpoint_id_set::decode(piece.holds);
      if (older) known.merge(*older);
      if (older) replaced.merge(*older);
      pieces.push_back(std::move(piece));
    }
  }
};

// Removes erased sample lines and patterns from an alert's state. `text` is the alert's document.
void erase_from_alert(merged_journal& journal, const std::string& text, erased_ptr erased) {
  if (erased->empty()) return;
  if (const auto rule = standing::parse_alert(text))
    erased = api::erased_for(rule->question, erased);
  for (node::checkpoint_entry& piece : journal.pieces) {
    auto state = standing::alert_state::decode(piece.bytes);
    if (state && state->drop_erased(*erased)) piece.bytes = state->encode();
  }
}

env::awaitable<result<>> back_up_journal(backup_run& run, std::string path, api::journal_id which,
                                         std::string text) {
  merged_journal journal;
  CO_TRY_LET(const std::string before, run.dir.read(path));
  if (before.starts_with(backup_journal_head)) {
    journal.add(std::string_view(before).substr(backup_journal_head.size()));
  }
  const std::string target = "/standing/_notes/read?kind=" + which.title.kind +
                             "&name=" + which.title.name + "&born=" + format(which.born);
  for (const node_report& node : run.found.nodes) {
    if (!node.has_store) continue;
    const auto more = co_await read_for_backup(run, node.id, target, journal.known.encode());
    if (more) journal.add(*more);
    if (!more) run.miss(node, "the state of alerts and outputs", more.error());
  }
  if (journal.pieces.empty()) co_return result<>{};
  if (which.title.kind == "alert") erase_from_alert(journal, text, run.erasures.in_force()->listed);
  std::string bytes(backup_journal_head);
  for (const node::checkpoint_entry& piece : journal.pieces) {
    if (!journal.replaced.has(piece.id)) node::put_piece(bytes, piece);
  }
  co_return run.dir.put(path, bytes);
}

// Copies the list and the journals of an alert or output, and adds their paths to `needed`. A
// recently replaced or removed rule still has a journal, which is needed to resolve its alerts.
env::awaitable<result<>> back_up_job(backup_run& run, const document::document_set& all,
                                     document::title job, std::set<std::string>& needed) {
  const document::edition* const current = all.find(job);
  const std::string list = current != nullptr ? standing::list_of_job(current->text) : "";
  if (api::is_hashed_name(list)) {
    const std::string path = *needed.insert("lists/" + list + ".list").first;
    const std::string owner = (job.kind == "alert" ? "the alert " : "the output ") + job.name;
    CO_TRY(co_await back_up_hashed_file(run, path, owner));
  }
  const std::vector<document::edition> history = all.history(job);
  for (const document::edition& e : history) {
    const api::journal_id which{job, e.born};
    const std::string path = "standing/" + job.kind + "." + job.name + "." + format(e.born) + ".1";
    if (e.deleted || node::is_gone(all, which, run.found.begun)) continue;
    if (!needed.insert(path).second) continue;
    CO_TRY(co_await back_up_journal(run, path, which, e.text));
  }
  co_return result<>{};
}

// Copies a file that every store has. Their versions may differ, but the backup needs only one.
env::awaitable<result<>> back_up_store_file(backup_run& run, std::string path) {
  for (const node_report& node : run.found.nodes) {
    if (!node.has_store) continue;
    const auto bytes = co_await run.cluster.read(node.id, own_file_target(path));
    if (bytes) co_return run.dir.put(path, *bytes);
    if (bytes.error().code != errc::not_found) run.miss(node, path, bytes.error());
  }
  co_return result<>{};
}

}  // namespace

env::awaitable<result<>> back_up_erasures(backup_run& run) {
  std::vector<erasure> more = run.dir.opened().erasures;
  for (const auto& [path, file] : run.dir.files()) {
    if (!path.starts_with("erasures/") || !run.erasures.all().empty()) continue;
    CO_TRY_LET(const std::string bytes, run.dir.read(path));
    if (auto known = decode_erasure(bytes)) more.push_back(std::move(*known));
  }
  run.erasures.merge(std::exchange(more, {}));
  for (const node_report& node : run.found.nodes) {
    for (const auto& [name, state] : node.erasures) {
      CO_TRY_LET(const ulid id, parse_ulid(name));
      const auto known = run.erasures.index().find(id);
      if (known != run.erasures.index().end() && to_hex(known->second) == state) continue;
      const std::string target = own_file_target("erasures/" + format(id) + ".erasure");
      const auto bytes = co_await read_for_backup(run, node.id, target);
      auto theirs = bytes ? decode_erasure(*bytes) : bytes.error();
      if (theirs) more.push_back(std::move(*theirs));
      if (!theirs) run.miss(node, "the erasure " + name, theirs.error());
    }
    run.erasures.merge(std::exchange(more, {}));
  }
  for (const auto& [id, e] : run.erasures.all()) {
    CO_TRY(run.dir.put("erasures/" + format(id) + ".erasure", encode_erasure(*e)));
  }
  run.has_staged_erasures = true;
  co_return result<>{};
}

env::awaitable<result<>> back_up_configuration(backup_run& run) {
  CO_TRY_LET(const document::document_set all, co_await back_up_documents(run));
  run.restored_gaps = restored_gaps(all);
  std::set<std::string> needed;
  const node::case_ledger cases = node::read_case_ledger(all);
  if (cases.has_unreadable) run.miss("some cases can only be copied by a newer version of oklog");
  for (const auto& [name, open] : cases.open) {
    for (const auto& [hash, file] : open.files) {
      const std::string path = *needed.insert("cases/" + hash + ".flushed").first;
      const std::string owner = "the case " + name;
      CO_TRY(co_await back_up_hashed_file(run, path, owner));
    }
  }
  std::vector<document::title> jobs;
  for (const char* kind : {"alert", "transfer"}) {
    for (const auto& [name, newest] : all.all_newest(kind)) jobs.push_back({kind, name});
  }
  for (const document::title& job : jobs) {
    CO_TRY(co_await back_up_job(run, all, job, needed));
  }
  std::erase_if(run.dir.files(), [&](const auto& entry) {
    const std::string& path = entry.first;
    const bool of_document = path.starts_with("lists/") || path.starts_with("standing/") ||
                             (path.starts_with("cases/") && !cases.has_unreadable);
    return of_document && !needed.contains(path);
  });
  CO_TRY(co_await back_up_store_file(run, "keep.json"));
  co_return co_await back_up_store_file(run, "columns.json");
}

}  // namespace oklog::backup
