#include "testing/history/erased_remains.h"

#include <algorithm>

#include "oklog/base/text.h"
#include "testing/history/disk_judge.h"

namespace oklog::history {
namespace {

// Returns the lines whose full text appears in `bytes`. They are located by their line numbers.
std::vector<std::uint64_t> plain_lines_in(std::string_view bytes, const ledger& book) {
  std::vector<std::uint64_t> lines;
  for (std::size_t at = bytes.find("00"); at != bytes.npos; at = bytes.find("00", at + 1)) {
    const auto n = parse_number<std::uint64_t>(bytes.substr(at, line_digits));
    if (n && *n < book.size() && bytes.find(book[*n].text) != bytes.npos) lines.push_back(*n);
  }
  return lines;
}

// Erasures do not apply to cases. The investigator checks what these files may contain.
bool belongs_to_case(const std::string& path) {
  return path.starts_with(store_dir + "/cases/");
}

}  // namespace

const erased_remains::content& erased_remains::read(const std::string& bytes) {
  const auto [at, is_new] = contents_.try_emplace(xxh3_128(bytes));
  if (!is_new) return at->second;
  for (const file_record& r : salvage_records(bytes)) {
    const auto line = book_.identify(r.text);
    if (line && book_.seen(*line, r.id)) at->second.records.push_back(r.id);
  }
  if (at->second.records.empty()) at->second.plain_lines = plain_lines_in(bytes, book_);
  return at->second;
}

erased_remains::files erased_remains::files_with_erased(std::size_t node, const ulid& erasure) {
  files found;
  const std::set<ulid>& listed = erasures_.all().at(erasure).first_list;
  const sim::disk& d = nodes_.host(node).stored();
  for (const std::string& path : d.files()) {
    if (belongs_to_case(path)) continue;
    for (const ulid& id : read(*d.contents(path)).records) {
      if (!listed.contains(id)) continue;
      const sent_line& line = *book_.line_of(id);
      const bool sent_again = line.repeats > 0 || line.ingester == by_agent;
      bool& returned = found.try_emplace(path, true).first->second;
      returned &= is_in(path, ingest_dir) ? sent_again : restored_.contains(node);
    }
  }
  return found;
}

std::string erased_remains::erased_in(const std::string& bytes) {
  const content& c = read(bytes);
  for (const ulid& id : c.records) {
    if (!erasures_.must_go(id)) continue;
    return format(id) + " (" + book_.line_of(id)->text.substr(0, 50) + ")";
  }
  const auto goes = [this](const sent_line::record& r) { return erasures_.must_go(r.id); };
  for (const std::uint64_t n : c.plain_lines) {
    const sent_line& line = book_[n];
    if (line.records.size() < line.times_sent || !std::ranges::all_of(line.records, goes)) continue;
    return "text " + line.text.substr(0, 50);
  }
  return "";
}

std::string erased_remains::on_disks() {
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_.gone(i)) continue;
    const sim::disk& d = nodes_.host(i).stored();
    for (const std::string& path : d.files()) {
      if (belongs_to_case(path)) continue;
      const std::string what = erased_in(*d.contents(path));
      if (what.empty()) continue;
      return std::string(path).append(" of ").append(text_of(i)).append(" has the erased ") + what;
    }
  }
  return "";
}

std::string erased_remains::in_bucket() {
  if (!plan_.bucket) return "";
  for (const auto& [key, stored] : nodes_.bucket().objects()) {
    if (bucket_judge::is_neighbours(key)) continue;
    const std::string what = erased_in(stored.bytes);
    if (!what.empty()) return std::string(key).append(" in the bucket has the erased ") + what;
  }
  return "";
}

}  // namespace oklog::history
