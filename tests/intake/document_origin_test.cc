// Tests the source and the service that a node adds to pushed lines (rule K75).
#include <catch2/catch.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "intake/taken.h"
#include "oklog/intake/delivery.h"
#include "oklog/intake/elastic.h"
#include "oklog/intake/fluent.h"
#include "oklog/query/field_condition.h"
#include "oklog/query/fields.h"
#include "oklog/record/pushed_labels.h"

namespace oklog::intake::origin_tests {
namespace {

constexpr std::uint64_t document_ms = 1'797'835'507'123;

taken_record pushed_document(const std::string& members, std::optional<std::uint64_t> since_ms = 0,
                             const std::string& id = "7") {
  delivery_options terms = test_terms();
  terms.origins_since_ms = since_ms;
  delivery to(std::move(terms));
  const std::string text = R"({"@timestamp":"2026-12-21T06:45:07.123Z",)" + members + "}";
  REQUIRE(decode_document(text, "", id, to));
  CHECK(to.cut_labels().empty());
  return take_all(to).at(0);
}

taken_record tagged_entry(std::vector<label> labels, std::optional<std::uint64_t> since_ms = 0) {
  delivery_options terms = test_terms();
  terms.origins_since_ms = since_ms;
  delivery to(std::move(terms));
  to.set_key("chunk");
  std::vector<fluent_line> lines(1);
  lines[0].text = "paid";
  lines[0].labels = std::move(labels);
  add_parts(std::move(lines), to);
  CHECK(to.cut_labels().empty());
  return take_all(to).at(0);
}

std::string origin_text(const std::string& source, const std::string& service) {
  return "host=10.0.0.1 oklog.added=source,oklog.service oklog.service=" + service +
         " source=" + source;
}

TEST_CASE("K75: a document's file and service become labels") {
  const std::string shop = origin_text("/var/log/shop/a.log", "shop");
  const std::vector<std::pair<std::string, std::string>> examples{
      {R"("log":{"offset":1,"file":{"path":"/var/log/shop/a.log"}})", shop},
      {R"("log":{"level":"info"},"log.file":{"path":"/var/log/shop/a.log"})", shop},
      {R"("log.file.path":"/var/log/shop/a.log")", shop},
      {R"("@version":"1","path":"/var/log/shop/a.log")", shop},
      {R"("beat":{},"offset":1,"source":"/var/log/shop/a.log")", shop},
      {R"("log.file.path":"/a.log","service":{"name":"pay"})", origin_text("/a.log", "pay")},
      {R"("log.file.path":"/a.log","container":{"name":"db"})", origin_text("/a.log", "db")},
      {R"("service.name":"pay")", origin_text("pay", "pay")},
      {R"("log.file.path":"C:\\logs\\pay.log")", origin_text("C:\\logs\\pay.log", "pay")},
      {R"("@version":"1","method":"GET","path":"/a.log")", "host=10.0.0.1"},
      {R"("log":"text","logfile":{"path":"/a.log"},"source":"10.0.0.2")", "host=10.0.0.1"},
      {R"("log.file.path":")" + std::string(2000, 'x') + "\"", "host=10.0.0.1"},
  };
  for (const auto& [members, labels] : examples) {
    CAPTURE(members);
    CHECK(pushed_document(members).labels == labels);
  }
}

TEST_CASE("K75: a document that an older version may have stored keeps its ID") {
  const std::string file = R"("log.file.path":"/var/log/shop/a.log")";
  const taken_record earlier = pushed_document(R"("message":"has no origin")");
  for (const auto since_ms : {std::optional<std::uint64_t>(), std::optional(document_ms + 1)}) {
    CHECK(pushed_document(file, since_ms).id == earlier.id);
    CHECK(pushed_document(file, since_ms).labels == earlier.labels);
  }
  CHECK(pushed_document(file, document_ms).labels != earlier.labels);
  CHECK(pushed_document(file, 0, format(ulid_min)).labels.empty());  // It is from another cluster.
}

TEST_CASE("K75: a Fluent tag becomes the origin if there is space, and never changes an ID") {
  std::vector<label> labels{{"tag", "shop.web"}};
  CHECK(tagged_entry(labels).labels == origin_text("shop.web", "shop.web") + " tag=shop.web");
  CHECK(tagged_entry(labels).id == tagged_entry(labels, std::nullopt).id);
  CHECK(tagged_entry({{"tag", "9a"}, {"container", "db"}}).labels.find("source") ==
        std::string::npos);
  while (labels.size() < labels_max - 2) {
    labels.push_back({"l" + std::to_string(labels.size()), "x"});
  }
  CHECK(tagged_entry(labels).labels == tagged_entry(labels, std::nullopt).labels);
}

TEST_CASE("K75: the first version of the label rules does not see an origin") {
  const label_set sent(std::vector<label>{{"host", "web1"}});
  const label_set extended = with_origin(sent, {"/a.log", "shop"});
  CHECK(extended.as_sent() == sent);
  field_reader reader;
  for (const char* text : {"source=/a.log", "source", "!source", "label.source!=/a.log",
                           "service_name=shop", "service_name=unknown_service", "service=shop",
                           "_stream.service_name=shop", "oklog.service", "oklog.added~source"}) {
    CAPTURE(text);
    const auto holds = [&](std::uint32_t version, const label_set& labels) {
      const auto condition =
          field_condition::make(text, false, extraction().with_label_rules(version));
      REQUIRE(condition);
      return condition->holds(reader, {"default", &labels}, "plain");
    };
    CHECK(holds(first_label_rules, extended) == holds(first_label_rules, sent));
    CHECK(holds(current_label_rules, extended) != holds(current_label_rules, sent));
  }
}

}  // namespace
}  // namespace oklog::intake::origin_tests
