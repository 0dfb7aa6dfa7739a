// Tests that `service` falls back to `service_name`, and only under the current label rules.
#include "oklog/query/label_rules.h"

#include <catch2/catch.hpp>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "oklog/base/json.h"
#include "oklog/query/batch_prefilter.h"
#include "oklog/query/field_sample.h"
#include "oklog/query/other_reading.h"

namespace oklog::label_rule_tests {
namespace {

struct service_example {
  std::vector<label> labels;
  std::string text;
  std::string service;
  bool is_own = false;  // True if the line has a field or label called `service`.
};

std::vector<service_example> service_examples() {
  const label agent_added{"oklog.added", "oklog.service"};
  return {
      {{{"host", "a"}}, "plain", "web"},
      {{{"app", "cart"}}, "plain", "cart"},
      {{{"app", "python3"}, {"oklog.service", "api"}, agent_added}, "plain", "api"},
      {{{"app", "cart"}}, "service_name=mail sent", "mail"},
      {{{"service_name", "pay"}}, "service_name=mail sent", "pay"},
      {{{"app", "cart"}}, R"({"service":{"name":"x"}})", "cart"},
      {{{"service_name", "pay"}}, "service=db service_name=mail", "db", true},
      {{{"service", "dns"}}, "service=db", "dns", true},
      {{{"service", "dns"}, {"oklog.added", "service"}}, "service_name=mail", "dns", true},
  };
}

query query_with(const std::string& name, const std::string& value, std::uint32_t version) {
  return parse_query({{name, value}, label_rules_mark(version)}, wall_time()).value();
}

bool is_selected_by(const query& q, const record_view& line) {
  return q.where.decide(line) == wanted::yes;
}

json sampled_field(const field_sample& sample, const std::string& name) {
  const json all = parse_json(sample.to_json({}, sample_lines, 5));
  for (const json& field : list_in(all, "fields")) {
    if (text_in(field, "name") == name) return field;
  }
  return nullptr;
}

}  // namespace

TEST_CASE("K76: a line without the field service has the value of service_name", "[query]") {
  for (const service_example& example : service_examples()) {
    INFO(example.text << " of " << example.service);
    const labels_ptr labels = std::make_shared<const label_set>(example.labels);
    const record_view line{ulid::make(1, 1, 1), "web", example.text, false, &labels};
    const auto holds = [&](const std::string& condition, std::uint32_t version) {
      const bool result = is_selected_by(query_with("where", condition, version), line);
      const query either = query_with("search", condition + " OR missing=1", version);
      CHECK(is_selected_by(either, line) == result);
      return result;
    };
    CHECK(holds("service=" + example.service, current_label_rules));
    CHECK_FALSE(holds("service!=" + example.service, current_label_rules));
    CHECK_FALSE(holds("service=other", current_label_rules));
    CHECK(holds("service=" + example.service, first_label_rules) == example.is_own);
    CHECK(holds("service!=" + example.service, first_label_rules) != example.is_own);
    for (const char* unchanged : {"service", "!service", "text.service~.", "label.service~."}) {
      CHECK(is_selected_by(query_with("where", unchanged, current_label_rules), line) ==
            is_selected_by(query_with("where", unchanged, first_label_rules), line));
    }

    field_reader reader;
    const field_values found = reader.find(field_name(service_field), origin_of(line), line.text);
    REQUIRE(found.values.size() == 1);
    CHECK(found.values.front() == example.service);
  }
}

TEST_CASE("K76: the query for an older node finds every line of a service", "[query]") {
  for (const service_example& example : service_examples()) {
    INFO(example.text << " of " << example.service);
    const labels_ptr labels = std::make_shared<const label_set>(example.labels);
    const query q = query_with("where", "service=" + example.service, current_label_rules);
    answer_summary older;
    older.field_rules = field_rules;
    CHECK(reads_differently(older, q));
    parameters wide = to_parameters(for_any_reading(q).value());
    wide.push_back(label_rules_mark(first_label_rules));
    CHECK(is_selected_by(parse_query(wide, wall_time()).value(),
                         {ulid::make(1, 1, 1), "web", example.text, false, &labels}));
  }
}

TEST_CASE("K76: the batch sieve keeps apart the two meanings of service", "[query]") {
  for (const service_example& example : service_examples()) {
    INFO(example.text << " of " << example.service);
    const labels_ptr labels = std::make_shared<const label_set>(example.labels);
    const record_view line{ulid::make(1, 1, 1), "web", example.text, false, &labels};
    batch records;
    records.add(line);
    std::vector<query> queries;
    for (const std::uint32_t version : {first_label_rules, current_label_rules}) {
      for (const char* const start : {"service=", "service!="})
        queries.push_back(query_with("where", start + example.service, version));
      queries.push_back(query_with("where", "!service", version));
    }
    std::vector<const where_clause*> clauses;
    for (const query& q : queries) clauses.push_back(&q.where);
    const auto sifted = sift_batch(clauses, records, [](const needed&) { return true; });
    for (std::size_t i = 0; i < queries.size(); ++i) {
      if (is_selected_by(queries[i], line)) CHECK((!sifted[i] || sifted[i]->size() == 1));
    }
  }
}

TEST_CASE("K76: only comparisons and groupings depend on the label rules", "[query]") {
  const auto depends = [](const std::string& search, const std::string& by = "",
                          const std::string& calc = "") {
    return depends_on_label_rules(query_with("search", search, first_label_rules), by, calc);
  };
  CHECK(depends("error OR service:web"));
  CHECK(depends("error", "host,service"));
  CHECK(depends("error", "", "count(distinct service)"));
  CHECK(depends("error", "", "percent(service=web)"));
  CHECK_FALSE(depends("service"));
  CHECK_FALSE(depends("service_name=web label.service=web text.service=web", "service_name"));
}

TEST_CASE("fields: a sample lists the service, and oklog's own labels only on request", "[query]") {
  const labels_ptr labels = std::make_shared<const label_set>(
      std::vector<label>{{"oklog.service", "nginx"}, {"oklog.format", "nginx-error"}});
  for (const bool lists_internal : {false, true}) {
    field_sample sample({}, lists_internal);
    sample.add({ulid::make(1, 1, 1), "default", "refused", false, &labels});
    CHECK(sampled_field(sample, "service")["values"][0]["value"] == "nginx");
    CHECK(flag_in(sampled_field(sample, "service"), "derived"));
    CHECK(sampled_field(sample, "oklog.format").is_object() == lists_internal);
    CHECK(sampled_field(sample, "oklog.service").is_object() == lists_internal);

    sample.add({ulid::make(1, 1, 2), "default", "service=db", false, &labels});
    CHECK(sampled_field(sample, "service")["values"].size() == 2);
    CHECK_FALSE(flag_in(sampled_field(sample, "service"), "derived"));
  }
}

}  // namespace oklog::label_rule_tests
