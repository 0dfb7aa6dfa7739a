#include "oklog/segment/describe.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "oklog/base/log.h"
#include "oklog/base/time.h"
#include "oklog/columns/encoder.h"
#include "oklog/columns/reader.h"
#include "oklog/segment/file_header.h"
#include "oklog/segment/ingest_segment.h"
#include "oklog/segment/store_segment.h"
#include "segment/filter_check.h"
#include "segment/stream_section.h"

namespace oklog {
namespace {

void line(std::string& out, std::string_view name, const std::string& value) {
  out += "  ";
  out += name;
  out.append(name.size() < 12 ? 12 - name.size() : 1, ' ');
  out += value + "\n";
}

std::string moment(const ulid& id) {
  constexpr std::uint64_t ms_of_2261 = 9'183'110'400'000;
  if (id.ms() > ms_of_2261) return format(id);
  return format_rfc3339(from_unix_ms(static_cast<std::int64_t>(id.ms())));
}

std::string share(std::uint64_t part, std::uint64_t whole) {
  if (whole == 0) return "0";
  const std::uint64_t thousandths = part * 1000 / whole;
  std::string digits = std::to_string(thousandths % 1000);
  digits.insert(0, 3 - digits.size(), '0');
  return std::to_string(thousandths / 1000) + "." + digits;
}

void totals(std::string& out, const segment_description::sums& sums) {
  const auto& [records, blocks, raw_bytes, file_bytes, min, max] = sums;
  line(out, "records", std::to_string(records));
  line(out, "blocks", std::to_string(blocks));
  line(out, "text", std::to_string(raw_bytes) + " bytes");
  line(out, "file",
       std::to_string(file_bytes) + " bytes, " + share(file_bytes, raw_bytes) + " of the text");
  if (records == 0) return;
  line(out, "from", moment(min) + "  " + format(min));
  line(out, "to", moment(max) + "  " + format(max));
}

std::string listed(const std::vector<std::string>& topics) {
  constexpr std::size_t shown_max = 10;
  std::string out;
  for (std::size_t i = 0; i < std::min(topics.size(), shown_max); ++i) {
    out += (i > 0 ? " " : "") + topics[i];
  }
  if (topics.size() > shown_max) out += " ... (" + std::to_string(topics.size()) + " in total)";
  return out;
}

std::string in_words(const stream_labels& known, std::uint64_t stream) {
  std::string text;
  for (const label_set* set : known.in_all_topics(stream)) {
    if (!text.empty()) text += " and also";
    for (const label& l : set->all()) append_logfmt(text, l.name, l.value);
    if (set->empty()) text += "none";
  }
  return text.empty() ? "unknown" : text;
}

// Whose records they are, those with the most bytes first.
void describe_labels(std::string& out, const std::vector<stream_share>& shares,
                     const stream_labels& known) {
  constexpr std::size_t shown_max = 10;
  std::map<std::string, stream_share> by_labels;
  for (const stream_share& s : shares) {
    stream_share& sum = by_labels[in_words(known, s.stream)];
    sum.records += s.records;
    sum.bytes += s.bytes;
  }
  std::vector<std::pair<std::string, stream_share>> all(by_labels.begin(), by_labels.end());
  std::stable_sort(all.begin(), all.end(),
                   [](const auto& a, const auto& b) { return a.second.bytes > b.second.bytes; });
  for (std::size_t i = 0; i < std::min(all.size(), shown_max); ++i) {
    line(out, i == 0 ? "labels" : "",
         all[i].first + ": " + std::to_string(all[i].second.records) + " records, " +
             std::to_string(all[i].second.bytes) + " bytes");
  }
  if (all.size() > shown_max) line(out, "", "... (" + std::to_string(all.size()) + " in total)");
}

// An ingest segment has no index: its topics and streams stand in its blocks. A block that cannot
// be read is told of by the scan.
void describe_blocks(segment_description& d, const ingest_segment_contents& c) {
  std::set<std::string> topics;
  share_list shares;
  for (const block_ref& ref : c.blocks) {
    const auto records = load_block(ref);
    if (!records) continue;
    topics.insert(records->topics().begin(), records->topics().end());
    shares.add(0, shares_of(*records));
  }
  d.topics.assign(topics.begin(), topics.end());
  line(d.text, "topics", listed(d.topics));
  const auto known = c.labels ? c.labels->get() : std::make_shared<const stream_labels>();
  if (known) describe_labels(d.text, shares.all(), **known);
}

result<segment_description> describe_ingest(env::filesystem& fs, const std::string& path,
                                            bool verify) {
  TRY_LET(const ingest_segment_contents c, scan_ingest_segment(fs, path, verify));
  segment_description d;
  d.text = path + "\n";
  line(d.text, "kind", "ingest segment, format " + std::to_string(segment_format_version));
  line(d.text, "state",
       c.trailer ? "flushed, shard " + std::to_string(c.trailer->shard)
                 : "not flushed: no trailer yet");
  d.kind = "ingest";
  d.totals = {c.records, c.blocks.size(), c.raw_bytes, c.file_bytes, c.min, c.max};
  d.damage = c.damage;
  totals(d.text, d.totals);
  if (c.records > 0) describe_blocks(d, c);
  if (c.tail_bytes > 0) line(d.text, "torn tail", std::to_string(c.tail_bytes) + " bytes");
  for (const std::string& damage : c.damage) line(d.text, "DAMAGED", damage);
  d.sound = c.damaged_blocks == 0;
  if (verify && d.sound) line(d.text, "verified", "all checksums match");
  return d;
}

// The numbers of the blocks for which `is_listed` is true, from 1: "1-30 32".
template <class Test>
std::string block_ranges(const std::vector<store_block>& blocks, const Test& is_listed) {
  std::vector<std::string> ranges;
  for (std::size_t i = 0; i < blocks.size(); ++i) {
    if (!is_listed(i)) continue;
    const std::size_t first = i;
    while (i + 1 < blocks.size() && is_listed(i + 1)) ++i;
    ranges.push_back(std::to_string(first + 1) + (i > first ? "-" + std::to_string(i + 1) : ""));
  }
  return ranges.empty() ? "" : "blocks " + listed(ranges);
}

// Reads the block, because the footer does not record this. Damage is left for -verify to report.
bool holds_templates(const block_ref& ref) {
  if (!ref.columnar) return false;
  std::string buffer;
  const result<std::string_view> bytes = read_block(ref, buffer);
  columns::reader reader;
  return bytes && reader.open(bytes->substr(ref.header_frame_bytes)) &&
         reader.rules() == columns::template_rules;
}

void describe_columns(const store_segment& s, std::string& out) {
  const store_footer& f = s.footer;
  std::uint64_t raw_bytes = 0;
  std::uint64_t bytes = 0;
  for (const store_block& b : f.blocks) {
    if (!b.header.columnar) continue;
    raw_bytes += b.header.raw_bytes;
    bytes += b.header.bytes();
  }
  if (bytes == 0) return line(out, "columns", "none: all blocks are text");
  line(out, "columns",
       block_ranges(f.blocks, [&](std::size_t i) { return f.blocks[i].header.columnar; }));
  line(out, "", std::to_string(bytes) + " bytes, " + share(bytes, raw_bytes) + " of their text");
  const std::string templates =
      block_ranges(f.blocks, [&](std::size_t i) { return holds_templates(s.block(i)); });
  if (!templates.empty()) line(out, "templates", templates);
}

// What they take and how full they are: a block that lacks a text of n bytes lets it pass with a
// chance of about fill^(n - 4). Returns what is wrong with them.
result<std::vector<std::string>> describe_filters(const store_segment& s, std::string& out) {
  const filter_index& index = s.footer.filters;
  std::vector<std::string> damage;
  if (index.version == 0) {
    line(out, "filters", "none");
    return damage;
  }
  line(out, "filters",
       std::to_string(index.frame_bytes) + " bytes, " +
           share(index.frame_bytes, s.footer.raw_bytes) + " of the text" +
           (index.readable() ? "" : ", ignored because their version is not supported"));
  filter_check filters(s);
  TRY(filters.load(damage));
  if (!damage.empty()) return damage;
  for (const filter_group& group : filters.layout().groups()) {
    const std::uint64_t bits = std::uint64_t{group.blocks.size()} << group.log2_bits;
    line(out, "",
         std::to_string(group.blocks.size()) + " blocks with 2^" + std::to_string(group.log2_bits) +
             " bits, " + share(filters.bits_set(group), bits) + " full");
  }
  return damage;
}

// Null where the file says nothing of them, or what it says is damaged: verifying tells of that.
result<std::shared_ptr<const stream_table>> streams_of(const store_segment& s) {
  if (!s.streams) return nullptr;
  auto table = s.streams->table();
  if (!table && table.error().code == errc::corruption) return nullptr;
  return table;
}

std::string table_size(std::uint32_t rules, std::uint64_t bytes, std::uint64_t file_bytes) {
  return "rules " + std::to_string(rules) + ", " + std::to_string(bytes) + " bytes, " +
         share(bytes, file_bytes) + " of the file";
}

result<segment_description> describe_store(env::filesystem& fs, const std::string& path,
                                           bool verify) {
  const std::size_t slash = path.rfind('/');
  const std::string dir = slash == std::string::npos ? "." : path.substr(0, slash);
  const std::string name = slash == std::string::npos ? path : path.substr(slash + 1);
  TRY_LET(const store_segment s, open_store_segment(fs, dir, name));
  const store_footer& f = s.footer;
  segment_description d;
  d.text = path + "\n";
  line(d.text, "kind", "store segment, format " + std::to_string(segment_format_version));
  line(d.text, "partition", format(f.partition));
  d.kind = "store";
  d.totals = {f.digest.count, f.blocks.size(), f.raw_bytes, s.file_bytes, f.min, f.max};
  d.topics = f.topics;
  totals(d.text, d.totals);
  if (f.by_service) line(d.text, "order", "by service: blocks overlap in time");
  describe_columns(s, d.text);
  line(d.text, "topics", listed(f.topics));
  line(d.text, "digest", to_hex(f.digest.sum));
  TRY_LET(const auto streams, streams_of(s));
  if (streams) {
    describe_labels(d.text, streams->shares, streams->labels);
    line(d.text, "",
         std::to_string(f.streams.bytes) + " bytes, " + share(f.streams.bytes, s.file_bytes) +
             " of the file");
  } else {
    line(d.text, "labels", "unknown");
  }
  if (f.summaries.bytes > 0) {
    line(d.text, "summaries", table_size(f.summaries.rules, f.summaries.bytes, s.file_bytes));
  }
  if (f.shapes.rules != 0) {
    line(d.text, "shapes", table_size(f.shapes.rules, f.shapes.bytes, s.file_bytes));
  }
  TRY_LET(d.damage, describe_filters(s, d.text));
  if (verify) {
    TRY_LET(d.damage, find_damage(s));
  }
  d.sound = d.damage.empty();
  for (const std::string& what : d.damage) line(d.text, "DAMAGED", what);
  if (verify && d.sound) line(d.text, "verified", "all checksums match");
  return d;
}

}  // namespace

result<segment_description> describe_segment(env::filesystem& fs, const std::string& path,
                                             bool verify) {
  TRY_LET(const auto file, fs.open_read(path));
  std::string head(file_header_bytes, '\0');
  TRY_LET(const std::size_t got, file->read_at(0, head.data(), head.size()));
  head.resize(got);
  auto kind = read_file_header(head);
  if (!kind) return with_context(path, kind.error());
  auto d = *kind == segment_kind::ingest ? describe_ingest(fs, path, verify)
                                         : describe_store(fs, path, verify);
  if (!d) return with_context(path, d.error());
  return d;
}

}  // namespace oklog
