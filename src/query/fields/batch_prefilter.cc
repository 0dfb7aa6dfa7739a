#include "oklog/query/batch_prefilter.h"

#include <algorithm>
#include <deque>
#include <map>

#include "oklog/query/search_filter.h"
#include "query/fields/value_rows.h"

namespace oklog {
namespace {

constexpr std::size_t sifted_names_max = 128;  // Further fields exclude no records.
constexpr std::size_t candidates_always_listed = 16;
constexpr std::size_t text_bytes_per_candidate = 512;

bool mean_one_field(const field_name& a, const field_name& b) {
  return a.name() == b.name() && a.asks_labels() == b.asks_labels() &&
         a.asks_text() == b.asks_text() && a.is_derived() == b.is_derived() &&
         a.is_service() == b.is_service() && a.shares_formats_with(b) &&
         (!a.depends_on_origin() || a.label_rules() == b.label_rules());
}

// The sieve keeps one value for each stream, so it cannot judge a service that has two names.
bool has_two_names(const field_name& name, const record_origin& origin) {
  return (name.is_service_alias() || name.name() == service_name_label) &&
         !former_service_name(origin.topic, origin.labels).empty();
}

// A row's state is unknown if the row is in neither `present` nor `absent`.
struct prefiltered_field {
  prefiltered_field(const field_name& of, std::size_t rows)
      : name(of), present(rows), absent(rows), asked(rows) {}

  void add(std::uint32_t value, std::uint32_t first, std::uint32_t rows) {
    values.add(value, first, rows);
    present.set(first, rows, true);
  }

  const field_name& name;
  value_rows values;
  row_bits present;
  row_bits absent;
  row_bits asked;  // The rows for which some clause needs the field from the text.
};

struct prefiltered_rows {
  row_bits met;
  row_bits failed;
};

class batch_prefilter {
 public:
  batch_prefilter(const batch& records, const text_screen& may_have);

  // Call these steps in order, and finish each step for all clauses before starting the next.
  void ask(const where_clause& clause);
  void read_lines();
  batch_candidates candidates(const where_clause& clause);

 private:
  struct row_range {
    std::uint32_t first;
    std::uint32_t rows;
  };
  struct stream {
    record_origin origin;
    std::vector<row_range> stretches;
  };

  prefiltered_field* field_of(const field_name& name);
  void read_labels(prefiltered_field& field);
  void read_line(const record_view& r, std::uint32_t row);
  prefiltered_rows undecided() const { return {row_bits(rows_), row_bits(rows_)}; }
  prefiltered_rows judge(const field_condition& condition);
  prefiltered_rows judge(const search_filter& search, const search_node& node);
  row_bits possible(const where_clause& clause);

  const batch& records_;
  const text_screen& may_have_;
  const std::size_t rows_;
  std::map<std::pair<std::uint64_t, std::uint32_t>, stream> streams_;  // By stream ID and topic.
  std::deque<prefiltered_field> fields_;
  std::vector<prefiltered_field*> used_;  // The fields that the most recent clause used.
  std::vector<text_hit> places_;     // The position of each row's text.
  field_reader reader_;
};

batch_prefilter::batch_prefilter(const batch& records, const text_screen& may_have)
    : records_(records), may_have_(may_have), rows_(records.records()) {
  std::uint32_t row = 0;
  const id_run* before = nullptr;
  stream* of = nullptr;
  for (const id_run& run : records.runs()) {
    if (before == nullptr || before->stream != run.stream || before->topic != run.topic) {
      const labels_ptr* const labels =
          records.labels().find(records.topics()[run.topic], run.stream);
      of = &streams_[{run.stream, run.topic}];
      of->origin = {records.topics()[run.topic], labels != nullptr ? labels->get() : nullptr};
      of->stretches.push_back({row, 0});
    }
    of->stretches.back().rows += run.count;
    row += run.count;
    before = &run;
  }
}

prefiltered_field* batch_prefilter::field_of(const field_name& name) {
  if (name.is_computed()) return nullptr;  // Each query defines it differently.
  for (prefiltered_field& known : fields_) {
    if (mean_one_field(known.name, name)) return &known;
  }
  if (fields_.size() == sifted_names_max) return nullptr;
  read_labels(fields_.emplace_back(name, rows_));
  return &fields_.back();
}

void batch_prefilter::read_labels(prefiltered_field& field) {
  for (const auto& [id, of] : streams_) {
    if (field.name.is_derived() && of.origin.labels == nullptr) continue;
    if (has_two_names(field.name, of.origin)) continue;
    const field_values found = reader_.find(field.name, of.origin);
    if (found.there == truth::yes) {
      const std::uint32_t value = field.values.number_of(found.values.front());
      for (const row_range& s : of.stretches) field.add(value, s.first, s.rows);
    } else if (found.there == truth::no) {
      for (const row_range& s : of.stretches) field.absent.set(s.first, s.rows, true);
    }
  }
}

void batch_prefilter::read_line(const record_view& r, std::uint32_t row) {
  const record_origin origin = origin_of(r);
  bool parsed = false;
  for (prefiltered_field& field : fields_) {
    if (!field.asked[row]) continue;
    const field_values found = reader_.find_in_text(field.name, origin, r.text, parsed);
    for (const std::string_view value : found.values) {
      field.add(field.values.number_of(value), row, 1);
    }
    if (found.there != truth::no || has_two_names(field.name, origin)) continue;
    if (const auto service = field.name.fallback(origin)) {
      field.add(field.values.number_of(*service), row, 1);
    } else {
      field.absent.set(row);
    }
  }
}

void batch_prefilter::read_lines() {
  for (prefiltered_field& field : fields_) field.asked -= field.present | field.absent;
  places_.reserve(rows_);
  records_.for_each([this](const record_view& r) {
    const auto row = static_cast<std::uint32_t>(places_.size());
    places_.push_back({row, static_cast<std::uint32_t>(r.text.data() - records_.text().data()),
                       static_cast<std::uint32_t>(r.text.size())});
    read_line(r, row);
  });
}

prefiltered_rows batch_prefilter::judge(const field_condition& condition) {
  prefiltered_rows rows = undecided();
  prefiltered_field* const field = field_of(condition.name());
  if (field == nullptr) return rows;
  used_.push_back(field);
  field->values.mark_fitting(condition, rows.met);
  rows.failed = field->present - rows.met;
  if (condition.negated()) rows.met.swap(rows.failed);
  (condition.holds(field_values{}) == truth::yes ? rows.met : rows.failed) |= field->absent;
  return rows;
}

prefiltered_rows batch_prefilter::judge(const search_filter& search, const search_node& node) {
  prefiltered_rows rows = undecided();
  if (node.is != search_node::kind::test) {
    const bool all = node.is == search_node::kind::all;
    const auto by_each = all ? &prefiltered_rows::met : &prefiltered_rows::failed;
    const auto by_one = all ? &prefiltered_rows::failed : &prefiltered_rows::met;
    (rows.*by_each).set();
    for (const search_node& child : node.children) {
      const prefiltered_rows part = judge(search, child);
      rows.*by_each &= part.*by_each;
      rows.*by_one |= part.*by_one;
    }
  } else if (const field_condition* const condition = search.condition(node.test)) {
    rows = judge(*condition);
  } else if (!may_have_(*search.needed_by_text(node.test))) {
    rows.failed.set();
  }
  if (node.negated) rows.met.swap(rows.failed);
  return rows;
}

row_bits batch_prefilter::possible(const where_clause& clause) {
  used_.clear();
  row_bits rows = ~row_bits(rows_);
  for (std::size_t i = 0; i < clause.size() && rows.any(); ++i) rows -= judge(clause[i]).failed;
  const search_filter* const search = clause.search();
  if (search != nullptr && rows.any()) rows -= judge(*search, search->root()).failed;
  return rows;
}

void batch_prefilter::ask(const where_clause& clause) {
  const row_bits rows = possible(clause);
  for (prefiltered_field* const field : used_) {
    if (field->name.asks_text()) field->asked |= rows;
  }
}

batch_candidates batch_prefilter::candidates(const where_clause& clause) {
  const row_bits rows = possible(clause);
  const std::size_t count = rows.count();
  const std::size_t most = candidates_always_listed + records_.bytes() / text_bytes_per_candidate;
  if (count == rows_ || count > most) return std::nullopt;
  std::vector<text_hit> hits;
  hits.reserve(count);
  for (std::size_t row = rows.find_first(); row != row_bits::npos; row = rows.find_next(row)) {
    hits.push_back(places_[row]);
  }
  return hits;
}

}  // namespace

std::vector<batch_candidates> sift_batch(std::span<const where_clause* const> clauses,
                                         const batch& records, const text_screen& may_have) {
  std::vector<batch_candidates> all(clauses.size());
  if (records.labels().conflicts() > 0) return all;  // Ambiguous labels exclude nothing.
  batch_prefilter sieve(records, may_have);
  for (const where_clause* const clause : clauses) sieve.ask(*clause);
  sieve.read_lines();
  for (std::size_t i = 0; i < clauses.size(); ++i) all[i] = sieve.candidates(*clauses[i]);
  return all;
}

}  // namespace oklog
