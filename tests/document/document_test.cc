#include "oklog/document/document.h"

#include <catch2/catch.hpp>

#include "oklog/base/prng.h"

using namespace oklog;
using namespace oklog::document;

namespace {

const title errors{"transfer", "errors"};

edition text(std::string of, const version& before = {}) {
  edition e;
  e.author = "ann";
  e.before = before;
  e.text = std::move(of);
  return e;
}
edition deletion(const version& before) {
  edition e = text("", before);
  e.deleted = true;
  return e;
}
ulid id(std::uint64_t n) {
  return ulid::make(n, 1, 1);
}
version write(document_set& to, const title& of, edition e, std::uint64_t n) {
  const auto done = to.write(of, std::move(e), id(n));
  REQUIRE(done);
  return done->at;
}
errc refused(document_set& by, edition e, const title& of = errors) {
  const auto done = by.write(of, std::move(e), id(99));
  REQUIRE_FALSE(done);
  return done.error().code;
}
version in_force(const document_set& s, const title& of) {
  const edition* const e = s.find(of);
  return e == nullptr ? version{} : e->at;
}

}  // namespace

TEST_CASE(
    "the limits on saved searches and dashboards are separate from those on other documents") {
  document_set s;
  for (std::uint64_t n = 1; n <= saved_documents_max; ++n) {
    write(s, {n % 2 == 0 ? "search" : "board", std::to_string(n)}, text("{}"), n);
  }
  CHECK(refused(s, text("{}"), {"search", "more"}) == errc::no_space);
  write(s, errors, text("{}"), 2000);
  write(s, {"search", "2"}, deletion(in_force(s, {"search", "2"})), 2001);
  write(s, {"search", "more"}, text("{}"), 2002);

  document_set large;
  const std::string body(text_bytes_max, 'x');
  for (std::uint64_t n = 1; n <= 63; ++n) write(large, {"board", std::to_string(n)}, text(body), n);
  CHECK(refused(large, text(body), {"search", "more"}) == errc::no_space);
  for (std::uint64_t n = 1; n <= 250; ++n) {
    write(large, {"alert", std::to_string(n)}, text(body), 100 + n);
  }
}

TEST_CASE("editing dashboards never removes old versions of other kinds of documents") {
  document_set s;
  write(s, errors, text("{}", write(s, errors, text("{}"), 1)), 2);
  const std::string body(text_bytes_max, 'x');
  for (std::uint64_t n = 0; n < 200; ++n) {
    if (n == 30) CHECK_FALSE(s.past_is_full());
    const title dashboard{"board", std::to_string(n % 10)};
    write(s, dashboard, text(body, in_force(s, dashboard)), 10 + n);
  }
  CHECK(s.history(errors).size() == 2);
  CHECK(s.history({"board", "0"}).size() == 4);
  CHECK(s.past_is_full());
}

TEST_CASE("a document can be created, changed, deleted and created again") {
  document_set s;
  const version first = write(s, errors, text("{}"), 1);
  CHECK(first.number == 1);
  CHECK(refused(s, text("{}")) == errc::conflict);
  const version second = write(s, errors, text("{\"a\":1}", first), 2);
  CHECK(second.number == 2);
  CHECK(refused(s, text("{}", first)) == errc::conflict);
  CHECK(refused(s, deletion(first)) == errc::conflict);
  CHECK(s.all("transfer").size() == 1);
  CHECK(s.all("alert").empty());

  const version third = write(s, errors, deletion(second), 3);
  CHECK(s.find(errors) == nullptr);
  CHECK(s.newest(errors)->at == third);
  CHECK(s.all("transfer").empty());
  CHECK(refused(s, deletion(third)) == errc::not_found);
  CHECK(refused(s, text("{}", second)) == errc::conflict);

  CHECK(s.newest(errors)->born == id(1));

  CHECK(write(s, errors, text("{\"b\":1}"), 4).number == 4);
  CHECK(s.find(errors)->born == id(4));
  CHECK(s.history(errors).size() == 4);
  CHECK(overruled(s.history(errors)).empty());
}

TEST_CASE("document names and sizes are limited") {
  document_set s;
  CHECK(refused(s, text("{}"), {"transfer", ""}) == errc::invalid);
  CHECK(refused(s, text("{}"), {"transfer", "../x"}) == errc::invalid);
  CHECK(refused(s, text("{}"), {"transfer", std::string(65, 'x')}) == errc::invalid);
  CHECK(refused(s, text(std::string(text_bytes_max + 1, ' '))) == errc::invalid);
  CHECK(refused(s, text("\xff")) == errc::invalid);
  CHECK(s.empty());
  // The total size of all documents is also limited.
  std::uint64_t n = 0;
  const std::string large(text_bytes_max, ' ');
  while (s.write({"alert", "a" + std::to_string(n)}, text(large), id(n))) ++n;
  CHECK(n == bytes_max / (text_bytes_max + 256 + 3));
  CHECK(refused(s, text("{}" + large.substr(2))) == errc::no_space);
  const title last{"alert", "a0"};
  write(s, last, deletion(in_force(s, last)), 1000);
  CHECK(write(s, errors, text(large), 1001).number == 1);
}

TEST_CASE(
    "after a network partition, all nodes keep both conflicting edits and agree on the current "
    "version") {
  document_set a;
  const version old = write(a, errors, text("{}"), 1);
  document_set b = a;
  const version lower = write(a, errors, text("{\"a\":1}", old), 5);
  const version higher = write(b, errors, text("{\"b\":1}", old), 6);
  CHECK(a.digest() != b.digest());
  CHECK(a.merge(b));
  CHECK(b.merge(a));
  CHECK_FALSE(a.merge(b));
  CHECK(a == b);
  CHECK(a.digest() == b.digest());
  CHECK(in_force(a, errors) == higher);
  CHECK(overruled(a.history(errors)) == std::vector<version>{lower});
  // The losing version is still marked as overruled after a later edit.
  write(a, errors, text("{\"c\":1}", higher), 7);
  CHECK(overruled(a.history(errors)) == std::vector<version>{lower});
}

TEST_CASE("a deleted document is not restored by merging with an outdated replica") {
  document_set a;
  const version old = write(a, errors, text("{}"), 1);
  const document_set asleep = a;
  write(a, errors, deletion(old), 2);
  CHECK_FALSE(a.merge(asleep));
  CHECK(a.find(errors) == nullptr);
}

TEST_CASE("the last twenty versions of a document are kept, newest first") {
  document_set s;
  version last;
  for (std::uint64_t n = 1; n <= 50; ++n) last = write(s, errors, text("{}", last), n);
  const auto all = s.history(errors);
  REQUIRE(all.size() == versions_kept);
  CHECK(all.front().at.number == 50);
  CHECK(all.back().at.number == 31);
}

TEST_CASE(
    "old document versions are removed to stay within a size limit, but current versions are "
    "kept") {
  document_set s;
  const version old = write(s, {"alert", "old"}, text("{}"), 1);
  write(s, {"alert", "old"}, text("{\"a\":1}", old), 2);
  const std::string large(text_bytes_max, ' ');
  for (std::uint64_t name = 0; name < 10; ++name) {
    version last;
    for (std::uint64_t n = 0; n < 20; ++n) {
      last = write(s, {"alert", "a" + std::to_string(name)}, text(large, last), 10 + n);
    }
  }
  CHECK(s.history({"alert", "old"}).size() == 1);
  CHECK(s.to_json().size() < past_bytes_max + (std::size_t{2} << 20));
  CHECK(s.all("alert").size() == 11);
}

TEST_CASE("document replicas converge regardless of how often and in what order they are merged") {
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    prng random(seed);
    std::vector<document_set> nodes(2 + random.below(4));
    const std::string large(random.chance(1, 20) ? text_bytes_max : 2, ' ');
    std::uint64_t clock = 1;
    for (int step = 0; step < 300; ++step) {
      document_set& one = nodes[random.below(nodes.size())];
      if (random.chance(1, 4)) {
        one.merge(nodes[random.below(nodes.size())]);
        continue;
      }
      const title of{random.chance(1, 2) ? "alert" : "transfer",
                     "n" + std::to_string(random.below(5))};
      const version now = in_force(one, of);
      const bool gone = now != version{} && random.chance(1, 4);
      // The clock skew is larger than the time between two changes.
      const std::uint64_t ms = 100 + clock++ - random.below(50);
      const auto done = one.write(of, gone ? deletion(now) : text(large, now),
                                  ulid::make(ms, random.below(1000), clock));
      REQUIRE(done);
    }
    for (int round = 0; round < 4; ++round) {
      for (document_set& to : nodes) {
        for (const document_set& from : nodes) {
          // Some slices arrive late or twice.
          slice_set some;
          for (std::size_t i = 0; i < slices; ++i) some[i] = round > 0 || random.chance(1, 2);
          to.merge(from.only(some));
        }
      }
    }
    for (const document_set& s : nodes) {
      INFO("seed " << seed);
      CHECK(s == nodes.front());
      CHECK(s.digest() == nodes.front().digest());
      const auto read = document_set::parse(s.to_json());
      REQUIRE(read);
      CHECK(*read == s);
    }
  }
}

TEST_CASE("two replicas can find the documents that differ by comparing hashes") {
  document_set a;
  for (int i = 0; i < 50; ++i) write(a, {"alert", "a" + std::to_string(i)}, text("{}"), 1);
  document_set b = a;
  write(b, errors, text("{}"), 1);
  const auto ours = a.digests();
  const auto theirs = b.digests();
  slice_set differ;
  for (std::size_t i = 0; i < slices; ++i) differ[i] = ours[i] != theirs[i];
  CHECK(differ.count() == 1);
  CHECK(differ[slice_of(errors)]);
  a.merge(b.only(differ));
  CHECK(a == b);
  const auto all = slice_set().set();
  CHECK(b.only(all) == b);
  CHECK(b.first_of(all, bytes_max) == all);
  const slice_set few = b.first_of(all, 1000);
  CHECK_FALSE(b.only(few).empty());
  CHECK(b.only(few).all("alert").size() <= 4);
  CHECK_FALSE(b.only(b.first_of(all, 1)).empty());
  CHECK(b.first_of(differ, 1) == differ);
}

TEST_CASE("every field is validated when stored documents are parsed") {
  document_set s;
  write(s, errors, text("{\"a\":\"\\n\"}"), 1);
  const std::string good = s.to_json();
  REQUIRE(document_set::parse(good));
  const auto with = [&good](const std::string& what, const std::string& instead) {
    std::string text = good;
    const auto at = text.find(what);
    REQUIRE(at != text.npos);
    return text.replace(at, what.size(), instead);
  };
  const auto code = [](const std::string& text) {
    const auto read = document_set::parse(text);
    REQUIRE_FALSE(read);
    return read.error().code;
  };
  CHECK(code(with("\"format\":1", "\"format\":3")) == errc::invalid);
  CHECK(code(with("\"format\":1", "\"format\":-1")) == errc::corruption);
  CHECK(code(with("errors", "er/rors")) == errc::corruption);
  CHECK(code(with("\"at\":\"1.", "\"at\":\"0.")) == errc::corruption);
  CHECK(code(with("\"at\":\"1.", "\"at\":\"18446744073709551615.")) == errc::corruption);
  CHECK(code(with("\"text\"", "\"deleted\":true,\"text\"")) == errc::corruption);
  CHECK(code(with("\"text\"", "\"texts\"")) == errc::corruption);
  CHECK(code(with("\"written_ms\":0", "\"written_ms\":\"0\"")) == errc::corruption);
  for (std::size_t i = 0; i < good.size() - 1; ++i) {
    CHECK_FALSE(document_set::parse(std::string_view(good).substr(0, i)));
  }
}

TEST_CASE("a document can be marked as paused") {
  CHECK(is_paused("{\"paused\": true}"));
  for (const char* text : {"{\"paused\": false}", "{\"paused\": 1}", "{}", "[]", "{", ""}) {
    CHECK_FALSE(is_paused(text));
  }
}

TEST_CASE("a document must be one JSON object, and a syntax error reports its position") {
  const auto wrong = [](std::string_view text) {
    const auto checked = check_object(text);
    return checked ? "" : checked.error().what;
  };
  CHECK(wrong("{\"a\": [1, {\"b\": null}], \"c\": {\"a\": 1}}\n").empty());
  CHECK(wrong("[]") == "the document is not a JSON object");
  CHECK(wrong("1") == "the document is not a JSON object");
  CHECK(wrong("{\"a\": 1, \"a\": 2}") == "an object contains the same key twice");
  CHECK(wrong("{\n  \"a\": 1,\n  secret\n}").starts_with("line 3, column 3: syntax error"));
  CHECK(wrong("{\n  \"a\": 1,\n  secret\n}").find("secret") == std::string::npos);
  CHECK(wrong("").starts_with("line 1, column 1: "));
  CHECK(wrong("{} {}").starts_with("line 1, column 4: "));
  CHECK(wrong("{\"a\":" + std::string(100, '[')) == "the document is nested too deeply");
}

TEST_CASE("documents are stored in the same format that released versions write") {
  document_set s;
  edition first = text("{\"a\":\"\\n\"}");
  first.written_ms = 7;
  const version one = write(s, errors, first, 1);
  const version two = write(s, errors, deletion(one), 2);
  const version empty = write(s, {"alert", "a"}, text(""), 3);
  const std::string stored =
      R"({"documents":[{"kind":"alert","name":"a","versions":[{"at":")" + format(empty) +
      R"(","author":"ann","born":")" + format(id(3)) + R"(","text":"","written_ms":0}]},)" +
      R"({"kind":"transfer","name":"errors","versions":[{"at":")" + format(two) +
      R"(","author":"ann","before":")" + format(one) + R"(","born":")" + format(id(1)) +
      R"(","deleted":true,"written_ms":0},{"at":")" + format(one) + R"(","author":"ann","born":")" +
      format(id(1)) + R"(","text":"{\"a\":\"\\n\"}","written_ms":7}]}],"format":1})" + "\n";
  CHECK(s.to_json() == stored);
  CHECK(document_set::parse(stored).value() == s);
  CHECK(document_set().to_json() == "{\"documents\":[],\"format\":1}\n");
}
