#include "oklog/cluster/column_choice.h"

#include <catch2/catch.hpp>

#include "oklog/cluster/roster.h"

namespace oklog::cluster {
namespace {

store_entry store_choosing(std::uint64_t number, column_choice choice) {
  store_entry e;
  e.id = {1, number};
  e.admitted = true;
  e.reads = all_formats;
  e.columns = choice;
  return e;
}

roster roster_choosing(std::initializer_list<column_choice> choices) {
  roster r;
  for (const column_choice choice : choices) {
    REQUIRE(r.put(store_choosing(r.stores().size(), choice)));
  }
  return r;
}

}  // namespace

TEST_CASE("K33: a store started without -store.columns takes that setting from the other stores") {
  using enum column_choice;
  CHECK(follow_cluster(none, roster_choosing({none, none})) == none);
  CHECK(follow_cluster(none, roster_choosing({none, default_on})) == default_on);
  CHECK(follow_cluster(default_on, roster_choosing({undecided})) == undecided);
  CHECK(follow_cluster(undecided, roster_choosing({default_on})) == undecided);
  CHECK(follow_cluster(undecided, roster_choosing({cluster_on})) == cluster_on);
  CHECK(follow_cluster(cluster_on, roster_choosing({cluster_off})) == cluster_off);
  CHECK(follow_cluster(cluster_off, roster_choosing({cluster_off, on})) == cluster_on);
  CHECK(follow_cluster(cluster_on, roster_choosing({on, off})) == cluster_off);
  CHECK(follow_cluster(on, roster_choosing({off})) == on);
  CHECK(follow_cluster(off, roster_choosing({on})) == off);
}

TEST_CASE("K33: the columnar format is used only if every active store has enabled it") {
  using enum column_choice;
  CHECK(all_want_columns(roster_choosing({on, cluster_on, default_on})));
  for (const column_choice against : {none, undecided, cluster_off, off}) {
    roster r = roster_choosing({on, against});
    CHECK_FALSE(all_want_columns(r));
    REQUIRE(r.retire({1, 1}, {1, 0}));
    CHECK(all_want_columns(r));
    CHECK(follow_cluster(undecided, r) == cluster_on);
  }
}

TEST_CASE(
    "K33: the columnar format is no longer the default after a store with an older version joins") {
  for (const bool is_admitted : {false, true}) {
    roster r;
    store_entry older = store_choosing(1, column_choice::none);
    older.reads = labels_format;
    older.admitted = is_admitted;
    REQUIRE(r.put(older));
    CHECK_FALSE(all_want_columns(r));
    CHECK(follow_cluster(column_choice::default_on, r) ==
          (is_admitted ? column_choice::undecided : column_choice::default_on));
  }
}

TEST_CASE("K33: a store's -store.columns setting is not lost when an older node relays it") {
  const store_entry whole = store_choosing(1, column_choice::off);
  const store_entry stripped = store_choosing(1, column_choice::none);
  roster r;
  REQUIRE(r.put(stripped));
  CHECK(r.put(whole));
  CHECK_FALSE(r.put(stripped));
  CHECK(r.store(whole.id)->columns == column_choice::off);
}

TEST_CASE("K33: a store of version 0.5.0 suspends templates, but does not change the setting") {
  store_entry whole = store_choosing(1, column_choice::on);
  roster r;
  REQUIRE(r.put(whole));
  CHECK(all_want_columns(r));
  CHECK_FALSE(all_want_templates(r));
  CHECK(follow_templates(column_choice::default_on, r) == column_choice::default_on);
  // The same entry also arrives from a node that does not remove the key.
  whole.templates = column_choice::on;
  CHECK(r.put(whole));
  CHECK(all_want_templates(r));
  CHECK(follow_templates(column_choice::undecided, r) == column_choice::cluster_on);
  CHECK(follow_templates(column_choice::off, r) == column_choice::off);
}

TEST_CASE("K33: every value of the -store.columns setting can be saved to disk and read back") {
  using enum column_choice;
  const std::pair<column_choice, const char*> names[] = {{default_on, "default-on"},
                                                         {undecided, "undecided"},
                                                         {cluster_on, "cluster-on"},
                                                         {cluster_off, "cluster-off"},
                                                         {on, "on"},
                                                         {off, "off"}};
  for (const auto& [choice, text] : names) {
    CHECK(name(choice) == text);
    CHECK(parse_column_choice(text) == choice);
  }
  CHECK(parse_column_choice("beside") == none);
}

}  // namespace oklog::cluster
