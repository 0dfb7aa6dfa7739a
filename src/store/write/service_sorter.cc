#include "store/write/service_sorter.h"

#include <unordered_set>

#include "oklog/query/derived_labels.h"
#include "oklog/record/merge.h"
#include "store/write/column_maker.h"

namespace oklog {
namespace {

constexpr std::size_t sorter_memory_max = std::size_t{64} * 1024 * 1024;
constexpr std::size_t sorter_entry_bytes = 48;  // The overhead per record or per stream.

batch interleave_services(const std::vector<const batch*>& services) {
  const merged all = merge(services);
  batch records;
  for (const merge_ref& ref : all.refs) records.add(view(all, ref, services));
  return records;
}

}  // namespace

std::string service_key(std::string_view topic, std::uint64_t stream, const stream_labels& labels) {
  const labels_ptr* known = labels.find(topic, stream);
  const stream_service service = service_of(topic, known != nullptr ? known->get() : nullptr);
  return std::string(topic) + '\0' + service.space + '\0' + service.name + '\0' + service.part;
}

std::optional<std::string> only_service(const batch& records, const stream_labels& labels) {
  std::optional<std::string> only;
  std::unordered_set<std::uint64_t> seen;
  for (const id_run& run : records.runs()) {
    if (!seen.insert(run.stream).second) continue;
    std::string key = service_key(records.topics().front(), run.stream, labels);
    if (only && *only != key) return std::nullopt;
    only = std::move(key);
  }
  return only;
}

service_sorter::service& service_sorter::service_for(const record_view& r) {
  service*& known = by_stream_[r.id.stream()];
  if (known != nullptr) return *known;
  const auto [at, fresh] = services_.try_emplace(service_key(r.topic, r.id.stream(), *labels_));
  known = &at->second;
  memory_ += sorter_entry_bytes;
  if (fresh) {
    known->lines.block.source = known->traces.block.source = at->first;
    known->traces.block.line_feeds = true;
    memory_ += sizeof(service) + 3 * at->first.size();
  }
  return *known;
}

filling_block& service_sorter::block_for(const record_view& r) {
  service& from = service_for(r);
  lane& to = r.text.find('\n') == std::string_view::npos ? from.lines : from.traces;
  to.bytes += r.text.size() + 1;
  const batch& held = to.block.records;
  const std::size_t memory = held.bytes() + r.text.size() + held.records() * sorter_entry_bytes;
  if (memory > to.memory) {
    memory_ += memory - to.memory;
    to.memory = memory;
  }
  return to.block;
}

bool service_sorter::is_full() const {
  return memory_ > sorter_memory_max;
}

// Small services share blocks only with those of the same kind (structured, plain or multi-line),
// so that structured lines are still stored as columns.
result<> service_sorter::drain(const block_sink& write) {
  std::vector<filling_block*> structured;
  std::vector<filling_block*> plain;
  std::vector<filling_block*> traces;
  for (auto& entry : services_) {
    for (lane* from : {&entry.second.lines, &entry.second.traces}) {
      filling_block& block = from->block;
      if (block.records.empty()) continue;
      if (from->bytes >= own_bytes_) {
        TRY(write(block));
      } else if (block.line_feeds) {
        traces.push_back(&block);
      } else {
        const bool has_fields = block.for_columns && maker_->finds_fields(block.records);
        (has_fields ? structured : plain).push_back(&block);
      }
    }
  }
  TRY(write_shared(structured, true, write));
  TRY(write_shared(plain, maker_->allows_templates(), write));
  TRY(write_shared(traces, false, write));
  *this = service_sorter(own_bytes_, *labels_, *maker_);
  return {};
}

result<> service_sorter::write_shared(const std::vector<filling_block*>& small, bool for_columns,
                                      const block_sink& write) const {
  std::size_t left = 0;
  for (const filling_block* block : small) left += block->records.bytes();
  for (auto next = small.begin(); next != small.end();) {
    filling_block shared;
    shared.source = (*next)->source + " and others";
    shared.for_columns = for_columns && maker_->is_worth_trying(shared.source);
    std::vector<const batch*> neighbours;
    for (std::size_t bytes = 0; left > 0 && (bytes < 2 * own_bytes_ || left < own_bytes_); ++next) {
      neighbours.push_back(&(*next)->records);
      bytes += neighbours.back()->bytes();
      left -= neighbours.back()->bytes();
    }
    shared.records = interleave_services(neighbours);
    TRY(write(shared));
  }
  return {};
}

}  // namespace oklog
