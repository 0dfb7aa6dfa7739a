// Tests the YAML loader that nodes, agents and commands share.
#include "oklog/query/yaml/yaml.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <random>

namespace oklog {
namespace {

using namespace std::string_literals;

std::string yaml_complaint(const std::string& text) {
  const auto read = load_yaml_strictly(text);
  return read ? "none" : read.error().what;
}

std::string yaml_meaning(const std::string& text) {
  const auto read = load_yaml_strictly(text);
  if (!read) return read.error().what + " in " + text;
  std::string out;
  for (const yaml_node& document : *read) out += yaml_identity(document);
  return out;
}

std::string yaml_repeated(std::string_view piece, std::size_t times) {
  std::string out;
  while (times-- > 0) out += piece;
  return out;
}

// Writes a random list of rules, both as YAML in random styles and as JSON.
struct random_rules {
  struct closing_quote {
    std::size_t at;
    long line;
  };
  std::string yaml = "alerts:\n";
  std::string json = "{\"alerts\": [";
  std::vector<closing_quote> quotes;

  explicit random_rules(std::mt19937& random) {
    for (auto rules = 1 + random() % 4; rules > 0; --rules) {
      json += '{';
      for (auto key = random() % 4, first = key; key < 4; ++key) {
        const std::string name = "k" + std::to_string(key);
        yaml.append(key == first ? "  - " : "    ").append(name).append(": ");
        json.append("\"").append(name).append("\": \"");
        add_value(random);
        json += key == 3 ? "\"}" : "\", ";
        yaml += random() % 4 == 0 ? " # it's a \"comment\n" : "\n";
      }
      json += rules == 1 ? "]}" : ",\n";
    }
  }

  void add_value(std::mt19937& random) {
    constexpr std::string_view pieces[] = {"a",  "中", "7", "-", " b", ": ",
                                           " #", "*",  "&", "!", "["};
    const std::string_view quote = std::array{"", "'", "\""}.at(random() % 3);
    std::string value = "v";
    for (auto left = random() % 5; left > 0; --left) {
      value += pieces[random() % (quote.empty() ? 5 : std::size(pieces))];
    }
    json += value;
    yaml.append(quote).append(value);
    if (!quote.empty()) quotes.push_back({yaml.size(), std::ranges::count(yaml, '\n') + 1});
    yaml += quote;
  }
};

}  // namespace

TEST_CASE("yaml: a mistake is reported with its line number and its cause", "[query]") {
  const auto [text, start] = GENERATE(table<std::string, std::string>({
      {"a: 1\nq: \"out\nb: 2\n", "line 2: q: the quote"},
      {"a: 1\nq: 'out\nb: 2", "line 2: q: the quote"},
      {"a: 1\nq: 'out\n", "line 2: q: the quote"},
      {"q: &x \"out\n---\nb: 2\n", "line 1: q: the quote"},
      {"- q: \"out\n- q: disk\"\n", "line 1: q: the quote"},
      {"- q: 'out\n  # the users'\n", "line 1: q: the quote"},
      {"- q: \"out\n- q: \"disk\"\n", "line 1: q: the quote"},
      {"[{q: \"out},\n {q: disk\"}]\n", "line 1: q: the quote"},
      {"{\"q\": \"out,\n \"name\": \"a\"}\n", "line 1: q: the quote"},
      {"a:\n  q: 1\n  'q': 2\n", "line 3: q: this key appears twice"},
      {"q: issue #42\n", "line 1: q: the # begins a comment"},
      {"q: &nbsp; here\n", "line 1: the word that begins with &"},
      {"a: 1\nq: !include b\n", "line 2: q: a value that begins with !"},
      {"q: ! b\n", "line 1: q: a value that begins with !"},
      {"q: !!binary YQ==\n", "line 1: q: a value that begins with !"},
      {"q: !set [a]\n", "line 1: q: a value that begins with !"},
      {"q: >5\na: 1\n", "line 1: q: a value that begins with >"},
      {"q: {{text}}\n", "line 1: expected a name"},
      {"~: a\n", "line 1: expected a name"},
      {"q:\n  - a\n   - b\n", "line 3: q: this line would be joined"},
      {"q: a\n  by:host\n", "line 2: q: this line would be joined"},
      {"q:\n  /a\n  /b\n", "line 3: q: this line would be joined"},
      {"q: [a\n  b]\n", "line 2: q: this line would be joined"},
      {"- path: /a\ntopic: b\n", "line 2: this line does not belong"},
      {"a: 1\n%b: 2\n", "line 2: YAML ignores"},
      {"q: \"\\bword\\b\"\n", "line 1: q: a backslash"},
      {"q: \"C:\\temp\"\n", "line 1: q: a backslash"},
      {"q: \"logs\\app\"\n", "line 1: q: a backslash"},
      {"q: \"\\d+\"\n", "line 1: a backslash"},
      {"q: \"C:\\Users\\ann\\logs\"\n", "line 1: a backslash"},
      {"q: \"\\ud83d\"\n", "line 1: this escape sequence"},
      {"a: 1\n# \0\n"s, "line 2: the line contains the control character"},
      {"a: 1\nb: c\0d\n"s, "line 2: the line contains the control character"},
      {"// Inputs\n[{\"path\": \"/a\"}]\n", "line 1: a comment must begin with #"},
      {"a: 1\n# b\rc: 2\n", "line 2: the line contains the control character"},
      {"q: disk\u00a0full\n", "line 1: q: the line contains a non-breaking space"},
      {"q: disk\u200b\n", "line 1: q: the line contains an invisible"},
      {"q: \u201cdisk\u201d\n", "line 1: q: YAML does not recognize curly"},
      {"a: 1\n<<: b\n", "line 2: the merge key"},
      {"a: &a [*a]\n", "line 1: this alias refers to itself"},
  }));
  CHECK_THAT(yaml_complaint(text), Catch::StartsWith(start));
}

TEST_CASE("yaml: a program may wrap a quoted value in brackets before any word", "[query]") {
  const std::string start =
      "mask: [a, 'login failed for the customer account with the one-time password or";
  for (const char* rest : {"\n    code: 1']\n", "\n    {code: 1']\n", "\n\n    code: 1']\n"}) {
    CHECK(yaml_complaint(start + rest) == "none");
  }
  CHECK_THAT(yaml_complaint(start + ",\n    code: 'x']\n"), Catch::Contains("is not closed"));
}

TEST_CASE("yaml: a syntax error suggests quotes, or names the bracket that is open", "[query]") {
  for (const char* value : {"*.log", "[*.log]", "@here", "%d", "[ERROR] disk", "> 5", "& b"}) {
    CHECK_THAT(yaml_complaint("a: 1\nq: "s + value + "\n"),
               Catch::StartsWith("line 2: ") && Catch::Contains("must be in quotes"));
  }
  CHECK_THAT(yaml_complaint("a: [b,\n\n\n"), Catch::Contains("the bracket on line 1"));
}

TEST_CASE("yaml: valid files that resemble mistakes keep their meaning", "[query]") {
  const std::string long_line(80, 'x');
  const auto [text, same] = GENERATE_COPY(table<std::string, std::string>({
      {"q: 'a\n  b: c'\n", "q: 'a b: c'"},
      {"q: '{\n  \"a\": 1\n}'\n", "q: '{ \"a\": 1 }'"},
      {"q: 'it''s'\n", "q: it's"},
      {"q: disk is\n  full\n", "q: disk is full"},
      {"q: " + long_line + "\n  level:error\n", "q: " + long_line + " level:error"},
      {"q: a#b # c\nn: 5 #d\nr: e  #f\n", "{q: 'a#b', n: 5, r: e}"},
      {"q: |-\n  \"a #b\n", "q: '\"a #b'"},
      {"q: \"Error:\\nC:\\\\temp\\t\\e[m\"\n", "q: \"Error:\\x0aC:\\x5ctemp\\x09\\x1b[m\""},
      {"q: !!str 5\n", "q: '5'"},
      {"%YAML 1.2\n---\na: 1\n...\nb: 2\n", "{a: 1}\n{b: 2}\n"},
      {"a: &unused {b: &x 1}\nc: *x\n", "{a: {b: 1}, c: 1}"},
      {"a: 1\r\r\nb: 2\r\n", "a: 1\rb: 2\r"},
      {"a\0:\0 \0b\0"s, "\xef\xbb\xbf\xef\xbb\xbf{a: b}"},
      {R"({"q": "\ud83d\uDE00 \\ud83d\\ude00"})", R"(q: 😀 \ud83d\ude00)"},
  }));
  CHECK(yaml_meaning(text) == yaml_meaning(same));
}

TEST_CASE("yaml: a map's own keys override merged ones, and earlier maps override later ones",
          "[query]") {
  CHECK(yaml_meaning("- &a {x: 1, y: 1}\n- &b {<<: *a, x: 2, z: 2}\n- {w: 3, <<: [*a, *b], y: 3}\n"
                     "- {'<<': a}\n") ==
        yaml_meaning("[{x: 1, y: 1}, {y: 1, x: 2, z: 2}, {w: 3, x: 1, z: 2, y: 3}, {\"<<\": a}]"));
}

TEST_CASE("yaml: a file with a mistake can still be loaded as yaml-cpp reads it", "[query]") {
  const auto file = load_yaml("a: !b c\nq: \"out\nd: 1\n");
  REQUIRE(file);
  CHECK(file->mistakes.size() == 2);
  CHECK(file->documents.at(0)["a"].text == "c");
  CHECK(file->documents.at(0)["q"].text == "out d: 1 ");
}

TEST_CASE("yaml: files that would need too much memory or stack are refused", "[query]") {
  std::string doubling = "- &a [x, x]\n";
  std::string deepening = doubling;
  for (char name = 'b'; name <= 'z'; ++name) {
    const std::string anchor{'-', ' ', '&', name, ' '};
    const std::string alias{'*', static_cast<char>(name - 1)};
    doubling.append(anchor).append("[").append(alias).append(", ").append(alias).append("]\n");
    deepening.append(anchor).append("[[[[").append(alias).append("]]]]\n");
  }
  CHECK_THAT(yaml_complaint(doubling), Catch::Contains("aliases"));
  CHECK_THAT(yaml_complaint(deepening), Catch::Contains("nested too deeply"));
  CHECK_THAT(yaml_complaint(yaml_repeated("- ", 1000)), Catch::Contains("nested too deeply"));
  CHECK_THAT(yaml_complaint(yaml_repeated("[", 1'100'000)), Catch::Contains("too many values"));
}

TEST_CASE("yaml: random files equal their JSON form, and any missing quote is found", "[query]") {
  std::mt19937 random(GENERATE(1U, 2U, 3U));
  for (int round = 0; round < 200; ++round) {
    const random_rules rules(random);
    INFO(rules.yaml);
    REQUIRE(yaml_meaning(rules.yaml) == yaml_meaning(rules.json));
    for (const auto& quote : rules.quotes) {
      const std::string broken = std::string(rules.yaml).erase(quote.at, 1);
      INFO(broken);
      REQUIRE_THAT(yaml_complaint(broken),
                   Catch::StartsWith("line " + std::to_string(quote.line) + ": "));
    }
    std::string damaged = rules.yaml;
    for (int i = 0; i < 3; ++i) damaged[random() % damaged.size()] = static_cast<char>(random());
    REQUIRE_THAT(yaml_complaint(damaged), Catch::Equals("none") || Catch::StartsWith("line "));
  }
}

}  // namespace oklog
