#include "server/denied_files.h"

#include <algorithm>
#include <cerrno>
#include <system_error>

#include "oklog/base/error_cause.h"

namespace oklog::node {
namespace {

void explain_denial(api::notice& warning, std::size_t denied, std::uint64_t unreadable,
                    const std::string& dir) {
  if (denied == 0) return;
  const std::string remaining = denied < unreadable ? ". In total, " + warning.text : "";
  warning.text = "permission to read " + std::to_string(denied) +
                 (denied == 1 ? " file in " : " files in ") + dir +
                 " was denied when the node started. Use chown and chmod to let the user that runs "
                 "oklog read and write every file there, then restart the node" +
                 remaining;
}

}  // namespace

std::size_t count_denied_files(env::filesystem& fs, const std::string& dir) {
  const auto entries = fs.list(dir);
  if (!entries) return 0;
  return static_cast<std::size_t>(std::ranges::count_if(*entries, [&](const env::dir_entry& e) {
    if (e.kind != env::file_kind::regular) return false;
    const auto file = fs.open_read(dir + "/" + e.name);
    return !file && system_error_of(file.error()) == EACCES;
  }));
}

void explain_denied_files(const denied_files& denied, api::node_status& s) {
  if (s.disks.empty()) return;
  for (api::notice& warning : s.attention) {
    if (s.store && warning.code == "files_unreadable") {
      explain_denial(warning, denied.in_store, s.store->unreadable, s.disks.back().path);
    } else if (s.ingest && warning.code == "queue_damaged") {
      explain_denial(warning, denied.in_queue, s.ingest->lost, s.disks.front().path);
    }
  }
}

}  // namespace oklog::node
