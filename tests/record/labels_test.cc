#include "oklog/record/labels.h"

#include <algorithm>
#include <catch2/catch.hpp>

#include "oklog/record/batch.h"
#include "oklog/record/stream_labels.h"
#include "record/any_topic.h"

using namespace oklog;

namespace {

labels_ptr host(const std::string& name) {
  return std::make_shared<const label_set>(std::vector<label>{{"host", name}});
}

}  // namespace

TEST_CASE("labels: a label name must be a word that needs no quoting in a shell", "[record]") {
  for (const char* name : {"host", "_x", "k8s.pod-name", "A1"}) CHECK(valid_label_name(name));
  for (const char* name : {"", "1a", "-a", "a b", "a=b", "h\xc3\xb6st"}) {
    CHECK_FALSE(valid_label_name(name));
  }
  CHECK(valid_label_name(std::string(label_name_bytes_max, 'a')));
  CHECK_FALSE(valid_label_name(std::string(label_name_bytes_max + 1, 'a')));
}

TEST_CASE("labels: labels are sorted by name, and the last value wins if a name is repeated",
          "[record]") {
  label_cuts cuts;
  const label_set set({{"b", "1"}, {"a", "2"}, {"b", "3"}, {"empty", ""}, {"a b", "x"}}, &cuts);
  CHECK(set.all() == std::vector<label>{{"a", "2"}, {"b", "3"}});
  CHECK(cuts.dropped == 1);  // The invalid name was dropped.
  REQUIRE(set.find("b") != nullptr);
  CHECK(*set.find("b") == "3");
  CHECK(set.find("c") == nullptr);
}

TEST_CASE(
    "labels: a long label value is truncated at a character boundary, and the truncation is "
    "counted",
    "[record]") {
  label_cuts cuts;
  const std::string value = std::string(label_value_bytes_max - 1, 'x') + "\xe2\x82\xac";
  const label_set set({{"a", value}, {"b", "caf\xe9"}}, &cuts);
  CHECK(*set.find("a") == std::string(label_value_bytes_max - 1, 'x'));
  CHECK(*set.find("b") == "caf\xef\xbf\xbd");
  CHECK(cuts.values_cut == 1);
  CHECK(cuts.dropped == 0);
}

TEST_CASE("labels: the host and source labels are kept when there are too many labels",
          "[record]") {
  std::vector<label> many;
  many.reserve(42);
  for (int i = 0; i < 40; ++i) many.push_back({"a" + std::to_string(i), std::string(10, 'x')});
  many.push_back({"source", "/var/log/syslog"});
  many.push_back({"host", "web1"});
  label_cuts cuts;
  const label_set set(many, &cuts);
  CHECK(set.all().size() == labels_max);
  CHECK(cuts.dropped == 42 - labels_max);
  CHECK(set.find("host") != nullptr);
  CHECK(set.find("source") != nullptr);
  const label_set large({{"a", std::string(1000, 'x')},
                         {"b", std::string(1000, 'x')},
                         {"c", std::string(1000, 'x')},
                         {"d", std::string(1000, 'x')},
                         {"host", std::string(1000, 'x')}},
                        &cuts);
  CHECK(large.all().size() == 4);
  CHECK(large.find("host") != nullptr);
  CHECK(std::ranges::is_sorted(large.all()));
}

TEST_CASE("K3: if two streams have the same ID, both of their label sets are kept", "[record]") {
  stream_labels table;
  table.add(7, host("a"));
  table.add(7, host("a"));
  CHECK(table.size() == 1);
  CHECK(table.conflicts() == 0);
  table.add(7, host("b"));
  CHECK(table.size() == 2);
  CHECK(table.conflicts() == 1);
  const auto is = [](const char* name) {
    return [name](const label_set& s) { return *s.find("host") == name; };
  };
  CHECK(table.any_of("web", 7, is("a")));
  CHECK(table.any_of("web", 7, is("b")));
  CHECK_FALSE(table.any_of("web", 7, is("c")));
  CHECK(*(*table.find("web", 7))->find("host") == "a");
}

TEST_CASE("K28: a stream with no labels is distinguished from a stream whose labels are unknown",
          "[record]") {
  stream_labels table;
  table.add(1, std::make_shared<const label_set>());
  CHECK(table.find("web", 1) != nullptr);
  CHECK(table.find("web", 2) == nullptr);
  for (std::uint64_t i = 3; i < 5000; ++i) table.add(i * i, host(std::to_string(i)));
  for (std::uint64_t i = 3; i < 5000; ++i) {
    REQUIRE(table.find("web", i * i) != nullptr);
    REQUIRE(*(*table.find("web", i * i))->find("host") == std::to_string(i));
  }
  CHECK(table.find("web", 1) != nullptr);
}

TEST_CASE("labels: labels are copied between batches along with their records", "[record]") {
  batch from;
  from.add_lines(1, 5, 1, from.topic_index("t"), "a\nb\n", 2);
  from.label("", 5, host("web1"));
  from.add_lines(1, 6, 1, from.topic_index("t"), "c\n", 1);
  batch to;
  from.for_each([&to](const record_view& r) { to.add(r); });
  REQUIRE(in_any_topic(to.labels(), 5) != nullptr);
  CHECK(*(*in_any_topic(to.labels(), 5))->find("host") == "web1");
  CHECK(in_any_topic(to.labels(), 6) == nullptr);
  to.clear();
  CHECK(to.labels().empty());
}
