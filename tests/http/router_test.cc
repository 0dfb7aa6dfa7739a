#include "oklog/http/router.h"

#include <catch2/catch.hpp>
#include <optional>

using namespace oklog;
using namespace oklog::http;

namespace {

env::awaitable<result<>> nothing() {
  co_return result<>{};
}
handler any() {
  return [](const request&, responder&) { return nothing(); };
}

}  // namespace

TEST_CASE("router: an exact path wins over a prefix, a longer prefix over a shorter", "[http]") {
  router routes;
  routes.add(route(method::get, "/a/", scope::read, any())).kind = path_kind::prefix;
  routes.add(route(method::get, "/a/b/", scope::internal, any())).kind = path_kind::prefix;
  routes.add(route(method::get, "/a/b/", scope::admin, any()));
  CHECK(routes.find(method::get, "/a/x").found->needs == scope::read);
  CHECK(routes.find(method::get, "/a/b/x").found->needs == scope::internal);
  CHECK(routes.find(method::get, "/a/b/").found->needs == scope::admin);
  CHECK(routes.find(method::get, "/a/b/x").found->label() == "/a/b/*");
  CHECK(!routes.find(method::get, "/a").found);
  CHECK(routes.find(method::get, "/a").allowed.empty());
}

TEST_CASE("router: what GET answers HEAD answers, but between nodes", "[http]") {
  router routes;
  routes.add(route(method::get, "/metrics", scope::admin, any()));
  routes.add(route(method::get, "/take", scope::internal, any()));
  routes.add(route(method::post, "/do", scope::admin, any()));
  CHECK(routes.find(method::head, "/metrics").found != nullptr);
  CHECK(routes.find(method::head, "/take").found == nullptr);
  CHECK(routes.find(method::head, "/do").found == nullptr);
  CHECK(routes.find(method::get, "/take").found->has_own_place);
  CHECK_FALSE(routes.find(method::get, "/metrics").found->has_own_place);
}

TEST_CASE("router: one path may have routes by method, and knows them all", "[http]") {
  router routes;
  routes.add(route(method::get | method::head, "/x", scope::read, any()));
  routes.add(route(method::post, "/x", scope::write, any()));
  CHECK(routes.find(method::head, "/x").found->needs == scope::read);
  CHECK(routes.find(method::post, "/x").found->needs == scope::write);
  const auto put = routes.find(method::put, "/x");
  CHECK(!put.found);
  CHECK(format(put.allowed) == "GET, HEAD, POST");
}

TEST_CASE("router: a path may begin with any word that no other route begins with", "[http]") {
  router routes;
  routes.add(route(method::post, "/store/read", scope::read, any()));
  routes.add(route(method::post, "/*/_bulk", scope::write, any()));
  routes.add(route(method::put, "/*", scope::watch, any()));
  routes.add(route(method::post, "/*/", scope::admin, any())).kind = path_kind::prefix;
  routes.reserve("ui");
  const auto needs = [&](method m, std::string_view path) {
    const auto match = routes.find(m, path);
    return match.found ? std::optional(match.found->needs) : std::nullopt;
  };
  CHECK(needs(method::post, "/logs/_bulk") == scope::write);
  CHECK(needs(method::post, "/logs/_doc/7") == scope::admin);
  CHECK(needs(method::put, "/logs") == scope::watch);
  CHECK(needs(method::post, "/store/read") == scope::read);
  for (const char* nothing : {"/", "/store", "/store/_bulk", "/store/x", "/ui/_bulk"}) {
    CHECK_FALSE(needs(method::post, nothing));
  }
  CHECK(routes.find(method::get, "/logs/_bulk").allowed.empty());
  CHECK(routes.find(method::get, "/store/read").allowed.has(method::post));
  CHECK(routes.find(method::post, "/logs/_bulk").found->label() == "/*/_bulk");

  routes.add(route(method::post, "/mcp", scope::read, any()));
  routes.share("mcp");
  CHECK(needs(method::post, "/mcp") == scope::read);
  CHECK(needs(method::post, "/mcp/_bulk") == scope::write);
  CHECK(needs(method::put, "/mcp") == scope::watch);
  CHECK(format(routes.find(method::get, "/mcp").allowed) == "POST");
}
