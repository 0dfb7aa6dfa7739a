#include "features/formats/lost_fields.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "features/drop/drop_rule.h"
#include "features/formats/format_document.h"
#include "oklog/api/saved_question.h"
#include "oklog/base/json.h"
#include "oklog/document/document.h"
#include "oklog/output/notify.h"
#include "oklog/query/fields.h"
#include "oklog/query/formats/definitions.h"
#include "oklog/query/formats/log_format.h"
#include "oklog/query/label_rules.h"

namespace oklog::formats {
namespace {

constexpr std::size_t field_losses_max = 20;

// Returns the fields that `source` finds in its samples, but `reader` finds in none of them.
std::set<std::string> fields_missed_in_samples(const log_format& source, const log_format& reader) {
  std::set<std::string> missed;
  std::set<std::string> found;
  format_entry entry;
  for (const std::string& sample : format_sample_texts(source)) {
    source.read(sample, entry);
    for (const format_field& field : entry.fields) missed.emplace(field.name);
    reader.read(sample, entry);
    for (const format_field& field : entry.fields) found.emplace(field.name);
  }
  std::erase_if(missed, [&found](const std::string& name) { return found.contains(name); });
  return missed;
}

// Adds the fields that only `earlier` has. `current` is null if the format was removed.
void add_removed_fields(const log_format& earlier, const format_ptr& current,
                        std::set<std::string>& lost) {
  for (const std::string& name : earlier.field_names()) {
    if (!current || !current->has_field(name)) lost.insert(name);
  }
}

struct replaced_format {
  std::uint64_t replaced_ms = 0;
  format_ptr format;
  std::set<std::string> missed;  // The fields of its samples that the current version misses.
};

struct format_history {
  format_ptr current;                     // Null if the format was removed.
  std::vector<replaced_format> replaced;  // Newest first.

  // Samples count only for the version that was in effect at `since_ms`, so that restoring that
  // version ends the loss.
  std::set<std::string> fields_lost_since(std::uint64_t since_ms) const {
    std::set<std::string> lost;
    const replaced_format* oldest = nullptr;
    for (const replaced_format& one : replaced) {
      if (one.replaced_ms < since_ms) break;
      add_removed_fields(*one.format, current, lost);
      oldest = &one;
    }
    if (oldest != nullptr) lost.insert(oldest->missed.begin(), oldest->missed.end());
    return lost;
  }
};

format_history history_of_format(const std::vector<document::edition>& editions) {
  format_history history;
  for (std::size_t i = 0; i < editions.size(); ++i) {
    const auto parsed = parse_format_document(editions[i].text);
    if (!parsed) continue;
    if (i == 0) {
      history.current = *parsed;
      continue;
    }
    std::set<std::string> missed;
    if (history.current) missed = fields_missed_in_samples(**parsed, *history.current);
    history.replaced.push_back({editions[i - 1].written_ms, *parsed, std::move(missed)});
  }
  return history;
}

// Returns the time at which the job's fields were last chosen. Saving the job unchanged confirms
// them, but pausing or muting it does not.
std::uint64_t fields_chosen_ms(const std::vector<document::edition>& editions) {
  for (std::size_t i = 0; i + 1 < editions.size(); ++i) {
    const json job = parse_json(editions[i].text);
    const json before = parse_json(editions[i + 1].text);
    const auto differs = [&](const char* key) { return text_in(job, key) != text_in(before, key); };
    if (job == before || editions[i + 1].deleted || differs("question") || differs("by") ||
        differs("calc") || differs("template")) {
      return editions[i].written_ms;
    }
  }
  // If the history is full, the first version may have been discarded.
  return editions.size() < document::versions_kept ? editions.back().written_ms : 0;
}

void add_field_loss(document::title rule, const std::string& format,
                    const std::vector<field_name>& names, const std::set<std::string>& lost,
                    std::vector<field_loss>& losses) {
  std::set<std::string> fields;
  for (const field_name& name : names) {
    const bool is_lost = name.asks_text() && name.asks_labels() && lost.contains(name.name());
    if (is_lost) fields.insert(name.name());
  }
  if (fields.empty() || losses.size() == field_losses_max) return;
  losses.push_back({std::move(rule), format, {fields.begin(), fields.end()}});
}

using format_histories = std::map<std::string, format_history>;

void check_job_fields(const document::title& title, const std::vector<document::edition>& editions,
                      const format_histories& changed, std::vector<field_loss>& losses) {
  const json job = parse_json(editions.front().text);
  const auto q = api::parse_saved_query(text_in(job, "question"));
  if (!q || document::is_paused(editions.front().text)) return;
  std::vector<field_name> names = fields_read_by(*q, text_in(job, "by"), text_in(job, "calc"));
  for (const std::string& name : output::template_fields(text_in(job, "template"))) {
    names.emplace_back(name, q->extracted);
  }
  const std::uint64_t chosen_ms = fields_chosen_ms(editions);
  for (const auto& [format, history] : changed) {
    if (!q->format_name.empty() && q->format_name != format) continue;
    add_field_loss(title, format, names, history.fields_lost_since(chosen_ms), losses);
  }
}

// A drop rule keeps its definitions, but agents choose the lines' labels with the current ones.
void check_drop_fields(const document::title& title, const drop::terms& terms,
                       const format_histories& changed, std::vector<field_loss>& losses) {
  const auto q = drop::unbound_query_of(terms);
  const auto saved = parse_definitions(terms.formats);
  if (!q || !saved || !q->format_name.empty()) return;
  for (const format_ptr& own : *saved) {
    const auto history = changed.find(own->name());
    if (history == changed.end()) continue;
    const format_ptr& current = history->second.current;
    std::set<std::string> lost;
    if (current) lost = fields_missed_in_samples(*current, *own);
    add_removed_fields(*own, current, lost);
    std::erase_if(lost, [&own](const std::string& name) { return !own->has_field(name); });
    add_field_loss(title, own->name(), fields_read_by(*q, terms.by, {}), lost, losses);
  }
}

}  // namespace

std::vector<field_loss> find_field_losses(const document::document_set& documents) {
  format_histories changed;
  for (const auto& [name, edition] : documents.all_newest(format_kind)) {
    if (edition->at.number == 1) continue;
    changed.emplace(name, history_of_format(documents.history({std::string(format_kind), name})));
  }
  std::vector<field_loss> losses;
  if (changed.empty()) return losses;
  for (const auto& [name, edition] : documents.all(drop::drop_kind)) {
    const auto rule = drop::parse_rule(edition->text);
    if (!rule || rule->current() == nullptr) continue;
    check_drop_fields({std::string(drop::drop_kind), name}, rule->current()->what, changed, losses);
  }
  for (const char* kind : {"alert", "transfer"}) {
    for (const auto& job : documents.all(kind)) {
      check_job_fields({kind, job.first}, documents.history({kind, job.first}), changed, losses);
    }
  }
  return losses;
}

}  // namespace oklog::formats
