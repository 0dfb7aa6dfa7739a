#include <catch2/catch.hpp>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "cmd/oklog/query/options.h"

using namespace oklog::cmd;

namespace {

query_options given(const std::vector<std::string>& args) {
  query_options o;
  flags f("query", "", "");
  declare(f, o);
  REQUIRE_FALSE(f.parse(args));
  complete(f, o);
  CHECK_FALSE(check(f, o));
  return o;
}

// A file of that name for the time of a test.
struct some_file {
  explicit some_file(const char* n) : name(n) { std::ofstream(name) << "text\n"; }
  ~some_file() { std::filesystem::remove(name); }
  std::string name;
};

// What is said of words that have no meaning; empty where all have one.
std::string stray(const std::vector<std::string>& args) {
  query_options o;
  flags f("query", "", "");
  declare(f, o);
  REQUIRE_FALSE(f.parse(args));
  complete(f, o);
  return about_stray_words(f, o);
}

}  // namespace

TEST_CASE("query: the last lines are looked for in all that is stored, unless a time is given",
          "[cmd]") {
  CHECK(given({}).from == "1h");
  CHECK(given({"-n", "20"}).from == "1970-01-01T00:00:00Z");
  CHECK(given({"-n", "20", "-from", "5m"}).from == "5m");
  CHECK(given({"-n", "20", "-f"}).from == "1h");
}

TEST_CASE("query: a word in front of -files is looked for in them, as by grep", "[cmd]") {
  const auto o = given({"tea", "-files", "a.log", "b.log"});
  CHECK(o.pattern.patterns == std::vector<std::string>{"tea"});
  CHECK(o.more_files == std::vector<std::string>{"b.log"});
  CHECK(given({"-files", "a.log", "b.log"}).pattern.patterns.empty());
  CHECK(given({"b.log", "-q", "tea", "-files", "a.log"}).more_files.size() == 1);
}

TEST_CASE("query: one word alone is what to look for", "[cmd]") {
  CHECK(given({"tea", "-from", "5m"}).pattern.patterns == std::vector<std::string>{"tea"});
  CHECK(given({"-q", "a\nb\n", "-q", ""}).pattern.patterns ==
        std::vector<std::string>{"a", "b", ""});
}

TEST_CASE("query: files may stand behind the word, as for grep", "[cmd]") {
  const some_file log("query-options-test.log");
  using words = std::vector<std::string>;
  const auto o = given({"tea", log.name, "-i"});
  CHECK(o.pattern.patterns == words{"tea"});
  CHECK(o.files == words{log.name});
  CHECK(given({"tea", "-"}).files == words{"-"});
  CHECK(given({"tea", "query-options-t*"}).files == words{"query-options-t*"});
  CHECK(given({"-q", "tea", log.name}).files == words{log.name});
  CHECK(given({"tea", log.name, "missing.log"}).files.size() == 2);  // which is said then
  CHECK(given({log.name}).files.empty());
  ::setenv("OKLOG_Q", "milk", 1);
  const auto typed = given({"tea"});
  ::unsetenv("OKLOG_Q");
  CHECK(typed.pattern.patterns == words{"tea"});
}

TEST_CASE("query: words in the wrong place are told where they belong", "[cmd]") {
  const some_file log("query-options-test.log");
  const auto says = [](const std::vector<std::string>& args, const char* what) {
    INFO(stray(args));
    return stray(args).find(what) != std::string::npos;
  };
  CHECK(says({log.name, "tea"}, "before the files: oklog query tea query-options-test.log"));
  CHECK(says({"-files", log.name, "tea"},
             "before the files: oklog query tea query-options-test.log"));
  CHECK(says({"-files", log.name, "green tea"}, "oklog query 'green tea' query-options-test.log"));
  CHECK(says({"tea", "missing.log"}, "there is no such file"));
  CHECK(says({"GET", "tea", "/api"}, "oklog query \"GET\" -and \"/api\""));
  CHECK(says({"-q", "tea", "milk"}, "because you used -q"));
  CHECK(stray({"tea", "-files", log.name, "missing.log"}).empty());
}

TEST_CASE("query: a directory that holds no node's data is for grep -r", "[cmd]") {
  const std::string data = "query-options-test.data";
  std::filesystem::create_directories(data + "/store");
  query_options o;
  o.files = {data};
  CHECK(foreign_directory(o) == data);
  o.files = {data, "a.log"};  // of files and directories the files are searched
  CHECK(foreign_directory(o).empty());
  {
    const some_file mark((data + "/store/oklog.json").c_str());
    o.files = {data};
    CHECK(foreign_directory(o).empty());
  }
  std::filesystem::remove_all(data);
}

TEST_CASE("query: -f ends after -m lines, also of those to come", "[cmd]") {
  CHECK(given({"-f", "-m", "1"}).first == 1);
  CHECK(given({"-f", "-n", "0", "-m", "1"}).last == 0);
}

TEST_CASE("query: who writes a sentence is told the flags", "[cmd]") {
  CHECK(stray({"GET", "not", "health"}).ends_with(R"(oklog query "GET" -not "health")"));
  CHECK(stray({"GET", "AND", "tea"}).ends_with(R"(oklog query "GET" -and "tea")"));
  CHECK(stray({"tea", "or", "GET", "milk"}).ends_with(R"(oklog query -q "tea" -q "GET milk")"));
  CHECK(stray({"GET", "not"}).empty());
}

TEST_CASE("query: several words are all looked for, up to the files", "[cmd]") {
  const some_file log("query-options-words.log");
  using words = std::vector<std::string>;
  const auto two = given({"ERROR", "timeout", "-not", "retry"});
  CHECK(two.pattern.patterns == words{"ERROR"});
  CHECK(two.pattern.also == words{"timeout"});
  CHECK(two.words.size() == 2);
  const auto in_file = given({"ERROR", "timeout", log.name});
  CHECK(in_file.pattern.also == words{"timeout"});
  CHECK(in_file.files == words{log.name});
  CHECK(given({"ERROR", "timeout", "-files", log.name}).pattern.also == words{"timeout"});
  CHECK(given({"ERROR"}).words.size() == 1);
}

TEST_CASE("query: beside -and and -not a word that is a file is one", "[cmd]") {
  const some_file log("query-options-and.log");
  const auto o = given({"-not", "tea\nmilk", log.name});
  CHECK(o.files.size() == 1);
  CHECK(o.pattern.patterns.empty());
  CHECK(o.pattern.without == std::vector<std::string>{"tea", "milk"});
  CHECK(given({"GET", "-and", "tea"}).pattern.patterns.size() == 1);
  const auto fields = given({"-where", "status>=500", log.name, log.name});
  CHECK(fields.files.size() == 2);
  CHECK(fields.pattern.patterns.empty());
  CHECK(given({"-where", "status>=500", "tea", log.name}).files.size() == 1);
  CHECK(given({"-where", "status>=500", "tea"}).pattern.patterns.size() == 1);
}
