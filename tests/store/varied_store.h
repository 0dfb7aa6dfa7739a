// Generates a store in which each hour has a different layout, so that a query over all hours meets
// every kind of file and block.
#pragma once

#include <functional>
#include <map>

#include "oklog/query/fields.h"
#include "oklog/record/erased_records.h"
#include "oklog/segment/block_values.h"
#include "store/pod_layouts.h"
#include "store/scan/kept_shapes.h"

namespace oklog::pod_layouts {

// About half of the hours have one line with this message, status and trace ID. No other line has
// any of them.
inline const std::string rare_message = "certificate expires tomorrow";
inline const std::string rare_trace = "5f2c9a0be1d3476c8890aabbccddeeff";
inline const std::string rare_line = R"({"level":"warn","status":418,"trace_id":")" + rare_trace +
                                     R"(","msg":")" + rare_message + R"("})";

// The data that a node would pin for a query.
struct opened_store {
  std::vector<segment_ptr> segments;
  std::vector<block_ref> unconsumed;
};

class varied_store {
 public:
  static constexpr std::uint64_t hours = 6;

  // With `awkward_labels`, some streams have unknown labels, several label sets or CSV columns. If
  // `only` is given, all blocks in the files have that encoding, and no record has a line feed.
  // `formats` gives the log formats of some pods. `adjust` may change each line before it is
  // stored, and `labels` replaces the generated labels.
  varied_store(prng& random, bool awkward_labels, bool with_erasure,
               std::optional<service_files::encoding> only = {},
               const std::map<std::uint64_t, std::string>& formats = {},
               std::function<void(pod_line&)> adjust = {}, const stream_labels* labels = nullptr)
      : random_(random), only_(only), adjust_(std::move(adjust)) {
    REQUIRE(disk_.make_dirs("/s"));
    do {
      labels_ = make_pod_labels(random, services, awkward_labels, formats);
    } while (awkward_labels && !has_every_awkward_case(labels_));
    if (labels != nullptr) labels_ = *labels;
    write_by_service(next_hour(), true);
    write_by_time(next_hour(content::one_topic), false);
    REQUIRE(write_by_time(next_hour(content::one_pattern), true).shapes.rules ==
            kept_shapes_version);
    write_with_duplicates(next_hour());
    write_side_by_side(next_hour());
    write_with_queue(next_hour());
    if (with_erasure) erase_some_lines();
    sort_as_store(lines_);
  }

  // Returns each line once, except for the erased ones.
  const pod_lines& lines() const { return lines_; }
  const stream_labels& labels() const { return labels_; }
  const erased_ptr& erased() const { return erased_; }

  // Opens the files again, so that all caches are empty, as they are after a restart.
  opened_store open() {
    const auto texts = std::make_shared<text_cache>(16 * test::MiB);
    const auto indexes = std::make_shared<index_cache>();
    opened_store opened{{}, unconsumed_};
    for (const std::string& file : files_) {
      store_segment segment = open_store_segment(disk_, "/s", file).value();
      segment.file->texts = std::make_unique<file_texts>(texts);
      segment.file->indexes = indexes;
      opened.segments.push_back(std::make_shared<const store_segment>(std::move(segment)));
    }
    return opened;
  }

  // Returns lines() as one block in memory, which has no filters, columns or statistics.
  opened_store as_one_block() const { return {{}, {block_in_memory(lines_)}}; }

 private:
  static constexpr std::uint64_t services = 4;
  static constexpr std::size_t hour_lines = 320;
  static constexpr std::size_t block_lines = 50;

  enum class content {
    varied,
    one_topic,    // Blocks are sent without decoding only if no block of another topic overlaps.
    one_pattern,  // A footer lists the file's patterns only if there are few of them.
  };

  static bool has_every_awkward_case(const stream_labels& labels) {
    bool unknown = false;
    bool several = false;
    bool csv = false;
    for (std::uint64_t pod = 0; pod < services * pods_of_service; ++pod) {
      int sets = 0;
      (void)labels.any_of("web", pod, [&](const label_set& set) {
        ++sets;
        csv = csv || set.find(columns_label);
        return false;
      });
      unknown = unknown || sets == 0;
      several = several || sets > 1;
    }
    return unknown && several && csv;
  }

  service_files::encoding encoding_for(bool columnar) const {
    using service_files::encoding;
    return only_.value_or(columnar ? encoding::fields : encoding::text);
  }

  // The lines either fall within the first seconds of the hour or are spread over all of it.
  pod_lines next_hour(content kind = content::varied) {
    pod_lines lines = make_pod_lines(random_, services, hour_lines);
    test::line_maker maker(random_.next());
    const std::uint64_t begin_ms = test::first_ms + hours_written_++ * window_ms;
    const std::uint64_t time_scale = random_.chance(1, 2) ? 1 : window_ms / written_ms;
    for (pod_line& line : lines) {
      const std::uint64_t ms = begin_ms + (line.id.ms() - test::first_ms) * time_scale;
      line.id = ulid::make(ms, line.id.stream(), line.id.seq());
      if (only_) std::ranges::replace(line.text, '\n', ' ');
      if (line.service() == services - 1) line.topic = "api";
      if (kind == content::one_topic) line.topic = "web";
      if (kind != content::one_pattern) continue;
      line = {line.topic, line.id,
              maker.fill(R"({"time":"%T","level":"%l","path":"%p","status":%c,"duration_ms":%d,)"
                         R"("trace_id":"%h","span_id":"%h","msg":"request done"})")};
    }
    if (adjust_ && kind != content::one_pattern) std::ranges::for_each(lines, adjust_);
    if (kind == content::one_pattern || random_.chance(1, 2)) {
      pod_line& rare = lines[random_.below(lines.size())];
      rare = {rare.topic, rare.id, rare_line};
    }
    sort_as_store(lines);
    lines_.insert(lines_.end(), lines.begin(), lines.end());
    return lines;
  }

  // The two files overlap in the middle of the hour, where some lines are in both.
  void write_with_duplicates(const pod_lines& lines) {
    std::vector<ulid> ids;
    for (const pod_line& line : lines) ids.push_back(line.id);
    std::ranges::sort(ids);
    std::array<pod_lines, 2> parts;
    for (const pod_line& line : lines) {
      const bool early = line.id < ids[ids.size() * 2 / 5];
      const bool late = line.id > ids[ids.size() * 3 / 5];
      const std::size_t part = early ? 0 : late ? 1 : random_.below(2);
      parts[part].push_back(line);
      if (!early && !late && random_.chance(1, 4)) parts[1 - part].push_back(line);
    }
    write_by_time(parts[0], true);
    write_by_service(parts[1], false);
  }

  // The two files cover the same time but share no lines, as if two ingesters had received them.
  void write_side_by_side(const pod_lines& lines) {
    const bool by_stream = random_.chance(1, 2);
    std::array<pod_lines, 2> parts;
    for (const pod_line& line : lines) {
      parts[(by_stream ? line.service() : line.id.seq()) % 2].push_back(line);
    }
    write_by_service(parts[0], true);
    if (random_.chance(1, 2)) {
      write_by_time(parts[1], true);
    } else {
      write_by_service(parts[1], true);
    }
  }

  // The hour has a single file. The ingester's queue has other lines, and also some that the file
  // has. It may have a duplicate from the previous hour too, so that a block spans several hours.
  void write_with_queue(const pod_lines& lines) {
    pod_lines stored;
    std::array<pod_lines, 2> queued;
    for (const pod_line& line : lines) {
      const std::uint64_t choice = random_.below(10);
      if (choice > 0) stored.push_back(line);
      if (choice < 2) queued[random_.below(2)].push_back(line);
    }
    if (random_.chance(1, 2)) queued[0].push_back(lines_[lines_.size() - lines.size() - 1]);
    write_by_service(stored, true);
    for (pod_lines& some : queued) random_.shuffle(some);
    unconsumed_ = scan_world::to_file({block_in_memory(queued[0])}).blocks;
    unconsumed_.push_back(block_in_memory(queued[1]));
  }

  // Writes blocks that mix all services. The headers of text blocks list the values of `status`, as
  // they do once a query has counted that field and compaction has copied the blocks.
  store_footer write_by_time(const pod_lines& lines, bool columnar) {
    const partition where{window_of(lines[0].id), 0};
    const auto writer =
        store_segment_writer::create(disk_, "/s", where, {"a"}, names_.next()).value();
    writer->label(labels_);
    column_rules rules;
    columns::encoder encoder(rules, 1);
    shape_collector patterns;
    for (const batch& records : cut_by_time(lines)) {
      encoded_block block = service_files::encode(encoder, records, encoding_for(columnar));
      const bool encoded = block.header.columnar;
      if (only_ || !encoded) add_status_values(block, records);
      const auto ids = encoded ? encoder.ids() : std::vector<columns::text_span>();
      block_filter filter = build_filter(records.text(), block.bytes.size(), ids);
      set_digest digest;
      records.for_each([&digest](const record_view& r) { digest.add(r); });
      patterns.add(patterns_of_block(block, records).value());
      const result<> appended = writer->append(std::move(block), records.topics().front(), digest,
                                               std::move(filter), shares_of(records));
      REQUIRE(appended);
    }
    patterns.finish(*writer);
    const store_segment_writer::published file = writer->publish().value();
    files_.push_back(file.name);
    return file.footer;
  }

  // Records with the same ID stay in one block.
  static std::vector<batch> cut_by_time(const pod_lines& lines) {
    std::vector<batch> blocks;
    for (std::size_t i = 0; i < lines.size(); ++i) {
      if (i == 0 || lines[i].topic != lines[i - 1].topic ||
          (blocks.back().records() >= block_lines && lines[i].id != lines[i - 1].id)) {
        blocks.emplace_back();
      }
      blocks.back().add(lines[i].view());
    }
    return blocks;
  }

  // Services 0 and 1 share blocks, and so do all records that contain line feeds.
  void write_by_service(const pod_lines& lines, bool columnar) {
    std::vector<batch> blocks;
    std::map<std::pair<std::string, std::uint64_t>, std::size_t> filling;
    for (const pod_line& line : lines) {
      const bool has_feed = line.text.find('\n') != std::string::npos;
      const std::uint64_t group = has_feed ? 0 : std::max<std::uint64_t>(line.service(), 1);
      const auto [at, fresh] = filling.try_emplace({line.topic, group}, blocks.size());
      if (fresh) blocks.emplace_back();
      blocks[at->second].add(line.view());
      if (blocks[at->second].records() == block_lines) filling.erase(at);
    }
    files_.push_back(
        service_files::write(disk_, "/s", blocks, labels_, encoding_for(columnar), files_.size())
            .name);
  }

  block_ref block_in_memory(const pod_lines& lines) const {
    const auto records = std::make_shared<const batch>(batch_of_lines(lines));
    block_ref ref = scan_world::ref_of(*records);
    ref.topic.clear();
    ref.memory = records;
    ref.labels = std::make_shared<scan_world::fixed_labels>(labels_);
    return ref;
  }

  // Leaves the block unchanged if some line has an unusual status, such as an array.
  static void add_status_values(encoded_block& block, const batch& records) {
    const field_name status("text.status");
    field_reader reader;
    std::map<std::string, std::uint32_t> lines;
    bool usual = true;
    records.for_each([&](const record_view& r) {
      const field_values found = reader.find(status, {}, r.text);
      if (found.values.empty()) return;
      usual = usual && found.values.size() == 1 && !found.values[0].empty() &&
              found.values[0].size() <= block_value_bytes_max;
      ++lines[std::string(found.values[0])];
    });
    if (!usual) return;
    name_values counted{"status", 0, {}};
    for (const auto& [value, count] : lines) {
      counted.values.push_back({value, count});
      counted.lines += count;
    }
    set_values(block, put_block_values(field_rules, false, {counted}));
  }

  // Only some blocks get erased lines, so that the others can still be counted without reading.
  void erase_some_lines() {
    std::vector<record_key> keys;
    std::erase_if(lines_, [&](const pod_line& line) {
      const bool goes = random_.chance(1, 100);
      if (goes) keys.push_back(key_of(line.view()));
      return goes;
    });
    erased_ = std::make_shared<erased_records>(std::move(keys));
  }

  prng& random_;
  std::optional<service_files::encoding> only_;
  std::function<void(pod_line&)> adjust_;
  stream_labels labels_;
  std::uint64_t hours_written_ = 0;
  pod_lines lines_;
  erased_ptr erased_;
  sim::disk disk_;
  id_source names_{ulid{2, 0}};
  std::vector<std::string> files_;
  std::vector<block_ref> unconsumed_;
};

}  // namespace oklog::pod_layouts
