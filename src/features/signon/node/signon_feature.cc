#include "features/signon/node/signon_feature.h"

#include "features/signon/node/signed_token.h"
#include "features/signon/node/web_sign_in.h"
#include "node/access/authorizer.h"
#include "node/cluster/new_formats.h"
#include "node/notices.h"
#include "oklog/api/route_list.h"

namespace oklog::node {

signon_feature::signon_feature(const node_core& core)
    : core_(core), keys_(core.env, core.settings.oidc, core.home) {}

signon_feature::~signon_feature() = default;

env::awaitable<result<>> signon_feature::open() {
  if (has_issuer()) co_await keys_.open();
  const oidc_options& oidc = core_.settings.oidc;
  if (oidc.client_id.empty() || !core_.settings.store) co_return result<>{};
  if (!oidc.client_secret_file.empty()) {
    const auto read = [this, &oidc] {
      return output::read_setting_secret(core_.env.fs, oidc.client_secret_file);
    };
    const auto secret = co_await env::offload(core_.env.loop, read);
    if (!secret) co_return with_context("-oidc.client-secret-file", secret.error());
  }
  web_ = std::make_unique<signon::web_sign_in>(core_, keys_);
  co_return result<>{};
}

void signon_feature::start(env::task_group& tasks) {
  if (!has_issuer()) return;
  core_.auth.use_sign_on(*this);
  tasks.spawn(keys_.run());
  if (web_) web_->start(tasks);
}

void signon_feature::add_routes(http::router& routes) {
  using http::method;
  using signon::web_sign_in;
  api::add_route(routes, method::get, "/-/signin/settings",
                 [this](const http::request&, http::responder& out) { return send_settings(out); });
  if (!core_.settings.store) return;
  const auto add = [this, &routes](method m, std::string_view path, auto handler) {
    const auto handle = [this, handler](const http::request& r, http::responder& out) {
      if (web_) return (*web_.*handler)(r, out);
      return out.send_error(404, "the web UI does not sign users in without -oidc.client-id");
    };
    http::route& route = api::add_route(routes, m, path, handle);
    route.always = {{"Cache-Control", "no-store"}};
    // A renewal that was cancelled halfway would lose the new refresh token.
    route.outlives_client = m == method::post;
  };
  add(method::get, "/-/signin", &web_sign_in::begin);
  add(method::get, "/-/signin/callback", &web_sign_in::finish);
  add(method::post, "/-/signin/renew", &web_sign_in::renew);
  add(method::post, "/-/signin/end", &web_sign_in::sign_out);
}

env::awaitable<result<>> signon_feature::send_settings(http::responder& out) const {
  const oidc_options& oidc = core_.settings.oidc;
  if (oidc.client_id.empty() && oidc.cli_client_id.empty()) {
    return out.send_error(404, "this node has neither -oidc.client-id nor -oidc.cli-client-id");
  }
  const bool shares_client = oidc.cli_client_id.empty() && oidc.client_secret_file.empty();
  const ordered_json settings{
      {"issuer", oidc.issuer},
      {"cli_client_id", shares_client ? oidc.client_id : oidc.cli_client_id},
      {"scopes", signon::requested_scopes(oidc)},
      {"web", web_ != nullptr}};
  return out.send_json(200, json_text(settings) + "\n", http::json_headers::utf8_no_store);
}

std::optional<sign_on::verdict> signon_feature::resume(const http::request& r) const {
  return web_ ? web_->resume(r) : std::nullopt;
}

sign_on::verdict signon_feature::identify(std::string_view token) const {
  return signon::check_token(token, keys_.known(), core_.settings.oidc, core_.env.clock.now());
}

env::awaitable<void> signon_feature::find_key(std::string_view token) {
  if (signon::needs_other_key(token, keys_.known(), core_.settings.oidc, core_.env.clock.now())) {
    co_await keys_.refresh();
  }
}

void signon_feature::add_status(api::node_status& s) const {
  if (!core_.auth.guards()) return;
  const bool groups = core_.auth.rules().has_groups();
  if (groups && !has_issuer()) s.attention.push_back(make_notice("groups_without_issuer"));
  if (!groups && has_issuer()) s.attention.push_back(make_notice("issuer_without_groups"));
  if (!keys_.trouble().empty()) {
    s.attention.push_back(make_notice(
        keys_.known().empty() ? notice_code("issuer_keys_missing") : notice_code("issuer_away"),
        {{"issuer", core_.settings.oidc.issuer}, {"reason", keys_.trouble()}}));
  }
  if (web_ && !web_->trouble().empty()) {
    s.attention.push_back(make_notice(
        "sign_in_failing", {{"issuer", core_.settings.oidc.issuer}, {"reason", web_->trouble()}}));
  }
  if (!has_issuer() && !groups && !core_.auth.rules().has_role(access::role::alert)) return;
  for (const ulid& id : core_.formats.outdated(cluster::teams_format)) {
    s.attention.push_back(make_notice("sign_on_old_node", {{"node", core_.formats.name_of(id)}}));
  }
}

}  // namespace oklog::node
