// Version 1 frames must remain readable permanently. The hidden test [.golden] wrote the sample
// files. It creates missing files and never changes existing ones.
#include <fstream>
#include <set>
#include <sstream>

#include "columns/encoded.h"
#include "columns/frames.h"
#include "columns/free_text.h"
#include "columns/lines.h"
#include "source_path.h"

using namespace oklog;
using namespace oklog::test;

namespace {

constexpr std::array golden_names{"types", "formats", "steps", "optional", "templates"};

std::string golden_path(const std::string& name, const char* ending) {
  return source_path("tests/data/golden/columns-v1-") + name + ending;
}

std::string golden_bytes(const std::string& name, const char* ending) {
  std::ifstream in(golden_path(name, ending), std::ios::binary);
  REQUIRE(in);
  std::ostringstream bytes;
  bytes << in.rdbuf();
  return bytes.str();
}

std::string golden_text(std::string_view name) {
  line_maker maker(1);
  if (name == "types") {
    return numbered_lines(60, [&](int i) {
      return maker.fill(R"({"same":"x","few":%c,"time":"%T","web":"%A.%z +0100","padded":"c-%z",)"
                        R"("took":"-1%fms","big":-9%z%z%z%z,"hex":"%h","short":"%4%4","id":"%U",)"
                        R"("text":"%m \"%4\"","tags":[%1,{"k":null}],"day":"1999-02-2%1 %C,%1",)"
                        R"("second":"2%1/Jan/202%1:%C","rising":)") +
             std::to_string(1000 * i + i % 3 - 7000) + '}';
    });
  }
  if (name == "steps") {  // Covers 300 entries, a stream of zeros, and steps above 255.
    prng random(1);
    return numbered_lines(1200, [&random](int i) {
      const std::string key(1, static_cast<char>('a' + i % 300 / 26));
      return line_maker(random.below(300)).fill("m=%4%s n=") + std::to_string(i * 256) + ' ' + key +
             static_cast<char>('a' + i % 300 % 26) + (i % 2 == 0 ? "=" : "=x");
    });
  }
  if (name == "templates") return free_text(1, 12'000);
  if (name == "optional") return maker.text(line_style::logfmt, 2000);
  std::string text;
  for (const line_style style : {line_style::access, line_style::syslog, line_style::nested_json,
                                 line_style::prefixed_json, line_style::logfmt}) {
    text += maker.text(style, 2500);
  }
  text += numbered_lines(4, [](int) { return "a=\"\xff\"\r"; });
  return text + std::string("\n\0\n", 3) + maker.text(line_style::plain, 200);
}

// Adds the format features that a block uses to `out`.
void note_features(const std::string& frames, std::set<std::string>& out) {
  columns::open_block block;
  REQUIRE(block.open(frames));
  const columns::directory& d = block.contents();
  for (std::size_t i = 0; i < d.columns.size(); ++i) {
    out.insert("kind " + std::to_string(static_cast<int>(d.columns[i].kind)));
    out.insert("type " + std::to_string(static_cast<int>(d.columns[i].type)));
    if (d.layouts[i].entries_apart) out.insert("entries apart");
    if (d.layouts[i].differences) out.insert("differences");
    if (d.layouts[i].form.slashes) out.insert("slashes");
  }
  const std::size_t large =
      columns::at_tag + get_int<std::uint32_t>(&frames[4]) - d.large_packed_bytes;
  for (std::size_t i = 0; i < d.streams.size() - d.optional.size(); ++i) {
    if (!d.streams[i].large) continue;
    out.insert("packing " +
               std::to_string(static_cast<std::uint8_t>(frames[large + d.streams[i].offset])));
  }
  if (block.stream(columns::other_steps_stream).value().find('\xff') != std::string_view::npos) {
    out.insert("long step");
  }
  if (!d.optional.empty()) out.insert("optional");
}

}  // namespace

TEST_CASE("golden: version 1 frames decode to their original text and fields") {
  for (const char* const name : golden_names) {
    INFO(name);
    const std::string frames = golden_bytes(name, ".okco");
    const std::string text = golden_bytes(name, ".txt");
    CHECK((thorough_reader().read(frames).value() == text));
    columns::reader block;
    REQUIRE(block.open(frames));
    CHECK((block.rules() == columns::template_rules) == (std::string_view(name) == "templates"));
    if (!is_valid_for("host", block.rules())) continue;
    const std::vector<std::string> fields{"level", "status", "host", "tags", "took", "m", "bytes"};
    CHECK(field_comparison().difference(block, text, fields).empty());
  }
}

TEST_CASE("golden: the golden files together use every feature of the columnar format") {
  std::set<std::string> used;
  for (const char* const name : golden_names) note_features(golden_bytes(name, ".okco"), used);
  CHECK(used == std::set<std::string>{"kind 1",    "kind 2",      "kind 3",        "kind 4",
                                      "kind 5",    "kind 6",      "kind 7",        "kind 8",
                                      "type 0",    "type 1",      "type 2",        "type 3",
                                      "type 4",    "type 6",      "type 7",        "type 8",
                                      "packing 0", "packing 1",   "packing 2",     "optional",
                                      "slashes",   "differences", "entries apart", "long step"});
}

TEST_CASE("golden: missing golden files are generated", "[.golden]") {
  const std::string large = line_maker(2).text(line_style::plain, 900);
  const std::array<columns::optional_stream, 2> unknown{{{1000, "not known"}, {1001, large}}};
  for (const std::string_view name : golden_names) {
    const std::string base(name);
    if (std::ifstream(golden_path(base, ".okco"))) continue;
    const std::string text = golden_text(name);
    column_rules rules;
    columns::encoder encoder(rules, 1);
    std::string frames;
    const auto optional = std::span(unknown).first(name == "optional" ? 2 : 0);
    REQUIRE((name == "templates"
                 ? encoder.encode_templates(text, frames)
                 : encoder.encode(text, frames, optional)) == columns::outcome::encoded);
    REQUIRE(std::ofstream(golden_path(base, ".okco"), std::ios::binary) << frames);
    REQUIRE(std::ofstream(golden_path(base, ".txt"), std::ios::binary) << text);
  }
}
