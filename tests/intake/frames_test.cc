#include "oklog/intake/frames.h"

#include <catch2/catch.hpp>
#include <vector>

namespace oklog::intake {
namespace {

// Feeds `bytes` in chunks of `piece` bytes. Returns the frames, followed by any incomplete rest.
template <class Rule>
std::vector<std::string> cut(std::string_view bytes, std::size_t piece) {
  Rule rule;
  frame_cutter cutter(rule);
  std::vector<std::string> out;
  while (!bytes.empty()) {
    std::string_view some = bytes.substr(0, piece);
    bytes.remove_prefix(some.size());
    while (true) {
      const auto frame = cutter.next(some);
      if (!frame) {
        out.push_back("! " + frame.error().what);
        return out;
      }
      if (!*frame) break;
      out.emplace_back(**frame);
    }
  }
  if (!cutter.held().empty()) out.push_back("... " + std::string(cutter.held()));
  return out;
}

template <class Rule>
void check_cut(std::string_view bytes, const std::vector<std::string>& wanted) {
  for (const std::size_t piece : {std::size_t{1}, std::size_t{2}, std::size_t{7}, bytes.size()}) {
    INFO(bytes << " in pieces of " << piece);
    CHECK(cut<Rule>(bytes, piece) == wanted);
  }
}

}  // namespace

TEST_CASE("frames: syslog messages are framed by newlines, by length, or by a mix of both") {
  check_cut<syslog_frames>("<1>a\n<1>b\nc", {"<1>a\n", "<1>b\n", "... c"});
  check_cut<syslog_frames>("5 <1>a\n6 <1>b\nc<1>d\n", {"5 <1>a\n", "6 <1>b\nc", "<1>d\n"});
  check_cut<syslog_frames>("200 OK\n12\n\n3 <", {"200 OK\n", "12\n", "\n", "... 3 <"});
  CHECK(syslog_frames::message_of("5 <1>a\n") == "<1>a\n");
  CHECK(syslog_frames::message_of("200 OK\n") == "200 OK\n");
}

TEST_CASE("frames: NUL-terminated messages can contain line feeds") {
  const std::string_view nul("<1>a\0<1>b\nc\0<1>d\0", 17);
  CHECK(cut<syslog_frames>(nul, nul.size()) ==
        std::vector<std::string>{{"<1>a\0", 5}, {"<1>b\nc\0", 7}, {"<1>d\0", 5}});
  const std::string_view first("<1>a\nb\0<1>c\n<1>d\ne\0", 19);
  CHECK(cut<syslog_frames>(first, first.size()) ==
        std::vector<std::string>{{"<1>a\nb\0", 7}, "<1>c\n", {"<1>d\ne\0", 7}});
  // A stray NUL in a message does not swallow the lines that follow it.
  const std::string_view stray("<1>a\0<1>b\n<1>c\n<1>d\n", 20);
  CHECK(cut<syslog_frames>(stray, stray.size()).size() == 4);
}

TEST_CASE("frames: a long message is kept whole, but one that never ends is split into parts") {
  constexpr std::size_t mib = std::size_t{1024} * 1024;
  const std::string text(10 * mib, 'x');
  CHECK(cut<syslog_frames>(text + "\n", mib / 4) == std::vector<std::string>{text + "\n"});
  const std::string counted = std::to_string(text.size() + 3) + " <1>" + text;
  CHECK(cut<syslog_frames>(counted, mib / 4) == std::vector<std::string>{counted});
  const std::string endless(frame_bytes_max + 10, 'x');
  const auto parts = cut<syslog_frames>(endless, mib);
  REQUIRE(parts.size() == 2);
  CHECK(parts[0].size() == frame_bytes_max);
  CHECK(cut<syslog_frames>("999999999 <1>a", 64) ==
        std::vector<std::string>{"! the declared message length exceeds the limit of 16 MiB"});
}

TEST_CASE("frames: RELP frames are split, parsed and written") {
  check_cut<relp_frames>(
      "1 open 3 a\nb\n2 syslog 4 <1>a\n3 close 0\n4 close 0 \n5 sys",
      {"1 open 3 a\nb\n", "2 syslog 4 <1>a\n", "3 close 0\n", "4 close 0 \n", "... 5 sys"});
  const relp_frame f = read_relp_frame("12 syslog 4 <1>a\n");
  CHECK(f.number == "12");
  CHECK(f.command == "syslog");
  CHECK(f.data == "<1>a");
  CHECK(read_relp_frame("3 close 0\n").data.empty());
  std::string out;
  append_relp_frame(out, "7", "rsp", "200 OK");
  append_relp_frame(out, "8", "rsp", "");
  CHECK(out == "7 rsp 6 200 OK\n8 rsp 0\n");
}

TEST_CASE("frames: invalid RELP data is reported") {
  for (const char* text : {"<13>hello\n", "GET / HTTP/1.1\r\n", "1 syslog 2 abc\n", "1 syslog x\n",
                           "1234567890 a 0\n", "1 abcdefghijklmnopqrstuvwxyzabcdefghijk 0\n"}) {
    INFO(text);
    const auto all = cut<relp_frames>(text, 64);
    REQUIRE(all.size() == 1);
    CHECK(all[0] == "! the data is not valid RELP");
  }
}

TEST_CASE("frames: a GELF message ends with a NUL, or with a line feed outside its JSON") {
  const std::string indented("{\n\"a\":{}\n}\0", 11);
  const std::string compact("{\"a\":1}\0", 8);
  check_cut<nul_frames>(indented + "{\"a\":2}\n" + compact + "<11>syslog\n{\"a\":{}\n",
                        {indented, "{\"a\":2}\n", compact, "<11>syslog\n", "... {\"a\":{}\n"});
}

TEST_CASE("frames: a read may end just after the first byte of the next message") {
  using namespace std::string_view_literals;
  syslog_frames rule;
  frame_cutter cutter(rule);
  std::vector<std::string> frames;
  // Each read is preceded by an unrelated byte in its buffer.
  for (const std::string_view buffer : {"?<13>a\0<13>b\n<"sv, "?13>c\n"sv}) {
    std::string_view bytes = buffer.substr(1);
    while (true) {
      const auto frame = cutter.next(bytes);
      REQUIRE(frame);
      if (!*frame) break;
      frames.emplace_back(**frame);
    }
  }
  CHECK(frames == std::vector<std::string>{std::string("<13>a\0"sv), "<13>b\n", "<13>c\n"});
}

}  // namespace oklog::intake
