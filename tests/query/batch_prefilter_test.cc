#include "oklog/query/batch_prefilter.h"

#include <catch2/catch.hpp>

#include "oklog/base/prng.h"

using namespace oklog;

namespace {

const std::vector<std::string> sifted_names = {"status", "took", "level", "app", "service_name"};
const std::vector<std::string> sifted_amounts = {
    "5",     "5.0", "-3",   "200",  "502",  "9007199254740993", "9007199254740992",
    "250ms", "2s",  "3KiB", "warn", "error"};
const std::vector<std::string> sifted_others = {"shop", "Shop", "web", "5 ms", "1, 502", "1e999"};

class sieve_cases {
 public:
  std::string any(const std::vector<std::string>& of) { return of[random_.below(of.size())]; }
  std::string value() { return any(random_.chance(1, 3) ? sifted_others : sifted_amounts); }

  std::string line() {
    const std::uint64_t form = random_.below(5);
    if (form == 0) return any({"status,took", "502,5", "200,2s", "ERROR gone\n\tat x", ""});
    std::string text;
    for (const std::string& name : sifted_names) {
      if (random_.chance(1, 3)) continue;
      const std::string quoted = '"' + value() + '"';
      const std::string json = any({quoted, quoted, "[5," + quoted + "]", "{}", R"("\u0035")"});
      text.append(form < 3 ? name + "=" + value() + " " : ",\"" + name + "\":")
          .append(form < 3 ? "" : json);
    }
    if (form == 1) return R"({"log":")" + text + R"(\n"})";
    return form == 2 ? text : "{\"n\":1" + text + "}";
  }

  // Returns a random batch. Stream 0 has unknown labels, and a stream sometimes has two label sets.
  batch records() {
    batch b;
    for (std::uint64_t n = random_.chance(1, 10) ? 4 : 3; n > 0; --n) {
      std::vector<label> labels{{any(sifted_names), value()}};
      if (random_.chance(1, 4)) labels.push_back({"columns", "status,took"});
      b.label("", 1 + n % 3, std::make_shared<const label_set>(labels));
    }
    for (std::uint64_t n = 0; n < 16;) {
      const std::uint64_t stream = random_.below(4);
      const std::uint32_t topic = b.topic_index(any({"web", "shop"}));
      for (int i = 0; i < 2; ++i) b.add(ulid::make(1, stream, ++n), topic, line());
    }
    return b;
  }

  std::string condition() {
    std::string name = any({"", "", "", "text.", "label.", "_stream."});
    name += any(sifted_names);
    if (random_.chance(1, 12)) return "topic=web";
    const std::string sign = any({"=", "=", "!=", "~", "!~", "<", "<=", ">", ">="});
    const bool compares = sign[0] == '<' || sign[0] == '>';
    return name + sign +
           (compares || random_.chance(2, 3) ? any(sifted_amounts) : any({"shop", "web"}));
  }

  query question() {
    parameters p;
    if (random_.chance(1, 3)) {
      std::string search = any({"(", "NOT ("});
      search += condition();
      search += any({" OR ", " ", " OR NOT "});
      p.emplace_back("search",
                     search + any({condition(), condition(), "gone", "status:502"}) + ")");
    } else {
      p.emplace_back("where", condition());
    }
    if (random_.chance(1, 3)) p.emplace_back("where", any({condition(), "took", "!service_name"}));
    if (random_.chance(1, 6)) p.emplace_back("q", "50");
    if (random_.chance(1, 6)) p.emplace_back("i", "1");
    return parse_query(p, {}).value();
  }

 private:
  prng random_{5};
};

std::string shown_matches(const query& q, const batch& records, const batch_candidates& among) {
  std::string shown;
  const bool all_known = for_matches(q, nullptr, records, among, [&](const record_view& r) {
    shown.append(format(r.id)).append(r.topic).append(r.text).append("\n");
  });
  return shown + (all_known ? "" : "unknown");
}

std::string shown_line_by_line(const query& q, const batch& records) {
  std::string shown;
  bool all_known = true;
  records.for_each([&](const record_view& r) {
    const wanted is = q.match->matches(r.text) ? q.where.decide(r) : wanted::no;
    all_known = all_known && is != wanted::unknown;
    if (is == wanted::yes) shown.append(format(r.id)).append(r.topic).append(r.text).append("\n");
  });
  return shown + (all_known ? "" : "unknown");
}

}  // namespace

TEST_CASE("sieve: prefiltering a batch finds the same lines as searching every line") {
  sieve_cases cases;
  std::size_t ruled_out = 0;
  std::size_t all = 0;
  for (int round = 0; round < 500; ++round) {
    const batch records = cases.records();
    std::vector<query> asked(40);
    std::vector<const where_clause*> clauses;
    for (query& q : asked) {
      q = cases.question();
      clauses.push_back(&q.where);
    }
    const bool has_words = records.text().find("gone") != std::string::npos;
    const auto sifted = sift_batch(clauses, records, [&](const needed&) { return has_words; });
    for (std::size_t i = 0; i < asked.size(); ++i) {
      std::string question;
      for (const auto& [name, value] : to_parameters(asked[i]))
        question.append(value).append(" & ");
      CAPTURE(round, question, records.text());
      const std::string whole = shown_matches(asked[i], records, std::nullopt);
      REQUIRE(shown_matches(asked[i], records, sifted[i]) == whole);
      if (records.labels().conflicts() == 0)
        REQUIRE(whole == shown_line_by_line(asked[i], records));
      all += records.records();
      if (const batch_candidates& some = sifted[i]) ruled_out += records.records() - some->size();
    }
  }
  CHECK(ruled_out > all / 3);
}

TEST_CASE("K58: the batch sieve keeps the lines that match the former name of their service",
          "[query]") {
  const labels_ptr labels = std::make_shared<const label_set>(
      std::vector<label>{{"app", "python3"}, {"oklog.service", "api"}});
  batch records;
  records.add({ulid::make(1, 1, 1), "default", "paid", false, &labels});
  for (const char* const condition : {"service_name=python3", "_stream.service_name=python3"}) {
    INFO(condition);
    const where_clause clause = where_clause::make({condition}, false).value();
    const std::vector<const where_clause*> clauses{&clause};
    const auto sifted = sift_batch(clauses, records, [](const needed&) { return true; });
    CHECK((!sifted.front() || sifted.front()->size() == 1));
  }
}

TEST_CASE("L14: the batch sieve keeps apart the queries that use different log formats",
          "[query]") {
  const labels_ptr labels = std::make_shared<const label_set>(std::vector<label>{{"host", "db"}});
  batch records;
  for (const char* const line : {"2027-01-02 12:44:18 UTC [7] LOG:  duration: 1250 ms", "idle"})
    records.add({ulid::make(1, 1, records.records() + 1), "default", line, false, &labels});
  const extraction forced =
      extraction().with_formats(format_choice::forced(format_set().find("postgresql")));
  const extraction without = extraction().with_formats(format_choice::forced(nullptr));
  const labels_ptr formatted =
      std::make_shared<const label_set>(std::vector<label>{{"oklog.format", "postgresql"}});
  records.add({ulid::make(1, 2, 1), "default",
               "2027-01-02 12:44:19 UTC [7] LOG:  duration: 1250 ms", false, &formatted});
  const where_clause off = where_clause::make({"duration=1250ms"}, false, without).value();
  const where_clause by_label = where_clause::make({"duration=1250ms"}, false).value();
  const where_clause on = where_clause::make({"duration=1250ms"}, false, forced).value();
  const std::vector<const where_clause*> clauses{&off, &by_label, &on};
  const auto sifted = sift_batch(clauses, records, [](const needed&) { return true; });
  CHECK(sifted[0].value().empty());
  CHECK(sifted[1].value().size() == 1);
  CHECK((!sifted[2] || sifted[2]->size() == 2));
}
