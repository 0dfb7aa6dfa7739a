// Generates realistic and malformed log lines from a seed, for tests of the columnar format.
#pragma once

#include <array>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/prng.h"

namespace oklog::test {

enum class line_style : std::uint8_t {
  json,           // Ten keys, including a random trace ID.
  nested_json,    // Three layouts with objects, arrays, escapes and a UUID.
  sparse_json,    // Any of the 16 keys may be missing.
  prefixed_json,  // A time and a level precede the object.
  logfmt,
  access,
  syslog,   // The message consists of key=value pairs or JSON.
  plain,    // The line has no fields.
  mixed,    // Each line uses one of the styles above.
  hostile,  // A few random templates with edge-case values, sometimes corrupted.
};

inline constexpr std::array structured_styles{
    line_style::json,   line_style::nested_json, line_style::sparse_json, line_style::prefixed_json,
    line_style::logfmt, line_style::access,      line_style::syslog,      line_style::mixed};

// Returns every field name that `line_style::hostile` can generate, plus some that it cannot.
inline std::vector<std::string> hostile_names() {
  return {"a",      "b",       "c",        "a.b",    "a.b.c",   "b.c",   "a.a",    "a.c",
          "b.a",    "level",   "msg",      "log",    "s",       "Level", "x y",    "log.level",
          "q\"t",   "a[]",     "",         "host",   "app",     "pid",   "client", "user",
          "method", "path",    "protocol", "bytes",  "a.",      "k1",    "id.a",   "status",
          "agent",  "referer", "message",  "nosuch", "url_path"};
}

// Prepends enough regular lines that the encoder accepts the text, even if it has to store many of
// the text's own lines whole.
inline std::string with_ballast(std::string_view text) {
  std::string out;
  for (int i = 0; i < 4; ++i) out.append(R"({"ballast":")").append(text.size() / 3, 'x') += "\"}\n";
  return out.append(text);
}

class line_maker {
 public:
  explicit line_maker(std::uint64_t seed) : random_(seed) {}

  // Returns one line without a line feed.
  std::string line(line_style style) {
    switch (style) {
      case line_style::json:
        return fill(R"({"time":"%T","level":"%l","service":"%s","path":"%p","status":%c,)"
                    R"("duration_ms":%d,"user":"u%u","trace_id":"%h","host":"web-%1","msg":"%m"})");
      case line_style::nested_json:
        return fill(
            pick({R"({"level":30,"time":%e,"pid":7,"req":{"id":"%U","method":"%M","url":"%p",)"
                  R"("headers":{"user-agent":"%a"}},"res":{"status":%c},"took":%f,"msg":"done"})",
                  R"({"level":40,"time":%e,"pid":7,"tags":["%s","%s"],"user":null,"msg":"%m"})",
                  R"({"level":50,"time":%e,"pid":7,"err":{"stack":"Error: \"%m\"\n\tat %p:%d"},)"
                  R"("items":[{"id":%u,"n":%1},{"id":%u,"n":%1}],"extra":{},"msg":"failed"})"}));
      case line_style::sparse_json:
        return sparse_json();
      case line_style::prefixed_json:
        return fill(R"(%T %L %s {"status":%c,"path":"%p","took":"%fms"})");
      case line_style::logfmt:
        return fill(R"(ts=%T level=%l service=%s method=%M path=%p status=%c took=%fms user=u%u )"
                    R"(trace=%h msg="%m")");
      case line_style::access:
        return fill(R"(%i - %n [%A +0000] "%M %p HTTP/1.1" %c %b "%r" "%a")");
      case line_style::syslog:
        return fill(pick({"Dec 22 %C web-%1 sshd[%u]: session opened user=%s rhost=%i",
                          R"(<14>%T web-%1 shop: {"host":"%s","status":%c})",
                          "<11>1 %T web-%1 cron %u - - job=%s took=%dms"}));
      case line_style::plain:
        return fill("%T %L %m after %d tries from %i");
      case line_style::mixed:
        return line(static_cast<line_style>(random_.below(8)));
      case line_style::hostile:
        return hostile();
    }
    return {};
  }

  // Returns at least `bytes` bytes of whole lines. Each call generates new hostile templates.
  std::string text(line_style style, std::size_t bytes) {
    forms_.clear();
    std::string out;
    while (out.size() < bytes) out.append(line(style)) += '\n';
    return out;
  }

  // Replaces each %-placeholder with a value from value_for(), and advances the clock.
  std::string fill(std::string_view form) {
    micros_ += random_.below(1000);
    std::string out;
    for (std::size_t i = 0; i < form.size(); ++i) {
      if (form[i] == '%' && i + 1 < form.size()) {
        out += value_for(form[++i]);
      } else {
        out += form[i];
      }
    }
    return out;
  }

 private:
  std::string pick(std::initializer_list<std::string_view> from) {
    return std::string(from.begin()[random_.below(from.size())]);
  }
  std::string number(std::uint64_t end) { return std::to_string(random_.below(end)); }
  static std::string padded(std::uint64_t n, std::size_t digits) {
    const std::string text = std::to_string(n);
    return std::string(digits - text.size(), '0') + text;
  }
  std::string hex(std::size_t digits) {
    std::string out(digits, '0');
    for (char& c : out) c = "0123456789abcdef"[random_.below(16)];
    return out;
  }
  std::string clock() const {
    const std::uint64_t s = micros_ / 1'000'000;
    return padded(s / 3600 % 24, 2) + ':' + padded(s / 60 % 60, 2) + ':' + padded(s % 60, 2);
  }

  std::string value_for(char letter) {
    // clang-format off
    switch (letter) {
      case 'T': return "2026-12-22T" + clock() + '.' + padded(micros_ % 1'000'000, 6) + 'Z';
      case 'A': return "22/Dec/2026:" + clock();
      case 'C': return clock();
      case 'e': return std::to_string(1'797'897'600'000 + micros_ / 1000);
      case 'l': return pick({"info", "info", "info", "debug", "warn", "error"});
      case 'L': return pick({"INFO", "INFO", "WARN", "ERROR"});
      case 's': return pick({"pay", "cart", "search", "login", "mail", "stock", "ship", "web"});
      case 'p': return fill("/api/%s/") + pick({"find", "list", "get", "put", "add", "drop"});
      case 'c': return pick({"200", "200", "200", "201", "304", "404", "502"});
      case 'm': return pick({"request done", "cache refreshed", "payment declined by issuer"});
      case 'M': return pick({"GET", "GET", "GET", "POST", "DELETE"});
      case 'a': return pick({"curl/8.5.0", "Mozilla/5.0 (X11; Linux x86_64) Firefox/128.0", "-"});
      case 'r': return pick({"-", "-", "https://shop.example/", "https://shop.example/?q=tea"});
      case 'n': return pick({"-", "-", "-", "ann"});
      case 'b': return random_.chance(1, 9) ? "-" : number(2000);
      case '1': return number(10);
      case 'd': return number(1000);
      case 'u': return number(50'000);
      case 'z': return padded(random_.below(3000), 4);
      case 'f': return fill("%d.%1%1");
      case 'i': return fill("10.0.%1.") + number(256);
      case 'h': return hex(32);
      case '4': return hex(4);
      case 'U': return fill("%4%4-%4-%4-%4-%4%4%4");
      default: return awkward_value(letter);
    }
    // clang-format on
  }

  std::string awkward_value(char letter) {
    if (letter == 'Q') {  // A value that appears between quotes.
      return pick({"",
                   "x",
                   "-",
                   "null",
                   "502",
                   "error",
                   "audit",
                   "WARN",
                   "I",
                   "a b",
                   "a=1",
                   " b=2",
                   "\\\"",
                   "\\\\",
                   "\\u0078",
                   "\\ud83d\\ude00",
                   "\\n",
                   "\xff\x01",
                   "}",
                   " {",
                   "ERROR: gone",
                   "level=warn",
                   R"({\"level\":\"fatal\"})",
                   "GET /x HTTP/1.1",
                   "x y z [1] ",
                   "Zo\xc3\xab"});
    }
    if (letter == 'B') {  // An unquoted JSON value.
      return pick({"0", "3", "30", "-0", "1.0", "1e3", "-1.5E-2", "502", "true", "false", "null",
                   "null", "NaN", "-Infinity", "{}", "[]", "[ ]", "12345678901234567890"});
    }
    if (letter == 'W') {  // A single word.
      return pick({"x",
                   "-",
                   "",
                   "7",
                   "007",
                   "200",
                   "err",
                   "INFO",
                   "audit",
                   "null",
                   "a,b",
                   "f(x)",
                   "x)",
                   "y;",
                   "/p?a=1",
                   "c=2",
                   "x,c=3",
                   "[1]",
                   "a\\n",
                   "HTTP/1.1",
                   "app:",
                   "\"x\"",
                   "2026-02-30T10:00:00",
                   "2026-12-22T10:00:00",
                   "22/Dec/2026:10:00:00",
                   "1.2.3"});
    }
    return {letter};
  }

  std::string sparse_json() {
    std::string out = fill(R"({"@timestamp":"%T","level":"%L","logger":"shop.%s")");
    for (char key = 'a'; key < 'a' + 16; ++key) {
      if (random_.chance(1, 3)) continue;
      out.append(",\"context_") += key;
      out += fill(key % 2 == 0 ? R"(":"%p")" : R"(":%d)");
    }
    return out + fill(R"(,"message":"%m"})");
  }

  std::string key() {
    if (random_.chance(1, 40)) return pick({"", "q\\\"t", "a[]", "\\u0061", "a.", "a\001b"});
    return pick({"a",        "a",     "b",      "b",    "c",       "a.b", "b.c",
                 "level",    "Level", "msg",    "log",  "message", "s",   "@t",
                 "severity", "host",  "status", "user", "x y",     "k1",  "pid"});
  }
  std::string value_form(int depth) {
    const std::uint64_t choice = random_.below(depth > 2 ? 6 : 9);
    if (choice < 2) return "\"%Q\"";
    if (choice < 4) return "%B";
    if (choice < 6) {
      return pick({"%u", "-%f", "\"%z\"", "\"%T\"", "\"%h\"", "\"%U\"", "\"\\t%u\"", "\"%Q%u%Q\""});
    }
    if (choice < 8) return object_form(depth + 1);
    std::string out = "[";
    for (std::uint64_t n = random_.below(4); n > 0; --n) {
      out.append(value_form(depth + 1)).append(n > 1 ? "," : "");
    }
    return out + ']';
  }
  std::string object_form(int depth) {
    std::string out = "{";
    for (std::uint64_t n = random_.below(4) + (depth == 0 ? 1 : 0); n > 0; --n) {
      out.append("\"").append(key()).append(random_.chance(1, 9) ? "\" : " : "\":");
      out.append(value_form(depth)).append(n > 1 ? "," : "");
    }
    return out + '}';
  }
  std::string pairs_form() {
    std::string out;
    for (std::uint64_t n = random_.below(4); n > 0; --n) {
      out += key();
      out += pick({"=%W", "=%W", "=\"%Q\"", "=%u", "=%fms", " %W", " \"%Q\"", "==%d"});
      out += pick({" ", " ", " ", ",", ", ", ";", " (", "\t"});
    }
    return out;
  }
  std::string line_form() {
    if (random_.chance(1, 2)) return object_form(0).append(pick({"", "", "", "", "\r", " "}));
    std::string out = pick({"", "", "%T ", "%W %W ", "%C %L ",
                            "Dec 22 %C %W %W[%u]: ", "%W %s %s: ", "<%d>1 %T %W %W %W - - ",
                            "<14>1 - h a 1 - [id a=\"%Q\"] ",
                            R"(%i - %W [%A +0000] "%M %W HTTP/1.1" %c %W "%Q" "%Q" )",
                            R"(%W %W %W [%W] "%Q" %W %b )", "E0312 %C 1 a.go:%d] ", "[", "[%W] "});
    out += pairs_form();
    if (random_.chance(1, 3)) out += object_form(0);
    return out.append(pick({"", "", "", "", "", "\r", ",", "]", "}"}));
  }

  std::string hostile() {
    if (forms_.empty()) forms_.resize(1 + random_.below(8));
    std::string& form = forms_[random_.below(forms_.size())];
    if (form.empty()) form = line_form();
    std::string out = fill(form);
    if (random_.chance(1, 30)) {  // Join the start of one template to the end of another.
      const std::string other = fill(forms_[random_.below(forms_.size())]);
      out.resize(random_.below(out.size() + 1));
      out += other.substr(random_.below(other.size() + 1));
    }
    if (random_.chance(1, 20)) {
      const std::string junk = pick({"",
                                     "\"",
                                     "\\",
                                     "{",
                                     "}",
                                     "[",
                                     "]",
                                     ",",
                                     ":",
                                     " ",
                                     "=",
                                     "0",
                                     "\r",
                                     "\x1b[31m",
                                     "\xef\xbb\xbf",
                                     {"\0", 1},
                                     "\\x41"});
      const std::size_t at = random_.chance(1, 8) ? 0 : random_.below(out.size() + 1);
      out.replace(at, random_.below(2), junk);
    }
    return out;
  }

  prng random_;
  std::uint64_t micros_ = std::uint64_t{14} * 3600 * 1'000'000;
  std::vector<std::string> forms_;
};

}  // namespace oklog::test
