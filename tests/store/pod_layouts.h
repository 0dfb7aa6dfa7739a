// Generates the logs of pods from a few services, and stores the same records in different layouts.
#pragma once

#include <map>

#include "columns/lines.h"
#include "oklog/query/csv_columns.h"
#include "oklog/store/select.h"
#include "store/scan_files.h"
#include "store/service_files.h"
#include "store/store_world.h"
#include "store/write/column_maker.h"
#include "store/write/piece_writer.h"

namespace oklog::pod_layouts {

inline constexpr std::uint64_t pods_of_service = 3;
inline constexpr std::uint64_t written_ms = 20'000;  // Measured from test::first_ms.

struct pod_line {
  std::string topic;
  ulid id;
  std::string text;
  added_part added = {};

  std::uint64_t service() const { return id.stream() / pods_of_service; }
  record_view view() const {
    record_view r{id, topic, text};
    r.added = added;
    return r;
  }
};
using pod_lines = std::vector<pod_line>;

inline void sort_as_store(pod_lines& lines) {
  const auto key = [](const pod_line& l) { return std::tie(l.topic, l.id, l.text); };
  std::ranges::sort(lines, {}, key);
  const auto equal = [&](const pod_line& a, const pod_line& b) { return key(a) == key(b); };
  lines.erase(std::unique(lines.begin(), lines.end(), equal), lines.end());
}

inline batch batch_of_lines(std::span<const pod_line> lines) {
  batch records;
  for (const pod_line& line : lines) records.add(line.view());
  return records;
}

// If `awkward` is true, a stream may have no labels, two label sets, labels that hide fields or
// yield to them, or CSV columns.
inline stream_labels make_pod_labels(prng& random, std::uint64_t services, bool awkward,
                                     const std::map<std::uint64_t, std::string>& formats = {}) {
  const std::vector<label> hiding{{"status", "502"},
                                  {"level", "WARNING"},
                                  {"service_name", "shop"},
                                  {std::string(columns_label), "a,status"}};
  stream_labels all;
  for (std::uint64_t pod = 0; pod < services * pods_of_service; ++pod) {
    const std::string app = "a" + std::to_string(pod / pods_of_service);
    for (std::uint64_t n = awkward && random.chance(1, 4) ? random.below(3) : 1; n > 0; --n) {
      std::vector<label> set{{"app", app},
                             {"container", app},
                             {"pod", "p" + std::to_string(pod)},
                             {"env", "e" + std::to_string((pod + n) % 2)}};
      if (awkward && random.chance(1, 5)) set.push_back(hiding[random.below(hiding.size())]);
      if (formats.contains(pod)) set.push_back({"oklog.format", formats.at(pod)});
      if (awkward && pod % 4 == 1) {
        set.push_back({"status", "200"});
        set.push_back({"oklog.added", "app,env,status"});
      }
      all.add(pod, std::make_shared<const label_set>(std::move(set)));
    }
  }
  return all;
}

inline void add_pod_metadata(pod_line& line, const std::string& fields) {
  const bool in_front = line.text.starts_with('{');
  line.added.begin = in_front ? 0 : static_cast<std::uint32_t>(line.text.size());
  line.added.size = static_cast<std::uint32_t>(fields.size() + 1);
  line.text = in_front ? fields + " " + line.text : line.text + " " + fields;
}

// Returns lines in store order. Some have metadata, a line feed, or the same ID as another line.
inline pod_lines make_pod_lines(prng& random, std::uint64_t services, std::size_t count) {
  constexpr auto styles = static_cast<std::uint64_t>(test::line_style::hostile) + 1;
  pod_lines lines;
  for (std::uint64_t service = 0; service < services; ++service) {
    test::line_maker maker(random.next());
    const auto style = static_cast<test::line_style>(random.below(styles));
    const std::string topic = random.chance(1, 5) ? "api" : "web";
    const bool metadata = random.chance(1, 3);
    for (std::uint64_t n = 0; n < count / services; ++n) {
      const std::uint64_t ms = test::first_ms + random.below(written_ms / 20) * 20;
      const std::uint64_t pod = service * pods_of_service + random.below(pods_of_service);
      pod_line line{topic, ulid::make(ms, pod, n), maker.line(style)};
      if (n > 0 && random.chance(1, 400)) line.id = lines.back().id;
      if (random.chance(1, 200)) line.text += "\n\tat Shop.java: error";
      if (metadata && random.chance(9, 10)) add_pod_metadata(line, maker.fill("zone=z%1 span=%h"));
      lines.push_back(std::move(line));
    }
  }
  sort_as_store(lines);
  return lines;
}

// The files and queued blocks that one node holds.
class layout {
 public:
  explicit layout(stream_labels labels) : labels_(std::move(labels)) {
    REQUIRE(disk_.make_dirs("/s"));
  }

  // REQUIRES: the lines are in store order. This also applies to add_by_service().
  void add_by_time(const pod_lines& lines, std::size_t block_lines, bool columnar) {
    column_maker maker(1);
    const piece_placement here{[](const partition&) { return std::vector<std::string>{"a"}; }, ""};
    piece_writer writer(disk_, "/s", names_, 64 * test::MiB, here, labels_,
                        columnar ? &maker : nullptr);
    for (std::size_t i = 0; i < lines.size(); ++i) {
      REQUIRE(writer.add(lines[i].view(), {window_of(lines[i].id), 0}));
      if ((i + 1) % block_lines == 0) REQUIRE(writer.flush_block());
    }
    REQUIRE(writer.finish());
    for (const auto& file : writer.published())
      keep(open_store_segment(disk_, "/s", file.name).value());
  }
  // Services 0 and 1 share blocks, and so do all records that contain line feeds.
  void add_by_service(const pod_lines& lines, std::size_t block_lines, bool columnar) {
    std::vector<batch> blocks;
    std::map<std::pair<std::string, std::uint64_t>, std::size_t> open;
    for (const pod_line& line : lines) {
      const bool has_feed = line.text.find('\n') != std::string::npos;
      const std::uint64_t group = has_feed ? 0 : std::max<std::uint64_t>(line.service(), 1);
      const auto [at, fresh] = open.try_emplace({line.topic, group}, blocks.size());
      if (fresh) blocks.emplace_back();
      blocks[at->second].add(line.view());
      if (blocks[at->second].records() == block_lines) open.erase(at);
    }
    keep(service_files::write(disk_, "/s", blocks, labels_, columnar, segments_.size()));
  }
  // Adds the lines as one block in an ingester's queue.
  void add_queued(const pod_lines& lines, bool in_memory) {
    const auto records = std::make_shared<const batch>(batch_of_lines(lines));
    block_ref ref = scan_world::ref_of(*records);
    ref.topic.clear();
    ref.memory = records;
    ref.labels = std::make_shared<scan_world::fixed_labels>(labels_);
    queued_.push_back(in_memory ? ref : scan_world::to_file({ref}).blocks.front());
  }

  // Enables the block cache for all files that are added after this call.
  void use_cache() { cache_ = std::make_shared<text_cache>(16 * test::MiB); }

  selection select(const query& q) const {
    selection chosen = select_blocks(q, needed::of(*q.match), segments_);
    REQUIRE(chosen.damaged_filters.empty());
    chosen.blocks.insert(chosen.blocks.end(), queued_.begin(), queued_.end());
    return chosen;
  }

  const std::vector<segment_ptr>& segments() const { return segments_; }

 private:
  void keep(store_segment segment) {
    if (cache_) segment.file->texts = std::make_unique<file_texts>(cache_);
    segments_.push_back(std::make_shared<const store_segment>(std::move(segment)));
  }

  stream_labels labels_;
  sim::disk disk_;
  id_source names_{ulid{2, 0}};
  std::shared_ptr<text_cache> cache_;
  std::vector<segment_ptr> segments_;
  std::vector<block_ref> queued_;
};

}  // namespace oklog::pod_layouts
