// Generates lines that differ only in their variables, in the places where the parsers interpret
// digits. In a form, # stands for a digit, ~ for a hexadecimal ID and ^ for a UUID.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/prng.h"
#include "oklog/base/text.h"
#include "query/format_lines.h"
#include "query/logger_lines.h"
#include "query/quoted_level_lines.h"

namespace oklog::fuzzed_variables {

// Each of these forms needs a rule in digit_rules.cc or a guard in variable_guards.cc.
inline std::vector<std::string> sensitive_forms() {
  return {
      "10:00:00 INFO done err=# took=##ms user=~ request=^",
      "<##>May 23 10:15:17 web1 shop[###]: paid",
      "<13># 2026-05-23T10:15:17Z web1 shop 7 - - paid",
      R"(<13>1 2026-05-23T10:15:17Z web1 shop 7 - [id@## a="1"] paid)",
      "10:##:00 worker ERROR full",
      "%LINK-#-UPDOWN: down",
      "%LINK-3-~ down",
      "May 23 10:15:17 local##.err full",
      "I[##26-05-23|10:15:17.120] started",
      "I[~|10:15:17.120] started",
      "##########:M 23 May 2026 10:15:17.120 * ready",
      R"(10.0.0.1 - - [23/May/2026:10:15:17 +0000] "GET /~ HTTP/1.1" ### 12)",
      R"(10.0.0.1 - - [23/May/2026:10:15:17 +0000] 4## "GET / HTTP/1.1" ### ##)",
      R"(10.0.0.1 - - [23/May/2026:10:15:17 +0000] 5## 0.1 "GET / HTTP/1.1" ### "-")",
      R"(10.0.0.1 - - [23/May/2026:10:15:17 +0000] "GET / HTTP/1.1" "###" ###)",
      R"(10.0.0.1 - - [23/May/2026:10:15:17 +0000] "GET / HTTP/1.1" # ###)",
      R"(10.0.0.1 - a 10.0.0.### - b [23/May/2026:10:15:17 +0000] "GET / HTTP/1.1" 200 12)",
      R"([23/May/2026:10:15:17 +0000] ### "GET / HTTP/1.1" ###)",
      R"([23/May/2026:10:15:17 +0000] 10.0.0.1 TLSv1.# A "GET / HTTP/1.1" ###)",
      R"(10.0.0.# - ERROR [23/May/2026:10:15:17 +0000] "GET / HTTP/1.1" ### 12)",
      R"(::1 - - [23/May/2026:10:15:17 +0000] "GET / HTTP/1.1" ### 1 "a level=debug status=### b")",
      R"(::1 - - [23/May/2026:10:15:17 +0000] "GET / HTTP/1.1" ### 1 "a {'user':##} b" rt=#)",
      R"(::1 - - [23/May/2026:10:15:17 +0000] "GET / HTTP/1.1" 200 1 "-" "-" "a msg='user=##' b")",
      R"(10.0.0.1 - - [~] "GET / HTTP/1.1" 503 12)",
      R"(10.0.0.2##, 10.0.0.9 - - [23/May/2026:10:15:17 +0000] "GET / HTTP/1.1" 200 12)",
      R"(10.0.0.##, 10.0.0.9 - - [23/May/2026:10:15:17 +0000] "GET / HTTP/1.1" 200 12)",
      "1779531317.120 12 10.0.0.1 TCP_MISS/### 512 GET http://shop/tea",
      "a X/##11 512 GET tea 200 3ms",
      "a X/~ 512 GET tea 200 3ms",
      "method=GET status=### id=^",
      R"({"method":"GET","status":[7,503],"id":"abcdabcd-abcd-#11a-abcd-abcdabcda#11"})",
      R"(sent {"method":"GET","status":[a:12,###]} to 503 )",
      "Completed ### Not Found in 3ms",
      "GET /tea 200 #d#d#d#d#.5s",
      "GET /tea 200 ~.5s",
      "GET /tea 200 ~.s",
      "GET /tea 200 ~e-1ms",
      R"(sent {"level":##,"id":"~"})",
      R"(sent {"facility":"local##","level":3})",
      R"({"message":##,"log":"ERROR full"})",
      R"({"message":"{\"level\":##}"})",
      R"({"message":"GET /tea\t###\t3ms"})",
      R"({"message":"method=GET status\u003d###"})",
      R"({"message":"k##a\x3d1"})",
      R"({"message":"{\"a\":1,\"b\":##\t,\"log\":\"ERROR full\",\"message\":##\t}"})",
      R"({"message":"a\n-~ ERROR","log":"10:00:00\t-~ error: full"})",
      R"(got {'a##': 1, 'a11': 2, '~': 3} from ^)",
      R"(got {'a': ##, 'b': u'~', 'c': [##], 'd': {'e': '##\t##'}} from ^)",
      "k##=1 k11=2 ~=3",
      "sent=5, 6, ~=1 and a=5, 6, ~[",
      "10:00:00 -~ error: full",
      "10:00:00 -~ Error full",
      "~11\terror\tfull",
      "main.~: fail: full",
      "~:10:00 worker ERROR full",
      "a/~:10:00 worker Error full",
      "10:~ Error full",
      "GET ~:: - 200",
      "<\x1b[0m##>paid",
      "it threw a ShopError\n\tat ~.run(Cart.java:7)",
      "LEEF:2.0|a|b|1|c|x##|status=503Amethod=GET\"x=1",
      "10:00:00 " + std::string(138, '_') + "[1] error: ~",
      "10:00:00 " + std::string(130, '_') + "[1] error: ##########99",
      "10:00:00 " + std::string(137, '_') + " daemon.err-~",
  };
}

inline std::vector<std::string> sample_lines() {
  std::vector<std::string> all;
  using lines = std::span<const test::format_line>;
  for (const lines some : {lines(test::pair_lines), lines(test::nearly_json_lines),
                           lines(test::access_lines), lines(test::wrapping_lines)}) {
    for (const test::format_line& line : some) all.emplace_back(line.text);
  }
  for (const test::logger_line& line : test::logger_lines()) all.push_back(line.text);
  for (const auto& line : test::quoted_level_lines()) all.emplace_back(line.text);
  return all;
}

class form_maker {
 public:
  explicit form_maker(std::uint64_t seed) : random_(seed) {}

  // Returns a known form or sample line, which may be changed, cut or embedded in another line.
  std::string form() {
    std::string text = random_.chance(1, 5) ? "" : known_form();
    for (std::uint64_t n = random_.below(text.empty() ? 16 : 4); n > 0; --n) {
      const std::size_t at = random_.below(text.size() + 1);
      const std::size_t size = random_.chance(1, 2) ? random_.below(4) : 0;
      text.replace(random_.chance(1, 3) ? text.size() : at, size, fragment());
    }
    for (int depth = 0; depth < 2 && random_.chance(1, 6); ++depth) {
      text = test::shipped("message", text);
    }
    return random_.chance(1, 8) ? known_form() + ' ' + text : text;
  }

  // Returns lines of the form. Most keep some variables of the line before, so that they differ in
  // few places.
  std::vector<std::string> lines(std::string_view form, std::size_t count) {
    std::vector<std::string> parts(form.size());
    std::vector<std::string> out(count);
    for (std::string& line : out) {
      const std::uint64_t odds = 1 + random_.below(4);
      for (std::size_t i = 0; i < form.size(); ++i) {
        if (parts[i].empty() || random_.chance(1, odds)) parts[i] = fill(form[i]);
        line += parts[i];
      }
    }
    return out;
  }

 private:
  char pick(std::string_view bytes) { return bytes[random_.below(bytes.size())]; }

  std::string fill(char c) {
    constexpr std::string_view hex = "0123456789abcdef5050ddee";
    if (c == '#') return {pick("0123456789001123555")};
    if (c != '~' && c != '^') return {c};
    std::string id = c == '~' ? "........" : "........-....-....-....-............";
    for (char& one : id) one = one == '.' ? pick(hex) : one;
    // These are valid parts of a duration, and the beginnings of a year and a status.
    if (c == '~' && random_.chance(1, 4)) id = pick("25") + std::string("0d2d3d4");
    return id;
  }

  std::string known_form() {
    if (random_.chance(1, 2)) return forms_[random_.below(forms_.size())];
    std::string text = samples_[random_.below(samples_.size())];
    const std::uint64_t odds = 1 + random_.below(6);
    for (char& c : text) c = is_digit(c) && random_.chance(1, odds) ? '#' : c;
    return text;
  }

  std::string_view fragment() {
    static const std::vector<std::string_view> fragments = [] {
      std::string_view list =
          "#`##`###`####`##########`~`~`~`^`0x~`~~`#.#`##.###` ` ` `\t`:`: `, "
          "`,`.`-`+`/`|`=`\"`'`[`]`"
          "{`}`(`)`<`>`%`\\`\\n`\\t`\\\"`e`s`ms`T`E`ERROR`error`error: `warn`INFO `level=`status=`"
          "method=GET `GET /`##:##:## `####-##-##T##:##:##Z `\"level\":`\"status\":`{\"a\":`msg=\"`"
          " HTTP/#.#`\xc2\xb5s`\r";
      std::vector<std::string_view> all;
      while (!list.empty()) all.push_back(take_until(list, '`'));
      return all;
    }();
    return fragments[random_.below(fragments.size())];
  }

  prng random_;
  std::vector<std::string> forms_ = sensitive_forms();
  std::vector<std::string> samples_ = sample_lines();
};

}  // namespace oklog::fuzzed_variables
