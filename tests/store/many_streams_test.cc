// Tests queries over files that have thousands of streams, which differ slightly from file to file.
#include <catch2/catch.hpp>

#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/store/find_streams.h"
#include "store/pod_layouts.h"

namespace oklog::pod_layouts {
namespace {

// Holds one file in which each pod has one line, whose text is the pod's name. In later files, more
// of the stream IDs belong to a new pod.
class crowded_file {
 public:
  crowded_file(std::uint64_t number, std::uint64_t pods) : held_(labels_of_pods(number, pods)) {
    pod_lines lines;
    lines.reserve(pods);
    for (std::uint64_t pod = 0; pod < pods; ++pod)
      lines.push_back({"web", ulid::make(test::first_ms + number, pod, 1), name_of(number, pod)});
    held_.add_by_time(lines, 500, false);
  }

  const layout& held() const { return held_; }

  static std::string name_of(std::uint64_t number, std::uint64_t pod) {
    return (pod % 10 < number ? "new-" : "old-") + std::to_string(pod);
  }

 private:
  static stream_labels labels_of_pods(std::uint64_t number, std::uint64_t pods) {
    stream_labels all;
    for (std::uint64_t pod = 0; pod < pods; ++pod) {
      const std::vector<label> set{{"pod", name_of(number, pod)}};
      all.add(pod, std::make_shared<const label_set>(set));
    }
    return all;
  }

  layout held_;
};

// Offers a file's labels only in their compact form.
class only_compact_labels final : public file_labels {
 public:
  explicit only_compact_labels(std::shared_ptr<const file_labels> of) : of_(std::move(of)) {}
  result<std::shared_ptr<const stream_labels>> get() const override {
    return fail(errc::io, "the query has loaded the whole table");
  }
  result<std::shared_ptr<const file_origins>> origins() const override { return of_->origins(); }

 private:
  std::shared_ptr<const file_labels> of_;
};

}  // namespace

TEST_CASE("many streams: a query shows each line's labels without loading whole label tables",
          "[store]") {
  constexpr std::uint64_t pods = 1500;
  const auto indexes = std::make_shared<index_cache>();
  const query q = scan_world::make_query({{"format", "json"}});
  for (std::uint64_t number = 0; number < 3; ++number) {
    const crowded_file file(number, pods);
    file.held().segments().front()->file->indexes = indexes;
    std::vector<block_ref> blocks = file.held().select(q).blocks;
    const auto compact = std::make_shared<const only_compact_labels>(blocks.front().labels);
    for (block_ref& ref : blocks) ref.labels = compact;
    const std::string text = scan_world::answer(scan(q, blocks, scan_options())).text;
    std::string_view rest = text;
    for (std::uint64_t pod = 0; pod < pods; ++pod) {
      const json line = parse_json(take_until(rest, '\n'));
      REQUIRE(text_in(member_in(line, "labels"), "pod") == crowded_file::name_of(number, pod));
    }
  }
}

TEST_CASE("many streams: lines are counted by their labels, even if a stream ID is reused",
          "[store]") {
  const std::uint64_t pods = GENERATE(50U, 9000U);
  const query q = scan_world::make_query({});
  stream_finder finder(q, {});
  std::map<std::string, std::uint64_t> expected;
  for (std::uint64_t number = 0; number < 3; ++number) {
    const crowded_file file(number, pods);
    finder.add(*file.held().segments().front());
    for (std::uint64_t pod = 0; pod < pods; ++pod) ++expected[crowded_file::name_of(number, pod)];
  }
  std::map<std::string, std::uint64_t> found;
  const stream_costs costs = finder.take();
  for (const auto& [name, spans] : costs.all()) {
    found[name.labels ? *name.labels->find("pod") : "unknown"] = spans.at(0).lines;
  }
  CHECK(found == expected);
}

TEST_CASE("many streams: the index cache grows with the block cache, from 128 to 512 MiB",
          "[store]") {
  const auto keeps = [](std::size_t cache_mib, std::size_t index_mib) {
    store_config config;
    config.cache_bytes = cache_mib * test::MiB;
    sim::disk disk;
    test::store_world store(config);
    REQUIRE(store.open(disk));
    REQUIRE(store.consume(test::lines(test::first_ms, 0, 1)));
    const auto file = store.log().live().at(0)->file;
    const auto index = std::make_shared<int>();
    file->indexes->keep(index, index_mib * test::MiB, file);
    return index.use_count() > 1;
  };
  CHECK(keeps(0, 128));
  CHECK(keeps(200, 200));
  CHECK_FALSE(keeps(200, 201));
  CHECK_FALSE(keeps(8000, 513));
}

}  // namespace oklog::pod_layouts
