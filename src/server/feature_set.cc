#include "server/feature_set.h"

#include "features/backup/node/backup_feature.h"
#include "features/bucket/node/bucket_feature.h"
#include "features/cases/node/cases_feature.h"
#include "features/changes/counts/questions.h"
#include "features/changes/node/changes_feature.h"
#include "features/config/node/config_feature.h"
#include "features/drop/node/drop_feature.h"
#include "features/drop/rule_notes.h"
#include "features/erase/node/erase_feature.h"
#include "features/fleet/node/fleet_feature.h"
#include "features/formats/node/formats_feature.h"
#include "features/hold/node/hold_feature.h"
#include "features/keep/node/keep_feature.h"
#include "features/loki/logql/engine/engine_question.h"
#include "features/loki/node/loki_feature.h"
#include "features/mcp/node/mcp_feature.h"
#include "features/signon/node/signon_feature.h"
#include "features/standing/node/standing_feature.h"
#include "node/query/query_services.h"

namespace oklog::node {

template <class Feature, class... Arguments>
Feature& feature_set::add(Arguments&... arguments) {
  return static_cast<Feature&>(*all_.emplace_back(std::make_unique<Feature>(arguments...)));
}

feature_set::feature_set(node_core core) : core_(std::move(core)) {
  const bool has_store = core_.store != nullptr;
  if (core_.knows(cluster::log_formats_format)) add<formats_feature>(core_);
  auto& standing = add<standing_feature>(core_);
  add<fleet_feature>(core_);
  auto& bucket = add<bucket_feature>(core_);
  cases_feature* cases = nullptr;
  if (has_store && core_.knows(cluster::cases_format)) cases = &add<cases_feature>(core_);
  add<erase_feature>(core_, bucket, standing, cases);
  add<keep_feature>(core_, bucket, standing.reports());
  add<config_feature>(core_);
  const drop_feature* drops = nullptr;
  if (core_.knows(cluster::drop_format)) drops = &add<drop_feature>(core_);
  const hold_feature* const hold = &add<hold_feature>(core_, standing, bucket);
  if (has_store) add<loki_feature>(core_.common_time, core_.queries);
  if (has_store) add<changes_feature>(core_);
  const backup_feature* backups = nullptr;
  if (core_.knows(cluster::backup_format)) backups = &add<backup_feature>(core_);
  add<mcp_feature>(core_);
  if (core_.knows(cluster::teams_format)) add<signon_feature>(core_);
  core_.queries.local.use_notes([drops, backups, hold](const query& q) {
    coverage_gaps notes;
    if (backups != nullptr) notes = gaps_of_kind(gap_kind::lost, backups->notes_for(q));
    for (coverage_gap& note : hold->notes_for(q)) notes.push_back(std::move(note));
    if (drops == nullptr) return notes;
    for (coverage_gap& note : drop::notes_for(q, drops->rules())) notes.push_back(std::move(note));
    return notes;
  });
}

// Destroys the features in reverse order, so that each is destroyed before its dependencies.
feature_set::~feature_set() {
  while (!all_.empty()) all_.pop_back();
}

api::series_parser feature_set::series_parser() {
  return logql::parse_series_question;
}

api::table_parser feature_set::table_parser() {
  return changes::parse_saved_query;
}

}  // namespace oklog::node
