// Puts real store segments and their manifests directly into a simulated bucket, without sending
// any requests.
//
//   filled_bucket filled(server);
//   filled.put(lines(first_ms, 1, 1000));  // Creates one object for each hour.
//   filled.write_manifests();
#pragma once

#include <map>
#include <string>
#include <vector>

#include "features/bucket/manifests/day_manifest.h"
#include "features/bucket/manifests/stored_cluster.h"
#include "store/store_world.h"
#include "testing/sim/s3_server.h"

namespace oklog::test {

inline constexpr ulid filled_cluster = ulid::make(1'700'000'000'000, 1, 1);

struct fill_options {
  std::uint32_t shard = 0;  // The top byte is the retention class.
  std::size_t block_records = 100;
  bool filters = true;
  stream_labels labels = {};
};

class filled_bucket {
 public:
  explicit filled_bucket(sim::s3_server& server, const ulid& cluster = filled_cluster,
                         std::string prefix = "prod")
      : server_(server), cluster_(cluster), prefix_(std::move(prefix)) {}

  // Stores one object for each hour that the records cover.
  std::vector<bucket::object_ptr> put(const plain_records& records, const fill_options& how = {}) {
    std::map<std::uint64_t, std::map<std::string, plain_records>> by_window;
    for (const plain_record& r : unique(records)) by_window[window_of(r.id)][r.topic].push_back(r);
    std::vector<bucket::object_ptr> objects;
    objects.reserve(by_window.size());
    for (const auto& [window, by_topic] : by_window) {
      objects.push_back(put_file(segment_of({window, how.shard}, by_topic, how)));
    }
    return objects;
  }

  // Stores the bytes of any store segment, such as a columnar segment from a `store_world`.
  bucket::object_ptr put_file(std::string bytes) {
    sim::disk disk;
    REQUIRE(disk.make_dirs("/b"));
    auto file = disk.create("/b/object");
    REQUIRE(file);
    REQUIRE((*file)->append(bytes));
    const auto opened = open_store_segment(disk, "/b", "object");
    REQUIRE(opened);
    const store_footer& footer = opened->footer;
    bucket::stored_object object;
    object.cluster = cluster_;
    object.name = bucket::name_object(footer.partition, footer.digest, footer.streams.labels);
    object.bytes = bytes.size();
    object.footer_bytes = static_cast<std::uint32_t>(bytes.size() - footer.offset());
    object.raw_bytes = footer.raw_bytes;
    object.blocks = footer.blocks.size();
    object.digest = footer.digest;
    object.labels = footer.streams.labels;
    object.min = footer.min;
    object.max = footer.max;
    object.topics = footer.topics;
    object.listed = true;
    store(object.key(), std::move(bytes));
    return objects_[object.name] = std::make_shared<const bucket::stored_object>(object);
  }

  // Writes a manifest for every day from the first object's day to the last object's day, or to
  // `last_day` if that is later. Each manifest replaces the earlier ones for its day.
  void write_manifests(std::uint64_t last_day = 0) {
    REQUIRE(!objects_.empty());
    last_day = std::max(last_day, bucket::day_of(objects_.rbegin()->first.where.window));
    for (std::uint64_t day = first_day(); day <= last_day; ++day) write_manifest(list_of(day));
  }
  // Returns the manifest that write_manifests() would write, so that a test can modify it.
  bucket::day_manifest list_of(std::uint64_t day) {
    bucket::day_manifest list;
    list.day = day;
    list.origin.first_day = first_day();
    list.replaces = written_[day];
    std::sort(list.replaces.begin(), list.replaces.end());
    for (auto at = objects_.lower_bound({{day * bucket::windows_in_day, 0}, {}});
         at != objects_.end() && bucket::day_of(at->first.where.window) == day; ++at) {
      list.entries.push_back({*at->second});
    }
    return list;
  }
  // Returns the manifest's full key, including the prefix.
  std::string write_manifest(const bucket::day_manifest& list) {
    auto packed = bucket::pack_manifest(list);
    REQUIRE(packed);
    written_[list.day].push_back(packed->name.hash);
    return store(bucket::key_of(cluster_, packed->name), std::move(packed->bytes));
  }
  // Records in the bucket that this cluster has adopted the cluster `old`.
  void adopt(const ulid& old) {
    const bucket::adopted_cluster life{old};
    store(bucket::key_of(cluster_, life), bucket::life_text(life));
  }

  // Returns the key with the prefix added, as it appears in s3_server::objects().
  std::string whole_key(const std::string& key) const {
    return prefix_.empty() ? key : prefix_ + "/" + key;
  }

 private:
  std::uint64_t first_day() const { return bucket::day_of(objects_.begin()->first.where.window); }

  std::string store(const std::string& key, std::string bytes) {
    server_.objects()[whole_key(key)] = {std::move(bytes), server_.host().env().clock.now()};
    return whole_key(key);
  }

  static std::string segment_of(const partition& where,
                                const std::map<std::string, plain_records>& by_topic,
                                const fill_options& how) {
    sim::disk disk;
    REQUIRE(disk.make_dirs("/b"));
    auto writer = store_segment_writer::create(disk, "/b", where, {new_store_id}, new_store_id);
    REQUIRE(writer);
    (*writer)->label(how.labels);
    for (const auto& [topic, records] : by_topic) {
      for (std::size_t i = 0; i < records.size(); i += how.block_records) {
        batch b;
        set_digest digest;
        for (std::size_t k = i; k < std::min(i + how.block_records, records.size()); ++k) {
          const record_view r{records[k].id, topic, records[k].text, false};
          b.add(r);
          digest.add(r);
        }
        encoded_block block = encode_block(b, block_compression_level);
        block_filter filter;
        if (how.filters) filter = build_filter(b.text(), block.bytes.size());
        std::vector<stream_share> shares;
        if (!how.labels.empty()) shares = shares_of(b);
        const auto appended =
            (*writer)->append(std::move(block), topic, digest, std::move(filter), shares);
        REQUIRE(appended);
      }
    }
    const auto published = (*writer)->publish();
    REQUIRE(published);
    return *disk.contents("/b/" + published->name);
  }

  sim::s3_server& server_;
  ulid cluster_;
  std::string prefix_;
  std::map<bucket::object_name, bucket::object_ptr> objects_;
  std::map<std::uint64_t, std::vector<ulid>> written_;  // Manifest hashes, keyed by day.
};

}  // namespace oklog::test
