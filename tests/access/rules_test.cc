#include "oklog/access/rules.h"

#include <catch2/catch.hpp>
#include <string>

#include "oklog/access/token.h"

namespace oklog::access {
namespace {

using namespace std::chrono_literals;

const wall_time now(std::chrono::sys_days(std::chrono::year(2026) / 12 / 21));

std::string token(std::uint8_t number) {
  token_seed seed{};
  seed.fill(number);
  return make_token(seed);
}

rules parsed(const std::string& text) {
  auto read = rules::parse(text);
  INFO(read);
  REQUIRE(read);
  return *read;
}

// Returns the parser's error message, or "ok" if the text is valid.
std::string said(const std::string& text) {
  const auto read = rules::parse(text);
  return read ? "ok" : read.error().what;
}

principal_ptr guest_of(const rules& r, const attempt& a, wall_time at = now) {
  const auto who = r.who(a, at);
  return std::holds_alternative<principal_ptr>(who) ? std::get<principal_ptr>(who) : nullptr;
}

std::string name_of(const rules& r, const attempt& a, wall_time at = now) {
  const auto who = guest_of(r, a, at);
  return who ? who->name : "";
}

rules::denial refused(const rules& r, const attempt& a, wall_time at = now) {
  const auto who = r.who(a, at);
  REQUIRE(std::holds_alternative<rules::denial>(who));
  return std::get<rules::denial>(who);
}

}  // namespace

TEST_CASE("the access file determines each client's permissions") {
  const rules r = parsed(
      "# name      may     topics     how it proves itself\n"
      "grafana     read    web,db     " +
      token_hash(token(1)) +
      "\n"
      "agents      write   *          " +
      token_hash(token(2)) +
      "   limit=50MB/s\n"
      "prometheus  watch   -          " +
      token_hash(token(3)) +
      "   # metrics alone\n"
      "ops         admin   *          " +
      token_hash(token(4)) +
      "   until=2027-06-30\n"
      "old-hosts   write   legacy     from:10.1.0.0/16\n");
  CHECK(r.size() == 5);
  CHECK_FALSE(r.has_open_line());

  const auto grafana = guest_of(r, {token(1), "", "", scope::read});
  REQUIRE(grafana);
  CHECK(grafana->name == "grafana");
  CHECK(grafana->by == auth_method::token);
  CHECK(grafana->topics == topic_limit({"db", "web"}));
  CHECK(grafana->may(scope::read));
  CHECK_FALSE(grafana->may(scope::write));

  const auto agents = guest_of(r, {token(2)});
  REQUIRE(agents);
  CHECK(agents->bytes_per_second == 50'000'000);
  CHECK(agents->topics.every());
  CHECK(guest_of(r, {token(3)})->topics.none());
  CHECK(guest_of(r, {token(4)})->may(scope::admin));
  CHECK(name_of(r, {"", "10.1.200.3"}) == "old-hosts");
}

TEST_CASE("a client without valid credentials is denied with a specific reason") {
  const rules r = parsed(
      "a read * " + token_hash(token(1)) + " until=2026-12-31\n" + "b write x from:10.0.0.0/8\n" +
      "c read * sha256:" + "9b74c9897bac770ffc029102a200c5de5f7f0b1dca7b2d6f1ac1d4cc9a2f17d5\n");
  CHECK(refused(r, {}) == rules::denial::no_proof);
  CHECK(refused(r, {token(2)}) == rules::denial::unknown_token);
  CHECK(refused(r, {token(1).substr(0, 40)}) == rules::denial::not_a_token);
  CHECK(refused(r, {"", "192.168.0.1"}) == rules::denial::no_proof);
  CHECK(refused(r, {"", "no address"}) == rules::denial::no_proof);
  CHECK(name_of(r, {token(1)}, now + 10 * 24h) == "a");
  CHECK(refused(r, {token(1)}, now + 11 * 24h) == rules::denial::expired);
}

TEST_CASE("a token that oklog did not generate is rejected even if its hash matches") {
  const rules r = parsed("a admin * " + token_hash("correct horse battery staple") + "\n");
  CHECK(refused(r, {"correct horse battery staple"}) == rules::denial::not_a_token);
}

TEST_CASE("a client can have two valid tokens if the access file lists its name twice") {
  const std::string old_line = "grafana read web " + token_hash(token(1)) + "\n";
  const std::string new_line = "grafana read web " + token_hash(token(2)) + " until=2028-01-01\n";
  const rules both = parsed(old_line + new_line);
  CHECK(name_of(both, {token(1)}) == "grafana");
  CHECK(name_of(both, {token(2)}) == "grafana");
  const rules later = parsed(new_line);
  CHECK(refused(later, {token(1)}) == rules::denial::unknown_token);
  CHECK(name_of(later, {token(2)}) == "grafana");

  CHECK(said(old_line + "grafana read db " + token_hash(token(2))).starts_with("line 2: expected"));
  CHECK(said(old_line + "other read web " + token_hash(token(1))).starts_with("line 2: expected"));
}

TEST_CASE("an `open` entry in the access file admits clients that have no credentials") {
  const rules r = parsed("grafana read web " + token_hash(token(1)) + "\n" +
                         "old write legacy from:10.0.0.0/8\n" + "everyone admin * open\n");
  CHECK(r.has_open_line());
  CHECK(guest_of(r, {})->by == auth_method::open_line);
  CHECK(name_of(r, {token(2)}) == "everyone");
  CHECK(name_of(r, {token(1), "", "", scope::read}) == "grafana");
  // The open line grants the permissions that a client's own line does not.
  CHECK(name_of(r, {token(1), "", "", scope::write}) == "everyone");
  CHECK(name_of(r, {"", "10.1.2.3", "", scope::write}) == "old");
  CHECK(name_of(r, {"", "10.1.2.3", "", scope::read}) == "everyone");
  CHECK(guest_of(r, {"", "", "", scope::internal})->may(scope::internal));
}

TEST_CASE("an `open` entry in the access file can have an expiry date and can be read-only") {
  const rules ends = parsed("everyone admin * open until=2026-12-31\n");
  CHECK(ends.has_open_line(now));
  CHECK_FALSE(ends.has_open_line(now + 30 * 24h));
  CHECK(refused(ends, {}, now + 30 * 24h) == rules::denial::expired);
  const rules readers = parsed("everyone read docs open\n");
  CHECK_FALSE(readers.has_open_line());
  CHECK(name_of(readers, {"", "", "", scope::read}) == "everyone");
  CHECK(refused(readers, {"", "", "", scope::write}) == rules::denial::no_proof);
}

TEST_CASE(
    "if a client's IP address matches several networks in the access file, the smallest one "
    "applies") {
  const rules r = parsed(
      "wide write a from:10.0.0.0/8\nnarrow write b from:10.1.2.3/16\none write c from:10.1.2.3\n"
      "six write d from:fd00:1::/32\nlocal admin * from:::1\n");
  CHECK(name_of(r, {"", "10.9.9.9"}) == "wide");
  CHECK(name_of(r, {"", "10.1.9.9"}) == "narrow");
  CHECK(name_of(r, {"", "10.1.2.3"}) == "one");
  CHECK(name_of(r, {"", "::ffff:10.1.2.3"}) == "one");
  CHECK(name_of(r, {"", "fd00:1:2::9"}) == "six");
  CHECK(name_of(r, {"", "fd00:2::9"}).empty());
  CHECK(name_of(r, {"", "[::1]"}) == "local");
  // An address does not grant internal access, because an untrusted web page could send requests
  // from the same address.
  CHECK_FALSE(guest_of(r, {"", "::1"})->may(scope::internal));
  CHECK(guest_of(r, {"", "::1"})->may(scope::admin));
}

TEST_CASE(
    "a client must send a token if its IP address alone does not grant the required permission") {
  const rules r = parsed("old write a from:10.0.0.0/8\nann read a " + token_hash(token(1)) + "\n");
  CHECK(refused(r, {"", "10.1.2.3", "", scope::read}) == rules::denial::no_proof);
  CHECK(refused(r, {token(2), "10.1.2.3", "", scope::read}) == rules::denial::unknown_token);
  CHECK(name_of(r, {token(1), "10.1.2.3", "", scope::admin}) == "ann");
}

TEST_CASE("a client can authenticate with the name in its certificate") {
  const rules r = parsed("agents write * cert:Agents.example.com\n");
  CHECK(guest_of(r, {"", "", "agents.Example.com"})->by == auth_method::certificate);
  CHECK(refused(r, {"", "", "agents.example.org"}) == rules::denial::no_proof);
}

TEST_CASE("an open connection loses access when its client is removed from the access file") {
  const std::string line = "grafana read web " + token_hash(token(1));
  const auto who = guest_of(parsed(line), {token(1)});
  REQUIRE(who);
  CHECK(parsed("# a comment\n" + line + " until=2027-01-01").still(*who, now));
  CHECK_FALSE(parsed(line + " until=2027-01-01").still(*who, now + 24h * 30));
  CHECK_FALSE(parsed("grafana read db " + token_hash(token(1))).still(*who, now));
  CHECK_FALSE(parsed("grafana read web " + token_hash(token(2))).still(*who, now));
}

TEST_CASE("the access file tolerates common variations in formatting and encoding") {
  const std::string hash = token_hash(token(1));
  for (const std::string& text :
       std::vector<std::string>{"grafana read web,db " + hash,
                                "\xef\xbb\xbf"
                                "grafana read web,db " +
                                    hash + "\r\n",
                                "\r\n \t\r\n# x\r\n\tgrafana\tread\tweb,db\t" + hash + "  \t \r\n",
                                "grafana read web, db " + hash + "#no comment" + "\n",
                                "grafana READ web ,db " + hash + " # a comment",
                                "grafana\xc2\xa0read  web,db, " + hash}) {
    INFO(text);
    if (text.find("#no") != text.npos) {
      CHECK(said(text).starts_with("line 1: expected 64 hexadecimal digits"));
      continue;
    }
    CHECK(guest_of(parsed(text), {token(1)})->topics == topic_limit({"db", "web"}));
  }
  std::string upper = hash;
  for (char& c : upper) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  CHECK(name_of(parsed("a read * " + upper), {token(1)}) == "a");
}

TEST_CASE("an access file whose lines end in a lone CR is refused with that cause") {
  for (const char* text : {"# the rules\rall read * open\r", "a read * open\rb write * open\r\n",
                           "# one\n# two\n# three\rall read * open\n"}) {
    CHECK(said(text).find("a carriage return (CR) without a line feed") != std::string::npos);
  }
}

TEST_CASE("an error about the access file includes the line number but never reveals a token") {
  const std::string hash = token_hash(token(1));
  const std::vector<std::pair<std::string, std::string>> wrong{
      {"grafana read web", "four columns"},
      {"gra/fana read web " + hash, "a name"},
      {token(1) + " read web " + hash, "the token itself"},
      {"grafana read web " + token(1), "the token itself"},
      {"grafana read web sha256:" + token(1), "the token itself"},
      {"grafana reads web " + hash, "watch, read, alert, write or admin"},
      {"n1 node * " + hash, "-cluster.keyring"},
      {"grafana read - " + hash, "topics"},
      {"grafana read web/db " + hash, "topics"},
      {"grafana read *,db " + hash, "topics"},
      {"ops admin web " + hash, "* in the topics column"},
      {"probe watch web " + hash, "- in the topics column"},
      {"grafana read web sha256:1234", "64 hexadecimal digits"},
      {"grafana read web sha256:<printed by \"oklog token\">", "64 hexadecimal digits"},
      {"grafana read web password=" + hash, "sha256:, from:, cert:, group: or open"},
      {"grafana read web limit=5MB/s", "limit="},
      {"grafana read web until=2027-01-01", "sha256:, from:, cert:, group: or open"},
      {"grafana read web " + hash + " open", "only one authentication method"},
      {"agents write * " + hash + " limit=50", "50MB/s"},
      {"agents write * " + hash + " limit=0MB/s", "50MB/s"},
      {"agents write * " + hash + " limit=50Mb/s", "50MB/s"},
      {"agents write * " + hash + " until=06/07/2027",
       "the day and month in this one are ambiguous"},
      {"old write * from:10.1.0.0/33", "a network"},
      {"old write * from:example.com", "a network"},
      {"old write * from:0.0.0.0/0", "\"open\" instead"},
      {"old write * from:::/0", "\"open\" instead"}};
  for (const auto& [line, expected] : wrong) {
    INFO(line);
    const std::string what = said("# first\n\n" + line + "\n");
    INFO(what);
    CHECK(what.starts_with("line 3: expected"));
    CHECK(what.find(expected) != what.npos);
    CHECK(what.find(token(1)) == what.npos);
    CHECK(what.find(hash.substr(7, 12)) == what.npos);
  }
  CHECK(said("").starts_with("expected at least one line"));
  CHECK(said("# all gone\n").starts_with("expected at least one line"));
  CHECK(said(std::string("a\0d\0", 4)).starts_with("expected plain text"));
}

TEST_CASE("the access file rejects the hash of an example token or of a common word") {
  for (const std::string& hash : std::vector<std::string>{
           token_hash(""), token_hash("secret"), token_hash("changeme\n"), token_hash("grafana"),
           token_hash(token(0)), "sha256:" + std::string(64, '0'), "sha256:" + std::string(64, 'F'),
           "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"}) {
    INFO(hash);
    CHECK(said("grafana read web " + hash).find("of an example or a common word") !=
          std::string::npos);
  }
}

}  // namespace oklog::access
