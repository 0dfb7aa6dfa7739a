#include "cmd/oklog/forward/local_flags.h"

#include <algorithm>
#include <filesystem>

#include "cmd/oklog/flag_places.h"
#include "cmd/oklog/machine_zones.h"
#include "cmd/oklog/unused_flags.h"
#include "oklog/ingest/ingest_log.h"

namespace oklog::cmd {

void local_flags::declare(flags& to) {
  to.own_variables();
  delivery_.declare(to, true);
  fleet_.declare(to);
  options_ = make_input_options();
  for (const auto& option : options_) option->declare(to);
}

bool local_flags::wanted(const configured_words& config) const {
  return config.has_inputs || fleet_.wanted() ||
         std::any_of(options_.begin(), options_.end(),
                     [](const auto& option) { return option->wanted_by_name(); });
}

std::optional<int> local_flags::check(const flags& from, const configured_words& config) const {
  if (!config.ingesters.empty()) {
    return say(from.verb().c_str(),
               place_of_flag("ingesters") +
                   "ingesters: this setting is not allowed here, because a node sends its "
                   "machine's logs to itself. Remove it from -config",
               exit_usage);
  }
  if (!wanted(config)) {
    for (const std::string& name : from.typed_with_own_variable()) {
      if (name == "config" || name == "config.expand-env") continue;  // A node uses these too.
      return from.wrong(name,
                        "applies only to logs that this node reads from its own machine. Select "
                        "them with -file, -journal, -system, -fleet or inputs in -config");
    }
    return std::nullopt;
  }
  node::forward_config unused;
  if (const auto code = delivery_.apply(from, unused)) return code;
  return fleet_.apply(from, unused);
}

std::optional<int> local_flags::apply(const flags& from, const configured_words& config,
                                      const node::config& of, env::environment env,
                                      std::unique_ptr<node::local_inputs>& to) const {
  if (const auto code = check(from, config)) return code;
  if (!wanted(config)) return std::nullopt;
  warn_of_unused_flags(from, "agent");
  auto made = std::make_unique<node::local_inputs>();
  node::forward_config& how = made->how;
  how.ack = session::promise::durable;
  how.spool = of.in.path + "/" + ingest::local_spool_name;
  how.filter = of.in.log.receive.filter;
  if (const auto code = delivery_.apply(from, how)) return code;
  if (const auto code = fleet_.apply(from, how)) return code;
  how.topic = of.in.topic_template;
  agent_place place;
  place.labels = how.labels;
  place.variables = config.variables;
  place.formats = how.formats;
  place.id = how.fleet.id;
  place.state = how.spool;
  place.ca = of.tls.ca;
  place.by_fleet = fleet_.wanted();
  place.allowed = how.fleet.allow;
  place.zones = machine_zones(env);
  for (const std::string& path : {of.in.path, of.st.log.path}) {
    std::error_code unknown;
    place.own.push_back(std::filesystem::absolute(path, unknown).lexically_normal().string());
  }
  auto all = make_inputs(options_, env, place);
  if (!all) return say(from.verb().c_str(), all.error().what, exit_usage);
  if (only_check(options_)) return exit_done;
  how.fleet.inputs = place.inputs;
  made->inputs = std::move(*all);
  to = std::move(made);
  return std::nullopt;
}

}  // namespace oklog::cmd
