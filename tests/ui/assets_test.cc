#include "oklog/ui/assets.h"

#include <catch2/catch.hpp>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <string>

namespace {

using files = std::map<std::string, std::string>;

files built() {
  const std::filesystem::path dist = OKLOG_UI_DIST;
  files out;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(dist)) {
    if (!entry.is_regular_file()) continue;
    std::ifstream in(entry.path(), std::ios::binary);
    out[entry.path().lexically_relative(dist).generic_string()] =
        std::string(std::istreambuf_iterator<char>(in), {});
  }
  return out;
}

const oklog::ui::asset* find(std::string_view path) {
  for (const auto& a : oklog::ui::assets()) {
    if (a.path == path) return &a;
  }
  return nullptr;
}

}  // namespace

TEST_CASE("ui: the binary holds exactly the files that Vite built, byte by byte", "[ui]") {
  const files expected = built();
  files embedded;
  for (const auto& a : oklog::ui::assets()) {
    const std::string path(a.path);
    embedded[path] = a.bytes;
    embedded[path + ".gz"] = a.gzip;
    embedded[path + ".br"] = a.brotli;
  }
  REQUIRE(expected.contains("index.html"));
  REQUIRE(embedded == expected);
}

TEST_CASE("ui: every asset but the page may be cached for ever, and has a type", "[ui]") {
  for (const auto& a : oklog::ui::assets()) {
    CAPTURE(a.path);
    CHECK(a.immutable == a.path.starts_with("assets/"));
    CHECK_FALSE(a.content_type.empty());
    CHECK_FALSE(a.bytes.empty());
  }
  REQUIRE(find("index.html") != nullptr);
  CHECK(find("index.html")->content_type == "text/html; charset=utf-8");
}

TEST_CASE("ui: the page holds nothing inline, so that a strict policy can serve it", "[ui]") {
  REQUIRE(find("index.html") != nullptr);
  const std::string_view page = find("index.html")->bytes;
  CHECK(page.find("<style") == std::string_view::npos);
  CHECK(page.find(" style=") == std::string_view::npos);
  CHECK(page.find(" onclick=") == std::string_view::npos);
  CHECK(page.find("<script>") == std::string_view::npos);
  CHECK(page.find("http://") == std::string_view::npos);
  CHECK(page.find("https://") == std::string_view::npos);
}

TEST_CASE("ui: all files of the page together are under 210 kB, compressed with Brotli", "[ui]") {
  std::size_t bytes = 0;
  for (const auto& a : oklog::ui::assets()) bytes += a.brotli.size();
  CHECK(bytes < 210'000);
}

TEST_CASE("ui: the files of the first load are there, and under 120 kB even with gzip", "[ui]") {
  constexpr std::size_t bytes_max = 120'000;  // what few people open is loaded when they do
  REQUIRE(find("index.html") != nullptr);
  const std::string_view page = find("index.html")->bytes;
  std::size_t named = 0;
  std::size_t bytes = find("index.html")->gzip.size();
  for (std::size_t at = page.find("\"./"); at != std::string_view::npos;
       at = page.find("\"./", at)) {
    at += 3;
    const std::string_view path = page.substr(at, page.find('"', at) - at);
    CAPTURE(path);
    REQUIRE(find(path) != nullptr);
    bytes += find(path)->gzip.size();
    ++named;
  }
  CHECK(named >= 3);
  CHECK(bytes <= bytes_max);
}
