#include "features/standing/alert_zone.h"

#include "oklog/base/error_cause.h"
#include "oklog/base/json.h"
#include "oklog/document/document.h"
#include "oklog/env/time_zones.h"

namespace oklog::standing {

env::awaitable<result<time_zone>> load_alert_zone(env::environment env, std::string name) {
  if (name.empty()) co_return time_zone();
  const auto load = [&] { return env::time_zones(env.fs).named(name); };
  const result<env::zone_ptr> zone = co_await env::offload(env.loop, load);
  if (zone) co_return **zone;
  co_return invalid_key(
      "zone",
      "the node cannot load the time zone \"" + name +
          "\". Use a name such as Europe/Berlin, and install the tzdata package on every node");
}

env::awaitable<result<>> check_alert_zone(env::environment env, std::string text) {
  const std::string name = text_in(parse_json(text), "zone");
  if (document::is_paused(text)) co_return result<>{};
  const result<time_zone> zone = co_await load_alert_zone(env, name);
  if (!zone) co_return zone.error();
  co_return result<>{};
}

}  // namespace oklog::standing
