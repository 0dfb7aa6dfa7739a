#include <catch2/catch.hpp>

#include "features/bucket/week_world.h"
#include "features/bucket/weeks/week_head.h"
#include "oklog/query/csv_columns.h"
#include "oklog/store/select.h"

namespace oklog::test {
namespace {

labels_ptr one_label(const std::string& name, const std::string& value) {
  return std::make_shared<const label_set>(std::vector<label>{{name, value}});
}

// Generates lines of every kind, and queries that are built from fragments of those lines.
class random_week {
 public:
  explicit random_week(std::uint64_t seed) : random_(seed) {
    for (int i = 0; i < 300; ++i) words_.push_back(new_word());
  }

  void fill(week_world& w) {
    for (std::uint64_t hour = 0; hour < 168; hour += 1 + random_.below(50)) {
      std::vector<planned_block> blocks(1 + random_.below(random_.chance(1, 4) ? 90 : 12));
      for (planned_block& block : blocks) fill(block);
      w.add(hour, std::move(blocks), some_labels());
    }
  }

  parameters some_query() {
    switch (random_.below(12)) {
      case 0:
        return {{"q", piece()}};
      case 1:
        return {{"q", word()}, {"i", "1"}};
      case 2:
        return {{"q", word() + "|" + word() + ".*[a-z]"}, {"regex", "1"}, {"i", bit()}};
      case 3:
        return {{"q", word()}, {"q", id()}, {"q", piece()}};
      case 4:
        return {{"q", word()}, {"and", word()}, {"not", word()}};
      case 5:
        return {{"q", id()}, {"invert", random_.chance(1, 8) ? "1" : "0"}};
      case 6:
        return {{"q", id().substr(random_.below(8), 5 + random_.below(20))}};
      case 7:
        return {{"where", "user=" + word()}, {"i", bit()}};
      case 8:
        return {{"where", (random_.chance(1, 4) ? "trace!=" : "trace=") + id()}};
      case 9:
        return {{"search", "user:" + word() + " OR trace:" + id()}};
      case 10:
        return {{"search", "(" + word() + " OR " + id() + ") NOT user:" + word()}};
      default:
        return {{"q", "\"trace\":\"" + id() + (random_.chance(1, 2) ? "\"," : "")}};
    }
  }

 private:
  std::string bit() { return random_.chance(1, 2) ? "1" : "0"; }
  const std::string& word() { return words_[random_.below(random_.chance(1, 8) ? 3 : 300)]; }
  const std::string& id() { return ids_[random_.below(ids_.size())]; }
  std::string piece() {
    const std::string& line = lines_[random_.below(lines_.size())];
    return line.substr(random_.below(line.size()), 3 + random_.below(60));
  }

  std::string new_word() {
    std::string made;
    for (std::uint64_t n = 6 + random_.below(8); n > 0; --n)
      made += "abeknorstw"[random_.below(10)];
    return made;
  }
  // Returns a word, sometimes capitalized or with a Kelvin sign in place of a k (rule K22).
  std::string spelled_word() {
    std::string text = word();
    const std::size_t k = text.find('k');
    if (k != text.npos && random_.chance(1, 12)) return text.replace(k, 1, "\u212a");
    if (random_.chance(1, 6)) text[0] = static_cast<char>(text[0] - 'a' + 'A');
    return text;
  }

  void fill(planned_block& block) {
    const std::uint64_t kind = random_.below(5);
    const std::uint64_t shape = random_.below(8);
    block.columnar = kind > 1;
    block.stream = 1 + random_.below(2);
    if (random_.chance(2, 3)) block.log2_bits = 9 + random_.below(5);
    if (random_.chance(1, 30)) block.log2_bits = random_.chance(1, 2) ? 0 : 6;
    for (std::uint64_t n = 1 + random_.below(14); n > 0; --n) {
      ids_.push_back(shape < 3 ? random_uuid(random_) : random_hex(random_, shape == 3 ? 16 : 32));
      std::string line = kind == 0 ? "" : R"({"trace":")";
      line.append(ids_.back()).append(kind == 0 ? "," : R"(","user":")").append(spelled_word());
      line.append(kind == 0 ? " " : R"(","msg":")").append(spelled_word());
      lines_.push_back(line.append(kind == 0 ? "" : "\"}"));
      block.lines.push_back(line);
    }
  }

  // Returns random labels for stream 2, which may supply the fields that the queries filter on.
  stream_labels some_labels() {
    stream_labels labels;
    const std::uint64_t kind = random_.below(8);
    if (kind == 0) return labels;
    labels.add(1, one_label("host", "web1"));
    if (kind == 1) labels.add(2, one_label("user", words_[0]));
    if (kind == 2) labels.add(2, one_label(std::string(columns_label), "trace,user"));
    if (kind > 3) labels.add(2, one_label("host", "web2"));
    return labels;
  }

  prng random_;
  std::vector<std::string> words_;
  std::vector<std::string> ids_;
  std::vector<std::string> lines_;
};

// Lines with unknown labels count as matches, because the result must report that they could not be
// evaluated.
bool plain_scan_finds(const query& q, const made_object& object, const planned_block& block) {
  return std::ranges::any_of(block.lines, [&](const std::string& line) {
    const record_view r{{}, "web", line, false, object.labels.find("web", block.stream)};
    return q.match->matches(line) && q.where.decide(r) != wanted::no;
  });
}

struct sieve_tally {
  std::size_t blocks = 0;
  std::size_t matching = 0;
  std::size_t by_week = 0;  // Blocks that the index keeps, for queries without conditions.
  std::size_t by_own_filters = 0;

  void add(const query& q, const made_object& object, const bucket::sieved_object& sieved) {
    REQUIRE(sieved.file_hash == object.segment->footer.file_hash);
    REQUIRE(sieved.blocks.blocks() == object.blocks.size());
    for (std::size_t i = 0; i < object.blocks.size(); ++i) {
      if (!plain_scan_finds(q, object, object.blocks[i])) continue;
      REQUIRE(sieved.blocks.has(i));
      ++matching;
    }
    if (!q.where.empty()) return;
    blocks += object.blocks.size();
    by_week += sieved.blocks.count();
    by_own_filters += select_blocks(q, needed::of(*q.match), {object.segment}).blocks.size();
  }
};

}  // namespace

TEST_CASE(
    "K22 a weekly index never skips a matching block, and skips nearly as many other blocks as "
    "per-object filters do") {
  sieve_tally tally;
  for (std::uint64_t seed = 1; seed <= 6; ++seed) {
    week_world w(seed);
    random_week lines(seed);
    lines.fill(w);
    w.options.part_bytes = seed % 2 == 0 ? 2000 : 1'000'000;
    w.options.rows_bytes = 1 << seed * 2;
    w.options.sort_bytes = std::size_t{200} << seed;
    CHECK(w.build().flaws.empty());
    for (int i = 0; i < 60; ++i) {
      const parameters asked = lines.some_query();
      CAPTURE(seed, i, asked[0].first, asked[0].second);
      const query q = week_world::query_of(asked);
      const sieved_week found = w.sieve(asked);
      for (const auto& [name, object] : w.objects) tally.add(q, object, found.at(name));
    }
  }
  CHECK(tally.matching > 1500);
  CHECK(tally.by_own_filters < tally.blocks / 3);
  CHECK(tally.by_week < tally.by_own_filters + tally.by_own_filters / 10);
}

TEST_CASE("K66: a weekly index finds the block of a span ID in lines that also have trace IDs") {
  week_world w;
  std::string span;
  for (std::uint64_t hour = 0; hour < 8; ++hour) {
    std::vector<planned_block> blocks(8, {.lines = {}, .columnar = true});
    for (std::size_t line = 0; line < 40 * blocks.size(); ++line) {
      span = random_hex(w.world.random(), 16);
      blocks[line % blocks.size()].lines.push_back(
          R"({"trace":")" + random_hex(w.world.random(), 32) + R"(","span":")" + span + "\"}");
    }
    stream_labels labels;
    labels.add(1, one_label("host", "web1"));
    w.add(hour, std::move(blocks), labels);
  }
  w.build();
  CHECK(w.blocks_left({{"q", span}}) == 64);
  CHECK(w.blocks_left({{"where", "span=" + span}}) < 6);
  const made_object& last = w.objects.rbegin()->second;
  CHECK(w.sieve({{"where", "span=" + span}}).at(last.stored->name).blocks.has(7));
}

TEST_CASE("L14: a weekly index keeps the blocks whose log format may provide a field") {
  week_world w;
  for (std::uint64_t hour = 0; hour < 16; ++hour) {
    stream_labels labels;
    labels.add(1, hour == 3 ? one_label("oklog.format", "postgresql") : one_label("host", "web1"));
    w.add(hour, blocks_with_ids(w.world.random(), 8, 4, false), labels);
  }
  w.build();
  const std::string absent = random_hex(w.world.random());
  CHECK(w.blocks_left({{"where", "trace=" + absent}}) < 8);
  const std::size_t with_label = w.blocks_left({{"where", "statement=" + absent}});
  CHECK(with_label >= 8);
  CHECK(with_label < 16);
  CHECK(w.blocks_left({{"where", "statement=" + absent}, {"log_format", "postgresql"}}) == 128);
}

TEST_CASE(
    "weeks: in a search for an ID, each row read from the weekly index eliminates about half of "
    "the remaining blocks") {
  week_world w;
  for (std::uint64_t hour = 0; hour < 16; ++hour) {
    std::vector<planned_block> blocks = blocks_with_ids(w.world.random(), 128, 4, false);
    // Half of the bits are set in the smaller filters, as they would be in the larger filters after
    // folding.
    for (std::size_t i = 0; i < blocks.size(); ++i) blocks[i].log2_bits = i % 8 == 0 ? 10 : 8;
    w.add(hour, std::move(blocks));
  }
  w.build();
  std::uint64_t requests = 0;
  std::size_t blocks = 0;
  for (int i = 0; i < 50; ++i) {
    blocks += w.blocks_left({{"q", random_hex(w.world.random())}});
    requests += w.used.requests - 1;  // Excludes the request for the head.
  }
  CHECK(requests <= 50UL * 14);
  CHECK(blocks <= 25);
  const made_object& object = w.objects.rbegin()->second;
  CHECK(w.sieve({{"q", trace_in(object, 77)}}).at(object.stored->name).blocks.has(77));
  CHECK(w.used.requests <= 20);
}

TEST_CASE(
    "weeks: the weekly index's table of IDs eliminates blocks that are false positives of the "
    "8-bit ID filter") {
  week_world w;
  for (std::uint64_t hour = 0; hour < 4; ++hour) {
    std::vector<planned_block> blocks = blocks_with_ids(w.world.random(), 64, 100, true);
    for (planned_block& block : blocks) block.log2_bits = 9;
    w.add(hour, std::move(blocks));
  }
  const made_object& object = w.objects.rbegin()->second;
  const std::string id = trace_in(object, 5);
  const query q = week_world::query_of({{"q", id}});
  REQUIRE(select_blocks(q, needed::of(*q.match), {object.segment}).blocks.size() > 5);
  w.options.part_bytes = 30'000;
  w.options.sort_bytes = 10'000;
  w.build();
  CHECK(w.keys_with("/ids-") == 4);
  CHECK(w.blocks_left({{"q", id}}) <= 4);
  CHECK(w.sieve({{"q", id}}).at(object.stored->name).blocks.has(5));
  CHECK(w.blocks_left({{"q", id.substr(0, 20)}}) == 256);  // This text could be part of any ID.

  SECTION(
      "the 8-bit ID filter is used instead if there is no disk space to build the table of IDs") {
    w.options.room_bytes = 40'000;
    CHECK(w.build().flaws.size() >= 3);
    CHECK(w.blocks_left({{"q", id}}) > 20);
    CHECK(w.sieve({{"q", id}}).at(object.stored->name).blocks.has(5));
  }
}

TEST_CASE(
    "weeks: the weekly index does not skip a block whose labels could satisfy the query's field "
    "condition") {
  week_world w;
  const auto with = [&](std::uint64_t hour, const labels_ptr& labels) {
    stream_labels known;
    if (labels) known.add(1, labels);
    std::vector<planned_block> blocks = blocks_with_ids(w.world.random(), 20, 5, false);
    for (planned_block& block : blocks) block.log2_bits = 12;
    return w.add(hour, std::move(blocks), known).stored->name;
  };
  const auto plain = with(0, one_label("host", "web1"));
  const auto labelled = with(1, one_label("customer", "somebody"));
  const auto unknown = with(2, nullptr);
  w.build();
  const auto asked = GENERATE(parameters{{"where", "customer=somebody"}},
                              parameters{{"search", "customer:somebody OR nothinghere"}});
  const sieved_week found = w.sieve(asked);
  CHECK(found.at(plain).blocks.empty());
  CHECK(found.at(labelled).blocks.count() == 20);
  CHECK(found.at(unknown).blocks.count() == 20);
}

TEST_CASE("weeks: a search returns and reads only the objects in its time range") {
  week_world w;
  for (std::uint64_t hour = 0; hour < 3; ++hour) {
    w.add(hour, blocks_with_ids(w.world.random(), hour == 1 ? 40 : 6000, 1, false));
  }
  w.build();
  const made_object& object = std::next(w.objects.begin())->second;
  const sieved_week found = w.sieve({{"q", trace_in(object, 3)},
                                     {"from", format(object.stored->min)},
                                     {"to", format(object.stored->max)}});
  REQUIRE(found.size() == 1);
  CHECK(found.at(object.stored->name).blocks.has(3));
  CHECK(w.used.bytes_read <= w.week->head_bytes + (w.used.requests - 1) * 1024);
}

TEST_CASE(
    "weeks: a search stops reading the weekly index when it would be cheaper to read the remaining "
    "blocks") {
  week_world w;
  const std::string common = random_hex(w.world.random(), 120);
  w.add(0, std::vector<planned_block>(200, planned_block{{"x" + common}}));
  w.add(1, blocks_with_ids(w.world.random(), 3, 50, false));
  w.build();
  CHECK(w.blocks_left({{"q", "x" + common}}) >= 200);
  CHECK(w.used.requests < 60);

  parameters many{{"from", format(w.objects.rbegin()->second.stored->min)}};
  for (int i = 0; i < 30; ++i) many.emplace_back("q", random_hex(w.world.random()));
  CHECK(w.blocks_left(many) == 3);
  CHECK(w.used.requests == 1);
}

TEST_CASE(
    "weeks: the weekly index is used only for queries that search for at least five bytes of "
    "text") {
  const auto helps = [](const parameters& asked) {
    return bucket::weeks_can_help(week_world::query_of(asked));
  };
  CHECK(helps({{"q", "timeout"}}));
  CHECK(helps({{"where", "user=somebody"}}));
  CHECK(helps({{"search", "user:somebody OR timeout"}}));
  CHECK(!helps({}));
  CHECK(!helps({{"q", "four"}}));
  CHECK(!helps({{"q", "timeout"}, {"invert", "1"}}));
  CHECK(!helps({{"q", "timeout"}, {"q", "oom"}}));
  CHECK(!helps({{"where", "label.host=webserver"}}));
}

TEST_CASE("weeks: damage to any index file causes an error, never an empty result") {
  week_world w;
  const made_object& object = w.add(0, blocks_with_ids(w.world.random(), 40, 30, true));
  w.build();
  const query q = week_world::query_of({{"q", trace_in(object, 7)}});
  REQUIRE(w.try_sieve(q));
  std::string& bytes = w.bytes_of(GENERATE("head", "00", "ids-00"));
  SECTION("the index file contains only zeros") {
    bytes.assign(bytes.size(), '\0');
  }
  SECTION("a bit is flipped in every page of the index file") {
    for (std::size_t at = 9; at < bytes.size(); at += 256) bytes[at] ^= 1;
  }
  SECTION("the index file is truncated") {
    bytes.resize(10);
  }
  const result<sieved_week> found = w.try_sieve(q);
  REQUIRE(!found);
  CHECK(found.error().code == errc::corruption);
}

TEST_CASE("weeks: a search detects that two parts of a weekly index have been swapped") {
  week_world w;
  const made_object& object = w.add(0, blocks_with_ids(w.world.random(), 64, 20, false));
  w.options.part_bytes = object.segment->footer.filters.frame_bytes * 3 / 4;
  w.build();
  REQUIRE(w.keys_with("/weeks/") == 3);
  std::swap(w.bytes_of("00"), w.bytes_of("01"));
  CHECK(!w.try_sieve(week_world::query_of({{"q", trace_in(object, 7)}})));
}

}  // namespace oklog::test
