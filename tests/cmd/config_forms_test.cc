// Tests that the output of `oklog config export` is parsed back into the same objects.
#include <catch2/catch.hpp>
#include <random>

#include "cmd/oklog/config/files.h"
#include "oklog/query/yaml/yaml.h"

using namespace oklog;

TEST_CASE("config: any text survives a round trip through YAML") {
  const std::vector<std::string> pieces{"a",      "7",      "5m",     " ",      "\n", "\t", "\r",
                                        ": ",     " #",     "'",      "\"",     "\\", "- ", "null",
                                        "true",   "~",      "{",      "[",      "!",  "%",  "...",
                                        "---",    "\x1b[m", "\x7f",   "中",     "😀",  ":",  "|",
                                        "\u0085", "\u00a0", "\u2028", "\ufeff", "\b", "\f", "C:"};
  std::mt19937 random(GENERATE(1U, 2U, 3U));
  for (int round = 0; round < 2000; ++round) {
    std::string text;
    for (auto left = random() % 6; left > 0; --left) text += pieces[random() % pieces.size()];
    ordered_json object = ordered_json::object();
    object["one"] = text;
    object["many"] = std::vector<std::string>{text, text};
    object["last"] = text;
    ordered_json all = ordered_json::object();
    all["alerts"] = ordered_json::array({object, object});
    const std::string yaml = cmd::config_yaml(all);
    INFO(yaml);
    const auto documents = load_yaml_strictly(yaml);
    REQUIRE(documents);
    REQUIRE(documents->at(0)["alerts"].items.size() == 2);
    for (const yaml_node& read : documents->at(0)["alerts"].items) {
      REQUIRE(read["one"].text == text);
      REQUIRE(read["many"].items.at(1).text == text);
      REQUIRE(read["last"].text == text);
    }
  }
}
