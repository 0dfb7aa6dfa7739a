#include <catch2/catch.hpp>

#include "features/drop/selector.h"
#include "oklog/query/formats/definitions.h"

namespace oklog::drop {
namespace {

constexpr const char* slow_statement =
    "2020-01-02 09:00:01.000 UTC [7] LOG:  duration: 1200.5 ms  statement: select 1";

// Saves a rule and reads it back, then applies it to a line whose format is `postgresql`.
bool saved_rule_selects(const terms& what, std::string_view line) {
  const result<rule> saved = parse_rule(rule_text(with_terms({}, what, "", 0)));
  REQUIRE(saved);
  const labels_ptr labels =
      std::make_shared<const label_set>(std::vector<label>{{"oklog.format", "postgresql"}});
  batch records;
  records.add({ulid::make(50, 7, 1), "db", line, false, &labels});
  const batch_rows rows(records);
  selector lines(saved->current()->what);
  selector::look(std::array{&lines}, rows);
  return !lines.candidates().empty() && lines.selects(rows, 0);
}

}  // namespace

TEST_CASE("K59: a drop rule uses only the log formats that were saved with it", "[drop]") {
  terms what{.search = "duration>1s", .reading = field_rules};
  CHECK_FALSE(saved_rule_selects(what, slow_statement));

  what.formats = definitions_used_by(unbound_query_of(what).value());
  CHECK(what.formats.size() < builtin_formats().size());
  CHECK(saved_rule_selects(what, slow_statement));

  what.formats = {R"({"name":"postgresql","entries":["an earlier version took {duration:s}"]})"};
  CHECK_FALSE(saved_rule_selects(what, slow_statement));
  CHECK(saved_rule_selects(what, "an earlier version took 3"));
}

TEST_CASE("K59: a drop rule is rejected if its definitions cannot be used", "[drop]") {
  const terms unreadable{.search = "duration>1s", .formats = {R"({"name":"a","future":1})"}};
  CHECK_FALSE(parse_rule(rule_text(with_terms({}, unreadable, "", 0))));
  const terms undefined{.search = "duration>1s", .more = {"log_format=postgresql"}};
  CHECK_FALSE(parse_rule(rule_text(with_terms({}, undefined, "", 0))));
}

TEST_CASE("K59: another node restores exactly the log formats of a query", "[drop]") {
  const std::string definition = R"({"entries":["paid {amount:number}"],"name":"shop"})";
  const format_set custom = format_set::make(parse_definitions({definition}).value()).value();
  const label_set shop(std::vector<label>{{"oklog.format", "shop"}});
  const label_set redis(std::vector<label>{{"oklog.format", "redis"}});
  const auto at_peer = [](const parameters& params, const format_set& formats) {
    query sent = parse_query(params, wall_time(std::chrono::hours(1))).value();
    REQUIRE(bind_formats(sent, formats));
    query received = parse_query(to_peer_parameters(sent), wall_time()).value();
    REQUIRE(bind_peer_formats(received, formats_for_peer(sent)));
    return received.extracted.formats();
  };
  CHECK(at_peer({}, custom).has_field(&shop, "amount"));
  CHECK(at_peer({}, custom).format_of(&redis) != nullptr);
  CHECK(at_peer({}, format_set::only({})).format_of(&redis) == nullptr);
  CHECK(at_peer({{"log_format", "shop"}}, custom).has_field(&redis, "amount"));
  CHECK(at_peer({{"log_format", "none"}}, custom).format_of(&shop) == nullptr);
}

}  // namespace oklog::drop
