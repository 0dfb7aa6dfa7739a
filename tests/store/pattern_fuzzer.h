// Generates lines that share a template, but whose variables may alter their patterns or levels.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "oklog/base/prng.h"
#include "oklog/base/text.h"

namespace oklog::test {

// In a form, # stands for a digit, ~ for a digit of a hexadecimal ID, and ^ for padding, which
// moves the rest of the line to a limit of some parser. Each form needs a guard of its own.
inline constexpr auto sensitive_forms = std::to_array<std::string_view>({
    R"(level=info msg="job done" err=#)",
    R"(msg="job done" error=# took=##ms)",
    R"(msg=done err.type=E# err="E# failed")",
    R"(<##>Dec 28 10:00:00 web app[###]: started)",
    R"(<1##>1 2026-12-28T10:00:00Z web app - - - started)",
    R"(<13># 2026-12-28T10:00:00Z web app - - - ERROR started)",
    R"(Dec 28 10:00:0# sw1 %LINK-#-UPDOWN: port # is down)",
    R"(%%01IFNET/#/LINK_STATE: port ## is down)",
    R"(%LINK-3-~~~~~~~~~~~~~~~~ is down)",
    R"(Dec 28 10:00:00 box local#.err link lost)",
    R"(##:## worker ERROR full)",
    R"(##:~~~~~~~~~~~~ worker ERROR full)",
    R"(~~~~~~~~~~~~:10 worker ERROR full)",
    R"(a:~~~~~~~~~~~~: error: no such file)",
    R"(2026-12-28 10:#0:00 worker ERROR full)",
    R"(10:00:00 +~~~~~~~~~~~~ Info ready)",
    R"(I[##26-12-28|10:00:00.123] committed block)",
    R"(##########:M 28 Dec 2026 10:00:00.123 * Ready)",
    R"(E/Manager(##########): gone)",
    R"(Shop Error: ########## : gone)",
    R"(10:00:00 unbound[1:0] error: ##########)",
    R"(10:00:00 unbound[1:0] error: ~~~~~~~~ failed)",
    R"(10:00:00 x^[1:0] error: ~~~~~~~~~~~~~~~~ failed)",
    "~~~~~~~~~~~~\terror\tgone",
    R"(10.0.0.# - - [28/Dec/2026:10:00:## +0000] "GET /a/## HTTP/1.1" ### ##)",
    R"(10.0.0.1 - - [~~~~~~~~~~~~] "GET /a HTTP/1.1" 200 1)",
    R"(10.0.0.1:80 [06/Feb/2026:12:14:14.655] f b/s 1/0/-#/1/1 #0# 27 - - -- 1 "GET /a HTTP/1.1")",
    R"([2026-04-15T20:17:00.310Z] "GET /a HTTP/1.1" #### - 0 1 2 3 "-" "-" "-" "-" "-")",
    R"(method=GET url=/a status=### took=#ms)",
    R"(method=GET url=/a status=500 res.status=### id=~~~~~~~~)",
    R"(500 GET /a (10.0.0.1) 1.5ms ~~~~~500)",
    R"(500 GET /a (10.0.0.1) 1.5ms ~~~~~~~~)",
    R"(GET /a ### 3ms)",
    R"(Completed ### Internal Server Error in ##ms)",
    R"(1.5 10 10.0.0.1 TCP_MISS/### 12 GET http://a/b)",
    R"(caught Http#Error in ~~~~~~~~.PaymentError)",
    R"(caught shop.v#.errors.NotFound and a.~~~~~~~~~~~~.PaymentError)",
    R"({"level":##,"msg":"job done"})",
    R"(reply {"SeverityNumber": ##, "msg":"job done"})",
    R"({"level":3,"facility":"##","msg":"job done"})",
    R"({"level":3,"facility":"local#","msg":"job done"})",
    R"({"log":"{\"level\":##,\"msg\":\"job done\"}"})",
    R"({"log":"{\"level\":\n ##,\"msg\":\"job done\"}"})",
    R"({"msg":"job done","error":"#"})",
    R"({"msg":"job done","error":##})",
    R"({"msg":"r##","r##":{"message":"job done"}})",
    R"({"msg":"caf\u00## \x## ready"})",
    R"(a={"n":##,"level":"warn"} {"n":[1,##],"msg":"job done"})",
    R"([{"n":##,"msg":"job done"}])",
    R"([{"n":~~~~~~~~,"msg":"job done"}])",
    R"(x {'level': ##, 'msg': 'job done'})",
    R"({"level": sent_level=warn ##,"msg":"job done"})",
    R"(level=info a=5, 6, ~~~~~~~~=1)",
    R"(job done level=warn a=5, 6, ~~~~~~~~[1])",
    R"(LEEF:2.0|a|b|1|2|x#E|a=1>level=errorNmsg=x)",
    "\x1b[3#mERROR\x1b[0m job ## done",
    "\x1b[32mINFO\x1b[0m job ## done in \x1b[1m ~~~~~~~~",
    R"(2026-12-28 10:00:0#.### INFO [req-~~~~~~~~-~~~~-~~~~-~~~~-~~~~~~~~~~~~] took #.##s)",
});

class pattern_fuzzer {
 public:
  explicit pattern_fuzzer(std::uint64_t seed) : random_(seed) {}

  std::string any_form() { return mutated(sensitive_forms[random_.below(sensitive_forms.size())]); }

  // Inserts variables, punctuation and parts of other forms, and removes some of the text.
  std::string mutated(std::string_view given) {
    constexpr auto parts =
        std::to_array<std::string_view>({"#",
                                         "##",
                                         "###",
                                         "5##",
                                         "##########",
                                         "#.#",
                                         "~~~~~~~~",
                                         "0x~~~~~~~~",
                                         "~~~~~~~~~~~~~~~~",
                                         " ",
                                         " ",
                                         ":",
                                         ": ",
                                         ", ",
                                         ".",
                                         "-",
                                         "+",
                                         "/",
                                         "[",
                                         "]",
                                         "<",
                                         ">",
                                         "\"",
                                         "'",
                                         "=",
                                         "|",
                                         "\t",
                                         "\\",
                                         "{",
                                         "}",
                                         "(",
                                         ")",
                                         "_",
                                         "^",
                                         "ms",
                                         " ERROR ",
                                         "error: ",
                                         " level=warn",
                                         " err=",
                                         "10:00:00 ",
                                         "Error",
                                         "\x1b[0m",
                                         "~~~~~~~~-~~~~-~~~~-~~~~-~~~~~~~~~~~~"});
    std::string form(given);
    for (std::uint64_t left = random_.below(5); left > 0; --left) {
      const std::size_t at = random_.below(form.size() + 1);
      const std::size_t removed = random_.chance(1, 2) ? 0 : random_.below(6);
      std::string added(parts[random_.below(parts.size())]);
      if (random_.chance(1, 2)) added += parts[random_.below(parts.size())];
      if (random_.chance(1, 6)) {
        const std::string_view other = sensitive_forms[random_.below(sensitive_forms.size())];
        added = other.substr(random_.chance(1, 2) ? 0 : random_.below(other.size()));
      }
      form.replace(at, removed, added);
    }
    return form;
  }

  // Returns `count` lines of the form, each with a line feed.
  std::string lines(std::string_view form, std::size_t count) {
    const std::size_t padding = random_.chance(1, 2) ? 125 + random_.below(15) : random_.below(260);
    std::string text;
    for (; count > 0; --count) {
      const std::uint64_t letters_in_16 = random_.chance(1, 2) ? 2 : 6;
      for (const char c : form) {
        if (c == '^') {
          text.append(padding, 'x');
        } else if (c == '~' && random_.chance(letters_in_16, 16)) {
          text += "abcdeef"[random_.below(7)];
        } else {
          text += c == '#' || c == '~' ? "0001234555678912"[random_.below(16)] : c;
        }
      }
      text += '\n';
    }
    return text;
  }

 private:
  prng random_;
};

}  // namespace oklog::test
