#include "features/config/node/config_sets.h"

#include <algorithm>

#include "features/drop/drop_rule.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"

namespace oklog::node {
namespace {

// The number of ownership documents, needed because one would be too small. It must never change.
constexpr std::uint64_t owner_records = 32;

// Returns true if this version removes the object, which for a drop rule is not a deletion.
bool ends_object(const document::title& of, const document::edition& e) {
  if (e.deleted || of.kind != drop::drop_kind) return e.deleted;
  const auto rule = drop::parse_rule(e.text);
  return rule && rule->current() == nullptr;
}

// Returns false if the object was deleted after the set claimed it, even if it was then recreated.
bool claim_holds(const document::document_set& all, const std::string& object, const json& claim) {
  const document::title of = title_of_config_object(object);
  const document::edition* const now = find_config_object(all, of);
  if (now == nullptr) return false;
  for (const document::edition& e : all.history(of)) {
    if (e.at.number <= count_in(claim, "version")) return true;
    if (ends_object(of, e)) return false;
  }
  // The version that was claimed is no longer in the history, so compare creation IDs.
  return format(now->born) == text_in(claim, "born");
}

json valid_claims(const document::document_set& all, const document::edition* record) {
  json valid = json::object();
  const json claims = parse_json(record != nullptr ? record->text : "");
  if (!claims.is_object()) return valid;
  for (const auto& one : claims.items()) {
    if (claim_holds(all, one.key(), one.value())) valid[one.key()] = one.value();
  }
  return valid;
}

}  // namespace

bool is_config_kind(std::string_view kind) {
  return std::ranges::count(
             split("format keep drop receiver alert transfer input search board", ' '), kind) > 0;
}

const document::edition* find_config_object(const document::document_set& all,
                                            const document::title& of) {
  const document::edition* const now = all.find(of);
  return now == nullptr || !is_config_kind(of.kind) || ends_object(of, *now) ? nullptr : now;
}

document::title title_of_config_object(std::string_view object) {
  const std::string_view kind = take_until(object, '/');
  return {std::string(kind), std::string(object)};
}

std::map<std::string, std::string> config_owners(const document::document_set& all) {
  std::map<std::string, std::string> owners;
  for (const auto& [name, record] : all.all(config_sets_kind)) {
    const json claims = valid_claims(all, record);
    for (const auto& one : claims.items()) owners[one.key()] = text_in(one.value(), "set");
  }
  return owners;
}

document::title owner_record_of(std::string_view object) {
  return {std::string(config_sets_kind), "sets-" + std::to_string(xxh3_64(object) % owner_records)};
}

std::string with_config_owner(const document::document_set& all, const document::title& record,
                              const std::vector<std::string>& objects, const std::string& set) {
  json claims = valid_claims(all, all.find(record));
  for (const std::string& object : objects) {
    const document::edition* const now = find_config_object(all, title_of_config_object(object));
    if (now == nullptr) continue;
    claims[object] = {{"set", set}, {"version", now->at.number}, {"born", format(now->born)}};
  }
  return json_text(claims);
}

}  // namespace oklog::node
