#include <catch2/catch.hpp>

#include "features/drop/dropper.h"

#include "oklog/base/text.h"
#include "oklog/query/shape.h"

namespace oklog::drop {
namespace {

// Saves and reloads the rule, and returns the lines that it keeps.
std::string kept_by_saved_rule(const terms& what, const std::vector<std::string>& lines,
                               std::vector<label> of_stream = {{"host", "a"}}) {
  const rules all{{"r", parse_rule(rule_text(with_terms({}, what, "", 0))).value()}};
  takings book;
  dropper engine(book, 1);
  engine.follow(all);
  const labels_ptr labels = std::make_shared<const label_set>(std::move(of_stream));
  batch sent;
  std::uint64_t seq = 0;
  for (const std::string& line : lines) {
    sent.add({ulid::make(10'000, 7, ++seq), "web", line, false, &labels});
  }
  return engine.apply(sent, false).value_or(sent).text();
}

}  // namespace

TEST_CASE(
    "drop: a rule saved by version 0.4.0 does not drop lines that match only because newer "
    "versions parse more fields") {
  const std::vector<std::string> lines{"status=200 level=debug", "GET /a 200 3ms",
                                       "%SYS-7-INIT: up"};
  for (const char* const search : {"status=200 OR level=debug", "status<300 OR level<info"}) {
    CHECK(kept_by_saved_rule({.search = search}, lines) == "GET /a 200 3ms\n%SYS-7-INIT: up\n");
    CHECK(kept_by_saved_rule({.search = search, .reading = field_rules}, lines).empty());
  }
  CHECK(kept_by_saved_rule({.search = "level!=error"}, {"%SYS-3-CPU: hot", "plain"}) ==
        "%SYS-3-CPU: hot\n");
}

TEST_CASE(
    "drop: a rule saved by version 0.4.0 does not sample by a field that only newer versions can "
    "parse") {
  std::string path = "/a";
  while (sample_keeps(million / 2, path)) path += "a";
  const std::vector<std::string> lines(100, "GET " + path + " 200 3ms");
  const terms new_rule{.keep_ppm = million / 2, .by = "path", .reading = field_rules};
  REQUIRE(kept_by_saved_rule(new_rule, lines).empty());
  const std::size_t by_line = kept_by_saved_rule({.keep_ppm = million / 2}, lines).size();
  REQUIRE(by_line > 0);
  CHECK(kept_by_saved_rule({.keep_ppm = million / 2, .by = "path"}, lines).size() == by_line);
}

TEST_CASE("K76: a drop rule saved by version 0.7.0 sees only a field or label called service") {
  const std::vector<std::string> lines{"service=web own", "derived from the topic"};
  terms rule{.search = "service=web", .reading = field_rules};
  CHECK(kept_by_saved_rule(rule, lines) == "derived from the topic\n");
  rule.label_rules = current_label_rules;
  CHECK(kept_by_saved_rule(rule, lines).empty());
}

TEST_CASE("drop: a rule saved by version 0.5.0 does not drop lines whose level or client changed") {
  const std::string request = R"(1.1.1.1, 2.2.2.2 - - [30/Dec/2026:12:00:01 +0000] "GET /" 200 5)";
  const std::string corrected = "LOG:  set level='error'\nError: none sent_level=info\n" + request;
  std::vector<std::string> lines{"INFO paid"};
  for (const std::string_view line : split(corrected, '\n')) lines.emplace_back(line);
  const char* const search = "level=info OR client=1.1.1.1";
  CHECK(kept_by_saved_rule({.search = search, .reading = 4}, lines) == corrected + "\n");
  CHECK(kept_by_saved_rule({.search = search, .reading = field_rules}, lines).empty());
  CHECK(kept_by_saved_rule({.search = "status=200", .reading = 4},
                           {request, "GET /a 200 3ms", "paid"}) == "paid\n");
}

TEST_CASE("K58: a drop rule saved by version 0.6.0 sees only the former name of a service") {
  const std::vector<label> unit{{"app", "python3"}, {"oklog.service", "api"}};
  const auto drops = [&unit](const terms& what) {
    return kept_by_saved_rule(what, {"paid"}, unit).empty();
  };
  for (const char* const search :
       {"service_name=api", "x OR service_name~^a", "_stream.service_name=api"}) {
    INFO(search);
    CHECK_FALSE(drops({.search = search, .reading = 4}));
    CHECK(drops({.search = search, .reading = inferred_service_rules}));
  }
  for (const std::uint32_t reading : {std::uint32_t{4}, inferred_service_rules}) {
    CHECK(drops({.search = "service_name=python3", .reading = reading}));
    CHECK_FALSE(drops({.search = "service_name!=python3", .reading = reading}));
  }
}

TEST_CASE("K58: a drop rule saved by version 0.6.0 samples by the former name of a service") {
  std::string kept = "a";
  std::string dropped = "b";
  while (!sample_keeps(million / 2, kept)) kept += "a";
  while (sample_keeps(million / 2, dropped)) dropped += "b";
  const std::vector<label> unit{{"app", kept}, {"oklog.service", dropped}};
  terms what{.keep_ppm = million / 2, .by = "service_name", .reading = 4};
  CHECK(kept_by_saved_rule(what, {"paid"}, unit) == "paid\n");
  what.reading = inferred_service_rules;
  CHECK(kept_by_saved_rule(what, {"paid"}, unit).empty());
}

TEST_CASE("drop: a rule saved by version 0.6.0 keeps the entries that only version 6 matches") {
  const std::string java = "Jan 02, 2027 7:01:22 AM Billing main\nINFO: Posted";
  const std::vector<std::string> lines{java, "INFO: Posted", "GET /health?a 200 3ms"};
  const std::string by_pattern = "_pattern=" + format(id_of_shape(shape_of("INFO: Posted")));
  for (const std::string& condition : {std::string("level=info"), by_pattern}) {
    const std::string search = condition + " OR url_path=/health";
    CHECK(kept_by_saved_rule({.search = search, .reading = 5}, lines) ==
          java + "\nGET /health?a 200 3ms\n");
    CHECK(kept_by_saved_rule({.search = search, .reading = field_rules}, lines).empty());
  }
}

TEST_CASE("drop: a rule saved by version 0.7.0 keeps the requests whose fields were corrected") {
  const std::string time = " [04/Jan/2027:10:00:01 +0000] ";
  const std::string corrected = "10.0.0.1 - -" + time + "200 \"GET /a HTTP/1.1\" 512";
  const std::vector<std::string> lines{corrected, "10.0.0.1 - -" + time + "\"GET /\" 200 512"};
  for (const char* const search : {"status=200", "status<500", "level!=error", "bytes=512"}) {
    CHECK(kept_by_saved_rule({.search = search, .reading = 6}, lines) == corrected + "\n");
    CHECK(kept_by_saved_rule({.search = search, .reading = field_rules}, lines).empty());
  }
}

TEST_CASE("drop: a rule saved by version 0.7.0 keeps the lines that its format only now fits") {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"{time} [{user}] {_}", "2027-01-02 12:00:00 WIB [anna] paid"},
      {"{time} [{user}] {_}", "Jan 02, 2027 3:31:55 P.M. [anna] paid"},
      {"{time:Jan 02} [{user}] {_}", "janv. 02, 2027 15:31:55 [anna] paid"}};
  const std::vector<label> labels{{"oklog.format", "redis"}};
  const auto keeps = [&](const std::string& search, const std::string& layout,
                         const std::string& line, std::uint32_t reading) {
    const std::string definition = R"({"name":"redis","entries":[")" + layout + "\"]}";
    const terms what{.search = search, .reading = reading, .formats = {definition}};
    return !kept_by_saved_rule(what, {line}, labels).empty();
  };
  for (const auto& [layout, line] : cases) {
    CHECK(keeps("user=anna", layout, line, 4));
    CHECK_FALSE(keeps("user=anna", layout, line, field_rules));
  }
  // A built-in format now hides this pair.
  CHECK(keeps("user!=anna", "[{user}] {_}", "[-] user=anna", 4));
  CHECK_FALSE(keeps("user!=anna", "[{user}] {_}", "[-] user=anna", field_rules));
}

}  // namespace oklog::drop
