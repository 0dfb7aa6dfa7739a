// Tests that a field is right or absent, whatever a visitor writes and however a server is set up.
// To test other lines, pass a number to --rng-seed.
#include <catch2/catch.hpp>
#include <map>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "oklog/query/fields.h"
#include "oklog/query/formats/format_recognizer.h"
#include "oklog/query/formats/format_set.h"
#include "oklog/query/reading/earlier_rules.h"
#include "oklog/query/shape.h"

namespace oklog {
namespace {

// Describes a line of a real program. The line and the values may contain these variables:
//
//   <ip>    the client's address    <zone>  a time zone    <user>  an account on the server
//   <text>  a visitor's text        <word>  the same without spaces
//   <name>  the same without colons and double quotes, as in HTTP's basic authentication
struct line_recipe {
  std::string format;  // This is "" if the general rules read the line.
  std::string line;
  std::map<std::string, std::string> fields;  // An empty value means that the field is absent.
};

std::vector<line_recipe> web_server_recipes() {
  const std::string nginx = "2027/01/02 12:44:18 [error] 102#102: *7 ";
  const std::string apache = "[Sat Jan 02 12:45:57.864902 2027] [core:error] [pid 135:tid 139] ";
  const std::string request = R"( [02/Jan/2027:11:45:41 +0000] "GET /a HTTP/1.1" 502 11 "-" )";
  return {
      {"", "<ip> - <name>" + request + "\"curl\"", {{"client", "<ip>"}, {"status", "502"}}},
      {"nginx-error",
       nginx + R"(open() "/www/<text>" failed (2: No such file), client: <ip>, server: shop, )"
               R"(request: "GET /<word> HTTP/1.1", host: "shop", referrer: "<text>")",
       {{"client", "<ip>"}, {"server", "shop"}, {"method", "GET"}, {"level", "error"}}},
      {"nginx-error",
       nginx + R"(user "<name>": password mismatch, client: <ip>, server: , )"
               R"(request: "GET / HTTP/1.1", host: "<word>")",
       {{"client", "<ip>"}, {"user", "<name>"}, {"server", ""}}},
      {"nginx-error",
       nginx +
           R"(connect() failed while connecting to upstream, client: <ip>, server: _, request: )"
           R"("GET /<word> HTTP/2.0", upstream: "http://[fd00::7]:80/a", referrer: "<text>")",
       {{"client", "<ip>"}, {"upstream", "[fd00::7]:80"}}},
      {"nginx-error",
       nginx + "client sent invalid request while reading client request line, client: <ip>, "
               R"(server: shop, request: "GET /<text>")",
       {{"client", "<ip>"}}},
      {"apache-error",
       apache + "[client <ip>:47474] AH00128: File does not exist: /www/<text>, referer: <text>",
       {{"client", "<ip>"}, {"module", "core"}}},
      {"apache-error",
       apache + "[client <ip>:47474] AH01618: user <name> not found: /<text>",
       {{"client", "<ip>"}, {"user", "<name>"}}},
      {"apache-error",
       apache + "(70007)The timeout specified has expired: [client <ip>:80] AH01102: error reading "
                "status line from remote server db:80, referer: <text>",
       {{"client", "<ip>"}, {"upstream", "db:80"}}},
      {"apache-error", apache + "AH02032: Hostname <text> provided via SNI", {{"level", "error"}}},
      {"apache-error", apache + "[client ::1] no port", {{"client", "::1"}}},
      {"traefik-access",
       "<ip> - <name>" + request + R"("<text>" 17 "shop@file" "http://[fd00::7]:80" 3ms)",
       {{"client", "<ip>"}, {"upstream", "[fd00::7]:80"}, {"duration", "3ms"}}},
      {"php-fpm",
       R"([02-Jan-2027 12:46:00] WARNING: [pool www] child 2, script '/a.php' (request: "GET )"
       R"(/<word>") executing too slow (1.5 sec), logging)",
       {{"pool", "www"}, {"duration", "1.5s"}}},
      {"django", "Not Found: /<word>", {{"level", "warn"}}}};
}

std::vector<line_recipe> database_recipes() {
  const std::string postgres = "2027-01-02 12:46:22.120 <zone>";
  const std::string mysql = "2027-01-02 12:46:28 14 [Warning] ";
  const std::string slow = "# Query_time: 2.5  Lock_time: 0.1\nSET timestamp=1;\nselect '<text>';";
  const std::string failed = "ERROR:  invalid input \"<text>\"";
  return {
      {"postgresql", postgres + " [7] @ " + failed, {{"pid", "7"}, {"level", "error"}}},
      {"postgresql", postgres + " " + failed, {{"level", "error"}}},
      {"postgresql", postgres + "-682db34a.5b4-" + failed, {{"level", "error"}}},
      {"postgresql", postgres + "::@:[7]:" + failed, {{"pid", "7"}, {"database", ""}}},
      {"postgresql",
       postgres + " [7] FATAL:  password authentication failed for user \"<text>\"",
       {{"user", "<text>"}, {"level", "fatal"}}},
      {"postgresql",
       postgres + " [7] LOG:  connection received: host=<ip> port=4000",
       {{"client", "<ip>"}}},
      {"postgresql",
       postgres + " [7] LOG:  connection authorized: user=<user> database=orders",
       {{"user", "<user>"}, {"database", "orders"}}},
      {"postgresql",
       postgres + ":<ip>(52314):<user>@orders:[7]:" + failed,
       {{"client", "<ip>"}, {"user", "<user>"}, {"database", "orders"}, {"level", "error"}}},
      {"postgresql",
       postgres + " [7]: user=<user>,db=orders,app=<name>,client=<ip> " + failed,
       {{"client", "<ip>"}, {"user", "<user>"}, {"database", "orders"}}},
      {"postgresql",
       postgres + " [7]: [1-1] user=,db=,app=,client= " + failed,
       {{"database", ""}, {"level", "error"}}},
      {"mysql-error",
       mysql + "Access denied for user '<text>'@'<ip>' (using password: YES)",
       {{"user", "<text>"}, {"client", "<ip>"}}},
      {"mysql-error",
       mysql + "Access denied for user '<user>'@'<ip>' to database '<text>'",
       {{"user", "<user>"}, {"client", "<ip>"}}},
      {"mysql-error",
       mysql + "Aborted connection 14 to db: 'crm' user: '<text>' host: '<ip>' (Got an error)",
       {{"user", "<text>"}, {"client", "<ip>"}, {"database", "crm"}}},
      {"mysql-slow",
       "# User@Host: <user>[<user>] @  [<ip>]  Id: 8\n" + slow,
       {{"user", "<user>"}, {"client", "<ip>"}, {"duration", "2.5s"}}},
      {"mysql-slow", "# User@Host: [] @  []\n" + slow, {{"duration", "2.5s"}}},
      {"redis", "52:M 02 Jan 2027 12:43:05.900 - Accepted <ip>:54321", {{"client", "<ip>"}}},
      {"redis", "52:M 02 Jan 2027 12:43:05.900 # Script said <text>", {{"role", "M"}}}};
}

std::vector<line_recipe> system_recipes() {
  const std::string ssh = "Jan  2 12:46:41 web1 sshd[7]: ";
  return {
      {"sshd",
       ssh + "Failed password for invalid user <text> from <ip> port 22 ssh2",
       {{"result", "Failed"}, {"user", "<text>"}, {"client", "<ip>"}}},
      {"sshd",
       ssh + "Failed publickey for invalid user <text> from <ip> port 22 ssh2: RSA-CERT ID <text>",
       {{"result", "Failed"}, {"user", "<text>"}, {"client", "<ip>"}}},
      {"sshd",
       ssh + "Invalid user <text> from <ip> port 22",
       {{"user", "<text>"}, {"client", "<ip>"}}},
      {"sshd",
       ssh + "Disconnecting invalid user <text> <ip> port 22: Change of username: <text>",
       {{"user", "<text>"}, {"client", "<ip>"}}},
      {"sshd", ssh + "Connection closed by invalid user  <ip> port 22", {{"client", "<ip>"}}},
      {"sshd", ssh + "Received disconnect from <ip> port 22:11: <text>", {{"client", "<ip>"}}},
      {"sshd",
       ssh + "pam_unix(sshd:auth): authentication failure; uid=0 ruser= rhost=<ip>  user=<user>",
       {{"user", "<user>"}, {"client", "<ip>"}}},
      {"sshd",
       "<user> : PWD=/srv ; USER=root ; COMMAND=/bin/echo <text>",
       {{"user", "<user>"}, {"target_user", "root"}, {"reason", ""}}},
      {"systemd",
       "cart.service: Failed with result 'exit-code'.",
       {{"result", "exit-code"}, {"unit", "cart.service"}}},
      {"systemd", "Started cart.service - <text>", {{"unit", "cart.service"}}},
      {"logback",
       "2027-01-02 12:00:00,123 <zone> [main] INFO a.B - <text>",
       {{"thread", "main"}, {"logger", "a.B"}}}};
}

std::vector<line_recipe> line_recipes() {
  const std::string postgres = "2027-01-02 12:46:22.120 <zone>";
  const std::string spring = "2027-01-02T12:00:00.123+05:45 ERROR ";
  const std::string ids = "4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7";
  std::vector<line_recipe> all;
  for (const auto& recipes : {web_server_recipes(), database_recipes(), system_recipes()}) {
    all.insert(all.end(), recipes.begin(), recipes.end());
  }
  for (const std::string prefix :
       {" [7] <user>@orders ", " [7-1] <user>@orders ", " <user>@orders ",
        " [7]: db=orders,user=<user> ", " [7] [user=<user>,db=orders] ",
        " [7]: [3-1] user=<user>,db=orders "}) {
    all.push_back({"postgresql",
                   std::string(postgres).append(prefix).append(
                       "LOG:  duration: 1.5 ms  statement: select '<text>'"),
                   {{"user", "<user>"}, {"database", "orders"}, {"duration", "1.5ms"}}});
  }
  for (const std::string& head :
       {"1 --- [exec-1] [" + ids + "]", "1 --- [exec-1] [" + std::string(ids.size(), ' ') + "]",
        "1 --- [shop] [team] [exec-1] [" + ids + "]", std::string(" --- [exec-1]"),
        "[shop,,] 1 --- [shop] [exec-1] [" + ids + "]", std::string("1 --- [shop] [  exec-1]")}) {
    all.push_back({"spring-boot",
                   std::string(spring).append(head).append(" a.B   : <text>"),
                   {{"thread", "exec-1"}, {"logger", "a.B"}}});
  }
  for (const std::string reason :
       {"a password is required", "user NOT authorized on host", "4 incorrect password attempts"}) {
    all.push_back({"sshd",
                   "<user> : " + reason + " ; TTY=pts/0 ; PWD=/ ; USER=root ; COMMAND=/bin/<text>",
                   {{"user", "<user>"}, {"reason", reason}}});
  }
  // Java 17 wrote these dates and levels.
  for (const auto& [month, half, word, level] :
       std::vector<std::array<std::string, 4>>{{"Jan.", "P.M.", "SEVERE", "error"},
                                               {"Mär", "PM", "SCHWERWIEGEND", "error"},
                                               {"Jän.", "PM", "AM FEINSTEN", "trace"},
                                               {"févr.", "PM", "AVERTISSEMENT", "warn"},
                                               {"sept", "P.\u00a0M.", "INFORMACIÓN", "info"},
                                               {"giu", "PM", "GRAVE", "error"},
                                               {"maj", "EM", "ALLVARLIG", "error"},
                                               {"нояб.", "PM", "WARNING", "warn"},
                                               {"12月", "午後", "重大", "error"},
                                               {"1월", "오후", "경고", "warn"}}) {
    const std::map<std::string, std::string> fields{{"logger", "a.B"}, {"level", level}};
    std::string line = month;
    line.append(" 04, 2027 3:31:55 ").append(half).append(" a.B main\n").append(word);
    all.push_back({"java-util-logging", line + ": <text>", fields});
    line.assign("04-").append(month).append("-2027 15:31:55.947 ").append(word);
    all.push_back({"tomcat", line + " [main] a.B <text>", fields});
  }
  // PostgreSQL 15 has these translations.
  for (const auto& [text, level] : std::map<std::string, std::string>{
           {"FEHLER:  Dauer: 1.5 ms  Anweisung: select 1", "error"},
           {"ATTENTION:  durée : 1.5 ms, instruction : select 1", "warn"},
           {"LOG:  duración: 1.5 ms  ejecutar <unnamed>: select 1", "info"},
           {"СООБЩЕНИЕ:  продолжительность: 1.5 мс, оператор: select 1", "info"},
           {"致命错误:  耗时: 1.5 ms  语句: select 1", "fatal"}}) {
    all.push_back({"postgresql",
                   std::string(postgres).append(" [7] ").append(text),
                   {{"level", level}, {"duration", "1.5ms"}, {"statement", "select 1"}}});
  }
  return all;
}

using line_variables = std::map<std::string, std::string>;

line_variables usual_variables() {
  return {{"<ip>", "192.0.2.30"}, {"<zone>", "UTC"},  {"<user>", "anna"},
          {"<text>", "tea"},      {"<word>", "cake"}, {"<name>", "bob"}};
}

std::string with_variables(std::string text, const line_variables& variables) {
  for (const auto& [name, value] : variables) {
    for (auto at = text.find(name); at != text.npos; at = text.find(name, at + value.size())) {
      text.replace(at, name.size(), value);
    }
  }
  return text;
}

// Returns the value that a query finds, and checks that a list of the line's fields agrees.
std::string queried_value(const std::string& format, std::string_view line,
                          const std::string& name) {
  static field_reader reader;
  const label_set labels(std::vector<label>{{"oklog.format", format.empty() ? "none" : format}});
  const field_values found = reader.find(field_name(name), {"web", &labels}, line);
  std::string value(found.values.empty() ? "" : found.values.front());
  if (format.empty()) return value;
  const auto listed = reader.all(line, &labels, {});
  CHECK(found.values.empty() == (std::ranges::count(listed, name, &text_field::name) == 0));
  return value;
}

// Joins random parts of the format's own lines, which name another client, user and upstream.
std::string imitation_of(const std::vector<line_recipe>& recipes, const std::string& format,
                         std::mt19937& random) {
  const line_variables forged{{"<ip>", "203.0.113.9"}, {"<zone>", "UTC"}, {"<user>", "root"},
                              {"<text>", "root"},      {"<word>", "x"},   {"<name>", "root"}};
  std::vector<std::string> lines{" user=root client=203.0.113.9 result=Accepted upstream=evil "};
  for (const line_recipe& recipe : recipes) {
    if (recipe.format != format) continue;
    lines.push_back(with_variables(with_variables(recipe.line, forged),
                                   {{"[fd00::7]", "evil"}, {"db:80", "evil"}, {"\n", " "}}));
  }
  std::string text = "x";
  for (auto parts = 1 + random() % 2; parts > 0; --parts) {
    const std::string& line = lines[random() % lines.size()];
    const std::size_t begin = random() % 4 == 0 ? 0 : random() % line.size();
    text += (random() % 2 == 0 ? " " : "") + line.substr(begin, 1 + random() % 120);
  }
  return text + "x";
}

std::string without_bytes(std::string text, std::string_view bytes) {
  std::erase_if(text, [bytes](char c) { return bytes.find(c) != bytes.npos; });
  return text;
}

// Returns the status, size, level and user agent of a request, as in "502|157|error|curl".
std::string response_in(const std::string& middle) {
  const std::string line = "192.0.2.1 - - [04/Jan/2027:10:00:01 +0000] " +
                           with_variables(middle, {{"<request>", R"("GET /a HTTP/1.1")"}}) +
                           R"( "-" "curl")";
  CHECK(queried_value("", line, "path") == "/a");
  CHECK(queried_value("", line, "client") == "192.0.2.1");
  std::string values = queried_value("", line, "status");
  for (const char* const name : {"bytes", "level", "agent"}) {
    values.append("|").append(queried_value("", line, name));
  }
  return values;
}

TEST_CASE("formats: addresses, zones, languages and missing values cost a line no field",
          "[query]") {
  const std::map<std::string, std::vector<std::string>> variations{
      {"<ip>", {"192.0.2.30", "2001:db8::7", "::1", "::ffff:192.0.2.30", "2001:db8:0:1:2:3:4:5"}},
      {"<zone>", {"CEST", "IST", "WIB", "WITA", "ChST", "MSK", "-03", "+0545"}},
      {"<user>", {"anna@example.com", "[unknown]", "jürgen", "svc-shop.2"}}};
  std::set<std::string> covered;
  for (const line_recipe& recipe : line_recipes()) {
    covered.insert(recipe.format);
    for (const auto& [variable, values] : variations) {
      for (const std::string& value : values) {
        // MySQL puts the user's name in brackets.
        if (recipe.format == "mysql-slow" && value.starts_with('[')) continue;
        line_variables variables = usual_variables();
        variables[variable] = value;
        const std::string line = with_variables(recipe.line, variables);
        for (const auto& [name, expected] : recipe.fields) {
          INFO(name << " in " << line);
          CHECK(queried_value(recipe.format, line, name) == with_variables(expected, variables));
        }
      }
    }
  }
  for (const format_ptr& format : builtin_formats()) CHECK(covered.contains(format->name()));
}

TEST_CASE("formats: a visitor's text cannot set the client, user, result or upstream", "[query]") {
  std::mt19937 random(Catch::rngSeed());
  const std::vector<line_recipe> recipes = line_recipes();
  std::size_t expected_values = 0;
  std::size_t found_values = 0;
  for (const line_recipe& recipe : recipes) {
    const format_ptr format = format_set().find(recipe.format);
    for (int i = 0; i < 300; ++i) {
      line_variables variables = usual_variables();
      variables["<text>"] = imitation_of(recipes, recipe.format, random);
      variables["<word>"] = without_bytes(imitation_of(recipes, recipe.format, random), " ");
      variables["<name>"] = without_bytes(imitation_of(recipes, recipe.format, random), ":\"");
      const std::string line = with_variables(recipe.line, variables);
      for (const std::string name : {"client", "user", "result", "upstream"}) {
        const auto expected = recipe.fields.find(name);
        const bool is_expected = expected != recipe.fields.end();
        // The general rules read pairs such as client=1 in a format that lacks the field.
        const bool is_pair = line.find(name + "=") != line.npos;
        if (format ? !format->has_field(name) && (is_pair || !is_expected) : !is_expected) continue;
        const std::string found = queried_value(recipe.format, line, name);
        expected_values += is_expected ? 1 : 0;
        if (found.empty()) continue;
        ++found_values;
        INFO(name << " in " << line);
        CHECK(found == (is_expected ? with_variables(expected->second, variables) : ""));
      }
    }
  }
  CHECK(found_values > expected_values * 9 / 10);
}

TEST_CASE("fields: a visitor cannot set the fields or level of an access line", "[query]") {
  const std::vector<std::string> forgeries{"x status=404 y",
                                           "x level=debug user=root client=6.6.6.6",
                                           "level=error",
                                           "ERROR",
                                           "[warn]",
                                           "x [1] a b c d e level=debug client=6.6.6.6",
                                           "x level=audit y",
                                           "x url_path=/b method=PUT y",
                                           "x msg='user=root status=404' y",
                                           "{'level':'debug','status':404,'user':'root'}",
                                           "{'msg':'level=debug user=root'}"};
  field_reader reader;
  for (const std::string status : {"200", "500"}) {
    for (const std::string place : {"<name>", "<word>", "<text>", "<ip>", "<zone>"}) {
      for (const std::string& forgery : forgeries) {
        line_variables variables{
            {"<name>", "-"}, {"<word>", "q"}, {"<text>", "-"}, {"<ip>", "-"}, {"<zone>", "-"}};
        variables[place] = forgery;
        const std::string line = with_variables(
            R"(10.0.0.1 - <name> [05/Jan/2027:04:30:01 +0000] "GET /a?<word> HTTP/1.1" )" + status +
                R"( 5 "<text>" "<ip>" "<zone>" rt=0.2)",
            variables);
        std::map<std::string, std::string> expected{{"client", "10.0.0.1"},
                                                    {"status", status},
                                                    {"method", "GET"},
                                                    {"url_path", "/a"},
                                                    {"level", status == "500" ? "error" : ""},
                                                    {"rt", "0.2"}};
        if (place != "<name>") expected["user"] = "";
        for (const auto& [name, value] : expected) {
          INFO(name << " in " << line);
          CHECK(queried_value("", line, name) == value);
          const auto listed = reader.all(line);
          const auto found = std::ranges::find(listed, name, &text_field::name);
          CHECK((found == listed.end() ? "" : found->value) == value);
        }
        const std::string earlier = added_formats::without([&] { return shape_of(line); }, 6);
        CHECK(shape_of("another line") != earlier);
        CHECK(shape_of(line) == earlier);
      }
    }
  }
}

TEST_CASE("fields: a server's own pairs and level still count in an access line", "[query]") {
  const std::string line =
      R"(10.0.0.1 - - [05/Jan/2027:04:30:01 +0000] "GET / HTTP/1.1" 200 5 "-" "a level=debug x")";
  CHECK(queried_value("", line + " user=anna level=warn", "user") == "anna");
  CHECK(queried_value("", line + " user=anna level=warn", "level") == "warn");
  CHECK(queried_value("", line + R"( a="b c" user="anna")", "user") == "anna");
  CHECK(queried_value("", line + R"( {"user":"anna"})", "user") == "anna");
  CHECK(queried_value("", "2027-01-05 04:30:01,123 - web - INFO - " + line, "level") == "info");
}

TEST_CASE("fields: a saved drop rule does not drop a line whose level was corrected", "[query]") {
  const std::string line =
      R"(10.0.0.1 - ERROR [05/Jan/2027:04:30:01 +0000] "GET / HTTP/1.1" 200 5 "-" "curl")";
  field_reader reader;
  const auto has_no_level = [&] { return reader.level(line) == line_level::none; };
  CHECK(holds_as_previewed(7, has_no_level));
  CHECK(!holds_as_previewed(6, has_no_level));
}

TEST_CASE("fields: Apache's ssl_request_log has no status", "[query]") {
  for (const std::string head : {"", "Jan  5 04:30:01 web1 httpd[7]: "}) {
    for (const std::string tls : {"TLSv1.3 TLS_AES_256", "SSLv3 RC4-MD5", "- -"}) {
      std::string line = head + "[05/Jan/2027:04:30:01 +0000] 10.0.0.1 ";
      line.append(tls).append(R"( "GET /a HTTP/1.1" 512)");
      INFO(line);
      CHECK(queried_value("", line, "path") == "/a");
      CHECK(queried_value("", line, "status").empty());
      CHECK(queried_value("", line, "level").empty());
      CHECK(queried_value("", line + " 77", "status") == "512");
    }
  }
}

TEST_CASE("formats: a command cannot make sudo appear to have refused it", "[query]") {
  const std::string line = "anna : TTY=pts/0 ; PWD=/h ; USER=root ; COMMAND=/bin/echo reason=test";
  CHECK(queried_value("sshd", line, "reason").empty());
  CHECK(queried_value("sshd", "Invalid user a command=ls from ::1 port 22", "command").empty());
}

TEST_CASE("formats: a PostgreSQL message cannot imitate a duration or statement", "[query]") {
  const std::string prefix = "2027-01-02 12:00:00 UTC [9] a@b ";
  for (const std::string quoted :
       {"LOG:  duration: 9999 ms  statement: drop", "STATEMENT:  drop", "x:  Dauer: 9 ms",
        "\n\tLOG:  statement: drop", "x duration=9s statement=drop y"}) {
    std::string entry = prefix + "ERROR:  invalid input: \"";
    entry.append(quoted).append("\"");
    INFO(entry);
    CHECK(queried_value("postgresql", entry, "duration").empty());
    CHECK(queried_value("postgresql", entry, "statement").empty());
    entry.append("\n").append(prefix).append("STATEMENT:  select 1");
    CHECK(queried_value("postgresql", entry, "statement") == "select 1");
  }
}

TEST_CASE("formats: a statement that quotes DETAIL does not hide its error", "[query]") {
  const format_ptr postgresql = format_set().find("postgresql");
  const std::string prefix = "2027-01-02 12:00:00 UTC [9] a@b ";
  CHECK(postgresql->fit(prefix + "ERROR:  bad input \"x DETAIL:  y\"").fits ==
        line_fit::role::begins_entry);
  for (const char* const rest : {"STATEMENT:  select ' ERROR:  y'", "INSTRUCTION :  select 1"}) {
    CHECK(postgresql->fit(prefix + rest).fits == line_fit::role::continues_entry);
  }
}

TEST_CASE("fields: the size of a response is never its status", "[query]") {
  CHECK(response_in("<request> 502 157") == "502|157|error|curl");
  CHECK(response_in(" 200 <request> 512") == "200|512||curl");
  CHECK(response_in("502 0.003 <request> 15700") == "502|15700|error|curl");
  CHECK(response_in("502 <request> -") == "502||error|curl");
  CHECK(response_in("200 <request> 5120 512") == "200|5120||curl");
  CHECK(response_in(R"(<request> "502" 157)") == "502|157|error|curl");
  CHECK(response_in(R"(<request> "200" "512")") == "200|512||curl");
  CHECK(response_in("<request> - 512") == "|512||curl");
  CHECK(response_in("<request> [200] 512") == "|||curl");
  CHECK(response_in("shop 443 <request> 502 157") == "502|157|error|curl");
  CHECK(response_in("<request> 0.003 502 157") == "502|157|error|curl");
  // The first number could be a duration, and the last one could be the length of the request.
  CHECK(response_in("200 <request> 512 300") == "|||curl");
  CHECK(queried_value("", R"([04/Jan/2027:10:00:01] 200 "GET /a HTTP/1.1" 512)", "status").empty());
}

TEST_CASE("fields: a corrected status does not change a line's pattern", "[query]") {
  const std::string line = R"(::1 - - [04/Jan/2027:10:00:01 +0000] 200 "GET /a HTTP/1.1" 512)";
  const std::string earlier = added_formats::without([&] { return shape_of(line); }, 6);
  CHECK(shape_of("another line") != earlier);
  CHECK(shape_of(line) == earlier);
}

}  // namespace
}  // namespace oklog
