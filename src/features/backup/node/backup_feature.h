// Serves the routes that `oklog backup` uses (features/backup/backup_api.h), and reports the gaps
// of the backup from which the cluster was restored. Use only on the event loop.
#pragma once

#include "features/backup/backup_api.h"
#include "node/feature.h"
#include "oklog/loss/report.h"
#include "oklog/query/query.h"

namespace oklog::node {

class backup_feature final : public feature {
 public:
  explicit backup_feature(const node_core& core);

  void add_routes(http::router& routes) override;
  void refresh_stalls() override;
  // Returns the notes for a query whose time range overlaps a gap.
  std::vector<std::string> notes_for(const query& q) const;

 private:
  backup::gap_list retained_gaps() const;

  env::awaitable<result<>> send_survey(const http::request& r, http::responder& out);
  env::awaitable<result<>> relay(const http::request& r, http::responder& out);
  env::awaitable<result<>> send_own(const http::request& r, http::responder& out);

  env::awaitable<result<backup::node_report>> ask(cluster::member whom, bool wait);
  env::awaitable<backup::node_report> own_report(bool wait);
  env::awaitable<result<std::string>> own_file(std::string path);
  void add_bucket(backup::survey& found) const;

  const node_core& core_;
  http::client client_;
  loss::stall gaps_{core_.env, "restored_with_gaps"};
};

}  // namespace oklog::node
