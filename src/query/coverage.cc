#include "oklog/query/coverage.h"

#include <algorithm>
#include <map>
#include <set>

#include "oklog/base/json.h"
#include "oklog/query/gap_json.h"
#include "oklog/query/terminal.h"
#include "query/profile_json.h"

namespace oklog {
namespace {

// Of each list, in a summary that has a line of the body to itself. (Older nodes read them from
// trailers, of which they bear 16 KiB.)
constexpr std::size_t sentences_bytes_max = 4 << 10;

// What is too much is counted.
coverage_gaps first_gaps(const coverage_gaps& gaps, std::size_t bytes_max) {
  coverage_gaps list;
  std::size_t bytes = 0;
  for (coverage_gap gap : gaps) {
    const std::string shown = printable(gap.text);
    bytes += shown.size();
    if (list.empty() && bytes > bytes_max) {
      gap.text = excerpt(shown, bytes_max);
    } else if (bytes > bytes_max) {
      const std::string more = std::to_string(gaps.size() - list.size());
      list.push_back({gap_kind::other, "and " + more + " more"});
      break;
    }
    list.push_back(std::move(gap));
  }
  return list;
}

void add_new(coverage_gaps& to, const coverage_gaps& gaps) {
  const std::set<std::string> known(to.begin(), to.end());
  std::copy_if(gaps.begin(), gaps.end(), std::back_inserter(to),
               [&known](const coverage_gap& gap) { return !known.contains(gap.text); });
}

}  // namespace

void query_stats::add(const query_stats& other) {
  nodes_queried += other.nodes_queried;
  segments_queried += other.segments_queried;
  max_data_set_bytes += other.max_data_set_bytes;
  error_count += other.error_count;
  blocks += other.blocks;
  blocks_skipped_time += other.blocks_skipped_time;
  blocks_skipped_topic += other.blocks_skipped_topic;
  blocks_skipped_label += other.blocks_skipped_label;
  blocks_skipped_filter += other.blocks_skipped_filter;
  blocks_counted += other.blocks_counted;
  blocks_read += other.blocks_read;
  blocks_cached += other.blocks_cached;
  bytes_read += other.bytes_read;
  filter_bytes_read += other.filter_bytes_read;
  bucket_requests += other.bucket_requests;
  bucket_bytes += other.bucket_bytes;
  id_part_blocks += other.id_part_blocks;
  text_bytes += other.text_bytes;
  records_matched += other.records_matched;
  unlabelled = unlabelled || other.unlabelled;
  plan_time += other.plan_time;
  read_time += other.read_time;
  decode_time += other.decode_time;
  search_time += other.search_time;
  merge_time += other.merge_time;
  profile.add(other.profile);
}

std::string_view name(coverage_state s) {
  switch (s) {
    case coverage_state::full:
      return "full";
    case coverage_state::degraded:
      return "degraded";
    case coverage_state::partial:
      return "partial";
  }
  return "partial";
}

void coverage::add(const coverage& other) {
  state = std::max(state, other.state);
  add_new(missing, other.missing);
  add_new(given_up, other.given_up);
  if (other.since && (!since || *since < *other.since)) since = other.since;
  on_disks_since = std::max(on_disks_since, other.on_disks_since);
  size_floor = std::max(size_floor, other.size_floor);
  if (other.sources && (!sources || other.sources->until < sources->until)) sources = other.sources;
}

coverage_gaps coverage::unreachable_ingesters() const {
  coverage_gaps gaps = missing;
  std::erase_if(gaps, [](const auto& gap) { return gap.kind != gap_kind::ingester_unreachable; });
  return gaps;
}

bool coverage::may_lack_lines() const {
  return state == coverage_state::partial || !unreachable_ingesters().empty();
}

std::string coverage::since_sentence() const {
  return "lines from before " + format_rfc3339(*since) +
         (cut_by_size() ? " were deleted early because a store reached its size limit "
                          "(-store.segment-retain-size)"
                        : " are past their retention period");
}

void coverage::add_missing(coverage_gap gap) {
  state = coverage_state::partial;
  missing.push_back(std::move(gap));
}

void coverage::add_missing(gap_kind kind, std::string sentence) {
  add_missing({kind, std::move(sentence)});
}

void coverage::add_without_added_parts(const std::string& who) {
  add_missing(
      gap_kind::old_version,
      who +
          ": this node's version cannot separate added metadata from the original line, so its "
          "lines may still contain the metadata");
}

void coverage::add_unlabelled() {
  add_missing(
      gap_kind::unknown_labels,
      "lines with unknown labels are left out. These lines were stored before labels were "
      "introduced, arrived through an older node, or have pod_labels=unknown. Search without "
      "'where' to find them");
}

namespace {

// Where records may be missing, nobody's are complete.
ordered_json sources_json(const source_coverage& s, bool partial) {
  ordered_json j{{"hosts", s.hosts}};
  if (!partial) {
    j["complete"] = s.complete;
    if (s.until) j["complete_until"] = format_rfc3339(*s.until);
    if (s.to_the_end) j["to_the_end"] = true;
    if (s.late) j["late"] = true;
    if (!s.late_hosts.empty()) j["late_hosts"] = s.late_hosts;
  }
  ordered_json holding = ordered_json::array();
  for (const source_coverage::holder& h : s.holding) {
    ordered_json one{{"host", h.host}, {"lines", h.lines}};
    if (h.until) one["until"] = format_rfc3339(*h.until);
    if (h.silent) one["silent"] = true;
    holding.push_back(std::move(one));
  }
  if (!holding.empty()) j["holding"] = std::move(holding);
  if (s.more > 0) j["more"] = s.more;
  return j;
}

// `echo`: how many of the conditions of each kind were understood.
std::string render(const coverage& c, const query_stats& s, std::size_t sentences_max,
                   const std::map<std::string, std::uint64_t>& echo = {},
                   const std::string& erased = {}, bool only_kinds = false) {
  ordered_json j;
  j["coverage"] = name(c.state);
  write_gaps(j, "missing", first_gaps(c.missing, sentences_max), only_kinds);
  if (!c.given_up.empty()) {
    write_gaps(j, "given_up", first_gaps(c.given_up, sentences_max), only_kinds);
  }
  if (c.since) j["since"] = format_rfc3339(*c.since);
  if (c.cut_by_size()) j["cut_by_size"] = true;
  if (c.on_disks_since) j["on_disks_since"] = format_rfc3339(*c.on_disks_since);
  if (c.sources && c.sources->hosts > 0) {
    j["sources"] = sources_json(*c.sources, c.may_lack_lines());
  }
  for (const auto& [kind, count] : echo) {
    if (count > 0) j[kind] = count;
  }
  if (!erased.empty()) j["erased"] = erased;
  j["records"] = s.records_matched;
  if (s.unlabelled) j["unlabelled"] = true;
  j["errors"] = s.error_count;
  j["nodes"] = s.nodes_queried;
  j["segments"] = s.segments_queried;
  j["data_set_bytes"] = s.max_data_set_bytes;
  j["blocks"] = {{"considered", s.blocks},
                 {"skipped_by_time", s.blocks_skipped_time},
                 {"skipped_by_topic", s.blocks_skipped_topic},
                 {"skipped_by_label", s.blocks_skipped_label},
                 {"skipped_by_filter", s.blocks_skipped_filter},
                 {"counted_from_index", s.blocks_counted},
                 {"read", s.blocks_read},
                 {"cached", s.blocks_cached}};
  j["bytes"] = {
      {"blocks_read", s.bytes_read}, {"filters_read", s.filter_bytes_read}, {"text", s.text_bytes}};
  if (s.bucket_requests > 0) {
    j["bucket"] = {{"requests", s.bucket_requests}, {"bytes", s.bucket_bytes}};
    if (s.id_part_blocks > 0) j["bucket"]["id_part_blocks"] = s.id_part_blocks;
  }
  j["seconds"] = {{"plan", json_seconds(s.plan_time)},
                  {"read", json_seconds(s.read_time)},
                  {"decode", json_seconds(s.decode_time)},
                  {"search", json_seconds(s.search_time)},
                  {"merge", json_seconds(s.merge_time)}};
  if (!s.profile.planned.empty()) j["explain"] = profile_json(s.profile);
  return json_text(j);
}

}  // namespace

std::string to_json(const coverage& c, const query_stats& s) {
  return render(c, s, sentences_bytes_max);
}

std::string to_json(const answer_summary& s) {
  return render(s.covered, s.stats, sentences_bytes_max,
                {{"where", s.where},
                 {"conditions", s.conditions},
                 {"extracts", s.extracts},
                 {"search", s.search},
                 {"bare", s.bare},
                 {"measured", s.measured},
                 {"field_rules", s.field_rules},
                 {"label_rules", s.label_rules},
                 {"series_rules", s.series_rules},
                 {"shape_rules", s.shape_rules},
                 {"now_ms", s.now_ms},
                 {"holds_from_ms", s.holds_from_ms}},
                s.erased);
}

// Quotes and the like take more room in JSON than in the sentences.
std::string to_trailer(const coverage& c, const query_stats& s) {
  std::size_t sentences_max = trailer_bytes_max / 2;
  std::string text = render(c, s, sentences_max);
  // The nodes and time ranges of the gaps are omitted before any sentence is.
  for (; text.size() > trailer_bytes_max && sentences_max > 0; sentences_max /= 2) {
    text = render(c, s, sentences_max, {}, {}, true);
  }
  return text;
}

// --- reading the summary that another node has sent

namespace {

constexpr std::size_t summary_bytes_max = 1024 * 1024;

std::optional<coverage_state> state_of(std::string_view text) {
  for (const auto s : {coverage_state::full, coverage_state::degraded, coverage_state::partial}) {
    if (text == name(s)) return s;
  }
  return std::nullopt;
}

query_stats stats_of(const json& j) {
  query_stats s;
  s.records_matched = count_in(j, "records");
  s.unlabelled = flag_in(j, "unlabelled");
  s.error_count = count_in(j, "errors");
  s.nodes_queried = count_in(j, "nodes");
  s.segments_queried = count_in(j, "segments");
  s.max_data_set_bytes = count_in(j, "data_set_bytes");
  const json& blocks = member_in(j, "blocks");
  s.blocks = count_in(blocks, "considered");
  s.blocks_skipped_time = count_in(blocks, "skipped_by_time");
  s.blocks_skipped_topic = count_in(blocks, "skipped_by_topic");
  s.blocks_skipped_label = count_in(blocks, "skipped_by_label");
  s.blocks_skipped_filter = count_in(blocks, "skipped_by_filter");
  s.blocks_counted = count_in(blocks, "counted_from_index");
  s.blocks_read = count_in(blocks, "read");
  s.blocks_cached = count_in(blocks, "cached");
  const json& bytes = member_in(j, "bytes");
  s.bytes_read = count_in(bytes, "blocks_read");
  s.filter_bytes_read = count_in(bytes, "filters_read");
  s.text_bytes = count_in(bytes, "text");
  const json& bucket = member_in(j, "bucket");
  s.bucket_requests = count_in(bucket, "requests");
  s.bucket_bytes = count_in(bucket, "bytes");
  s.id_part_blocks = count_in(bucket, "id_part_blocks");
  const json& times = member_in(j, "seconds");
  s.plan_time = json_seconds_in(times, "plan");
  s.read_time = json_seconds_in(times, "read");
  s.decode_time = json_seconds_in(times, "decode");
  s.search_time = json_seconds_in(times, "search");
  s.merge_time = json_seconds_in(times, "merge");
  s.profile = read_profile(member_in(j, "explain"));
  return s;
}

// Nothing if the member is missing.
result<std::optional<wall_time>> optional_time_in(const json& of, const char* key) {
  if (!of.contains(key)) return std::optional<wall_time>();
  if (!of[key].is_string()) return fail(errc::corruption, "expected a timestamp");
  TRY_LET(const wall_time at, parse_rfc3339(text_in(of, key)));
  return std::optional(at);
}

result<source_coverage> read_sources(const json& j) {
  source_coverage s;
  s.hosts = count_in(j, "hosts");
  s.complete = count_in(j, "complete");
  s.more = count_in(j, "more");
  s.to_the_end = flag_in(j, "to_the_end");
  s.late = flag_in(j, "late");
  for (const json& host : list_in(j, "late_hosts")) {
    if (!host.is_string()) return fail(errc::corruption, "expected a host name");
    s.late_hosts.push_back(host.get<std::string>());
  }
  TRY_LET(s.until, optional_time_in(j, "complete_until"));
  for (const json& one : list_in(j, "holding")) {
    if (!member_in(one, "host").is_string()) return fail(errc::corruption, "expected a host name");
    source_coverage::holder h{text_in(one, "host"), count_in(one, "lines"), std::nullopt,
                              flag_in(one, "silent")};
    TRY_LET(h.until, optional_time_in(one, "until"));
    s.holding.push_back(std::move(h));
  }
  return s;
}

}  // namespace

result<answer_summary> parse_summary(std::string_view text) {
  const error wrong = fail(errc::corruption, "the summary of the query result is invalid");
  if (text.size() > summary_bytes_max) return wrong;
  const json j = parse_json(text);
  if (!j.is_object()) return wrong;
  answer_summary s;
  const auto state = state_of(text_in(j, "coverage"));
  if (!state || !read_gaps(j, "missing", s.covered.missing)) return wrong;
  s.covered.state = *state;
  if (j.contains("given_up") && !read_gaps(j, "given_up", s.covered.given_up)) return wrong;
  if (j.contains("since") && !j["since"].is_string()) return wrong;
  TRY_LET(s.covered.since, optional_time_in(j, "since"));
  if (flag_in(j, "cut_by_size")) s.covered.size_floor = s.covered.since;
  TRY_LET(s.covered.on_disks_since, optional_time_in(j, "on_disks_since"));
  if (j.contains("sources")) {
    TRY_LET(s.covered.sources, read_sources(j["sources"]));
  }
  s.stats = stats_of(j);
  s.where = count_in(j, "where");
  s.conditions = count_in(j, "conditions");
  s.extracts = count_in(j, "extracts");
  s.search = count_in(j, "search");
  s.bare = count_in(j, "bare");
  s.measured = count_in(j, "measured");
  s.field_rules = count_in(j, "field_rules");
  s.label_rules = count_in(j, "label_rules");
  s.series_rules = count_in(j, "series_rules");
  s.shape_rules = count_in(j, "shape_rules");
  s.now_ms = count_in(j, "now_ms");
  s.holds_from_ms = count_in(j, "holds_from_ms");
  s.erased = text_in(j, "erased");
  return s;
}

}  // namespace oklog
