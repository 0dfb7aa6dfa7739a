#include "features/signon/node/signon_feature.h"

#include "features/signon/node/signed_token.h"
#include "node/access/authorizer.h"
#include "node/access/refusals.h"
#include "node/cluster/new_formats.h"
#include "node/notices.h"

namespace oklog::node {

signon_feature::signon_feature(const node_core& core)
    : core_(core), keys_(core.env, core.settings.oidc, core.home) {}

env::awaitable<result<>> signon_feature::open() {
  if (has_issuer()) co_await keys_.open();
  co_return result<>{};
}

void signon_feature::start(env::task_group& tasks) {
  if (!has_issuer()) return;
  core_.auth.use_sign_on(*this);
  tasks.spawn(keys_.run());
}

sign_on::verdict signon_feature::identify(std::string_view token) const {
  return signon::check_token(token, keys_.known(), core_.settings.oidc, core_.env.clock.now());
}

env::awaitable<void> signon_feature::find_key(std::string_view token) {
  const verdict found = identify(token);
  const auto* no = std::get_if<http::refusal>(&found);
  if (no != nullptr && no->code == denied::token_signature.code) co_await keys_.refresh();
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
  if (!has_issuer() && !groups && !core_.auth.rules().has_role(access::role::alert)) return;
  for (const ulid& id : core_.formats.outdated(cluster::teams_format)) {
    s.attention.push_back(make_notice("sign_on_old_node", {{"node", core_.formats.name_of(id)}}));
  }
}

}  // namespace oklog::node
