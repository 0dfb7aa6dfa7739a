// Where a scan's merged matches go (scan_pending::give).
#pragma once

#include <algorithm>
#include <functional>
#include <string>

#include "oklog/query/histogram.h"
#include "oklog/query/record_writer.h"
#include "oklog/store/scan.h"

namespace oklog {

inline std::unique_ptr<record_packer> make_packer(const packer_maker& make, const query& q) {
  return make ? make() : std::make_unique<record_writer>(q);
}

// Gives what is ready to the wire; the last of it is in the packer then.
struct wire_sink {
  record_packer& packer;
  query_stats& stats;
  std::uint64_t limit;
  std::string& out;

  bool record(const record_view& r) {
    if (stats.records_matched == limit) return false;
    const std::size_t bytes = packer.pack(out, r);
    ++stats.records_matched;
    return bytes < scan_output_bytes_target && stats.records_matched < limit;
  }
  bool wire(std::string_view bytes, std::uint64_t records) {
    packer.finish(out);
    out.append(bytes);
    stats.records_matched += records;
    return out.size() < scan_output_bytes_target;
  }
};

// Passes on what is wanted by its fields. Who was asked has decided that already, unless it knows
// no such question, or only another copy knows the labels (rules K28, K32).
template <class Sink>
struct choosing_sink {
  Sink to;
  const where_clause& where;
  bool by_text;  // some source has not asked its texts, and has given them

  bool record(const record_view& r) {
    const auto of_stream = where.narrow(where.decide(origin_of(r).labels), r.topic);
    const wanted is = by_text ? where.decide(of_stream, r.text) : of_stream.is;
    if (is == wanted::yes && where.wants_topic(r.topic)) return to.record(r);
    to.stats.unlabelled = to.stats.unlabelled || is == wanted::unknown;
    return true;
  }
  bool wire(std::string_view bytes, std::uint64_t records) { return to.wire(bytes, records); }
};

struct count_sink {
  time_histogram& counts;
  query_stats& stats;

  bool record(const record_view& r) {
    if (counts.reads_lines()) {
      counts.add_stand_in(r);
    } else {
      counts.add(r);
    }
    ++stats.records_matched;
    return true;
  }
  bool wire(std::string_view, std::uint64_t) { return true; }
};

struct record_sink {
  const std::function<bool(const record_view&)>& fn;
  query_stats& stats;
  std::uint64_t limit;

  bool record(const record_view& r) {
    if (stats.records_matched == limit) return false;
    ++stats.records_matched;
    return fn(r) && stats.records_matched < limit;
  }
  bool wire(std::string_view, std::uint64_t) { return true; }
};

}  // namespace oklog
