// Tests parsing lists, finding their entries in lines, and counting the matches.
#include <catch2/catch.hpp>

#include "oklog/base/json.h"
#include "oklog/base/prng.h"
#include "oklog/query/entry_list.h"
#include "oklog/query/match_marker.h"
#include "oklog/query/query.h"
#include "query/list_promises.h"
#include "query/lists/sightings.h"

using namespace oklog;

namespace {

using entry_texts = std::vector<std::string>;

list_ptr list_from_file(const std::string& file, const list_format& format = {}) {
  const auto read = read_list_file(file, format);
  if (!read) FAIL(read.error().what);
  return entry_list::parse(read->text, "name").value();
}

entry_texts entries_in_file(const std::string& file, const std::string& column = "") {
  const list_ptr list = list_from_file(file, {list_mode::words, column});
  entry_texts all;
  all.reserve(list->size());
  for (std::size_t i = 0; i < list->size(); ++i) all.emplace_back((*list)[i]);
  return all;
}

// Returns the notes from parsing the list, or the error message if parsing fails.
std::string said_about_list(const std::string& file, const list_format& format = {}) {
  const auto read = read_list_file(file, format);
  if (!read) return read.error().what;
  std::string all;
  for (const std::string& note : read->notes) all.append(note) += '\n';
  return all;
}

std::string in_utf16(std::string_view ascii, bool little) {
  std::string out;
  for (const char c : ascii) out += little ? std::string{c, '\0'} : std::string{'\0', c};
  return out;
}

std::string random_pieces(prng& random, std::size_t most) {
  static const entry_texts pieces{
      "a",    "B",     "ab",   "1",       "12",       ".",       ".",       "-",
      ":",    "::",    " ",    "%2F",     "%4",       "%41",     "\\n",     "\\",
      "_",    "[.]",   "\xc3", "\\u003e", "\x1b[31m", "\"",      ",",       "#",
      "com",  "abcde", "1.2",  "\t",      "@",        "`",       "hxxp://", "0123456789abcdef",
      "/",    "\\/",   "\\\\", ">",       "ü",        "\\u00fc", "xn--tda", "0:",
      "2001:"};
  std::string text;
  for (std::uint64_t n = random.below(most + 1); n > 0; --n) {
    text += pieces[random.below(pieces.size())];
  }
  return text;
}

query query_with_list(const list_ptr& list, parameters more = {}) {
  more.emplace_back("list", list->name());
  return parse_query(more, from_unix_ms(1'800'000'000'000), list).value();
}

time_histogram counts_by_list(const list_ptr& list) {
  return {{}, {std::make_shared<const grouping>(grouping::by_list(list))}};
}

}  // namespace

TEST_CASE(
    "list: a list of search terms has the same canonical form regardless of how its file was saved",
    "[query]") {
  const std::string canonical = "oklog list 1 words\n1.2.3.4\nevil.com\n";
  const std::string windows = "EVIL.com\r\n1.2.3.4\r\n";
  for (const std::string& file :
       {std::string("evil.com\n1.2.3.4"), windows, "\xef\xbb\xbf" + windows,
        "\xff\xfe" + in_utf16(windows, true), "\xfe\xff" + in_utf16(windows, false),
        in_utf16(windows, true), in_utf16(windows, false), std::string("evil.com\r1.2.3.4\r"),
        std::string("# feed\revil.com\r1.2.3.4\r\n"),
        std::string("# feed\n\n  evil.com\t# since May\n; so\n1.2.3.4 ; SBL1\n1.2.3.4\xc2\xa0\n"),
        std::string("\"evil.com.\"\n1.2.3.4/32\n")}) {
    CHECK(list_from_file(file)->text() == canonical);
  }
}

TEST_CASE("list: defanged indicators, such as example[.]com, are searched for in their normal form",
          "[query]") {
  for (const auto& [written, meant] : std::vector<std::pair<std::string, std::string>>{
           {"1.2.3[.]4", "1.2.3.4"},
           {"1(.)2{.}3\\.4", "1.2.3.4"},
           {"hXXps[:]//evil(dot)com[/]a#b", "https://evil.com/a#b"},
           {"hxxp[://]evil [DOT] com", "http://evil.com"},
           {"fxp://evil.com", "ftp://evil.com"},
           {"bob[at]evil[.]com", "bob@evil.com"},
           {"2001[:]db8[:][:]1", "2001:db8::1"},
           {"*.evil.com", ".evil.com"},
           {"hxxpd[1](x)", "hxxpd[1](x)"}}) {
    CHECK(entries_in_file(written) == entry_texts{meant});
  }
}

TEST_CASE("list: indicators such as IP addresses and domains are extracted from pasted text",
          "[query]") {
  const std::string hash = "d41d8cd98f00b204e9800998ecf8427e";
  // clang-format off
  const std::vector<const char*> forms{
      "- %", "-%", "* %", "+ %", "> %", "•%", "\uf0b7\t%", "– %", "- [ ] %", "⚠️ %",
      "12. %", "3) %", "(4) %", "[5] %", "b) %", "7\t%", "1、%", "IP: %", "ip:%", "Domain %",
      "C2 server: %", "C2 - %", "- **Sender:** `%`", "地址：%（扫描）", "value = %",
      "% (scanner)", "% - dropper", "% — dropper", "%: seen twice", "%, seen twice",
      "%\tscanner", "% // old", "% 2026-12-01 scanner", "2026-12-01 10:00 % scanner", "'%'",
      "\"%\",", "`%`", "“%”", "„%“", "« % »", "<%>", "(%)", "[%]", "**%**", "%,", "%;",
      "\u200e%", "| ip | % | scanner |", "[%](http://x.example)"};
  // clang-format on
  const auto check = [](const char* form, const std::string& indicator) {
    std::string line = form;
    line.replace(line.find('%'), 1, indicator);
    INFO(line);
    CHECK(entries_in_file(line) == entry_texts{indicator});
    CHECK_THAT(said_about_list(line), Catch::Contains("plain form: 1 (line 1"));
  };
  for (const std::string& indicator :
       entry_texts{"192.0.2.9", "2001:db8::9", "bad.example", "bücher.example", "bob@bad.example",
                   "https://bad.example/a?b=1", hash}) {
    for (const char* form : forms) {
      check(form, indicator);
    }
  }
  for (const char* form :
       {"%  drop.exe", "% *command.com", "%  -", "\\%  a\\\\b", "SHA256 (a: b.exe) = %",
        "SHA2-256(a.exe)= %", "sha256:%", "SHA256    %    C:\\a.exe"}) {
    check(form, hash);
  }
  for (const char* form : {"||%^", "||%^$third-party", "0.0.0.0 %", "127.0.0.1\t%", "%."}) {
    check(form, "bad.example");
  }
  for (const char* line :
       {"192.0.2.9 bad.example", "192.0.2.9,bad.example", "192.0.2.9，bad。example",
        "IOCs: 192.0.2[.]9 and bad[.]example.", "'192.0.2.9', 'bad.example'"}) {
    CHECK(entries_in_file(line) == entry_texts{"192.0.2.9", "bad.example"});
  }
  CHECK(entries_in_file("URL: hxxp://bad[.]example/a") == entry_texts{"http://bad.example/a"});
  CHECK(entries_in_file("- 'Bob Smith'") == entry_texts{"bob smith"});
  CHECK(entries_in_file("\"192.0.2.9 port 22\"") == entry_texts{"192.0.2.9 port 22"});
}

TEST_CASE(
    "list: a line that is not a recognized indicator is searched for whole, with a warning if it "
    "may not match",
    "[query]") {
  for (const auto& [note, lines] : std::vector<std::pair<std::string, entry_texts>>{
           {"",
            {"bob", "-enc", "o'brien", "drop.exe", "c:\\users\\bob\\.ssh", "\\\\.\\pipe\\x",
             "/tmp/.x", "_dmarc.bad.example", "2001:db8::", "::1", "0.0.0.0", "cve-2026-1"}},
           {"several words",
            {"j. smith", "user: bob", "powershell.exe -enc", "refused root from 192.0.2.9",
             "src=192.0.2.9", "127.0.0.1 localhost", "curl/8.0 (x11)", "192.0.2.9(scanner)",
             "来自192.0.2.9的", "bad.example是域名"}},
           {"networks",
            {"192.0.2.1-192.0.2.9", "192.0.2.*", "192.0.2.x", "192.0.2.256", "2001:db8::/32"}},
           {"host alone",
            {"192.0.2.9:443", "[2001:db8::9]:443", "http://bad.example/", "bad.example/a"}},
           {"wildcard", {"bad*.example"}}}) {
    for (const std::string& line : lines) {
      INFO(line);
      CHECK(entries_in_file(line) == entry_texts{line});
      CHECK(said_about_list(line).empty() == note.empty());
      CHECK_THAT(said_about_list(line), Catch::Contains(note));
    }
  }
  const std::string remarked = "192.0.2.9 (attacked 10.0.0.4)";
  CHECK(entries_in_file(remarked) == entry_texts{"192.0.2.9"});
  CHECK_THAT(said_about_list(remarked), Catch::Contains("NOT searched: 1 (line 1"));
  CHECK((*list_from_file(remarked, {list_mode::exact, ""}))[0] == remarked);
}

TEST_CASE("list: an IP address or domain matches regardless of the notation in which it is written",
          "[query]") {
  for (const auto& [same, others] : std::vector<std::pair<entry_texts, entry_texts>>{
           {{"2001:db8:5::19", "2001:0DB8:0005:0000:0000:0000:0000:0019", "2001:db8:5:0:0:0:0:19",
             "2001:0db8:5:0::0019", "2001:db8:5::0.0.0.25"},
            {"2001:db8:5::190", "2001:db8:5::19:1", "2001:db8::5:19", "12001:db8:5::19",
             "2001:db8:5::19x"}},
           {{"::1", "0:0:0:0:0:0:0:1", "0000::0001"}, {"2001:db8:0::1", "fe80::1"}},
           {{"fe80::a%eth0", "fe80:0:0:0:0:0:0:a"}, {"fe80::b%eth0"}},
           {{"192.0.2.9", "192.000.002.009", "::ffff:192.0.2.9", "::FFFF:C000:209",
             "0:0:0:0:0:ffff:c000:0209"},
            {"192.000.002.090", "2001:db8::ffff:c000:209", "::ffff:c000:209:1"}},
           {{"00:00:5e:00:53:af", "00-00-5E-00-53-AF", "0000.5e00.53af"}, {"00:00:5e:00:53:ae"}},
           {{"bücher.example", "XN--bcher-kva.example"}, {"bucher.example"}},
           {{"bob@пример.рф", "bob@xn--e1afmkfd.xn--p1ai"}, {"пример.рф"}},
           {{"http://例え.テスト/ü", "http://xn--r8jz45g.xn--zckzah/ü"}, {}}}) {
    for (const std::string& entry : same) {
      const list_ptr list = list_from_file(entry);
      for (const std::string& text : same) {
        INFO(entry << " in " << text);
        for (const std::string& line :
             {text, "[" + text + "]:22", "/" + text + ":50022: reset", "ip=" + text + "."}) {
          CHECK(list->occurs_in(line));
          CHECK_THAT(test::broken_list_promise(entry, {}, line), Catch::Equals(""));
        }
      }
      for (const std::string& text : others) CHECK_FALSE(list->occurs_in(text));
    }
    std::vector<std::uint32_t> found;
    list_from_file(same[0] + "\n" + same[1])->find_all(same[0], found);
    CHECK(found.size() == 2);
    CHECK_FALSE(list_from_file(same[0], {list_mode::exact, ""})->occurs_in(same[1]));
  }
  CHECK(list_from_file("*.BÜCHER.example")->occurs_in("www.xn--bcher-kva.example"));
}

TEST_CASE("list: a list entry matches JSON-escaped text, except in exact mode", "[query]") {
  for (const auto& [entry, written] : std::vector<std::pair<std::string, std::string>>{
           {R"(C:\Temp\new.exe)", R"(c:\\temp\\new.exe)"},
           {"http://bad.example/?a=1&b=2", R"(http:\/\/bad.example\/?a=1\u0026b=2)"},
           {"bob+x@bad.example", R"(bob\u002Bx@bad.example)"},
           {"xn--bcher-kva.example", R"(first\nb\u00fccher.example)"},
           {"王小明", R"(\u738b\u5C0F\u660e)"},
           {R"(C:\Temp\😀)", R"(c:\\\\temp\\\\\\ud83d\\ude00)"},
           {"pwned😀", R"(pwned\ud83d\ude00)"},
           {R"(say "hello" now)", R"(say \"hello\" now)"}}) {
    INFO(entry);
    const std::string before = R"({"a":"\"\u00e4\/ )";
    const std::string line = std::string(before).append(written) + "\"}";
    std::vector<text_span> spans;
    match_marker::make({}, {.list = list_from_file(entry)})->find(line, spans);
    REQUIRE(spans.size() == 1);
    CHECK(spans[0].begin == before.size() + (written.starts_with("first") ? 7 : 0));
    CHECK(spans[0].end == line.size() - 2);
    const std::string lines =
        std::string("a\\\\b\nplain\n").append(line).append("\n").append(entry);
    CHECK_THAT(test::broken_list_promise(entry, {}, lines), Catch::Equals(""));
    CHECK_FALSE(list_from_file(entry, {list_mode::exact, ""})->occurs_in(line));
  }
}

TEST_CASE("list: search terms can be read from a CSV column that is selected by name or number",
          "[query]") {
  const entry_texts both{"1.2.3.4", "evil.com"};
  CHECK(entries_in_file("kind,IOC\r\nip,1.2.3.4\r\nname,evil[.]com\r\n", "ioc") == both);
  CHECK(entries_in_file("sep=;\n\"a, b, c\";ioc\n\"x;\"\"y\"\"\nz\";1.2.3.4\n;evil.com", "ioc") ==
        both);
  CHECK(entries_in_file("ioc\tnote\n1.2.3.4\t5\" disk, old\nevil.com\n", "ioc") == both);
  CHECK(entries_in_file("# Feed\n# \"seen\",\"ioc\"\n\"May\", \"1.2.3.4\"\n,evil.com\n# end",
                        "ioc") == both);
  CHECK(entries_in_file("ioc\n\"1.2.3.4\r\nevil.com\"\n", "ioc") == both);
  CHECK(entries_in_file("x|1.2.3.4\ny|evil.com\n", "2") == both);
  const list_format named{list_mode::words, "ioc"};
  CHECK(said_about_list("a,b\n1,2\n", named) ==
        "there is no column \"ioc\"; the first row is: a,b");
  CHECK(said_about_list("ioc\nabc\n\"def\nghi\n", named) == "line 3: a closing quote is missing");
  CHECK(said_about_list("n,ioc\n\"a\nb\",abc\nshort\n", named) ==
        "empty cells that were skipped: 1 (line 4)\n");
}

TEST_CASE("list: the user is notified whenever a list entry is skipped or changed", "[query]") {
  CHECK(said_about_list("# only\nabc\n\n").empty());
  CHECK(said_about_list("abc\nABC\nabc\n") ==
        "duplicate entries that were searched only once: 2\n");
  CHECK(said_about_list("abc\n-\n***\n") ==
        "entries that were skipped because they contain no letter or digit: 2 (first on line 2: "
        "-)\n");
  CHECK_THAT(said_about_list("a\n"), Catch::StartsWith("entries of one or two characters"));
  CHECK_THAT(said_about_list("a[.]com\n"), Catch::Contains("plain form: 1 (line 1: a[.]com)"));
  CHECK_THAT(said_about_list("10.0.0.0/8\n"),
             Catch::Contains("addresses within them will NOT match"));
  CHECK_THAT(said_about_list("1.2.3.4,bad\n"), Catch::Contains("-list-column"));
  CHECK_THAT(said_about_list("m\xfcller\n"), Catch::Contains("Windows-1252"));
  CHECK(entries_in_file("m\xfcller\n") == entry_texts{"m\xc3\xbcller"});
  CHECK(said_about_list("abc\n\n", {list_mode::exact, ""}) ==
        "empty lines that were skipped: 1 (line 2)\n");
}

TEST_CASE("list: a file that is not a list of search terms is rejected with a helpful message",
          "[query]") {
  for (const char* file : {"", "\n\r\n", "# nothing\n", "\xff\xfe"}) {
    CHECK(said_about_list(file) == "the list has no entries");
  }
  CHECK_THAT(said_about_list("PK\x03\x04..."), Catch::Contains("Save it as CSV"));
  CHECK_THAT(said_about_list(std::string("\x1f\x8b\x08\0\0", 5)), Catch::Contains("decompress it"));
  CHECK_THAT(said_about_list("[\n \"1.2.3.4\"\n]"), Catch::Contains("JSON"));
  CHECK_THAT(said_about_list("abc\n" + std::string(4097, 'x')),
             Catch::StartsWith("line 2 has 4,097"));
  std::string large;
  for (int i = 0; i < 4200; ++i) large.append(std::to_string(i)).append(4000, 'x') += '\n';
  CHECK_THAT(said_about_list(large, {list_mode::exact, ""}), Catch::Contains("Split the list"));
}

TEST_CASE("list: a node accepts a list of search terms only in its canonical form", "[query]") {
  CHECK(entry_list::parse("oklog list 1 exact\nB\na\n", ""));
  for (const char* text :
       {"a\n", "oklog list 2 words\na\n", "oklog list 1 words\n", "oklog list 1 words\na",
        "oklog list 1 words\nb\na\n", "oklog list 1 words\na\na\n", "oklog list 1 words\n\na\n",
        "oklog list 1 words\nB\n"}) {
    CHECK_FALSE(entry_list::parse(text, ""));
  }
}

TEST_CASE("list: an entry matches case-insensitively at word boundaries", "[query]") {
  struct example {
    const char* entry;
    entry_texts with;
    entry_texts without;
  };
  for (const example& e : std::vector<example>{
           {"1.2.3.4",
            {"1.2.3.4", "from 1.2.3.4:80.", "1.2.3.4.443 >", "::ffff:1.2.3.4", "1.2.3.1-1.2.3.4",
             "\350\207\2521.2.3.4\347\232\204", "ip%3D1.2.3.4", "a\\n1.2.3.4", "\x1b[1;31m1.2.3.4"},
            {"11.2.3.45", "11.2.3.4", "1.2.3.45", "9.1.2.3.4", "1x2x3x4", "%411.2.3.4"}},
           {"evil.com",
            {"WWW.Evil.COM", "bob@evil.com", "http%3a%2f%2fevil.com/", "evil.com.", "- evil.com -",
             "evil.com.corp.example", "\\u003eevil.com", "\\x22evil.com\\x22"},
            {"notevil.com", "not-evil.com", "evil.community", "evil.com-shop.net"}},
           {".evil.com", {"a.evil.com", "a-b.evil.com"}, {"evil.com"}},
           {"2001:db8::1",
            {"[2001:DB8::1]:443", "2001:db8::1: reset"},
            {"2001:db8::1:5", "2001:db8::1f"}},
           {"::1", {"[::1]"}, {"2001:db8::1"}},
           {"d41d8cd98f00b204e9800998ecf8427e",
            {"f_D41D8CD98F00B204E9800998ECF8427E.exe", "a-d41d8cd98f00b204e9800998ecf8427e"},
            {"0d41d8cd98f00b204e9800998ecf8427e", "d41d8cd98f00b204e9800998ecf8427"}},
           {"a", {"a", "x A."}, {"ab", "ba", ""}}}) {
    const list_ptr list = list_from_file(e.entry);
    // Try every distance from the edge of a chunk.
    for (std::size_t indent = 0; indent < 70; ++indent) {
      for (const entry_texts* lines : {&e.with, &e.without}) {
        for (const std::string& line : *lines) {
          if (list->occurs_in(std::string(indent, ' ') + line) == (lines == &e.with)) continue;
          FAIL(e.entry << " in " << line << " after " << indent);
        }
      }
    }
  }
}

TEST_CASE(
    "list: searching for a random list of terms finds the same lines as searching for each term",
    "[query]") {
  for (std::uint64_t seed = 1; seed <= 400; ++seed) {
    prng random(seed);
    std::string file;
    std::string lines;
    const std::size_t longest = 1 + random.below(12);
    for (std::uint64_t n = random.below(40); n > 0; --n) {
      const std::string entry = random_pieces(random, longest);
      file.append(entry) += '\n';
      lines.append(random_pieces(random, 30)).append(entry).append(random_pieces(random, 3)) +=
          '\n';
    }
    const auto replace = json::error_handler_t::replace;
    if (random.chance(1, 2)) lines += json(file).dump(-1, ' ', true, replace) + '\n';
    const list_format format{random.chance(1, 3) ? list_mode::exact : list_mode::words,
                             random.chance(1, 6) ? "1" : ""};
    INFO("seed " << seed);
    const std::string broken = test::broken_list_promise(file, format, lines);
    INFO(broken);
    REQUIRE(broken.empty());
  }
}

TEST_CASE("list: a line must match both the list of terms and the query's other search patterns",
          "[query]") {
  const list_ptr list = list_from_file("alice\nbob\n");
  const std::string text = "alice in\ncarol in\nbob out\nBob in, Alice out\n";
  for (const auto& [more, count] : std::vector<std::pair<parameters, std::size_t>>{
           {{}, 3U},
           {{{"q", "in"}}, 2U},
           {{{"not", "out"}}, 1U},
           {{{"q", "in"}, {"invert", "1"}}, 1U},
           {{{"q", "i."}, {"and", "out"}, {"regex", "1"}}, 1U}}) {
    const query q = query_with_list(list, more);
    std::vector<line_hit> hits;
    q.match->find_in_lines(text, hits);
    CHECK(hits.size() == count);
    CHECK(q.match->count_in_lines(text) == count);
    const auto lines = split(text, '\n');
    const auto matches = [&q](std::string_view line) { return q.match->matches(line); };
    CHECK(static_cast<std::size_t>(std::ranges::count_if(lines, matches)) == count);
  }
}

TEST_CASE("list: matching entries are highlighted along with the search patterns", "[query]") {
  const auto marker = match_marker::make({"in"}, {.list = list_from_file("bob\nbob@x.org\n")});
  std::vector<text_span> spans;
  marker->find("bobby in Bob@x.org", spans);
  CHECK(spans == std::vector<text_span>{{6, 8}, {9, 18}});
}

TEST_CASE("K32: a response from a node that ignored the query's list of terms is detected",
          "[query]") {
  const list_ptr list = list_from_file("alice\n");
  const wall_time now = from_unix_ms(1'800'000'000'000);
  CHECK_FALSE(parse_query({{"list", "name"}}, now));
  CHECK_FALSE(parse_query({{"list", "other"}}, now, list));
  CHECK_FALSE(parse_query({{"list", "name"}, {"list", "other"}}, now, list));
  const query q = query_with_list(list, {{"limit", "5"}});
  parameters sent = to_peer_parameters(q);
  CHECK(understands(first_word(parse_query(sent, now, list).value(), {}), q));
  CHECK(std::erase_if(sent, [](const auto& p) { return p.first == "list"; }) == 1);
  const query as_older = parse_query(sent, now).value();
  CHECK(as_older.limit == no_limit);
  CHECK_FALSE(understands(first_word(as_older, {}), q));
}

TEST_CASE(
    "list: match counts are the same from full lines, reduced lines and serialized partial results",
    "[query]") {
  const list_ptr list = list_from_file("alice\nbob\nnobody\n");
  const labels_ptr web = std::make_shared<const label_set>(std::vector<label>{{"host", "web1"}});
  std::vector<record_view> lines{{ulid::lowest(3000), "t", "bob, Bob and alice"},
                                 {ulid::lowest(1000), "t", "bob host=db1"},
                                 {ulid::lowest(2000), "t", "bob"}};
  lines[0].labels = &web;
  time_histogram direct = counts_by_list(list);
  time_histogram summed = direct.fresh();
  for (record_view line : lines) {
    direct.add(line);
    time_histogram one = direct.fresh();
    const std::string stand_in(one.stand_in(line));
    line.text = stand_in;
    one.add_stand_in(line);
    REQUIRE(summed.add_packed(one.pack()));
  }
  const std::string said = to_json(direct, {}, {});
  CHECK(to_json(summed, {}, {}) == said);
  CHECK_THAT(said,
             Catch::StartsWith(
                 R"({"entries":3,"seen":2,"total":3,"rows":[{"entry":"bob","lines":3,)"
                 R"("first":"1970-01-01T00:00:01.000Z","last":"1970-01-01T00:00:03.000Z",)"
                 R"("hosts":["db1","web1"],"more_hosts":false},{"entry":"alice","lines":1,)"));
  CHECK_FALSE(counts_by_list(list_from_file("alice\n")).add_packed(direct.pack()));
}

TEST_CASE("list: the result for a list entry indicates when its list of hosts is truncated",
          "[query]") {
  time_histogram counts = counts_by_list(list_from_file("bob\n"));
  for (std::size_t i = 0; i <= sighting_hosts_max; ++i) {
    CHECK((i == 0 || !counts.table_as<sightings>()->rows().front().more_hosts));
    const std::string text = "bob host=h" + std::to_string(i);
    counts.add({ulid::lowest(1), "t", text});
  }
  const sightings::row row = counts.table_as<sightings>()->rows().front();
  CHECK(row.lines == sighting_hosts_max + 1);
  CHECK(row.hosts.size() == sighting_hosts_max);
  CHECK(row.more_hosts);
}

TEST_CASE(
    "list: if too many different entries match, the query fails instead of returning a truncated "
    "result",
    "[query]") {
  std::string text = "oklog list 1 words\n";
  for (std::size_t i = 0; i <= sightings_max; ++i)
    text.append(std::to_string(1'000'000 + i)) += '\n';
  time_histogram counts = counts_by_list(entry_list::parse(text, "").value());
  counts.add({ulid::lowest(1), "t", text});
  CHECK(counts.full());
  CHECK_THAT(text_in(parse_json(to_json(counts, {}, {})), "error"),
             Catch::Contains("Split the list"));
}
