#include "store/scan/label_classifier.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "oklog/base/bytes.h"
#include "oklog/query/csv_columns.h"
#include "store/summary/summary_judge.h"

namespace oklog {

std::vector<const stream_kind*> label_classifier::classify(const file_origins& file,
                                                           const topic_streams& streams) {
  std::vector<const stream_kind*> kinds;
  kinds.reserve(streams.origins.size());
  std::uint64_t evaluated = 0;
  std::uint64_t matched = 0;
  state_.with([&](state& s) {
    if (std::exchange(s.dictionary, file.dictionary) != file.dictionary) s.pages.clear();
    using page = decltype(s.pages)::value_type::element_type;
    for (const stream_origin* const origin : streams.origins) {
      const std::size_t number = origin->number / std::tuple_size_v<page>;
      if (number >= s.pages.size()) s.pages.resize(number + 1);
      if (!s.pages[number]) s.pages[number] = std::make_unique<page>();
      const stream_kind*& kind = (*s.pages[number])[origin->number % std::tuple_size_v<page>];
      if (kind == nullptr) {
        kind = &s.evaluate(*origin);
        evaluated += origin->labels ? 1 : 0;
        matched += origin->labels && kind->of.is != wanted::no ? 1 : 0;
      }
      kinds.push_back(kind);
    }
  });
  evaluated_ += evaluated;
  matched_ += matched;
  return kinds;
}

const stream_kind& label_classifier::classify_unknown_labels(const std::string& topic) {
  return *state_.with([&](state& s) { return &s.evaluate({0, topic, {}, {}}); });
}

void label_classifier::report(query_profile& profile) {
  profile.label_sets += evaluated_.exchange(0);
  profile.label_sets_matched += matched_.exchange(0);
}

label_classifier::state::state(const scan_plan& of)
    : q(of.q),
      by(of.accepts(batch_kind::groups) ? of.empty.fields().get() : nullptr),
      conditions(conditions_and_tests(q.where)) {
  if (of.empty.fields()) fields = of.empty.fields()->asked();
  for (const field_name* const name : q.where.fields()) fields.push_back(*name);
  if (of.empty.question().of_blocks || of.accepts(batch_kind::samples))
    fields.emplace_back("level", extraction().with_formats(q.extracted.formats()));
}

// Returns the stream's log format if it provides a field that the scan reads, or else null.
const log_format* label_classifier::state::used_format(const label_set* labels) const {
  for (const field_name& name : fields) {
    if (const log_format* const format = name.format_for(labels)) return format;
  }
  return nullptr;
}

const stream_kind& label_classifier::state::evaluate(const stream_origin& origin) {
  const where_clause& where = q.where;
  const where_clause::choice by_labels =
      origin.several ? where.decide(origin.topic, 0, origin.several.get(), nullptr)
                     : where.decide(origin.labels.get());
  stream_kind kind{where.narrow(by_labels, origin.topic)};
  key.clear();
  group_bounds.clear();
  if (kind.of.is != wanted::no) describe(origin, kind);
  kind.number = keys.add(key);
  if (kind.number < kinds.size()) return kinds[kind.number];
  for (std::size_t i = 1; i < group_bounds.size(); ++i)
    kind.groups.push_back(key.substr(group_bounds[i - 1], group_bounds[i] - group_bounds[i - 1]));
  if (kind.of.by != nullptr) {
    kind.labels = origin.several ? std::make_shared<const label_set>(*kind.of.by) : origin.labels;
    kind.of.by = kind.labels.get();
  }
  evaluate_lacking(kind);
  return kinds.emplace_back(std::move(kind));
}

// Sets `key` to everything that the query can learn from the topic and the labels.
void label_classifier::state::describe(const stream_origin& origin, stream_kind& kind) {
  const where_clause::choice& of = kind.of;
  const std::string* const csv = of.by != nullptr ? of.by->find(columns_label) : nullptr;
  // Grouping by a label with very many values must not use unlimited memory.
  constexpr std::size_t kinds_max = 32'768;
  const log_format* const format = kind.format = used_format(of.by);
  kind.opaque = origin.several || csv != nullptr || kinds.size() >= kinds_max;
  if (by != nullptr && !kind.opaque) {
    const record_origin shown{origin.topic, q.shows_labels() ? of.by : nullptr};
    group_bounds.push_back(0);
    for (const field_name& name : by->asked()) {
      field_values found = reader.find(name, shown);
      if (found.there == truth::unknown) {
        if (name.asks_text()) kind.from_text |= 1U << (group_bounds.size() - 1);
        found = reader.find(name, shown, "");
      }
      append_values(key, found.values);
      group_bounds.push_back(key.size());
    }
  }
  // A stream with several label sets is never like any other.
  const std::uint32_t unique = origin.several ? keys.size() + 1 : 0;
  const std::array<std::uint32_t, 10> bits{static_cast<std::uint32_t>(of.is),
                                           of.by != nullptr,
                                           kind.opaque,
                                           of.open,
                                           of.unwritten,
                                           of.tests.met,
                                           of.tests.failed,
                                           of.tests.by_text,
                                           kind.from_text,
                                           unique};
  key.append(reinterpret_cast<const char*>(bits.data()), sizeof bits);
  for (const field_condition* const condition : conditions)
    key += condition != nullptr && condition->name().has_fallback(of.by) ? '1' : '0';
  for (const field_name& name : fields) {
    key += format != nullptr && name.format_for(of.by) != nullptr ? '1' : '0';
    key += name.reads_stated_service(of.by) ? '1' : '0';
  }
  put_text(key, format != nullptr ? std::string_view(format->name()) : std::string_view());
  if (csv != nullptr) key += *csv;
}

void label_classifier::state::evaluate_lacking(stream_kind& kind) {
  kind.if_lacking.assign(conditions.size(), truth::unknown);
  for (std::size_t i = 0; i < conditions.size(); ++i) {
    if (conditions[i] == nullptr || !may_have_page(conditions[i]->name())) continue;
    const std::size_t first_test = q.where.size();
    const bool unwritten = i < first_test ? (kind.of.unwritten >> i & 1) != 0
                                          : (kind.of.tests.by_text >> (i - first_test) & 1) == 0;
    kind.if_lacking[i] = conditions[i]->holds_in_stream(reader, kind.of.by, unwritten, "");
  }
}

result<> file_streams::set_file(const std::shared_ptr<const file_labels>& labels) {
  if (!plan_.q.needs_labels() || (labels == labels_ && classified_)) return {};
  labels_ = labels;
  file_ = nullptr;
  classified_ = labels == nullptr;
  if (labels == nullptr) return {};
  TRY_LET(file_, labels->origins());
  classified_ = file_ != nullptr;
  return {};
}

void file_streams::set_topic(const std::string& topic, std::optional<std::size_t> number) {
  static const stream_kind unreadable{{wanted::unknown}, true};
  static classified_streams unclassified{nullptr, nullptr, {&unreadable}, {}, true};
  if (file_ && !number) number = file_->find_topic(topic);
  records_ = {};
  if (!classified_) {
    topic_ = &unclassified;
  } else if (!file_ || !number) {
    topic_ = &without_labels_[topic];
    if (topic_->kinds.empty()) topic_->kinds = {&plan_.labels().classify_unknown_labels(topic)};
  } else {
    const auto& [streams, first] = file_->topics[*number];
    auto known = known_.find(streams.get());
    if (known == known_.end()) {
      constexpr std::size_t known_streams_max = 32'768;
      if (known_streams_ > known_streams_max) known_.clear();
      known_streams_ = (known_.empty() ? 0 : known_streams_) + streams->ids.size() + 16;
      known = known_.emplace(streams.get(), classify(streams)).first;
    }
    topic_ = &known->second;
    records_ = std::span(file_->records).subspan(first, streams->ids.size());
  }
}

classified_streams file_streams::classify(const std::shared_ptr<const topic_streams>& streams) {
  classified_streams out{file_->dictionary, streams, {}, {}};
  out.kind_numbers.reserve(streams->ids.size());
  thread_local std::vector<std::uint32_t> places;  // By kind, its likely index in `out.kinds`.
  for (const stream_kind* const kind : plan_.labels().classify(*file_, *streams)) {
    if (kind->number >= places.size()) places.resize(kind->number + 1);
    std::uint32_t& place = places[kind->number];
    if (place >= out.kinds.size() || out.kinds[place] != kind) {
      place = static_cast<std::uint32_t>(out.kinds.size());
      out.kinds.push_back(kind);
      out.any_opaque = out.any_opaque || kind->opaque;
    }
    out.kind_numbers.push_back(place);
  }
  return out;
}

std::optional<std::size_t> file_streams::index_of(std::uint64_t stream) {
  if (!topic_->streams) return std::nullopt;
  const std::vector<std::uint64_t>& ids = topic_->streams->ids;
  std::vector<std::uint32_t>& slots = topic_->slots;  // Each has an index plus 1, or 0.
  const auto slot_of = [&](std::uint64_t id) -> std::uint32_t& {
    for (std::size_t at = id * 0x9e3779b97f4a7c15ULL >> 32;; ++at) {
      std::uint32_t& slot = slots[at & (slots.size() - 1)];
      if (slot == 0 || ids[slot - 1] == id) return slot;
    }
  };
  if (slots.empty()) {
    slots.resize(std::bit_ceil(3 * ids.size()));
    for (std::uint32_t i = 0; i < ids.size(); ++i) slot_of(ids[i]) = i + 1;
  }
  const std::uint32_t slot = slot_of(stream);
  return slot > 0 ? std::optional<std::size_t>(slot - 1) : std::nullopt;
}

const stream_origin* file_streams::origin_of(std::uint64_t stream) {
  const std::optional<std::size_t> index = index_of(stream);
  return index ? topic_->streams->origins[*index] : nullptr;
}

const stream_kind& file_streams::kind_of(std::uint64_t stream) {
  if (topic_->kinds.size() == 1) return *topic_->kinds.front();
  if (const auto index = index_of(stream)) return *topic_->kinds[topic_->kind_numbers[*index]];
  return plan_.labels().classify_unknown_labels(topic_->streams->origins.front()->topic);
}

std::span<const stream_kind* const> file_streams::kinds_of(const stream_list& streams) {
  if (topic_->kinds.size() == 1) return topic_->kinds;
  of_list_.clear();
  for (const std::uint64_t stream : streams) {
    const stream_kind& kind = kind_of(stream);
    if (kind.number >= seen_.size()) seen_.resize(kind.number + 1);
    if (seen_[kind.number] == 0) of_list_.push_back(&kind);
    seen_[kind.number] = 1;
  }
  for (const stream_kind* const kind : of_list_) seen_[kind->number] = 0;
  return of_list_;
}

std::shared_ptr<const stream_labels> file_streams::labels_of(std::span<const id_run> runs) {
  if (!topic_->streams) return nullptr;
  auto table = std::make_shared<stream_labels>();
  listed_.assign(topic_->streams->ids.size(), false);
  for (const id_run& run : runs) {
    const std::optional<std::size_t> index = index_of(run.stream);
    if (!index || listed_[*index]) continue;
    listed_[*index] = true;
    const stream_origin& origin = *topic_->streams->origins[*index];
    if (origin.labels) table->add(origin.topic, run.stream, origin.labels);
  }
  return table;
}

}  // namespace oklog
