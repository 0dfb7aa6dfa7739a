#include "oklog/erasure/erasure_reading.h"

#include <catch2/catch.hpp>

#include "oklog/erasure/erasure_question.h"
#include "oklog/erasure/erasure_set.h"
#include "oklog/query/formats/definitions.h"

namespace oklog {
namespace {

// Returns true if stores still evaluate the erasure's query after a round trip through a file. The
// list of erased records applies either way.
bool is_still_asked(parameters question) {
  erasure e;
  e.facts.to = ulid_max;
  e.question = std::move(question);
  const record_key listed{ulid::make(1, 1, 1), {1, 2}};
  e.list = std::make_shared<erased_records>(std::vector{listed});
  erasure_set all;
  all.merge({decode_erasure(encode_erasure(e)).value()});
  CHECK(all.in_force()->listed->has(listed));
  const bool asked = all.in_force()->each.at(0).question != nullptr;
  CHECK(is_stopped_by_reading(e) != asked);
  e.facts.found.takes_late_lines = false;
  CHECK((once_question(e) != nullptr) == asked);
  CHECK(is_stopped_by_reading(e) != asked);
  return asked;
}

}  // namespace

TEST_CASE("K76: an erasure keeps the meaning of service that its preview had", "[erasure]") {
  const labels_ptr labels = std::make_shared<const label_set>(std::vector<label>{{"app", "cart"}});
  const record_view line{ulid::make(1, 1, 1), "web", "paid", false, &labels};
  const auto erases_line = [&line](const parameters& question) {
    return erasure_query(question, ulid_min, ulid_max).value().where.decide(line) == wanted::yes;
  };
  const parameters typed{{"where", "service=cart"}};
  const parameters earlier = with_reading_mark(typed);
  CHECK(is_still_asked(earlier));
  CHECK_FALSE(erases_line(earlier));

  const parameters current = question_to_save(parse_erasure_request(typed, wall_time()).value());
  CHECK(is_still_asked(current));
  CHECK(erases_line(current));
  CHECK(question_flags(current) == question_flags(earlier));
  // An older node ignores the version, so it must not recognize the mark.
  CHECK(current.back().second.ends_with(".labels"));
}

TEST_CASE("E21: an erasure uses only the log formats that were saved with it", "[erasure]") {
  const labels_ptr labels =
      std::make_shared<const label_set>(std::vector<label>{{"oklog.format", "postgresql"}});
  const record_view line{ulid::make(1, 1, 1), "db",
                         "2020-01-02 09:00:01.000 UTC [7] LOG:  duration: 1200.5 ms", false,
                         &labels};
  const auto erases_line = [&line](const parameters& question) {
    return erasure_query(question, ulid_min, ulid_max).value().where.decide(line) == wanted::yes;
  };
  erasure_request request = parse_erasure_request({{"where", "duration>1s"}}, wall_time()).value();
  const parameters without_formats = question_to_save(request);
  CHECK_FALSE(erases_line(without_formats));

  request.definitions = definitions_used_by(request.asked);
  const parameters with_formats = question_to_save(request);
  CHECK(erases_line(with_formats));
  CHECK(is_still_asked(with_formats));
  CHECK(question_flags(with_formats) == question_flags(without_formats));
  // A node that ignores the definitions expects another mark, and so stops the erasure.
  CHECK(with_formats.back() != without_formats.back());
  CHECK_FALSE(parse_erasure_request({{"q", "a"}, with_formats.at(1)}, wall_time()));
}

TEST_CASE(
    "E19: an erasure is not tied to an oklog version if all versions interpret its query the same "
    "way",
    "[erasure]") {
  const std::vector<parameters> questions{
      {{"q", "zoë/x"}},
      {{"topic", "web"}},
      {{"search", "ann@example.org OR time*out /a+b/"}},
      {{"where", "label.source=/var/log/x"}},
      {{"extract", "id (?P<id>\\d+)"}, {"where", "id=7"}},
  };
  for (const parameters& question : questions) {
    INFO(question_flags(question));
    CHECK(with_reading_mark(question) == question);
    CHECK(is_still_asked(question));
  }
}

TEST_CASE(
    "E19: an erasure query whose meaning depends on the oklog version runs only on the matching "
    "version",
    "[erasure]") {
  const parameters conditions{{"search", "zoë"},           {"search", "a/b"},
                              {"search", "“a b”"},         {"search", "user:ann"},
                              {"search", "label.a/b=c"},   {"search", "x OR user=7"},
                              {"where", "user=7"},         {"where", "level>=error"},
                              {"where", "label.size>1MB"}, {"where", "service_name=cart"}};
  for (const auto& condition : conditions) {
    INFO(condition.second);
    CHECK_FALSE(is_still_asked({condition}));
    parameters marked = with_reading_mark({condition});
    CHECK(is_still_asked(marked));
    CHECK(question_flags(marked) == question_flags({condition}));
    // Older versions use this parser, so they reject the marked query.
    CHECK_FALSE(parse_query(marked, wall_time()));
    CHECK_FALSE(parse_erasure_request(marked, wall_time()));
    marked.back().second += "1";
    CHECK_FALSE(is_still_asked(marked));
  }
}

TEST_CASE("K58: an erasure from version 0.6.0 stops if it uses the name of a service",
          "[erasure]") {
  const parameters conditions{{"where", "service_name=nginx"},
                              {"where", "_stream.service_name=nginx"},
                              {"search", "x OR service_name~^ngi"}};
  for (const auto& condition : conditions) {
    INFO(condition.second);
    CHECK_FALSE(is_still_asked({condition, {"format", "reading-4.2"}}));
    CHECK(is_still_asked(with_reading_mark({condition})));
  }
}

TEST_CASE("E19: an erasure from version 0.5.0 stops only if it uses a corrected field",
          "[erasure]") {
  const parameters::value_type mark{"format", "reading-4.2"};
  const parameters unaffected{{"where", "order=7"}, {"search", "took>=500 OR label.level=x"}};
  for (const auto& condition : unaffected) {
    INFO(condition.second);
    CHECK(is_still_asked({condition, mark}));
    CHECK(with_reading_mark({condition}).back() == mark);
  }
  const parameters affected{{"where", "level>=error"},
                            {"where", "status>=500"},
                            {"where", "message.client=1.1.1.1"},
                            {"search", "x OR client=1.1.1.1"},
                            {"search", "level:error"}};
  for (const auto& condition : affected) {
    INFO(condition.second);
    CHECK_FALSE(is_still_asked({condition, mark}));
  }
}

}  // namespace oklog
