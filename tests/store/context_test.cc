// Context: what grep -A -B shows of each stream, told from the records themselves.
#include "oklog/store/context.h"

#include <catch2/catch.hpp>
#include <map>
#include <set>
#include <sstream>

#include "oklog/store/fetched_neighbours.h"
#include "store/scan_world.h"

using namespace oklog;
using namespace oklog::scan_world;

namespace {

std::string contexts(const query& q, const world& w) {
  context_writer writer(q, w.blocks);
  std::string out;
  for (const row& r : matching(q, w.rows)) {
    writer.add(r.view());
    while (writer.advance(out)) {
    }
  }
  CHECK(writer.take_failures().empty());
  CHECK(writer.waiting_bytes() == 0);
  return out;
}

// As grep does it on a file: of one list of rows, groups of lines around matches.
void grep(const query& q, const std::vector<row>& rows, std::map<ulid, std::string>& groups) {
  record_writer writer(q);
  std::vector<bool> hit;
  for (const row& r : rows) hit.push_back(matches(q, r));
  std::string group;
  ulid first;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    bool shown = hit[i];
    for (std::size_t k = 1; k <= q.context.before && i + k < rows.size(); ++k)
      shown = shown || hit[i + k];
    for (std::size_t k = 1; k <= q.context.after && k <= i; ++k) shown = shown || hit[i - k];
    if (!shown) {
      if (!group.empty()) groups[first] = std::move(group);
      group.clear();
      continue;
    }
    if (hit[i] && (group.empty() || first == ulid_max)) first = rows[i].id;
    if (group.empty() && !hit[i]) first = ulid_max;  // known with the first match
    if (hit[i]) {
      writer.append(group, rows[i].view());
    } else {
      writer.append_context(group, rows[i].view());
    }
  }
  if (!group.empty()) groups[first] = std::move(group);
}

std::string expected_contexts(const query& q, const world& w) {
  query everything = q;
  everything.from = ulid_min;
  everything.to = ulid_max;
  everything.match = std::make_shared<const matcher>(*matcher::make("", false));
  std::map<std::pair<std::string, std::uint64_t>, std::vector<row>> lists;
  for (row& r : matching(everything, w.rows)) {
    auto key = q.context.all_streams ? std::pair<std::string, std::uint64_t>{}
                                     : std::pair{r.topic, r.id.stream()};
    lists[key].push_back(std::move(r));
  }
  std::map<ulid, std::string> groups;  // by their first match
  for (const auto& [key, rows] : lists) grep(q, rows, groups);
  std::string out;
  for (const auto& [first, group] : groups) out += (out.empty() ? "" : "--\n") + group;
  return out;
}

// Ids are unique, as streams make them; a stream may have several topics.
world unique_world(prng& random, std::size_t rows) {
  world w;
  std::map<std::uint64_t, std::uint64_t> next;
  std::uint64_t ms = 1000;
  for (std::size_t i = 0; i < rows; ++i) {
    ms += random.below(3);
    const std::uint64_t stream = random.below(4);
    const char* topic = random.chance(1, 6) ? "other" : "web";
    const std::string text = random.chance(1, 7) ? "hit " + std::to_string(i) : std::to_string(i);
    w.rows.push_back({ulid::make(ms, stream, ++next[stream]), topic, text});
  }
  std::vector<row> sorted = w.rows;
  std::sort(sorted.begin(), sorted.end(), [](const row& a, const row& b) { return a.id < b.id; });
  for (std::size_t at = 0; at < rows;) {
    const std::size_t n = std::min<std::size_t>(rows - at, 1 + random.below(40));
    const auto begin = sorted.begin() + static_cast<std::ptrdiff_t>(at);
    w.blocks.push_back(memory_block({begin, begin + static_cast<std::ptrdiff_t>(n)}));
    at += n;
  }
  random.shuffle(w.blocks);
  return w;
}

}  // namespace

TEST_CASE("context: equal to grep -A -B on each stream, and on all in order", "[store]") {
  prng random(12);
  for (int round = 0; round < 150; ++round) {
    const world w = unique_world(random, 1 + random.below(300));
    for (const char* of : {"stream", "all"}) {
      const query q = make_query({{"q", "hit"},
                                  {"before", std::to_string(random.below(4))},
                                  {"after", std::to_string(random.below(4))},
                                  {"context", of}});
      REQUIRE(contexts(q, w) == expected_contexts(q, w));
    }
  }
}

TEST_CASE("context: neighbours outside of the query's time and of its pattern are shown",
          "[store]") {
  std::vector<row> rows;
  for (std::uint64_t i = 0; i < 5; ++i) {
    rows.push_back({ulid::make(1000 + i, 1, i), "t", "line " + std::to_string(i)});
  }
  const world w{rows, {memory_block(rows)}};
  const query q = make_query({{"from", format(ulid::lowest(1002))},
                              {"to", format(ulid::highest(1002))},
                              {"before", "1"},
                              {"after", "1"}});
  CHECK(contexts(q, w) == format(rows[1].id) + "-line 1\n" + format(rows[2].id) + " line 2\n" +
                              format(rows[3].id) + "-line 3\n");
}

TEST_CASE("context: what lies more than five minutes away is no neighbour", "[store]") {
  const std::vector<row> rows{{ulid::make(1000, 1, 1), "t", "far"},
                              {ulid::make(1000 + 300'001, 1, 2), "t", "hit"},
                              {ulid::make(1000 + 600'001, 1, 3), "t", "near"}};
  const world w{rows, {memory_block(rows)}};
  const query q = make_query({{"q", "hit"}, {"before", "1"}, {"after", "1"}});
  CHECK(contexts(q, w) == format(rows[1].id) + " hit\n" + format(rows[2].id) + "-near\n");
}

TEST_CASE("context: a limit ends the matches, and what follows the last is still shown",
          "[store]") {
  std::vector<row> rows;
  for (std::uint64_t i = 0; i < 4; ++i) rows.push_back({ulid::make(1000 + i, 1, i), "t", "hit"});
  const world w{rows, {memory_block(rows)}};
  const query q = make_query({{"q", "hit"}, {"after", "2"}, {"limit", "1"}});
  CHECK(contexts(q, w) == format(rows[0].id) + " hit\n" + format(rows[1].id) + "-hit\n" +
                              format(rows[2].id) + "-hit\n");
}

TEST_CASE("context: a block that cannot be read is noted once, and the others are shown (K20)",
          "[store]") {
  block_ref bad;
  bad.min = ulid::make(900, 1, 1);
  bad.max = ulid::make(999, 1, 1);
  bad.records = 2;
  bad.topic = "t";
  const std::vector<row> rows{{ulid::make(1000, 1, 3), "t", "a"},
                              {ulid::make(1001, 1, 4), "t", "hit"}};
  const query q = make_query({{"q", "hit"}, {"before", "2"}});
  context_writer writer(q, {bad, memory_block(rows)});
  std::string out;
  writer.add(rows[1].view());
  writer.advance(out);
  CHECK(out == format(rows[0].id) + "-a\n" + format(rows[1].id) + " hit\n");
  CHECK(writer.take_failures().size() == 1);
  CHECK(writer.take_failures().empty());
}

namespace {

// Runs a context writer as a coordinating node does, with one list of blocks for each source.
std::string fetched_contexts(const query& q, const std::vector<row>& rows,
                             const std::vector<std::vector<block_ref>>& sources,
                             std::size_t blocks_max, std::size_t* rounds_used = nullptr) {
  fetched_neighbours near;
  context_writer writer(q, near);
  for (const row& r : matching(q, rows)) writer.add(r.view());
  std::string out;
  for (std::size_t rounds = 0;; ++rounds) {
    REQUIRE(rounds <= 3 * rows.size());
    for (std::string piece; true; piece.clear()) {
      const bool more = writer.advance(piece);
      out += piece;
      if (!more) break;
    }
    if (rounds_used != nullptr) *rounds_used = rounds;
    if (!writer.waits()) return out;
    const std::vector<neighbour_ask> asks = writer.asks(40);
    near.begin_round(asks);
    for (const std::vector<block_ref>& blocks : sources) {
      std::vector<batch> records;
      std::vector<neighbour_stop> stops;
      REQUIRE(give_neighbours(*find_in_blocks(q, blocks, 100, blocks_max), asks, 1 << 20, records,
                              stops));
      near.learn(records, stops);
    }
  }
}

std::string local_contexts(const query& q, const world& w, std::size_t blocks_max) {
  context_writer writer(q, w.blocks, blocks_max);
  for (const row& r : matching(q, w.rows)) writer.add(r.view());
  std::string out;
  for (std::string piece; true; piece.clear()) {
    const bool more = writer.advance(piece);
    out += piece;
    if (!more) return out;
  }
}

// Checks that each match is printed once, and that the lines of each group really are adjacent.
// REQUIRES: the rows have unique IDs.
void check_context_only_adds(const query& q, const std::vector<row>& rows, const std::string& out) {
  std::map<ulid, const row*> by_id;
  for (const row& r : rows) by_id[r.id] = &r;
  std::multiset<ulid> printed;
  const row* previous = nullptr;
  std::istringstream lines(out);
  for (std::string line; std::getline(lines, line);) {
    if (line == "--") {
      previous = nullptr;
      continue;
    }
    const row* const shown = by_id.at(parse_ulid(line.substr(0, 26)).value());
    if (line[26] == ' ') printed.insert(shown->id);
    if (previous != nullptr) {
      const auto is_of_source = [&](const auto& entry) {
        return q.context.all_streams || (entry.second->topic == previous->topic &&
                                         entry.first.stream() == previous->id.stream());
      };
      const auto next = std::find_if(by_id.upper_bound(previous->id), by_id.end(), is_of_source);
      REQUIRE((next != by_id.end() && next->second == shown));
    }
    previous = shown;
  }
  std::multiset<ulid> expected;
  for (const row& r : matching(q, rows)) expected.insert(r.id);
  REQUIRE((printed == expected));
}

}  // namespace

TEST_CASE("K44: with small limits, every match is printed and only adjacent lines are grouped",
          "[store]") {
  prng random(44);
  for (int round = 0; round < 300; ++round) {
    world w = unique_world(random, 1 + random.below(200));
    std::vector<std::vector<block_ref>> sources(3);
    std::vector<std::vector<row>> open(6);  // Each source has two series of blocks that overlap.
    w.blocks.clear();
    const auto seal = [&](std::size_t n) {
      if (open[n].empty()) return;
      w.blocks.push_back(memory_block(std::exchange(open[n], {})));
      sources[n / 2].push_back(w.blocks.back());
    };
    for (const row& r : w.rows) {
      const std::size_t n = random.below(open.size());
      open[n].push_back(r);
      if (random.chance(1, 2)) seal(n);
    }
    for (std::size_t n = 0; n < open.size(); ++n) seal(n);
    const query q = make_query({{"q", "hit"},
                                {"before", std::to_string(random.below(4))},
                                {"after", std::to_string(1 + random.below(3))},
                                {"context", random.chance(1, 4) ? "all" : "stream"}});
    const std::size_t blocks_max = 1 + random.below(4);
    CAPTURE(round, blocks_max);
    check_context_only_adds(q, w.rows, local_contexts(q, w, blocks_max));
    check_context_only_adds(q, w.rows, fetched_contexts(q, w.rows, sources, blocks_max));
    REQUIRE(fetched_contexts(q, w.rows, sources, 1000) == expected_contexts(q, w));
  }
}

TEST_CASE("K44: a match is printed although another line has the same ID", "[store]") {
  const std::vector<row> rows{{ulid::make(1000, 1, 1), "t", "hit first"},
                              {ulid::make(1001, 1, 2), "t", "hit on the clone"},
                              {ulid::make(1001, 1, 2), "t", "hit on the original"}};
  const query q = make_query({{"q", "hit"}, {"after", "1"}, {"format", "raw"}});
  const world w{rows, {memory_block(rows)}};
  const std::string expected = "hit first\nhit on the clone\n--\nhit on the original\n";
  CHECK(local_contexts(q, w, 64) == expected);
  CHECK(fetched_contexts(q, rows, {w.blocks}, 64) == expected);
}

TEST_CASE("K44: a match is printed although no source returns it as a neighbour", "[store]") {
  const std::vector<row> rows{{ulid::make(1000, 1, 1), "t", "hit first"},
                              {ulid::make(1001, 1, 2), "t", "hit second"},
                              {ulid::make(1002, 1, 3), "t", "finished"}};
  const query q = make_query({{"q", "hit"}, {"after", "1"}, {"format", "raw"}});
  CHECK(fetched_contexts(q, rows, {{memory_block({rows[0], rows[2]})}}, 64) ==
        "hit first\nfinished\n--\nhit second\n");
}

TEST_CASE("K44: a group with more matches than the writer remembers is printed whole", "[store]") {
  world w;
  std::string expected;
  for (std::uint64_t i = 0; i < 150'000; ++i) {
    w.rows.push_back({ulid::make(1000 + i, 1, i), "t", i % 3 == 0 ? "hit" : std::to_string(i)});
    expected += w.rows.back().text + "\n";
  }
  w.blocks.push_back(memory_block(w.rows));
  const query q = make_query({{"q", "hit"}, {"before", "1"}, {"after", "1"}, {"format", "raw"}});
  CHECK((local_contexts(q, w, 64) + "149999\n" == expected));
}

TEST_CASE("K44: a queue whose blocks all have late lines does not hide other sources' context",
          "[store]") {
  world w;
  w.rows = {{ulid::make(5000, 1, 1), "t", "hit"}, {ulid::make(5001, 1, 2), "t", "after"}};
  w.blocks.push_back(memory_block(w.rows));
  for (std::uint64_t i = 0; i < 3 * context_blocks_max; ++i) {
    w.blocks.push_back(memory_block(
        {{ulid::make(1000 + i, 2, i), "t", "late"}, {ulid::make(9000 + i, 3, i), "t", "new"}}));
  }
  const query q = make_query({{"q", "hit"}, {"after", "1"}, {"format", "raw"}});
  CHECK(local_contexts(q, w, context_blocks_max) == "hit\nafter\n");
}

TEST_CASE("context: streams that have ended do not each need a round of requests", "[store]") {
  constexpr std::size_t streams = 200;
  world w;
  for (std::uint64_t stream = 1; stream <= streams; ++stream) {
    const std::uint64_t ms = 1000 + 10 * stream;
    const std::vector<row> rows{{ulid::make(ms, stream, 1), "t", "hit"},
                                {ulid::make(ms, stream, 2), "t", "last"}};
    w.rows.insert(w.rows.end(), rows.begin(), rows.end());
    w.blocks.push_back(memory_block(rows));
  }
  const query q = make_query({{"q", "hit"}, {"before", "1"}, {"after", "1"}});
  std::size_t rounds = 0;
  CHECK(fetched_contexts(q, w.rows, {w.blocks}, 8, &rounds) == expected_contexts(q, w));
  CHECK(rounds <= streams / 10);
}

TEST_CASE("K44: the neighbours of a later match do not bridge the place where a source stopped",
          "[store][context]") {
  const auto id = [](std::uint64_t n) { return ulid::make(1000 + n, 7, n); };
  const neighbourhood source{"default", 7};
  batch records;
  for (const std::uint64_t n : {2, 4}) records.add(record_view{id(n), "default", "line"});
  fetched_neighbours near;
  near.begin_round({{source, id(1), 1, 3}, {source, id(3), 1, 3}});
  near.learn({records}, {{0, context_side::after, id(3)}});
  const auto second = near.next(source, id(1));
  REQUIRE(second);
  CHECK(second->id == id(2));
  CHECK_FALSE(near.next(source, id(2)));
  CHECK(near.waits());
}
