#include "features/cases/node/case_ledger.h"

#include <algorithm>
#include <optional>

#include "oklog/api/hashed_files_api.h"

namespace oklog::node {
namespace {

constexpr unsigned case_document_format = 1;
constexpr std::size_t case_files_per_document = 200;  // This uses about 36 KiB of the 64 KiB limit.

struct case_document {
  unsigned format = case_document_format;
  std::string name;
  std::size_t parts = 1;  // The number of documents in the addition.
  api::case_addition addition;
  std::vector<case_file> files;
};

constexpr json_struct case_file_json([](auto& f, auto& file) {
  f("sha256", file.hash);
  f("bytes", file.bytes);
  f("lines", file.lines);
  f("first", file.first);
  f("last", file.last);
});
constexpr json_struct case_document_json([](auto& f, auto& d) {
  f("format", d.format);
  f("case", d.name);
  f("parts", d.parts);
  f("addition", d.addition, api::case_addition_json);
  f("files", d.files, case_file_json);
});

std::optional<case_document> parse_case_document(std::string_view text) {
  case_document d;
  const auto is_named = [](const case_file& f) { return api::is_hashed_name(f.hash); };
  const bool valid = case_document_json.read(parse_json(text), d) &&
                     d.format == case_document_format && document::valid_name(d.name) &&
                     !d.files.empty() && std::ranges::all_of(d.files, is_named);
  if (!valid) return std::nullopt;
  return d;
}

void note_closed_files(const std::vector<document::edition>& history, case_ledger& ledger) {
  for (const document::edition& old : history) {
    const auto was = parse_case_document(old.text);
    if (!was) continue;
    for (const case_file& f : was->files) ledger.closed.insert(f.hash);
  }
}

}  // namespace

std::uint64_t open_case::lines() const {
  std::uint64_t sum = 0;
  for (const auto& each : files) sum += each.second.lines;
  return sum;
}

std::uint64_t open_case::bytes() const {
  std::uint64_t sum = 0;
  for (const auto& each : files) sum += each.second.bytes;
  return sum;
}

ulid open_case::first() const {
  ulid lowest = ulid_max;
  for (const auto& each : files) lowest = std::min(lowest, each.second.first);
  return lowest;
}

ulid open_case::last() const {
  ulid highest = ulid_min;
  for (const auto& each : files) highest = std::max(highest, each.second.last);
  return highest;
}

const open_case* case_ledger::find(const std::string& name) const {
  const auto at = open.find(name);
  return at == open.end() ? nullptr : &at->second;
}

case_ledger read_case_ledger(const document::document_set& all) {
  case_ledger ledger;
  std::map<ulid, std::size_t> parts_left;
  // Document names begin with the addition's ID, so this loop visits them in time order.
  for (const auto& [name, is] : all.all_newest(case_kind)) {
    ledger.ever_used = true;
    if (is->deleted) {
      note_closed_files(all.history({case_kind, name}), ledger);
      continue;
    }
    ledger.document_bytes += is->text.size();
    const auto d = parse_case_document(is->text);
    if (!d) {
      ledger.has_unreadable = true;
      continue;
    }
    open_case& c = ledger.open[d->name];
    c.name = d->name;
    c.documents.push_back(name);
    const auto [left, is_new] = parts_left.emplace(d->addition.id, d->parts);
    if (is_new) c.additions.push_back(d->addition);
    --left->second;
    for (const case_file& f : d->files) {
      c.files.emplace(f.hash, f);
      if (ledger.needed.insert(f.hash).second) ledger.bytes += f.bytes;
    }
  }
  for (auto& [name, c] : ledger.open) {
    if (ledger.has_unreadable) {
      c.gaps.emplace_back(
          "a newer version of oklog may have added lines to the case. Upgrade this node to read "
          "them");
    }
    for (const api::case_addition& a : c.additions) {
      if (parts_left[a.id] == 0) continue;
      c.gaps.push_back(std::string("some files are unknown for the lines that were added at ")
                           .append(format_rfc3339(a.at)));
    }
  }
  return ledger;
}

std::map<std::string, std::string> addition_documents(const std::string& case_name,
                                                      const api::case_addition& addition,
                                                      const case_file_map& files) {
  case_document d;
  d.name = case_name;
  d.addition = addition;
  d.parts = (files.size() + case_files_per_document - 1) / case_files_per_document;
  const std::string stem = format(addition.id) + ".";
  std::map<std::string, std::string> all;
  std::size_t left = files.size();
  for (const auto& each : files) {
    d.files.push_back(each.second);
    --left;
    if (d.files.size() < case_files_per_document && left > 0) continue;
    all.emplace(stem + std::to_string(all.size() + 1), json_text(case_document_json.write(d)));
    d.files.clear();
  }
  return all;
}

}  // namespace oklog::node
